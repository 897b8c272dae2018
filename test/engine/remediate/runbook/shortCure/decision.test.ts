/** Which side stays, from which file the other is restored, and when no agent may be stopped. */
import { describe, expect, it } from "vitest";
import { textOf } from "../../../../../engine/base/message.ts";
import { openJournal } from "../../../../../engine/remediate/runbook/state/journal.ts";
import { decide } from "../../../../../engine/remediate/runbook/shortCure/decision.ts";
import { readReports } from "../../../../../engine/remediate/runbook/state/serverReport.ts";
import {
  A,
  AGENTS,
  B,
  caseOf,
  NOW,
  OVERWRITTEN,
  saveOutputs,
  SERVERS,
  WINNER,
  type Saved,
} from "./outputs.ts";

function decided(a: Saved, b: Saved, others: Record<string, Saved> = {}, agents = AGENTS) {
  const runbookCase = caseOf(agents);
  const reports = readReports(saveOutputs(runbookCase, a, b, others), runbookCase);
  if (!reports.ok) throw new Error(reports.error);
  const decision = decide(openJournal(runbookCase, NOW), reports.value);
  if (!decision.ok) return textOf(decision.error);
  return { ...decision.value, order: decision.value.order.map((id) => runbookCase.members[id]?.name) };
}

const ledBy = (leader: string, nonVoters: readonly string[] = []) => ({
  raft: { peers: SERVERS, leader, nonVoters },
});

describe("the side that stays", () => {
  it("is the one with its own data, and the other gets its snapshot from before the merge", () => {
    expect(decided(WINNER, OVERWRITTEN)).toMatchObject({
      stays: "a",
      isOverwritten: true,
      file: { path: "/data/b1-0.snap", isClean: true },
      cleanIndex: { a: 100 },
    });
  });

  it("needn't have the leader, who then leaves last", () => {
    const b = { holds: "a", files: ["b/b"], ...ledBy("b1") };
    expect(decided({ ...WINNER, ...ledBy("b1") }, b)).toMatchObject({
      stays: "a",
      order: ["b2", "b3", "b1"],
    });
  });

  it.each([
    ["a1", "a"],
    ["b2", "b"],
  ])("is that of the leader %s if both have their data", (leader, stays) => {
    expect(decided({ holds: "a", ...ledBy(leader) }, { holds: "ab", ...ledBy(leader) })).toMatchObject({
      stays,
      isOverwritten: false,
      file: { isClean: false },
    });
  });

  it("is never one whose servers don't vote", () => {
    const raft = ledBy("b1", A);
    expect(decided({ holds: "a", ...raft }, { holds: "a", files: ["b/b"], ...raft })).toMatch(
      /^Neither side can stay\. Not yet voters under the leader, by its Raft configuration or by their own: a1, a2 and a3\. The data of b\* wasn't found/,
    );
  });

  it("has its data on every server", () => {
    expect(decided(WINNER, OVERWRITTEN, { a3: { holds: "b" } })).toMatch(
      /^Neither side can stay\..* of a3\./,
    );
  });

  it("has no server in Raft that is down", () => {
    const agents = AGENTS.map((name) => (name === "a3" ? "a3=failed" : name));
    expect(decided(WINNER, OVERWRITTEN, {}, agents)).toContain(
      "may need a3: start it, or remove it from Raft",
    );
  });
});

describe("the file of the side that leaves", () => {
  it("is the newest with its data, and isn't called clean if it is from after the merge", () => {
    expect(decided(WINNER, { holds: "b", files: ["b/b"] })).toMatchObject({
      file: { path: "/data/b1-now.snap", isClean: false },
    });
    expect(decided(WINNER, { ...OVERWRITTEN, files: ["b/b", "b/ab", "a/a"] })).toMatchObject({
      file: { path: "/data/b1-1.snap", isClean: false },
    });
  });

  it("may be on one server only", () => {
    const reaped = { isRefused: true, files: ["a/a", "a/ab"] };
    expect(decided(WINNER, reaped, { b3: OVERWRITTEN })).toMatchObject({ file: { path: "/data/b3-0.snap" } });
  });

  it("is never a snapshot of the other side's servers, even if it has the mark", () => {
    expect(decided(WINNER, { holds: "a", files: ["ab/a"] })).toContain("all of it may be lost");
  });
});

describe("no agent is stopped", () => {
  it.each<[string, Saved, Saved, RegExp]>([
    ["without a file", WINNER, { holds: "a", files: ["a/a", "a/ab"] }, /No snapshot holds the data of b\*/],
    [
      "if a log has stalled",
      WINNER,
      { raft: { peers: SERVERS, leader: "" } },
      /can't take a snapshot.*firewall/,
    ],
    [
      "for a token that may be mistyped",
      { isRefused: true, files: ["a/a"] },
      { holds: "ab" },
      /Check the token/,
    ],
    ["if the marks are everywhere", { holds: "ab" }, { holds: "ab", files: ["b/b"] }, /they show nothing/],
    [
      "if the marks were swapped",
      { holds: "b", files: ["b/a"] },
      { holds: "b", files: ["a/b"] },
      /marks look swapped/,
    ],
    ["if the marks are mistyped", { holds: "" }, { holds: "" }, /Neither side can stay/],
    ["with two leaders", WINNER, { holds: "b", ...ledBy("b1") }, /don't agree on one leader/],
    [
      "beside an unknown server",
      { holds: "a", raft: { peers: [...SERVERS, "b4"], leader: "a1" } },
      OVERWRITTEN,
      /isn't in this runbook/,
    ],
  ])("%s", (_, a, b, reason) => {
    expect(decided(a, b)).toMatch(reason);
  });

  it("if a lone server would have to leave a lone server, and kept its own Raft", () => {
    const a = { holds: "a", raft: { peers: ["a1", "b1"], leader: "a1" }, wan: ["a1", "b1"] };
    const b = { ...a, holds: "b", raft: { peers: ["b1"], leader: "" } };
    expect(decided(a, b, {}, ["a1", "a9", "b1", "b9"])).toContain("could overwrite the other side");
  });
});

it("names the datacenters that the servers are federated with", () => {
  expect(decided({ ...WINNER, wan: [...A, ...B, "a20"] }, OVERWRITTEN)).toMatchObject({
    datacenters: ["dc2"],
  });
});
