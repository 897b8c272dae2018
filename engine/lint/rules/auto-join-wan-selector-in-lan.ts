/** GM504: the selector that finds the servers of all datacenters, in a LAN list. */
import { msg, t } from "../../base/message.ts";
import { hasAutoJoin } from "../model/agent.ts";
import { isIncomparable } from "../model/autoJoin.ts";
import { memoize } from "../../base/collections.ts";
import { hasWanPool } from "../../base/products.ts";
import type { Fleet } from "../model/fleet.ts";
import type { Location } from "../model/source.ts";
import type { Rule } from "../rule.ts";

export const autoJoinWanSelectorInLan: Rule = {
  code: "GM504",
  id: "auto-join-wan-selector-in-lan",
  summary: msg`A LAN join list uses the WAN pool's selector`,
  severity: "error",
  scope: "fleet",
  *check(fleet) {
    const federationWide = wanSelectors(fleet);
    if (federationWide.size === 0) return;
    for (const { product, isDev, joins } of fleet.index.filter(hasAutoJoin)) {
      if (!hasWanPool(product) || isDev) continue;
      for (const join of joins) {
        if (join.list !== "lan" || join.target.kind !== "autoJoin") continue;
        const { selector, hasPlaceholder } = join.target.autoJoin;
        const wan = federationWide.get(selector);
        if (wan === undefined || hasPlaceholder) continue;
        yield {
          at: join.at,
          message: t`Selector \`${selector}\` is the WAN join selector in ${fleet.describe(wan)}. As a LAN selector it finds servers of other datacenters too. Use one that finds only this datacenter.`,
          related: [{ at: wan, message: t`the same selector, for the WAN pool` }],
        };
      }
    }
  },
};

/** Selectors of WAN lists, each with its first use; empty while the workspace knows one datacenter only. */
export const wanSelectors = memoize(({ index, lanes }: Fleet): ReadonlyMap<string, Location> => {
  const found = new Map<string, Location>();
  const datacenters = new Set(lanes.filter(({ product }) => hasWanPool(product)).map(({ name }) => name));
  for (const { product, isDev, joins } of index.filter(hasAutoJoin)) {
    if (!hasWanPool(product) || isDev) continue;
    for (const { list, target, at } of joins) {
      if (list !== "wan" || target.kind !== "autoJoin" || isIncomparable(target.autoJoin)) continue;
      if (!found.has(target.autoJoin.selector)) found.set(target.autoJoin.selector, at);
    }
  }
  return datacenters.size > 1 ? found : new Map();
});
