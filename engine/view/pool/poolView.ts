/**
 * `PoolView`: everything that is known about one gossip pool at one moment, with functions to read it. The "observer"
 * (the code that watches a pool) builds it, and screens, reports and recordings read it. It is structured-clone safe,
 * so that worker, extension and webview hold the same data.
 *
 * Members are stored in columns, with one row per member, and each string is stored once: the name of member 3 is
 * `view.strings[view.columns.name[3]]`. A member's id is its row, and is stable while the pool lists it. A member that
 * is gone for good is `reaped`. Rows are never removed, but that of a member that is gone may pass to a new name.
 *
 * Many optional fields are absent in an older recording: a file with a pool's history, which the user can play back. A "ring"
 * is a hash ring that Loki, Mimir or Tempo keep in their pool.
 */
import { areSame } from "../../base/collections.ts";
import { withPort } from "../../base/hostPort.ts";
import type { Message } from "../../base/message.ts";
import type { PoolKind, Plane } from "../../base/products.ts";
import type { AskedPeer } from "./askedPeers.ts";
import type { CensusView } from "./census.ts";
import type { MemberColumns } from "./columns.ts";
import type { KnownPeers } from "./knownPeers.ts";
import type { Federated } from "./otherDatacenters.ts";
import type { Certainty } from "../kinds/findingKinds.ts";
import { peerName } from "./peerName.ts";
import type { RingCopy, UnreadRing } from "./ringCopy.ts";
import type { LinkCount, RaftAnswer, RaftPeer, ServerSummary } from "./raft.ts";
import type { ServerReading } from "./serverList.ts";
import type { PathFault } from "../kinds/kindRow.ts";
import type { Subject } from "../kinds/subject.ts";
import type { Brief } from "../kinds/reportParts.ts";
import type { TestClusterInfo } from "./testClusterInfo.ts";

/** Serf's states, as on screen; the position is the code in the `state` column. */
export const MEMBER_STATES = ["unknown", "alive", "suspect", "failed", "leaving", "left", "reaped"] as const;
export type MemberState = (typeof MEMBER_STATES)[number];

/** The code of a state in the `state` columns. */
export function stateCode(state: MemberState): number {
  return MEMBER_STATES.indexOf(state);
}

/** The state of a code; for an unknown code, `unknown`. */
export function stateOf(code: number | undefined): MemberState {
  return MEMBER_STATES[code ?? 0] ?? "unknown";
}

/** Row number of a member. */
export type MemberId = number;
/** Index into `PoolView.strings`. */
export type StringId = number;

export type { PoolKind, Plane, RaftPeer };
/**
 * How the pool is read:
 * - `shadow`: we speak the gossip protocol to its members, without joining.
 * - `api`: through an agent's API.
 * - `member`: Lanekeeper has joined the pool.
 * - `cluster`, `simulation`: from the memory of a test cluster, on sockets or in virtual time.
 * - `recording`: from a file.
 * - `evidence`: unused, but still accepted in recordings.
 */
export type AttachMode = "shadow" | "api" | "member" | "cluster" | "simulation" | "recording" | "evidence";

/** What the pool is and how it is watched. */
export interface PoolInfo {
  /** Stable id of this observed pool, also the key of its worker and panel. */
  readonly id: string;
  /** Shown name, such as "dc1 LAN". */
  readonly name: string;
  readonly kind: PoolKind;
  readonly plane: Plane;
  readonly attach: AttachMode;
  readonly environment: "production" | "staging" | "development" | "unknown";
  readonly encrypted: boolean | undefined;
  /** Set if a server's API says that its datacenter reaches the others through mesh gateways. Gossip doesn't show that. */
  readonly hasMeshGateways?: true;
  /** Set on the view of another datacenter whose own pool isn't judged. `../cluster/forwardedView.ts` makes it. */
  readonly isForwarded?: true;
  /** Set on another datacenter's LAN pool that is read only so that its members are shown and counted. */
  readonly isOnlyListed?: true;
  /** Whether this machine is too slow for the built-in members of a test cluster that has no fault. Absent in recordings. */
  readonly isMachineTooSlow?: boolean;
  /** Set if the pool belongs to a test cluster that runs on this machine. Absent in recordings. */
  readonly testCluster?: TestClusterInfo | undefined;
}

