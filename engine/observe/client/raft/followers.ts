/**
 * Tells from Autopilot's readings which servers follow the leader. Its own "healthy" isn't enough: it keeps the last
 * figures of a server that it can't reach, until that one is 250 entries behind.
 *
 *                first reading   3 s later
 *     leader     index 2907      index 2907
 *     srv-2      index 2899      index 2899    stands still
 *     srv-3      index 2905      index 2907
 *
 * All times are our own. Autopilot's `StableSince` doesn't move when a server's health changes.
 */
import type { Instant } from "../../../base/time.ts";
import type { ServerHealth } from "../../../protocol/products/agentJson.ts";
import type { PeerHealth, RaftPeer } from "../../../view/pool/raft.ts";
import { SETTLED_MS } from "../../../view/members/timings.ts";

/** Autopilot renews its figures every two seconds. */
export const SECOND_READING_MS = 3_000;

/**
 * Autopilot's figures have no date. Those of its first renewal after our first reading may have been fetched before that
 * reading, since it waits for the slowest server. Those of its second were not.
 */
const RENEWALS_MIN = 2;

interface Trailing {
  readonly index: number;
  /** If it is still at `index` then, it stands still. */
  readonly dueAt: Instant;
  isStuck: boolean;
  /** Its index in the reading before was another. */
  isMoving: boolean;
}

export class Followers {
  /** The voters that are behind the leader, by address. */
  private trailing = new Map<string, Trailing>();
  /** Since when each reading has called a server unhealthy, by address. */
  private unhealthySince = new Map<string, Instant>();
  /** When Autopilot last had new figures of a server, by its ID. */
  private readonly heardAt = new Map<string, Instant>();
  /** In how many of Autopilot's renewals in a row a follower was healthy and had new figures, by its ID. */
  private renewals = new Map<string, number>();
  private last: { readonly at: Instant; readonly servers: readonly ServerHealth[] } = { at: 0, servers: [] };
  private readings = 0;

  /** Whether a follower trails in the only reading so far. */
  get needsSecondReading(): boolean {
    return this.readings === 1 && this.trailing.size > 0;
  }

  /** Whether a follower trails, and has neither moved nor proved to stand still. */
  get isUndecided(): boolean {
    return this.trailing.values().some(({ isMoving, isStuck }) => !isMoving && !isStuck);
  }

  /** Whether a server that gossips is unhealthy, and only further readings can show whether that lasts. */
  get isAnyLate(): boolean {
    return this.last.servers.some((server) => !server.isHealthy && !server.isGone && !this.healthOf(server));
  }

  /** Leaves out servers that only just became unhealthy, or may yet prove to stand still. */
  get health(): PeerHealth[] {
    return this.last.servers.flatMap((server) => this.healthOf(server) ?? []);
  }

  /** The leader, and the servers that have followed it since our first reading, and still do. */
  get confirmed(): RaftPeer[] {
    const isConfirmed = (server: ServerHealth): boolean =>
      this.healthOf(server)?.isHealthy === true &&
      (server.peer.leader || (this.renewals.get(server.peer.id) ?? 0) >= RENEWALS_MIN);
    return this.last.servers.filter(isConfirmed).map(({ peer }) => peer);
  }

  /** The addresses of the peers that the leader's gossip has lost. */
  get gone(): string[] {
    return this.last.servers.flatMap(({ peer, isGone }) => (isGone ? peer.address : [])).sort();
  }

  /** Whether the server with this ID answered the leader within the last `SETTLED_MS`. */
  wasJustHeard(now: Instant, id: string): boolean {
    return now - (this.heardAt.get(id) ?? -Infinity) < SETTLED_MS;
  }

  update(now: Instant, servers: readonly ServerHealth[]): void {
    this.updateTrailing(now, servers);
    this.updateHeard(now, servers);
    this.updateRenewals(servers);

    const unhealthy = servers.filter(({ isHealthy }) => !isHealthy).map(({ peer }) => peer.address);
    this.unhealthySince = new Map(
      unhealthy.map((address) => [address, this.unhealthySince.get(address) ?? now]),
    );
    this.last = { at: now, servers };
  }

  private updateHeard(now: Instant, servers: readonly ServerHealth[]): void {
    for (const id of this.heardAt.keys()) if (!this.wasJustHeard(now, id)) this.heardAt.delete(id);

    for (const server of servers)
      if (server.peer.leader || (server.isHealthy && this.hasNewFigures(server)))
        this.heardAt.set(server.peer.id, now);
  }

  private updateRenewals(servers: readonly ServerHealth[]): void {
    // Another leader has other figures, which need not be newer.
    if (leaderIn(servers)?.peer.id !== leaderIn(this.last.servers)?.peer.id) return this.renewals.clear();

    const renewed = servers.filter((server) => this.hasNewFigures(server));
    if (renewed.length === 0) return;
    const ids = renewed.filter(({ isHealthy }) => isHealthy).map(({ peer }) => peer.id);
    this.renewals = new Map(ids.map((id) => [id, (this.renewals.get(id) ?? 0) + 1]));
  }

  private hasNewFigures({ peer, lastContact }: ServerHealth): boolean {
    const before = this.last.servers.find((each) => each.peer.id === peer.id);
    return before !== undefined && before.lastContact !== lastContact;
  }

  private updateTrailing(now: Instant, servers: readonly ServerHealth[]): void {
    // A follower that we saw fall behind may only be restarting.
    const dueAt = now + (this.readings === 0 ? SECOND_READING_MS : SETTLED_MS);
    this.readings += 1;

    // If no figure has changed, it may be Autopilot that stands still.
    const isRenewed = JSON.stringify(servers) !== JSON.stringify(this.last.servers);

    // The leader's own figures stand still too if its RPC port is closed.
    const latest = Math.max(...servers.map(({ peer, index }) => (peer.voter ? index : 0)));
    const before = this.trailing;
    this.trailing = new Map();
    for (const { peer, index } of servers) {
      // At index 0, Autopilot has no figures yet, and calls the server unhealthy by itself.
      if (!peer.voter || peer.leader || index === 0 || index >= latest) continue;
      const known = before.get(peer.address);
      const trailing = known?.index === index ? known : { index, dueAt, isStuck: false, isMoving: false };
      trailing.isMoving = this.readings > 1 && trailing !== known;
      trailing.isStuck ||= isRenewed && now >= trailing.dueAt;
      this.trailing.set(peer.address, trailing);
    }
  }

  private healthOf({ peer: { address }, index, isHealthy }: ServerHealth): PeerHealth | undefined {
    const trailing = this.trailing.get(address);
    if (trailing?.isStuck === true) return { address, isHealthy: false, stuckAt: index };
    if (isHealthy) return trailing?.isMoving === false ? undefined : { address, isHealthy };

    const unhealthyMs = this.last.at - (this.unhealthySince.get(address) ?? Infinity);
    return unhealthyMs >= SETTLED_MS ? { address, isHealthy } : undefined;
  }
}

function leaderIn(servers: readonly ServerHealth[]): ServerHealth | undefined {
  return servers.find(({ peer }) => peer.leader);
}
