/** What a watch and a check find on the links of a simulated federation of fra, ams and nyc. */
import { describe, expect, it } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import { SeededRandom } from "../../../../engine/base/random.ts";
import { makeReport } from "../../../../engine/judge/makeReport.ts";
import type { PingRun } from "../../../../engine/observe/check/checkRun.ts";
import { PoolCheck } from "../../../../engine/observe/check/poolCheck.ts";
import { validCidrs } from "../../../../engine/observe/client/connection/ranges.ts";
import type { World } from "../../../../engine/simulate/world/world.ts";
import type { Fault } from "../../../../engine/view/testCluster/testCluster.ts";
import type { Report } from "../../../../engine/view/report/report.ts";
import type { Plane } from "../../../../engine/view/pool/poolView.ts";
import { WholeCluster } from "../../../../engine/view/cluster/wholeCluster.ts";
import { WatchedFederation } from "../../../simulation/watchedFederation.ts";

const LINK = "wanUnreachable possible link ams,nyc";
const WARNING = { check: "wan", status: "warning", subject: { kind: "link", between: ["ams", "nyc"] } };
const targets = ["nyc-server-1"];

function check({ cluster, runtime }: WatchedFederation, isPortNamed: boolean, plane: Plane = "wan"): PingRun {
  const machine = new PoolCheck(
    {
      seeds: [cluster.agent("fra-server-1")?.nodes.get("wan")?.node.address ?? []].flat(),
      plane,
      onlyLinks: isPortNamed ? undefined : { spentMs: 0 },
      security: { label: "" },
      confirmed: validCidrs(["127.0.0.0/8"]),
      isRing: false,
    },
    new SeededRandom(1),
  );
  const world = runtime as unknown as World<"stop", PingRun>;
  const runs: PingRun[] = [];
  const node = world.add({ name: "checker", address: { ip: "127.89.0.1", port: 1 } }, machine);
  node.onEvent = (run) => runs.push(run);
  world.runFor(60_000, () => runs.length > 0);
  world.remove(node);
  if (runs[0] === undefined) throw new Error("the check didn't end");
  return runs[0];
}

function watched({ guest: { observer, nowMs } }: WatchedFederation): Report {
  return makeReport({ cluster: new WholeCluster({ view: observer.viewBuilder.snapshot(nowMs), nowMs }) });
}

function wanRow({ rows }: Report): string {
  return rows.flatMap((row) => (row.check === "wan" ? `${row.status}: ${textOf(row.facts)}` : [])).join();
}

function hideNyc(federation: WatchedFederation): void {
  federation.runtime.network.partition(["guest", "checker"], federation.hostsOf("nyc"));
}

it("a check tries the links even if it wasn't told that the address is a WAN pool's", () => {
  const run = check(new WatchedFederation(1, 1), true, "lan");
  expect(wanRow(makeReport(run))).toContain("UDP pings pass on 3 of 3 links");
});

it("a watch that takes the WAN pool for a LAN pool says so", () => {
  const { observer, nowMs } = new WatchedFederation(1, 1).guest;
  const wan = observer.viewBuilder.snapshot(nowMs);
  const view = { ...wan, info: { ...wan.info, plane: "lan" as const } };
  expect(wanRow(makeReport({ cluster: new WholeCluster({ view, nowMs }) }))).toContain(
    "this is the WAN pool",
  );
});

