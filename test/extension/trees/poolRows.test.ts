import { expect, it } from "vitest";
import { countStates, stateCode, type PoolView } from "../../../engine/view/pool/poolView.ts";
import { rangesLeftOut } from "../../../engine/observe/cluster/clusterFinder.ts";
import { attentionCount, memberFacts, MEMBERS_MAX } from "../../../extension/trees/memberRows.ts";
import { detachedRow, poolRow } from "../../../extension/trees/poolRows.ts";
import type { TreeRow } from "../../../extension/trees/treeRow.ts";
import { reportOn, wholeOf } from "../../engine/view/judged.ts";
import { poolOf, withFinding } from "../../webview/overview/scenes.ts";
import { SAMPLE_MS, samplePool } from "../../webview/samplePool.ts";
import { factsOf, idleSession, KNOWN_POOL as pool, rowFor } from "../samplePool.ts";

const below = (row: TreeRow): readonly TreeRow[] => row.below?.() ?? [];
const all = (row: TreeRow): TreeRow[] => [row, ...below(row).flatMap(all)];
const topOf = (...pools: Parameters<typeof wholeOf>): TreeRow => rowFor(factsOf(pools));

/** What is seen without a click. */
function drawn(row: TreeRow): string[] {
  const children = row.expansion === "expanded" ? below(row).flatMap(drawn) : [];
  const line = `[${row.icon}] ${row.label}: ${row.description.replace(/ at [\d :-]+/, "")}`;
  return [line.trimEnd(), ...children.map((each) => `  ${each}`)];
}

it("counts no client that has left, and calls the others clients while another datacenter misses a server", () => {
  const summary = { cluster: "fra", size: 3, running: 2, leader: undefined, mayFail: undefined };
  const fra = {
    ...poolOf("lan", { fra: "fra-s1 fra-s2" }),
    servers: [{ ...summary, areFollowersRead: false }],
  };
  const ams = poolOf("lan", { ams: "ams-s1 ams-c1 ams-c2:left" });
  ams.columns.tags[2] = ams.tagSets.length;

  const [row, ...rest] = below(topOf(fra, ams))
    .filter(({ label }) => label === "ams")
    .flatMap(all);
  expect(row?.description).toBe("2 members");
  expect(rest.at(1)).toMatchObject({ label: "1 client", description: "" });
});

it("is cluster, datacenters and members, with an outage first and open", () => {
  const ams = poolOf("lan", { ams: "ams-s1 ams-c1" });
  const fra = poolOf("lan", { fra: "fra-s1:failed fra-s2 fra-s3:left fra-c1 fra-c2:failed" });
  const wan = poolOf("wan", { ams: "ams-s1", fra: "fra-s1 fra-s2 fra-s3:failed", lon: "lon-s1" });
  const top = topOf(ams, withFinding(fra, "quorumLost", /s[13]/), wan);
  expect(drawn(top)).toEqual([
    "[outage] ams LAN: Quorum lost in fra",
    "  [outage] fra: Quorum lost",
    "    [failed] fra-s1: failed",
    "    [failed] fra-s3: missing, listed as left",
    "    [alive] fra-s2:",
    "    [failed] fra-c2: failed",
    "    [group] 1 client:",
    "  [well] ams: 2 members",
    "  [well] lon: 1 server",
  ]);
  const withCommands = below(top).filter(({ contextValue }) => contextValue.startsWith("pool.attached"));
  expect(withCommands.map(({ poolId }) => poolId)).toEqual(["fra LAN", "ams LAN"]);
});

it("shows a failed client without a click, folds what is healthy, and gives the cluster its mark", () => {
  const [top, ...rows] = drawn(topOf(poolOf("lan", { a: "a-s1 a-s2 a-s3 a-c1 a-c2:failed a-c3" })));
  expect(top).toMatch(/^\[problem\] a LAN: a-c2 failed/);
  expect(rows).toEqual([
    "  [problem] a: 1 failed",
    "    [group] 3 servers:",
    "    [failed] a-c2: failed",
    "    [group] 2 clients:",
  ]);
});

it("says what is folded below “no clients”", () => {
  const rows = drawn(topOf(poolOf("lan", { a: "a-s1 a-c1:left a-c2:left" })));
  expect(rows.at(-1)).toBe("    [group] no clients: 2 have left");
});

it("keeps a crashed server red after Autopilot has marked it as left, for as long as it is missed", () => {
  const view = poolOf("lan", { a: "a-s1:left a-s2 a-s3" });
  view.columns.wasDown[0] = 1;
  view.columns.stateSinceMs[0] = view.atMs;
  const later = { ...view, atMs: view.atMs + 60_000 };

  expect(drawn(topOf(view))[0]).toMatch(/^\[problem\] a LAN: a-s1 failed/);
  expect([view, withFinding(later, "serversDown", /s1/), later].map((each) => drawn(topOf(each))[2])).toEqual(
    ["    [failed] a-s1: failed, then left", "    [failed] a-s1: failed, then left", "    [left] a-s1: left"],
  );
});

