/**
 * The servers that a datacenter should have, and what has become of those that are gone. No single reading can tell:
 * Autopilot marks a crashed server as left, and an agent that restarts forgets it. So a monitor keeps this list
 * (`observe/monitor/serverList.ts`), and reports and incidents read it.
 *
 *     a pool's reader ── ServerReading ──▶ the monitor's ServerList ── ExpectedServers ──▶ the reader's detectors
 *
 * Names have no `.datacenter`, whichever pool lists them.
 */

/** Plain JSON, because it is stored. */
export interface ServerList {
  /** Consul's datacenter or Nomad's region. */
  readonly datacenter: string;
  /** How many voters should run. It can include servers that were gone before the first reading, and have no name. */
  readonly size: number;
  readonly servers: readonly KnownServer[];
  /** While servers are missing: since when the others have been an odd, healthy set of at least three. */
  readonly fullSinceMs?: number | undefined;
}

export interface KnownServer {
  readonly name: string;
  readonly ip: string;
  /**
   * - `crashed`: it is missing, and nothing has shown that it left gracefully.
   * - `left`: it is missing, and has left gracefully.
   * - `replaced`: a new server has taken its place.
   * - `removed`: the datacenter goes on with one server less.
   */
  readonly state: "running" | "crashed" | "left" | "replaced" | "removed";
  /** When it was seen to go or to come. Absent if that was before the first reading. */
  readonly sinceMs?: number | undefined;
  /** It went during a gap in the watch, so it counts as crashed, however it is listed. */
  readonly wentUnseen?: boolean | undefined;
  /** Somebody has pruned it, as with `force-leave -prune`. */
  readonly isPruned?: boolean | undefined;
}

export function isMissing({ state }: KnownServer): boolean {
  return state === "crashed" || state === "left";
}

/** A retired server is gone for good. It isn't down, and must not be started with its data. */
export function isRetired({ state }: KnownServer): boolean {
  return state === "replaced" || state === "removed";
}

/** What one pool shows of a datacenter's servers now. */
export interface ServerReading {
  readonly datacenter: string;
  /** How many servers there should be, as far as the reader can tell. A new list begins with this. */
  readonly size: number;
  /** The servers' `bootstrap_expect`; 0 if it is unknown. */
  readonly expected: number;
  /** No voter is known to be down or behind, and no server says that there is no leader. */
  readonly isHealthy: boolean;
  readonly servers: readonly SeenServer[];
}

export interface SeenServer {
  readonly name: string;
  readonly ip: string;
  /** Its state in the pool. */
  readonly state: "unknown" | "alive" | "suspect" | "failed" | "leaving" | "left" | "reaped";
  /** Where Raft's votes weren't read, a failed server counts as a voter, and so does one that has run for a while. */
  readonly isVoter: boolean;
  /** It is gone, and may be one of the servers that `size` counts. */
  readonly isDown: boolean;
  /**
   * - `graceful`: the reader saw it leave gracefully.
   * - `complete`: it has left in a way that a crash takes over half a minute to look like, but at an unknown time.
   */
  readonly leave?: "graceful" | "complete" | undefined;
}

/** What a list says at one moment. The detectors get this, since they have no clock. */
export interface ExpectedServers {
  readonly datacenter: string;
  readonly size: number;
  /** The servers that should run. */
  readonly servers: readonly ExpectedServer[];
  readonly retired: readonly string[];
}

interface ExpectedServer extends Pick<KnownServer, "name" | "ip"> {
  /** It has been missing for longer than a restart takes. */
  readonly isLongGone: boolean;
  /** It left gracefully, less than five minutes ago. */
  readonly mayBeRestarting: boolean;
}
