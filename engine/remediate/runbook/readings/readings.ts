/**
 * Stores readings in the `Journal`, and gets them back. The journal is the saved state of a runbook, the guided procedure
 * that separates two merged gossip pools. A reading is one agent's member list or one server's Raft configuration, and only
 * the newest of each is kept. So the user can paste the output of prod-1 now and that of prod-2 in the next run, and the
 * step sees both.
 *
 * A stored reading keeps its original time, so it proves no more than the same output given again would.
 */
import { MEMBER_STATES, stateCode } from "../../../view/pool/poolView.ts";
import { isShortCure, type CaseMember } from "../state/case.ts";
import { lastChangeMs, type Journal, type StoredList, type StoredRaft } from "../state/journal.ts";
import { NOTHING_SEEN, type ListReading, type Observation } from "../state/observation.ts";

/** The member lists and Raft configurations (`seen`) that one address or one pasted text gave. */
export interface SourceReading {
  /** The address that answered; "" for pasted output. */
  readonly source: string;
  readonly seen: Observation;
}

/** Limit on member states across a journal's lists: enough for every agent of a pool of 2,000. */
const STATES_MAX = 4_000_000;
const UNKNOWN_MEMBERS_MAX = 20;
/** In place of a state's code, for a member that a list doesn't name. */
const ABSENT = "-";

/**
 * Adds the readings to the journal. Earlier readings of the same agents are replaced, unless they are newer.
 */
export function rememberReadings(journal: Journal, readings: readonly SourceReading[]): Journal {
  const { members, federated = [] } = journal.case;
  const lists = readings.flatMap(({ source, seen }) => toStoredLists(members, source, seen));
  const wan = readings.flatMap(({ source, seen }) =>
    toStoredLists([...members, ...federated], source, seen.wan ?? NOTHING_SEEN),
  );
  const raft = readings.flatMap(({ source, seen }) =>
    seen.raft.flatMap(({ server, atMs, peers }): StoredRaft[] =>
      server === undefined ? [] : [{ agent: server, atMs: Math.floor(atMs), source, peers }],
    ),
  );
  if (lists.length + raft.length + wan.length === 0) return journal;

  const known = journal.readings ?? { lists: [], raft: [] };
  return {
    ...journal,
    readings: {
      ...known,
      ...(wan.length > 0 && { wan: newestPerAgent([...(known.wan ?? []), ...wan]) }),
      lists: newestPerAgent([...known.lists, ...lists]).slice(0, STATES_MAX / members.length),
      raft: newestPerAgent([...known.raft, ...raft]),
    },
  };
}

/**
 * Drops what these addresses gave earlier, so that an old answer never stands in for an agent that is silent
 * now.
 */
export function forgetSources(journal: Journal, sources: readonly string[]): Journal {
  if (journal.readings === undefined) return journal;
  const isKept = ({ source }: { readonly source: string }): boolean => !sources.includes(source);
  const { lists, raft, wan } = journal.readings;
  return {
    ...journal,
    readings: {
      lists: lists.filter(isKept),
      raft: raft.filter(isKept),
      ...(wan && { wan: wan.filter(isKept) }),
    },
  };
}

/**
 * The stored readings that still count. Older ones stop counting as soon as the user is shown commands that change the pool,
 * or confirms having run them. The short cure only keeps them, for the runbook that may follow it.
 */
export function recallReadings(journal: Journal, nowMs: number): Observation {
  if (isShortCure(journal.case)) return { ...NOTHING_SEEN, atMs: nowMs };

  const sinceMs = lastChangeMs(journal);
  const lists = journal.readings?.lists.filter(({ atMs }) => atMs > sinceMs) ?? [];
  const raft = journal.readings?.raft.filter(({ atMs }) => atMs > sinceMs) ?? [];
  const wan = journal.readings?.wan?.filter(({ atMs }) => atMs > sinceMs) ?? [];
  return {
    ...toObservation(lists, nowMs),
    raft: raft.map(({ agent, atMs, peers }) => ({ server: agent, atMs, peers })),
    ...(wan.length > 0 && { wan: toObservation(wan, nowMs) }),
  };
}

function toStoredLists(members: readonly CaseMember[], source: string, seen: Observation): StoredList[] {
  return seen.lists.map(({ agent, atMs, stateOf, isPartial = false }) => {
    const states = members.map(({ id }) => stateOf(id));
    return {
      agent,
      atMs: Math.floor(atMs),
      source,
      states: states.map((state) => (state === undefined ? ABSENT : stateCode(state))).join(""),
      isPartial,
      unknownMembers: seen.unknownMembers.slice(0, UNKNOWN_MEMBERS_MAX),
    };
  });
}

function toObservation(lists: readonly StoredList[], nowMs: number): Observation {
  return {
    ...NOTHING_SEEN,
    atMs: nowMs,
    lists: lists.map(toListReading),
    unknownMembers: [...new Set(lists.flatMap(({ unknownMembers }) => unknownMembers))],
  };
}

function toListReading({ agent, atMs, states, isPartial }: StoredList): ListReading {
  return {
    agent,
    atMs,
    isPartial,
    stateOf: (id) => (states[id] === ABSENT ? undefined : (MEMBER_STATES[Number(states[id])] ?? "unknown")),
  };
}

/** Newest first. Of two readings of the same time, the later one in `readings` wins. */
function newestPerAgent<Reading extends StoredList | StoredRaft>(readings: readonly Reading[]): Reading[] {
  const oldestFirst = readings.toSorted((one, other) => one.atMs - other.atMs);
  const newest = new Map(oldestFirst.map((reading) => [reading.agent, reading]));
  return [...newest.values()].sort((one, other) => other.atMs - one.atMs);
}
