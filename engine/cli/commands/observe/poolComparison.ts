/** Compares the pools that one command observes, to find two that are one, or that should be. */
import { NO_EVIDENCE } from "../../../diagnose/evidence/evidence.ts";
import { ViewReader } from "../../../diagnose/evidence/fromView.ts";
import { onePoolHint } from "../../../diagnose/health/fromEvidence.ts";
import { examine } from "../../../diagnose/verdict/examine.ts";
import { toPlain } from "../../../diagnose/verdict/finding.ts";
import { type NamedPool, type OnePoolFinding, onePool } from "../../../diagnose/verdict/twoPools.ts";

export class PoolComparison {
  private readonly pools = new Map<string, NamedPool>();
  private readonly reported = new Set<string>();

  get hasFindings(): boolean {
    return this.reported.size > 0;
  }

  /** Stores the pool's latest view, and returns the findings about it that were not returned before. */
  update(pool: NamedPool): OnePoolFinding[] {
    const others = [...this.pools.values()].filter(({ name }) => name !== pool.name);
    this.pools.set(pool.name, pool);
    return others.flatMap((other) => {
      const finding = onePool(other, pool) ?? twoHalves(other, pool);
      const key = JSON.stringify([finding?.kind, ...[other.name, pool.name].sort()]);
      if (finding === undefined || this.reported.has(key)) return [];
      this.reported.add(key);
      return [finding];
    });
  }
}

/** A finding if the two pools list each other as failed, or look like the halves of one pool. */
function twoHalves(...pools: readonly [NamedPool, NamedPool]): OnePoolFinding | undefined {
  const lists = pools.map(({ view }) => ({ ...new ViewReader().list(view), reporter: "" }));
  const hint = onePoolHint(lists.flatMap(({ members }) => members.filter(({ state }) => state === "alive")));
  if (hint === undefined) return undefined;
  const { findings } = examine({ ...NO_EVIDENCE, lists });
  const found = findings.find((each) => each.kind === "split" || each.kind === "notJoined");
  if (found === undefined) return undefined;
  const { certainty, sentence, evidence, toBeCertain, firstStep } = toPlain(found);
  return { kind: found.kind, certainty, sentence, evidence, toBeCertain, firstStep };
}
