/**
 * The summary that `observe` prints when it ends: the health findings that last, and those that have ended.
 */
import { rows, title, type Document } from "../../../base/document.ts";
import { joinMessages, t, textOf } from "../../../base/message.ts";
import { durationText } from "../../../view/text/formatting.ts";
import { isAboutHealth } from "../../../view/kinds/findingKinds.ts";
import { isRingView } from "../../../view/members/ringRoles.ts";
import { memberName, stateOf, type FindingRow, type PoolView } from "../../../view/pool/poolView.ts";
import type { PoolWords } from "../../input/accessArguments.ts";
import { findingParts } from "../../../diagnose/steps/findingText.ts";
import type { Report } from "../../../view/report/report.ts";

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

  /** `words` give the arguments with which the pool can be checked. */
  document(last: PoolView, { problems }: Report, pool: string, words?: PoolWords): Document {
    const lasting = last.findings.filter(isAboutHealth);
    const ended = [...this.seen.values()].filter(({ id }) => !lasting.some((each) => each.id === id));
    const duration = durationText(last.atMs - this.startedAtMs);
    const count = lasting.length + ended.length;
    const sickNames = new Set(lasting.flatMap(({ members }) => members.map((id) => memberName(last, id))));
    const otherReasons = problems
      .filter(({ live }) => !lasting.some(({ id }) => id === live?.finding.id))
      .filter(
        ({ finding, names }) =>
          finding !== undefined || names.length === 0 || !names.every((name) => sickNames.has(name)),
      )
      .map(({ kind, sentence }) =>
        kind === "question" ? t`${sentence} If they are, say so with --one-pool.` : sentence,
      );
    const withoutFindings =
      problems.length === 0 ? t`No unhealthy member found in ${duration}.` : t`After ${duration}:`;
    const headline =
      count > 0 ? t`${count}{One health finding|# health findings} in ${duration}.` : withoutFindings;
    const answer = textOf(joinMessages([headline, ...otherReasons, count > 0 ? "" : coverage(last, words)]));
    const endings = rows(ended.map(({ sentence }) => [t`Ended`, sentence]));
    return [[title(pool === "" ? answer : `${pool}: ${answer}`), endings], ...findingParts(lasting)];
  }
}

/** A caveat if some members answered no ping, since a blocked port shows only in pings. APIs and rings get no pings. */
function coverage(view: PoolView, words: PoolWords | undefined): string {
  if (view.info.attach === "api" || isRingView(view) || words === undefined) return "";
  const { state, rttMs } = view.columns;
  const alive = [...rttMs.subarray(0, view.count)].filter((_, id) => stateOf(state[id]) === "alive");
  const pinged = alive.filter((each) => !Number.isNaN(each)).length;
  if (pinged === alive.length) return "";
  return t`Pings have confirmed ${pinged} of the ${alive.length} running members. Others may not have been tried. To try them all, run
    \`lanekeeper check-pool ${words.checking(view)}\`.`;
}
