/**
 * Builds a view from what members report: states from push/pulls or an API, and the suspect, alive and dead
 * messages that come with acks. It does no I/O; `nowMs` is ms since 1970.
 *
 * An observer never decides by itself that a member has failed. It only shows what members report, and
 * `transition` of `belief.ts` says what each report changes.
 */
import { formatAddress } from "../../base/address.ts";
import { msg } from "../../base/message.ts";
import { hasRaft } from "../../base/products.ts";
import { isPresent } from "../../diagnose/evidence/member.ts";
import type { Probe } from "../../diagnose/evidence/signals.ts";
import { listedState } from "../../diagnose/input/text/cells.ts";
import { isObserver } from "../../protocol/products/tags.ts";
import type { LeaveIntent } from "../../protocol/serf/messages.ts";
import { decodeTags, type ListedMember } from "../../protocol/serf/tags.ts";
import type { SerfState } from "../../protocol/serf/pushPullMessage.ts";
import type { PoolEvent } from "../../view/pool/event.ts";
import { isGone } from "../../view/members/memberStates.ts";
import type { PoolMemory } from "../../view/requests/poolProtocol.ts";
import { areOtherProducts } from "../../view/pool/ringCopy.ts";
import {
  isTest,
  type Coordinate,
  type MemberId,
  type MemberState,
  type PoolInfo,
  type PoolProblem,
} from "../../view/pool/poolView.ts";
import type { Dead, ReceivedAlive, Suspect } from "../../protocol/wire/messages.ts";
import type { PushPullColumns } from "../../protocol/wire/pushPullColumns.ts";
import {
  answerOfKnown,
  ListedStates,
  memberAt,
  stateIn,
  stateOfRow,
  type AgentReading,
  type CatalogReading,
} from "./members/answer.ts";
import {
  supersedes,
  transition,
  type Belief,
  type BeliefEvent,
  type MemberReport,
} from "./members/belief.ts";
import { addForgotten } from "./members/forgotten.ts";
import { JoinedObservers } from "./members/joinedObservers.ts";
import { isServerTags, namesOfList, namesOfState } from "./members/nameLists.ts";
import { Removals } from "./members/removals.ts";
import { Absences, Accusations, PartitionSide } from "./members/stateRules.ts";
import { UnheardFailures } from "./members/unheardFailures.ts";
import { MemberIdentities, UNKNOWN_ADDRESS } from "./members/identities.ts";
import { MemberLimit } from "./members/memberLimit.ts";
import { ViewBuilder } from "./members/viewBuilder.ts";
import { LiveFindings } from "./findings/liveFindings.ts";
import { KnownRaft } from "./raft/knownRaft.ts";
import { Origins } from "./origins/origins.ts";
import { copyOf, type RingSummary } from "./rings/ringSummary.ts";
import { Contact } from "./connection/contact.ts";
import { doReportersAgree, Reporters } from "./members/reporters.ts";

interface OwnProbe extends Pick<Probe, "over" | "outcome" | "rttMs"> {
  /** How long ago the request was sent, ms. */
  readonly waitedMs?: number;
}

const LASTING: ReadonlySet<MemberState> = new Set(["alive", "failed", "left"]);

export class Observer {
  readonly viewBuilder: ViewBuilder;
  readonly raft: KnownRaft;
  private readonly reporters = new Reporters();
  readonly partition = new PartitionSide(this.reporters);
  private readonly accusations: Accusations;
  readonly contact: Contact;
  readonly findings: LiveFindings;
  private readonly identities: MemberIdentities;
  private readonly absences = new Absences();
  private readonly removals: Removals;
  private readonly origins: Origins;
  private poolProblems: readonly PoolProblem[] = [];
  private addressProblems: readonly PoolProblem[] = [];
  private readonly limit: MemberLimit;
  private readonly observers: JoinedObservers;
  private readonly unheard = new UnheardFailures(this.partition, (nowMs, id, { by, report, via }) =>
    this.apply(nowMs, id, by, report, via),
  );
  onSuspicion: (member: string) => void = () => undefined;

