import { expect, it } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import type { NamedPool } from "../../../../engine/diagnose/evidence/evidence.ts";
import { Observer } from "../../../../engine/observe/client/observer.ts";
import { NameComparison } from "../../../../engine/observe/cluster/nameComparison.ts";
import { PoolComparison } from "../../../../engine/observe/cluster/poolComparison.ts";
import { twoHalves } from "../../../../engine/observe/cluster/twoHalves.ts";
import type { ListedMember } from "../../../../engine/protocol/serf/tags.ts";
import { toAssessment, toObserveCode } from "../../../../engine/view/report/verdicts.ts";
import { offersRules } from "../../../../engine/view/separation/safeRemedies.ts";
import { alertFinding, labelsOf } from "../../../../engine/service/alerts/alert.ts";
import { worded } from "../../../support/worded.ts";
import { reportOn } from "../../view/judged.ts";

function member(name: string, ip: string, status: ListedMember["status"] = "alive"): ListedMember {
  return { name, ip, port: 8301, status, tags: [], versions: [1, 5, 2, 2, 5, 4] };
}

/** The pool as the member called `self` lists it. */
function listOf(self: string, ...members: ListedMember[]): NamedPool {
  const name = `${members.find((each) => each.name === self)?.ip ?? ""}:8301`;
  const observer = new Observer({
    id: name,
    name,
    kind: "consul",
    plane: "lan",
    environment: "unknown",
    attach: "api",
    encrypted: false,
  });
  observer.handleReading(1_000, {
    reporter: name,
    self,
    members,
    partial: undefined,
    isEncrypted: false,
    problems: [],
    raft: undefined,
    coordinates: [],
  });
  return { name, view: observer.viewBuilder.snapshot(1_000) };
}

function onePool(a: NamedPool, b: NamedPool) {
  return new PoolComparison().update([a, b], 0)[0]?.[0];
}

const [A, B] = [member("a", "10.1.0.4"), member("b", "10.2.0.4")];

it("two pools whose named members list each other are one, for certain", () => {
  expect(worded(onePool(listOf("a", A, B), listOf("b", B, A)))).toMatchObject({
    certainty: "certain",
    sentence: "10.1.0.4:8301 and 10.2.0.4:8301 are one pool: each lists the other as alive.",
  });
});

it.each([
  ["dc1", /^Copy Raft's folder/],
  ["dc2", /^If they should be two pools/],
])("a server of dc1 in one pool with a server of %s", (datacenter, advice) => {
  const server = (of: ListedMember, dc: string): ListedMember => ({
    ...of,
    tags: Object.entries({ role: "consul", dc, port: "8300", vsn: "2", build: "1.8.7:" }),
  });
  const both = [server(A, "dc1"), server(B, datacenter)];
  expect(textOf(onePool(listOf("a", ...both), listOf("b", ...both))?.firstStep ?? "")).toMatch(advice);
});

it.each([
  ["know nothing of each other", listOf("a", A), listOf("b", B)],
  ["are known on one side only", listOf("a", A, B), listOf("b", B)],
  ["have failed to each other", listOf("a", A, member("b", B.ip, "failed")), listOf("b", B, A)],
  ["only share a name", listOf("a", A, member("b", "10.1.0.9")), listOf("b", B, A)],
])("pools whose named members %s are not called one", (_, a, b) => {
  expect(onePool(a, b)).toBeUndefined();
});

const C = member("c", "10.2.0.5");
const tagged = (id: string): ListedMember => ({ ...A, tags: [["id", id]] });

it.each([
  ["the same living members", [A, B], [B, A], "certain"],
  ["some of the same living members", [A, B], [A, B, C], "likely"],
  [
    "each other's members as failed",
    [A, { ...B, status: "failed" }],
    [{ ...A, status: "failed" }, B],
    undefined,
  ],
  ["members that differ only in their ids", [tagged("1")], [tagged("2")], undefined],
] as const)("two tunnels that list %s", (_, a, b, certainty) => {
  expect(onePool(listOf("?", ...a), listOf("?", ...b))?.certainty).toBe(certainty);
});

it.each([
  ["onePool", 3, 3],
  ["split", 4, 0],
  ["notJoined", 4, 0],
])("for %s, observe --once exits with %i, or with %i if only merges count", (kind, code, onMerge) => {
  const found = onePool(listOf("a", A, B), listOf("b", B, A)) ?? expect.fail("no finding");
  const report = reportOn({ ...listOf("a", A), compared: [{ ...found, kind }] });
  expect([toObserveCode(report), toObserveCode(report, { alarmOn: "merge" })]).toEqual([code, onMerge]);
});

it("is a merge of pools for scripts and guards, and has the alert's labels of 0.5.0", () => {
  const a = listOf("a", A, B);
  const found = onePool(a, listOf("b", B, A)) ?? expect.fail("no finding");
  const report = reportOn({ ...a, compared: [found] });
  const alarm = alertFinding(report.problems[0] ?? expect.fail("no problem"), report, 0);

  expect([alarm.kind, toAssessment(report).reasons[0]]).toEqual(["onePool", "P"]);
  expect(labelsOf("prod", "a", alarm, "critical")).toMatchObject({
    alertname: "GossipPoolsMixed",
    finding: "onePool/10.1.0.4:8301",
  });
  const { mayCut: _mayCut, ...risky } = found;
  expect(offersRules(a.view, risky)).toBe(false);
});

it("keeps a merge while a member that was named is down, and ends it once the lists have parted", () => {
  const comparison = new PoolComparison();
  const a = listOf("a", A);
  const problem = { kind: "timeout", message: "", advice: "" } as const;
  const down = {
    ...a,
    view: { ...a.view, reporters: a.view.reporters.map((each) => ({ ...each, problem })) },
  };

  const counts = [listOf("a", A, B), down, a].map(
    (first, minute) => comparison.update([first, listOf("b", B, A)], minute * 60_000).flat().length,
  );
  expect(counts).toEqual([2, 2, 0]);
});

it("doubts that two groups of Alertmanagers in one subnet are two clusters, although their names are random", () => {
  const halves = ["01HZX3KQ7MBC5T9WFD2RNV8JYA", "01HZX4PG2EWS6H1CKA7TMB3QXD"].map((name, at) =>
    listOf(name, member(name, `10.1.0.${at + 1}`)),
  );
  const doubt = { kind: "notJoined", certainty: "possible" };
  expect(new PoolComparison(twoHalves).update(halves, 0)).toMatchObject([[doubt], [doubt]]);
});

it("among many names, only two that list each other are one pool, until they part", () => {
  const [c, d] = [member("c", "10.3.0.4"), member("d", "10.4.0.4")];
  const pools = { a: listOf("a", A, B), b: listOf("b", B, A), c: listOf("c", c, d), d: listOf("d", d) };
  const names = new NameComparison();
  const merged = (nowMs: number): string[] =>
    Object.keys(pools).filter((name) => names.findingsOf(name, nowMs).length > 0);
  for (const name of ["a", "b", "c", "d"] as const) names.add(name, () => pools[name]);
  expect(merged(0)).toEqual(["a", "b"]);

  pools.d = listOf("d", d, c);
  expect(merged(1_000)).toEqual(["a", "b", "c", "d"]);

  Object.assign(pools, { a: listOf("a", A), b: listOf("b", B) });
  expect(merged(2_000)).toEqual(["c", "d"]);
});
