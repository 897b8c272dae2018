/** Finds addresses that are in the join lists of two environments, and works out which environment copied them. */
import { subnetOf } from "../../base/address.ts";
import type { Agent } from "./agent.ts";
import type { Crossing } from "./clusters.ts";
import { areOfSeveralSites, seedKeys } from "./contacts.ts";
import type { Fleet } from "./fleet.ts";
import type { Join } from "./join.ts";
import { areTwoEnvironments, environmentWord, isMainSite } from "./site.ts";

interface Use {
  readonly agent: Agent;
  readonly join: Join;
  readonly host: string;
}

/** The joins to a seed that belongs to another environment. Covers only seeds at which no file describes an agent. */
export function copiedSeeds(fleet: Fleet): Crossing[] {
  const bySeed = new Map<string, Map<string, Use>>();
  for (const agent of fleet.index.sharing(seedKeys, areOfSeveralSites))
    for (const { join, owners, seed } of fleet.contacts.of(agent)) {
      if (seed === undefined || owners.length > 0 || join.target.kind !== "host") continue;
      const bySite = bySeed.get(seed) ?? new Map<string, Use>();
      if (!bySite.has(agent.site)) bySite.set(agent.site, { agent, join, host: join.target.host });
      bySeed.set(seed, bySite);
    }

  return [...bySeed.values()].flatMap((bySite) => {
    const uses = [...bySite.values()].sort((one, other) => claimOf(other) - claimOf(one));
    return uses.flatMap(({ agent, join }, index) => {
      const isOwner = ({ agent: other }: Use): boolean =>
        areTwoEnvironments(agent.site, other.site) &&
        fleet.clusters.of(agent) !== fleet.clusters.of(other) &&
        fleet.contacts.meansOneMachine(join, other, agent);
      const other = uses.slice(0, index).find(isOwner)?.agent;
      return other === undefined ? [] : [{ agent, join, other, isDescribed: false }];
    });
  });
}

/** Scores the environment's claim to the seed: by name, then by its other seeds. Ties go to prod, then to main. */
function claimOf({ agent, join, host }: Use): number {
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

/** Whether anything besides the shared address suggests a copy. Separate networks may have identical join lists. */
export function isLikelyCopy({ agent, join, other }: Crossing): boolean {
  const named = join.target.kind === "host" ? environmentWord(join.target.host) : undefined;
  if (named !== undefined && named === environmentWord(other.site)) return true;
  const theirHosts = hostsOf(other, join);
  return hostsOf(agent, join).some((host) => !theirHosts.includes(host));
}

function hostsOf({ joins }: Agent, like: Join): string[] {
  return joins.flatMap(({ list, target }) =>
    list === like.list && target.kind === "host" ? target.host : [],
  );
}

/** An address's subnet, or a name's domain. */
function networkOf(host: string): string {
  return /[a-z].*\./i.test(host) ? host.slice(host.indexOf(".")) : subnetOf(host);
}
