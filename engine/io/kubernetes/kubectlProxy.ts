/**
 * Sends requests through one long-lived `kubectl proxy`. Unlike `kubectl get --raw`, it runs a login plugin only once,
 * can send a header, and keeps a path in the kubeconfig's `server:`.
 */
import { existsSync } from "node:fs";
import { setImmediate } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import { stripVTControlCharacters } from "node:util";
import { escapeLines } from "../../base/controlChars.ts";
import { hideSecrets } from "../../base/hideSecrets.ts";
import { fail, type Result } from "../../base/result.ts";
import {
  clusterRefusal,
  kubectlFailed,
  kubectlEnded,
  noAnswer,
} from "../../observe/client/kubernetes/kubeProblems.ts";
import type { PoolProblem } from "../../view/pool/poolView.ts";
import { HttpClient, type HttpAnswer } from "../network/http/agentClient.ts";
import { PrivateSocket } from "../privateSocket.ts";
import { startWithTerminal, type Invocation } from "../programs.ts";
import { KUBECTL_LIMITS, kubectlCall, type KubeRequest } from "./kubectlRuns.ts";

const NAME = String.raw`\w[\w.:-]*`;
const CONSUL_PAGES = `agent/(members|self|metrics)|operator/(raft/configuration|autopilot/health|keyring)|status/(leader|peers)|catalog/(node/none|datacenters)|coordinate/(nodes|datacenters)|regions|peerings|peering/${NAME}|connect/ca/roots`;
/** The only paths that the proxy forwards. Even a GET can have effects: `/ingester/shutdown` stops an ingester. */
const PATHS = [
  "/version",
  `/api/v1(/namespaces/${NAME})?/pods`,
  `/apis/discovery.k8s.io/v1/namespaces/${NAME}/endpointslices`,
  `/api/v1/namespaces/${NAME}/pods/${NAME}/proxy(/${NAME})*/(memberlist|ring|metrics|api/v2/status|v1/(${CONSUL_PAGES}))`,
];
/** Matches every method but GET. Go's regular expressions have no negative lookahead. */
const ALL_BUT_GET = "^([^G]|G[^E]|GE[^T]|GET.|.?.?$)";
/** kubectl's own log repeats the errors that it answers with. */
const LOG_ENTRY = /^[IWEF]\d{4} \d\d:[^]*/m;
/** A link that begins a login by OAuth. Its random parts can look like keys, and it is useless without them. */
const LOGIN_LINK = /(https?:\/\/(?!\S*(?:secret|passw|token=|@))\S*[?&]response_type=\S+)/;
/** How long a person has to do what a login plugin asks for. */
const LOGIN_MS = 300_000;

export class KubectlProxy {
  /** What a login plugin has printed last. */
  private prompt = "";

  /** Without `own`, the proxy belongs to another thread. */
  constructor(
    private readonly context: string,
    readonly socket: string,
    private readonly own?: PrivateSocket,
  ) {}

  /** Undefined if this kubectl runs no such proxy, as before version 1.23. */
  static async start(context: string, show: (prompt: string) => void): Promise<KubectlProxy | undefined> {
    const socket = new PrivateSocket();
    const options: Invocation["options"] = [
      ["--unix-socket", socket.path],
      ["--append-server-path=true"],
      ["--accept-paths", `^(${PATHS.join("|")})$`],
      ["--reject-methods", ALL_BUT_GET],
    ];

    const started = await startWithTerminal(kubectlCall(context, ["proxy"], options));
    if (started.ok) {
      const proxy = new KubectlProxy(context, socket.path, socket);
      // A kubectl wrapper may prompt before the proxy listens. Startup errors are left to the fallback runs.
      started.value.stderr.setEncoding("utf8").on("data", (text: string) => {
        const prompt = promptIn(text);
        if (prompt.trim() === "" || (/^error: /i.test(prompt) && !existsSync(socket.path))) return;
        proxy.prompt = prompt;
        show(prompt);
      });

      const isListening = await socket.servedBy(started.value, LOGIN_MS);
      // After Ctrl-C, no other way is tried.
      if (isListening || socket.hasEnded || started.value.signalCode !== null) return proxy;
    }

    socket.end();
    return undefined;
  }

  /** The first request makes kubectl log in. If a plugin has asked for something, it may take minutes. */
  async logIn(): Promise<PoolProblem | undefined> {
    const silence = new AbortController();
    const timer = setTimeout(() => this.prompt === "" && silence.abort(), KUBECTL_LIMITS.timeoutMs);
    const answer = await this.get({
      path: "/version",
      headers: {},
      signal: silence.signal,
      timeoutMs: LOGIN_MS,
    });
    clearTimeout(timer);
    return !answer.ok && ["kubectl", "timeout"].includes(answer.error.kind) ? answer.error : undefined;
  }

  async get({
    path,
    headers,
    signal,
    timeoutMs = KUBECTL_LIMITS.timeoutMs,
  }: KubeRequest): Promise<Result<HttpAnswer, PoolProblem>> {
    const url = new URL(`unix://${pathToFileURL(this.socket).pathname}`);
    const client = new HttpClient(url, {}, { ...KUBECTL_LIMITS, timeoutMs });
    const end = (): void => client.end();

    signal.addEventListener("abort", end);
    const answer = await client.get(path, headers);
    signal.removeEventListener("abort", end);
    end();

    if (answer.ok) {
      // A plugin prints why it failed before kubectl answers, but that pipe may be read after the socket.
      if (answer.value.status !== 200) await setImmediate();
      const problem = clusterRefusal(this.context, answer.value, this.prompt);
      return problem === undefined ? answer : fail(problem);
    }

    const { kind, message } = answer.error;
    if (kind === "timeout" || signal.aborted) return fail(noAnswer(this.context));
    return fail(["refused", "closed"].includes(kind) ? kubectlEnded() : kubectlFailed(this.context, message));
  }

  end(): void {
    this.own?.end();
  }
}

/** What a login plugin has printed, in a piece of kubectl's standard error. */
export function promptIn(stderr: string): string {
  const text = stripVTControlCharacters(stderr)
    .replace(LOG_ENTRY, "")
    .replace(/[\t\r]/g, " ");
  const parts = text.split(LOGIN_LINK).map((part) => (LOGIN_LINK.test(part) ? part : hideSecrets(part)));
  return escapeLines(parts.join(""));
}
