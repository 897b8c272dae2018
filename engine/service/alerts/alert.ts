/** An alert is one message to a receiver. Its labels identify it, as in Alertmanager. `formats.ts` makes its body. */
import { listed, msg, t } from "../../base/message.ts";
import { utcText } from "../../base/time.ts";
import { isMerge } from "../../view/kinds/findingKinds.ts";
import type { Incident } from "../../incidents/incident.ts";
import type { AlertSeverity } from "../../incidents/severity.ts";
import { hashOf } from "../../io/files/stateFolder.ts";
import { sentenceOf, stepOf } from "../../incidents/words.ts";
import type { ProblemKind } from "../../view/kinds/problemKinds.ts";
import { fromPublicKind, toPublicKind } from "../../view/kinds/publicNames.ts";
import { placesOf } from "../../view/report/places.ts";
import type { Problem, Report } from "../../view/report/report.ts";
import { namedFinding, type NamedFinding } from "./namedFinding.ts";
import type { AlertOwner } from "./clusterLabel.ts";

export interface Alert {
  readonly pool: string;
  readonly text: string;
  /** Undefined in a test message, and in an alert that an earlier process has raised. */
  readonly finding: NamedFinding | undefined;
  readonly incident?: Incident;
  /** The id by which receivers know the trouble, if it has no incident, or another process has called that differently. */
  readonly incidentId?: string | undefined;
  /** They identify an alert in Alertmanager, so they never change. */
  readonly labels: Readonly<Record<string, string>>;
  readonly owner?: AlertOwner;
  readonly startsAtMs: number;
  /** When a receiver that keeps alerts should end this one, unless it is sent again. */
  readonly endsAtMs: number;
  /** Set on the message that ends an alert. */
  readonly isEnd?: boolean;
  /** The trouble had ended before the receiver accepted this alert. */
  readonly isLate?: boolean;
  /** Set on the message that a browser has accepted these conditions, or has stopped accepting them. */
  readonly acceptance?: AcceptanceNotice;
  /** The incident on the dashboard, without a login. */
  readonly link?: string | undefined;
}

export interface AcceptanceNotice {
  readonly conditions: readonly string[];
  /** Such as "kim from 10.1.0.7". */
  readonly by: string;
  readonly why?: string;
  /** Absent if they are no longer accepted. */
  readonly untilMs?: number;
}

export const ALERT_NAMES = {
  merge: "GossipPoolsMixed",
  critical: "GossipPoolTrouble",
  warning: "GossipPoolWarning",
} as const;

export function labelsOf(
  cluster: string,
  pool: string,
  { id, kind }: NamedFinding,
  severity: AlertSeverity,
): Alert["labels"] {
  const alertname = ALERT_NAMES[isMerge({ kind: fromPublicKind(kind) }) ? "merge" : severity];
  return { alertname, severity, cluster, pool, kind, finding: id };
}

/** Equal for equal labels, in any process. */
export function fingerprintOf(labels: Alert["labels"]): string {
  return hashOf(
    JSON.stringify(
      Object.keys(labels)
        .sort()
        .map((name) => [name, labels[name]]),
    ),
  );
}

export function isSameAlert(a: Alert["labels"], b: Alert["labels"]): boolean {
  return Object.keys({ ...a, ...b }).every((name) => a[name] === b[name]);
}

export function incidentIdOf({ incidentId, incident }: Alert): string | undefined {
  return incidentId ?? incident?.id;
}

/** Long, so that an alert doesn't look resolved just because Lanekeeper has stopped. */
const LASTS_MS = 24 * 3_600_000;
/** Long enough for Alertmanager to notify, and too short for it to repeat that. */
const ACCEPTANCE_LASTS_MS = 15 * 60_000;

/** How long Alertmanager should keep the alert, unless it is sent again. 0 for an end. */
export function lastsMsOf({ isEnd, acceptance }: Alert): number {
  if (acceptance !== undefined) return acceptance.untilMs === undefined ? 0 : ACCEPTANCE_LASTS_MS;
  return isEnd === true ? 0 : LASTS_MS;
}

export function acceptanceAlert(
  acceptance: AcceptanceNotice,
  cluster: string,
  pool: string,
  nowMs: number,
): Alert {
  const { conditions, by, why = "", untilMs } = acceptance;
  const what = listed(conditions, 10);
  return {
    pool,
    acceptance,
    text:
      untilMs === undefined
        ? t`No longer accepted, after a click on the dashboard by ${by}: ${what}.`
        : t`Accepted on the dashboard by ${by} until ${utcText(untilMs)}: ${what}. Reason: ${why}`,
    finding: undefined,
    labels: {
      alertname: "LanekeeperAccepted",
      severity: "info",
      cluster,
      kind: "accepted",
      accepted: conditions.join(","),
    },
    startsAtMs: nowMs,
    endsAtMs: nowMs,
  };
}

/**
 * What an alert calls a problem that has no finding, where that isn't the problem's kind. It is part of the label
 * `finding`, which users' routes and silences match, so it never changes.
 */
const ALERT_KINDS: Partial<Record<ProblemKind, string>> = {
  disagreement: "split",
  peersApart: "split",
  peerMissing: "problem",
  noServer: "problem",
  peeringFails: "wanUnreachable",
  offWan: "wanUnreachable",
  election: "noLeader",
  failed: "clientsDown",
  question: "raft",
};

function alertKind({ kind, status, finding }: Problem): string {
  return status === "unchecked" ? "silent" : toPublicKind(ALERT_KINDS[kind] ?? finding?.kind ?? kind);
}

/** Receivers and scripts expect a finding with every alert. */
export function alertFinding(problem: Problem, report: Report, sinceMs: number): NamedFinding {
  const { live, subject, names } = problem;
  if (live !== undefined) return namedFinding(live.view, live.finding, report);

  const kind = alertKind(problem);
  return {
    id: kind === "silent" ? kind : [kind, ...placesOf(subject)].join("/"),
    kind,
    certainty: problem.kind === "question" ? "possible" : "likely",
    sentence: sentenceOf(problem),
    evidence: problem.cause === undefined ? [] : [problem.cause.message],
    toBeCertain: msg`Check the cluster from another machine.`,
    firstStep: stepOf(problem, report),
    members: names,
    sinceMs,
  };
}
