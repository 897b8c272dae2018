/** The rows of tree views as plain data. No VS Code here. */
import type { MemberId, MemberState } from "../../engine/index.ts";
import type { Tone } from "../../engine/view/report/report.ts";
import { COMMANDS } from "../contributions.ts";

export interface BaseRow<Icon extends string = string> {
  /** Stable, so that VS Code keeps the selection and what is expanded. */
  readonly id: string;
  readonly label: string;
  readonly description: string;
  readonly icon: Icon;
  /** Dot-separated facts for `when` clauses. */
  readonly contextValue: string;
  /** Absent if there is nothing below it. */
  readonly expansion?: "collapsed" | "expanded" | undefined;
  readonly children?: readonly this[];
  /** For children that are made only when the row is opened. */
  readonly below?: (() => readonly this[]) | undefined;
  /** What a click runs. */
  readonly click?: readonly [command: string, argument: object];
  /** The plain-text tooltip and the screen reader's text. Both default to the label and the description. */
  readonly tooltip?: string;
  readonly ariaLabel?: string;
}

/** A row of the *Pools* view. The commands of its menu get it as their argument. */
export interface TreeRow extends BaseRow<RowIcon> {
  /** "" for a row that is about no pool. */
  readonly poolId: string;
  readonly member?: MemberId;
  readonly memberName?: string;
  /** Name of a test cluster, and of one of its agents. */
  readonly cluster?: string;
  readonly agent?: string;
  readonly runbookId?: string;
  readonly ruleSetId?: string;
}

export type RowIcon =
  | MemberState
  | "well"
  | "recovering"
  | "known"
  | "detached"
  | "outage"
  | "group"
  | "problem"
  | "silent"
  | "unsure"
  | "merge"
  | "note"
  | "cluster"
  | "runbook"
  | "rules"
  | "file"
  | "record"
  | "recording";

export const TONE_ICONS: Readonly<Record<Tone, RowIcon>> = {
  merge: "merge",
  outage: "outage",
  silent: "silent",
  trouble: "problem",
  recovering: "recovering",
  doubt: "unsure",
  known: "note",
  well: "well",
};

/** The part of `key` before the first slash becomes the row's `contextValue`. */
export function plainRow(
  poolId: string,
  key: string,
  icon: RowIcon,
  label: string,
  description: string,
): TreeRow {
  const [contextValue = ""] = key.split("/");
  return { id: `${poolId}/${key}`, label, description, icon, contextValue, poolId };
}

export function openDashboard(poolId: string, target: object = {}): NonNullable<TreeRow["click"]> {
  return [COMMANDS.openDashboard, { poolId, keepsFocus: true, ...target }];
}
