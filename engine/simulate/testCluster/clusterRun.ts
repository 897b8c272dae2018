/** A running test cluster of built-in members, which executes commands from the command line or the editor. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { unreachable } from "../../base/assert.ts";
import { base64FromBytes } from "../../base/bytes.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import type { Secret } from "../../base/secret.ts";
import { msg, t, textOf } from "../../base/message.ts";
import { writePrivateFile } from "../../io/files/writeFiles.ts";
import type { Cluster } from "./cluster.ts";
import { startLocalCluster } from "./localCluster.ts";
import { Pacer } from "./pacer.ts";
import { verdictText, ScenarioRun, type ClusterScenario } from "./scenarios/scenario.ts";
import { COORDINATES_MAX } from "./agent.ts";
import { simulateCluster } from "./simulatedCluster.ts";
import { attachCommands, keyFileText, addressingNotes, statusOf, type AttachCommand } from "./status.ts";
import { isConverged, isDepartureKnown, isSomebodySuspect, throttleCondition } from "./conditions.ts";
import { sizeOf } from "./topology.ts";
import { quoteIfNeeded } from "../../base/shell.ts";
import { followSuspicion } from "./slowMotion.ts";
import type { MemberProbe, ProbeAnswer } from "../../view/requests/poolProtocol.ts";
import type {
  ClusterAnswer,
  ClusterCommand,
  ClusterSpec,
  ClusterStatus,
  ScenarioStatus,
} from "../../view/testCluster/testCluster.ts";
import path from "node:path";
import { formatAddress } from "../../base/address.ts";

/** memberlist's protocol period on a LAN, ms; one step plays one period. */
const PERIOD_MS = 1_000;
/** Longest time that `runUntil` goes on, virtual ms. */
const RUN_MS_MAX = 3_600_000;
const ONLY_SIMULATED = msg`only clusters that run in simulated time can do that; this one runs on sockets`;

interface Engine {
  readonly cluster: Cluster;
  readonly pacer: Pacer | undefined;
  readonly key: Secret | undefined;
  readonly notes: readonly string[];
  end(): void;
}

export class ClusterRun {
  private state: ClusterStatus["state"] = "running";
  private scenario: ScenarioStatus | undefined;
  /** The condition that the scenario waits for, and its deadline in simulated time. */
  private awaited: { isSo: () => boolean; until: number; ended: Promise<boolean> | undefined } | undefined;
  private keyFolder: string | undefined;
  private listener: () => void = () => undefined;

  private constructor(private readonly engine: Engine) {}

  static async start(spec: ClusterSpec): Promise<Result<ClusterRun, string>> {
    const engine = spec.runs === "sockets" ? await startOnSockets(spec) : startSimulated(spec);
    if (!engine.ok) return engine;

    for (const pool of engine.value.cluster.pools.values()) pool.watchLinks();
    return ok(new ClusterRun(engine.value));
  }

  get cluster(): Cluster {
    return this.engine.cluster;
  }

  get status(): ClusterStatus {
    const { pacer, notes, cluster } = this.engine;
    const { state, scenario } = this;
    const speeds = { speed: pacer?.speed ?? 1, reachedSpeed: pacer?.reachedSpeed ?? 1 };
    return statusOf(cluster, { state, ...speeds, scenario, notes });
  }

  get addresses(): string[] {
    const { spec, agents } = this.cluster;
    if (spec.runs === "simulated") return [];
    return agents
      .flatMap(({ plan: { lan, wan } }) => (wan === undefined ? [lan] : [lan, wan]))
      .map(formatAddress);
  }

  /** Calls the listener when the status changes in a way that no member reports. */
  onChange(listener: () => void): void {
    this.listener = listener;
  }

  async execute(command: ClusterCommand): Promise<ClusterAnswer> {
    const done = await this.dispatch(command);
    this.listener();
    return done.ok
      ? { isDone: true, text: done.value, status: this.status }
      : { isDone: false, text: done.error };
  }

  /** Runs a guided scenario at the cluster's own speed. The cluster must be the one that the scenario describes. */
  async runScenario(scenario: ClusterScenario): Promise<void> {
    const run = new ScenarioRun(this.cluster);
    const { id, title, steps } = scenario;
    const reportProgress = (isOver: boolean): void => {
      const verdict = isOver ? { isPassed: !run.hasFailed, words: verdictText(run) } : undefined;
      this.scenario = { id, title: textOf(title), step: run.step, steps, words: run.words, verdict };
      this.listener();
    };

    const script = scenario.script(run);
    for (let wait = script.next(); wait.done !== true; wait = script.next()) {
      reportProgress(false);
      const { isSo, maxMs } = wait.value;
      const ended = this.engine.pacer?.watchUntil(isSo, maxMs);
      this.awaited = { isSo, until: this.cluster.runtime.now + maxMs, ended };
      await ended;
      this.awaited = undefined;
      if (this.state === "stopped") return;
    }

    reportProgress(true);
  }

