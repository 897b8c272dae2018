/**
 * Offers firewall rules for problems in a health report that a closed port may cause. `withClosedPaths` gives such a problem
 * a `ClosedPath`, which says what traffic is missing between which ends (`at` and `to`). `toOpenPorts` turns that into a
 * part of the report's advice (a `Step`).
 *
 * For example, if web-7 of fra has just failed, the advice says "If a firewall is in the way", and gives a command that ends
 * in `--only gossip:web-7.fra --format nftables`. The command writes rules that open this path.
 *
 * A "block" is a set of firewall rules that the user has saved to keep two pools apart on purpose. `hints.openPorts` is the
 * beginning of the command, and `HERE` stands for the machine that runs Lanekeeper.
 */
import { msg, series, type Message } from "../../base/message.ts";
import { quoteIfNeeded } from "../../base/shell.ts";
import { HERE, pathText, type ClosedPath, type SavedBlock } from "../../view/kinds/closedPath.ts";
import {
  BLOCKED_ON_PURPOSE,
  crossesBlock,
  endName,
  endsOf,
  LACKS_AN_END,
} from "../../view/cluster/pathEnds.ts";
import { ALLOW_FORMATS } from "../../view/separation/commandSheet.ts";
import { hasMeshGateways } from "../../view/cluster/linkedPools.ts";
import { isListedFailed } from "../../view/kinds/problemKinds.ts";
import type { Hints } from "../../view/report/inputs.ts";
import { asAlternative, type Step } from "../../view/kinds/reportParts.ts";
import { rowsNamedBy } from "../../view/report/places.ts";
import {
  forbidsOpening,
  hasProblem,
  isOnlyMissedHere,
  type Problem,
  type Report,
} from "../../view/report/report.ts";
import type { Survey } from "../../view/cluster/survey.ts";
import { fullName } from "../../view/kinds/subject.ts";
import type { WholeCluster } from "../../view/cluster/wholeCluster.ts";
import { homeOf } from "../reason.ts";

type Rated = Pick<Report, "problems" | "notes" | "explained">;

/** If more members than this have failed, their own firewalls are an unlikely cause. */
const FAILED_MAX = 3;

/**
 * Adds no path while two pools have merged by accident, or one has split: a port may then be closed on purpose, to separate
 * them. Nor does a problem get a path if its cause is known (`because`).
 */
export function withClosedPaths(rated: Rated, cluster: WholeCluster | undefined, survey: Survey): Rated {
  if (forbidsOpening(rated) !== undefined) return rated;

  // In a `ClosedPath`, `to: []` means every member that exchanges this traffic with `at`.
  const withPath = (problem: Problem): Problem => {
    const closed = pathOf(problem, cluster, survey);
    return closed === undefined ? problem : { ...problem, closed };
  };
  return {
    ...rated,
    problems: rated.problems.map(withPath),
    notes: rated.notes.map((note) => (note.kind === "thisMachine" ? withPath(note) : note)),
  };
}

function pathOf(problem: Problem, cluster: WholeCluster | undefined, survey: Survey): ClosedPath | undefined {
  const { kind, finding, step, names, failedForMs, because } = problem;
  if (because !== undefined) return undefined;
  // The diagnosis may have worked out the path already.
  if (finding?.brief?.closed !== undefined) return finding.brief.closed;

  // A member behind a closed port looks like one that has died. So rules are offered for a failed member whose host has
  // ignored a health check's pings (`survey.silent`), or that we saw fail. Other old failures get none.
  const areFewFailed = isListedFailed(problem) && names.length <= FAILED_MAX;
  const silent = areFewFailed ? names.filter((name) => survey.silent?.includes(name)) : [];
  if (silent.length > 0)
    return { traffic: "gossip", at: silent.map((name) => fullName(name, homeOf(survey))), to: [] };

  const hasJustFailed = areFewFailed && kind === "failed" && failedForMs !== undefined;
  if (cluster === undefined || !(hasJustFailed || (kind === "offWan" && step !== undefined)))
    return undefined;

  const at = rowsNamedBy(problem, cluster).map((row) => endName(cluster, row));
  return at.length === 0 ? undefined : { traffic: hasJustFailed ? "gossip" : "wan", at, to: [] };
}

/**
 * The part of a step that offers the rules. They are offered only if both ends of the path are known, and if they would
 * undo no block that the user has saved. Otherwise the part says why there are none. If a firewall was only a guess, as for
 * a failed member, it says nothing.
 */
export function toOpenPorts(problem: Problem, cluster: WholeCluster | undefined, hints: Hints): Step {
  const { closed } = problem;
  const { openPorts, blocks = [] } = hints;
  if (closed === undefined || openPorts === undefined) return [];

  const isGuess = isListedFailed(problem) || problem.kind === "flapping";
  const ofPings = problem.finding?.brief?.lacksAddress === true ? LACKS_AN_END : undefined;
  const obstacle = cluster === undefined ? ofPings : whyNoRules(closed, cluster, blocks);
  if (obstacle !== undefined) return isGuess ? [] : asAlternative([{ text: obstacle }]);

  const question = isGuess ? msg`If a firewall is in the way` : msg`For the hosts' own firewalls`;
  // "" means that the report is shown in the dashboard, which has a button instead of a command.
  if (openPorts === "") return asAlternative([{ text: msg`${question}:`, opens: closed }]);

  const [, ...others] = ALLOW_FORMATS;
  const text = msg`${question} (other formats: ${series(others, others.length)}):`;
  return asAlternative([{ text, commands: [openCommand(openPorts, closed)], opens: closed }]);
}

function whyNoRules(
  path: ClosedPath,
  cluster: WholeCluster,
  blocks: readonly SavedBlock[],
): Message | undefined {
  if (path.traffic === "wan" && !path.to.includes(HERE) && hasMeshGateways(cluster))
    return msg`These datacenters talk through mesh gateways. Check those, and don't open the servers' ports between them.`;

  const ends = endsOf(path, cluster);
  if (!ends.ok) return LACKS_AN_END;
  return crossesBlock(ends.value, blocks, cluster) ? BLOCKED_ON_PURPOSE : undefined;
}

/**
 * The note at the bottom of the report about a member that the others reach, but this machine doesn't. "" once no member
 * answers (`silent`), because nothing then shows that the others still reach it.
 */
export function thisMachineLine(rated: Omit<Rated, "explained">, { openPorts }: Hints): Message {
  const note = rated.notes.find(isOnlyMissedHere);
  if (note === undefined || hasProblem(rated, "silent")) return "";
  if (note.closed === undefined || !openPorts) return note.sentence;
  return msg`${note.sentence} To admit this machine, run \`${openCommand(openPorts, note.closed)}\`.`;
}

function openCommand(openPorts: string, path: ClosedPath): string {
  // A plain string, because commands stay English.
  return `${openPorts} --only ${quoteIfNeeded(pathText(path))} --format ${ALLOW_FORMATS[0]}`;
}
