import { expect, it } from "vitest";
import { inReport } from "../../../../engine/diagnose/steps/stepParts.ts";
import { saveRaft } from "../../../../engine/diagnose/steps/steps.ts";
import { makeReport } from "../../../../engine/judge/makeReport.ts";
import type { EarlierPings } from "../../../../engine/view/report/inputs.ts";
import type { Effect } from "../../../../engine/view/kinds/reportParts.ts";
import type { PoolView } from "../../../../engine/view/pool/poolView.ts";
import type { WholeCluster } from "../../../../engine/view/cluster/wholeCluster.ts";
import { textOf } from "../../../../webview/l10n.ts";
import { checkMarks, kindOf } from "../../../../webview/overview/report/checkMarks.ts";
import { pageHints } from "../../../../webview/overview/hints.ts";
import { pictureOf } from "../../../../webview/overview/picture/picture.ts";
import { wholeOf } from "../../../engine/view/judged.ts";
import { SAMPLE_MS } from "../../samplePool.ts";
import { askedAt, numbered, poolOf, withFinding } from "../scenes.ts";

function pageOf(cluster: WholeCluster, pings?: EarlierPings) {
  const report = makeReport({ cluster, pings }, pageHints(cluster));
  return {
    ...report,
    tone: kindOf(report),
    marks: checkMarks(cluster, report),
    lead: report.problems[0]?.finding,
  };
}
type Page = ReturnType<typeof pageOf>;

const read = (...pools: Parameters<typeof wholeOf>): Page => pageOf(wholeOf(...pools));
const headline = (report: Page): string => `${report.tone}: ${textOf(report.headline)}`;
const strip = ({ marks }: Page): string[] =>
  marks.map(({ check, kind, action = "" }) => `${check} ${kind} ${action}`.trim());
const step = (report: Page): string => report.step.map(({ text }) => textOf(text)).join(" ");

const GOSSIP = poolOf("lan", { east: "east-s1 east-c1 east-c2" });
const servers = [
  {
    cluster: "east",
    size: 1,
    running: 1,
    mayFail: 0,
    leader: "east-s1",
    areFollowersRead: true,
    proof: "reached" as const,
  },
];
const EAST: PoolView = { ...GOSSIP, servers };
const OWN_WAN = poolOf("wan", { east: "east-s1" });
const WAN = poolOf("wan", { east: "east-s1", west: "west-s1" });

it("has no step for a healthy cluster", () => {
  expect(headline(read(EAST, OWN_WAN))).toBe("well: east is healthy");
  expect(read(EAST, OWN_WAN).step).toEqual([]);
});

it("can't tell while other datacenters weren't looked for", () => {
  expect(headline(read(EAST))).toBe("question: No problem found in east; other datacenters weren't checked");
});

it("says whose leader wasn't checked, if another datacenter's is known", () => {
  const titles = (report: Page): string[] => report.marks.map(({ title }) => title);
  expect(titles(read(EAST, poolOf("lan", { west: "west-s1" })))).toContain("Leader of west");
  expect(titles(read(GOSSIP))).toContain("Leader");
});

it("says whose servers and leader have passed, if only the WAN pool shows another datacenter", () => {
  expect(
    read(EAST, WAN)
      .marks.slice(0, 3)
      .map(({ title }) => title),
  ).toEqual(["Members", "Servers of east", "Leader of east"]);
});

it("offers the action that makes a grey check, and names no flag", () => {
  expect(strip(read(GOSSIP))).toEqual([
    "members well",
    "servers question",
    "leader question",
    "wan question addApi",
    "merges well",
    "network question checkHealth",
  ]);
  expect(strip(read(askedAt(EAST, "east-s1", "api"))).at(-1)).toBe("network question addGossip");
  expect(
    read(GOSSIP)
      .rows.map(({ facts }) => textOf(facts))
      .join(),
  ).not.toContain("--");
});

it("asks no test cluster for a leader", () => {
  const report = read({ ...GOSSIP, info: { ...GOSSIP.info, attach: "cluster" } });
  expect(headline(report)).toBe("well: east is healthy");
  expect(report.rows.map(({ check }) => check)).toEqual(["members", "merges", "network"]);
});

it("is red for an outage, and not for a server that can be spared", () => {
  expect(read(withFinding(EAST, "quorumLost", /s1/)).tone).toBe("broken");
  expect(read(withFinding(EAST, "serversDown", /s1/)).tone).toBe("degraded");
});

it("has a red check for an outage in a merge, and begins with what saves the data", () => {
  const brief = { names: [], step: inReport(saveRaft("consul")) };
  const report = read(withFinding(withFinding(EAST, "quorumLost", /s1/), "raft", /c1/, { brief }));
  expect([report.tone, report.lead?.kind]).toEqual(["merge", "raft"]);
  expect(strip(report)).toContain("servers broken");
  expect(step(report)).toMatch(/^Copy Raft's folder.*Don't restart a server/);
});

