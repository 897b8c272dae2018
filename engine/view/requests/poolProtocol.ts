/**
 * The messages between the extension and the worker thread that observes one pool. The central type is `AttachRequest`,
 * which says how to reach the pool; the command line uses it too. To "attach" is to begin observing: the extension
 * sends `attach`, and gets a `snapshot` of the pool's state (its "view"), then `delta` (changes to the view) and
 * `events` messages, until it sends `detach`.
 *
 * A pool is read through an agent's API, as a "guest" (speaking the gossip protocol without joining), or as a member. A
 * "merge" means that two pools which should be separate have joined; its "sides" are those pools.
 *
 * A worker has only one pool, so no message can name a second one. All messages are structured-clone safe. Keys travel
 * as bytes, and only to the worker.
 */
import type { ClusterId } from "../pool/clusterIds.ts";
import type { Address } from "../../base/address.ts";
import type { Message } from "../../base/message.ts";
import type { RaftKind } from "../../base/products.ts";
import type { Via } from "../../base/via.ts";
import type { Background } from "../report/background.ts";
import type { PingResult } from "./checkResult.ts";
import type { SecondSet } from "../pool/census.ts";
import type { MemberOrigin } from "../pool/columns.ts";
import type { ViewDelta } from "../pool/delta.ts";
import type { PoolEvent } from "../pool/event.ts";
import type { KnownPeers } from "../pool/knownPeers.ts";
import type { KeyringAnswer } from "./keyring.ts";
import type { SharedRaft } from "../cluster/sameCluster.ts";
import type { PoolInfo, PoolKind, PoolProblem, Plane, PoolView } from "../pool/poolView.ts";
import type { WireAnswer, WireRequest } from "./wireMessages.ts";

/**
 * TLS settings for an HTTPS address; certificates and keys are PEM text. The client's private key is a secret
 * like a token.
 */
export interface TlsIdentity {
  readonly ca?: string;
  readonly clientCertificate?: string;
  readonly clientKey?: string;
  /** The name that the server's certificate must have, instead of the host's. */
  readonly serverName?: string;
}

/** The paths of the files from which a `TlsIdentity` was read. */
export type TlsFiles = Readonly<Record<"ca" | "clientCertificate" | "clientKey", string | undefined>>;

/** Credentials for an HTTP API, as UTF-8 bytes. */
export interface HttpLogin {
  /** The product that the token is for; absent if it is for any. */
  readonly product?: RaftKind;
  readonly token?: Uint8Array;
  /** Where the token came from. It is read again after a refusal. */
  readonly tokenFile?: string;
  /** `name:password` of HTTP's basic authentication, for a proxy in front of the agent. */
  readonly basicAuth?: Uint8Array;
}

/** An API that a secret may belong to. */
export interface HomeApi extends Pick<HttpLogin, "basicAuth"> {
  /** As in `ApiAccess`, or `rpc://host:port` for Serf. */
  readonly url: string;
  readonly seed: AttachRequest["seed"];
  readonly tls: TlsIdentity;
  /** It is the address in the product's variable, so it needn't show first which program it is. */
  readonly isNamed?: boolean;
  /** It is on this machine, although the command's addresses are behind a tunnel. */
  readonly isOutsideTunnel?: boolean;
}

/** A secret that an address gets only if it is the secret's home, or proves to be of the same cluster. */
export interface HomedLogin {
  /** The product whose variables hold it. Absent for a file, which may be for either. */
  readonly product?: RaftKind;
  /** For Serf's RPC, its token is the auth key. */
  readonly login: HttpLogin;
  /** Its home is the first of these that doesn't turn out to be another program. */
  readonly homes: readonly HomeApi[];
}

