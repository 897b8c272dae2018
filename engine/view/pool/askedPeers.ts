/** What the peers that a ring or an Alertmanager lists have said themselves. */

export interface AskedPeer {
  readonly name: string;
  readonly ip: string;
  /** The names of the members that it lists as running. */
  readonly lists: readonly string[];
  /** Only from an Alertmanager's metrics: the hash of its config, and how many peers it has lost in the last six hours. */
  readonly configHash?: string | undefined;
  readonly failedPeers?: number | undefined;
  /** From the same metrics: how often a peer has left or failed since this one started. */
  readonly departures?: number | undefined;
}

export interface PeerLosses {
  readonly departures: number;
  readonly notReturned: number;
}

/** The highest counters of these peers. Undefined if one rollout explains them: each peer has left once, and is back. */
export function peerLossesOf(asked: readonly AskedPeer[]): PeerLosses | undefined {
  const departures = Math.max(0, ...asked.map((peer) => peer.departures ?? 0));
  const notReturned = Math.max(0, ...asked.map((peer) => peer.failedPeers ?? 0));
  const size = Math.max(0, ...asked.map(({ lists }) => lists.length));
  return notReturned > 0 || departures > size ? { departures, notReturned } : undefined;
}

/**
 * Whether these answers show that the `running` members are one whole cluster. Alertmanagers have random names, and drop a
 * dead peer from their lists, so that takes an answer from each, with one config, and without a lost peer.
 */
export function areOneWholeCluster(asked: readonly AskedPeer[], running: readonly string[]): boolean {
  const [first] = asked;
  return (
    first?.configHash !== undefined &&
    running.every((name) => asked.some((peer) => peer.name === name)) &&
    asked.every(
      ({ lists, configHash, failedPeers }) =>
        configHash === first.configHash && failedPeers === 0 && running.every((name) => lists.includes(name)),
    )
  );
}
