/**
 * The events of a pool, such as "web-3 was suspected by srv-1", and `EventRing`, which keeps the latest ones. The code
 * that observes the pool emits them, and the dashboard's timeline and the terminal show them. They are plain data, so
 * that worker, extension and webview can share them.
 */
import type { Message } from "../../base/message.ts";
import { memberName, stateOf, type MemberState, type PoolView } from "./poolView.ts";

/**
 * The kinds whose names don't explain them:
 * - `userEvent`: a Serf user event. We see it only if we have joined the pool, and don't learn who sent it.
 * - `poolSilent`, `poolAnswers`: none of the asked members answers any more, or one answers again.
 * - `memberCorrected`: the member is shown as alive again, although it has neither refuted nor rejoined.
 * - `mixFound`: the diagnosis has found that this pool has merged with another one.
 * - `fault`: a fault was injected into a test cluster, or undone.
 * - `healthFound`, `healthEnded`: a finding (a conclusion of the diagnosis, such as "UDP blocked") begins or ends.
 */
export const EVENT_KINDS = [
  "memberJoined",
  "memberSuspected",
  "memberRefuted",
  "memberFailed",
  "memberLeaving",
  "memberLeft",
  "memberReaped",
  "memberCorrected",
  "memberUpdated",
  "userEvent",
  "mixFound",
  "poolSilent",
  "poolAnswers",
  "problem",
  "fault",
  "note",
  "healthFound",
  "healthEnded",
] as const;

/** Something that happened in a pool, for timelines, logs and `observe` without `--once`. */
export interface PoolEvent {
  /** ms since 1970. */
  readonly atMs: number;
  readonly kind: (typeof EVENT_KINDS)[number];
  /** Name of the member it is about, "" for the pool. */
  readonly member: string;
  /** Who reported it: a member's name, or an address that was asked. */
  readonly by: string;
  /** Set if `by` is the member that suspected it or declared it failed, and not one that passed this on. */
  readonly isAccusation?: true;
  /**
   * On the event that ends a suspicion: the first member that accused this one. It is reported this late because a
   * member list often shows the suspicion before gossip names an accuser. A recording leaves it out.
   */
  readonly suspectedBy?: string;
  readonly incarnation: number;
  /** Further details, for people to read. */
  readonly detail: Message;
  /** With `mixFound`, `healthFound` and `healthEnded`, the id of the finding in the view; a recording leaves it out. */
  readonly finding?: string;
  /** With `fault`: the fault's number, which the event that ends it repeats. */
  readonly fault?: number;
  /**
   * Set if the event follows up on an earlier one: a fault was undone, or another member confirms a
   * suspicion.
   */
  readonly sequel?: "undone" | "confirms";
}

/** The event for a fault that was injected into a test cluster. A fault that can't be undone has the number 0. */
export type FaultNote = Pick<PoolEvent, "detail" | "sequel"> & { readonly fault: number };

/** The most events of a pool that are kept and drawn. */
export const EVENTS_SHOWN_MAX = 4_000;

/** A member's name, and its state before the first event of a log. */
export type StateBefore = readonly [member: string, state: MemberState];

/**
 * New events, and the state at `EventLog.fromMs` of each member that they mention for the first time. A
 * member that wasn't known then has no entry.
 */
export interface EventUpdate {
  readonly events: readonly PoolEvent[];
  readonly before: readonly StateBefore[];
}

/** All events that are kept, for a reader that starts later. */
export interface EventLog extends EventUpdate {
  /** The log is complete from this moment on, ms since 1970; 0 before the first answer. */
  readonly fromMs: number;
  /** How many events were dropped. */
  readonly dropped: number;
}

export const NO_EVENTS: EventLog = { fromMs: 0, dropped: 0, events: [], before: [] };

/**
 * Keeps about the last `eventsMax` events. It also remembers each member's state before the oldest kept event, so that
 * a timeline knows how the member's line begins. Events that are dropped are folded into those states.
 */
