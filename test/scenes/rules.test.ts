import { describe, expect, it } from "vitest";
import type { Answer, Assessment } from "./answer.ts";
import { findFailures, type Source, type Trouble } from "./rules.ts";

function answer(sources: Source[], said: Partial<Assessment>): Answer {
  return { sources, json: JSON.stringify({ assessment: { reasons: [], unchecked: [], ...said } }) };
}

function broken(troubles: Trouble[], ...answers: Answer[]): string[] {
  return findFailures(troubles, answers).map(({ rule }) => rule);
}

describe("the rules of a scene", () => {
  it.each<[Trouble[], Source, Partial<Assessment>, string[]]>([
    [[], "check", { outcome: "well" }, []],
    [[], "check", { outcome: "unknown" }, ["notNamed"]],
    [[], "log", { outcome: "unknown" }, []],
    [[], "log", { outcome: "trouble" }, ["falseAlarm"]],
    [["noLeader"], "api", { outcome: "trouble", reasons: ["noLeader"] }, []],
    [["noLeader"], "api", { outcome: "unknown", reasons: ["noLeader"] }, ["notNamed"]],
    [["noLeader"], "api", { outcome: "well", unchecked: ["raft"] }, ["notNamed"]],
    [["noLeader"], "members", { outcome: "well", unchecked: ["raft"] }, []],
    [["noLeader"], "members", { outcome: "well", unchecked: ["logs"] }, ["silentAllClear"]],
    [["quorumLost", "serverDown"], "gossip", { outcome: "trouble", reasons: ["quorumLost"] }, []],
    [["quorumLost", "serverDown"], "gossip", { outcome: "trouble", reasons: ["serversDown"] }, ["notNamed"]],
    [["peerGone"], "gossip", { outcome: "well", unchecked: ["forgotten"] }, []],
    [["peerGone"], "gossip", { outcome: "well", unchecked: ["probes", "logs"] }, ["silentAllClear"]],
    [["peersMerged"], "api", { outcome: "well", unchecked: ["strangers"] }, []],
    [["peersMerged"], "api", { outcome: "well", unchecked: ["probes", "logs"] }, ["silentAllClear"]],
    [["alone"], "api", { outcome: "unknown", reasons: ["alone"] }, []],
    [["alone"], "api", { outcome: "unknown", reasons: ["gap"] }, ["notNamed"]],
    [["serverDown"], "gossip", { outcome: "trouble", reasons: ["quorumLost", "failed"] }, ["falseAlarm"]],
  ])("with the troubles %j, %s saying %j breaks %j", (troubles, source, said, rules) => {
    expect(broken(troubles, answer([source], said))).toEqual(rules);
  });

  it("don't let a log spoil the right answer of a list", () => {
    const list = answer(["members"], { outcome: "well" });
    expect(broken([], list, answer(["members", "log"], { outcome: "unknown" }))).toEqual(["worseWithMore"]);
  });

  it("let only an API give no answer once the certificates have expired, and not with exit code 0", () => {
    const none = (source: Source, code: number): string[] =>
      broken(["allExpired"], { sources: [source], code, json: "" });
    expect([none("api", 2), none("api", 0), none("gossip", 2)]).toEqual([[], ["noOutput"], ["noOutput"]]);
  });

  it("don't let a merge exit with 0", () => {
    const merged = answer(["check"], { outcome: "merged", reasons: ["raft"] });
    expect(broken(["merged"], { ...merged, code: 0 })).toEqual(["exitCode"]);
  });
});
