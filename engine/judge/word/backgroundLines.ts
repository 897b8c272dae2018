/**
 * Writes three of the notes at the bottom of a health report, about things that are known and need no alarm. `makeReport`
 * calls these functions, and each returns "" if it has nothing to say.
 * - The old name of a rebuilt server: "Retired: srv-0 was rebuilt as srv-3."
 * - Clients that failed long ago: "Leftovers: 4 clients failed at an unknown time, or over ten minutes ago."
 * - What the user has declared as known with `--accept`: "Accepted: up to 12 leftovers (10 now); the absence of ams."
 *
 * A problem's `check` is the report's status line that it belongs to; "merges" is about two gossip pools that have become
 * one by accident. The `Survey` summarizes what was read of the cluster.
 */
import { joinMessages, listed, msg, type Message } from "../../base/message.ts";
import { conditionText } from "../../view/report/background.ts";
import { CLI, withValues } from "../../view/text/commandWords.ts";
import type { Hints } from "../../view/report/inputs.ts";
import { isAdvanceWarning, type Accepted, type Problem } from "../../view/report/report.ts";
import { leadershipOf, type Survey } from "../../view/cluster/survey.ts";
import { afterRemoval, removalOf } from "../../view/pool/raft.ts";
import { datacentersIn } from "../../view/kinds/subject.ts";
import { PLAIN_NAME } from "./retireDatacenter.ts";
import type { Retired } from "../explain/retired.ts";

/**
 * Removing an old name puts its successor out of service for a while. So the command is offered for one name at a time,
 * and only if there is no merge and no trouble with the servers, and the quorum can spare one.
 */
export function retiredLine(
  retired: readonly Retired[],
  problems: readonly Problem[],
  survey: Survey,
): Message {
  const first = retired.find(({ successor }) => successor !== undefined) ?? retired[0];
  if (first === undefined) return "";

  const { name, successor, cluster } = first;
  const others = retired.filter((each) => each !== first).map((each) => each.name);
  const what = joinMessages([
    successor === undefined
      ? msg`Retired: ${cluster} has gone on without ${name}, which is still listed as failed.`
      : msg`Retired: ${name} was rebuilt as ${successor}.`,
    others.length === 0 ? "" : msg`${listed(others)} ${others.length}{is|are} retired too.`,
  ]);

  const isBusy = problems.some(
    ({ check }) => check === "merges" || check === "servers" || check === "leader",
  );
  if (isBusy || !leadershipOf(cluster, survey).mayFail) return what;
  return joinMessages([
    what,
    msg`To remove the old name, run \`${removalOf(first, survey.kind)}\` on a server of ${cluster}.`,
    successor === undefined ? "" : afterRemoval({ name, successor }, survey.kind),
  ]);
}

/**
 * `isListRead`: the member list is complete. Only then is the removal offered, because otherwise the failed clients could
 * belong to another pool that has merged with this one unnoticed.
 *
 * `leaveAll` is the command that removes all failed members. `isOneLook`: we read the cluster once, and don't observe it.
 */
export function leftoversLine(
  problems: readonly Problem[],
  { remote }: Survey,
  isListRead: boolean,
  { leaveAll, isOneLook }: Hints,
): Message {
  const leftovers = problems.find(({ kind }) => kind === "leftovers");
  if (leftovers === undefined) return "";
  const { names, subject } = leftovers;
  const count = names.length;

  const places = datacentersIn(subject);
  const areAllRemote = places.length > 0 && places.every((name) => remote.includes(name));
  const mayRemove =
    isListRead &&
    !areAllRemote &&
    leaveAll !== undefined &&
    !problems.some(({ check }) => check === "merges");
  const removal = mayRemove ? msg`To remove failed clients that are gone for good, run \`${leaveAll}\`.` : "";
  if (isOneLook) return ofUnknownAge(names, problems, removal);

  const acceptance = withValues(CLI.accept, conditionText({ kind: "leftovers", max: count }));
  const what = msg`Leftovers: ${count}{1 client|# clients} failed at an unknown time, or over ten minutes ago.`;
  return joinMessages([what, removal, acceptance]);
}

const ACCEPTED_NAMES_MAX = 3;

/**
 * The line for a single check, which can't tell whether the clients failed days or seconds ago. If many have failed, it
 * offers neither to remove nor to accept them. It suggests accepting a few by name, and never by number.
 */
function ofUnknownAge(names: readonly string[], problems: readonly Problem[], removal: Message): Message {
  if (problems.some(({ kind }) => kind === "manyLeftovers")) return "";

  const areFew = names.length <= ACCEPTED_NAMES_MAX && names.every((name) => PLAIN_NAME.test(name));
  const flags = withValues(CLI.acceptOne, names.join(","));
  return joinMessages([
    // The step for the first problem has the removal.
    problems[0]?.kind === "leftovers" ? "" : removal,
    areFew ? msg`If ${listed(names)} ${names.length}{is|are} meant to be down, ${flags}.` : "",
  ]);
}

export function acceptedLine(accepted: readonly Accepted[]): Message {
  const absent = accepted.filter(isPlainAbsence).map(({ condition }) => conditionText(condition));
  const texts = [
    ...accepted.filter((each) => !isPlainAbsence(each)).map(acceptedText),
    absent.length === 0 ? "" : msg`the absence of ${listed(absent, Infinity)}`,
  ];
  return accepted.length === 0 ? "" : msg`Accepted: ${joinMessages(texts, "; ")}.`;
}

function isPlainAbsence({ condition, state }: Accepted): boolean {
  return condition.kind === "name" && (state === "applies" || state === "unknown");
}

function acceptedText({ condition, state, datacenter, problems }: Accepted): Message {
  if (condition.kind === "leftovers") {
    const count = problems.find(({ kind }) => kind === "leftovers")?.names.length ?? 0;
    return state === "exceeded"
      ? msg`up to ${condition.max}{1 leftover|# leftovers}, but there are more`
      : msg`up to ${condition.max}{1 leftover|# leftovers} (${count} now)`;
  }

  const subject =
    condition.kind === "link"
      ? msg`a cut between ${listed(condition.between)}`
      : msg`the absence of ${condition.name}`;
  if (state === "home") return msg`not ${conditionText(condition)}, because it is the cluster that is asked`;
  if (condition.kind === "link" && datacenter !== undefined)
    return msg`${subject}, so an outage of ${datacenter} would go unseen`;
  return state === "back" ? msg`${subject} (not needed now)` : subject;
}

export function certificatesLine(notes: readonly Problem[]): Message {
  const parts = notes
    .filter(isAdvanceWarning)
    .flatMap(({ sentence, step = [] }) => [sentence, ...step.map(({ text }) => text)]);
  return parts.length === 0 ? "" : msg`Warning: ${joinMessages(parts)}`;
}
