/**
 * Reads the bodies of Consul's HTTP API, as far as they concern gossip. Each reader takes JSON text and
 * returns plain values, or a sentence that says what is wrong with the text. Source: consul
 * agent/agent_endpoint.go, operator_endpoint.go, coordinate_endpoint.go; api/agent.go.
 */
import { parseIp } from "../../base/address.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { t } from "../../base/message.ts";
import { DIMENSIONS, type VivaldiCoordinate } from "../serf/coordinate.ts";
import { SERF_STATUSES, type ListedMember, type SerfStatus, type Tags } from "../serf/tags.ts";
import {
  asList,
  asRecord,
  asText,
  asUint,
  field,
  parseJson,
  type JsonRecord,
} from "../../base/foreignJson.ts";
import { wanName } from "./wanNames.ts";

/** Most members that are taken from one answer. */
export const LISTED_MEMBERS_MAX = 100_000;

/** Why a body wasn't read: it has another form, or it lists too many members. */
export type Unreadable = string | { readonly members: number };

/** What `/v1/agent/self` says about the agent that answers. */
export interface ConsulSelf {
  readonly nodeName: string;
  readonly datacenter: string;
  /** "" in an old release. */
  readonly primaryDatacenter: string;
  /** The agent's admin partition in Consul Enterprise; "" if it names none. */
  readonly partition: string;
  readonly lan: SerfStats | undefined;
  /** Servers only: clients are in no WAN pool. */
  readonly wan: SerfStats | undefined;
  /** Raft's configuration as Go prints it; "" on a client. */
  readonly printedPeers: string;
  /** A server that reaches other datacenters only through mesh gateways. */
  readonly hasMeshGateways: boolean;
  /** What its configuration turns off. Only a server's says so for Connect and peering. */
  readonly disabled: Readonly<Record<"coordinates" | "connect" | "peering", boolean>>;
}

/** Serf's own count of one pool. */
export interface SerfStats {
  /** All members that it remembers, including failed and left ones. */
  readonly members: number;
  readonly isEncrypted: boolean;
  /** Its Lamport clock, which each join and leave moves. */
  readonly clock: number | undefined;
}

export interface NomadStats extends SerfStats {
  /** Nomad has one switch for TLS on its RPC port, and another for its API. */
  readonly hasRpcTls: boolean | undefined;
}

/** A server of Raft's configuration. */
export interface ConsulRaftPeer {
  readonly id: string;
  readonly node: string;
  readonly address: string;
  readonly voter: boolean;
  readonly leader: boolean;
  /** A non-voter whose index is shown, and above 0: the other servers reach it. */
  readonly hasEntries?: true;
}

/** `/v1/agent/members`; undefined for `null`, which clients answer about the WAN. */
export function readAgentMembers(text: string): Result<readonly ListedMember[] | undefined, Unreadable> {
  const json = parseJson(text);
  if (!json.ok) return json;
  if (json.value === null) return ok(undefined);
  const list = asList(json.value);
  return list === undefined ? fail(t`the body is no list of members`) : membersOf(list);
}

function membersOf(list: readonly unknown[]): Result<readonly ListedMember[], Unreadable> {
  if (list.length > LISTED_MEMBERS_MAX) return fail({ members: list.length });
  const members: ListedMember[] = [];
  for (const entry of list) {
    const member = readMember(asRecord(entry));
    if (member === undefined) return fail(t`the body is a list, but not of members`);
    members.push(member);
  }
  return ok(members);
}

/** What `/v1/agent/members` of Nomad's API says. Source: nomad api/agent.go. */
export interface NomadMembers {
  /** Name of the server that answers, `node.region`. */
  readonly self: string;
  readonly region: string;
  readonly members: readonly ListedMember[];
}

export function readNomadMembers(text: string): Result<NomadMembers, Unreadable> {
  const json = parseJson(text);
  if (!json.ok) return json;
  const record = asRecord(json.value);
  const region = asText(field(record, "ServerRegion"));
  const list = asList(field(record, "Members"));
  if (region === undefined || list === undefined) return fail(t`the body is no member list of Nomad`);
  const members = membersOf(list);
  return members.ok
    ? ok({ self: `${asText(field(record, "ServerName")) ?? ""}.${region}`, region, members: members.value })
    : members;
}

