/** Plays one scene with real agents, asks the command about it, and writes the capture. */
import { appendFileSync, mkdirSync, rmSync } from "node:fs";
import path from "node:path";
import { monitorEventLoopDelay } from "node:perf_hooks";
import { setTimeout as pause } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { hideValues } from "../../engine/base/hideSecrets.ts";
import type { Outcome } from "../netns/lab.ts";
import { ACTS } from "./acts.ts";
import { describeAnswer, type Answer } from "./answer.ts";
import { Background } from "./background.ts";
import { ANSWERS_FILE, CAPTURE_FILE, pasteQuestions, type Capture } from "./capture.ts";
import { Cluster, OPERATOR } from "./cluster.ts";
import { datacentersOf } from "./places.ts";
import { CONSISTENT_ROUTE, GOSSIP_KEY, HEALTH_ROUTE, PATIENCE_S, statusRoutes } from "./products.ts";
import { endOfRecording, type Gathered, type Target } from "./replay.ts";
import type { Source } from "./rules.ts";
import { isOrdinary, type Act, type Scene } from "./scene.ts";
import {
  assertNotStarved,
  awaitGossip,
  awaitPaths,
  awaitStart,
  describeTruth,
  findTruth,
  settle,
  Unstable,
} from "./truth.ts";

/** Long enough for Autopilot to give a new server its vote, and for a blocked port to show in logs. */
const BETWEEN_ACTS_MS = 20_000;
/** By the manual, a server that is down is a finding after 20 s, and gossip forgets its address after 30 s. */
const BEFORE_ASKING_MS = 40_000;
/** How long an observer watches before its sleep, and sleeps on after the last act. */
const WATCH_MS = 30_000;
const SLEEP_MS_MIN = 40_000;
/** A process that waits this long for a core would take a ping for lost. */
const STALL_MS_MAX = 1_500;
const CIDR = "10.77.0.0/16";
/** Autopilot renews its figures every 2 s. */
const SECOND_READING_MS = 3_000;
/** Reads overlap, as many may time out. Starting them all at once would stall the other scenes. */
const BETWEEN_READS_MS = 300;
/** The pause between questions during an ordinary operation. */
const ASK_AGAIN_MS = 2_000;

type Variables = Readonly<Record<string, string>>;

export class Play {
  readonly cluster: Cluster;
  private readonly background: Background;
  private readonly watches: Source[] = [];
  private readonly answersDuring: Answer[] = [];

  constructor(
    scene: Scene,
    private readonly command: string,
    private readonly folder: string,
  ) {
    this.cluster = new Cluster(scene);
    this.background = new Background(this.cluster);
  }

  /** If it throws, the folder has the agents' logs, but is no capture. */
  async run(): Promise<void> {
    const { cluster } = this;
    rmSync(this.folder, { recursive: true, force: true });
    mkdirSync(this.folder, { recursive: true });
    try {
      await this.perform();
      const { capture, answers } = await this.examine();
      await cluster.visitors.end();
      await cluster.stop(cluster.agents);
      for (const { sources, files } of pasteQuestions(capture))
        answers.push(await this.ask(sources, ["diagnose", ...files]));
      this.save(ANSWERS_FILE, JSON.stringify([...this.answersDuring, ...answers]));
      this.save(CAPTURE_FILE, JSON.stringify(capture));
    } catch (error) {
      for (const { name } of cluster.agents) this.save(`${name}.unjudged.log`, this.logOf(name));
      await cluster.visitors.end();
      throw error;
    } finally {
      await cluster.lab.remove();
    }
  }

  private async perform(): Promise<void> {
    const { cluster } = this;
    await cluster.build();
    await awaitStart(cluster);
    await awaitPaths(cluster);
    await this.background.create();
    for (const act of cluster.scene.acts) {
      await pause(BETWEEN_ACTS_MS);
      await (isOrdinary(cluster.scene) ? this.actWhileAsking(act) : this.act(act));
    }
    if (this.watches.length > 0) await this.wake();
    await pause(BEFORE_ASKING_MS);
  }

  private async act({ kind, names, how }: Act): Promise<void> {
    const { cluster } = this;
    const agents = cluster.agents.filter(({ name }) => names.includes(name));
    await (kind === "sleepObserver" ? this.sleep() : ACTS[kind](cluster, agents, how));
    await settle(cluster);
  }

  /** Checks again and again, during the act and its aftermath. */
  private async actWhileAsking(act: Act): Promise<void> {
    const over = new AbortController();
    const asking = this.urlChecks.map(async ({ sources, words }) => {
      while (!over.signal.aborted) {
        const { code, stdout } = await this.node(
          [this.command, ...words, "--format", "json"],
          this.access.variables,
        );
        const answer = { sources, code, json: stdout, during: act.kind };
        this.answersDuring.push(answer);
        this.save("answers.txt", `# ${new Date().toISOString()} ${describeAnswer(answer)}\n`);
        await pause(ASK_AGAIN_MS);
      }
    });
    const acting = this.act(act).then(() => pause(BETWEEN_ACTS_MS));
    await Promise.all([acting.finally(() => over.abort()), ...asking]);
  }

