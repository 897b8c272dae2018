/** Dates the failures of another datacenter's clients, which its catalog doesn't. */
import { fullName } from "../../../view/kinds/subject.ts";
import type { Federated, FederatedDatacenter } from "../../../view/pool/otherDatacenters.ts";

export class FailureDates {
  /** By datacenter, and then by client. */
  private readonly known = new Map<string, ReadonlyMap<string, number>>();

  /** `earlier` has the failures that an earlier watch has seen, by `name.datacenter`. */
  constructor(private readonly earlier: ReadonlyMap<string, number> = new Map()) {}

  add(nowMs: number, federated: Federated): Federated {
    return { ...federated, datacenters: federated.datacenters.map((each) => this.addTo(nowMs, each)) };
  }

  private addTo(nowMs: number, datacenter: FederatedDatacenter): FederatedDatacenter {
    const { name, failedClients, areClientsRead } = datacenter;
    if (failedClients.length === 0 && !areClientsRead) return datacenter;

    const before = this.known.get(name);
    const dateOf = (client: string): number =>
      before ? (before.get(client) ?? nowMs) : (this.earlier.get(fullName(client, name)) ?? 0);
    const dates = new Map(failedClients.map((client) => [client, dateOf(client)]));
    this.known.set(name, dates);
    return { ...datacenter, failedAtMs: [...dates.values()] };
  }
}
