import { expect, it } from "vitest";
import { ALARM_FORMATS } from "../../../../../engine/cli/commands/observe/alarmFormats.ts";
import { parseEarlierAlerts } from "../../../../../engine/cli/commands/observe/earlierAlerts.ts";

const text = "<!channel> & [this](https://example.org) joined";
const alarm = { pool: "dc1", text, finding: undefined, labels: {}, startsAtMs: 0, endsAtMs: 1 };

it("a member's name notifies no channel in Slack, and formats no text", () => {
  expect(ALARM_FORMATS.slack.body(alarm)).toEqual({
    text: "&lt;!channel&gt; &amp; [this](https://example.org) joined",
    mrkdwn: false,
  });
});

it("Teams gets a card, with the text where no Markdown is read", () => {
  expect(ALARM_FORMATS.teams.body(alarm).attachments).toMatchObject([
    {
      contentType: "application/vnd.microsoft.card.adaptive",
      content: { type: "AdaptiveCard", body: [{ inlines: [{ type: "TextRun", text }] }] },
    },
  ]);
});

it("Alertmanager prints the words first, and a short state of a large wave last", () => {
  const names = Array.from({ length: 5_000 }, (_, at) => `web-${at}`);
  const subject = { kind: "members", names: [], datacenters: ["fra"] } as const;
  const wave = {
    topic: "members",
    kind: "clientsDown",
    subject,
    names,
    harms: [],
    needs: [],
    clients: 9_000,
  } as const;
  const symptoms = [{ ...wave, names: names.slice(0, 9) }, wave];
  const incident = {
    id: "1",
    watch: "fra",
    topic: "members",
    label: "Clients down",
    startedAtMs: 0,
    symptoms,
  } as const;
  const labels = {
    alertname: "GossipPoolTrouble",
    severity: "critical",
    cluster: "prod",
    pool: "fra",
    finding: "1",
  };
  const alerts = ALARM_FORMATS.alertmanager.body({
    ...alarm,
    labels,
    incident,
    owner: { label: "prod", marks: [] },
  });

  const printed = Object.entries(alerts[0]?.annotations ?? {})
    .sort()
    .map(([, value]) => value ?? "");
  expect(printed[0]).toBe(text);
  expect(printed.at(-1)?.length).toBeLessThan(700);
  expect(parseEarlierAlerts(alerts)).toMatchObject([
    { incident: { symptoms: [{ sampleOf: 5_000, clients: 9_000 }] } },
  ]);
});
