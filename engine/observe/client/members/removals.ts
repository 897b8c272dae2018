/**
 * Tells a member that was removed from one that was forgotten. Both vanish from a list.
 *
 *     the agent drops it, and has run throughout       removed, as by `force-leave -prune`
 *     the catalog drops it, under the same leader      removed
 *     it had left                                      removed
 *     the agent or the leader has restarted            forgotten: it may still be down
 *
 * For a server, only the first line counts, because Autopilot marks a crashed one as left. It also holds for a whole
 * datacenter, if the agent is a server. A client passes on the list of any server, which may have restarted.
 */
import { stateOf, type MemberId } from "../../../view/pool/poolView.ts";
import type { ViewBuilder } from "./viewBuilder.ts";

const DATACENTERS_MAX = 1_000;
const NO_DATACENTERS = { earlier: [], last: [] };

export class Removals {
  private inCatalog = new Set<MemberId>();
  /** The other datacenters in the asked server's last answer, and in the one before it. */
  private datacenters: { readonly earlier: readonly string[]; readonly last: readonly string[] } =
    NO_DATACENTERS;

  /** `earlier` are the datacenters that another reader has seen removed. */
  constructor(
    private readonly viewBuilder: ViewBuilder,
    earlier?: readonly string[],
  ) {
    if (earlier !== undefined) viewBuilder.set("removedDatacenters", earlier);
  }

  /** Takes two lists of one agent in a row, as state codes. */
  handleList(before: Uint8Array, after: Uint8Array, hasAgentRun: boolean): void {
    before.forEach((code, id) => {
      if (code !== 0 && !after[id] && (hasAgentRun || (stateOf(code) === "left" && !this.isServer(id))))
        this.viewBuilder.setRemoved(id);
    });
  }

  handleCatalog(failed: ReadonlySet<MemberId>, hasLeaderRun: boolean): void {
    for (const id of hasLeaderRun ? this.inCatalog : [])
      if (!failed.has(id) && this.viewBuilder.state(id) !== "alive" && !this.isServer(id))
        this.viewBuilder.setRemoved(id);
    this.inCatalog = new Set(failed);
  }

  forgetMember(id: MemberId): void {
    this.inCatalog.delete(id);
  }

  /** `hasAgentRun` covers the time since the previous answer, so it is that answer whose gaps count now. */
  handleDatacenters(listed: readonly string[], agent: MemberId | undefined, hasAgentRun: boolean): void {
    const isWitness = hasAgentRun && agent !== undefined && this.isServer(agent);
    const { earlier, last } = isWitness ? this.datacenters : NO_DATACENTERS;
    this.datacenters = { earlier: last, last: listed };

    const before = this.viewBuilder.get("removedDatacenters") ?? [];
    const dropped = earlier.filter((name) => !last.includes(name));
    const removed = [...new Set([...before, ...dropped])].filter((name) => !listed.includes(name));
    if (removed.join() !== before.join())
      this.viewBuilder.set("removedDatacenters", removed.slice(-DATACENTERS_MAX));
  }

  private isServer(id: MemberId): boolean {
    return this.viewBuilder.table.isServer(id);
  }
}
