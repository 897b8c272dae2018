/** What becomes of all findings, in an editor and on the command line alike. */
import picomatch from "picomatch";
import { hideSecrets, secretHider, secretsIn } from "../../base/hideSecrets.ts";
import { t } from "../../base/message.ts";
import { byPlace, type LintFinding, type PlacedFix, type Severity } from "../finding.ts";
import type { AgentCluster } from "../model/clusters.ts";
import { addTo, memoize, memoizeByText } from "../../base/collections.ts";
import type { Fleet } from "../model/fleet.ts";
import type { Source, SourceOf } from "../model/source.ts";
import type { FleetSession, LintedFile } from "../session.ts";
import { applyBaseline, fingerprints, type Baselined, type BaselineEntry } from "./baseline.ts";
import type { LintConfig, RuleSetting } from "./config.ts";
import type { RuleNames } from "./ruleNames.ts";
import { hasDirective, suppress } from "./suppress.ts";

export interface Judgement extends Baselined {
  /** What `lanekeeper.yaml` and comments leave, by path, then place; the baseline may know some of them. */
  readonly all: readonly LintFinding[];
  readonly fingerprints: ReadonlyMap<LintFinding, string>;
  /** How many findings `lanekeeper.yaml` and comments took away. */
  readonly excused: number;
}

/** Judges the findings of the rules together with those of live pools: severities and comments first, then the baseline. */
export function judge(
  session: FleetSession,
  live: readonly LintFinding[],
  { refine, baseline }: { readonly refine: Refine; readonly baseline: readonly BaselineEntry[] },
): Judgement {
  const textOf = (path: string): string => session.sourceOf(path)?.saved ?? "";
  const all = refined(session, live, refine).map((finding) => withoutSecrets(finding, session.sourceOf));
  const prints = fingerprints(all, textOf);
  const left = new Set(all.map(identityOf));
  const excused = session.findings().filter((finding) => !left.has(identityOf(finding))).length;
  return { all, fingerprints: prints, excused, ...applyBaseline(all, prints, baseline) };
}

function identityOf({ path, span, rule }: LintFinding): string {
  return `${path}\n${span.start}\n${rule}`;
}

/** The findings of the rules and of live pools that `lanekeeper.yaml` and comments leave. */
export function refined(
  session: FleetSession,
  live: readonly LintFinding[],
  refine: Refine,
): readonly LintFinding[] {
  const found = new Map<string, LintFinding[]>();
  for (const finding of [...session.findings(), ...live]) addTo(found, finding.path, finding);
  const files = session.files().filter((file) => found.has(file.path) || hasDirective(file));
  return files.flatMap((file) => refine(file, found.get(file.path) ?? []));
}

/** After an edit, most files and most sentences are the same as before. */
const secretsOf = memoize(({ saved }: Source) => secretsIn(saved));
const hiddenOnce = memoizeByText(20_000, hideSecrets);

/** The sentences quote the files, and go to terminals, build logs and services that keep them. Edits stay as they are. */
function withoutSecrets(finding: LintFinding, sourceOf: SourceOf): LintFinding {
  const places = [finding, ...finding.related];
  const sources = new Set(places.flatMap(({ path }) => sourceOf(path) ?? []));
  const hide = secretHider([...sources].flatMap(secretsOf), hiddenOnce);
  const titled = (fix: PlacedFix): PlacedFix => ({ ...fix, title: hide(fix.title) });
  return {
    ...finding,
    message: hide(finding.message),
    related: finding.related.map((place) => ({ ...place, message: hide(place.message) })),
    ...(finding.fix === undefined ? {} : { fix: titled(finding.fix) }),
    ...(finding.choices === undefined ? {} : { choices: finding.choices.map(titled) }),
  };
}

/** Takes all findings of a file, even if there are none: then a comment that disables a rule is unused. */
export type Refine = (file: LintedFile, findings: readonly LintFinding[]) => readonly LintFinding[];

/**
 * Make one for all files, since it compiles the globs. `globPath` turns a finding's path into one relative to the
 * folder of `lanekeeper.yaml`.
 */
export function refiner(
  config: LintConfig,
  names: RuleNames,
  globPath: (path: string) => string = (path) => path,
): Refine {
  const level = levels(config, globPath);
  return (file, findings) => {
    const left = suppress(file, leveled(findings, level), config.comments, names);
    // Once more, for the findings that `suppress` adds; the others keep their severity.
    return leveled(left, level).sort(byPlace);
  };
}

function leveled(findings: readonly LintFinding[], level: Levels): LintFinding[] {
  return findings.flatMap((finding) => {
    const severity = level(finding);
    if (severity === undefined) return [];
    return [severity === finding.severity ? finding : { ...finding, severity }];
  });
}

/** The severity of a finding; undefined if its rule is off. */
export type Levels = (finding: LintFinding) => Severity | undefined;

/** Compiles a configuration's globs once. Globs see paths relative to the folder of `lanekeeper.yaml`. */
export function levels(config: LintConfig, globPath: (path: string) => string): Levels {
  const overrides = config.overrides.map(({ files, rules }) => ({ matches: globs(files), rules }));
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
export function ignores(config: LintConfig): (path: string) => boolean {
  return globs(config.ignore);
}

/** `strict` turns information into warnings. A hint stays one: it only says that a file and a live pool agree. */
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
 * Findings that say the same of the same line in several files of one cluster become one, which names all places; each with the finding that
 * it was made from. Call it last: comments and the baseline excuse each file for itself.
 */
export function oncePerCause(
  findings: readonly LintFinding[],
  fleet: Fleet,
): ReadonlyMap<LintFinding, LintFinding> {
  const clusterOf = clustersByPath(fleet);
  const counts = new Map<string, number>();
  const groups = new Map<string, [LintFinding, ...LintFinding[]]>();
  for (const finding of findings) {
    const { rule, severity, message, path, line } = finding;
    const text = fleet.text(path).split("\n", line)[line - 1] ?? "";
    const what = [rule, severity, message, text.trim()].join("\n");
    // Two equal findings in one file are two mistakes.
    const count = (counts.get(`${path}\n${what}`) ?? 0) + 1;
    counts.set(`${path}\n${what}`, count);
    const key = [what, clusterOf.get(path) ?? path, count].join("\n");
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [finding]);
    else group.push(finding);
  }
  return new Map(
    [...groups.values()].map(([first, ...others]) => {
      const related = others.map((other) => ({ ...other, message: t`the same here` }));
      return [others.length === 0 ? first : { ...first, related: [...first.related, ...related] }, first];
    }),
  );
}

/** Equal for files whose agents are in the same clusters. */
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
 * Whether any of the patterns covers a path. A pattern without a slash means a file of that name anywhere, one with a
 * slash starts at the folder of `lanekeeper.yaml`, one that ends in a slash means all below, as in .gitignore.
 */
export function globs(patterns: readonly string[]): (path: string) => boolean {
  if (patterns.length === 0) return () => false;
  return picomatch(patterns.map(rooted), { dot: true });
}

function rooted(pattern: string): string {
  const whole = pattern.endsWith("/") ? `${pattern}**` : pattern;
  return pattern.includes("/") ? whole.replace(/^\.?\//, "") : `**/${whole}`;
}
