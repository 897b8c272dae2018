/**
 * What a watch prints on a terminal while the sides of a merge part. The cut suspects and fails members that run, so their
 * events give way to what their own side says.
 */
import { listed, msg, textOf, type Message } from "../../../base/message.ts";
import type { PoolEvent } from "../../../view/pool/event.ts";
import type { PoolView } from "../../../view/pool/poolView.ts";
import type { Problem, Report } from "../../../view/report/report.ts";
import { isPoolOf } from "../../../view/separation/knownMerge.ts";

/** The merges of this pool whose sides are at least partly apart, or are both read: the first accusations come earlier. */
export function partingIn({ problems }: Report, view: PoolView): Problem[] {
  return problems.filter(({ merge }) => {
    if (merge === undefined || !isPoolOf(merge, view)) return false;
    const { stage, near, far } = merge.separation;
    return stage !== "onePool" || (near.isCurrent && far.isCurrent);
  });
}

/** A force-leave is still told. */
export function withoutCut(events: readonly PoolEvent[], merges: readonly Problem[]): PoolEvent[] {
  const members = new Set(merges.flatMap(({ merge }) => merge?.sides.flatMap((side) => side.members) ?? []));
  return events.filter(({ kind, member }) => kind === "memberLeft" || !members.has(member));
}

export class PartingNews {
  private sentence = "";
  /** Undefined while there is no such merge. The failures from before it were told as events. */
  private failed: readonly string[] | undefined;

  /** What has changed since the last call. */
  of(merges: readonly Problem[]): Message[] {
    const partly = merges.find(({ merge }) => merge?.separation.stage === "partlyApart");
    const sentence = partly === undefined ? this.sentence : textOf(partly.sentence);
    const sides = merges.flatMap(({ merge }) => (merge ? [merge.separation.near, merge.separation.far] : []));
    const failed = sides.flatMap(({ failedAtHome }) => failedAtHome);
    const before = new Set(this.failed ?? failed);
    const lost = failed.filter((name) => !before.has(name));
    const back = sides.flatMap(({ members, failedAtHome, leftAtHome, isCurrent }) =>
      members.filter(
        (name) => isCurrent && before.has(name) && ![...failedAtHome, ...leftAtHome].includes(name),
      ),
    );

    const news = [
      sentence === this.sentence ? "" : sentence,
      lost.length === 0 ? "" : msg`${listed(lost)} ${lost.length}{has|have} failed`,
      back.length === 0 ? "" : msg`${listed(back)} ${back.length}{is|are} back`,
    ];
    this.sentence = sentence;
    this.failed = merges.length === 0 ? undefined : failed;
    return news.filter((each) => each !== "");
  }
}
