/** GM1005: a headless service that selects the pods of two systems. */
import { msg, t } from "../../base/message.ts";
import { capital } from "../../view/formatting.ts";
import { selects, type HeadlessService, type LabelledPods } from "../model/facts.ts";
import type { Rule } from "../rule.ts";

export const memberlistServiceSelectsOtherSystem: Rule = {
  code: "GM1005",
  id: "memberlist-service-selects-other-system",
  summary: msg`A headless gossip service selects the pods of two systems`,
  severity: "error",
  scope: "fleet",
  *check({ headlessServices, labelledPods }) {
    for (const service of headlessServices) {
      const found = firstOfEachSystem(service, labelledPods);
      if (found.length < 2) continue;
      const names = found.map(({ system }) => capital(system)).join(" and ");
      yield {
        at: service.at,
        message: t`The selector of "${service.name}" matches pods of ${names}. Joining this name merges them. Add a label to the selector that only one of them has.`,
        related: found.map(({ at, system }) => ({ at, message: t`pods of ${capital(system)}` })),
      };
    }
  },
};

function firstOfEachSystem(service: HeadlessService, all: readonly LabelledPods[]): readonly LabelledPods[] {
  const found = new Map<string, LabelledPods>();
  for (const pods of all) {
    if (!found.has(pods.system) && selects(service, pods)) found.set(pods.system, pods);
  }
  return [...found.values()];
}
