/** One round of requests to a Serf agent's RPC port: its members, its own name, and a few coordinates. */
import { createConnection, type Socket } from "node:net";
import { formatAddress, type Address } from "../../base/address.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import type { Secret } from "../../base/secret.ts";
import { msg, t } from "../../base/message.ts";
import { readClock } from "../../protocol/products/agentJson.ts";
import type { AgentReading } from "../../observe/client/answer.ts";
import { apiFailure, notSerfRpc, rpcRefusal, type HostFailure } from "../../observe/client/apiProblems.ts";
import type { VivaldiCoordinate } from "../../protocol/serf/coordinate.ts";
import type { ListedMember } from "../../protocol/serf/tags.ts";
import { encodeRpcRequest, type RpcRequest } from "../../protocol/serf/rpcMessages.ts";
import { RpcReplies, type RpcReply } from "../../protocol/serf/rpcReplies.ts";
import type { PoolProblem } from "../../view/view.ts";
import type { ApiAgent } from "./apiPool.ts";

/** Coordinates can only be read one by one, so each round reads this many, in rotation. */
const COORDINATES_PER_ROUND = 16;

export class SerfAgent implements ApiAgent {
  readonly reporter: string;
  readonly traffic = { requests: 0, bytesOut: 0, bytesIn: 0 };
  private connection: RpcConnection | undefined;
  private nextCoordinate = 0;

  constructor(
    private readonly address: Address,
    private readonly authKey: Secret | undefined,
  ) {
    this.reporter = formatAddress(address);
  }

  async read(): Promise<Result<AgentReading, PoolProblem>> {
    const connection = await this.connected();
    if (!connection.ok) return connection;
    const listed = await connection.value.call({ command: "members" });
    if (!listed.ok) return listed;
    const statsReply = await connection.value.call({ command: "stats" });
    if (!statsReply.ok) return statsReply;
    if (listed.value.kind !== "members" || statsReply.value.kind !== "stats")
      return fail(notSerfRpc(this.reporter, msg`its answers do not fit the questions`));
    const { members } = listed.value;
    const { stats } = statsReply.value;
    const encrypted = stats.get("serf.encrypted");
    return ok({
      reporter: this.reporter,
      self: stats.get("agent.name"),
      members,
      partial: undefined,
      clock: readClock(stats.get("serf.member_time")),
      isEncrypted: encrypted === undefined ? undefined : encrypted === "true",
      problems: [],
      raft: undefined,
      coordinates: await this.coordinates(connection.value, members),
    });
  }

  end(): void {
    this.connection?.end();
  }

  private async connected(): Promise<Result<RpcConnection, PoolProblem>> {
    if (this.connection !== undefined && !this.connection.isBroken) return ok(this.connection);
    const connection = new RpcConnection(this.address, this.traffic);
    this.connection = connection;
    const greeted = await greet(connection, this.authKey);
    return greeted.ok ? ok(connection) : greeted;
  }

  private async coordinates(
    connection: RpcConnection,
    members: readonly ListedMember[],
  ): Promise<readonly (readonly [string, VivaldiCoordinate])[]> {
    const known: [string, VivaldiCoordinate][] = [];
    const rounds = Math.min(COORDINATES_PER_ROUND, members.length);
    for (let i = 0; i < rounds; i += 1) {
      const node = members[(this.nextCoordinate + i) % members.length]?.name ?? "";
      const reply = await connection.call({ command: "get-coordinate", node });
      if (!reply.ok || reply.value.kind !== "coordinate") break;
      if (reply.value.coordinate !== undefined) known.push([node, reply.value.coordinate]);
    }
    this.nextCoordinate += rounds;
    return known;
  }
}

/** Each answer must be complete within this time, ms. */
const TIMEOUT_MS = 10_000;
/** Most bytes that may arrive before an answer is complete. */
const ANSWER_BYTES_MAX = 64 * 1_048_576;

const FAILURE_OF: Readonly<Record<string, HostFailure>> = {
  ECONNREFUSED: "refused",
  EHOSTUNREACH: "unreachable",
  ENETUNREACH: "unreachable",
  EADDRNOTAVAIL: "unreachable",
  ETIMEDOUT: "timeout",
};

