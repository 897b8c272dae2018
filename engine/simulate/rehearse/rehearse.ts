/** Simulates what a fleet of config files would do once deployed: which pools would merge, by which line, and how fast. */
import { t } from "../../base/message.ts";
import { applyFixes } from "../../lint/fixes/edits.ts";
import { filterFindings, type Refine } from "../../lint/config/filterFindings.ts";
import type { LintFinding } from "../../lint/finding.ts";
import type { Fleet } from "../../lint/model/fleet.ts";
import { known, type Location } from "../../lint/model/source.ts";
import { FixVerifier } from "../../lint/fixes/verifyFixes.ts";
import { renderAdvice } from "../../lint/report/renderAdvice.ts";
import { createSession, type FleetSession, type SessionOptions } from "../../lint/session.ts";
import { planRehearsal } from "./contacts.ts";
import type { PlannedContact, PlannedPool, SimulatedMember } from "./plan.ts";
import { medianRun, simulate, type JoinResult } from "./simulate.ts";

/** What kept two pools apart although one contacted the other. */
export type MergeBarrier =
  | "datacenter name"
  | "segment"
  | "server role"
  | "gossip key"
  | "label"
  | "node id"
  | "other";

export interface SimulatedJoin {
  readonly from: PlannedPool;
  readonly to: PlannedPool;
  /** The member that would make the contact, and the one that it would reach. */
  readonly by: string;
  readonly target: string;
  /** The entry as written, and `dc2/server.hcl:9`. */
  readonly text: string;
  readonly place: string;
  readonly at: Location;
  /** Other agents with an equivalent join. They share this result and aren't simulated separately. */
  readonly alike: readonly { readonly by: string; readonly place: string }[];
  /** `merged`: some member has one of the other pool in its list. `held`: they met, and a barrier kept them apart. */
  readonly outcome: "merged" | "held";
  readonly result: JoinResult;
  /** Whether the merge needs `by` and `target` to meet first, because a merge guard would refuse the other members. */
  readonly isEarly: boolean;
  /** For a `held` join: the barriers that stopped it, and the result without any barriers. */
  readonly barriers: readonly MergeBarrier[];
  readonly unguarded: JoinResult | undefined;
}

/** Pools that become one when all contacts are simulated together. */
export interface Merge {
  readonly pools: readonly PlannedPool[];
  readonly result: JoinResult;
  readonly places: readonly string[];
  /** Whether each of its joins needs a gossip key that is kept outside of the files. */
  readonly needsKeys: boolean;
}

export interface Rehearsal {
  readonly pools: readonly {
    readonly pool: PlannedPool;
    readonly members: number;
    readonly unknownSeeds: number;
  }[];
  readonly crossings: readonly SimulatedJoin[];
  readonly merges: readonly Merge[];
  readonly skipped: readonly { readonly place: string; readonly text: string; readonly why: string }[];
  /** The entries of all join lists, simulated or not. */
  readonly joinCount: number;
  /** Places that may add joins or change them. */
  readonly unread: readonly { readonly place: string; readonly why: string }[];
  /** Sentences that say how to rehearse what is unread or computed. */
  readonly advice: readonly string[];
  readonly assumptions: readonly string[];
}

/** The most members simulated per pool; more of the same kind only cost time. */
const POOL_MEMBERS_MAX = 24;
/** The most contacts that are simulated, counting those that are alike as one. */
const CROSSINGS_MAX = 60;
/** With more contacts than this, only slow merges are simulated again: gossip may have missed a member by chance. */
const TIMED_MAX = 5;
const SLOW_MS = 2_000;

export function rehearse(session: FleetSession): Rehearsal {
  const { fleet } = session;
  const coverage = session.coverage();
  const { members, crossings: contacts, skipped, assumptions } = planRehearsal(fleet);

  const allGroups = [...Map.groupBy(contacts, likenessOf).values()];
  const groups = allGroups.slice(0, CROSSINGS_MAX);
  const representatives = groups.flatMap((group) => group.slice(0, 1));
  const crossings = representatives.map((contact, index) => ({
    ...crossing(contact, members, fleet, representatives.length),
    alike: (groups[index] ?? [])
      .slice(1)
      .map(({ from, at }) => ({ by: from.name, place: fleet.describe(at) })),
  }));

  const beyondLimit = allGroups
    .slice(CROSSINGS_MAX)
    .flat()
    .map(({ at, text }) => ({ at, text, why: t`only ${CROSSINGS_MAX} joins between pools are simulated` }));
  const placed = [...skipped, ...beyondLimit].map(({ at, text, why }) => ({
    place: fleet.describe(at),
    text,
    why,
  }));

  return {
    pools: poolsOf(members),
    crossings,
    merges: mergesOf(representatives, crossings, members),
    // A line that many agents read is listed once.
    skipped: [...new Map(placed.map((join) => [`${join.place} ${join.text}`, join])).values()],
    joinCount: coverage.joinCount,
    unread: [
      ...coverage.unread,
      ...coverage.incomplete.map((at) => ({
        at,
        what: t`this agent may get joins from settings that aren't here`,
      })),
    ].map(({ at, what }) => ({ place: fleet.describe(at), why: what })),
    advice: renderAdvice(coverage, fleet, "rehearse"),
    assumptions,
  };
}

