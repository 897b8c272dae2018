/**
 * The command *Verify Isolation…*: says what it would send, sends it only if the user agrees, and shows the
 * result in the dashboard.
 */
import { setTimeout as sleep } from "node:timers/promises";
import * as vscode from "vscode";
import { formatVia, type IsolationPlan, type RoundResult, type Verification } from "../../engine/index.ts";
import { toPage } from "../../engine/view/requests/checkResult.ts";
import { t } from "../../webview/l10n.ts";
import { showResult } from "../workbench/documents.ts";
import type { PoolSession } from "../pools/poolSession.ts";
import { askInNotification } from "../workbench/quickInput.ts";
import { showInformation, withoutLinks } from "../workbench/showMessage.ts";
import { loadTools } from "../tools.ts";

/** Roughly how long one probe takes under the guest's rate limit. */
const PROBE_SECONDS = 1;

export interface VerifyQuestion {
  readonly names: { readonly a: string; readonly b: string };
  /** True if the rules undo themselves unless confirmed; then the user is asked whether they were. */
  readonly hasTimer: boolean;
  /** For a runbook, which shows the results itself: called after each round with all of them so far. */
  readonly onRound?: (results: readonly RoundResult[]) => void;
  /** Called once every pair was asked. `isConfirmed`: the user says that no rollback timer runs. */
  readonly record?: (results: readonly RoundResult[], isConfirmed: boolean) => Promise<void>;
}

/** If the user cancels midway, it shows the results until then. */
export async function verifyIsolation(
  session: PoolSession,
  verification: Verification,
  question: VerifyQuestion,
): Promise<void> {
  const { plan } = verification;
  if (session.pool.via !== undefined)
    throw new Error(
      t`This needs UDP, and ${formatVia(session.pool.via)} carries only TCP. Check the rules on each host instead.`,
    );
  if (plan.probeCount === 0) {
    throw new Error(
      t`Each side needs two members with known addresses, so that one can show that the other is healthy.`,
    );
  }

  const isConfirmed = await askConsent(plan, question);
  if (isConfirmed === undefined) return;

  const { verify } = await loadTools();
  const location = vscode.ProgressLocation.Notification;
  const soFar: RoundResult[] = [];
  const { results, document } = await vscode.window.withProgress(
    { location, title: t`Verifying isolation`, cancellable: true },
    (progress, cancel) =>
      verify(verification, {
        now: Date.now,
        ask: (probe) => session.probe(probe),
        isCancelled: () => cancel.isCancellationRequested,
        onRound: (done, result) => {
          const { round, verdict } = result;
          const message = `${done}/${plan.rounds.length}: ${round.helper.name} → ${round.target.name}: ${verdict.kind}`;
          progress.report({ increment: 100 / plan.rounds.length, message: withoutLinks(message) });
          soFar.push(result);
          question.onRound?.([...soFar]);
        },
        onPinged: async (all) => question.record?.(all, isConfirmed),
        waitForLists: async (isAnswered, longestMs) => {
          progress.report({
            message: t`No ping passes. Reading the members' lists, in case only UDP is blocked.`,
          });
          const endMs = Date.now() + longestMs;
          while (!isAnswered() && !cancel.isCancellationRequested && Date.now() < endMs) await sleep(1_000);
        },
      }),
  );

  const isInRunbook = question.onRound !== undefined && results.length === plan.rounds.length;
  if (results.length > 0 && !isInRunbook)
    await showResult(session.pool.id, { of: "isolation", atMs: Date.now(), blocks: toPage(document) });
}

/** Asks for consent to send probes. Returns whether the rules are confirmed, or undefined if the user declined. */
async function askConsent(
  plan: IsolationPlan,
  { names, hasTimer }: VerifyQuestion,
): Promise<boolean | undefined> {
  const minutes = Math.ceil((plan.probeCount * PROBE_SECONDS) / 60);
  const question = t`In ${plan.rounds.length} rounds, members of ${names.a} and ${names.b} are asked to ping each other. This sends ${plan.probeCount} small UDP packets from this machine and takes about ${minutes} min. Nothing changes in the pool.`;
  if (!hasTimer) return (await askInNotification(question, t`Send ${plan.probeCount} Packets`)) || undefined;
  const confirmed = t`Rules Are Confirmed`;
  const anyway = t`Verify Anyway`;
  const timer = t`A “blocked” result doesn't count while a rollback timer is running, because the rules may still be undone.`;
  const chosen = await showInformation(`${question} ${timer}`, confirmed, anyway);
  return chosen === undefined ? undefined : chosen === confirmed;
}
