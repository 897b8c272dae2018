/**
 * Turns the events as they were reported into those that screens show:
 * - A server is one member. What the WAN pool only repeats of its LAN pool's news is left out.
 * - While the sides of a merge are parted, one side's word about the other is left out.
 *   So is what only the other side of a partition has said, once the member's own side has corrected it.
 * - A change that was reported twice is there once.
 *
 * In the result, `member` is unique in the cluster, `was` is set on every change of state,
 * and `isSecondhand` means that only the WAN pool saw it.
 */
import { addTo, firstWhere } from "../../base/collections.ts";
import { memberKey, type JournalEvent } from "../../view/cluster/journalEvents.ts";
import { withoutDatacenter } from "../../view/kinds/subject.ts";
import { stateAfter } from "../../view/pool/event.ts";
import type { MemberState } from "../../view/pool/poolView.ts";
import type { PartedEntry } from "../journal.ts";
import { reachesInto, type JournalLog } from "./journalLog.ts";
import { underLatestNames } from "./restartedPeers.ts";

/** A WAN pool can take this much longer than a LAN pool to notice a change. */
const WAN_LAG_MS = 180_000;

interface Member {
  /** Without its datacenter, unless another datacenter has a member of that name. */
  name: string;
  readonly datacenter: string;
  readonly partings: readonly PartedEntry[];
  /** When a pool that knows it best has reported a change. */
  readonly changedAtMs: number[];
  readonly own: Belief;
  readonly overWan: Belief;
}

interface Belief {
  state?: MemberState;
  /** The pool has it as gone, and we don't. */
  isDisputed?: boolean;
  /** The concluded events since the member was last alive. */
  absence?: JournalEvent[] | undefined;
}

export function concludedEvents(log: JournalLog): JournalEvent[] {
  const events = underLatestNames(log.events.toSorted((a, b) => a.atMs - b.atMs));
  const members = membersOf(events, log);

  const concluded: JournalEvent[] = [];
  const corrected = new Set<JournalEvent>();
  let at = 0;
  for (const event of events) {
    const member = members[at++];
    const state = stateAfter(event);
    if (member === undefined || state === undefined) {
      concluded.push(...(member === undefined ? [event] : remarkOn(member, event)));
      continue;
    }

    const isSecondhand = isSecondhandIn(event, member);
    const belief = isSecondhand ? member.overWan : member.own;
    const was = belief.state ?? event.was ?? stateBefore(event);
    const isEndOfDispute = belief.isDisputed === true && (state === "alive" || !isAccusation(state));
    // A member that has truly failed doesn't stay failed for ever, just because it is removed behind a block.
    const isExcused = belief.state !== "failed" && isParted(event, member);
    const isDisputed = state !== "alive" && (isExcused || (isSecondhand && isEcho(event, member)));
    if (isEndOfDispute || isDisputed) {
      belief.isDisputed = state !== "alive";
      continue;
    }

    // Agents that have restarted forget a dead member, and one that hasn't still lists it. That is the same failure.
    const reaping = state === "failed" ? reapingOfFailed(belief) : undefined;
    if (reaping !== undefined) corrected.add(reaping);

    belief.state = state;
    belief.isDisputed = false;
    const isNews = state !== was || event.kind === "memberSuspected" || event.kind === "memberRefuted";
    if (!isNews || reaping !== undefined) continue;

    const shown = renamed(event, member, was, isSecondhand);
    concluded.push(shown);
    if (event.kind === "memberCorrected")
      for (const each of [...(belief.absence ?? []), shown]) corrected.add(each);
    if (state === "alive") belief.absence = undefined;
    else (belief.absence ??= []).push(shown);
  }
  return corrected.size === 0 ? concluded : concluded.filter((event) => !corrected.has(event));
}

/** The event that has dropped a failed member from the lists, if that was the last of it. */
function reapingOfFailed({ state, absence = [] }: Belief): JournalEvent | undefined {
  const hasFailed = absence.some(({ kind }) => kind === "memberFailed");
  return state === "reaped" && hasFailed ? absence.at(-1) : undefined;
}

/** An event that changes no state, such as a finding. Of a server that is down, the WAN pool has nothing to add. */
function remarkOn(member: Member, { isSecondhand, ...event }: JournalEvent): JournalEvent[] {
  const isRepeat = event.kind === "memberUpdated" || (member.own.state ?? "alive") !== "alive";
  const isOfBlock = event.kind !== "mixFound" && isParted(event, member);
  return isOfBlock || (isSecondhand === true && isRepeat) ? [] : [renamed(event, member, undefined, false)];
}