/** A cluster, or one side of two merged clusters, with the secret that only its own agents may be sent. */
export interface SecretOwner {
  readonly name: string;
  /** The IP addresses of its members, and the `ip:port` at which Raft reaches each of its servers. */
  readonly ips: readonly string[];
  readonly servers: readonly string[];
  /** True if the user has said that the address being asked belongs to this owner. */
  readonly isAssigned?: boolean;
  /** Empty if the user gave none. For Serf's RPC, its token is the auth key. */
  readonly login: HttpLogin;
  /** The advice to show if this owner's secret is needed, but `login` is empty. */
  readonly ifMissing: Message;
}

/** The clusters that an address may belong to. */
export interface SecretOwners {
  readonly all: readonly SecretOwner[];
  /** The advice to show if nothing reveals which of them the address belongs to. */
  readonly ifUnknown: Message;
}

/**
 * Present if an address must first be asked without a secret, so that a token doesn't go to the wrong program or
 * cluster. From the answer, `io/network/chooseSecret.ts` decides which secret the address gets.
 */
export interface AskFirst {
  /**
   * The clusters that the address may belong to. If the answer shows its cluster, it gets that cluster's secret rather
   * than the one in `ApiAccess`. If absent, the address gets the secret in `ApiAccess`, unless it turns out not to be
   * an agent.
   */
  readonly owners?: SecretOwners;
  /**
   * True if the user gave the secret for this very address. A 404 to the request without the secret then doesn't rule
   * out an agent, because a gateway in front of it may answer that way.
   */
  readonly mayBeGateway?: boolean;
}

/**
 * Access to an agent's HTTP API or RPC, which is asked instead of its gossip port. Secrets are UTF-8 bytes.
 */
export type ApiAccess =
  | (HttpLogin & {
      readonly kind: "consulHttp";
      /**
       * `http://host:port` or `https://host:port`, optionally with a path before `/v1`; or
       * `unix:///path/of/socket`.
       */
      readonly url: string;
      readonly tls: TlsIdentity;
      /** Secrets that may be for another product or cluster. Requests without them decide that. */
      readonly logins?: readonly HomedLogin[];
      /** Whose login to use if a proxy refuses every request without one. */
      readonly likelyProduct?: HttpLogin["product"];
      readonly askFirst?: AskFirst;
      /**
       * The admin partition of Consul Enterprise whose members are asked for; if absent, that of the agent.
       */
      readonly partition?: string;
      /** The Nomad region to observe; if absent, that of the agent. */
      readonly region?: string;
      /** The files that `tls` came from. They are read again after a refusal. */
      readonly tlsFiles?: TlsFiles;
    })
  | {
      readonly kind: "serfRpc";
      readonly authKey?: Uint8Array;
      readonly logins?: readonly HomedLogin[];
      readonly askFirst?: AskFirst;
    }
  /** The page /memberlist, or Alertmanager's /api/v2/status, below `url`. */
  | (Pick<HttpLogin, "basicAuth"> & {
      readonly kind: "ringPage";
      readonly url: string;
      readonly tls: TlsIdentity;
    })
  | KubeAccess;

/** A pool in Kubernetes, which is read through the user's `kubectl`. */
export interface KubeAccess {
  readonly kind: "kubernetes";
  /** The kubeconfig context; "" for the context that is current when observing begins. */
  readonly context: string;
  /** `NAMESPACE[/SELECTOR]`. */
  readonly target: string;
  /** Consul's ACL token. No other product gets it. */
  readonly token?: Uint8Array;
  /** The socket of a `KubeLogin` that the caller keeps open; if absent, the thread logs in itself. */
  readonly socket?: string | undefined;
}

