/**
 * The members that the guest knows, and which of them to ping next. Only endpoints that the transport has
 * admitted are asked; addresses outside the confirmed ranges are only shown.
 */
import { formatAddress, type Address } from "../../../base/address.ts";
import type { Random } from "../../../base/random.ts";
import { t } from "../../../base/message.ts";
import type { Instant } from "../../../base/time.ts";
import { clusterName, isServer } from "../../../diagnose/evidence/member.ts";
import { hostOf } from "../../../view/members/ringRoles.ts";
import { agentFacts } from "../../../protocol/products/agentFacts.ts";
import { decodeTags } from "../../../protocol/serf/tags.ts";
import type { ReceivedAlive, Suspect } from "../../../protocol/wire/messages.ts";
import type { PushPullColumns } from "../../../protocol/wire/pushPullColumns.ts";
import { FollowUps, type Target } from "../findings/followUps.ts";
import { isObserverRow } from "../members/joinedObservers.ts";
import { readMemberList } from "../members/memberList.ts";
import { Endpoint, type GuestTransport } from "./guestTransport.ts";
import type { ListedState, ReadSchedule } from "./readSchedule.ts";

/** This many newcomers are read before all other members. */
const NEWCOMERS_MAX = 3;
const STAND_INS_MAX = 7;

export class Rounds {
  readonly followUps = new FollowUps();
  private targets: Target[] = [];
  private nextTarget = 0;
  /** The last answer. Tags are decoded only for the few members that are in doubt. */
  private rows: PushPullColumns | undefined;
  /**
   * The addresses of all members in the last answer, including dead ones, and of members behind a partition.
   */
  private addresses: ReadonlyMap<string, Address> = new Map();

  constructor(
    private readonly transport: GuestTransport,
    private readonly reads: ReadSchedule,
    seed: Address,
    private readonly random: Random,
  ) {
    this.begin(seed);
  }

  begin(seed: Address): void {
    const admitted = this.transport.admit(seed);
    if (admitted instanceof Endpoint) this.reads.setSeed(admitted);
  }

  /** Gossip says that a member is alive. If it is new or had failed, it is read next. */
  addNewcomer(address: Address): void {
    if (this.addresses.size === 0) return;
    const endpoint = this.transport.admit(address);
    if (endpoint instanceof Endpoint && this.reads.newcomers < NEWCOMERS_MAX) this.reads.add(endpoint, true);
  }

  /**
   * The member at this endpoint has given no list. If it is the last that answered, the servers of its datacenter are read
   * from now on. In a pool without Serf, any peer will do.
   */
  findStandIns({ text }: Endpoint): void {
    const { rows } = this;
    if (rows === undefined || this.targets.some(({ endpoint }) => endpoint.text !== text)) return;

    const { members, reporter, kind } = readMemberList(rows, text);
    const asked = members.get(reporter);
    if (asked === undefined) return;
    const standIns = [...members.values()]
      .filter((member) => member !== asked && member.state === "alive")
      .filter(
        (member) => kind === "memberlist" || (isServer(member) && clusterName(member) === clusterName(asked)),
      )
      .flatMap(({ ip, port }) => this.transport.admitServer({ ip, port }) ?? []);
    for (const endpoint of standIns.slice(0, STAND_INS_MAX)) this.reads.add(endpoint, true);
  }

  /** Number of alive members that may be contacted. */
  get targetCount(): number {
    return this.targets.length;
  }

  /** The next member to ping. Undefined if we have given up on that member: a ping would only make it log an error. */
  nextToPing(): Target | undefined {
    const target = this.followUps.nextToPing() ?? this.nextInTurn();
    const isGivenUp = target !== undefined && this.reads.at(target.endpoint.text)?.isGivenUp === true;
    return isGivenUp ? undefined : target;
  }

  /** Follows up on gossip that a member is suspected, has refuted a suspicion, or is back. */
  followUp(message: Suspect | ReceivedAlive): void {
    const listed = this.targets.find(({ name }) => name === message.node);
    if (message.kind === "suspect") {
      if (listed !== undefined) this.followUps.add(listed, "doubted");
    } else if (listed !== undefined) this.followUps.recordIncarnation(listed, message.incarnation);
    else {
      const endpoint = this.transport.admit(message);
      if (endpoint instanceof Endpoint)
        this.followUps.add({ name: message.node, endpoint, incarnation: message.incarnation }, "doubted");
    }
  }

  missedPing(now: Instant, target: Target): void {
    if (this.targetAt(target.endpoint)?.name === target.name) this.followUps.add(target, "missed");
    this.reads.pinged(now, target.endpoint, false, this.isServer(target.name));
  }

  isServer(name: string): boolean {
    const row = this.rows?.names.indexOf(name) ?? -1;
    return this.rows !== undefined && row >= 0 && isServerAt(this.rows, row);
  }

  /** The alive member at an endpoint. */
  targetAt({ text }: Endpoint): Target | undefined {
    return this.targets.find(({ endpoint }) => endpoint.text === text);
  }

  /** The name of the failed member at an endpoint. */
  failedAt({ text }: Endpoint): string | undefined {
    if (this.reads.at(text)?.listed !== "failed") return undefined;
    return [...this.addresses].find(([, address]) => formatAddress(address) === text)?.[0];
  }