/** Whether a suspicion begins with this concluded event. A refutation or a failure proves one that wasn't seen. */
export function isSuspicion({ kind, was }: JournalEvent): boolean {
  if (kind === "memberSuspected") return was !== "suspect";
  return (kind === "memberRefuted" || kind === "memberFailed") && was === "alive";
}

/** The member of each event. */
function membersOf(events: readonly JournalEvent[], log: JournalLog): (Member | undefined)[] {
  const partings = new Map<string, PartedEntry[]>();
  for (const entry of [...log.entries, ...log.open])
    if (entry.kind === "parted") for (const name of entry.members) addTo(partings, name, entry);

  const byKey = new Map<string, Member>();
  const byName = new Map<string, Member[]>();
  const byReportedName = new Map<string, Map<string | undefined, Member>>();
  const add = (event: JournalEvent): Member => {
    const datacenter =
      event.datacenter ?? log.datacenters.find((each) => event.member.endsWith(`.${each}`)) ?? "";
    const name = withoutDatacenter(event.member, [datacenter]);
    const key = memberKey({ member: name, datacenter });
    // Gossip forgets the datacenter of a member that has failed, and 0.6.0 stored none.
    const namesake = byName.get(name)?.find((each) => each.datacenter === "" || datacenter === "");
    const known = byKey.get(key) ?? namesake;
    if (known !== undefined) return known;

    const own = [...new Set([name, key])].flatMap((each) => partings.get(each) ?? []);
    const member = { name, datacenter, partings: own, changedAtMs: [], own: {}, overWan: {} };
    byKey.set(key, member);
    addTo(byName, name, member);
    return member;
  };
  const memberOf = (event: JournalEvent): Member => {
    const places = byReportedName.get(event.member) ?? new Map<string | undefined, Member>();
    const known = places.get(event.datacenter);
    if (known !== undefined) return known;

    const member = add(event);
    byReportedName.set(event.member, places.set(event.datacenter, member));
    return member;
  };

  const members = events.map((event) => {
    if (event.member === "") return undefined;
    const member = memberOf(event);
    const { changedAtMs, name } = member;
    const isOwnPool = event.datacenter === undefined ? event.member === name : event.isSecondhand !== true;
    if (isOwnPool && stateAfter(event) !== undefined) changedAtMs.push(event.atMs);
    return member;
  });
  const namesakes = [...byName.values()].filter(({ length }) => length > 1).flat();
  for (const member of namesakes)
    member.name = memberKey({ member: member.name, datacenter: member.datacenter });
  return members;
}

/** In what 0.6.0 has stored, only the name tells the WAN pool's events from those of a LAN pool. */
function isSecondhandIn(event: JournalEvent, { name, changedAtMs }: Member): boolean {
  if (event.datacenter !== undefined) return event.isSecondhand === true;
  return event.member !== name && changedAtMs.length > 0;
}

function stateBefore({ kind }: JournalEvent): MemberState {
  return ["memberSuspected", "memberRefuted", "memberFailed", "memberLeaving"].includes(kind)
    ? "alive"
    : "unknown";
}

function isAccusation(state: MemberState): boolean {
  return state === "suspect" || state === "failed";
}

function isParted({ atMs, isFromOwnSide }: JournalEvent, { partings }: Member): boolean {
  if (partings.length === 0 || isFromOwnSide === true) return false;
  return partings.some((parting) => reachesInto(parting, { fromMs: atMs, toMs: atMs }));
}

/** Another LAN pool knows nothing of the member, and the WAN pool may only repeat what its own pool has said. */
function isEcho(event: JournalEvent, { own, overWan, changedAtMs }: Member): boolean {
  if (event.datacenter !== undefined && event.pool !== "wan") return true;
  if ((overWan.state ?? "alive") !== "alive") return false;
  return (own.state ?? "alive") !== "alive" || hasTimeNear(changedAtMs, event.atMs);
}

/** `sortedMs` may have every change of a week. */
function hasTimeNear(sortedMs: readonly number[], atMs: number): boolean {
  const nextMs = sortedMs[firstWhere(sortedMs, (each) => each > atMs - WAN_LAG_MS)] ?? Infinity;
  return nextMs < atMs + WAN_LAG_MS;
}

function renamed(event: JournalEvent, member: Member, was: MemberState | undefined, isSecondhand: boolean) {
  const { name, datacenter } = member;
  const isAsReported = event.member === name && event.was === was;
  if (isAsReported && event.datacenter === datacenter) return event;
  return {
    ...event,
    member: name,
    datacenter,
    ...(was && { was }),
    ...(isSecondhand && { isSecondhand }),
  };
}
