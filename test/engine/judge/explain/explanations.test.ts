/** Each row of the table applies to an example of what its problems share, and not to an unrelated problem. */
import { describe, expect, it } from "vitest";
import { explain } from "../../../../engine/judge/explain/explain.ts";
import { EXPLANATIONS } from "../../../../engine/judge/explain/explanations.ts";
import type { Reason } from "../../../../engine/judge/reason.ts";
import type { Shared } from "../../../../engine/judge/explain/sharedSubjects.ts";
import type { ProblemKind } from "../../../../engine/view/kinds/problemKinds.ts";
import type { PlainFinding } from "../../../../engine/view/report/inputs.ts";
import type { SeparatedMerge } from "../../../../engine/view/separation/knownMerge.ts";
import { askedAt, poolOf } from "../../../webview/overview/scenes.ts";

type Facts = Partial<Reason>;

const LAN = poolOf("lan", { fra: "fra-s1 fra-c1" });
const API = askedAt(LAN, "fra-s1", "api");
const WAN = poolOf("wan", { fra: "fra-s1", ams: "ams-s1" });

const datacenter = (name: string): Facts => ({ subject: { kind: "datacenter", name } });
const link = (far: string): Facts => ({ subject: { kind: "link", between: ["fra", far] } });
const source = (name: string): Facts => ({ subject: { kind: "source", address: name, datacenter: name } });
const members = (...names: string[]): Facts => ({
  names,
  subject: { kind: "members", names, datacenters: ["fra"] },
});

function found(facts: Partial<PlainFinding>): Facts {
  const texts = { sentence: "", toBeCertain: "", firstStep: "" };
  return {
    finding: { id: "", kind: "", certainty: "likely", members: [], evidence: [], ...texts, ...facts },
  };
}

/** A merge whose other side has only this member, and is behind a cut. */
function cutFrom(name: string): SeparatedMerge {
  const lists = { stillLists: [], failedAtHome: [], leftAtHome: [], failedAcross: [], downAcross: [] };
  const near = {
    ...lists,
    name: "near",
    members: [],
    answering: [],
    isRead: true,
    isCurrent: true,
    readAcrossAtMs: 0,
  };
  const far = { ...near, name: "far", members: [name] };
  const separation = {
    stage: "apart",
    isMixed: false,
    isFullyMixed: false,
    isSettling: false,
    near,
    far,
    excused: [name],
    withoutRules: [],
  } as const;
  return { plane: "lan", datacenters: ["fra"], sides: [near, far], sinceMs: 0, untilMs: 0, separation };
}

const FRA = datacenter("fra");
const AMS = datacenter("ams");
const GONE_SIDE = {
  ...members("a", "b"),
  ...found({ brief: { names: ["a", "b"], failed: ["a", "b"], step: [] } }),
};

const EXAMPLES: Readonly<Record<Shared, readonly [cause: Facts, effect: Facts, unrelated: Facts]>> = {
  datacenter: [FRA, { ...members("c"), pool: LAN }, AMS],
  members: [members("a", "b"), members("a"), { ...AMS, names: ["c"] }],
  peers: [
    { ...FRA, aliases: ["a"] },
    { ...AMS, names: ["a"] },
    { ...AMS, names: ["c"] },
  ],
  pool: [
    { ...FRA, pool: WAN },
    { ...AMS, pool: WAN, accusers: ["nyc"] },
    { ...AMS, pool: LAN },
  ],
  datacenterInPool: [
    { ...FRA, pool: WAN },
    { ...FRA, pool: WAN },
    { ...AMS, pool: WAN },
  ],
  membersInPool: [
    { ...members("a"), pool: WAN },
    { ...members("a"), pool: WAN },
    { ...members("c"), pool: WAN },
  ],
  link: [link("ams"), AMS, link("nyc")],
  route: [AMS, { ...AMS, route: ["fra", "ams"] }, { ...datacenter("nyc"), route: ["fra", "nyc"] }],
  accusation: [
    { ...AMS, pool: WAN },
    { ...FRA, pool: WAN, accusers: ["ams"] },
    { ...FRA, pool: WAN, accusers: ["nyc"] },
  ],
  askedAgent: [
    { ...members("fra-s1"), pool: API },
    { ...AMS, names: ["c"], pool: API },
    { ...members("c"), pool: LAN },
  ],
  lanToWan: [
    { ...FRA, pool: LAN },
    { ...members("fra-s1"), pool: WAN },
    { ...AMS, names: ["c"], pool: WAN },
  ],
  source: [FRA, source("fra"), source("ams")],
  failedCall: [FRA, found({ isEffect: true }), { ...AMS, ...found({ isEffect: true }) }],
  loggedError: [FRA, found({}), found({ isLocal: true })],
  block: [{ ...FRA, pool: LAN, merge: cutFrom("a") }, members("a"), { ...AMS, names: ["c"] }],
  otherPool: [members("a", "b"), members("a"), { ...AMS, names: ["c"] }],
  sides: [{ ...FRA, merge: cutFrom("a") }, FRA, AMS],
  otherSide: [GONE_SIDE, members("a"), { ...AMS, names: ["c"] }],
};

/** A sure cut would itself explain the failed requests. */
const POSSIBLE_CUT = [link("ams"), { ...AMS, ...found({ certainty: "possible" }) }, link("nyc")] as const;

function explained(
  cause: ProblemKind,
  ofCause: Facts,
  effect: ProblemKind,
  ofEffect: Facts,
): Reason | undefined {
  return explain([
    { kind: cause, sentence: "", ...ofCause },
    { kind: effect, sentence: "", ...ofEffect },
  ])[1];
}

describe.each(EXPLANATIONS)("$causes.0 explains $effects.0 by $share", (row) => {
  const [ofCause, ofEffect, unrelated] =
    row.effects.join() === "datacenterCut" ? POSSIBLE_CUT : EXAMPLES[row.share];
  const pairs = row.causes.flatMap((cause) => row.effects.map((effect) => [cause, effect] as const));

  it("for each of its kinds", () => {
    const missed = pairs.filter(
      ([cause, effect]) => explained(cause, ofCause, effect, ofEffect)?.explainedBy?.kind !== cause,
    );
    expect(missed).toEqual([]);
  });

  it("and leaves an unrelated problem alone", () => {
    expect(
      pairs.filter(([cause, effect]) => explained(cause, ofCause, effect, unrelated)?.explainedBy),
    ).toEqual([]);
  });

  it(row.keepsRow ? "and the effect keeps its row" : "and the effect leaves its row", () => {
    const [cause = "gap", effect = "gap"] = pairs[0] ?? [];
    expect(explained(cause, ofCause, effect, ofEffect)?.keepsRow).toBe(row.keepsRow === true);
  });
});