/** A member that was asked, and its last answer. A pool has no global state, only its members' own views. */
export interface Reporter {
  /** Member asked, when its name is known. */
  readonly member: MemberId | undefined;
  /** `ip:port` that was asked. */
  readonly address: string;
  /** ms since 1970 of the last answer; 0 before the first. */
  readonly answeredAtMs: number;
  /** Why the last request failed; undefined while it answers. */
  readonly problem: PoolProblem | undefined;
  /** The state code that it gave for each member, by id; 0 if it didn't list that member. May be shorter than `count`. */
  readonly states: Uint8Array;
  /** The incarnation that it gave for each member. */
  readonly incarnations: Uint32Array;
  /** Why its list may be incomplete, such as an ACL filter: members that are not in it may still be there. */
  readonly partial?: Message;
  /**
   * `strays` (ring entries without a running member) and `partitions` are present only if the answer included the
   * rings. Recordings leave both out.
   */
  readonly strays?: readonly StrayInstance[];
  readonly partitions?: readonly OwnedPartition[];
}

/** The host that the user gave for a pool. */
export interface NamedHost {
  readonly host: string;
  readonly port: number;
  /** What it resolves to. Empty for a name that only a tunnel or a proxy resolves. */
  readonly addresses: readonly NamedAddress[];
  /** The answers of the peers that the pool lists. */
  readonly peers?: readonly AskedPeer[];
}

export interface NamedAddress {
  readonly ip: string;
  /**
   * Set if no running member has this IP address, so that we asked it directly. `asPeer`: it lists itself as a running
   * member. `forOthers`: it lists only other addresses, as a load balancer does. `none`: it didn't answer.
   */
  readonly answer?: "asPeer" | "forOthers" | "none";
}

/** A Kafka partition, as a partition ring lists it. */
export interface OwnedPartition {
  readonly key: string;
  readonly number: number;
  /** Names of the running members that own it. */
  readonly members: readonly string[];
}

/** An entry of a ring that belongs to no running member of the pool. */
export interface StrayInstance {
  /** The ring's key; "" if its page doesn't say. */
  readonly key: string;
  readonly id: string;
  readonly ip: string;
  /** Its heartbeat has stopped, although it didn't announce that it is leaving. */
  readonly isUnhealthy: boolean;
}

/** An instance in a ring whose heartbeats have stopped. */
export interface DeadInstance {
  readonly id: string;
  readonly ip: string;
  /** Its ring's role, or the key of a ring that Lanekeeper doesn't know. */
  readonly ring: string;
  /** The page on which it can be removed ("forgotten"), such as `http://10.1.0.4:3100/ring`; "" if that isn't known. */
  readonly url: string;
  /** Set if we didn't ask the instance itself. It may be running, and only be cut off from the members that we asked. */
  readonly isUnasked?: true;
}

/**
 * Raft's configuration as one server reported it. An empty list of these means "not known", never "no peers".
 */
export interface ReportedRaft {
  /** The address that was asked, as in `Reporter.address`. */
  readonly reporter: string;
  /** ms since 1970. */
  readonly readAtMs: number;
  readonly peers: readonly RaftPeer[];
}

/**
 * Network coordinate of a member, in seconds; only `error` has no unit. Source: serf
 * coordinate/coordinate.go.
 */
export interface Coordinate {
  readonly vec: readonly number[];
  readonly error: number;
  readonly adjustment: number;
  readonly height: number;
}

/** One open accusation: `accuser` says that `accused` does not answer. */
export interface Accusation {
  readonly accused: MemberId;
  readonly accuser: MemberId;
  /** When the accusation was first received, ms since 1970. */
  readonly sinceMs: number;
  readonly incarnation: number;
}

/**
 * A contact between two datacenters: members of one in the LAN pool of the other, or a WAN link between
 * servers.
 */
export interface EdgeRow {
  readonly id: string;
  readonly plane: Plane;
  /** The datacenters at both ends. They are equal if two pools of the same name have merged. */
  readonly from: string;
  readonly to: string;
  /** Members of `to` that are in the pool of `from`. */
  readonly members: readonly MemberId[];
  readonly firstSeenMs: number;
  /** `ip:port` of the first of them. */
  readonly address: string;
  /** Whether this contact is normal: server to server over the WAN. */
  readonly expected: boolean;
}

