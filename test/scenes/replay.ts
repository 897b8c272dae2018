/**
 * Gathers what a guest and a check receive, and runs a capture through today's code. Only this file knows the
 * inside of the engine. It stores what agents sent, and nothing that the engine concluded.
 */
import assert from "node:assert";
import path from "node:path";
import { PassThrough } from "node:stream";
import { text } from "node:stream/consumers";
import { formatAddress, type Address } from "../../engine/base/address.ts";
import { jsonText } from "../../engine/base/json.ts";
import type { StreamId } from "../../engine/base/machine.ts";
import { runDiagnose } from "../../engine/cli/commands/diagnose.ts";
import { poolJson } from "../../engine/cli/poolOutput.ts";
import { systemRandom } from "../../engine/io/clock.ts";
import { openRecording } from "../../engine/io/files/recordings.ts";
import { attachPool, guestSecurity } from "../../engine/io/network/attach.ts";
import { attachRequest } from "../../engine/io/network/access/clusterAccess.ts";
import { Driver } from "../../engine/io/network/gossip/driver.ts";
import { SerfAgent } from "../../engine/io/network/api/serfAgent.ts";
import { makeReport } from "../../engine/judge/makeReport.ts";
import { checkJson } from "../../engine/observe/check/checkJson.ts";
import { pingRun } from "../../engine/observe/check/checkRun.ts";
import { PendingAnswer } from "../../engine/observe/client/guest/pendingAnswer.ts";
import { readMemberList } from "../../engine/observe/client/members/memberList.ts";
import { PoolCheck, type CheckOptions } from "../../engine/observe/check/poolCheck.ts";
import type { SentRequest, Peer, Request } from "../../engine/observe/check/sentRequest.ts";
import { Results } from "../../engine/observe/check/results.ts";
import { validCidrs } from "../../engine/observe/client/connection/ranges.ts";
import { Endpoint, GuestTransport } from "../../engine/observe/client/guest/guestTransport.ts";
import type { AgentReading } from "../../engine/observe/client/members/answer.ts";
import { Observer } from "../../engine/observe/client/observer.ts";
import { RaftAnswers, type RaftReport } from "../../engine/observe/client/raft/raftAnswers.ts";
import { summarizeRings } from "../../engine/observe/client/rings/ringSummary.ts";
import { Replay } from "../../engine/observe/recording/replay.ts";
import { decodeSerfState } from "../../engine/protocol/serf/pushPullMessage.ts";
import { decodePushPullColumns, type PushPullColumns } from "../../engine/protocol/wire/pushPullColumns.ts";
import { decodeRingStore } from "../../engine/protocol/wire/ringStore.ts";
import { NO_BACKGROUND, parseCondition, type Background } from "../../engine/view/report/background.ts";
import type { PoolView } from "../../engine/view/pool/poolView.ts";
import { wholeOf } from "../engine/view/judged.ts";
import { withCapturedApi, type CapturedApi } from "../support/agents/captured.ts";
import type { Answer } from "./answer.ts";
import { pasteQuestions, readCapture, type Capture } from "./capture.ts";

export interface Target {
  readonly seed: Address;
  readonly cidr: string;
  /** Base64. */
  readonly keys: readonly string[];
  readonly serfRpc?: Address;
}

/** `name@ip`. All members of a scene gossip on one port. */
type StoredPeer = string;

interface StoredExchange extends Omit<SentRequest, "request" | "list"> {
  readonly kind: Request["kind"];
  readonly to: StoredPeer;
  readonly target?: StoredPeer;
}

export interface Gathered extends Target {
  readonly atMs: number;
  /** Each member's answer to a push/pull, in base64, by its IP address. */
  readonly lists: Record<string, string>;
  readonly checked: readonly StoredPeer[];
  readonly exchanges: readonly StoredExchange[];
  readonly isComplete: boolean;
  /** What the servers last said on their RPC ports. */
  readonly servers?: readonly RaftReport[];
  readonly serfReading?: AgentReading;
}

/** A check that keeps the bytes of its first stream to each member, which has that member's list. */
class RecordedCheck extends PoolCheck {
  readonly firstStreams = new Map<string, { id: StreamId; chunks: Uint8Array[] }>();

  servers: readonly RaftReport[] = [];