  /** `membersMax` limits the members in the view; the default is 20,000. */
  constructor(info: PoolInfo, membersMax?: number, memory: Partial<PoolMemory> = {}) {
    const failedAtMs = new Map(memory.failedAtMs);
    this.viewBuilder = new ViewBuilder(info, failedAtMs);
    this.accusations = new Accusations(this.viewBuilder);
    this.removals = new Removals(this.viewBuilder, memory.removedDatacenters);
    this.contact = new Contact(this.viewBuilder);
    this.findings = new LiveFindings(this.viewBuilder, this.contact, memory);
    this.raft = new KnownRaft(this.viewBuilder, this.findings, failedAtMs);
    this.origins = new Origins(this.viewBuilder, memory.sides);
    this.limit = new MemberLimit(this.viewBuilder.table, this.handOverRow.bind(this), membersMax);
    this.observers = new JoinedObservers(this.viewBuilder, memory.observers ?? []);
    this.identities = new MemberIdentities(this.viewBuilder, this.findings, this.observers, (nowMs, id, by) =>
      this.notify(nowMs, id, by, { kind: "memberUpdated", detail: msg`address or tags` }),
    );
  }

  /** Handles the full state that the member at `reporter` (`ip:port`) sent. */
  handleState(
    nowMs: number,
    reporter: string,
    rows: PushPullColumns,
    serf: SerfState | undefined,
    rings?: RingSummary,
  ): void {
    if (serf !== undefined) this.partition.noteMerge(nowMs, this.viewBuilder);

    // After a separation, the other cluster still answers. Its list would bring the merge back, or replace ours.
    const isOtherRing =
      rings !== undefined && this.handleRingCopy(nowMs, reporter, rows, rings) === "otherCluster";
    if (isOtherRing || this.partition.isIgnored(reporter)) {
      this.partition.noteOtherSide();
      this.reporters.remove(reporter);
      return this.publishReporters();
    }

    this.contact.answered(nowMs, reporter);
    this.reporters.setRings(reporter, rings);

    // Each side of a partition lists the other as failed. Believing both would flip the members with every answer.
    const isRing = rings?.isAlertmanager === false;
    const listedStates = (): ListedStates => answerOfKnown(this.viewBuilder, rows, serf);
    const isAcross = this.partition.isAcross(
      reporter,
      (id) => stateIn(this.viewBuilder, id, rows, serf),
      isRing,
    );
    if (isAcross) {
      this.rememberAnswer(nowMs, reporter, listedStates(), rings !== undefined);
      this.partition.handleOtherSide(reporter, this.viewBuilder);
      return this.findings.evaluate(nowMs);
    }
    if (this.partition.isHome(reporter))
      for (const [id, report] of this.partition.corrections(listedStates(), this.viewBuilder))
        this.apply(nowMs, id, reporter, report);
    this.unheard.handleList(nowMs, reporter, listedStates);

    const answer = this.handleRows(nowMs, reporter, rows, serf);
    if (serf !== undefined) this.handleRemembered(nowMs, reporter, answer, rows, serf);

    if (serf !== undefined && this.origins.handleAnswer(nowMs, reporter, serf, this.contact.pauses))
      this.findings.touch();
    if (rings !== undefined) this.findings.handleRings(nowMs, rings);
    if (serf !== undefined) this.raft.handleUserState(rows.userState);

    this.rememberAnswer(nowMs, reporter, answer, rings !== undefined);
    this.unheard.pursue(nowMs);
    this.findings.evaluate(nowMs);
  }

  /** The other side of a partition accuses and force-leaves the members of the side that is shown, so its gossip doesn't count. */
  isOfOtherSide(address: string): boolean {
    return this.partition.isIgnored(address) || this.partition.isAcross(address);
  }

  /** Handles gossip that came with an ack from the member at `by`. */
  handleGossip(nowMs: number, by: string, message: Suspect | ReceivedAlive | Dead): void {
    if (this.isOfOtherSide(by)) return;

    if (message.kind === "alive") this.handleAlive(nowMs, by, message);
    else this.handleSuspectOrDead(nowMs, by, message);
    this.unheard.pursue(nowMs);
    this.findings.evaluate(nowMs);
  }

