/**
 * One pool of a test cluster as a `PoolSource`. Each member's table is read as a guest would read its
 * push/pull answer, and its complaints as `diagnose` would read its log. In a large pool only the first members report.
 */
import { formatAddress, type Address } from "../../base/address.ts";
import { t } from "../../base/message.ts";
import { now } from "../../io/clock.ts";
import { ownTable } from "../../observe/client/members/ownTable.ts";
import { Observer } from "../../observe/client/observer.ts";
import type { WireNote } from "../../protocol/wire/tracedMachine.ts";
import { FedPool } from "../../io/network/poolFeed.ts";
import { WireTap } from "../../io/network/gossip/wireTap.ts";
import type { PoolSource } from "../../observe/client/poolSource.ts";
import type { SerfEvent } from "../../protocol/serf/events.ts";
import type { SwimEvent } from "../../protocol/swim/events.ts";
import type { MemberProbe, ProbeAnswer } from "../../view/requests/poolProtocol.ts";
import { NO_TRAFFIC, type PoolInfo, type OwnTraffic } from "../../view/pool/poolView.ts";
import type { WireAnswer, WireRequest } from "../../view/requests/wireMessages.ts";
import type { PacketSecurity } from "../../protocol/wire/packet.ts";
import { noTraffic, type NodeTraffic } from "../../protocol/wire/traffic.ts";
import type { FaultNote } from "../../view/pool/event.ts";
import { SETTLED_MS } from "../../view/members/timings.ts";
import { complaintsIn } from "./complaints.ts";
import { LinkWatch } from "./linkWatch.ts";
import { MemberPings } from "./memberPings.ts";
import type { RunningNode, Runtime } from "./runtime.ts";

/** Limits for the number of reporting members, and for the rows of all their tables together. */
const REPORTERS_MAX = 48;
const REPORTER_ROWS_MAX = 20_000;
/** Changes within this many runtime ms are read together. */
const READ_WITHIN_MS = 100;
/** Added for each member, since larger tables take longer to read. */
const READ_WITHIN_MS_A_MEMBER = 0.1;
/** Table rows that one reading takes; the rest follows in the next. */
const ROWS_AT_ONCE = 4_000;
/** After a change, all tables are read at this interval in runtime ms, until what lasts has become a finding. */
const FOLLOW_UP_MS = 2_000;
/** A paused member counts as silent after this many runtime ms. */
const ANSWER_MS_MAX = 4_000;

export class TestClusterPool extends FedPool implements PoolSource {
  private readonly members = new Map<string, RunningNode>();
  private readonly tap: WireTap;
  private isTapped = false;
  /** The traffic of members that have stopped. */
  private readonly goneTraffic = noTraffic();
  private readonly pings: MemberPings;
  private readonly stale = new Set<RunningNode>();
  /** Each with the function that cancels its timeout. */
  private readonly paused = new Map<RunningNode, () => void>();
  private undoneAtMs = -Infinity;
  private isReadPlanned = false;
  /** Undefined while the pool is at rest. */
  private changedAtMs: number | undefined;
  /** Tables are not read while the pool forms: they change all the time, and nobody watches yet. */
  private isSettling = true;

  constructor(
    readonly key: string,
    info: PoolInfo,
    private readonly runtime: Runtime,
    private readonly security: PacketSecurity,
    private readonly hidesAccusers: boolean,
  ) {
    super(new Observer(info), () => runtime.wallMs);
    this.pings = new MemberPings(runtime);
    this.tap = new WireTap({
      security,
      epochMs: () => runtime.wallMs - runtime.now,
      clock: now,
      onSwitch: (isOn) => {
        this.isTapped = isOn;
        for (const member of this.members.values()) this.listenTo(member);
      },
    });
  }

  get info(): PoolInfo {
    return this.observer.viewBuilder.get("info");
  }

  /** Members that run, oldest first. */
  get running(): readonly RunningNode[] {
    return [...this.members.values()];
  }

  joined(member: RunningNode): void {
    this.members.set(reporterOf(member), member);
    if (this.isTapped) this.listenTo(member);
    this.changed(member);
  }

  /** Drops a stopped member as a reporter. */
  stopped(member: RunningNode, why: string): void {
    this.setPaused(member, false);
    this.stale.delete(member);
    if (!this.members.delete(reporterOf(member))) return;
    addTraffic(this.goneTraffic, member.traffic);
    this.fellSilent(member, why);
  }

  /** A paused member gives no list, or its last one would pass for current. */
  setPaused(member: RunningNode, isPaused: boolean): void {
    this.paused.get(member)?.();
    this.paused.delete(member);
    if (!isPaused) return this.readSoon(member);

    this.stale.delete(member);
    this.paused.set(
      member,
      this.runtime.after(ANSWER_MS_MAX, () => this.fellSilent(member, t`is paused`)),
    );
  }

