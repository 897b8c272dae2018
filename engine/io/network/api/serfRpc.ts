/**
 * A client for a Serf agent's RPC port, which speaks MessagePack over TCP. `SerfAgent` opens an `RpcConnection`, calls
 * `greet`, and then sends requests such as `call({ command: "members" })`.
 *
 * This file has the socket, the limits, and the matching of replies to requests by their sequence numbers.
 * `protocol/serf/rpcReplies.ts` decodes what arrives.
 */
import { createConnection } from "node:net";
import type { Duplex } from "node:stream";
import { formatAddress, type Address } from "../../../base/address.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import type { Secret } from "../../../base/secret.ts";
import { t } from "../../../base/message.ts";
import {
  apiFailure,
  notSerfRpc,
  rpcRefusal,
  type HostFailure,
} from "../../../observe/client/connection/apiProblems.ts";
import { encodeRpcRequest, type RpcRequest } from "../../../protocol/serf/rpcMessages.ts";
import { RpcReplies, type RpcReply } from "../../../protocol/serf/rpcReplies.ts";
import type { PoolProblem } from "../../../view/pool/poolView.ts";
import { silenceThrough, TunnelError, type Tunnel } from "../transport/tunnel.ts";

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
  private readonly stream: Promise<Duplex | undefined>;
  private readonly ended = new AbortController();
  private readonly replies = new RpcReplies();
  private readonly waiting = new Map<number, Waiting>();
  private seq = 0;
  private answerBytes = 0;
  private failure: PoolProblem | undefined = undefined;

  constructor(
    address: Address,
    private readonly traffic: { requests: number; bytesOut: number; bytesIn: number },
    private readonly timeoutMs = TIMEOUT_MS,
    private readonly tunnel?: Tunnel,
  ) {
    this.address = formatAddress(address);
    this.stream = this.open(address).catch((error: unknown) => {
      this.breakWith(error as Error);
      return undefined;
    });
  }

  private async open({ ip, port }: Address): Promise<Duplex> {
    const { signal } = this.ended;
    const stream =
      this.tunnel === undefined
        ? createConnection({ host: ip, port, signal, noDelay: true })
        : await this.tunnel.connect({ ip, port }, signal);
    return stream
      .on("data", (chunk: Buffer) => this.handle(chunk))
      .on("error", (error) => this.breakWith(error))
      .on("close", () => this.break(apiFailure(this.address, "closed", "")));
  }

  private breakWith(error: NodeJS.ErrnoException): void {
    const failure = FAILURE_OF[error.code ?? ""] ?? "closed";
    this.break(
      error instanceof TunnelError ? error.problem : apiFailure(this.address, failure, error.message),
    );
  }

  private timeOut(): void {
    const { address, tunnel } = this;
    this.break(tunnel === undefined ? apiFailure(address, "timeout", "") : silenceThrough(tunnel, address));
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
      const timer = setTimeout(() => this.timeOut(), this.timeoutMs);
      this.waiting.set(seq, { command: request.command, resolve, timer });
      void this.stream.then((stream) => stream?.write(bytes));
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
    if (!replies.ok && replies.error.kind === "tooLarge")
      return this.break(apiFailure(this.address, "tooLarge", replies.error.message));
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

  /** Closes the connection and fails all waiting calls. Only the first failure is kept. */
  private break(failure: PoolProblem): void {
    this.failure ??= failure;
    this.ended.abort();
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
