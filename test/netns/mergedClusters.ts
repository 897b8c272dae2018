/**
 * Two clusters of one name, as they are in production: with data, tokens, a gossip key and a writer each. One
 * wrong join merges them. Hosts `a1`… and `b1`… are servers, `a9` and `b9` clients, and `a8` a client that may be down.
 */
import { randomBytes } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { gunzipSync } from "node:zlib";
import { eventually, findAgent } from "../support/agents/agents.ts";
import type { Config } from "../support/agents/options.ts";
import { bootstrap, Security } from "../support/agents/secured.ts";
import { startAgent } from "../support/agents/start.ts";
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
  /** Mutual TLS, HTTPS only, and for Consul Connect and `auto_encrypt`. With a CA each, only the pools merge. */
  readonly tls?: "oneCa" | "caEach";
  /** With `caEach`: side B has neither TLS nor ACLs, and its hosts have no variables for them. */
  readonly isStagingOpen?: boolean;
  /** With `tls`, another port than the usual one. */
  readonly apiPort?: number;
  readonly isPlaintext?: boolean;
  /** A supervisor restarts every agent that ends by itself, like systemd's Restart=always. */
  readonly isSupervised?: boolean;
  /** Further hosts: clients, or with a number from 20 on, a server of the datacenter `dc2`. */
  readonly more?: readonly string[];
  /** Side B has no client and no writer. */
  readonly isStray?: boolean;
  /** Nomad servers that run tasks too. */
  readonly alsoClients?: readonly string[];
}

/** With this many keys, Consul ages by itself. Smaller clusters are told to take a snapshot, and keep a short log. */
export const AGED_BY_DEFAULT = 16_500;

export const siteOf = (host: string): Site => (host.startsWith("a") ? "a" : "b");
export const otherSite = (site: Site): Site => (site === "a" ? "b" : "a");