/** Whether there was something to simulate, and all of it was. Only then does “no merge” prove anything. */
export function isConclusive({ pools, skipped, unread }: Rehearsal): boolean {
  return pools.length > 0 && skipped.length + unread.length === 0;
}

/** A grouping key. Contacts with the same key meet the same barriers. */
function likenessOf({ from, to, text }: PlannedContact): string {
  const { pool, agent, seal, label } = from;
  const admitted = [from.admits?.(to), to.admits?.(from)];
  return JSON.stringify([
    pool.id,
    to.name,
    text,
    agent?.isServer,
    known(agent?.nodeId),
    seal,
    label,
    admitted,
  ]);
}

function placesOf({ place, alike }: SimulatedJoin): string[] {
  return [place, ...alike.map((each) => each.place)];
}

function crossing(
  contact: PlannedContact,
  members: readonly SimulatedMember[],
  fleet: Fleet,
  count: number,
): Omit<SimulatedJoin, "alike"> {
  const { from, to, at, text } = contact;
  const sample = sampleOf([from.pool, to.pool], [contact], members);
  const late = simulate(sample, [contact], true);

  // Agents start in any order, so the two may also meet while they are alone.
  const early =
    late.firstMs === undefined && sample.length > 2 ? simulate([from, to], [contact], true) : undefined;
  const isEarly = early?.firstMs !== undefined;

  const isTimed = late.wholeMs !== undefined && (count <= TIMED_MAX || late.wholeMs > SLOW_MS);
  let result = late;
  if (isEarly) result = early;
  else if (isTimed) result = medianRun(sample, [contact], count);

  const isHeld = result.firstMs === undefined;
  return {
    from: from.pool,
    to: to.pool,
    by: from.name,
    target: to.name,
    text,
    at,
    result,
    isEarly,
    place: fleet.describe(at),
    outcome: isHeld ? "held" : "merged",
    barriers: isHeld ? barriersIn(result.refusals, contact) : [],
    unguarded: isHeld ? simulate(sample, [contact], false) : undefined,
  };
}

/** Chooses members from each pool: those that make a contact, and some more. */
function sampleOf(
  pools: readonly PlannedPool[],
  contacts: readonly PlannedContact[],
  members: readonly SimulatedMember[],
): SimulatedMember[] {
  const needed = new Set(contacts.flatMap(({ from, to }) => [from, to]));
  return pools.flatMap((pool) => {
    const own = members.filter((member) => member.pool === pool);
    const first = own.filter((member) => needed.has(member));
    const rest = own.filter((member) => !needed.has(member));
    return [...first, ...rest].slice(0, Math.max(POOL_MEMBERS_MAX, first.length));
  });
}

/** The barrier that each refusal of Consul or memberlist shows. It stays English, since JSON has it. */
const REFUSALS: readonly (readonly [RegExp, MergeBarrier])[] = [
  [/wrong datacenter/, "datacenter name"],
  [/wrong segment/, "segment"],
  [/is not a server/, "server role"],
  [/conflicting node ID/, "node id"],
  [/decrypt|encrypt/i, "gossip key"],
  [/label/i, "label"],
];

/** Reads the barriers from the refusals. A peer that just hangs up gives no reason, so labels are compared too. */
function barriersIn(refusals: readonly string[], { from, to }: PlannedContact): MergeBarrier[] {
  const found = new Set<MergeBarrier>();
  for (const refusal of refusals)
    for (const [words, barrier] of REFUSALS) if (words.test(refusal)) found.add(barrier);
  if (from.label !== to.label) found.add("label");
  if (found.size === 0) found.add("other");
  return [...found];
}

