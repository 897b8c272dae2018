/** Which events of incidents interrupt the user. Being away, a single server and an end don't. No VS Code here. */
import { clockText } from "../../engine/view/text/formatting.ts";
import type { IncidentEvent } from "../../engine/incidents/incident.ts";
import { isOutage, symptomOf } from "../../engine/incidents/symptom.ts";
import { hasNature } from "../../engine/view/kinds/problemKinds.ts";
import { isCompared, placesOf } from "../../engine/view/report/places.ts";
import type { Problem } from "../../engine/view/report/report.ts";
import { showSamePool } from "../../engine/view/cluster/sameCluster.ts";
import type { PoolFinding } from "../../engine/view/cluster/wholeCluster.ts";
import { t } from "../../webview/l10n.ts";

export function interruptionFor(event: IncidentEvent): "merge" | "nearMerge" | "outage" | undefined {
  if (event.kind !== "opened" && event.kind !== "worsened") return undefined;

  const { problem, incident } = event;
  if (problem.kind === "reusedAddress") return "nearMerge";
  if (!hasNature(problem, "merge")) return isOutage(symptomOf(problem)) ? "outage" : undefined;

  // The first notification is still on screen when a merge becomes certain.
  return incident.symptoms.filter(({ harms }) => harms.length > 0).length === 1 ? "merge" : undefined;
}

/** Two observed clusters that have merged each have an incident. The one that names members has more to offer. */
export function unannounced<Merge extends PoolFinding>(
  merges: readonly Merge[],
  announced: readonly PoolFinding[],
): Merge[] {
  const sorted = [...merges].sort((a, b) => Number(isCompared(a)) - Number(isCompared(b)));
  return sorted.filter(({ view }, at) =>
    [...announced, ...sorted.slice(0, at)].every(
      (other) => other.view.info.id === view.info.id || !showSamePool(other.view, view),
    ),
  );
}

/**
 * A notification can't be updated or withdrawn, so it says only what stays true: the place and the start. The diagnosis
 * may change within seconds, from "no leader" to "quorum lost".
 */
export function outageText({ subject }: Problem, clusterName: string, sinceMs: number): string {
  const start = t`First signs at ${clockText(sinceMs)}.`;
  return subject.kind === "link"
    ? t`Outage between ${subject.between[0]} and ${subject.between[1]}. ${start}`
    : t`Outage in ${placesOf(subject).join(", ") || clusterName}. ${start}`;
}
