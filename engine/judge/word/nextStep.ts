/**
 * Writes the advice at the end of a cluster's health report, called the next "step". It is about the most urgent problem,
 * and is a list of parts, each a text with optional commands. For a failed client, it says "If it is gone for good, run this
 * on a running member of fra:" and gives `consul force-leave web-7`. `makeReport` calls this.
 *
 * A problem that was diagnosed, such as a lost quorum, has a `finding`, and brings its own step (worded in
 * `diagnose/steps/steps.ts`). This file adds urgent warnings from other problems, and further remedies. It also supplies a
 * step for problems without a finding, such as a member that is simply listed as failed.
 * - A "merge" is two gossip pools, its "sides", that have become one by accident. It is "in doubt" if only suspected.
 * - `Hints` has ready-made commands that depend on how the user reached the cluster: `onePool` declares that the members are
 *   meant to be one pool, `separate` starts to undo a merge, and `leaveAll` removes all failed members.
 * - The `Survey` summarizes what was read, such as which members are `down`, and which datacenters (`clusters`) exist.
 */
import { listed, msg, type Message } from "../../base/message.ts";
import { PRODUCTS } from "../../base/products.ts";
import { holdsUpRepairs, isMerge } from "../../view/kinds/findingKinds.ts";
import { isKind, isListedDown, isListedFailed } from "../../view/kinds/problemKinds.ts";
import { datacentersIn, whereIs } from "../../view/kinds/subject.ts";
import type { Hints } from "../../view/report/inputs.ts";
import { isUrgent, KEEP_OTHERS, type Step, type StepPart } from "../../view/kinds/reportParts.ts";
import { asksAboutMerge, type Problem } from "../../view/report/report.ts";
import { leadershipOf, placeOf, type Survey } from "../../view/cluster/survey.ts";
import type { WholeCluster } from "../../view/cluster/wholeCluster.ts";
import { ifReplaced } from "../../view/text/replacedServers.ts";
import { toOpenPorts } from "./closedPaths.ts";
import { isMergeInDoubt } from "../reason.ts";
import { PLAIN_NAME, remediesFor } from "./retireDatacenter.ts";

interface StepContext {
  readonly survey: Survey;
  /** The member list is complete. */
  readonly isListRead: boolean;
  readonly cluster: WholeCluster | undefined;
  /** The step is for the first problem's own page. Other troubles have theirs, and add only the warnings that this repair needs. */
  readonly isOfFirstOnly?: boolean;
}

/** `problems` has the most urgent first. */
export function nextStep(problems: readonly Problem[], context: StepContext, commands: Hints): Step {
  const { survey, isListRead, cluster, isOfFirstOnly = false } = context;
  const [first] = problems;
  if (first === undefined)
    return survey.leftOfTwoSets === undefined ? [] : ifReplaced(survey.leftOfTwoSets, survey.kind);

  // Servers that don't follow the leader may belong to another cluster, with a leader of their own. If the user opened a
  // port for them, one cluster's Raft data would overwrite the other's. So a suspected merge must be settled first.
  const doubt = isKind(first, "notFollowing") ? problems.find(isMergeInDoubt) : undefined;
  if (doubt !== undefined) {
    const text = msg`They may be another cluster's servers. Until that is ruled out, open no port and change no certificate.`;
    return [{ text, caution: "always" }, ...nextStep([doubt], context, commands)];
  }

  // The advice begins with other problems' urgent warnings, unless this problem's own step already has one. `remedies` are
  // further options: firewall rules that open a port, and commands that remove a dead datacenter.
  const own = stepOf(first);
  const atRisk = isOfFirstOnly ? problems.filter((each) => mayBeHarmed(each, first)) : problems;
  const urgent = own.some(isUrgent) ? [] : urgentParts(atRisk, first, commands);
  const remedies = [...toOpenPorts(first, cluster, commands), ...remediesFor(first, problems, survey)];
  const step = [...urgent, ...ifBlocked(first, problems), ...own].map((part) => withSource(part, commands));

  // Only the user can settle a suspected merge, so offer a command for each answer.
  if (isMergeInDoubt(first))
    return [
      ...step,
      ...run(msg`If they are one pool:`, commands.onePool),
      ...run(msg`If they should be two, separate them:`, commands.separate),
    ];
  if (first.finding !== undefined) step.push(...remedies);
  // The lost servers may have been replaced by those at another given address.
  if (isKind(first, "quorumLost", "noLeader", "noServer"))
    step.push(...problems.filter((each) => isKind(each, "otherCluster", "unproved")).flatMap(stepOf));
  // Also advise on missing servers, unless the first problem must be repaired before anything else.
  if (!isOfFirstOnly && !holdsUpRepairs(first)) step.push(...forMissingServers(problems, commands));
  if (first.finding !== undefined)
    return isMerge(first.finding) && first.merge?.cure === undefined
      ? [...step, ...run(msg`Then separate them:`, commands.separate)]
      : step;

  // The problem has no finding. Removing failed members is safe to suggest only if the whole member list was read, and every
  // problem is either a member that is down, or something that couldn't be checked.
  const isCleanUp = isListRead && problems.every((each) => isListedDown(each) || each.status === "unchecked");
  return [
    ...step,
    ...(isListedFailed(first)
      ? aboutFailed(first, survey, isCleanUp, commands)
      : withoutFinding(first, commands)),
    ...(needsOtherServers(first, survey) && !step.some(({ caution }) => caution) ? [KEEP_OTHERS] : []),
    ...remedies,
  ];
}

