/**
 * What this node believes about each member. Alive, suspect and dead messages come from gossip, push/pull or
 * our own probes. They change the table and are passed on; if they are about us and wrong, we refute them.
 *
 *     alive ──suspect──▶ suspect ──time is up──▶ dead ──some time──▶ forgotten
 *       ▲                   │                      │
 *       └── alive, higher incarnation ─────────────┘        a dead message killing its own sender: left
 *
 * Source: SWIM §4.2; memberlist state.go aliveNode, suspectNode, deadNode, refute, mergeState.
 */
import { cidrContains } from "../../base/address.ts";
import { sameBytes } from "../../base/bytes.ts";
import type { Outbox } from "../../base/machine.ts";
import type { Random } from "../../base/random.ts";
import type { Instant } from "../../base/time.ts";
import type { Alive, Dead, ReceivedAlive, PushPullNode, Suspect, Versions } from "../wire/messages.ts";
import type { Awareness } from "./awareness.ts";
import type { TransmitLimitedQueue } from "./broadcasts.ts";
import type { DuplicateFilter, EncodedMessage, SwimCodec } from "./codec.ts";
import { suspicionTimeoutMs, type SwimConfig } from "./config.ts";
import type { SwimDelegate } from "./delegate.ts";
import type { AccusationKind, SwimEvent } from "./events.ts";
import { sameVersions, type Identity } from "./identities.ts";
import type { MemberTable, SwimMember } from "./members.ts";
import { Suspicion, Suspicions } from "./suspicion.ts";
import type { Sleeper } from "./timers.ts";

type Out = Outbox<SwimEvent>;

interface MembershipParts {
  readonly delegate: SwimDelegate;
  readonly broadcasts: TransmitLimitedQueue<EncodedMessage>;
  readonly awareness: Awareness;
  readonly random: Random;
  readonly codec: SwimCodec;
  readonly joinGossip: JoinGossip | undefined;
}

export class Membership implements Sleeper {
  /** Set when we leave: from then on, we refute nothing about ourselves. */
  hasLeft = false;
  readonly duplicates: DuplicateFilter | undefined;
  private readonly suspicions = new Suspicions();
  private ownIncarnation = 0;
  /** While set, what we learn about others changes our table, but isn't passed on. */
  private isQuiet = false;
  /** An observer that has stood still passes nothing on before this time. */
  quietUntil: Instant = -Infinity;

  constructor(
    private readonly name: string,
    readonly table: MemberTable,
    private readonly config: SwimConfig,
    private readonly parts: MembershipParts,
  ) {
    this.duplicates = parts.codec.createDuplicateFilter?.();
  }

  /** When the first suspicion runs out. */
  get deadline(): Instant {
    return this.suspicions.deadline;
  }

  get suspectCount(): number {
    return this.suspicions.size;
  }

  /** Declares members dead whose suspicion has run out. */
  due(now: Instant, out: Out): void {
    for (const id of this.suspicions.expired(now)) {
      const { name } = this.table.identity(id);
      const incarnation = this.table.incarnation(id);
      this.conclude(() => this.dead(now, { kind: "dead", incarnation, node: name, from: this.name }, out));
    }
  }

  /** Our probe of a member has failed. `isLinkUp`: the one before it was answered. */
  probeFailed(now: Instant, { name, incarnation }: SwimMember, isLinkUp: boolean, out: Out): void {
    if (!this.config.onlyObserves)
      return this.suspect(now, { kind: "suspect", incarnation, node: name, from: this.name }, out);

    // Only our own timer gets shorter. In a small pool, it would wait for the accusation that we withhold.
    const id = this.table.find(name);
    const open = this.suspicions.get(id);
    if (isLinkUp && open?.confirm(this.name) === true) this.suspicions.set(id, open);
  }

  /**
   * An observer runs again after its process stood still. What it has queued and what waits in its socket is old: an
   * alive message from a minute ago would bring back a member that the pool has since forgotten.
   */
  resume(now: Instant): void {
    this.quietUntil = now + this.config.tcpTimeoutMs;
    for (const id of this.table.ids())
      if (this.table.name(id) !== this.name) this.parts.broadcasts.drop(this.table.name(id));
  }

  nextIncarnation(): number {
    this.ownIncarnation = (this.ownIncarnation + 1) >>> 0;
    return this.ownIncarnation;
  }

  /** Announces ourselves: at the start, and again when our meta changed. */
  announce(now: Instant, alive: Alive, out: Out, onFinished?: () => void): void {
    this.handleAlive(now, alive, out, { isBootstrap: true, onFinished });
  }

