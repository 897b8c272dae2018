/** The pairs of sides that people can choose from: the groups of the census. */
import { hasForceLeave } from "../../base/products.ts";
import { quoteIfNeeded } from "../../base/shell.ts";
import { ASSIGNED_MAX, sidePairs, sidesOfMerge, type SidePair } from "../../diagnose/census/sidePairs.ts";
import type { Group } from "../../diagnose/census/census.ts";
import { selectorFor } from "../../diagnose/census/selectorFor.ts";
import { isInLane, parseSides, type SideKey, type SidesRule } from "../../diagnose/census/sides.ts";
import { hasTwoSides, isMerge } from "../../view/kinds/findingKinds.ts";
import { isGone } from "../../view/members/memberStates.ts";
import type { MemberId, PoolView } from "../../view/pool/poolView.ts";
import { sidesOfFinding } from "../../view/separation/mergeSides.ts";
import { rosterOfView, type Roster } from "./roster.ts";
import type { Member } from "../../diagnose/evidence/member.ts";

export interface SideChoice extends SidePair {
  readonly sides: SidesRule;
}

/** The sides to offer, the most telling first. No side is empty. */
export function sideChoices(roster: Roster): SideChoice[] {
  return sidePairs(roster.members, roster.raft).flatMap((pair) => toChoice(roster, pair) ?? []);
}

/** What `--a` and `--b` would be, and whom they stand for. */
export type LikelySides = Readonly<Record<SideKey, Pick<Group, "selector" | "members">>>;

/** The sides of the pool's merge. Without a finding, two groups that could each be a cluster, if there are such. */
export function likelySides(view: PoolView, roster = rosterOfView(view)): LikelySides | undefined {
  const merges = view.findings.filter(isMerge);
  // Datacenters and regions are meant to share a WAN pool.
  if (merges.length === 0)
    return roster.plane === "wan" ? undefined : sidesOfMerge(roster.members, roster.raft, () => false);

  const [[own, foreign] = [], ...others] = merges
    .filter(hasTwoSides)
    .map((each) => sidesOfFinding(view, each));
  if (own === undefined || foreign === undefined) return undefined;

  const group = (ids: readonly MemberId[], selector?: string): LikelySides[SideKey] => {
    const chosen = new Set(ids);
    const members = roster.members.filter(({ id }) => chosen.has(id));
    return { members, selector: selector ?? selectorFor(members, roster.members, []) };
  };
  // A third pool would keep the two connected, so it is cut off from the foreign side too.
  const placed = new Set([...own.members, ...foreign.members]);
  const third = others.flatMap((sides) => sides?.[1].members ?? []).filter((id) => !placed.has(id));
  return {
    a: third.length === 0 ? group(own.members, own.selector) : group([...own.members, ...third]),
    b: group(foreign.members, foreign.selector),
  };
}

/**
 * Options that put failed and left members on their sides by name. Within a minute, Serf's gossip forgets their
 * addresses and tags, so `--a` and `--b` would no longer match them.
 */
export function assignGone(sides: LikelySides, view: PoolView, roster = rosterOfView(view)): string[] {
  // A pool without Serf forgets the names too, and an unknown name is refused.
  const rule = parseSides(roster.members, sides.a.selector, sides.b.selector);
  if (!rule.ok || !hasForceLeave(roster.kind)) return [];

  const words = (["a", "b"] as const).flatMap((side) => {
    // An API keeps their addresses.
    const staysSelected = (member: Member): boolean =>
      view.info.attach === "api"
        ? isInLane(rule.value[side], member)
        : rule.value[side].members.includes(member.id ?? -1);
    return sides[side].members
      .filter((member) => isGone(member.state) && !staysSelected(member))
      .map(({ name }) => `--assign ${quoteIfNeeded(name)}=${side}`);
  });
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
