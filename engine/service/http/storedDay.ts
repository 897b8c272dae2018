/** The only place where the first page reads a cluster's past. */
import { textOf } from "../../base/message.ts";
import { entriesSince } from "../../incidents/history.ts";
import { hasEndedByAcceptance, type JournalEntry } from "../../incidents/journal.ts";
import { DAY_MS, type DayIncident, type StoredDay } from "../../../webview/feeds/day.ts";
import { byState, type ClusterState } from "../../../webview/feeds/states.ts";
import type { WatchedCluster } from "../watch/watchedCluster.ts";

const OUTCOMES = { lasting: "ongoing", unread: "unread", recovering: "recovering", over: "over" } as const;

/** What can't be read counts as not watched. `present` is the cluster's state, which tells how bad an open incident is. */
export function storedDay(cluster: WatchedCluster, present: ClusterState, nowMs: number): StoredDay {
  const read = cluster.state?.entriesOfLast(DAY_MS);
  const entries = read?.ok
    ? read.value
    : entriesSince(nowMs - DAY_MS, nowMs, { values: [], fromMs: undefined }, []);
  const phases = entries.flatMap((entry) => (entry.kind === "incident" ? phaseOf(entry, present) : []));

  return {
    incidents: [...Map.groupBy(phases, ({ id }) => id).values()].flatMap((ofOne) => {
      const [worst] = ofOne.toSorted(byState);
      const last = ofOne.at(-1);
      return worst && last
        ? { ...last, fromMs: ofOne[0]?.fromMs ?? 0, state: worst.state, label: worst.label }
        : [];
    }),
    troubles: phases,
    unwatched: entries.filter((entry) => entry.kind === "unwatched"),
  };
}

function phaseOf(entry: JournalEntry & { kind: "incident" }, present: ClusterState): DayIncident {
  const { incident: id, label, isOutage, cause, state, fromMs, toMs } = entry;
  const isAsPresent = state === "lasting" && ["merge", "critical"].includes(present);
  const trouble = isAsPresent ? present : "warning";
  const known = isOutage ? "outage" : trouble;
  return {
    id,
    state: cause === undefined ? known : "unknown",
    label: textOf(label),
    outcome: hasEndedByAcceptance(entry) ? "accepted" : OUTCOMES[state],
    fromMs,
    toMs,
  };
}
