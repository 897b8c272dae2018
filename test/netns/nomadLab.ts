/** Nomad servers in a lab: one per host, with the host's name. HTTP and command line stay in the host's namespace. */
import { readPaste } from "../../engine/diagnose/input/paste.ts";
import { rosterOfEvidence, type Roster } from "../../engine/remediate/firewall/roster.ts";
import { requireAgent } from "../support/agents/agents.ts";
import type { Role } from "../support/agents/options.ts";
import { startAgent } from "../support/agents/start.ts";
import type { Driven } from "./drive.ts";
import { Lab, type Outcome } from "./lab.ts";
import { Units } from "./units.ts";

export class NomadLab {
  readonly lab: Lab;
  private readonly roles = new Map<string, Role>();
  private units: Units | undefined;

  constructor(prefix: string) {
    this.lab = new Lab(prefix);
  }

  /** Starts a server, for the first time or again over its old data. */
  async start(host: string, role: Role): Promise<void> {
    this.roles.set(host, role);
    await startAgent("nomad", { ...this.lab.place(host), ...role });
  }

  nomad(host: string, ...args: string[]): Promise<Outcome> {
    return this.lab.exec(host, requireAgent("nomad"), args);
  }

  /** Asks the HTTP API of the host's server. */
  api(host: string, path: string): Promise<Outcome> {
    return this.lab.exec(host, "curl", ["-sS", "--fail", `http://127.0.0.1:4646/v1/${path}`]);
  }

  /** Creates a namespace, which stands for a cluster's own data. */
  async put(host: string, name: string): Promise<boolean> {
    return (await this.nomad(host, "namespace", "apply", name)).code === 0;
  }

  /** Whether this very server has the namespace. */
  async has(host: string, name: string): Promise<boolean> {
    return (await this.api(host, "namespaces?stale")).stdout.includes(`"${name}"`);
  }

  /** Name to status, as that host's server says. */
  async statuses(host: string): Promise<Map<string, string>> {
    const { stdout } = await this.api(host, "agent/members");
    const { Members: members } = JSON.parse(stdout === "" ? '{"Members":[]}' : stdout) as {
      Members: { Name: string; Status: string }[];
    };
    return new Map(members.map(({ Name, Status }) => [Name, Status]));
  }

  /** The peers in the Raft configuration of this server. */
  async peers(host: string): Promise<{ name: string; state: string; isVoter: boolean }[]> {
    const { stdout } = await this.nomad(host, "operator", "raft", "list-peers", "-stale");
    return tableRows(stdout).map(([name = "", , , state = "", voter]) => ({
      name,
      state,
      isVoter: voter === "true",
    }));
  }

  async roster(host: string): Promise<Roster> {
    const text = (await this.nomad(host, "server", "members", "-verbose")).stdout;
    const found = rosterOfEvidence(readPaste(text, host).evidence, host);
    if (found === undefined) throw new Error(`no list in: ${text}`);
    return found.roster;
  }

  /** For `Drive`: what each server prints, and an environment in which commands can stop and start it. */
  async driven(hosts: readonly string[], more: Readonly<Record<string, string>> = {}): Promise<Driven> {
    const units = new Units(this.lab, {
      start: (host) => this.start(host, this.roles.get(host) ?? { datacenter: "global", bootstrapExpect: 1 }),
    });
    this.units = units;
    await units.listen(hosts);
    const print = async (host: string): Promise<string[]> => {
      const members = await this.api(host, "agent/members");
      if (members.code !== 0) return [];
      return [members, await this.nomad(host, "operator", "raft", "list-peers", "-stale")].map(
        ({ stdout }) => stdout,
      );
    };
    const env = (host: string): Record<string, string> => ({
      PATH: units.pathOf(
        host,
        `${requireAgent("nomad").replace(/\/nomad$/, "")}:${process.env["PATH"] ?? ""}`,
      ),
      DATA_DIR: `${this.lab.folder}/${host}/data`,
      ...more,
    });
    return { lab: this.lab, hosts, print, member: (host) => this.member(host), env };
  }

  async remove(): Promise<void> {
    this.units?.close();
    await this.lab.remove();
  }

  private member(host: string): string {
    return `${host}.${this.roles.get(host)?.datacenter ?? ""}`;
  }
}

/** The rows below the head of a table that an agent printed. */
function tableRows(text: string): string[][] {
  const lines = text.trim().split("\n").slice(1);
  return lines.filter((line) => line !== "").map((line) => line.split(/\s+/));
}
