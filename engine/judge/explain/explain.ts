/**
 * Links each problem in a health report to the problem that causes it, by the rules in `explanations.ts`. A `Reason` is a
 * problem that has no severity yet. For example, if datacenter fra has lost its quorum and has no leader, the `noLeader`
 * reason gets the `quorumLost` reason as its `explainedBy`.
 *
 * Nothing is removed here. `rate/severity.ts` later hides the explained problems, unless their rule has `keepsRow`.
 */
import type { ProblemKind } from "../../view/kinds/problemKinds.ts";
import { EXPLANATIONS } from "./explanations.ts";
import type { Reason } from "../reason.ts";
import { SHARED } from "./sharedSubjects.ts";

export function explain(reasons: readonly Reason[]): Reason[] {
  const byKind = Map.groupBy(reasons, ({ kind }) => kind);
  const explained = new Map<Reason, Reason>();
  const unexplained = (kinds: readonly ProblemKind[]): Reason[] =>
    kinds.flatMap((kind) => byKind.get(kind) ?? []).filter((reason) => !explained.has(reason));

  for (const row of EXPLANATIONS) {
    // A problem that is only "possible" explains nothing, unless the rule allows it.
    const causes = unexplained(row.causes).filter(
      ({ finding }) => row.evenIfPossible === true || finding?.certainty !== "possible",
    );
    if (causes.length === 0) continue;

    for (const effect of unexplained(row.effects)) {
      // The cause must be related to the effect in the way that the rule's `share` names, such as by their datacenter.
      const cause = causes.find(
        (each) => each !== effect && !explained.has(each) && SHARED[row.share](each, effect),
      );
      if (cause !== undefined)
        explained.set(effect, { ...effect, explainedBy: cause, keepsRow: row.keepsRow === true });
    }
  }
  return reasons.map((reason) => explained.get(reason) ?? reason);
}
