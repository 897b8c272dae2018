/**
 * Handles intents: members announce that they joined or leave, we announce ourselves, and operators force
 * members out. Source: serf serf.go, broadcastJoin, Leave, forceLeave, handleNodeJoinIntent,
 * handleNodeLeaveIntent.
 */
import { NEVER, type Instant } from "../../base/time.ts";
import type { Identities } from "../swim/identities.ts";
import type { SerfConfig } from "./config.ts";
import { LamportClock } from "./lamport.ts";
import { SerfMembers, type SerfMemberEvent } from "./members.ts";
import { encodeSerfMessage, type JoinIntent, type LeaveIntent } from "./messages.ts";
import type { StepContext } from "./events.ts";

export class SerfMembership {
  readonly clock = new LamportClock();
  readonly members: SerfMembers;
  readonly farewell: Farewell;
  /** Members that we force out, and until when each of these intents may take to spread. */
  private readonly forcing = new Map<string, Instant>();

  /**
   * `sayGoodbye` makes memberlist announce that we leave; `farewell.goodbyeSpread` is called when that is
   * done.
   */
  constructor(
    private readonly name: string,
    private readonly config: SerfConfig,
    private readonly context: StepContext,
    identities: Identities,
    private readonly sayGoodbye: () => void,
    private readonly onReaped: (name: string) => void,
  ) {
    const pruneDelayMs = config.broadcastTimeoutMs + config.leavePropagateDelayMs;
    this.members = new SerfMembers({ ...config, pruneDelayMs }, identities);
    this.farewell = new Farewell(config.leavePropagateDelayMs);
  }

  get deadline(): Instant {
    let at = Math.min(this.farewell.deadline, this.members.pruneDeadline);
    if (this.forcing.size > 0) for (const until of this.forcing.values()) at = Math.min(at, until);
    return at;
  }

  /** Takes a join intent, from gossip or derived from a push/pull; returns whether it is new. */
  handleJoin(intent: JoinIntent): boolean {
    this.clock.witness(intent.time);
    return this.members.joinIntent(this.context.now, intent).isNew;
  }

  /** Returns whether to pass the intent on. If it is about us and we stay, we refute it. */
  handleLeave(intent: LeaveIntent): boolean {
    this.clock.witness(intent.time);
    const isOurs = intent.node === this.name;
    if (isOurs && this.farewell.phase === "staying" && this.members.isNewer(intent)) {
      this.announce();
      return false;
    }
    const { isNew, events } = this.members.leaveIntent(this.context.now, intent);
    this.notify(...events);
    return isNew;
  }

  /** Announces that we are here: after a join, and to refute an intent that says that we leave. */
  announce(): void {
    const intent = { time: this.clock.time, node: this.name };
    this.handleJoin(intent);
    this.context.spread("intents", encodeSerfMessage({ kind: "join", ...intent }));
  }

  /** Begins to leave, or returns why not. */
  leave(): string | undefined {
    if (this.farewell.phase === "left") return "we have left already";
    if (this.farewell.phase !== "staying") return "Leave already in progress";
    this.farewell.begin(this.context.now + this.config.broadcastTimeoutMs);
    const intent = { time: this.clock.tick(), node: this.name, prune: false };
    this.handleLeave(intent);
    this.spreadLeave(intent, () => this.intentSpread(true));
    return undefined;
  }

  /** Marks a failed member as left, or returns why not. */
  forceLeave(node: string, prune: boolean): string | undefined {
    const status = this.members.find(node)?.status;
    if (node === this.name) return "a member leaves by itself: use leave";
    if (prune && (status === "alive" || status === "leaving")) {
      return `${node} is ${status}: pruning it would stall every agent of the pool; only failed and left members are pruned`;
    }
    const intent = { time: this.clock.tick(), node, prune };
    this.handleLeave(intent);
    this.forcing.set(node, this.context.now + this.config.broadcastTimeoutMs);
    this.spreadLeave(intent, () => this.forced(node, true));
    return undefined;
  }

  notify(...events: readonly (SerfMemberEvent | undefined)[]): void {
    for (const event of events) {
      if (event === undefined) continue;
      if (event.kind === "memberReaped") this.onReaped(event.name);
      this.context.event(event);
    }
  }

  due(): void {
    const { now } = this.context;
    this.notify(...this.members.finishPruning(now));
    for (const [node, until] of this.forcing) if (now >= until) this.forced(node, false);
    if (now < this.farewell.deadline) return;
    if (this.farewell.phase === "spreadingIntent") return this.intentSpread(false);
    this.farewell.end();
    this.context.event({ kind: "left", isSpread: this.farewell.isSpread });
  }

  /** Swim may call this while it fills a packet, so `sayGoodbye` only queues its command for swim. */
  private intentSpread(isSpread: boolean): void {
    if (this.farewell.phase !== "spreadingIntent") return;
    this.farewell.intentSpread(isSpread);
    this.sayGoodbye();
  }

  private forced(node: string, isSpread: boolean): void {
    if (this.forcing.delete(node)) this.context.event({ kind: "forceLeaveFinished", node, isSpread });
  }

  /** If no other member is alive, there is nothing to spread. */
  private spreadLeave(intent: LeaveIntent, onFinished: () => void): void {
    for (const { name, status } of this.members.all())
      if (status === "alive" && name !== this.name)
        return this.context.spread("intents", encodeSerfMessage({ kind: "leave", ...intent }), onFinished);
    onFinished();
  }
}

/**
 * Leaving, in three steps: Serf's leave intent is spread, memberlist announces that we leave, and then we
 * keep answering for a while, so that nobody takes us for failed. Source: serf serf.go, Leave.
 */
export type FarewellPhase = "staying" | "spreadingIntent" | "sayingGoodbye" | "lingering" | "left";

export class Farewell {
  phase: FarewellPhase = "staying";
  /** Whether both the intent and the goodbye were spread in time. */
  isSpread = true;
  /** When the phase ends at the latest. */
  deadline: Instant = NEVER;

  constructor(private readonly lingerMs: number) {}

  /** The intent is queued and has time to spread until `until`. */
  begin(until: Instant): void {
    this.phase = "spreadingIntent";
    this.deadline = until;
  }

  /**
   * The intent has been sent its full number of times, or its time is over. Next, memberlist announces that
   * we leave.
   */
  intentSpread(isSpread: boolean): void {
    this.phase = "sayingGoodbye";
    this.deadline = NEVER;
    this.isSpread &&= isSpread;
  }

  /** memberlist has announced that we leave. */
  goodbyeSpread(now: Instant, isSpread: boolean): void {
    this.phase = "lingering";
    this.deadline = now + this.lingerMs;
    this.isSpread &&= isSpread;
  }

  end(): void {
    this.phase = "left";
    this.deadline = NEVER;
  }
}
