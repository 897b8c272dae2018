/**
 * Builds a view from what members report: states from push/pulls or an API, and the suspect, alive and dead
 * messages that come with acks. It does no I/O; `nowMs` is ms since 1970.
 *
 * An observer never decides by itself that a member has failed. It only shows what members report.
 */
import { formatAddress } from "../../base/address.ts";
import { unreachable } from "../../base/assert.ts";
import { msg, term, type Message } from "../../base/message.ts";
import { isPresent } from "../../diagnose/evidence/member.ts";
import type { Probe } from "../../diagnose/evidence/signals.ts";
import { listedState } from "../../diagnose/input/cells.ts";
import type { LeaveIntent } from "../../protocol/serf/messages.ts";
import { decodeTags, type ListedMember, type Tags } from "../../protocol/serf/tags.ts";
import type { SerfState } from "../../protocol/serf/pushPullMessage.ts";
import type { PoolEvent } from "../../view/event.ts";
import { isGone } from "../../view/memberStates.ts";
import type { PoolMemory } from "../../view/poolProtocol.ts";
import type { Coordinate, MemberId, MemberState, PoolInfo, PoolProblem } from "../../view/view.ts";
import type { Dead, ReceivedAlive, Suspect } from "../../protocol/wire/messages.ts";
import type { PushPullColumns } from "../../protocol/wire/pushPullColumns.ts";
import { ListedStates, answerOfKnown, memberAt, stateOfRow, stateIn, type AgentReading } from "./answer.ts";
import {
  Absences,
  Accusations,
  eventForChange,
  eventForRise,
  PartitionSide,
  isStaying,
  mayBeUnaware,
  predatesReturn,
  SPREAD_MS,
  supersedes,
} from "./stateRules.ts";
import { datacenterOf } from "./viewTable.ts";
import { SeenIdentities } from "./seenIdentities.ts";
import { MemberLimit } from "./memberLimit.ts";
import { ViewBuilder } from "./viewBuilder.ts";
import { LiveFindings } from "./liveFindings.ts";
import { KnownRaft } from "./knownRaft.ts";
import { Origins } from "./origins.ts";
import type { RingSummary } from "./ringSummary.ts";
import { Contact } from "./contact.ts";
import { Reporters } from "./reporters.ts";

interface OwnProbe extends Pick<Probe, "over" | "outcome" | "rttMs"> {
  /** How long ago the request was sent, ms. */
  readonly waitedMs?: number;
}

const LASTING: ReadonlySet<MemberState> = new Set(["alive", "failed", "left"]);
const UNKNOWN_ADDRESS = formatAddress({ ip: "", port: 0 });

/** Where a report comes from: the address that was asked, or the member that accused another one. */
type Source = string | { readonly accuser: string };

export class Observer {
  readonly viewBuilder: ViewBuilder;
  readonly raft: KnownRaft;
  private readonly reporters = new Reporters();
  private readonly partition = new PartitionSide(this.reporters);
  private readonly accusations: Accusations;
  readonly contact: Contact;
  readonly findings: LiveFindings;
  private readonly identities = new SeenIdentities();
  private readonly absences = new Absences();
  private readonly origins: Origins;
  private poolProblems: readonly PoolProblem[] = [];
  private readonly limit: MemberLimit;
  onSuspicion: (member: string) => void = () => undefined;

  /** `membersMax` limits the members in the view; the default is 20,000. */
  constructor(info: PoolInfo, membersMax?: number, sides?: PoolMemory["sides"]) {
    this.viewBuilder = new ViewBuilder(info);
    this.accusations = new Accusations(this.viewBuilder);
    this.contact = new Contact(this.viewBuilder);
    this.findings = new LiveFindings(this.viewBuilder, this.contact);
    this.raft = new KnownRaft(this.viewBuilder, this.findings);
    this.origins = new Origins(this.viewBuilder, sides);
    this.limit = new MemberLimit(this.viewBuilder.table, membersMax);
  }

