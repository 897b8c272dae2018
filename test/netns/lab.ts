/**
 * Two subnets with a router between them, each host a network namespace of its own, and real agents in them:
 * what an agent sends crosses real links, and rules are applied exactly as generated. Needs root.
 */
import { execFile, execFileSync } from "node:child_process";
import { chmodSync, cpSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { promisify } from "node:util";
import { findAgent, type AgentProgram } from "../support/agents/agents.ts";
import { inNamespace, launch, type Launched } from "../support/agents/launch.ts";
import type { AgentOptions } from "../support/agents/options.ts";

const run = promisify(execFile);

/** Why a lab can't be built here; undefined when it can. */
export function labObstacle(programs: readonly AgentProgram[], tools: readonly string[]): string | undefined {
  if (process.platform !== "linux" || process.getuid?.() !== 0)
    return "network namespaces need root on Linux";
  const places = ["/usr/sbin", "/sbin", "/usr/bin", "/bin", "/usr/local/sbin"];
  const tool = ["ip", ...tools].find((name) => !places.some((place) => existsSync(path.join(place, name))));
  if (tool !== undefined) return `${tool} is not installed`;
  const agent = programs.find((name) => findAgent(name) === undefined);
  if (agent !== undefined) return `${agent} is not installed`;
  // Test files run side by side, each in a process of its own.
  const probe = `lkf-probe-${process.pid}`;
  try {
    execFileSync("ip", ["netns", "add", probe], { stdio: "pipe" });
    execFileSync("ip", ["netns", "del", probe], { stdio: "pipe" });
    return undefined;
  } catch {
    return "this machine lets nobody make network namespaces";
  }
}

/** What a command in a namespace gave back; a failure is a result here, not an exception. */
export interface Outcome {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Hosts `a1`… stand in 10.77.1.0/24 and fd77:1::/64, hosts `b1`… in 10.77.2.0/24 and fd77:2::/64, each from .11 on. */
export class Lab {
  readonly folder = mkdtempSync(path.join(tmpdir(), "lkf-lab-"));
  private readonly hosts: string[] = [];
  private readonly etc: string[] = [];
  /** Each start of each program, by its name. */
  private readonly children = new Map<string, Launched[]>();

  private readonly prefix: string;

  /** `prefix` and the process id keep apart the labs that run at the same time, even those of another checkout. */
  constructor(prefix: string) {
    this.prefix = `${prefix}-${process.pid}`;
    // Nomad's clients don't run as root.
    chmodSync(this.folder, 0o711);
  }

  async build(hosts: readonly string[]): Promise<void> {
    const router = `${this.prefix}-rt`;
    await ip("netns", "add", router);
    this.hosts.push("rt");
    mkdirSync(path.join(this.folder, "rt"));
    await ip(
      "netns",
      "exec",
      router,
      "sysctl",
      "-qw",
      "net.ipv4.ip_forward=1",
      "net.ipv6.conf.all.forwarding=1",
      // Otherwise each link gets its IPv6 address a second or two late, and a Chromium here drops its requests then.
      "net.ipv6.conf.default.accept_dad=0",
    );
    for (const subnet of [1, 2]) {
      await ip("-n", router, "link", "add", `br${subnet}`, "type", "bridge");
      await ip("-n", router, "addr", "add", `10.77.${subnet}.1/24`, "dev", `br${subnet}`);
      await ip("-n", router, "-6", "addr", "add", `fd77:${subnet}::1/64`, "dev", `br${subnet}`, "nodad");
      await ip("-n", router, "link", "set", `br${subnet}`, "up");
    }
    await this.addHosts(hosts);
  }

  async addHosts(hosts: readonly string[]): Promise<void> {
    for (const host of hosts) await this.addHost(`${this.prefix}-rt`, host);
  }

  /** Adds the host `laptop`, at 10.77.9.2. Its default route ends at the router, which forwards nothing for it. */
  async addLaptop(): Promise<void> {
    const [router, laptop] = [this.namespace("rt"), this.namespace("laptop")];
    await ip("netns", "add", laptop);
    this.hosts.push("laptop");
    mkdirSync(path.join(this.folder, "laptop"));
    await ip("-n", router, "link", "add", "vlaptop", "type", "veth", "peer", "name", "eth0", "netns", laptop);
    await ip("netns", "exec", router, "sysctl", "-qw", "net.ipv4.conf.vlaptop.forwarding=0");
    for (const [name, link, address] of [
      [router, "vlaptop", "10.77.9.1/24"],
      [laptop, "eth0", "10.77.9.2/24"],
    ] as const) {
      await ip("-n", name, "addr", "add", address, "dev", link);
      for (const each of ["lo", link]) await ip("-n", name, "link", "set", each, "up");
    }
    await ip("-n", laptop, "route", "add", "default", "via", "10.77.9.1");
  }

  /** The name of a host's namespace. The router is the host `rt`. */
  namespace(host: string): string {
    return `${this.prefix}-${host}`;
  }

  ip(host: string): string {
    return `10.77.${subnetOf(host)}.${10 + Number(host.slice(1))}`;
  }

  ip6(host: string): string {
    return `fd77:${subnetOf(host)}::${10 + Number(host.slice(1))}`;
  }

  /** For `startAgent`. The agent has its host's name, under which `log`, `signal` and `stop` know it. */
  place(host: string): AgentOptions {
    return {
      name: host,
      ip: this.ip(host),
      folder: path.join(this.folder, host),
      host: {
        namespace: this.namespace(host),
        launch: (name, [program = "", ...args]) => this.start(host, name, program, args),
      },
    };
  }

  async exec(
    host: string,
    command: string,
    args: readonly string[] = [],
    env: Record<string, string> = {},
  ): Promise<Outcome> {
    const folder = path.join(this.folder, host);
    const options = {
      env: { ...process.env, LANEKEEPER_RUN: folder, ...env },
      cwd: folder,
      maxBuffer: 16 * 1_048_576,
    };
    try {
      const { stdout, stderr } = await run(
        "ip",
        ["netns", "exec", `${this.prefix}-${host}`, command, ...args],
        options,
      );
      return { code: 0, stdout, stderr };
    } catch (error) {
      const {
        code,
        stdout = "",
        stderr = "",
      } = error as { code?: unknown; stdout?: string; stderr?: string };
      return typeof code === "number"
        ? { code, stdout, stderr }
        : { code: -1, stdout, stderr: stderr || String(error) };
    }
  }

  /** Writes a file that the host can see; gives back its path. */
  write(host: string, name: string, text: string): string {
    const file = path.join(this.folder, host, name);
    writeFileSync(file, text, { mode: 0o755 });
    return file;
  }

  /** Drops the packets that match these expressions of nftables: those that arrive, and those that leave. */
  drop(host: string, input: string, output = ""): Promise<void> {
    return this.block(host, "drop", input, output);
  }

  /** As `drop`, but it can also reject TCP, which the sender notices at once. */
  async block(host: string, how: "drop" | "reject", input: string, output = ""): Promise<void> {
    const verdict = how === "drop" ? "drop" : "reject with tcp reset";
    const chain = (hook: string, rule: string): string =>
      `chain ${hook} {\n type filter hook ${hook} priority 0\n ${rule && `${rule} ${verdict}`}\n}\n`;
    const rules = `table inet trouble {\n${chain("input", input)}${chain("output", output)}}\n`;
    const { code, stderr } = await this.exec(host, "nft", ["-f", this.write(host, "trouble.nft", rules)]);
    if (code !== 0) throw new Error(stderr);
  }

  /** Drops arriving packets as a part of the scenery, which `unblock` leaves alone. */
  async dropForGood(host: string, input: string): Promise<void> {
    const rules = `table inet scenery { chain input { type filter hook input priority 0; ${input} drop; }; }`;
    await ip("netns", "exec", this.namespace(host), "nft", rules);
  }

  /** Undoes `drop` and `block`, if the host has any. */
  async unblock(host: string): Promise<void> {
    await this.exec(host, "nft", ["delete", "table", "inet", "trouble"]);
  }

  /** Sends a signal to a program that `start` has started. */
  signal(name: string, signal: NodeJS.Signals): void {
    this.latest(name)?.signal(signal);
  }

  /** Starts a program in a host's namespace; its output is kept. `name` tells several on one host apart. */
  start(host: string, name: string, program: string, args: readonly string[]): Launched {
    const command = inNamespace(this.namespace(host), [program, ...args]);
    const child = launch(name, command, path.join(this.folder, host));
    this.children.set(name, [...(this.children.get(name) ?? []), child]);
    return child;
  }

  /** The output of all its starts. */
  log(name: string): string {
    return (this.children.get(name) ?? []).map((child) => child.log()).join("");
  }

  pid(name: string): number | undefined {
    return this.runs(name) ? this.latest(name)?.pid : undefined;
  }

  runs(name: string): boolean {
    return this.latest(name)?.runs() === true;
  }

  /** Resolves when the program has ended. */
  async ended(name: string): Promise<void> {
    await this.latest(name)?.exited;
  }

  async stop(name: string, signal?: "SIGKILL" | "SIGTERM"): Promise<void> {
    await this.latest(name)?.stop(signal);
  }

  /** Gives a host its own copy of a folder below /etc, which `ip netns exec` mounts over the machine's. */
  copyEtc(host: string, folder: string): void {
    const place = `/etc/netns/${this.prefix}-${host}`;
    mkdirSync(place, { recursive: true });
    cpSync(`/etc/${folder}`, `${place}/${folder}`, { recursive: true });
    this.etc.push(place);
  }

  /** From now on hosts find each other by these names, and ask no name server: `ip netns exec` mounts both files. */
  name(addresses: ReadonlyMap<string, string>): void {
    const lines = [...addresses].map(([name, address]) => `${address} ${name}\n`);
    for (const host of this.hosts) {
      this.writeEtc(host, "hosts", `127.0.0.1 localhost\n${lines.join("")}`);
      this.writeEtc(host, "resolv.conf", "nameserver 127.0.0.1\n");
    }
  }

  /** Gives a host its own version of a file in /etc. */
  writeEtc(host: string, name: string, text: string): void {
    const place = `/etc/netns/${this.prefix}-${host}`;
    if (!existsSync(place)) this.etc.push(place);
    mkdirSync(place, { recursive: true });
    writeFileSync(`${place}/${name}`, text);
  }

  async remove(): Promise<void> {
    await Promise.all([...this.children.values()].flat().map((child) => child.stop()));
    for (const host of this.hosts) await ip("netns", "del", `${this.prefix}-${host}`).catch(() => undefined);
    for (const folder of [...this.etc, this.folder]) rmSync(folder, { recursive: true, force: true });
  }

  private latest(name: string): Launched | undefined {
    return this.children.get(name)?.at(-1);
  }

  private async addHost(router: string, host: string): Promise<void> {
    const name = `${this.prefix}-${host}`;
    const subnet = subnetOf(host);
    await ip("netns", "add", name);
    this.hosts.push(host);
    mkdirSync(path.join(this.folder, host));
    await ip("-n", name, "link", "set", "lo", "up");
    await ip("-n", router, "link", "add", `v${host}`, "type", "veth", "peer", "name", "eth0", "netns", name);
    await ip("-n", router, "link", "set", `v${host}`, "master", `br${subnet}`, "up");
    await ip("-n", name, "addr", "add", `${this.ip(host)}/24`, "dev", "eth0");
    await ip("-n", name, "-6", "addr", "add", `${this.ip6(host)}/64`, "dev", "eth0", "nodad");
    await ip("-n", name, "link", "set", "eth0", "up");
    await ip("-n", name, "route", "add", "default", "via", `10.77.${subnet}.1`);
    await ip("-n", name, "-6", "route", "add", "default", "via", `fd77:${subnet}::1`);
  }
}

function subnetOf(host: string): 1 | 2 {
  return host.startsWith("a") ? 1 : 2;
}

function ip(...args: string[]): Promise<unknown> {
  return run("ip", args);
}
