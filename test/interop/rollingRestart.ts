/** `--ok-to-stop` and the manual's loop, as it is printed, on secured servers while a client writes. */
import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, it, onTestFinished } from "vitest";
import { eventually, findAgent, skip } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { bootstrap, Security } from "../support/agents/secured.ts";
import { startAgent, type RunningAgent } from "../support/agents/start.ts";
import { serveApi } from "../support/standInApi.ts";

type Product = Security["product"];

const ROLLS = 10;
/** Longer than an election on a busy machine. */
const ELECTION_MS_MAX = 30_000;
export const LONG = { timeout: 2_400_000 };

/** The rolls take turns. A server that `staysAway` is started only once the others have stored a write. */
const STOPS = [
  { signal: "SIGTERM", staysAway: true },
  { signal: "SIGKILL", staysAway: true },
  { signal: "SIGTERM", staysAway: false },
  { signal: "SIGKILL", staysAway: false },
] as const;

/** The servers of fra. Nomad also has the region ams, with two servers. */
export class Cluster {
  readonly folder = mkdtempSync(path.join(tmpdir(), "lk-rolling-"));
  readonly security: Security;
  readonly ips: readonly string[];
  readonly ipsOfAms: readonly string[];
  readonly writes = { stored: 0, failed: 0, longestGapMs: 0 };
  /** The addresses that `ssh` was called with. */
  readonly restarted: string[] = [];
  /** A server that `ssh` stops, and doesn't start. */
  neverReturns = "";
  private readonly agents = new Map<string, RunningAgent>();
  private isEnded = false;

  static async start(product: Product, size = 3): Promise<Cluster> {
    const cluster = new Cluster(product, size);
    onTestFinished(() => cluster.end());

    const { security, ips, ipsOfAms } = cluster;
    for (const ip of [...ips, ...ipsOfAms]) await cluster.start(ip);
    await bootstrap(security, { ip: ips[0] ?? "" });
    await cluster.addCommands();
    void cluster.keepWriting();
    return cluster;
  }

  private constructor(
    readonly product: Product,
    size: number,
  ) {
    this.ips = Array.from({ length: size }, (_, at) => `${LOOPBACK}.1.${at + 1}`);
    this.ipsOfAms = product === "nomad" ? [`${LOOPBACK}.2.1`, `${LOOPBACK}.2.2`] : [];
    this.security = new Security({ product, folder: this.folder, datacenters: ["fra", "ams"] });
  }

  async start(ip: string, name = `srv-${ip.split(".").slice(2).join("-")}`): Promise<void> {
    const isOfFra = this.ips.includes(ip);
    const agent = await startAgent(this.product, {
      name,
      ip,
      folder: path.join(this.folder, name),
      datacenter: isOfFra ? "fra" : "ams",
      server: true,
      bootstrapExpect: (isOfFra ? this.ips : this.ipsOfAms).length,
      join: [...this.agents.keys()][0] ?? this.ips[1] ?? "",
      security: this.security,
      extra: { leave_on_terminate: true },
    });
    this.agents.set(ip, agent);
  }

  async stop(ip: string, signal: NodeJS.Signals): Promise<void> {
    const agent = this.agents.get(ip);
    if (agent === undefined) throw new Error(`no server runs at ${ip}`);
    this.agents.delete(ip);
    await agent.stop(signal);
  }

  /** Runs a script in a shell that has the reading token, and the address of this server. */
  run(script: string, ip = this.ips[0] ?? ""): Promise<{ code: number | null; out: string }> {
    const PATH = `${path.join(this.folder, "bin")}:${process.env["PATH"]}`;
    const env = { PATH, LANEKEEPER_NO_LOCAL_AGENT: "1", ...this.security.variables(ip) };
    return new Promise((resolve) => {
      const shell = execFile("sh", ["-c", `exec 2>&1\n${script}`], { env }, (_, out) =>
        resolve({ code: shell.exitCode, out }),
      );
    });
  }

  async untilWhole(): Promise<void> {
    for (const ip of this.ips)
      expect(await this.run("lanekeeper check-pool --ok-to-stop --wait 5m", ip)).toMatchObject({ code: 0 });
  }

