/**
 * Decides which incidents are worth a pop-up notification; `notifications.ts` shows them. An incident is one trouble
 * of a cluster, tracked from its first symptom until it has recovered (`engine/incidents`).
 *
 * An accidental merge of two gossip pools, the risk of one, and an outage such as a lost quorum interrupt the user. A single
 * failed server, a pool that this machine can't reach, and the end of an incident don't.
 *
 * No VS Code here: this file doesn't import `vscode`, so plain unit tests can load it.
 */
import { clockText } from "../../engine/view/text/formatting.ts";
import type { IncidentEvent } from "../../engine/incidents/incident.ts";
import { isOutage, isSameSymptom, symptomOf } from "../../engine/incidents/symptom.ts";
import { hasNature } from "../../engine/view/kinds/problemKinds.ts";
import { isCompared, placesOf } from "../../engine/view/report/places.ts";
import type { Problem } from "../../engine/view/report/report.ts";
import { showSamePool } from "../../engine/view/cluster/sameCluster.ts";
import type { PoolFinding } from "../../engine/view/cluster/wholeCluster.ts";
import { t } from "../../webview/l10n.ts";

/**
 * The kind of notification that an event calls for; undefined for none. `nearMerge` means that a pod's address was
 * reused, so that two pools may merge at any moment.
 */
export function interruptionFor(event: IncidentEvent): "merge" | "nearMerge" | "outage" | undefined {
  if (event.kind !== "opened" && event.kind !== "worsened") return undefined;

  const { problem, incident } = event;
  if (problem.kind === "reusedAddress") return "nearMerge";
  if (!hasNature(problem, "merge")) return isOutage(symptomOf(problem)) ? "outage" : undefined;

  // Notify only for the incident's first harmful symptom. When a likely merge later becomes certain, the first
  // notification is still on screen.
  const first = incident.symptoms.find(({ harms }) => harms.length > 0);
  return first !== undefined && isSameSymptom(first, symptomOf(problem)) ? "merge" : undefined;
}

/**
 * Returns the merges that still need a notification. If fra and ams have merged and both are observed, each has an
 * incident for the same merge, but the user should be told once.
 *
 * Each merge comes as a finding: the diagnosis of one pool. A finding that names the foreign members is preferred, because
 * its notification can offer firewall rules. One that only comes from comparing two pools (`isCompared`) can't.
 */
export function unannounced<Merge extends PoolFinding>(
  merges: readonly Merge[],
  announced: readonly PoolFinding[],
): Merge[] {
  const sorted = merges.toSorted((a, b) => Number(isCompared(a)) - Number(isCompared(b)));
  return sorted.filter(({ view }, at) =>
    [...announced, ...sorted.slice(0, at)].every(
      (other) => other.view.info.id === view.info.id || !showSamePool(other.view, view),
    ),
  );
}

/**
 * `Outage in ams. First signs at 10:36:02.` A notification can't be updated or withdrawn, so it says only what stays
 * true: the place and the start. The diagnosis may change within seconds, from "no leader" to "quorum lost".
 */
export function outageText({ subject }: Problem, clusterName: string, sinceMs: number): string {
  const start = t`First signs at ${clockText(sinceMs)}.`;
  return subject.kind === "link"
    ? t`Outage between ${subject.between[0]} and ${subject.between[1]}. ${start}`
    : t`Outage in ${placesOf(subject).join(", ") || clusterName}. ${start}`;
}
