/**
 * The tags that Consul's agents join with, with one function for each role and pool. Only for our own
 * clusters and simulations: we never join a live pool with the tags of an agent. Source: consul
 * agent/consul/server_serf.go setupSerfConfig; client_serf.go setupSerf.
 */
import { CONSUL } from "../../base/products.ts";
import { decodeTags, tagValue, type Tags } from "../serf/tags.ts";
import { RECONNECT_TIMEOUT_TAG } from "./reconnectTimeout.ts";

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
 * What shows a member to be one of our observers, of any release. Consul's leader ignores it, because it registers only
 * the roles `consul` and `node`. Source: consul agent/consul/leader.go, shouldHandleMember.
 */
const OBSERVER_MARKS: Tags = [
  ["role", "observer"],
  ["by", "lanekeeper"],
];

/** From 1.9 on, Consul forgets an observer this long after it has left or failed. */
export const OBSERVER_KEPT_MINUTES = 2;

export const OBSERVER_TAGS: Tags = [...OBSERVER_MARKS, [RECONNECT_TIMEOUT_TAG, `${OBSERVER_KEPT_MINUTES}m`]];

export function hasObserverMarks(valueOf: (tag: string) => string | undefined): boolean {
  return OBSERVER_MARKS.every(([name, value]) => valueOf(name) === value);
}

export function isObserver(tags: Tags): boolean {
  return hasObserverMarks((name) => tagValue(tags, name));
}

/** "lanekeeper" in msgpack begins with these: a text of ten bytes, and its first letter. */
const TEN_LETTERS = 0xaa;
const LETTER_L = 0x6c;

/** The same for tags as they are gossiped. */
export function isObserverMeta(meta: Uint8Array): boolean {
  // For speed: this is asked of every row of every list.
  let at = meta.indexOf(TEN_LETTERS);
  while (at >= 0 && meta[at + 1] !== LETTER_L) at = meta.indexOf(TEN_LETTERS, at + 1);
  if (at < 0) return false;

  const tags = decodeTags(meta);
  return tags.ok && isObserver(tags.value);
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
