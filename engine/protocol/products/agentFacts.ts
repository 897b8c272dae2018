/**
 * Reads what a member's tags say about it, in one form for Consul, Nomad and Serf. Nothing is guessed from
 * names or ports.
 */
import { parseIp } from "../../base/address.ts";
import { textFromBytes } from "../../base/bytes.ts";
import { hideIn } from "../../base/hideSecrets.ts";
import { productOfRole, type Product } from "../../base/products.ts";
import { decodeSerfPushPull, type SerfPushPull } from "../serf/pushPullMessage.ts";
import { hasObserverMarks } from "./tags.ts";

export type Role = "server" | "client" | "unknown";

/** A member's tags. Records made from network data have no prototype. */
export type TagRecord = Readonly<Record<string, string | undefined>>;

/** What the tags say. A missing text is "", a missing number is 0. */
export interface AgentFacts {
  readonly product: Product;
  readonly role: Role;
  readonly datacenter: string;
  /** Nomad's region: the part of a member's name after the dot. */
  readonly region: string;
  readonly segment: string;
  /** Consul Enterprise's admin partition; "" for the default one. */
  readonly partition: string;
  /** Release, such as `1.8.7`, without prerelease or revision. */
  readonly build: string;
  /** Consul's or Nomad's node id, which a machine keeps for its whole life. */
  readonly nodeId: string;
  readonly raftVersion: number;
  /** How many servers it waits for before the first election; 0 if it does not say. */
  readonly expect: number;
  /** The server is configured to elect itself as leader. */
  readonly isBootstrap: boolean;
  /** A server that follows Raft, but never votes: a read replica. */
  readonly isNonVoter?: true;
  /** Its build is an Enterprise one, such as `1.20.1+ent`. */
  readonly isEnterprise?: true;
  readonly rpcPort: number;
  /** Where a Nomad server tells its clients to call it. */
  readonly rpcIp?: string;
  /** A Consul server that has a CA, and may refuse plain RPC. */
  readonly usesTls?: true;
  /**
   * The server's port in the WAN pool. Only its LAN tags have this: without it, the tags are those of the WAN
   * pool.
   */
  readonly wanJoinPort: number;
  /** A Consul server says that it has no ACLs, so no member can be hidden. */
  readonly hasNoAcls: boolean;
  /** The tag `env`, `environment` or `stage` of a plain Serf agent. */
  readonly environment?: string;
  /** Its tag `cluster`. */
  readonly cluster?: string;
  /** The member is Lanekeeper itself. */
  readonly isObserver?: true;
}

/** Facts of a member of which no tags are known. */
export const NO_FACTS: AgentFacts = {
  product: "serf",
  role: "unknown",
  datacenter: "",
  region: "",
  segment: "",
  partition: "",
  build: "",
  nodeId: "",
  raftVersion: 0,
  expect: 0,
  isBootstrap: false,
  rpcPort: 0,
  wanJoinPort: 0,
  hasNoAcls: false,
};

/** A whole number; 0 if the tag is missing or invalid. */
function numberTag(tags: TagRecord, key: string): number {
  const text = tags[key] ?? "";
  return /^\d{1,9}$/.test(text) ? Number(text) : 0;
}

/**
 * `1.20.1` for the tag `1.20.1+ent:abc`; "" if it has no release. Source: consul agent/metadata/build.go,
 * Build.
 */
export function releaseTag(tags: TagRecord, key: string): string {
  return /\d+\.\d+\.\d+/.exec((tags[key] ?? "").slice(0, 100))?.[0] ?? "";
}

/** Reads the tags of one member. */
export function agentFacts(tags: TagRecord): AgentFacts {
  const product = productOfRole(tags["role"]);
  // Other programs use the role `node` too, but only Consul's agents also have tags for protocol and
  // datacenter.
  const isConsul = tags["vsn"] !== undefined || tags["dc"] !== undefined || tags["build"] !== undefined;
  if (product === "consul" && isConsul) return consulFacts(tags);
  return product === "nomad" ? nomadFacts(tags) : plainSerfFacts(tags);
}

