/**
 * Decides which findings are shown and at what severity: applies `lanekeeper.yaml`, suppression comments and
 * the baseline. The editor and the command line both use it.
 */
import picomatch from "picomatch";
import { hideSecrets, secretHider, secretsIn } from "../../base/hideSecrets.ts";
import { t } from "../../base/message.ts";
import {
  byPosition,
  isErrorOrWarning,
  type FindingLocation,
  type LintFinding,
  type RelatedLocation,
  type ResolvedFix,
  type Severity,
} from "../finding.ts";
import type { ChangedValues } from "../changes/changedValues.ts";
import type { AgentCluster } from "../model/clusters.ts";
import { addTo, memoize, memoizeByText } from "../../base/collections.ts";
import type { Fleet } from "../model/fleet.ts";
import type { SourceText, SourceOf } from "../model/source.ts";
import { memberlistLabelMissing } from "../rules/memberlist-label-missing.ts";
import type { FleetSession, LintedFile } from "../session.ts";
import { applyBaseline, fingerprints, type Baselined, type BaselineEntry } from "./baseline.ts";
import type { LintConfig, RuleSetting } from "./config.ts";
import { isAboutChange, isUncheckedJoin, type RuleNames } from "./ruleNames.ts";
import { hasDirective, suppress } from "./suppress.ts";

export interface FilteredFindings extends Baselined {
  /** The findings that are not suppressed, by path and position, including those in the baseline. */
  readonly all: readonly LintFinding[];
  readonly fingerprints: ReadonlyMap<LintFinding, string>;
  /** How many findings `lanekeeper.yaml` and comments suppressed. */
  readonly suppressed: number;
  /** How many findings the baseline hides. */
  readonly known: number;
}

interface Filters {
  readonly refine: Refine;
  readonly baseline: readonly BaselineEntry[];
  readonly changes?: ChangedValues;
}

/** Applies severities and comments, then the baseline. `others` are findings that no rule of the session made. */
export function filterFindings(
  session: FleetSession,
  others: readonly LintFinding[],
  { refine, baseline, changes }: Filters,
): FilteredFindings {
  const more = [...(changes?.find(session.files().map(({ source }) => source)) ?? []), ...others];
  const textOf = (path: string): string => session.sourceOf(path)?.saved ?? "";
  const all = refineAll(session, more, refine).map((finding) => withoutSecrets(finding, session.sourceOf));
  const prints = fingerprints(all, textOf);

  const left = new Set(all.map(identityOf));
  const suppressed = [...session.findings(), ...more.filter(isErrorOrWarning)].filter(
    (finding) => !left.has(identityOf(finding)),
  ).length;

  const { fresh, stale } = applyBaseline(all, prints, baseline);
  const edited = fresh.filter((finding) => {
    const source = session.sourceOf(finding.path);
    if (source === undefined || isUncheckedJoin(finding)) return false;
    return changes?.mayHaveChanged(source, finding) === true;
  });

  const known = all.length - fresh.length;
  return { all, fingerprints: prints, suppressed, known, stale, fresh: blameEdits(fresh, edited) };
}

/** Reports each edit once: drops the finding on a conflict's unedited side, and change warnings beside a rule's. */
function blameEdits(findings: readonly LintFinding[], edited: readonly LintFinding[]): LintFinding[] {
  const byLine = Map.groupBy(edited, lineOf);
  return findings.filter((finding) => {
    const here = byLine.get(lineOf(finding));
    if (here === undefined) return otherSideOf(finding, byLine) === undefined;
    return !isAboutChange(finding) || !here.some((other) => isErrorOrWarning(other) && !isAboutChange(other));
  });
}

/** The finding that reports the same conflict from the other side, at this finding's first related location. */
function otherSideOf(
  { rule, severity, related: [there] }: LintFinding,
  byLine: ReadonlyMap<string, readonly LintFinding[]>,
): LintFinding | undefined {
  return (
    there && byLine.get(lineOf(there))?.find((other) => other.rule === rule && other.severity === severity)
  );
}

function lineOf({ path, line }: FindingLocation): string {
  return `${path}:${line}`;
}

function identityOf({ path, span, rule }: LintFinding): string {
  return `${path}\n${span.start}\n${rule}`;
}

/** The findings of the rules and `more`, after `lanekeeper.yaml` and comments are applied. */
export function refineAll(
  session: FleetSession,
  more: readonly LintFinding[],
  refine: Refine,
): readonly LintFinding[] {
  const found = new Map<string, LintFinding[]>();
  for (const finding of [...session.findings(), ...more]) addTo(found, finding.path, finding);
  const files = session.files().filter((file) => found.has(file.path) || hasDirective(file));
  return files.flatMap((file) => refine(file, found.get(file.path) ?? []));
}