  private fellSilent(member: RunningNode, why: string): void {
    this.observer.findings.forget(reporterOf(member));
    const message = `${member.node.name} ${why}.`;
    this.observer.reporterFailed(this.runtime.wallMs, reporterOf(member), {
      kind: "unreachable",
      message,
      advice: t`Undo the fault to see its view again.`,
    });
    this.notify();
  }

  /** Starts reading the members' tables, once the pool has formed. */
  settled(): void {
    this.isSettling = false;
    for (const member of this.members.values()) this.readSoon(member);
    this.read();
  }

  /** Starts trying the links between datacenters. That adds pings, so a run that nobody watches goes without. */
  watchLinks(): void {
    if (this.info.plane !== "wan") return;
    new LinkWatch(this.runtime, {
      security: this.security,
      pings: this.pings,
      awake: () => this.running.filter((member) => !this.paused.has(member)),
      onTrials: (trials) => {
        this.observer.findings.handleLinks(this.runtime.wallMs, trials);
        this.notify();
      },
    }).start();
  }

  handle(member: RunningNode, event: SerfEvent): void {
    switch (event.kind) {
      case "memberJoined":
      case "memberUpdated":
      case "memberLeft":
      case "memberFailed":
        return this.changed(member);
      case "memberReaped":
        this.observer.handleLeave(this.runtime.wallMs, member.node.name, {
          node: event.name,
          prune: true,
        });
        return this.readSoon(member);
      case "coordinateHeard":
        if (!this.isFirst(member)) return;
        this.observer.handlePong(this.runtime.wallMs, event.name, event.rttMs, event.coordinate);
        return this.notify();
      case "swim":
        return this.handleSwim(member, event.event);
      default:
        return;
    }
  }

  /** While this machine is too slow, missed pings say nothing about the members, and must not add up to a finding later. */
  setMachineTooSlow(isMachineTooSlow: boolean): void {
    const wasTooSlow = this.info.isMachineTooSlow === true;
    if (wasTooSlow) this.observer.forgetSymptoms();
    if (isMachineTooSlow === wasTooSlow) return;
    this.observer.viewBuilder.set("info", { ...this.info, isMachineTooSlow });
    this.notify();
  }

  /** Adds a fault to the pool's timeline. */
  noteFault(note: FaultNote): void {
    const atMs = this.runtime.wallMs;
    this.observer.viewBuilder.notify({ atMs, kind: "fault", member: "", by: "", incarnation: 0, ...note });
    if (note.sequel === "undone") {
      this.observer.forgetSymptoms();
      this.undoneAtMs = this.runtime.now;
    }
    this.notify();
  }

  /** Lets a member of this pool ping another one; undefined if the helper does not run here. */
  pingFrom(probe: Extract<MemberProbe, { kind: "pingFrom" }>): Promise<ProbeAnswer> | undefined {
    const helper = this.running.find(({ node }) => node.name === probe.helper);
    if (helper === undefined) return undefined;
    // Serf remembers a failed member long after memberlist has dropped it.
    const { swim, members } = helper.node;
    const address = swim.member(probe.member)?.address ?? members.find(probe.member) ?? probe.lastAt?.member;
    if (address === undefined)
      return Promise.resolve({ kind: "notAsked", reason: t`${probe.helper} doesn't know ${probe.member}` });
    return new Promise((resolve) => this.pings.send(helper, probe.member, address, resolve));
  }

  wireMessages(request: WireRequest): WireAnswer {
    return this.tap.answer(request);
  }

  /** Stops observing. The cluster keeps running. */
  detach(): Promise<void> {
    this.onChange(() => undefined);
    return Promise.resolve();
  }

  /** Reads a small pool again even without a change, because a runbook accepts only recent lists. */
  renew(): void {
    if (this.members.size <= REPORTERS_MAX) for (const member of this.members.values()) this.readSoon(member);
  }

  /** Reads the tables that have changed, without waiting for the timer. */
  read(): void {
    let rows = 0;
    for (const member of this.stale) {
      if (rows > ROWS_AT_ONCE) return this.plan();
      this.stale.delete(member);
      rows += this.readOne(member);
    }
    this.notify();
  }

  private listenTo(member: RunningNode): void {
    const { address } = member.node.options;
    const listener = (note: WireNote): void => {
      if (this.shouldRecord(note)) this.tap.handle(note, address);
    };
    member.listen(this.isTapped ? listener : undefined);
  }

