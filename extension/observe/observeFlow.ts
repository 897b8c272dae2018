/** The command *Observe Pool…*: takes one address, tries it, asks for what that try lacked, and attaches. */
import { rosterOfView } from "../../engine/index.ts";
import { t } from "../../webview/l10n.ts";
import type { KnownPool } from "../pools/pool.ts";
import type { PoolSession } from "../pools/poolSession.ts";
import type { PoolSecrets } from "../pools/secrets.ts";
import type { Sessions } from "../pools/sessions.ts";
import { runSteps, type StepFrame } from "../workbench/quickInput.ts";
import { showWarning } from "../workbench/showMessage.ts";
import { askAddedSource, askSource } from "./askSource.ts";
import { observeInKubernetes } from "./kubeFlow.ts";
import {
  poolOf,
  resumeDraft,
  startDraft,
  type Addition,
  type ObserveDraft,
  type ObserveStep,
  type StepServices,
} from "./observeDraft.ts";
import type { FoundSeed } from "./sources.ts";
import { askAtOnce, askKey, askPoolKind, askVia, confirmBudget } from "./steps.ts";
import { tryApi } from "./tryApi.ts";

/**
 * Runs the steps and returns the attached pool's id, or undefined if the user canceled. With `asBefore`, starts at the
 * last step, or at the key's if there is one that the user has never answered.
 */
export function observePool(
  sessions: Sessions,
  secrets: PoolSecrets,
  seeds: readonly FoundSeed[],
  known?: KnownPool,
  asBefore = false,
): Promise<string | undefined> {
  return sessions.logins.keptDuring(async () => {
    const services = { sessions, secrets, seeds };
    if (known === undefined || !asBefore) return askAndAttach(services, startDraft(known), 0);

    const draft = resumeDraft(known, sessions);
    const steps = stepsOf(draft);
    const asksKey = steps.includes(askKey) && !(await secrets.isSettled(known.id));
    return askAndAttach(services, draft, asksKey ? steps.indexOf(askKey) : steps.length - 1);
  });
}

/** Asks for a gossip address or an API, and stores it with the cluster once it has proved to lead there. */
export function addWay(
  { sessions, secrets }: Pick<StepServices, "sessions" | "secrets">,
  addition: Addition,
): Promise<string | undefined> {
  const draft = { ...startDraft(undefined), addition };
  return sessions.logins.keptDuring(() => askAndAttach({ sessions, secrets, seeds: [] }, draft, 0));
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
  draft.isAtOnce = pool.api === undefined;
  const id = await sessions.logins.keptDuring(() => askAndAttach({ sessions, secrets, seeds: [] }, draft, 1));
  if (id !== undefined && id !== pool.id) await sessions.setAside(pool.id);
  return id;
}

/** `first`: the step to begin with. */
async function askAndAttach(services: StepServices, draft: ObserveDraft, first: number) {
  const { sessions, secrets } = services;
  const steps = () => stepsOf(draft).map((step) => (frame: StepFrame) => step(frame, draft, services));
  if (!draft.isKubernetes && !(await runSteps(titleOf(draft), steps, first))) return undefined;
  if (draft.isKubernetes) return observeInKubernetes(sessions, secrets, draft.known);

  const pool = poolOf(draft);
  if (draft.key !== undefined || !(await secrets.isSettled(pool.id)))
    await secrets.store(pool.id, draft.key ?? "");
  if (draft.isTokenInherited) await secrets.preferEnvironment(pool.id);
  if (draft.token !== undefined) await secrets.storeToken(pool.id, draft.token);

  // A running session would keep the token that it began with.
  const dropsStoredToken = draft.isTokenInherited && (await secrets.token(pool.id)) !== undefined;
  if (dropsStoredToken || draft.token !== undefined) await sessions.detach(pool.id);
  if (draft.addition !== undefined) await sessions.stored.add(draft.addition.pool.id, pool.id);
  await sessions.attach(pool);

  // Step by step, the last question has shown the warnings. Those of an API stand on its page.
  for (const { message, advice } of draft.isAtOnce ? (draft.report?.warnings ?? []) : [])
    void showWarning(t`${message} ${advice}`);
  return pool.id;
}

function titleOf({ addition }: ObserveDraft): string {
  if (addition === undefined) return t`Observe Pool`;
  return addition.way === "gossip" ? t`Add Gossip Address` : t`Add Agent URL`;
}

function stepsOf({
  addition,
  sourceKind,
  asksVia,
  isAtOnce,
  isKubernetes,
}: ObserveDraft): readonly ObserveStep[] {
  if (isKubernetes) return [askSource];

  const source = addition === undefined ? askSource : askAddedSource(addition);
  const first = asksVia ? [source, askVia] : [source];
  if (sourceKind !== "gossip") return [...first, tryApi];
  return isAtOnce ? [...first, askAtOnce] : [...first, askPoolKind, askKey, confirmBudget];
}
