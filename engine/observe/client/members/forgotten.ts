/**
 * Rings and Alertmanager drop a failed member from their lists within a minute, where Serf keeps it. In a split, each
 * side's list then looks whole. So a member that still answers us counts as failed in the lists that lack it.
 */
import { hasLeft } from "../../../view/members/memberStates.ts";
import { SETTLED_MS } from "../../../view/members/timings.ts";
import type { MemberId } from "../../../view/pool/poolView.ts";
import { memberAt, type ListedStates } from "./answer.ts";
import type { ViewBuilder } from "./viewBuilder.ts";

/** An older answer doesn't show that the member still runs, ms. */
const CURRENT_MS = 120_000;

export function addForgotten(
  nowMs: number,
  reporter: string,
  answer: ListedStates,
  viewBuilder: ViewBuilder,
): void {
  const { columns, count } = viewBuilder.table;
  // One that has just started lists only itself, and the others haven't heard of it.
  const isSettled = (id: MemberId): boolean => nowMs - (columns.firstSeenMs[id] ?? nowMs) >= SETTLED_MS;
  const self = memberAt(viewBuilder, reporter, answer.trimmed(count).states);
  if (self === undefined || !isSettled(self)) return;

  for (const { member, problem, answeredAtMs } of viewBuilder.get("reporters")) {
    if (member === undefined || answer.names(member) || hasLeft(viewBuilder.state(member))) continue;

    const hasAnsweredSince = answeredAtMs >= Math.max(columns.stateSinceMs[member] ?? 0, nowMs - CURRENT_MS);
    if (problem === undefined && hasAnsweredSince && isSettled(member))
      answer.set(member, "failed", viewBuilder.incarnation(member));
  }
}