/** What was known of a pool when it was last observed. */
export interface PoolMemory {
  /** The IP address that the user gave, if the pool listed a member there. Its servers may then be asked. */
  readonly listedIp?: string | undefined;
  readonly members: readonly (Address & {
    readonly name: string;
    readonly nodeId: string;
    readonly isServer?: true;
  })[];
  /** Of an API: Raft's peers, which are asked who leads if its agent is down. */
  readonly peerIps?: readonly string[];
  /** Of an API: the cluster that a peer must show itself to be, before it is read in place of an agent that is down. */
  readonly cluster?: { readonly product: RaftKind; readonly id: ClusterId; readonly datacenter?: string };
  /** When each failed member was seen to fail, ms since 1970, by its name; in another datacenter, `name.datacenter`. */
  readonly failedAtMs?: readonly (readonly [string, number])[];
  /** The failed clients in whose place new ones have come. A new watch couldn't tell that from a wave. */
  readonly replaced?: readonly string[];
  /** The datacenters that were seen to be removed. Raft keeps them on record for an hour. */
  readonly removedDatacenters?: readonly string[];
  /** Of a pool that forgets its dead. */
  readonly peers?: KnownPeers;
  /** The names of Lanekeeper's own members. Soon after one has left, gossip no longer has its tags. */
  readonly observers?: readonly string[];
  /** Servers that the user was asked about. A new watch couldn't tell that they came at once. */
  readonly secondSet?: SecondSet | undefined;
  /** During a merge: where each member came from, by name and address. Expires at `untilMs`, ms since 1970. */
  readonly sides?: {
    readonly untilMs: number;
    readonly origins: readonly (readonly [string, MemberOrigin])[];
  };
}

/** Where a pool is asked. */
export type ReachableAgent = Pick<AttachRequest, "seed" | "seedMember" | "api">;

/** The addresses of a named cluster that stand in for each other. Only one is read at a time. */
export interface Fallbacks {
  /** All of them, each with the secrets that it gets once it has proved the cluster. */
  readonly addresses: readonly ReachableAgent[];
}

/** What the entry of a named cluster says it is. Each address must prove that before it gets a token or is believed. */
export interface ClusterIdentity {
  readonly name: string;
  /** For printed commands: the name with its file, and the options with which a URL gets the entry's secrets. */
  readonly words: string;
  readonly urlOptions: string;
  /** All that the entry has, in its order. */
  readonly addresses: readonly { readonly seed: AttachRequest["seed"]; readonly url?: string | undefined }[];
  readonly id: ClusterId | undefined;
  /** Or Nomad's region. */
  readonly datacenter: string | undefined;
  /** The IP addresses of Raft's peers. */
  readonly servers: readonly string[];
  /** The node IDs of some members, or the names of members that have none. */
  readonly members: readonly string[];
}