/** Serf's count in `/v1/agent/self` of Nomad, whose servers are in one pool. */
export function readNomadStats(text: string): Result<NomadStats, string> {
  const json = parseJson(text);
  if (!json.ok) return json;
  const stats = readStats(asRecord(field(asRecord(field(asRecord(json.value), "stats")), "serf")));
  if (stats === undefined) return fail(t`the body does not describe a server of Nomad`);

  const tls = asRecord(field(asRecord(field(asRecord(json.value), "config")), "TLSConfig"));
  return ok({ ...stats, hasRpcTls: tls && field(tls, "EnableRPC") === true });
}

/** The node ID in `/v1/agent/self` of Consul or Nomad. */
export function readNodeId(text: string): Result<string, string> {
  const json = parseJson(text);
  if (!json.ok) return json;
  const self = asRecord(json.value);
  const member = asRecord(field(self, "Member") ?? field(self, "member"));
  const id = asText(field(asRecord(field(member, "Tags")), "id"));
  return id === undefined ? fail(t`the body has no node ID`) : ok(id);
}

/** `/v1/agent/self`. */
export function readSelf(text: string): Result<ConsulSelf, string> {
  const json = parseJson(text);
  if (!json.ok) return json;
  const self = asRecord(json.value);
  const config = asRecord(field(self, "Config"));
  const nodeName = asText(field(config, "NodeName"));
  if (nodeName === undefined) return fail(t`the body does not describe an agent of Consul`);
  const stats = asRecord(field(self, "Stats"));
  const settings = asRecord(field(self, "DebugConfig"));
  const isServer = field(config, "Server") === true;
  return ok({
    nodeName,
    datacenter: asText(field(config, "Datacenter")) ?? "",
    primaryDatacenter: asText(field(config, "PrimaryDatacenter")) ?? "",
    partition: asText(field(config, "Partition")) ?? "",
    lan: readStats(asRecord(field(stats, "serf_lan"))),
    wan: readStats(asRecord(field(stats, "serf_wan"))),
    printedPeers: asText(field(asRecord(field(stats, "raft")), "latest_configuration")) ?? "",
    hasMeshGateways: field(settings, "ConnectMeshGatewayWANFederationEnabled") === true,
    disabled: {
      coordinates: field(settings, "DisableCoordinates") === true,
      connect: isServer && field(settings, "ConnectEnabled") === false,
      peering: isServer && field(settings, "PeeringEnabled") === false,
    },
  });
}

/**
 * Whether a server's Raft log has ever had an entry, as `/v1/agent/self` of Consul or Nomad says: a new
 * server gets its first one from a leader. Undefined for a client.
 */
export function readHasRaftData(text: string): Result<boolean | undefined, string> {
  const json = parseJson(text);
  if (!json.ok) return json;
  const self = asRecord(json.value);
  const stats = asRecord(field(self, "Stats") ?? field(self, "stats"));
  const raft = asRecord(field(stats, "raft"));
  const counts = ["last_log_index", "last_snapshot_index"].map((name) => asText(field(raft, name)));
  return ok(counts.includes(undefined) ? undefined : counts.some((count) => count !== "0"));
}

/** Whether `/v1/agent/self` of Consul or Nomad describes a server. Of Nomad's agents, only servers gossip. */
export function readIsServer(text: string): Result<boolean, string> {
  const json = parseJson(text);
  if (!json.ok) return json;
  return ok(
    field(asRecord(field(asRecord(json.value), "Config")), "Server") === true || readNomadStats(text).ok,
  );
}

/** `/v1/operator/raft/configuration`. */
export function readRaft(text: string): Result<readonly ConsulRaftPeer[], string> {
  const json = parseJson(text);
  if (!json.ok) return json;
  const servers = asList(field(asRecord(json.value), "Servers"));
  if (servers === undefined) return fail(t`the body is no Raft configuration`);
  const peers = servers.map(asRecord).map(readPeer);
  return peers.some(({ id, address }) => id === "" || address === "")
    ? fail(t`a Raft peer has no id or no address`)
    : ok(peers);
}

/** A server in Raft's configuration, or in Autopilot's answer. */
function readPeer(server: JsonRecord | undefined): ConsulRaftPeer {
  const voter = field(server, "Voter") === true;
  const hasEntries = !voter && lastIndexOf(server) > 0;
  return {
    id: asText(field(server, "ID")) ?? "",
    node: asText(field(server, "Node") ?? field(server, "Name")) ?? "",
    address: asText(field(server, "Address")) ?? "",
    voter,
    leader: field(server, "Leader") === true,
    ...(hasEntries && { hasEntries }),
  };
}

