/** The worker thread of one pool: it gets commands and sends snapshots and deltas, a limited number each second. */
import { unreachable } from "../base/assert.ts";
import { t } from "../base/message.ts";
import {
  attachMember,
  attachPool,
  planMember,
  preflightReport,
  type MemberPlan,
} from "../io/network/attach.ts";
import { attachAtAnyServer } from "../io/network/rememberedServers.ts";
import { isTransient } from "../observe/client/connection/problems.ts";
import { contactable } from "../observe/client/connection/ranges.ts";
import type { PoolSource } from "../observe/client/poolSource.ts";
import { pingPool } from "../service/watch/pingPool.ts";
import { PoolConnection } from "../service/watch/poolConnection.ts";
import { NO_KEYRING } from "../view/requests/keyring.ts";
import {
  UPDATE_EVERY_MS,
  type AttachRequest,
  type PoolQuestions,
  type WatchedFacts,
  type WorkerCommand,
  type WorkerReply,
} from "../view/requests/poolProtocol.ts";
import { listen, openParentPort } from "./parentPort.ts";

const port = openParentPort();
const reply = (message: WorkerReply): void => port.postMessage(message);

/** Undefined for a member, which neither moves nor tries again. */
let connection: PoolConnection | undefined;
let pool: PoolSource | undefined;
let flushTimer: NodeJS.Timeout | undefined;
/** The plan for joining that was shown to the user; kept until the user agrees. */
let planned: { readonly request: AttachRequest; readonly plan: MemberPlan } | undefined;

/** Resolves when the last command in the queue is done. */
let queue = Promise.resolve();

const questions: PoolQuestions = {
  async probe(probe) {
    const reason = pool === undefined ? t`the pool isn't observed` : t`an API pings no members`;
    return (await pool?.probe?.(probe)) ?? { kind: "notAsked", reason };
  },
  failOver: async (memory) => connection?.failOver(memory),
  moveTo: async (address) => connection?.moveTo(address),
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
      return check(command.request, command.known);
    case "attach":
      return attach(command.request);
    case "planJoin":
      return planJoin(command.request, command.name);
    case "join":
      return join();
    case "raft":
      return connection === undefined ? pool?.setRaft?.(command.raft) : connection.shareRaft(command.raft);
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

async function check(request: AttachRequest, known: WatchedFacts): Promise<void> {
  const pinged = await pingPool(request, known);
  reply(pinged.ok ? { kind: "checked", result: pinged.value } : { kind: "problem", problem: pinged.error });
}

async function attach(request: AttachRequest): Promise<void> {
  await connection?.close();
  const trace = request.isTraced === true ? (line: string) => reply({ kind: "traced", line }) : undefined;
  let hasFailed = false;

  connection = new PoolConnection(request, {
    attach: (asked, onMove) => attachAtAnyServer(asked, onMove, trace),
    // The user is here, and can mend a wrong key at once.
    mayRetry: isTransient,
    onReader(reader) {
      // The first list of another server is no news.
      if (pool !== undefined) reader.takeEvents();
      watch(reader);
    },
    onProblem(problem) {
      if (!isTransient(problem)) reply({ kind: "problem", problem });
      else if (!hasFailed)
        reply({
          kind: "problem",
          problem: { ...problem, advice: t`${problem.advice} Lanekeeper keeps trying.` },
        });
      hasFailed = true;
    },
    onMove: (address) => reply({ kind: "moved", address }),
  });
  await connection.open();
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
  const attached = await attachMember(request, plan, onLeft);
  if (attached.ok) watch(attached.value);
  else reply({ kind: "problem", problem: attached.error });
}

function watch(reader: PoolSource): void {
  pool = reader;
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
  reply({ kind: "snapshot", view: source.snapshot() });
}

function sendChanges(source: PoolSource): void {
  const delta = source.takeDelta();
  if (delta !== undefined) reply({ kind: "delta", delta });
  const events = source.takeEvents();
  if (events.length > 0) reply({ kind: "events", events });
}

async function detach(): Promise<void> {
  clearTimeout(flushTimer);
  await (connection?.close() ?? pool?.detach());
  pool = undefined;
  reply({ kind: "detached" });
  port.close();
}