/** Memoized, because most files and messages are unchanged after an edit. */
const secretsOf = memoize(({ saved }: SourceText) => secretsIn(saved));
const hiddenOnce = memoizeByText(20_000, hideSecrets);

/** Hides secrets in messages, which quote the files and end up in build logs. Edits stay unchanged. */
function withoutSecrets(finding: LintFinding, sourceOf: SourceOf): LintFinding {
  const locations = [finding, ...finding.related];
  const sources = new Set(locations.flatMap(({ path }) => sourceOf(path) ?? []));
  const hideAll = secretHider([...sources].flatMap(secretsOf), hiddenOnce);
  // Don't hide file paths, even if one begins like a secret: the finding shows them anyway.
  const hide = (text: string): string => {
    const path = [...sources].find((source) => text.includes(`${source.path}:`))?.path;
    return path === undefined ? hideAll(text) : text.split(`${path}:`).map(hide).join(`${path}:`);
  };
  const titled = (fix: ResolvedFix): ResolvedFix => ({ ...fix, title: hide(fix.title) });
  return {
    ...finding,
    message: hide(finding.message),
    related: finding.related.map((location) => ({ ...location, message: hide(location.message) })),
    ...(finding.fix === undefined ? {} : { fix: titled(finding.fix) }),
    ...(finding.choices === undefined ? {} : { choices: finding.choices.map(titled) }),
  };
}

/**
 * Applies severities and suppressions to one file. Call it even without findings, so that unused suppressions
 * are reported.
 */
export type Refine = (file: LintedFile, findings: readonly LintFinding[]) => readonly LintFinding[];

/**
 * Create one for all files, since it compiles the globs. `globPath` makes a finding's path relative to the
 * folder of `lanekeeper.yaml`.
 */
export function createRefiner(
  config: LintConfig,
  names: RuleNames,
  globPath: (path: string) => string = (path) => path,
): Refine {
  const level = compileLevels(config, globPath);
  return (file, findings) => {
    const left = suppress(file, applyLevels(findings, level), config.comments, names);
    // Once more, for the findings that `suppress` adds; the others keep their severity.
    return applyLevels(left, level).sort(byPosition);
  };
}

function applyLevels(findings: readonly LintFinding[], level: Levels): LintFinding[] {
  return findings.flatMap((finding) => {
    const severity = level(finding);
    if (severity === undefined) return [];
    return [severity === finding.severity ? finding : { ...finding, severity }];
  });
}

/** The severity of a finding; undefined if its rule is off. */
export type Levels = (finding: LintFinding) => Severity | undefined;

/** Compiles a configuration's globs once. Globs see paths relative to the folder of `lanekeeper.yaml`. */
export function compileLevels(config: LintConfig, globPath: (path: string) => string): Levels {
  const overrides = config.overrides.map(({ files, rules }) => ({ matches: compileGlobs(files), rules }));
  return (finding) => {
    let setting = config.rules.get(finding.rule) ?? "default";
    for (const { matches, rules } of overrides) {
      const own = rules.get(finding.rule);
      if (own !== undefined && matches(globPath(finding.path))) setting = own;
    }
    return severityOf(finding.severity, setting, config.extends);
  };
}

/** Whether a path is left out by `ignore`. */
export function compileIgnore(config: LintConfig): (path: string) => boolean {
  return compileGlobs(config.ignore);
}

/**
 * The preset `strict` turns information into warnings. Hints never change: they only report that a file and a
 * live pool agree.
 */
function severityOf(
  own: Severity,
  setting: RuleSetting,
  preset: LintConfig["extends"],
): Severity | undefined {
  if (setting === "off") return undefined;
  if (setting !== "default" && own !== "hint") return setting;
  return preset === "strict" && own === "information" ? "warning" : own;
}

/**
 * Merges identical findings in one join list, or in several files of one cluster, into one that lists all locations.
 * Maps each result to the finding that it was made from. Call it last, because comments and the baseline apply per
 * file.
 */
