/** The only place where the first page reads a cluster's past. */
import { textOf } from "../../base/message.ts";
import { endOf, hasEndedByAcceptance, type IncidentEntry } from "../../incidents/journal.ts";
import type { JournalLog } from "../../incidents/past/journalLog.ts";
import { bandOf, readJournal } from "../../incidents/past/readJournal.ts";
import { NEWS_MS } from "../../view/report/background.ts";
import { DAY_MS, type DayIncident, type StoredDay } from "../../../webview/feeds/day.ts";
import { byState, type CardState } from "../../../webview/feeds/states.ts";

const OUTCOMES = { lasting: "ongoing", unread: "unread", recovering: "recovering", over: "over" } as const;

/** `present` is the cluster's state, which tells how bad an open incident is. */
export function storedDay(log: JournalLog, present: CardState, nowMs: number): StoredDay {
  const past = readJournal(log, { fromMs: nowMs - DAY_MS, toMs: nowMs });
  const { incidents, unwatched } = past;
  const accepted = bandOf(past).flatMap(({ kind, ...span }) =>
    kind === "accepted" ? { ...span, state: kind } : [],
  );
  // As in the report, a failed client is news only for a while, and then a leftover.
  const told = incidents
    .filter(({ severity, fromMs }) => severity !== "minor" || fromMs >= nowMs - DAY_MS)
    .map(({ id, phases, severity }) => ({
      id,
      newsMs: severity === "minor" ? NEWS_MS : Infinity,
      phases: phases.map((phase) => phaseOf(phase, severity === "minor" ? "warning" : present)),
    }));

  return {
    incidents: told.flatMap(({ id, phases }) => {
      const [worst] = phases.toSorted(byState);
      const last = phases.toSorted((a, b) => (a.toMs ?? nowMs) - (b.toMs ?? nowMs)).at(-1);
      return worst && last
        ? { ...last, id, fromMs: phases[0]?.fromMs ?? 0, state: worst.state, label: worst.label }
        : [];
    }),
    troubles: [
      ...told.flatMap(({ phases, newsMs }) =>
        phases.map((phase) => ({ ...phase, toMs: Math.min(phase.toMs ?? nowMs, phase.fromMs + newsMs) })),
      ),
      ...accepted,
    ],
    unwatched,
  };
}

function phaseOf(entry: IncidentEntry, present: CardState): DayIncident {
  const { incident: id, label, isOutage, cause, state, fromMs } = entry;
  const isAsPresent = state === "lasting" && ["merge", "critical"].includes(present);
  const trouble = isAsPresent ? present : "warning";
  const known = isOutage ? "outage" : trouble;
  return {
    id,
    state: cause === undefined ? known : "unknown",
    label: textOf(label),
    outcome: hasEndedByAcceptance(entry) ? "accepted" : OUTCOMES[state],
    fromMs,
    toMs: endOf(entry),
  };
}
