import type { MergeGuard } from "../../../../engine/protocol/serf/mergeGuard.ts";

/** The first refusal of several guards. */
export function allOf(...guards: readonly MergeGuard[]): MergeGuard {
  return (candidates) => {
    for (const guard of guards) {
      const refusal = guard(candidates);
      if (refusal !== undefined) return refusal;
    }
    return undefined;
  };
}
