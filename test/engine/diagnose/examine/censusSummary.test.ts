/** The census of a watched pool, as `observe`, the dashboard and MCP show it. */
import { expect, it } from "vitest";
import { summarizeCensus } from "../../../../engine/diagnose/examine/censusSummary.ts";
import type { Member } from "../../../../engine/diagnose/evidence/member.ts";
import { toPool } from "../../../../engine/diagnose/model/pools.ts";
import { isMerge } from "../../../../engine/view/kinds/findingKinds.ts";
import { worded } from "../../../support/worded.ts";
import { client, evidence, findingsIn, list, member, server } from "../answer/lists.ts";

const WATCHED = { seenMs: 0 };

function servers(name: string, first: number): Member[] {
  return [1, 2, 3].map((n) => server(`${name}-${n}`, `10.1.0.${first + n}`, "dc1", WATCHED));
}

function sidesOf(members: readonly Member[]): readonly string[] | undefined {
  return summarizeCensus(toPool(list(members)), []).question?.sides;
}

function findingsOf(members: readonly Member[]): string[] {
  return findingsIn(evidence([members])).map(({ kind, certainty }) => `${kind} ${certainty}`);
}

it("asks about a set of servers that came in a pause, unless it has replaced the old one", () => {
  const sidesAfterPause = (oldStates: readonly Member["state"][]) => {
    const old = oldStates.map((state, n) => server(`srv-${n}`, `10.1.0.1${n}`, "dc1", { ...WATCHED, state }));
    const came = [4, 5, 6].map((n) => server(`srv-${n}`, `10.1.0.1${n}`, "dc1", { seenMs: 200_000 }));
    const members = [...old, client("web-1", "10.1.0.21", "dc1", WATCHED), ...came];
    const pauses = [{ fromMs: 60_000, toMs: 200_000 }];
    const watched = list(members, { pauses });
    const merges = findingsIn(evidence([watched]))
      .filter(isMerge)
      .map(({ kind, certainty }) => `${kind} ${certainty}`);
    return [summarizeCensus(toPool(watched), []).question?.sides.length, ...merges];
  };

  expect(sidesAfterPause(["alive", "alive", "alive"])).toEqual([2, "raft possible"]);
  expect(sidesAfterPause(["left", "left", "alive"])).toEqual([undefined]);
  expect(sidesAfterPause(["left", "left", "left"])).toEqual([undefined]);
});

it("describes one cluster in one line, without the members that have left", () => {
  const gone = client("node-9", "10.9.0.9", "dc1", { state: "left" });
  const census = summarizeCensus(toPool(list([...servers("consul", 10), gone])), []);
  expect(worded(census)).toEqual({
    by: [],
    groups: [{ selector: "", label: "all", members: 3, description: "3 servers; dc1; 10.1.0.0/24; 1.8.7" }],
  });
});

it.each([
  ["blue", "green", []],
  ["mail", "wiki", ["raft possible"]],
  ["prod", "qa", ["raft likely"]],
])("asks about the servers %s-* and %s-*, and reports %j to a watcher", (one, other, findings) => {
  const members = [...servers(one, 10), ...servers(other, 20)];
  expect(sidesOf(members)).toEqual([`${one}-*`, `${other}-*`]);
  expect(findingsOf(members)).toEqual(findings);
});

it("calls groups by their members' names, and selects them by their networks as before", () => {
  const members = ["prod", "stage"].flatMap((name, at) =>
    [1, 2, 3].map((n) => server(`${name}-s${n}`, `10.${4 + at}.0.${n}`, "dc1", WATCHED)),
  );
  expect(worded(summarizeCensus(toPool(list(members)), []))).toMatchObject({
    groups: [
      { label: "prod-*", selector: "10.4.0.0/24" },
      { label: "stage-*", selector: "10.5.0.0/24" },
    ],
    question: { id: "census/10.4.0.0/24/10.5.0.0/24", sides: ["10.4.0.0/24", "10.5.0.0/24"] },
  });
});

it("finds two server sets among clients of many names", () => {
  const clients = Array.from("abcdefghijklmnop", (letter, n) =>
    client(`${letter}pp-1`, `10.1.0.${100 + n}`, "dc1"),
  );
  expect(sidesOf([...servers("blue", 10), ...servers("green", 20), ...clients])).toEqual([
    "blue-*",
    "green-*",
  ]);
});

it("takes the roles of a Serf pool for one cluster, and the same roles twice for two", () => {
  const named = (names: string): Member[] =>
    names.split(" ").map((name, n) => member(name, `10.1.0.${n + 1}`));
  expect(sidesOf(named("web-1 web-2 db-1 db-2"))).toBeUndefined();
  expect(sidesOf(named("shop-web shop-db mail-web mail-db"))).toEqual(["mail-*", "shop-*"]);
});

it("asks nothing about the datacenters of a WAN pool", () => {
  const wan = ["dc1", "dc2"].flatMap((dc, site) =>
    [1, 2, 3].map((n) => server(`s${n}.${dc}`, `10.${site}.0.${n}`, dc)),
  );
  const { by, question } = summarizeCensus(toPool(list(wan)), []);
  expect([by[0], question]).toEqual(["datacenter", undefined]);
});
