/**
 * Writes the next step, which is the advice at the end of a report. It is about the most urgent problem, and consists
 * of parts, each a text with optional commands. For a failed client, it says "If it is gone for good, run this in fra:"
 * and gives `consul force-leave web-7`. `makeReport` calls this.
 *
 * A detector's finding brings its own step, worded in `diagnose/steps/steps.ts`. This file adds urgent cautions from
 * other problems and further remedies, and supplies a step for problems that have none. `Hints` has the commands that
 * depend on how the user reached the cluster.
 */
import { listed, msg, type Message } from "../../base/message.ts";
import { PRODUCTS } from "../../base/products.ts";
import { holdsUpRepairs, isMerge } from "../../view/kinds/findingKinds.ts";
import { isKind, isListedDown, isListedFailed } from "../../view/kinds/problemKinds.ts";
import type { Hints } from "../../view/report/inputs.ts";
import { isUrgent, type Step, type StepPart } from "../../view/kinds/reportParts.ts";
import { checkTitle, type Problem } from "../../view/report/report.ts";
import { placeOf, type Survey } from "../../view/cluster/survey.ts";
import type { WholeCluster } from "../../view/cluster/wholeCluster.ts";
import { toOpenPorts } from "./closedPaths.ts";
import { isMergeInDoubt } from "../reason.ts";
import { PLAIN_NAME, remediesFor } from "./retireDatacenter.ts";

/** `problems` has the most urgent first. `isListRead`: the member list is complete. */
export function nextStep(
  problems: readonly Problem[],
  { survey, isListRead, cluster }: { survey: Survey; isListRead: boolean; cluster: WholeCluster | undefined },
  commands: Hints,
): Step {
  const [first] = problems;
  if (first === undefined) return [];

  // Servers that don't follow may have a leader of their own. Once they can call each other, one side is overwritten.
  const doubt = isKind(first, "notFollowing") ? problems.find(isMergeInDoubt) : undefined;
  if (doubt !== undefined) {
    const text = msg`They may be another cluster's servers. Until that is ruled out, open no port and change no certificate.`;
    return [{ text, caution: "always" }, ...nextStep([doubt], { survey, isListRead, cluster }, commands)];
  }

  const own = stepOf(first);
  const urgent = own.some(isUrgent) ? [] : urgentParts(problems, first, commands);
  const remedies = [...toOpenPorts(first, cluster, commands), ...remediesFor(first, problems, survey)];
  const step = [...urgent, ...own].map((part) => withSource(part, commands));

  if (isMergeInDoubt(first))
    return [
      ...step,
      ...run(msg`If they are one pool:`, commands.onePool),
      ...run(msg`If they should be two, separate them:`, commands.separate),
    ];
  if (first.finding !== undefined) step.push(...remedies);
  if (!holdsUpRepairs(first)) step.push(...forMissingServers(problems, commands));
  if (first.finding !== undefined)
    return isMerge(first.finding) ? [...step, ...run(msg`Then separate them:`, commands.separate)] : step;

  const isCleanUp = isListRead && problems.every((each) => isListedDown(each) || each.status === "unchecked");
  return [
    ...step,
    ...(isListedFailed(first)
      ? aboutFailed(first, survey, isCleanUp, commands)
      : withoutFinding(first, survey, commands)),
    ...remedies,
  ];
}

/**
 * The urgent cautions of a problem that isn't the first. For example, a dead server has the headline, but a merge of
 * two pools further down puts Raft's data at risk. That advice can't wait until the server is repaired.
 */
function urgentParts(problems: readonly Problem[], first: Problem, { sides = [], separate }: Hints): Step {
  const problem = problems.find((each) => stepOf(each).some(isUrgent));
  if (problem === undefined) return [];

  const parts = stepOf(problem).filter(isUrgent);
  if (!isMergeInDoubt(problem) || first.check === "merges" || sides.length < 2) return parts;
  return [...parts, ...run(msg`If ${listed(sides)} should be two pools, separate them:`, separate)];
}

/**
 * The step for a lost quorum or for dead servers. It follows the step of a first problem that needn't be repaired
 * beforehand.
 */
function forMissingServers(problems: readonly Problem[], hints: Hints): Step {
  const missing = problems.find(
    (each) => each.status === "error" && isKind(each, "quorumLost", "serversDown"),
  );
  return missing === undefined || missing.explainedBy !== undefined
    ? []
    : stepOf(missing).map((part) => withSource(part, hints));
}

function stepOf({ step = [] }: Problem): Step {
  return step;
}

/**
 * Appends the arguments that reach the cluster, such as its URL, to the Lanekeeper commands of a part that needs them.
 */
export function withSource(part: StepPart, hints: Hints): StepPart {
  const { needsSource, commands = [], source = hints.source ?? "" } = part;
  return needsSource && source !== ""
    ? { ...part, commands: commands.map((line) => msg`${line} ${source}`) }
    : part;
}

function run(text: Message, line: string | undefined): Step {
  return line === undefined ? [] : [{ text, commands: [line] }];
}

/** General advice for a problem that has neither a finding nor a step. */
function withoutFinding({ check, status, step }: Problem, survey: Survey, { toSettle, toWait }: Hints): Step {
  if (step !== undefined) return [];
  if (status === "unchecked")
    return toSettle ?? [{ text: msg`Fix what the ${checkTitle(check, survey)} row names, and check again.` }];
  return toWait ?? [{ text: msg`Check again in a minute. If it lasts, read the logs of those members.` }];
}

const COMMANDS_MAX = 3;

/**
 * The step for failed members. It gives force-leave commands only for clients of the user's own datacenter, and only if
 * `isCleanUp`: the whole list was read, and shows no merge and no other trouble.
 */
function aboutFailed({ names }: Problem, survey: Survey, isCleanUp: boolean, { leaveAll }: Hints): Step {
  const { kind, down, clusters } = survey;
  const count = names.length;
  const forceLeave = PRODUCTS[kind].commands?.forceLeave;
  const areOwnClients = down.every(
    ({ name, cluster, isServer }) =>
      !isServer && PLAIN_NAME.test(name) && ["", clusters[0]].includes(cluster),
  );

  if (count === 0) return [{ text: msg`List the members, to see which have failed.` }];
  if (!isCleanUp || !areOwnClients || clusters.length > 1 || forceLeave === undefined)
    return [
      {
        text: msg`Check whether ${listed(names)} still ${count}{runs|run}, and read ${count}{its log|their logs}.`,
        offersForceLeave: isCleanUp && forceLeave !== undefined && !down.some(({ isServer }) => isServer),
      },
    ];

  const where = down.some((each) => each.isOnlyInCatalog)
    ? msg`on the leader of ${placeOf(survey)}`
    : msg`in ${placeOf(survey)}`;
  const start = msg`Start ${count}{its agent|their agents} again, or read ${count}{its log|their logs}.`;
  if (count > COMMANDS_MAX && leaveAll !== undefined)
    return run(msg`${start} If they are gone for good, this prints the commands that remove them:`, leaveAll);
  return [
    {
      text: msg`${start} ${count}{If it|For each that} is gone for good, run this ${where}:`,
      commands: names.slice(0, COMMANDS_MAX).map((name) => `${forceLeave} ${name}`),
      offersForceLeave: count > COMMANDS_MAX,
    },
  ];
}