export class EventRing {
  private fromMs: number;
  private dropped: number;
  private kept: PoolEvent[];
  private taken = 0;
  /** State at `fromMs`, by name. */
  private readonly before: Map<string, MemberState>;
  private readonly mentioned: Set<string>;

  constructor(
    log = NO_EVENTS,
    private readonly eventsMax = EVENTS_SHOWN_MAX,
  ) {
    this.fromMs = log.fromMs;
    this.dropped = log.dropped;
    this.kept = [...log.events];
    this.before = new Map(log.before);
    this.mentioned = new Set(log.events.map(({ member }) => member));
  }

  /**
   * Starts the log at the time of the first view; later calls do nothing. The members of that view give the initial
   * states, since a recording has no events for them.
   */
  begin(atMs: number, view?: PoolView): void {
    if (this.fromMs !== 0) return;
    this.fromMs = atMs;
    if (view === undefined) return;
    for (let id = 0; id < view.count; id += 1)
      this.before.set(memberName(view, id), stateOf(view.columns.state[id]));
  }

  /**
   * Adds events, oldest first, and returns the added ones. An event from before the log's start only sets an initial
   * state.
   */
  add({ events, before }: EventUpdate): EventUpdate {
    for (const [member, state] of before) this.before.set(member, state);
    const added: PoolEvent[] = [];
    const first: StateBefore[] = [];
    for (const event of events) {
      if (this.fromMs === 0 || event.atMs <= this.fromMs) this.fold(event);
      else {
        const state = this.mention(event.member);
        if (state !== undefined) first.push([event.member, state]);
        added.push(event);
      }
    }
    this.kept.push(...added);
    if (this.kept.length > 1.25 * this.eventsMax) this.drop(this.kept.length - this.eventsMax);
    return { events: added, before: first };
  }

  /** For the cluster's journal: the kept events that were added since the last call. */
  takeNew(): PoolEvent[] {
    const events = this.kept.slice(Math.max(0, this.taken - this.dropped));
    this.taken = this.dropped + this.kept.length;
    return events;
  }

  /** The member's state before the oldest kept event. */
  stateBefore(member: string): MemberState {
    return this.before.get(member) ?? "unknown";
  }

  log(): EventLog {
    const before = [...this.mentioned].flatMap((member): StateBefore[] => {
      const state = this.before.get(member);
      return state === undefined ? [] : [[member, state]];
    });
    return { fromMs: this.fromMs, dropped: this.dropped, events: [...this.kept], before };
  }

  /** The member's initial state, if this is the first event about it. */
  private mention(member: string): MemberState | undefined {
    if (member === "" || this.mentioned.has(member)) return undefined;
    this.mentioned.add(member);
    return this.before.get(member);
  }

  private drop(count: number): void {
    const gone = this.kept.splice(0, count);
    for (const event of gone) this.fold(event);
    const inKept = new Set(this.kept.map(({ member }) => member));
    for (const { member } of gone)
      if (!this.before.has(member) && !inKept.has(member)) this.mentioned.delete(member);
    this.dropped += gone.length;
    this.fromMs = gone.at(-1)?.atMs ?? this.fromMs;
  }

  private fold(event: PoolEvent): void {
    const state = stateAfter(event);
    if (state === "reaped") this.before.delete(event.member);
    else if (state !== undefined) this.before.set(event.member, state);
  }
}

const STATES_AFTER = new Map<PoolEvent["kind"], MemberState>([
  ["memberJoined", "alive"],
  ["memberRefuted", "alive"],
  ["memberCorrected", "alive"],
  ["memberSuspected", "suspect"],
  ["memberFailed", "failed"],
  ["memberLeaving", "leaving"],
  ["memberLeft", "left"],
  ["memberReaped", "reaped"],
]);

/** The state of its member after an event; undefined if the event changes no state. */
export function stateAfter({ kind }: PoolEvent): MemberState | undefined {
  return STATES_AFTER.get(kind);
}