/** The tags that Consul and Nomad have in common. */
function sharedFacts(tags: TagRecord): AgentFacts {
  return {
    ...NO_FACTS,
    datacenter: tags["dc"] ?? "",
    build: releaseTag(tags, "build"),
    nodeId: tags["id"] ?? "",
    raftVersion: numberTag(tags, "raft_vsn"),
    expect: numberTag(tags, "expect"),
    isBootstrap: tags["bootstrap"] !== undefined,
    ...((tags["nonvoter"] ?? tags["read_replica"]) === undefined ? {} : { isNonVoter: true }),
    ...(tags["build"]?.includes("+ent") === true && { isEnterprise: true }),
    rpcPort: numberTag(tags, "port"),
  };
}

/**
 * Tags of a Serf agent outside Consul and Nomad. Users choose them freely; `dc` and `datacenter` are common.
 */
function plainSerfFacts(tags: TagRecord): AgentFacts {
  const environment = tags["env"] ?? tags["environment"] ?? tags["stage"];
  const cluster = tags["cluster"];
  return {
    ...NO_FACTS,
    // These three appear in findings.
    ...(environment === undefined ? {} : { environment: hideIn("env", environment) }),
    ...(cluster === undefined ? {} : { cluster: hideIn("cluster", cluster) }),
    datacenter: hideIn("dc", tags["dc"] ?? tags["datacenter"] ?? ""),
    ...(hasObserverMarks((name) => tags[name]) && { isObserver: true }),
  };
}

/**
 * Reads the tags of a member whose role is `consul` or `node`. Source: consul agent/consul/server_serf.go,
 * client_serf.go; agent/metadata/server.go, IsConsulServer.
 */
function consulFacts(tags: TagRecord): AgentFacts {
  return {
    ...sharedFacts(tags),
    product: "consul",
    role: consulRole(tags),
    segment: tags["segment"] ?? "",
    partition: partitionName(tags["ap"]),
    wanJoinPort: numberTag(tags, "wan_join_port"),
    hasNoAcls: tags["acls"] === "0",
    ...(tags["use_tls"] === undefined ? {} : { usesTls: true }),
  };
}

function consulRole(tags: TagRecord): Role {
  if (tags["role"] === "node") return "client";
  return isServer(tags) ? "server" : "unknown";
}

/**
 * Only some releases write the default partition out, and the Community Edition refuses commands that name
 * one.
 */
export function partitionName(written = ""): string {
  return written === "default" ? "" : written;
}

/** Consul accepts a member as a server only if its port, protocol and build can be read. */
function isServer(tags: TagRecord): boolean {
  return numberTag(tags, "port") > 0 && numberTag(tags, "vsn") > 0 && releaseTag(tags, "build") !== "";
}

/**
 * The leader, from the user events in a push/pull: a new leader announces itself in its LAN pool. Source:
 * consul agent/consul/leader.go, newLeaderEvent.
 */
export function leaderIn(userState: Uint8Array): string | undefined {
  const state = decodeSerfPushPull(userState);
  return state.ok ? lastElection(state.value)?.leader : undefined;
}

export function lastElection(state: SerfPushPull): { leader: string; time: number } | undefined {
  const elections = state.events.flatMap(({ time, events }) =>
    events.filter(({ name }) => name === "consul:new-leader").map(({ payload }) => ({ time, payload })),
  );
  const [last] = elections.sort((a, b) => b.time - a.time);
  return last && { leader: textFromBytes(last.payload), time: last.time };
}

/**
 * Reads the tags of a member whose role is `nomad`. Only servers gossip, all regions in one pool, under the
 * name `node.region`. Source: nomad nomad/server.go, setupSerf; nomad/util.go, isNomadServer.
 */
function nomadFacts(tags: TagRecord): AgentFacts {
  const rpcIp = parseIp(tags["rpc_addr"] ?? "");
  return {
    ...sharedFacts(tags),
    product: "nomad",
    role: numberTag(tags, "port") > 0 ? "server" : "unknown",
    region: tags["region"] ?? "",
    ...(rpcIp.ok ? { rpcIp: rpcIp.value } : {}),
  };
}
