/** How people name the two sides: by choosing groups of the census, or by typing ranges, patterns and names. */
import { msg, type Message } from "../../base/message.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { sidePairs, sidesOfMerge, type SidePair } from "../../diagnose/census/sidePairs.ts";
import { isNamed, parseLane } from "../../diagnose/census/sides.ts";
import { isMerge, type PoolView } from "../../view/view.ts";
import { rosterOfView, type Roster, type RosterMember } from "./roster.ts";
import type { SideRule, SidesRule } from "./sides.ts";

export interface SideChoice extends SidePair<RosterMember> {
  readonly sides: SidesRule;
}

/** The sides to offer, the most telling first. No side is empty. */
export function sideChoices(roster: Roster): SideChoice[] {
  return sidePairs(roster.members, roster.raft).flatMap((pair) => toChoice(roster, pair) ?? []);
}

/** Kinds of merge in which two pools, each with members of its own, became one. */
const TWO_POOLS: readonly string[] = ["pools", "raft"];

/** The sides of the pool's merge. Without a finding, two groups that could each be a cluster, if there are such. */
export function likelySides(view: PoolView): SideChoice | undefined {
  const merges = view.findings.filter(isMerge);
  const merge = merges.find(({ kind }) => TWO_POOLS.includes(kind));
  const roster = rosterOfView(view);
  // Datacenters and regions are meant to share a WAN pool.
  if (merge === undefined && (merges.length > 0 || roster.poolType === "wan")) return undefined;
  const named = new Set(merge?.members);
  const pairs = sidePairs(roster.members, roster.raft).filter(({ by }) => by[0] !== "version");
  const pair = sidesOfMerge(pairs, ({ id }) => named.has(id));
  return pair && toChoice(roster, pair);
}

function toChoice(roster: Roster, pair: SidePair<RosterMember>): SideChoice | undefined {
  const sides = parseSides(roster, pair.a.selector, pair.b.selector);
  return sides.ok ? { ...pair, sides: sides.value } : undefined;
}

/** Reads both sides as they are typed. A side may match nobody: `splitMembers` shows that. */
export function parseSides(roster: Roster, a: string, b: string): Result<SidesRule, Message> {
  const sideA = parseSide(roster, a);
  if (!sideA.ok) return sideA;
  const sideB = parseSide(roster, b);
  return sideB.ok ? ok({ a: sideA.value, b: sideB.value, apart: [] }) : sideB;
}

/**
 * Reads datacenters, ranges, name patterns and exact names, with commas between them. A plain word is a member's name
 * unless a datacenter has that name. Patterns stand for the members that they match now.
 */
export function parseSide({ members }: Roster, text: string): Result<SideRule, Message> {
  if (text.replaceAll(",", "").trim() === "")
    return fail(
      msg`Name a side by a datacenter, ranges such as 10.1.0.0/16, names, or a pattern such as dev-*.`,
    );
  const lane = parseLane(text);
  if (!lane.ok) return lane;
  const { name, datacenters: words, ranges, names: patterns } = lane.value;
  const datacenters = new Set(members.map(({ datacenter }) => datacenter));
  const names = new Set(words.filter((word) => !datacenters.has(word)));
  const named = members.filter((member) => names.has(member.name) || isNamed(patterns, member.name));
  return ok({
    name,
    datacenters: words.filter(
      (word) => datacenters.has(word) || !named.some((member) => member.name === word),
    ),
    ranges,
    members: named.map(({ id }) => id),
  });
}
