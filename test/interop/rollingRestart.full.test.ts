/** The manual's loop, as it is printed, restarts three secured servers ten times while a client writes. */
import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { expect, it, onTestFinished } from "vitest";
import {
  eventually,
  findAgent,
  skip,
  startConsul,
  startNomad,
  type RunningAgent,
} from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { Security, startSecured } from "../support/agents/secured.ts";
import { serveApi } from "../support/standInApi.ts";

type Product = Security["product"];

const ROLLS = 10;
const IPS = [1, 2, 3].map((at) => `${LOOPBACK}.1.${at}`);
/** Longer than an election on a busy machine. */
const ELECTION_MS_MAX = 30_000;

/** The rolls take turns. A server that `staysAway` is started only once the other two have stored a write. */
const STOPS = [
  { signal: "SIGTERM", staysAway: true },
  { signal: "SIGKILL", staysAway: true },
  { signal: "SIGTERM", staysAway: false },
  { signal: "SIGKILL", staysAway: false },
] as const;

class Cluster {
  readonly folder = mkdtempSync(path.join(tmpdir(), "lk-rolling-"));
  readonly security: Security;
  readonly writes = { stored: 0, failed: 0, longestGapMs: 0 };
  restarts = 0;
  private readonly agents = new Map<string, RunningAgent>();
  private isEnded = false;

  constructor(readonly product: Product) {
    this.security = new Security({ product, folder: this.folder });
  }

  async start(ip: string): Promise<void> {
    const name = `srv-${IPS.indexOf(ip) + 1}`;
    const extra = { data_dir: path.join(this.folder, name), leave_on_terminate: true };
    const join = IPS.find((other) => other !== ip) ?? "";
    const options = { name, ip, join, extra, bootstrapExpect: 3, security: this.security };
    const agent =
      this.product === "consul"
        ? await startConsul({ ...options, datacenter: "dc1", server: true })
        : await startNomad({ ...options, region: "global" });
    this.agents.set(ip, agent);
  }

  async restart(ip: string): Promise<void> {
    const { signal, staysAway } = STOPS[Math.floor(this.restarts / IPS.length) % STOPS.length] ?? STOPS[0];
    const { body } = await this.security.ask({ ip }, "/v1/operator/raft/configuration");
    expect(body.match(/"Voter":\s*true/g), body).toHaveLength(3);

    const agent = this.agents.get(ip);
    if (agent === undefined) throw new Error(`no server runs at ${ip}`);
    this.agents.delete(ip);
    agent.signal(signal);
    await agent.exited;
    await agent.stop();

    if (staysAway) await eventually(`a write without ${ip}`, () => this.write(), ELECTION_MS_MAX);
    await this.start(ip);
    this.restarts += 1;
  }

  async keepWriting(): Promise<void> {
    for (let storedAtMs = Date.now(); !this.isEnded; await sleep(500)) {
      const isStored = await this.write();
      this.writes[isStored ? "stored" : "failed"] += 1;
      this.writes.longestGapMs = Math.max(this.writes.longestGapMs, Date.now() - storedAtMs);
      if (isStored) storedAtMs = Date.now();
    }
  }

  async end(): Promise<void> {
    this.isEnded = true;
    await Promise.all([...this.agents.values()].map((agent) => agent.stop()));
    rmSync(this.folder, { recursive: true, force: true });
  }

  /** Writes through the server that has run the longest. */
  private async write(): Promise<boolean> {
    const [ip = ""] = this.agents.keys();
    const route = this.product === "consul" ? "/v1/kv/probe" : "/v1/var/probe";
    const body = { Items: { at: String(Date.now()) } };
    return (await this.security.ask({ ip }, route, { body })).status === 200;
  }
}

function loopOfManual({ apiPort }: Security): string {
  const [, loop = ""] =
    /```sh\n(.*?)```/s.exec(readFileSync("extension/docs/rolling-restart.md", "utf8")) ?? [];
  return loop.replaceAll("10.1.0.", `${LOOPBACK}.1.`).replace("8501", String(apiPort));
}

/** A folder with `lanekeeper`, and with an `ssh` that has this test restart the server. */
async function commandsFor(cluster: Cluster): Promise<string> {
  const url = await serveApi(({ url: route = "" }, response) => {
    cluster.restart(route.slice(1)).then(
      () => response.end(),
      (error: unknown) => response.writeHead(500).end(String(error)),
    );
  });
  const commands = {
    ssh: `curl --silent --fail-with-body "${url}/$1" >&2`,
    lanekeeper: `"${process.execPath}" "${path.resolve("dist/lanekeeper.cjs")}" "$@"`,
  };

  const folder = path.join(cluster.folder, "bin");
  mkdirSync(folder);
  for (const [name, line] of Object.entries(commands))
    writeFileSync(path.join(folder, name), `#!/bin/sh\nexec ${line}\n`, { mode: 0o755 });
  return folder;
}

for (const product of ["consul", "nomad"] as const)
  it.skipIf(skip("interop", findAgent(product) !== undefined, `${product} is not here`))(
    `ten rolling restarts of ${product} never lose the quorum`,
    { timeout: 2_400_000 },
    async () => {
      const cluster = new Cluster(product);
      onTestFinished(() => cluster.end());
      const { security, writes } = cluster;
      const [first = ""] = IPS;
      await startSecured(security, { servers: IPS, start: (ip) => cluster.start(ip), api: { ip: first } });
      void cluster.keepWriting();

      const PATH = `${await commandsFor(cluster)}:${process.env["PATH"]}`;
      const env = { PATH, LANEKEEPER_NO_LOCAL_AGENT: "1", ...security.variables(first) };
      let printed = "";
      for (let roll = 1; roll <= ROLLS; roll += 1) {
        const { stdout } = await promisify(execFile)("sh", ["-c", loopOfManual(security)], { env });
        console.log(`${product}, roll ${roll}: ${JSON.stringify(writes)}\n${stdout}`);
        printed += stdout;
      }

      expect(cluster.restarts).toBe(ROLLS * IPS.length);
      expect(writes.longestGapMs).toBeLessThan(ELECTION_MS_MAX);
      expect(printed).toMatch(/srv-\d.* has no vote yet/);
    },
  );
