/** Sends a dashboard the status of each pool: whole at first, and then the fields that change. */
import type { PoolStatus } from "../../engine/incidents/poolStatus.ts";
import { changedFields } from "./changes.ts";
import type { Push } from "../protocol.ts";

export class StatusFeed {
  private sent: readonly PoolStatus[] | undefined;

  /** Undefined if the page has these already. */
  next(pools: readonly PoolStatus[]): Push | undefined {
    const { sent } = this;
    this.sent = pools;

    const changes = pools.flatMap((pool, at) => (sent?.[at] && changedFields(sent[at], pool)) ?? []);
    if (sent?.length !== pools.length || changes.length < pools.length) return { kind: "pools", pools };
    return changes.some((fields) => Object.keys(fields).length > 0)
      ? { kind: "poolChanges", changes }
      : undefined;
  }
}
