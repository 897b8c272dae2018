/**
 * Takes the events of a cluster's pools for its journal. A session reports only the changes that it sees, so this also adds
 * those that happened between two sessions, such as the return of a member while Lanekeeper restarted.
 */
import { msg } from "../../base/message.ts";
import { memberKey, rowIn, toJournalEvents, type JournalEvent } from "../../view/cluster/journalEvents.ts";
import type { ClusterPool, WholeCluster } from "../../view/cluster/wholeCluster.ts";
import { ownDatacenter, shownDatacenter } from "../../view/members/datacenters.ts";
import { stateAfter, type EventRing, type PoolEvent } from "../../view/pool/event.ts";
import {
  idsWith,
  memberName,
  shownName,
  stateCode,
  stateOf,
  type MemberState,
  type PoolView,
} from "../../view/pool/poolView.ts";

/** A pool's latest events. */
export interface PoolEvents {
  readonly view: PoolView | undefined;
  readonly events: EventRing;
}

/** A change's event may come a moment after the change. */
const EVENT_LAG_MS = 2_000;

const FOUND_KINDS: Partial<Record<MemberState, PoolEvent["kind"]>> = {
  alive: "memberJoined",
  failed: "memberFailed",
  left: "memberLeft",
  reaped: "memberReaped",
};

export class EventCollector {
  /** The last change of each member, by `memberKey`. */
  private last = new Map<string, JournalEvent>();
  /** Since when a member's state differs from its last change, by the same key. */
  private differs = new Map<string, number>();
  /** Failures up to this time may have been among the events that were dropped. */
  private knownFromMs = 0;

  /** Goes on from these events, and forgets all others. */
  continueFrom(events: readonly JournalEvent[], droppedUntilMs = 0): void {
    this.last = new Map();
    this.knownFromMs = droppedUntilMs;
    for (const event of events) this.note(event);
  }

  collect(pools: readonly PoolEvents[], whole: WholeCluster | undefined): JournalEvent[] {
    if (whole === undefined) return [];
    const lans = whole.pools.filter(({ view, isStale }) => view.info.plane === "lan" && !isStale);
    const readLans = new Set(lans.map(({ view }) => ownDatacenter(view)));
    const heard = heardPools(whole);

    const reported = pools.flatMap(({ view, events: ring }) => {
      const events = ring.takeNew();
      if (view === undefined || !heard.has(view.info.id)) return [];
      return toJournalEvents(events, view, readLans).map((event) => ({ event, ring }));
    });
    const events = reported
      .sort((a, b) => a.event.atMs - b.event.atMs)
      .map(({ event, ring }) => this.note(this.withStateBefore(event, ring)));
    return whole.isOld
      ? events
      : [...events, ...this.missedIn(whole, readLans).map((each) => this.note(each))];
  }

  private withStateBefore(event: JournalEvent, ring: EventRing): JournalEvent {
    if (stateAfter(event) === undefined) return event;
    const last = event.isSecondhand === true ? undefined : this.last.get(memberKey(event));
    return { ...event, was: (last && stateAfter(last)) ?? ring.stateBefore(event.member) };
  }

  private note(event: JournalEvent): JournalEvent {
    if (stateAfter(event) !== undefined && event.isSecondhand !== true && event.datacenter !== undefined)
      this.last.set(memberKey(event), event);
    return event;
  }

  /** An event for each member whose state has differed from its last event for a while. */
  private missedIn({ view, pools }: WholeCluster, readLans: ReadonlySet<string>): JournalEvent[] {
    const nowMs = pools[0]?.nowMs ?? view.atMs;
    const { state, stateSinceMs } = view.columns;
    const isRead = ({ pool, datacenter = "" }: JournalEvent): boolean =>
      pool === "wan"
        ? pools.some((each) => each.view.info.plane === "wan" && !each.isStale)
        : datacenter === "" || readLans.has(datacenter);

    const changed = [...this.last.values()].flatMap((last) => {
      const row = rowIn(view, last);
      const was = stateAfter(last) ?? "unknown";
      if (row === undefined)
        return was !== "alive" && isRead(last) ? found(last, was, "reaped", last.atMs) : [];
      return found(last, was, stateOf(state[row]), Math.max(last.atMs, stateSinceMs[row] ?? 0));
    });
    const unheard = idsWith(view, state, stateCode("failed")).flatMap((row) => {
      const sinceMs = stateSinceMs[row] ?? 0;
      const member = { member: memberName(view, row), datacenter: shownDatacenter(view, row) };
      if (sinceMs <= this.knownFromMs || this.last.has(memberKey(member))) return [];
      const title = shownName(view, row);
      return found({ ...member, ...(title !== member.member && { title }) }, "alive", "failed", sinceMs);
    });

    const before = this.differs;
    this.differs = new Map();
    return [...changed, ...unheard].flatMap((event) => {
      const key = memberKey(event);
      const seenMs = before.get(key) ?? nowMs;
      this.differs.set(key, seenMs);
      if (nowMs - seenMs < EVENT_LAG_MS) return [];
      return event.atMs > (this.last.get(key)?.atMs ?? 0) ? event : { ...event, atMs: seenMs };
    });
  }
}

/** Several addresses of one pool report the same events. Only the first that answers is heard. */
function heardPools({ pools }: WholeCluster): ReadonlySet<string> {
  const placeOf = ({ view }: ClusterPool): string =>
    view.info.plane === "wan" ? "" : `.${ownDatacenter(view)}`;
  const same = pools.length === 1 ? [pools] : [...Map.groupBy(pools, placeOf).values()];
  return new Set(same.flatMap((all) => (all.find(({ isStale }) => !isStale) ?? all[0])?.view.info.id ?? []));
}

function found(
  { member, datacenter = "", title }: Pick<JournalEvent, "member" | "datacenter" | "title">,
  was: MemberState,
  state: MemberState,
  atMs: number,
): JournalEvent[] {
  const kind = FOUND_KINDS[state];
  if (kind === undefined || state === was) return [];
  const detail = msg`found in the member list`;
  return [{ atMs, kind, member, datacenter, was, by: "", incarnation: 0, detail, ...(title && { title }) }];
}
