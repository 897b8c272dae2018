/** One context's login, shared by its pools: a `kubectl proxy`, or failing that, one `kubectl` run per request. */
import { fail, ok, type Result } from "../../base/result.ts";
import type { PoolProblem } from "../../view/pool/poolView.ts";
import { now } from "../clock.ts";
import type { HttpAnswer } from "../network/http/agentClient.ts";
import { HAS_SOCKETS } from "../privateSocket.ts";
import { KubectlProxy } from "./kubectlProxy.ts";
import { getRaw, refusalOfRaw, type KubeRequest } from "./kubectlRuns.ts";

/** After a login has failed, none is tried for this long, because a plugin may ask the user each time. */
const PAUSE_MS = 30_000;

const logins = new Map<string, KubeLogin>();

export class KubeLogin {
  /** Gets what a login plugin prints, without secrets. */
  onPrompt = (text: string): void => void process.stderr.write(text);
  private proxy: KubectlProxy | undefined;
  private opening: Promise<Result<KubectlProxy | undefined, PoolProblem>> | undefined;
  private staleAt = Infinity;

  private constructor(private readonly context: string) {}

  static of(context: string): KubeLogin {
    const login = logins.get(context) ?? new KubeLogin(context);
    logins.set(context, login);
    return login;
  }

  get socket(): string | undefined {
    return this.proxy?.socket;
  }

  /** Uses the `socket` of another thread's login, for as long as that works. */
  borrow(socket: string | undefined): void {
    if (socket === undefined || this.opening !== undefined) return;
    this.proxy = new KubectlProxy(this.context, socket);
    this.opening = Promise.resolve(ok(this.proxy));
  }

  /** Logs in unless that is done. */
  open(): Promise<Result<KubectlProxy | undefined, PoolProblem>> {
    if (now() >= this.staleAt) this.end();
    return (this.opening ??= this.logIn());
  }

  async get(request: KubeRequest): Promise<Result<HttpAnswer, PoolProblem>> {
    const proxy = await this.open();
    if (!proxy.ok) return proxy;
    if (proxy.value === undefined) return getRaw(this.context, request);
    const answer = await proxy.value.get(request);
    // A proxy reads the kubeconfig once, so only a new one sees that the user has logged in again.
    if (!answer.ok && answer.error.kind === "kubectl" && proxy.value === this.proxy) this.pause(answer.error);
    return answer;
  }

  /** The next request logs in again. */
  end(): void {
    this.proxy?.end();
    this.proxy = this.opening = undefined;
    this.staleAt = Infinity;
  }

  private async logIn(): Promise<Result<KubectlProxy | undefined, PoolProblem>> {
    const { context } = this;
    // Without a temporary folder to write to, there is no socket either.
    const proxy = HAS_SOCKETS
      ? await KubectlProxy.start(context, (text) => this.onPrompt(text)).catch(() => undefined)
      : undefined;
    this.proxy?.end();
    this.proxy = proxy;
    const problem = await (proxy === undefined ? refusalOfRaw(context) : proxy.logIn());
    // Each run reads the kubeconfig anew, so what was checked doesn't hold for long.
    if (proxy === undefined) this.staleAt = now() + PAUSE_MS;
    if (problem === undefined) return ok(proxy);
    if (proxy === this.proxy) this.pause(problem);
    return fail(problem);
  }

  private pause(problem: PoolProblem): void {
    this.end();
    this.opening = Promise.resolve(fail(problem));
    this.staleAt = now() + PAUSE_MS;
  }
}
