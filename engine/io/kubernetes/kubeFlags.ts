/** Turns `--kube` and its companions into what is needed to attach. */
import { ok, fail, type Result } from "../../base/result.ts";
import { parseKubeTarget } from "../../observe/client/kubernetes/kubeTarget.ts";
import type { ApiFlags, ApiTarget } from "../network/access/apiAccess.ts";
import { login } from "../network/access/logins.ts";
import { readTokenFile } from "../files/secretFiles.ts";

/** `CONSUL_HTTP_TOKEN` is meant for one address, so only a token file counts. */
export async function kubeTarget(
  target: string,
  { kubeContext: context = "", tokenFile, http, rpc, via }: ApiFlags & { readonly via?: string | undefined },
): Promise<Result<ApiTarget, string>> {
  if ([http, rpc, via].some((other) => other !== undefined))
    return fail("--kube goes through kubectl; leave out --http, --rpc and --via");
  const parsed = parseKubeTarget(target);
  if (!parsed.ok) return fail(`--kube: ${parsed.error}`);
  const token = tokenFile === undefined ? ok("") : await readTokenFile(tokenFile);
  const secret = token.ok ? login(token.value) : token;
  if (!secret.ok) return secret;
  return ok({
    address: target,
    kind: "consul",
    seed: { host: parsed.value.namespace, port: 0 },
    api: { kind: "kubernetes", context, target, ...secret.value },
  });
}
