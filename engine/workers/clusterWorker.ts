/** The worker thread of one test cluster. Its members run here, so that the editor stays responsive. */
import { unreachable } from "../base/assert.ts";
import type { ClusterPool } from "../simulate/testCluster/clusterPool.ts";
import { SCENARIOS } from "../simulate/testCluster/scenarios/index.ts";
import { scenarioSpec } from "../simulate/testCluster/scenarios/scenario.ts";
import type { ClusterQuestions, ClusterWorkerCommand, ClusterWorkerReply } from "../view/cluster.ts";
import { ClusterRun } from "../simulate/testCluster/clusterRun.ts";
import { listen, openParentPort } from "./parentPort.ts";

/** How often the status is checked for changes. */
const STATUS_MS = 500;
/** The interval at which a guest reads a real pool. */
const RENEW_MS = 5_000;

const port = openParentPort();
const reply = (message: ClusterWorkerReply): void => port.postMessage(message);

let run: ClusterRun | undefined;
let statusTimer: NodeJS.Timeout | undefined;

const questions: ClusterQuestions = {
  execute: async (command) => run?.execute(command),
  probe: async (pool, probe) => run?.probe(pool, probe),
  wireMessages: (pool, request) => Promise.resolve(run?.cluster.pools.get(pool)?.wireMessages(request)),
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
      return start(command);
    case "snapshot": {
      const view = run?.cluster.pools.get(command.pool)?.snapshot();
      if (view !== undefined) reply({ kind: "pool", pool: command.pool, reply: { kind: "snapshot", view } });
      return;
    }
    case "stop":
      await run?.execute(command);
      return end();
    default:
      return unreachable(command);
  }
}

async function start(command: Extract<ClusterWorkerCommand, { kind: "start" }>): Promise<void> {
  const scenario = SCENARIOS.find(({ id }) => id === command.scenario);
  const spec = scenario === undefined ? command.spec : scenarioSpec(scenario, command.spec.seed);
  const started = await ClusterRun.start({ ...spec, name: command.spec.name });
  if (!started.ok) {
    reply({ kind: "failed", reason: started.error });
    port.close();
    return;
  }
  run = started.value;
  run.onChange(() => sendStatus());
  sendStatus();
  statusTimer = setInterval(sendStatus, STATUS_MS);
  for (const pool of run.cluster.pools.values()) follow(pool, 1_000 / command.updatesPerSecondMax);
  if (scenario !== undefined) await run.runScenario(scenario);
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

function follow(pool: ClusterPool, pauseMs: number): void {
  const { key } = pool;
  let flush: NodeJS.Timeout | undefined;
  const sendChanges = (): void => {
    const delta = pool.takeDelta();
    if (delta !== undefined) reply({ kind: "pool", pool: key, reply: { kind: "delta", delta } });
    const events = pool.takeEvents();
    if (events.length > 0) reply({ kind: "pool", pool: key, reply: { kind: "events", events } });
  };
  reply({ kind: "pool", pool: key, reply: { kind: "snapshot", view: pool.snapshot() } });
  setInterval(() => pool.renew(), RENEW_MS).unref();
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
