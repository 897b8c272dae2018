/** The rows of tree views as plain data. No VS Code here. */
import type { MemberId, MemberState } from "../../engine/index.ts";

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
  /** Plain text, and what a screen reader says. Without them, it is the label and the description. */
  readonly tooltip?: string;
  readonly ariaLabel?: string;
}

/** A row of the *Pools* view. */
export interface TreeRow extends BaseRow<RowIcon> {
  readonly poolId: string;
  readonly member?: MemberId;
  /** The dashboard's page that a click opens. */
  readonly page?: "overview" | "topology";
  /** A click opens the recording with the id `poolId`. */
  readonly isRecording?: boolean;
}

export type RowIcon =
  | MemberState
  | "pool"
  | "detached"
  | "attention"
  | "group"
  | "problem"
  | "merge"
  | "finding"
  | "edge"
  | "record"
  | "recordings"
  | "recording";