  /** Handles the full state that the member at `reporter` (`ip:port`) sent. */
  handleState(
    nowMs: number,
    reporter: string,
    rows: PushPullColumns,
    serf: SerfState | undefined,
    rings?: RingSummary,
  ): void {
    this.contact.answered(nowMs, reporter);
    this.reporters.setRings(reporter, rings);
    if (this.partition.isAcross(reporter, (id) => stateIn(this.viewBuilder, id, rows, serf))) {
      this.rememberAnswer(nowMs, reporter, answerOfKnown(this.viewBuilder, rows, serf));
      return this.findings.evaluate(nowMs);
    }
    if (this.partition.isHome(reporter))
      this.restore(nowMs, reporter, answerOfKnown(this.viewBuilder, rows, serf));
    const answer = new ListedStates(this.viewBuilder.table.count + rows.count + (serf?.known.size ?? 0));
    this.limit.begin();
    for (let row = 0; row < rows.count; row += 1) {
      const name = rows.names[row] ?? "";
      if (!this.limit.takesIn(name)) continue;
      const id = this.viewBuilder.table.idOf(name, nowMs);
      const incarnation = rows.incarnations[row] ?? 0;
      const state = stateOfRow(rows, row, name, serf);
      const isSame = this.identities.isSame(id, rows, row);
      if (!isSame || !this.findings.claims.isEmpty)
        this.compareAddress(id, rows, row, state, nowMs, reporter);
      const isUpdated = !isSame && this.handleIdentity(id, rows, row, incarnation, nowMs, reporter);
      if (!isUpdated) this.catchUp(nowMs, id, incarnation, reporter, isSame);
      if (!this.viewBuilder.isBelieved(id, state, incarnation))
        this.handleRow(nowMs, reporter, id, state, incarnation);
      answer.set(id, state, incarnation);
    }
    if (serf !== undefined) this.handleRemembered(nowMs, reporter, answer, serf);
    if (serf !== undefined && this.origins.handleAnswer(nowMs, reporter, serf, this.contact.pauses))
      this.findings.touch();
    if (rings !== undefined) this.findings.handleRings(nowMs, rings);
    if (serf !== undefined) this.raft.handleUserState(rows.userState);
    this.rememberAnswer(nowMs, reporter, answer);
    this.findings.evaluate(nowMs);
  }

  /** Restores members that the other side's reports marked as failed before the partition was noticed. */
  private restore(nowMs: number, reporter: string, answer: ListedStates): void {
    const own = this.viewBuilder.get("accusations").filter(({ accuser }) => !isGone(answer.state(accuser)));
    const accused = new Set(own.map((accusation) => accusation.accused));
    for (let id = 0; id < this.viewBuilder.table.count; id += 1) {
      const held = this.viewBuilder.state(id);
      const isFromOtherSide = held === "failed" || (held === "suspect" && !accused.has(id));
      if (!isFromOtherSide || answer.state(id) !== "alive") continue;
      if (this.viewBuilder.heldMs(id, nowMs) < SPREAD_MS) continue;
      const incarnation = this.viewBuilder.incarnation(id);
      // Leave a real refutation or return to `handleRow`. A restart doesn't always raise the incarnation.
      if (answer.incarnation(id) > incarnation || isGone(this.reporters.stateOf(reporter, id))) continue;
      this.setState(nowMs, id, "alive", incarnation);
      const detail = msg`only the other side of a partition reported it as ${term(held)}`;
      this.notify(nowMs, "memberCorrected", id, reporter, detail, held);
    }
  }

  /** Handles an incarnation that has risen while address and tags stayed the same. */
  private catchUp(nowMs: number, id: MemberId, incarnation: number, by: string, isSameBytes = false): void {
    const before = this.viewBuilder.incarnation(id);
    if (incarnation <= before || before === 0) return;
    const held = this.viewBuilder.state(id);
    if (held === "suspect") this.change(nowMs, id, "alive", incarnation, by, "");
    if (held !== "alive") return;
    this.setState(nowMs, id, "alive", incarnation);
    const { table } = this.viewBuilder;
    const event = eventForRise(before, incarnation, { count: table.tagCount(id), isSameBytes });
    this.viewBuilder.notify({ atMs: nowMs, member: table.name(id), by, incarnation, ...event });
    this.findings.signals.recordRise(nowMs, table.name(id));
  }

  /** Handles gossip that came with an ack from the member at `by`. */
  handleGossip(nowMs: number, by: string, message: Suspect | ReceivedAlive | Dead): void {
    if (this.partition.isAcross(by)) return;
    this.handleRumor(nowMs, by, message);
    this.findings.evaluate(nowMs);
  }

  private handleRumor(nowMs: number, by: string, message: Suspect | ReceivedAlive | Dead): void {
    const id = this.viewBuilder.table.find(message.node);
    if (id === undefined && (message.kind !== "alive" || !this.limit.takesIn(message.node))) return;
    switch (message.kind) {
      case "suspect":
        return this.handleSuspect(nowMs, by, message);
      case "dead": {
        const state = message.from === message.node ? "left" : "failed";
        const source = state === "failed" ? { accuser: message.from } : message.from;
        return this.believe(nowMs, id ?? 0, state, message.incarnation, source);
      }
      case "alive":
        return this.handleAlive(nowMs, by, message);
      default:
        return unreachable(message);
    }
  }

