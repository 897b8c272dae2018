/**
 * Push/pulls: those that we begin, at intervals with one random member and to join, and our half of any of
 * them. Source: memberlist state.go pushPullTrigger, pushPull, pushPullNode; memberlist.go Join; net.go
 * sendLocalState, mergeRemoteState.
 */
import type { Outbox, StreamEnd } from "../../base/machine.ts";
import { NEVER, type Instant } from "../../base/time.ts";
import type { PushPull, PushPullNode, Versions } from "../wire/messages.ts";
import { pushPullScaleMs, type SwimConfig } from "./config.ts";
import type { SwimDelegate, Uplink } from "./delegate.ts";
import type { SwimEvent, ExchangeFailure } from "./events.ts";
import type { MemberTable } from "./members.ts";
import type { Membership } from "./membership.ts";
import { formatAddress, type Address } from "../../base/address.ts";
import { EMPTY_BYTES } from "../../base/bytes.ts";
import type { Random } from "../../base/random.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import type { Conversation, Streams } from "./streams.ts";
import type { Sleeper } from "./timers.ts";

type Out = Outbox<SwimEvent>;
type Done = (now: Instant, reason: string | undefined, out: Out) => void;
type Answered = (now: Instant, answer: Result<PushPull, string>, out: Out, isTimeout?: boolean) => void;

const NOTHING = { kind: "pushPull", join: false, nodes: [], userState: EMPTY_BYTES } as const;

/** After this many probe intervals, an observer repeats a push/pull that has failed. */
const RETRY_PROBES = 5;

export class PushPulls implements Sleeper {
  private next: Instant = NEVER;
  /** True until the first interval begins, which happens at `next`. */
  private isInInitialDelay = true;

  constructor(
    private readonly name: string,
    private readonly config: SwimConfig,
    private readonly table: MemberTable,
    private readonly exchange: StateExchange,
    private readonly streams: Streams,
    private readonly random: Random,
    private readonly uplink: Uplink,
  ) {}

  /** While sending is blocked, a push/pull that is due waits. */
  get deadline(): Instant {
    return !this.isInInitialDelay && this.uplink.isBlocked ? NEVER : this.next;
  }

  /**
   * Waits a random part of the interval before the first interval begins, so that the members of a pool do
   * not all exchange at the same time. The length of that interval depends on the members known when it
   * begins; by then a node that started alone has joined.
   */
  start(now: Instant): void {
    const { pushPullIntervalMs } = this.config;
    if (pushPullIntervalMs > 0) this.next = now + this.random.float() * pushPullIntervalMs;
  }

  due(now: Instant, out: Out): void {
    if (this.isInInitialDelay) {
      this.isInInitialDelay = false;
      return this.scheduleNext(now);
    }

    // The next interval begins when this exchange has ended, so slow ones don't pile up.
    this.next = NEVER;
    const { table } = this;
    const [id] = table.pick(
      1,
      this.random,
      (member) => table.isAlive(member) && table.name(member) !== this.name,
    );
    if (id === undefined) return this.scheduleNext(now);
    const { address } = table.identity(id);
    this.exchangeWith(now, address, false, out, (later, failure) => {
      // The pool may have given up on an observer that was away, and only a push/pull brings it back.
      if (failure !== undefined && this.config.onlyObserves)
        this.next = later + RETRY_PROBES * this.config.probeIntervalMs;
      else this.scheduleNext(later);
    });
  }

  /** Exchanges states with each address in turn and reports how many succeeded. */
  join(now: Instant, joinId: number, addresses: readonly Address[], looksFirst: boolean, out: Out): void {
    const left = [...addresses];
    const failures: ExchangeFailure[] = [];
    let reached = 0;
    const next = (at: Instant, to: Out): void => {
      const peer = left.shift();
      if (peer === undefined) return to.event({ kind: "joinFinished", join: joinId, reached, failures });
      const done: Done = (later, reason, into) => {
        if (reason === undefined) reached += 1;
        else failures.push({ peer, reason });
        next(later, into);
      };

      // In a plain join, the other side has our table before we can refuse theirs.
      if (looksFirst) this.look(at, peer, to, done);
      else this.exchangeWith(at, peer, true, to, done);
    };
    next(now, out);
  }

  /** Reads the other side's table without sending ours, and joins only if the table is acceptable. */
  private look(now: Instant, peer: Address, out: Out, done: Done): void {
    this.ask(now, peer, undefined, out, (at, answer, to) => {
      const refusal = answer.ok ? this.exchange.refusalOf(true, answer.value.nodes) : answer.error;
      if (refusal === undefined) this.exchangeWith(at, peer, true, to, done);
      else done(at, refusal, to);
    });
  }

  private exchangeWith(now: Instant, peer: Address, join: boolean, out: Out, done: Done): void {
    this.ask(now, peer, { join }, out, (at, answer, to, isTimeout) => {
      // The other side repeats our join flag, but we rely on our own.
      const reason = answer.ok ? this.exchange.merge(at, { ...answer.value, join }, to) : answer.error;
      to.event(outcomeOf(peer, join, reason, true, isTimeout));
      done(at, reason, to);
    });
  }

  /** Sends our state, or an empty one without `ours`, then waits for the other side's. */
  private ask(
    now: Instant,
    peer: Address,
    ours: { join: boolean } | undefined,
    out: Out,
    answered: Answered,
  ): void {
    const conversation: Conversation = {
      opened: (_now, stream, to) =>
        this.streams.write(stream, ours === undefined ? NOTHING : this.exchange.localState(ours.join), to),
      handle(at, _stream, message, to) {
        if (message.kind === "pushPull") return answered(at, ok(message), to);
        const isError = message.kind === "err";
        answered(
          at,
          fail(isError ? `remote error: ${message.error}` : `a ${message.kind} instead of a state`),
          to,
        );
      },
      failed(at, _stream, problem, to) {
        const why = typeof problem === "string" ? END_REASONS[problem] : problem.message;
        answered(at, fail(`${formatAddress(peer)}: ${why}`), to, problem === "timeout");
      },
    };

    this.streams.dial(now, peer, this.config.tcpTimeoutMs, conversation, out);
  }