  /** Sends one ping between two members; without a helper, another member is asked to send it. */
  probe(poolKey: string, probe: MemberProbe): Promise<ProbeAnswer> {
    const { pacer, cluster } = this.engine;
    // After pools were separated, the helper may be in another pool of the cluster.
    const pools = [...cluster.pools.values()].sort(
      (a, b) => Number(b.key === poolKey) - Number(a.key === poolKey),
    );

    if (pacer?.isPaused === true)
      return Promise.resolve({
        kind: "notAsked",
        reason: t`the simulated time of the test cluster is paused`,
      });

    const home = pools.find(({ running }) => running.some(({ node }) => node.options.name === probe.member));
    const others = (home ?? pools[0])?.running.map(({ node }) => node.options.name) ?? [];
    const helper = probe.kind === "pingFrom" ? probe.helper : others.find((name) => name !== probe.member);
    if (helper === undefined)
      return Promise.resolve({ kind: "notAsked", reason: t`no other member runs that could ping it` });

    const asked = { ...probe, kind: "pingFrom", helper } as const;
    for (const pool of pools) {
      const answer = pool.pingFrom(asked);
      if (answer !== undefined) return answer;
    }
    return Promise.resolve({ kind: "silent" });
  }

  /** Options that a guest needs besides an address: the file with the key, and the label. */
  guestOptions(): string {
    const { key } = this.engine;
    const { label } = this.cluster.spec;
    const file =
      key === undefined ? undefined : this.keyFile("gossip.keys", `${base64FromBytes(key.reveal())}\n`);
    return [
      file === undefined ? "" : ` --key-file ${quoteIfNeeded(file)}`,
      label === "" ? "" : ` --label ${quoteIfNeeded(label)}`,
    ].join("");
  }

  stop(): void {
    if (this.state === "stopped") return;
    this.state = "stopped";
    this.engine.pacer?.stop();
    this.engine.end();
    if (this.keyFolder !== undefined) rmSync(this.keyFolder, { recursive: true, force: true });
  }

  private dispatch(command: ClusterCommand): Result<string, string> | Promise<Result<string, string>> {
    const { cluster } = this;
    switch (command.kind) {
      case "status":
        return ok("");
      case "fault":
      case "undo":
      case "clearFaults":
      case "start":
      case "restart":
        return cluster.faults.execute(command);
      case "table":
        return this.table(command.agent);
      case "join":
        return this.join(command.agent, command.through);
      case "joinNewCluster": {
        const added = cluster.addSerfCluster();
        return added.ok ? this.join(added.value[0]?.name ?? "", command.through) : added;
      }
      case "forceLeave": {
        const { agent, members, prune } = command;
        const own = cluster.agent(agent)?.nodes.get("lan");
        if (own === undefined) return fail(t`no running member is named ${agent}`);
        for (const node of members) own.command({ kind: "forceLeave", node, prune });
        return ok("sent");
      }
      case "slowMotion": {
        const suspect = cluster.agent(command.agent);
        if (suspect === undefined) return fail(t`no member is named ${command.agent}`);
        followSuspicion(cluster, suspect);
        return ok("");
      }
      case "nextStep":
        return this.nextStep();
      case "attachAgent":
        return this.attach(command.datacenter);
      case "stop":
        this.stop();
        return ok("stopped");
      case "pause":
      case "step":
      case "speed":
      case "runUntil":
      case "cancel":
        return this.pace(command);
      default:
        return unreachable(command);
    }
  }

  private async pace(
    command: Extract<ClusterCommand, { kind: "pause" | "step" | "speed" | "runUntil" | "cancel" }>,
  ): Promise<Result<string, string>> {
    const { pacer, cluster } = this.engine;
    if (pacer === undefined) return fail(textOf(ONLY_SIMULATED));

    switch (command.kind) {
      case "pause":
        pacer.isPaused = command.isPaused;
        this.state = command.isPaused ? "paused" : "running";
        return ok(this.state);
      case "step":
        pacer.step(PERIOD_MS);
        return ok(t`played ${PERIOD_MS} ms`);
      case "speed":
        pacer.setSpeed(command.speed);
        return ok(`${pacer.speed}×`);
      case "cancel":
        pacer.cancel();
        return ok("cancelled");
      case "runUntil": {
        const condition = throttleCondition(cluster, CONDITIONS[command.what]);
        const isReached = await pacer.runUntil(() => condition.isSo(), RUN_MS_MAX);
        condition.end();
        return isReached ? ok(t`reached: ${command.what}`) : fail(t`not reached: ${command.what}`);
      }
      default:
        return unreachable(command);
    }
  }