export function mergeDuplicates(
  findings: readonly LintFinding[],
  fleet: Fleet,
): ReadonlyMap<LintFinding, LintFinding> {
  const clusterOf = clustersByPath(fleet);
  const counts = new Map<string, number>();
  const groups = new Map<string, [LintFinding, ...LintFinding[]]>();
  const lists = byJoinList(withoutOtherSides(findings), fleet);

  for (const [finding, rest] of lists) {
    const { rule, severity, message, path } = finding;
    const text = lineText(finding, fleet);
    const what = [rule, severity, message, text.trim(), ...rest.map((entry) => entry.message)].join("\n");

    // Two equal findings in one file are two mistakes.
    const count = (counts.get(`${path}\n${what}`) ?? 0) + 1;
    counts.set(`${path}\n${what}`, count);

    // A system lacks its label once, however many files and rendered copies describe it.
    const isOfSystem = rule === memberlistLabelMissing.id;
    const key = (isOfSystem ? [severity, message] : [what, clusterOf.get(path) ?? path, count]).join("\n");
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [finding]);
    else group.push(finding);
  }

  return new Map(
    [...groups.values()].map(([first, ...others]) => {
      const named = new Set(first.related.map(lineOf));
      const related = [
        ...(lists.get(first) ?? []),
        ...others
          .filter((other) => !named.has(lineOf(other)))
          .map((other) => ({ ...other, message: t`the same here` })),
      ];
      return [related.length === 0 ? first : { ...first, related: [...first.related, ...related] }, first];
    }),
  );
}

/** Findings that differ only in the address that they quote, on one line or successive ones: the first, with the rest. */
function byJoinList(
  findings: readonly LintFinding[],
  fleet: Fleet,
): ReadonlyMap<LintFinding, RelatedLocation[]> {
  const lists = new Map<LintFinding, RelatedLocation[]>();
  const latest = new Map<string, { readonly first: LintFinding; readonly line: number }>();
  for (const finding of findings) {
    const { rule, severity, message, path, line, column, endColumn } = finding;
    const address = lineText(finding, fleet).slice(column - 1, endColumn - 1);
    const isQuoted = address !== "" && message.includes(address);
    const key = [path, rule, severity, message.replace(address, "")].join("\n");

    const before = latest.get(key);
    const first = isQuoted && before !== undefined && line - before.line <= 1 ? before.first : finding;
    latest.set(key, { first, line });
    if (first === finding) lists.set(finding, []);
    else addTo(lists, first, { ...finding, message: t`the same for \`${address}\`` });
  }
  return lists;
}

function lineText({ path, line }: FindingLocation, fleet: Fleet): string {
  return fleet.text(path).split("\n", line)[line - 1] ?? "";
}

/** Of two findings that point at each other, drops the second unless it has a fix. Editing either place is enough. */
function withoutOtherSides(findings: readonly LintFinding[]): LintFinding[] {
  const kept = new Map<string, LintFinding[]>();
  return findings.filter((finding) => {
    const { fix, choices } = finding;
    const isNamed = otherSideOf(finding, kept)?.related.map(lineOf).includes(lineOf(finding)) === true;
    if (isNamed && (fix ?? choices) === undefined) return false;
    addTo(kept, lineOf(finding), finding);
    return true;
  });
}

/** A key for each path. Files whose agents are in the same clusters have the same key. */
function clustersByPath({ agents, clusters }: Fleet): ReadonlyMap<string, string> {
  const numbers = new Map<AgentCluster, number>();
  const found = new Map<string, Set<number>>();
  for (const agent of agents) {
    const cluster = clusters.of(agent);
    const number = numbers.get(cluster) ?? numbers.size;
    numbers.set(cluster, number);
    for (const path of agent.files) found.set(path, (found.get(path) ?? new Set()).add(number));
  }
  return new Map([...found].map(([path, members]) => [path, [...members].sort((a, b) => a - b).join(" ")]));
}

/**
 * Compiles patterns as .gitignore reads them: without a slash, a file of that name anywhere; with a slash,
 * relative to the folder of `lanekeeper.yaml`; with a trailing slash, everything below. A pattern with `!`
 * excludes from the others, in any order.
 */
export function compileGlobs(patterns: readonly string[]): (path: string) => boolean {
  if (patterns.length === 0) return () => false;
  const negated = patterns.filter((pattern) => /^!(?!\(|$)/.test(pattern));
  const included = patterns.filter((pattern) => !negated.includes(pattern));
  if (included.length === 0) return picomatch(patterns.map(anchorPattern), { dot: true });
  const ignore = negated.map((pattern) => anchorPattern(pattern.slice(1)));
  const matches = picomatch(included.map(anchorPattern), { dot: true, ignore });
  const bases = ignore.map((pattern) => picomatch.scan(pattern).base);
  const mayHoldException = (path: string): boolean =>
    path.endsWith("/") && bases.some((base) => base.startsWith(path) || path.startsWith(base));
  return (path) => matches(path) && !mayHoldException(path);
}

function anchorPattern(pattern: string): string {
  const whole = pattern.endsWith("/") ? `${pattern}**` : pattern;
  return pattern.includes("/") ? whole.replace(/^\.?\//, "") : `**/${whole}`;
}
