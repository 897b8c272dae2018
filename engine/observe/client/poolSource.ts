/**
 * The interface that all sources of a view share: live pools and test clusters. The sources that
 * open sockets are in `io/network` and `simulate/testCluster`.
 */
import type { PoolEvent } from "../../view/pool/event.ts";
import type { KeyringAnswer } from "../../view/requests/keyring.ts";
import type { MemberProbe, ProbeAnswer } from "../../view/requests/poolProtocol.ts";
import type { SharedRaft } from "../../view/cluster/sameCluster.ts";
import type { PoolView } from "../../view/pool/poolView.ts";
import type { ViewDelta } from "../../view/pool/delta.ts";
import type { WireAnswer, WireRequest } from "../../view/requests/wireMessages.ts";

/** A watched pool: a snapshot, then deltas. */
export interface PoolSource {
  /** The current view; the next delta continues from it. */
  snapshot(): PoolView;
  /** What changed since the last call or snapshot; undefined when nothing did. */
  takeDelta(): ViewDelta | undefined;
  /** Events since the last call, oldest first, at most `EVENTS_KEPT_MAX` (older ones are dropped). */
  takeEvents(): readonly PoolEvent[];
  /** `listener` is called as soon as there is something to take, at most once between two takes. */
  onChange(listener: () => void): void;
  /**
   * Sends a probe that the user asked for; absent if members cannot be asked. Detaching answers all open
   * probes.
   */
  probe?(probe: MemberProbe): Promise<ProbeAnswer>;
  /** Asks which gossip keys the members have; absent if no agent is asked. */
  keyring?(): Promise<KeyringAnswer>;
  /** The messages sent and received since the last request; absent if the source sees no packets. */
  wireMessages?(request: WireRequest): WireAnswer;
  /** The clusters whose servers have refused a call to their RPC port; absent if none were asked. */
  refusingClusters?: () => readonly string[];
  /** Takes what APIs of the same cluster report of Raft. */
  setRaft?(raft: SharedRaft): void;
  /** Stops and frees everything; a member leaves gracefully first. */
  detach(): Promise<void>;
}

/** Most events that wait for a reader. */
export const EVENTS_KEPT_MAX = 10_000;
