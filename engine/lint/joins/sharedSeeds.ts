/** Works out whose a seed is, if several clusters join it and no file describes an agent there. */
import { subnetOf } from "../../base/address.ts";
import { memoize, memoizeByText } from "../../base/collections.ts";
import { clusterOf, type Agent } from "../model/agent.ts";
import { seedKey } from "../model/contacts.ts";
import type { Fleet } from "../model/fleet.ts";
import type { Join } from "../model/join.ts";
import { areTwoEnvironments, environmentWord, isMainSite } from "../model/site.ts";

interface Use {
  readonly agent: Agent;
  readonly join: Join;
}

/** The other clusters that have at least as good a claim to the seed, the best first. */
export function rivalsForSeed(join: Join, agent: Agent, fleet: Fleet): Use[] {
  const { clusters, contacts } = fleet;
  const isOwn = (use: Use): boolean => clusters.of(use.agent) === clusters.of(agent);
  const uses = usesIn(fleet)(seedKey(join, agent) ?? "");
  const own = uses.find(isOwn);

  return uses.filter((use) => {
    if (isOwn(use) || !contacts.meansOneMachine(join, use.agent, agent)) return false;
    // Only a WAN join has no use of its own, because it makes no claim.
    if (own === undefined) return use === uses[0];

    const isEarlier = uses.indexOf(use) < uses.indexOf(own);
    if (areTwoEnvironments(agent.site, use.agent.site) || clusterOf(agent) === clusterOf(use.agent))
      return isEarlier;
    // Between two datacenters of one environment, a tie leaves both in doubt.
    return use.agent.site === agent.site && use.join.list === join.list && claimOf(use) >= claimOf(own);
  });
}

/** One use for each cluster and kind of list, the best claim first. Memoized, because thousands of agents may share a seed. */
const usesIn = memoize(({ clusters, contacts }: Fleet) =>
  memoizeByText(Infinity, (seed): Use[] => {
    const all = contacts
      .usersOf(seed)
      .flatMap((agent) =>
        contacts
          .of(agent)
          .flatMap((contact) => (contact.seed === seed && !agent.isDev ? { agent, join: contact.join } : [])),
      );
    return [...Map.groupBy(all, ({ agent }) => clusters.of(agent)).values()]
      .flatMap((uses) => ["lan", "rpc"].flatMap((list) => uses.find(({ join }) => join.list === list) ?? []))
      .sort((one, other) => claimOf(other) - claimOf(one));
  }),
);

/** Scores a claim by the seed's name, then by the list's other seeds. Ties go to production, then to the main cluster. */
function claimOf({ agent, join }: Use): number {
  const host = hostOf(join);
  const own = environmentWord(agent.site);
  const others = hostsOf(agent, join).filter((each) => each !== host);
  const isStranger = others.length > 0 && !others.some((each) => networkOf(each) === networkOf(host));
  return (
    (own !== undefined && environmentWord(host) === own ? 4 : 0) +
    (isStranger ? 0 : 2) +
    (own === "prod" ? 1 : 0) +
    (isMainSite(agent.site) ? 0.5 : 0)
  );
}

function hostOf({ target }: Join): string {
  return target.kind === "host" ? target.host : "";
}

function hostsOf({ joins }: Agent, like: Join): string[] {
  return joins.filter(({ list, target }) => list === like.list && target.kind === "host").map(hostOf);
}

/** An address's subnet, or a name's domain. */
function networkOf(host: string): string {
  return /[a-z].*\./i.test(host) ? host.slice(host.indexOf(".")) : subnetOf(host);
}
