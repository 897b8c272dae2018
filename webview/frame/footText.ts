/** The counts in the footer. Pure. */
import { wholeText } from "../../engine/view/text/formatting.ts";
import { forgottenPeers, isOffWan, markCounts, memberMarks } from "../../engine/view/report/memberMarks.ts";
import type { Report } from "../../engine/view/report/report.ts";
import { countStates, type MemberId } from "../../engine/view/pool/poolView.ts";
import { stateAt, type WholeCluster } from "../../engine/view/cluster/wholeCluster.ts";
import { t } from "../l10n.ts";

/** `92 alive (1 flapping, 3 out of reach over the WAN) · 1 failed · 5 leftovers` */
export function footText(whole: WholeCluster, report: Report): string {
  const { view, isOld } = whole;
  const { alive, failed } = countStates(view);
  if (isOld) return t`Last known: ${wholeText(alive)} alive · ${wholeText(failed)} failed`;

  const { members, wan } = memberMarks(whole, report);
  const isAlive = (id: MemberId): boolean => stateAt({ view, id }) === "alive";
  const countsOf = (areAlive: boolean): string[] =>
    markCounts([...members].flatMap(([row, mark]) => (isAlive(row) === areAlive ? mark : [])));

  const offWan = [...wan].filter(([row, tone]) => isAlive(row) && isOffWan(tone)).length;
  const notes = [...countsOf(true), ...(offWan === 0 ? [] : [t`${offWan} out of reach over the WAN`])];
  const first =
    notes.length === 0 ? t`${wholeText(alive)} alive` : t`${wholeText(alive)} alive (${notes.join(", ")})`;
  return [first, ...countsOf(false), ...markCounts(forgottenPeers(whole, report))].join(" · ");
}
