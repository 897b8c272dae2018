/**
 * What one node believes about each member, in columns: 4 to 6 bytes per member in most pools.
 *
 *     column       by        holds
 *     order        position  name numbers in the order they are probed
 *     row          name      identity number · 4 + state; 0 for a name this table does not know
 *     incarnation  name      the last believed
 *     goneSince    name      when it died or left; only of those who did
 *
 * A new member enters at a random position, so that the time to its first probe is short on average. Source:
 * SWIM §4.3; memberlist state.go nodeState, aliveNode, resetNodes; util.go kRandomNodes, moveDeadNodes.
 */
import type { Random } from "../../base/random.ts";
import type { Instant } from "../../base/time.ts";
import type { NodeState, PushPullNode } from "../wire/messages.ts";
import { SharedColumn } from "./column.ts";
import { Identities, type Identity } from "./identities.ts";

/** A member as the layers above see it: a value, made on request. */
export interface SwimMember extends Identity {
  readonly incarnation: number;
  readonly state: NodeState;
}

/** Longest meta. Source: memberlist net.go, MetaMaxSize. */
export const META_BYTES_MAX = 512;

/** Indexed by the state's number in a row, which is upstream's. */
const STATES: readonly NodeState[] = ["alive", "suspect", "dead", "left"];
const STATE_NUMBER = { alive: 0, suspect: 1, dead: 2, left: 3 } as const;

/** The most members that a table takes: a push/pull cannot carry more. Source: net.go, maxPushStateNodes. */
const MEMBERS_MAX = 1_048_576;

/**
 * From this size on, copies of a table share its order: ten thousand orders of ten thousand members would
 * take 200 MB.
 */
const SHARED_ORDER_MIN = 2_048;

type Order = Uint16Array<ArrayBuffer> | Uint32Array<ArrayBuffer>;

export class MemberTable {
  private order: Order = new Uint16Array(0);
  /**
   * While other tables share `order`: this table's start and step in it, which makes each member's order look
   * random.
   */
  private walk: { readonly start: number; readonly step: number } | undefined;
  private row = new SharedColumn();
  private incarnations = new SharedColumn();
  private goneSince = new Map<number, Instant>();
  private count = 0;

  constructor(readonly identities: Identities = new Identities()) {}

  /** Rows, the dead and left included: upstream's estNumNodes. */
  get size(): number {
    return this.count;
  }

  /** The number of a name that this table knows, -1 if it doesn't. */
  find(name: string): number {
    const id = this.identities.nameId(name);
    return id >= 0 && this.row.get(id) !== 0 ? id : -1;
  }

  /** The member at a position of the probe order, 0 ≤ position < size. */
  at(position: number): number {
    const { walk } = this;
    return this.order[walk === undefined ? position : (walk.start + position * walk.step) % this.count] ?? -1;
  }

  state(id: number): NodeState {
    return STATES[this.row.get(id) & 3] ?? "alive";
  }

  isAlive(id: number): boolean {
    return (this.row.get(id) & 3) === STATE_NUMBER.alive;
  }

  isDeadOrLeft(id: number): boolean {
    return (this.row.get(id) & 3) >= STATE_NUMBER.dead;
  }

  incarnation(id: number): number {
    return this.incarnations.get(id);
  }

  identity(id: number): Identity {
    return this.identities.identity(this.row.get(id) >>> 2);
  }

  name(id: number): string {
    return this.identities.name(id);
  }

  /** ms since a member died or left, 0 if it did neither. */
  goneMs(id: number, now: Instant): number {
    return now - (this.goneSince.get(id) ?? now);
  }

  member(id: number): SwimMember {
    // Copied field by field: a spread would take a tenth of a node's whole running time.
    const { name, address, meta, versions } = this.identity(id);
    return { name, address, meta, versions, incarnation: this.incarnation(id), state: this.state(id) };
  }

  /** All members as a push/pull lists them. */
  rows(): PushPullNode[] {
    return Array.from({ length: this.count }, (_, position) => {
      const id = this.at(position);
      const { name, address, meta, versions } = this.identity(id);
      const { ip, port } = address;
      return { name, ip, port, meta, incarnation: this.incarnation(id), state: this.state(id), versions };
    });
  }

  *ids(): IterableIterator<number> {
    for (let position = 0; position < this.count; position += 1) yield this.at(position);
  }

  get isFull(): boolean {
    return this.count >= MEMBERS_MAX;
  }

  /** Adds a new member as dead with incarnation 0; the alive message that follows raises it. */
  insert(identity: Identity, random: Random, now: Instant): number {
    const id = this.identities.useName(identity.name);
    this.ownOrder();
    this.reserve();
    this.row.set(id, 4 * this.identities.useIdentity(id, identity) + STATE_NUMBER.dead);
    this.incarnations.set(id, 0);
    this.goneSince.set(id, now);
    const offset = this.count === 0 ? 0 : random.below(this.count);
    this.order[this.count] = this.order[offset] ?? 0;
    this.order[offset] = id;
    this.count += 1;
    return id;
  }

