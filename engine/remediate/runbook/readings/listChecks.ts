/**
 * Checks over the member lists of all agents, from which a runbook's steps are built. A runbook is the guided procedure that
 * separates two merged gossip pools, the sides. A typical check is `everyAgentShows`, whose result reads like this:
 *
 *     progress  5 of 6 agents show every member of the other side as failed
 *     missing   stage-1 is alive on prod-2.
 *
 * A list that wasn't read proves nothing, so an agent without a recent list keeps the check from passing.
 *
 * A `RunbookContext` has the runbook's saved state (`journal`), and the lists that were read (`seen`). `journal.case` lists
 * the members, each on side a, side b, or neither (`apart`). A `ListReading` is one agent's member list at one moment.
 */
import { flattened, memoize } from "../../../base/collections.ts";
import { listed, msg, type Message } from "../../../base/message.ts";
import { takesPart } from "../../../view/members/memberStates.ts";
import { lineText } from "../../firewall/plainText.ts";
import type { SideKey } from "../../../diagnose/census/sides.ts";
import { mayRun } from "../../firewall/roster.ts";
import type { MemberState } from "../../../view/pool/poolView.ts";
import {
  federatedServers,
  otherSide,
  SIDES,
  wanAliases,
  type CaseMember,
  type RunbookCase,
} from "../state/case.ts";
import { downMembers, type Journal } from "../state/journal.ts";
import type { ListReading, Observation } from "../state/observation.ts";
import type { StepCheck, RunbookContext, SideCount } from "../state/step.ts";
import { freshMs } from "../../waitTimes.ts";
import { unreadSide } from "./unreadSide.ts";

/**
 * The agents whose lists must be read: all that may be running on either side, except those that the user has declared
 * stopped, or out of reach.
 */
export function agentsToRead(journal: Journal): CaseMember[] {
  const down = downMembers(journal);
  const unread = unreadSide(journal);
  return agentsOf(journal.case).filter(({ id, side }) => !down.has(id) && side !== unread);
}

/** Like `agentsToRead`, for the servers of other datacenters. Only their WAN lists are read. */
export function federatedToRead(journal: Journal): CaseMember[] {
  return federatedServers(journal.case).filter(({ id }) => !downMembers(journal).has(id));
}

const agentsOf = memoize((runbookCase: RunbookCase): readonly CaseMember[] => {
  const { members } = runbookCase;
  const aliases = wanAliases(runbookCase);
  const running = new Set(
    (["a", "b"] as const).flatMap((key) => mayRun(members.filter(({ side }) => side === key))),
  );
  return members.filter((member) => running.has(member) && !aliases.has(member.id));
});

/** Members that had left when the runbook was opened, and that some agent now lists as running. */
export function returnedMembers({ case: { members } }: Journal, { lists }: Observation): CaseMember[] {
  return members.filter(
    ({ id, state }) => state === "left" && lists.some((list) => takesPart(list.stateOf(id))),
  );
}

/** The newest list of each agent, if it was read after `sinceMs`. */
export function readingsSince({ journal, seen }: RunbookContext, sinceMs: number): Map<number, ListReading> {
  const newest = new Map<number, ListReading>();
  for (const reading of seen.lists) {
    if (reading.atMs <= sinceMs || journal.case.members[reading.agent] === undefined) continue;
    const known = newest.get(reading.agent);
    if (known === undefined || known.atMs < reading.atMs) newest.set(reading.agent, reading);
  }
  return newest;
}

/** The state of one member in the list of one agent. */
export interface Sighting {
  readonly agent: CaseMember;
  readonly member: CaseMember;
  readonly state: MemberState | undefined;
}

/** Members of the other side whose state is `wanted`, in lists that were read after `sinceMs`. */
export function otherSideSightings(
  context: RunbookContext,
  sinceMs: number,
  wanted: (state: MemberState | undefined) => boolean,
  on?: SideKey,
): Sighting[] {
  return sightings(context, sinceMs, on, otherSide).filter(({ state }) => wanted(state));
}

/** Like `otherSideSightings`, for the members of each agent's own side. */
export function ownSideSightings(
  context: RunbookContext,
  sinceMs: number,
  wanted: (state: MemberState | undefined) => boolean,
  on?: SideKey,
): Sighting[] {
  return sightings(context, sinceMs, on, (side) => side).filter(({ state }) => wanted(state));
}

