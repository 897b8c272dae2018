/**
 * Real agents for tests: which are installed, started on loopback addresses of their own, stopped by process id.
 * Every log line is kept, so that a test can say what an agent thought of us.
 */
import { execFile, execFileSync, spawn, spawnSync, type ChildProcess } from "node:child_process";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { createInterface } from "node:readline";
import { promisify } from "node:util";
import type { Security } from "./secured.ts";

const run = promisify(execFile);

export type AgentProgram = "serf" | "serf-0.10" | "consul" | "nomad" | "alertmanager";

const PLACES: Readonly<Record<AgentProgram, readonly string[]>> = {
  serf: ["/usr/bin/serf", "/usr/local/bin/serf"],
  "serf-0.10": [".vscode-test/agents/serf-0.10/usr/bin/serf"],
  consul: [".vscode-test/agents/consul/usr/bin/consul", "/usr/bin/consul"],
  alertmanager: [".vscode-test/agents/alertmanager/usr/bin/prometheus-alertmanager"],
  nomad: [".vscode-test/agents/nomad/bin/nomad", "/usr/bin/nomad"],
};

/** Where a program is, or undefined when it is not on this machine. CONSUL, SERF and NOMAD name another build. */
export function findAgent(program: AgentProgram): string | undefined {
  const named = process.env[program.toUpperCase()];
  return (named === undefined ? PLACES[program] : [named])
    .map((place) => path.resolve(place))
    .find((place) => existsSync(place));
}

let consulVersion: number[] | undefined;

/** Whether the Consul that the tests run is of this release or a later one. */
export function isConsulFrom(major: number, minor: number): boolean {
  consulVersion ??= execFileSync(findAgent("consul") ?? "consul", ["version"], { encoding: "utf8" })
    .match(/\d+/g)
    ?.map(Number);
  const [ownMajor = 0, ownMinor = 0] = consulVersion ?? [];
  return ownMajor === major ? ownMinor >= minor : ownMajor > major;
}

const REAL_THINGS = {
  interop: "real agents",
  netns: "real firewalls and networks",
  vscode: "VS Code",
  platforms: "other platforms",
};

/**
 * Whether a test has to be skipped because `available` is false; throws instead where REQUIRE names the part.
 * Use as `it.skipIf(skip("interop", findAgent("serf") !== undefined, "serf is not installed"))`.
 */
export function skip(part: keyof typeof REAL_THINGS, available: boolean, reason: string): boolean {
  if (available) return false;
  if ((process.env["REQUIRE"] ?? "").split(",").includes(part))
    throw new Error(`${part} is required, but ${reason}`);
  console.warn(`skipped: tests with ${REAL_THINGS[part]} (${reason})`);
  return true;
}

/** A member list entry as `serf members -format=json` and `/v1/agent/members` agree on it. */
export interface ListedMember {
  readonly name: string;
  readonly address: string;
  readonly status: string;
  readonly tags: Readonly<Record<string, string>>;
}

export interface RunningAgent {
  readonly name: string;
  readonly ip: string;
  readonly port: number;
  readonly pid: number;
  /** All output so far. */
  log(): string;
  members(wan?: boolean): Promise<ListedMember[]>;
  /** Runs the agent's own command line against it and gives back stdout. */
  command(...args: string[]): Promise<string>;
  signal(signal: NodeJS.Signals): void;
  readonly exited: Promise<void>;
  stop(): Promise<void>;
}

const running = new Set<ChildProcess>();
process.on("exit", () => {
  for (const child of running) child.kill("SIGKILL");
});

/** Polls until `check` gives something other than undefined or false; the error names what was waited for, as of then. */
export async function eventually<T>(
  what: string | (() => string),
  check: () => Promise<T | undefined | false>,
  timeoutMs = 120_000,
): Promise<T> {
  const end = Date.now() + timeoutMs;
  for (;;) {
    const began = Date.now();
    const value = await check();
    if (value !== undefined && value !== false) return value;
    if (Date.now() > end) {
      throw new Error(`waited ${timeoutMs} ms for: ${typeof what === "string" ? what : what()}`);
    }
    // A check that starts a program would otherwise keep a core busy.
    await pause(Math.min(2_000, Math.max(50, 5 * (Date.now() - began))));
  }
}