  setIdentity(id: number, identity: Identity): void {
    const old = this.row.get(id);
    const next = this.identities.useIdentity(id, identity);
    this.identities.releaseIdentity(id, old >>> 2);
    if (next !== old >>> 2) this.row.set(id, 4 * next + (old & 3));
  }

  setIncarnation(id: number, incarnation: number): void {
    this.incarnations.set(id, incarnation);
  }

  setState(id: number, state: NodeState, now: Instant): void {
    this.row.set(id, ((this.row.get(id) & ~3) | STATE_NUMBER[state]) >>> 0);
    if (state === "dead" || state === "left") this.goneSince.set(id, now);
    else this.goneSince.delete(id);
  }

  /**
   * Removes members that died or left more than `keepMs` ago and shuffles the rest; returns the removed
   * names.
   */
  reap(keepMs: number, random: Random, now: Instant): string[] {
    this.ownOrder();
    const forgotten: string[] = [];
    let kept = 0;
    for (let position = 0; position < this.count; position += 1) {
      const id = this.at(position);

      // The dead are kept for a while, so that they still get gossip and an old alive message can't revive them.
      if (this.isDeadOrLeft(id) && this.goneMs(id, now) > keepMs) {
        forgotten.push(this.name(id));
        this.forget(id);
      } else {
        this.order[kept] = id;
        kept += 1;
      }
    }
    this.count = kept;
    this.shuffle(random);
    return forgotten;
  }

  /**
   * Replaces the content by a copy of another table that shares our identities; for simulations that start
   * converged.
   */
  copyFrom(other: MemberTable, random: Random): void {
    for (const id of [...this.ids()]) this.forget(id);
    this.row = other.row.copy();
    this.incarnations = other.incarnations.copy();
    this.goneSince = new Map(other.goneSince);
    this.count = other.count;

    // A table that already shares its order was prepared by an earlier copy.
    if (other.walk === undefined)
      for (const id of other.ids()) this.identities.keep(id, other.row.get(id) >>> 2);

    if (this.count < SHARED_ORDER_MIN) {
      this.order = other.order.slice(0, this.count);
      this.walk = undefined;
      return this.shuffle(random);
    }

    other.walk ??= { start: 0, step: 1 };
    this.order = other.order;

    // Only a step that shares no factor with the size visits every member.
    let step = 0;
    while (!areCoprime(step, this.count)) step = random.below(this.count);
    this.walk = { start: random.below(this.count), step };
  }

  /** Whether another table that shares our identities has the same members in the same states. */
  agreesWith({ row }: MemberTable): boolean {
    return this.row.isSame(row);
  }

  /**
   * Picks up to `k` different random members that `suits` accepts. Looks at all members of a small table; in
   * a larger one, 3n draws may miss some.
   */
  pick(k: number, random: Random, suits: (id: number) => boolean): number[] {
    const picked: number[] = [];
    if (this.count < 3 * k) {
      const shuffled = this.order.slice(0, this.count);
      shuffle(shuffled, random);
      for (const id of shuffled) if (picked.length < k && suits(id)) picked.push(id);
      return picked;
    }
    for (let draw = 0; draw < 3 * this.count && picked.length < k; draw += 1) {
      const id = this.order[random.below(this.count)] ?? -1;
      if (suits(id) && !picked.includes(id)) picked.push(id);
    }
    return picked;
  }

  private forget(id: number): void {
    this.identities.releaseIdentity(id, this.row.get(id) >>> 2);
    this.row.set(id, 0);
    this.goneSince.delete(id);
    this.identities.releaseName(id);
  }

  private ownOrder(): void {
    if (this.walk === undefined) return;
    this.order = this.order.subarray(0, this.count).map((_, position) => this.at(position));
    this.walk = undefined;
  }

  private shuffle(random: Random): void {
    shuffle(this.order.subarray(0, this.count), random);
  }

  /** Makes room in the probe order. Its cells become wider once a name number needs more than 16 bits. */
  private reserve(): void {
    const { order, count } = this;
    const isWide = this.identities.nameIdEnd > 0x1_0000;
    const wasWide = order instanceof Uint32Array;
    if (count < order.length && isWide === wasWide) return;
    const length = Math.max(count + 1, Math.min(2 * count, count + 256), 8);
    this.order = isWide ? new Uint32Array(length) : new Uint16Array(length);
    this.order.set(order.subarray(0, count));
  }
}

function areCoprime(a: number, b: number): boolean {
  return a === 0 ? b === 1 : areCoprime(b % a, a);
}

/** A Fisher–Yates shuffle. */
function shuffle(ids: Order, random: Random): void {
  for (let i = ids.length - 1; i > 0; i -= 1) {
    const j = random.below(i + 1);
    const swapped = ids[i] ?? 0;
    ids[i] = ids[j] ?? 0;
    ids[j] = swapped;
  }
}
