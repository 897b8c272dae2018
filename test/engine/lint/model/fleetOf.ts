/** The fleet of some files, and a short text for each of its agents. */
import type { Agent } from "../../../../engine/lint/model/agent.ts";
import type { Fleet } from "../../../../engine/lint/model/fleet.ts";
import { known } from "../../../../engine/lint/model/source.ts";
import type { FleetSettings } from "../../../../engine/lint/model/facts.ts";
import { createSession } from "../../../../engine/lint/session.ts";

export function fleetOf(files: Readonly<Record<string, string>>, settings?: FleetSettings): Fleet {
  return createSession(Object.entries(files), { rules: [], ...(settings === undefined ? {} : { settings }) })
    .fleet;
}

export function agentOf(files: Readonly<Record<string, string>>): Agent {
  const [agent, ...others] = fleetOf(files).agents;
  if (agent === undefined || others.length > 0) throw new Error(`${others.length + 1} agents, not one`);
  return agent;
}

/** `a.hcl+b.hcl consul dc1 server closed`. */
export function inWords({ files, product, cluster, isServer, isClosed }: Agent): string {
  const name = cluster.kind === "unknown" ? "?" : cluster.name;
  const role = isServer === undefined ? "role?" : isServer ? "server" : "client";
  return [files.join("+"), product, name, role, isClosed ? "closed" : "open"].join(" ");
}

/** What the agent joins, as `lan 10.0.0.1`. */
export function joinsInWords({ joins }: Agent): string[] {
  return joins.map(
    ({ list, text, source }) => `${list} ${text}${source === "setting" ? "" : ` by ${source}`}`,
  );
}

export function setting(agent: Agent, key: string): unknown {
  return known(agent.settings.scalar(key));
}
