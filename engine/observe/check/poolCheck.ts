/**
 * An active check of a pool's health, as a sans-I/O machine. It follows `plan.ts`, sends only through a
 * `GuestTransport`, and ends by itself with one event, the report.
 */
import type { Cidr } from "../../base/address.ts";
import type { Input, Machine, Outbox } from "../../base/machine.ts";
import { msg, type Message } from "../../base/message.ts";
import { PRODUCTS, type PoolKind } from "../../base/products.ts";
import type { Random } from "../../base/random.ts";
import { NEVER, type Instant } from "../../base/time.ts";
import type { LinkTrial } from "../../diagnose/evidence/linkTrial.ts";
import type { PacketSecurity } from "../../protocol/wire/packet.ts";
import type { RaftAnswer } from "../../view/pool/raft.ts";
import { Endpoint, GuestTransport, PADDED_PACKET_BYTES } from "../client/guest/guestTransport.ts";
import { RaftAnswers, withShared, type RaftReport } from "../client/raft/raftAnswers.ts";
import { ServerPoll } from "../client/raft/serverPoll.ts";
import { firstLook, linkRun, pingRun, type CheckEnd, type FirstLook, type PingRun } from "./checkRun.ts";
import { CheckPace, STEADY_PER_MEMBER_SECOND, STEADY_PER_SECOND } from "./pace.ts";
import { CHECKED_MAX, planCheck } from "./plan.ts";
import { Requests } from "./requests.ts";
import type { Peer } from "./sentRequest.ts";
import { Results, type CheckTarget } from "./results.ts";

export interface CheckOptions extends CheckTarget {
  readonly security: PacketSecurity;
  /** Besides the seeds, only addresses in these ranges are contacted. */
  readonly confirmed: readonly Cidr[];
  readonly isRing: boolean;
  readonly asksServers?: boolean | undefined;
  /** The clusters whose servers have just refused to be asked. Each try leaves a warning in a log. */
  readonly refusingClusters?: readonly string[] | undefined;
  /** What the cluster's APIs say about Raft. Called for the first look, and at the end. */
  readonly readRaft?: (() => readonly RaftAnswer[] | undefined) | undefined;
  /** Called with the number of requests, whenever it has grown. */
  readonly onProgress?: ((sent: number) => void) | undefined;
  /** Called when the first member list has been read, and again when the servers have said who leads. */
  readonly onListed?: ((look: FirstLook) => void) | undefined;
}

/** The time limits for a pool that is checked completely, and for a larger one. */
const SMALL_POOL_MS_MAX = 58_000;
const LARGE_POOL_MS_MAX = 118_000;

/** What a check at the steady pace will send. Users see this before it begins. */
export function describeCheck(kind: PoolKind): Message[] {
  return [
    PRODUCTS[kind].isTcpOnly
      ? msg`This check reads the lists of up to ${CHECKED_MAX} members, and pings members over TCP.`
      : msg`This check reads the lists of up to ${CHECKED_MAX} members, pings members over TCP, over UDP and
          with ${PADDED_PACKET_BYTES} bytes, and asks them to ping each other.`,
    msg`It sends at most ${STEADY_PER_SECOND} requests a second, and ${STEADY_PER_MEMBER_SECOND} a second
      to one member. It doesn't join the pool.`,
    msg`It ends within a minute, or within two for more than ${CHECKED_MAX} members.`,
  ];
}

export class PoolCheck implements Machine<"stop", PingRun> {
  private readonly options: CheckOptions;
  private readonly transport: GuestTransport;
  private readonly requests: Requests;
  private readonly checked: Peer[] = [];
  private readonly trials: LinkTrial[] = [];
  private readonly steps: ReturnType<typeof planCheck>;
  private serverPoll: ServerPoll | undefined;
  private readonly raftAnswers = new RaftAnswers();
  /** Undefined until the servers' first round has ended. */
  private raft: readonly RaftAnswer[] | undefined;
  private latest: Results | undefined;
  private startedAt: Instant | undefined;
  private limitMs = SMALL_POOL_MS_MAX;
  private isListed = false;
  private isDone = false;

