/**
 * Tells a member that was removed from one that was forgotten. Both vanish from a list.
 *
 *     the agent drops it, and has run throughout       removed, as by `force-leave -prune`
 *     the catalog drops it, under the same leader      removed
 *     it had left                                      removed
 *     the agent or the leader has restarted            forgotten: it may still be down
 */
import { stateOf, type MemberId } from "../../../view/pool/poolView.ts";
import type { ViewBuilder } from "./viewBuilder.ts";

export class Removals {
  private inCatalog: ReadonlySet<MemberId> = new Set();

  constructor(private readonly viewBuilder: ViewBuilder) {}

  /** Takes two lists of one agent in a row, as state codes. */
  handleList(before: Uint8Array, after: Uint8Array, hasAgentRun: boolean): void {
    before.forEach((code, id) => {
      if (code !== 0 && !after[id] && (hasAgentRun || stateOf(code) === "left"))
        this.viewBuilder.setRemoved(id);
    });
  }

  handleCatalog(failed: ReadonlySet<MemberId>, hasLeaderRun: boolean): void {
    for (const id of hasLeaderRun ? this.inCatalog : [])
      if (!failed.has(id) && this.viewBuilder.state(id) !== "alive") this.viewBuilder.setRemoved(id);
    this.inCatalog = failed;
  }
}
