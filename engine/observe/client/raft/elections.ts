/** Counts the elections that one agent's answers show. One election can take several terms, so those aren't counted. */

/** A leader that lasts this long ends a series. */
const STEADY_MS = 75_000;

export class Elections {
  private leader = "";
  private term: number | undefined;
  private series = { count: 0, servers: 0, lastMs: -Infinity };

  /** How many followed each other closely. Undefined while a rolling restart explains them: it costs one per server. */
  get repeated(): number | undefined {
    const { count, servers } = this.series;
    return count > Math.max(3, servers) ? count : undefined;
  }

  /** Takes an answer that names a leader. Only `term` shows that the same server has won again. */
  update(nowMs: number, leader: string, term: number | undefined, servers: number): void {
    if (nowMs - this.series.lastMs >= STEADY_MS) this.series = { count: 0, servers, lastMs: -Infinity };
    this.series.servers = Math.max(this.series.servers, servers);

    const isSame = leader === this.leader;
    if (isSame ? (term ?? 0) > (this.term ?? Infinity) : this.leader !== "") {
      this.series.count += 1;
      this.series.lastMs = nowMs;
    }
    this.term = isSame ? (term ?? this.term) : term;
    this.leader = leader;
  }
}
