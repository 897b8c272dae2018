/** The other observed pools of this pool's cluster. */
import type { EventLog } from "../../engine/view/pool/event.ts";
import { PoolMirror } from "../../engine/view/pool/poolMirror.ts";
import type { PoolView } from "../../engine/view/pool/poolView.ts";
import { SAMPLES_MAX, type RoundTripSample } from "../../engine/view/pool/roundTrips.ts";
import { decodeView } from "../channel.ts";
import type { PostedPush, RelatedPool } from "../protocol.ts";

export class FederationState {
  views = $state.raw<readonly PoolView[]>([]);
  /** By pool id. */
  logs = $state.raw<Readonly<Record<string, EventLog>>>({});
  samples = $state.raw<Readonly<Record<string, readonly RoundTripSample[]>>>({});
  private mirrors: Readonly<Record<string, PoolMirror>> = {};

  handle({ ids, changed }: Extract<PostedPush, { kind: "federation" }>): void {
    this.mirrors = Object.fromEntries(ids.map((id) => [id, this.mirrors[id] ?? new PoolMirror()]));
    for (const pool of changed) this.apply(pool);
    this.views = ids.flatMap((id) => this.mirrors[id]?.view ?? []);
  }

  private apply(pool: RelatedPool): void {
    const { id } = pool;
    const mirror = this.mirrors[id];
    if (mirror === undefined) return;

    const isWhole = "view" in pool;
    if (isWhole) mirror.resume(decodeView(pool.view), pool.log, []);
    else for (const change of pool.changes) mirror.handle(change);

    if (isWhole || pool.changes.some(({ kind }) => kind === "events"))
      this.logs = { ...this.logs, [id]: mirror.events.log() };
    if (isWhole || pool.samples.length > 0) {
      const earlier = isWhole ? [] : (this.samples[id] ?? []);
      this.samples = { ...this.samples, [id]: [...earlier, ...pool.samples].slice(-SAMPLES_MAX) };
    }
  }
}
