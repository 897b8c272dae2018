/** Gathers the signals of an observed pool's health. Old ones age out, and their findings end with them. */
import { formatAddress } from "../../../base/address.ts";
import { areSame } from "../../../base/collections.ts";
import { hasForceLeave, hasRaft } from "../../../base/products.ts";
import type { LinkTrial } from "../../../diagnose/evidence/linkTrial.ts";
import { isPresent, placedByName, type Member } from "../../../diagnose/evidence/member.ts";
import {
  spansDatacenters,
  THIS_MACHINE,
  WAN_SETTLED_MS,
  type HealthMember,
  type Outage,
  type PoolSignals,
  type Probe,
  type Signal,
} from "../../../diagnose/evidence/signals.ts";
import type { Finding } from "../../../diagnose/model/finding.ts";
import { allWithoutUdp } from "../../../diagnose/health/blockedPorts.ts";
import { replacedClients } from "../../../diagnose/health/replacedClients.ts";
import type { Complaint } from "../../../diagnose/model/tally.ts";
import type { PoolEvent } from "../../../view/pool/event.ts";
import type { PoolMemory } from "../../../view/requests/poolProtocol.ts";
import { isRaftOnly, mayLackMembers } from "../../../view/members/poolFacts.ts";
import { ALERTMANAGER, isAlertmanager, startOfPeer } from "../../../view/members/ringRoles.ts";
import type { ServerSummary } from "../../../view/pool/raft.ts";
import type { ExpectedServers } from "../../../view/pool/serverList.ts";
import { SETTLED_MS, timingsOf } from "../../../view/members/timings.ts";
import type { MemberId, MemberState, PoolKind } from "../../../view/pool/poolView.ts";
import type { Contact } from "../connection/contact.ts";
import { Departures } from "./departures.ts";
import { Disagreements, podReporters } from "./disagreements.ts";
import { LostPeers } from "./lostPeers.ts";
import { StoredCoordinates } from "./storedCoordinates.ts";
import { KeyRefusals } from "./keyRefusals.ts";
import type { ViewBuilder } from "../members/viewBuilder.ts";
import { UnlistedAddresses } from "./unlistedAddresses.ts";

/** How long signals count, ms. Members fail far more rarely than they are pinged. */
const PROBES_COUNT_MS = 180_000;
const CHANGES_COUNT_MS = 600_000;
const REFUTATIONS_MIN = 3;
const SIGNALS_MAX = 3_000;
/** The pause between two gatherings, ms. In a large pool, it is one millisecond per member. */
const PAUSE_MS = 2_000;

interface Recorded {
  readonly atMs: number;
  readonly member: string;
  readonly signal: Signal;
}

interface Gathered {
  readonly listed: readonly Member[];
  readonly recorded: readonly Signal[];
  /** All other input, as JSON. */
  readonly input: string;
  readonly pools: readonly PoolSignals[];
}

export class LiveSignals {
  /** Autopilot marks a crashed server as left, which doesn't make it any less long gone. */
  private readonly failedAtMs = new Map<string, number>();
  private readonly refusals = new KeyRefusals();
  private readonly lostPeers: LostPeers;
  /** The clients that an earlier watch saw replaced, and that haven't run since. */
  private readonly replacedEarlier: Set<string>;
  private readonly unlisted = new UnlistedAddresses();
  outages: readonly Outage[] = [];
  trials: readonly LinkTrial[] = [];
  expectedServers: readonly ExpectedServers[] = [];
  readonly coordinates: StoredCoordinates;
  readonly departures: Departures;
  private recorded: Recorded[] = [];
  /** The servers behind the cuts that are, or have been, at least likely. */
  private behindCuts: readonly string[] = [];
  private nonVoters: ReadonlySet<string> = new Set();
  private gatheredAtMs = -Infinity;
  private readonly disagreements: Disagreements;
  private last: Gathered = { listed: [], recorded: [], input: "", pools: [] };

  constructor(
    private readonly viewBuilder: ViewBuilder,
    private readonly contact: Contact,
    private readonly listMembers: () => readonly Member[],
    { peers, replaced }: Partial<PoolMemory> = {},
  ) {
    this.lostPeers = new LostPeers(peers);
    this.replacedEarlier = new Set(replaced);
    this.showPeers();
    this.coordinates = new StoredCoordinates(viewBuilder);
    this.departures = new Departures(contact);
    this.disagreements = new Disagreements(viewBuilder);
  }

  hurry(): void {
    this.gatheredAtMs = -Infinity;
  }

