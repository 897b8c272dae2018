/**
 * How urgent an alert is. A `critical` one should wake somebody, and a `warning` can wait for the morning. This isn't the
 * report's status: a client whose UDP is blocked is an error there, and a warning here.
 */
import { isKind, type ProblemKind } from "../view/kinds/problemKinds.ts";
import { roleOf } from "../view/members/role.ts";
import { idsWith, stateCode, type MemberId, type PoolView } from "../view/pool/poolView.ts";
import { isAdvanceWarning, trackedIn, type Problem, type Report } from "../view/report/report.ts";
import type { Incident } from "./incident.ts";
import { isSameSymptom, symptomOf } from "./symptom.ts";
import { opensIncident } from "./track.ts";

export type AlertSeverity = "critical" | "warning";

/** The troubles that cost only the members that they name. */
export const MEMBER_TROUBLES = [
  "udpBlocked",
  "tcpBlocked",
  "packetLoss",
  "largePacketsDropped",
  "highLatency",
  "slowMember",
  "cutOff",
  "unreachableAddress",
  "missingKey",
  "crashLoop",
  "flapping",
  "vanished",
  "nameConflict",
  "sharedNodeId",
  "sharedAddress",
  "reservedName",
  "renamed",
  "deadNameReturns",
] as const satisfies readonly ProblemKind[];

/** More clients with one trouble have a common cause. */
const SINGLE_CLIENTS_MAX = 3;

/** Whatever isn't known to be a trouble of single clients, or a certificate that will expire, is critical. */
export function severityOf(problem: Problem): AlertSeverity {
  return isOfSingleClients(problem) || isAdvanceWarning(problem) ? "warning" : "critical";
}

/** Whether it alerts, and that alert should wake somebody. */
export function isCritical(problem: Problem): boolean {
  return opensIncident(problem) && severityOf(problem) === "critical";
}

/** The most urgent of the problems for which the incident alerts now. Its severity is the alert's, and the journal's. */
export function alertingProblem({ symptoms }: Incident, report: Report): Problem | undefined {
  const known = trackedIn(report).filter((problem) => {
    const symptom = opensIncident(problem, [problem.check]) && symptomOf(problem);
    return symptom && symptoms.some((each) => isSameSymptom(each, symptom));
  });
  return known.find((each) => severityOf(each) === "critical") ?? known[0];
}

function isOfSingleClients(problem: Problem): boolean {
  const { live, subject, tone } = problem;
  if (!isKind(problem, ...MEMBER_TROUBLES) || subject.kind !== "members" || tone === "outage") return false;
  if (live === undefined) return false;

  const { view, finding } = live;
  const count = finding.members.length;
  if (count === 0 || count > SINGLE_CLIENTS_MAX) return false;
  const areFew = count === 1 || 3 * count <= idsWith(view, view.columns.state, stateCode("alive")).length;
  return areFew && finding.members.every((id) => isClient(view, id));
}

/** Serf has no servers of its own. A member of Loki, Mimir or Alertmanager is never a client. */
function isClient(view: PoolView, id: MemberId): boolean {
  const role = roleOf(view, id);
  return view.info.kind === "serf" ? role !== "server" : role === "client";
}