  private scheduleNext(from: Instant): void {
    this.next = from + pushPullScaleMs(this.config.pushPullIntervalMs, this.table.size);
  }
}

/** The event at the end of a push/pull; `reason` is why it was not merged. */
export function outcomeOf(
  peer: Address,
  join: boolean,
  reason: string | undefined,
  isOurs: boolean,
  isTimeout = false,
): SwimEvent {
  if (reason === undefined) return { kind: "pushPullMerged", peer, join, isOurs };
  return { kind: "pushPullFailed", failure: { peer, reason }, isOurs, isTimeout };
}

const END_REASONS: Readonly<Record<StreamEnd, string>> = {
  ended: "closed the connection without an answer",
  refused: "the connection was refused",
  reset: "the connection was reset",
  unreachable: "there is no way to this address",
  timeout: "no answer in time",
  failed: "the connection failed",
};

/** The state that we send, and whether and how we merge the state that we receive. */
export class StateExchange {
  constructor(
    private readonly name: string,
    private readonly ownPort: number,
    private readonly config: SwimConfig,
    private readonly membership: Membership,
    private readonly delegate: SwimDelegate,
  ) {}

  /** Our member table and the delegate's state. */
  localState(join: boolean): PushPull {
    // An observer's table may be outdated, and would bring back members that have died.
    const rows = this.membership.table.rows();
    const nodes = this.config.onlyObserves ? rows.filter(({ name }) => name === this.name) : rows;
    return { kind: "pushPull", join, nodes, userState: this.delegate.localState(join) };
  }

  /** Why the other side's table must not become part of ours, undefined if it may. */
  refusalOf(join: boolean, rows: readonly PushPullNode[]): string | undefined {
    const misfit = incompatibility(rows, this.membership.table);
    if (misfit !== undefined) return misfit;

    // As in memberlist, the delegate can refuse only a join, not a periodic push/pull.
    return join ? this.delegate.notifyMerge(rows) : undefined;
  }

  /** Why the other side must not receive our state; undefined if it may. */
  refusalToReply({ nodes }: PushPull): string | undefined {
    return this.config.verifiesBeforeReply ? this.refusalOf(true, nodes) : undefined;
  }

  /** Merges the other side's state, or returns the reason why not. */
  merge(now: Instant, state: PushPull, out: Outbox<SwimEvent>): string | undefined {
    const rows = this.withPorts(state.nodes);
    const refusal = this.refusalOf(state.join, rows);
    if (refusal !== undefined) return refusal;

    this.membership.merge(now, rows, out);

    // A guest sends no user state, and Serf takes an empty one for an error.
    if (state.userState.length > 0) this.delegate.mergeRemoteState(state.userState, state.join);
    return undefined;
  }

  /** Protocol 1 has no ports: all members of a pool use the same one. */
  private withPorts(rows: readonly PushPullNode[]): readonly PushPullNode[] {
    const isOld = this.config.protocolVersion < 2;
    if (!isOld && rows.every(({ port }) => port !== 0)) return rows;
    return rows.map((row) => (isOld || row.port === 0 ? { ...row, port: this.ownPort } : row));
  }
}

/** A member with unknown versions counts as zeros. */
const NONE: Versions = [0, 0, 0, 0, 0, 0];

interface Range {
  min: number;
  max: number;
}

/**
 * Checks whether all members of two tables could speak with each other: the version that each speaks must lie
 * in the range that all living members understand. One member with a narrow range keeps the two pools apart.
 * Source: memberlist state.go, verifyProtocol. The reason why the tables must not be merged, undefined if
 * they may.
 */
function incompatibility(rows: readonly PushPullNode[], table: MemberTable): string | undefined {
  const protocol: Range = { min: 0, max: 255 };
  const delegate: Range = { min: 0, max: 255 };
  const narrow = ([pMin, pMax, , dMin, dMax]: Versions): void => {
    protocol.min = Math.max(protocol.min, pMin);
    protocol.max = Math.min(protocol.max, pMax);
    delegate.min = Math.max(delegate.min, dMin);
    delegate.max = Math.min(delegate.max, dMax);
  };
  for (const { state, versions } of rows) if (state === "alive" && versions !== undefined) narrow(versions);
  for (const id of table.ids()) if (table.isAlive(id)) narrow(table.identity(id).versions ?? NONE);

  for (const { name, versions } of rows) {
    const misfit = misfitOf(name, versions ?? NONE, protocol, delegate);
    if (misfit !== undefined) return misfit;
  }
  for (const id of table.ids()) {
    const { name, versions } = table.identity(id);
    const misfit = misfitOf(name, versions ?? NONE, protocol, delegate);
    if (misfit !== undefined) return misfit;
  }
  return undefined;
}

function misfitOf(name: string, versions: Versions, protocol: Range, delegate: Range): string | undefined {
  const [, , pCur, , , dCur] = versions;
  if (pCur < protocol.min || pCur > protocol.max) return reason(name, "protocol version", pCur, protocol);
  if (dCur < delegate.min || dCur > delegate.max) {
    return reason(name, "delegate protocol version", dCur, delegate);
  }
  return undefined;
}

function reason(name: string, what: string, version: number, { min, max }: Range): string {
  return `Node '${name}' ${what} (${version}) is incompatible: [${min}, ${max}]`;
}
