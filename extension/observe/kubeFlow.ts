/**
 * *Observe Pool…* in Kubernetes: the user picks a context and a pool. Only this flow makes such a pool known, so no
 * setting can start `kubectl`.
 */
import type { PoolProblem } from "../../engine/index.ts";
import { t, textOf } from "../../webview/l10n.ts";
import { poolId, type KnownPool } from "../pools/pool.ts";
import { tokenProblem, type PoolSecrets } from "../pools/secrets.ts";
import { requireNetwork, type Sessions } from "../pools/sessions.ts";
import { askText, cancellable, chooseOne, pickOne } from "../workbench/quickInput.ts";
import { showWarning } from "../workbench/showMessage.ts";
import { loadTools } from "../tools.ts";

export const KUBERNETES_ITEM = {
  label: t`$(server) Kubernetes`,
  detail: t`Finds the pools of Consul, Loki, Tempo, Mimir, and Alertmanager with your kubectl. It only reads.`,
};

/** Returns the attached pool's id, or undefined if the user canceled. */
export async function observeInKubernetes(
  sessions: Sessions,
  secrets: PoolSecrets,
  known?: KnownPool,
): Promise<string | undefined> {
  requireNetwork();
  const picked = known ?? (await pickPool(sessions));
  if (picked === undefined) return undefined;
  const pool = sessions.ownPools().find(({ id }) => id === picked.id) ?? picked;

  let token: string | undefined;
  for (;;) {
    const typed = token === undefined ? {} : { token: new TextEncoder().encode(token) };
    const title = t`Asking ${pool.name} for its member list`;
    const answer = await cancellable(title, (cancel) => sessions.preflight(pool, typed, cancel));
    if (answer === undefined) return undefined;

    if (answer.ok) {
      if (token !== undefined) await secrets.storeToken(pool.id, token);
      await sessions.attach(pool);
      for (const problem of answer.report.warnings) void showWarning(problemText(problem));
      return pool.id;
    }

    if (answer.problem.kind !== "forbidden") throw new Error(problemText(answer.problem));
    token = await askToken(answer.problem);
    if (token === undefined) return undefined;
  }
}

async function pickPool(sessions: Sessions): Promise<KnownPool | undefined> {
  const contexts = await (await loadTools()).kubeContexts();
  if (!contexts.ok) throw new Error(problemText(contexts.error));
  if (contexts.value.length === 0) throw new Error(t`kubectl has no context. Log in to a cluster first.`);

  const context = await chooseOne(contexts.value, t`Which context of kubectl?`, (label) => ({ label }));
  if (context === undefined) return undefined;

  let found = await findPools(sessions, context, undefined);
  // Many users may read only some namespaces, and can't list them.
  if (found?.ok === false && ["rights", "timeout"].includes(found.error.kind)) {
    const prompt = t`The pods of all namespaces can't be listed. Enter a namespace`;
    const target = await askText({ prompt, placeHolder: "prod" });
    found = target === undefined ? undefined : await findPools(sessions, context, target);
  }
  if (found === undefined) return undefined;
  if (!found.ok) throw new Error(problemText(found.error));

  const items = found.value.pools.map(({ name, product, pods }) => ({
    label: name,
    description: `${product} · ${t`${pods.length}{1 pod|# pods}`}`,
    product,
  }));
  const chosen = await pickOne(items, {
    placeHolder: t`Which pool in ${context}?`,
    matchOnDescription: true,
  });
  if (chosen === undefined) return undefined;

  const api = { kind: "kubernetes", context, target: chosen.label } as const;
  const place = { host: chosen.label, port: 0, plane: "lan", label: "", api } as const;
  const kind = chosen.product === "consul" ? "consul" : "ring";
  return { ...place, id: poolId(place), name: chosen.label, kind, confirmedCidrs: [] };
}

/** Undefined if the user canceled. */
async function findPools({ logins }: Sessions, context: string, target: string | undefined) {
  const { findKubePools } = await loadTools();
  const find = async () => {
    const error = await logins.open({ api: { kind: "kubernetes", context, target: target ?? "" } });
    if (error !== undefined) throw new Error(problemText(error));
    return findKubePools(context, target);
  };
  return cancellable(t`Listing the pods of ${context}`, (cancel) =>
    Promise.race([
      find(),
      new Promise<undefined>((resolve) => cancel.onCancellationRequested(() => resolve(undefined))),
    ]),
  );
}

async function askToken({ message }: PoolProblem): Promise<string | undefined> {
  const token = await askText({
    prompt: t`${message} Enter an ACL token. It is stored in VS Code's secret storage`,
    password: true,
    validateInput: tokenProblem,
  });
  return token?.trim();
}

function problemText({ message, advice }: PoolProblem): string {
  return `${textOf(message)} ${textOf(advice)}`.trim();
}
