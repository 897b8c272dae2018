/** What the outputs say, as plain data. */
import type { Alert } from "../../engine/service/alerts/alert.ts";

export interface Outputs {
  /** Undefined for two addresses, which `check-pool` takes to be of one cluster. */
  readonly check: CheckOutput | undefined;
  readonly observe: { readonly code: number; readonly alarmOnTroubleCode: number };
  /** The lines of `observe --once`. A single pool's line is also that of its cluster. */
  readonly json: { readonly cluster: VerdictJson; readonly pools: Readonly<Record<string, VerdictJson>> };
  readonly metrics: readonly {
    readonly pool: string;
    readonly verdict: string;
    readonly mixed: string;
    readonly places: readonly string[];
  }[];
  /** The webhook by `--alarm-on`, and the editor. */
  readonly alarms: {
    readonly onMerge: readonly Alert[];
    readonly onTrouble: readonly Alert[];
    readonly notifications: readonly string[];
  };
  readonly page: Shown;
  readonly boxes: readonly (Shown & { readonly datacenter: string })[];
  readonly dots: readonly Dot[];
  readonly links: readonly {
    readonly ends: readonly string[];
    readonly mark: string;
    readonly isWan: boolean;
  }[];
  /** The number of members; undefined if it is only the last one known. */
  readonly counts: string | undefined;
  readonly clusterRow: Shown;
  readonly datacenterRows: readonly (Shown & { readonly datacenter: string })[];
  readonly linkRows: readonly Shown[];
  readonly memberRows: readonly (Shown & Pick<Dot, "row">)[];
  readonly statusBar: Shown;
}

export interface CheckOutput {
  readonly text: string;
  readonly code: number;
  readonly failOnErrorCode: number;
  readonly json: { readonly verdict: string; readonly assessment: AssessmentJson };
}

export interface VerdictJson {
  readonly verdict: { readonly outcome: string; readonly reasons: readonly { readonly kind: string }[] };
  readonly assessment: AssessmentJson;
}

interface AssessmentJson {
  readonly outcome: string;
  readonly status: string;
  readonly headline: string;
  readonly reasons: readonly string[];
  readonly unchecked: readonly string[];
}

/** A member in the picture, with or without its name. */
interface Dot {
  /** In the cluster's list, which also has its `state`. */
  readonly row: number | undefined;
  readonly state: string;
  readonly name: string;
  readonly datacenter: string;
  readonly mark: string;
  readonly word: string;
  readonly frame: string;
}

interface Shown {
  readonly text: string;
  /** The screen's own name for its icon or tone. */
  readonly mark: string;
}

const COLORS = {
  green: ["well", "alive"],
  grey: [
    "question",
    "unsure",
    "doubt",
    "silent",
    "known",
    "note",
    "unknown",
    "left",
    "leaving",
    "recovering",
  ],
  amber: ["degraded", "problem", "trouble", "separated", "suspect", "warned"],
  red: ["broken", "outage", "failed"],
  merge: ["merge"],
};

export function colorOf({ mark }: Pick<Shown, "mark">): string {
  const [color] = Object.entries(COLORS).find(([, marks]) => marks.includes(mark)) ?? [];
  if (color === undefined) throw new Error(`the mark "${mark}" has no color`);
  return color;
}

export function isAlarming(shown: Pick<Shown, "mark">): boolean {
  return !["green", "grey"].includes(colorOf(shown));
}