export class MergedClusters {
  readonly lab: Lab;
  readonly hosts: readonly string[];
  readonly security: Readonly<Record<Site, Security>>;
  /** The management tokens. */
  readonly tokens: Readonly<Record<Site, string>>;
  readonly gossipKey = randomBytes(32).toString("base64");
  /** What the user has exported on each host, besides DATA_DIR, CONFIG_DIR, and the variables for TLS. */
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
    this.security = { a: this.securityOf("a"), b: this.securityOf("b") };
    this.tokens = { a: this.security.a.managementToken, b: this.security.b.managementToken };
    this.bootstrapExpect = { ...scene.servers };
    const hosts = [...SITES.flatMap((site) => [...this.servers(site), `${site}9`]), ...(scene.more ?? [])];
    this.hosts = hosts.filter((host) => host !== "b9" || scene.isStray !== true);
    this.units = new Units(this.lab, { start: (host) => this.start(host) }, scene.isSupervised);
  }

  servers(site: Site): string[] {
    return Array.from({ length: this.scene.servers[site] }, (_, index) => `${site}${index + 1}`);
  }

  /** The variables with which the laptop, `rt`, reads a server of a scene with `tls`: its side's files and reading token. */
  laptopVariables(host: string): Record<string, string> {
    return this.security[siteOf(host)].variables(this.lab.ip(host));
  }

  /** The same as flags: `--http https://… --ca-file …`. */
  laptopFlags(host: string): string {
    const security = this.security[siteOf(host)];
    const token = this.lab.write("rt", `token-${siteOf(host)}.txt`, security.readingToken);
    return [
      `--http ${security.url(this.lab.ip(host))}`,
      `--ca-file ${security.file("ca.pem")} --tls-server-name ${security.serverName}`,
      `--client-cert-file ${security.file("client.pem")} --client-key-file ${security.file("client.key")}`,
      ...(security.has("acls") ? [`--token-file ${token}`] : []),
    ].join(" ");
  }

  /** The command with which the user begins. */
  get observeCommand(): string {
    const { tls, wins, isPlaintext = false } = this.scene;
    if (tls !== undefined) return `lanekeeper observe ${this.laptopFlags(`${wins}1`)} --once`;

    const ip = this.lab.ip("a1");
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
        ...(this.security[siteOf(host)].has("tls") &&
          this.security[siteOf(host)].localVariables(this.isClient(host) ? "client" : "server")),
        ...this.exported.get(host),
      }),
    };
  }

  /** Starts both clusters, fills them, and gives the one that is to win the higher term. */
  async startApart(): Promise<void> {
    await this.lab.build(this.hosts);
    await this.units.listen(this.hosts);
    await Promise.all(SITES.map((site) => this.startSide(site)));
    await Promise.all(SITES.map((site) => this.fill(site)));
    if (this.scene.tls === "caEach") return;

    // Until it restarts, a Consul with a WAL sends entries that it has compacted, and the other side keeps its data.
    const { wins, aged } = this.scene;
    const hasWal = existsSync(path.join(this.folder(`${wins}1`, "data"), "raft/wal"));
    if (hasWal && aged.includes(wins)) for (const server of this.servers(wins)) await this.crash(server);

    while ((await this.term(wins)) <= (await this.term(otherSite(wins))))
      await this.crash(await eventually("a leader", () => this.leader(wins)));
  }

  /** Kills a server, starts it again, and waits until it takes a write. */
  private async crash(server: string): Promise<void> {
    await this.units.perform(server, "kill", "SIGKILL");
    await this.units.perform(server, "start");
    await eventually("a write", () => this.put(siteOf(server), server, "restarted"));
  }

  /** Starts the writers, makes the wrong join, and waits until the Rafts have merged as far as TLS lets them. */
  async merge(): Promise<void> {
    for (const site of SITES) if (this.hosts.includes(`${site}9`)) this.startWriter(site);
    await (this.scene.tls === "caEach" ? this.mergePools() : this.mergeRafts());
  }

  /** Each leader lists the other side's servers as non-voters, and never reaches them. */
  private async mergePools(): Promise<void> {
    await this.join();
    for (const site of SITES)
      await eventually(`foreign non-voters on side ${site}`, async () => {
        const peers = await this.peers(site, (await this.leader(site)) ?? `${site}1`);
        const waiting = peers.filter(({ isVoter }) => !isVoter).map(({ host }) => host);
        return waiting.sort().join() === this.servers(otherSite(site)).join();
      });
  }

  /** The first join merges the pools. Without the others, a server may hear of it only minutes later, by push/pull. */
  private async join(): Promise<void> {
    const { wins } = this.scene;
    for (const server of [...this.servers(otherSite(wins)), ...this.servers(wins).slice(1)]) {
      const resource = `agent/join${this.isNomad ? "?address=" : "/"}${this.lab.ip(server)}`;
      await eventually(
        "a join",
        async () => (await this.api(wins, `${wins}1`, resource, "-XPUT")).code === 0,
      );
    }
  }

  private async mergeRafts(): Promise<void> {
    const { wins, servers } = this.scene;
    const host = `${wins}1`;
    const target = this.lab.ip(`${otherSite(wins)}1`);
    // Each leader would add the other side's servers, and chance would pick the one that takes over.
    const loserCalls = ["FORWARD", "-s", `${target}/24`, "-d", `${this.lab.ip(host)}/24`, "-p", "tcp"];
    const rule = [...loserCalls, "--dport", this.isNomad ? "4647" : "8300", "-j", "REJECT"];
    await this.lab.exec("rt", "iptables", ["-A", ...rule]);
    await this.join();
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
    const { tls, wins } = this.scene;
    if (tls === "caEach") return;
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
    return this.lab.exec(host, "curl", [
      ...this.curlWords(site),
      ...words,
      `${this.urlOn(siteOf(host))}/${resource}`,
    ]);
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

  private urlOn(site: Site): string {
    return `${this.security[site].url("127.0.0.1")}/v1`;
  }

  private folder(host: string, name: string): string {
    return path.join(this.lab.folder, host, name);
  }

  private isClient(host: string): boolean {
    return /^.[89]$/.test(host);
  }

  private curlWords(site: Site): string[] {
    return ["-sf", "--max-time", "60", ...this.security[site].curlWords()];
  }

  /** The words of curl that write `key`, whose value names the side. */
  private writeWords(site: Site, key: string): string[] {
    return this.isNomad
      ? ["-XPUT", "-d", `{"Items":{"of":"${site}"}}`, `${this.urlOn(site)}/var/${key.replace(/\.$/, "~")}`]
      : ["-XPUT", "-d", site, `${this.urlOn(site)}/kv/${key}`];
  }

  async put(site: Site, host: string, key: string, ...flags: string[]): Promise<boolean> {
    const words = [...this.curlWords(site), ...flags, ...this.writeWords(site, key)];
    return (await this.lab.exec(host, "curl", words)).code === 0;
  }

  private securityOf(site: Site): Security {
    const { product, tls, apiPort, hasAcls = false, isPlaintext = false } = this.scene;
    const isOpen = site === "b" && this.scene.isStagingOpen === true;
    const lacks = { key: isPlaintext, tls: tls === undefined || isOpen, acls: !hasAcls || isOpen };
    return new Security({
      product,
      folder: path.join(this.lab.folder, tls === "caEach" ? `tls-${site}` : "tls"),
      datacenters: this.isNomad ? ["global"] : ["dc1", "dc2"],
      without: (["key", "tls", "acls"] as const).filter((protection) => lacks[protection]),
      gossipKey: this.gossipKey,
      ...(apiPort !== undefined && { apiPort }),
    });
  }

  private async startSide(site: Site): Promise<void> {
    const hosts = this.hosts.filter((host) => siteOf(host) === site);
    const api = { ip: "127.0.0.1", namespace: this.lab.namespace(`${site}1`) };

    for (const host of hosts) if (!this.isClient(host)) await this.units.perform(host, "start");
    await bootstrap(this.security[site], api);
    for (const host of hosts) if (this.isClient(host)) await this.units.perform(host, "start");
  }

  private async fill(site: Site): Promise<void> {
    const host = `${site}1`;
    await eventually(
      () => `a write: ${this.lab.log(host).slice(-900)}`,
      () => this.put(site, host, "app/db_url"),
    );

    // Raft commits parallel writes together. One by one, thousands would take many minutes.
    const count = this.scene.keys[site];
    const flags = count > 1_000 ? ["--parallel"] : [];
    await eventually("old keys", () => this.put(site, host, `${site}/old/[1-${count}].`, ...flags));

    if (!this.scene.aged.includes(site)) return;
    if (count < AGED_BY_DEFAULT) return this.takeSnapshots(site, site);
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
    const site = siteOf(host);
    const servers = this.servers(site).map((server) => this.lab.ip(server));
    const isOfDc2 = host.length > 2;

    await startAgent(this.scene.product, {
      ...this.lab.place(host),
      ...(this.scene.tls && { apiIp: "0.0.0.0" }),
      ...(isOfDc2
        ? { datacenter: "dc2", joinWan: servers }
        : { join: servers, bootstrapExpect: this.bootstrapExpect[site] }),
      server: !this.isClient(host),
      runsTasks: this.runsTasks(host),
      security: this.security[site],
      // Like `consul acl bootstrap` long ago: the token is in the data only, once the cluster has started.
      lacksInitialToken: existsSync(this.folder(host, "config/zz-gossip-key.hcl")),
      hasDefaults: true,
      extra: this.settings(host),
    });
  }

  private runsTasks(host: string): boolean {
    return this.isNomad && (this.isClient(host) || this.scene.alsoClients?.includes(host) === true);
  }

  /** Joins are quick, and a small cluster that is to age keeps a short log. */
  private settings(host: string): Config {
    const retry = { retry_interval: "1s" };
    if (this.isClient(host)) return this.isNomad ? {} : retry;

    const { keys, aged } = this.scene;
    const raft = keys.a < AGED_BY_DEFAULT && aged.length > 0 ? { raft_trailing_logs: 20 } : {};
    return this.isNomad ? { server: { server_join: retry, ...raft } } : { ...retry, ...raft };
  }
}

/** The keys of these tests in a snapshot, where they are plain text. */
export function keysInSnapshot(file: string): string[] {
  const text = gunzipSync(readFileSync(file)).toString("latin1");
  const keys = text.match(/[ab]\/(?:old|live|merged)\/\d+[.~]/g) ?? [];
  return [...new Set(keys.map((key) => key.replace("~", ".")))].sort();
}
