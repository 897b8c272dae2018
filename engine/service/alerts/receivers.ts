/** The receivers that `--webhook` and `--webhook-format` name, and `--webhook-test`. */
import { fail, ok, type Result } from "../../base/result.ts";
import { splitUrls } from "../../base/shell.ts";
import {
  getJson,
  parseWebhook,
  postJson,
  type Webhook,
  type WebhookFailure,
} from "../../io/network/http/webhook.ts";
import { hashOf } from "../../io/files/stateFolder.ts";
import { exitWith } from "../../cli/terminal.ts";
import { ALARM_FORMATS, ALERT_NAMES, type Alarm, type AlarmFormat } from "./formats.ts";

const TEST_LASTS_MS = 5 * 60_000;

type FormatName = keyof typeof ALARM_FORMATS;

export interface WebhookOptions {
  /** The addresses that get alarms; `true` takes them from the environment. */
  readonly webhook?: readonly string[] | true;
  /** One for all addresses, or one for each. */
  readonly webhookFormat?: readonly FormatName[];
  readonly clusterName?: string;
  readonly webhookTest?: boolean;
  /** Also decides the exit code of `--once`. */
  readonly alarmOn?: "merge" | "trouble";
}

export interface AlarmReceiver {
  /** `the webhook`, or `webhook 2`. Any part of its address may be a secret. */
  readonly name: string;
  /** Tells it from other receivers after a restart, without giving away its address. */
  readonly id?: string;
  readonly ends: AlarmFormat["ends"];
  /** Whether it gets all troubles, and not only merges. */
  readonly wantsTrouble?: boolean;
  send(alarm: Alarm): Promise<Result<void, WebhookFailure>>;
  /** The alerts that Alertmanager has under our names. */
  list(): Promise<Result<unknown, WebhookFailure>>;
}

/** Empty if the options name none. */
export function alarmReceivers({
  webhook,
  webhookFormat: formats = [],
  alarmOn,
}: WebhookOptions): Result<AlarmReceiver[], string> {
  if (webhook === undefined) return formats.length === 0 ? ok([]) : fail("--webhook-format needs --webhook");

  const addresses = webhook === true ? splitUrls(process.env["LANEKEEPER_WEBHOOK"] ?? "") : webhook;
  if (addresses.includes(""))
    return fail("give the address after --webhook, or in the variable LANEKEEPER_WEBHOOK");

  const isPaired = formats.length === addresses.length;
  if (!isPaired && formats.length > 1 && addresses.length > 1)
    return fail("give one --webhook-format for all webhooks, or one for each, in the same order");

  const receivers: AlarmReceiver[] = [];
  for (const [at, address] of addresses.entries()) {
    const parsed = parseWebhook(address);
    if (!parsed.ok) return parsed;
    if (addresses.indexOf(address) < at) continue;

    receivers.push({
      ...inFormat(parsed.value, ALARM_FORMATS[formats.at(isPaired ? at : -1) ?? "json"]),
      name: addresses.length === 1 ? "the webhook" : `webhook ${at + 1}`,
      wantsTrouble: alarmOn !== "merge",
    });
  }
  return ok(receivers);
}

function inFormat(webhook: Webhook, format: AlarmFormat): Omit<AlarmReceiver, "name"> {
  const { url } = webhook;
  const path = url.pathname.replace(/\/$/, "");
  if (format.path !== undefined) url.pathname = path.endsWith(format.path) ? path : `${path}${format.path}`;

  return {
    id: hashOf(`${format.ends} ${url.origin}${url.pathname}${url.search}`),
    ends: format.ends,
    send: (alarm) => postJson(webhook, format.body(alarm)),
    list: () => getJson(webhook, { filter: `alertname=~"${Object.values(ALERT_NAMES).join("|")}"` }),
  };
}

/** Returns 0 if all receivers accepted the message, 1 if not, and 2 for wrong use. */
export async function sendTestAlarm({
  webhook = true,
  clusterName,
  ...options
}: WebhookOptions): Promise<number> {
  const receivers = alarmReceivers({ ...options, webhook });
  if (!receivers.ok) return exitWith(2, receivers.error);

  const nowMs = Date.now();
  const alarm = {
    pool: "",
    text: "This is a test of Lanekeeper's alarm for gossip pools. No pool was read.",
    finding: undefined,
    labels: { alertname: "LanekeeperTest", severity: "info", ...(clusterName && { cluster: clusterName }) },
    startsAtMs: nowMs,
    endsAtMs: nowMs + TEST_LASTS_MS,
  };
  return Math.max(...(await Promise.all(receivers.value.map((receiver) => sendTest(receiver, alarm)))));
}

async function sendTest(receiver: AlarmReceiver, alarm: Alarm): Promise<number> {
  const sent = await receiver.send(alarm);
  if (sent.ok) return exitWith(0, `${receiver.name} accepted the test message; check that it arrived`);

  const { reason, advice = "Check the address and --webhook-format." } = sent.error;
  return exitWith(1, `the test message was not delivered to ${receiver.name}: ${reason}. ${advice}`);
}
