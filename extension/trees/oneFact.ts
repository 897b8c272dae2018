/** The one fact that stands beside the name of a datacenter or a group in the *Pools* tree. No VS Code here. */
import { foreignDatacenters, type MemberId, type WholeCluster } from "../../engine/index.ts";
import type { Datacenter } from "../../engine/view/cluster/clusterDatacenters.ts";
import { titleOf } from "../../engine/view/kinds/findingKinds.ts";
import { datacentersIn } from "../../engine/view/kinds/subject.ts";
import { datacenterParts, isServer } from "../../engine/view/members/datacenters.ts";
import { takesPart } from "../../engine/view/members/memberStates.ts";
import { stateOf } from "../../engine/view/pool/poolView.ts";
import { markCounts, marksAt, memberMarks, TROUBLED } from "../../engine/view/report/memberMarks.ts";
import { isOrWasMerge, type Problem, type Report } from "../../engine/view/report/report.ts";
import { mergeLabel } from "../../engine/view/text/formatting.ts";
import { t, textOf } from "../../webview/l10n.ts";
import { countText } from "../../webview/words.ts";

/** `merged with east`, `no leader`, `2 failed`, or at rest `7 members`. `worst` is the datacenter's first problem. */
export function datacenterFact(
  whole: WholeCluster,
  report: Report,
  datacenter: Datacenter,
  worst: Problem | undefined,
): string {
  const { name, view, rows } = datacenter;
  if (whole.isOld) return t`last known: ${sizeText(whole, datacenter)}`;
  if (worst !== undefined && isOrWasMerge(worst)) return wordsAt(name, worst);

  const { noLeader } = datacenterParts(datacenter);
  if (noLeader !== "") return noLeader;
  if (worst === undefined)
    return foreignDatacenters(view).has(name) ? t`other datacenter` : sizeText(whole, datacenter);

  const isOfMembers = worst.subject.kind === "members" && worst.tone !== "outage";
  return (isOfMembers && worstMarkText(whole, report, rows)) || wordsAt(name, worst);
}

/** `2 failed`, `UDP blocked: 1 member` or `1 leftover`; "" if all of these members are well or have left. */
export function worstMarkText(whole: WholeCluster, report: Report, rows: readonly MemberId[]): string {
  const marks = marksAt(memberMarks(whole, report).members, rows).filter(({ look }) => look !== "left");
  const [worst] = marks.toSorted((a, b) => TROUBLED.indexOf(b.look) - TROUBLED.indexOf(a.look));
  if (worst === undefined) return "";

  const alike = marks.filter(({ word }) => word === worst.word);
  return worst.look === "warned"
    ? t`${worst.word}: ${countText(alike.length, "member")}`
    : markCounts(alike).join();
}

/** Only the servers are counted where the clients can't be seen. */
function sizeText({ view: all }: WholeCluster, { view, ids, rows }: Datacenter): string {
  if (view.info.isForwarded || view.info.plane === "wan")
    return t`${ids.filter((id) => isServer(view, id) && takesPart(stateOf(view.columns.state[id]))).length}{1 server|# servers}`;
  return countText(rows.filter((row) => takesPart(stateOf(all.columns.state[row]))).length, "member");
}

/** A problem's label names its place, as in `nyc unreachable`. Beside the name nyc, it is `unreachable`. */
function wordsAt(datacenter: string, problem: Problem): string {
  const { kind, tone, subject, finding, label } = problem;
  if (tone === "recovering") return t`recovering`;

  const others = datacentersIn(subject).filter((name) => name !== datacenter);
  if (kind === "pastMerge") return mergeLabel(undefined, others.join(", "));
  if (finding === undefined) return textOf(label);
  if (isOrWasMerge(problem)) return mergeLabel(finding.certainty, others.join(", "));

  let words = kind === "datacenterCut" ? t`unreachable` : textOf(titleOf(finding.kind));
  if (subject.kind === "link") words = t`unreachable from ${subject.between[0]}`;
  return finding.certainty === "possible" ? t`possibly: ${words}` : words;
}
