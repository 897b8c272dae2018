/**
 * Rates the problems of a health report. Each arrives as a `Reason`, and becomes a `Problem` with:
 * - a `check`: the report's status line that it belongs to, such as "servers";
 * - a `status`: error, warning, unchecked or ok;
 * - a `tone`: its colour and icon on screen.
 *
 * `makeReport` calls this, and no other code rates. The defaults for each kind are in `view/kinds/problemKinds.ts`, and a
 * reason can override them with its `effect` (check and status) and its `tone`. For example, a lost quorum is an error with
 * the tone `outage`, and one failed client is a warning with the tone `trouble`.
 *
 * A reason has a `finding` if it was diagnosed, with a certainty. Its "nature" is its broad category, such as "outage",
 * "cut" (datacenters don't reach each other) or "merge" (two gossip pools have become one by accident). The `survey`
 * summarizes what was read of the cluster.
 */
import type { Mark } from "../../base/document.ts";
import { hasForceLeave } from "../../base/products.ts";
import { hasNature, isDoubt, PROBLEMS } from "../../view/kinds/problemKinds.ts";
import { rowFor } from "../../view/report/places.ts";
import type { Problem, Report, Tone } from "../../view/report/report.ts";
import type { Survey } from "../../view/cluster/survey.ts";
import { labelOf } from "./labels.ts";
import { inOrder } from "./order.ts";
import { isAbout, isMergeInDoubt, isUrgentFinding, type Gathered, type Reason } from "../reason.ts";
import { leaderStatus } from "../gather/servers.ts";

/**
 * Returns three lists. `problems` decide the report's statuses, and are sorted with the most urgent first. `notes` are
 * harmless or out of date. `explained` are hidden, because another problem is their cause.
 */
export function rate({ reasons, survey }: Gathered): Pick<Report, "problems" | "notes" | "explained"> {
  const isShown = ({ explainedBy, keepsRow }: Reason): boolean =>
    explainedBy === undefined || keepsRow === true;
  const rateAll = (some: readonly Reason[]): Problem[] => some.map((reason) => toProblem(reason, survey));
  const shown = inOrder(
    reasons.filter(isShown).map((reason) => ({ reason, problem: toProblem(reason, survey) })),
    survey,
  );

  // Once no member answers, all other problems may be out of date, and become notes. Only a merge of two pools is known
  // to last, and replaced data, which may be why our token is refused.
  const isSilent = reasons.some(({ kind }) => kind === "silent");
  const counts = (problem: Problem): boolean =>
    isSilent
      ? problem.kind === "silent" || problem.kind === "replacedData" || hasNature(problem, "merge")
      : problem.status !== "ok";
  return {
    problems: shown.filter(counts),
    notes: shown.filter((problem) => !counts(problem)),
    explained: rateAll(reasons.filter((reason) => !isShown(reason))),
  };
}

function toProblem(reason: Reason, survey: Survey): Problem {
  const { kind, sentence, step, cause, finding, live, merge, explainedBy, toAccept = [] } = reason;
  const status = statusOf(reason, survey);
  const problem = {
    kind,
    subject: reason.subject ?? ({ kind: "source", address: "" } as const),
    names: reason.names ?? [],
    check: rowFor((reason.effect ?? PROBLEMS[kind]).check, reason.subject, survey),
    status,
    tone: reason.tone ?? toneFor(reason, status),
    sentence,
    step,
    cause,
    ...(finding && { finding }),
    ...(live && { live }),
    ...(merge && { merge }),
    ...(reason.failedForMs !== undefined && { failedForMs: reason.failedForMs }),
    ...(toAccept.length > 0 && { toAccept }),
    ...(explainedBy && { explainedBy: toProblem(explainedBy, survey) }),
  };
  return { ...problem, label: reason.label ?? labelOf(problem) };
}

function statusOf(reason: Reason, survey: Survey): Mark {
  const { kind, finding, effect } = reason;
  if (effect !== undefined) return effect.status;

  // This machine can't reach a member that the others were seen to reach, so nothing is wrong with the pool.
  if (kind === "thisMachine" && finding?.certainty === "certain") return "ok";

  // A script must not wait for certainty while Raft's data is at risk.
  if (isMergeInDoubt(reason)) return isUrgentFinding(reason) ? "error" : "warning";

  // An outage or a cut is an error even if its finding is uncertain, as long as the servers there say that they have no
  // leader.
  const isLeaderless = survey.servers.some(
    (each) => leaderStatus(each) === "error" && isAbout(reason, each.cluster),
  );
  if (hasNature(reason, "outage", "cut") && isLeaderless) return "error";
  if (isDoubt(reason)) return "warning";

  // Many failed members are an error in plain Serf. For Consul, Nomad, and Loki and the like, the diagnosis reports that as
  // a problem of its own.
  const areManyDown = survey.kind === "serf" && survey.down.length > 0 && !areFewClientsDown(survey);
  return kind === "failed" && areManyDown && reason.explainedBy === undefined
    ? "error"
    : (PROBLEMS[kind].status ?? "error");
}

function toneFor(reason: Reason, status: Mark): Tone {
  if (hasNature(reason, "merge")) return "merge";
  if (reason.kind === "silent") return "silent";

  // An `election` (no leader right now) doesn't get the red `outage` tone. That waits until the diagnosis has ruled out an
  // ordinary election.
  const stopsService =
    hasNature(reason, "outage", "cut", "split") && !isDoubt(reason) && reason.kind !== "election";
  if (status === "error") return stopsService ? "outage" : "trouble";
  if (reason.kind === "leftovers") return "known";
  return PROBLEMS[reason.kind].isMissing ? "trouble" : "doubt";
}

/**
 * Whether the members that are down look like what autoscaling leaves behind: no server, and only one member or less
 * than a third of the pool. False for products that forget failed members.
 */
export function areFewClientsDown({ kind, alive, down }: Survey): boolean {
  const areFew = down.length === 1 ? alive > 0 : 2 * down.length < alive;
  return areFew && hasForceLeave(kind) && !down.some(({ isServer }) => isServer);
}
