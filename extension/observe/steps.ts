/** The steps of *Observe Pool…* after the address: those for a gossip port, and what `tryApi.ts` shares with them. */
import { gossipPortOf } from "../../engine/base/products.ts";
import {
  formatVia,
  keyFingerprint,
  parseVia,
  showSamePool,
  type PoolProblem,
  type PreflightReport,
} from "../../engine/index.ts";
import { areLinked } from "../../engine/view/cluster/linkedPools.ts";
import { joinMessages, t, textOf, type Message } from "../../webview/l10n.ts";
import { countText } from "../../webview/words.ts";
import { seedText } from "../pools/pool.ts";
import { keyProblem } from "../pools/secrets.ts";
import type { PreflightAnswer, Sessions } from "../pools/sessions.ts";
import { cancellable, inputStep, pickStep, wordsThatFit, type StepFrame } from "../workbench/quickInput.ts";
import {
  cidrsProblem,
  poolOf,
  recall,
  setReport,
  typedSecrets,
  type ObserveDraft,
  type ObserveStep,
} from "./observeDraft.ts";
import { guessPool, ownRanges, POOL_CHOICES, VIA_ITEM } from "./sources.ts";

/** Source: memberlist label.go, LabelMaxSize. */
const LABEL_BYTES_MAX = 255;

export const askVia: ObserveStep = async (frame, draft) => {
  const read = (text: string) => parseVia(text.includes("://") ? text : `ssh://${text.trim()}`);
  const result = await inputStep(frame, {
    prompt: t`The bastion, as you name it to ssh, or socks5://HOST:PORT`,
    placeholder: t`ssh://bastion`,
    value: draft.via === undefined ? "" : formatVia(draft.via),
    check: (value) => {
      const via = read(value);
      return via.ok ? undefined : via.error;
    },
  });
  const via = result.kind === "next" ? read(result.value) : undefined;
  if (via?.ok === true) draft.via = via.value;
  return result;
};

export const askPoolKind: ObserveStep = async (frame, draft) => {
  const { source } = draft;
  const port = source?.port ?? 0;
  const guess = guessPool(port);
  const items = POOL_CHOICES.map((choice) => {
    const reason = choice === guess ? t`guessed from port ${port}` : "";
    const description = source?.isPortOpen ? t`port ${gossipPortOf(choice.kind, choice.plane)}` : reason;
    return { label: choice.label, description, detail: choice.detail, choice };
  });
  const active = items.find(({ choice }) => choice === draft.choice);
  const result = await pickStep(frame, t`Which gossip pool uses this port?`, items, active);
  if (result.kind !== "next") return result;
  draft.choice = result.value.choice;
  if (source?.isPortOpen)
    draft.source = { ...source, port: gossipPortOf(draft.choice.kind, draft.choice.plane) };
  return result;
};

export const askKey: ObserveStep = async (frame, draft, { secrets }) => {
  const { id } = poolOf(draft);
  const [stored] = await secrets.keys(id);
  const prompt =
    stored === undefined
      ? t`Gossip key in base64. Leave empty if the pool isn't encrypted`
      : t`Leave empty to keep the stored key ${keyFingerprint(stored)}, or enter a new one`;
  return typeKey(frame, draft, prompt);
};

function askKeyBecause(reason: Message): ObserveStep {
  return (frame, draft) => typeKey(frame, draft, t`${reason} Enter its gossip key in base64`, true);
}

async function typeKey(frame: StepFrame, draft: ObserveDraft, prompt: string, isNeeded = false) {
  const result = await inputStep(frame, {
    prompt,
    isSecret: true,
    check: (value) => (value.trim() === "" && !isNeeded ? undefined : keyProblem(value)),
  });
  if (result.kind === "next") draft.key = result.value.trim() || undefined;
  return result;
}

/**
 * Queries the pool with its stored key, if any. Only members in the network of the typed address are
 * contacted.
 */
export const askAtOnce: ObserveStep = (frame, draft, services) => {
  const { sessions } = services;
  recall(draft, sessions.ownPools());
  const { id, host } = poolOf(draft);
  // Ranges from a workspace's settings are untrusted.
  const allowed = sessions.originOf(id) === undefined ? (draft.known?.confirmedCidrs ?? []) : [];
  draft.cidrs = (allowed.length > 0 ? allowed : ownRanges(host)).join(", ");
  return askPool(frame, draft, services);
};

export const confirmBudget: ObserveStep = async (frame, draft, services) => {
  const result = await askPool(frame, draft, services);
  if (result.kind !== "next" || draft.report === undefined) return result;
  if (draft.cidrs === "") draft.cidrs = draft.report.cidrs.join(", ");
  return askCidrs(frame, draft, budgetText(draft.report));
};