function lastIndexOf(server: JsonRecord | undefined): number {
  return asUint(field(server, "LastIndex"), Number.MAX_SAFE_INTEGER);
}

/** `/v1/status/leader`: `ip:port`, "" while there is none. */
export function readLeader(text: string): Result<string, string> {
  const json = parseJson(text);
  if (!json.ok) return json;
  const leader = asText(json.value);
  return leader === undefined ? fail(t`the body is no leader's address`) : ok(leader);
}

/** `/v1/status/peers`: `ip:port` of each. Nomad writes `null` for none. */
export function readPeers(text: string): Result<readonly string[], string> {
  const json = parseJson(text);
  if (!json.ok) return json;
  const peers = asList(json.value ?? []);
  return peers === undefined
    ? fail(t`the body is no list of peers`)
    : ok(peers.map((peer) => asText(peer) ?? ""));
}

export interface ServerHealth {
  readonly peer: ConsulRaftPeer;
  /** Its last log entry; 0 if Autopilot hasn't reached it. */
  readonly index: number;
  /** As Go prints a duration. It differs in each reading that Autopilot has renewed. */
  readonly lastContact: string;
  readonly isHealthy: boolean;
  /** The leader lists it as failed or left, or not at all. */
  readonly isGone: boolean;
}

export interface ClusterHealth {
  readonly servers: readonly ServerHealth[];
  /** How many servers may fail, and the leader's term. Undefined where Autopilot has no figures yet. */
  readonly mayFail: number | undefined;
  readonly term: number | undefined;
}

/** `/v1/operator/autopilot/health`. */
export function readClusterHealth(text: string): Result<ClusterHealth, string> {
  const json = parseJson(text);
  if (!json.ok) return json;
  const servers = (asList(field(asRecord(json.value), "Servers")) ?? []).map(asRecord);
  const mayFail = field(asRecord(json.value), "FailureTolerance");
  const leader = servers.find((server) => readPeer(server).leader);
  return ok({
    servers: servers.map((server) => ({
      peer: readPeer(server),
      index: lastIndexOf(server),
      lastContact: asText(field(server, "LastContact")) ?? "",
      isHealthy: field(server, "Healthy") === true,
      isGone: ["failed", "left", "none"].includes(asText(field(server, "SerfStatus")) ?? ""),
    })),
    mayFail: typeof mayFail === "number" ? mayFail : undefined,
    term: asUint(field(leader, "LastTerm"), Number.MAX_SAFE_INTEGER) || undefined,
  });
}

/** Nomad's `/v1/regions`, or Consul's `/v1/catalog/datacenters`. Neither needs a token. */
export function readClusterNames(text: string): Result<readonly string[], string> {
  const json = parseJson(text);
  if (!json.ok) return json;
  const names = asList(json.value);
  return names?.every((name) => typeof name === "string") ? ok(names) : fail(t`the body is no list of names`);
}

/** `/v1/health/state/critical`: the nodes whose agents have failed. Consul before 1.5 ignores a filter for them. */
export function readFailedNodes(text: string): Result<readonly string[], string> {
  const json = parseJson(text);
  if (!json.ok) return json;
  const checks = asList(json.value ?? [])?.map(asRecord);
  if (checks === undefined) return fail(t`the body is no list of checks`);

  const ofAgents = checks.filter((check) => field(check, "CheckID") === "serfHealth");
  return ok(ofAgents.flatMap((check) => asText(field(check, "Node")) || []).sort());
}

/** By name. Names and IDs are in lower case, since Consul ignores the case. `ip` is "" if the address is a host name. */
export type CatalogNodes = ReadonlyMap<string, { readonly id: string; readonly ip: string }>;

/** `/v1/catalog/nodes`. */
export function readCatalogNodes(text: string): Result<CatalogNodes, string> {
  const json = parseJson(text);
  if (!json.ok) return json;
  const nodes = asList(json.value)?.map(asRecord);
  if (nodes === undefined) return fail(t`the body is no list of nodes`);

  const lower = (value: unknown): string => (asText(value) ?? "").toLowerCase();
  return ok(
    new Map(
      nodes.map((node) => [
        lower(field(node, "Node")),
        { id: lower(field(node, "ID")), ip: canonicalIp(lower(field(node, "Address"))) },
      ]),
    ),
  );
}

