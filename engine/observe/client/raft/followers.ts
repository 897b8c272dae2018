/**
 * Tells from Autopilot's readings which servers follow the leader. Its own "healthy" isn't enough: it keeps the last
 * figures of a server that it can't reach, until that one is 250 entries behind.
 *
 *                first reading   3 s later
 *     leader     index 2907      index 2907
 *     srv-2      index 2899      index 2899    stands still
 *     srv-3      index 2905      index 2907
 */
import type { Instant } from "../../../base/time.ts";
import type { ServerHealth } from "../../../protocol/products/agentJson.ts";
import type { PeerHealth } from "../../../view/servers.ts";
import { SETTLED_MS } from "../../../view/timings.ts";

/** Autopilot renews its figures every two seconds. */
export const SECOND_READING_MS = 3_000;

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
  private readings = 0;
  private lastFigures = "";

  /** Whether a follower trails in the only reading so far. */
  get needsSecondReading(): boolean {
    return this.readings === 1 && this.trailing.size > 0;
  }

  /** Whether a follower trails, and has neither moved nor proved to stand still. */
  get isUndecided(): boolean {
    return [...this.trailing.values()].some(({ isMoving, isStuck }) => !isMoving && !isStuck);
  }

  update(now: Instant, servers: readonly ServerHealth[]): void {
    // A follower that we saw fall behind may only be restarting.
    const dueAt = now + (this.readings === 0 ? SECOND_READING_MS : SETTLED_MS);
    this.readings += 1;

    // If no figure has changed, it may be Autopilot that stands still.
    const figures = JSON.stringify(servers);
    const isRenewed = figures !== this.lastFigures;
    this.lastFigures = figures;

    const before = this.trailing;
    this.trailing = new Map();
    for (const { peer, index } of servers) {
      // At index 0, Autopilot has no figures yet, and calls the server unhealthy by itself.
      if (!peer.voter || index === 0 || index >= leaderIndex(servers)) continue;
      const known = before.get(peer.address);
      const trailing = known?.index === index ? known : { index, dueAt, isStuck: false, isMoving: false };
      trailing.isMoving = this.readings > 1 && trailing !== known;
      trailing.isStuck ||= isRenewed && now >= trailing.dueAt;
      this.trailing.set(peer.address, trailing);
    }
  }

  /** Leaves out servers that only just became unhealthy, or may yet prove to stand still. `atMs` is the agent's time. */
  healthOf(servers: readonly ServerHealth[], atMs: number): PeerHealth[] {
    return servers.flatMap(({ peer: { address }, index, isHealthy, sinceMs }) => {
      if (this.trailing.get(address)?.isStuck === true) return { address, isHealthy: false, stuckAt: index };
      if (isHealthy && this.trailing.get(address)?.isMoving === false) return [];
      return isHealthy || atMs - sinceMs >= SETTLED_MS ? { address, isHealthy } : [];
    });
  }
}

function leaderIndex(servers: readonly ServerHealth[]): number {
  return servers.find(({ peer }) => peer.leader)?.index ?? 0;
}
