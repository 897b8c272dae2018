/**
 * Gives a problem of the health report a label of a few words, for the status bar, the side bar and a tab: "web-7 failed",
 * "Quorum lost in ams", "likely merged with ams". `severity.ts` calls this for each problem that doesn't bring a label of
 * its own.
 *
 * A problem has a `finding` if it was diagnosed, like a lost quorum, and isn't just a member's state. A finding that is only
 * "possible" gets a question mark. A "merge" is two gossip pools that have become one by accident, and "leftovers" are
 * clients that failed long ago.
 */
import { msg, series, type Message } from "../../base/message.ts";
import { titleOf } from "../../view/kinds/findingKinds.ts";
import { isTokenRefused, mergedSides } from "../../view/members/poolFacts.ts";
import { mergeLabel, NAMED_MAX } from "../../view/text/formatting.ts";
import type { ProblemKind } from "../../view/kinds/problemKinds.ts";
import { isOrWasMerge, type Problem } from "../../view/report/report.ts";
import { datacentersIn } from "../../view/kinds/subject.ts";
import { memberDatacenter, type PoolView } from "../../view/pool/poolView.ts";

type Unlabeled = Omit<Problem, "label">;

/** The labels of the problems without a finding. A finding's label is made from its title. */
const LABELS: Readonly<Partial<Record<ProblemKind, (who: Message, count: number) => Message>>> = {
  waiting: () => msg`no answer yet`,
  silent: () => msg`no answer`,
  question: () => msg`one pool or two?`,
  incomplete: () => msg`members may be missing`,
  offWan: (who) => msg`${who} out of reach over the WAN`,
  serverCrashed: (who) => msg`${who} failed`,
  failed: (who) => msg`${who} failed`,
  leftovers: (_, count) => msg`${count}{1 leftover|# leftovers}`,
  forgotten: (who) => msg`${who} failed`,
  suspect: (who) => msg`${who} suspect`,
  serverLeft: (who) => msg`${who} just left`,
  returned: (who) => msg`${who} came back`,
  unsteady: () => msg`unsteady gossip`,
};

export function labelOf(problem: Unlabeled): Message {
  const { kind, finding, live, names, cause } = problem;
  if (kind === "silent" && isTokenRefused(cause)) return msg`token refused`;
  if (finding === undefined)
    return LABELS[kind]?.(series(names, NAMED_MAX), names.length) ?? msg`not fully checked`;

  if (isOrWasMerge(problem)) {
    const others = live === undefined ? [] : otherSides(live.view);
    return mergeLabel(kind === "pastMerge" ? undefined : finding.certainty, others.join(", "));
  }

  const label = findingLabel(titleOf(finding.kind), problem);
  return finding.certainty === "possible" ? msg`${label}?` : label;
}

/**
 * The datacenters to name after "merged with". The pool is shown under the datacenter of the member that we asked,
 * which may be on either side of the merge, so that one is left out.
 */
function otherSides(view: PoolView): string[] {
  const sides = mergedSides(view);
  const asked = memberDatacenter(view, view.reporters[0]?.member ?? -1);
  return sides.includes(asked) ? sides.filter((name) => name !== asked) : sides.slice(1);
}

function findingLabel(title: Message, { kind, subject, names, tone, finding }: Unlabeled): Message {
  if (subject.kind === "link") {
    // A narrow side bar would cut "ams unreachable from fra?" to "ams unreachable", which sounds certain. So a finding that
    // is only possible gets a label that begins with the link.
    const [near, far] = subject.between;
    return finding?.certainty === "possible"
      ? msg`Link from ${near} to ${far} broken`
      : msg`${far} unreachable from ${near}`;
  }
  if (subject.kind === "members" && kind === "noLeader") return msg`${series(names)} knows no leader`;
  if (subject.kind === "datacenter" && kind === "datacenterCut") return msg`${subject.name} unreachable`;

  const places = datacentersIn(subject);
  if (places.length > 0 && (tone === "outage" || names.length === 0))
    return msg`${title} in ${series(places, NAMED_MAX)}`;
  return names.length === 0 ? title : msg`${title}: ${series(names, NAMED_MAX)}`;
}
