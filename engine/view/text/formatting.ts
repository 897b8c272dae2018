/**
 * Formats counts, durations, times, sizes and the titles of findings (conclusions of the diagnosis, such as "Quorum
 * lost"), so that the terminal, the editor and the dashboard show them alike. It also re-exports the text helpers of
 * `engine/base`.
 */
import { msg, type Message, t } from "../../base/message.ts";
import { titleOf } from "../kinds/findingKinds.ts";
import { fromPublicKind } from "../kinds/publicNames.ts";
import type { FindingRow } from "../pool/poolView.ts";

export { jsonText } from "../../base/json.ts";
export * from "../../base/message.ts";
export { escapeControlChars } from "../../base/controlChars.ts";

export const CERTAINTY_TEXTS = {
  certain: msg`certain`,
  likely: msg`likely`,
  possible: msg`possible`,
} as const;

/** `12`, `1,412`. */
export function wholeText(count: number): string {
  // Not `toLocaleString`: the first call loads the locale's data, which takes 14 ms.
  return String(count).replace(/(?<=^-?\d+)(?=(\d{3})+(?!\d))/g, ",");
}

/** `6 s`, `4 min`, `71 h`, `3 d`. */
export function durationText(ms: number): string {
  const seconds = Math.max(0, Math.round(ms / 1_000));
  if (seconds < 90) return `${seconds} s`;
  if (seconds < 5_400) return `${Math.round(seconds / 60)} min`;
  if (seconds < 172_800) return `${Math.round(seconds / 3_600)} h`;
  return `${Math.round(seconds / 86_400)} d`;
}

// eslint-disable-next-line no-restricted-globals -- The moment is an argument; only the reader's time zone is asked for.
const localDate = (ms: number) => new Date(ms);
const twoDigits = (part: number): string => String(part).padStart(2, "0");

/** `14:02:11` in the reader's own time. */
export function clockText(ms: number): string {
  const date = localDate(ms);
  return `${twoDigits(date.getHours())}:${twoDigits(date.getMinutes())}:${twoDigits(date.getSeconds())}`;
}

/** `2026-11-29` in the reader's own time. */
export function dateText(ms: number): string {
  const date = localDate(ms);
  return `${date.getFullYear()}-${twoDigits(date.getMonth() + 1)}-${twoDigits(date.getDate())}`;
}

/** How far the reader's own time is ahead of UTC at that moment. */
export function zoneOffsetMs(ms: number): number {
  return -60_000 * localDate(ms).getTimezoneOffset();
}

/** The reader's time zone at that moment, such as `UTC+01:00`. */
export function zoneText(ms: number): string {
  const minutes = zoneOffsetMs(ms) / 60_000;
  if (minutes === 0) return "UTC";
  const parts = [Math.trunc(Math.abs(minutes) / 60), Math.abs(minutes) % 60];
  return `UTC${minutes < 0 ? "-" : "+"}${parts.map(twoDigits).join(":")}`;
}

/** `14:02:11`, with the date in front if it is not the date of `nowMs`. */
export function momentText(ms: number, nowMs: number): string {
  const day = dateText(ms);
  return day === dateText(nowMs) ? clockText(ms) : `${day} ${clockText(ms)}`;
}

/** `12 kB` or `3.4 MB`, for a number of characters. */
export function sizeText(length: number): string {
  return length < 1_000_000 ? `${Math.ceil(length / 1_000)} kB` : `${(length / 1_000_000).toFixed(1)} MB`;
}

export function capital(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** A finding in one line: its title, its certainty and its sentence, as in `Quorum lost (likely): …`. */
export function findingTitle({
  kind,
  certainty,
  sentence,
}: Pick<FindingRow, "kind" | "certainty" | "sentence">): Message {
  // This kind covers any error in a log, so its general title would add nothing to the sentence.
  if (kind === "loggedError") return sentence;
  return msg`${titleOf(fromPublicKind(kind))} (${CERTAINTY_TEXTS[certainty]}): ${sentence}`;
}

/** The most member names that a line of the side bar or the status bar has room for. */
export const NAMED_MAX = 2;

/**
 * The label of a pool that has joined another one by mistake, such as `likely merged with dc2`. An undefined
 * `certainty` means that the merge is over.
 */
export function mergeLabel(certainty: FindingRow["certainty"] | undefined, others = ""): string {
  const labels = { certain: t`merged`, likely: t`likely merged`, possible: t`possibly merged` };
  const label = certainty === undefined ? t`was merged` : labels[certainty];
  return others === "" ? label : t`${label} with ${others}`;
}