  forget(): void {
    this.recorded = [];
    this.outages = [];
  }

  forgetMember(id: MemberId): void {
    this.failedAtMs.delete(this.viewBuilder.table.name(id));
    this.departures.seen.delete(this.viewBuilder.table.name(id));
    this.disagreements.forgetMember(id);
  }

  /** Records how a request of this machine ended. A late ack replaces the record of its missed ping. */
  recordProbe(
    atMs: number,
    to: string,
    over: Probe["over"],
    outcome: Probe["outcome"],
    rttMs?: number,
  ): void {
    const signal: Probe = { kind: "probe", atMs, from: THIS_MACHINE, to, over, outcome, rttMs };
    if (over === "udp" && outcome === "answered") this.forgetClosedUdp();
    if (over !== "udp" || outcome !== "late") return this.record(atMs, to, signal);

    const isMissed = ({ member, signal: old }: Recorded): boolean =>
      member === to && old.kind === "probe" && old.over === "udp" && old.outcome === "silent";
    const at = this.recorded.findLastIndex(isMissed);
    const missed = this.recorded[at];
    if (missed === undefined) return;

    const { probeTimeoutMs } = timingsOf(this.viewBuilder.get("info"), 1);
    this.recorded[at] = {
      atMs,
      member: to,
      signal: { ...signal, rttMs: probeTimeoutMs + atMs - missed.atMs },
    };
  }

  /**
   * Drops the missed pings of a time in which UDP was closed everywhere, now that one is answered. They would blame
   * the members that haven't been pinged again yet.
   */
  private forgetClosedUdp(): void {
    const probes: Probe[] = [];
    for (const { signal } of this.recorded.toReversed()) {
      if (signal.kind !== "probe") continue;
      if (signal.over === "udp" && signal.outcome !== "silent") break;
      probes.unshift(signal);
    }
    if (allWithoutUdp(probes).length === 0) return;

    const missed = new Set<Signal>(probes.filter(({ over }) => over !== "tcp"));
    this.recorded = this.recorded.filter(({ signal }) => !missed.has(signal));
  }

  recordComplaint(atMs: number, complaint: Signal & Complaint): void {
    this.record(atMs, complaint.to, complaint);
  }

  recordRise(atMs: number, member: string): void {
    this.record(atMs, member, { kind: "rise", member });
  }

  /** Records an event about a member that was in the state `before`. */
  recordEvent(event: PoolEvent, before: MemberState): void {
    const { atMs, kind, member, by, isAccusation } = event;
    this.departures.record(event, before);
    if (before !== "failed" && (kind === "memberJoined" || before === "unknown"))
      this.recordStart(atMs, member);

    // The state in which a member is first seen is no change that we have watched.
    if (before === "unknown") return;

    if (kind === "memberFailed") this.failedAtMs.set(member, atMs);
    if (kind === "memberJoined" || kind === "memberReaped" || kind === "memberCorrected")
      this.failedAtMs.delete(member);

    // Every failure begins with a suspicion (SWIM §4.2), but a short one can fall between two requests.
    if (kind === "memberFailed" && before === "alive")
      this.record(atMs, member, { kind: "suspected", from: "", to: member });
    if (kind === "memberSuspected")
      this.record(atMs, member, { kind: "suspected", from: isAccusation === true ? by : "", to: member });
    else if (kind === "memberRefuted") this.recordRise(atMs, member);
    else if (kind === "memberFailed") this.record(atMs, member, { kind: "failed", member });
    else if (kind === "memberJoined" && before === "failed")
      this.record(atMs, member, { kind: "returned", member });
    else if (kind === "memberLeft" || kind === "memberJoined")
      this.recorded = this.recorded.filter((each) => each.member !== member);
  }

  /** The current signals. Returns the same array until a refresh is due and something has changed. */
  gather(nowMs: number): readonly PoolSignals[] {
    const { table, size } = this.viewBuilder;
    const hasEvidence = table.count > 0 || this.viewBuilder.get("raftAnswers") !== undefined;
    if (hasEvidence && nowMs - this.gatheredAtMs >= Math.max(PAUSE_MS, size)) this.renew(nowMs);
    return this.last.pools;
  }