/** An agent of Consul or Nomad lists members before the first election has ended. */
export async function untilLeader(http: string): Promise<void> {
  await eventually(`a leader at ${http}`, async () =>
    /:\d+"/.test(await (await fetch(`${http}/v1/status/leader`)).text()),
  );
}

export interface SerfOptions {
  readonly name: string;
  readonly ip: string;
  readonly program?: "serf" | "serf-0.10";
  readonly port?: number;
  readonly tags?: Readonly<Record<string, string>>;
  /** Base64. */
  readonly key?: string;
  readonly join?: string;
  /** What its RPC port asks for. */
  readonly authKey?: string;
  readonly args?: readonly string[];
  /** Hears each line of the agent's log as it arrives. */
  readonly onLine?: (line: string) => void;
}

/** Starts `serf agent` and waits until its RPC answers (and, with `join`, until it is in the pool). */
export async function startSerf(options: SerfOptions): Promise<RunningAgent> {
  const { name, ip, port = 7946 } = options;
  const program = findAgent(options.program ?? "serf");
  if (program === undefined) throw new Error(`${options.program ?? "serf"} is not installed`);
  const rpc = `${ip}:7373`;
  const args = ["agent", `-node=${name}`, `-bind=${ip}:${port}`, `-rpc-addr=${rpc}`, "-log-level=debug"];
  for (const [tag, value] of Object.entries(options.tags ?? {})) args.push("-tag", `${tag}=${value}`);
  if (options.key !== undefined) args.push(`-encrypt=${options.key}`);
  if (options.join !== undefined) args.push(`-retry-join=${options.join}`, "-retry-interval=1s");
  const { authKey } = options;
  const folder = authKey === undefined ? undefined : mkdtempSync(path.join(tmpdir(), "lk-serf-"));
  if (folder !== undefined) {
    writeFileSync(path.join(folder, "agent.json"), JSON.stringify({ rpc_auth: authKey }));
    args.push(`-config-dir=${folder}`);
  }
  const child = launch(program, [...args, ...(options.args ?? [])], folder, options.onLine);
  const env = { ...process.env, ...(authKey !== undefined && { SERF_RPC_AUTH: authKey }) };
  const command = async (...words: string[]): Promise<string> =>
    (await run(program, [words[0] ?? "", `-rpc-addr=${rpc}`, ...words.slice(1)], { env })).stdout;
  const members = async (): Promise<ListedMember[]> => {
    const list = JSON.parse(await command("members", "-format=json")) as {
      members: { name: string; addr: string; status: string; tags: Record<string, string> | null }[];
    };
    return list.members.map(({ addr, tags, ...rest }) => ({ ...rest, address: addr, tags: tags ?? {} }));
  };
  const agent = { ...child, name, ip, port, command, members };
  const wanted = options.join === undefined ? 1 : 2;
  await eventually(
    () => `${name} to answer: ${child.log().slice(-1_000)}`,
    async () => {
      const list = await members().catch(() => []);
      return list.filter(({ status }) => status === "alive").length >= wanted;
    },
  );
  return agent;
}

export interface ConsulOptions {
  readonly name: string;
  readonly ip: string;
  readonly datacenter: string;
  readonly server?: boolean;
  /** Base64. */
  readonly key?: string;
  readonly join?: string;
  readonly joinWan?: string;
  readonly bootstrapExpect?: number;
  /** Of the cluster that `startSecured` starts it in. */
  readonly security?: Security;
  readonly extra?: Readonly<Record<string, unknown>>;
  readonly onLine?: (line: string) => void;
}