/** Which pool to watch, how, and within which limits. */
export interface AttachRequest {
  /** Stable id of this observed pool; becomes `PoolInfo.id`. */
  readonly poolId: string;
  /** Shown name, such as "dc1 LAN". */
  readonly poolName: string;
  /** The ID that its cluster is supposed to have. If the token is refused, another ID says why. */
  readonly knownId?: ClusterId | undefined;
  readonly kind: PoolKind;
  readonly plane: Plane;
  readonly environment: PoolInfo["environment"];
  readonly testCluster?: PoolInfo["testCluster"];
  /** The one address that the user named; the host may be a host name. */
  readonly seed: { readonly host: string; readonly port: number };
  /** The pool as it was last observed. The members in it are asked if `seed` is down. */
  readonly memory?: PoolMemory | undefined;
  readonly fallbacks?: Fallbacks | undefined;
  readonly identity?: ClusterIdentity | undefined;
  /** The user didn't name `seed`, so it is pinged only in the confirmed ranges. */
  readonly isSeedFound?: boolean;
  /** If `seed` is a tunnel: the name of the member that the user says is behind it. A ping verifies that. */
  readonly seedMember?: string | undefined;
  /** The SSH bastion or proxy for all TCP connections. With it, no UDP is sent, and the far end resolves host names. */
  readonly via?: Via;
  /** The control socket of an `SshLogin` that the caller keeps open; if absent, the process logs in itself. */
  readonly sshSocket?: string;
  /** Asks only the API of the agent at `seed`. If absent, we ask the gossip port as a guest. */
  readonly api?: ApiAccess;
  /** memberlist label, "" for none. */
  readonly label: string;
  /** Gossip keys of 16, 24 or 32 bytes, the primary first; empty means: not encrypted. */
  readonly keys: readonly Uint8Array[];
  /** The file that `keys` came from. It is read again when none of them fits. */
  readonly keyFile?: string;
  /** Ranges such as `10.1.0.0/16` that the user confirmed. Outside of them, only the seed and the listed servers are asked. */
  readonly confirmedCidrs: readonly string[];
  /**
   * Whether to ask the listed servers, or in a pool without servers, the peers. A guest asks on their RPC and gossip ports;
   * an API reader asks on the port of its own API.
   */
  readonly asksServers?: boolean | undefined;
  /**
   * Set if an API is read to judge its cluster's health, and not just to list members.
   * - `alone`: also reads the other datacenters' leaders and the followers' progress, and carries on if an outage
   *   leaves the API without a member list.
   * - `besideGossip`: the same, while another reader gets the members by gossip.
   * - `ownRaft`: reads only the agent's own Raft, and its servers' certificates.
   * - `listOnly`: reads no Raft. It is for a pool that is read along with the named one, whose seed was found.
   */
  readonly watch?: "alone" | "besideGossip" | "ownRaft" | "listOnly" | undefined;
  /**
   * If set, Consul's API is asked about the other datacenters too. The value says what the report does with their failed
   * clients: it only mentions them (`named`), or treats them as problems (`counted`).
   */
  readonly otherClients?: "named" | "counted" | undefined;
  /** See `PoolInfo.isOnlyListed`. */
  readonly isOnlyListed?: true | undefined;
  /** Set for a single check, whose user is waiting: one request that times out is enough to call its path broken. */
  readonly isOneLook?: boolean | undefined;
  /** Time between two push/pulls, ms; at least 5,000 for the same member. */
  readonly intervalMs: number;
  /** The most members that are shown; 20,000 if absent. Further ones are counted and reported as left out. */
  readonly membersMax?: number;
  /** The address of this machine from which we ask gossip ports; if absent, the system chooses. */
  readonly bindIp?: string;
  /** Whether to report a line for everything that a guest sends and receives. */
  readonly isTraced?: boolean;
}

/** What joining a pool would mean, for the person who must agree to it. */
export interface JoinPlan {
  /** The name under which we would appear. */
  readonly name: string;
  /** `ip:port` where we would listen. */
  readonly address: string;
  /** The name of the one pool that would be joined: for Consul, its datacenter. */
  readonly pool: string;
  /** Paragraphs, one a line: what the pool would see, and what a bad link costs it. */
  readonly consequences: string;
  readonly ifLeaveFails: { readonly message: string; readonly command: string };
}

/** What one first request showed, before observing begins. */
export interface PreflightReport {
  /** `ip:port` that answered. */
  readonly answeredBy: string;
  readonly members: number;
  /** The datacenters in the answer, with their member counts. The answering member's datacenter comes first. */
  readonly datacenters: readonly { readonly name: string; readonly members: number }[];
  /** Guessed from the answer; the user's choice wins. */
  readonly kind: PoolKind;
  readonly plane: Plane;
  readonly encrypted: boolean;
  /** Ranges that cover the members of the answer; the user must confirm them. */
  readonly cidrs: readonly string[];
  /** The most that watching would send, per second. */
  readonly budgetPacketsPerSecond: number;
  readonly budgetBytesPerSecond: number;
  /** Problems to show before attaching, such as blocked UDP. */
  readonly warnings: readonly PoolProblem[];
}

/** What a health check takes over from the watch of its pool. */
export interface WatchedFacts {
  readonly isOnePool: boolean;
  readonly background: Background | undefined;
  /** The members' last known addresses. */
  readonly lastSeen: ReadonlyMap<string, Address>;
  /** The pool as it is watched, with what its APIs say about Raft. */
  readonly watched: PoolView | undefined;
}

