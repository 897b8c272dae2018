/** How bad each reason is, and in which row it stands. Nothing else rates. */
import type { Mark } from "../base/document.ts";
import { hasForceLeave } from "../base/products.ts";
import { kindRow } from "../view/findingKinds.ts";
import { isUrgent, type Check, type Effect, type ProblemKind } from "../view/report/parts.ts";
import type { Problem, Report, Tone } from "../view/report/report.ts";
import type { Seen } from "../view/seen.ts";
import type { Leadership } from "../view/servers.ts";
import { datacentersIn } from "../view/subject.ts";
import { labelOf } from "./labels.ts";
import { inOrder } from "./order.ts";
import { isAbout, isMergeInDoubt, type Gathered, type Reason } from "./reason.ts";

const EFFECTS: Readonly<Record<ProblemKind, Effect>> = {
  merge: { check: "merges", status: "error" },
  pastMerge: { check: "merges", status: "error" },
  question: { check: "merges", status: "warning" },
  split: { check: "network", status: "error" },
  offWan: { check: "wan", status: "error" },
  election: { check: "leader", status: "error" },
  serverCrashed: { check: "servers", status: "warning" },
  serverLeft: { check: "servers", status: "warning" },
  problem: { check: "members", status: "error" },
  doubt: { check: "members", status: "warning" },
  failed: { check: "members", status: "warning" },
  suspect: { check: "members", status: "warning" },
  returned: { check: "members", status: "warning" },
  unsteady: { check: "members", status: "warning" },
  silent: { check: "members", status: "unchecked" },
  waiting: { check: "members", status: "unchecked" },
  unheard: { check: "members", status: "unchecked" },
  incomplete: { check: "members", status: "unchecked" },
  gap: { check: "members", status: "unchecked" },
};

export function rate({ reasons, seen }: Gathered): Pick<Report, "problems" | "notes" | "explained"> {
  const isShown = ({ explainedBy, keepsRow }: Reason): boolean =>
    explainedBy === undefined || keepsRow === true;
  const rateAll = (some: readonly Reason[]): Problem[] => some.map((reason) => toProblem(reason, seen));
  const shown = inOrder(
    reasons.filter(isShown).map((reason) => ({ reason, problem: toProblem(reason, seen) })),
    seen,
  );

  // Once no member answers, only a merge is known to last.
  const isSilent = reasons.some(({ kind }) => kind === "silent");
  const counts = ({ kind, status }: Problem): boolean =>
    isSilent ? kind === "silent" || kind === "merge" : status !== "ok";
  return {
    problems: shown.filter(counts),
    notes: shown.filter((problem) => !counts(problem)),
    explained: rateAll(reasons.filter((reason) => !isShown(reason))),
  };
}

function toProblem(reason: Reason, seen: Seen): Problem {
  const { kind, subkind, sentence, step, cause, finding, live, explainedBy, toAccept = [] } = reason;
  const status = statusOf(reason, seen);
  const problem = {
    kind,
    subkind,
    subject: reason.subject ?? ({ kind: "source", address: "" } as const),
    names: reason.names ?? [],
    check: rowOf(reason, seen),
    status,
    tone: reason.tone ?? toneFor(reason, status),
    sentence,
    step,
    cause,
    ...(finding && { finding }),
    ...(live && { live }),
    ...(reason.failedForMs !== undefined && { failedForMs: reason.failedForMs }),
    ...(toAccept.length > 0 && { toAccept }),
    ...(explainedBy && { explainedBy: toProblem(explainedBy, seen) }),
  };
  return { ...problem, label: reason.label ?? labelOf(problem) };
}

function statusOf(reason: Reason, seen: Seen): Mark {
  const { kind, finding, step = [], effect } = reason;
  if (effect !== undefined) return effect.status;

  // Where minutes count, a script must not wait for certainty.
  if (isMergeInDoubt(reason)) return finding !== undefined && step.some(isUrgent) ? "error" : "warning";

  // The cause may be in doubt, but the servers say themselves that nobody leads.
  const isLeaderless = seen.servers.some(
    (each) => leaderStatus(each) === "error" && isAbout(reason, each.cluster),
  );
  if (isOutage(reason) && isLeaderless) return "error";

  // For Consul and Nomad, and for rings, a finding says when too many are down.
  const areManyDown = seen.kind === "serf" && seen.down.length > 0 && !areFewClientsDown(seen);
  return kind === "failed" && areManyDown ? "error" : EFFECTS[kind].status;
}

/** An election is ordinary, so the first moments without a leader are only a warning. */
export function leaderStatus({ leader, isPastElection }: Leadership): Mark {
  if (leader === "") return isPastElection === false ? "warning" : "error";
  return leader === undefined ? "unchecked" : "ok";
}

/** Trouble with the servers of a datacenter that this one is only federated with stands in the WAN row. */
function rowOf({ kind, finding, subject, effect = EFFECTS[kind] }: Reason, { remote }: Seen): Check {
  const check = kindRow(finding?.kind ?? "")?.check ?? effect.check;
  const places = subject === undefined ? [] : datacentersIn(subject);
  const isElsewhere = places.length > 0 && places.every((name) => remote.includes(name));
  return isElsewhere && ["members", "servers", "leader"].includes(check) ? "wan" : check;
}

function toneFor(reason: Reason, status: Mark): Tone {
  const { kind, finding } = reason;
  if (kind === "merge" || kind === "silent") return kind;

  const isSplit = (finding?.kind ?? kind) === "split";
  if (status === "error") return kind !== "doubt" && (isSplit || isOutage(reason)) ? "outage" : "trouble";
  if (reason.subkind === "leftovers" && kind === "failed") return "known";

  const missing = ["failed", "suspect", "offWan", "wanUnreachable", "serverCrashed", "serverLeft"];
  return missing.includes(finding?.kind ?? kind) ? "trouble" : "doubt";
}

/** Whether a whole datacenter or ring has stopped serving. One server that is off the WAN stops nothing. */
function isOutage({ finding, subject }: Reason): boolean {
  if (finding?.kind === "wanUnreachable" && subject?.kind === "members") return false;
  return kindRow(finding?.kind ?? "")?.isOutage === true;
}

/** Whether a few clients that are down are all that keeps the cluster from being healthy. */
export function isCalm(problems: readonly Problem[], seen: Seen): boolean {
  return (
    seen.down.length > 0 &&
    areFewClientsDown(seen) &&
    problems.every(({ kind }) => kind === "failed" || kind === "suspect")
  );
}

/** Whether those that are down are what autoscaling leaves behind: no server, and less than a third of the pool. */
function areFewClientsDown({ kind, alive, down }: Seen): boolean {
  const areFew = down.length === 1 ? alive > 0 : 2 * down.length < alive;
  return areFew && hasForceLeave(kind) && !down.some(({ isServer }) => isServer);
}
