/** A guest's push/pulls, over TCP: it sends an empty state to one member after another, and gets that member's list. */
import type { Outbox, StreamEnd, StreamId } from "../../../base/machine.ts";
import { t } from "../../../base/message.ts";
import { earliest, NEVER, type Instant } from "../../../base/time.ts";
import { decodeSerfState, type SerfState } from "../../../protocol/serf/pushPullMessage.ts";
import { MESSAGE_TYPE } from "../../../protocol/wire/messages.ts";
import type { Framing } from "../../../protocol/wire/packet.ts";
import { decodePushPullColumns, type PushPullColumns } from "../../../protocol/wire/pushPullColumns.ts";
import { decodeRingStore } from "../../../protocol/wire/ringStore.ts";
import type { PoolProblem } from "../../../view/pool/poolView.ts";
import type { GuestContext, Missed } from "./guestContext.ts";
import type { GuestPings } from "./guestPings.ts";
import type { Endpoint } from "./guestTransport.ts";
import {
  isAboutKey,
  isTransient,
  labelAppeared,
  OUTDATED_KEY,
  quarantined,
  waitsForUser,
  wireProblem,
  type PoolProblemsChanged,
} from "../connection/problems.ts";
import { noState, PendingAnswer } from "./pendingAnswer.ts";
import type { Read } from "./readSchedule.ts";
import { summarizeRings, type RingSummary } from "../rings/ringSummary.ts";

export type PushPullEvent =
  | {
      readonly kind: "stateRead";
      readonly from: string;
      readonly rows: PushPullColumns;
      readonly serf: SerfState | undefined;
      readonly rings?: RingSummary;
    }
  | { readonly kind: "unanswered"; readonly address: string; readonly problem: PoolProblem }
  | Missed
  | PoolProblemsChanged;

type OpenRead = PendingAnswer & Read;
type Out = Outbox<PushPullEvent>;

/** After this many answers that don't belong to the pool, an address is no longer asked. */
const MISFITS_MAX = 2;
/** How many addresses are remembered for an odd answer. In a cloud, they keep passing to other pools. */
const ADDRESSES_KEPT = 1_000;
/** By this time, ms, TCP has tried twice to connect. */
const OPEN_MS_MAX = 2_500;

export class GuestPushPulls {
  /** There is usually one, but a silent member doesn't hold up requests to the others. */
  private readonly open = new Map<StreamId, OpenRead>();
  /** Members whose error made the guest switch keys, until they answer. */
  private readonly keyFollowed = new Set<string>();
  /** Whether the pool could be given a label later. Serf and Consul have no labels. */
  private mayGetLabel = false;
  private readonly misfits = new Map<string, number>();

  constructor(
    private readonly context: GuestContext,
    private readonly pings: Pick<GuestPings, "tcpAnswered">,
  ) {}

  get deadline(): Instant {
    let at = this.context.reads.deadline;
    for (const { dueAt, openDueAt } of this.open.values()) at = earliest(at, earliest(dueAt, openDueAt));
    return at;
  }

  startNext(now: Instant, out: Out): void {
    const { options, reach, reads, transport } = this.context;
    const read = reads.next(
      now,
      (endpoint, isExtra) => !this.isBeingRead(endpoint) && reach.mayRead(endpoint.text, isExtra),
    );
    if (read === undefined) return;

    const stream = transport.dial(read.endpoint, out);
    const answer = new PendingAnswer(stream, read.endpoint, options.security, now + options.streamTimeoutMs);
    answer.openDueAt = now + OPEN_MS_MAX;
    this.open.set(stream, Object.assign(answer, read));
  }

  expire(now: Instant, out: Out): void {
    for (const read of this.open.values()) {
      // A slow connection is reported early, but may still bring its answer.
      if (now >= read.openDueAt) {
        read.openDueAt = NEVER;
        this.notConnected(now, read, "silent", out);
      }

      if (now >= read.dueAt) {
        out.close(read.stream);
        this.streamClosed(now, read.stream, "timeout", out);
      }
    }
  }

  closeAll(out: Out): void {
    for (const stream of this.open.keys()) out.close(stream);
  }

  streamOpened(stream: StreamId, out: Out): void {
    const read = this.open.get(stream);
    if (read === undefined) return;

    read.isOpen = true;
    read.openDueAt = NEVER;
    this.context.transport.ask(stream, out);
  }

  streamData(now: Instant, stream: StreamId, bytes: Uint8Array, out: Out): void {
    const read = this.open.get(stream);
    const plain = read?.push(bytes);
    if (read === undefined || plain === undefined) return;

    const { hasKey, poolProblems } = this.context;
    const { endpoint, framing, head } = read;
    out.close(stream);
    this.end(now, read);

    // An agent that can't decrypt a request encrypts its error with its own key. If we have that key, we
    // retry with it, but only once: otherwise members with different keys would make us switch forever.
    const isError = plain.ok && plain.value[0] === MESSAGE_TYPE.err;
    const isRepeatedError = isError && this.keyFollowed.has(endpoint.text);
    const hasSwitchedKey = !isRepeatedError && this.followKey(framing);
    if (isError && hasSwitchedKey) {
      if (this.keyFollowed.size >= ADDRESSES_KEPT) this.keyFollowed.clear();
      this.keyFollowed.add(endpoint.text);
      return;
    }

    if (!plain.ok)
      return this.unanswered(now, read, wireProblem(endpoint.text, plain.error, head, hasKey), out);
    if (!isError) poolProblems.answered(endpoint.text, framing, out);
    this.handleMessage(now, read, plain.value, out);
  }