function sightings(
  context: RunbookContext,
  sinceMs: number,
  on: SideKey | undefined,
  sideSeenFrom: (agentSide: SideKey) => SideKey,
): Sighting[] {
  const { members } = context.journal.case;
  const down = downMembers(context.journal);
  return flattened([...readingsSince(context, sinceMs).values()], (reading) => {
    const agent = members[reading.agent];
    if (agent === undefined || agent.side === "apart" || (on !== undefined && agent.side !== on)) return [];
    if (down.has(agent.id)) return [];

    const side = sideSeenFrom(agent.side);
    // A member that was stopped on purpose isn't missing on its own side. It must still disappear from the
    // other side's lists.
    return members
      .filter((member) => member.side === side && !(side === agent.side && down.has(member.id)))
      .map((member) => ({ agent, member, state: shownState(context.journal, reading, member.id) }));
  });
}

/**
 * A member's state in one list. If stage-1 is missing from a list that ACLs may filter, it may only be hidden, so it is
 * `unknown`. But once every agent has shown the whole other side as failed or left, a missing member is taken to be gone
 * (undefined).
 */
function shownState(
  { verified, leftAtMs }: Journal,
  { stateOf, isPartial }: ListReading,
  id: number,
): MemberState | undefined {
  const state = stateOf(id);
  const wasFailed = verified.waitFailed !== undefined || leftAtMs !== undefined;
  return state === "unknown" && isPartial === true && wasFailed ? undefined : state;
}

/** Names the agents whose lists may lack members, and the ACL rule that shows all. */
function hiddenText(context: RunbookContext, sinceMs: number, found: readonly Sighting[]): Message[] {
  const readings = readingsSince(context, sinceMs);
  const hiding = found.filter(
    ({ agent, state }) => state === "unknown" && readings.get(agent.id)?.isPartial === true,
  );
  return hiding.length === 0
    ? []
    : [
        msg`ACLs may hide names from the lists of ${memberNames([...new Set(hiding.map(({ agent }) => agent))])}, so members that are missing there may still be in the pool. Read the members with a token that has node_prefix "" { policy = "read" }, or paste \`consul info\` of the same agent with each list.`,
      ];
}

const PROGRESS = {
  failed: (good: number, all: number) =>
    msg`${good} of ${all} agents show every member of the other side as failed`,
  left: (good: number, all: number) =>
    msg`${good} of ${all} agents show every member of the other side as left`,
  out: (good: number, all: number) =>
    msg`${good} of ${all} agents show every member of the other side as left or gone`,
};

/**
 * Checks that every agent's list was read after `sinceMs`, and shows every member of the other side in a
 * `wanted` state. With `on`, only the agents of that side count.
 */
export function everyAgentShows(
  context: RunbookContext,
  sinceMs: number,
  what: keyof typeof PROGRESS,
  wanted: (state: MemberState | undefined) => boolean,
  on?: SideKey,
): StepCheck {
  const agents = agentsToRead(context.journal).filter(({ side }) => on === undefined || side === on);
  const read = readingsSince(context, sinceMs);
  const unread = agents.filter(({ id }) => !read.has(id));
  const offending = otherSideSightings(context, sinceMs, (state) => !wanted(state), on);

  const culprits = new Set(offending.map(({ agent }) => agent.id));
  const good = agents.filter(({ id }) => read.has(id) && !culprits.has(id));
  const bySide = (["a", "b"] as const).flatMap((side): SideCount[] => {
    const here = agents.filter((agent) => agent.side === side);
    const goodHere = good.filter((agent) => agent.side === side);
    return here.length === 0 ? [] : [{ side, good: goodHere.length, of: here.length }];
  });

  const isDone = agents.length > 0 && unread.length === 0 && offending.length === 0;
  return {
    isDone,
    progress: PROGRESS[what](good.length, agents.length),
    missing: isDone
      ? []
      : [
          ...unreadText(context, unread, agents),
          ...unreadSideText(agents, unread),
          ...hiddenText(context, sinceMs, offending),
          ...sightingText(offending),
        ],
    bySide,
  };
}

/**
 * A hint if exactly one side wasn't read at all. That happens if Lanekeeper starts observing one member after the
 * firewall rules are in place.
 */
