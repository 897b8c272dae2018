/**
 * Remembers the servers of another datacenter. Autopilot drops a crashed one within seconds, and then calls the rest healthy.
 *
 *     Autopilot has      we have
 *     1, 2, 3            1, 2, 3
 *     1, 2               1, 2, and 3 as left
 *     1, 2, 4            1, 2, 4
 */
import type { Instant } from "../../../base/time.ts";
import type { ServerHealth } from "../../../protocol/products/agentJson.ts";
import { NEWS_MS } from "../../../view/report/background.ts";
import type { FederatedServer } from "../../../view/pool/otherDatacenters.ts";
import { compareNames } from "../../../view/text/nameOrder.ts";
import type { RaftPeer } from "../../../view/pool/raft.ts";
import { LISTED_MS, SETTLED_MS } from "../../../view/members/timings.ts";

export class FederatedServers {
  servers: readonly FederatedServer[] = [];
  size = 0;
  /** By name. */
  private goneSince = new Map<string, Instant>();
  private voters: { readonly count: number; readonly since: Instant } | undefined;

  update(now: Instant, listed: readonly ServerHealth[]): void {
    const since = this.voters === undefined ? -Infinity : now;
    const running = listed.filter(({ peer, isGone }) => peer.voter && !isGone).length;
    this.updateSize(now, listed.filter(({ peer }) => peer.voter).length);

    const current = listed.map(
      ({ peer, isGone }) =>
        ({ ...peer, node: this.nameOf(peer), state: isGone ? "failed" : "alive" }) as const,
    );
    const dropped = this.servers
      .filter(({ id, node, voter }) => voter && !current.some((each) => each.node === node || each.id === id))
      .filter(({ node }) => running < this.size && now - (this.goneSince.get(node) ?? now) < LISTED_MS)
      .map((server) => ({ ...server, leader: false, state: "left" }) as const);

    const all = [...current, ...dropped].sort((a, b) => compareNames(a.node, b.node));
    const gone = all.filter(({ state }) => state !== "alive");
    this.goneSince = new Map(gone.map(({ node }) => [node, this.goneSince.get(node) ?? since]));
    this.servers = all.map((server) => ({
      ...server,
      isDown: now - (this.goneSince.get(server.node) ?? now) >= SETTLED_MS,
    }));
  }

  /** A leader that has restarted has no name for a peer that has been down since. */
  private nameOf({ id, node, address }: RaftPeer): string {
    return node || (this.servers.find((known) => known.id === id)?.node ?? address);
  }

  /** While servers are replaced, there are more for a while. So a new number counts only once it has lasted: five may become three. */
  private updateSize(now: Instant, count: number): void {
    if (this.voters?.count !== count) this.voters = { count, since: now };

    const odd = count % 2 === 0 ? count + 1 : count;
    const stableMs = now - this.voters.since;
    if (this.size === 0 || stableMs >= LISTED_MS) this.size = odd;
    else if (stableMs >= NEWS_MS && count === odd)
      this.size = count >= 3 ? count : Math.max(this.size, count);
  }
}
