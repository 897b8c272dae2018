/** The body of an alert, for each kind of receiver. */
import { jsonText } from "../../base/json.ts";
import { listed, msg, t } from "../../base/message.ts";
import { utcText } from "../../base/time.ts";
import { isMerge } from "../../view/kinds/findingKinds.ts";
import { type Incident, type Tracked } from "../../incidents/incident.ts";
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
  /** They identify an alert in Alertmanager, so they never change. */
  readonly labels: Readonly<Record<string, string>>;
  readonly owner?: AlertOwner;
  readonly startsAtMs: number;
  /** When a receiver that keeps alerts should end this one, unless it is sent again. */
  readonly endsAtMs: number;
  /** Set on the message that ends an incident. */
  readonly isEnd?: boolean;
  /** Set on the message that a browser has accepted these conditions, or has stopped accepting them. */
  readonly acceptance?: AcceptanceNotice;
  /** The incident on the dashboard, without a login. */
  readonly link?: string | undefined;
}

export interface AcceptanceNotice {
  readonly conditions: readonly string[];
  readonly why?: string;
  /** Absent if they are no longer accepted. */
  readonly untilMs?: number;
}

export interface AlertFormat {
  body(alert: Alert): unknown;
  /**
   * `resolved`: the receiver keeps an alert until it ends. `posted`: an end is one more message, and so is each step towards
   * it. `marked`: a program gets only the end, in a message that says so.
   */
  readonly ends: "resolved" | "posted" | "marked";
  /** The path to post to, if the URL doesn't end with it. */
  readonly path?: string;
}

export const ALERT_FORMATS = {
  json: {
    ends: "marked",
    body: ({ text, pool, labels, finding, incident, isEnd, acceptance, link }) => {
      const about = { version: 1, text, pool, cluster: labels["cluster"], incident: incident?.id, url: link };
      if (acceptance !== undefined) return { ...about, acceptance };
      if (isEnd === true) return { ...about, ended: true };
      return finding === undefined ? { version: 1, text, test: true } : { ...about, finding };
    },
  },
  // Source: Alertmanager's api/v2/openapi.yaml.
  alertmanager: {
    ends: "resolved",
    path: "/api/v2/alerts",
    body: ({ text, labels, finding, incident, owner, startsAtMs, endsAtMs, link }) => [
      {
        labels,
        // The default templates print these by name, so `about` puts the words first.
        annotations: {
          about: text,
          certainty: finding?.certainty,
          incident: incident?.id,
          summary: text,
          watcher_state: incident && storedText(incident, owner),
        },
        generatorURL: link,
        startsAt: new Date(startsAtMs).toISOString(),
        endsAt: new Date(endsAtMs).toISOString(),
      },
    ],
  },
  // Members choose their names, and `<!channel>` would notify a whole channel. With markup, `web_1_a` would be in italics.
  slack: {
    ends: "posted",
    body: ({ text, link }) => ({
      text: (link ? `${text}\n${link}` : text)
        .replaceAll("&", "&amp;")
        .replaceAll("<", "&lt;")
        .replaceAll(">", "&gt;"),
      mrkdwn: false,
    }),
  },
  // A workflow of Teams takes an Adaptive Card. Unlike a TextBlock, a TextRun doesn't read Markdown.
  teams: {
    ends: "posted",
    body: ({ text, link }) => ({
      type: "message",
      attachments: [
        {
          contentType: "application/vnd.microsoft.card.adaptive",
          content: {
            type: "AdaptiveCard",
            version: "1.2",
            body: [{ type: "RichTextBlock", inlines: [{ type: "TextRun", text }] }],
            ...(link && { actions: [{ type: "Action.OpenUrl", title: "Open the Dashboard", url: link }] }),
          },
        },
      ],
    }),
  },
} as const satisfies Readonly<Record<string, AlertFormat>>;

const STORED_NAMES_MAX = 30;

/** `earlierAlerts.ts` reads it back. People see it too, so of a wave it has only the latest count, and the first names. */
function storedText(incident: Incident, owner: AlertOwner | undefined): string {
  const wave = incident.symptoms.findLast(({ kind }) => kind === "clientsDown");
  const symptoms = incident.symptoms
    .filter((each) => each.kind !== "clientsDown" || each === wave)
    .map(shortened);
  return jsonText({ version: 1, ...incident, symptoms, owner });
}

function shortened(symptom: Tracked): Tracked {
  const { names } = symptom;
  if (names.length <= STORED_NAMES_MAX) return symptom;
  return { ...symptom, names: names.slice(0, STORED_NAMES_MAX), sampleOf: names.length };
}

export const ALERT_NAMES = { merge: "GossipPoolsMixed", trouble: "GossipPoolTrouble" } as const;

export function labelsOf(cluster: string, pool: string, { id, kind }: NamedFinding): Alert["labels"] {
  const alertname = isMerge({ kind: fromPublicKind(kind) }) ? ALERT_NAMES.merge : ALERT_NAMES.trouble;
  return { alertname, severity: "critical", cluster, pool, finding: id };
}

/** Long enough for Alertmanager to notify, and too short for it to repeat that. */
const ACCEPTANCE_LASTS_MS = 15 * 60_000;

export function acceptanceAlert(
  acceptance: AcceptanceNotice,
  cluster: string,
  pool: string,
  nowMs: number,
): Alert {
  const { conditions, why = "", untilMs } = acceptance;
  const what = listed(conditions, 10);
  return {
    pool,
    acceptance,
    text:
      untilMs === undefined
        ? t`No longer accepted, by a click on the dashboard: ${what}.`
        : t`Accepted on the dashboard until ${utcText(untilMs)}: ${what}. Reason: ${why}`,
    finding: undefined,
    labels: { alertname: "LanekeeperAccepted", severity: "info", cluster, accepted: conditions.join(",") },
    startsAtMs: nowMs,
    endsAtMs: untilMs === undefined ? nowMs : nowMs + ACCEPTANCE_LASTS_MS,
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
  if (live !== undefined) return namedFinding(live.view, live.finding);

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