  /** Returns whether the message is settled, so that receiving it again would change nothing. */
  alive(now: Instant, alive: ReceivedAlive, out: Out): boolean {
    const refusal = this.refusalOf(alive);
    if (refusal === undefined) {
      return this.handleAlive(now, alive, out, { isBootstrap: false, onFinished: undefined });
    }
    out.event({ kind: "aliveRefused", name: alive.node, reason: refusal });
    return false;
  }

  suspect(now: Instant, suspect: Suspect, out: Out): void {
    const { table } = this;

    // Only an alive message introduces a member, and a lower incarnation has been refuted already.
    const id = table.find(suspect.node);
    if (id < 0 || suspect.incarnation < table.incarnation(id)) return;

    // A further accuser shortens the running suspicion; it must not start the time again.
    const open = this.suspicions.get(id);
    if (open !== undefined) return this.confirm(now, id, open, suspect, out);

    // A member that is gone stays gone until it says itself that it is alive.
    if (!table.isAlive(id)) return;

    // Nobody else may raise our incarnation, so nobody else can clear us.
    if (suspect.node === this.name) {
      return this.refute(id, suspect.incarnation, "suspect", suspect.from, out);
    }

    this.passOn(now, suspect);
    table.setIncarnation(id, suspect.incarnation);
    table.setState(id, "suspect", now);
    this.open(now, id, suspect, out);
  }

  /** Source: state.go deadNode. `onFinished` is called when our own goodbye has been spread. */
  dead(now: Instant, dead: Dead, out: Out, onFinished?: () => void): void {
    const { table } = this;

    // A death counts at an equal incarnation too: the member would have raised it to refute.
    const id = table.find(dead.node);
    if (id < 0 || dead.incarnation < table.incarnation(id)) return;

    this.suspicions.delete(id);

    // Passing on a death that we know of would keep the rumour going forever.
    if (table.isDeadOrLeft(id)) return;

    // Our own goodbye is a dead message too, and must not be refuted.
    if (dead.node === this.name && !this.hasLeft) {
      return this.refute(id, dead.incarnation, "dead", dead.from, out);
    }

    this.passOn(now, dead, onFinished);
    table.setIncarnation(id, dead.incarnation);
    table.setState(id, dead.node === dead.from ? "left" : "dead", now);
    out.event({ kind: "memberDead", member: table.member(id), from: dead.from });
  }

  /**
   * Merges the other side's table. A member that is dead there only becomes suspect here: the other side may
   * be wrong, or late. Source: state.go mergeState.
   */
  merge(now: Instant, rows: readonly PushPullNode[], out: Out): void {
    this.conclude(() => {
      this.mergeRows(now, rows, out);

      // A guest sends no row, and an observer only its own.
      if (this.config.onlyObserves && rows.length > 1) this.dropUnlisted(now, rows, out);
    });
  }

  private mergeRows(now: Instant, rows: readonly PushPullNode[], out: Out): void {
    for (const { name, ip, port, meta, incarnation, state, versions } of rows) {
      switch (state) {
        case "alive":
          this.alive(now, { kind: "alive", incarnation, node: name, ip, port, meta, versions }, out);
          break;
        case "left":
          this.dead(now, { kind: "dead", incarnation, node: name, from: name }, out);
          break;
        case "dead":
        case "suspect":
          this.suspect(now, { kind: "suspect", incarnation, node: name, from: this.name }, out);
          break;
      }
    }
  }

  /** An observer's probes fail nobody, so it would ping a member forever that died while it was away. */
  private dropUnlisted(now: Instant, rows: readonly PushPullNode[], out: Out): void {
    const listed = new Set([this.name, ...rows.map(({ name }) => name)]);
    for (const { name, incarnation } of this.table.rows())
      if (!listed.has(name)) this.dead(now, { kind: "dead", incarnation, node: name, from: this.name }, out);
  }

  /**
   * Removes members that are long dead, each time a pass over the table begins. Source: state.go resetNodes.
   */
  reap(now: Instant, out: Out): void {
    const forgotten = this.table.reap(this.config.gossipToTheDeadTimeMs, this.parts.random, now);

    // Without its row, an old alive message about a member is news again.
    if (forgotten.length > 0) this.duplicates?.clear();
    for (const name of forgotten) out.event({ kind: "memberReaped", name });
  }