/** A problem with our own access to a pool, such as a wrong key or a timeout, with texts for the user. */
export interface PoolProblem {
  readonly kind:
    | "unresolved"
    | "noListener"
    | "unreachable"
    | "timeout"
    | "notGossip"
    | "wrongKey"
    | "keyNeeded"
    | "keyNotNeeded"
    | "labelMismatch"
    | "garbage"
    | "tooLarge"
    | "stalled"
    | "udpBlocked"
    /** The address that the user gave seems to be a tunnel, since no member has it. */
    | "tunnel"
    /** Like `tunnel`, and no member can be reached at its own address. */
    | "tunnelOnly"
    /** We connect through an SSH bastion or a proxy, which carries no UDP. */
    | "via"
    | "login"
    /** We have stopped asking this address, for example because it now leads to another pool. */
    | "quarantined"
    | "refused"
    | "overLimit"
    | "forbidden"
    | "tls"
    | "notAgent"
    | "partial"
    /** The list has all members of one admin partition, and no others. */
    | "onePartition"
    /** The token may not read Raft's IDs and votes. Leader and peers are known. */
    | "votersRefused"
    /** The API gives no member list, but servers still say who leads. */
    | "raftOnly"
    /** Several agents answer at one URL, as behind a load balancer, and they don't all follow the same leader. */
    | "severalAgents"
    /** An address of a named cluster leads to another cluster. */
    | "stranger"
    /** A URL of a named cluster shows too little to tell which cluster it leads to, so it gets no token. */
    | "unproved"
    | "kubectl"
    /** Kubernetes denies us a permission. */
    | "rights"
    | "unlistedPods"
    | "internal";
  /** One or two sentences: what happened and where. */
  readonly message: Message;
  /** What to do about it. */
  readonly advice: Message;
  /** Set if connecting through a bastion may help. A terminal then names its flag, and the editor has a button. */
  readonly mayNeedVia?: true;
  /**
   * A more exact reason, where the code needs one:
   * - `absent`: this version of the agent, or a proxy, has no such route.
   * - `rpc`: the agent says that its connection to a server failed.
   * - `ownKey`: most members refuse our gossip key.
   * - `disabled`: the agent's configuration turns this route off.
   * - `noServers`: the agent says that it knows no server.
   * - `noLeader`: the agent knows no leader, and so can't check a token.
   * - `unknownToken`: the token doesn't exist, or the server that looked it up has only just started.
   * - `tokenRefused`: the agent gives no member list for the token that we sent.
   * - `withheld`: we chose not to send a secret to this address.
   * - `unchallenged`: it is a `stranger` only if another address proves the cluster.
   */
  readonly cause?:
    | "absent"
    | "rpc"
    | "ownKey"
    | "disabled"
    | "noServers"
    | "noLeader"
    | "unknownToken"
    | "tokenRefused"
    | "withheld"
    | "unchallenged";
  /** The API that got no secret because it didn't prove to be of the secret's cluster. A terminal adds the command. */
  readonly unprovedApi?: { readonly url: string; readonly isHomeUnread: boolean };
  /** Where a `stranger` answers. */
  readonly address?: string;
  /** Set with the cause `rpc`. */
  readonly fault?: PathFault;
  /** What a TLS connection lacked, so that the editor can ask for just that. */
  readonly needs?: "https" | "ca" | "serverName" | "clientCertificate";
  /** The names in the agent's certificate, if the user's own CA has signed it and only its name was unexpected. */
  readonly verifiedNames?: readonly string[];
}

/**
 * A conclusion of the diagnosis about the pool, such as "Quorum lost", and how certain it is. Made by
 * `observe/client/findings/liveFindings.ts`.
 */
export interface FindingRow {
  readonly id: string;
  /** A `FindingKind`, unless a later release has recorded it. */
  readonly kind: string;
  readonly certainty: Certainty;
  readonly sentence: Message;
  readonly evidence: readonly Message[];
  /** What would make the finding certain; "" if it is certain already. */
  readonly toBeCertain: Message;
  /** Set if only the pool's owners can make it certain, by saying which members are meant to be one pool. */
  readonly needsLanes?: true;
  /** Set if the first step is to separate two merged pools with firewall rules. */
  readonly mayCut?: true;
  /**
   * Set if the finding is that the cluster differs from when we saw it earlier, such as by a new cluster ID. It ends if
   * the user accepts this change, which `changeOf` has named.
   */
  readonly change?: string;
  /** The advice on what to do first. */
  readonly firstStep: Message;
  /** Absent in older recordings. */
  readonly subject?: Subject;
  /** The members' names and the short form of the first step, for the report. */
  readonly brief?: Brief;
  readonly members: readonly MemberId[];
  /** For a merge of two pools, if they can be told apart. Absent in older recordings, so read it with `sidesOfFinding`. */
  readonly sides?: MergeSides;
  readonly sinceMs: number;
}

