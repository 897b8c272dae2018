/** The worker thread of one pool: it gets commands and sends snapshots and deltas, a limited number each second. */
import { unreachable } from "../base/assert.ts";
import { t } from "../base/message.ts";
import { ok, type Result } from "../base/result.ts";
import {
  attachMember,
  attachPool,
  planMember,
  preflightReport,
  type MemberPlan,
} from "../io/network/attach.ts";
import { checkPool } from "../io/network/checkPool.ts";
import { attachAtAnyServer, attachElsewhere, isAgentGone } from "../io/network/rememberedServers.ts";
import { pingResult } from "../observe/check/reportText.ts";
import { memoryOf, memoryOfApi } from "../observe/client/connection/poolMemory.ts";
import { isTransient } from "../observe/client/connection/problems.ts";
import { contactable } from "../observe/client/connection/ranges.ts";
import type { PoolSource } from "../observe/client/poolSource.ts";
import { NO_KEYRING } from "../view/requests/keyring.ts";
import {
  UPDATE_EVERY_MS,
  type AttachRequest,
  type PoolQuestions,
  type ReachableAgent,
  type WorkerCommand,
  type WorkerReply,
} from "../view/requests/poolProtocol.ts";
import { applyDelta } from "../view/pool/delta.ts";
import { isFromRpcPort } from "../view/pool/raft.ts";
import type { PoolProblem, PoolView } from "../view/pool/poolView.ts";
import { listen, openParentPort } from "./parentPort.ts";

const port = openParentPort();
const reply = (message: WorkerReply): void => port.postMessage(message);

/** Between two attempts to reach a pool that is down, ms. */
const RETRY_MS = 10_000;

let retryTimer: NodeJS.Timeout | undefined;
let pool: PoolSource | undefined;
let flushTimer: NodeJS.Timeout | undefined;
/** For a named cluster, which may move on to a spare: how it is read now, and what was last sent of it. */
let movable: { request: AttachRequest; view?: PoolView } | undefined;
let moveTimer: NodeJS.Timeout | undefined;
/** The plan for joining that was shown to the user; kept until the user agrees. */
let planned: { readonly request: AttachRequest; readonly plan: MemberPlan } | undefined;

/** Resolves when the last command in the queue is done. */
let queue = Promise.resolve();

const questions: PoolQuestions = {
  async probe(probe) {
    const reason = pool === undefined ? t`the pool isn't observed` : t`an API pings no members`;
    return (await pool?.probe?.(probe)) ?? { kind: "notAsked", reason };
  },
  keyring: async () => (await pool?.keyring?.()) ?? NO_KEYRING,
  wireMessages(request) {
    const reason = t`No packets of this pool pass through here.`;
    return Promise.resolve(pool?.wireMessages?.(request) ?? { kind: "unknown", reason });
  },
};

listen(port, { onCommand, questions, onFailure: reportFailure });
reply({ kind: "ready" });

/** A snapshot is sent at once. Other commands are queued: an attach that outlived a detach would leak. */
function onCommand(command: WorkerCommand): void {
  if (command.kind === "snapshot") void handleCommand(command).catch(reportFailure);
  else enqueue(() => handleCommand(command));
}

function enqueue(work: () => Promise<void>): void {
  queue = queue.then(work).catch(reportFailure);
}

function reportFailure(error: unknown): void {
  const message = t`The worker failed: ${error instanceof Error ? error.message : String(error)}.`;
  reply({
    kind: "problem",
    problem: { kind: "internal", message, advice: t`See the log; then observe again.` },
  });
}

async function handleCommand(command: WorkerCommand): Promise<void> {
  switch (command.kind) {
    case "preflight":
      return preflight(command.request);
    case "check":
      return check(command);
    case "attach":
      return attach(command.request);
    case "planJoin":
      return planJoin(command.request, command.name);
    case "join":
      return join();
    case "raft":
      return pool?.setRaft?.(command.raft);
    case "snapshot":
      if (pool !== undefined) sendSnapshot(pool);
      return;
    case "detach":
      return detach();
    default:
      return unreachable(command);
  }
}

async function preflight(request: AttachRequest): Promise<void> {
  // Remembered members were confirmed before, and nothing but them is contacted.
  const members =
    request.memory?.members.filter(contactable(request.seed.host, request.confirmedCidrs)) ?? [];
  const confirmedCidrs = members.map(({ ip }) => `${ip}/${ip.includes(":") ? 128 : 32}`);
  const attached = await attachPool({ ...request, confirmedCidrs, asksServers: false });
  if (!attached.ok) return reply({ kind: "problem", problem: attached.error });

  const view = attached.value.snapshot();
  reply({ kind: "preflight", report: preflightReport(view), view });
  await attached.value.detach();
}