it("keeps a datacenter's row short, and has only members below it", () => {
  const servers = [{ cluster: "a", size: 3, running: 3, leader: "a-s1", mayFail: 1, areFollowersRead: true }];
  const rows = drawn(topOf({ ...poolOf("lan", { a: "a-s1 a-s2 a-s3 a-c1" }), servers }));
  expect(rows).toContain("  [well] a: 4 members");
  expect(rows.at(-1)).toBe("    [group] 1 client:");
});

it("says only the worst of a datacenter", () => {
  const servers = [{ cluster: "a", size: 3, running: 1, leader: "", mayFail: 0, areFollowersRead: true }];
  const view = { ...poolOf("lan", { a: "a-s1 a-s2:failed a-s3:failed a-c1 a-c2:failed" }), servers };
  view.columns.stateSinceMs[4] = 0;
  expect(below(topOf(view))[0]?.description).toBe("no leader");
});

it("doesn't repeat a datacenter's name in what it says of it", () => {
  const subject = { kind: "datacenter", name: "b" } as const;
  const wan = withFinding(poolOf("wan", { a: "a-s1", b: "b-s1" }), "wanUnreachable", /b-s1/, { subject });
  const row = below(topOf(poolOf("lan", { a: "a-s1" }), wan)).find(({ label }) => label === "b");
  expect(row?.description).toBe("unreachable");
});

it("lists the members of a pool without datacenters directly, and moves none for a suspicion", () => {
  expect(drawn(topOf(poolOf("lan", { "": "a b:suspect c:failed" }))).slice(1)).toEqual([
    "  [failed] c: failed",
    "  [alive] a:",
    "  [suspect] b: suspect",
  ]);
});

it("shows a merge on its two sides, but offers no firewall rules while Raft may be shared", () => {
  const view = samplePool(500);
  const menus = (of: PoolView): string[] => below(topOf(of)).map(({ contextValue }) => contextValue);
  expect(drawn(topOf(view)).filter((line) => line.includes("merge"))).toEqual([
    "[merge] dc1 LAN: likely merged with dc2",
    "  [merge] dc1: likely merged with dc2",
    "  [merge] dc2: likely merged with dc1",
  ]);
  expect(topOf(view).contextValue).toBe("pool.attached.shadow.merge");
  expect(topOf(view).tooltip).toMatch(/^likely merged with dc2 · .* failed · .* suspect · \d+ alive/);
  expect(menus(view)).toEqual(["dc", "dc.foreign"]);

  const findings = view.findings.map((finding) => ({ ...finding, kind: "raft" }));
  expect(menus({ ...view, findings })).toEqual(["dc", "dc"]);
});

it("names what is wrong with a member that runs, without counting that word", () => {
  const view = withFinding(poolOf("lan", { a: "a-s1 a-c1 a-c2" }), "udpBlocked", /c1/);
  expect(below(topOf(view))[0]?.description).toBe("UDP blocked: 1 member");
});

it("leaves its rows alone while only time passes", () => {
  const view = samplePool(500);
  expect(JSON.stringify(all(topOf({ ...view, atMs: view.atMs + 5_000 })))).toBe(
    JSON.stringify(all(topOf(view))),
  );
});

it("shows nothing as alive or well once the pool has stopped answering", () => {
  expect(drawn(topOf({ view: poolOf("lan", { a: "a-s1" }), isFailing: true }))).toEqual([
    "[silent] a LAN: no answer for 0 s",
    "  [silent] a: last known: 1 member",
    "    [unknown] a-s1: was alive",
  ]);
});

it("leaves members outside the allowed ranges to the dashboard", () => {
  const session = idleSession({ ...pool, confirmedCidrs: ["10.1.0.0/16"] });
  const view = samplePool(5);
  session.handle({ kind: "snapshot", view });
  const leftOut = rangesLeftOut(session, []);
  expect(leftOut).toEqual(["10.2.0.0/24"]);
  expect(drawn(rowFor(factsOf([view], { leftOut })))).toEqual(drawn(topOf(view)));
});

it("shows the address of a saved pool only if another has its name", () => {
  expect([false, true].map((each) => detachedRow(pool, each).description)).toEqual([
    "not observed",
    "10.1.0.1:8301",
  ]);
});

it("observes a pool on a click", () => {
  expect(detachedRow(pool).click).toEqual([
    "lanekeeper.pool.observe",
    { poolId: pool.id, wasDetached: true },
  ]);
});