  /**
   * A member has answered one of the user's probes, so its list can be read too. Otherwise only those are read that were
   * once listed as running, and a guest that starts after a block would never read the far side.
   */
  probeAnswered(endpoint: Endpoint): void {
    const isListed = this.addresses.values().some((address) => formatAddress(address) === endpoint.text);
    if (isListed) this.reads.add(endpoint, true);
  }

  private nextInTurn(): Target | undefined {
    if (this.nextTarget >= this.targets.length) {
      this.nextTarget = 0;
      this.shuffle();
    }
    this.nextTarget += 1;
    return this.targets[this.nextTarget - 1];
  }

  /** A member's endpoint from the last answer, falling back to `lastAt`. A string says why it can't be contacted. */
  find(name: string, lastAt?: Address): Endpoint | string {
    const address = this.addresses.get(name) ?? lastAt;
    return address === undefined
      ? t`no member is called ${JSON.stringify(name)}`
      : this.transport.admit(address);
  }

  /** Whether an answer can be from this pool: it must share a member with earlier answers. */
  fits(rows: PushPullColumns): boolean {
    if (this.addresses.size === 0 || rows.names.some((name) => this.addresses.has(name))) return true;
    // All members of a ring may have restarted, and have new names.
    const hosts = new Set(this.transport.isRing ? [...this.addresses.keys()].map(hostOf) : []);
    return rows.names.some((name) => hosts.has(hostOf(name)));
  }

  /**
   * Updates the members from an answer; alive ones may be pinged and read. `left` has the names that Serf
   * lists as left, and `from` is the address that has answered.
   */
  learn(now: Instant, rows: PushPullColumns, left: ReadonlySet<string> = new Set(), from = ""): void {
    const targets: Target[] = [];
    const addresses = new Map<string, Address>();
    const before = new Map(this.targets.map(({ name, incarnation }) => [name, incarnation]));
    const listed = new Map<string, ListedState>();
    let newcomers = 0;

    for (let row = 0; row < rows.count; row += 1) {
      // An observer lists only itself, and its network says nothing about the pool.
      if (isObserverRow(rows, row)) continue;

      const name = rows.names[row] ?? "";
      const address = { ip: rows.ip(row), port: rows.ports[row] ?? 0 };
      addresses.set(name, address);

      const state = rows.state(row);
      const text = formatAddress(address);
      if (state === "dead" || state === "left") {
        // Its address may belong to another member by now.
        if (!listed.has(text)) listed.set(text, state === "left" || left.has(name) ? "left" : "failed");
        continue;
      }
      listed.set(text, state);
      if (state === "suspect") this.reads.hint(now, isServerAt(rows, row));
      if (text === from) this.transport.listsItself(address);

      const endpoint = this.transport.admit(address);
      if (!(endpoint instanceof Endpoint)) continue;
      const isBack = this.addresses.size > 0 && !before.has(name);
      const isNew = isBack && newcomers < NEWCOMERS_MAX;
      if (this.reads.add(endpoint, isNew) && isNew) newcomers += 1;

      const target = { name, endpoint, incarnation: rows.incarnations[row] ?? 0 };
      targets.push(target);
      if (target.incarnation > (before.get(name) ?? Infinity))
        this.followUps.recordIncarnation(target, target.incarnation);
      if (state === "suspect" || isBack) this.followUps.add(target, "doubted");
    }

    // Members forget dead peers within a minute. Keep the addresses of those that we still ask.
    const forgotten = [...this.addresses].filter(([name]) => !addresses.has(name));
    for (const [name, address] of forgotten)
      if (left.has(name) && !listed.has(formatAddress(address))) listed.set(formatAddress(address), "left");
    this.reads.learn(rows.count, listed);
    for (const [name, address] of forgotten)
      if (this.reads.at(formatAddress(address)) !== undefined) addresses.set(name, address);

    this.rows = rows;
    this.addresses = addresses;
    this.targets = inOrderOf(this.targets, targets);
    // A member that came back and can't be reached fails again at once, before pings have shown why.
    this.followUps.keepOnly(
      ({ name, endpoint }, isFresh) =>
        this.targetAt(endpoint)?.name === name || (isFresh && listed.get(endpoint.text) === "failed"),
    );
  }

  private shuffle(): void {
    for (let i = this.targets.length - 1; i > 0; i -= 1) {
      const j = this.random.below(i + 1);
      const a = this.targets[i];
      const b = this.targets[j];
      if (a !== undefined && b !== undefined) [this.targets[i], this.targets[j]] = [b, a];
    }
  }
}

function isServerAt(rows: PushPullColumns, row: number): boolean {
  const tags = decodeTags(rows.meta(row));
  return tags.ok && agentFacts(Object.fromEntries(tags.value)).role === "server";
}

/** Sorts `targets` as they were in `before`, so that a round of pings goes on and skips no member. */
function inOrderOf(before: readonly Target[], targets: readonly Target[]): Target[] {
  const byName = new Map(targets.map((target) => [target.name, target]));
  const kept = before.flatMap(({ name }) => byName.get(name) ?? []);
  return [...new Set([...kept, ...targets])];
}
