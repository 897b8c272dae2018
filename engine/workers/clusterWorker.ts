/** The worker thread of one test cluster. Its members run here, so that the editor stays responsive. */
import { unreachable } from "../base/assert.ts";
import type { TestClusterPool } from "../simulate/testCluster/clusterPool.ts";
import { SCENARIOS } from "../simulate/testCluster/scenarios/index.ts";
import { scenarioSpec } from "../simulate/testCluster/scenarios/scenario.ts";
import type {
  ClusterQuestions,
  ClusterWorkerCommand,
  ClusterWorkerReply,
} from "../view/testCluster/testCluster.ts";
import { ClusterRun } from "../simulate/testCluster/clusterRun.ts";
import { listen, openParentPort } from "./parentPort.ts";
import { startControlled } from "../simulate/testCluster/controlledRun.ts";
import { RealRun } from "../simulate/testCluster/real/realRun.ts";
import { UPDATE_EVERY_MS } from "../view/requests/poolProtocol.ts";

/** How often the status is checked for changes. */
const STATUS_MS = 500;
/** The interval at which a guest reads a real pool. */
const RENEW_MS = 5_000;

const port = openParentPort();
const reply = (message: ClusterWorkerReply): void => port.postMessage(message);

type StartCommand = Extract<ClusterWorkerCommand, { kind: "start" }>;

let run: ClusterRun | RealRun | undefined;
/** Only the pools of built-in members are read here. The extension observes real agents over the network. */
const builtIn = (): ClusterRun | undefined => (run instanceof ClusterRun ? run : undefined);
let requestStop = (): void => undefined;
const stopRequested = new Promise<void>((resolve) => (requestStop = resolve));
let statusTimer: NodeJS.Timeout | undefined;

const questions: ClusterQuestions = {
  execute: async (command) => run?.execute(command),
  probe: async (pool, probe) => builtIn()?.probe(pool, probe),
  wireMessages: (pool, request) => Promise.resolve(builtIn()?.cluster.pools.get(pool)?.wireMessages(request)),
};

listen(port, {
  onCommand: (command: ClusterWorkerCommand) => void handleCommand(command).catch(reportFailure),
  questions,
  onFailure: reportFailure,
});

function reportFailure(error: unknown): void {
  reply({ kind: "failed", reason: error instanceof Error ? error.message : String(error) });
}

async function handleCommand(command: ClusterWorkerCommand): Promise<void> {
  switch (command.kind) {
    case "start":
      statusTimer = setInterval(sendStatus, STATUS_MS);
      await (command.spec.runs === "real" ? runReal(command) : runBuiltIn(command)).catch(reportFailure);
      return end();
    case "snapshot": {
      const view = builtIn()?.cluster.pools.get(command.pool)?.snapshot();
      if (view !== undefined) reply({ kind: "pool", pool: command.pool, reply: { kind: "snapshot", view } });
      return;
    }
    case "stop":
      return requestStop();
    default:
      return unreachable(command);
  }
}

/** The report's steps are commands for a terminal, so the command line must be able to control this cluster too. */
async function runReal({ spec, consulPath }: StartCommand): Promise<void> {
  const start = (signal: AbortSignal) => RealRun.start(spec, { consulPath, signal });
  const started = await startControlled(spec.name, start, stopRequested);
  if (!started.ok) return reportFailure(started.error);

  run = started.value.run;
  sendStatus();
  await started.value.ended;
  sendStatus();
}

async function runBuiltIn(command: StartCommand): Promise<void> {
  const scenario = SCENARIOS.find(({ id }) => id === command.scenario);
  const spec = scenario === undefined ? command.spec : scenarioSpec(scenario, command.spec.seed);
  const started = await ClusterRun.start({ ...spec, name: command.spec.name });
  if (!started.ok) return reportFailure(started.error);

  // A command may add a pool.
  const followed = new Set<TestClusterPool>();
  const sendNews = (): void => {
    sendStatus();
    for (const pool of started.value.cluster.pools.values()) {
      if (!followed.has(pool)) follow(pool, started.value.cluster.runtime, UPDATE_EVERY_MS);
      followed.add(pool);
    }
  };
  run = started.value;
  run.onChange(sendNews);
  sendNews();

  if (scenario !== undefined) run.runScenario(scenario).catch(reportFailure);
  await stopRequested;
  await run.execute({ kind: "stop" });
}

let lastStatus = "";

/** Sends the status if it has changed. */
function sendStatus(): void {
  if (run === undefined) return;
  const { status } = run;
  const text = JSON.stringify(status);
  if (text === lastStatus) return;
  lastStatus = text;
  reply({ kind: "status", status });
}

function follow(pool: TestClusterPool, runtime: { readonly now: number }, pauseMs: number): void {
  const { key } = pool;
  let flush: NodeJS.Timeout | undefined;
  const sendChanges = (): void => {
    const delta = pool.takeDelta();
    if (delta !== undefined) reply({ kind: "pool", pool: key, reply: { kind: "delta", delta } });
    const events = pool.takeEvents();
    if (events.length > 0) reply({ kind: "pool", pool: key, reply: { kind: "events", events } });
  };
  reply({ kind: "pool", pool: key, reply: { kind: "snapshot", view: pool.snapshot() } });
  // Simulated time may run faster or slower than this machine's, and lists must be recent by both.
  let renewed = { at: runtime.now, wallAt: performance.now() };
  const renewIfDue = (): void => {
    if (Math.max(runtime.now - renewed.at, performance.now() - renewed.wallAt) < RENEW_MS) return;
    renewed = { at: runtime.now, wallAt: performance.now() };
    pool.renew();
  };
  setInterval(renewIfDue, pauseMs).unref();
  pool.onChange(() => {
    flush ??= setTimeout(() => {
      flush = undefined;
      sendChanges();
    }, pauseMs);
  });
  sendChanges();
}

function end(): void {
  clearInterval(statusTimer);
  run = undefined;
  // Pending flushes find nothing to send; the thread ends after its last timer.
  port.close();
}