  /** A member announced that it is leaving, or was force-left. */
  handleLeave(nowMs: number, by: string, { node, prune }: Omit<LeaveIntent, "time">): void {
    const id = this.viewBuilder.table.find(node);
    if (id === undefined) return;
    if (prune) this.viewBuilder.setRemoved(id);
    this.apply(nowMs, id, by, { kind: "leave", prune });
    if (prune && this.viewBuilder.state(id) === "reaped") this.viewBuilder.setRemoved(id);
  }

  /** Records how a request of the guest to a member ended. */
  handleProbe(nowMs: number, name: string, probe: OwnProbe): void {
    const { over, outcome, rttMs, waitedMs = rttMs ?? 0 } = probe;
    const id = this.viewBuilder.table.find(name);
    const isAccused = id !== undefined && (this.viewBuilder.state(id) === "suspect" || this.unheard.has(id));
    if (isAccused && outcome === "silent") this.partition.lose(this.viewBuilder.address(id));
    this.unheard.pursue(nowMs);

    // A request that spans a break in our own contact says nothing about the member.
    const count = (): void => {
      if (this.contact.hasLastedSince(nowMs - waitedMs))
        this.findings.signals.recordProbe(nowMs, name, over, outcome, rttMs);
    };
    if (outcome === "answered" || outcome === "late") {
      this.contact.heard(nowMs);
      count();
    } else this.contact.missed({ member: name, isRead: over === "tcp", count });
    this.findings.evaluate(nowMs);
  }

  /** Clears the recorded signals. For test clusters, which know when a fault ends; in real pools, signals age out. */
  forgetSymptoms(): void {
    this.findings.signals.forget();
  }

  /** A ping of ours was answered. */
  handlePong(nowMs: number, name: string, rttMs: number, coordinate: Coordinate | undefined): void {
    const id = this.viewBuilder.table.find(name);
    if (id !== undefined) this.viewBuilder.setRtt(id, rttMs, coordinate, nowMs);
    this.findings.evaluate(nowMs);
  }

  /** Handles a reading of an agent's API, which replaces the previous one. */
  handleReading(nowMs: number, { reporter, self, members, partial, problems, ...rest }: AgentReading): void {
    this.contact.answered(nowMs, reporter);
    const wasPartial = this.reporters.lastOf(reporter).partial !== undefined;
    const isPartial = partial !== undefined;
    this.findings.signals.departures.confirm(rest.leftGracefully, this.viewBuilder.table.count === 0);
    if (members !== undefined) this.handleList(nowMs, reporter, members, isPartial, rest.hasAgentRun);
    else this.reporters.repeatAnswer(reporter, nowMs);
    this.handleUnlisted(nowMs, reporter, rest.catalog, isPartial);

    const selfId = self === undefined ? undefined : this.viewBuilder.table.find(self);
    if (selfId !== undefined) this.reporters.setMember(reporter, selfId);
    this.reporters.setPartial(reporter, partial?.message);
    // Only this agent's restarts are known. If another server drops a datacenter, it may merely have restarted.
    const datacenters = (rest.otherReports ?? [])
      .flatMap(({ forwardedTo }) => forwardedTo ?? [])
      .filter((name) => rest.agentDatacenters?.includes(name) ?? true);
    this.removals.handleDatacenters(datacenters, selfId, rest.hasAgentRun === true);

    const info = this.viewBuilder.get("info");
    if (rest.isEncrypted !== undefined && rest.isEncrypted !== info.encrypted)
      this.viewBuilder.set("info", { ...info, encrypted: rest.isEncrypted });
    if (rest.hasMeshGateways === true && info.hasMeshGateways === undefined)
      this.viewBuilder.set("info", { ...this.viewBuilder.get("info"), hasMeshGateways: true });

    if (rest.views !== undefined) this.reporters.setViews(nowMs, rest.views, this.viewBuilder);
    this.raft.handleApis(nowMs, rest.views ?? [{ reporter, self, ...rest }, ...(rest.otherReports ?? [])]);
    this.findings.handleReading(nowMs, rest);

    // A Serf agent has only the coordinates that it has heard itself.
    if (hasRaft(info.kind))
      this.findings.signals.coordinates.handleReading(
        nowMs,
        rest.coordinates,
        rest.proof?.outcome === "reached",
      );
    for (const [name, coordinate] of rest.coordinates) {
      const id = this.viewBuilder.table.find(name);
      if (id !== undefined) this.viewBuilder.setCoordinate(id, coordinate);
    }

    this.setPoolProblems(partial === undefined ? problems : [partial, ...problems]);
    const hasNewOrigin = this.origins.handleClock(nowMs, rest.clock);
    if (hasNewOrigin || isPartial !== wasPartial) this.findings.touch();
    this.contact.expectNext(nowMs);
    this.findings.evaluate(nowMs);
  }