  private async nextStep(): Promise<Result<string, string>> {
    if (this.awaited === undefined) return fail(t`no scenario is playing`);
    const step = this.scenario?.step;
    while (this.awaited !== undefined && this.scenario?.step === step) {
      const { isSo, until, ended } = this.awaited;
      await this.engine.pacer?.runUntil(isSo, until - this.cluster.runtime.now);
      await ended;
    }
    return ok("played");
  }

  private async join(name: string, through: string): Promise<Result<string, string>> {
    const { cluster, state } = this;
    const agent = cluster.agent(name);
    const other = cluster.agent(through);
    if (agent === undefined || other === undefined)
      return fail(t`no member is named ${agent === undefined ? name : through}`);
    if (agent === other) return fail(t`a member joins through another one`);
    if (agent.state !== "running") return fail(t`${name} does not run`);

    const outcome = new Promise<Result<string, string>>((resolve) => {
      const end = cluster.onEvent((who, plane, event) => {
        if (who !== agent || plane !== "lan" || event.kind !== "joinFinished") return;
        end();
        const [failure] = event.failures;
        resolve(
          failure === undefined
            ? ok(t`${name} joined through ${through}`)
            : fail(t`${name} could not join through ${through}: ${failure.reason}`),
        );
      });
    });

    cluster.joinThrough(agent, other);
    cluster.noteFault({ detail: t`${name} joins through ${through}`, fault: 0 });
    return state === "paused"
      ? ok(t`${name} joins through ${through} when simulated time continues`)
      : outcome;
  }

  private table(name: string): Result<string, string> {
    const node = this.cluster.agent(name)?.nodes.get("lan")?.node;
    if (node === undefined) return fail(t`no running member is named ${name}`);
    const rows = [...node.members.all()].map((member) => `${member.name}  ${member.status}`);
    return ok(rows.sort().join("\n"));
  }

  /** Writes the key into a file that only this user can read, and that is deleted with the cluster. */
  private attach(datacenter: string): Result<string, string> {
    if (this.engine.pacer !== undefined) return fail(t`real agents can join clusters on sockets only`);
    if (this.cluster.spec.label !== "")
      return fail(
        t`Consul and Serf agents can't join this cluster, because it has a label; start one without a label`,
      );
    const commands = attachCommands(this.cluster, datacenter, undefined).map((each) =>
      this.engine.key === undefined ? each : this.withKey(each, datacenter, this.engine.key),
    );
    const text = commands.map(({ command }) => command).join("\n");
    return commands.length === 0 ? fail(t`no member is running in ${datacenter}`) : ok(text);
  }

  private withKey({ program }: AttachCommand, datacenter: string, key: Secret): AttachCommand {
    const file = this.keyFile(`${program}.json`, keyFileText(program, key));
    const made = attachCommands(this.cluster, datacenter, file).find((each) => each.program === program);
    return made ?? { program, command: "" };
  }

  private keyFile(name: string, text: string): string {
    this.keyFolder ??= mkdtempSync(path.join(tmpdir(), "lanekeeper-cluster-"));
    const file = path.join(this.keyFolder, name);
    writePrivateFile(file, text);
    return file;
  }
}

const CONDITIONS = { suspect: isSomebodySuspect, failed: isDepartureKnown, converged: isConverged } as const;

async function startOnSockets(spec: ClusterSpec): Promise<Result<Engine, string>> {
  const started = await startLocalCluster(spec);
  if (!started.ok) return started;
  const { cluster, addressing, isComplete, key } = started.value;
  const notes = addressingNotes(addressing);
  if (!isComplete) notes.push(t`Some members don't list all others yet. The next push/pull changes that.`);
  return ok({ cluster, pacer: undefined, key, notes, end: () => started.value.end() });
}

function startSimulated(spec: ClusterSpec): Result<Engine, string> {
  const simulated = simulateCluster(spec, Date.now());
  if (!simulated.ok) return simulated;
  const { cluster, runtime } = simulated.value;
  const pacer = new Pacer(runtime);
  pacer.start();
  const notes = [t`Simulated time: nothing is sent. The same random seed (${spec.seed}) gives the same run.`];
  if (sizeOf(spec) > COORDINATES_MAX)
    notes.push(
      t`With this many members there are no network coordinates, and the speed depends on this machine.`,
    );
  return ok({ cluster, pacer, key: undefined, notes, end: () => cluster.stop() });
}
