/** What the Timeline says beside an incident's title. Pure. */
import { entryText } from "../../engine/incidents/journal.ts";
import type { PastIncident } from "../../engine/incidents/past/pastIncidents.ts";
import { alertedText, phaseText } from "../../engine/incidents/past/pastWords.ts";
import { clockText, durationText } from "../../engine/view/text/formatting.ts";
import { t, textOf } from "../l10n.ts";

export function lastedText({ fromMs, toMs, phases }: PastIncident, nowMs: number): string {
  const duration = durationText((toMs ?? nowMs) - fromMs);
  if (toMs !== undefined)
    return phases.some(({ isEndUnseen }) => isEndUnseen) ? t`at most ${duration}` : duration;
  return phases.some(({ state }) => state === "unread") ? t`can't tell` : t`${duration} so far`;
}

/** Its phases in order. None if there is only one, and the title and the duration say all about it. */
export function phaseLines({ phases, accepted }: PastIncident): string[] {
  const lines = phases.map((phase) => textOf(phaseText(phase)));
  const [first] = phases;
  const isPlain = first.state !== "recovering" && first.isUnlisted !== true && accepted.length === 0;
  return isPlain && lines.join() === textOf(entryText(first)) ? [] : lines;
}

/** For an incident with only one receiver's alerts: `after 16 s · its end at 08:20:10`. */
export function deliveryText(incident: PastIncident): string {
  // An end that a later alert has overtaken says nothing about the present.
  const end = incident.alerts.slice(-1).find(({ isEnd }) => isEnd);
  const endText =
    end?.kind === "delivered" ? t`its end at ${clockText(end.fromMs)}` : t`its end not delivered`;
  return [textOf(alertedText(incident)), end && endText].filter(Boolean).join(" · ");
}
