/** The pairs of sides that people can choose from: the groups of the census. */
import { hasForceLeave } from "../../base/products.ts";
import { quoteIfNeeded } from "../../base/shell.ts";
import { ASSIGNED_MAX, sidePairs, sidesOfMerge, type SidePair } from "../../diagnose/census/sidePairs.ts";
import { parseSides, type SidesRule } from "../../diagnose/census/sides.ts";
import { hasTwoSides, isMerge } from "../../view/kinds/findingKinds.ts";
import { isGone } from "../../view/members/memberStates.ts";
import type { PoolView } from "../../view/pool/poolView.ts";
import { rosterOfView, type Roster } from "./roster.ts";
import type { Member } from "../../diagnose/evidence/member.ts";

export interface SideChoice extends SidePair {
  readonly sides: SidesRule;
}

/** The sides to offer, the most telling first. No side is empty. */
export function sideChoices(roster: Roster): SideChoice[] {
  return sidePairs(roster.members, roster.raft).flatMap((pair) => toChoice(roster, pair) ?? []);
}

/** The sides of the pool's merge. Without a finding, two groups that could each be a cluster, if there are such. */
export function likelySides(view: PoolView): SideChoice | undefined {
  const merges = view.findings.filter(isMerge);
  const merge = merges.find(hasTwoSides);
  const roster = rosterOfView(view);
  // Datacenters and regions are meant to share a WAN pool.
  if (merge === undefined && (merges.length > 0 || roster.plane === "wan")) return undefined;
  const named = new Set<Member["id"]>(merge?.members);
  const pair = sidesOfMerge(roster.members, roster.raft, ({ id }) => named.has(id), merge?.kind);
  return pair && toChoice(roster, pair);
}

/**
 * Options that put failed and left members on their sides by name. Within a minute, Serf's gossip forgets their
 * addresses and tags, so `--a` and `--b` would no longer match them.
 */
export function assignGone(choice: SideChoice, view: PoolView): string[] {
  // An API keeps their addresses. A pool without Serf forgets the names too, and an unknown name is refused.
  if (view.info.attach === "api" || !hasForceLeave(rosterOfView(view).kind)) return [];

  const words = (["a", "b"] as const).flatMap((side) =>
    choice[side].members
      .filter(({ state, id = -1 }) => isGone(state) && !choice.sides[side].members.includes(id))
      .map(({ name }) => `--assign ${quoteIfNeeded(name)}=${side}`),
  );
  return words.length > ASSIGNED_MAX ? [] : words;
}

function toChoice(roster: Roster, pair: SidePair): SideChoice | undefined {
  const sides = parseSides(roster.members, pair.a.selector, pair.b.selector);
  if (!sides.ok) return undefined;
  const { a, b } = sides.value;
  return {
    ...pair,
    sides: { ...sides.value, a: { ...a, name: pair.a.name }, b: { ...b, name: pair.b.name } },
  };
}
