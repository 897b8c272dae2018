/** Scripts and alerts rely on these values. One changes only if it was wrong, and the changelog then says so. */
import type { Outputs, VerdictJson } from "./said.ts";

export const LEGEND = [
  "# check: exit code, with --fail-on error, JSON's verdict",
  "# observe: exit code of --once, with --alarm-on trouble",
  "# json, of the cluster and then of each pool: verdict(reasons) assessment(reasons) status unchecked(keys)",
  "# metrics: pool=lanekeeper_verdict/lanekeeper_mixed",
];

export function verdictValues({ check, observe, json, metrics }: Outputs): string {
  const series = metrics.map(({ pool, verdict, mixed }) => `${pool}=${verdict}/${mixed}`);
  return [
    ...(check ? [`check ${check.code} ${check.failOnErrorCode} ${check.json.verdict}`] : []),
    `observe ${observe.code} ${observe.alarmOnTroubleCode}`,
    `metrics ${series.sort().join(" ")}`,
    `json ${verdictText(json.cluster)}`,
    ...poolTexts(json.pools),
  ].join(" | ");
}

/** Pools that say the same share one text. */
function poolTexts(pools: Outputs["json"]["pools"]): string[] {
  const all = Object.entries(pools);
  if (all.length === 1) return [];
  return [...Map.groupBy(all, ([, json]) => verdictText(json))]
    .map(
      ([text, alike]) =>
        `${alike
          .map(([name]) => name)
          .sort()
          .join()}: ${text}`,
    )
    .sort();
}

function verdictText({ verdict, assessment }: VerdictJson): string {
  const kinds = [...new Set(verdict.reasons.map(({ kind }) => kind))];
  const { outcome, reasons, status, unchecked } = assessment;
  return `${verdict.outcome}(${kinds.join()}) ${outcome}(${reasons.join()}) ${status} unchecked(${unchecked.join()})`;
}
