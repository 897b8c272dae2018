/** Nomad's servers tell their clients where to call them, and that address needn't be the one that gossips. */
import { isDockerBridge, isLoopback } from "../../base/address.ts";
import { listed, msg, type Message } from "../../base/message.ts";
import { clusterName, isServer, type Member } from "../evidence/member.ts";
import { aboutMembers } from "../evidence/subjects.ts";
import type { Detector } from "../model/detector.ts";
import { grouped } from "../model/pools.ts";
import { namesOf } from "../model/words.ts";

export const rpcAddress: Detector = {
  // srv1 gossips with other hosts at 10.4.0.1, and sends its clients to 172.17.0.1.
  *inPool({ from, present }) {
    const servers = present.filter((member) => isServer(member) && member.ip !== "");
    if (new Set(servers.map(({ ip }) => ip)).size < 2) return;

    for (const [region, members] of grouped(servers.filter(isRpcLocal), clusterName)) {
      yield {
        ...aboutServers(region, members, from),
        certainty: "likely",
        sentence: msg`${whatIsAdvertised(members)} Clients on other hosts can't reach a loopback address or Docker's bridge.`,
      };
    }

    for (const [region, members] of grouped(servers, clusterName)) {
      const odd = oddOnes(members);
      if (odd.length === 0 || members.some(isRpcLocal)) continue;
      yield {
        ...aboutServers(region, odd, from),
        certainty: "possible",
        sentence: msg`${whatIsAdvertised(odd)} The other servers advertise the address at which they gossip. Lanekeeper can't see whether clients reach ${odd.length}{it|them}.`,
      };
    }
  },
};

function aboutServers(region: string, members: readonly Member[], from: Message) {
  return {
    id: `address/rpc/${region}`,
    kind: "rpcAddress",
    subject: aboutMembers(members),
    members,
    evidence: [from],
    checks: [msg`see whether \`nomad node status\` lists clients as down`],
  } as const;
}

function whatIsAdvertised(members: readonly Member[]): Message {
  const ips = [...new Set(members.flatMap(({ agent }) => agent.rpcIp ?? []))].sort();
  return msg`${namesOf(members)} ${members.length}{advertises|advertise} ${listed(ips)} for RPC.`;
}

/** The servers with a second address for RPC. If all of a region have one, that is its layout, such as NAT or a balancer. */
function oddOnes(servers: readonly Member[]): Member[] {
  if (!servers.some(({ ip, agent }) => agent.rpcIp === ip)) return [];
  return servers.filter(({ ip, agent: { rpcIp = ip } }) => rpcIp !== ip);
}

/** Servers that gossip over such addresses too are all on one host, or have that range as their real network. */
function isRpcLocal({ ip, agent: { rpcIp } }: Member): boolean {
  return (
    rpcIp !== undefined && [isLoopback, isDockerBridge].some((isLocal) => isLocal(rpcIp) && !isLocal(ip))
  );
}