  private renew(nowMs: number): void {
    this.gatheredAtMs = nowMs;
    this.recorded = this.recorded.filter(
      ({ atMs, signal }) => nowMs - atMs < (signal.kind === "probe" ? PROBES_COUNT_MS : CHANGES_COUNT_MS),
    );

    const listed = this.listMembers();
    const info = this.viewBuilder.get("info");
    // A gossip address doesn't say which product is there.
    const kind = listed.find(({ agent }) => hasRaft(agent.product))?.agent.product ?? info.kind;
    const isWide = spansDatacenters({ kind, plane: info.plane });

    const signals = [
      ...this.keyRefusals(nowMs, listed),
      ...this.alwaysSuspected(nowMs, listed),
      ...this.coordinates.still().map((member): Signal => ({ kind: "stillCoordinate", member })),
      ...this.disagreements.signals(nowMs),
      ...(isWide ? this.disagreements.doubts(nowMs) : []),
      ...this.expectedPeers(nowMs, listed, kind),
      ...this.trials,
    ];

    const recorded = this.recordedSignals();
    const raft = this.viewBuilder.get("raftAnswers") ?? [];
    const reporters = this.viewBuilder.get("reporters");
    const problems = this.viewBuilder.get("problems");
    const isComplete = !mayLackMembers({ reporters, problems }) && !isRaftOnly({ problems });
    const pods = podReporters(info, reporters).map(({ member, address }) => [member, address] as const);

    // The members' ages matter only in relation to each other, once the latest change has settled.
    const changedAtMs = this.viewBuilder.table.columns.stateSinceMs.reduce((a, b) => Math.max(a, b), 0);
    const knownUntilMs = this.contact.knownUntilMs(nowMs);
    const age = [changedAtMs, Math.min(knownUntilMs - changedAtMs, isWide ? WAN_SETTLED_MS : SETTLED_MS)];
    const { last, outages, expectedServers } = this;
    const restarting = this.departures.recent(nowMs);
    const states = { isComplete, raft, outages, expectedServers, goneAgain: this.goneAgain(listed) };
    const input = JSON.stringify([info, signals, states, pods, age, [...restarting]]);

    // A new array would have the pool examined again.
    if (input === last.input && areSame(last.listed, listed) && areSame(last.recorded, recorded)) return;

    const members = this.withAges(knownUntilMs, listed, kind, new Map(pods)).map((member) => {
      if (isPresent(member)) this.replacedEarlier.delete(member.name);
      if (this.replacedEarlier.has(member.name)) return { ...member, wasReplaced: true };
      if (this.departures.earlier.has(member.name)) return { ...member, hasLeftWan: true };
      return restarting.has(member.name) ? { ...member, mayBeRestarting: true } : member;
    });
    this.showReplaced(members);
    const all: Signal[] = [
      ...recorded,
      ...signals,
      { kind: "states", members, ...states, nonVoters: this.nonVoters },
    ];
    this.last = { listed, recorded, input, pools: [{ kind, plane: info.plane, members, signals: all }] };
  }

  private goneAgain(listed: readonly Member[]): readonly string[] {
    const { came = [], partedAtMs } = this.viewBuilder.get("census")?.secondSet ?? {};
    if (partedAtMs === undefined) return [];
    return listed.some((member) => isPresent(member) && came.includes(member.name)) ? [] : came;
  }

  private expectedPeers(nowMs: number, listed: readonly Member[], kind: PoolKind): Signal[] {
    const named = this.viewBuilder.get("named");
    const forgetsDead = !hasForceLeave(kind) || listed.some(({ system }) => system !== undefined);
    const missing = forgetsDead ? this.lostPeers.update(nowMs, listed, named?.addresses ?? []) : [];
    this.showPeers();
    return [...missing, ...(named === undefined ? [] : this.unlisted.update(nowMs, listed, named))];
  }

  private showReplaced(members: readonly HealthMember[]): void {
    const failed = members.filter(({ state }) => state === "failed");
    const names = failed.filter((member) => replacedClients(members).has(member)).map(({ name }) => name);
    if (!areSame(names, this.viewBuilder.get("replaced") ?? [])) this.viewBuilder.set("replaced", names);
  }

  private showPeers(): void {
    const { known } = this.lostPeers;
    if (JSON.stringify(known) !== JSON.stringify(this.viewBuilder.get("peers")))
      this.viewBuilder.set("peers", known);
  }

