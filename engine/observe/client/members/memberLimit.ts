/**
 * Gives new names their rows, so that the table follows the pool's size and not its past. A newcomer takes the row of a
 * member that is long gone. At the limit, it takes that of any member with a worse `RANK`.
 */
import { msg } from "../../../base/message.ts";
import {
  allIds,
  stateCode,
  stateOf,
  type MemberId,
  type MemberState,
  type PoolProblem,
} from "../../../view/pool/poolView.ts";
import { wholeText } from "../../../view/text/formatting.ts";
import type { ViewTable } from "./viewTable.ts";

/** The default limit on members. One is needed because names come from the network. */
const MEMBERS_MAX = 20_000;
/**
 * Longer names fit in no gossip packet, so no agent can have them. Source: memberlist config.go,
 * UDPBufferSize.
 */
const NAME_LENGTH_MAX = 1_400;
/** Rows of reaped members tell incidents what has become of them. This many stay, and all that are this young. */
const REAPED_KEPT = { count: 1_000, ms: 600_000 };

/** Who is kept first. Leaving out a member of a rank after `failed` loses nothing that a report needs. */
const RANK = { server: 0, running: 1, failed: 2, reapedServer: 3, left: 4, reaped: 5 } as const;

/** What a list says of a member. */
export interface Standing {
  readonly state: MemberState;
  readonly isServer: boolean;
}

export interface NameList {
  readonly names: readonly string[];
  /** Undefined for a name that is to get no row. */
  readonly standingAt: (index: number) => Standing | undefined;
  /** A member that it lacks is gone. */
  readonly isWhole?: boolean;
}

interface Ranked {
  readonly name: string;
  readonly rank: number;
}

export class MemberLimit {
  private readonly leftOut = new Set<string>();
  private isMisnamed = false;
  /** The rows that may be given away below the limit, the oldest last. Found at most once for each list. */
  private spare: MemberId[] | undefined;

  /** `handOver` must clear the row, and give it to that name. */
  constructor(
    private readonly table: ViewTable,
    private readonly handOver: (nowMs: number, id: MemberId, name: string) => void,
    private readonly membersMax = MEMBERS_MAX,
  ) {}

  /** Call it before each new member list. */
  begin(): void {
    this.leftOut.clear();
    this.isMisnamed = false;
    this.spare = undefined;
  }

  /** Gives a row to each name that there is room for. */
  admit(nowMs: number, list: NameList): void {
    const newcomers: Ranked[] = [];
    for (const [index, name] of list.names.entries()) {
      const standing = this.isNew(name) ? list.standingAt(index) : undefined;
      if (standing !== undefined) newcomers.push({ name, rank: rankOf(standing) });
    }
    if (newcomers.length === 0) return;

    const indexes = new Map(list.names.map((name, index) => [name, index]));
    this.spare = this.spareRows(nowMs).filter((id) => !indexes.has(this.table.name(id)));
    if (newcomers.length > this.membersMax - this.table.count + this.spare.length)
      this.admitByRank(nowMs, newcomers, list, indexes);
    else for (const { name } of newcomers) this.rowFor(nowMs, name);
  }

  /** The row of a name. A new one, as from gossip, gets none at the limit: only a list decides who makes room. */
  rowFor(nowMs: number, name: string): MemberId | undefined {
    const known = this.table.find(name);
    if (known !== undefined || !this.isNew(name)) return known;

    const spare = (this.spare ??= this.spareRows(nowMs));
    for (let id = spare.pop(); id !== undefined; id = spare.pop()) {
      if (!this.isReaped(id)) continue;
      this.handOver(nowMs, id, name);
      return id;
    }
    return this.table.count < this.membersMax ? this.table.idOf(name, nowMs) : undefined;
  }

  problems(): readonly PoolProblem[] {
    const problems: PoolProblem[] = [];

    if (this.leftOut.size > 0) {
      problems.push({
        kind: "tooLarge",
        message: msg`Lanekeeper's limit is ${wholeText(this.membersMax)} members, so ${wholeText(this.leftOut.size)} more are left out.`,
        advice: msg`Force-leave the members that are gone for good. In VS Code, the setting lanekeeper.observe.maxMembers raises the limit.`,
      });
    }

    if (this.isMisnamed) {
      problems.push({
        kind: "garbage",
        message: msg`Names of more than ${wholeText(NAME_LENGTH_MAX)} characters are left out, because no gossip packet can carry them.`,
        advice: msg`Find out what answers at that address. It isn't an agent.`,
      });
    }

    return problems;
  }

  private isNew(name: string): boolean {
    if (name.length <= NAME_LENGTH_MAX) return this.table.find(name) === undefined;
    this.isMisnamed = true;
    return false;
  }

  private admitByRank(
    nowMs: number,
    newcomers: Ranked[],
    { standingAt, isWhole }: NameList,
    indexes: ReadonlyMap<string, number>,
  ): void {
    const { table } = this;
    const holders = this.movableRows()
      .map((id) => {
        const name = table.name(id);
        const index = indexes.get(name);
        const listed = index === undefined ? undefined : standingAt(index);
        const state = listed?.state ?? (isWhole ? "reaped" : stateOf(table.columns.state[id]));
        return { id, name, rank: rankOf({ state, isServer: listed?.isServer || table.isServer(id) }) };
      })
      .sort(byRank);

    for (const newcomer of newcomers.sort(byRank)) {
      const worst = holders.at(-1);
      if (table.find(newcomer.name) !== undefined) continue;

      if (table.count < this.membersMax) table.idOf(newcomer.name, nowMs);
      else if (worst === undefined || worst.rank <= newcomer.rank) this.leaveOut(newcomer);
      else {
        holders.pop();
        this.leaveOut(worst);
        this.handOver(nowMs, worst.id, newcomer.name);
      }
    }
  }

  private leaveOut({ name, rank }: Ranked): void {
    if (rank <= RANK.failed) this.leftOut.add(name);
  }

  private spareRows(nowMs: number): MemberId[] {
    const { table } = this;
    if (table.count <= REAPED_KEPT.count) return [];

    return this.movableRows()
      .filter((id) => this.isReaped(id))
      .map((id) => ({ id, sinceMs: table.columns.stateSinceMs[id] ?? 0, isServer: table.isServer(id) }))
      .sort((a, b) => Number(b.isServer) - Number(a.isServer) || b.sinceMs - a.sinceMs)
      .slice(REAPED_KEPT.count)
      .flatMap(({ id, sinceMs }) => (nowMs - sinceMs >= REAPED_KEPT.ms ? id : []));
  }

  /** The first row keeps its member, because its `firstSeenMs` dates the start of the watch. */
  private movableRows(): MemberId[] {
    return allIds(this.table).slice(1);
  }

  private isReaped(id: MemberId): boolean {
    return this.table.columns.state[id] === stateCode("reaped");
  }
}

function rankOf({ state, isServer }: Standing): number {
  if (state === "reaped") return isServer ? RANK.reapedServer : RANK.reaped;
  if (isServer) return RANK.server;
  return state === "left" || state === "failed" ? RANK[state] : RANK.running;
}

function byRank(a: Ranked, b: Ranked): number {
  return a.rank - b.rank;
}
