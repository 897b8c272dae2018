/**
 * Runs a verification, for `lanekeeper unmix verify` and the editor: a test of whether firewall rules isolate two groups
 * of members, the sides. First, members ping each other across the sides (`isolation.ts`). Pings are UDP only, so if none
 * gets through, it then waits for the agents to list the other side as failed, which shows that TCP is blocked too.
 *
 * `poolVerification` makes the plan for a live gossip pool. `runbookVerification` makes it for a runbook, the guided
 * procedure that separates the sides, from its saved state (`Journal`). `verify` runs the plan. The caller supplies the
 * network and the clock, as a `Verifier`.
 */
import type { Document } from "../../../base/document.ts";
import { t } from "../../../base/message.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { readScale } from "../../../observe/client/guest/budget.ts";
import type { Plane, PoolView } from "../../../view/pool/poolView.ts";
import type { Split } from "../../../diagnose/census/sides.ts";
import { caseSplit } from "../state/case.ts";
import {
  planIsolation,
  runIsolation,
  type IsolationPlan,
  type IsolationProber,
  type RoundResult,
} from "./isolation.ts";
import type { ListsSay } from "./isolationFaults.ts";
import { conclusiveFromMs, isolationDocument, judgeLists, reportIsolation } from "./isolationReport.ts";
import { downMembers, type Journal } from "../state/journal.ts";
import { observeView } from "../state/observation.ts";
import { readLists, type SidedList } from "../../forceLeave/agentLists.ts";
import { currentStep } from "../runbook.ts";

export interface Verification {
  readonly plan: IsolationPlan;
  /** Absent if the members' lists can't be matched with the sides. */
  readonly lists?: {
    readonly split: Split;
    readonly plane: Plane;
    /** The lists as they are now, with the ids of `split`. */
    readonly read: () => readonly SidedList[];
  };
}

export interface Verifier extends IsolationProber {
  now(): number;
  /** Gets the results once every pair was asked, before the lists are read. */
  onPinged(results: readonly RoundResult[]): Promise<void>;
  /** Resolves when the lists give an answer, after `longestMs`, or when the user cancels. */
  waitForLists(isAnswered: () => boolean, longestMs: number): Promise<void>;
}

/** Plans a verification without the members that are stopped, since they cannot answer. */
export function casePlan(journal: Journal): IsolationPlan {
  const split = caseSplit(journal.case);
  const down = downMembers(journal);
  const up = (side: "a" | "b") => split[side].filter(({ id }) => !down.has(id));
  return planIsolation({ ...split, a: up("a"), b: up("b") });
}

/**
 * Plans a verification from the runbook, which still has addresses that the pools have forgotten. Allowed only while the
 * current step is one that applies firewall rules: later, a ping between the sides could merge the pools again.
 */
export function runbookVerification(
  journal: Journal,
  views: () => readonly PoolView[],
): Result<Verification, string> {
  const step = currentStep(journal);
  if (step?.id !== "isolate" && step?.id !== "cutRpc")
    return fail(
      t`the runbook is at "${step?.title ?? t`the end`}". Verify isolation only when it asks for it: pings between the two sides can merge the pools again`,
    );
  const read = () => views().flatMap((view) => observeView(view, journal.case).lists);
  const lists = { split: caseSplit(journal.case), plane: journal.case.plane, read };
  return ok({ plan: casePlan(journal), lists });
}

/** Plans a verification without a runbook, for a live pool whose sides the user has named. */
export function poolVerification(view: () => PoolView, split: Split): Verification {
  const lists = { split, plane: view().info.plane, read: () => readLists(view()) };
  return { plan: planIsolation(split), lists };
}

/** Runs a verification, and returns partial results if it is cancelled. The caller must have the user's consent. */
export async function verify(
  { plan, lists }: Verification,
  verifier: Verifier,
): Promise<{ readonly results: RoundResult[]; readonly document: Document; readonly holds: boolean }> {
  const startedMs = verifier.now();
  const results = await runIsolation(plan, verifier);
  const isWhole = results.length === plan.rounds.length;
  if (isWhole) await verifier.onPinged(results);
  const kinds = new Set(results.map(({ verdict }) => verdict.kind));
  // When no ping passes, only the member lists show, after a while, whether TCP is blocked too.
  const isSilent = isWhole && kinds.has("blocked") && !kinds.has("open");
  const said = isSilent && lists !== undefined ? await awaitLists(lists, verifier, startedMs) : undefined;
  const holds = isWhole && reportIsolation(results, said).holds;
  return { results, document: isolationDocument(results, said), holds };
}

async function awaitLists(
  { split, plane, read }: NonNullable<Verification["lists"]>,
  verifier: Verifier,
  blockedAtMs: number,
): Promise<ListsSay> {
  const judge = (): ListsSay => judgeLists(read(), split, plane, blockedAtMs);
  const members = split.a.length + split.b.length;
  const conclusiveMs = (["a", "b"] as const).map((side) => conclusiveFromMs(split, side, plane, blockedAtMs));
  // After the time by which the failures should show, allow for reading each agent once more.
  const readingMs = 5_000 + 1_000 * members * readScale(members);
  await verifier.waitForLists(
    () => Object.values(judge()).every((side) => side !== undefined),
    Math.max(...conclusiveMs) + readingMs - verifier.now(),
  );
  return judge();
}
