/** Receives a member's answer over TCP, and says what is wrong if it can't be read. */
import type { StreamEnd, StreamId } from "../../../base/machine.ts";
import { msg } from "../../../base/message.ts";
import type { Result } from "../../../base/result.ts";
import { NEVER, type Instant } from "../../../base/time.ts";
import type { WireError } from "../../../protocol/wire/error.ts";
import type { Framing, PacketSecurity } from "../../../protocol/wire/packet.ts";
import { StreamOpener } from "../../../protocol/wire/stream.ts";
import { decodeStreamMessage } from "../../../protocol/wire/streamMessage.ts";
import type { PoolProblem } from "../../../view/pool/poolView.ts";
import { notGossip, peerProblem, streamProblem, wireProblem } from "../connection/problems.ts";
import type { Endpoint } from "./guestTransport.ts";

const HEAD_BYTES = 16;

/** One push/pull in progress: the bytes so far, and the time by which it must be complete. */
export class PendingAnswer {
  /** The first bytes of the answer, used to recognize other services. */
  head: Uint8Array = new Uint8Array(0);
  /** When the connection counts as overdue; `NEVER` once it is open, or was reported as overdue. */
  openDueAt: Instant = NEVER;
  isOpen = false;
  receivedBytes = 0;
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

  /** Whether the member accepted the connection and closed it without sending anything. */
  isTurnedAway(reason: StreamEnd): boolean {
    return this.receivedBytes === 0 && (reason === "ended" || reason === "reset");
  }

  /** Why the stream ended before the message was complete. */
  problemAtEnd(reason: StreamEnd, hasKey: boolean, hasAnswered: boolean): PoolProblem {
    const { text } = this.endpoint;
    if (reason !== "ended" || this.receivedBytes === 0)
      return streamProblem(text, reason, this.receivedBytes, {
        hasAnswered,
        isOpen: this.isOpen,
        isRing: this.endpoint.owner.isRing,
      });
    const ended = this.opener.end();
    return ended.ok
      ? streamProblem(text, reason, this.receivedBytes)
      : wireProblem(text, ended.error, this.head, hasKey);
  }
}

/** A member answered with something other than its state. */
export function noState(address: string, plain: Uint8Array, hasKey: boolean): PoolProblem {
  const message = decodeStreamMessage(plain);
  if (!message.ok) return wireProblem(address, message.error, plain, hasKey);
  if (message.value.kind === "err") return peerProblem(address, message.value.error);
  return notGossip(address, msg`a ${message.value.kind} instead of a state`, hasKey);
}
