/**
 * Lists the members that were suspected within the last ten minutes, and what came of each suspicion. In SWIM a suspicion
 * lasts only seconds, which is too short for a person to read, so the dashboard keeps showing it:
 *
 *     db-2: suspected by web-1 at 09:12:03, failed 4 s later, came back after 5 s
 *
 * The input is the journal's concluded events. The result is for display only: it doesn't affect the cluster's
 * health report or its alarms.
 */
import { t } from "../../base/message.ts";
import type { PoolEvent } from "../pool/event.ts";
import { clockText, durationText } from "../text/formatting.ts";
import { idsByName, shownName, type MemberId } from "../pool/poolView.ts";
import { rowIn, type JournalEvent } from "./journalEvents.ts";
import { stateAt, type MemberRef, type WholeCluster } from "./wholeCluster.ts";

/** How long a suspicion stays on the screen after its outcome. */
export const RECENT_MS = 600_000;

/** The course of one suspicion: web-1 suspected db-2 at 09:12:03; db-2 failed at 09:12:07, and came back at 09:12:12. */
interface Course {
  /** Who raised the suspicion. Undefined if it was seen only in member lists, which don't say that. */
  readonly accuser: string | undefined;
  /** When the suspicion began. Undefined if only its refutation was seen. */
  readonly fromMs: number | undefined;
  /** `open`: the member is still suspect. `back`: it failed, and is alive again. */
  readonly outcome: "open" | "failed" | "back" | "left" | "refuted";
  readonly failedMs?: number;
  /** When the outcome was seen. */
  readonly lastMs: number;
}

export interface RecentSuspicion extends Course {
  /** The suspected member's row in the cluster's combined member list. */
  readonly row: MemberId;
  readonly name: string;
  /** Only the WAN pool has suspected this server; it is alive in its LAN pool. */
  readonly isOverWan: boolean;
}

/** The latest suspicion of each member, the oldest first. */
export function recentSuspicions(whole: WholeCluster, events: readonly JournalEvent[]): RecentSuspicion[] {
  const { view, pools } = whole;
  const nowMs = pools[0]?.nowMs ?? view.atMs;
  const byRow = new Map<MemberId, RecentSuspicion>();

  // A suspicion in a member's own pool wins over one in the WAN pool.
  for (const isOverWan of [false, true]) {
    const own = events.filter((event) => event.atMs <= nowMs && (event.isSecondhand === true) === isOverWan);
    for (const { course, event } of coursesIn(own)) {
      const row = rowIn(view, event);
      if (row === undefined || byRow.has(row)) continue;

      const home = whole.placeOf(row);
      const place = isOverWan ? whole.otherPlaces(home)[0] : home;
      // The journal may lack the event that ended a suspicion, so an open one must show in a list that is up to date.
      const isListed = pools.some(
        (pool) => pool.view === place?.view && !pool.isStale && stateAt(place) === "suspect",
      );
      if (course.outcome === "open" ? !isListed : nowMs - course.lastMs >= RECENT_MS) continue;
      if (isOverWan && stateAt(home) !== "alive") continue;

      byRow.set(row, {
        ...course,
        accuser: accuserOf(course, place),
        row,
        name: shownName(view, row),
        isOverWan,
      });
    }
  }
  return [...byRow.values()].sort((a, b) => (a.fromMs ?? a.lastMs) - (b.fromMs ?? b.lastMs));
}

/** Gossip may name the accuser after a member list has already shown the suspicion. The view then has it. */
function accuserOf({ accuser }: Course, place: MemberRef | undefined): string | undefined {
  if (place === undefined) return accuser;
  const { view, id } = place;
  const accuserId =
    accuser === undefined
      ? view.accusations.find(({ accused }) => accused === id)?.accuser
      : idsByName(view).get(accuser);
  return accuserId === undefined ? accuser : shownName(view, accuserId);
}

