/** The other observed pools of this pool's cluster. */
import type { EventLog } from "../../engine/view/event.ts";
import type { PoolView } from "../../engine/view/view.ts";
import type { RoundTripSample } from "../../engine/view/vitals.ts";
import { decodeView } from "../channel.ts";
import type { PostedPush } from "../protocol.ts";

export class FederationState {
  views = $state.raw<readonly PoolView[]>([]);
  /** By pool id. */
  logs = $state.raw<Readonly<Record<string, EventLog>>>({});
  samples = $state.raw<Readonly<Record<string, readonly RoundTripSample[]>>>({});

  handle({ ids, changed, logs = [], samples = [] }: Extract<PostedPush, { kind: "federation" }>): void {
    const known = [...changed.map(decodeView), ...this.views];
    this.views = ids.flatMap((id) => known.find(({ info }) => info.id === id) ?? []);
    this.logs = { ...this.logs, ...Object.fromEntries(logs) };
    this.samples = { ...this.samples, ...Object.fromEntries(samples) };
  }
}