/** Sends one preflight request. After a failure, retries only when the user changes an answer or asks for a retry. */
const askPool: ObserveStep = async (frame, draft, services) => {
  const answer = await preflight(services.sessions, draft);
  if (answer === undefined) return { kind: "back" };
  if (answer.ok) {
    setReport(draft, answer.report);
    return { kind: "next", value: answer.report };
  }

  const { problem } = answer;
  if (problem.kind === "keyNeeded" || problem.kind === "wrongKey")
    return retryAfter(askKeyBecause(problem.message), askPool)(frame, draft, services);

  const setLabel = {
    label: t`$(tag) Set the pool's label…`,
    detail: t`Labels keep memberlist pools apart. A pool with a label closes connections that don't have it.`,
    step: askLabel,
  };
  const ways = [...(problem.kind === "labelMismatch" ? [setLabel] : []), ...viaWays(problem, draft)];
  return showProblem(problem, askPool, ways)(frame, draft, services);
};

export function viaWays({ mayNeedVia }: PoolProblem, { via }: ObserveDraft): WayOut[] {
  return mayNeedVia && via === undefined ? [{ ...VIA_ITEM, step: askVia }] : [];
}

const askLabel: ObserveStep = async (frame, draft) => {
  const result = await inputStep(frame, {
    prompt: t`memberlist label of the pool. Leave empty if it has none`,
    value: draft.label,
    check: (value) => {
      const bytes = new TextEncoder().encode(value).length;
      return bytes <= LABEL_BYTES_MAX ? undefined : t`This label is too long. Use at most 255 bytes.`;
    },
  });
  if (result.kind === "next") draft.label = result.value;
  return result;
};

export async function askCidrs(frame: StepFrame, draft: ObserveDraft, prompt: string) {
  const result = await inputStep(frame, {
    prompt,
    value: draft.cidrs,
    check: cidrsProblem,
  });
  if (result.kind === "next") draft.cidrs = result.value;
  return result;
}

/** One sentence: who answered, what watching costs at most, and what the ranges are for. */
function budgetText(report: PreflightReport): string {
  const answered = t`${report.answeredBy} answered with ${countText(report.members, "member")}. Observing sends at most ${report.budgetPacketsPerSecond} packets and ${report.budgetBytesPerSecond} bytes per second and pool, only to the IP ranges above.`;
  return textOf(joinMessages([answered, ...report.warnings.map(({ message }) => message)]));
}

/** Asks once. Typed secrets replace the stored ones. Undefined if the user cancelled. */
export async function preflight(
  sessions: Sessions,
  draft: ObserveDraft,
): Promise<PreflightAnswer | undefined> {
  const pool = poolOf(draft);
  const answer = await cancellable(t`Asking ${seedText(pool)} for its member list`, (cancel) =>
    sessions.preflight(pool, typedSecrets(draft), cancel),
  );

  const { addition } = draft;
  if (addition === undefined || answer?.ok !== true) return answer;
  if (showSamePool(addition.view, answer.view) || areLinked(addition.view, answer.view)) return answer;

  const message = t`${seedText(pool)} answers for another pool than ${addition.pool.name}.`;
  const advice = t`They share no running member. To see both, run Observe Pool.`;
  return { ok: false, problem: { kind: "refused", message, advice } };
}

export function retryAfter(question: ObserveStep, again: ObserveStep): ObserveStep {
  return async (...context) => {
    const result = await question(...context);
    return result.kind === "next" ? again(...context) : result;
  };
}

/** Characters that fit into one row of a quick pick. */
const LINE_LENGTH_MAX = 76;

/** A way to solve a problem, other than going back. */
export interface WayOut {
  readonly label: string;
  readonly detail: string;
  readonly step: ObserveStep;
}

/** Problems of the network or the agent, for which a retry can help once they are fixed. */
const MENDED_ELSEWHERE: ReadonlySet<string> = new Set([
  "noListener",
  "unreachable",
  "timeout",
  "stalled",
  "login",
]);

/** Shows a problem as a list: first what happened, then what the user can do before `again` repeats the try. */
export function showProblem(problem: PoolProblem, again: ObserveStep, ways: readonly WayOut[]): ObserveStep {
  const retry: WayOut = {
    label: t`$(refresh) Ask again`,
    detail: "",
    step: () => Promise.resolve({ kind: "next", value: undefined }),
  };
  const [what, more] = wordsThatFit(textOf(problem.message), LINE_LENGTH_MAX);
  const items: readonly (WayOut | Omit<WayOut, "step">)[] = [
    { label: `$(error) ${what}`, detail: more },
    ...(MENDED_ELSEWHERE.has(problem.kind) ? [retry] : []),
    ...ways,
    // What a TLS connection needs is a row of its own, which says it better than the advice.
    { label: t`$(arrow-left) Go back and change it`, detail: problem.needs ? "" : textOf(problem.advice) },
  ];

  return async (frame, draft, services) => {
    for (;;) {
      const chosen = await pickStep(frame, t`This pool can't be observed yet`, items, items[1]);
      if (chosen.kind !== "next") return chosen;
      if (!("step" in chosen.value)) return { kind: "back" };

      const result = await chosen.value.step(frame, draft, services);
      if (result.kind !== "back") return result.kind === "next" ? again(frame, draft, services) : result;
    }
  };
}
