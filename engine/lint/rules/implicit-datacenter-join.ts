/** GM103: an agent that joins others with the default datacenter or region name. */
import { msg, t } from "../../base/message.ts";
import { PRODUCTS } from "../../base/products.ts";
import type { Fix } from "../finding.ts";
import { addBefore } from "../fixes/edits.ts";
import { hasNeighbors, misnamedIn } from "../joins/classify.ts";
import { clusterOf, gossips, keyLocation, type Agent } from "../model/agent.ts";
import type { Fleet } from "../model/fleet.ts";
import { isLoopbackHost, isShortName } from "../model/host.ts";
import type { Join } from "../model/join.ts";
import type { SettingLocation } from "../model/source.ts";
import type { Rule } from "../rule.ts";

export const implicitDatacenterJoin: Rule = {
  code: "GM103",
  id: "implicit-datacenter-join",
  summary: msg`An agent that joins others sets no datacenter`,
  severity: "warning",
  scope: "fleet",
  *check(fleet) {
    for (const agent of fleet.index.filter(usesDefaultName)) {
      const joins = agent.joins.filter(({ list }) => list === "lan").filter(reachesOthers);
      const [first] = joins;
      if (first === undefined || misnamedIn(fleet).has(agent)) continue;

      const key = PRODUCTS[agent.product].clusterNoun;
      yield {
        at: keyLocation(first),
        severity: hasNeighbors(agent, fleet) && !staysInside(joins, agent) ? "warning" : "information",
        message: t`No \`${key}\` is set, so this agent is in "${clusterOf(agent) ?? ""}", the default. ${agent.product === "nomad" ? t`If it reaches servers of another cluster that also uses the default, both become one cluster within seconds.` : t`If it reaches another cluster that also uses the default, the two merge.`}`,
        fix: fixOf(first, key, agent, fleet),
      };
    }
  },
};

function usesDefaultName(agent: Agent): boolean {
  return agent.isClosed && !agent.isDev && agent.cluster.kind === "implicit" && gossips(agent);
}

function reachesOthers({ target }: Join): boolean {
  // A variable or a selector always refers to other agents.
  if (target.kind === "unknown" || target.kind === "autoJoin") return true;
  return target.kind === "host" && !isLoopbackHost(target.host);
}

/** Short names inside a Compose project or a namespace never lead to another cluster. */
function staysInside(joins: readonly Join[], { nameScope }: Agent): boolean {
  return (
    nameScope !== "" &&
    joins.every(({ target }) => target.kind === "host" && target.isName && isShortName(target.host))
  );
}

function fixOf(join: Join, key: string, agent: Agent, fleet: Fleet): Fix {
  const location = join.source === "setting" ? firstBeside(join, agent) : join;
  // A placeholder that the agent rejects until it is filled in. A shell would treat `<` as a redirection.
  const name = location.written.startsWith("-") ? "@name@" : "<name>";
  const edit = addBefore(location, key, name, fleet);
  return { title: t`Name the ${key}`, edits: [edit], isSafe: false };
}

/** The first top-level setting of the same config, next to which the name is inserted. */
function firstBeside(join: Join, { settings }: Agent): SettingLocation {
  const beside = [...settings.keys()]
    .filter((key) => !key.includes("."))
    .flatMap((key) => settings.history(key))
    .filter(({ from, entry }) => from === "file" && entry.path === join.entry.path)
    .sort((one, other) => one.entry.span.start - other.entry.span.start);
  return beside[0] ?? join;
}
