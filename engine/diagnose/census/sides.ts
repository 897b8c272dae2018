/**
 * Who is on which side. A lane is what a selector such as `dc1,10.1.0.0/16,dev-*` stands for, in `--lane`, `--a`,
 * `--b` and the editor alike. A side is a lane, plus the members that somebody put there by hand.
 */
import { ipOf } from "../../base/hostPort.ts";
import { formatAddress, parseCidr, parseIp, rangesContain, type Cidr } from "../../base/address.ts";
import { memoize } from "../../base/collections.ts";
import { t } from "../../base/message.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { splitList, wildcardPattern } from "../../base/shell.ts";
import { NO_FACTS } from "../../protocol/products/agentFacts.ts";
import { nameSides } from "../../view/text/groupNames.ts";
import { hasLeft } from "../../view/members/memberStates.ts";
import { hostOf } from "../../view/members/ringRoles.ts";
import type { PoolKind, RaftPeer } from "../../view/pool/poolView.ts";
import { clusterName, type Member, type RosterMember } from "../evidence/member.ts";

/** A member is in the lane if any one entry fits it. */
export interface Lane {
  readonly name: string;
  readonly ranges: readonly Cidr[];
  /** As `clusterName` gives them. */
  readonly clusters: readonly string[];
  /** For Nomad, these are parts of a region. */
  readonly datacenters: readonly string[];
  readonly names: readonly string[];
  /** Name patterns, such as `dev-*`. */
  readonly patterns: readonly RegExp[];
  /** If set, this lane consists of all members outside the given lane. */
  readonly allBut?: Lane;
}

const NOBODY = { ranges: [], clusters: [], datacenters: [], names: [], patterns: [] };

export const EVERYBODY: Lane = { ...NOBODY, name: "*", patterns: [/^/] };

/** A datacenter may be called `eu/west`, but hardly like an address. */
const LIKE_RANGE = /^(?:\d[\d.]*(?:\/|\.\d+$)|[\da-f]*:[\da-f:.]*(?:\/|$))/i;

/** Parses a selector, which also names the lane. A word may be a cluster, datacenter or member; `laneAmong` decides. */
export function parseLane(text: string): Result<Lane, string> {
  // Between commas, a blank is part of a name.
  return laneOfTerms(text, text.includes(",") ? text.split(",") : splitList(text));
}

function laneOfTerms(text: string, terms: readonly string[]): Result<Lane, string> {
  const ranges: Cidr[] = [];
  const words: string[] = [];
  const patterns: RegExp[] = [];
  for (const word of terms.map((term) => term.trim())) {
    if (word === "") continue;
    if (LIKE_RANGE.test(word)) {
      const range = parseCidr(word);
      if (!range.ok) return range;
      ranges.push(range.value);
    } else if (/[*?]/.test(word)) patterns.push(wildcardPattern(word));
    else words.push(word);
  }

  if (ranges.length + words.length + patterns.length === 0) {
    return fail(
      t`"${text}" names nobody; write ranges such as 10.1.0.0/16, datacenters such as dc1, or names such as 'dev-*'`,
    );
  }
  return ok({ name: text.trim(), ranges, clusters: words, datacenters: words, names: words, patterns });
}

/** Reads `web 1` or `web *` as a single term, if that selects somebody. */
function termWithBlanks(text: string, members: readonly Member[]): Lane | undefined {
  if (!/\s/.test(text) || text.includes(",")) return undefined;

  const lane = laneOfTerms(text, [text]);
  return lane.ok && members.some((member) => isInLane(lane.value, member)) ? lane.value : undefined;
}

/** Disambiguates a lane's words: a cluster's name then matches neither a member nor a datacenter in another region. */
export function laneAmong(parsed: Lane, members: readonly Member[]): Lane {
  const lane = termWithBlanks(parsed.name, members) ?? parsed;
  const clusters = new Set(members.map(clusterName));
  const regions = new Set(members.map(({ agent }) => agent.region));
  return {
    ...lane,
    datacenters: lane.datacenters.filter((word) => !regions.has(word)),
    names: lane.names.filter((word) => !clusters.has(word)),
  };
}

