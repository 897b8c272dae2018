/**
 * The command *Observe Pool…*. For an address with a well-known gossip port, it asks only for the key, if one
 * is needed. Otherwise it asks for the kind of pool and the key or token, shows the pool's answer, and
 * attaches.
 */
import * as vscode from "vscode";
import { formatVia, rosterOfView, unreachable } from "../../engine/index.ts";
import { t } from "../../webview/l10n.ts";
import { COMMANDS } from "../contributions.ts";
import { seedText, type KnownPool } from "../pools/pool.ts";
import type { PoolSession } from "../pools/poolSession.ts";
import type { PoolSecrets } from "../pools/secrets.ts";
import type { Sessions } from "../pools/sessions.ts";
import { inputStep, runSteps, typedPickStep, type StepFrame } from "../quickInput.ts";
import { showWarning } from "../showMessage.ts";
import { joinChoices } from "./joinFlow.ts";
import { KUBERNETES_ITEM, observeInKubernetes } from "./kubeFlow.ts";
import {
  poolOf,
  setSource,
  startDraft,
  type ObserveDraft,
  type ObserveStep,
  type StepServices,
} from "./observeDraft.ts";
import {
  readSource,
  seedKind,
  SOURCE_EXAMPLES,
  sourceChoices,
  viaChoices,
  type FoundSeed,
  type PoolAddress,
  type SourceChoice,
} from "./sources.ts";
import {
  askAtOnce,
  askKey,
  askPoolKind,
  askTls,
  askToken,
  askVia,
  chooseApiPool,
  confirmBudget,
  confirmReading,
} from "./steps.ts";

/**
 * Runs the steps and returns the attached pool's id, or undefined if the user canceled. With `asBefore`, starts at the
 * last step, where the user only confirms the traffic. If the user was never asked for the pool's secret, starts one
 * step earlier, because a request with the wrong key leaves an error in a member's log.
 */
export function observePool(
  sessions: Sessions,
  secrets: PoolSecrets,
  seeds: readonly FoundSeed[],
  known?: KnownPool,
  asBefore = false,
): Promise<string | undefined> {
  return sessions.logins.keptDuring(async () => {
    const draft = startDraft(known);
    const isSecretKnown = known !== undefined && (await secrets.isSettled(known.id));
    const first = asBefore ? stepsOf(draft).length - (isSecretKnown ? 1 : 2) : 0;
    return askAndAttach({ sessions, secrets, seeds }, draft, first);
  });
}

/** Asks for a bastion, and observes the pool through it with the pool's stored key. */
export async function observeThroughBastion(
  { sessions, secrets }: Pick<StepServices, "sessions" | "secrets">,
  { pool, view }: PoolSession,
): Promise<string | undefined> {
  // The bastion needs a member's own address, not that of a tunnel on this machine.
  const isTunnel = view?.problems.some(({ kind }) => kind === "tunnel" || kind === "tunnelOnly") === true;
  const member = isTunnel ? rosterOfView(view).members.find(({ state }) => state === "alive") : undefined;
  const draft = startDraft(member === undefined ? pool : { ...pool, host: member.ip, port: member.port });
  const [key] = await secrets.keys(pool.id);
  draft.key = key && Buffer.from(key).toString("base64");
  draft.asksVia = true;
  draft.isChosen = pool.api === undefined;
  const id = await sessions.logins.keptDuring(() => askAndAttach({ sessions, secrets, seeds: [] }, draft, 1));
  if (id !== undefined && id !== pool.id) await sessions.detach(pool.id);
  return id;
}

/** `first`: the step to begin with. */
async function askAndAttach(services: StepServices, draft: ObserveDraft, first: number) {
  const { sessions, secrets } = services;
  const steps = () => stepsOf(draft).map((step) => (frame: StepFrame) => step(frame, draft, services));
  if (!draft.isKubernetes && !(await runSteps(t`Observe Pool`, steps, first))) return undefined;
  if (draft.isKubernetes) return observeInKubernetes(sessions, secrets, draft.known);
  const pool = poolOf(draft);
  if (draft.key !== undefined || !(await secrets.isSettled(pool.id)))
    await secrets.store(pool.id, draft.key ?? "");
  if (draft.token !== undefined) await secrets.storeToken(pool.id, draft.token);
  await sessions.attach(pool);
  // Without `isChosen`, the last step has already shown the warnings.
  for (const { message, advice } of draft.isChosen ? (draft.report?.warnings ?? []) : [])
    void showWarning(t`${message} ${advice}`);
  return pool.id;
}

