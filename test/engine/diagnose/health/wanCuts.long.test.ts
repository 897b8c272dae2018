/** What each kind of reader finds in the WAN pool of a simulated federation, second by second after a fault. */
import { describe, expect, it } from "vitest";
import { Observer } from "../../../../engine/observe/client/observer.ts";
import { simulateCluster } from "../../../../engine/simulate/testCluster/simulatedCluster.ts";
import type { Fault } from "../../../../engine/view/testCluster/testCluster.ts";
import { datacentersIn } from "../../../../engine/view/kinds/subject.ts";
import type { FindingRow } from "../../../../engine/view/pool/poolView.ts";
import { GuestInPool } from "../../../simulation/guestInPool.ts";
import { isFullRun } from "../../../support/fullRun.ts";
import { specOf } from "../../simulate/testCluster/clusters.ts";

const NAMES = ["fra", "sfo", "ams", "nyc", "sin"];

function told({ kind, certainty, subject }: FindingRow): string {
  const places = subject?.kind === "link" ? subject.between : subject && datacentersIn(subject);
  return `${kind} ${certainty} ${subject?.kind} ${String(places)}`;
}

/** The changes of each reader's findings. The API is that of a server of `home`. The guest doesn't reach `hidden`. */
function watch(count: number, seed: number, home: string, fault: Fault, hidden: readonly string[] = []) {
  const datacenters = NAMES.slice(0, count).map((name) => ({ name, servers: 3, clients: 0 }));
  const simulated = simulateCluster(specOf({ datacenters, seed }), 1_000_000);
  if (!simulated.ok) throw new Error(simulated.error);
  const { cluster, runtime } = simulated.value;
  const pool = cluster.pools.values().find(({ info }) => info.plane === "wan");
  const asked = cluster.agent(`${home}-server-1`)?.nodes.get("wan");
  if (pool === undefined || asked === undefined) throw new Error("no WAN pool");

  const guest = new GuestInPool({ world: runtime, run: (ms) => runtime.runFor(ms) }, asked, seed, 5_000, {
    kind: "consul",
    plane: "wan",
  });
  const api = new Observer({ ...pool.info, attach: "api" });
  const readApi = (): void => {
    const members = pool["observer"].findings.members().map(({ name, ip, port, agent }) => ({
      name,
      ip,
      port,
      status: asked.node.members.find(name)?.status ?? "left",
      tags: Object.entries({
        role: "consul",
        dc: agent.datacenter,
        port: "8300",
        vsn: "2",
        build: "1.8.7:",
        expect: "3",
      }),
      versions: [1, 5, 2, 2, 5, 4] as const,
    }));
    api.handleReading(runtime.wallMs, {
      reporter: "api",
      self: asked.node.name,
      members,
      problems: [],
      coordinates: [],
      partial: undefined,
      isEncrypted: undefined,
    });
  };
  runtime.runFor(60_000);
  readApi();

  expect(cluster.inject({ fault }).ok).toBe(true);
  const hosts = cluster.agents.filter(({ plan }) => hidden.includes(plan.datacenter)).map(({ name }) => name);
  runtime.network.partition(["guest"], hosts);
  runtime.network.partition(hosts, ["guest"]);

  const readers = Object.entries({ api, guest: guest.observer, cluster: pool["observer"] }).map(
    ([name, observer]) => ({ name, observer, changes: [""] }),
  );
  // A server that is cut off can take over 200 s to list anyone as failed.
  for (let second = 0; second < 270; second += 1) {
    runtime.runFor(1_000);
    if (second % 5 === 0) {
      readApi();
      pool.renew();
    }
    for (const { observer, changes } of readers) {
      const now = observer.viewBuilder.get("findings").map(told).join(" + ");
      if (now !== changes.at(-1)) changes.push(now);
    }
  }
  return readers.map(({ name, changes }) => ({ name, changes: changes.slice(1) }));
}

describe.each(isFullRun ? [1, 2] : [1])("with seed %i", (seed) => {
  describe.each([3, 2, 4, 5])("and %i datacenters", (count) => {
    const others = NAMES.slice(0, count).filter((name) => name !== "sfo");

    it.each([
      ["fra", ["sfo"]],
      ["sfo", others],
      ["sfo", []],
    ])("one that is cut off is one finding, read in %s without %j", (home, hidden) => {
      const fault: Fault = { kind: "partition", from: ["sfo"], to: others, isOneWay: false };
      for (const { name, changes } of watch(count, seed, home, fault, hidden)) {
        const story = `${name}: ${changes.join(" > ")}`;
        const aboutSfo = /^wanUnreachable \w+ (?:datacenter sfo|link (?:sfo,\w+|\w+,sfo))$/;
        expect
          .soft(
            changes.filter((each) => !aboutSfo.test(each)),
            story,
          )
          .toEqual([]);
        expect.soft(story).not.toMatch(/likely datacenter.*possible/);
        // A server that is cut off probes ever more slowly, and its API shows no suspicions.
        const certainty = name === "api" && home === "sfo" ? "" : "likely";
        expect
          .soft(changes.at(-1), story)
          .toContain(count === 2 ? `${certainty} link` : `${certainty} datacenter sfo`);
      }
    });
  });

  it("one server that is cut off is the subject itself", () => {
    const fault: Fault = { kind: "partition", from: ["sfo-server-2"], to: ["all"], isOneWay: false };
    for (const { name, changes } of watch(3, seed, "fra", fault)) {
      expect.soft(changes, name).not.toEqual([]);
      expect
        .soft(changes.join(" > "), `${name}: ${changes.join(" > ")}`)
        .not.toMatch(/link|datacenter|fra|ams/);
    }
  });

  it("two dead servers are still a lost quorum", () => {
    for (const { name, changes } of watch(3, seed, "fra", {
      kind: "kill",
      targets: ["sfo-server-1", "sfo-server-2"],
    })) {
      expect.soft(changes.at(-1), name).toBe("quorumLost likely datacenter sfo");
      if (name !== "api") expect.soft(changes.join(), name).not.toContain("wanUnreachable");
    }
  });
});
