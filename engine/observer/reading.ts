/** One push/pull in progress: the bytes so far, and the time by which it must be complete. */
import type { StreamEnd, StreamId } from "../base/machine.ts";
import type { Result } from "../base/result.ts";
import type { Instant } from "../base/time.ts";
import type { PoolProblem } from "../view/view.ts";
import type { WireError } from "../wire/error.ts";
import type { Framing } from "../wire/framing.ts";
import type { PacketSecurity } from "../wire/packet.ts";
import { StreamOpener } from "../wire/stream.ts";
import type { Endpoint } from "./door.ts";
import { streamProblem, wireProblem } from "./problems.ts";

const HEAD_BYTES = 16;

export class Reading {
  /** First bytes of the answer, by which other services are recognised. */
  head: Uint8Array = new Uint8Array(0);
  private receivedBytes = 0;
  private readonly opener: StreamOpener;

  constructor(
    readonly stream: StreamId,
    readonly endpoint: Endpoint,
    security: PacketSecurity,
    readonly dueAt: Instant,
  ) {
    this.opener = new StreamOpener({ ...security, dialed: true });
  }

  /** The plain message once it is complete, or why it cannot be read. */
  push(bytes: Uint8Array): Result<Uint8Array, WireError> | undefined {
    if (this.receivedBytes < HEAD_BYTES) {
      this.head = Uint8Array.from([...this.head, ...bytes.subarray(0, HEAD_BYTES - this.head.length)]);
    }
    this.receivedBytes += bytes.length;
    return this.opener.push(bytes);
  }

  /** The layers around the message, such as encryption. */
  get framing(): readonly Framing[] {
    return this.opener.framing;
  }

  /** Whether the member took the connection and closed it without a byte. */
  isTurnedAway(reason: StreamEnd): boolean {
    return this.receivedBytes === 0 && (reason === "ended" || reason === "reset");
  }

  /** Why the stream ended before the message was complete. */
  problemAtEnd(reason: StreamEnd, hasKey: boolean, hasAnswered: boolean): PoolProblem {
    const { text } = this.endpoint;
    if (reason !== "ended" || this.receivedBytes === 0)
      return streamProblem(text, reason, this.receivedBytes, hasAnswered);
    const ended = this.opener.end();
    return ended.ok
      ? streamProblem(text, reason, this.receivedBytes)
      : wireProblem(text, ended.error, this.head, hasKey);
  }
}