/** From the extension to the worker. */
export type WorkerCommand =
  | { readonly kind: "preflight"; readonly request: AttachRequest }
  /** An active check of the pool's health; answered by `checked`. */
  | { readonly kind: "check"; readonly request: AttachRequest; readonly known: WatchedFacts }
  | { readonly kind: "attach"; readonly request: AttachRequest }
  /** Reads the pool as a guest, without joining; answered by `joinPlan` or `problem`. */
  | { readonly kind: "planJoin"; readonly request: AttachRequest; readonly name: string }
  /** The user has agreed: joins as the last plan says, and watches as a member. */
  | { readonly kind: "join" }
  /** Gossip doesn't show who leads. This passes on what other workers have read about Raft from the cluster's APIs. */
  | { readonly kind: "raft"; readonly raft: SharedRaft }
  /** Asks for a whole view again, after a delta was missed. */
  | { readonly kind: "snapshot" }
  /** Answered by `detached`; the thread ends by itself. */
  | { readonly kind: "detach" };

/** Requests from the extension that the worker answers directly. Each resolves to undefined if the worker is gone. */
export interface PoolQuestions {
  /** Sends a ping that the user asked for. */
  probe(probe: MemberProbe): Promise<ProbeAnswer | undefined>;
  /** Goes on through another agent of the cluster, and says which. */
  failOver(memory: PoolMemory | undefined): Promise<ReachableAgent | undefined>;
  moveTo(address: ReachableAgent): Promise<void>;
  keyring(): Promise<KeyringAnswer | undefined>;
  /** The messages since the last call. The worker records messages only while these calls keep coming. */
  wireMessages(request: WireRequest): Promise<WireAnswer | undefined>;
}

/** From the worker to the extension. */
export type WorkerReply =
  /** The thread is ready for commands. */
  | { readonly kind: "ready" }
  | { readonly kind: "preflight"; readonly report: PreflightReport; readonly view: PoolView }
  | { readonly kind: "checked"; readonly result: PingResult }
  | { readonly kind: "joinPlan"; readonly plan: JoinPlan }
  | { readonly kind: "snapshot"; readonly view: PoolView }
  | { readonly kind: "delta"; readonly delta: ViewDelta }
  /** One packet or stream message of a guest, if the request has `isTraced`. */
  | { readonly kind: "traced"; readonly line: string }
  | { readonly kind: "events"; readonly events: readonly PoolEvent[] }
  /** Preflight or attach failed; while attached, problems are part of the view. */
  | { readonly kind: "problem"; readonly problem: PoolProblem }
  /** Another agent is read in place of the requested one. Its snapshot follows. */
  | { readonly kind: "moved"; readonly address: ReachableAgent }
  /** Our member has left, and a member's list has shown it. */
  | { readonly kind: "left" }
  | { readonly kind: "detached" };

// Probes that a person explicitly asks for, and their results.

export type MemberProbe =
  /** Tests whether the member answers over TCP, which costs the pool nothing. */
  | {
      readonly kind: "ping";
      readonly member: string;
      /** Asks at this address instead of the member's own. Only the named member answers. */
      readonly at?: Address;
    }
  /** Asks `helper` to ping `member` over UDP, and to report it if `member` does not answer. */
  | {
      readonly kind: "pingFrom";
      readonly helper: string;
      readonly member: string;
      /** The last known addresses of both, because a pool forgets an isolated side within a minute. */
      readonly lastAt?: { readonly helper: Address; readonly member: Address };
    };

export type ProbeAnswer =
  | { readonly kind: "reached"; readonly rttMs: number }
  /** The helper reported that the member did not answer: at least one direction between them is blocked. */
  | { readonly kind: "notReached" }
  /** Nobody answered in time: nothing is known. */
  | { readonly kind: "silent" }
  | { readonly kind: "notAsked"; readonly reason: string };

/** A thread sends the changes of a pool at most this often. */
export const UPDATE_EVERY_MS = 250;