  /**
   * The member at `reporter` didn't answer. After two failures in a row, its address claims no longer count.
   */
  reporterFailed(nowMs: number, reporter: string, problem: PoolProblem): void {
    if (!this.reporters.isAnswering(reporter)) this.findings.forget(reporter);
    // The answers of the other pods from the same round are outdated too.
    if (this.viewBuilder.get("info").attach === "api") this.reporters.keepOnly([reporter]);
    this.reporters.setProblem(reporter, problem);
    this.contact.failed(nowMs, reporter, problem, this.reporters.isAnyAnswering);
    this.unheard.pursue(nowMs);
    this.publishReporters();
  }

  /** Sets the problems of the whole pool, such as blocked UDP. */
  setPoolProblems(problems: readonly PoolProblem[]): void {
    this.poolProblems = problems;
    this.publishReporters();
  }

  /** Sets the problems of a named cluster's addresses, such as a stranger at one. */
  setAddressProblems(problems: readonly PoolProblem[]): void {
    this.addressProblems = problems;
    this.publishReporters();
  }

  /** The only way in which a member's state changes. `by` is where the report comes from, and `via` who told us. */
  private apply(nowMs: number, id: MemberId, by: string, report: MemberReport, via = by): void {
    for (const { belief, event } of transition(this.viewBuilder.belief(id, nowMs), report)) {
      const before = this.viewBuilder.state(id);
      // Autopilot turns a server's failure into "left" at once, so a list may have only that.
      const isListedLeft = belief.state === "left" && (report.kind === "row" || report.kind === "remembered");
      const isFailure = (belief.state === "failed" || isListedLeft) && isPresent({ state: before });
      if (isFailure && this.unheard.holdsBack(id, belief.incarnation, { report, by, via })) return;

      const suspectedBy = before === "suspect" ? this.accusations.firstAccuser(id) : undefined;
      this.setBelief(nowMs, id, belief);
      if (event === undefined) continue;

      // An event without a new state is about a higher incarnation.
      const shown = this.notify(nowMs, id, by, event, suspectedBy);
      if (belief.state === before) this.findings.signals.recordRise(nowMs, shown.member);
      else this.findings.signals.recordEvent(shown, before);
      if (event.kind === "memberSuspected") this.onSuspicion(shown.member);
    }
  }

  /** Forgets all that is kept by a member's id, and gives its row to `name`. */
  private handOverRow(nowMs: number, id: MemberId, name: string): void {
    if (this.viewBuilder.state(id) === "left") this.apply(nowMs, id, "", { kind: "api", state: "reaped" });

    const { reporters, absences, removals, unheard, origins, findings } = this;
    for (const keeper of [reporters, absences, removals, unheard, origins, findings]) keeper.forgetMember(id);
    this.accusations.drop(id);
    this.identities.seen.forget(id);
    this.viewBuilder.reuseRow(id, name, nowMs);
  }

