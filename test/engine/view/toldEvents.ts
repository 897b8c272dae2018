/** Events of members, written in one line, and the suspicions that they leave. */
import type { JournalEntry } from "../../../engine/incidents/journal.ts";
import { EMPTY_LOG, type JournalLog } from "../../../engine/incidents/past/journalLog.ts";
import { readJournal, type ClusterPast } from "../../../engine/incidents/past/readJournal.ts";
import { toJournalEvents, type JournalEvent } from "../../../engine/view/cluster/journalEvents.ts";
import { ownDatacenter } from "../../../engine/view/members/datacenters.ts";
import type { PoolView } from "../../../engine/view/pool/poolView.ts";
import type { PoolEvent } from "../../../engine/view/pool/event.ts";
import { recentSuspicions, type RecentSuspicion } from "../../../engine/view/cluster/recentSuspicions.ts";
import type { WholeCluster } from "../../../engine/view/cluster/wholeCluster.ts";
import { SAMPLE_MS } from "../../webview/samplePool.ts";

/** `0 a-c1 Suspected a-s1, 2 a-c1 Refuted`: seconds after `SAMPLE_MS`, member, kind, and the accuser if it is known. */
export function eventsOf(line: string): PoolEvent[] {
  return line.split(", ").map((words) => {
    const [seconds, member = "", kind, accuser] = words.split(" ");
    return {
      atMs: SAMPLE_MS + 1_000 * Number(seconds),
      kind: `member${kind}` as PoolEvent["kind"],
      member,
      ...(accuser ? { by: accuser, isAccusation: true } : { by: "10.1.0.0:8301" }),
      incarnation: 1,
      detail: "",
    };
  });
}

/** The events of these pools, as the journal stores them. */
export function reportedBy(...pools: (readonly [PoolView, readonly PoolEvent[]])[]): JournalEvent[] {
  const lans = new Set(pools.flatMap(([view]) => (view.info.plane === "lan" ? ownDatacenter(view) : [])));
  return pools.flatMap(([view, events]) => toJournalEvents(events, view, lans));
}

const HOUR = { fromMs: SAMPLE_MS - 3_600_000, toMs: SAMPLE_MS };

/** The journal of a cluster that was watched in the hour before `SAMPLE_MS`. */
export function logWith(events: readonly JournalEvent[], entries: readonly JournalEntry[] = []): JournalLog {
  return { ...EMPTY_LOG, fromMs: HOUR.fromMs, readAtMs: HOUR.toMs, events, entries };
}

export function pastWith(...items: Parameters<typeof logWith>): ClusterPast {
  return readJournal(logWith(...items), HOUR);
}

/** Each of these members has just refuted a suspicion by `accuser`. */
export function refutedIn(whole: WholeCluster, members: string, accuser: string): RecentSuspicion[] {
  const events = members
    .split(" ")
    .flatMap((name) => eventsOf(`-9 ${name} Suspected ${accuser}, -7 ${name} Refuted`));
  return recentSuspicions(whole, events);
}
