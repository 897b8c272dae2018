/** A secured Consul federation, and what its operator can do. fra has three servers and two clients, ams one server. */
import { rmSync } from "node:fs";
import path from "node:path";
import type { Lab } from "../../netns/lab.ts";
import { eventually, findAgent } from "../../support/agents/agents.ts";
import { startCluster } from "../../support/agents/cluster.ts";
import type { AgentOptions, Role } from "../../support/agents/options.ts";
import { Security, type Api } from "../../support/agents/secured.ts";
import { startAgent } from "../../support/agents/start.ts";

/** The server whose URL and gossip address the watcher is given. */
export const NAMED = "a1";
export const CLIENT = "a12";
/** The server of ams. */
export const REMOTE = "b1";
/** The only server of each other datacenter. `background.ts` starts those of `old` and `lon`. */
export const SERVER_OF = { ams: REMOTE, old: "b2", lon: "b3" } as const;
/** The host in fra of the operator, the writer, the watcher, Prometheus and Alertmanager. */
export const DESK = "a99";

/** Alive and leaving. A server that returns soon after Autopilot has force-left it can stay "leaving" while it works. */
const RUNNING = [1, 2];

interface Voter {
  readonly ID: string;
  readonly Name: string;
  readonly Voter: boolean;
}

export class Federation {
  readonly security: Security;
  /** Those of fra. */
  servers = [NAMED, "a2", "a3"];
  readonly clients = ["a11", CLIENT];
  /** Servers that were replaced. A page may still name the one that the watcher was given. */
  readonly retired: string[] = [];
  /** The members of the background. Consul is whole with or without them. */
  readonly ignored = new Set<string>();
  gossipKey: string;
  private readonly expired = new Set<string>();
  private lastHost = 20;

  constructor(readonly lab: Lab) {
    const folder = path.join(lab.folder, "tls");
    this.security = new Security({
      product: "consul",
      folder,
      datacenters: ["fra", ...Object.keys(SERVER_OF)],
    });
    this.gossipKey = this.security.gossipKey;
  }

  get agents(): string[] {
    return [...this.servers, ...this.clients, REMOTE];
  }

  async build(): Promise<void> {
    await this.lab.build([DESK]);
    await this.addHosts(this.agents);
    const servers = [...this.servers, REMOTE].map((host) => this.optionsOf(host));
    await startCluster(
      this.security,
      servers,
      this.clients.map((host) => this.optionsOf(host)),
    );
    await this.untilWhole();
  }

  /** Each host loses 1.5 % of the packets that arrive, also after a repair. */
  async addHosts(hosts: readonly string[]): Promise<void> {
    await this.lab.addHosts(hosts);
    for (const host of hosts) await this.lab.dropForGood(host, "iifname eth0 numgen random mod 1000 < 15");
  }

  async newHost(): Promise<string> {
    this.lastHost += 1;
    const host = `a${this.lastHost}`;
    await this.addHosts([host]);
    return host;
  }

  async start(host: string, role: Role = {}): Promise<void> {
    await startAgent("consul", { ...this.optionsOf(host), ...role });
  }

  /** Raft and Autopilot keep their defaults, with which an election takes five to ten seconds. */
  private optionsOf(host: string): AgentOptions {
    const { lab, security, servers } = this;
    const seeds = servers.map((server) => lab.ip(server));
    const [elsewhere] = Object.entries(SERVER_OF).find(([, server]) => server === host) ?? [];

    return {
      ...lab.place(host),
      apiIp: lab.ip(host),
      ...(elsewhere === undefined
        ? { datacenter: "fra", server: servers.includes(host), bootstrapExpect: 3, join: seeds }
        : { datacenter: elsewhere, server: true, joinWan: seeds }),
      security,
      hasExpiredCertificate: this.expired.has(host),
      hasDefaults: true,
      extra: { encrypt: this.gossipKey, retry_interval: "3s" },
    };
  }

  async restart(host: string): Promise<void> {
    await this.lab.stop(host, "SIGTERM");
    await this.start(host);
  }

  /** Starts an empty server, waits for its vote, and lets the old one leave. */
  async replace(old: string, fresh: string): Promise<void> {
    this.servers = [...this.servers, fresh].sort();
    await this.start(fresh);
    await this.untilWhole();

    this.servers = this.servers.filter((host) => host !== old);
    if (old !== NAMED) this.retired.push(old);
    await this.command(["leave"], old);
    await this.lab.ended(old);
    rmSync(path.join(this.lab.folder, old, "data"), { recursive: true });
    await this.untilWhole();
  }

  async transferTo(host: string): Promise<void> {
    await eventually(`${host} to lead`, async () => {
      if ((await this.leader()) === host) return true;
      const id = (await this.healthyVoters()).find(({ Name }) => Name === host)?.ID;
      if (id !== undefined) await this.command(["operator", "raft", "transfer-leader", `-id=${id}`]);
      return false;
    });
    await this.untilWhole();
  }

  async expireCertificates(hosts: readonly string[]): Promise<void> {
    for (const host of hosts) this.expired.add(host);
    await Promise.all(hosts.map((host) => this.restart(host)));
  }