/** The pool's own side, and the one that the finding names. A member whose side is unclear is on neither. */
export type MergeSides = readonly [own: MergeSide, foreign: MergeSide];

export interface MergeSide {
  readonly name: string;
  /** What selects it as `--a` or `--b`, such as `prod-*`. It may miss members that are gone. */
  readonly selector?: string;
  /** Also those that have failed or left. */
  readonly members: readonly MemberId[];
}

/** What a finding says, without the rows of the view that it was found in. */
export type FindingWords = Omit<FindingRow, "members" | "sides" | "sinceMs">;

/** One member's tags as alternating key and value string ids. */
export type TagSet = readonly StringId[];

/** The whole view at one revision. */
export interface PoolView {
  readonly revision: number;
  readonly info: PoolInfo;
  /** ms since 1970 of this revision. */
  readonly atMs: number;
  /** The number of rows in `columns`, including reaped members. */
  readonly count: number;
  readonly strings: readonly string[];
  readonly tagSets: readonly TagSet[];
  readonly columns: MemberColumns;
  readonly coordinates: ReadonlyMap<MemberId, Coordinate>;
  readonly accusations: readonly Accusation[];
  readonly reporters: readonly Reporter[];
  /** Only in the combined list of a cluster, whose `info` describes just one pool: the rows that a WAN pool lists. */
  readonly wanRows?: ReadonlySet<MemberId>;
  /** The Lanekeepers that have joined this pool. They have no rows. Absent in recordings. */
  readonly observers?: readonly JoinedObserver[];
  /** True from the event `poolSilent` until `poolAnswers`. */
  readonly isSilent?: boolean;
  /**
   * ms since 1970 from which the view is out of date, as after this machine has slept. Absent in test clusters.
   */
  readonly overdueAtMs?: number;
  readonly edges: readonly EdgeRow[];
  readonly findings: readonly FindingRow[];
  /**
   * The members grouped by tags, names or networks, to spot two pools that have merged. Absent before the first answer.
   * A recording has no groups.
   */
  readonly census?: CensusView;
  readonly problems: readonly PoolProblem[];
  readonly traffic: OwnTraffic;
  /** How many pings were answered. Absent before the first, and for an API, pasted output or a recording. */
  readonly answeredPings?: number;
  /**
   * Raft's configuration: one entry per API that was asked, including APIs that are read alongside gossip. Absent or
   * empty with gossip alone.
   */
  readonly raft?: readonly ReportedRaft[];
  /** What a Consul agent's API says about the other datacenters, if it is asked about them. */
  readonly federated?: Federated | undefined;
  /** What the servers and APIs last said about Raft. */
  readonly raftAnswers?: readonly RaftAnswer[];
  /** A summary of each datacenter's servers: how many run, and which one leads. Absent in older recordings. */
  readonly servers?: readonly ServerSummary[];
  /**
   * The last server whose election Consul announced by gossip. No announcement says that a
   * leader is lost, so this never shows that there is one now.
   */
  readonly lastElected?: MemberId;
  /**
   * How many links between datacenters pass or fail our pings. Only for a WAN pool in `shadow` mode.
   */
  readonly links?: LinkCount;
  /** The host that the user gave. Only for a live pool without Raft, outside Kubernetes. */
  readonly named?: NamedHost;
  /** Only for a pool that forgets its dead. Absent in recordings. */
  readonly peers?: KnownPeers | undefined;
  /** What the monitor's lists of servers are made from. Absent in recordings. */
  readonly serverReadings?: readonly ServerReading[];
  /** The failed clients that were seen to be replaced. Absent in recordings. */
  readonly replaced?: readonly string[] | undefined;
  /** The ring instances whose heartbeats have stopped. Present while a ring is read. */
  readonly deadInstances?: readonly DeadInstance[] | undefined;
  /** The rings according to the member whose address the user gave. A recording has no instances. */
  readonly ringCopy?: RingCopy | undefined;
  /** The rings whose pages the member should show, but doesn't. */
  readonly unreadRings?: readonly UnreadRing[] | undefined;
  /** The datacenters that the asked server has dropped without a restart, as after a force-leave. Absent in recordings. */
  readonly removedDatacenters?: readonly string[] | undefined;
  /** The ring has one ingester, and the replication factor is unknown. */
  readonly hasLoneIngester?: boolean | undefined;
  /** The pairs of datacenters between whose servers the last ping was answered. */
  readonly passingLinks?: readonly (readonly [string, string])[];
  /** The members are exactly the installation's pods, so none can have been forgotten. */
  readonly arePodsListed?: boolean | undefined;
  /** Only for a pool that is read through `kubectl`. Absent in recordings. */
  readonly kube?: KubePlace;
}

