/**
 * The summary that `observe` prints when it ends: the health findings that last, and those that have ended.
 */
import { rows, title, type Document } from "../../../base/document.ts";
import { joinMessages, t } from "../../../base/message.ts";
import { durationText } from "../../../view/formatting.ts";
import { isAboutHealth } from "../../../view/findingKinds.ts";
import { poolVerdict } from "../../../view/poolVerdict.ts";
import type { FindingRow, PoolView } from "../../../view/view.ts";
import { findingParts } from "../../poolOutput.ts";

/** Of a long session, the latest findings are kept. */
const FINDINGS_MAX = 20;

export class HealthSummary {
  private readonly seen = new Map<string, FindingRow>();
  private readonly startedAtMs: number;

  constructor(first: PoolView) {
    this.startedAtMs = first.atMs;
    this.update(first);
  }

  update({ findings }: PoolView): void {
    for (const finding of findings.filter(isAboutHealth)) {
      this.seen.delete(finding.id);
      this.seen.set(finding.id, finding);
    }
    for (const id of [...this.seen.keys()].slice(0, -FINDINGS_MAX)) this.seen.delete(id);
  }

  document(last: PoolView, pool: string): Document {
    const lasting = last.findings.filter(isAboutHealth);
    const ended = [...this.seen.values()].filter(({ id }) => !lasting.some((each) => each.id === id));
    const duration = durationText(last.atMs - this.startedAtMs);
    const count = lasting.length + ended.length;
    const { outcome, reasons } = poolVerdict(last);
    const others = joinMessages(
      reasons.flatMap(({ finding, sentence }) => (finding && isAboutHealth(finding) ? [] : [sentence])),
    );
    const answer =
      count > 0
        ? t`${count}{One health finding|# health findings} in ${duration}.`
        : outcome === "well"
          ? t`No sick member found in ${duration}. ${coverage(last)}`
          : t`After ${duration}: ${others} ${coverage(last)}`;
    const endings = rows(ended.map(({ sentence }) => [t`Ended`, sentence]));
    return [[title(pool === "" ? answer : `${pool}: ${answer}`), endings], ...findingParts(lasting)];
  }
}

/** What the silence is worth: a member that wasn't asked can't show a blocked port. */
function coverage({ count, columns }: PoolView): string {
  const pinged = columns.rttMs.subarray(0, count).filter((rttMs) => !Number.isNaN(rttMs)).length;
  return t`${pinged} of ${count} members answered a ping. For a full check, run \`lanekeeper check-pool\`.`;
}
