import { expect, it } from "vitest";
import type { Member } from "../../../../engine/diagnose/evidence/member.ts";
import { client, evidence, findingsIn, server } from "../answer/lists.ts";

/** The kinds of finding for three servers each of shop and mail, of which so many of mail have left. */
function kindsWith(left: number): string[] {
  const sets = ["shop", "mail"].flatMap((set, first) =>
    [1, 2, 3].map((at) =>
      server(`${set}-${at}`, `10.1.0.${3 * first + at}`, "fra", {
        state: set === "mail" && at <= left ? "left" : "alive",
      }),
    ),
  );
  return findingsIn(evidence([sets])).map(({ kind }) => kind);
}

it("still sees two sets of servers while most of each run", () => {
  expect([0, 1].map(kindsWith)).toEqual([["raft"], ["raft"]]);
  expect(kindsWith(3)).toEqual([]);
});

/** The findings after servers that expect so many, and clients, have come at once to three servers that expect three. */
function afterArrival(expects: readonly string[], clients: number, origin?: Member["origin"]): string[] {
  const old = [1, 2, 3].map((at) => server(`node-${at}`, `10.1.0.${at}`, "fra", { seenMs: 0 }));
  const seenMs = 60_000;
  const came = [
    ...expects.map((count, at) =>
      server(`node-1${at}`, `10.1.0.1${at}`, "fra", { seenMs, tags: { expect: count } }),
    ),
    ...Array.from({ length: clients }, (_, at) => client(`node-2${at}`, `10.1.0.2${at}`, "fra", { seenMs })),
  ].map((member) => (origin === undefined ? member : { ...member, origin }));
  return findingsIn(evidence([[...old, ...came]])).map(({ kind, certainty }) => `${certainty} ${kind}`);
}

it("servers that can't have elected a leader are no second cluster", () => {
  expect(afterArrival(["5", "5"], 2)).toEqual([]);
  expect(afterArrival(["5", "5"], 2, "elsewhere")).toEqual([]);
  expect(afterArrival(["", "", ""], 0, "elsewhere")).toEqual([]);
});

it("servers that may have had a leader are one", () => {
  expect(afterArrival(["1"], 2)).toEqual(["likely raft"]);
  expect(afterArrival(["3", "3"], 0, "elsewhere")).toEqual(["certain raft"]);
  expect(afterArrival(["", "", ""], 1, "elsewhere")).toEqual(["certain raft"]);
});
