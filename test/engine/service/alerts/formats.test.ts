import { expect, it } from "vitest";
import { alertFinding, labelsOf } from "../../../../engine/service/alerts/alert.ts";
import { ALERT_FORMATS, type AlertFormat } from "../../../../engine/service/alerts/formats.ts";
import { parseEarlierAlerts } from "../../../../engine/service/alerts/earlierAlerts.ts";
import { severityOf } from "../../../../engine/incidents/severity.ts";
import { opensIncident } from "../../../../engine/incidents/track.ts";
import { kindRow } from "../../../../engine/view/kinds/findingKinds.ts";
import { PROBLEMS, type ProblemKind } from "../../../../engine/view/kinds/problemKinds.ts";
import type { Problem } from "../../../../engine/view/report/report.ts";
import { poolOf } from "../../../webview/overview/scenes.ts";
import { reportOn } from "../../view/judged.ts";

const text = "<!channel> & [this](https://example.org) joined";
const alert = { pool: "dc1", text, finding: undefined, labels: {}, startsAtMs: 0, endsAtMs: 1 };

it("a member's name notifies no channel in Slack, and formats no text", () => {
  expect(ALERT_FORMATS.slack.body(alert)).toEqual({
    text: "&lt;!channel&gt; &amp; [this](https://example.org) joined",
    mrkdwn: false,
  });
});

it.for(["json", "slack", "alertmanager", "pagerduty"] as const)(
  "no name mentions a channel in %s, and commands stay whole",
  (name) => {
    const names = "@channel web-@all x.@here a@everyone <@123> <!here> @oncall";
    const format: AlertFormat = ALERT_FORMATS[name];
    const body = JSON.stringify(format.body({ ...alert, text: `${names} \`ssh root@web-7\`` }, ""));
    expect(body.match(/@\w+|<!/g)?.filter((each) => each !== "@web")).toEqual([]);
    expect(body).toContain("ssh root@web-7");
  },
);

it("PagerDuty's summary loses all of an advice that doesn't fit, and at most 1,024 bytes are left", () => {
  const summaryOf = (sentence: string) => {
    const finding = { ...alertFinding(problemOf("noServer"), HEALTHY, 0), sentence };
    const body = ALERT_FORMATS.pagerduty.body(
      { ...alert, finding, text: `${sentence} ${"Delete it. ".repeat(99)}` },
      "",
    );
    return "payload" in body ? body.payload.summary : "";
  };
  expect(summaryOf("s3 is down.")).toBe("dc1: s3 is down.");
  expect(summaryOf("ü".repeat(900))).toBe(`dc1: ${"ü".repeat(509)}`);
});

it("Teams gets a card, with the text where no Markdown is read", () => {
  expect(ALERT_FORMATS.teams.body(alert).attachments).toMatchObject([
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
  const alerts = ALERT_FORMATS.alertmanager.body({
    ...alert,
    labels,
    incident,
    owner: { label: "prod", marks: [] },
  });

  const printed = Object.entries(alerts[0]?.annotations ?? {})
    .sort()
    .map(([, value]) => value ?? "");
  expect(printed[0]).toBe(text.replace("<", "<\u200b"));
  expect(printed.at(-1)?.length).toBeLessThan(700);
  expect(parseEarlierAlerts(alerts)).toMatchObject([
    { incident: { symptoms: [{ sampleOf: 5_000, clients: 9_000 }] } },
  ]);
});

const HEALTHY = reportOn(poolOf("lan", { fra: "s1" }));

function problemOf(kind: ProblemKind, status = PROBLEMS[kind].status ?? "error"): Problem {
  const { check } = PROBLEMS[kind];
  const subject = { kind: "datacenter", name: "fra" } as const;
  return { kind, check, status, subject, names: ["s1"], tone: "trouble", label: "", sentence: "" };
}

function labelsFor(problem: Problem): string {
  const { kind, ...labels } = labelsOf(
    "prod",
    "fra LAN",
    alertFinding(problem, HEALTHY, 0),
    severityOf(problem),
  );
  expect(kind).toBe(labels["finding"]?.split("/")[0]);
  return Object.values(labels).join(", ");
}

/** The label `finding` that 0.5.0 gives to each problem that pages without a finding. */
const OF_0_5_0 = {
  pastMerge: "pastMerge/fra",
  disagreement: "split/fra",
  peersApart: "split/fra",
  peerMissing: "problem/fra",
  noServer: "problem/fra",
  peeringFails: "wanUnreachable/fra",
  offWan: "wanUnreachable/fra",
  election: "noLeader/fra",
  failed: "clientsDown/fra",
  silent: "silent",
  unheard: "silent",
  incomplete: "silent",
  awaited: "silent",
  unreached: "silent",
  requestFailed: "silent",
  gap: "silent",
} as const;

it.for(Object.entries(OF_0_5_0))("an alert about %s has the labels of 0.5.0", ([kind, finding]) => {
  const problem = problemOf(kind as ProblemKind, finding === "silent" ? "unchecked" : "error");
  expect(labelsFor(problem)).toBe(`GossipPoolTrouble, critical, prod, fra LAN, ${finding}`);
});

it("an alert about a second set of servers has the labels of 0.5.0", () => {
  expect(labelsFor(problemOf("question"))).toBe("GossipPoolsMixed, critical, prod, fra LAN, R/fra");
});

it.for([
  ["pools", "pools", "GossipPoolsMixed", "P/fra"],
  ["pastMerge", "raft", "GossipPoolsMixed", "R/fra"],
  ["datacenterCut", "wanUnreachable", "GossipPoolTrouble", "wanUnreachable/fra"],
  ["manyLeftovers", "networkDown", "GossipPoolTrouble", "networkDown/fra"],
  ["serversDown", "serversDown", "GossipPoolTrouble", "serversDown/fra"],
] as const)("an alert about %s, found as %s, has the labels of 0.5.0", ([kind, found, name, label]) => {
  const words = { sentence: "", evidence: [], toBeCertain: "", firstStep: "" };
  const finding = { ...words, id: "", kind: found, certainty: "likely", members: [] } as const;
  expect(labelsFor({ ...problemOf(kind), finding })).toBe(`${name}, critical, prod, fra LAN, ${label}`);
});

it("an alert about an expired certificate is called by its kind", () => {
  expect(labelsFor(problemOf("certificateExpired"))).toBe(
    "GossipPoolTrouble, critical, prod, fra LAN, certificateExpired/fra",
  );
});

it("an alert about a certificate that will expire is a warning", () => {
  expect(labelsFor(problemOf("certificateExpiring"))).toBe(
    "GossipPoolWarning, warning, prod, fra LAN, certificateExpiring/fra",
  );
});

it("no other problem pages without a finding", () => {
  const fromFindings = ["datacenterCut", "newFederation", "manyLeftovers", "unknownFinding"];
  const others = (Object.keys(PROBLEMS) as ProblemKind[]).filter(
    (kind) => kindRow(kind) === undefined && !fromFindings.includes(kind) && !(kind in OF_0_5_0),
  );
  // Only `diagnose` finds `joinsAtStart`, and it sends no alerts.
  expect(others.filter((kind) => opensIncident(problemOf(kind)))).toEqual([
    "certificateExpired",
    "certificateExpiring",
    "joinsAtStart",
    "question",
  ]);
});