  protected override handleRaft(reports: readonly RaftReport[], now: number): void {
    this.servers = reports;
    super.handleRaft(reports, now);
  }

  override step(...[now, input, out]: Parameters<PoolCheck["step"]>): void {
    const gossipPort = this["options"].seeds[0]?.port;
    if (
      input.kind === "streamOpened" &&
      input.peer.port === gossipPort &&
      !this.firstStreams.has(input.peer.ip)
    )
      this.firstStreams.set(input.peer.ip, { id: input.stream, chunks: [] });
    for (const { id, chunks } of this.firstStreams.values())
      if (input.kind === "streamData" && input.stream === id) chunks.push(Buffer.from(input.bytes));
    super.step(now, input, out);
  }
}

export async function gather(target: Target): Promise<Gathered> {
  const atMs = Date.now();
  const check = new RecordedCheck({ ...checkOptions(target), asksServers: true }, systemRandom);
  await new Promise<void>((resolve) => {
    const driver = new Driver(check, () => {
      driver.end();
      resolve();
    });
    void driver.start(target.seed);
  });
  const lists: Gathered["lists"] = {};
  for (const [ip, { chunks }] of check.firstStreams) lists[ip] = Buffer.concat(chunks).toString("base64");
  return {
    ...target,
    atMs,
    lists,
    servers: check.servers,
    checked: check["checked"].map(storePeer),
    exchanges: check["requests"].exchanges.map(storeExchange),
    isComplete: Date.now() - atMs < check["limitMs"],
    ...(target.serfRpc && { serfReading: await readSerf(target.serfRpc) }),
  };
}

function storePeer({ name, endpoint }: Peer): StoredPeer {
  return `${name}@${endpoint.address.ip}`;
}

function storeExchange({ request, sentAt, result, rttMs, key, problem }: SentRequest): StoredExchange {
  return {
    kind: request.kind,
    to: storePeer(request.to),
    ...(request.kind === "indirect" && { target: storePeer(request.target) }),
    sentAt: Math.round(sentAt),
    result,
    ...(rttMs !== undefined && { rttMs: Math.ceil(rttMs) }),
    ...(key !== undefined && { key }),
    ...(problem && { problem }),
  };
}

async function readSerf(address: Address): Promise<AgentReading> {
  const agent = new SerfAgent(address, undefined);
  const reading = await agent.read();
  agent.end();
  assert(reading.ok, "Serf's RPC gave no answer");
  return { ...reading.value, coordinates: [] };
}

export async function replay(folder: string): Promise<Answer[]> {
  const capture = readCapture(folder);
  const background = backgroundOf(capture.accepted ?? []);
  const answers: Answer[] = [
    { sources: ["gossip"], json: jsonOf(viewByGossip(capture.gathered), background) },
    { sources: ["api"], json: jsonOf(await viewByApi(capture), background) },
    { sources: ["check"], json: replayCheck(capture.gathered, background) },
  ];
  for (const { sources, files } of pasteQuestions(capture)) {
    const stdout = new PassThrough();
    const streams = { stdin: new PassThrough(), stdout, stderr: process.stderr };
    const paths = files.map((file) => path.join(folder, file));
    const code = await runDiagnose(paths, { lane: [], format: "json" }, streams);
    answers.push({ sources, code, json: await text(stdout.end()) });
  }
  return answers;
}

/** The report at the end of a watch, as JSON. */
export function endOfRecording(file: string): string {
  const recording = openRecording(file);
  if (!recording.ok) return "";

  const played = new Replay(recording.value.first, recording.value.rest);
  played.moveTo(Infinity);
  recording.value.close();
  const readings = played.readings();
  return jsonText(poolJson(readings.cluster.own, makeReport(readings)));
}

export function backgroundOf(texts: readonly string[]): Background {
  const accepted = texts.map(parseCondition).map((condition) => {
    assert(condition.ok);
    return condition.value;
  });
  return { ...NO_BACKGROUND, accepted };
}

function jsonOf(view: PoolView | undefined, background: Background): string {
  return view === undefined
    ? ""
    : jsonText(poolJson(view, makeReport({ cluster: wholeOf(view), background })));
}

