/**
 * The logins of this window: one for each ssh host and each context of kubectl. All workers share them, and they end
 * when no pool needs them.
 */
import * as vscode from "vscode";
import { formatVia, type PoolProblem, type Via } from "../../engine/index.ts";
import { t } from "../../webview/l10n.ts";
import { askInDialog } from "../workbench/quickInput.ts";
import { showWarning } from "../workbench/showMessage.ts";
import { loadTools, type Tools } from "../tools.ts";
import type { KnownPool } from "./pool.ts";

/** How a pool is reached. */
type Route = Pick<KnownPool, "via" | "api">;

interface Login {
  /** The socket through which workers use this login. */
  socket(): string | undefined;
  /** Logs in unless already logged in. Resolves with the problem on failure. */
  open(): Promise<PoolProblem | undefined>;
  end(): void;
}

const POLL_MS = 200;

export class Logins {
  private readonly logins = new Map<string, Login>();
  private holds = 0;

  /** `inUse` gives the attached pools. */
  constructor(private readonly inUse: () => readonly Route[]) {}

  /** Logs in if this route needs it, and returns why that failed. */
  async open(route: Route): Promise<PoolProblem | undefined> {
    const name = nameOf(route);
    if (name === "") return undefined;
    const tools = await loadTools();
    const { via, api } = route;
    if (!this.logins.has(name)) {
      if (api?.kind === "kubernetes") this.logins.set(name, kubeLogin(api.context, tools));
      else if (via?.kind === "ssh") this.logins.set(name, sshLogin(via, tools));
    }
    return this.logins.get(name)?.open();
  }

  /** Asks before a file's entry starts a program, which runs whatever its own config says. One yes lasts as long as the login. */
  async confirm(pool: KnownPool): Promise<boolean> {
    const { name, api } = pool;
    const login = nameOf(pool);
    if (login === "" || this.logins.has(login)) return true;

    const [program, target] = api?.kind === "kubernetes" ? ["kubectl", api.context] : ["ssh", login];
    const detail = t`Its entry in clusters.yaml connects through ${target}. ${program} runs with your own config.`;
    return askInDialog(t`Start ${program} to reach ${name}?`, detail, t`Start ${program}`);
  }

  socketOf(route: Route): string | undefined {
    return this.logins.get(nameOf(route))?.socket();
  }

  /** Keeps all logins while `work` runs, so that the user isn't asked for a password twice. */
  async keptDuring<T>(work: () => Promise<T>): Promise<T> {
    this.holds += 1;
    try {
      return await work();
    } finally {
      this.holds -= 1;
      this.endUnused();
    }
  }

  endUnused(isClosing = false): void {
    if (this.holds > 0 && !isClosing) return;
    const used = isClosing ? [] : this.inUse().map(nameOf);
    for (const [name, login] of this.logins) {
      if (used.includes(name)) continue;
      this.logins.delete(name);
      login.end();
    }
  }
}

/** "" for a route without a login. */
function nameOf({ via, api }: Route): string {
  if (api?.kind === "kubernetes") return `kube://${api.context}`;
  return via?.kind === "ssh" ? formatVia(via) : "";
}

function kubeLogin(context: string, { KubeLogin }: Tools): Login {
  const login = KubeLogin.of(context);
  login.onPrompt = (text) => void showWarning(t`kubectl (${context}): ${text.trim()}`);
  return {
    socket: () => login.socket,
    open: () => login.open().then((opened) => (opened.ok ? undefined : opened.error)),
    end: () => login.end(),
  };
}

function sshLogin(via: Extract<Via, { kind: "ssh" }>, { SshLogin, argumentsOf }: Tools): Login {
  const ssh = new SshLogin(via);
  let opening: Promise<PoolProblem | undefined> | undefined;
  /** Where `ssh` runs, if it had to ask something. */
  let terminal: vscode.Terminal | undefined;

  async function logIn(): Promise<PoolProblem | undefined> {
    const problem = await ssh.open(false);
    if (problem?.kind !== "login") return problem;

    const master = ssh.master();
    const args = argumentsOf(master);
    const question = t`ssh can't log in to ${via.host} by itself.`;
    const detail = t`${problem.message} It may need a password, a second factor, or your check of the host key. Leave the terminal open while you observe.`;
    if (!args.ok || !(await askInDialog(question, detail, t`Log In in a Terminal`))) return problem;

    terminal?.dispose();
    // The terminal runs ssh itself, not a shell.
    terminal = vscode.window.createTerminal({
      name: t`Lanekeeper: ${via.host}`,
      shellPath: master.program,
      shellArgs: args.value,
      isTransient: true,
    });
    terminal.show();

    while (ssh.socket === undefined && terminal.exitStatus === undefined)
      await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    if (ssh.socket === undefined) return problem;
    terminal.hide();
    return undefined;
  }

  return {
    socket: () => ssh.socket,
    open: () => (opening ??= logIn().finally(() => (opening = undefined))),
    end: () => {
      ssh.end();
      terminal?.dispose();
    },
  };
}