  loopOfManual(): string {
    const [, loop = ""] =
      /```sh\n(.*?)```/s.exec(readFileSync("extension/docs/rolling-restart.md", "utf8")) ?? [];
    return loop
      .replace(/10\.1\.0\.1.*3/, this.ips.join(" "))
      .replace("10.1.0.0/24", this.ips.map((ip) => `${ip}/32`).join())
      .replaceAll("8501", String(this.security.apiPort));
  }

  private async restart(ip: string): Promise<void> {
    const roll = Math.floor(this.restarted.length / this.ips.length);
    const { signal, staysAway } = STOPS[roll % STOPS.length] ?? STOPS[0];
    const { body } = await this.security.ask({ ip }, "/v1/operator/raft/configuration");
    expect(body.match(/"Voter":\s*true/g), body).toHaveLength(this.ips.length);

    await this.stop(ip, signal);
    this.restarted.push(ip);
    if (staysAway) await eventually(`a write without ${ip}`, () => this.write(), ELECTION_MS_MAX);
    if (ip !== this.neverReturns) await this.start(ip);
  }

  /** `lanekeeper`, the product's command line, and an `ssh` that has this test restart the server. */
  private async addCommands(): Promise<void> {
    const url = await serveApi(({ url: route = "" }, response) => {
      this.restart(route.slice(1)).then(
        () => response.end(),
        (error: unknown) => response.writeHead(500).end(String(error)),
      );
    });
    const commands = {
      ssh: `curl --silent --fail-with-body "${url}/$1" >&2`,
      lanekeeper: `"${process.execPath}" "${path.resolve("dist/lanekeeper.cjs")}" "$@"`,
      [this.product]: `"${findAgent(this.product)}" "$@"`,
    };

    mkdirSync(path.join(this.folder, "bin"));
    for (const [name, line] of Object.entries(commands))
      writeFileSync(path.join(this.folder, "bin", name), `#!/bin/sh\nexec ${line}\n`, { mode: 0o755 });
  }

  private async keepWriting(): Promise<void> {
    for (let storedAtMs = Date.now(); !this.isEnded; await sleep(500)) {
      const isStored = await this.write();
      this.writes[isStored ? "stored" : "failed"] += 1;
      this.writes.longestGapMs = Math.max(this.writes.longestGapMs, Date.now() - storedAtMs);
      if (isStored) storedAtMs = Date.now();
    }
  }

  /** Writes through the server that has run the longest. */
  private async write(): Promise<boolean> {
    const ip = this.agents.keys().find((each) => this.ips.includes(each)) ?? "";
    const route = this.product === "consul" ? "/v1/kv/probe" : "/v1/var/probe";
    const body = { Items: { at: String(Date.now()) } };
    return (await this.security.ask({ ip }, route, { body })).status === 200;
  }

  private async end(): Promise<void> {
    this.isEnded = true;
    await Promise.all([...this.agents.values()].map((agent) => agent.stop()));
    rmSync(this.folder, { recursive: true, force: true });
  }
}

/** Each product has a test file of its own, so that they run side by side. */
export function describeRollingRestart(product: Product): void {
  describe.skipIf(skip("interop", findAgent(product) !== undefined, `${product} is not here`))(
    product,
    () => {
      it("never loses the quorum in ten rolling restarts", LONG, async () => {
        const cluster = await Cluster.start(product);

        let printed = "";
        for (let roll = 1; roll <= ROLLS; roll += 1) {
          const { code, out } = await cluster.run(cluster.loopOfManual());
          console.log(`${product}, roll ${roll}: ${JSON.stringify(cluster.writes)}\n${out}`);
          expect(code, out).toBe(0);
          printed += out;
        }

        expect(cluster.restarted).toHaveLength(ROLLS * cluster.ips.length);
        expect(cluster.writes.longestGapMs).toBeLessThan(ELECTION_MS_MAX);
        expect(printed).toMatch(/waiting: srv-.* has no vote/);
        await eventually(
          "a check without a warning",
          async () => (await cluster.run("lanekeeper check-pool --fail-on warning")).code === 0,
        );
      });
    },
  );
}