  /**
   * Both ends see each message, but it is recorded once: a packet at its sender, and both directions of a
   * stream at the end that dialed, which alone knows the other's address.
   */
  private shouldRecord({ way, protocol, peer, isDialed }: WireNote): boolean {
    return protocol === "tcp" ? isDialed : way === "out" || !this.members.has(formatAddress(peer));
  }

  private handleSwim(member: RunningNode, event: SwimEvent): void {
    if (event.kind === "pingFinished") return this.pings.finished(member, event.name, event.rttMs);

    // A connection from before a fault was undone times out long after it.
    if (
      event.kind === "pushPullFailed" &&
      this.runtime.now - this.undoneAtMs <= member.node.options.config.swim.tcpTimeoutMs
    )
      return;
    for (const complaint of complaintsIn(event, member.node.name, this.nameAt)) {
      this.observer.findings.signals.recordComplaint(this.runtime.wallMs, complaint);
      this.changed(member);
    }

    if (event.kind === "addressConflict") return this.handleConflict(event.existing.name, event.other);
    if (event.kind === "memberRefuted" || event.kind === "memberReaped") return this.readSoon(member);
    if (event.kind !== "memberSuspected" && event.kind !== "suspicionConfirmed") return;
    this.changed(member);
    if (this.hidesAccusers) return;
    const { name: node, from } = event;
    const incarnation = member.node.swim.member(node)?.incarnation ?? 0;
    const by = member.node.name;
    this.observer.handleGossip(this.runtime.wallMs, by, { kind: "suspect", node, from, incarnation });
  }

  private handleConflict(name: string, other: Address): void {
    const { viewBuilder, findings } = this.observer;
    const id = viewBuilder.table.find(name);
    if (id === undefined || viewBuilder.isAt(id, other)) return;

    const agents = this.running.filter(({ node }) => node.name === name);
    if (agents.length < 2) return;
    findings.claims.handleSecondAgent(id, formatAddress(other), this.runtime.wallMs);
    for (const agent of agents) this.changed(agent);
  }

  private isFirst(member: RunningNode): boolean {
    const [first] = this.members.values();
    return first === member;
  }

  private readonly nameAt = (address: Address): string | undefined =>
    this.members.get(formatAddress(address))?.node.name;

  private changed(member: RunningNode): void {
    if (this.isSettling) return;
    this.readSoon(member);
    if (this.changedAtMs === undefined) this.followUp();
    this.changedAtMs = this.runtime.now;
  }

  /** A table that doesn't change says something too: that its member still runs, and still disagrees. */
  private followUp(): void {
    this.runtime.after(FOLLOW_UP_MS, () => {
      this.renew();
      if (this.runtime.now - (this.changedAtMs ?? 0) < 2 * SETTLED_MS) this.followUp();
      else this.changedAtMs = undefined;
    });
  }

  private readSoon(member: RunningNode): void {
    if (this.isSettling || this.paused.has(member)) return;
    if (this.stale.has(member) || !this.isReporter(member)) return;
    this.stale.add(member);
    this.plan();
  }

  private isReporter(member: RunningNode): boolean {
    const { size } = this.members;
    if (size <= REPORTERS_MAX) return true;
    let left = Math.max(1, Math.min(REPORTERS_MAX, Math.floor(REPORTER_ROWS_MAX / size)));
    for (const each of this.members.values()) {
      if (each === member) return true;
      left -= 1;
      if (left === 0) return false;
    }
    return false;
  }

  private plan(): void {
    if (this.isReadPlanned) return;
    this.isReadPlanned = true;
    this.runtime.after(READ_WITHIN_MS + READ_WITHIN_MS_A_MEMBER * this.members.size, () => {
      this.isReadPlanned = false;
      this.read();
    });
  }

  private readOne(member: RunningNode): number {
    const table = ownTable(member.node);
    if (table === undefined) return 0;
    this.observer.handleState(this.runtime.wallMs, reporterOf(member), table.rows, table.serf);
    this.observer.partition.followMajority();
    return table.rows.count;
  }

  /** The traffic of all members. Unlike a guest, a member has no budget. */
  protected traffic(): OwnTraffic {
    const total = { ...this.goneTraffic };
    for (const { traffic } of this.members.values()) addTraffic(total, traffic);
    return { ...NO_TRAFFIC, ...total };
  }
}

function addTraffic(total: NodeTraffic, more: NodeTraffic): void {
  total.packetsOut += more.packetsOut;
  total.bytesOut += more.bytesOut;
  total.packetsIn += more.packetsIn;
  total.bytesIn += more.bytesIn;
  total.streamsOut += more.streamsOut;
}

function reporterOf({ node }: RunningNode): string {
  return formatAddress(node.options.address);
}
