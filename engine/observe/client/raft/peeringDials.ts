/**
 * Tells a peering that fails from one that is connecting. Only a leader's memory has failures, so a new leader calls a
 * lost peer "establishing", however often its dials fail.
 */
import type { Instant } from "../../../base/time.ts";
import type { Peering } from "../../../view/pool/raft.ts";
import type { ListedPeering } from "./meshJson.ts";

/** A peer that runs answers within moments. */
const UNANSWERED_MS = 8_000;

export class PeeringDials {
  /** By name: since when each reading has had it as unanswered. */
  private since = new Map<string, Instant>();
  /** Whether a later reading will show if a peering fails. */
  isUndecided = false;

  update(now: Instant, listed: readonly ListedPeering[]): Peering[] {
    const unanswered = listed.filter(({ isUnanswered }) => isUnanswered);
    this.since = new Map(unanswered.map(({ name }) => [name, this.since.get(name) ?? now]));

    const hasFailed = (name: string): boolean => now - (this.since.get(name) ?? now) >= UNANSWERED_MS;
    this.isUndecided = unanswered.some(({ name }) => !hasFailed(name));
    return listed.map(({ name, state }) => ({ name, state: hasFailed(name) ? "failing" : state }));
  }
}
