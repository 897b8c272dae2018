import { describe, expect, it } from "vitest";
import type { Answer, Assessment } from "./answer.ts";
import { findFailures, type Source, type Trouble, type Truth } from "./rules.ts";
import type { Scene } from "./scene.ts";

const SCENE: Scene = {
  seed: 0,
  product: "consul",
  settings: ["federation"],
  bootstrapExpect: 1,
  agents: (["own", "remote", "third"] as const).map((site) => ({ name: `${site}-1`, site, isServer: true })),
  acts: [],
};

function answer(sources: Source[], said: Partial<Assessment>): Answer {
  return { sources, json: JSON.stringify({ assessment: { reasons: [], unchecked: [], ...said } }) };
}

function broken(troubles: Trouble[], ...answers: Answer[]): string[] {
  return brokenIn({ scene: SCENE, troubles }, ...answers);
}

function brokenIn(truth: Truth, ...answers: Answer[]): string[] {
  return findFailures(truth, answers).map(({ rule }) => rule);
}

describe("the rules of a scene", () => {
  it.each<[Trouble[], Source, Partial<Assessment>, string[]]>([
    [[], "check", { outcome: "well" }, []],
    [[], "check", { outcome: "unknown" }, ["notNamed"]],
    [[], "members", { outcome: "unknown", unchecked: ["raft"] }, []],
    [[], "url", { outcome: "unknown", unchecked: ["raft"] }, ["notNamed"]],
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

  it.each<[string, Source, string[]]>([
    ["dc1", "api", ["wrongAllClear"]],
    ["dc1", "members", []],
    ["dc2", "url", ["wrongAllClear"]],
    ["dc2", "urlAndGossip", ["wrongAllClear"]],
    ["dc2", "api", []],
  ])("while writes to %s fail, a qualified all-clear by %s breaks %j", (datacenter, source, rules) => {
    const trouble = datacenter === "dc1" ? "leaderUnreachable" : "datacenterUnreachable";
    const said = answer([source], { outcome: "well", unchecked: ["raft", "otherDatacenters"] });
    expect(brokenIn({ scene: SCENE, troubles: [trouble], failingWrites: [datacenter] }, said)).toEqual(rules);
  });

  it.each([
    [["remote-1", "third-1"], "dc2 doesn't reach dc3", []],
    [["remote-1", "third-1"], "Broken link in dc1, dc2 and dc3", ["wrongPlace"]],
    [["third-1"], "dc1 doesn't reach dc3", []],
    [["third-1"], "dc1 is cut off", ["wrongPlace"]],
    [["third-1"], "UDP is blocked at remote-1.", ["wrongPlace"]],
  ])("after an act on %j, the headline %j breaks %j", (names, headline, rules) => {
    const scene: Scene = { ...SCENE, acts: [{ kind: "cutLink", names }] };
    const said = answer(["url"], { outcome: "trouble", status: "warning", reasons: ["linkCut"], headline });
    expect(brokenIn({ scene, troubles: ["wanCut"] }, said)).toEqual(rules);
  });

  it("allow a warning during an ordinary operation, but no error", () => {
    const during = (status: string): string[] =>
      broken(
        [],
        { ...answer(["url"], { outcome: "trouble", status }), during: "restart" },
        answer(["url"], { outcome: "well" }),
      );
    expect([during("warning"), during("error")]).toEqual([[], ["needlessError"]]);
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
