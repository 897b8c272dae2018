/**
 * Opens TCP connections through an SSH host, such as a bastion, by running the user's own `ssh`. The user asks for this with
 * the option `--via ssh://HOST`. Each connection is one process, such as `ssh -W 10.1.0.4:8301 bastion.example`, whose
 * standard input and output act as the socket. No local port is opened.
 *
 * The processes share one login (`sshLogin.ts`). OpenSSH for Windows can't share a login, so there each logs in by
 * itself.
 */
import type { ChildProcessWithoutNullStreams } from "node:child_process";
import { Duplex } from "node:stream";
import { formatAddress, type Address } from "../../../base/address.ts";
import { sshFailure, sshMissing } from "../../../observe/client/connection/tunnels.ts";
import type { PoolProblem } from "../../../view/pool/poolView.ts";
import { now } from "../../clock.ts";
import { collectStderr, startProgram } from "../../programs.ts";
import type { SshLogin, SshVia } from "./sshLogin.ts";
import { silenceThrough, TunnelError, type Tunnel } from "./tunnel.ts";

/** After a refused login, none is tried for this long, ms, so that the bastion doesn't ban this machine. */
const REFUSED_MS = 600_000;
/** What `ssh -W` says if it has logged in, but the far end doesn't connect to the address. */
const NOT_FORWARDED = /open failed|forwarding (?:request )?failed/i;

export class SshTunnel implements Tunnel {
  failure: PoolProblem | undefined;
  private refusedUntil = -Infinity;

  constructor(
    readonly via: SshVia,
    private readonly login: SshLogin,
  ) {}

  /**
   * Logs in again without prompting if the login was lost. `ssh -W` doesn't report when its connection is open, so the
   * returned stream may still fail.
   */
  async connect(to: Address, signal?: AbortSignal): Promise<Duplex> {
    const { via, login } = this;
    const address = formatAddress(to);
    if (now() < this.refusedUntil && !(await login.isShared()))
      throw new TunnelError(silenceThrough(this, address));
    const problem = await login.open(false);
    if (problem !== undefined) throw this.failed(address, problem);
    const started = await startProgram(login.connection(address));
    if (!started.ok) throw this.failed(address, sshMissing(started.error));
    const stderr = collectStderr(started.value);
    started.value.stdout.once("data", () => (this.failure = undefined));
    return new SshStream(started.value, signal, () =>
      this.failed(address, NOT_FORWARDED.test(stderr()) ? undefined : sshFailure(via, stderr())),
    );
  }

  /** Records a failure and returns the error for it. `problem` is undefined if ssh works, but can't reach `address`. */
  private failed(address: string, problem: PoolProblem | undefined): TunnelError {
    this.failure = problem;
    if (problem?.kind === "login") this.refusedUntil = now() + REFUSED_MS;
    return new TunnelError(silenceThrough(this, address));
  }
}

/** The standard input and output of an `ssh -W`, in place of a socket. */
class SshStream extends Duplex {
  constructor(
    private readonly ssh: ChildProcessWithoutNullStreams,
    signal: AbortSignal | undefined,
    failure: () => Error,
  ) {
    super({ allowHalfOpen: false, signal });
    this.on("error", () => undefined);
    ssh.stdout.on("data", (bytes: Buffer) => this.push(bytes) || ssh.stdout.pause());
    ssh.once("close", (code) => {
      if (code === 0) this.push(null);
      else if (!this.destroyed) this.destroy(failure());
    });
  }

  override _read(): void {
    this.ssh.stdout.resume();
  }

  /** Ignores write errors: the failure is reported, with its reason, when `ssh` exits. */
  override _write(bytes: Buffer, _encoding: string, done: () => void): void {
    this.ssh.stdin.write(bytes, () => done());
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.ssh.kill();
    for (const pipe of [this.ssh.stdin, this.ssh.stdout, this.ssh.stderr]) pipe.destroy();
    done(error);
  }

  // Node's HTTP agent calls these on a connection that it keeps.
  setKeepAlive(): void {}
  setTimeout(): void {}
  ref(): void {}
  unref(): void {}
}
