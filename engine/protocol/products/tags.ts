/**
 * The tags that Consul's agents join with, with one function for each role and pool. Only for our own
 * clusters and simulations: we never join a live pool with the tags of an agent. Source: consul
 * agent/consul/server_serf.go setupSerfConfig; client_serf.go setupSerf.
 */
import { assert } from "../../base/assert.ts";
import { CONSUL } from "../../base/products.ts";
import { encodeTags, tagValue, type Tags } from "../serf/tags.ts";

export interface ConsulIdentity {
  readonly node: string;
  readonly datacenter: string;
  /** Node id, a UUID that no other member of the datacenter has. */
  readonly id: string;
  /** Version, then prerelease or revision after a colon, such as `1.8.7:`. */
  readonly build: string;
  /** Network segment; "" for the default one. */
  readonly segment?: string;
}

export interface ConsulServer extends ConsulIdentity {
  /** Port of its RPC. */
  readonly port: number;
  /** Its port in the WAN pool, where other servers of its datacenter join it ("flood join"). */
  readonly wanPort?: number;
  readonly bootstrapExpect?: number;
  /** Segments that it serves, by name, each with its `address:port`. */
  readonly segments?: Readonly<Record<string, string>>;
}

/** Consul's own protocol, and the range that 1.x agents understand. */
const PROTOCOL = [
  ["vsn", "2"],
  ["vsn_min", "2"],
  ["vsn_max", "3"],
] as const;

/** A client, in the LAN pool. */
export function clientTags({ datacenter, id, build, segment = "" }: ConsulIdentity): Tags {
  return [
    ["role", "node"],
    ["dc", datacenter],
    ["segment", segment],
    ["id", id],
    ...PROTOCOL,
    ["build", build],
    ["acls", "0"],
  ];
}

/** A server, in the LAN pool of its datacenter. */
export function serverLanTags(server: ConsulServer): Tags {
  const { wanPort = CONSUL.wanPort, segments = {} } = server;
  const served = Object.entries(segments).map(([name, address]) => [`sl_${name}`, address] as const);
  return [...serverTags(server), ...served, ["wan_join_port", String(wanPort)]];
}

/** A server, in the WAN pool: without the tags that are only for its own datacenter. */
export function serverWanTags(server: ConsulServer): Tags {
  return serverTags({ ...server, segment: "" });
}

/**
 * One of our observers. Consul's leader ignores it, because it registers only the roles `consul` and `node`.
 * Source: consul agent/consul/leader.go, shouldHandleMember.
 */
export const OBSERVER_TAGS: Tags = [
  ["role", "observer"],
  ["by", "lanekeeper"],
];

/** The same tags as they are gossiped. */
export const OBSERVER_META: Uint8Array = metaOf(OBSERVER_TAGS);

function metaOf(tags: Tags): Uint8Array {
  const meta = encodeTags(tags);
  assert(meta.ok, "our own tags fit into a member's meta");
  return meta.value;
}

/** Whether the tags are those of an observer. */
export function isObserver(tags: Tags): boolean {
  return OBSERVER_TAGS.every(([name, value]) => tagValue(tags, name) === value);
}

function serverTags({ datacenter, id, build, segment = "", port, bootstrapExpect }: ConsulServer): Tags {
  return [
    ["role", "consul"],
    ["dc", datacenter],
    ["segment", segment],
    ["id", id],
    ...PROTOCOL,
    ["raft_vsn", "3"],
    ["build", build],
    ["port", String(port)],
    ...(bootstrapExpect === undefined ? [] : [["expect", String(bootstrapExpect)] as const]),
    ["ft_fs", "1"],
    ["acls", "0"],
  ];
}
