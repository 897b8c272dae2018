/** Sends GET requests to a Kubernetes API server through the user's own `kubectl`, and so with their login. */
import { setMaxListeners } from "node:events";
import { parseJson } from "../../base/foreignJson.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import type { Pod } from "../../diagnose/evidence/pods.ts";
import { readPods } from "../../diagnose/input/lists/podJson.ts";
import { kubectlEnded, notPods } from "../../observe/client/kubernetes/kubeProblems.ts";
import type { PoolProblem } from "../../view/pool/poolView.ts";
import type { HttpAnswer } from "../network/http/agentClient.ts";
import { kubectlCall, runKubectl } from "./kubectlRuns.ts";
import { KubeLogin } from "./kubeLogin.ts";

export interface PodQuery {
  /** Absent for all namespaces. */
  readonly namespace?: string;
  readonly labelSelector?: string;
  readonly limit?: number;
}

export class Kubectl {
  readonly traffic = { requests: 0, bytesOut: 0, bytesIn: 0 };
  private readonly ended = new AbortController();

  /** `context` is "" where there is no kubeconfig, as inside of a pod. */
  constructor(readonly context: string) {
    setMaxListeners(0, this.ended.signal);
  }

  /** Keeps to the context that is current now, so that `kubectl config use-context` can't swap the cluster. */
  static async open(context: string): Promise<Result<Kubectl, PoolProblem>> {
    if (context !== "") return ok(new Kubectl(context));
    const current = await runKubectl(kubectlCall("", ["config", "current-context"], []));
    return current.ok
      ? ok(new Kubectl(current.value.code === 0 ? current.value.stdout.trim() : ""))
      : current;
  }

  async contexts(): Promise<string[]> {
    const output = await runKubectl(kubectlCall("", ["config", "get-contexts"], [["--output", "name"]]));
    return output.ok ? output.value.stdout.split(/\r?\n/) : [];
  }

  async pods({ namespace, labelSelector, limit }: PodQuery): Promise<Result<Pod[], PoolProblem>> {
    const query = new URLSearchParams({
      // Version 0 is answered from the API server's cache instead of from etcd, but ignores a limit.
      ...(limit === undefined ? { resourceVersion: "0" } : { limit: String(limit) }),
      ...(labelSelector === undefined ? {} : { labelSelector }),
    });
    const scope = namespace === undefined ? "" : `/namespaces/${namespace}`;
    const answer = await this.get(`/api/v1${scope}/pods?${query.toString()}`, {});
    if (!answer.ok) return answer;
    const { status, body } = answer.value;
    const text = body.toString();
    const json = status === 200 ? parseJson(text) : undefined;
    const pods = json?.ok === true ? readPods(json.value) : undefined;
    return pods === undefined ? fail(notPods(this.context, status, text)) : ok(pods);
  }

  /**
   * `path` must be one that `kubectlProxy.ts` lists. The refusals of a pod's agent, and "not found", are answers; other
   * refusals of the API server are problems.
   */
  async get(
    path: string,
    headers: Readonly<Record<string, string>>,
    timeoutMs?: number,
  ): Promise<Result<HttpAnswer, PoolProblem>> {
    const { signal } = this.ended;
    if (signal.aborted) return fail(kubectlEnded());
    const answer = await KubeLogin.of(this.context).get({ path, headers, signal, timeoutMs });
    this.traffic.requests += 1;
    this.traffic.bytesOut += path.length;
    this.traffic.bytesIn += answer.ok ? answer.value.body.length : 0;
    return answer;
  }

  /** Ends the requests in progress. The login stays, for other pools. */
  end(): void {
    this.ended.abort();
  }
}
