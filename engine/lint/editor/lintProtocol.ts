/**
 * The messages between an editor and its linter thread. They are structured-clone safe, and use the session's
 * paths.
 */
import type { JoinLine, JoinLines, MergedPool } from "../../view/separation/mergedPool.ts";
import type { LintFinding, FindingLocation, ResolvedFix, Severity } from "../finding.ts";
import type { LaneIsolation } from "../laneIsolation.ts";
import type { LiveLane, LivePool } from "../live/comparison.ts";
import type { GossipProduct } from "../model/agent.ts";
import type { Span } from "../parse/tree.ts";
import type { UncheckedFile } from "../report/verdict.ts";

export type { LintFinding, FindingLocation, LaneIsolation, LiveLane, LivePool };

/** A finding with one verified fix, which may be one of its choices. */
export type FixedFinding = LintFinding & { readonly fix: ResolvedFix };

/** Where a finding begins. */
export type FindingStart = Pick<FindingLocation, "path" | "line" | "column">;

export interface EditorJoinLine extends JoinLine, FindingLocation {
  /** What to delete so that only this address is gone. */
  readonly removal: FindingLocation | undefined;
}

/** All findings of a file; an empty list clears it. */
export interface FileFindings {
  readonly path: string;
  /** Version of the unsaved document that was linted; undefined for a saved file. */
  readonly version: number | undefined;
  readonly findings: readonly Omit<LintFinding, "fix" | "choices">[];
}

/** A lane as the *Agent Configs* view shows it. */
export interface LaneSummary {
  readonly id: string;
  readonly name: string;
  readonly product: GossipProduct;
  /** Environment, `""` where there is only one. */
  readonly site: string;
  readonly files: readonly string[];
  readonly seeds: readonly (FindingLocation & { readonly text: string })[];
  /** Errors first. */
  readonly conflicts: readonly LaneConflict[];
}

/** A finding that could merge two lanes, with its location in each. */
export interface LaneConflict {
  readonly otherId: string;
  readonly otherName: string;
  readonly rule: string;
  readonly message: string;
  readonly severity: Severity;
  readonly here: FindingLocation;
  readonly there: FindingLocation;
}

/** A code lens that says which lane a file belongs to. */
export interface LaneLens extends FindingLocation {
  readonly laneId: string;
}

export interface FleetSummary {
  readonly lanes: readonly LaneSummary[];
  readonly lenses: readonly LaneLens[];
  /** Files that configure an agent. */
  readonly fileCount: number;
  /** Findings that are not shown, since the baseline has them. */
  readonly knownCount: number;
  /** Computed joins, and places with settings that could not be read. */
  readonly gapCount: number;
  /** The files that weren't fully checked for whether their agents start, or join their cluster. */
  readonly uncheckedFiles: readonly UncheckedFile[];
  /** Agents' files that belong to no lane, because nothing names their cluster. */
  readonly unnamedFiles: readonly string[];
  /** Lanes that have members in an attached pool. */
  readonly live: readonly LiveLane[];
}

/** What is known about the setting under the pointer: plain sentences. */
export interface SettingHover {
  readonly location: FindingLocation;
  readonly title: string;
  readonly lines: readonly string[];
}

export interface ConfigCompletion {
  readonly kind: "setting" | "value" | "address";
  /** Common settings are listed first, and replaced ones last. */
  readonly usage?: "common" | "rare" | "replaced";
  readonly label: string;
  /** What to insert, with tab stops such as `$1`. */
  readonly snippet: string;
  readonly description: string;
}

export interface Completions {
  /** The part of the text that each item replaces. */
  readonly span: Span;
  readonly items: readonly ConfigCompletion[];
  /** Where each item also inserts a comma, after the entry before it. */
  readonly commaAt?: number;
}

export interface LintRoot {
  /** Folder on disk; undefined where there is none, then the editor sends each text itself. */
  readonly folder: string | undefined;
  /** What its paths start with in the session: `""` for a single root, else its name and a slash. */
  readonly prefix: string;
}

export interface LintStart {
  readonly roots: readonly LintRoot[];
  /** Path of `lanekeeper.yaml` in the session. */
  readonly configFile: string;
  /** Path of the baseline in the session; `""` for none. */
  readonly baseline: string;
  /** Globs of the files that are linted; none means all whose names the linter knows. */
  readonly files: readonly string[];
  /** Whether Git may be run, to compare the files with `HEAD`. */
  readonly isTrusted: boolean;
}

export type LintCommand =
  /** Starts linting, or restarts it with new settings. */
  | { readonly kind: "start"; readonly start: LintStart }
  /** The text of a document with unsaved edits. It replaces the saved file until the next `read`. */
  | { readonly kind: "text"; readonly path: string; readonly text: string; readonly version: number }
  /** The saved file counts again: its document was saved, reverted or closed. */
  | { readonly kind: "read"; readonly path: string }
  /** A file or folder on disk was created, changed or deleted. `""` is the whole workspace. */
  | { readonly kind: "changed"; readonly path: string }
  /** For a root that isn't on disk: all files that are now at or below the path. */
  | { readonly kind: "files"; readonly path: string; readonly texts: ReadonlyMap<string, string> }
  /** The attached pools. The linter compares files with them until the next such message. */
  | { readonly kind: "live"; readonly pools: readonly LivePool[] };

/** Where a finding of a known file begins, and its rule. */
export type FindingKey = Pick<LintFinding, "rule" | "line" | "column">;

export interface RehearsalPage {
  readonly markdown: string;
  readonly verdict: string;
}

/** An editor's requests to the linter. Each is answered after all earlier commands; undefined means no answer. */
export interface LintQuestions {
  /** Line and column both count from 0. */
  hover(path: string, line: number, column: number): Promise<SettingHover | undefined>;
  /** Takes the current text, because the linter may know only the saved file. */
  completions(path: string, text: string, offset: number): Promise<Completions | undefined>;
  /** The fixes for `findings`. If that is omitted, all fixes that need no choice, to be applied together. */
  fixes(path: string, findings?: readonly FindingKey[]): Promise<readonly FixedFinding[] | undefined>;
  /** A new baseline with all errors and warnings, or the current one plus the findings at one location. */
  baselineText(add?: FindingStart): Promise<string | undefined>;
  /** The lanekeeper.yaml that counts, which may not exist yet, and how its globs write the file `name`. */
  configFor(name: string): Promise<{ readonly path: string; readonly glob: string } | undefined>;
  rehearse(): Promise<RehearsalPage | undefined>;
  /** Rehearses a runbook, by the text of its journal; the workspace's join lists are part of it. */
  rehearseUnmix(journal: string): Promise<RehearsalPage | undefined>;
  /** The agents of two lanes, by lane id, as the two sides for firewall rules. */
  isolation(lanes: readonly [a: string, b: string]): Promise<LaneIsolation | undefined>;
  /** The join entries that lead from one side of a pool to another. */
  joinLines(pool: MergedPool): Promise<JoinLines<EditorJoinLine> | undefined>;
  /** A page of Markdown that compares the workspace with these pools. */
  compare(pools: readonly LivePool[]): Promise<string | undefined>;
}

export type LintReply =
  | { readonly kind: "findings"; readonly files: readonly FileFindings[] }
  /** Follows each round of findings. */
  | { readonly kind: "fleet"; readonly fleet: FleetSummary }
  /** Something about the workspace that isn't a finding, such as a baseline that can't be read. */
  | { readonly kind: "trouble"; readonly message: string };
