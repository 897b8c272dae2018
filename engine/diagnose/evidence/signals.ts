/**
 * A signal is one observation about a pool's health, in the same form
 * whether a guest, an API, a log or a member list supplied it. Members are identified by name.
 */
import type { Message } from "../../base/message.ts";
import { hasWanPool, PRODUCTS } from "../../base/products.ts";
import type { FindingKind } from "../../view/kinds/findingKinds.ts";
import type { Refused } from "../../view/kinds/kindRow.ts";
import type { RaftAnswer } from "../../view/pool/raft.ts";
import type { ExpectedServers } from "../../view/pool/serverList.ts";
import type { LinkTrial } from "./linkTrial.ts";
import type { Member } from "./member.ts";
import type { PoolKind, Plane } from "../../view/pool/poolView.ts";

/** The sender of the probes that Lanekeeper sent itself. No member has this name. */
export const THIS_MACHINE = "";

interface Dated {
  /** ms on any one clock; absent if unknown. */
  readonly atMs?: number | undefined;
}

export interface Probe extends Dated {
  readonly kind: "probe";
  /** `THIS_MACHINE`, the helper of an indirect ping, or the agent that logged the result. */
  readonly from: string;
  readonly to: string;
  /** A push/pull counts as `tcp`. `paddedUdp` is a ping that is as large as a full gossip packet. */
  readonly over: "udp" | "tcp" | "paddedUdp";
  /**
   * `late`: answered after the pool's probe timeout, or connected but not answered in time. `refused`: the
   * host answered that nothing listens. An indirect ping whose helper doesn't reply is no signal at all.
   */
  readonly outcome: "answered" | "late" | "silent" | "refused";
  /** The round trip of a ping from this machine that was answered, in time or late. */
  readonly rttMs?: number | undefined;
}

/** One member's list. Members that left are in neither array. */
export interface Listing {
  readonly kind: "list";
  /** "" if unknown. */
  readonly reporter: string;
  readonly alive: readonly string[];
  readonly failed: readonly string[];
}

/** Whom a server lists as suspect or failed. Only in a watched pool that `spansDatacenters`. */
export interface Doubts {
  readonly kind: "doubts";
  readonly reporter: string;
  readonly missed: readonly string[];
}

export function spansDatacenters({ kind, plane }: Pick<PoolSignals, "kind" | "plane">): boolean {
  return plane === "wan" || PRODUCTS[kind].onlyServersGossip;
}

/** In such a pool, the servers behind a cut fail one by one, up to this far apart, ms. */
export const WAN_SETTLED_MS = 120_000;

/** The state of every member of one pool. Logs don't have that. */
export interface States {
  readonly kind: "states";
  readonly members: readonly HealthMember[];
  /** False if the list was filtered or cut off. */
  readonly isComplete: boolean;
  readonly raft: readonly RaftAnswer[];
  /** An error or a log beside the list says that there is no leader. */
  readonly isLeaderMissed?: boolean;
  /** Only in a pool that is watched. */
  readonly outages?: readonly Outage[];
  /** Members without tags that were already gone while a watch saw all voters run. */
  readonly nonVoters?: ReadonlySet<string>;
  /** The servers of a second set that has wholly gone again. They may be another cluster's, so nobody must start them. */
  readonly goneAgain?: readonly string[];
  /** What a monitor remembers of each datacenter's servers. Without it, their number is guessed from this list. */
  readonly expectedServers?: readonly ExpectedServers[] | undefined;
}

/** A cluster was found without a leader, and none has been seen since. `id` and `kind` are those of the finding. */
export interface Outage {
  readonly cluster: string;
  readonly id: string;
  readonly kind: FindingKind;
  /** A server has said that it knows no leader. */
  readonly isConfirmed: boolean;
}

