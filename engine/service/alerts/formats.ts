/** The body of an alert, for each kind of receiver. */
import { jsonText } from "../../base/json.ts";
import { t, withoutTechnical } from "../../base/message.ts";
import type { Incident, Tracked } from "../../incidents/incident.ts";
import type { AlertOwner } from "./clusterLabel.ts";
import { fingerprintOf, incidentIdOf, type Alert } from "./alert.ts";

/**
 * - `alertmanager` keeps an alert while it is repeated, and until it is resolved.
 * - `pagerduty` keeps an alert until it is resolved.
 * - `chat` shows each message: the alert, its end, and each step towards that.
 * - `script` gets the alert and its end, which name the same incident.
 */
export type ReceiverKind = "alertmanager" | "pagerduty" | "chat" | "script";

export interface AlertFormat {
  readonly kind: ReceiverKind;
  body(alert: Alert, routingKey: string): unknown;
  /** The path to post to, if the URL doesn't end with it. */
  readonly path?: string;
}

export const ALERT_FORMATS = {
  json: {
    kind: "script",
    body: (alert) => {
      const { pool, labels, finding, isEnd, isLate, acceptance, link } = alert;
      // Mattermost and Slack show the `text` of any JSON.
      const text = withoutMentions(alert.text);
      const incident = incidentIdOf(alert);
      const about = { version: 1, text, pool, cluster: labels["cluster"], incident, url: link };
      if (acceptance !== undefined) return { ...about, acceptance };
      if (isEnd === true) return { ...about, ended: true };
      if (finding === undefined) return { version: 1, text, test: true };
      return { ...about, severity: labels["severity"], late: isLate, finding };
    },
  },
  // Source: Alertmanager's api/v2/openapi.yaml.
  alertmanager: {
    kind: "alertmanager",
    path: "/api/v2/alerts",
    body: ({ text, labels, finding, incident, incidentId, owner, startsAtMs, endsAtMs, link }) => [
      {
        labels,
        // The default templates print these by name, so `about` puts the words first.
        annotations: {
          about: withoutMentions(text),
          certainty: finding?.certainty,
          incident: incidentId ?? incident?.id,
          summary: withoutMentions(text),
          watcher_state: incident && withoutMentionsInJson(storedText(incident, owner)),
        },
        generatorURL: link,
        startsAt: new Date(startsAtMs).toISOString(),
        endsAt: new Date(endsAtMs).toISOString(),
      },
    ],
  },
  // Source: PagerDuty's Events API v2, "Send an Alert Event".
  pagerduty: {
    kind: "pagerduty",
    path: "/v2/enqueue",
    body: (alert, routingKey) => {
      const { text, pool, labels, startsAtMs, link } = alert;
      const event = { routing_key: routingKey, dedup_key: `lanekeeper-${fingerprintOf(labels)}` };
      if (alert.isEnd === true) return { ...event, event_action: "resolve" };
      return {
        ...event,
        event_action: "trigger",
        client: "Lanekeeper",
        ...(link && { links: [{ href: link, text: "Open the Dashboard" }] }),
        payload: {
          summary: pagerDutySummary(alert),
          source: labels["cluster"] ?? "Lanekeeper",
          severity: labels["severity"],
          timestamp: new Date(startsAtMs).toISOString(),
          component: pool || undefined,
          class: labels["kind"],
          custom_details: { text: withoutMentions(text), incident: incidentIdOf(alert) },
        },
      };
    },
  },
  // With markup, `web_1_a` would be in italics.
  slack: {
    kind: "chat",
    body: ({ text, link }) => {
      const escaped = (words: string): string =>
        words.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");
      const words = withoutMentions(escaped(text));
      return { text: link ? `${words}\n${escaped(link)}` : words, mrkdwn: false };
    },
  },
  // A workflow of Teams takes an Adaptive Card. Unlike a TextBlock, a TextRun doesn't read Markdown.
  teams: {
    kind: "chat",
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

/**
 * Members choose their names, and users their reasons. `@channel` and `<!channel>` would notify a whole channel of
 * Mattermost or Slack, and `@everyone` and `<@123>` one of Discord. A zero-width space prevents that. In a command, as in
 * `ssh root@web-7`, it would be copied along, so an @ within a word stays unless it names everybody.
 */
function withoutMentions(text: string): string {
  return text.replace(/(?<![a-z\d])@|@(?=everyone|here)|<(?=!)/gi, "$&\u200b");
}

/** The same for JSON that is read back. */
function withoutMentionsInJson(json: string): string {
  return json.replaceAll("@", "\\u0040").replaceAll("<", "\\u003c");
}

const SUMMARY_BYTES_MAX = 1_024;

/** Half of an advice may lack its caution, so a long text loses all of it. The details have the whole. */
function pagerDutySummary({ text, pool, labels, finding }: Alert): string {
  const whole = withoutMentions(text);
  if (Buffer.byteLength(whole) <= SUMMARY_BYTES_MAX) return whole;

  const short = withoutMentions(
    finding ? t`${labels["cluster"] ?? pool}: ${withoutTechnical(finding.sentence)}` : text,
  );
  const { read } = new TextEncoder().encodeInto(short, new Uint8Array(SUMMARY_BYTES_MAX));
  return short.slice(0, read);
}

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