  private withAges(
    nowMs: number,
    listed: readonly Member[],
    kind: PoolKind,
    pods: ReadonlyMap<MemberId | undefined, string>,
  ): HealthMember[] {
    const { plane } = this.viewBuilder.get("info");
    const { stateSinceMs, firstSeenMs: firstSeen } = this.viewBuilder.table.columns;
    const [beganMs = 0] = firstSeen;

    return listed.map((member) => {
      const crashedAtMs = member.state === "left" ? this.failedAtMs.get(member.name) : undefined;
      const sinceMs = crashedAtMs ?? stateSinceMs[member.id ?? 0] ?? 0;
      // An Alertmanager's own name is random.
      const label = member.system === ALERTMANAGER ? pods.get(member.id) : undefined;
      const named = placedByName(member, kind, plane);
      const placed = label === undefined ? named : { ...named, label };

      const { firstSeenMs = beganMs } = member;
      const ageMs = firstSeenMs > beganMs ? nowMs - firstSeenMs : undefined;
      return sinceMs === 0 ? placed : { forMs: nowMs - sinceMs, ageMs, ...placed };
    });
  }

  /** The recorded signals, or none if they are all answered probes. */
  private recordedSignals(): Signal[] {
    const recorded = this.recorded.map(({ signal }) => signal);
    return recorded.every((signal) => signal.kind === "probe" && signal.outcome === "answered")
      ? []
      : recorded;
  }

  /** While Raft shows that all voters run, notes who is gone. Should Raft become unreadable, those can't cost the quorum. */
  noteNonVoters(servers: readonly ServerSummary[]): void {
    const [own, other] = servers.filter(({ running }) => running > 0);
    if (own?.mayFail === undefined || other !== undefined || own.running < own.size) return;
    if (own.mayFail < Math.floor((own.size - 1) / 2)) return;
    this.nonVoters = new Set(this.last.listed.filter(({ ip }) => ip === "").map(({ name }) => name));
  }

  /** When a cut ends, forgets who failed and came back during it. That would count as flapping for ten more minutes. */
  handleCuts(cuts: readonly Finding[]): void {
    const behind = cuts.flatMap(({ members, certainty }) =>
      members
        .map(({ name }) => name)
        .filter((name) => certainty !== "possible" || this.behindCuts.includes(name)),
    );
    if (this.behindCuts.some((name) => !behind.includes(name)))
      this.recorded = this.recorded.filter(({ signal }) => signal.kind === "probe");
    this.behindCuts = behind;
  }

  /** We have another key now, so earlier refusals say nothing about those members. */
  handleNewKey(): void {
    this.refusals.excuse(this.viewBuilder.get("reporters"));
  }

  private keyRefusals(nowMs: number, members: readonly Member[]): Signal[] {
    const reporters = this.viewBuilder.get("reporters");
    const { blamed: refusing, recovered } = this.refusals.update(nowMs, reporters, members);

    // The key explains why they came and went, which would otherwise count as flapping for minutes.
    if (recovered.length > 0)
      this.recorded = this.recorded.filter(
        ({ member }) => member === "" || !recovered.includes(this.addressOf(member)),
      );
    if (refusing.length === 0) return [];

    return members
      .filter((member) => member.state !== "left" && refusing.includes(formatAddress(member)))
      .map(({ name }) => ({ kind: "keyRefused", member: name }));
  }

  /**
   * Finds Alertmanagers that were suspected at least once a minute on average. An Alertmanager's name encodes its start
   * time, and only a suspicion raises its incarnation.
   */
  private alwaysSuspected(nowMs: number, members: readonly Member[]): Signal[] {
    if (!isAlertmanager(members)) return [];
    return members.flatMap(({ name, id = 0 }) => {
      const times = this.viewBuilder.incarnation(id) - 1;
      const minutes = (nowMs - (startOfPeer(name) ?? 0)) / 60_000;
      return times >= Math.max(REFUTATIONS_MIN, minutes)
        ? [{ kind: "alwaysSuspected", member: name, times }]
        : [];
    });
  }

  /** Records that a member started. The record isn't tied to the member, which may restart under another name. */
  private recordStart(atMs: number, name: string): void {
    const { table } = this.viewBuilder;
    const id = table.find(name);
    const isOld = id === undefined || table.columns.stateSinceMs[id] === 0 || table.columns.port[id] === 0;
    if (!isOld) this.record(atMs, "", { kind: "started", address: this.viewBuilder.address(id), name });
  }

  private addressOf(name: string): string {
    return this.viewBuilder.address(this.viewBuilder.table.find(name) ?? 0);
  }

  private record(atMs: number, member: string, signal: Signal): void {
    this.recorded.push({ atMs, member, signal: { atMs, ...signal } });
    if (this.recorded.length > SIGNALS_MAX) this.recorded = this.recorded.slice(SIGNALS_MAX / 4);
  }
}
