/**
 * Runs the agents of a lab as units of a service manager, so that printed commands work unchanged. Each host has a
 * `systemctl` in its PATH that understands the words of these commands, and asks this process to do the work.
 */
import { createServer, type Server } from "node:http";
import path from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import type { Lab } from "./lab.ts";

export interface Unit {
  /** Starts it over its old data, and waits until it answers, as a unit of Type=notify does. */
  readonly start: (host: string) => Promise<void>;
}

/** systemd's RestartSec. */
const RESTART_MS = 100;
/** Its TimeoutStopSec. Consul can hang in its shutdown. */
const STOP_MS = 60_000;

const SYSTEMCTL = (socket: string, host: string): string => `#!/bin/sh
verb=$1; signal=SIGTERM
for word in "$@"; do case "$word" in --signal=*) signal=\${word#--signal=} ;; esac; done
exec curl -sS --fail --max-time 90 --unix-socket ${socket} "http://unit/${host}/$verb/$signal" </dev/null
`;

/** One manager for all hosts of a lab. An agent is a child of the lab under its host's name. */
export class Units {
  private readonly server: Server;
  private readonly socket: string;
  /** The latest start of each agent that is meant to run. */
  private readonly wanted = new Map<string, symbol>();

  constructor(
    private readonly lab: Lab,
    private readonly unit: Unit,
    /** Restarts an agent that ends by itself, like systemd's Restart=always. */
    private readonly isSupervising = false,
  ) {
    this.socket = path.join(lab.folder, "units.sock");
    this.server = createServer((request, response) => {
      const [, host = "", verb = "", signal = ""] = (request.url ?? "").split("/");
      this.perform(host, verb, signal).then(
        () => response.end(),
        (error: unknown) => {
          response.statusCode = 500;
          response.end(String(error));
        },
      );
    });
  }

  /** Puts the command into each host's folder. */
  async listen(hosts: readonly string[]): Promise<void> {
    await new Promise<void>((resolve) => this.server.listen(this.socket, resolve));
    for (const host of hosts) this.lab.write(host, "systemctl", SYSTEMCTL(this.socket, host));
  }

  /** PATH for the commands of a host, with `rest` behind. */
  pathOf(host: string, rest: string): string {
    return `${this.lab.folder}/${host}:${rest}`;
  }

  close(): void {
    this.wanted.clear();
    this.server.close();
  }

  async perform(host: string, verb: string, signal = "SIGTERM"): Promise<void> {
    this.wanted.delete(host);
    switch (verb) {
      case "start":
        return this.start(host);
      case "restart":
        await this.stop(host);
        return this.start(host);
      case "stop":
        return this.stop(host);
      case "kill":
        return this.lab.stop(host, signal === "SIGKILL" ? "SIGKILL" : "SIGTERM");
      default:
        throw new Error(`no such word: ${verb}`);
    }
  }

  private async stop(host: string): Promise<void> {
    const timer = setTimeout(() => this.lab.signal(host, "SIGKILL"), STOP_MS);
    await this.lab.stop(host, "SIGTERM");
    clearTimeout(timer);
  }

  private async start(host: string): Promise<void> {
    const run = Symbol(host);
    this.wanted.set(host, run);
    if (!this.lab.runs(host)) await this.unit.start(host);
    if (this.isSupervising) void this.supervise(host, run);
  }

  private async supervise(host: string, run: symbol): Promise<void> {
    await this.lab.ended(host);
    await pause(RESTART_MS);
    // A stop may end the agent before it answers.
    if (this.wanted.get(host) === run) await this.start(host).catch(() => undefined);
  }
}