function unreadSideText(agents: readonly CaseMember[], unread: readonly CaseMember[]): Message[] {
  const sides = [...new Set(agents.map(({ side }) => side))];
  const isUnread = (key: CaseMember["side"]): boolean =>
    agents.every((agent) => agent.side !== key || unread.includes(agent));
  return sides.length > 1 && sides.some(isUnread) && !sides.every(isUnread)
    ? [msg`No member of one side was read. While the rules are in place, observe one member of each side.`]
    : [];
}

/**
 * Agents that didn't answer, or that their own side doesn't show as active. When they restart, they may
 * rejoin the other side.
 */
export function missingAgents(context: RunbookContext): CaseMember[] {
  const answering = new Set(context.seen.lists.map(({ agent }) => agent));
  const inactive = new Set(
    ownSideSightings(context, 0, (state) => !takesPart(state)).map(({ member }) => member.id),
  );
  return agentsToRead(context.journal).filter(({ id }) => inactive.has(id) || !answering.has(id));
}

/**
 * Says that a host lacks the rules, and which one if the lists show it. Such a host still answers the other side's
 * probes, so every agent there lists it as the only running member of its side, or as one of a few.
 */
export function lackingRulesText(context: RunbookContext, sinceMs: number): Message {
  const [few = [], ...others] = SIDES.map((side) => {
    const running = agentsToRead(context.journal).filter((agent) => agent.side === side);
    const byMember = Map.groupBy(
      otherSideSightings(context, sinceMs, () => true, otherSide(side)),
      ({ member }) => member.id,
    );
    const reached = running.filter(({ id }) => byMember.get(id)?.some(({ state }) => takesPart(state)));
    const isAgreed = reached.every(({ id }) => byMember.get(id)?.every(({ state }) => takesPart(state)));
    return isAgreed && 2 * reached.length <= running.length ? reached : [];
  }).filter((reached) => reached.length > 0);

  return few.length === 0 || others.length > 0
    ? msg`A host probably lacks the rules. Verify the rules on every host.`
    : msg`${withAddresses(few)} probably ${few.length}{lacks|lack} the rules. Verify them there first.`;
}

/** Whether an agent may be unread only because its turn hasn't come since the step began, or the editor started. */
export function isStillReading({ journal, nowMs }: RunbookContext): boolean {
  return nowMs < Math.max(journal.stepSinceMs, journal.resumedAtMs) + freshMs(journal.case.members.length);
}

/** Tells the user which of the `agents` still have to be read. */
export function unreadText(
  context: RunbookContext,
  unread: readonly CaseMember[],
  agents: readonly CaseMember[],
): Message[] {
  if (unread.length === 0) return [];
  // With half or more unread, the problem is access. Don't advise stopping them: that would be an outage.
  if (2 * unread.length >= agents.length || isStillReading(context))
    return [msg`This step still needs a new list from ${memberNames(unread)}.`];
  return [
    msg`This step still needs a new list from ${memberNames(unread)}. An agent that you can't read can merge the pools again later. Read it. Only if you can't: stop it, delete serf/local.snapshot and serf/remote.snapshot in its data directory (for Serf, its snapshot file), and record that it stays stopped.`,
  ];
}

/** The first few sightings, such as `b1 is alive on a1 and a2`. */
export function sightingText(found: readonly Sighting[]): Message[] {
  const byMember = Map.groupBy(found, ({ member, state = "absent" }) => `${member.id} ${state}`);
  return [...byMember.values()]
    .slice(0, 10)
    .map((same) =>
      same[0]?.state === undefined
        ? msg`${name(same[0]?.member)} is absent on ${memberNames(same.map(({ agent }) => agent))}.`
        : msg`${name(same[0].member)} is ${same[0].state} on ${memberNames(same.map(({ agent }) => agent))}.`,
    );
}

export function memberNames(members: readonly CaseMember[]): Message {
  return listed(members.map((member) => name(member)));
}

/** For the hosts on which the user has to act: `web-1 (10.1.0.4)`. */
export function withAddresses(members: readonly CaseMember[], max?: number): Message {
  return listed(
    members.map((member) => (member.ip === "" ? name(member) : `${name(member)} (${member.ip})`)),
    max,
  );
}

function name(member: CaseMember | undefined): string {
  return lineText(member?.name ?? "", 40);
}