  private setBelief(nowMs: number, id: MemberId, { state, incarnation }: Belief): void {
    // A state's age is unknown in the first answer, and for an old failure that only a later answer lists.
    const held = this.viewBuilder.state(id);
    const isUnwatched = this.reporters.answeredAtMs === 0 || this.viewBuilder.address(id) === UNKNOWN_ADDRESS;
    const isOld = held === "unknown" && LASTING.has(state) && isUnwatched;
    this.viewBuilder.setBelief(id, state, incarnation, nowMs, isOld ? 0 : nowMs);

    if (state !== "suspect") this.accusations.drop(id);
    if (held === state) return;
    this.origins.handleChange(nowMs, held, state);

    // A suspect member is still present, so a suspicion can't change the findings.
    if (!isPresent({ state: held }) || !isPresent({ state })) this.findings.touch();
  }

  private notify(
    nowMs: number,
    id: MemberId,
    by: string,
    { kind, detail, accuser }: BeliefEvent,
    suspectedBy?: string,
  ): PoolEvent {
    const event: PoolEvent = {
      atMs: nowMs,
      kind,
      member: this.viewBuilder.table.name(id),
      ...(accuser === undefined ? { by } : { by: accuser, isAccusation: true }),
      ...(suspectedBy !== undefined && { suspectedBy }),
      incarnation: this.viewBuilder.incarnation(id),
      detail,
    };
    this.viewBuilder.notify(event);
    return event;
  }

  private handleRingCopy(
    nowMs: number,
    reporter: string,
    rows: PushPullColumns,
    rings: RingSummary,
  ): "own" | "otherCluster" {
    const isAsked = (name: string, row: number): boolean =>
      rings.members.has(name) && formatAddress({ ip: rows.ip(row), port: rows.ports[row] ?? 0 }) === reporter;
    const holder = rows.names.find(isAsked) ?? "";
    const left = rows.names.filter((_, row) => rows.state(row) === "left");
    const copy = copyOf(reporter, holder, rings);

    const own = this.viewBuilder.get("ringCopy") ?? copy;
    const isNamed = reporter === this.viewBuilder.get("reporters")[0]?.address;
    const isOther =
      !isNamed && (this.findings.ringTracker.isOfOtherCluster(rings) || areOtherProducts(own, copy));
    if (!rings.isAlertmanager)
      this.findings.handleRingCopy(nowMs, isOther ? { ...copy, isOfOtherCluster: true } : copy, holder, left);
    return isOther ? "otherCluster" : "own";
  }

  private handleRows(
    nowMs: number,
    reporter: string,
    rows: PushPullColumns,
    serf: SerfState | undefined,
  ): ListedStates {
    const { table } = this.viewBuilder;
    const answer = new ListedStates(table.count + rows.count + (serf?.known.size ?? 0));
    this.limit.begin();
    this.limit.admit(
      nowMs,
      namesOfState(rows, serf, (name) => table.find(name) === undefined && !this.observers.has(name)),
    );

    for (let row = 0; row < rows.count; row += 1) {
      const name = rows.names[row] ?? "";
      const state = stateOfRow(rows, row, name, serf);
      const id = this.observers.takeRow(rows, row, state) ? undefined : this.limit.rowFor(nowMs, name);
      if (id === undefined) continue;

      const incarnation = rows.incarnations[row] ?? 0;
      answer.set(id, state, incarnation);

      const isSameBytes = this.identities.seen.isSame(id, rows, row);
      if (!isSameBytes || !this.findings.claims.isEmpty)
        this.identities.compareAddress(id, rows, row, state, nowMs, reporter);
      const isUpdated = !isSameBytes && this.identities.takeRow(id, rows, row, incarnation, nowMs, reporter);

      // For speed: nearly all rows repeat what is believed.
      if (this.viewBuilder.isBelieved(id, state, incarnation)) continue;
      const before = this.viewBuilder.state(id);
      this.apply(nowMs, id, reporter, {
        kind: "row",
        state,
        incarnation,
        identity: { isUpdated, isSameBytes, tagCount: table.tagCount(id) },
        listedBefore: this.reporters.stateOf(reporter, id),
        isMentioned: this.reporters.isMentioned(id, nowMs, this.contact.pauses.at(-1)?.toMs),
        isSuspected: this.reporters.isSuspected(id),
      });
      if (serf !== undefined && rows.state(row) === "left" && this.viewBuilder.state(id) === "left")
        this.findings.signals.departures.recordOwnLeave(nowMs, name, before);
    }

    return answer;
  }

