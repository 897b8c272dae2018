import { expect, it } from "vitest";
import { poolStatus } from "../../../engine/view/poolStatus.ts";
import { stateCode } from "../../../engine/view/view.ts";
import {
  attentionCount,
  CHILDREN_MAX,
  childRows,
  detachedRow,
  memberFacts,
  poolRow,
  type PoolFacts,
} from "../../../extension/trees/poolRows.ts";
import { SAMPLE_MS, samplePool } from "../../webview/samplePool.ts";
import { rangesLeftOut } from "../../../extension/pools/observedClusters.ts";
import { idleSession, KNOWN_POOL } from "../samplePool.ts";

const pool = { ...KNOWN_POOL, confirmedCidrs: ["10.0.0.0/8"] };

function factsOf(count: number): PoolFacts {
  return { pool, view: samplePool(count), problem: undefined };
}

function rowsBelow(facts: PoolFacts, contextValue: string) {
  const parent = childRows(facts, poolRow(facts)).find((row) => row.contextValue === contextValue);
  return parent === undefined ? [] : childRows(facts, parent);
}

it("has no row that offers firewall rules while Raft may be shared", () => {
  const view = samplePool(500);
  const findings = view.findings.map((finding) => ({ ...finding, kind: "raft" }));
  const facts = { pool, view: { ...view, findings }, problem: undefined };
  const rows = childRows(facts, poolRow(facts));
  expect(rows.map(({ contextValue }) => contextValue)).toEqual(["merge.noRules", "attention", "dc", "dc"]);
});

it("names failed and suspect members beside the pool's name, and puts what needs attention first", () => {
  const facts = factsOf(500);
  const title = { id: "a", name: "a", address: "", environment: "unknown" } as const;
  const row = poolRow({ ...facts, status: poolStatus(title, facts.view, false, SAMPLE_MS) });
  expect(row.description).toMatch(
    /^likely merged with dc2 · [\w-]+.* failed · [\w-]+.* suspect · \d+ alive · guest$/,
  );
  const children = childRows(facts, row);
  expect(children.map(({ contextValue }) => contextValue)).toEqual([
    "merge",
    "attention",
    "dc",
    "dc.foreign",
  ]);
  expect(children[0]?.tooltip).toContain("First step: stop deployments");
  expect(children[3]?.description).toBe("4 members · other datacenter");
  expect(rowsBelow(facts, "dc.foreign")[0]?.description).toMatch(/^alive · other side/);
});

it("keeps each member that needs attention in its place when its state changes", () => {
  const facts = factsOf(500);
  const before = rowsBelow(facts, "attention");
  expect(new Set(before.map(({ description }) => description.split(" ")[0]))).toEqual(
    new Set(["suspect", "failed"]),
  );
  for (const { member = 0, icon } of before)
    facts.view?.columns.state.fill(stateCode(icon === "failed" ? "suspect" : "failed"), member, member + 1);
  expect(rowsBelow(facts, "attention").map(({ id }) => id)).toEqual(before.map(({ id }) => id));
});

it("leaves the rows of members alone while only time passes", () => {
  const view = samplePool(500);
  const rowsAt = (atMs: number) =>
    rowsBelow({ pool, view: { ...view, atMs }, problem: undefined }, "attention");
  expect(rowsAt(view.atMs).map(({ description }) => description)).toContainEqual(
    expect.stringMatching(/^failed since [\d :-]+ ·/),
  );
  expect(rowsAt(view.atMs + 5_000)).toEqual(rowsAt(view.atMs));
});

it("shows no member as alive once the pool has stopped answering", () => {
  const facts = factsOf(5);
  expect(rowsBelow(facts, "dc").map(({ icon }) => icon)).toContain("alive");
  const title = { ...pool, address: "", environment: "unknown" } as const;
  const silent = { ...facts, status: poolStatus(title, facts.view, true, SAMPLE_MS) };
  for (const stale of [silent, { ...facts, problem: { message: "Stopped.", advice: "" } }]) {
    expect(new Set(rowsBelow(stale, "dc").map(({ icon }) => icon))).toEqual(new Set(["unknown"]));
    expect(rowsBelow(stale, "dc")[0]?.description).toMatch(/^was alive/);
  }
});

it("offers to contact members outside the allowed ranges, for as long as there are some", () => {
  const session = idleSession({ ...pool, confirmedCidrs: ["10.1.0.0/16"] });
  session.handle({ kind: "snapshot", view: samplePool(5) });
  const title = {
    ...pool,
    address: "",
    environment: "unknown",
    leftOut: rangesLeftOut(session, []),
  } as const;
  const facts = { ...factsOf(5), status: poolStatus(title, session.view, false, 0) };
  expect(
    childRows(facts, poolRow(facts)).find(({ contextValue }) => contextValue === "leftOut"),
  ).toMatchObject({
    label: "Include 10.2.0.0/24",
    click: ["lanekeeper.pool.includeMembers", { poolId: pool.id, ranges: ["10.2.0.0/24"] }],
  });
});