it("names the datacenter of a failed client, not all of them", () => {
  const west = poolOf("lan", { west: "west-s1 web-1:failed" });
  expect(headline(read(EAST, WAN, west))).toMatch(/^degraded: Client web-1 of west \(10.1.0.1\) is down/);
});

it("doesn't pass the WAN above a degraded link", () => {
  const pools = (west: string) => [poolOf("wan", { east: "east-s1", west }), poolOf("lan", { west })];
  expect(strip(read(EAST, ...pools("west-s1 west-s2")))).toContain("wan well");
  expect(strip(read(EAST, ...pools("west-s1 west-s2:failed")))).toContain("wan degraded");
});

it("says how to reach a pool that has stopped answering", () => {
  const problems = [{ kind: "timeout", message: "No answer.", advice: "Check the port." }] as const;
  const report = read({ view: { ...EAST, problems }, isFailing: true });
  expect(step(report)).toBe("No answer. Check the port.");
  expect(report.marks.filter(({ kind }) => kind !== "question")).toEqual([]);
});

function checked(
  view: PoolView,
  { trouble, pinged }: { trouble?: Effect | undefined; pinged?: string },
): Page {
  const gaps =
    trouble === undefined ? [] : [{ kind: "gap", sentence: "A link is cut", effect: trouble } as const];
  const pools = [{ name: "east LAN", findings: [], gaps, survey: { ...read(EAST).survey, pinged } }];
  return pageOf(wholeOf(view, OWN_WAN), { atMs: SAMPLE_MS, pools, skipped: [] });
}

it.each([
  [{ check: "network", status: "error" }, /^degraded: Checked at .*: A link is cut$/],
  [{ check: "members", status: "unchecked" }, /^question: Can't tell/],
  [undefined, /^well: east is healthy/],
] as const)(
  "has an all-clear above the result of a check only if that is one too: %o",
  (trouble, expected) => {
    expect(headline(checked(EAST, { trouble }))).toMatch(expected);
  },
);

it("passes the network after a check, and puts an outage before its result", () => {
  expect(strip(checked(EAST, { pinged: "all answer" })).at(-1)).toBe("network well checkHealth");
  const trouble = { check: "network", status: "error" } as const;
  expect(checked(withFinding(EAST, "quorumLost", /s1/), { trouble }).lead?.kind).toBe("quorumLost");
});

it.each<[string, Parameters<typeof read>]>([
  ["a failed member", [{ ...poolOf("lan", { east: "a-1 a-2:failed" }), servers }]],
  ["a failed member in another pool of the federation", [WAN, poolOf("lan", { west: "west-s1 a-2:failed" })]],
  ["a failed server that only the WAN pool lists", [EAST, poolOf("wan", { east: "east-s1 east-s2:failed" })]],
  ["any finding", [withFinding(EAST, "something-new", /^$/, { certainty: "possible" })]],
  ["a pool that no longer answers", [EAST, { view: WAN, isFailing: true }]],
  ["a filtered list", [{ ...EAST, problems: [{ kind: "partial", message: "", advice: "" }] }]],
  ["no alive member", [poolOf("lan", { east: "a-1:left" })]],
  ["an empty list", [poolOf("lan", {})]],
])("gives no all-clear with %s", (_, pools) => {
  expect(headline(read(...pools))).toMatch(/^degraded|^question: (Can't tell|.*\?$)/);
});

it("covers groups that aren't drawn", () => {
  const drawn = Object.fromEntries(
    numbered("dc", 40)
      .split(" ")
      .map((dc) => [dc, `${dc}-s1`]),
  );
  const whole = wholeOf(poolOf("wan", { ...drawn, zone: "zone-s1:failed" }));
  expect(pictureOf(whole, pageOf(whole)).hidden).toBe(1);
  expect(headline(pageOf(whole))).toMatch(/^degraded: .*zone-s1.* is down/);
});

it("offers to force-leave the clients of any datacenter, but no server, and never during a merge", () => {
  const west = poolOf("lan", { west: "west-s1 west-c1:failed" });
  const isOffered = (...pools: Parameters<typeof read>): boolean =>
    read(...pools).step.some(({ offersForceLeave }) => offersForceLeave);

  expect(isOffered(west)).toBe(true);
  expect(isOffered(EAST, west)).toBe(true);
  expect(isOffered(EAST, poolOf("lan", { west: "west-s1 west-s2:failed" }))).toBe(false);
  expect(isOffered(withFinding(EAST, "pools", /c2/, { certainty: "possible" }), west)).toBe(false);
});

it("keeps red for an outage, as the status bar does", () => {
  const electing = { ...EAST, servers: servers.map((each) => ({ ...each, leader: "" })) };
  expect(strip(read(electing))).toContain("leader degraded");
  expect(strip(read(withFinding(electing, "quorumLost", /s1/)))).toContain("leader broken");
});
