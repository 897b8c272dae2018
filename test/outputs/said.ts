/** What the outputs say, as plain data. */
import type { Alarm } from "../../engine/cli/commands/observe/alarmFormats.ts";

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
    readonly onMerge: readonly Alarm[];
    readonly onTrouble: readonly Alarm[];
    readonly notifications: readonly string[];
  };
  readonly page: Shown;
  readonly boxes: readonly {
    readonly datacenter: string;
    readonly isRed: boolean;
    readonly hasWarnings: boolean;
  }[];
  readonly links: readonly { readonly ends: readonly string[]; readonly mark: string }[];
  readonly clusterRow: Shown;
  readonly datacenterRows: readonly { readonly datacenter: string; readonly mark: string }[];
  readonly wanRow: Shown | undefined;
  readonly statusBar: Shown;
}

export interface CheckOutput {
  readonly text: string;
  readonly verdictLine: string;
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

interface Shown {
  readonly text: string;
  /** The screen's own name for its icon or tone. */
  readonly mark: string;
}

const COLORS = {
  green: ["well"],
  grey: ["question", "unsure", "doubt", "silent"],
  amber: ["degraded", "problem", "trouble", "separated"],
  red: ["broken", "outage"],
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