/** A single lane implies a second one: all other members. */
export function withOthers(lanes: readonly Lane[]): readonly Lane[] {
  const [only] = lanes;
  if (only === undefined || lanes.length > 1) return lanes;
  return [only, { ...NOBODY, name: t`outside ${only.name}`, allBut: only }];
}

/** A member, or as much of one as a Raft peer, a log line or a data folder shows. */
export interface Placed extends Pick<Member, "ip">, Partial<Pick<Member, "name" | "agent" | "system">> {
  /** As a log line or a data folder has it, in place of tags. */
  readonly datacenter?: string;
}

export function peerPlace({ node, address }: RaftPeer): Pick<Member, "name" | "ip"> {
  const ip = parseIp(ipOf(address));
  return { name: node, ip: ip.ok ? ip.value : "" };
}

/** A lane may list thousands of members, and every member is looked up in it. */
const setOf = memoize((words: readonly string[]) => new Set(words));

export function isInLane(lane: Lane, member: Placed): boolean {
  const { name = "", ip, agent = NO_FACTS } = member;
  const cluster = member.datacenter ?? clusterName({ ...member, agent });
  const { allBut } = lane;

  if (allBut !== undefined) {
    // A member isn't outside a lane just because we lack the fact that the lane goes by.
    const isKnown =
      (allBut.ranges.length === 0 || ip !== "") &&
      (allBut.clusters.length === 0 || cluster !== "" || agent.datacenter !== "") &&
      (allBut.patterns.length === 0 || name !== "");
    return isKnown && !isInLane(allBut, member);
  }

  return (
    setOf(lane.clusters).has(cluster) ||
    setOf(lane.datacenters).has(agent.datacenter) ||
    (ip !== "" && rangesContain(lane.ranges, ip)) ||
    isNamedBy(lane, name)
  );
}

/** A pattern may also fit the part of the name before its first dot. */
function isNamedBy({ names, patterns }: Lane, name: string): boolean {
  const fits = (pattern: RegExp): boolean => pattern.test(name) || pattern.test(name.replace(/\..*/s, ""));
  return name !== "" && (setOf(names).has(name) || patterns.some(fits));
}

/** Whether the user has declared that all these members belong to one pool. */
export function areInOneLane(lanes: readonly Lane[], members: readonly Placed[]): boolean {
  return lanes.some((lane) => lane.allBut === undefined && members.every((member) => isInLane(lane, member)));
}

export type SideKey = "a" | "b";

