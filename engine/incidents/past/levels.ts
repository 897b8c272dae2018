/** How bad a past trouble was, in the words that the first page has for the present. Bars, bands and signs all show it. */
import type { IncidentEntry } from "../journal.ts";

/** The worst first. The first four are all `critical` in an alert, and `minor` raised none. */
export const LEVELS = ["outage", "merge", "critical", "unknown", "warning", "minor"] as const;
export type Level = (typeof LEVELS)[number];

/** As in an alert, trouble is critical unless it is known to be less. */
export function levelOf({ isOutage, topic, cause, severity = "critical" }: IncidentEntry): Level {
  if (cause !== undefined || topic === "blind") return "unknown";
  if (isOutage) return "outage";
  return topic === "merge" ? "merge" : severity;
}

export function worstLevel(entries: readonly IncidentEntry[]): Level {
  const levels = entries.map(levelOf);
  return LEVELS.find((level) => levels.includes(level)) ?? "minor";
}

/** The word of the alerts. */
export function severityAt(level: Level): NonNullable<IncidentEntry["severity"]> {
  return level === "warning" || level === "minor" ? level : "critical";
}