/**
 * Whether a server has failed, or is away while no other can be lost. The diagnosis says so only once the server's state has
 * settled, and it waits anew when Autopilot marks a failed server as left. The caution can't wait.
 */
function needsOtherServers(problem: Problem, survey: Survey): boolean {
  const isServerDown = survey.down.some(({ name, isServer }) => isServer && problem.names.includes(name));
  if (!isServerDown && !isKind(problem, "serverCrashed", "serverLeft")) return false;
  return (
    isKind(problem, "failed", "serverCrashed") ||
    datacentersIn(problem.subject).some((name) => leadershipOf(name, survey).mayFail === 0)
  );
}

/** Behind firewall rules, the other side of a merge looks like a network that is down. To repair that would merge the pools again. */
function ifBlocked(first: Problem, problems: readonly Problem[]): Step {
  if (!isKind(first, "networkDown", "clientsDown", "manyLeftovers")) return [];
  const here = whereIs(first.subject);
  const isHere = ({ subject }: Problem): boolean => whereIs(subject).every((name) => here.includes(name));
  const text = msg`They may be another cluster's members. If you have blocked them, keep the rules, and change no route.`;
  return problems.some((each) => asksAboutMerge(each) && isHere(each)) ? [{ text, caution: "always" }] : [];
}

/**
 * The urgent warnings of a problem that isn't the first. For example, a dead server has the headline, but a merge of two
 * pools further down puts Raft's data at risk. That advice can't wait until the server is repaired.
 */
function urgentParts(problems: readonly Problem[], first: Problem, { sides = [], separate }: Hints): Step {
  const problem = problems.find((each) => stepOf(each).some(isUrgent));
  if (problem === undefined) return [];

  const parts = stepOf(problem).filter(isUrgent);
  // If the warning is about a suspected merge that the headline doesn't mention, also say how to separate its sides.
  if (!isMergeInDoubt(problem) || first.check === "merges" || sides.length < 2) return parts;
  return [...parts, ...run(msg`If ${listed(sides)} should be two pools, separate them:`, separate)];
}

/**
 * The step for a lost quorum or for dead servers, to append to that of the first problem. Empty if there is no such error,
 * or if another problem is its cause.
 */
function forMissingServers(problems: readonly Problem[], hints: Hints): Step {
  const missing = problems.find(
    (each) => each.status === "error" && isKind(each, "quorumLost", "serversDown"),
  );
  return missing === undefined || missing.explainedBy !== undefined
    ? []
    : stepOf(missing).map((part) => withSource(part, hints));
}

/** Whether the repair of one problem may touch the servers of the other. That of clients, or in another datacenter, can't. */
function mayBeHarmed(problem: Problem, repaired: Problem): boolean {
  const here = datacentersIn(problem.subject);
  const there = whereIs(repaired.subject);
  const isElsewhere = here.length > 0 && there.length > 0 && !there.some((name) => here.includes(name));
  return !isElsewhere && !isKind(repaired, "clientsDown");
}

function stepOf({ step = [] }: Problem): Step {
  return step;
}

/**
 * Completes Lanekeeper's own commands in a part with the arguments that say which cluster to read (the `source`), such as
 * its URL: `lanekeeper peers-json` becomes `lanekeeper peers-json http://10.1.0.1:8500`.
 */
export function withSource(part: StepPart, hints: Hints): StepPart {
  const { needsSource, commands = [], source = hints.source ?? "" } = part;
  return needsSource && source !== ""
    ? { ...part, commands: commands.map((line) => msg`${line} ${source}`) }
    : part;
}

/** A part that offers the command `line`; nothing if the caller has no such command. */
function run(text: Message, line: string | undefined): Step {
  return line === undefined ? [] : [{ text, commands: [line] }];
}

/**
 * General advice for a problem that has neither a finding nor a step. The caller may supply its own words: `toSettle` for
 * something that couldn't be checked.
 */
function withoutFinding({ status, step, names }: Problem, { toSettle, isWatching }: Hints): Step {
  if (step !== undefined) return [];
  if (status === "unchecked") return toSettle ?? [{ text: msg`Fix that, and check again.` }];

  const read =
    names.length === 0
      ? msg`If it lasts, read the agents' logs.`
      : msg`If it lasts, read the ${names.length}{log|logs} of ${listed(names)}.`;
  return [{ text: isWatching ? read : msg`Check again in a minute. ${read}` }];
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

  // If only Consul's catalog still has a member, the agent that we asked has forgotten it and would refuse the command.
  const where = down.some((each) => each.isOnlyInCatalog)
    ? msg`on the leader of ${placeOf(survey)}`
    : msg`on a running member of ${placeOf(survey)}`;
  const start = msg`Start ${count}{it|them}, or read ${count}{its log|their logs}.`;
  if (count > COMMANDS_MAX && leaveAll !== undefined)
    return run(msg`${start} If they are gone for good, this prints the commands that remove them:`, leaveAll);
  return [
    {
      text: msg`${start} ${count}{If it|For each that} is gone for good, run this ${where}:`,
      commands: names.slice(0, COMMANDS_MAX).map((name) => `${forceLeave} ${name}`),
      offersForceLeave: true,
    },
  ];
}
