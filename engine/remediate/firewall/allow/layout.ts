/** Who listens on which ports in a cluster. It comes from a live cluster (`liveLayout.ts`) or from agent configs. */
import type { Cidr } from "../../../base/address.ts";
import { listed, t } from "../../../base/message.ts";
import type { ProductId } from "../../../base/products.ts";

export interface Layout {
  readonly product: ProductId;
  readonly datacenters: readonly DatacenterHosts[];
  /** Whether the servers of two different datacenters talk to each other, and not through mesh gateways. */
  readonly areFederated: (a: string, b: string) => boolean;
  /** What the source leaves open, one sentence each. */
  readonly warnings: readonly string[];
}

/** Also a region of Nomad, or the one pool of a product without datacenters, whose name may be "". */
export interface DatacenterHosts {
  readonly name: string;
  readonly listeners: readonly Listener[];
  /** The addresses of its members that count. */
  readonly hosts: readonly FirewallHost[];
}

/** A port, and what it is for. `gossip` is the LAN pool, or the product's only one. */
export interface Listener {
  readonly purpose: "gossip" | "wanGossip" | "rpc" | "grpc";
  readonly port: number;
}

export interface FirewallHost {
  readonly name: string;
  readonly ip: string;
  readonly isServer: boolean;
  /** Set if the rules are for one path, and it is at an end of that. */
  readonly end?: "near" | "far" | undefined;
}

/** What the user gave with `--allow-from`. */
export interface AllowedSources {
  /** By datacenter. Ranges that were given without one are under "". */
  readonly ranges: ReadonlyMap<string, readonly Cidr[]>;
  /** The members that count even if they have failed. */
  readonly members: readonly string[];
  /** Machines that run Lanekeeper, and belong to no datacenter. */
  readonly watchers: readonly Cidr[];
}

/** The warning for a federation through mesh gateways. `ports` are theirs, as far as known. */
export function throughGateways(ports: readonly number[]): string {
  const which =
    ports.length === 0 ? t`their port` : t`TCP ${ports.length}{port|ports} ${listed(ports.map(String))}`;
  return t`The datacenters are federated through mesh gateways, so the servers' ports stay closed between them. Open ${which} on the gateways instead. Each gateway must also reach its own servers.`;
}