export interface SideRule extends Lane {
  /** Ids of the members that are on this side, whatever lane they are in. */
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

/** Parses one side. Members matched by name count as assigned by hand, so `dev-*` overrides the other side's range. */
export function parseSide(members: readonly RosterMember[], text: string): Result<SideRule, string> {
  // As a list, `Ubuntu 22.04` would have a wrong address.
  const term = termWithBlanks(text, members);
  const parsed = term === undefined ? parseLane(text) : ok(term);
  if (!parsed.ok) return parsed;
  const lane = laneAmong(parsed.value, members);
  return ok({ ...lane, members: members.filter(({ name }) => isNamedBy(lane, name)).map(({ id }) => id) });
}

/** A side may match nobody: `splitMembers` shows that. */
export function parseSides(
  members: readonly RosterMember[],
  a: string,
  b: string,
): Result<SidesRule, string> {
  const sideA = parseSide(members, a);
  if (!sideA.ok) return sideA;
  const sideB = parseSide(members, b);
  return sideB.ok ? ok({ a: sideA.value, b: sideB.value, apart: [] }) : sideB;
}

export function sideOfMembers(name: string, members: readonly number[]): SideRule {
  return { ...NOBODY, name, members };
}

/** Puts the clusters named in `a` on side A, and those in `b` on side B. */
export function clusterSides(a: readonly string[], b: readonly string[]): SidesRule {
  const side = (clusters: readonly string[]): SideRule => ({
    ...sideOfMembers(clusters.join("+"), []),
    clusters,
  });
  return { a: side(a), b: side(b), apart: [] };
}

export function membersAgainstRest(name: string, members: readonly number[]): SidesRule {
  // Stays English: the id of a rule set follows from the names of its sides.
  return { a: sideOfMembers("the rest", []), b: sideOfMembers(name, members), rest: "a", apart: [] };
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
  const byHand = { a: new Set(rule.a.members), b: new Set(rule.b.members), apart: new Set(rule.apart) };
  const split: Record<keyof Split, RosterMember[]> = {
    a: [],
    b: [],
    apart: [],
    unassigned: [],
    contested: [],
  };

  for (const member of members) {
    const chosen = (["a", "b", "apart"] as const).filter((place) => byHand[place].has(member.id));
    const places =
      chosen.length > 0 ? chosen : (["a", "b"] as const).filter((side) => isInLane(rule[side], member));
    split[places.length > 1 ? "contested" : (places[0] ?? rule.rest ?? "unassigned")].push(member);
  }
  return split;
}

/** What to call the sides that these selectors stand for. */
export function namesOfSelected(selectors: readonly string[], members: readonly Member[]): string[] {
  return nameSides(
    selectors.map((selector) => {
      const parsed = parseLane(selector);
      const lane = parsed.ok ? laneAmong(parsed.value, members) : undefined;
      return { selector, members: namesToGoBy(members.filter((member) => lane && isInLane(lane, member))) };
    }),
  );
}

/** The same for a runbook or a rule set. A ring's cluster labels follow from these names, and must match those of its rule sets. */
export function namesOfSplit(rule: SidesRule, split: Split, kind: PoolKind): Record<SideKey, string> {
  const sides = (["a", "b"] as const).map((key) => ({
    selector: rule[key].name,
    members: namesToGoBy(split[key]),
  }));
  const [a = rule.a.name, b = rule.b.name] = kind === "ring" ? [] : nameSides(sides);
  return { a, b };
}

export function namesToGoBy(members: readonly Member[]): string[] {
  return members.filter(({ state }) => !hasLeft(state)).map(({ name }) => name);
}

export type MemberIdentity = Pick<Member, "name" | "ip" | "port">;

/**
 * Traits that may survive a restart, the most reliable first. Each is "" for a member that doesn't have it.
 */
const TRAITS: readonly ((member: MemberIdentity) => string)[] = [
  ({ name }) => name,
  ({ name }) => hostOf(name),
  // The pods of a Deployment.
  ({ name }) => /^(.+)-[a-z0-9]{6,10}-[a-z0-9]{5}$/.exec(hostOf(name))?.[1] ?? "",
  (member) => (member.ip === "" ? "" : formatAddress(member)),
  ({ ip }) => ip,
  // A StatefulSet that was scaled up.
  ({ name }) => /^(.+)-\d+$/.exec(hostOf(name))?.[1] ?? "",
];

/** A ring's member has a new name after each restart. This finds its side by the first trait that only one side had. */
export function sideFinder<Side>(
  members: readonly (MemberIdentity & { readonly side: Side })[],
): (member: MemberIdentity) => Side | undefined {
  const tables = TRAITS.map((traitOf) => {
    const sides = new Map<string, Side | undefined>([["", undefined]]);
    for (const member of members) {
      const trait = traitOf(member);
      sides.set(trait, sides.has(trait) && sides.get(trait) !== member.side ? undefined : member.side);
    }
    return { traitOf, sides };
  });
  return (member) =>
    tables.map(({ traitOf, sides }) => sides.get(traitOf(member))).find((side) => side !== undefined);
}
