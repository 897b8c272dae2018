/** A simulated federation of Consul, with a guest in its WAN pool that has watched it for a minute. */
import { simulateCluster } from "../../engine/simulate/testCluster/simulatedCluster.ts";
import type { Fault } from "../../engine/view/testCluster/testCluster.ts";
import { datacentersIn } from "../../engine/view/kinds/subject.ts";
import { specOf } from "../engine/simulate/testCluster/clusters.ts";
import { GuestInPool } from "./guestInPool.ts";

export class WatchedFederation {
  readonly cluster;
  readonly runtime;
  readonly guest;

  constructor(seed: number, servers = 3, names = ["fra", "ams", "nyc"]) {
    const datacenters = names.map((name) => ({ name, servers, clients: 0 }));
    const simulated = simulateCluster(specOf({ datacenters, seed }), 1_000_000);
    if (!simulated.ok) throw new Error(simulated.error);
    const { cluster, runtime } = simulated.value;
    const asked = cluster.agent("fra-server-1")?.nodes.get("wan");
    if (asked === undefined) throw new Error("no WAN pool");

    this.cluster = cluster;
    this.runtime = runtime;
    const pool = { world: runtime, run: (ms: number) => runtime.runFor(ms) };
    this.guest = new GuestInPool(pool, asked, seed, 5_000, { kind: "consul", plane: "wan" });
    // With each seed, a fault meets another moment of the guest's round.
    runtime.runFor(60_000 + 700 * seed);
  }

  inject(fault: Fault): void {
    if (!this.cluster.inject({ fault }).ok) throw new Error(`no ${fault.kind} was injected`);
  }

  cut(one: string, ...others: string[]): void {
    this.inject({ kind: "partition", from: [one], to: others, isOneWay: false });
  }

  hostsOf(datacenter: string): string[] {
    return this.cluster.agents.filter(({ plan }) => plan.datacenter === datacenter).map(({ name }) => name);
  }

  /** The findings after each second, such as `wanUnreachable possible link ams,nyc`. */
  watch(seconds: number): string[] {
    return Array.from({ length: seconds }, () => {
      this.runtime.runFor(1_000);
      const told = this.guest.findings.map(({ kind, certainty, subject }) => {
        const places = subject?.kind === "link" ? subject.between : subject && datacentersIn(subject);
        return `${kind} ${certainty} ${subject?.kind} ${String(places)}`;
      });
      return told.join(" + ");
    });
  }
}