  /** A member announced that it is leaving, or was force-left. */
  handleLeave(nowMs: number, by: string, { node, prune }: Omit<LeaveIntent, "time">): void {
    const id = this.viewBuilder.table.find(node);
    if (id === undefined) return;
    const held = this.viewBuilder.state(id);
    const incarnation = this.viewBuilder.incarnation(id);
    if (isGone(held)) this.change(nowMs, id, prune ? "reaped" : "left", incarnation, by, "forced");
    else if (held === "alive") this.change(nowMs, id, "leaving", incarnation, by, "");
  }

  /** Records how a request of the guest to a member ended. */
  handleProbe(nowMs: number, name: string, probe: OwnProbe): void {
    const { over, outcome, rttMs, waitedMs = rttMs ?? 0 } = probe;
    const id = this.viewBuilder.table.find(name);
    if (id !== undefined && outcome === "silent" && this.viewBuilder.state(id) === "suspect")
      this.partition.lose(this.viewBuilder.address(id));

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
    if (members !== undefined) this.handleList(nowMs, reporter, members, isPartial);
    else this.reporters.repeatAnswer(reporter, nowMs);
    const selfId = self === undefined ? undefined : this.viewBuilder.table.find(self);
    if (selfId !== undefined) this.reporters.setMember(reporter, selfId);
    this.reporters.setPartial(reporter, partial?.message);
    const info = this.viewBuilder.get("info");
    if (rest.isEncrypted !== undefined && rest.isEncrypted !== info.encrypted)
      this.viewBuilder.set("info", { ...info, encrypted: rest.isEncrypted });
    if (rest.views !== undefined) this.reporters.setViews(nowMs, rest.views, this.viewBuilder);
    this.raft.handleApis(nowMs, rest.views ?? [{ reporter, self, ...rest }, ...(rest.otherReports ?? [])]);
    this.findings.handleReading(nowMs, rest);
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
    this.publishReporters();
  }

  /** Sets the problems of the whole pool, such as blocked UDP. */
  setPoolProblems(problems: readonly PoolProblem[]): void {
    this.poolProblems = problems;
    this.publishReporters();
  }

  /** Records the address that a reporter lists for a member. A lasting disagreement is a name conflict. */
  private compareAddress(
    id: MemberId,
    rows: PushPullColumns,
    row: number,
    state: MemberState,
    nowMs: number,
    reporter: string,
  ): void {
    const claimed = { ip: rows.ip(row), port: rows.ports[row] ?? 0 };
    const isSame = this.viewBuilder.isAt(id, claimed);
    if (state !== "alive" || (isSame && this.findings.claims.isEmpty)) return;
    const held = this.viewBuilder.address(id);
    if (held !== UNKNOWN_ADDRESS)
      this.findings.claims.handle(id, reporter, formatAddress(claimed), held, nowMs);
  }

  /**
   * A member that is missing from a complete list was reaped. One missing from a partial list may only be
   * hidden.
   */
  private handleList(
    nowMs: number,
    reporter: string,
    members: readonly ListedMember[],
    isPartial: boolean,
  ): void {
    const answer = new ListedStates(this.viewBuilder.table.count + members.length);
    this.limit.begin();
    for (const { name, ip, port, tags, versions, status } of members) {
      if (!this.limit.takesIn(name)) continue;
      const id = this.viewBuilder.table.idOf(name, nowMs);
      const state = listedState(status);
      this.setIdentity(nowMs, id, ip, port, tags, reporter);
      this.viewBuilder.setVersions(id, versions);
      if (this.viewBuilder.state(id) !== state) this.change(nowMs, id, state, 0, reporter, "");
      answer.set(id, state, 0);
    }
    const { states, incarnations } = answer.trimmed(this.viewBuilder.table.count);
    this.reporters.setAnswer(reporter, nowMs, states, incarnations);
    if (isPartial) return;
    states.forEach((code, id) => {
      if (code === 0 && this.viewBuilder.state(id) !== "reaped")
        this.change(nowMs, id, "reaped", 0, reporter, "");
    });
  }

  /** Returns whether the member's address or tags changed, as does `setIdentity`. */
  private handleIdentity(
    id: MemberId,
    rows: PushPullColumns,
    row: number,
    incarnation: number,
    nowMs: number,
    reporter: string,
  ): boolean {
    if (incarnation < this.viewBuilder.incarnation(id)) return false;
    this.identities.remember(id, rows, row);
    const tags = decodeTags(rows.meta(row));
    this.viewBuilder.setVersions(id, rows.versions(row) ?? [0, 0, 0, 0, 0, 0]);
    return this.setIdentity(
      nowMs,
      id,
      rows.ip(row),
      rows.ports[row] ?? 0,
      tags.ok ? tags.value : [],
      reporter,
    );
  }

