/**
 * Decides whether a member that refuses our gossip key lacks the pool's key, or we do. The first to refuse may only be
 * the first that was asked after a rotation, so most others must have accepted the same key since.
 */
import type { PoolProblem, Reporter } from "../../../view/pool/poolView.ts";
import { isAboutKey } from "../connection/problems.ts";

/** In a large pool, more than this many members that accept our key stand for most. */
const WITNESSES = 4;

type Asked = Pick<Reporter, "address" | "problem" | "answeredAtMs">;

export class KeyRefusals {
  private refusing: readonly string[] = [];
  private lastRefusalMs = 0;
  /** The refusals from before a change of keys, ours or the pool's. Those members haven't been asked again yet. */
  private readonly excused = new WeakSet<PoolProblem>();

  excuse(reporters: readonly Asked[]): void {
    for (const { problem } of reporters) if (problem !== undefined) this.excused.add(problem);
  }

  /** Returns the addresses of the members that are at fault, and of those that have just accepted the key again. */
  update(
    nowMs: number,
    reporters: readonly Asked[],
    members: readonly { readonly state: string }[],
  ): { blamed: string[]; recovered: string[] } {
    const accepting = reporters.filter(({ problem }) => problem === undefined);
    const recovered = this.refusing.filter((address) => accepting.some((each) => each.address === address));
    if (recovered.length > 0 || reporters.some(({ problem }) => problem?.cause === "ownKey"))
      this.excuse(reporters);

    const refusing = reporters.flatMap(({ problem, address }) =>
      problem !== undefined && isAboutKey(problem) && !this.excused.has(problem) ? address : [],
    );
    if (refusing.some((address) => !this.refusing.includes(address))) this.lastRefusalMs = nowMs;
    this.refusing = refusing;
    if (refusing.length === 0) return { blamed: [], recovered };

    const witnesses = accepting.filter(({ answeredAtMs }) => answeredAtMs >= this.lastRefusalMs).length;
    const half = members.filter(({ state }) => state !== "left").length / 2;
    return {
      blamed: witnesses > Math.max(refusing.length, Math.min(half, WITNESSES)) ? refusing : [],
      recovered,
    };
  }
}
