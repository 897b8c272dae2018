/** Real members of a ring, made of Grafana's dskit (`test/ring-member`), with Lanekeeper on the router. */
import { execFile, spawnSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { promisify } from "node:util";
import { online } from "../buildScripts/offline.mjs";
import { RING_STREAM_START, sealStream } from "../../engine/protocol/wire/stream.ts";
import { eventually } from "../support/agents/agents.ts";
import { Lab, labObstacle, type Outcome } from "./lab.ts";

const PROGRAM = path.resolve("out/ring-member");
const LANEKEEPER = path.resolve("dist/lanekeeper.cjs");
const PAGES = { mimir: { port: 8080, ring: "/ingester/ring" }, loki: { port: 3100, ring: "/ring" } };
const OTHER_PAGES = ["/distributor/ring", "/ingester/partition-ring", "/metrics"];

/** Prints the path and the text of each message for Slack. */
const RECEIVER = `require("node:http").createServer(async (request, response) => {
  const { text } = await require("node:stream/consumers").json(request);
  console.log(JSON.stringify([request.url.slice(1), text]));
  response.end();
}).listen(9000, "127.0.0.1", () => console.error("listening"));`;

/** Sends bytes to an IP address's gossip port, and prints the answer. Both are in hex. */
const ASKER = `const socket = require("node:net").connect(7946, process.argv[1]);
socket.setTimeout(5000, () => process.exit()).write(Buffer.from(process.argv[2], "hex"));
socket.on("data", (bytes) => process.stdout.write(bytes.toString("hex")));`;

const isCapturing = process.env["UPDATE"] === "1";

export function ringObstacle(): string | undefined {
  return spawnSync("go", ["version"]).status === 0 ? labObstacle([], ["nft", "curl"]) : "Go is not installed";
}

/** The first build downloads dskit. Without optimization, it takes about two minutes. */
export async function buildMember(): Promise<void> {
  const words = ["build", "-gcflags=all=-N -l", "-ldflags=-s -w", "-o", PROGRAM, "."];
  const [go, ...rest] = online("go", ...words);
  await promisify(execFile)(go, rest, { cwd: "test/ring-member" });
}

export interface RingMember {
  readonly name: string;
  readonly target: "ingester" | "distributor" | "ingester,distributor";
  /** The hosts that it joins; by default all. */
  readonly joins?: readonly string[];
  readonly flags?: readonly string[];
}

/** One distributor's URL, the URLs of all members, and one gossip address with `--cidr`. */
export const SOURCES = ["url", "urls", "gossip"] as const;
export type Source = (typeof SOURCES)[number];

export interface Page {
  readonly source: Source;
  readonly text: string;
}

let labs = 0;

export class RingLab {
  readonly lab = new Lab(`lkring${(labs += 1)}`);
  readonly pages: Page[] = [];
  private readonly notes: string[] = [];
  private readonly beganAtMs = Date.now();

  /** `members` is by host. The host `a1` is a distributor. `own` are the hosts of the user's cluster. */
  constructor(
    readonly members: Readonly<Record<string, RingMember>>,
    readonly product: keyof typeof PAGES = "mimir",
    readonly own = Object.keys(members),
    private readonly label = "",
  ) {}

  /** Resolves when it serves its pages. */
  async start(host: string, ...more: readonly string[]): Promise<void> {
    const { name = "", target = "", joins = this.own, flags = [] } = this.members[host] ?? {};
    this.lab.start(host, host, PROGRAM, [
      ...["-product", this.product, "-name", name, "-target", target, "-ip", this.lab.ip(host)],
      `-memberlist.join=${joins.map((each) => this.gossipAddress(each)).join()}`,
      `-memberlist.cluster-label=${this.label}`,
      // Without this, a split outlasts its repair.
      "-memberlist.rejoin-interval=10s",
      // This keeps the captures small.
      ...(isCapturing ? ["-ingester.num-tokens=4"] : []),
      ...flags,
      ...more,
    ]);
    await eventually(
      () => `${host} to start: ${this.lab.log(host)}`,
      async () => (await this.get(host, "/memberlist")).code === 0,
    );
  }

  /** Stops it in order, and starts it again. Resolves when the distributor has it as active. */
  async restart(host: string, ...more: readonly string[]): Promise<void> {
    await this.lab.stop(host, "SIGTERM");
    await this.start(host, ...more);
    await this.untilActive(host);
  }

  async untilActive(...hosts: readonly string[]): Promise<void> {
    const ingesters = hosts
      .flatMap((host) => this.members[host] ?? [])
      .filter(({ target }) => target !== "distributor");
    await eventually(`${hosts.join()} to be active`, async () => {
      const { stdout } = await this.get("a1", PAGES[this.product].ring);
      return ingesters.every(({ name }) => stdout.includes(`"id":"${name}","state":"ACTIVE"`));
    });
  }

  /** For how many of 1,000 writes dskit finds enough replicas at `a1`. */
  private async goodWrites(): Promise<number> {
    return Number((await this.get("a1", "/writes")).stdout);
  }

  async cut(side: readonly string[], other: readonly string[]): Promise<void> {
    const from = (hosts: readonly string[]): string =>
      `ip saddr { ${hosts.map((host) => this.lab.ip(host)).join(", ")} }`;
    for (const host of side) await this.lab.drop(host, from(other));
    for (const host of other) await this.lab.drop(host, from(side));
  }

  async reconnect(): Promise<void> {
    for (const host of Object.keys(this.members)) await this.lab.unblock(host);
  }

  get(host: string, page: string): Promise<Outcome> {
    return this.lab.exec("rt", "curl", [
      "-sfm5",
      "--noproxy",
      "*",
      "-HAccept: application/json",
      `${this.url(host)}${page}`,
    ]);
  }

  lanekeeper(...words: readonly string[]): Promise<Outcome> {
    return this.lab.exec("rt", "env", this.commandLine(words));
  }

  /** Scenes run side by side at the same addresses, so each has its own memory. */
  private commandLine(words: readonly string[]): string[] {
    return [`XDG_STATE_HOME=${this.lab.folder}/state`, process.execPath, LANEKEEPER, ...words];
  }

  wordsFor(source: Source): string[] {
    if (source !== "gossip") return (source === "url" ? ["a1"] : this.own).map((host) => this.url(host));
    const label = this.label === "" ? [] : ["--label", this.label];
    return ["--ring", this.gossipAddress("a1"), "--cidr", "10.77.0.0/16", ...label];
  }

  /** Starts a watcher for each source. Their messages go to `pages`. */
  async watch(): Promise<void> {
    await this.lab.exec("rt", "ip", ["link", "set", "lo", "up"]);
    const receiver = this.lab.start("rt", "receiver", process.execPath, ["-e", RECEIVER]);
    receiver.onLine((line) => {
      const [source, text] = JSON.parse(line) as [Source, string];
      // On a busy machine, the watchers truly fall behind. That says nothing about the ring.
      if (!/Lanekeeper on \S+ (?:falls behind|keeps up again)/.test(text)) this.pages.push({ source, text });
      this.note(`page by ${source}: ${text}`);
    });
    await receiver.untilPrinted(/listening/);

    for (const source of SOURCES) {
      const webhook = ["--webhook", `http://127.0.0.1:9000/${source}`, "--webhook-format", "slack"];
      const words = ["observe", ...this.wordsFor(source), ...webhook, "--alarm-on", "trouble"];
      await this.lab.start("rt", source, "env", this.commandLine(words)).untilPrinted(/ alive/);
    }
  }

  /** Runs `check-pool` with each source. */
  async checkAll(when: string): Promise<Outcome[]> {
    this.note(`${when}: ${await this.goodWrites()} of 1,000 writes have enough replicas`);
    const queries = await this.get("a1", "/queries");
    if (queries.code === 0) this.note(`partitions that a query asks, and its error: ${queries.stdout}`);
    const checks = await Promise.all(
      SOURCES.map((source) => this.lanekeeper("check-pool", ...this.wordsFor(source))),
    );
    for (const [at, { code, stdout, stderr }] of checks.entries())
      this.note(`check by ${SOURCES[at]} exits with ${code}\n${stdout}${stderr}`);
    return checks;
  }

  /** With UPDATE=1, saves what each member answers now, for `support/capturedRing.ts`. */
  async capture(name: string | undefined): Promise<void> {
    if (!isCapturing || name === undefined) return;

    const empty = { kind: "pushPull", join: false, nodes: [], userState: new Uint8Array(0) } as const;
    const sealed = sealStream(empty, { label: this.label, dialed: true, compress: false });
    const request = Buffer.from([RING_STREAM_START, ...sealed]).toString("hex");

    const answers: Record<string, Record<string, string>> = {};
    for (const host of Object.keys(this.members).filter((each) => this.lab.runs(each))) {
      const ip = this.lab.ip(host);
      const gossip = await this.lab.exec("rt", process.execPath, ["-e", ASKER, ip, request]);
      const own: Record<string, string> = { gossip: gossip.stdout };
      for (const page of ["/memberlist", PAGES[this.product].ring, ...OTHER_PAGES]) {
        const { code, stdout } = await this.get(host, page);
        if (code === 0)
          own[page] =
            page === "/metrics" ? (stdout.match(/.*replication_factor.*\n/g) ?? []).join("") : stdout;
      }
      answers[ip] = own;
    }

    mkdirSync("test/fixtures/rings/dskit", { recursive: true });
    writeFileSync(`test/fixtures/rings/dskit/${name}.json`, `${JSON.stringify(answers, undefined, 2)}\n`);
  }

  note(text: string): void {
    this.notes.push(`== ${Math.round((Date.now() - this.beganAtMs) / 1_000)} s: ${text}`);
  }

  /** All that Lanekeeper has printed and sent. */
  transcript(): string {
    return [
      ...this.notes,
      ...SOURCES.map((source) => `== watcher by ${source}\n${this.lab.log(source)}`),
    ].join("\n");
  }

  private url(host: string): string {
    return `http://${this.lab.ip(host)}:${PAGES[this.product].port}`;
  }

  private gossipAddress(host: string): string {
    return `${this.lab.ip(host)}:7946`;
  }
}
