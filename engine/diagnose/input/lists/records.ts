/**
 * Finds member lists and Raft peers in an already parsed value of any shape. The other parsers of this folder turn pasted
 * JSON, YAML, HTML and unusual tables into records (plain objects), and this file recognizes those by the names of their
 * fields. For example, `[{ "Name": "web-7", "Addr": "10.1.0.7", "Status": 1 }]` is a list with one alive member. Under a key
 * such as `members`, a record needs only a name.
 *
 * A member's `known` says how much its record showed: all its "tags", only its "type" (role and datacenter), or
 * "nothing". Items of a list that couldn't be understood in full are returned in `unread`.
 *
 * A "ring" is a hash ring of Loki, Tempo or Mimir. Their page /memberlist lists the gossip members (`SortedMembers` in
 * JSON), and a ring's own page lists its "instances".
 *
 * Source: consul api/agent.go, catalog.go, operator_raft.go, operator_autopilot.go; serf cmd/serf/command/members.go; dskit
 * kv/memberlist/status.gohtml, ring/ring_status.gohtml.
 */
import { parseHostPort, parseIp } from "../../../base/address.ts";
import { agentFacts, NO_FACTS, type AgentFacts } from "../../../protocol/products/agentFacts.ts";
import { asList, asRecord, asText, field, type JsonRecord } from "../../../base/foreignJson.ts";
import { SERF_STATUSES } from "../../../protocol/serf/tags.ts";
import {
  ALERTMANAGER,
  isAlertmanager,
  isNamedAtStart,
  RING_SYSTEMS,
  startOfPeer,
} from "../../../view/members/ringRoles.ts";
import type { MemberState, RaftPeer } from "../../../view/pool/poolView.ts";
import type { Member } from "../../evidence/member.ts";
import type { TypedCommand, FoundRecords, FoundMembers, FoundPeers } from "../text/block.ts";
import { isMasked, listedState, tagsOf } from "../text/cells.ts";
import { readNotation } from "./notation.ts";

/** The maximum numbers of members in one list, and of servers in one Raft configuration. */
const LIST_MEMBERS_MAX = 100_000;
const RAFT_PEERS_MAX = 1_000;
const DEPTH_MAX = 12;
/** The states by memberlist's numeric codes, which the page /memberlist shows. */
const MEMBERLIST_STATES: readonly MemberState[] = ["alive", "suspect", "failed", "left"];
/** The words that rings and other programs use for a member's state, besides those of Serf. */
const STATES: Readonly<Record<string, MemberState>> = {
  active: "alive",
  pending: "alive",
  joining: "alive",
  ready: "alive",
  // Alloy
  participant: "alive",
  viewer: "alive",
  terminating: "leaving",
  suspect: "suspect",
  dead: "failed",
  unhealthy: "failed",
};
/** Consul's tables say `server` and `client`, while its `role` tag says `consul` and `node`. */
const ROLES = new Map<string, AgentFacts["role"]>([
  ["server", "server"],
  ["consul", "server"],
  ["client", "client"],
  ["node", "client"],
]);
/** The RPC ports of Consul and Nomad. */
const RAFT_ADDRESS = /:(?:8300|4647)$/;
const VAULT_RAFT_PORT = ":8201";

/**
 * Searches the value recursively. Besides lists and Raft peers, it returns the member counts of `consul info` and the
 * keys of a ring's key-value store. `command` is the command that printed the value.
 */
