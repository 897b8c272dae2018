/** The ports that a side listens on, from its members' tags, or else the product's defaults. */
import { hasWanPool, PRODUCTS } from "../../base/products.ts";
import type { Plane, PoolKind } from "../../view/pool/poolView.ts";
import { isServer, type RosterMember } from "../../diagnose/evidence/member.ts";

/** Ports to close besides the gossip port of the pool that was read. All are off by default. */
export interface PortChoice {
  /** In a LAN pool: the servers' WAN gossip port too. */
  readonly wan: boolean;
  /** The servers' RPC port (Raft and requests) too. */
  readonly serverRpc: boolean;
  /** Whole addresses: every port and protocol, SSH too. Then the other two have no effect. */
  readonly everything: boolean;
}

export const GOSSIP_ONLY: PortChoice = { wan: false, serverRpc: false, everything: false };

/** Which traffic from an address is dropped. */
export type DroppedTraffic = PortTraffic | "everything";

export interface PortTraffic {
  readonly protocols: readonly ("tcp" | "udp")[];
  readonly ports: readonly number[];
}

/** Ports of one purpose on one side. */
export interface PortGroup {
  /** Such as "LAN gossip". */
  readonly purpose: string;
  readonly traffic: DroppedTraffic;
  /** No member reported the port, so it is the product's default. */
  readonly isDefault: boolean;
}

const GOSSIP = ["tcp", "udp"] as const;

export function portGroups(
  members: readonly RosterMember[],
  kind: PoolKind,
  plane: Plane,
  choice: PortChoice,
): PortGroup[] {
  if (choice.everything) return [{ purpose: "everything", traffic: "everything", isDefault: false }];

  const servers = members.filter(isServer);
  // A server of another datacenter is known only by its WAN port.
  const isWanOnly = ({ port, agent }: RosterMember): boolean =>
    choice.wan && plane === "lan" && port === agent.wanJoinPort;
  const groups = [
    group(
      `${gossipWord(kind, plane)} gossip`,
      GOSSIP,
      members.filter((member) => !isWanOnly(member)).map(({ port }) => port),
    ),
  ];

  const { wanPort, raft } = PRODUCTS[kind];
  if (choice.wan && plane === "lan" && wanPort !== undefined && servers.length > 0) {
    groups.push(
      group(
        "WAN gossip",
        GOSSIP,
        servers.map(({ agent }) => agent.wanJoinPort),
        wanPort,
      ),
    );
  }
  if (choice.serverRpc && raft !== undefined && servers.length > 0) {
    groups.push(
      group(
        "server RPC",
        ["tcp"],
        servers.map(({ agent }) => agent.rpcPort),
        raft.port,
      ),
    );
  }

  return groups.filter(({ traffic }) => portsOf(traffic).length > 0);
}

/** The ports that the traffic names; none for `everything`. */
export function portsOf(traffic: DroppedTraffic): readonly number[] {
  return traffic === "everything" ? [] : traffic.ports;
}

/** `tcp+udp to port 8301, 8302`, or `everything`. */
export function trafficText(traffic: DroppedTraffic): string {
  return traffic === "everything"
    ? traffic
    : `${traffic.protocols.join("+")} to port ${traffic.ports.join(", ")}`;
}

function gossipWord(kind: PoolKind, plane: Plane): string {
  if (hasWanPool(kind)) return plane.toUpperCase();
  return PRODUCTS[kind].onlyServersGossip ? "server" : kind;
}

function group(
  purpose: string,
  protocols: PortTraffic["protocols"],
  found: readonly number[],
  byDefault?: number,
): PortGroup {
  const known = [...new Set(found.filter((port) => port > 0))].sort((a, b) => a - b);
  const isDefault = known.length === 0 && byDefault !== undefined;
  return { purpose, traffic: { protocols, ports: isDefault ? [byDefault] : known }, isDefault };
}