interface Waiting {
  readonly command: RpcRequest["command"];
  readonly resolve: (reply: Result<RpcReply, PoolProblem>) => void;
  readonly timer: NodeJS.Timeout;
}

/**
 * One connection to a Serf agent's RPC port. All its commands only read. After the first failure, every call
 * fails in the same way.
 */
export class RpcConnection {
  readonly address: string;
  private readonly socket: Socket;
  private readonly replies = new RpcReplies();
  private readonly waiting = new Map<number, Waiting>();
  private seq = 0;
  private answerBytes = 0;
  private failure: PoolProblem | undefined = undefined;

  constructor(
    address: Address,
    private readonly traffic: { requests: number; bytesOut: number; bytesIn: number },
    private readonly timeoutMs = TIMEOUT_MS,
  ) {
    this.address = formatAddress(address);
    this.socket = createConnection({ host: address.ip, port: address.port });
    this.socket.setNoDelay(true);
    this.socket.on("data", (chunk) => this.handle(chunk));
    this.socket.on("error", ({ code = "", message }: NodeJS.ErrnoException) => {
      this.break(apiFailure(this.address, FAILURE_OF[code] ?? "closed", message));
    });
    this.socket.on("close", () => this.break(apiFailure(this.address, "closed", "")));
  }

  get isBroken(): boolean {
    return this.failure !== undefined;
  }

  /** The agent's answer, or a problem that explains its refusal. */
  call(request: RpcRequest): Promise<Result<RpcReply, PoolProblem>> {
    if (this.failure !== undefined) return Promise.resolve(fail(this.failure));
    this.seq += 1;
    const { seq } = this;
    const bytes = encodeRpcRequest(request, seq);
    this.traffic.requests += 1;
    this.traffic.bytesOut += bytes.length;
    this.replies.expect(seq, request.command);
    return new Promise((resolve) => {
      const timer = setTimeout(() => this.break(apiFailure(this.address, "timeout", "")), this.timeoutMs);
      this.waiting.set(seq, { command: request.command, resolve, timer });
      this.socket.write(bytes);
    });
  }

  end(): void {
    this.break(apiFailure(this.address, "closed", ""));
  }

  private handle(chunk: Uint8Array): void {
    this.traffic.bytesIn += chunk.length;
    this.answerBytes += chunk.length;
    if (this.answerBytes > ANSWER_BYTES_MAX) {
      return this.break(apiFailure(this.address, "tooLarge", t`it is longer than ${ANSWER_BYTES_MAX} bytes`));
    }
    const replies = this.replies.push(chunk);
    if (!replies.ok) return this.break(notSerfRpc(this.address, replies.error.message));
    for (const reply of replies.value) this.answer(reply);
  }

  private answer(reply: RpcReply): void {
    this.answerBytes = 0;
    const waiting = this.waiting.get(reply.seq);
    if (waiting === undefined) return;
    this.waiting.delete(reply.seq);
    clearTimeout(waiting.timer);
    const refusal =
      reply.kind === "refused" ? rpcRefusal(this.address, waiting.command, reply.error) : undefined;
    waiting.resolve(refusal === undefined ? ok(reply) : fail(refusal));
  }

  private break(failure: PoolProblem): void {
    this.failure ??= failure;
    this.socket.destroy();
    for (const { resolve, timer } of this.waiting.values()) {
      clearTimeout(timer);
      resolve(fail(this.failure));
    }
    this.waiting.clear();
  }
}

/**
 * Does the handshake on a new connection and authenticates if there is a key. If refused, it closes the
 * connection.
 */
export async function greet(
  connection: RpcConnection,
  authKey: Secret | undefined,
): Promise<Result<RpcReply, PoolProblem>> {
  const shaken = await connection.call({ command: "handshake" });
  const greeted =
    shaken.ok && authKey !== undefined
      ? await connection.call({ command: "auth", key: authKey.reveal() })
      : shaken;
  if (!greeted.ok) connection.end();
  return greeted;
}
