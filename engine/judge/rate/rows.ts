/**
 * Builds the status lines ("rows") of a health report, one for each check that applies to the product: Members, Servers,
 * Leader, and so on. A row combines the plain text from `rowFacts.ts` (its `facts`) with the problems that belong to its
 * check, and takes the worst status among them. For example, the Members row may be a warning that says "41 alive; web-7
 * failed". `makeReport` calls this.
 *
 * The `Survey` summarizes what was read of the cluster. The problem `silent` means that no member answers us any more. A
 * "merge" is two gossip pools, its "sides", that have become one by accident.
 */
import { worstMark } from "../../base/document.ts";
import { listed, msg, type Message } from "../../base/message.ts";
import { hasRaft, hasWanPool } from "../../base/products.ts";
import { CLI } from "../../view/text/commandWords.ts";
import { hasNature, isListedDown } from "../../view/kinds/problemKinds.ts";
import type { Hints } from "../../view/report/inputs.ts";
import { CHECKS, type Check, type Effect } from "../../view/kinds/reportParts.ts";
import { hasMerge, hasProblem, type CheckRow, type Problem } from "../../view/report/report.ts";
import { ownServers, type Survey } from "../../view/cluster/survey.ts";
import { datacentersIn } from "../../view/kinds/subject.ts";
import { FACTS, notChecked, type RowFacts } from "./rowFacts.ts";

/** At most this many errors get a line of their own. Together with the rows and the next step, they fill a terminal. */
const ERROR_LINES_MAX = 8;

/**
 * `problems` has the most urgent first. `without` are checks that don't apply to this cluster: they get a row only for
 * a problem.
 */
export function rowsOf(
  problems: readonly Problem[],
  survey: Survey,
  hints: Hints,
  without: readonly Check[],
): CheckRow[] {
  const isSilent = hasProblem({ problems }, "silent");
  const withLine = problems.filter(({ status }) => status === "error").slice(0, ERROR_LINES_MAX);

  return CHECKS.flatMap((check) => {
    const own = problems.filter((problem) => problem.check === check);
    if (own.length === 0 && (!appliesTo(check, survey) || without.includes(check))) return [];

    const isKnown = !isSilent && (survey.alive > 0 || check === "leader");
    const facts = isKnown ? FACTS[check](survey, hints) : notChecked(msg`this needs a member list`);
    if (check === "leader" && facts.status === "warning" && cannotElect(problems, survey))
      return rowOf(check, { ...facts, status: "error" }, own, withLine);

    return rowOf(
      check,
      facts.status === "ok" ? (doubtAbout(check, facts, problems) ?? facts) : facts,
      own,
      withLine,
    );
  });
}

function appliesTo(check: Check, { kind, remote, rings }: Survey): boolean {
  if (check === "servers" || check === "leader") return hasRaft(kind);
  if (check === "wan") return hasWanPool(kind) || remote.length > 0;
  return check !== "rings" || rings !== "none";
}

/**
 * Whether a datacenter without a leader has also lost its quorum. A missing leader is only a warning while an election
 * may be under way, but without a quorum no election can succeed.
 */
function cannotElect(problems: readonly Problem[], survey: Survey): boolean {
  const withoutQuorum = problems
    .filter(({ kind, status }) => kind === "quorumLost" && status === "error")
    .flatMap(({ subject }) => datacentersIn(subject));
  return ownServers(survey).some(({ leader, cluster }) => leader === "" && withoutQuorum.includes(cluster));
}

/** Whether the problem means that the member list wasn't read, or not completely. */
export function hidesMembers({ check, status }: Effect): boolean {
  return check === "members" && status === "unchecked";
}

/**
 * Replaces the facts of a row that looks `ok`, if a merge of two pools or an incomplete member list makes them
 * unreliable.
 */
function doubtAbout(check: Check, { facts }: RowFacts, problems: readonly Problem[]): RowFacts | undefined {
  const isOfRaft = check === "servers" || check === "leader";
  const isMerged = hasMerge({ problems });

  if (isOfRaft && (isMerged || hasProblem({ problems }, "splitRaft")))
    return { status: "warning", facts: msg`${facts}; each side may see this differently` };
  if ((check === "merges" || check === "servers") && problems.some(hidesMembers))
    return notChecked(msg`this needs the whole member list`);
  if (check === "rings" && isMerged) return notChecked(msg`open the ring pages of both sides`);
  return undefined;
}

/**
 * The row shows its worst problem. Further errors get a line each if they are in `withLine`, and the rest are summed up as
 * "(2 more)". `plain` is what the row would say without any problem.
 */
function rowOf(
  check: Check,
  plain: RowFacts,
  problems: readonly Problem[],
  withLine: readonly Problem[],
): CheckRow {
  const status = worstMark([plain, ...problems].map((each) => each.status));
  // The facts of the Members row already name the members that are down, so problems that say only that aren't
  // repeated.
  const down = new Set(problems.flatMap((each) => (isListedDown(each) ? each.names : [])));
  const isInFacts = (problem: Problem): boolean =>
    check === "members" &&
    (isListedDown(problem) || problem.kind === "unsteady") &&
    problem.names.length > 0 &&
    problem.names.every((name) => down.has(name));
  const [first, ...others] = problems.filter((problem) => !isInFacts(problem));
  if (first === undefined)
    return { check, status, facts: plain.facts, ownFacts: plain.facts, moreErrors: [], problems };

  const moreErrors = others.filter((problem) => withLine.includes(problem)).map(sentenceOf);
  const unsaid = others.length - moreErrors.length;
  const text = unsaid === 0 ? sentenceOf(first) : msg`${sentenceOf(first)} (${unsaid} more${CLI.verbose})`;
  // Show the plain facts before the problem in the Members row, and in any row where they are worse than the problem. Facts
  // that are `unchecked` are never shown beside a problem.
  const keepsPlain = plain.status !== "unchecked" && (check === "members" || first.status !== status);
  return {
    check,
    status,
    facts: keepsPlain ? msg`${plain.facts}. ${text}` : text,
    ownFacts: keepsPlain ? plain.facts : "",
    moreErrors,
    problems,
  };
}

function sentenceOf({ kind, sentence, finding }: Problem): Message {
  // The sentence of a merge gives only the number of members from the other pool, so their names are added.
  const names = hasNature({ kind }, "merge") ? (finding?.brief?.names ?? []) : [];
  const text = names.length === 0 ? sentence : msg`${sentence} See ${listed(names)}.`;

  if (finding === undefined || finding.certainty === "certain") return text;
  return finding.certainty === "likely" ? msg`Likely: ${text}` : msg`Possible: ${text}`;
}
