/**
 * The history of attached pools, so that a dashboard can go back in time. In memory, with a limit per pool.
 */
import { PoolHistory, type PoolView, type RecordedUpdate } from "../../engine/index.ts";
import type { PoolSession, SessionUpdate } from "../pools/poolSession.ts";

export class PoolHistories {
  /** A pool that the user attaches again starts a new history, and the old one is garbage collected. */
  private readonly histories = new WeakMap<PoolSession["observation"], PoolHistory>();

  /** `bytesMax`: the limit for one pool's history, bytes; read when that history starts. */
  constructor(private readonly bytesMax: () => number) {}

  handle(session: PoolSession, update: SessionUpdate): void {
    if (update.kind === "delta" || update.kind === "events")
      this.histories.get(session.observation)?.handle(update);
    if (update.kind !== "view") return;
    const history = this.histories.get(session.observation) ?? new PoolHistory(this.bytesMax());
    this.histories.set(session.observation, history);
    history.handle(update);
  }

  entries(session: PoolSession): readonly RecordedUpdate[] {
    return this.histories.get(session.observation)?.entries() ?? [];
  }

  /** The view as it was at `atMs`, or the oldest one if that is later; undefined without a history. */
  viewAt(session: PoolSession, atMs: number): PoolView | undefined {
    return this.histories.get(session.observation)?.viewAt(atMs);
  }
}
