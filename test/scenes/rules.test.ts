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
    [[], "check", { state: "well" }, []],
    [[], "check", { state: "unknown" }, ["notNamed"]],
    [[], "log", { state: "unknown" }, []],
    [[], "log", { state: "trouble" }, ["falseAlarm"]],
    [["noLeader"], "api", { state: "trouble", reasons: ["noLeader"] }, []],
    [["noLeader"], "api", { state: "unknown", reasons: ["noLeader"] }, ["notNamed"]],
    [["noLeader"], "api", { state: "well", unchecked: ["raft"] }, ["notNamed"]],
    [["noLeader"], "members", { state: "well", unchecked: ["raft"] }, []],
    [["noLeader"], "members", { state: "well", unchecked: ["logs"] }, ["silentAllClear"]],
    [["quorumLost", "serverDown"], "gossip", { state: "trouble", reasons: ["quorumLost"] }, []],
    [["quorumLost", "serverDown"], "gossip", { state: "trouble", reasons: ["serversDown"] }, ["notNamed"]],
    [["serverDown"], "gossip", { state: "trouble", reasons: ["quorumLost", "failed"] }, ["falseAlarm"]],
  ])("with the troubles %j, %s saying %j breaks %j", (troubles, source, said, rules) => {
    expect(broken(troubles, answer([source], said))).toEqual(rules);
  });

  it("don't let a log spoil the right answer of a list", () => {
    const list = answer(["members"], { state: "well" });
    expect(broken([], list, answer(["members", "log"], { state: "unknown" }))).toEqual(["worseWithMore"]);
  });

  it("don't let a merge exit with 0", () => {
    const merged = answer(["check"], { state: "merged", reasons: ["raft"] });
    expect(broken(["merged"], { ...merged, code: 0 })).toEqual(["exitCode"]);
  });
});