/** Groups the pools that merging contacts connect, and simulates each group once more as a whole. */
function mergesOf(
  contacts: readonly PlannedContact[],
  crossings: readonly SimulatedJoin[],
  members: readonly SimulatedMember[],
): Merge[] {
  const merged = contacts.filter((_, index) => crossings[index]?.outcome === "merged");
  const early = new Set(contacts.filter((_, index) => crossings[index]?.isEarly));
  const groups = connectedGroups(merged);

  const simulateTogether = (group: ConnectedPools): JoinResult => {
    const sample = group.contacts.every((contact) => early.has(contact))
      ? [...new Set(group.contacts.flatMap(({ from, to }) => [from, to]))]
      : sampleOf([...group.pools], group.contacts, members);
    return medianRun(sample, group.contacts, groups.length);
  };

  return groups.map((group) => {
    const joins = crossings.filter((_, index) => group.contacts.some((each) => each === contacts[index]));
    const onlyJoin = group.contacts.length === 1 ? joins[0] : undefined;
    return {
      pools: [...group.pools],
      result: onlyJoin?.result ?? simulateTogether(group),
      needsKeys: group.contacts.every(({ from, to }) => [from, to].some(hasHiddenKey)),
      places: [...new Set(joins.flatMap(placesOf))],
    };
  });
}

interface ConnectedPools {
  readonly pools: ReadonlySet<PlannedPool>;
  readonly contacts: readonly PlannedContact[];
}

function connectedGroups(contacts: readonly PlannedContact[]): ConnectedPools[] {
  const groups: ConnectedPools[] = [];
  for (const contact of contacts) {
    const touching = groups.filter(({ pools }) => pools.has(contact.from.pool) || pools.has(contact.to.pool));
    const group = {
      pools: new Set([contact.from.pool, contact.to.pool, ...touching.flatMap(({ pools }) => [...pools])]),
      contacts: [...touching.flatMap((one) => one.contacts), contact],
    };
    for (const one of touching) groups.splice(groups.indexOf(one), 1);
    groups.push(group);
  }
  return groups;
}

function hasHiddenKey({ seal, agent }: SimulatedMember): boolean {
  return seal.kind === "any" && (agent?.hasKeyElsewhere === true || agent?.key !== undefined);
}

function poolsOf(members: readonly SimulatedMember[]): Rehearsal["pools"] {
  const found = new Map<PlannedPool, { pool: PlannedPool; members: number; unknownSeeds: number }>();
  for (const { pool, agent } of members) {
    const row = found.get(pool) ?? { pool, members: 0, unknownSeeds: 0 };
    if (agent === undefined) row.unknownSeeds += 1;
    else row.members += 1;
    found.set(pool, row);
  }
  return [...found.values()];
}

export interface RehearsedTwice {
  readonly asIs: Rehearsal;
  /** Undefined if no line that joins two pools has a fix. */
  readonly fixed: { readonly rehearsal: Rehearsal; readonly fixes: readonly TriedFix[] } | undefined;
}

export interface TriedFix {
  readonly place: string;
  readonly title: string;
}

/** One fix may uncover the next; the limit stops fixes that undo each other. */
const ROUNDS_MAX = 5;

export function rehearseWithFixes(
  texts: ReadonlyMap<string, string>,
  options: SessionOptions,
  refine: Refine,
): RehearsedTwice {
  const asIs = rehearsed(texts, options, refine);
  let now = { texts, ...asIs };
  const fixes: TriedFix[] = [];

  for (let round = 0; round < ROUNDS_MAX && now.rehearsal.crossings.length > 0; round += 1) {
    const lines = new Set(now.rehearsal.crossings.flatMap(placesOf));
    const proven = now.proof.together(now.findings.filter((finding) => lines.has(placeOf(finding))));
    const chosen = proven.flatMap(({ fix }) => fix ?? []);
    const result = applyFixes(chosen, (path) => now.texts.get(path));
    if (result.applied.length === 0) break;

    for (const finding of proven) fixes.push({ place: placeOf(finding), title: finding.fix?.title ?? "" });
    const fresh = new Map([...now.texts, ...result.texts]);
    now = { texts: fresh, ...rehearsed(fresh, options, refine) };
  }

  return {
    asIs: asIs.rehearsal,
    fixed: fixes.length === 0 ? undefined : { rehearsal: now.rehearsal, fixes },
  };
}

function rehearsed(
  texts: ReadonlyMap<string, string>,
  options: SessionOptions,
  refine: Refine,
): { readonly rehearsal: Rehearsal; readonly findings: readonly LintFinding[]; readonly proof: FixVerifier } {
  const session = createSession(texts, options);
  const { all } = filterFindings(session, [], { refine, baseline: [] });
  return { rehearsal: rehearse(session), findings: all, proof: new FixVerifier(session, refine) };
}

function placeOf({ path, line }: LintFinding): string {
  return `${path}:${line}`;
}
