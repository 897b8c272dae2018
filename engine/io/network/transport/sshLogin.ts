/**
 * The ssh login that all of `SshTunnel`'s connections through one host share, so that the user authenticates only once.
 * The extension also keeps logins open, and lends their control sockets to its worker threads.
 *
 * If the user's own ControlMaster is running, it is reused and never stopped. Otherwise this starts an `ssh -M`. That
 * process stays in the foreground, because with `ControlPersist` ssh discards the messages of a jump host or proxy
 * command. Source: OpenSSH's sshconnect.c.
 */
import { existsSync } from "node:fs";
import path from "node:path";
import type { Via } from "../../../base/via.ts";
import { ASKS, sshFailure, sshMissing } from "../../../observe/client/connection/tunnels.ts";
import type { PoolProblem } from "../../../view/pool/poolView.ts";
import { writeFiles } from "../../files/writeFiles.ts";
import { HAS_SOCKETS, PrivateSocket } from "../../privateSocket.ts";
import { collectStderr, runProgram, startWithTerminal, type Invocation } from "../../programs.ts";

export type SshVia = Extract<Via, { kind: "ssh" }>;
type Options = Invocation["options"];

/** Options that override the user's ssh config: no ports or agent are forwarded, and a dead connection is noticed. */
const ALWAYS: Options = [
  ["-o", "ClearAllForwardings=yes"],
  ["-o", "ForwardAgent=no"],
  ["-o", "ServerAliveInterval=10"],
  ["-o", "LogLevel=INFO"],
  ["-o", "ControlPersist=no"],
];
const NO_QUESTIONS: Options = [
  ["-o", "BatchMode=yes"],
  ["-o", "ConnectTimeout=20"],
];
/**
 * An SSH_ASKPASS script that kills ssh at a password prompt: the ssh for a jump host doesn't inherit `BatchMode`, and
 * would send empty passwords. Prompts about keys are only declined, because the host never sees those answers.
 */
const NO_PASSWORD = `#!/bin/sh
case $SSH_ASKPASS_PROMPT$1 in none* | *passphrase* | *"continue connecting"*) exit 1 ;; esac
echo "${ASKS} $1" >&2
kill $PPID
`;
const CHECK_LIMITS = { timeoutMs: 20_000, stdoutBytesMax: 4_096 };

export class SshLogin {
  private own: PrivateSocket | undefined;
  private opening: Promise<PoolProblem | undefined> | undefined;

  /** `lent` is the `socket` of another thread's login, which is used while it lasts. */
  constructor(
    private readonly via: SshVia,
    private readonly lent?: string,
  ) {}

  /** The path of the control socket, lent or our own. Undefined if neither login is open. */
  get socket(): string | undefined {
    return [this.lent, this.own?.path].find((socket) => socket !== undefined && existsSync(socket));
  }

  /** The `ssh -M` command, which logs in and runs until the login ends. In a terminal, it can prompt the user. */
  master(more: Options = []): Invocation {
    this.own ??= new PrivateSocket();
    return this.invocation(this.own.path, [["-M"], ["-N"], ...more]);
  }

  /** The `ssh -W` command for one connection to `address`, such as `10.1.0.4:8301`. It never prompts. */
  connection(address: string): Invocation {
    return this.invocation(this.socket, [...NO_QUESTIONS, ["-o", "ControlMaster=no"], ["-W", address]]);
  }

  /** Whether a login is open that connections can share: ours, a lent one, or the user's ControlMaster. */
  async isShared(): Promise<boolean> {
    if (!HAS_SOCKETS) return false;
    if (this.socket !== undefined) return true;
    const checked = await runProgram(this.invocation(undefined, [["-O", "check"]]), CHECK_LIMITS);
    return checked.ok && checked.value.code === 0;
  }

  /** Logs in if needed. With `mayAsk`, `ssh` prompts for passwords and shows its messages on the terminal. */
  open(mayAsk: boolean): Promise<PoolProblem | undefined> {
    return (this.opening ??= this.logIn(mayAsk).finally(() => (this.opening = undefined)));
  }

  end(): void {
    this.own?.end();
  }

  private async logIn(mayAsk: boolean): Promise<PoolProblem | undefined> {
    if (!HAS_SOCKETS || (await this.isShared())) return undefined;
    const own = (this.own ??= new PrivateSocket());
    if (own.hasEnded) return sshFailure(this.via, "");
    const started = await (mayAsk
      ? startWithTerminal(this.master())
      : startWithTerminal(this.master(NO_QUESTIONS), withoutPasswords(own.folder)));
    if (!started.ok) return sshMissing(started.error);
    const { stderr } = started.value;
    const said = collectStderr(started.value);
    const show = (text: string): void => void process.stderr.write(text);
    if (mayAsk) stderr.on("data", show);
    const isOpen = await own.servedBy(started.value);
    stderr.off("data", show);
    return isOpen ? undefined : sshFailure(this.via, said());
  }

  private invocation(socket: string | undefined, more: Options): Invocation {
    const { host, port, user } = this.via;
    const options: Options = [
      ...ALWAYS,
      ...(socket === undefined ? [] : [["-S", socket.replaceAll("%", "%%")] as const]),
      ...(port === undefined ? [] : [["-p", String(port)] as const]),
      ...(user === undefined ? [] : [["-l", user] as const]),
      ...more,
    ];
    return { program: "ssh", options, operands: [host] };
  }
}

/** Environment variables that make ssh use `NO_PASSWORD`; none if the user has set their own SSH_ASKPASS. */
function withoutPasswords(folder: string): Record<string, string> {
  if (process.env["SSH_ASKPASS"] !== undefined) return {};
  const program = path.join(folder, "no-password");
  const written = writeFiles([{ path: program, content: NO_PASSWORD, mode: 0o700 }]);
  return written.ok ? { SSH_ASKPASS: program, SSH_ASKPASS_REQUIRE: "force" } : {};
}
