/**
 * Summarizes the fleet for an editor: lanes, findings that could merge two lanes, and the positions of code
 * lenses.
 */
import { hideSecrets } from "../../base/hideSecrets.ts";
import { t } from "../../base/message.ts";
import { isErrorOrWarning, type LintFinding } from "../finding.ts";
import type { Agent } from "../model/agent.ts";
import { addTo, flattened } from "../../base/collections.ts";
import type { Fleet } from "../model/fleet.ts";
import type { ConfigLane } from "../model/lane.ts";
import type { SourceOf, Location } from "../model/source.ts";
import type { UncheckedFile } from "../report/verdict.ts";
import { uncheckedFiles } from "../startAndJoin.ts";
import type { FindingLocation, FleetSummary, LaneConflict, LaneLens, LaneSummary } from "./lintProtocol.ts";

/** Plain data about the fleet and its findings. */
export function fleetSummary(
  fleet: Fleet,
  findings: readonly LintFinding[],
  sourceOf: SourceOf,
  live: FleetSummary["live"] = [],
  knownCount = 0,
  gaps: readonly UncheckedFile[] = [],
): FleetSummary {
  const { index } = fleet;
  const lanesOf = (path: string): ConfigLane[] =>
    index.sorted(
      [...new Set(index.withKey(filesOf, path).flatMap((agent) => fleet.laneOf(agent) ?? []))],
      ({ agents }) => agents[0],
    );
  const conflicts = conflictsByLane(findings, lanesOf);

  const unnamed = new Set(index.filter(isUnnamed).flatMap(filesOf));
  const unnamedFiles = [...unnamed].filter((file) => lanesOf(file).length === 0).sort();
  const shown = fleet.lanes.map((lane) => ({ lane, ...shownOf(lane, sourceOf) }));

  const { start, join } = uncheckedFiles(fleet, gaps);

  return {
    lanes: shown.map(({ lane, summary }) => ({
      ...summary,
      conflicts: worstFirst(conflicts.get(lane) ?? []),
    })),
    lenses: flattened(shown, ({ lenses }) => lenses),
    fileCount: index.count(filesOf),
    knownCount,
    gapCount: gaps.length,
    uncheckedFiles: [...start, ...join],
    unnamedFiles,
    live,
  };
}

function filesOf({ files }: Agent): readonly string[] {
  return files;
}

function isUnnamed({ isDev, cluster }: Agent): boolean {
  return isDev || cluster.kind === "unknown";
}

interface Shown {
  readonly summary: Omit<LaneSummary, "conflicts">;
  readonly lenses: readonly LaneLens[];
}

/** Cached per lane object: an edit of a lane's files creates a new object. */
const SHOWN = new WeakMap<ConfigLane, Shown>();

function shownOf(lane: ConfigLane, sourceOf: SourceOf): Shown {
  const shown = SHOWN.get(lane) ?? { summary: laneSummary(lane, sourceOf), lenses: lensesOf(lane, sourceOf) };
  SHOWN.set(lane, shown);
  return shown;
}

function worstFirst(conflicts: readonly LaneConflict[]): LaneConflict[] {
  return conflicts.toSorted((a, b) => Number(b.severity === "error") - Number(a.severity === "error"));
}

function laneSummary(lane: ConfigLane, sourceOf: SourceOf): Shown["summary"] {
  const seeds = new Map<string, FindingLocation>();
  for (const { text, at } of lane.seeds) {
    const location = seeds.has(text) ? undefined : sourceOf(at.path)?.locate(at.span);
    if (location !== undefined) seeds.set(text, location);
  }
  return {
    id: lane.id,
    name: lane.name,
    product: lane.product,
    site: lane.site,
    files: [...new Set(flattened(lane.agents, filesOf))].sort(),
    seeds: [...seeds].map(([text, location]) => ({ text: hideSecrets(text), ...location })),
  };
}

/** A finding with a related location in another lane is a conflict between the two lanes. */
function conflictsByLane(
  findings: readonly LintFinding[],
  lanesOf: (path: string) => readonly ConfigLane[],
): ReadonlyMap<ConfigLane, readonly LaneConflict[]> {
  const found = new Map<ConfigLane, LaneConflict[]>();

  for (const finding of findings) {
    if (!isErrorOrWarning(finding)) continue;
    const { rule, message, severity, related } = finding;
    for (const lane of lanesOf(finding.path)) {
      const there = related.find(({ path }) => foreignLane(lane, lanesOf(path)) !== undefined);
      const other = there === undefined ? undefined : foreignLane(lane, lanesOf(there.path));
      if (there === undefined || other === undefined) continue;

      const conflict = {
        otherId: other.id,
        otherName: nameBeside(other, lane),
        rule,
        message,
        severity,
        here: locationOf(finding),
        there: locationOf(there),
      };
      addTo(found, lane, conflict);
    }
  }

  return found;
}

/** The lane's name, qualified by its environment if `other` has the same name. */
function nameBeside({ name, site }: ConfigLane, other: ConfigLane): string {
  if (name !== other.name) return name;
  return site === "" || site === other.site ? t`another ${name}` : t`${name} of ${site}`;
}

/** The first of the lanes, unless `lane` is among them. */
function foreignLane(lane: ConfigLane, lanes: readonly ConfigLane[]): ConfigLane | undefined {
  return lanes.includes(lane) ? undefined : lanes[0];
}

/** One code lens for each file, at its cluster's name, or else at its first seed. */
function lensesOf({ id, agents }: ConfigLane, sourceOf: SourceOf): LaneLens[] {
  const lenses = new Map<string, LaneLens>();
  const add = ({ path, span }: Location): void => {
    const location = lenses.has(path) ? undefined : sourceOf(path)?.locate(span);
    if (location !== undefined) lenses.set(path, Object.assign(location, { laneId: id }));
  };
  for (const { cluster, joins } of agents) {
    if (cluster.kind === "named") add(cluster.setting.entry);
    for (const { entry } of joins) add(entry);
  }
  return [...lenses.values()];
}

function locationOf({ path, span, line, column, endLine, endColumn }: FindingLocation): FindingLocation {
  return { path, span, line, column, endLine, endColumn };
}
