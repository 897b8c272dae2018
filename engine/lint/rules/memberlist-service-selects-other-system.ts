/** GM1005: a headless service that selects the pods of two systems. */
import { msg, t } from "../../base/message.ts";
import { capital } from "../../view/text/formatting.ts";
import { maySelect, selects, type LabelledPods } from "../model/facts.ts";
import type { Rule } from "../rule.ts";

export const memberlistServiceSelectsOtherSystem: Rule = {
  code: "GM1005",
  id: "memberlist-service-selects-other-system",
  summary: msg`A headless gossip service selects the pods of two systems`,
  severity: "error",
  scope: "fleet",
  *check({ headlessServices, labelledPods }) {
    for (const service of headlessServices) {
      const matching = labelledPods.filter((pods) => maySelect(service, pods));
      const selected = firstOfEachSystem(matching.filter((pods) => selects(service, pods)));
      const isSure = selected.length > 1;
      const found = isSure ? selected : firstOfEachSystem(matching);
      if (found.length < 2) continue;
      const names = found.map(({ system }) => capital(system)).join(" and ");
      const effect = isSure
        ? t`Joining this name merges them.`
        : t`If they are deployed to one namespace, joining this name merges them.`;
      yield {
        at: service.at,
        severity: isSure ? "error" : "information",
        message: t`The selector of "${service.name}" matches pods of ${names}. ${effect} Add a label to the selector that only one of them has.`,
        related: found.map(({ at, system }) => ({ at, message: t`pods of ${capital(system)}` })),
      };
    }
  },
};

function firstOfEachSystem(all: readonly LabelledPods[]): readonly LabelledPods[] {
  const found = new Map<string, LabelledPods>();
  for (const pods of all) {
    if (!found.has(pods.system)) found.set(pods.system, pods);
  }
  return [...found.values()];
}
