/** The types of findings and fixes: plain data that the editor, the terminal and CI share. */
import type { Span } from "./parse/tree.ts";

/**
 * - error: merges two pools, or can never work.
 * - warning: removes a barrier, or merges pools under a further condition.
 * - information: hygiene; not shown in CI unless asked for.
 * - hint: a file and a live pool agree.
 */
export type Severity = "error" | "warning" | "information" | "hint";

/** `unnecessary`: may be drawn faded, such as a suppression that suppresses nothing. */
export type FindingTag = "unnecessary";

/**
 * A range in a file as it was saved. Lines and columns count from 1, columns in UTF-16 code units, and the
 * end is exclusive.
 */
export interface FindingLocation {
  /** Relative to the workspace, with `/`. */
  readonly path: string;
  readonly span: Span;
  readonly line: number;
  readonly column: number;
  readonly endLine: number;
  readonly endColumn: number;
}

export interface RelatedLocation extends FindingLocation {
  readonly message: string;
}

export interface LintFinding extends FindingLocation {
  /** The rule's id, such as `lan-join-wan-port`; `syntax` for parser errors. */
  readonly rule: string;
  /** The rule's code, such as `GM201`. */
  readonly code: string;
  readonly severity: Severity;
  readonly message: string;
  readonly related: readonly RelatedLocation[];
  readonly fix?: ResolvedFix;
  /** Alternative fixes, where only the author knows which is right. Offered in the editor only. */
  readonly choices?: readonly ResolvedFix[];
  readonly tags?: readonly FindingTag[];
}

/** Orders the findings of one file. */
export function byPosition(a: LintFinding, b: LintFinding): number {
  if (a.span.start !== b.span.start) return a.span.start - b.span.start;
  if (a.code === b.code) return 0;
  return a.code < b.code ? -1 : 1;
}

/** A change that makes the finding go away, in one file or several; it keeps comments and formatting. */
export interface Fix {
  /** In the imperative, as on a button. */
  readonly title: string;
  readonly edits: readonly TextEdit[];
  /**
   * Whether the fix is right without a decision by the user; only then fix-all may apply it.
   * A fix that picks one of several values is not safe.
   */
  readonly isSafe: boolean;
  /**
   * Rules that may report after this fix, because the mistake masked their findings or the fix is one of
   * several steps. A new finding of any other rule rejects the fix, and so does any new error.
   */
  readonly reveals?: "any" | readonly string[];
}

/** Replaces the span by the text; an empty span inserts. Edits of one fix never overlap. */
export interface TextEdit {
  readonly path: string;
  readonly span: Span;
  readonly text: string;
  /**
   * How the edit changes an agent's settings; empty for an edit of a comment. `checkEdits.ts` verifies it.
   */
  readonly changes?: readonly SettingChange[];
}

/** Keys are canonical and dotted, as in `Assignment`. */
export type SettingChange =
  /** The values `from` of one setting become `to`. If one list is empty, values are added or removed. */
  | {
      readonly kind: "values";
      readonly from: readonly string[];
      readonly to: readonly string[];
      /** Set if the new values have another key than the old ones, or if there are no old ones. */
      readonly key?: string;
    }
  /** The entry is removed with all its values. */
  | { readonly kind: "removed" }
  /** The values move to this key. */
  | { readonly kind: "renamed"; readonly key: string };

/** A fix whose edits refer to the files as they were saved, with lines and columns. */
export interface ResolvedFix extends Fix {
  readonly edits: readonly ResolvedEdit[];
}

export interface ResolvedEdit extends FindingLocation, TextEdit {}

/** Errors and warnings: what a baseline holds and what counts as a problem. */
export function isErrorOrWarning({ severity }: Pick<LintFinding, "severity">): boolean {
  return severity === "error" || severity === "warning";
}