/** `/v1/coordinate/nodes`: by node name, seconds. Entries that are no coordinates are left out. */
export function readCoordinates(
  text: string,
): Result<readonly (readonly [string, VivaldiCoordinate])[], string> {
  const json = parseJson(text);
  if (!json.ok) return json;
  const list = asList(json.value);
  if (list === undefined) return fail(t`the body is no list of coordinates`);
  return ok(
    list.flatMap((entry) => {
      const record = asRecord(entry);
      const node = asText(field(record, "Node"));
      const coordinate = readCoordinate(asRecord(field(record, "Coord")));
      return node === undefined || coordinate === undefined ? [] : [[node, coordinate] as const];
    }),
  );
}

/** `/v1/coordinate/datacenters`: the servers that have a coordinate, by their WAN names, such as `srv-1.fra`. */
export function readWanCoordinates(text: string): Result<readonly string[], string> {
  const json = parseJson(text);
  if (!json.ok) return json;
  const list = asList(json.value);
  if (list === undefined) return fail(t`the body is no list of coordinates`);
  return ok(
    list.map(asRecord).flatMap((map) => {
      // Consul strips the datacenter from the names. Source: consul coordinate_endpoint.go, ListDatacenters.
      const datacenter = asText(field(map, "Datacenter")) ?? "";
      const entries = asList(field(map, "Coordinates")) ?? [];
      return entries.map((entry) => wanName(asText(field(asRecord(entry), "Node")) ?? "", datacenter));
    }),
  );
}

/** A server has a tag for each segment's listener. Source: consul metadata/server.go, IsConsulServer. */
export function namesSegment({ tags }: ListedMember): boolean {
  return tags.some(([name]) => name.startsWith("sl_"));
}

/** Reads the fields directly: a list has thousands of members, and `field` would make this much slower. */
function readMember(record: JsonRecord = {}): ListedMember | undefined {
  const name = asText(record["Name"]);
  const status = statusOf(record["Status"]);
  if (name === undefined || status === undefined) return undefined;

  return {
    name,
    ip: canonicalIp(asText(record["Addr"]) ?? ""),
    port: asUint(record["Port"], 65_535),
    status,
    tags: readTags(asRecord(record["Tags"]) ?? {}),
    versions: [
      asUint(record["ProtocolMin"], 255),
      asUint(record["ProtocolMax"], 255),
      asUint(record["ProtocolCur"], 255),
      asUint(record["DelegateMin"], 255),
      asUint(record["DelegateMax"], 255),
      asUint(record["DelegateCur"], 255),
    ],
  };
}

/** Consul writes a number, Nomad the word. */
function statusOf(value: unknown): SerfStatus | undefined {
  if (typeof value === "number") return SERF_STATUSES[value] ?? "none";
  return SERF_STATUSES.find((status) => status === value);
}

function readTags(record: JsonRecord): Tags {
  const tags: [string, string][] = [];
  for (const key of Object.keys(record)) {
    const value = record[key];
    if (typeof value === "string") tags.push([key, value]);
  }
  return tags;
}

function canonicalIp(text: string): string {
  const ip = parseIp(text);
  return ip.ok ? ip.value : "";
}

/** Serf writes its statistics as texts. */
function readStats(stats: JsonRecord | undefined): SerfStats | undefined {
  const members = Number(asText(field(stats, "members")) ?? NaN);
  if (!Number.isInteger(members) || members < 0) return undefined;
  return {
    members,
    isEncrypted: field(stats, "encrypted") === "true",
    clock: readClock(field(stats, "member_time")),
  };
}

/** Serf writes its clocks as texts. */
export function readClock(text: unknown): number | undefined {
  return typeof text === "string" && /^\d{1,15}$/.test(text) ? Number(text) : undefined;
}

function readCoordinate(record: JsonRecord | undefined): VivaldiCoordinate | undefined {
  const vec = (asList(field(record, "Vec")) ?? []).map(Number);
  const error = Number(field(record, "Error"));
  const adjustment = Number(field(record, "Adjustment"));
  const height = Number(field(record, "Height"));
  const isFinite = [...vec, error, adjustment, height].every(Number.isFinite);
  return vec.length === DIMENSIONS && isFinite ? { vec, error, adjustment, height } : undefined;
}
