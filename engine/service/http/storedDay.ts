/** The only place where the first page reads a cluster's past. */
import { textOf } from "../../base/message.ts";
import { endOf, hasEndedByAcceptance, type IncidentEntry } from "../../incidents/journal.ts";
import type { JournalLog } from "../../incidents/past/journalLog.ts";
import { levelOf } from "../../incidents/past/levels.ts";
import { bandOf, readJournal } from "../../incidents/past/readJournal.ts";
import { NEWS_MS } from "../../view/report/background.ts";
import { DAY_MS, type DayIncident, type StoredDay } from "../../../webview/feeds/day.ts";
import { byState } from "../../../webview/feeds/states.ts";

const OUTCOMES = { lasting: "ongoing", unread: "unread", recovering: "recovering", over: "over" } as const;

export function storedDay(log: JournalLog, nowMs: number): StoredDay {
  const past = readJournal(log, { fromMs: nowMs - DAY_MS, toMs: nowMs });
  const { incidents, unwatched } = past;
  const accepted = bandOf(past).flatMap(({ kind, ...span }) =>
    kind === "accepted" ? { ...span, state: kind } : [],
  );
  // As in the report, a failed client is news only for a while, and then a leftover.
  const told = incidents
    .filter(({ level, fromMs }) => level !== "minor" || fromMs >= nowMs - DAY_MS)
    .map(({ id, phases, level }) => ({
      id,
      newsMs: level === "minor" ? NEWS_MS : Infinity,
      phases: phases.map(phaseOf),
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

function phaseOf(entry: IncidentEntry): DayIncident {
  const { incident: id, label, state, fromMs } = entry;
  const level = levelOf(entry);
  return {
    id,
    state: level === "minor" ? "warning" : level,
    label: textOf(label),
    outcome: hasEndedByAcceptance(entry) ? "accepted" : OUTCOMES[state],
    fromMs,
    toMs: endOf(entry),
  };
}
