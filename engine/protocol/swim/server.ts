/**
 * Answers the streams that others open: pings, messages of the layer above, push/pulls.
 * Source: memberlist net.go, handleConn.
 */
import type { Outbox, StreamEnd } from "../../base/machine.ts";
import { EMPTY_BYTES } from "../../base/bytes.ts";
import type { Instant } from "../../base/time.ts";
import type { WireError } from "../wire/error.ts";
import type { PushPull, StreamMessage } from "../wire/messages.ts";
import type { SwimDelegate } from "./delegate.ts";
import type { SwimEvent } from "./events.ts";
import { outcomeOf, type StateExchange } from "./pushPull.ts";
import type { Conversation, OpenStream } from "./streams.ts";

type Out = Outbox<SwimEvent>;
type Write = (stream: OpenStream, message: StreamMessage, out: Out) => void;

/**
 * A restarted agent takes the first answer to a join for its whole pool, and an observer's has only one row. After an
 * error, it tries the next member. Source: serf serf.go, handleRejoin.
 */
const NO_JOINS = "this member only observes the pool; join another one";

export class Server implements Conversation {
  constructor(
    private readonly name: string,
    private readonly onlyObserves: boolean,
    private readonly exchange: StateExchange,
    private readonly delegate: SwimDelegate,
    private readonly write: Write,
  ) {}

  handle(now: Instant, stream: OpenStream, message: StreamMessage, out: Out): void {
    switch (message.kind) {
      case "ping":
        // The ping is for another member, perhaps one that had this address before. Not answering shows that
        // it is gone.
        if (message.node !== "" && message.node !== this.name) return;
        return this.write(stream, { kind: "ackResp", seqNo: message.seqNo, payload: EMPTY_BYTES }, out);
      case "pushPull":
        return this.pushPull(now, stream, message, out);
      case "user":
        if (message.payload.length > 0) this.delegate.notifyMsg(message.payload, stream.peer);
        return;
      case "ackResp":
      case "err":
        return;
    }
  }

  failed(_now: Instant, stream: OpenStream, problem: WireError | StreamEnd, out: Out): void {
    // The stream has ended or timed out, so nobody is there to read an error.
    if (typeof problem === "string") return;

    out.event({ kind: "packetDropped", from: stream.peer, reason: problem });
    const error = errorReplyText(problem);
    if (error !== undefined) this.write(stream, { kind: "err", error }, out);
  }

  /**
   * Answers before it checks the other side's table, unless `verifiesBeforeReply` is set. So our answer does
   * not mean that we merged anything.
   */
  private pushPull(now: Instant, stream: OpenStream, state: PushPull, out: Out): void {
    if (state.join && this.onlyObserves) return this.write(stream, { kind: "err", error: NO_JOINS }, out);

    const refusal = this.exchange.refusalToReply(state);
    if (refusal === undefined) this.write(stream, this.exchange.localState(state.join), out);
    const whyNotMerged = refusal ?? this.exchange.merge(now, state, out);
    out.event(outcomeOf(stream.peer, state.join, whyNotMerged, false));
  }
}

/**
 * Upstream's error texts for a wrapper that cannot be opened; other problems get no reply. Source: net.go,
 * readStream.
 */
function errorReplyText({ kind, layer, message }: WireError): string | undefined {
  if (layer !== "encryption" && layer !== "compress") return undefined;
  switch (kind) {
    case "notEncrypted":
      return "encryption is configured but remote state is not encrypted";
    case "encrypted":
      return "remote state is encrypted and encryption is not configured";
    case "noKeyFits":
      return "no installed keys could decrypt the message";
    case "truncated":
    case "malformed":
    case "tooLarge":
    case "unsupported":
    case "labelMismatch":
    case "checksum":
      return message;
  }
}