  private setIdentity(
    nowMs: number,
    id: MemberId,
    ip: string,
    port: number,
    tags: Tags,
    by: string,
  ): boolean {
    if (this.viewBuilder.isAt(id, { ip, port }) && this.viewBuilder.table.hasTags(id, tags)) return false;
    const name = this.viewBuilder.table.name(id);
    const isNew = this.viewBuilder.state(id) === "unknown";
    const tagSet = this.viewBuilder.table.tagSetId(tags);
    const datacenter = datacenterOf(name, tags, this.viewBuilder.get("info"));
    const isChanged = this.viewBuilder.setIdentity(id, ip, port, tagSet, datacenter);
    if (isChanged) this.findings.touch();
    if (isChanged && !isNew) this.notify(nowMs, "memberUpdated", id, by, msg`address or tags`);
    return isChanged;
  }

  /**
   * Handles a row of a push/pull. A member that was gone is alive again if this reporter has newly said so,
   * or if no other reporter lists it.
   */
  private handleRow(
    nowMs: number,
    reporter: string,
    id: MemberId,
    state: MemberState,
    incarnation: number,
  ): void {
    const held = this.viewBuilder.state(id);
    const isUnlisted = held === "reaped" && !this.reporters.isMentioned(id, nowMs);
    const listedBefore = this.reporters.stateOf(reporter, id);
    const heldMs = this.viewBuilder.heldMs(id, nowMs);
    const isChanged = isUnlisted || (listedBefore !== "alive" && !mayBeUnaware(listedBefore, held, heldMs));
    const isReturn = isGone(held) && state === "alive" && isChanged;
    if (isReturn || isStaying(state, held, heldMs)) this.change(nowMs, id, state, incarnation, reporter, "");
    else this.believe(nowMs, id, state, incarnation, reporter);
  }

  private believe(nowMs: number, id: MemberId, state: MemberState, incarnation: number, by: Source): void {
    const held = { state: this.viewBuilder.state(id), incarnation: this.viewBuilder.incarnation(id) };
    if (supersedes({ state, incarnation }, held)) this.change(nowMs, id, state, incarnation, by, "");
  }

  private change(
    nowMs: number,
    id: MemberId,
    state: MemberState,
    incarnation: number,
    by: Source,
    detail: Message,
  ): void {
    // A failed member must have come back before it can be suspected again.
    if (this.viewBuilder.state(id) === "failed" && state === "suspect")
      this.change(nowMs, id, "alive", incarnation, by, "");
    const held = this.viewBuilder.state(id);
    this.setState(nowMs, id, state, incarnation);
    const event = held === state ? undefined : eventForChange(held, state);
    if (event !== undefined)
      this.notify(nowMs, event.kind, id, by, detail === "" ? event.detail : detail, held);
  }

  private setState(nowMs: number, id: MemberId, state: MemberState, incarnation: number): void {
    const held = this.viewBuilder.state(id);
    // A state's age is unknown in the first answer, and for an old failure that only a later answer lists.
    const isUnwatched = this.reporters.answeredAtMs === 0 || this.viewBuilder.address(id) === UNKNOWN_ADDRESS;
    const isOld = held === "unknown" && LASTING.has(state) && isUnwatched;
    this.viewBuilder.setBelief(id, state, incarnation, nowMs, isOld ? 0 : nowMs);
    if (state !== "suspect") this.accusations.drop(id);
    if (held === state) return;
    this.origins.handleChange(nowMs, held, state);
    // A suspect member is still present, so a suspicion can't change the findings.
    if (!isPresent({ state: held }) || !isPresent({ state })) this.findings.touch();
  }

  private handleSuspect(nowMs: number, by: string, { node, from, incarnation }: Suspect): void {
    const accused = this.viewBuilder.table.idOf(node, nowMs);
    if (this.viewBuilder.state(accused) === "suspect") this.catchUp(nowMs, accused, incarnation, by);
    const held = this.viewBuilder.state(accused);
    if (incarnation < this.viewBuilder.incarnation(accused) || isGone(held)) return;
    if (held !== "suspect") this.change(nowMs, accused, "suspect", incarnation, { accuser: from }, "");
    this.accusations.add(accused, from, incarnation, nowMs);
  }