describe.each([3, 1])("with %i servers in each datacenter", (servers) => {
  it("the WAN row says that pings pass", () => {
    const federation = new WatchedFederation(1, servers);
    const proof = /^ok: .*UDP pings pass on 3 of 3 links/;
    expect(wanRow(watched(federation))).toMatch(proof);
    expect(wanRow(makeReport(check(federation, true)))).toMatch(proof);
  });

  it("a watch names a cut link within 20 s and one ping a second, until it is mended", () => {
    const federation = new WatchedFederation(1, servers);
    const sent = federation.guest.datagramsSent;
    federation.cut("ams", "nyc");
    expect(new Set(federation.watch(40).slice(19))).toEqual(new Set([LINK]));
    expect(federation.guest.datagramsSent - sent).toBeLessThanOrEqual(40);
    expect(watched(federation).problems).toMatchObject([WARNING]);

    federation.runtime.network.heal();
    expect(federation.watch(60).at(-1)).toBe("");
  });

  it.each([true, false])("a check files a cut link in the WAN row (port named: %s)", (isPortNamed) => {
    const federation = new WatchedFederation(1, servers);
    federation.cut("ams", "nyc");
    const { problems } = makeReport(check(federation, isPortNamed));
    expect(problems).toMatchObject([WARNING]);
  });

  it("a datacenter that is cut from all is one finding, from the first pings to the lists", () => {
    const federation = new WatchedFederation(2, servers);
    federation.cut("nyc", "fra", "ams");
    expect(makeReport(check(federation, false)).problems).toMatchObject([
      { ...WARNING, subject: { kind: "datacenter", name: "nyc" } },
    ]);

    const told = federation.watch(60);
    expect(told.join()).not.toMatch(/\+|datacenter.*link/);
    expect(told.at(-1)).toBe("wanUnreachable likely datacenter nyc");
  });

  it("the links of a datacenter that this machine doesn't reach are tried from their other ends", () => {
    const federation = new WatchedFederation(1, servers);
    hideNyc(federation);
    expect(federation.watch(40).join()).not.toContain("wanUnreachable");
    expect(check(federation, false).examined).toMatchObject({
      findings: [],
      gaps: [],
      survey: { links: { passing: 3 } },
    });

    federation.cut("ams", "nyc");
    expect(check(federation, false).examined.findings).toMatchObject([{ subject: WARNING.subject }]);
    expect(federation.watch(40).at(-1)).toBe(LINK);
  });

  it.each<Fault>([
    { kind: "loss", probability: 0.2, from: ["ams"], to: ["nyc"], isOneWay: false },
    { kind: "kill", targets },
    { kind: "flap", targets, stoppedMs: 12_000, runningMs: 17_000 },
  ])("$kind is no cut", (fault) => {
    const federation = new WatchedFederation(3, servers);
    federation.inject(fault);
    expect(check(federation, false).examined.findings).toEqual([]);
    for (let second = 0; second < 90; second += 1) {
      federation.watch(1);
      expect(
        federation.guest.findings.flatMap(({ evidence }) => evidence.map((each) => textOf(each))).join(),
      ).not.toContain("pings between servers");
    }
  });
});

it("one server that misses a datacenter is no cut link", () => {
  const federation = new WatchedFederation(1);
  federation.cut("ams-server-1", "nyc");
  expect(check(federation, false).examined.survey.links).toMatchObject({ passing: 3 });
  federation.watch(30);
  expect(watched(federation).survey.links).toMatchObject({ passing: 3 });
});

it("a failed server among some that this machine doesn't reach is no cut", () => {
  const federation = new WatchedFederation(1);
  hideNyc(federation);
  federation.watch(180);
  federation.inject({ kind: "kill", targets });
  expect([...new Set(federation.watch(80))].join(" > ")).not.toMatch(
    /wanUnreachable \w+ (?:datacenter|link)/,
  );
  expect(check(federation, false).examined).toMatchObject({ findings: [], gaps: [] });
});

it.each([
  [0, "possible"],
  [150, "likely"],
])("a check names a datacenter that nobody has reached for %i s", (seconds, certainty) => {
  const federation = new WatchedFederation(1, 1);
  hideNyc(federation);
  federation.cut("nyc", "fra", "ams");
  federation.watch(seconds);
  expect(check(federation, false).examined.findings).toMatchObject([
    { certainty, subject: { kind: "datacenter", name: "nyc" } },
  ]);
});

it("a dead server doesn't hide a cut link", () => {
  const federation = new WatchedFederation(1);
  federation.inject({ kind: "kill", targets });
  federation.cut("ams", "nyc");
  expect(federation.watch(50).at(-1)).toContain(LINK);
});

it("servers that answer a guest only over TCP, as with mesh gateways, prove nothing", () => {
  const federation = new WatchedFederation(1, 1);
  federation.inject({ kind: "blockUdp", targets: ["all"] });
  expect(check(federation, false).examined).toMatchObject({
    findings: [],
    gaps: [],
    survey: { links: { passing: 0, failing: 0 } },
  });
  expect(makeReport(check(federation, true)).problems).toMatchObject([
    { kind: "gap", check: "network", status: "unchecked" },
  ]);
});

it("no server is asked to ping one that it lists as failed", () => {
  const federation = new WatchedFederation(1, 1, ["fra", "ams"]);
  federation.cut("fra", "ams");
  federation.watch(70);
  const sent = federation.guest.indirectPingsSent;
  expect(sent).toBeGreaterThan(0);
  federation.watch(30);
  expect(federation.guest.indirectPingsSent).toBe(sent);
});

it.each([1, 2, 3, 4, 5, 6])("a dead datacenter keeps its verdict (seed %i)", (seed) => {
  const federation = new WatchedFederation(seed);
  federation.inject({ kind: "kill", targets: ["nyc"] });
  const verdict = "wanUnreachable likely datacenter nyc";
  const told = federation.watch(120);
  expect(new Set(told.slice(told.indexOf(verdict)))).toEqual(new Set([verdict]));
});
