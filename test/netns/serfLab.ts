/** Plain Serf pools in a lab: one agent per host, with the host's name. */
import { setTimeout as pause } from "node:timers/promises";
import { eventually, requireAgent } from "../support/agents/agents.ts";
import type { AgentOptions } from "../support/agents/options.ts";
import { startAgent } from "../support/agents/start.ts";
import type { Driven } from "./drive.ts";
import { Lab, type Outcome } from "./lab.ts";

export class SerfLab {
  readonly lab: Lab;

  constructor(
    prefix: string,
    private readonly program: "serf" | "serf-0.10" = "serf",
    /** `dual`: all listen on both, the first of each pool advertises IPv4, the others IPv6. */
    private readonly family: "IPv4" | "IPv6" | "dual" = "IPv4",
  ) {
    this.lab = new Lab(prefix);
  }

  /** The gossip address of a host's agent as it advertises it. */
  address(host: string): string {
    const isV6 = this.family === "IPv6" || (this.family === "dual" && !host.endsWith("1"));
    return isV6 ? `[${this.lab.ip6(host)}]:7946` : `${this.lab.ip(host)}:7946`;
  }

  /** Starts two separate pools, hosts a… and b…, with datacenters dc1 and dc2 in their tags. */
  async startPools(hosts: readonly string[], options: Partial<AgentOptions> = {}): Promise<void> {
    await this.lab.build(hosts);
    for (const host of hosts) {
      await this.start(host, options);
      const first = hosts.find((other) => other[0] === host[0]);
      if (first !== undefined && first !== host) await this.serf(host, "join", this.address(first));
    }
    await this.everywhere(hosts, "each pool by itself", (host) =>
      this.alive(
        host,
        hosts.filter((other) => other[0] === host[0]),
      ),
    );
  }

  async start(host: string, options: Partial<AgentOptions> = {}): Promise<void> {
    const address = this.address(host);
    const addresses = this.family === "dual" ? { bind: "[::]:7946", advertise: address } : { bind: address };
    const extra = { ...addresses, ...options.extra };
    const tags = { dc: host.startsWith("a") ? "dc1" : "dc2" };
    await startAgent(this.program, { ...this.lab.place(host), tags, ...options, extra });
  }

  /** The accident: one join from one pool to the other. */
  async mix(hosts: readonly string[]): Promise<void> {
    await this.serf("a1", "join", this.address("b1"));
    await this.everywhere(hosts, "one mixed pool", (host) => this.alive(host, hosts));
  }

  serf(host: string, ...args: string[]): Promise<Outcome> {
    return this.lab.exec(host, requireAgent(this.program), args);
  }

  /** Name to status, as that host's agent says. */
  async statuses(host: string): Promise<Map<string, string>> {
    const { code, stdout } = await this.serf(host, "members", "-format=json");
    if (code !== 0) return new Map();
    const { members } = JSON.parse(stdout) as { members: { name: string; status: string }[] };
    return new Map(members.map(({ name, status }) => [name, status]));
  }

  /** Whether exactly these are alive in the host's list. */
  async alive(host: string, wanted: readonly string[]): Promise<boolean> {
    const alive = [...(await this.statuses(host))]
      .filter(([, status]) => status === "alive")
      .map(([name]) => name);
    return alive.sort().join() === wanted.toSorted().join();
  }

  /** Whether the host lists every member of the other side with one of these statuses. */
  async foreignAre(host: string, hosts: readonly string[], statuses: readonly string[]): Promise<boolean> {
    const seen = await this.statuses(host);
    return hosts
      .filter((other) => other[0] !== host[0])
      .every((other) => statuses.includes(seen.get(other) ?? "absent"));
  }

  async everywhere(
    hosts: readonly string[],
    what: string,
    check: (host: string) => Promise<boolean>,
    timeoutMs = 120_000,
  ): Promise<void> {
    await eventually(
      what,
      async () => {
        for (const host of hosts) if (!(await check(host))) return false;
        return true;
      },
      timeoutMs,
    );
  }

  /** Polls the check for `forMs`, and throws as soon as it fails. */
  async stays(
    hosts: readonly string[],
    what: string,
    check: (host: string) => Promise<boolean>,
    forMs: number,
  ): Promise<void> {
    const end = Date.now() + forMs;
    while (Date.now() < end) {
      for (const host of hosts) {
        if (!(await check(host)))
          throw new Error(
            `${what}: not any more on ${host}: ${JSON.stringify([...(await this.statuses(host))])}`,
          );
      }
      await pause(500);
    }
  }

  /** For `Drive`: what each agent prints, and a PATH with its program. */
  driven(hosts: readonly string[], env: Readonly<Record<string, string>> = {}): Driven {
    const print = async (host: string): Promise<string[]> => {
      const { code, stdout } = await this.serf(host, "members", "-format=json");
      return code === 0 ? [stdout] : [];
    };
    const path = `${requireAgent(this.program).replace(/\/serf$/, "")}:${process.env["PATH"] ?? ""}`;
    return { lab: this.lab, hosts, print, member: (host) => host, env: () => ({ PATH: path, ...env }) };
  }
}
