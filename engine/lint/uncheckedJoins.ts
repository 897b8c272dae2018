/** Finds the joins that the linter can't follow, and that have another cluster to lead into. Only those fail a run. */
import { groupBy } from "../base/collections.ts";
import { findingAt, JOIN_NOT_CHECKED } from "./config/ruleNames.ts";
import { gapsOf, type LintCoverage } from "./coverage.ts";
import { byPosition, type LintFinding } from "./finding.ts";
import { clusterOf, type Agent } from "./model/agent.ts";
import type { Fleet } from "./model/fleet.ts";
import { exampleOfSite, lacksEnvironment } from "./model/site.ts";
import type { SourceOf } from "./model/source.ts";

/** One finding for each line, however many addresses it has. */
export function uncheckedJoins(coverage: LintCoverage, fleet: Fleet, sourceOf: SourceOf): LintFinding[] {
  const mayLeadElsewhere = hasOtherCluster(coverage, fleet);
  const findings = gapsOf(coverage).flatMap(({ at, what, join }) => {
    const source = sourceOf(at.path);
    if (join === undefined || source === undefined || !mayLeadElsewhere(at.path)) return [];
    return findingAt(source, JOIN_NOT_CHECKED, at.span, what);
  });

  const byLine = groupBy(findings.sort(byPosition), ({ path, line }) => `${path}:${line}`);
  return [...byLine.values()].flatMap((ofLine) => ofLine.slice(0, 1));
}

/** Tells whether a file's agents have a second cluster beside them. A file of no known agent may be any cluster's. */
function hasOtherCluster({ terraformEnvironments }: LintCoverage, fleet: Fleet): (path: string) => boolean {
  if (terraformEnvironments.length > 1) return () => true;

  const deployed = fleet.agents.filter(({ isDev }) => !isDev);
  const alike = groupBy(deployed, ({ product, site }) => `${product} ${exampleOfSite(site)}`);
  const amongSeveral = [...alike.values()].filter((agents) => areSeveralClusters(agents, fleet)).flat();

  const paths = new Set(amongSeveral.flatMap(({ files }) => files));
  const allPaths = new Set(fleet.agents.flatMap(({ files }) => files));
  return (path) => (allPaths.has(path) ? paths.has(path) : paths.size > 0);
}

/**
 * Agents that no known join connects may still be one cluster, since their joins are what we can't follow. So it takes two
 * environments, two names, or two sets of servers that each work alone.
 */
function areSeveralClusters(agents: readonly Agent[], { clusters }: Fleet): boolean {
  const areSeveral = (values: readonly unknown[]): boolean => new Set(values).size > 1;
  return (
    areSeveral(agents.map(({ site }) => site).filter((site) => !lacksEnvironment(site))) ||
    areSeveral(agents.flatMap((agent) => clusterOf(agent) ?? [])) ||
    areSeveral(agents.map(({ system }) => system)) ||
    areSeveral(agents.filter((agent) => clusters.standsAlone(agent)).map((agent) => clusters.of(agent)))
  );
}
