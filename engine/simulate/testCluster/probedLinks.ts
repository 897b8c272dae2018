/** The links between datacenters on which the last probe of a built-in server was answered directly. */
import type { ViewBuilder } from "../../observe/client/members/viewBuilder.ts";
import type { SwimEvent } from "../../protocol/swim/events.ts";

/** `from` is the member that had the event. Returns whether the view has changed. */
export function noteProbedLink(view: ViewBuilder, from: string, event: SwimEvent): boolean {
  if (event.kind !== "probeFinished" || view.get("info").poolType !== "wan") return false;

  const ends = [datacenterOf(from), datacenterOf(event.target)] as const;
  if (ends[0] === ends[1]) return false;

  const before = view.get("passingLinks") ?? [];
  const others = before.filter((link) => !ends.every((end) => link.includes(end)));
  const passing = event.outcome === "acked" ? [...others, ends] : others;
  if (passing.length === before.length) return false;

  view.set("passingLinks", passing);
  return true;
}

function datacenterOf(wanName: string): string {
  return wanName.slice(wanName.lastIndexOf(".") + 1);
}