  private handleList(
    nowMs: number,
    reporter: string,
    members: readonly ListedMember[],
    isPartial: boolean,
    hasAgentRun = this.reporters.isAnswering(reporter),
  ): void {
    const answer = new ListedStates(this.viewBuilder.table.count + members.length);
    this.limit.begin();
    this.limit.admit(nowMs, { ...namesOfList(members), isWhole: !isPartial });

    for (const { name, ip, port, tags, versions, status } of members) {
      const state = listedState(status);
      const isKeptOut = isObserver(tags) && this.observers.take(name, { ip, port }, state);
      const id = isKeptOut ? undefined : this.limit.rowFor(nowMs, name);
      if (id === undefined) continue;

      this.identities.set(nowMs, id, ip, port, tags, reporter);
      this.viewBuilder.setVersions(id, versions);
      answer.set(id, state, 0);
      if (this.viewBuilder.state(id) === state) continue;

      this.apply(nowMs, id, reporter, { kind: "api", state });
      // A large pool is examined rarely, but its quorum can't wait.
      if (isServerTags(tags)) this.findings.hurry();
    }

    this.observers.handleList((name) => members.some((member) => member.name === name));
    const { states, incarnations } = answer.trimmed(this.viewBuilder.table.count);
    this.removals.handleList(this.reporters.lastOf(reporter).states, states, hasAgentRun);
    this.reporters.setAnswer(reporter, nowMs, states, incarnations);
  }

  /** A member that the agent doesn't list is failed if the catalog says so, and else gone. */
  private handleUnlisted(
    nowMs: number,
    reporter: string,
    catalog: CatalogReading | undefined,
    isPartial: boolean,
  ): void {
    const { table } = this.viewBuilder;
    const names = catalog?.failed ?? [];
    this.limit.admit(nowMs, { names, standingAt: () => ({ state: "failed", isServer: false }) });
    const failed = new Set(names.flatMap((name) => table.find(name) ?? []));
    this.removals.handleCatalog(failed, catalog?.hasLeaderRun === true);

    const { states } = this.reporters.lastOf(reporter);
    for (let id = 0; id < table.count; id += 1) {
      // A member that is missing from a partial list may only be hidden.
      if (states[id] || (isPartial && !failed.has(id))) continue;
      const state = failed.has(id) ? "failed" : "reaped";
      if (this.viewBuilder.state(id) !== state) this.apply(nowMs, id, reporter, { kind: "api", state });
    }
  }

  private handleSuspectOrDead(nowMs: number, by: string, message: Suspect | Dead): void {
    // These messages have no address, so they can't introduce a member.
    const id = this.viewBuilder.table.find(message.node);
    if (id === undefined) return;

    // A leave is credited to the member itself, not to the one that passed it on.
    if (message.kind === "dead") return this.apply(nowMs, id, message.from, message, by);
    this.apply(nowMs, id, by, message);

    // Every accuser of the running suspicion is shown, not only the first.
    const { state, incarnation } = this.viewBuilder.belief(id, nowMs);
    if (state === "suspect" && message.incarnation >= incarnation)
      this.accusations.add(id, message.from, message.incarnation, nowMs);
  }

  private handleAlive(nowMs: number, by: string, message: ReceivedAlive): void {
    const { node, incarnation, ip, port, meta, versions } = message;
    const decoded = decodeTags(meta);
    const tags = decoded.ok ? decoded.value : [];
    const isKeptOut = isObserver(tags) && this.observers.take(node, { ip, port }, "alive");
    const id = isKeptOut ? undefined : this.limit.rowFor(nowMs, node);
    if (id === undefined) return;

    // An old message must not bring back an old address or old tags.
    const held = this.viewBuilder.belief(id, nowMs);
    if (!supersedes({ state: "alive", incarnation }, held)) return;
    if (held.state === "unknown") this.origins.handleNewName(id);

    const isSameBytes = this.identities.seen.hasMeta(id, meta);
    this.identities.seen.forget(id);
    const isUpdated = this.identities.set(nowMs, id, ip, port, tags, by);
    if (versions !== undefined) this.viewBuilder.setVersions(id, versions);

    const identity = { isUpdated, isSameBytes, tagCount: this.viewBuilder.table.tagCount(id) };
    this.apply(nowMs, id, by, { kind: "alive", incarnation, identity });
  }