  /** Starts a watch by gossip and one by API, and freezes them once they know the pool. */
  private async sleep(): Promise<void> {
    const { lab } = this.cluster;
    const { gossip, api, variables } = this.access;
    const watch = (source: Source, words: string[], given?: Variables): void => {
      const settings = Object.entries(this.environment(given)).map((entry) => entry.join("="));
      const observe = [
        "observe",
        ...words,
        ...this.accepting,
        "--record",
        this.cluster.file(`${source}.lkrec`),
        "--no-redact",
      ];
      lab.start(OPERATOR, source, "env", [...settings, process.execPath, this.command, ...observe]);
      this.watches.push(source);
    };
    watch("gossipWatch", gossip);
    watch("apiWatch", api, variables);

    await pause(WATCH_MS);
    for (const source of this.watches) lab.signal(source, "SIGSTOP");
  }

  private async wake(): Promise<void> {
    await pause(SLEEP_MS_MIN);
    for (const source of this.watches) this.cluster.lab.signal(source, "SIGCONT");
  }

  /** A watch's answer is the verdict at the end of its recording. */
  private async endWatch(source: Source): Promise<Answer> {
    const { lab } = this.cluster;
    await lab.stop(source, "SIGTERM");
    this.save("answers.txt", `$ lanekeeper observe # ${source}\n${lab.log(source)}\n`);

    return {
      sources: [source],
      json: endOfRecording(this.cluster.file(`${source}.lkrec`)),
    };
  }

  /** The truth must be the same before and after asking. */
  private async examine(): Promise<{ capture: Capture; answers: Answer[] }> {
    const { cluster } = this;
    // Logs are taken first, so that they don't show the questions.
    const logs = this.saveLogs();
    await awaitGossip(cluster, 0);
    const truth = await findTruth(cluster);
    const [outputs, http] = await Promise.all([this.saveOutputs(), this.readApis()]);
    const stalls = monitorEventLoopDelay();
    stalls.enable();
    const [gathered, answers] = await Promise.all([this.gather(), this.askLive()]);
    stalls.disable();
    if (stalls.max / 1e6 > STALL_MS_MAX)
      throw new Unstable("starved: the machine stalled during the questions");
    assertNotStarved(cluster);
    await awaitGossip(cluster, 0);
    const [before, after] = [truth, await findTruth(cluster)].map(describeTruth);
    if (before !== after) throw new Unstable(`[${before}] became [${after}]`);
    const pastes = { ...outputs, ...logs };
    return { capture: { ...truth, pastes, http, gathered, accepted: this.background.accepted }, answers };
  }

  /** The arguments and variables that lead to the witness. */
  private get access(): { gossip: string[]; api: string[]; variables: Variables | undefined } {
    const { cluster } = this;
    const url = cluster.url(cluster.witness);
    const gossip = [cluster.gossipAddress(cluster.witness), "--cidr", CIDR];
    if (cluster.has("key")) gossip.push("--key-file", cluster.file("key.txt"));
    const api = cluster.scene.product === "serf" ? ["--rpc", new URL(url).host] : ["--http", url];
    return { gossip, api, variables: cluster.variables(cluster.witness) };
  }

  private get accepting(): string[] {
    return this.background.accepted.flatMap((condition) => ["--accept", condition]);
  }

  private get urlChecks(): { sources: Source[]; words: string[] }[] {
    const { cluster } = this;
    if (cluster.product.raft === undefined) return [];
    const words = ["check-pool", ...this.accepting, cluster.url(cluster.witness)];
    return [
      { sources: ["url"], words },
      { sources: ["urlAndGossip"], words: [...words, ...this.access.gossip] },
    ];
  }

  private async askLive(): Promise<Answer[]> {
    const { gossip, api, variables } = this.access;
    const observe = ["observe", "--once", "--alarm-on", "trouble", ...this.accepting];
    const check = ["check-pool", ...this.accepting];
    const answers = [
      await this.ask(["gossip"], [...observe, ...gossip]),
      await this.ask(["api"], [...observe, ...api], variables),
      await this.ask(["check"], [...check, ...gossip]),
      ...(variables === undefined ? [] : [await this.ask(["usual"], check, variables)]),
    ];
    for (const { sources, words } of this.urlChecks) answers.push(await this.ask(sources, words, variables));
    return [...answers, ...(await Promise.all(this.watches.map((source) => this.endWatch(source))))];
  }

