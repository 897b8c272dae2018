/** *Verify Isolation…*: says what it would send, sends it only if the user agrees, and shows the result as Markdown. */
import * as vscode from "vscode";
import type { IsolationPlan, RoundResult, Split } from "../../engine/index.ts";
import { t } from "../../webview/l10n.ts";
import type { PoolSession } from "../pools/poolSession.ts";
import { agrees } from "../quickInput.ts";
import { loadTools } from "../tools.ts";

/** Roughly how long one question takes, since the guest's rate is limited, seconds. */
const QUESTION_SECONDS = 1;

export interface VerifyQuestion {
  readonly plan: IsolationPlan;
  /** The sides, as members of the attached pool. With it, the members' own lists are compared too. */
  readonly split?: Split;
  readonly names: { readonly a: string; readonly b: string };
  /** True if the rules undo themselves unless confirmed; then the user is asked whether they were. */
  readonly hasTimer: boolean;
  /** Called after each round with all results so far. */
  readonly told?: (results: readonly RoundResult[]) => void;
}

export interface Verified {
  readonly results: readonly RoundResult[];
  readonly isConfirmed: boolean;
}

/** Undefined if nothing was asked or the user cancelled midway; the results until then are still shown. */
export async function verifyIsolation(
  session: PoolSession,
  question: VerifyQuestion,
  show: (markdown: string, isWhole: boolean) => Promise<void>,
): Promise<Verified | undefined> {
  const { plan } = question;
  if (plan.probeCount === 0) {
    throw new Error(
      t`Each side needs two members with known addresses, so that one can show that the other is healthy.`,
    );
  }
  const isConfirmed = await mayAsk(question);
  if (isConfirmed === undefined) return undefined;
  const startedMs = Date.now();
  const results = await ask(session, question);
  if (results.length === 0) return undefined;
  const { isolationMarkdown, listsSay, readLists } = await loadTools();
  const { view } = session;
  const lists =
    view && question.split && listsSay(readLists(view), question.split, view.info.poolType, startedMs);
  const isWhole = results.length === plan.rounds.length;
  await show(isolationMarkdown(results, lists), isWhole);
  return isWhole ? { results, isConfirmed } : undefined;
}

/** Asks the user. True if the rules were confirmed; undefined if nothing may be sent. */
async function mayAsk({ plan, names, hasTimer }: VerifyQuestion): Promise<boolean | undefined> {
  const minutes = Math.ceil((plan.probeCount * QUESTION_SECONDS) / 60);
  const question = t`In ${plan.rounds.length} rounds, members of ${names.a} and ${names.b} are asked to ping each other. This sends ${plan.probeCount} small UDP packets from this machine and takes about ${minutes} min. Nothing changes in the pool.`;
  if (!hasTimer) return (await agrees(question, t`Send ${plan.probeCount} Packets`)) || undefined;
  const confirmed = t`Rules Are Confirmed`;
  const anyway = t`Verify Anyway`;
  const timer = t`A “blocked” result doesn't count while a rollback timer is running, because the rules may still be undone.`;
  const chosen = await vscode.window.showInformationMessage(`${question} ${timer}`, confirmed, anyway);
  return chosen === undefined ? undefined : chosen === confirmed;
}

async function ask(session: PoolSession, { plan, told }: VerifyQuestion): Promise<RoundResult[]> {
  const { runIsolation } = await loadTools();
  const location = vscode.ProgressLocation.Notification;
  const title = t`Verifying isolation`;
  const sofar: RoundResult[] = [];
  return vscode.window.withProgress({ location, title, cancellable: true }, (progress, cancel) =>
    runIsolation(plan, {
      ask: (probe) => session.probe(probe),
      isCancelled: () => cancel.isCancellationRequested,
      told: (done, result) => {
        const { round, verdict } = result;
        const message = `${done}/${plan.rounds.length}: ${round.helper.name} → ${round.target.name}: ${verdict.kind}`;
        progress.report({ increment: 100 / plan.rounds.length, message });
        sofar.push(result);
        told?.([...sofar]);
      },
    }),
  );
}