  /** Between these hosts and all of fra, the desk included. */
  async blockRpc(hosts: readonly string[]): Promise<void> {
    const rpc = "10.77.1.0/24 tcp dport 8300";
    for (const host of hosts) await this.lab.drop(host, `ip saddr ${rpc}`, `ip daddr ${rpc}`);
  }

  /** With 0, every write to a file fails, as on a full disk once Raft has used up the space that it reserved. */
  async limitFiles(host: string, bytes: 0 | "unlimited"): Promise<void> {
    await this.lab.exec(host, "prlimit", [`--pid=${this.lab.pid(host)}`, `--fsize=${bytes}:`]);
  }

  /** Ends every block, freeze, limit and expiry, and starts the agents that are down. */
  async repair(): Promise<void> {
    for (const host of this.agents) {
      await this.lab.unblock(host);
      this.lab.signal(host, "SIGCONT");
      if (this.expired.delete(host)) await this.lab.stop(host);

      if (this.lab.runs(host)) await this.limitFiles(host, "unlimited");
      else await this.start(host);
    }
  }

  /** Runs `consul` with the management token until it succeeds. */
  async command(words: readonly string[], host?: string): Promise<void> {
    const variables = this.security.variables(this.api(host).ip, this.security.managementToken);
    let complaint = "";
    await eventually(
      () => `consul ${words[0]}: ${complaint}`,
      async () => {
        const { code, stderr } = await this.lab.exec(DESK, findAgent("consul") ?? "", words, variables);
        complaint = stderr;
        // A keyring operation is done in the living datacenters before it fails for the retired one.
        return (
          code === 0 ||
          (words[0] === "keyring" && /No path to datacenter|no server currently reachable/i.test(stderr))
        );
      },
    );
  }

  api(host = this.servers[0] ?? NAMED): Api {
    return { ip: this.lab.ip(host), namespace: this.lab.namespace(DESK) };
  }

  /** Whether a write through this server is acknowledged within three seconds. */
  async write(datacenter: string, host?: string): Promise<boolean> {
    const body = { atMs: Date.now() };
    return (
      (await this.security.ask(this.api(host), `/v1/kv/pulse?dc=${datacenter}`, { body })).status === 200
    );
  }

  leader(host?: string): Promise<string> {
    return eventually("a leader", async () => {
      const address = await this.read<string>("/v1/status/leader", host);
      return [...this.servers, host ?? NAMED].find((each) => address === `${this.lab.ip(each)}:8300`);
    });
  }

  async followers(): Promise<string[]> {
    const leader = await this.leader();
    return this.servers.filter((host) => host !== leader);
  }

  /** One that the watcher wasn't given. */
  async follower(): Promise<string> {
    return (await this.followers()).find((host) => host !== NAMED) ?? "";
  }

  async untilListed(host: string, state: "alive" | "gone"): Promise<void> {
    await eventually(
      `${host} to be ${state}`,
      async () => (await this.alive("lan")).includes(host) === (state === "alive"),
    );
  }

  /** What is wrong by Consul's own word; undefined if it is whole. */
  async flaw(): Promise<string | undefined> {
    const { servers, clients } = this;
    if ((await this.healthyVoters()).length !== servers.length) return "not all servers are healthy voters";

    const listed = [...(await this.alive("lan")), ...(await this.alive("wan"))];
    const alive = listed.filter((name) => !this.ignored.has(name));
    const wanted = [...servers, ...clients, ...servers.map((host) => `${host}.fra`), `${REMOTE}.ams`];
    if (alive.sort().join() !== wanted.sort().join()) return `alive are ${alive.join()}`;

    for (const host of servers)
      for (const datacenter of ["fra", "ams"])
        if (!(await this.write(datacenter, host))) return `${host} can't write to ${datacenter}`;
    return undefined;
  }

  /** A server that has given up on another datacenter takes up to three minutes to try it again. */
  async untilWhole(): Promise<void> {
    let flaw: string | undefined;
    const isWhole = async (): Promise<boolean> => {
      flaw = await this.flaw();
      return flaw === undefined;
    };
    await eventually(() => `Consul to be whole, but ${flaw}`, isWhole, 200_000);
  }

  /** None unless Autopilot calls all servers healthy. */
  private async healthyVoters(): Promise<Voter[]> {
    const health = await this.read<{ Servers: Voter[] }>("/v1/operator/autopilot/health");
    return health?.Servers.filter((server) => server.Voter) ?? [];
  }

  private async alive(pool: "lan" | "wan"): Promise<string[]> {
    const route = `/v1/agent/members${pool === "wan" ? "?wan=1" : ""}`;
    const members = (await this.read<{ Name: string; Status: number }[]>(route)) ?? [];
    return members.filter(({ Status }) => RUNNING.includes(Status)).map(({ Name }) => Name);
  }

  private async read<Answer>(route: string, host?: string): Promise<Answer | undefined> {
    const { status, body } = await this.security.ask(this.api(host), route);
    return status === 200 ? (JSON.parse(body) as Answer) : undefined;
  }
}
