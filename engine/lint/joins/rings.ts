/** Finds the joins of a ring whose address, by its name alone, belongs to another system. */
import { RING_SYSTEMS } from "../../view/members/ringRoles.ts";
import type { Agent } from "../model/agent.ts";
import type { Fleet } from "../model/fleet.ts";
import type { Join } from "../model/join.ts";
import { joinMemberHost, memberlistAgents, otherTeamAt, systemInName } from "../model/memberlistSystem.ts";
import { foreignNamespaceOf } from "../model/namespaces.ts";

export type ForeignName =
  | { readonly of: "namespace"; readonly namespace: string; readonly other: Agent | undefined }
  | { readonly of: "system"; readonly system: string }
  | { readonly of: "team"; readonly other: Agent };

export function ringHostOf({ target, text }: Join): string | undefined {
  return target.kind === "unknown" ? undefined : joinMemberHost(text);
}

export function foreignNameOf(join: Join, agent: Agent, fleet: Fleet): ForeignName | undefined {
  const host = agent.product === "memberlist" ? ringHostOf(join) : undefined;
  if (host === undefined) return undefined;

  const foreign = foreignNamespaceOf(join, agent, fleet);
  if (foreign !== undefined) return { of: "namespace", ...foreign };

  const system = systemInName(host);
  if (system === agent.system) return undefined;
  if (system !== undefined && RING_SYSTEMS.includes(agent.system)) return { of: "system", system };

  const other = otherTeamAt(host, agent, memberlistAgents(fleet));
  return other && { of: "team", other };
}
