/** Finds the joins that the linter can't follow, and that have another cluster to lead into. Only those fail a run. */
import { findingAt, JOIN_NOT_CHECKED } from "./config/ruleNames.ts";
import { gapsOf, type LintCoverage } from "./coverage.ts";
import { byPosition, type LintFinding } from "./finding.ts";
import { clusterOf, type Agent } from "./model/agent.ts";
import type { Fleet } from "./model/fleet.ts";
import { exampleOfSite, lacksEnvironment } from "./model/site.ts";
import type { SourceOf } from "./model/source.ts";

/** Whether these agents, which are of one product and deployed together, are more than one cluster. */
type AreSeveral = (agents: readonly Agent[], fleet: Fleet) => boolean;

/** One finding for each line, however many addresses it has. */
export function uncheckedJoins(coverage: LintCoverage, fleet: Fleet, sourceOf: SourceOf): LintFinding[] {
  const mayLeadElsewhere = {
    computed: isAmong(areSeveralClusters, coverage, fleet),
    // The rules have compared a fixed address with the other clusters'. Only another environment can get the same file.
    fixed: isAmong(areSeveralEnvironments, coverage, fleet),
  };
  const findings = gapsOf(coverage).flatMap(({ at, what, join }) => {
    const source = sourceOf(at.path);
    if (join === undefined || source === undefined || !mayLeadElsewhere[join](at.path)) return [];
    return findingAt(source, JOIN_NOT_CHECKED, at.span, what);
  });

  const byLine = Map.groupBy(findings.sort(byPosition), ({ path, line }) => `${path}:${line}`);
  return [...byLine.values()].flatMap((ofLine) => ofLine.slice(0, 1));
}

/** Tells whether a file's agents are among several. A file of no known agent may be any cluster's. */
function isAmong(areSeveral: AreSeveral, coverage: LintCoverage, fleet: Fleet): (path: string) => boolean {
  if (coverage.terraformEnvironments.length > 1) return () => true;

  const deployed = fleet.agents.filter(({ isDev }) => !isDev);
  const alike = Map.groupBy(deployed, ({ product, site }) => `${product} ${exampleOfSite(site)}`);
  const amongSeveral = [...alike.values()].filter((agents) => areSeveral(agents, fleet)).flat();

  const paths = new Set(amongSeveral.flatMap(({ files }) => files));
  const allPaths = new Set(fleet.agents.flatMap(({ files }) => files));
  return (path) => (allPaths.has(path) ? paths.has(path) : paths.size > 0);
}

function areSeveralEnvironments(agents: readonly Agent[]): boolean {
  return differ(agents.map(({ site }) => site).filter((site) => !lacksEnvironment(site)));
}

/**
 * Agents that no known join connects may still be one cluster, since their joins are what we can't follow. So it takes two
 * environments, two names, or two sets of servers that each work alone.
 */
function areSeveralClusters(agents: readonly Agent[], { clusters }: Fleet): boolean {
  return (
    areSeveralEnvironments(agents) ||
    differ(agents.flatMap((agent) => clusterOf(agent) ?? [])) ||
    differ(agents.map(({ system }) => system)) ||
    differ(agents.filter((agent) => clusters.standsAlone(agent)).map((agent) => clusters.of(agent)))
  );
}

function differ(values: readonly unknown[]): boolean {
  return new Set(values).size > 1;
}