/** Starts `consul agent` and waits until its HTTP API lists it as alive. */
export async function startConsul(options: ConsulOptions): Promise<RunningAgent & { http: string }> {
  const program = findAgent("consul");
  if (program === undefined) throw new Error("consul is not installed");
  const { name, ip, security } = options;
  const folder = mkdtempSync(path.join(tmpdir(), "lk-consul-"));
  const http = security?.url(ip) ?? `http://${ip}:8500`;
  const config = consulConfig(options, folder);
  writeFileSync(path.join(folder, "agent.json"), JSON.stringify(security?.protect(config) ?? config));
  const child = launch(
    program,
    ["agent", `-config-file=${path.join(folder, "agent.json")}`, "-log-level=debug"],
    folder,
    options.onLine,
  );
  const members = async (wan = false): Promise<ListedMember[]> => {
    const list = (await readJson(http, `/v1/agent/members${wan ? "?wan=1" : ""}`, security)) as {
      Name: string;
      Addr: string;
      Port: number;
      Status: number;
      Tags: Record<string, string>;
    }[];
    const statuses = ["none", "alive", "leaving", "left", "failed"];
    return list.map(({ Name, Addr, Port, Status, Tags }) => ({
      name: Name,
      address: `${Addr}:${Port}`,
      status: statuses[Status] ?? "none",
      tags: Tags,
    }));
  };
  const command = async (...words: string[]): Promise<string> => {
    // Flags stand behind the whole subcommand: `consul operator raft list-peers -http-addr=…`.
    const verbs = words[0] === "operator" ? 3 : 1;
    const env = { ...process.env, ...security?.variables(ip, security.managementToken) };
    return (
      await run(program, [...words.slice(0, verbs), `-http-addr=${http}`, ...words.slice(verbs)], { env })
    ).stdout;
  };
  await eventually(
    () => `${name} to answer: ${child.log().slice(-1_000)}`,
    async () => {
      const list = await members().catch(() => []);
      return list.some((member) => member.name === name && member.status === "alive");
    },
  );
  return { ...child, name, ip, port: 8301, command, members, http };
}

/** A secured Consul agent is asked with the token that needs no leader. */
async function readJson(http: string, route: string, security: Security | undefined): Promise<unknown> {
  if (security === undefined) return (await fetch(http + route)).json();
  const token = security.product === "consul" ? security.recoveryToken : security.managementToken;
  return JSON.parse((await security.ask({ ip: new URL(http).hostname }, route, { token })).body);
}

function consulConfig(options: ConsulOptions, folder: string): Record<string, unknown> {
  const { name, ip, datacenter, server = false, key, join, joinWan, bootstrapExpect } = options;
  return {
    datacenter,
    node_name: name,
    server,
    data_dir: folder,
    bind_addr: ip,
    client_addr: ip,
    disable_update_check: true,
    disable_host_node_id: true,
    ports: { dns: -1, grpc: -1 },
    performance: { raft_multiplier: 1 },
    ...(server ? { bootstrap_expect: bootstrapExpect ?? 1 } : {}),
    ...(key === undefined ? {} : { encrypt: key }),
    ...(join === undefined ? {} : { retry_join: [join], retry_interval: "1s" }),
    ...(joinWan === undefined ? {} : { retry_join_wan: [joinWan], retry_interval_wan: "1s" }),
    ...options.extra,
  };
}

export interface NomadOptions {
  readonly name: string;
  readonly ip: string;
  readonly region: string;
  /** The region whose ACLs it replicates. */
  readonly authoritativeRegion?: string;
  readonly bootstrapExpect?: number;
  /** Base64. */
  readonly key?: string;
  readonly join?: string;
  /** Of the cluster that `startSecured` starts it in. */
  readonly security?: Security;
  readonly extra?: Readonly<Record<string, unknown>>;
}

/** Starts a Nomad server and waits until its HTTP API lists it as alive. */
export async function startNomad(options: NomadOptions): Promise<RunningAgent & { http: string }> {
  const program = findAgent("nomad");
  if (program === undefined) throw new Error("nomad is not installed");
  const { name, ip, region, security } = options;
  const folder = mkdtempSync(path.join(tmpdir(), "lk-nomad-"));
  const http = security?.url(ip) ?? `http://${ip}:4646`;
  const config = nomadConfig(options, folder);
  writeFileSync(path.join(folder, "agent.json"), JSON.stringify(security?.protect(config) ?? config));
  const child = launch(
    program,
    ["agent", `-config=${path.join(folder, "agent.json")}`, "-log-level=debug"],
    folder,
  );
  const members = async (): Promise<ListedMember[]> => {
    const { Members } = (await readJson(http, "/v1/agent/members", security)) as {
      Members: { Name: string; Addr: string; Port: number; Status: string; Tags: Record<string, string> }[];
    };
    return Members.map(({ Name, Addr, Port, Status, Tags }) => ({
      name: Name,
      address: `${Addr}:${Port}`,
      status: Status,
      tags: Tags,
    }));
  };
  const command = async (...words: string[]): Promise<string> =>
    (await run(program, words, { env: { ...process.env, NOMAD_ADDR: http, ...security?.variables(ip) } }))
      .stdout;
  await eventually(
    () => `${name} to answer: ${child.log().slice(-1_000)}`,
    async () => {
      // With ACLs, it shows nobody anything before somebody has made the first token.
      if (security?.has("acls") === true)
        return (await security.ask({ ip }, "/v1/agent/members")).status !== 0;
      const list = await members().catch(() => []);
      return list.some((member) => member.name === `${name}.${region}` && member.status === "alive");
    },
  );
  return { ...child, name, ip, port: 4648, command, members, http };
}

