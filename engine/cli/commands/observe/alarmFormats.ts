/** The body of an alarm, for each kind of receiver. */
import { isMerge } from "../../../view/findingKinds.ts";
import { fromPublicKind } from "../../../view/publicNames.ts";
import type { NamedFinding } from "../../poolOutput.ts";

export interface Alarm {
  readonly pool: string;
  readonly text: string;
  /** Undefined in a test message. */
  readonly finding: NamedFinding | undefined;
  readonly startsAtMs: number;
  /** When a receiver that keeps alarms should end this one, unless it is sent again. */
  readonly endsAtMs: number;
}

export interface AlarmFormat {
  body(alarm: Alarm): unknown;
  /** Whether the receiver keeps an alarm until it ends. Others show each body as a new message. */
  readonly keepsAlarms?: true;
  /** The path to post to, if the URL doesn't end with it. */
  readonly path?: string;
}

export const ALARM_FORMATS = {
  json: {
    body: ({ text, pool, finding }) =>
      finding === undefined ? { version: 1, text, test: true } : { version: 1, text, pool, finding },
  },
  // Source: Alertmanager's api/v2/openapi.yaml. The labels identify an alert, so they must not change.
  alertmanager: {
    keepsAlarms: true,
    path: "/api/v2/alerts",
    body: ({ text, pool, finding, startsAtMs, endsAtMs }) => [
      {
        labels:
          finding === undefined
            ? { alertname: "LanekeeperTest", severity: "info" }
            : { alertname: alertName(finding), severity: "critical", pool, finding: finding.id },
        annotations: { summary: text, certainty: finding?.certainty },
        startsAt: new Date(startsAtMs).toISOString(),
        endsAt: new Date(endsAtMs).toISOString(),
      },
    ],
  },
  // Members choose their names, and `<!channel>` would notify a whole channel.
  slack: {
    body: ({ text }) => ({
      text: text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;"),
    }),
  },
  // A workflow of Teams takes an Adaptive Card. Unlike a TextBlock, a TextRun doesn't read Markdown.
  teams: {
    body: ({ text }) => ({
      type: "message",
      attachments: [
        {
          contentType: "application/vnd.microsoft.card.adaptive",
          content: {
            type: "AdaptiveCard",
            version: "1.2",
            body: [{ type: "RichTextBlock", inlines: [{ type: "TextRun", text }] }],
          },
        },
      ],
    }),
  },
} as const satisfies Readonly<Record<string, AlarmFormat>>;

function alertName({ kind }: NamedFinding): string {
  return isMerge({ kind: fromPublicKind(kind) }) ? "GossipPoolsMixed" : "GossipPoolTrouble";
}
