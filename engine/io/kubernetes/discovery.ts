/** Finds the pools in a namespace, or in a whole cluster. */
import { fail, ok, type Result } from "../../base/result.ts";
import { kubeProblem, noPools } from "../../observe/client/kubernetes/kubeProblems.ts";
import { findPools, parseKubeTarget, type KubePool } from "../../observe/client/kubernetes/kubeTarget.ts";
import type { PoolProblem } from "../../view/pool/poolView.ts";
import { Kubectl } from "./kubectl.ts";

export interface KubePools {
  /** The one that was given, or else the current one. */
  readonly context: string;
  /** At least one. */
  readonly pools: readonly KubePool[];
}

/** `target` is `NAMESPACE[/SELECTOR]`, or undefined for all namespaces. */
export async function findKubePools(
  context: string,
  target: string | undefined,
): Promise<Result<KubePools, PoolProblem>> {
  const parsed = target === undefined ? undefined : parseKubeTarget(target);
  if (parsed?.ok === false) return fail(kubeProblem(parsed.error));
  const kubectl = await Kubectl.open(context);
  if (!kubectl.ok) return kubectl;
  const pods = await kubectl.value.pods(parsed?.value ?? {});
  if (!pods.ok) return pods;
  const byNamespace = [...Map.groupBy(pods.value, ({ namespace }) => namespace).values()];
  const pools = byNamespace.flatMap((own) => findPools(own, parsed?.value.name));
  return pools.length === 0
    ? fail(noPools(target ?? kubectl.value.context))
    : ok({ context: kubectl.value.context, pools });
}

/** The contexts of the user's kubeconfig, the current one first. No cluster is asked. */
export async function kubeContexts(): Promise<Result<string[], PoolProblem>> {
  const kubectl = await Kubectl.open("");
  if (!kubectl.ok) return kubectl;
  const { context } = kubectl.value;
  return ok([...new Set([context, ...(await kubectl.value.contexts())])].filter((name) => name !== ""));
}
