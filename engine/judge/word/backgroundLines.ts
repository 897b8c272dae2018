/** The lines below the rows: retired servers, the leftovers, and what the user has accepted. */
import { joinMessages, listed, msg, type Message } from "../../base/message.ts";
import { conditionText } from "../../view/report/background.ts";
import { CLI, withValues } from "../../view/text/commandWords.ts";
import type { Hints } from "../../view/report/inputs.ts";
import type { Accepted, Problem } from "../../view/report/report.ts";
import { leadershipOf, type Survey } from "../../view/cluster/survey.ts";
import { afterRemoval, removalOf } from "../../view/pool/raft.ts";
import { datacentersIn } from "../../view/kinds/subject.ts";
import { PLAIN_NAME } from "./retireDatacenter.ts";
import type { Retired } from "../explain/retired.ts";

/** The removal costs a server for a while, so it is offered for one at a time, and only while the servers are well. */
export function retiredLine(
  [first, ...others]: readonly Retired[],
  problems: readonly Problem[],
  survey: Survey,
): Message {
  if (first === undefined) return "";
  const more =
    others.length === 0 ? "" : msg`So ${others.length}{was|were} ${listed(others.map(({ name }) => name))}.`;
  const what = joinMessages([msg`Retired: ${first.name} was rebuilt as ${first.successor}.`, more]);

  const isBusy = problems.some(
    ({ check }) => check === "merges" || check === "servers" || check === "leader",
  );
  if (isBusy || !leadershipOf(first.cluster, survey).mayFail) return what;
  return msg`${what} To remove the old name, run \`${removalOf(first, survey.kind)}\` in ${first.cluster}. ${afterRemoval(first, survey.kind)}`;
}

/** `isListRead`: no member is hidden, so the failed ones can't be one side of an unseen merge. */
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
  const removal = mayRemove ? msg`To remove those that are gone for good, run \`${leaveAll}\`.` : "";
  if (isOneLook) return ofUnknownAge(names, problems, removal);

  const acceptance = withValues(CLI.accept, conditionText({ kind: "leftovers", max: count }));
  const what = msg`Leftovers: ${count}{1 client|# clients} failed at an unknown time, or over ten minutes ago.`;
  return joinMessages([what, removal, acceptance]);
}

const ACCEPTED_NAMES_MAX = 3;

/** They may have failed seconds ago. So a wave is neither to be removed nor accepted, and a few are accepted by name. */
function ofUnknownAge(names: readonly string[], problems: readonly Problem[], removal: Message): Message {
  const what = msg`A single check can't tell when ${names.length}{this client|these # clients} failed.`;
  if (problems.some(({ kind }) => kind === "manyLeftovers")) return what;

  const areFew = names.length <= ACCEPTED_NAMES_MAX && names.every((name) => PLAIN_NAME.test(name));
  return joinMessages([what, removal, areFew ? withValues(CLI.accept, names.join(" --accept ")) : ""]);
}

export function acceptedLine(accepted: readonly Accepted[]): Message {
  return accepted.length === 0 ? "" : msg`Accepted: ${joinMessages(accepted.map(acceptedText), "; ")}.`;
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
  if (state === "unknown") return msg`${subject} (no list that was read has this name)`;
  if (condition.kind === "link" && datacenter !== undefined)
    return msg`${subject}, so an outage of ${datacenter} would go unseen`;
  return state === "back" ? msg`${subject} (not needed now)` : subject;
}
