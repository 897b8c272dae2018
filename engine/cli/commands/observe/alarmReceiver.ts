/** The receiver that `--webhook` and `--webhook-format` name, and `--webhook-test`. */
import { fail, ok, type Result } from "../../../base/result.ts";
import { getJson, parseWebhook, postJson, type WebhookFailure } from "../../../io/network/webhook.ts";
import { exitWith } from "../../terminal.ts";
import { ALARM_FORMATS, ALERT_NAMES, type Alarm, type AlarmFormat } from "./alarmFormats.ts";

const TEST_LASTS_MS = 5 * 60_000;

export interface WebhookOptions {
  /** Address to call when a pool merges; `true` takes it from the environment. */
  readonly webhook?: string | true;
  readonly webhookFormat?: keyof typeof ALARM_FORMATS;
  readonly webhookTest?: boolean;
  /** Also decides the exit code of `--once`. */
  readonly alarmOn?: "merge" | "trouble";
}

export interface AlarmReceiver {
  readonly ends: AlarmFormat["ends"];
  /** Whether it gets all troubles, and not only merges. */
  readonly wantsTrouble?: boolean;
  send(alarm: Alarm): Promise<Result<void, WebhookFailure>>;
  /** The alerts that Alertmanager has under our names. */
  list(): Promise<Result<unknown, WebhookFailure>>;
}

/** Undefined if the options name none. */
export function alarmReceiver({
  webhook,
  webhookFormat,
  alarmOn,
}: WebhookOptions): Result<AlarmReceiver, string> | undefined {
  if (webhook === undefined)
    return webhookFormat === undefined ? undefined : fail("--webhook-format needs --webhook");

  const text = webhook === true ? (process.env["LANEKEEPER_WEBHOOK"] ?? "") : webhook;
  if (text === "") return fail("give the address after --webhook, or in the variable LANEKEEPER_WEBHOOK");
  const parsed = parseWebhook(text);
  if (!parsed.ok) return parsed;

  const format: AlarmFormat = ALARM_FORMATS[webhookFormat ?? "json"];
  const { url } = parsed.value;
  const path = url.pathname.replace(/\/$/, "");
  if (format.path !== undefined) url.pathname = path.endsWith(format.path) ? path : `${path}${format.path}`;

  return ok({
    ends: format.ends,
    wantsTrouble: alarmOn === "trouble",
    send: (alarm) => postJson(parsed.value, format.body(alarm)),
    list: () => getJson(parsed.value, { filter: `alertname=~"${Object.values(ALERT_NAMES).join("|")}"` }),
  });
}

/** Returns 0 if the receiver accepted the message, 1 if not, and 2 for wrong use. */
export async function sendTestAlarm({ webhook = true, ...options }: WebhookOptions): Promise<number> {
  const receiver = alarmReceiver({ ...options, webhook });
  if (receiver?.ok !== true) return exitWith(2, receiver?.error ?? "");
  const nowMs = Date.now();
  const sent = await receiver.value.send({
    pool: "",
    text: "This is a test of Lanekeeper's alarm for merged gossip pools. No pool was read.",
    finding: undefined,
    labels: { alertname: "LanekeeperTest", severity: "info" },
    startsAtMs: nowMs,
    endsAtMs: nowMs + TEST_LASTS_MS,
  });
  return sent.ok
    ? exitWith(0, "the webhook accepted the test message; check that it arrived")
    : exitWith(
        1,
        `the test message was not delivered: ${sent.error.reason}. Check the address and --webhook-format.`,
      );
}
