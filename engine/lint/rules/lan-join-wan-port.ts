/** GM201: a LAN join to the WAN port. */
import { msg, t } from "../../base/message.ts";
import { CONSUL, hasWanPool } from "../../base/products.ts";
import { listBeside, moveJoin, REVEALED_BY_WAN_JOIN, setPort } from "../fixes/edits.ts";
import type { Fix } from "../finding.ts";
import type { Agent } from "../model/agent.ts";
import { areInDatacenterOf, type Fleet } from "../model/fleet.ts";
import { portLocation, portOf, type Join } from "../model/join.ts";
import type { Rule } from "../rule.ts";

export const lanJoinWanPort: Rule = {
  code: "GM201",
  id: "lan-join-wan-port",
  summary: msg`A LAN join address has the WAN gossip port`,
  severity: "error",
  scope: "joins",
  products: ["consul"],
  *check(agent, fleet) {
    for (const join of agent.joins.filter(({ list }) => list === "lan")) {
      const port = portOf(join);
      const owners = fleet.ownersOf(join, agent).filter(({ product }) => hasWanPool(product));
      if (port === undefined || !isWanPort(port, owners)) continue;
      const right = owners[0]?.ports.lan ?? CONSUL.gossipPort;
      const fix = { title: t`Use the LAN port ${right}`, edits: [setPort(join, right)], isSafe: true };
      const isOwn = areInDatacenterOf(agent, owners);
      yield {
        at: portLocation(join),
        message: t`\`${join.text}\` is the WAN gossip port (${port}) in a LAN join list. This merges the LAN pool with the WAN pool. ${advice(right, agent, isOwn)}`,
        // If the address is in another datacenter, it is in the wrong list, which another rule reports.
        ...(isOwn === true ? { fix } : {}),
        ...(isOwn === undefined ? { choices: choicesOf(join, right, agent, fleet) } : {}),
      };
    }
  },
};

function advice(right: number, { isServer }: Agent, isOwn: boolean | undefined): string {
  if (isOwn === false)
    return isServer === true
      ? t`It belongs to another datacenter. Use \`retry_join_wan\`.`
      : t`It belongs to another datacenter. Use a server of this one.`;
  const port = right === CONSUL.gossipPort ? t`${right} (or none)` : right;
  return isOwn === true || isServer !== true
    ? t`Use port ${port}.`
    : t`Use port ${port}, or \`retry_join_wan\` if it is a server of another datacenter.`;
}

/** The address's datacenter is unknown, so either the port or the list may be wrong. */
function choicesOf(join: Join, port: number, agent: Agent, fleet: Fleet): Fix[] {
  const own = {
    title: t`It is an agent of this datacenter: use the LAN port ${port}`,
    edits: [setPort(join, port)],
    isSafe: false,
  };
  if (agent.isServer !== true) return [own];
  const beside = listBeside(join, "retry_join_wan", agent);
  const edits = moveJoin(join, "retry_join_wan", { beside }, fleet);
  const other = {
    title: t`It is a server of another datacenter: join it over the WAN pool`,
    edits,
    isSafe: false,
    reveals: REVEALED_BY_WAN_JOIN,
  };
  return [own, other];
}

/** Decides by the target's own ports if they are known, else by the default port. */
function isWanPort(port: number, owners: readonly Agent[]): boolean {
  if (owners.some(({ ports }) => ports.lan === port || ports.lan === undefined)) return false;
  return port === CONSUL.wanPort || owners.some(({ ports }) => ports.wan === port);
}
