/** How bad each reason is, and in which row it stands. Nothing else rates. */
import type { Mark } from "../../base/document.ts";
import { hasForceLeave } from "../../base/products.ts";
import { hasNature, isDoubt, PROBLEMS } from "../../view/kinds/problemKinds.ts";
import { isUrgent } from "../../view/kinds/reportParts.ts";
import { rowFor } from "../../view/report/places.ts";
import type { Problem, Report, Tone } from "../../view/report/report.ts";
import type { Survey } from "../../view/cluster/survey.ts";
import { labelOf } from "./labels.ts";
import { inOrder } from "./order.ts";
import { isAbout, isMergeInDoubt, type Gathered, type Reason } from "../reason.ts";
import { leaderStatus } from "../gather/servers.ts";

export function rate({ reasons, survey }: Gathered): Pick<Report, "problems" | "notes" | "explained"> {
  const isShown = ({ explainedBy, keepsRow }: Reason): boolean =>
    explainedBy === undefined || keepsRow === true;
  const rateAll = (some: readonly Reason[]): Problem[] => some.map((reason) => toProblem(reason, survey));
  const shown = inOrder(
    reasons.filter(isShown).map((reason) => ({ reason, problem: toProblem(reason, survey) })),
    survey,
  );

  // Once no member answers, only a merge is known to last.
  const isSilent = reasons.some(({ kind }) => kind === "silent");
  const counts = (problem: Problem): boolean =>
    isSilent ? problem.kind === "silent" || hasNature(problem, "merge") : problem.status !== "ok";
  return {
    problems: shown.filter(counts),
    notes: shown.filter((problem) => !counts(problem)),
    explained: rateAll(reasons.filter((reason) => !isShown(reason))),
  };
}

function toProblem(reason: Reason, survey: Survey): Problem {
  const { kind, sentence, step, cause, finding, live, explainedBy, toAccept = [] } = reason;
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
    ...(reason.failedForMs !== undefined && { failedForMs: reason.failedForMs }),
    ...(toAccept.length > 0 && { toAccept }),
    ...(explainedBy && { explainedBy: toProblem(explainedBy, survey) }),
  };
  return { ...problem, label: reason.label ?? labelOf(problem) };
}

function statusOf(reason: Reason, survey: Survey): Mark {
  const { kind, finding, step = [], effect } = reason;
  if (effect !== undefined) return effect.status;

  // The members were seen to reach it, so only our own way there is closed.
  if (kind === "thisMachine" && finding?.certainty === "certain") return "ok";

  // Where minutes count, a script must not wait for certainty.
  if (isMergeInDoubt(reason)) return finding !== undefined && step.some(isUrgent) ? "error" : "warning";

  // The cause may be in doubt, but the servers say themselves that nobody leads.
  const isLeaderless = survey.servers.some(
    (each) => leaderStatus(each) === "error" && isAbout(reason, each.cluster),
  );
  if (hasNature(reason, "outage", "cut") && isLeaderless) return "error";
  if (isDoubt(reason)) return "warning";

  // For Consul and Nomad, and for rings, a finding says when too many are down.
  const areManyDown = survey.kind === "serf" && survey.down.length > 0 && !areFewClientsDown(survey);
  return kind === "failed" && areManyDown ? "error" : (PROBLEMS[kind].status ?? "error");
}

function toneFor(reason: Reason, status: Mark): Tone {
  if (hasNature(reason, "merge")) return "merge";
  if (reason.kind === "silent") return "silent";

  // Red waits until a finding has ruled out an ordinary election.
  const stopsService =
    hasNature(reason, "outage", "cut", "split") && !isDoubt(reason) && reason.kind !== "election";
  if (status === "error") return stopsService ? "outage" : "trouble";
  if (reason.kind === "leftovers") return "known";
  return PROBLEMS[reason.kind].isMissing ? "trouble" : "doubt";
}

/** Whether those that are down are what autoscaling leaves behind: no server, and less than a third of the pool. */
export function areFewClientsDown({ kind, alive, down }: Survey): boolean {
  const areFew = down.length === 1 ? alive > 0 : 2 * down.length < alive;
  return areFew && hasForceLeave(kind) && !down.some(({ isServer }) => isServer);
}
