/** GM1004: a join list that names another system's members. */
import { msg, t } from "../../base/message.ts";
import { capital } from "../../view/text/formatting.ts";
import { crossingsFor } from "../joins/classify.ts";
import { foreignNameOf, ringHostOf } from "../joins/rings.ts";
import type { Agent } from "../model/agent.ts";
import type { Fleet } from "../model/fleet.ts";
import { isLoopbackHost, isShortName } from "../model/host.ts";
import { portOf, type Join } from "../model/join.ts";
import { areTwoSystems, memberlistAgents, systemInName, systemName } from "../model/memberlistSystem.ts";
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
    const ofEnvironments = new Set(crossingsFor("lan-join-other-environment", fleet).map(({ join }) => join));

    for (const agent of agents) {
      for (const join of agent.joins) {
        const report = nameReport(agent, join, fleet) ?? seedReport(agent, join, fleet, ofEnvironments);
        if (report === undefined) continue;

        const others = agents.filter((other) => other !== agent && areTwoSystems(agent, other));
        const { choices = [], ...removal } = wrongJoinFixes(join, others, fleet);
        yield {
          ...report,
          ...removal,
          choices: removal.fix ? [...ownService(agent, join, fleet), ...choices] : [],
        };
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

function nameReport(agent: Agent, join: Join, fleet: Fleet): RuleReport | undefined {
  const foreign = foreignNameOf(join, agent, fleet);
  if (foreign === undefined) return undefined;

  switch (foreign.of) {
    case "namespace": {
      const { namespace, other } = foreign;
      return {
        at: join.at,
        // If no file names the agent's namespace, it may have the same name in another Kubernetes cluster.
        severity: agent.namespace === undefined ? "warning" : "error",
        message: t`\`${join.text}\` is a service in namespace "${namespace}", which belongs to another environment. This join can merge the two pools. Use the service in the namespace of ${systemName(agent)}.`,
        related: other === undefined ? [] : [{ at: other.home, message: systemName(other) }],
      };
    }
    case "system":
      return {
        at: join.at,
        message: t`\`${join.text}\` seems to belong to ${capital(foreign.system)}, but this is the join list of ${systemName(agent)}. Use an address of ${systemName(agent)}.`,
      };
    case "team":
      return {
        at: join.at,
        message: t`\`${join.text}\` seems to belong to another ${capital(agent.system)} cluster (${fleet.describe(foreign.other.home)}). This join merges the two. Use an address of this cluster.`,
        related: [{ at: foreign.other.home, message: t`the other cluster` }],
      };
  }
}

/** `ofEnvironments`: the joins that the table of crossings gives to another rule. */
function seedReport(
  agent: Agent,
  join: Join,
  fleet: Fleet,
  ofEnvironments: ReadonlySet<Join>,
): RuleReport | undefined {
  const host = ringHostOf(join);
  if (host === undefined || isShortName(host) || isLoopbackHost(host)) return undefined;
  // A member of the agent's own system is in the right list, even if another system names it too.
  const isOwn =
    systemInName(host) === agent.system ||
    fleet.ownersOf(join, agent).some((owner) => !areTwoSystems(agent, owner));
  if (isOwn || ofEnvironments.has(join)) return undefined;

  const twin = sharedSeed(agent, host, portOf(join) ?? agent.ports.lan, memberlistAgents(fleet));
  if (twin === undefined || ofEnvironments.has(twin.join)) return undefined;
  // Either each Kubernetes cluster resolves the name to its own pods, or the mistake is in the other join list.
  if (twin.agent.system === agent.system && staysInEnvironment(join, agent)) return undefined;

  return {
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
      (each) => ringHostOf(each) === host && (portOf(each) ?? other.ports.lan) === port,
    );
    if (join !== undefined) return { agent: other, join };
  }
  return undefined;
}
