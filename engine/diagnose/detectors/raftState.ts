/** Which members a Raft configuration names, by node id, by name, or by address. */
import { nodeOfWanName } from "../../protocol/products/wanNames.ts";
import { NOMAD_PORTS } from "../../protocol/products/agentFacts.ts";
import type { SeenMember, RaftConfiguration } from "../evidence/evidence.ts";

/** Whether two server sets share a Raft, as far as Raft configurations were read. */
export type RaftState = "unread" | "oneSide" | "apart" | "merged";

const UUID = /^[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i;

export interface RaftMembers {
  has(member: SeenMember): boolean;
}

/** If member and peer both have a node id, it decides: two sites may use the same private addresses. */
export function raftState({ peers }: Pick<RaftConfiguration, "peers">): RaftMembers {
  const ids = new Set(peers.map(({ id }) => id));
  const byIp = new Map(peers.map((peer) => [ipOf(peer.address), peer]));
  return {
    has: ({ name, ip, agent }) => {
      if (agent.nodeId !== "" && ids.has(agent.nodeId)) return true;
      // Where a list's addresses were made unreadable, the name has to do.
      const peer = ip === "" ? peers.find(({ node }) => node === name) : byIp.get(ip);
      const isOther = agent.nodeId !== "" && UUID.test(peer?.id ?? "");
      if (peer === undefined || isOther) return false;
      return [name, nodeOfWanName(name, agent.datacenter), "(unknown)", ""].includes(peer.node);
    },
  };
}

/** What tells a configuration from others: the ids of its peers, in one order. */
export function peerKeys({ peers }: Pick<RaftConfiguration, "peers">): string[] {
  return peers.map(({ id, address }) => `${id}@${address}`).sort();
}

/** Whether a Raft configuration holds servers of both groups. It is only `apart` if each side's own was read. */
export function stateBetween(
  own: readonly SeenMember[],
  foreign: readonly SeenMember[],
  raft: readonly RaftConfiguration[],
): RaftState {
  const sides = raft
    .filter(({ peers }) => peers.length > 0)
    .map((configuration) => {
      const known = raftState(configuration);
      return { hasOwn: own.some((one) => known.has(one)), hasForeign: foreign.some((one) => known.has(one)) };
    });
  if (sides.some(({ hasOwn, hasForeign }) => hasOwn && hasForeign)) return "merged";
  const isOwnRead = sides.some(({ hasOwn }) => hasOwn);
  const isForeignRead = sides.some(({ hasForeign }) => hasForeign);
  if (isOwnRead && isForeignRead && raft.every(isWhole)) return "apart";
  return isOwnRead || isForeignRead ? "oneSide" : "unread";
}

/**
 * Whether rules between the sides leave every Raft its quorum: each configuration has members of one side and no other peer,
 * and each side with servers has one. A peer whose row was cut or left out may belong to the other side.
 */
export function isCutSafe(
  sides: readonly (readonly SeenMember[])[],
  raft: readonly RaftConfiguration[],
): boolean {
  const read = raft.filter(({ peers }) => peers.length > 0);
  const isIn = (side: readonly SeenMember[], peers: RaftConfiguration["peers"]): boolean => {
    const known = raftState({ peers });
    return side.some((member) => known.has(member));
  };
  return (
    read.length > 0 &&
    raft.every(isWhole) &&
    read.every(({ peers }) => sides.some((side) => peers.every((peer) => isIn(side, [peer])))) &&
    sides.every(
      (side) =>
        !side.some(({ agent }) => agent.role === "server") || read.some(({ peers }) => isIn(side, peers)),
    )
  );
}

function isWhole({ coverage }: RaftConfiguration): boolean {
  return coverage.unread.length === 0;
}

export function isOfNomad({ peers }: Pick<RaftConfiguration, "peers">): boolean {
  return peers.some(({ address }) => address.endsWith(`:${NOMAD_PORTS.rpc}`));
}

/** The IP of a Raft peer. Its port is left out: it is the RPC port, not the gossip port. */
export function ipOf(address: string): string {
  return address.slice(0, address.lastIndexOf(":")).replace(/^\[|\]$/g, "");
}