/** The latest suspicion of each member, with the member's last event. */
function coursesIn(events: readonly JournalEvent[]): Iterable<{ course: Course; event: JournalEvent }> {
  const courses = new Map<string, { course: Course; event: JournalEvent }>();
  for (const event of events) {
    const course = courseAfter(courses.get(event.member)?.course, event);
    if (course === undefined) courses.delete(event.member);
    else courses.set(event.member, { course, event });
  }
  return courses.values();
}

/** Advances a member's suspicion by one event. Undefined means that there is no suspicion to show. */
function courseAfter(course: Course | undefined, event: PoolEvent): Course | undefined {
  const { kind, atMs: lastMs, by, isAccusation } = event;
  const open =
    course?.outcome === "open" ? { ...course, accuser: course.accuser ?? event.suspectedBy } : undefined;

  if (kind === "memberSuspected") {
    const accuser = open?.accuser ?? (isAccusation === true ? by : undefined);
    if (open !== undefined) return { ...open, accuser };
    return event.sequel === "confirms" ? course : { accuser, fromMs: lastMs, outcome: "open", lastMs };
  }
  if (kind === "memberRefuted")
    return { accuser: open?.accuser, fromMs: open?.fromMs, outcome: "refuted", lastMs };

  // If the suspicion before this failure wasn't seen, show nothing: an older "refuted" would mislead.
  if (kind === "memberFailed") return open && { ...open, outcome: "failed", failedMs: lastMs, lastMs };
  if (kind === "memberJoined")
    return course?.outcome === "failed" ? { ...course, outcome: "back", lastMs } : undefined;
  if (kind === "memberCorrected") return undefined;

  // The member leaves or is removed. That ends an ongoing suspicion, but doesn't replace the outcome "failed" or
  // "left".
  const isGone = kind === "memberLeaving" || kind === "memberLeft" || kind === "memberReaped";
  if (!isGone || course?.outcome === "failed" || course?.outcome === "left") return course;
  return open && kind !== "memberReaped" ? { ...open, outcome: "left", lastMs } : undefined;
}

/** `suspected by web-1 at 09:12:03`, as far as that is known. */
function beginningText({ accuser, isOverWan, fromMs, lastMs }: RecentSuspicion): string {
  const suspected = isOverWan ? t`suspected over the WAN` : t`suspected`;
  const who = accuser === undefined ? suspected : t`${suspected} by ${accuser}`;
  return fromMs === undefined ? t`${who} before ${clockText(lastMs)}` : t`${who} at ${clockText(fromMs)}`;
}

/** `suspected by web-1 at 09:12:03, failed 4 s later, came back after 5 s` */
export function suspicionText(suspicion: RecentSuspicion): string {
  const start = beginningText(suspicion);
  if (suspicion.fromMs === undefined) return t`${start}, and refuted it`;
  return suspicion.outcome === "open" ? start : t`${start}, ${endingText([suspicion])}`;
}

/** What came of suspicions that have the same outcome, such as `failed 4 s to 9 s later`; "" while they are open. */
export function endingText(suspicions: readonly RecentSuspicion[]): string {
  const later = rangeText(
    suspicions.map(({ lastMs, fromMs = lastMs, failedMs = lastMs }) => failedMs - fromMs),
  );
  const away = rangeText(suspicions.map(({ lastMs, failedMs = lastMs }) => lastMs - failedMs));
  return {
    open: "",
    refuted: t`refuted ${later} later`,
    left: t`left ${later} later`,
    failed: t`failed ${later} later`,
    back: t`failed ${later} later, came back after ${away}`,
  }[suspicions[0]?.outcome ?? "open"];
}

function rangeText(durationsMs: readonly number[]): string {
  const [least = "", most = ""] = [Math.min(...durationsMs), Math.max(...durationsMs)].map((ms) =>
    durationText(Math.max(1_000, ms)),
  );
  return least === most ? least : t`${least} to ${most}`;
}
