/** GM502: an auto-join selector that would also find another datacenter's machines. */
import { msg, t } from "../../base/message.ts";
import { expectedServers, hasAutoJoin, type Agent } from "../model/agent.ts";
import {
  isIncomparable,
  isKnownProvider,
  isScoped,
  missingSelectors,
  selectingValues,
  type AutoJoin,
} from "../model/autoJoin.ts";
import type { Fleet } from "../model/fleet.ts";
import type { Rule, RuleReport } from "../rule.ts";
import { wanSelectors } from "./auto-join-wan-selector-in-lan.ts";

export const autoJoinWithoutDatacenter: Rule = {
  code: "GM502",
  id: "auto-join-without-datacenter",
  summary: msg`A LAN auto-join selector doesn't name the datacenter`,
  severity: "information",
  scope: "fleet",
  *check(fleet) {
    const agents = fleet.index.filter(hasAutoJoin);
    const datacenters = datacentersBy(({ provider }) => provider, agents);
    const federationWide = wanSelectors(fleet);
    const sharedSelectors = lanSelectorsOfSeveral(agents);

    for (const agent of agents) {
      yield* zoneReports(agent, fleet);

      if (agent.product !== "consul" || agent.isDev || agent.cluster.kind !== "named") continue;
      const { name } = agent.cluster;
      for (const join of agent.joins) {
        if (join.list !== "lan" || join.target.kind !== "autoJoin") continue;
        const { autoJoin } = join.target;
        // Other rules report selectors that are shared.
        if (!isAmbiguous(autoJoin, name) || federationWide.has(autoJoin.selector)) continue;
        if (sharedSelectors.has(autoJoin.selector)) continue;

        const isShared = (datacenters.get(autoJoin.provider)?.size ?? 0) > 1;
        yield {
          at: join.at,
          severity: isShared ? "warning" : "information",
          message: t`Auto-join selector \`${autoJoin.selector}\` doesn't name datacenter "${name}". If a second cluster gets the same tag, this agent joins it too. Put the datacenter's name in the tag.`,
        };
      }
    }
  },
};

/** Reports a server whose datacenter is named after its zone, but whose auto-join finds servers in all zones. */
function* zoneReports(agent: Agent, fleet: Fleet): Iterable<RuleReport> {
  const { product, cluster, joins, isDev } = agent;
  const finder = joins.find(({ list, target }) => list === "lan" && target.kind === "autoJoin");
  if (product !== "consul" || isDev || cluster.kind !== "unknown" || finder === undefined) return;
  const { setting } = cluster;
  const variable = setting?.known === false ? /^\$\{?(\w+)\}?$/.exec(setting.text)?.[1] : undefined;
  if (setting === undefined || variable === undefined || expectedServers(agent) < 2) return;
  const isZone = new RegExp(
    `^[ \\t]*(?:export[ \\t]+)?${variable}=.*(?:instance/zone|availability-zone)\\b(?!.*sed)`,
    "m",
  );
  if (/zone/.test(finder.text) || !isZone.test(fleet.text(setting.at.path))) return;
  yield {
    at: setting.at,
    severity: "warning",
    message: t`Each zone becomes a datacenter of its own, but \`${finder.text}\` finds the servers of all zones, and they refuse each other. Give all of them one name, such as the region's.`,
  };
}

/** Selectors that two datacenters of one site use. */
function lanSelectorsOfSeveral(all: readonly Agent[]): ReadonlySet<string> {
  const sites = new Set(all.map(({ site }) => site));
  const shared = [...sites].flatMap((site) => {
    const agents = all.filter((agent) => agent.site === site);
    return [...datacentersBy(({ selector }) => selector, agents)].filter(([, names]) => names.size > 1);
  });
  return new Set(shared.map(([selector]) => selector));
}

function datacentersBy(
  keyOf: (autoJoin: AutoJoin) => string,
  agents: readonly Agent[],
): ReadonlyMap<string, ReadonlySet<string>> {
  const found = new Map<string, Set<string>>();
  for (const agent of agents) {
    const name = datacenterOf(agent);
    if (name === undefined) continue;
    for (const { list, target } of agent.joins) {
      if (list !== "lan" || target.kind !== "autoJoin") continue;
      const key = keyOf(target.autoJoin);
      found.set(key, (found.get(key) ?? new Set()).add(name));
    }
  }
  return found;
}

function datacenterOf({ product, isDev, cluster }: Agent): string | undefined {
  return product === "consul" && !isDev && cluster.kind !== "unknown" ? cluster.name : undefined;
}

/** Whether the selector has a filter, but none that is specific to this datacenter. */
function isAmbiguous(autoJoin: AutoJoin, datacenter: string): boolean {
  if (isIncomparable(autoJoin) || !isKnownProvider(autoJoin.provider, "consul")) return false;
  if (missingSelectors(autoJoin).length > 0 || isScoped(autoJoin)) return false;
  const tokens = datacenter.split(/[-_]/).filter((token) => token.length > 1);
  return !selectingValues(autoJoin).some(([, value]) => tokens.some((token) => occurs(token, value)));
}

/**
 * Whether the value contains the token. A two-letter token must begin a word: `us` is in `prod-us1`, but not
 * in `cluster`.
 */
function occurs(token: string, value: string): boolean {
  const text = value.toLowerCase();
  return token.length > 2
    ? text.includes(token)
    : text.split(/[^a-z0-9]+/).some((word) => word.startsWith(token));
}
