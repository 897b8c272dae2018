/** Dates the failures of another datacenter's clients, which its catalog doesn't. */
import type { Federated, FederatedDatacenter } from "../../../view/pool/otherDatacenters.ts";

export class FailureDates {
  /** By datacenter, and then by client. */
  private readonly known = new Map<string, ReadonlyMap<string, number>>();

  add(nowMs: number, federated: Federated): Federated {
    return { ...federated, datacenters: federated.datacenters.map((each) => this.addTo(nowMs, each)) };
  }

  private addTo(nowMs: number, datacenter: FederatedDatacenter): FederatedDatacenter {
    const { name, failedClients, areClientsRead } = datacenter;
    if (failedClients.length === 0 && !areClientsRead) return datacenter;

    const before = this.known.get(name);
    const dates = new Map(
      failedClients.map((client) => [client, before ? (before.get(client) ?? nowMs) : 0]),
    );
    this.known.set(name, dates);
    return { ...datacenter, failedAtMs: [...dates.values()] };
  }
}
