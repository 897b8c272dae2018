/** A message for each way in which reading a pool through `kubectl` fails, or sees less than it should. */
import { asRecord, asText, field, parseJson } from "../../../base/foreignJson.ts";
import { listed, msg, series, textOf, type Message } from "../../../base/message.ts";
import type { PoolProblem } from "../../../view/pool/poolView.ts";
import { lastWords, problem } from "../connection/problems.ts";

/** `reason` is a whole sentence, such as that `kubectl` is missing. */
export function kubeProblem(reason: string): PoolProblem {
  return problem("kubectl", reason, "");
}

/** Source: kubernetes apiserver responsewriters/errors.go. In JSON the quotes are escaped. */
const FORBIDDEN =
  /is forbidden: User \S.* cannot (\w+) resource \\?"([\w/]+)\\?"(?:.* in the namespace \\?"([\w-]+))?/;

/** Undefined unless the text is the API server's refusal by RBAC. */
export function missingRight(text: string): PoolProblem | undefined {
  const [, verb, resource = "", namespace] = FORBIDDEN.exec(text.slice(0, 2_000)) ?? [];
  if (verb === undefined) return undefined;
  return namespace === undefined
    ? problem(
        "rights",
        msg`You may not list the pods of all namespaces, so Lanekeeper can't see whether a member's address belongs to a pod of another namespace.`,
        msg`For that, ask for a ClusterRole that may \`list\` \`pods\`.`,
      )
    : problem(
        "rights",
        msg`You may not ${verb} ${resource} in namespace ${namespace}.`,
        msg`Ask for a Role that may \`list\` \`pods\` and \`get\` \`pods/proxy\`.`,
      );
}

/** How `kubectl` words an HTTP status. Source: apimachinery api/errors, NewGenericServerResponse. */
const STATUSES = new Map([
  ["BadRequest", 400],
  ["Forbidden", 403],
  ["NotFound", 404],
  ["TooManyRequests", 429],
  ["InternalError", 500],
]);

/** The status with which a pod's agent refused a request; undefined if the request didn't get that far. */
export function agentStatus(stderr: string): { readonly status: number; readonly text: string } | undefined {
  const [, reason = "", text = ""] = /^Error from server \((\w+)\): (.*)/m.exec(stderr) ?? [];
  const status = STATUSES.get(reason);
  return status === undefined || FORBIDDEN.test(text) ? undefined : { status, text };
}

// Source: client-go plugin/pkg/client/auth/exec.
const LOGIN_FAILED = /getting credentials|must be logged in/;
const TELLS_NOTHING = /^error: |^(?:It looks like you|To learn more| +https:\/\/kubernetes\.io\/).*/gim;

interface Answer {
  readonly status: number;
  readonly headers: object;
  readonly body: { toString(): string };
}

/**
 * The problem, if `kubectl proxy` or the API server refused a request; undefined if the pod's agent answered. `prompt`
 * is what a login plugin has printed.
 */
export function clusterRefusal(
  context: string,
  { status, headers, body }: Answer,
  prompt: string,
): PoolProblem | undefined {
  if (status < 400 || status === 404) return undefined;
  const text = body.toString();
  // kubectl's own errors come from Go's `http.Error`. Whatever has passed an API server has an audit id.
  if ([403, 500].includes(status) && "x-content-type-options" in headers && !("audit-id" in headers))
    return kubectlFailed(context, LOGIN_FAILED.test(text) ? `${prompt}\n${text}` : text);
  const json = parseJson(text);
  const record = json.ok ? asRecord(json.value) : undefined;
  const isOfApiServer = field(record, "kind") === "Status";
  const said = asText(field(record, "message")) ?? text;
  if (status === 401 && (isOfApiServer || !("audit-id" in headers)))
    return problem("kubectl", msg`The cluster refused kubectl's login: ${lastWords(said)}.`, check(context));
  return isOfApiServer ? kubectlFailed(context, said) : undefined;
}

function check(context: string): Message {
  return context === ""
    ? msg`kubectl has no current context: choose one with \`kubectl config use-context\`.`
    : msg`Check that \`kubectl get pods\` works in context ${context}.`;
}

export function kubectlFailed(context: string, words: Message): PoolProblem {
  const text = textOf(words);
  const said = lastWords(text.replace(TELLS_NOTHING, ""));
  if (LOGIN_FAILED.test(text)) return problem("kubectl", msg`kubectl can't log in: ${said}.`, check(context));
  const dialing = /error trying to reach service: (.*)/.exec(said)?.[1];
  return dialing === undefined
    ? (missingRight(text) ?? problem("unreachable", msg`kubectl failed: ${said}.`, check(context)))
    : problem(
        "unreachable",
        msg`The API server can't reach the pod: ${dialing}.`,
        msg`Check that the agent listens on its pod's address, and that no firewall or NetworkPolicy blocks the API server.`,
      );
}

export function noAnswer(context: string): PoolProblem {
  return problem("timeout", msg`kubectl got no answer in time.`, check(context));
}

export function kubectlEnded(): PoolProblem {
  return problem("kubectl", msg`kubectl was ended before it had an answer.`, "");
}

/** A gateway in front of the cluster may answer in its own way. */
export function notPods(context: string, status: number, text: string): PoolProblem {
  return status === 200
    ? problem("unreachable", msg`kubectl got no list of pods.`, check(context))
    : kubectlFailed(context, `${status} ${lastWords(text)}`);
}

export function tokenNeedsProxy(): PoolProblem {
  return problem(
    "kubectl",
    msg`A token needs \`kubectl proxy\` on a private socket, which takes Linux or macOS, and kubectl 1.23 or later.`,
    msg`Run \`kubectl port-forward\` to a Consul server, and observe its HTTP API.`,
  );
}

export function pathIsDropped(context: string, version: string): PoolProblem {
  return problem(
    "kubectl",
    msg`The server of context ${context} has a path, which kubectl ${version} drops here, so it might read another cluster.`,
    msg`Use kubectl 1.34 or later.`,
  );
}

export function noPools(target: string): PoolProblem {
  return problem(
    "kubectl",
    msg`No running pod of Consul, Loki, Tempo, Mimir, or Alertmanager was found in ${target}.`,
    msg`Check the namespace, the selector, and kubectl's context.`,
  );
}

export function severalPools(target: string, names: readonly string[]): PoolProblem {
  return problem("kubectl", msg`${target} has ${names.length} pools.`, msg`Name one: ${series(names, 10)}.`);
}

export function podsNotListed(asked: string, missing: readonly string[]): PoolProblem {
  return problem(
    "unlistedPods",
    msg`${asked} doesn't list ${listed(missing)}, although ${missing.length}{that pod is|those pods are} ready.`,
    msg`They may be in another pool. Observe ${missing[0] ?? ""} to see its members.`,
  );
}

export function podsSilent(pods: readonly string[], { message, advice }: PoolProblem): PoolProblem {
  return problem(
    "partial",
    msg`The members that ${listed(pods)} ${pods.length}{sees|see} are unknown. ${message}`,
    advice,
  );
}

export function podIsSlow(): PoolProblem {
  return problem(
    "timeout",
    msg`The pod didn't answer in time.`,
    msg`Check its node, and the NetworkPolicies in between.`,
  );
}

export function addressesUnseen(ips: readonly string[]): PoolProblem {
  return problem(
    "partial",
    msg`A pod of another namespace may have ${listed(ips)} now, so the warning before a merge may be missing.`,
    "",
  );
}

export function endpointsUnseen(namespace: string, { kind, message }: PoolProblem): PoolProblem {
  return kind === "rights"
    ? problem(
        kind,
        msg`You may not list the endpoints in namespace ${namespace}, so they aren't compared with the pods.`,
        msg`For that, ask for a Role that may \`list\` \`endpointslices\`.`,
      )
    : problem("partial", msg`The endpoints in namespace ${namespace} weren't read. ${message}`, "");
}
