/** GM503: one LAN selector in two datacenters; each finds the other's machines. */
import { msg, t } from "../../base/message.ts";
import { hasRaft, hasWanPool, PRODUCTS } from "../../base/products.ts";
import { hasAutoJoin, type Agent } from "../model/agent.ts";
import { dependsOnHost, isIncomparable, selectingValues, type AutoJoin } from "../model/autoJoin.ts";
import type { Fleet } from "../model/fleet.ts";
import { haveDifferentKeys } from "../model/gossip.ts";
import type { Join } from "../model/join.ts";
import { areTwoEnvironments, environmentWord } from "../model/site.ts";
import type { Rule, RuleReport } from "../rule.ts";
import { wanSelectors } from "./auto-join-wan-selector-in-lan.ts";

export const autoJoinSelectorShared: Rule = {
  code: "GM503",
  id: "auto-join-selector-shared",
  summary: msg`Two datacenters use the same LAN auto-join selector`,
  severity: "error",
  scope: "fleet",
  *check(fleet) {
    const federationWide = wanSelectors(fleet);
    const uses = usesOf(fleet);
    const bySelector = firstOfEachCluster(uses);

    for (const use of uses) {
      // `auto-join-wan-selector-in-lan` reports these.
      if (hasWanPool(use.agent.product) && federationWide.has(use.autoJoin.selector)) continue;

      const rivals = [...(bySelector.get(use.autoJoin.selector)?.values() ?? [])];
      const other = rivals.find((candidate) => clash(use, candidate));
      if (other === undefined) {
        yield* acrossEnvironments(use, rivals, fleet);
        continue;
      }

      const noun = PRODUCTS[use.agent.product].clusterNoun;
      yield {
        at: use.join.at,
        severity: dependsOnHost(use.autoJoin) ? "warning" : "error",
        message: t`Auto-join selector \`${use.autoJoin.selector}\` is also used by ${noun} "${other.cluster}" (${fleet.describe(other.join.at)}), so agents of both can join each other. Give each ${noun} its own selector.`,
        related: [{ at: other.join.at, message: t`the same selector in ${noun} "${other.cluster}"` }],
      };
    }
  },
};

/** Keys that fix the cloud account, so that a selector finds the same machines wherever it is used. */
const ACCOUNT_KEYS = ["project_name", "project", "project_id", "subscription_id"];

/**
 * Reports a selector that two environments share. That is harmless in separate cloud accounts, so the report is a
 * warning only if the selector names the account, the region, or another environment.
 */
function* acrossEnvironments(use: Use, rivals: readonly Use[], fleet: Fleet): Iterable<RuleReport> {
  const { agent, join, autoJoin } = use;
  const isNamed = (site: string): boolean =>
    selectingValues(autoJoin).some(([, value]) => namesSite(value, site));
  if (isNamed(agent.site)) return;

  const others = rivals.filter(
    (rival) =>
      rival.agent.product === agent.product &&
      rival.join.list === join.list &&
      areTwoEnvironments(rival.agent.site, agent.site),
  );
  const owner = others.find((rival) => isNamed(rival.agent.site) && environmentIn(agent.site) !== undefined);
  const other = owner ?? (autoJoin.provider === "k8s" ? undefined : others[0]);
  if (other === undefined) return;

  const isOneRegion = autoJoin.values.has("region");
  const isOneAccount = ACCOUNT_KEYS.some((key) => autoJoin.values.has(key));
  yield {
    at: join.at,
    severity: owner !== undefined || isOneAccount || isOneRegion ? "warning" : "information",
    message: t`Auto-join selector \`${autoJoin.selector}\` is also used by ${other.agent.site} (${fleet.describe(other.join.at)}). In one cloud account, it finds the machines of both environments. Give ${agent.site} its own selector.`,
    related: [{ at: other.join.at, message: t`the same selector in ${other.agent.site}` }],
  };
}

/** Whether the value refers to the site's environment: `mesh-production` to `prod`, or `prod1` to `prod1-push`. */
function namesSite(value: string, site: string): boolean {
  return environmentIn(site) !== undefined && environmentIn(site) === environmentIn(value);
}

function environmentIn(name: string): string | undefined {
  return environmentWord(name) ?? /\b(?:prod|stag|test|dev)[a-z]*\d+\b/.exec(name)?.[0];
}

interface Use {
  readonly agent: Agent;
  readonly cluster: string;
  readonly join: Join;
  readonly autoJoin: AutoJoin;
}

function usesOf({ index }: Fleet): Use[] {
  return index.filter(hasAutoJoin).flatMap((agent) => {
    const { product, cluster, isDev, joins } = agent;
    if (!hasRaft(product) || isDev || cluster.kind === "unknown") return [];
    return joins.flatMap((join) => {
      const { list, target } = join;
      if (list === "wan" || target.kind !== "autoJoin" || isIncomparable(target.autoJoin)) return [];
      return [{ agent, cluster: cluster.name, join, autoJoin: target.autoJoin }];
    });
  });
}

/** Uses with equal cluster, environment and key have the same conflicts, so the first represents them all. */
function firstOfEachCluster(uses: readonly Use[]): ReadonlyMap<string, ReadonlyMap<string, Use>> {
  const bySelector = new Map<string, Map<string, Use>>();
  for (const use of uses) {
    const { product, site, key } = use.agent;
    const identity = key?.kind === "literal" ? key.identity : "";
    const cluster = [product, site, use.cluster, use.join.list, identity].join("\n");
    const firsts = bySelector.get(use.autoJoin.selector) ?? new Map<string, Use>();
    if (!firsts.has(cluster)) firsts.set(cluster, use);
    bySelector.set(use.autoJoin.selector, firsts);
  }
  return bySelector;
}

function clash(one: Use, other: Use): boolean {
  if (one.agent.product !== other.agent.product || one.join.list !== other.join.list) return false;
  if (one.cluster === other.cluster || one.autoJoin.selector !== other.autoJoin.selector) return false;
  if (isServerListOfNomad(one))
    return one.agent.site !== other.agent.site || haveDifferentKeys(one.agent, other.agent);
  return one.agent.site === other.agent.site;
}

/** Servers of several regions share one pool on purpose. */
function isServerListOfNomad({ agent, join }: Use): boolean {
  return PRODUCTS[agent.product].onlyServersGossip && join.list === "lan";
}
