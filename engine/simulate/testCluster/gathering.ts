/**
 * Forms a pool quickly, with standard messages only. After a mass join, memberlist leaves the rest to gossip
 * and periodic push/pulls. Here each member joins through one that knows all earlier members, and those with
 * incomplete tables then exchange state with it again. Joins are not gossiped meanwhile.
 *
 * An exchange carries whole tables, so a large pool first forms √n groups of √n members. One member then
 * learns of all in a few short exchanges, and each other member needs a single long one.
 */
import type { SerfEvent } from "../../protocol/serf/events.ts";
import type { RunningNode } from "./runtime.ts";

/** Exchanges that run at the same time. */
const AT_ONCE = 8;
/** Maximum number of rounds; a join that fails is tried again in the next. */
const ROUNDS_MAX = 6;
/** Pools from this size on gather in groups first. */
const GROUPS_FROM = 64;

/** The part of a member that a gathering uses. */
export type Gatherable = Pick<RunningNode, "node" | "command">;

/** A pending join of one member through another. */
interface PendingJoin {
  readonly member: Gatherable;
  readonly through: Gatherable;
}

export class Gathering {
  private waiting: PendingJoin[];
  /** Batches of joins to run before the first check for incomplete tables. */
  private readonly prepared: PendingJoin[][];
  private readonly underWay = new Set<Gatherable>();
  private round = 1;
  private isDone = false;

  constructor(
    private readonly first: Gatherable,
    private readonly others: readonly Gatherable[],
    private readonly onDone: (isComplete: boolean) => void,
  ) {
    const groups = others.length < GROUPS_FROM ? [] : inGroups(others);
    const leaders = groups.length === 0 ? others : groups.flatMap(([leader]) => leader ?? []);
    this.prepared = [leaders.map((member) => ({ member, through: first }))];
    this.waiting = groups.flatMap(([through, ...members]) =>
      through === undefined ? [] : members.map((member) => ({ member, through })),
    );
  }

  begin(): void {
    this.next();
  }

  handle(member: Gatherable, event: SerfEvent): void {
    if (event.kind !== "joinFinished" || !this.underWay.delete(member)) return;
    this.next();
  }

  private next(): void {
    while (this.underWay.size < AT_ONCE) {
      const meeting = this.waiting.shift();
      if (meeting === undefined) break;
      const { member, through } = meeting;
      this.underWay.add(member);
      const addresses = [through.node.address];
      member.command({ kind: "join", join: this.round, addresses, ignoreOld: true });
    }
    if (this.underWay.size === 0 && !this.isDone) this.roundIsOver();
  }

  private roundIsOver(): void {
    const prepared = this.prepared.shift();
    if (prepared !== undefined) {
      this.waiting = prepared;
      return this.next();
    }
    const lacking = [this.first, ...this.others].filter((member) => !this.isComplete(member));
    if (lacking.length === 0 || this.round === ROUNDS_MAX) {
      this.isDone = true;
      return this.onDone(lacking.length === 0);
    }
    this.round += 1;
    // Only a failed join leaves the first member's table incomplete. If all other tables are complete, we can't tell
    // which join failed, so retry them all.
    const again = lacking.filter((member) => member !== this.first);
    const next = again.length > 0 ? again : this.others;
    this.waiting = next.map((member) => ({ member, through: this.first }));
    this.next();
  }

  private isComplete({ node }: Gatherable): boolean {
    return node.members.size >= this.others.length + 1;
  }
}

/** Splits members into √n groups of √n. */
function inGroups(members: readonly Gatherable[]): Gatherable[][] {
  const size = Math.ceil(Math.sqrt(members.length));
  return Array.from({ length: Math.ceil(members.length / size) }, (_, index) =>
    members.slice(index * size, (index + 1) * size),
  );
}
