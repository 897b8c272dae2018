/** Our alerts and our dashboard use only metrics that are served. What they say is tried in `test/platforms`. */
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { parse } from "yaml";
import { MEMBER_TROUBLES } from "../../../../engine/incidents/severity.ts";
import { deliveryFamilies } from "../../../../engine/observe/metrics/deliveryFamilies.ts";
import { expositionText } from "../../../../engine/observe/metrics/exposition.ts";
import { poolFamilies } from "../../../../engine/observe/metrics/poolFamilies.ts";
import { PoolMeter } from "../../../../engine/observe/metrics/poolMeter.ts";
import { FINDING_KINDS, isAboutHealth, KINDS } from "../../../../engine/view/kinds/findingKinds.ts";
import { samplePool } from "../../../webview/samplePool.ts";
import { reportOn } from "../../view/judged.ts";
import { readOpenMetrics } from "../../observe/metrics/readOpenMetrics.ts";

interface AlertFile {
  readonly groups: readonly {
    readonly rules: readonly { readonly alert?: string; readonly record?: string; readonly expr: string }[];
  }[];
}

/** Only a check finds the first. The others have one rule, which asks for their severity. */
const UNNAMED: readonly string[] = ["linkCut", ...MEMBER_TROUBLES];

const { groups } = parse(readFileSync("engine/service/deploy/alerts.yml", "utf8")) as AlertFile;
const { panels } = JSON.parse(readFileSync("engine/service/deploy/grafana.json", "utf8")) as {
  readonly panels: readonly {
    readonly title: string;
    readonly targets: readonly { readonly expr: string }[];
  }[];
};
const ruleQueries = groups.flatMap(({ rules }) =>
  rules.map(({ alert, record, expr }) => ({ alert: alert ?? record, expr })),
);
const panelQueries = panels.flatMap(({ title, targets }) =>
  targets.map(({ expr }) => ({ alert: title, expr })),
);
const peer = { id: "a", node: "a", address: "10.1.0.1:8300", voter: true, leader: true };
const raftAnswers = [
  { from: "a", peers: [peer], clientCertificate: { state: "valid", expiresAtMs: 1 } },
] as const;
const view = { ...samplePool(500), raftAnswers, raft: [{ reporter: "a", readAtMs: 0, peers: [peer] }] };
const reading = { name: "dc1 LAN", id: "dc1", view, counters: new PoolMeter() };
const served = [
  ...readOpenMetrics(
    expositionText([
      ...poolFamilies([{ ...reading, report: reportOn(reading.view) }]),
      ...deliveryFamilies([{ receiver: "the webhook", severities: [] }]),
    ]),
  ).values(),
].flatMap(({ samples }) => samples);

const HEALTH_KINDS = FINDING_KINDS.map((kind) => ({ kind }))
  .filter(isAboutHealth)
  .map(({ kind }) => kind);

it.each(HEALTH_KINDS.filter((kind) => KINDS[kind].nature !== "hint" && !UNNAMED.includes(kind)))(
  "an alert fires on %s",
  (kind) =>
    expect(groups.flatMap(({ rules }) => rules.map(({ alert, expr }) => alert && expr)).join()).toMatch(
      new RegExp(`\\b${kind}\\b`),
    ),
);

it.each([...ruleQueries, ...panelQueries])("$alert asks for what is served", ({ expr }) => {
  const asked = [...expr.matchAll(/\b(lanekeeper_\w+)(?:\{([^}]*)\})?/g)];
  expect(asked.length).toBeGreaterThan(0);
  for (const [, name = "", matchers = ""] of asked) {
    const found = served.find((sample) => sample.name === name);
    expect(found, name).toBeDefined();
    for (const [, label = ""] of matchers.matchAll(/(\w+)=/g)) expect(found?.labels).toHaveProperty(label);
  }
});
