/** Nomad's servers tell their clients where to call them, and that address needn't be the one that gossips. */
import { isDockerBridge, isLoopback } from "../../base/address.ts";
import { listed, msg } from "../../base/message.ts";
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
      const ips = [...new Set(members.flatMap(({ agent }) => agent.rpcIp ?? []))].sort();
      yield {
        id: `address/rpc/${region}`,
        kind: "rpcAddress",
        certainty: "likely",
        subject: aboutMembers(members),
        members,
        sentence: msg`${namesOf(members)} ${members.length}{advertises|advertise} ${listed(ips)} for RPC. Clients on other hosts can't reach a loopback address or Docker's bridge.`,
        evidence: [from],
        checks: [msg`see whether \`nomad node status\` lists clients as down`],
      };
    }
  },
};

/** Servers that gossip over such addresses too are all on one host, or have that range as their real network. */
function isRpcLocal({ ip, agent: { rpcIp } }: Member): boolean {
  return (
    rpcIp !== undefined && [isLoopback, isDockerBridge].some((isLocal) => isLocal(rpcIp) && !isLocal(ip))
  );
}