  /** Asks twice: for the JSON that is judged, and for the text that a person reads. */
  private async ask(sources: Source[], words: string[], variables?: Variables): Promise<Answer> {
    const [json, text] = await Promise.all([
      this.node([this.command, ...words, "--format", "json"], variables),
      this.node([this.command, ...words], variables),
    ]);
    const printed = `${text.stderr}${text.stdout}[exit code ${text.code}]`;
    this.save("answers.txt", `$ lanekeeper ${words.join(" ")}\n${printed}\n\n`);
    return { sources, code: json.code, json: json.stdout };
  }

  private async gather(): Promise<Gathered> {
    const { cluster } = this;
    const ip = cluster.ip(cluster.witness);
    const target: Target = {
      seed: { ip, port: cluster.product.gossipPort },
      cidr: CIDR,
      keys: cluster.has("key") ? [GOSSIP_KEY] : [],
      ...(cluster.scene.product === "serf" && { serfRpc: { ip, port: cluster.product.apiPort } }),
    };
    const bundle = fileURLToPath(import.meta.url);
    const { code, stdout, stderr } = await this.node([bundle, "--gather", JSON.stringify(target)]);
    if (code !== 0) throw new Error(`gathering ended with exit code ${code}: ${stderr}`);
    return JSON.parse(stdout) as Gathered;
  }

  private async readApis(): Promise<Capture["http"]> {
    const { cluster } = this;
    const requests = [
      ...cluster.product
        .routes(datacentersOf(cluster.scene, [...cluster.agents, ...this.background.agents]))
        .map((route) => ({ agent: cluster.witness, route })),
      ...cluster.pool
        .filter(({ isServer, isUp }) => isServer && isUp)
        .flatMap((agent) => statusRoutes().map((route) => ({ agent, route }))),
    ];
    const http: Capture["http"] = {};
    const reads = requests.map(async ({ agent, route }, at) => {
      await pause(at * BETWEEN_READS_MS);
      const token = route.startsWith(CONSISTENT_ROUTE) ? "" : cluster.security?.readingToken;
      const ip = cluster.ip(agent);
      const ask = () => cluster.http(agent, route, { token, limitS: PATIENCE_S });
      const first = await ask();
      const answer =
        route === HEALTH_ROUTE ? { ...first, later: await pause(SECOND_READING_MS).then(ask) } : first;
      http[ip] = { ...http[ip], [route]: answer };
    });
    await Promise.all(reads);
    return http;
  }

  private async saveOutputs(): Promise<Capture["pastes"]> {
    const { product, scene, security, witness } = this.cluster;
    const pastes: Capture["pastes"] = {};
    for (const [source, command] of Object.entries(product.outputs)) {
      // Nomad lists its peers only for a management token.
      const needsManagement = source === "peers" && scene.product === "nomad";
      const token = needsManagement ? security?.managementToken : security?.readingToken;
      const output = await this.cluster.shell(witness, command, token);
      this.save(`${source}.txt`, `ops@${witness.name}:~$ ${command}\n${this.background.removeFrom(output)}`);
      pastes[source as Source] = `${source}.txt`;
    }
    return pastes;
  }

  /** Saves all, and chooses three: the witness's, that of an agent in the last act, and a client's. */
  private saveLogs(): Capture["pastes"] {
    const { agents, pool, scene, witness } = this.cluster;
    for (const { name } of agents) this.save(`${name}.log`, this.background.removeFrom(this.logOf(name)));
    const others = pool.filter((agent) => agent.isUp && agent !== witness);
    const target = others.find(({ name }) => scene.acts.at(-1)?.names.includes(name));
    const client = others.find((agent) => witness.isServer && !agent.isServer && agent !== target);
    return {
      log: `${witness.name}.log`,
      ...(target && { targetLog: `${target.name}.log` }),
      ...(client && { clientLog: `${client.name}.log` }),
    };
  }

  /** Runs Node on the operator's host, in the capture's folder. */
  private node(words: readonly string[], variables?: Variables): Promise<Outcome> {
    const command = [`--chdir=${this.folder}`, "timeout", "150", process.execPath, ...words];
    return this.cluster.lab.exec(OPERATOR, "env", command, this.environment(variables));
  }

  private environment(variables?: Variables): Variables {
    return { ...variables, XDG_STATE_HOME: this.cluster.lab.folder, NODE_EXTRA_CA_CERTS: "" };
  }

  private get tokens(): string[] {
    const { security } = this.cluster;
    return security ? [security.managementToken, security.readingToken, security.recoveryToken] : [];
  }

  /** Consul may log a token itself, which is no fault of the command. */
  private logOf(agent: string): string {
    return hideValues(this.cluster.lab.log(agent), this.tokens);
  }

  /** Appends to a file of the capture, without this machine's paths. */
  private save(name: string, text: string): void {
    if (this.tokens.some((token) => text.includes(token))) throw new Error(`${name} would hold a token`);

    const portable = text.replaceAll(this.cluster.lab.folder, "/srv").replaceAll(process.cwd(), "/opt");
    appendFileSync(path.join(this.folder, name), portable);
  }
}
