/**
 * A failure counts once the followed member has heard of it. Just after a cut, the other side gives up on healthy members
 * of the side that is shown, and nothing tells its lists apart yet. So such a report waits for the followed member's
 * next list, which is asked for at once.
 */
import type { MemberId } from "../../../view/pool/poolView.ts";
import type { ListedStates } from "./answer.ts";
import type { MemberReport } from "./belief.ts";
import type { PartitionSide } from "./stateRules.ts";

/** `by` is where the report comes from, and `via` the `ip:port` of the member that told us. */
export interface HeardReport {
  readonly report: MemberReport;
  readonly by: string;
  readonly via?: string | undefined;
}

export class UnheardFailures {
  private readonly waiting = new Map<MemberId, HeardReport>();

  constructor(
    private readonly partition: PartitionSide,
    private readonly apply: (nowMs: number, id: MemberId, heard: HeardReport) => void,
  ) {}

  /** Keeps the first report of a failure that has to wait. Returns whether it has to. */
  holdsBack(id: MemberId, incarnation: number, heard: HeardReport): boolean {
    if (!this.partition.isUnheard(id, incarnation, heard.via ?? heard.by)) return false;
    if (!this.waiting.has(id)) this.waiting.set(id, heard);
    return true;
  }

  forgetMember(id: MemberId): void {
    this.waiting.delete(id);
  }

  has(id: MemberId): boolean {
    return this.waiting.has(id);
  }

  /** Asks for the followed member's list. If that member no longer answers, the others' word counts. */
  pursue(nowMs: number): void {
    if (this.waiting.size === 0) return;
    if (this.partition.followed === undefined) this.release(nowMs);
    else this.partition.wantList();
  }

  /** If the list is the followed member's, the failures count, except those of members that it has as alive. */
  handleList(nowMs: number, reporter: string, list: () => ListedStates): void {
    if (this.waiting.size === 0 || reporter !== this.partition.followed) return;
    const listed = list();
    for (const id of this.waiting.keys()) if (listed.state(id) === "alive") this.waiting.delete(id);
    this.release(nowMs);
  }

  /** A report that the member has refuted meanwhile has an old incarnation, and changes nothing. */
  private release(nowMs: number): void {
    const via = this.partition.followed;
    for (const [id, heard] of this.waiting) this.apply(nowMs, id, { ...heard, via });
    this.waiting.clear();
  }
}
