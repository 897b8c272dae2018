/** GM1004: a join list that names another system's members. */
import { msg, t } from "../../base/message.ts";
import { capital } from "../../view/formatting.ts";
import { RING_SYSTEMS } from "../../view/ring.ts";
import type { Agent } from "../model/agent.ts";
import type { Fleet } from "../model/fleet.ts";
import { isLoopbackHost, isShortName } from "../model/host.ts";
import { portOf, type Join } from "../model/join.ts";
import {
  areTwoSystems,
  joinMemberHost,
  memberlistAgents,
  otherTeamAt,
  systemInName,
  systemName,
} from "../model/memberlistSystem.ts";
import { foreignNamespaceOf, staysInEnvironment } from "../model/namespaces.ts";
import type { Fix } from "../finding.ts";
import { setValue } from "../fixes/edits.ts";
import { wrongJoinFixes } from "../fixes/wrongJoin.ts";
import type { Rule, RuleReport } from "../rule.ts";

export const memberlistJoinOtherSystem: Rule = {
  code: "GM1004",
  id: "memberlist-join-other-system",
  summary: msg`A memberlist join list has an address of another system`,
  severity: "error",
  scope: "fleet",
  *check(fleet) {
    const agents = memberlistAgents(fleet);
    for (const agent of agents) {
      for (const join of agent.joins) {
        const host = join.target.kind === "unknown" ? undefined : joinMemberHost(join.text);
        for (const report of host === undefined ? [] : reportsOf(agent, join, host, agents, fleet)) {
          const others = agents.filter((other) => other !== agent && areTwoSystems(agent, other));
          const { choices = [], ...removal } = wrongJoinFixes(join, others, fleet);
          yield {
            ...report,
            ...removal,
            choices: removal.fix ? [...ownService(agent, join, fleet), ...choices] : [],
          };
        }
      }
    }
  },
};

/** A fix that removes the namespace from the address. A bare service name resolves in the pod's own namespace. */
function ownService(agent: Agent, join: Join, fleet: Fleet): Fix[] {
  if (foreignNamespaceOf(join, agent, fleet) === undefined) return [];
  const own = join.text.replace(/\.[\w-]+\.svc[\w.-]*/, "");
  const edits = [setValue(join, own, fleet)];
  return own === join.text
    ? []
    : [{ title: t`Use the service in this namespace`, edits, isSafe: false, reveals: "any" }];
}

function* reportsOf(
  agent: Agent,
  join: Join,
  host: string,
  agents: readonly Agent[],
  fleet: Fleet,
): Iterable<RuleReport> {
  const foreign = foreignNamespaceOf(join, agent, fleet);
  if (foreign !== undefined) {
    const { namespace, other } = foreign;
    yield {
      at: join.at,
      // If no file names the agent's namespace, it may have the same name in another Kubernetes cluster.
      severity: agent.namespace === undefined ? "warning" : "error",
      message: t`\`${join.text}\` is a service in namespace "${namespace}", which belongs to another environment. This join can merge the two pools. Use the service in the namespace of ${systemName(agent)}.`,
      related: other === undefined ? [] : [{ at: other.home, message: systemName(other) }],
    };
    return;
  }

  const named = systemInName(host);
  // A host named after this agent's system belongs here; if another system names it too, that list is wrong.
  if (named === agent.system) return;
  if (named !== undefined && RING_SYSTEMS.includes(agent.system)) {
    yield {
      at: join.at,
      message: t`\`${join.text}\` seems to belong to ${capital(named)}, but this is the join list of ${systemName(agent)}. Use an address of ${systemName(agent)}.`,
    };
    return;
  }

  const otherTeam = otherTeamAt(host, agent, agents);
  if (otherTeam !== undefined) {
    yield {
      at: join.at,
      message: t`\`${join.text}\` seems to belong to another ${capital(agent.system)} cluster (${fleet.describe(otherTeam.home)}). This join merges the two. Use an address of this cluster.`,
      related: [{ at: otherTeam.home, message: t`the other cluster` }],
    };
    return;
  }

  // A member of the agent's own system is in the right list, even if another system names it too.
  if (fleet.ownersOf(join, agent).some((owner) => !areTwoSystems(agent, owner))) return;
  const twin =
    isShortName(host) || isLoopbackHost(host)
      ? undefined
      : sharedSeed(agent, host, portOf(join) ?? agent.ports.lan, agents);
  if (twin === undefined) return;
  // Either each Kubernetes cluster resolves the name to its own pods, or the mistake is in the other join list.
  if (twin.agent.system === agent.system && staysInEnvironment(join, agent)) return;

  yield {
    at: join.at,
    message: t`\`${join.text}\` is also in the join list of ${systemName(twin.agent)} (${fleet.describe(twin.join.at)}). This merges the two pools. Remove it from the list where it doesn't belong.`,
    related: [{ at: twin.join.at, message: t`the join list of ${systemName(twin.agent)}` }],
  };
}

function sharedSeed(
  agent: Agent,
  host: string,
  port: number | undefined,
  agents: readonly Agent[],
): { agent: Agent; join: Join } | undefined {
  for (const other of agents) {
    if (!areTwoSystems(agent, other)) continue;
    const join = other.joins.find(
      (each) =>
        each.target.kind !== "unknown" &&
        joinMemberHost(each.text) === host &&
        (portOf(each) ?? other.ports.lan) === port,
    );
    if (join !== undefined) return { agent: other, join };
  }
  return undefined;
}
