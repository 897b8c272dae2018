/** Assigns each member to one of the two sides, without guessing. */
import { cidrContains, type Cidr } from "../../base/address.ts";
import { sidesByOrigin } from "../../diagnose/evidence/member.ts";
import type { RosterMember } from "./roster.ts";

export type SideKey = "a" | "b";

/** A member belongs to a side if any one of these names it. */
export interface SideRule {
  /** Shown name of the side, such as its datacenter. */
  readonly name: string;
  readonly datacenters: readonly string[];
  readonly ranges: readonly Cidr[];
  /** Ids that somebody put there by hand; these win over the other two. */
  readonly members: readonly number[];
}

export interface SidesRule {
  readonly a: SideRule;
  readonly b: SideRule;
  /** The side of all other members, if the user chose one ("these and the rest"). */
  readonly rest?: SideKey;
  /** Ids that somebody left out by hand: on neither side, and not blocked. */
  readonly apart: readonly number[];
}

export interface Split {
  readonly a: readonly RosterMember[];
  readonly b: readonly RosterMember[];
  readonly apart: readonly RosterMember[];
  /** On neither side, and nobody decided about them. */
  readonly unassigned: readonly RosterMember[];
  /** On both sides, according to the rules. */
  readonly contested: readonly RosterMember[];
}

/** The rule of one datacenter against another. */
export function datacenterSides(a: string, b: string): SidesRule {
  const side = (name: string): SideRule => ({ name, datacenters: [name], ranges: [], members: [] });
  return { a: side(a), b: side(b), apart: [] };
}

/** These members against all the others. */
export function membersAgainstRest(name: string, members: readonly number[]): SidesRule {
  const nobody = { datacenters: [], ranges: [] };
  // Stays English: the id of a rule set follows from the names of its sides.
  return {
    a: { name: "the rest", members: [], ...nobody },
    b: { name, members, ...nobody },
    rest: "a",
    apart: [],
  };
}

/**
 * The two pools that met while they were watched; undefined if none did. Who joined later may belong to either, and gets no
 * side.
 */
export function originSides(members: readonly RosterMember[]): SidesRule | undefined {
  const met = sidesByOrigin(members);
  if (met === undefined) return undefined;
  const side = (of: readonly RosterMember[]): SideRule => {
    const [first = ""] = of.map(({ name }) => name).sort();
    // Stays English, as "the rest" does.
    return { name: `pool of ${first}`, datacenters: [], ranges: [], members: of.map(({ id }) => id) };
  };
  return { a: side(met.own), b: side(met.came), apart: [] };
}

/** Puts members on a side by hand, or apart. This replaces earlier choices for them. */
export function assign(rule: SidesRule, ids: readonly number[], to: SideKey | "apart"): SidesRule {
  const moved = new Set(ids);
  const listed = (place: SideKey | "apart", before: readonly number[]): number[] => [
    ...before.filter((id) => !moved.has(id)),
    ...(place === to ? ids : []),
  ];
  return {
    ...rule,
    a: { ...rule.a, members: listed("a", rule.a.members) },
    b: { ...rule.b, members: listed("b", rule.b.members) },
    apart: listed("apart", rule.apart),
  };
}

export function splitMembers(members: readonly RosterMember[], rule: SidesRule): Split {
  const split = { a: [], b: [], apart: [], unassigned: [], contested: [] } as Record<
    keyof Split,
    RosterMember[]
  >;
  const chosen = { a: new Set(rule.a.members), b: new Set(rule.b.members), apart: new Set(rule.apart) };
  for (const member of members) split[placeOf(member, rule, chosen)].push(member);
  return split;
}

/**
 * The members of a side that may run. Who left does not; but if all of them left, they were forced out, and may run on
 * behind the firewall rules.
 */
export function mayRun<Member extends Pick<RosterMember, "state">>(
  side: readonly Member[],
): readonly Member[] {
  const staying = side.filter(({ state }) => state !== "left");
  return staying.length === 0 ? side : staying;
}

/** How many agents of a side may run. One that is listed at several addresses counts once. */
export function agentCount(side: readonly Pick<RosterMember, "name" | "state">[]): number {
  return new Set(mayRun(side).map(({ name }) => name)).size;
}

function placeOf(
  member: RosterMember,
  rule: SidesRule,
  chosen: Readonly<Record<SideKey | "apart", ReadonlySet<number>>>,
): keyof Split {
  const byHand = (["a", "b", "apart"] as const).filter((place) => chosen[place].has(member.id));
  if (byHand.length > 1) return "contested";
  if (byHand[0] !== undefined) return byHand[0];
  const isA = belongs(member, rule.a);
  const isB = belongs(member, rule.b);
  if (isA && isB) return "contested";
  if (isA) return "a";
  return isB ? "b" : (rule.rest ?? "unassigned");
}

function belongs({ datacenter, ip }: RosterMember, side: SideRule): boolean {
  if (datacenter !== "" && side.datacenters.includes(datacenter)) return true;
  return ip !== "" && side.ranges.some((range) => cidrContains(range, ip));
}
