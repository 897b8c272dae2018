/** Compares pools that the user watches as separate ones. Listing each other may be the only sign of their merge. */
import { memoize } from "../../base/collections.ts";
import { onePool } from "../../diagnose/detectors/onePool.ts";
import { NO_EVIDENCE, type NamedPool } from "../../diagnose/evidence/evidence.ts";
import { detect } from "../../diagnose/examine/detect.ts";
import { toPlain, type Finding } from "../../diagnose/model/finding.ts";
import { poolsOf } from "../../diagnose/model/pools.ts";
import { countStates, type FindingRow, type PoolView } from "../../view/pool/poolView.ts";

/** A pair is compared again after this time, or as soon as members come or go. */
const COMPARE_EVERY_MS = 5_000;

interface Compared {
  readonly atMs: number;
  readonly sizes: string;
  readonly finding: FindingRow | undefined;
}

export type PoolComparer = (a: NamedPool, b: NamedPool) => Finding | undefined;

const aliveIn = memoize((view: PoolView) => countStates(view).alive);

export class PoolComparison {
  private pairs = new Map<string, Compared>();

  /** `findMore` examines a pair that hasn't merged. */
  constructor(private readonly findMore?: PoolComparer) {}

  /** The findings about each pool, in the same order. Both pools of a pair get the same one. */
  update(
    pools: readonly NamedPool[],
    nowMs: number,
    shouldBeApart: (a: NamedPool, b: NamedPool) => boolean = () => true,
  ): FindingRow[][] {
    const before = this.pairs;
    this.pairs = new Map();
    const found = new Map(pools.map((pool): [NamedPool, FindingRow[]] => [pool, []]));

    for (const [at, a] of pools.entries())
      for (const b of pools.slice(at + 1).filter((each) => shouldBeApart(a, each))) {
        const key = `${a.view.info.id}\n${b.view.info.id}`;
        const compared = this.compare(a, b, before.get(key), nowMs);
        this.pairs.set(key, compared);
        if (compared.finding !== undefined)
          for (const pool of [a, b]) found.get(pool)?.push(compared.finding);
      }

    return [...found.values()];
  }

  private compare(a: NamedPool, b: NamedPool, known: Compared | undefined, nowMs: number): Compared {
    const sizes = `${aliveIn(a.view)} ${aliveIn(b.view)}`;
    if (known?.sizes === sizes && Math.abs(nowMs - known.atMs) < COMPARE_EVERY_MS) return known;

    // Only the members that were named are compared, so nothing new is known while one of them is down.
    if ([a, b].some(({ view }) => view.reporters[0]?.problem !== undefined))
      return { atMs: nowMs, sizes, finding: known?.finding };

    const [merge] = detect(poolsOf({ ...NO_EVIDENCE, namedPools: [a, b] }, []), [onePool]);
    const found = merge ?? this.findMore?.(a, b);
    if (found === undefined) return { atMs: nowMs, sizes, finding: undefined };

    const id = `${found.kind}/${a.name}`;
    const sinceMs = known?.finding?.id === id ? known.finding.sinceMs : nowMs;
    return { atMs: nowMs, sizes, finding: { ...toPlain(found), id, members: [], sinceMs } };
  }
}
