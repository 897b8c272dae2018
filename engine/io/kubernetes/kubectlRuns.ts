/** Runs `kubectl` to its end: to read the kubeconfig, and for each request where there is no `kubectl proxy`. */
import { fail, ok, type Result } from "../../base/result.ts";
import {
  agentStatus,
  kubectlFailed,
  kubeProblem,
  noAnswer,
  pathIsDropped,
  tokenNeedsProxy,
} from "../../observe/client/kubernetes/kubeProblems.ts";
import type { PoolProblem } from "../../view/pool/poolView.ts";
import type { HttpAnswer, HttpLimits } from "../network/http/agentClient.ts";
import { runProgram, type Invocation, type ProgramOutput } from "../programs.ts";

/** Enough for a list of about 20,000 pods. */
export const KUBECTL_LIMITS: HttpLimits = { timeoutMs: 30_000, bodyBytesMax: 256 * 1_048_576 };
/** Before 1.34, `get --raw` asks the server at `/`, which may be another cluster. Source: kubernetes#131165. */
const FIRST_MINOR_WITH_PATH = 34;

export interface KubeRequest {
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly signal: AbortSignal;
  /** Only for a proxy: a run of its own may have to log in first. */
  readonly timeoutMs?: number | undefined;
}

export function kubectlCall(
  context: string,
  operands: readonly string[],
  options: Invocation["options"],
): Invocation {
  const named = context === "" ? [] : [["--context", context] as const];
  return { program: "kubectl", options: [...named, ...options], operands };
}

export async function runKubectl(
  call: Invocation,
  signal?: AbortSignal,
): Promise<Result<ProgramOutput, PoolProblem>> {
  const { timeoutMs, bodyBytesMax: stdoutBytesMax } = KUBECTL_LIMITS;
  const output = await runProgram(call, { timeoutMs, stdoutBytesMax, signal });
  return output.ok ? output : fail(kubeProblem(output.error));
}

/** Why `getRaw` must not be used with this context. */
export async function refusalOfRaw(context: string): Promise<PoolProblem | undefined> {
  const config = await runKubectl(
    kubectlCall(
      context,
      ["config", "view"],
      [["--minify=true"], ["--output", "jsonpath={..cluster.server}"]],
    ),
  );
  if (!config.ok) return config.error;
  const { code, stdout, stderr } = config.value;
  if (code === undefined) return noAnswer(context);
  if (code !== 0 && context !== "") return kubectlFailed(context, stderr);
  const server = stdout.trim().replace(/^(?:\w+:\/\/)?/, "https://");
  if (!URL.canParse(server) || new URL(server).pathname === "/") return undefined;
  const said = await runKubectl(kubectlCall("", ["version"], [["--client=true"]]));
  const [version = "", minor] = (said.ok && /\bv1\.(\d+)/.exec(said.value.stdout)) || [];
  return Number(minor) >= FIRST_MINOR_WITH_PATH ? undefined : pathIsDropped(context, version);
}

/** Sends a request with `kubectl get --raw`. Refuses tokens: in a URL, audit logs and process lists would show them. */
export async function getRaw(
  context: string,
  { path, headers, signal }: KubeRequest,
): Promise<Result<HttpAnswer, PoolProblem>> {
  if (Object.keys(headers).length > 0) return fail(tokenNeedsProxy());
  const output = await runKubectl(kubectlCall(context, ["get"], [["--raw", path]]), signal);
  if (!output.ok) return output;
  const { code, stdout, stderr } = output.value;
  if (code === undefined) return fail(noAnswer(context));
  const answer = code === 0 ? { status: 200, text: stdout } : agentStatus(stderr);
  return answer === undefined
    ? fail(kubectlFailed(context, stderr))
    : ok({ status: answer.status, headers: {}, body: Buffer.from(answer.text) });
}