  /** Why an alive message is ignored; undefined if it is not. */
  private refusalOf(alive: ReceivedAlive): string | undefined {
    // Refuting a late message about us would bring us back into the pool.
    if (this.hasLeft && alive.node === this.name) return "we have left";

    const { versions } = alive;
    // Differs from memberlist, which accepts an alive message without versions. Passing it on would crash old
    // agents.
    if (versions === undefined) return "it does not tell its versions";

    // Protocol versions begin at 1. A member with an empty range would make every push/pull fail (`incompatibility`).
    const [pMin, pMax] = versions;
    if (pMin === 0 || pMax === 0 || pMin > pMax) return `protocol versions ${pMin} to ${pMax} are no range`;

    if (alive.ip === "" || alive.node === "") return "it has no name or no address";
    if (!isAllowed(this.config, alive.ip)) return `${alive.ip} is not allowed here`;
    return this.parts.delegate.notifyAlive(alive);
  }

  /** Returns whether the message is settled. One about ourselves never is. */
  private handleAlive(
    now: Instant,
    alive: ReceivedAlive,
    out: Out,
    own: { readonly isBootstrap: boolean; readonly onFinished: (() => void) | undefined },
  ): boolean {
    const { table } = this;

    // Names come from the network, so the table needs a limit.
    const known = table.find(alive.node);
    if (known < 0 && table.isFull) return false;

    // Two agents may have been given one name. The first keeps it, whatever the incarnation of the second.
    const isMoved = known >= 0 && hasMoved(table, known, alive);
    if (isMoved && !this.mayMove(now, known)) {
      this.conflict(known, alive, out);
      return false;
    }

    const id = known >= 0 ? known : table.insert(identityOf(alive), this.parts.random, now);
    // For a new address, rumours that we have handled before may count again.
    if (isMoved) this.duplicates?.clear();

    // A member at a new address is a new process, which counts from 1 again. Our own incarnation isn't old news either:
    // an earlier process with our name may have used it for other meta.
    const isOurs = alive.node === this.name;
    const before = table.incarnation(id);
    const isOutdated = isOurs ? alive.incarnation < before : alive.incarnation <= before && !isMoved;
    if (isOutdated) return !isOurs;

    this.suspicions.delete(id);
    if (isOurs && !own.isBootstrap) this.denyAlive(id, alive, out);
    else this.believe(now, id, alive, out, own.onFinished);
    return !isOurs;
  }

  private believe(now: Instant, id: number, alive: ReceivedAlive, out: Out, onFinished?: () => void): void {
    const { table } = this;
    const was = table.member(id);
    if (this.parts.joinGossip?.isMuted === true) onFinished?.();
    else this.passOn(now, withVersions(alive), onFinished);

    table.setIdentity(id, identityOf(alive));
    table.setIncarnation(id, alive.incarnation);
    if (was.state !== "alive") table.setState(id, "alive", now);

    // A new member starts as dead in the table, so this covers first joins too.
    if (was.state === "dead" || was.state === "left") {
      out.event({ kind: "memberJoined", member: table.member(id) });
      return;
    }
    if (was.state === "suspect") {
      out.event({ kind: "memberRefuted", name: alive.node, incarnation: alive.incarnation });
    }
    if (!sameBytes(was.meta, alive.meta)) out.event({ kind: "memberUpdated", member: table.member(id) });
  }

  /**
   * An alive message about us that we did not send: an echo of ours, or from an earlier node with our name
   * and address.
   */
  private denyAlive(id: number, alive: ReceivedAlive, out: Out): void {
    const { meta, versions } = this.table.identity(id);
    const isEcho =
      alive.incarnation === this.table.incarnation(id) &&
      sameBytes(alive.meta, meta) &&
      sameVersions(alive.versions, versions);

    // Our refutation comes back by gossip too. Refuting an echo would never end.
    if (!isEcho) this.refute(id, alive.incarnation, "alive", "", out);
  }

  private mayMove(now: Instant, id: number): boolean {
    const state = this.table.state(id);
    const reclaimMs = this.config.deadNodeReclaimTimeMs;

    // A member that left has given up its name. A dead one may only be cut off.
    const isReclaimable = reclaimMs > 0 && this.table.goneMs(id, now) > reclaimMs;
    return state === "left" || (state === "dead" && isReclaimable);
  }

  private conflict(id: number, alive: ReceivedAlive, out: Out): void {
    const existing = this.table.member(id);
    this.parts.delegate.notifyConflict(existing, alive);
    out.event({ kind: "addressConflict", existing, other: { ip: alive.ip, port: alive.port } });
  }