/** Where `kubectl` finds a pool's pods. `context` is "" if there is none. */
export interface KubePlace {
  readonly context: string;
  readonly namespace: string;
}

/** What the observer itself has sent and received, and its limits. */
export interface OwnTraffic {
  readonly packetsOut: number;
  readonly bytesOut: number;
  readonly packetsIn: number;
  readonly bytesIn: number;
  readonly streamsOut: number;
  /** Datagrams that we did not ask for: somebody takes the observer for a member. */
  readonly packetsUnasked: number;
  /** The most that the observer allows itself to send in `shadow` mode, per second. */
  readonly budgetPacketsPerSecond: number;
  readonly budgetBytesPerSecond: number;
}

/** For a source that sends nothing. */
export const NO_TRAFFIC: OwnTraffic = {
  packetsOut: 0,
  bytesOut: 0,
  packetsIn: 0,
  bytesIn: 0,
  streamsOut: 0,
  packetsUnasked: 0,
  budgetPacketsPerSecond: 0,
  budgetBytesPerSecond: 0,
};

/** One member as a plain object, for a details pane, a tooltip or JSON; never for loops over all. */
export interface MemberRow {
  readonly id: MemberId;
  readonly name: string;
  /** `ip:port`; "" for a member that Serf still remembers by name but memberlist has dropped. */
  readonly address: string;
  readonly ip: string;
  readonly port: number;
  readonly state: MemberState;
  readonly incarnation: number;
  readonly tags: Readonly<Record<string, string>>;
  readonly datacenter: string;
  readonly versions: readonly number[];
  readonly rttMs: number | undefined;
  readonly stateSinceMs: number;
  readonly firstSeenMs: number;
  readonly lastSeenMs: number;
}

/**
 * `ip:port`, or "" if unknown. It avoids `base/address.ts`, whose library isn't bundled with the dashboard.
 */
export function addressOf({ columns, strings }: PoolView, id: MemberId): string {
  const ip = strings[columns.ip[id] ?? 0] ?? "";
  const port = columns.port[id] ?? 0;
  return ip === "" ? "" : withPort(ip, port);
}

export function memberName({ columns, strings }: PoolView, id: MemberId): string {
  return strings[columns.name[id] ?? 0] ?? "";
}

/** The members that have this value in a column. Fast if they are few. */
export function idsWith({ count }: PoolView, column: Uint8Array, value: number): MemberId[] {
  const ids: MemberId[] = [];
  for (let id = column.indexOf(value); id >= 0 && id < count; id = column.indexOf(value, id + 1))
    ids.push(id);
  return ids;
}

/** The name to display: the member's name, or its pod or address if the name is random. */
export function shownName(view: PoolView, id: MemberId): string {
  const { strings, columns } = view;
  return peerName({
    name: memberName(view, id),
    ip: strings[columns.ip[id] ?? 0],
    port: columns.port[id],
    pod: strings[columns.pod[id] ?? 0],
  });
}

export function findMember({ columns, strings, count }: PoolView, name: string): MemberId | undefined {
  const id = columns.name.subarray(0, count).indexOf(strings.indexOf(name));
  return id < 0 ? undefined : id;
}

/** For many names. */
export const idsByName = whileSameMembers((view): ReadonlyMap<string, MemberId> => {
  const ids = new Map<string, MemberId>();
  for (let id = 0; id < view.count; id += 1) ids.set(memberName(view, id), id);
  return ids;
});

