import { readFileSync } from "node:fs";
import { afterEach, expect, it, vi } from "vitest";
import { ok } from "../../../../engine/base/result.ts";
import {
  parseReceivers,
  type Receiver,
  type WebhookOptions,
} from "../../../../engine/service/alerts/receivers.ts";
import { Dispatcher } from "../../../../engine/service/alerts/dispatcher.ts";
import { samplePool } from "../../../webview/samplePool.ts";
import { reportOn } from "../../view/judged.ts";

afterEach(() => void vi.unstubAllEnvs().useRealTimers());

it("ends an earlier alert at every receiver, whichever has listed it, while another hangs", async () => {
  vi.useFakeTimers({ now: new Date("2100-01-01") });
  const stored: unknown = JSON.parse(readFileSync("test/fixtures/stored/v1/clusterAlerts.json", "utf8"));
  const sent: string[] = [];
  const holding = (name: string, alerts: unknown): Receiver => ({
    name,
    kind: "alertmanager",
    list: () => Promise.resolve(ok(alerts)),
    send: ({ text }) => Promise.resolve(ok(void sent.push(`${name} ${text.split(" after")[0]}`))),
  });
  const hang = () => new Promise<never>(() => undefined);
  const dead = { ...holding("dead", []), list: hang, send: hang };

  const dispatcher = new Dispatcher(
    [dead, holding("a", stored), holding("b", stored), holding("c", [])],
    "prod",
  );
  await vi.advanceTimersByTimeAsync(1);
  expect(dispatcher.takeOver(({ owner }) => owner.label === "staging")).toEqual([]);

  const origin = { owner: { label: "prod", marks: [] }, pool: "dc1", atMs: Date.now() };
  for (const incident of dispatcher.takeOver(({ owner }) => owner.label === "prod"))
    dispatcher.handle({ kind: "ended", incident, endedAtMs: origin.atMs }, reportOn(samplePool(3)), origin);
  dispatcher.flush();
  await vi.advanceTimersByTimeAsync(1);
  expect(sent).toEqual(["a", "b", "c"].map((name) => `${name} prod: Over: Server down: s3`));
});

const [A, B, C] = ["http://a.invalid/x,y", "http://b.invalid", "http://c.invalid"] as const;

const SLACK = "https://hooks.slack.com/services/T/B/x";

it.each<[WebhookOptions, unknown]>([
  [{ webhook: true, webhookFormat: ["slack"] }, ["chat", "chat", "chat"]],
  [{ webhook: [A, B], webhookFormat: ["slack", "alertmanager"] }, ["chat", "alertmanager"]],
  [{ webhook: [A, A] }, ["script"]],
  [
    { webhook: [SLACK, "https://events.eu.pagerduty.com", `${A}/hooks.slack.com/`] },
    ["chat", "pagerduty", "script"],
  ],
  [{ webhook: [SLACK], webhookFormat: ["json"] }, ["script"]],
  [{ webhook: ["https://hooks.slack.com/triggers/T/1"] }, ["script"]],
  [{ webhook: [SLACK], pagerdutyWarnings: true }, expect.stringContaining("needs a webhook with the format")],
  [{ webhook: [A, B, C], webhookFormat: ["slack", "json"] }, expect.stringContaining("one for each")],
])("gives each address its format: %j", (options, expected) => {
  vi.stubEnv("LANEKEEPER_WEBHOOK", `${A} ${B},${C}\n`);
  vi.stubEnv("LANEKEEPER_PAGERDUTY_KEY", `${"a".repeat(32)}\n`);
  const receivers = parseReceivers(options);
  expect(receivers.ok ? receivers.value.map(({ kind }) => kind) : receivers.error).toEqual(expected);
});

it.each(["", "u+AKeyOfTheRestApi12"])(
  "names the variable of PagerDuty's key, and not its value: %j",
  (key) => {
    vi.stubEnv("LANEKEEPER_PAGERDUTY_KEY", key);
    expect(parseReceivers({ webhook: [A], webhookFormat: ["pagerduty"] })).toEqual({
      ok: false,
      error: expect.stringMatching(/^(?!.*RestApi).*LANEKEEPER_PAGERDUTY_KEY/) as string,
    });
  },
);