  /** Adds to `answer` the failed and left members that Serf still remembers although memberlist has dropped them. */
  private handleRemembered(
    nowMs: number,
    reporter: string,
    answer: ListedStates,
    rows: PushPullColumns,
    serf: SerfState,
  ): void {
    this.observers.handleList((name) => serf.known.has(name));
    for (const name of serf.known.keys()) {
      const id = this.viewBuilder.table.find(name);
      if (id !== undefined && answer.names(id)) continue;

      const state = serf.left.has(name) ? "left" : "failed";
      if (this.observers.has(name)) {
        if (!rows.names.includes(name)) this.observers.setState(name, state);
        continue;
      }

      if (id === undefined) continue;
      this.apply(nowMs, id, reporter, { kind: "remembered", state });
      answer.set(id, state, this.viewBuilder.incarnation(id));
    }
  }

  private rememberAnswer(nowMs: number, reporter: string, answer: ListedStates, forgetsDead: boolean): void {
    if (forgetsDead) addForgotten(nowMs, reporter, answer, this.viewBuilder);
    const after = answer.trimmed(this.viewBuilder.table.count);
    const before = this.reporters.lastOf(reporter);

    const self = memberAt(this.viewBuilder, reporter, after.states);
    if (self !== undefined) {
      this.reporters.setMember(reporter, self);
      // A test cluster's tables are read from memory, which proves nothing about the network.
      if (!isTest({ info: this.viewBuilder.get("info") }))
        this.findings.signals.recordProbe(nowMs, this.viewBuilder.table.name(self), "tcp", "answered");
    }

    const isReturned = this.findings.returns.answered(reporter, before, after, nowMs, (id) =>
      this.reporters.reportersListing(id),
    );
    // In a large pool, nearly every answer is some member's first.
    const earlier = before.states.length > 0 ? [before] : this.reporters.list();
    const isListNew = this.reporters.answeredAtMs === 0 || !doReportersAgree([...earlier, after]);
    // The detectors depend on who lists whom, and on how long an address claim has lasted.
    if (isReturned || !this.findings.claims.isEmpty || isListNew) this.findings.touch();

    // A member that restarts refutes what the pool has of it, and so gets a new incarnation.
    const isSameRun = self !== undefined && before.incarnations[self] === after.incarnations[self];
    this.removals.handleList(before.states, after.states, isSameRun && this.reporters.isAnswering(reporter));
    this.reporters.setAnswer(reporter, nowMs, after.states, after.incarnations);
    this.contact.expectNext(nowMs);

    this.handleAbsent(nowMs, reporter, answer);
    this.publishReporters();
  }

  private handleAbsent(nowMs: number, reporter: string, answer: ListedStates): void {
    const pauseEndedMs = this.contact.pauses.at(-1)?.toMs;
    for (let id = 0; id < this.viewBuilder.table.count; id += 1) {
      if (this.viewBuilder.state(id) === "reaped") continue;

      // Each member reaps by its own clock, so one list without the name isn't enough.
      // But a list from before a pause doesn't show that it still runs.
      const notBeforeMs = isGone(this.viewBuilder.state(id)) ? undefined : pauseEndedMs;
      const isNamed = answer.names(id) || this.reporters.isMentioned(id, nowMs, notBeforeMs);
      const isForLong = this.absences.isForgotten(id, isNamed, nowMs, pauseEndedMs);
      if (!isNamed) this.apply(nowMs, id, reporter, { kind: "absent", isForLong });
    }
  }

  private publishReporters(): void {
    this.viewBuilder.set("reporters", this.reporters.list());
    this.viewBuilder.set("problems", [
      ...this.poolProblems,
      ...this.addressProblems,
      ...this.limit.problems(),
      ...this.reporters.problems(),
    ]);
  }
}
