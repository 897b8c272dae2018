/** Finds joins that lead into the Kubernetes namespace of another environment. */
import type { Agent } from "./agent.ts";
import type { Fleet } from "./fleet.ts";
import type { Join } from "./join.ts";
import { areOneFleet, environmentWord } from "./site.ts";

export interface ForeignNamespace {
  readonly namespace: string;
  /** An agent of the same system there, if a file describes one. */
  readonly other: Agent | undefined;
}

/** `logs` of `loki-memberlist.logs.svc.cluster.local:7946`. */
export function namespaceIn({ text }: Join): string | undefined {
  return /\.([\w-]+)\.svc(?:[.:]|$)/.exec(text)?.[1];
}

/** Whether the join leads into the agent's own namespace, or into one that is named after its environment. */
export function staysInEnvironment(join: Join, agent: Agent): boolean {
  const namespace = namespaceIn(join);
  if (namespace === undefined) return false;
  const word = environmentWord(namespace);
  return namespace === agent.namespace || (word !== undefined && word === environmentOf(agent));
}

export function foreignNamespaceOf(
  join: Join,
  agent: Agent,
  { agents }: Fleet,
): ForeignNamespace | undefined {
  if (join.target.kind !== "host" || !join.target.isName) return undefined;

  const beforeSvc = namespaceIn(join);
  const namespace = beforeSvc ?? /^[^.]+\.([\w-]+)$/.exec(join.target.host)?.[1];
  if (namespace === undefined || namespace === agent.namespace) return undefined;

  const ownEnvironment = environmentOf(agent);
  const joinedEnvironment = environmentWord(namespace);
  if (ownEnvironment === undefined || joinedEnvironment === undefined || ownEnvironment === joinedEnvironment)
    return undefined;

  const isThere = (other: Agent): boolean =>
    other.namespace === undefined
      ? environmentOf(other) === joinedEnvironment &&
        other.joins.some((each) => namespaceIn(each) === namespace)
      : other.namespace === namespace;
  const other = agents.find(
    (each) => each.system === agent.system && areOneFleet(each.site, agent.site) && isThere(each),
  );

  // A folder called `test`, or a domain that ends in `.dev`, isn't enough.
  const isEvident = beforeSvc !== undefined && environmentWord(agent.namespace ?? "") !== undefined;
  return other !== undefined || isEvident ? { namespace, other } : undefined;
}

function environmentOf({ namespace = "", site }: Agent): string | undefined {
  return environmentWord(namespace) ?? environmentWord(site);
}