  streamClosed(now: Instant, stream: StreamId, reason: StreamEnd, out: Out): void {
    const read = this.open.get(stream);
    if (read === undefined) return;

    this.end(now, read);
    if (!read.isOpen) this.notConnected(now, read, reason === "refused" ? "refused" : "silent", out);

    // A member with another label closes without a byte. Once proves nothing: a stopping member does that too.
    // It is still asked afterwards, because a proxy may close connections for a long time.
    const { hasAnswered = false, failures = 0 } = this.context.reads.at(read.endpoint.text) ?? {};
    if (this.mayGetLabel && read.isTurnedAway(reason) && failures > 0)
      return this.unanswered(now, read, labelAppeared(read.endpoint.text), out, false);

    this.unanswered(now, read, read.problemAtEnd(reason, this.context.hasKey, hasAnswered), out);
  }

  private isBeingRead({ text }: Endpoint): boolean {
    return this.open.values().some(({ endpoint }) => endpoint.text === text);
  }

  private end(now: Instant, read: OpenRead): void {
    this.open.delete(read.stream);
    this.context.reads.ended(now, read, read.receivedBytes);
  }

  /** Follows a key rotation: switches to the key of the answer, if we have it. Returns whether it switched. */
  private followKey(framing: readonly Framing[]): boolean {
    const { keyring } = this.context.options.security;
    const encryption = framing.find((wrapper) => wrapper.layer === "encryption");
    const key = keyring?.all[encryption?.keyIndex ?? 0];
    return key !== undefined && key !== keyring?.primary && keyring?.use(key).ok === true;
  }

  private handleMessage(now: Instant, read: OpenRead, plain: Uint8Array, out: Out): void {
    const { hasKey, poolProblems, reach, reads, rounds } = this.context;
    const { endpoint } = read;
    const rows = plain[0] === MESSAGE_TYPE.pushPull ? decodePushPullColumns(plain) : undefined;
    if (rows?.ok !== true) return this.unanswered(now, read, noState(endpoint.text, plain, hasKey), out);

    // The address may belong to another pool by now. Its list would look like a merge.
    const stranger = this.context.options.strangerAt?.(endpoint.address, rows.value);
    if (stranger !== undefined) return this.unanswered(now, read, stranger, out);
    if (!rounds.fits(rows.value)) return this.misfit(now, read, out);

    const wasFailing = reads.isFailing;
    this.misfits.delete(endpoint.text);
    this.keyFollowed.delete(endpoint.text);
    reads.answered(endpoint, read.receivedBytes);
    if (reach.answered(endpoint.text, rows.value)) poolProblems.notify(out);

    this.handleList(now, endpoint.text, rows.value, out);
    this.pings.tcpAnswered(endpoint, wasFailing, out);
  }

  private handleList(now: Instant, from: string, rows: PushPullColumns, out: Out): void {
    const decoded = decodeSerfState(rows.userState);
    const serf = decoded.ok ? decoded.value : undefined;
    this.context.rounds.learn(now, rows, serf?.left, from);
    this.context.links?.servers.learn(now, from, rows);

    const store = decodeRingStore(rows.userState);
    this.mayGetLabel ||= this.context.transport.isRing || store !== undefined;

    const rings = store === undefined ? {} : { rings: summarizeRings(store, rows) };
    out.event({ kind: "stateRead", from, rows, serf, ...rings });
  }

  private misfit(now: Instant, read: Read, out: Out): void {
    const { text } = read.endpoint;
    const count = (this.misfits.get(text) ?? 0) + 1;
    if (this.misfits.size >= ADDRESSES_KEPT) this.misfits.clear();
    this.misfits.set(text, count);

    // An agent that has just started under a new name lists only itself, until it has joined.
    if (count < MISFITS_MAX) return this.context.reads.failed(now, read, false);

    this.unanswered(now, read, quarantined(text, t`it lists none of the members of this pool`), out);
  }

  private notConnected(now: Instant, read: OpenRead, outcome: "silent" | "refused", out: Out): void {
    // Extra reads come in bursts, which would count one fault many times.
    if (read.isExtra) return;

    const { options, poolProblems, reach, rounds } = this.context;
    if (reach.unanswered(read.endpoint.text, rounds.targetCount)) poolProblems.notify(out);

    // Report this for failed members too, because it shows whether their host can be reached.
    const target = rounds.targetAt(read.endpoint);
    const name = target?.name ?? rounds.failedAt(read.endpoint);
    if (name === undefined || !reach.mayBlameMembers) return;

    if (target !== undefined) rounds.followUps.add(target, "missed");
    const waitedMs = now - read.dueAt + options.streamTimeoutMs;
    out.event({ kind: "missed", name, over: "tcp", outcome, waitedMs });
  }

  private unanswered(
    now: Instant,
    read: Read,
    problem: PoolProblem,
    out: Out,
    isGivenUp = waitsForUser(problem),
  ): void {
    const { options, reach, reads, rounds } = this.context;
    reads.failed(now, read, isGivenUp);
    if (options.asksServers === true && isTransient(problem)) rounds.findStandIns(read.endpoint);

    // Behind a tunnel, a member's own address is expected to fail.
    if (reach.isOnTrial(read.endpoint.text)) return;

    // A lasting fault shows again at the member's turn, but a member that is given up has no more turns.
    if (read.isExtra && !isGivenUp) return;

    if (isAboutKey(problem)) reads.keyRefused(now, read.endpoint);
    const isOurKey = reads.isKeyOutdated && problem.kind === "wrongKey";
    out.event({
      kind: "unanswered",
      address: read.endpoint.text,
      problem: isOurKey ? OUTDATED_KEY : problem,
    });
  }
}
