/**
 * Two clusters of one name, as they are in production: with data, tokens, a gossip key and a writer each. One
 * wrong join merges them. Hosts `a1`… and `b1`… are servers, `a9` and `b9` clients, and `a8` a client that may be down.
 */
import { randomBytes, randomUUID } from "node:crypto";
import { chmodSync, chownSync, existsSync, mkdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { gunzipSync } from "node:zlib";
import { eventually, findAgent } from "../support/agents/agents.ts";
import { makeCertificates } from "../support/agents/certificates.ts";
import type { Driven } from "./drive.ts";
import { Lab, type Outcome } from "./lab.ts";
import { Units } from "./units.ts";

export type Site = "a" | "b";
export const SITES = ["a", "b"] as const;

export interface Scene {
  readonly product: "consul" | "nomad";
  readonly servers: Readonly<Record<Site, number>>;
  /** Keys that each side has before the merge. */
  readonly keys: Readonly<Record<Site, number>>;
  /** The sides whose Raft has taken a snapshot, and dropped its old log. */
  readonly aged: readonly Site[];
  /** The side whose leader has the higher term, and so takes over. */
  readonly wins: Site;
  readonly hasAcls?: boolean;
  /** The API has TLS, on a port of its own. */
  readonly hasTls?: boolean;
  readonly isPlaintext?: boolean;
  /** A supervisor restarts every agent that ends by itself, like systemd's Restart=always. */
  readonly isSupervised?: boolean;
  /** Further hosts: clients, or with a number from 20 on, a server of the datacenter `dc2`. */
  readonly more?: readonly string[];
  /** Nomad servers that run tasks too. */
  readonly alsoClients?: readonly string[];
}

/** With this many keys, Consul ages by itself. Smaller clusters are told to take a snapshot, and keep a short log. */
export const AGED_BY_DEFAULT = 16_500;
const NOBODY = 65_534;
const TLS_PORT = 18_501;

export const siteOf = (host: string): Site => (host.startsWith("a") ? "a" : "b");
export const otherSite = (site: Site): Site => (site === "a" ? "b" : "a");

export class MergedClusters {
  readonly lab: Lab;
  readonly hosts: readonly string[];
  readonly tokens = { a: randomUUID(), b: randomUUID() };
  readonly gossipKey = randomBytes(32).toString("base64");
  /** What the user has exported on each host, besides DATA_DIR and CONFIG_DIR. */
  readonly exported = new Map<string, Record<string, string>>();
  /** Settings that the user has changed. */
  readonly bootstrapExpect: Record<Site, number>;
  private readonly units: Units;
  private readonly isNomad: boolean;

  constructor(
    prefix: string,
    readonly scene: Scene,
  ) {
    this.lab = new Lab(prefix);
    this.isNomad = scene.product === "nomad";
    this.bootstrapExpect = { ...scene.servers };
    this.hosts = [...SITES.flatMap((site) => [...this.servers(site), `${site}9`]), ...(scene.more ?? [])];
    this.units = new Units(this.lab, { start: (host) => this.start(host) }, scene.isSupervised);
  }

  servers(site: Site): string[] {
    return Array.from({ length: this.scene.servers[site] }, (_, index) => `${site}${index + 1}`);
  }

  /** The command with which the user begins. */
  get observeCommand(): string {
    const { hasTls = false, isPlaintext = false } = this.scene;
    const ip = this.lab.ip("a1");
    if (hasTls) {
      const token = this.lab.write("rt", "token.txt", this.tokens[this.scene.wins]);
      return `lanekeeper observe --http https://${ip}:${TLS_PORT} --ca-file ${this.lab.folder}/ca.pem --tls-server-name server.dc1.consul --token-file ${token} --once`;
    }
    this.lab.write("rt", "key.txt", this.gossipKey);
    return `lanekeeper observe ${ip}:${this.isNomad ? 4648 : 8301}${isPlaintext ? "" : " --key-file key.txt"} --once`;
  }

  get driven(): Driven {
    return {
      lab: this.lab,
      hosts: this.hosts,
      print: () => Promise.resolve([]),
      member: (host) => (this.isNomad && !this.isClient(host) ? `${host}.global` : host),
      env: (host) => ({
        PATH: this.units.pathOf(host, `${path.dirname(this.binary)}:${process.env["PATH"] ?? ""}`),
        DATA_DIR: this.folder(host, "data"),
        CONFIG_DIR: this.folder(host, "config"),
        ...this.exported.get(host),
      }),
    };
  }

  /** Starts both clusters, fills them, and gives the one that is to win the higher term. */
  async startApart(): Promise<void> {
    await this.lab.build(this.hosts);
    await this.units.listen(this.hosts);
    if (this.scene.hasTls === true) makeCertificates(this.lab.folder);
    await Promise.all(this.hosts.map((host) => this.units.perform(host, "start")));
    await Promise.all(SITES.map((site) => this.fill(site)));
    const { wins } = this.scene;
    while ((await this.term(wins)) <= (await this.term(otherSite(wins)))) {
      const leader = await eventually("a leader", () => this.leader(wins));
      await this.units.perform(leader, "kill", "SIGKILL");
      await this.units.perform(leader, "start");
      await eventually("a write", () => this.put(wins, leader, "restarted"));
    }
  }

  /** Starts the writers, makes the wrong join, and waits until one Raft has the servers of both sides. */
  async merge(): Promise<void> {
    for (const site of SITES) this.startWriter(site);
    const { wins, servers } = this.scene;
    const host = `${wins}1`;
    const target = this.lab.ip(`${otherSite(wins)}1`);
    const join = this.isNomad ? "agent/join?address=" : "agent/join/";
    // Each leader would add the other side's servers, and chance would pick the one that takes over.
    const loserCalls = ["FORWARD", "-s", `${target}/24`, "-d", `${this.lab.ip(host)}/24`, "-p", "tcp"];
    const rule = [...loserCalls, "--dport", this.isNomad ? "4647" : "8300", "-j", "REJECT"];
    await this.lab.exec("rt", "iptables", ["-A", ...rule]);
    // The first join merges the pools. Without the others, a server may hear of it only minutes later, by push/pull.
    for (const server of [...this.servers(otherSite(wins)), ...this.servers(wins).slice(1)]) {
      const resource = join + this.lab.ip(server);
      await eventually("a join", async () => (await this.api(wins, host, resource, "-XPUT")).code === 0);
    }
    await eventually(
      () => `one Raft: ${this.lab.log(host).slice(-3_000)}`,
      async () => (await this.peers(wins, host)).length === servers.a + servers.b,
    );
    for (const server of this.servers(otherSite(wins)))
      await eventually(`${server} to take the other leader`, () => this.follows(server, wins));
    await this.lab.exec("rt", "iptables", ["-D", ...rule]);
  }

  /** Waits until each server of the side that lost has either the other side's data, or a write from after the merge. */
  async settle(): Promise<void> {
    const { wins } = this.scene;
    for (const host of this.servers(otherSite(wins)))
      await eventually(`${host} to follow`, async () => {
        // A server skips the entries up to the last index that it applied before the merge, so one write may not do.
        await this.put(wins, `${wins}1`, `${wins}/merged/1.`);
        const answers = await Promise.all(SITES.map((site) => this.keys(site, host)));
        return answers.flat().includes(`${wins}/merged/1.`);
      });
  }

  /** Has each server of `site` take a snapshot, with the token of `holds`. It is saved as nightly-HOLDS.snap. */
  async takeSnapshots(site: Site, holds: Site): Promise<void> {
    const resource = `${this.isNomad ? "operator/" : ""}snapshot?stale`;
    for (const host of this.servers(site))
      await eventually(`a snapshot on ${host}`, async () => {
        await this.put(holds, host, "nudge");
        return (await this.api(holds, host, resource, "-o", `nightly-${holds}.snap`)).code === 0;
      });
  }

  systemctl(host: string, verb: string, signal?: string): Promise<void> {
    return this.units.perform(host, verb, signal);
  }

  /** Asks a host's agent with the token of `site`. */
  api(site: Site, host: string, resource: string, ...words: string[]): Promise<Outcome> {
    return this.lab.exec(host, "curl", [...this.curlWords(site), ...words, `${this.url}/${resource}`]);
  }

  /** The keys on this very server; none if it refuses the token. */
  async keys(site: Site, host: string): Promise<string[]> {
    const { stdout } = await this.api(site, host, this.isNomad ? "vars?stale" : "kv/?keys&stale");
    const keys = JSON.parse(stdout || "[]") as (string | { Path: string })[];
    // A variable's path can't have the dot that ends every key of these tests.
    return keys.map((key) => (typeof key === "string" ? key : key.Path.replace(/~$/, "."))).sort();
  }

  /** The value of the key that both sides have. */
  async sharedValue(site: Site): Promise<string> {
    const { stdout } = await this.api(
      site,
      `${site}1`,
      this.isNomad ? "var/app/db_url" : "kv/app/db_url?raw",
    );
    return this.isNomad ? (JSON.parse(stdout) as { Items: { of: string } }).Items.of : stdout;
  }

  async peers(site: Site, host: string): Promise<{ host: string; isLeader: boolean; isVoter: boolean }[]> {
    const { stdout } = await this.api(site, host, "operator/raft/configuration?stale");
    const { Servers = [] } = JSON.parse(stdout || "{}") as {
      Servers?: { Address: string; Leader: boolean; Voter: boolean }[];
    };
    return Servers.map(({ Address, Leader, Voter }) => ({
      host: this.hosts.find((each) => Address.startsWith(`${this.lab.ip(each)}:`)) ?? Address,
      isLeader: Leader,
      isVoter: Voter,
    }));
  }

  async leader(site: Site): Promise<string | undefined> {
    return (await this.peers(site, `${site}1`)).find(({ isLeader }) => isLeader)?.host;
  }

  /** Whether a server takes one of `site` for the leader. Needs no token. */
  private async follows(host: string, site: Site): Promise<boolean> {
    const { stdout } = await this.api(site, host, "status/leader?stale");
    return this.servers(site).some((server) => stdout.includes(`"${this.lab.ip(server)}:`));
  }

  /** The hosts that an agent lists as alive. */
  async alive(site: Site, host: string, query = ""): Promise<string[]> {
    const { stdout } = await this.api(site, host, `agent/members${query}`);
    type Members = { Name: string; Status: number | string }[];
    const answer = JSON.parse(stdout || "[]") as Members | { Members: Members };
    return (Array.isArray(answer) ? answer : answer.Members)
      .filter(({ Status }) => Status === 1 || Status === "alive")
      .map(({ Name }) => Name.replace(/\..*/, ""))
      .sort();
  }

  /** An election may take several terms, so the winners are counted. */
  electionsWon(site: Site): number {
    return this.servers(site).flatMap((host) => this.lab.log(host).match(/election won/g) ?? []).length;
  }

  private term(site: Site): Promise<number> {
    return eventually("a term", async () => {
      const { stdout } = await this.api(site, `${site}1`, "agent/self");
      return Number(/"term": ?"(\d+)"/.exec(stdout)?.[1]) || undefined;
    });
  }

  /** The keys whose write the side's writer saw acknowledged, and how many writes failed. */
  writes(site: Site): { readonly acknowledged: string[]; readonly failed: number } {
    const log = this.lab.log(`writer-${site}`);
    return {
      acknowledged: [...log.matchAll(/^ok (\d+)$/gm)].map(([, number]) => `${site}/live/${number}.`),
      failed: log.match(/^failed/gm)?.length ?? 0,
    };
  }

  async remove(): Promise<void> {
    this.units.close();
    // Tasks outlive their agent.
    for (const host of this.hosts.filter((each) => this.runsTasks(each)))
      await this.lab.exec("rt", "sh", [
        "-c",
        `ip netns pids ${this.lab.namespace(host)} | xargs -r kill -KILL`,
      ]);
    await this.lab.remove();
  }

  private get binary(): string {
    return findAgent(this.scene.product) ?? "";
  }

  private get url(): string {
    if (this.scene.hasTls === true) return `https://127.0.0.1:${TLS_PORT}/v1`;
    return `http://127.0.0.1:${this.isNomad ? 4646 : 8500}/v1`;
  }

  private folder(host: string, name: string): string {
    return path.join(this.lab.folder, host, name);
  }

  private isClient(host: string): boolean {
    return /^.[89]$/.test(host);
  }

  private curlWords(site: Site): string[] {
    const header = `X-${this.isNomad ? "Nomad" : "Consul"}-Token: ${this.tokens[site]}`;
    return ["-skf", "--max-time", "60", ...(this.scene.hasAcls === true ? ["-H", header] : [])];
  }

  /** The words of curl that write `key`, whose value names the side. */
  private writeWords(site: Site, key: string): string[] {
    return this.isNomad
      ? ["-XPUT", "-d", `{"Items":{"of":"${site}"}}`, `${this.url}/var/${key.replace(/\.$/, "~")}`]
      : ["-XPUT", "-d", site, `${this.url}/kv/${key}`];
  }

  async put(site: Site, host: string, key: string): Promise<boolean> {
    return (
      (await this.lab.exec(host, "curl", [...this.curlWords(site), ...this.writeWords(site, key)])).code === 0
    );
  }

  private async fill(site: Site): Promise<void> {
    const host = `${site}1`;
    if (this.isNomad && this.scene.hasAcls === true) {
      const secret = JSON.stringify({ BootstrapSecret: this.tokens[site] });
      await eventually(
        "ACLs",
        async () => (await this.api(site, host, "acl/bootstrap", "-d", secret)).code === 0,
      );
    }
    await eventually(
      () => `a write: ${this.lab.log(host).slice(-900)}`,
      () => this.put(site, host, "app/db_url"),
    );
    await eventually("old keys", () => this.put(site, host, `${site}/old/[1-${this.scene.keys[site]}].`));
    if (!this.scene.aged.includes(site)) return;
    if (this.scene.keys[site] < AGED_BY_DEFAULT) return this.takeSnapshots(site, site);
    for (const server of this.servers(site))
      await eventually(`a snapshot on ${server}`, () =>
        Promise.resolve(/snapshot complete up to/.test(this.lab.log(server))),
      );
  }

  private startWriter(site: Site): void {
    const words = [...this.curlWords(site), ...this.writeWords(site, `${site}/live/NUMBER.`)];
    const curl = `curl ${words.map((word) => `'${word.replace("NUMBER", "'$n'")}'`).join(" ")}`;
    const loop = `n=0; while sleep 0.5; do n=$((n + 1)); if ${curl} >/dev/null; then echo ok $n; else echo failed $n; fi; done`;
    this.lab.start(`${site}9`, `writer-${site}`, "sh", ["-c", loop]);
  }

  private async start(host: string): Promise<void> {
    const config = this.folder(host, "config");
    mkdirSync(config, { recursive: true });
    this.lab.write(
      host,
      "config/agent.json",
      JSON.stringify(this.isNomad ? this.nomad(host) : this.consul(host)),
    );
    const words = ["agent", `-config${this.isNomad ? "" : "-dir"}=${config}`];
    if (this.runsTasks(host)) this.startUnprivileged(host, words);
    else this.lab.start(host, host, this.binary, words);
    // Any answer will do: without a leader, no token works.
    const ask = ["-sk", "--max-time", "2", `${this.url}/agent/none`];
    await eventually(
      () => `${host} to answer: ${this.lab.log(host).slice(-900)}`,
      async () => (await this.lab.exec(host, "curl", ask)).code === 0,
    );
  }

  private runsTasks(host: string): boolean {
    return this.isNomad && (this.isClient(host) || this.scene.alsoClients?.includes(host) === true);
  }

  /** As root, a Nomad client would change the machine's cgroups, and find its sockets in /run. */
  private startUnprivileged(host: string, words: readonly string[]): void {
    const data = this.folder(host, "data");
    chmodSync(this.lab.folder, 0o711);
    mkdirSync(data, { recursive: true });
    for (const folder of [path.dirname(data), data]) chownSync(folder, NOBODY, NOBODY);
    const docker = `plugin "docker" { config { endpoint = "unix://${data}/no-docker.sock" } }`;
    this.lab.write(
      host,
      "config/drivers.hcl",
      `plugin "raw_exec" { config { enabled = true } }\n${docker}\n`,
    );
    // The program's own folder may be closed to that user.
    const mounts = 'mount -t tmpfs none /run && touch /run/nomad && mount --bind "$0" /run/nomad';
    const start = `HOME=${data} exec setpriv --reuid=${NOBODY} --regid=${NOBODY} --clear-groups /run/nomad "$@"`;
    this.lab.start(host, host, "unshare", ["-m", "sh", "-c", `${mounts} && ${start}`, this.binary, ...words]);
  }

  private raftSettings(): object {
    return this.scene.keys.a < AGED_BY_DEFAULT && this.scene.aged.length > 0
      ? { raft_trailing_logs: 20 }
      : {};
  }

  private consul(host: string): object {
    const site = siteOf(host);
    const { hasAcls = false, hasTls = false, isPlaintext = false } = this.scene;
    const isOfDc2 = host.length > 2;
    const file = (name: string): string => path.join(this.lab.folder, name);
    const joins = this.servers(site).map((server) => this.lab.ip(server));
    // Like `consul acl bootstrap` long ago: the token is in the data only, once the cluster has started.
    const isFirstStart = !existsSync(this.folder(host, "config/zz-gossip-key.hcl"));
    const tokens = { agent: this.tokens[site], ...(isFirstStart && { master: this.tokens[site] }) };
    return {
      datacenter: isOfDc2 ? "dc2" : "dc1",
      node_name: host,
      data_dir: this.folder(host, "data"),
      bind_addr: this.lab.ip(host),
      disable_update_check: true,
      disable_host_node_id: true,
      ports: { dns: -1, grpc: -1, ...(hasTls && { http: -1, https: TLS_PORT }) },
      ...(isOfDc2 ? { retry_join_wan: joins } : { retry_join: joins, retry_interval: "1s" }),
      ...(!isPlaintext && { encrypt: this.gossipKey }),
      ...(hasAcls && { primary_datacenter: "dc1", acl: { enabled: true, default_policy: "deny", tokens } }),
      ...(hasTls && { client_addr: "0.0.0.0", cert_file: file("server.pem"), key_file: file("server.key") }),
      ...(!this.isClient(host) && {
        server: true,
        bootstrap_expect: isOfDc2 ? 1 : this.bootstrapExpect[site],
        ...this.raftSettings(),
      }),
    };
  }

  private nomad(host: string): object {
    const site = siteOf(host);
    const joins = this.servers(site).map((server) => this.lab.ip(server));
    const server = {
      enabled: true,
      bootstrap_expect: this.bootstrapExpect[site],
      server_join: { retry_join: joins, retry_interval: "1s" },
      ...(this.scene.isPlaintext !== true && { encrypt: this.gossipKey }),
      ...this.raftSettings(),
    };
    return {
      name: host,
      data_dir: this.folder(host, "data"),
      bind_addr: this.lab.ip(host),
      addresses: { http: "127.0.0.1" },
      advertise: { http: this.lab.ip(host) },
      disable_update_check: true,
      consul: { server_auto_join: false, client_auto_join: false, auto_advertise: false },
      acl: { enabled: this.scene.hasAcls === true },
      ...(!this.isClient(host) && { server }),
      ...(this.runsTasks(host) && {
        client: { enabled: true, servers: joins, cpu_total_compute: 4_000, options: NO_FINGERPRINTS },
      }),
    };
  }
}

/** A Nomad client would ask the metadata addresses of clouds. */
const NO_FINGERPRINTS = {
  "fingerprint.denylist": "env_aws,env_gce,env_azure,env_digitalocean,consul,vault",
  "driver.allowlist": "raw_exec",
};

/** The keys of these tests in a snapshot, where they are plain text. */
export function keysInSnapshot(file: string): string[] {
  const text = gunzipSync(readFileSync(file)).toString("latin1");
  const keys = text.match(/[ab]\/(?:old|live|merged)\/\d+[.~]/g) ?? [];
  return [...new Set(keys.map((key) => key.replace("~", ".")))].sort();
}
