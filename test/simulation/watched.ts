/** A pool in virtual time and somebody who watches it: machines of one subnet, without tags, so only the clock can tell. */
import { formatAddress } from "../../engine/base/address.ts";
import { SeededRandom } from "../../engine/base/random.ts";
import { sidesByOrigin } from "../../engine/diagnose/evidence/member.ts";
import { ownTable } from "../../engine/observe/client/members/ownTable.ts";
import { isMerge } from "../../engine/view/kinds/findingKinds.ts";
import { Observer } from "../../engine/observe/client/observer.ts";
import type { SerfProcess } from "../../engine/simulate/world/serfWorld.ts";
import { SerfPool } from "./stories/serfPool.ts";
import { ORIGINS } from "../../engine/view/pool/columns.ts";
import { memberRow, type PoolInfo, type PoolView } from "../../engine/view/pool/poolView.ts";

const INFO: PoolInfo = {
  id: "p",
  name: "p",
  kind: "serf",
  plane: "lan",
  attach: "shadow",
  environment: "unknown",
  encrypted: false,
};

/** `seed`: as without ranges, only the first member is asked; `api`: its list and its clock, as HTTP and RPC tell them. */
export type Way = "all" | "seed" | "api";

/** Time between two answers, ms. */
const EVERY_MS = 5_000;

export interface Sides {
  readonly own: readonly string[];
  readonly came: readonly string[];
  readonly either: readonly string[];
}

/** Who belongs to which pool, as far as it can be known; undefined if no two have met. */
export function sidesOf({ viewBuilder: { table } }: Observer): Sides | undefined {
  const members = Array.from({ length: table.count }, (_, id) => {
    const origin = ORIGINS[table.columns.origin[id] ?? 0] ?? "unknown";
    return { name: table.name(id), ...(origin === "unknown" ? {} : { origin }) };
  });
  const sides = sidesByOrigin(members);
  const named = (side: readonly { readonly name: string }[]): string[] => side.map(({ name }) => name).sort();
  return sides && { own: named(sides.own), came: named(sides.came), either: named(sides.either) };
}

export class Watched {
  readonly pool: SerfPool;
  readonly random: SeededRandom;
  readonly observer: Observer;
  /** All mixes that were ever shown. */
  readonly alarms = new Set<string>();
  private readonly readAt = new Map<string, number>();

  /** A pool of `size` members that joined one after the other. */
  constructor(
    seed: number,
    size: number,
    private readonly way: Way = "all",
  ) {
    this.observer = new Observer({ ...INFO, attach: way === "api" ? "api" : "shadow" });
    this.random = new SeededRandom(seed);
    this.pool = new SerfPool(seed);
    this.grow("own", size);
  }

  /** A number from `from` to `to`. */
  some(from: number, to: number): number {
    return from + this.random.below(to - from + 1);
  }

  one<Item>(of: readonly Item[]): Item {
    const item = of[this.random.below(of.length)];
    if (item === undefined) throw new Error("there is nothing to choose from");
    return item;
  }

  /** Adds members that join this pool, each `everyMs` later. */
  grow(name: string, size: number, everyMs = 1_000): SerfProcess[] {
    return Array.from({ length: size }, (_, i) => {
      const member = this.pool.add(`${name}-${i + 1}`);
      this.pool.run(everyMs);
      return member;
    });
  }

  /** Begins a pool of its own, in which `ticks` joins and leaves have passed between every two members. */
  other(name: string, size: number, ticks = 0): SerfProcess[] {
    const members: SerfProcess[] = [];
    for (let i = 1; i <= size; i += 1) {
      const member = this.pool.add(`${name}-${i}`, members[0] ?? null);
      members.push(member);
      this.pool.run(2_000);
      const now = member.node.membership.clock.time + ticks;
      if (ticks > 0) for (const each of members) each.node.membership.clock.witness(now);
    }
    return members;
  }

  /** Reads members as a guest does: whoever came last first, then the one that was not read for longest. */
  watch(forMs: number): void {
    for (let passed = 0; passed < forMs; passed += EVERY_MS) {
      this.pool.run(EVERY_MS);
      this.read();
      for (const mix of this.mixes) this.alarms.add(mix);
    }
  }

  private read(): void {
    if (this.way === "api") return this.readApi();
    const listed = new Set(this.names);
    const there = this.pool.members.filter(({ node }) => listed.has(node.name));
    const member =
      this.way === "seed" || listed.size === 0
        ? this.pool.members[0]
        : there.toReversed().sort((a, b) => this.lastRead(a) - this.lastRead(b))[0];
    const table = member === undefined ? undefined : ownTable(member.node);
    if (member === undefined || table === undefined) return;
    this.readAt.set(member.node.name, this.pool.world.now);
    this.observer.handleState(this.nowMs, formatAddress(member.node.address), table.rows, table.serf);
  }

  private readApi(): void {
    const machine = this.pool.members[0]?.node;
    if (machine === undefined) return;
    this.observer.handleReading(this.nowMs, {
      reporter: "127.0.0.1:7373",
      self: undefined,
      members: [...machine.members.all()].map(({ name, status, ip, port }) => ({
        name,
        ip,
        port,
        status,
        tags: [],
        versions: [1, 5, 2, 2, 5, 4],
      })),
      partial: undefined,
      clock: machine.membership.clock.time,
      isEncrypted: undefined,
      problems: [],
      raft: undefined,
      coordinates: [],
    });
  }

  private lastRead({ node }: SerfProcess): number {
    return this.readAt.get(node.name) ?? -1;
  }

  private get nowMs(): number {
    return this.pool.world.wallMs;
  }

  /** The mixes that are shown now, each with its certainty and members. */
  get mixes(): readonly string[] {
    const { names } = this;
    return this.observer.viewBuilder
      .get("findings")
      .filter(isMerge)
      .map(
        ({ certainty, members }) =>
          `${certainty}: ${members
            .map((id) => names[id])
            .sort()
            .join(" ")}`,
      );
  }

  get sides(): Sides | undefined {
    return sidesOf(this.observer);
  }

  get view(): PoolView {
    return this.observer.viewBuilder.snapshot(this.nowMs);
  }

  private get names(): readonly string[] {
    const { view } = this;
    return Array.from({ length: view.count }, (_, id) => memberRow(view, id).name);
  }
}