/** The steps for one kind of source. An address that was typed in the first step is not asked for again. */
function stepsOf({
  sourceKind,
  source,
  address,
  asksVia,
  isChosen,
  isKubernetes,
}: ObserveDraft): readonly ObserveStep[] {
  if (isKubernetes) return [askSource];
  const first = [askSource, ...(address === "" ? [askAddress] : []), ...(asksVia ? [askVia] : [])];
  switch (sourceKind) {
    case "gossip":
      return isChosen ? [...first, askAtOnce] : [...first, askPoolKind, askKey, confirmBudget];
    case "consulHttp": {
      const tls = source?.url?.startsWith("https:") === true ? [askTls] : [];
      return [...first, chooseApiPool, ...tls, askToken, confirmReading];
    }
    case "serfRpc":
      return [...first, askToken, confirmReading];
    default:
      return unreachable(sourceKind);
  }
}

/**
 * The user types an address, or picks a kind of source and types the address in the next step, or chooses to
 * join a pool that is observed as a guest.
 */
const askSource: ObserveStep = async (frame, draft, { sessions, seeds }) => {
  const remembered = sessions.detachedPools().map((pool) => ({
    label: `$(history) ${pool.name}`,
    description: [seedText(pool), ...(pool.via === undefined ? [] : [formatVia(pool.via)])].join(" · "),
    detail: t`observed before`,
    address: seedText(pool),
    choice: undefined,
    pool,
  }));
  const written = seeds.map((seed) => ({
    label: `$(file-code) ${seed.address}`,
    description: `${seedKind(seed)} · ${seed.lane}`,
    detail: t`join address in ${seed.location}`,
    address: seed.address,
    // Several kinds of pool share a port, so the kind is still asked.
    choice: sourceChoices(seed.address).find(({ pool }) => pool === undefined),
    pool: undefined,
  }));
  const joins = joinChoices(sessions).map((item) => ({
    ...item,
    address: "",
    choice: undefined,
    pool: undefined,
  }));
  const kubernetes = { ...KUBERNETES_ITEM, address: "", choice: undefined, pool: undefined };
  const result = await typedPickStep(frame, {
    placeholder: t`Enter an address, such as ${SOURCE_EXAMPLES.gossip}. Nothing is sent yet`,
    value: draft.address,
    whyNone: t`This isn't an address. Enter host:port, or the URL of an agent's API.`,
    items: (text) => [
      ...(text.trim() === "" ? written : []),
      ...[...sourceChoices(text), ...viaChoices(text)].map((choice) => ({
        label: choice.label,
        description: choice.location,
        detail: choice.detail,
        address: text,
        choice,
        pool: undefined,
      })),
      ...(text.trim() === "" ? [kubernetes, ...remembered, ...joins] : []),
    ],
  });
  if (result.kind !== "next") return result;
  if ("poolId" in result.value) {
    void vscode.commands.executeCommand(COMMANDS.joinPool, { poolId: result.value.poolId });
    return { kind: "cancelled" };
  }
  takeSource(draft, result.value);
  return result;
};

interface PickedSource {
  readonly address: string;
  readonly choice: SourceChoice | undefined;
  readonly pool: KnownPool | undefined;
}

function takeSource(draft: ObserveDraft, picked: PickedSource): void {
  const { address, choice, pool } = picked;
  if (pool !== undefined) Object.assign(draft, startDraft(pool));
  else if ("isKubernetes" in picked) Object.assign(draft, { isKubernetes: true, known: undefined });
  else if (choice?.source !== undefined) setSource(draft, address, choice.source);
  else if (choice !== undefined)
    Object.assign(draft, { address: "", source: undefined, sourceKind: choice.kind });
  if (pool === undefined) draft.asksVia = choice?.asksVia === true;
  if (!draft.asksVia) draft.via = undefined;
  // Clear default ranges that the user never saw.
  if (draft.isChosen && pool === undefined) draft.cidrs = "";
  draft.isChosen = choice?.pool !== undefined;
  draft.choice = choice?.pool ?? draft.choice;
}

const askAddress: ObserveStep = async (frame, draft) => {
  let source: PoolAddress | undefined;
  const result = await inputStep(frame, {
    prompt: t`Enter the address. Nothing is sent yet`,
    placeholder: SOURCE_EXAMPLES[draft.sourceKind],
    value: draft.source === undefined ? "" : (draft.source.url ?? seedText(draft.source)),
    check: (value) => {
      const read = readSource(draft.sourceKind, value);
      source = read.ok ? read.value : undefined;
      return read.ok ? undefined : read.error;
    },
  });
  // `address` stays empty, so that this step is still there when the user goes back.
  if (result.kind === "next" && source !== undefined) setSource(draft, "", source);
  return result;
};
