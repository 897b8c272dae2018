/** A chart as data, and in words. Unknown values are labelled as such, never drawn as 0. */
import { wholeText } from "../../engine/view/text/formatting.ts";
import type { MemberState } from "../../engine/view/pool/poolView.ts";
import { t } from "../l10n.ts";

export interface Series {
  readonly label: string;
  /** Set if the series counts members entering this state. Determines the line's colour. */
  readonly state?: MemberState;
  /** One value per moment; undefined where it is not known. */
  readonly values: readonly (number | undefined)[];
}

export interface HealthChart {
  readonly id: string;
  readonly title: string;
  /** The unit of the values, such as "members". */
  readonly unit: string;
  /** What it means for the pool when a line rises or falls. */
  readonly meaning: string;
  /** The names of the same values in the agents' own metrics. */
  readonly metrics?: string;
  /** Who counted, in words. */
  readonly source: string;
  /** ms since 1970, oldest first. */
  readonly times: readonly number[];
  readonly series: readonly Series[];
  /** Whether the values are whole numbers. */
  readonly isCount?: boolean;
  /** Why there is nothing to draw; "" when there is. */
  readonly unknown: string;
}

/** Time spans to choose from, ms; the last one is all that is kept. */
export const SPANS_MS = [60_000, 300_000, 900_000] as const;

/** The chart in words: the last and the largest value of each series. */
export function chartSentence(chart: HealthChart): string {
  const { title, unit, series, unknown } = chart;
  if (unknown !== "") return t`${title}: unknown. ${unknown}`;
  const parts = series.map(({ label, values }) => {
    const known = values.filter((value) => value !== undefined);
    if (known.length === 0) return t`${label} unknown`;
    return t`${label} ${valueText(values.at(-1))}, at most ${valueText(known.reduce((a, b) => Math.max(a, b), 0))}`;
  });
  return `${title}, ${unit}: ${parts.join("; ")}.`;
}

/** Rounds to three digits, or to one below 0.1; from 1,000 on, to a whole number. */
export function valueText(value: number | undefined): string {
  if (value === undefined) return t`unknown`;
  if (value === 0 || value >= 1_000) return wholeText(Math.round(value));
  return String(Number(value.toPrecision(value < 0.1 ? 1 : 3)));
}