export function findRecords(value: unknown, command: TypedCommand): FoundRecords {
  const lists: FoundMembers[] = [];
  const raft: FoundPeers[] = [];
  const counts: FoundRecords["counts"][number][] = [];
  const stores: FoundRecords["stores"][number][] = [];
  let hasNoLeader = false;
  /** The leader and the log indexes from `consul info` or the like. They precede the Raft peers that they belong to. */
  let stats: Pick<FoundPeers, "leader" | "log"> = {};

  const walk = (each: unknown, of: TypedCommand, key: string, depth: number): void => {
    if (depth > DEPTH_MAX) return;
    const list = asList(each)?.map(nodeOfService);
    if (list !== undefined) {
      const peers = peersOf(list);
      if (peers !== undefined) raft.push({ ...peers, ...stats });
      const members = peers === undefined ? membersOf(list, of, key) : undefined;
      if (members !== undefined) lists.push(members);
      if (peers === undefined && members === undefined)
        for (const one of list) if (typeof one === "object") walk(one, of, "", depth + 1);
      return;
    }

    const record = asRecord(each);
    if (record === undefined) return;

    if (field(record, "SortedMembers") !== undefined)
      stores.push({ system: "", keys: Object.keys(asRecord(field(record, "Store")) ?? {}) });
    if ("leader_addr" in record) stats = { leader: asText(record["leader_addr"]) ?? "" };
    if ("commit_index" in record) stats = { ...stats, log: logOf(record) };
    hasNoLeader ||= stats.leader === "";

    const inner = poolOf(record, of);
    for (const [key, one] of Object.entries(record)) {
      const text = asText(one);
      const count = /^serf(?:_lan|_wan)?$/.test(key) ? Number(field(asRecord(one), "members")) : 0;
      if (key === "raft_peers" && text !== undefined) walk(text.split(","), inner, "", depth + 1);
      if (count > 0) {
        const failed = Number(field(asRecord(one), "failed")) || 0;
        counts.push({ plane: key === "serf_wan" ? "wan" : "lan", members: count, failed });
      }

      const servers = key.toLowerCase() === "servers" ? asRecord(one) : undefined;
      if (servers !== undefined) walk(Object.values(servers), inner, "", depth + 1);
      else if (typeof one === "object") walk(one, inner, key, depth + 1);
      else if (text !== undefined && /^\[\{\w+:/.test(text))
        walk(readNotation(text).value, inner, "", depth + 1);
    }
  };

  walk(value, command, "", 0);
  return { lists, raft, counts, stores, hasNoLeader };
}

/**
 * A server's last committed and last stored Raft index. After it has installed a snapshot from the leader, its log may
 * end before the snapshot does, so the higher of the two indexes counts.
 */
function logOf(stats: JsonRecord): FoundPeers["log"] {
  const committed = Number(stats["commit_index"]);
  const last = Math.max(Number(stats["last_log_index"]), Number(stats["last_snapshot_index"]));
  return Number.isNaN(committed + last) ? undefined : { committed, last };
}

/**
 * Flattens an item of `/v1/health/service/NAME`, `{ Node: {…}, Service: {…} }`, to its node. Only servers have the
 * service `consul`. Any other value is returned as it is.
 */
function nodeOfService(value: unknown): unknown {
  const node = asRecord(field(asRecord(value), "Node"));
  const service = asRecord(field(asRecord(value), "Service"));
  const name = asText(field(service, "Service"));
  if (node === undefined || name === undefined) return value;
  return { ...node, ServiceName: name, ...(name === "consul" ? { Type: "server" } : {}) };
}

/** Whether this single record is recognizable as a member or a Raft peer, without a list around it. */
export function isRecordOfPool(value: unknown): boolean {
  // Alertmanager's `cluster` object has a name and a status like a member, but it also has `peers`.
  if (field(asRecord(value), "peers") !== undefined) return false;
  const fields = fieldsOf(value);
  const member = memberOf(fields, false);
  return (
    peerOf(value) !== undefined ||
    (member !== undefined && (member.known !== "nothing" || stateOf(fields) !== undefined))
  );
}

/** Whether the value may be an incomplete record of a member or a Raft server. */
export function mayBeOfPool(value: unknown): boolean {
  const fields = fieldsOf(value);
  return ["name", "node", "instanceid", "addr", "address"].some((name) => fields.has(name));
}

function nameOf(fields: Fields): string {
  return textOf(fields, "name", "node", "instanceid") || (isInstance(fields) ? textOf(fields, "id") : "");
}

/** Whether the record is an instance from a ring's page, in its table or its JSON form. */
function isInstance(fields: Fields): boolean {
  return fields.has("instanceid") || fields.has("registeredtimestamp");
}

/**
 * Whether the record is a row of the page /memberlist, copied from a browser: a generated name, an address and a state.
 */
function isPageRow(fields: Fields): boolean {
  return fields.size === 3 && fields.has("state") && fields.has("address") && isNamedAtStart(nameOf(fields));
}

/**
 * Tells whether a list has a ring's instances, the gossip members of Loki, Alertmanager or the like, or neither. `key`
 * is the field that holds the list, and `first` is its first record. `isOurs` recognizes Lanekeeper's own output.
 */
function ringOf(key: string, first: Fields, members: readonly Member[]): Pick<FoundMembers, "ring"> {
  if (isInstance(first)) return { ring: "instances" };
  const isOfPage = key === "SortedMembers" || isPageRow(first);
  const isOurs = first.has("product") && (first.has("inc") || first.has("incarnation"));
  return isOfPage || isOurs || isAlertmanager(members) ? { ring: "members" } : {};
}

/**
 * Lanekeeper's own JSON says in its `pool` field whether a list is LAN or WAN, and complete. This adds both to
 * `command`.
 */
function poolOf(record: JsonRecord, command: TypedCommand): TypedCommand {
  const pool = asRecord(field(record, "pool"));
  const plane = asText(field(pool, "plane"));
  const isPartial = command.isPartial || field(pool, "isWhole") === false;
  return { ...command, isPartial, ...(plane === "lan" || plane === "wan" ? { plane } : {}) };
}

/** A record's fields by normalized name: `NodeStatus`, `node_status` and `Node Status` all become `nodestatus`. */
type Fields = ReadonlyMap<string, unknown>;

function fieldsOf(value: unknown): Fields {
  const record = asRecord(value) ?? {};
  return new Map(Object.entries(record).map(([key, one]) => [key.toLowerCase().replace(/[^a-z]/g, ""), one]));
}

/** The value of the first of these fields that has one, as a string; "" if none has. A `-` counts as empty. */
function textOf(fields: Fields, ...names: readonly string[]): string {
  for (const name of names) {
    const value = fields.get(name);
    if (typeof value === "string" && value !== "" && value !== "-") return value;
    if (typeof value === "number") return String(value);
  }
  return "";
}

/** Reads a list as Raft peers; undefined unless at least half of its items are peers. */
function peersOf(values: readonly unknown[]): FoundPeers | undefined {
  const read = values.slice(0, RAFT_PEERS_MAX).map(peerOf);
  const peers = read.filter((peer) => peer !== undefined);
  if (peers.length === 0 || peers.length < values.length / 2) return undefined;
  return {
    peers,
    unread: values.filter((_, index) => read[index] === undefined).map((value) => JSON.stringify(value)),
  };
}

/** Reads a Raft peer from a record, or from a bare address such as `10.1.0.1:8300` in `/v1/status/peers`. */
function peerOf(value: unknown): RaftPeer | undefined {
  if (typeof value === "string")
    return RAFT_ADDRESS.test(value)
      ? { id: "", node: "", address: value, voter: true, leader: false }
      : undefined;

  const fields = fieldsOf(value);
  const address = textOf(fields, "address", "addr");
  const isPeer = ["suffrage", "voter", "nonvoter", "nodetype", "raftprotocol"].some((name) =>
    fields.has(name),
  );
  if (!isPeer || !/:\d{1,5}$/.test(address) || address.endsWith(VAULT_RAFT_PORT)) return undefined;

  const role = textOf(fields, "suffrage", "nodetype", "status", "state").toLowerCase();
  const isTrue = (name: string): boolean => fields.get(name) === true || /^true$/i.test(textOf(fields, name));
  const isVoter = (): boolean => {
    if (fields.has("voter")) return isTrue("voter");
    if (fields.has("nonvoter")) return !isTrue("nonvoter");
    // Autopilot's `NodeType` is what a server is meant to become, so its current `Status` takes precedence.
    if (["non-voter", "staging"].includes(textOf(fields, "status"))) return false;
    return role === "voter" || role === "leader";
  };

  return {
    id: textOf(fields, "id"),
    node: textOf(fields, "node", "name"),
    address,
    voter: isVoter(),
    leader: isTrue("leader") || [fields.get("status"), fields.get("state")].includes("leader"),
    ...(!isVoter() && Number(textOf(fields, "lastindex", "commitindex")) > 0 && { hasEntries: true }),
  };
}

/** Reads a list as members; undefined unless at least half of its items are. `key` is the field that holds the list. */
function membersOf(values: readonly unknown[], command: TypedCommand, key: string): FoundMembers | undefined {
  // Alertmanager's `peers` field lists only members that are alive.
  const isOfPeers = key.toLowerCase() === "peers";
  const isUnderMembersKey = isOfPeers || /members$/i.test(key);

  const members: Member[] = [];
  const unread: string[] = [];
  let catalogNodes = 0;
  for (const value of values) {
    const fields = fieldsOf(value);
    // Skip external nodes: they were registered in Consul's catalog by hand, and don't gossip.
    if (textOf(fieldsOf(fields.get("meta")), "externalnode") === "true") continue;

    const read = members.length < LIST_MEMBERS_MAX ? memberOf(fields, isUnderMembersKey) : undefined;
    const member = read !== undefined && key === "SortedMembers" ? { ...read, known: "tags" as const } : read;
    // A record is complete if it has a state and some facts, or is of a kind that never has a state.
    const isWhole =
      isOfCatalog(fields) ||
      isStateless(fields) ||
      (stateOf(fields) !== undefined && member?.known !== "nothing");
    if (member === undefined || !(isOfPeers || isWhole)) unread.push(JSON.stringify(value));
    if (member === undefined) continue;

    // Under `peers`, a record with just a name and an address is an Alertmanager, whatever it is called.
    const system = fields.size === 2 ? { system: ALERTMANAGER } : {};
    members.push(isOfPeers ? { ...member, ...system, state: "alive", known: "tags" } : member);
    if (isOfCatalog(fields)) catalogNodes += 1;
  }

  if (members.length === 0 || members.length < values.length / 2) return undefined;
  // Records with only a name and an address could be anything, so they count only under a key such as `members`.
  if (!isUnderMembersKey && members.every(({ known, state }) => known === "nothing" && state === "unknown"))
    return undefined;

  const isPartial = command.isPartial || values.some((value) => fieldsOf(value).has("servicename"));
  const ring = ringOf(key, fieldsOf(values[0]), members);
  return {
    members,
    unread,
    command: { ...command, isPartial },
    isCatalog: catalogNodes === members.length,
    ...ring,
  };
}

/** Whether the record is a node from `/v1/catalog/nodes` or `consul catalog nodes`, which show no state. */
function isOfCatalog(fields: Fields): boolean {
  const isNode = fields.has("node") && !["status", "state", "tags"].some((name) => fields.has(name));
  return isNode && ["dc", "datacenter", "taggedaddresses", "createindex"].some((name) => fields.has(name));
}

/**
 * Whether the record lacks a status by design, and not because it is damaged: either the user selected fields such as
 * `name` and `dc`, or it is from `nomad server members -detailed` before Nomad 1.0.
 */
function isStateless(fields: Fields): boolean {
  const isPicked =
    fields.has("name") && textOf(fields, "dc") !== "" && !fields.has("id") && !fields.has("state");
  return !fields.has("status") && (isPicked || /(?:^|,)role=nomad(?:,|$)/.test(textOf(fields, "tags")));
}

function memberOf(fields: Fields, isUnderMembersKey: boolean): Member | undefined {
  const name = nameOf(fields);
  if (name === "") return undefined;

  // A distributor registers in its ring with port 0, as in `10.1.0.7:0`. Drop that port.
  const text = textOf(fields, "addr", "address", "ip", "ipaddress").replace(/(?<=\.\d+|\]):0$/, "");
  const address = parseHostPort(text, 0);
  const ip = parseIp(address.ok ? address.value.host : text);
  const port = Number(textOf(fields, "port"));
  const state = stateOf(fields);

  // The address may be masked or missing. The record is then a member only if something else shows it, such as a state.
  const isMember =
    state !== undefined ||
    isUnderMembersKey ||
    isStateless(fields) ||
    (isOfCatalog(fields) && isMasked(text));
  if (!ip.ok && !isMember) return undefined;

  const portInAddress = address.ok ? address.value.port : 0;
  return {
    name,
    ip: ip.ok ? ip.value : "",
    port: port > 0 && port <= 65_535 ? port : portInAddress,
    state: state ?? (isOfCatalog(fields) || isStateless(fields) ? "alive" : "unknown"),
    ...factsOf(fields),
    ...systemOf(name, fields),
    ...(isInstance(fields) ? placeInRing(fields) : {}),
  };
}

function placeInRing(fields: Fields): Pick<Member, "zone" | "isJoining" | "hasNoTokens" | "isReadOnly"> {
  const zone = textOf(fields, "availabilityzone", "zone");
  const isJoining = /^(?:pending|joining)$/i.test(textOf(fields, "state"));
  const hasNoTokens = isJoining && Number(asList(fields.get("tokens"))?.length ?? fields.get("tokens")) === 0;
  const isReadOnly = fields.get("readonly") === true || textOf(fields, "readonly") === "true";
  return {
    ...(zone === "" ? {} : { zone }),
    ...(isJoining ? { isJoining } : {}),
    ...(hasNoTokens ? { hasNoTokens } : {}),
    ...(isReadOnly ? { isReadOnly } : {}),
  };
}

/**
 * The software that a member runs, if the record shows it. Alertmanager's names are ULIDs, and Lanekeeper's own output
 * has a `product` field.
 */
function systemOf(name: string, fields: Fields): Pick<Member, "system"> {
  const isPeer = startOfPeer(name) !== undefined && !fields.has("tags");
  const system = isPeer ? ALERTMANAGER : textOf(fields, "product");
  return system === ALERTMANAGER || RING_SYSTEMS.includes(system) ? { system } : {};
}

/**
 * A numeric `Status` is Serf's code, and a numeric `State` is memberlist's. Undefined if the record has no known state.
 */
function stateOf(fields: Fields): MemberState | undefined {
  const status = textOf(fields, "status");
  const state = textOf(fields, "state");
  if (/^\d$/.test(status)) return listedState(SERF_STATUSES[Number(status)] ?? "none");
  if (/^\d$/.test(state)) return MEMBERLIST_STATES[Number(state)];
  const word = textOf(fields, "status", "state", "serfstatus").toLowerCase();
  if (word === "none") return "unknown";
  const known = STATES[word] ?? listedState(word);
  return known === "unknown" ? undefined : known;
}

/** The member's product, role and datacenter, from its tags or else from columns such as Type and DC. */
function factsOf(fields: Fields): Pick<Member, "agent" | "known"> {
  const tags = fields.get("tags");
  if (typeof tags === "string") return { agent: agentFacts(tagsOf(tags)), known: "tags" };
  if (tags === null || asRecord(tags) !== undefined)
    return { agent: agentFacts(textsOf(tags)), known: "tags" };
  const datacenter = textOf(fields, "dc", "datacenter");
  const role = textOf(fields, "type", "role");
  if (datacenter !== "") return { agent: typedFacts(fields, datacenter, role), known: "type" };
  // Members of a ring never have tags or a datacenter. Nothing is missing from their records, so their tags count as
  // known.
  const isOfRing =
    /^\d$/.test(textOf(fields, "state")) ||
    isInstance(fields) ||
    fields.get("dc") === "-" ||
    fields.has("inc") ||
    fields.has("isself") ||
    isPageRow(fields);
  return { agent: NO_FACTS, known: isOfRing ? "tags" : "nothing" };
}

function typedFacts(fields: Fields, datacenter: string, role: string): AgentFacts {
  const region = textOf(fields, "region");
  return {
    ...NO_FACTS,
    product: region === "" ? "consul" : "nomad",
    role: ROLES.get(role) ?? (region === "" ? "unknown" : "server"),
    datacenter,
    region,
    build: textOf(fields, "build"),
  };
}

/** Keeps strings and numbers, as strings. The record has no prototype, because its keys are untrusted. */
function textsOf(value: unknown): Readonly<Record<string, string>> {
  const tags = Object.create(null) as Record<string, string>;
  for (const [key, text] of Object.entries(asRecord(value) ?? {}))
    if (typeof text === "string" || typeof text === "number") tags[key] = String(text);
  return tags;
}