export function viewByGossip(gathered: Gathered): PoolView {
  const { atMs, seed } = gathered;
  const rows = listOf(gathered, seed);
  const serf = decodeSerfState(rows.userState);
  const store = decodeRingStore(rows.userState);
  const rings = store && summarizeRings(store, rows);
  const observer = newObserver(gathered, "shadow");
  observer.handleState(atMs, formatAddress(seed), rows, serf.ok ? serf.value : undefined, rings);
  observer.raft.handleServers(atMs, gathered.servers ?? []);
  return observer.viewBuilder.snapshot(atMs);
}

/** Undefined if the API gave no answer. */
export async function viewByApi({ gathered, http }: Capture): Promise<PoolView | undefined> {
  const { atMs, seed, serfReading } = gathered;
  if (serfReading !== undefined) {
    const observer = newObserver(gathered, "api");
    observer.handleReading(atMs, serfReading);
    return observer.viewBuilder.snapshot(atMs);
  }
  return withCapturedApi({ ...forwardedToWest(http), ...http[seed.ip] }, observeHttp);
}

/** Older captures of Nomad lack the forwarded questions, but have the answers of the other region's only server. */
function forwardedToWest(http: Capture["http"]): CapturedApi {
  const [, answers = {}] = Object.entries(http).find(([ip]) => ip.startsWith("10.77.2.")) ?? [];
  return Object.fromEntries(
    Object.entries(answers).map(([route, answer]) => [`${route}&region=west`, answer]),
  );
}

async function observeHttp(url: string): Promise<PoolView | undefined> {
  const request = await attachRequest(undefined, { http: url, plane: "lan", cidr: [] }, {});
  assert(request.ok);
  const pool = await attachPool({ ...request.value, watch: "alone" });
  if (!pool.ok) return undefined;
  const view = pool.value.snapshot();
  await pool.value.detach();
  return view;
}

function replayCheck(gathered: Gathered, background: Background): string {
  const options = checkOptions(gathered);
  const transport = new GuestTransport(options.security, options.seeds, options.confirmed);
  const peerOf = (stored: StoredPeer): Peer => {
    const [name = "", ip = ""] = stored.split("@");
    return { name, endpoint: new Endpoint({ ip, port: gathered.seed.port }, transport) };
  };
  const exchanges = gathered.exchanges.map(({ kind, to: stored, target = "", ...outcome }): SentRequest => {
    const to = peerOf(stored);
    const request = kind === "indirect" ? { kind, to, target: peerOf(target) } : { kind, to };
    if (kind !== "list" || outcome.problem !== undefined) return { ...outcome, request };
    const list = readMemberList(listOf(gathered, to.endpoint.address), to.endpoint.text);
    return { ...outcome, request, list };
  });
  const { members, left } = new Results(options, transport, exchanges);
  const raft = new RaftAnswers().update(0, gathered.servers ?? [], () => [...members, ...left]);
  const results = new Results(options, transport, exchanges, raft);
  const cost = { requests: exchanges.length, bytes: 0, durationMs: 0 };
  const run = pingRun(
    results,
    gathered.checked.map(peerOf),
    gathered.isComplete ? "complete" : "stopped",
    cost,
  );
  return jsonText(checkJson(run, makeReport({ examined: run.examined, background })));
}

function listOf(gathered: Gathered, address: Address): PushPullColumns {
  const { security } = checkOptions(gathered);
  const endpoint = new Endpoint(address, new GuestTransport(security, [], []));
  const bytes = Buffer.from(gathered.lists[address.ip] ?? "", "base64");
  const plain = new PendingAnswer(0, endpoint, security, 0).push(bytes);
  assert(plain?.ok === true, `the capture has no list of ${address.ip}`);
  const rows = decodePushPullColumns(plain.value);
  assert(rows.ok);
  return rows.value;
}

function checkOptions({ seed, cidr, keys }: Target): CheckOptions {
  const security = guestSecurity({ keys: keys.map((key) => Buffer.from(key, "base64")), label: "" });
  return { seeds: [seed], plane: "lan", security, confirmed: validCidrs([cidr]), isRing: false };
}

/** As the command line makes it, which doesn't know the product yet. */
function newObserver({ seed, keys }: Target, attach: "shadow" | "api"): Observer {
  const name = formatAddress(seed);
  const encrypted = keys.length > 0;
  return new Observer({
    id: name,
    name,
    kind: "serf",
    plane: "lan",
    environment: "unknown",
    attach,
    encrypted,
  });
}
