/** GM202: a WAN join to the LAN port. */
import { msg, t } from "../../base/message.ts";
import { CONSUL, hasWanPool } from "../../base/products.ts";
import { listBeside, moveJoin, setPort } from "../fixes/edits.ts";
import type { Fix } from "../finding.ts";
import { whyNoWanPool, type Agent } from "../model/agent.ts";
import { areInDatacenterOf, type Fleet } from "../model/fleet.ts";
import { portLocation, portOf, type Join } from "../model/join.ts";
import type { Rule } from "../rule.ts";

export const wanJoinLanPort: Rule = {
  code: "GM202",
  id: "wan-join-lan-port",
  summary: msg`A WAN join address has the LAN gossip port`,
  severity: "error",
  scope: "joins",
  products: ["consul"],
  *check(agent, fleet) {
    // Without a WAN pool the list has no effect, and `wan-join-ineffective` reports that.
    if (whyNoWanPool(agent) !== undefined) return;

    for (const join of agent.joins.filter(({ list }) => list === "wan")) {
      const port = portOf(join);
      const owners = fleet.ownersOf(join, agent).filter(({ product }) => hasWanPool(product));
      if (port === undefined || !isLanPort(port, owners)) continue;

      const wan = owners[0]?.ports.wan ?? CONSUL.wanPort;
      const right = wan > 0 ? wan : CONSUL.wanPort;
      const wanted = right === CONSUL.wanPort ? t`${right} (or no port)` : right;
      const fix = { title: t`Use the WAN port ${right}`, edits: [setPort(join, right)], isSafe: true };

      const isOther = areInDatacenterOf(agent, owners) === false;
      yield {
        at: portLocation(join),
        message: isOther
          ? t`\`${join.text}\` is the LAN gossip port (${port}) in a WAN join list. Use ${wanted}.`
          : t`\`${join.text}\` is the LAN gossip port (${port}) in a WAN join list. Use ${wanted}, or \`retry_join\` if it is an agent of this datacenter.`,
        ...(isOther ? { fix } : { choices: choicesOf(join, right, agent, fleet) }),
      };
    }
  },
};

/** The port may be wrong, or the list. */
function choicesOf(join: Join, port: number, agent: Agent, fleet: Fleet): Fix[] {
  const beside = listBeside(join, "retry_join", agent);
  const other = {
    title: t`It is a server of another datacenter: use the WAN port ${port}`,
    edits: [setPort(join, port)],
    isSafe: false,
  };
  if (join.source === "command") return [other];
  const edits = moveJoin(join, "retry_join", { beside }, fleet);
  return [
    other,
    { title: t`It is an agent of this datacenter: join it over the LAN pool`, edits, isSafe: false },
  ];
}

/** Decides by the target's own ports if they are known, else by the default port. */
function isLanPort(port: number, owners: readonly Agent[]): boolean {
  if (owners.some(({ ports }) => ports.wan === port || ports.wan === undefined)) return false;
  return port === CONSUL.gossipPort || owners.some(({ ports }) => ports.lan === port);
}