it("counts in the badge each member that is down, and a merge once", () => {
  const view = samplePool(3_000);
  const { failed, suspect } = countStates(view);
  expect(attentionCount(wholeOf(view), reportOn(view), true)).toBe(failed + suspect + 1);
  const dead = { ...view, reporters: view.reporters.slice(0, 1) };
  for (const states of [dead.columns.state, dead.reporters[0]?.states]) states?.fill(stateCode("failed"));
  // The four members of the merge's other side are only not read, and the member that answers runs.
  expect(attentionCount(wholeOf(dead), reportOn(dead), false)).toBe(2_995);
});

it.each([5, 500, 10_000])(
  "has a row or a count for each of %i members, and at most 200 in one place",
  (count) => {
    const rows = all(topOf(samplePool(count)));
    const members = (some: readonly TreeRow[]): number =>
      some.filter(({ member }) => member !== undefined).length;
    const more = rows.filter(({ contextValue }) => contextValue === "more");
    expect(more.reduce((sum, { label }) => sum + Number.parseInt(label), members(rows))).toBe(count);
    expect(Math.max(...rows.map(below).map(members))).toBeLessThanOrEqual(MEMBERS_MAX);
    expect(new Set(rows.map(({ id }) => id)).size).toBe(rows.length);
  },
);

it("says what to do when there is no answer", () => {
  const problem = { message: "10.1.0.1:8301 refused the connection.", advice: "Check the port." };
  const top = rowFor({ pool, problem, view: undefined, status: undefined, whole: undefined, parts: [] });
  expect(top.description).toBe("no answer");
  expect(top.tooltip).toContain(`${problem.message} ${problem.advice}`);
});

it("states whose view a member's tooltip is", () => {
  const view = samplePool(500);
  const facts = new Map(memberFacts(view, view.edges[0]?.members[0] ?? 0, SAMPLE_MS));
  expect(facts.get("As seen by")).toBe("10.1.0.0:8301, 10.1.0.1:8301");
  expect(facts.get("Datacenter")).toBe("dc2");
});

it("calls members foreign that came into the pool, even if they outnumber its own", () => {
  const view = samplePool(500);
  const edges = view.edges.map((edge) => ({ ...edge, from: edge.to, to: edge.from }));
  const foreign = below(topOf({ ...view, edges })).filter(
    ({ contextValue }) => contextValue === "dc.foreign",
  );
  expect(foreign.map(({ label }) => label)).toEqual([view.edges[0]?.from]);
});

it("offers no runbook if two observed pools are the same one", () => {
  const view = poolOf("lan", { a: "a-s1" });
  const compared = withFinding(view, "pools", /^$/, { sentence: "a and b are one pool." }).findings;
  const top = topOf({ view, compared });
  expect(top).toMatchObject({ icon: "merge", contextValue: "pool.attached.shadow" });
});

const FRA = poolOf("lan", { fra: "fra-s1" });
const WAN = poolOf("wan", { fra: "fra-s1", ams: "ams-s1" });
const icons = (top: TreeRow): string[] => below(top).map(({ label, icon }) => `${label} ${icon}`);

it("gives no tick to a datacenter whose own pool is silent", () => {
  const ams = { view: poolOf("lan", { ams: "ams-s1" }), isFailing: true };
  expect(icons(topOf(FRA, ams, WAN))).toEqual(["fra well", "ams silent"]);
});

it("shows an outage where the report places it, whatever the pools say", () => {
  const report = reportOn(
    withFinding(FRA, "noLeader", /^$/, { subject: { kind: "datacenter", name: "ams" } }),
    WAN,
  );
  const top = poolRow(factsOf([withFinding(FRA, "quorumLost", /s1/), WAN]), report);
  expect(icons(top)).toEqual(["ams outage", "fra well"]);
});

it("has a row for a link while it is broken", () => {
  const subject = { kind: "link", between: ["fra", "ams"] } as const;
  expect(drawn(topOf(FRA, withFinding(WAN, "wanUnreachable", /ams/, { subject })))[1]).toBe(
    "  [outage] ams ↔ fra: broken",
  );
});

it("shows a joined observer in its datacenter, and its suspicions although an API knows none", () => {
  const listed = poolOf("lan", { "": "observer", fra: "fra-s1 fra-c1:suspect" });
  const tags = ["role", "observer", "by", "lanekeeper"];
  const strings = [...listed.strings, ...tags];
  listed.columns.tags[0] = listed.tagSets.length;
  const member: PoolView = {
    ...listed,
    strings,
    tagSets: [...listed.tagSets, tags.map((text) => strings.indexOf(text))],
    info: { ...listed.info, attach: "member" },
  };
  const state = member.columns.state.map(() => stateCode("alive"));
  const api: PoolView = {
    ...member,
    info: { ...member.info, id: "api", attach: "api" },
    columns: { ...member.columns, state },
  };

  expect(drawn(topOf(member, api)).slice(1)).toEqual([
    "  [problem] fra: 1 suspect",
    "    [group] 1 server:",
    "    [suspect] fra-c1: suspect",
    "    [alive] observer:",
  ]);
});
