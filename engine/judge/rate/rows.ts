/**
 * Builds the status lines ("rows") of a health report, one for each check that applies to the product: Members, Servers,
 * Leader, and so on. A row has a few words of fact from `rowFacts.ts`, such as "41 alive; web-7 failed", and the worst status
 * among those and the problems of its check. It never has a problem's sentence. `makeReport` calls this.
 *
 * The `Survey` summarizes what was read of the cluster. The problem `silent` means that no member answers us any more. A
 * "merge" is two gossip pools, its "sides", that have become one by accident.
 */
import { MARKS, worstMark } from "../../base/document.ts";
import { joinMessages, listed, msg, series, type Message } from "../../base/message.ts";
import { hasRaft, hasWanPool } from "../../base/products.ts";
import { hasNature, isKind, isListedDown } from "../../view/kinds/problemKinds.ts";
import type { Hints } from "../../view/report/inputs.ts";
import { CHECKS, type Check, type Effect } from "../../view/kinds/reportParts.ts";
import { hasMerge, hasProblem, type CheckRow, type Problem, type RowLine } from "../../view/report/report.ts";
import { ownServers, type Survey } from "../../view/cluster/survey.ts";
import { datacentersIn } from "../../view/kinds/subject.ts";
import { isMergeInDoubt } from "../reason.ts";
import { FACTS, notChecked, type Fact, type RowFacts } from "./rowFacts.ts";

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
  const given = {
    ...hints,
    inHeadline: namesInHeadline(problems, hints),
    isListStale: hasProblem({ problems }, "missingKey"),
  };

  return CHECKS.flatMap((check) => {
    const own = problems.filter((problem) => problem.check === check);
    if (own.length === 0 && (!appliesTo(check, survey) || without.includes(check))) return [];

    const isKnown = !isSilent && (survey.alive > 0 || check === "leader");
    const facts = isKnown ? FACTS[check](survey, given) : notChecked(check);
    if (check === "leader" && facts.status === "warning" && cannotElect(problems, survey))
      return rowOf(
        check,
        {
          ...facts,
          status: "error",
          lines: facts.lines.map((line) => (line.status === "warning" ? { ...line, status: "error" } : line)),
        },
        own,
        hints,
      );

    return rowOf(
      check,
      facts.status === "ok" ? (doubtAbout(check, facts, problems) ?? facts) : facts,
      own,
      hints,
    );
  });
}

/** The failed members that the headline names, so that the Members row need only count them. */
function namesInHeadline([first]: readonly Problem[], { isOneLook }: Hints): readonly string[] {
  if (first === undefined) return [];
  const isNamed = first.kind === "failed" || (first.kind === "leftovers" && isOneLook === true);
  const max = isKind(first, "quorumLost", "serversDown") ? 2 : Number(isNamed);
  return first.names.length <= max ? first.names : [];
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
function doubtAbout(check: Check, plain: RowFacts, problems: readonly Problem[]): RowFacts | undefined {
  const isOfRaft = check === "servers" || check === "leader";
  const isMerged = hasMerge({ problems });

  if (isOfRaft && (isMerged || hasProblem({ problems }, "splitRaft")))
    return {
      ...plain,
      status: "warning",
      lines: plain.lines.map((line) => ({
        ...line,
        status: "warning",
        facts: msg`${line.beside ?? line.facts}; each side may see this differently`,
      })),
    };
  if ((check === "merges" || check === "servers") && problems.some(hidesMembers)) return notChecked(check);
  if (check === "rings" && isMerged) return notChecked(check, msg`open the ring pages of both sides`);
  return undefined;
}

/** `plain` is what the row would say without any problem. */
function rowOf(check: Check, plain: RowFacts, problems: readonly Problem[], hints: Hints): CheckRow {
  const status = worstMark([plain, ...problems].map((each) => each.status));
  const lines = linesOf(plain, problems, hints).sort(
    (a, b) => MARKS.indexOf(a.status) - MARKS.indexOf(b.status),
  );
  // A problem in the Network row shows that it was checked.
  const omissions = check === "network" && lines.length > plain.lines.length ? [] : (plain.omissions ?? []);

  const facts = joinMessages(
    [
      series(lines.map(({ place, facts }) => (place === undefined ? facts : msg`${place} (${facts})`))),
      plain.remark ?? "",
      ...omissions.map(({ what, why, how = why }) =>
        how === undefined ? msg`not checked: ${what}` : msg`not checked: ${what}; ${how}`,
      ),
    ],
    "; ",
  );
  const mark =
    plain.remark === undefined ? status : worstMark([...lines, ...problems].map((each) => each.status));
  return { check, status, mark, lines, omissions, facts, problems };
}

/** Each problem goes to the line of its datacenter. Those that fit no line share one more. */
function linesOf({ lines }: RowFacts, problems: readonly Problem[], hints: Hints): RowLine[] {
  const lineFor = ({ subject }: Problem): Fact | undefined => {
    const places = subject.kind === "link" ? subject.between.slice(1) : datacentersIn(subject);
    return lines.find(({ place }) => place === undefined || places.includes(place));
  };
  const at = (line?: Fact): Problem[] => problems.filter((problem) => lineFor(problem) === line);

  const extra = at().some(isTrouble) ? [withProblems({ status: "ok", facts: "" }, at(), hints)] : [];
  return [...lines.map((line) => withProblems(line, at(line), hints)), ...extra];
}

/** A line that shows trouble by itself, such as "1 of 3 runs", needs no words for its problem. */
function withProblems(line: Fact, problems: readonly Problem[], hints: Hints): RowLine {
  const { beside = line.facts, ...plain } = line;
  const status = worstMark([line, ...problems].map((each) => each.status));
  const first = problems.find((problem) => isTrouble(problem) && !isInMembersRow(problem, problems));
  if (first === undefined)
    return { ...plain, status, facts: problems.length > 0 && beside !== "" ? beside : line.facts };

  return {
    ...plain,
    status,
    facts: joinMessages([beside, isTrouble(line) ? "" : wordsFor(first, line, hints)], "; "),
  };
}

function isTrouble({ status }: Pick<Effect, "status">): boolean {
  return status === "error" || status === "warning";
}

function wordsFor(problem: Problem, { place }: Fact, { sides = [] }: Hints): Message {
  const { kind, names, label, finding } = problem;
  if (kind === "notFollowing" && names.length > 0)
    return msg`${listed(names)} ${names.length}{doesn't|don't} follow`;
  if (isKind(problem, "datacenterCut", "forwardingFails") && place !== undefined)
    return finding?.certainty === "possible" ? msg`unreachable?` : msg`unreachable`;
  if (isMergeInDoubt(problem)) return msg`maybe two pools`;
  if (!hasNature(problem, "merge") || names.length === 0) return label;
  return sides.length < 2 ? msg`see ${listed(names)}` : msg`${listed(sides)}; see ${listed(names)}`;
}

/** Whether the problem says no more than that members are down, which the Members row says too. */
export function isInMembersRow(problem: Problem, problems: readonly Problem[]): boolean {
  const isDown = (name: string): boolean =>
    problems.some((each) => isListedDown(each) && each.names.includes(name));
  return (
    problem.check === "members" &&
    problem.names.length > 0 &&
    (isListedDown(problem) || (problem.kind === "unsteady" && problem.names.every(isDown)))
  );
}
