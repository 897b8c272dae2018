import { expect, it } from "vitest";
import { poolStatus } from "../../../engine/view/poolStatus.ts";
import { stateCode } from "../../../engine/view/view.ts";
import {
  attentionCount,
  attentionIds,
  CHILDREN_MAX,
  childRows,
  memberFacts,
  poolRow,
  type PoolFacts,
} from "../../../extension/trees/poolRows.ts";
import { SAMPLE_MS, samplePool } from "../../webview/samplePool.ts";
import { KNOWN_POOL as pool } from "../samplePool.ts";

function factsOf(count: number): PoolFacts {
  return { pool, view: samplePool(count), problem: undefined, isAttached: true };
}

it("counts states beside the pool's name and puts what needs attention first", () => {
  const facts = factsOf(500);
  const row = poolRow(facts);
  expect(row.description).toMatch(/^\d+ alive · \d+ suspect · \d+ failed .* guest$/);
  const children = childRows(facts, row);
  expect(children?.map(({ contextValue }) => contextValue)).toEqual([
    "finding.P",
    "attention",
    "dc",
    "dc.foreign",
    "edges",
  ]);
  expect(children?.[3]?.description).toBe("4 members · other datacenter");
});

it("lists foreign members, then suspects, then failed ones under Needs attention", () => {
  const facts = factsOf(500);
  const attention = childRows(facts, poolRow(facts)).find(({ contextValue }) => contextValue === "attention");
  const rows = attention === undefined ? [] : childRows(facts, attention);
  expect(rows[0]).toMatchObject({ label: "edge-1", contextValue: "member.alive.client.foreign" });
  expect(rows[0]?.description).toContain("dc=dc2, but in this pool");
  expect(rows.map(({ icon }) => icon)).toEqual(
    [...rows.map(({ icon }) => icon)].sort((a, b) => rank(a) - rank(b)),
  );
});

function rank(icon: string): number {
  return ["alive", "suspect", "failed"].indexOf(icon);
}

it.each([5, 500, 10_000])("never has more than 200 children anywhere, %i members", (count) => {
  const facts = factsOf(count);
  const seen = new Set<string>();
  let members = 0;
  const walk = (rows: ReturnType<typeof childRows>): void => {
    expect(rows.length).toBeLessThanOrEqual(CHILDREN_MAX);
    for (const row of rows) {
      expect(seen.has(row.id)).toBe(false);
      seen.add(row.id);
      if (row.id.includes("/dc/m")) members += 1;
      if (row.expansion !== undefined) walk(childRows(facts, row));
    }
  };
  walk([poolRow(facts)]);
  expect(members).toBe(count);
});

it("counts all members that need attention, even those without a row", () => {
  const facts = factsOf(3_000);
  facts.view?.columns.state.fill(stateCode("failed"));
  const attention = childRows(facts, poolRow(facts)).find(({ contextValue }) => contextValue === "attention");
  expect(attention?.description).toBe("3000");
  expect(facts.view === undefined ? 0 : attentionCount(facts.view, "off")).toBe(3_000);
});

it("shows many members of one other datacenter as one row that opens", () => {
  const view = samplePool(3_000);
  const [edge] = view.edges;
  const members = Array.from({ length: 200 }, (_, at) => 1_000 + at);
  const edges = edge === undefined ? [] : [{ ...edge, members }];
  const datacenter = view.columns.datacenter.slice();
  for (const id of members) datacenter[id] = 2;
  const crowded = { ...view, edges, findings: [], columns: { ...view.columns, datacenter } };
  const facts = { ...factsOf(3_000), view: crowded };
  const attention = childRows(facts, poolRow(facts)).find(({ contextValue }) => contextValue === "attention");
  const [crowd, next] = attention === undefined ? [] : childRows(facts, attention);
  expect(crowd).toMatchObject({ label: "200 members of dc2", expansion: "collapsed" });
  expect(next?.contextValue).toMatch(/^member\.suspect/);
  expect(crowd === undefined ? [] : childRows(facts, crowd)).toHaveLength(200);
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
  expect(merged.description).toMatch(/^likely merged with dc2 · \d+ alive/);
  const quiet = facts.view && { ...facts.view, findings: [] };
  const silent = poolRow({ ...facts, status: poolStatus(title, quiet, true, SAMPLE_MS) });
  expect(silent.icon).toBe("problem");
  expect(silent.description).toMatch(/^no answer for .+ · last \d+ alive/);
});

it("says what to do when there is no answer", () => {
  const problem = { message: "10.1.0.1:8301 refused the connection.", advice: "Check the port." };
  const facts: PoolFacts = { pool, view: undefined, problem, isAttached: true };
  expect(poolRow(facts).description).toBe("no answer");
  expect(childRows(facts, poolRow(facts))).toMatchObject([
    { label: problem.message, description: problem.advice },
  ]);
});

it("states whose view a member's tooltip is", () => {
  const view = samplePool(500);
  const facts = new Map(memberFacts(view, attentionIds(view)[0] ?? 0, SAMPLE_MS));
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
  const other = { ...pool, id: "lan/10.2.0.1:8301", name: "dc2 LAN", host: "10.2.0.1" };
  const facts = { ...factsOf(5), sameAs: [other] };
  expect(childRows(facts, poolRow(facts))[0]).toMatchObject({
    label: "Same pool as dc2 LAN",
    description: "10.2.0.1:8301: each lists the other as alive",
    icon: "merge",
  });
});
