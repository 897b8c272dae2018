/** `observe --kube` watches every pool that it finds, each as if it had been named alone. */
import { fail, ok, type Result } from "../../../base/result.ts";
import { findKubePools } from "../../../io/kubernetes/discovery.ts";
import { kubeTarget } from "../../../io/kubernetes/kubeFlags.ts";
import type { ApiFlags } from "../../../io/network/access/apiAccess.ts";
import { problemText } from "../../../service/advice/problemText.ts";
import type { CommandProblem } from "../../terminal.ts";

/** One set of flags per pool, even if several targets match the same pool. */
export async function kubeFlagsOf(
  targets: readonly string[],
  flags: ApiFlags,
): Promise<Result<ApiFlags[], CommandProblem>> {
  const products = new Map<string, string>();
  let context = flags.kubeContext ?? "";
  for (const target of targets) {
    const checked = await kubeTarget(target, flags);
    if (!checked.ok) return fail({ code: 2, text: checked.error });
    const found = await findKubePools(context, target);
    if (!found.ok) return fail({ code: 1, text: problemText(found.error) });
    ({ context } = found.value);
    for (const { name, product } of found.value.pools) products.set(name, product);
  }

  const names = [...products.keys()];
  const consuls = names.filter((name) => products.get(name) === "consul");
  if (flags.tokenFile !== undefined && consuls.length > 1)
    return fail({
      code: 2,
      text: `a token is for one Consul; give --kube only one of ${consuls.join(", ")}`,
    });

  return ok(names.map((kube) => ({ kube, ...(context === "" ? {} : { kubeContext: context }) })));
}
