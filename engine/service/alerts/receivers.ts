/** The receivers that `--webhook` and `--webhook-format` name. */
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
import { ALERT_FORMATS, ALERT_NAMES, type Alert, type AlertFormat } from "./formats.ts";

type FormatName = keyof typeof ALERT_FORMATS;

export interface WebhookOptions {
  /** The addresses that get alerts; `true` takes them from the environment. */
  readonly webhook?: readonly string[] | true;
  /** One for all addresses, or one for each. */
  readonly webhookFormat?: readonly FormatName[];
  readonly clusterName?: string;
  readonly webhookTest?: boolean;
  /** Also decides the exit code of `--once`. */
  readonly alarmOn?: "merge" | "trouble";
}

export interface Receiver {
  /** `the webhook`, or `webhook 2`. Any part of its address may be a secret. */
  readonly name: string;
  /** Tells it from other receivers after a restart, without giving away its address. */
  readonly id?: string;
  readonly ends: AlertFormat["ends"];
  /** Whether it gets all troubles, and not only merges. */
  readonly wantsTrouble?: boolean;
  send(alert: Alert): Promise<Result<void, WebhookFailure>>;
  /** The alerts that Alertmanager has under our names. */
  list(): Promise<Result<unknown, WebhookFailure>>;
}

/** Empty if the options name none. */
export function parseReceivers({
  webhook,
  webhookFormat: formats = [],
  alarmOn,
}: WebhookOptions): Result<Receiver[], string> {
  if (webhook === undefined) return formats.length === 0 ? ok([]) : fail("--webhook-format needs --webhook");

  const addresses = webhook === true ? splitUrls(process.env["LANEKEEPER_WEBHOOK"] ?? "") : webhook;
  if (addresses.includes(""))
    return fail("give the address after --webhook, or in the variable LANEKEEPER_WEBHOOK");

  const isPaired = formats.length === addresses.length;
  if (!isPaired && formats.length > 1 && addresses.length > 1)
    return fail("give one --webhook-format for all webhooks, or one for each, in the same order");

  const receivers: Receiver[] = [];
  for (const [at, address] of addresses.entries()) {
    const parsed = parseWebhook(address);
    if (!parsed.ok) return parsed;
    if (addresses.indexOf(address) < at) continue;

    receivers.push({
      ...inFormat(parsed.value, ALERT_FORMATS[formats.at(isPaired ? at : -1) ?? "json"]),
      name: addresses.length === 1 ? "the webhook" : `webhook ${at + 1}`,
      wantsTrouble: alarmOn !== "merge",
    });
  }
  return ok(receivers);
}

function inFormat(webhook: Webhook, format: AlertFormat): Omit<Receiver, "name"> {
  const { url } = webhook;
  const path = url.pathname.replace(/\/$/, "");
  if (format.path !== undefined) url.pathname = path.endsWith(format.path) ? path : `${path}${format.path}`;

  return {
    id: hashOf(`${format.ends} ${url.origin}${url.pathname}${url.search}`),
    ends: format.ends,
    send: (alert) => postJson(webhook, format.body(alert)),
    list: () => getJson(webhook, { filter: `alertname=~"${Object.values(ALERT_NAMES).join("|")}"` }),
  };
}