function nomadConfig(options: NomadOptions, folder: string): Record<string, unknown> {
  const { name, ip, region, bootstrapExpect = 1, key, join, extra } = options;
  return {
    name,
    region,
    data_dir: folder,
    bind_addr: ip,
    advertise: { http: ip, rpc: ip, serf: ip },
    disable_update_check: true,
    // Else it calls a Consul on this machine, even with both switches off.
    consul: { address: `${ip}:1`, server_auto_join: false, auto_advertise: false },
    server: {
      enabled: true,
      bootstrap_expect: bootstrapExpect,
      raft_multiplier: 1,
      ...(options.authoritativeRegion && { authoritative_region: options.authoritativeRegion }),
      ...(key === undefined ? {} : { encrypt: key }),
      ...(join === undefined ? {} : { server_join: { retry_join: [join], retry_interval: "1s" } }),
    },
    ...extra,
  };
}

/** Debian's Alertmanager reads its templates in /usr/share, so the unpacked one gets a mount namespace of its own. */
export function withTemplates(program: string): string[] {
  const script = 'mount --bind "${0%/bin/*}/share" /usr/share && exec "$0" "$@"';
  return [process.getuid?.() === 0 ? "-m" : "-rm", "sh", "-c", script, program];
}

export function canRunAlertmanager(): boolean {
  const program = findAgent("alertmanager");
  return program !== undefined && spawnSync("unshare", [...withTemplates(program), "--version"]).status === 0;
}

/** Starts an Alertmanager that notifies nobody, and waits until its API answers. */
export async function startAlertmanager(
  ip: string,
  flags: readonly string[],
): Promise<Pick<RunningAgent, "stop"> & { peers(): Promise<string[]> }> {
  const program = findAgent("alertmanager");
  if (program === undefined) throw new Error("Alertmanager is not installed");
  const folder = mkdtempSync(path.join(tmpdir(), "lk-alertmanager-"));
  const config = path.join(folder, "config.yml");
  writeFileSync(config, "route: { receiver: none }\nreceivers: [{ name: none }]\n");
  const places = [`--web.listen-address=${ip}:9093`, `--cluster.listen-address=${ip}:9094`];
  const child = launch(
    "unshare",
    [...withTemplates(program), `--config.file=${config}`, `--storage.path=${folder}`, ...places, ...flags],
    folder,
  );
  const peers = async (): Promise<string[]> => {
    const status = (await (await fetch(`http://${ip}:9093/api/v2/status`)).json()) as {
      cluster: { peers: { address: string }[] };
    };
    return status.cluster.peers.map(({ address }) => address).sort();
  };
  await eventually(
    () => `Alertmanager at ${ip}:\n${child.log()}`,
    () => peers().catch(() => undefined),
  );
  return { ...child, peers };
}

/** Starts a child whose output is kept; `folder` is removed when it has stopped. */
function launch(
  program: string,
  args: readonly string[],
  folder?: string,
  onLine?: (line: string) => void,
): Pick<RunningAgent, "pid" | "log" | "signal" | "exited" | "stop"> {
  const child = spawn(program, args, { stdio: ["ignore", "pipe", "pipe"] });
  running.add(child);
  let output = "";
  child.stdout.on("data", (chunk: Buffer) => (output += chunk.toString()));
  child.stderr.on("data", (chunk: Buffer) => (output += chunk.toString()));
  if (onLine !== undefined) createInterface({ input: child.stdout }).on("line", onLine);
  const gone = new Promise<void>((resolve) => child.once("exit", () => resolve()));
  return {
    pid: child.pid ?? -1,
    log: () => output,
    signal: (signal) => void child.kill(signal),
    exited: gone,
    stop: async () => {
      child.kill("SIGCONT");
      child.kill("SIGKILL");
      await gone;
      running.delete(child);
      if (folder !== undefined) rmSync(folder, { recursive: true, force: true });
    },
  };
}
