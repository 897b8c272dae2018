/** Whether the webhook and the editor's notifications agree with the report: an error pages, and one fault pages once besides a merge. */
import type { Outputs } from "./said.ts";

export function alarmFailures({ alarms, json, observe, statusBar }: Outputs): string[] {
  const { onMerge, onTrouble, notifications } = alarms;
  const isError = json.cluster.assessment.status === "error";
  const isMerge = observe.code === 3;
  const isRed = statusBar.mark === "outage";
  const incidentsIn = (pages: typeof onMerge): number =>
    new Set(pages.map(({ incident }) => incident?.id)).size;

  const rules = {
    "an error pages nobody": isError && onTrouble.length === 0,
    "a page without an error": !isError && !isMerge && onTrouble.length > 0,
    "several incidents": incidentsIn(onMerge) > 1 || incidentsIn(onTrouble) - incidentsIn(onMerge) > 1,
    "--alarm-on merge isn't merges only": isMerge !== onMerge.length > 0,
    "the editor disagrees": (isMerge || isRed) !== notifications.length > 0,
  };
  const texts = onTrouble.map(({ text }) => text).join(" + ");
  return Object.entries(rules).flatMap(([rule, isBroken]) => (isBroken ? `alarms: ${rule}: ${texts}` : []));
}