export type Signal = Dated &
  (
    | Probe
    | Listing
    | Doubts
    | LinkTrial
    | States
    /** An agent joined at this address, under a new name or after it had left. */
    | { readonly kind: "started"; readonly address: string; readonly name: string }
    /** A watch asked `from` to ping a member that misses our own pings. Too few are sent to show loss or a broken link. */
    | { readonly kind: "relayed"; readonly from: string; readonly to: string; readonly isReached: boolean }
    /** The direct and indirect UDP pings of `from` all failed, and its TCP ping was answered. */
    | { readonly kind: "tcpOnly"; readonly from: string; readonly to: string }
    /** `from` suspected `to`; `from` is "" if the accuser is unknown. */
    | { readonly kind: "suspected"; readonly from: string; readonly to: string }
    /** `from` couldn't decrypt a message of `to`. */
    | { readonly kind: "undecryptable"; readonly from: string; readonly to: string }
    /** The member answers and lists itself as alive, but most others list it as failed or left. */
    | { readonly kind: "excluded"; readonly member: string }
    /** The coordinate that Consul's servers store for the member has stopped moving, and no outage explains that. */
    | { readonly kind: "stillCoordinate"; readonly member: string }
    /** The member can't decrypt this machine's requests. */
    | { readonly kind: "keyRefused"; readonly member: string }
    /** Its incarnation rose: it refuted a suspicion, restarted or reloaded. Causes allow for a few of the latter. */
    | { readonly kind: "rise"; readonly member: string }
    /** The member was declared failed, or was alive again after it had failed. */
    | { readonly kind: "failed" | "returned"; readonly member: string }
    /** The member has refuted a suspicion at least once a minute, ever since it started. */
    | { readonly kind: "alwaysSuspected"; readonly member: string; readonly times: number }
    /** No peer runs where one should. Without `isGone`, it may be restarting or scaled down. */
    | {
        readonly kind: "missing";
        readonly member: string;
        readonly ip: string;
        readonly port: number;
        readonly isGone: boolean;
      }
    /** No listed member has this address of the user's host name. A peer answers there, or nothing does. */
    | { readonly kind: "runsApart" | "silentAddress"; readonly host: string; readonly ip: string }
    /** The user has named this peer. It refuses what the others accept, and no list has it as running. */
    | { readonly kind: "refusingPeer"; readonly member: string; readonly refuses: Refused }
    /** The member encrypts with this key. `key` is any number that tells the keys apart, never the key. */
    | { readonly kind: "primaryKey"; readonly member: string; readonly key: number }
    /** The lists should be of one pool: the user said so, or else `hint` says why it seems so. */
    | { readonly kind: "onePool"; readonly hint?: Message }
    /** The lists were read at one moment and differ, for `forMs` so far. */
    | { readonly kind: "differing"; readonly forMs: number }
  );

/** Its `state` is the one that most of the pool lists. */
export interface HealthMember extends Member {
  /** What to call an agent whose name is unknown, such as "the agent that wrote consul.log". */
  readonly label?: Message;
  /**
   * How long it has been in its state, ms; absent if that began before the pool was first read. Compare it only
   * with other ages, `SETTLED_MS` or `WAN_SETTLED_MS`: after that, a watched pool keeps its findings until it changes.
   */
  readonly forMs?: number | undefined;
  /** How long it has been listed, ms; absent if it was in the first list. */
  readonly ageMs?: number | undefined;
  /** A watch saw it leave gracefully, less than five minutes ago. */
  readonly mayBeRestarting?: boolean;
  /** Of a server that had left before the first reading: it has left the WAN pool too, or has announced its leave. */
  readonly hasLeftWan?: boolean;
  /** It is a client that an earlier watch saw replaced. */
  readonly wasReplaced?: boolean;
}

/** The signals of one pool. */
export interface PoolSignals {
  readonly kind: PoolKind;
  readonly plane: Plane;
  readonly members: readonly HealthMember[];
  /** Oldest first. The order tells a blocked port from a member that was down for a moment. */
  readonly signals: readonly Signal[];
}

/** Servers that are federated through mesh gateways answer no guest over UDP, and no tag shows that they are. */
export function mayHaveGateways({ kind, plane }: Pick<PoolSignals, "kind" | "plane">): boolean {
  return hasWanPool(kind) && plane === "wan";
}
