/** Consul agents in a lab: one per host, with the host's name. HTTP and command line stay in the host's namespace. */
import { eventually, requireAgent } from "../support/agents/agents.ts";
import type { Plane } from "../../engine/view/pool/poolView.ts";
import type { AgentOptions } from "../support/agents/options.ts";
import { startAgent } from "../support/agents/start.ts";
import type { Driven } from "./drive.ts";
import { Lab, type Outcome } from "./lab.ts";
import { Units } from "./units.ts";

/** An agent with `bootstrapExpect` is a server. */
type ConsulRole = Partial<AgentOptions>;

export class ConsulLab {
  readonly lab: Lab;
  private readonly roles = new Map<string, ConsulRole>();
  private units: Units | undefined;

  constructor(prefix: string) {
    this.lab = new Lab(prefix);
  }

  /** For `Drive`: what each agent prints, and an environment in which commands can stop and start it. */
  async driven(
    hosts: readonly string[],
    plane: Plane = "lan",
    more: Readonly<Record<string, string>> = {},
  ): Promise<Driven> {
    const units = new Units(this.lab, {
      start: (host) => this.start(host, this.roles.get(host) ?? { datacenter: "dc1" }),
    });
    this.units = units;
    await units.listen(hosts);
    const print = async (host: string): Promise<string[]> => {
      const members = await this.consul(host, "members", ...(plane === "wan" ? ["-wan"] : []));
      if (members.code !== 0) return [];
      const raft =
        this.roles.get(host)?.bootstrapExpect === undefined
          ? []
          : [await this.consul(host, "operator", "raft", "list-peers", "-stale")];
      return [members, ...raft].map(({ stdout }) => stdout);
    };
    const env = (host: string): Record<string, string> => ({
      PATH: units.pathOf(host, this.path),
      DATA_DIR: `${this.lab.folder}/${host}/data`,
      ...more,
    });
    const member = (host: string): string =>
      plane === "wan" ? `${host}.${this.roles.get(host)?.datacenter ?? ""}` : host;
    return { lab: this.lab, hosts, print, member, env };
  }

  async remove(): Promise<void> {
    this.units?.close();
    await this.lab.remove();
  }

  /** Starts an agent, for the first time or again over its old data. */
  async start(host: string, role: ConsulRole): Promise<void> {
    this.roles.set(host, role);
    await startAgent("consul", {
      ...this.lab.place(host),
      server: role.bootstrapExpect !== undefined,
      ...role,
    });
  }

  consul(host: string, ...args: string[]): Promise<Outcome> {
    return this.lab.exec(host, requireAgent("consul"), args);
  }

  /** Name to status of the LAN or WAN pool, as that host's agent says. */
  async statuses(host: string, ...flags: string[]): Promise<Map<string, string>> {
    const { stdout } = await this.consul(host, "members", ...flags);
    const rows = stdout
      .split("\n")
      .slice(1)
      .map((line) => line.split(/\s+/));
    return new Map(
      rows
        .filter(([name]) => name !== undefined && name !== "")
        .map(([name = "", , status = ""]) => [name, status]),
    );
  }

  /** Waits until every one of the hosts shows all these statuses. */
  async everywhere(
    hosts: readonly string[],
    wanted: Readonly<Record<string, string | undefined>>,
    flags: readonly string[] = [],
    timeoutMs = 120_000,
  ): Promise<void> {
    let last = "";
    await eventually(
      `${JSON.stringify(wanted)} on ${hosts.join()}`,
      async () => {
        for (const host of hosts) {
          const seen = await this.statuses(host, ...flags);
          last = `${host}: ${JSON.stringify([...seen])}`;
          if (!Object.entries(wanted).every(([name, status]) => seen.get(name) === status)) return false;
        }
        return true;
      },
      timeoutMs,
    ).catch((error: unknown) => {
      throw new Error(`${String(error)}; last ${last}`);
    });
  }

  /** A PATH with the program, for scripts that call it by its name. */
  get path(): string {
    return `${requireAgent("consul").replace(/\/consul$/, "")}:${process.env["PATH"] ?? ""}`;
  }
}