/** Members can share a shown name, such as two that ran in the same pod. */
export const idsByShownName = whileSameMembers((view): ReadonlyMap<string, readonly MemberId[]> =>
  Map.groupBy(allIds(view), (id) => shownName(view, id)),
);

/** `addressOf` of each member, by id. */
export const allAddresses = whileSameMembers((view): readonly string[] =>
  allIds(view).map((id) => addressOf(view, id)),
);

export function allIds({ count }: Pick<PoolView, "count">): MemberId[] {
  const ids: MemberId[] = [];
  for (let id = 0; id < count; id += 1) ids.push(id);
  return ids;
}

/**
 * Caches what depends only on the members' names, addresses and pods. A delta that changes none of them, such as one
 * with new states and round trips, keeps those columns and the strings.
 */
export function whileSameMembers<T>(of: (view: PoolView) => T): (view: PoolView) => T {
  const known = new WeakMap<Uint32Array, { readonly inputs: readonly unknown[]; readonly value: T }>();
  return (view) => {
    const { name, ip, port, pod } = view.columns;
    const inputs = [view.count, view.strings, ip, port, pod];
    const last = known.get(name);
    if (last !== undefined && areSame(last.inputs, inputs)) return last.value;

    const value = of(view);
    known.set(name, { inputs, value });
    return value;
  };
}

/** "" for a member without one. */
export function memberDatacenter({ columns, strings }: PoolView, id: MemberId): string {
  return strings[columns.datacenter[id] ?? 0] ?? "";
}

/** Whether the pool belongs to a test cluster. Those never cause notifications. */
export function isTest({ info }: Pick<PoolView, "info">): boolean {
  return info.testCluster !== undefined || isReadFromMemory({ info });
}

/** Whether the view is read from the memory of a test cluster's built-in members, without a network in between. */
export function isReadFromMemory({ info }: Pick<PoolView, "info">): boolean {
  return info.attach === "cluster" || info.attach === "simulation";
}

export type StateCounts = Readonly<Record<MemberState, number>>;

export function countStates({ count, columns }: PoolView): StateCounts {
  const byCode = new Uint32Array(256);
  for (let id = 0; id < count; id += 1) {
    const code = columns.state[id] ?? 0;
    byCode[code] = (byCode[code] ?? 0) + 1;
  }
  return Object.fromEntries(MEMBER_STATES.map((state, code) => [state, byCode[code]])) as StateCounts;
}

/** Reads one row out of the columns. */
export function memberRow(view: PoolView, id: MemberId): MemberRow {
  const { columns, strings } = view;
  const rttMs = columns.rttMs[id];
  return {
    id,
    name: memberName(view, id),
    address: addressOf(view, id),
    ip: strings[columns.ip[id] ?? 0] ?? "",
    port: columns.port[id] ?? 0,
    state: stateOf(columns.state[id]),
    incarnation: columns.incarnation[id] ?? 0,
    tags: tagRecord(view, id),
    datacenter: memberDatacenter(view, id),
    versions: [...columns.versions.subarray(6 * id, 6 * id + 6)],
    rttMs: rttMs === undefined || Number.isNaN(rttMs) ? undefined : rttMs,
    stateSinceMs: columns.stateSinceMs[id] ?? 0,
    firstSeenMs: columns.firstSeenMs[id] ?? 0,
    lastSeenMs: columns.lastSeenMs[id] ?? 0,
  };
}

/** A member's tags; keys come from the network, so the record has no prototype. */
export function tagRecord(
  view: Pick<PoolView, "columns" | "tagSets" | "strings">,
  id: MemberId,
): Readonly<Record<string, string>> {
  const tags = Object.create(null) as Record<string, string>;
  const set = view.tagSets[view.columns.tags[id] ?? 0] ?? [];
  for (let i = 0; i + 1 < set.length; i += 2) {
    tags[view.strings[set[i] ?? 0] ?? ""] = view.strings[set[i + 1] ?? 0] ?? "";
  }
  return tags;
}

/** A Lanekeeper that has joined a pool, as the pool last listed it. */
export interface JoinedObserver {
  readonly name: string;
  /** `ip:port`; "" if only its name is known. */
  readonly address: string;
  readonly state: MemberState;
}