  private open(now: Instant, id: number, { node, from, incarnation }: Suspect, out: Out): void {
    const { suspicionMult, suspicionMaxTimeoutMult, probeIntervalMs } = this.config;
    const n = this.table.size;
    // Neither we nor the suspect can confirm. If fewer other members exist than we want, we expect none.
    const wanted = suspicionMult - 2;
    const expected = n - 2 < wanted ? 0 : wanted;
    const minMs = suspicionTimeoutMs(suspicionMult, n, probeIntervalMs);
    const suspicion = new Suspicion(now, from, expected, minMs, suspicionMaxTimeoutMult * minMs);
    const until = this.suspicions.set(id, suspicion);
    const confirmationsExpected = expected;
    out.event({ kind: "memberSuspected", name: node, from, incarnation, confirmationsExpected, until });
  }

  private confirm(now: Instant, id: number, suspicion: Suspicion, suspect: Suspect, out: Out): void {
    const { node: name, from } = suspect;

    // Only a confirmation that counts is passed on, so that the rumour dies out.
    if (!suspicion.confirm(from)) return;

    const until = this.suspicions.set(id, suspicion);
    this.passOn(now, suspect);
    out.event({ kind: "suspicionConfirmed", name, from, confirmations: suspicion.confirmations, until });
  }

  /** Draws conclusions of our own, from a timer or a table. An observer keeps those to itself. */
  private conclude(change: () => void): void {
    this.isQuiet = this.config.onlyObserves;
    change();
    this.isQuiet = false;
  }

  private passOn(now: Instant, rumour: Alive | Suspect | Dead, onFinished?: () => void): void {
    const isWithheld = (this.isQuiet || now < this.quietUntil) && rumour.node !== this.name;

    // What is queued about the member is outdated either way.
    if (isWithheld) this.parts.broadcasts.drop(rumour.node);
    else this.spread(rumour.node, rumour, onFinished);
  }

  private spread(subject: string, rumour: Alive | Suspect | Dead, onFinished?: () => void): void {
    this.parts.broadcasts.queue(subject, this.parts.codec.encode(rumour), onFinished);
  }

  /** Refutes an accusation with a higher incarnation than it names. */
  private refute(
    id: number,
    accusedIncarnation: number,
    accusation: AccusationKind,
    from: string,
    out: Out,
  ): void {
    // After a restart, the pool may remember a higher incarnation of ours than we do.
    this.nextIncarnation();
    if (accusedIncarnation >= this.ownIncarnation) this.ownIncarnation = (accusedIncarnation + 1) >>> 0;
    const incarnation = this.ownIncarnation;
    this.table.setIncarnation(id, incarnation);

    const { address, meta, versions } = this.table.identity(id);
    const { ip, port } = address;
    const alive = { kind: "alive", incarnation, node: this.name, ip, port, meta, versions } as const;
    // Queued under our address, as upstream does, so that it does not replace queued messages about our name.
    this.spread(ip, withVersions(alive));
    out.event({ kind: "refuted", accusation, from, incarnation });

    // Being accused suggests that we are slow to answer. Source: Lifeguard, LHA-Probe.
    if (this.parts.awareness.apply(1))
      out.event({ kind: "awarenessChanged", score: this.parts.awareness.score });
  }
}

/** Whether a member may have this address. Source: config.go IPAllowed. */
export function isAllowed({ cidrsAllowed }: SwimConfig, ip: string): boolean {
  if (cidrsAllowed === undefined || cidrsAllowed.length === 0) return true;
  return cidrsAllowed.some((range) => cidrContains(range, ip));
}

function hasMoved(table: MemberTable, id: number, alive: ReceivedAlive): boolean {
  const { address } = table.identity(id);
  return address.port !== alive.port || address.ip !== alive.ip;
}

function identityOf({ node, ip, port, meta, versions }: ReceivedAlive): Identity {
  return { name: node, address: { ip, port }, meta, versions };
}

const NO_VERSIONS: Versions = [1, 5, 2, 0, 0, 0];

/** An alive message as we write it: always with six version bytes. */
function withVersions(alive: ReceivedAlive): Alive {
  return hasVersions(alive) ? alive : { ...alive, versions: NO_VERSIONS };
}

function hasVersions(alive: ReceivedAlive): alive is Alive {
  return alive.versions !== undefined;
}

/**
 * Stops gossip about joins while a test cluster is created. Its members learn of each other by push/pull;
 * gossip would only repeat this, with every member passing on every join up to sixteen times. Accusations and
 * deaths are passed on as always, and an accused member can still refute.
 */
export interface JoinGossip {
  isMuted: boolean;
}