async function check({
  request,
  lastSeen,
  isOnePool,
  watched,
  background,
}: Extract<WorkerCommand, { kind: "check" }>): Promise<void> {
  const readRaft = () => watched?.raftAnswers?.filter((answer) => !isFromRpcPort(answer));

  const run = await checkPool({
    ...request,
    seeds: [request.seed],
    lastSeen,
    isOnePool,
    readRaft,
    observers: request.memory?.observers,
  });
  if (!run.ok) return reply({ kind: "problem", problem: run.error });
  reply({ kind: "checked", result: pingResult(run.value, Date.now(), background) });
}

async function attach(request: AttachRequest): Promise<void> {
  await pool?.detach();
  const trace = request.isTraced === true ? (line: string) => reply({ kind: "traced", line }) : undefined;
  movable = request.fallbacks && { request };
  const attached = await (movable ? attachAtAnyServer(request, noteMove) : attachPool(request, trace));
  if (attached.ok && movable) checkAgentLater();

  // A pool that is down may come back. A wrong key won't fix itself, and each try leaves an error in a log.
  if (attached.ok || !isTransient(attached.error)) return watch(attached);

  const advice = t`${attached.error.advice} Lanekeeper keeps trying.`;
  const isFirstFailure = retryTimer === undefined;
  if (isFirstFailure) reply({ kind: "problem", problem: { ...attached.error, advice } });
  retryTimer = setTimeout(() => onCommand({ kind: "attach", request }), RETRY_MS);
}

function noteMove(address: ReachableAgent): void {
  movable &&= { request: { ...movable.request, ...address } };
}

function checkAgentLater(): void {
  clearTimeout(moveTimer);
  moveTimer = setTimeout(() => enqueue(moveIfGone), RETRY_MS).unref();
}

async function moveIfGone(): Promise<void> {
  if (pool === undefined || movable?.view === undefined) return;
  checkAgentLater();
  const { request, view } = movable;
  if (!isAgentGone(view, Date.now())) return;

  const { api, seed, confirmedCidrs, memory: before } = request;
  const now = api ? memoryOfApi(view, seed.host, before) : memoryOf(view, seed.host, confirmedCidrs);
  const moved = await attachElsewhere({ ...request, memory: now ? { ...before, ...now } : before });
  if (moved === undefined) return;

  await pool.detach();
  noteMove(moved.address);
  // Its first list is no news.
  moved.reader.takeEvents();
  watch(ok(moved.reader));
}

async function planJoin(request: AttachRequest, name: string): Promise<void> {
  const { bindIp } = request;
  const made = await planMember(request, { name, ...(bindIp === undefined ? {} : { ip: bindIp }) });
  if (!made.ok) return reply({ kind: "problem", problem: made.error });
  planned = { request, plan: made.value };
  reply({ kind: "joinPlan", plan: made.value.shown });
}

async function join(): Promise<void> {
  if (planned === undefined) throw new Error("nothing was planned");
  const { request, plan } = planned;
  planned = undefined;
  const onLeft = (isConfirmed: boolean): void => {
    if (isConfirmed) reply({ kind: "left" });
  };
  watch(await attachMember(request, plan, onLeft));
}

function watch(attached: Result<PoolSource, PoolProblem>): void {
  if (!attached.ok) return reply({ kind: "problem", problem: attached.error });
  pool = attached.value;
  sendSnapshot(pool);
  sendChanges(pool);
  pool.onChange(() => {
    flushTimer ??= setTimeout(() => {
      flushTimer = undefined;
      if (pool !== undefined) sendChanges(pool);
    }, UPDATE_EVERY_MS);
  });
}

function sendSnapshot(source: PoolSource): void {
  const view = source.snapshot();
  if (movable) movable.view = view;
  reply({ kind: "snapshot", view });
}

function sendChanges(source: PoolSource): void {
  const delta = source.takeDelta();
  if (delta && movable?.view) movable.view = applyDelta(movable.view, delta);
  if (delta !== undefined) reply({ kind: "delta", delta });
  const events = source.takeEvents();
  if (events.length > 0) reply({ kind: "events", events });
}

async function detach(): Promise<void> {
  clearTimeout(retryTimer);
  clearTimeout(flushTimer);
  await pool?.detach();
  pool = undefined;
  reply({ kind: "detached" });
  port.close();
}