  constructor(options: CheckOptions, random: Random) {
    const { security, seeds, confirmed, isRing, isQuick = false } = options;
    const suspects = new Set(options.suspects);
    this.options = { ...options, suspects };
    this.transport = new GuestTransport(security, seeds, confirmed, isRing);
    this.requests = new Requests(this.transport, security, random, new CheckPace(isQuick, suspects));
    const endpoints = seeds.map((seed) => this.transport.admit(seed));
    const peers = endpoints.flatMap((endpoint) =>
      endpoint instanceof Endpoint ? [{ name: "", endpoint }] : [],
    );
    this.steps = planCheck(peers, this.checked, this.trials, random);
    if (options.onlyLinks !== undefined)
      this.limitMs = Math.min(this.limitMs, LARGE_POOL_MS_MAX - options.onlyLinks.spentMs);
  }

  get deadline(): Instant {
    if (this.startedAt === undefined) return 0;
    if (this.isDone) return NEVER;
    return Math.min(
      this.requests.deadline,
      this.serverPoll?.deadline ?? NEVER,
      this.startedAt + this.limitMs,
    );
  }

  step(now: Instant, input: Input<"stop">, out: Outbox<PingRun>): void {
    if (this.isDone) return;

    this.startedAt ??= now;
    const durationMs = now - this.startedAt;
    if (input.kind === "command" || now >= this.startedAt + this.limitMs)
      return this.finish(durationMs, "stopped", out);

    const { sentCount } = this.requests;
    this.requests.step(now, input, out);
    if (this.requests.isFlooded) return this.finish(durationMs, "flooded", out);
    if (this.requests.sentCount > sentCount) this.options.onProgress?.(this.requests.sentCount);

    if (!this.isListed && this.requests.exchanges.some(({ result }) => result === "answered")) {
      this.isListed = true;
      this.showFirstLook();
      if (this.options.asksServers === true) this.startServerPoll();
    }
    this.serverPoll?.step(now, input, out);

    while (this.requests.isIdle) {
      const results = this.results();
      if (results.members.length > CHECKED_MAX && this.options.onlyLinks === undefined)
        this.limitMs = LARGE_POOL_MS_MAX;
      const next = this.steps.next(results);
      if (next.done === true && this.serverPoll !== undefined && this.raft === undefined) return;
      if (next.done === true) return this.finish(durationMs, "complete", out);
      this.requests.add(next.value);
    }
  }

  private startServerPoll(): void {
    for (const { members, reporter } of this.results().lists) {
      const asked = members.get(reporter);
      if (asked !== undefined) this.transport.listsItself(asked);
    }
    this.serverPoll = new ServerPoll(
      this.transport,
      () => this.results().reachableMembers,
      (reports, at) => this.handleRaft(reports, at),
      this.options.refusingClusters,
    );
  }

  protected handleRaft(reports: readonly RaftReport[], now: Instant): void {
    const { members, left } = this.results();
    const isFirst = this.raft === undefined;
    this.raft = this.raftAnswers.update(now, reports, () => [...members, ...left]);
    if (isFirst && this.raft.length > 0) this.showFirstLook();
  }

  /** Half of the pings would mislead, so it has only the first list. */
  private showFirstLook(): void {
    const { onListed } = this.options;
    if (onListed === undefined) return;
    const { exchanges, raft } = this.resultsWithRaft();
    const first = exchanges.filter(({ result }) => result === "answered").slice(0, 1);
    onListed(firstLook(new Results(this.options, this.transport, first, raft)));
  }

  private results(): Results {
    const { options, transport, requests, raft, trials } = this;
    this.latest = new Results(options, transport, requests.exchanges, raft, trials, this.latest);
    return this.latest;
  }

  private resultsWithRaft(): Results {
    const own = this.results();
    const shared = this.options.readRaft?.();
    if (shared === undefined) return own;
    const raft = withShared(own.raft, shared, () => [...own.members, ...own.left]);
    return new Results(this.options, this.transport, own.exchanges, raft, this.trials, own);
  }

  private finish(durationMs: number, end: CheckEnd, out: Outbox<PingRun>): void {
    this.isDone = true;
    this.requests.abandon(out);
    const { bytesOut: bytes } = this.transport.traffic;
    const cost = { requests: this.requests.sentCount, bytes, durationMs: Math.round(durationMs) };
    const results = this.resultsWithRaft();
    out.event(
      this.options.onlyLinks === undefined
        ? pingRun(results, this.checked, end, cost)
        : linkRun(results, end === "complete", cost),
    );
  }
}
