/** A simulated test cluster, and checks of it in virtual time. */
import assert from "node:assert";
import { formatAddress, parseCidr, type Address } from "../../../../engine/base/address.ts";
import { textOf } from "../../../../engine/base/message.ts";
import { SeededRandom } from "../../../../engine/base/random.ts";
import type { Secret } from "../../../../engine/base/secret.ts";
import { makeReport } from "../../../../engine/judge/makeReport.ts";
import { checkJson } from "../../../../engine/observe/check/checkJson.ts";
import type { PingRun } from "../../../../engine/observe/check/checkRun.ts";
import { PoolCheck, type CheckOptions } from "../../../../engine/observe/check/poolCheck.ts";
import { checkReportText, pingHints } from "../../../../engine/observe/check/reportText.ts";
import { simulateCluster } from "../../../../engine/simulate/testCluster/simulatedCluster.ts";
import type { World } from "../../../../engine/simulate/world/world.ts";
import type { ClusterSpec, Fault } from "../../../../engine/view/testCluster/testCluster.ts";
import { specOf } from "../../simulate/testCluster/clusters.ts";

export const n = (number: number): string => `dc1-client-${number}`;
export const targets = [n(3)];
export const CHECKER = "checker";

interface Sent {
  readonly at: number;
  readonly to: string;
  readonly bytes?: Uint8Array;
}

export class Scene {
  readonly cluster;
  readonly runtime;
  /** The packets and connections of the last check. */
  sent: Sent[] = [];

  constructor(size = 6, spec: Partial<ClusterSpec> = {}) {
    const datacenters = [{ name: "dc1", servers: 0, clients: size }];
    const simulated = simulateCluster(specOf({ product: "serf", datacenters, ...spec }), 0);
    if (!simulated.ok) throw new Error(simulated.error);
    ({ cluster: this.cluster, runtime: this.runtime } = simulated.value);
  }

  after(fault: Fault, ms = 20_000): this {
    assert(this.cluster.inject({ fault }).ok);
    this.runtime.runFor(ms);
    return this;
  }

  address(name: string): Address {
    return this.cluster.agent(name)?.plan.lan ?? { ip: "", port: 0 };
  }

  nodeOf(name: string) {
    return this.cluster.agent(name)?.nodes.get("lan");
  }

  /** Starts one more agent, which joins through the second. */
  addClient(): void {
    const [added, through] = [this.cluster.addRogue("dc1"), this.cluster.agent(n(2))];
    if (!added.ok || through === undefined) throw new Error("no agent was added");
    this.cluster.joinThrough(added.value, through);
  }

  /** Gives a member these keys, the first as its primary one. */
  setKeys(name: string, keys: readonly Secret[]): void {
    const keyring = this.nodeOf(name)?.node.options.keyring;
    const old = [...(keyring?.all ?? [])];
    for (const key of keys.toReversed()) {
      keyring?.add(key);
      keyring?.use(key);
    }
    for (const key of old) if (!keys.includes(key)) keyring?.remove(key);
  }

  check(
    seeds = [n(1)],
    options: Partial<CheckOptions> & { cidr?: string; stopAfterMs?: number } = {},
    disturb?: (check: PoolCheck) => void,
  ): Checked {
    const cidr = parseCidr(options.cidr ?? "127.90.0.0/16");
    const check = new PoolCheck(
      {
        seeds: seeds.map((name) => this.address(name)),
        plane: "lan",
        security: { label: "" },
        confirmed: cidr.ok ? [cidr.value] : [],
        isRing: false,
        ...options,
      },
      new SeededRandom(1),
    );
    disturb?.(check);
    const world = this.runtime as unknown as World<"stop", PingRun>;
    const node = world.add({ name: CHECKER, zone: "dc1", address: { ip: "127.89.0.1", port: 1 } }, check);
    const [send, dial] = [node.send.bind(node), node.dial.bind(node)];
    this.sent = [];
    node.send = (to, bytes) => {
      this.sent.push({ at: world.now, to: formatAddress(to), bytes });
      send(to, bytes);
    };
    node.dial = (to) => {
      this.sent.push({ at: world.now, to: formatAddress(to) });
      return dial(to);
    };
    // Without the first byte of a ring's stream, our own members can stand in for those of a ring.
    const write = node.write.bind(node);
    if (options.isRing === true) node.write = (stream, bytes) => write(stream, bytes.subarray(1));
    const reports: PingRun[] = [];
    node.onEvent = (report) => reports.push(report);
    if (options.stopAfterMs !== undefined) world.after(options.stopAfterMs, () => node.command("stop"));
    world.runFor(200_000, () => reports.length > 0);
    world.remove(node);
    const [report] = reports;
    if (report === undefined) throw new Error("the check didn't end");
    return { ...report, ...checkJson(report, makeReport(report)) };
  }
}

type Checked = PingRun & ReturnType<typeof checkJson>;

export function printedCheck(run: PingRun, options?: { isVerbose: boolean }): string {
  return checkReportText(run, makeReport({ examined: run.examined }, pingHints(run)), options);
}

export function causes({ findings }: Checked): string[] {
  return findings.map(({ kind, members }) => [kind, ...members].join(" "));
}

export function gapsOf({ gaps }: Checked): string {
  return gaps.map((gap) => textOf(gap)).join("\n");
}