  private handleAlive(nowMs: number, by: string, message: ReceivedAlive): void {
    const id = this.viewBuilder.table.idOf(message.node, nowMs);
    const held = { state: this.viewBuilder.state(id), incarnation: this.viewBuilder.incarnation(id) };
    if (!supersedes({ state: "alive", incarnation: message.incarnation }, held)) return;
    if (held.state === "unknown") this.origins.handleNewName(id);
    const isSameBytes = this.identities.hasMeta(id, message.meta);
    this.identities.forget(id);
    const tags = decodeTags(message.meta);
    const isUpdated = this.setIdentity(nowMs, id, message.ip, message.port, tags.ok ? tags.value : [], by);
    if (!isUpdated) this.catchUp(nowMs, id, message.incarnation, by, isSameBytes);
    if (message.versions !== undefined) this.viewBuilder.setVersions(id, message.versions);
    this.change(nowMs, id, "alive", message.incarnation, by, "");
  }

  /** Adds to `answer` the failed and left members that Serf still remembers although memberlist has dropped them. */
  private handleRemembered(nowMs: number, reporter: string, answer: ListedStates, serf: SerfState): void {
    for (const name of serf.known.keys()) {
      const known = this.viewBuilder.table.find(name);
      if ((known !== undefined && answer.names(known)) || !this.limit.takesIn(name)) continue;
      const id = this.viewBuilder.table.idOf(name, nowMs);
      const state = serf.left.has(name) ? "left" : "failed";
      const incarnation = this.viewBuilder.incarnation(id);
      if (!predatesReturn(this.viewBuilder.state(id), this.viewBuilder.heldMs(id, nowMs)))
        this.handleRow(nowMs, reporter, id, state, incarnation);
      answer.set(id, state, incarnation);
    }
  }

  private rememberAnswer(nowMs: number, reporter: string, answer: ListedStates): void {
    const after = answer.trimmed(this.viewBuilder.table.count);
    const before = this.reporters.lastOf(reporter);
    const self = memberAt(this.viewBuilder, reporter, after.states);
    if (self !== undefined) {
      this.reporters.setMember(reporter, self);
      this.findings.signals.recordProbe(nowMs, this.viewBuilder.table.name(self), "tcp", "answered");
    }
    const isReturned = this.findings.returns.answered(reporter, before, after, nowMs, (id) =>
      this.reporters.reportersListing(id),
    );
    const isListNew = after.states.some((state, id) => (state === 0) !== ((before.states[id] ?? 0) === 0));
    // The detectors depend on who lists whom, and on how long an address claim has lasted.
    if (isReturned || !this.findings.claims.isEmpty || isListNew) this.findings.touch();
    this.reporters.setAnswer(reporter, nowMs, after.states, after.incarnations);
    this.contact.expectNext(nowMs);
    for (let id = 0; id < this.viewBuilder.table.count; id += 1) {
      if (this.viewBuilder.state(id) !== "reaped") this.forget(nowMs, id, after.states[id] !== 0, reporter);
    }
    this.publishReporters();
  }

  /** Marks a member as reaped once no list has it: at once if it was gone already, else after a delay. */
  private forget(nowMs: number, id: MemberId, isNamedNow: boolean, reporter: string): void {
    const isNamed = isNamedNow || this.reporters.isMentioned(id, nowMs);
    const isLost = this.absences.isForgotten(id, isNamed, nowMs);
    if (isNamed || !(isLost || isGone(this.viewBuilder.state(id)))) return;
    const detail = isLost ? msg`no member that was asked lists it anymore` : "";
    this.change(nowMs, id, "reaped", this.viewBuilder.incarnation(id), reporter, detail);
  }

  private publishReporters(): void {
    this.viewBuilder.set("reporters", this.reporters.list());
    this.viewBuilder.set("problems", [
      ...this.poolProblems,
      ...this.limit.problems(),
      ...this.reporters.problems(),
    ]);
  }

  private notify(
    nowMs: number,
    kind: PoolEvent["kind"],
    id: MemberId,
    by: Source,
    detail: Message,
    before = this.viewBuilder.state(id),
  ): void {
    const event: PoolEvent = {
      atMs: nowMs,
      kind,
      member: this.viewBuilder.table.name(id),
      ...(typeof by === "string" ? { by } : { by: by.accuser, isAccusation: true }),
      incarnation: this.viewBuilder.incarnation(id),
      detail,
    };
    this.viewBuilder.notify(event);
    this.findings.signals.recordEvent(event, before);
    if (kind === "memberSuspected") this.onSuspicion(event.member);
  }
}