it("doesn't repeat a pool as its only datacenter", () => {
  const facts = factsOf(3);
  expect(childRows(facts, poolRow(facts))).toEqual([]);
});

it("observes a pool on a click", () => {
  expect(detachedRow(pool).click).toEqual(["lanekeeper.pool.observe", { poolId: pool.id }]);
});

it("counts a merge once in the badge, however many members it has", () => {
  const view = samplePool(500);
  const members = rowsBelow(factsOf(500), "attention").length;
  expect([attentionCount(view, true), attentionCount(view, false)]).toEqual([members + 1, members]);
});

it("shows the commands in a finding without backticks, because a tree shows no Markdown", () => {
  const view = samplePool(500);
  const findings = view.findings.map((each) => ({ ...each, firstStep: "run `consul members`" }));
  const facts = { ...factsOf(500), view: { ...view, findings } };
  expect(childRows(facts, poolRow(facts))[0]?.tooltip).toContain("First step: run consul members");
});

it.each([5, 500, 10_000])(
  "has a row or a count for each member, and at most 200 children anywhere, %i members",
  (count) => {
    const facts = factsOf(count);
    const seen = new Set<string>();
    let members = 0;
    const walk = (rows: ReturnType<typeof childRows>): void => {
      expect(rows.length).toBeLessThanOrEqual(CHILDREN_MAX);
      for (const row of rows) {
        expect(seen.has(row.id)).toBe(false);
        seen.add(row.id);
        if (row.id.includes("/dc/m")) members += 1;
        if (row.id.includes("/more/dc/")) members += Number.parseInt(row.label);
        if (row.expansion !== undefined) walk(childRows(facts, row));
      }
    };
    walk([poolRow(facts)]);
    expect(members).toBe(count);
  },
);

it("counts all members that need attention, even those without a row", () => {
  const facts = factsOf(3_000);
  facts.view?.columns.state.fill(stateCode("failed"));
  const attention = childRows(facts, poolRow(facts)).find(({ contextValue }) => contextValue === "attention");
  expect(attention?.description).toBe("3000");
  expect(facts.view === undefined ? 0 : attentionCount(facts.view, false)).toBe(3_000);
});

it("says in the pool's own row, which is all of it when collapsed, that it is merged or silent", () => {
  const title = {
    id: pool.id,
    name: "dc1 LAN (10.1.0.1:8301)",
    address: "",
    environment: "unknown",
  } as const;
  const facts = factsOf(500);
  const merged = poolRow({ ...facts, status: poolStatus(title, facts.view, false, SAMPLE_MS) });
  expect(merged).toMatchObject({ label: title.name, icon: "merge" });
  expect(merged.description).toMatch(/^likely merged with dc2 · .*\d+ alive/);
  const quiet = facts.view && { ...facts.view, findings: [] };
  const silent = poolRow({ ...facts, status: poolStatus(title, quiet, true, SAMPLE_MS) });
  expect(silent.icon).toBe("silent");
  expect(silent.description).toMatch(/^no answer for .+ · last \d+ alive/);
});

it("says what to do when there is no answer", () => {
  const problem = { message: "10.1.0.1:8301 refused the connection.", advice: "Check the port." };
  const facts: PoolFacts = { pool, view: undefined, problem };
  expect(poolRow(facts).description).toBe("no answer");
  expect(childRows(facts, poolRow(facts))).toMatchObject([
    { label: problem.message, description: problem.advice },
  ]);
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
  const facts = { ...factsOf(500), view: { ...view, edges } };
  const foreign = childRows(facts, poolRow(facts)).filter(
    ({ contextValue }) => contextValue === "dc.foreign",
  );
  expect(foreign.map(({ label }) => label)).toEqual([view.edges[0]?.from]);
});

it("says first that two observed pools are the same one", () => {
  const sameAs = [{ id: "b", name: "dc2 LAN", address: "10.2.0.1:8301" }];
  const title = { id: "a", name: "a", address: "", environment: "unknown", sameAs } as const;
  const facts = { ...factsOf(5), status: poolStatus(title, samplePool(5), false, SAMPLE_MS) };
  expect(childRows(facts, poolRow(facts))[0]).toMatchObject({
    label: "Same pool as dc2 LAN",
    description: "10.2.0.1:8301: each lists the other as alive",
    icon: "merge",
  });
});
