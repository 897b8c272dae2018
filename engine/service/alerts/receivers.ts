/** The receivers that `--webhook` and `--webhook-format` name. */
import { listed, msg, t } from "../../base/message.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { splitUrls } from "../../base/shell.ts";
import {
  callUrl,
  getJson,
  parseWebhook,
  postJson,
  type Webhook,
  type WebhookFailure,
} from "../../io/network/http/webhook.ts";
import { hashOf } from "../../io/files/stateFolder.ts";
import { ALERT_NAMES, type Alert } from "./alert.ts";
import { ALERT_FORMATS, type AlertFormat, type ReceiverKind } from "./formats.ts";

type FormatName = keyof typeof ALERT_FORMATS;

export interface WebhookOptions {
  /** The addresses that get alerts; `true` takes them from the environment. */
  readonly webhook?: readonly string[] | true;
  /** One for all addresses, or one for each. */
  readonly webhookFormat?: readonly FormatName[];
  readonly pagerdutyWarnings?: boolean;
  /** The address of a dead man's switch; `true` takes it from the environment. */
  readonly heartbeat?: string | true;
  readonly clusterName?: string;
  readonly webhookTest?: boolean;
  /** Also decides the exit code of `--once`. */
  readonly alarmOn?: "merge" | "trouble";
}

export type Heartbeat = () => Promise<Result<void, WebhookFailure>>;

export interface Receiver {
  /** `the webhook`, or `webhook 2`. Any part of its address may be a secret. */
  readonly name: string;
  /** Tells it from other receivers after a restart, without giving away its address. */
  readonly id?: string;
  readonly kind: ReceiverKind;
  readonly format?: FormatName;
  /** Whether it gets all troubles, and not only merges. */
  readonly wantsTrouble?: boolean;
  /** False if it gets only critical alerts. */
  readonly wantsWarnings?: boolean;
  send(alert: Alert): Promise<Result<void, WebhookFailure>>;
  /** The alerts that Alertmanager has under our names. */
  list(): Promise<Result<unknown, WebhookFailure>>;
}

const ONLY_NAME = "the webhook";
const ROUTING_KEY_VARIABLE = "LANEKEEPER_PAGERDUTY_KEY";

/** The addresses that take only one format. Slack's workflows and PagerDuty's own transformers take any JSON. */
const OWN_ADDRESSES: readonly (readonly [RegExp, FormatName])[] = [
  [/^hooks\.slack(?:-gov)?\.com\/(?!workflows\/|triggers\/)/, "slack"],
  [/^events(?:\.eu)?\.pagerduty\.com\/(?!integration\/)/, "pagerduty"],
];

/** A receiver's id begins with this word. Its alerts are stored under that id, so the words never change. */
const ID_WORDS: Readonly<Record<ReceiverKind, string>> = {
  alertmanager: "resolved",
  pagerduty: "pagerduty",
  chat: "posted",
  script: "marked",
};

/** Empty if the options name none. */
export function parseReceivers({
  webhook,
  webhookFormat: formats = [],
  pagerdutyWarnings = false,
  alarmOn,
}: WebhookOptions): Result<Receiver[], string> {
  if (webhook === undefined && formats.length > 0) return fail("--webhook-format needs --webhook");

  const addresses = webhook === true ? splitUrls(process.env["LANEKEEPER_WEBHOOK"] ?? "") : (webhook ?? []);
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

    const { url } = parsed.value;
    const given = formats.at(isPaired ? at : -1);
    const own = OWN_ADDRESSES.find(([pattern]) => pattern.test(`${url.hostname}${url.pathname}`))?.[1];
    const formatName = given ?? own ?? "json";
    const format: AlertFormat = ALERT_FORMATS[formatName];
    const key = format.kind === "pagerduty" ? routingKey() : ok("");
    if (!key.ok) return key;

    const path = url.pathname.replace(/\/$/, "");
    if (format.path !== undefined) url.pathname = path.endsWith(format.path) ? path : `${path}${format.path}`;
    const { kind } = ALERT_FORMATS[given ?? "json"];
    receivers.push({
      name: addresses.length === 1 ? ONLY_NAME : `webhook ${at + 1}`,
      id: hashOf(`${ID_WORDS[kind]} ${url.origin}${url.pathname}${url.search}${key.value}`),
      kind: format.kind,
      format: formatName,
      wantsTrouble: alarmOn !== "merge",
      wantsWarnings: format.kind !== "pagerduty" || pagerdutyWarnings,
      send: (alert) =>
        postJson(parsed.value, format.body(datedFor(parsed.value, alert), key.value), [key.value]),
      list: () => getJson(parsed.value, { filter: `alertname=~"${Object.values(ALERT_NAMES).join("|")}"` }),
    });
  }

  if (pagerdutyWarnings && !receivers.some(({ kind }) => kind === "pagerduty"))
    return fail("--pagerduty-warnings needs a webhook with the format pagerduty");
  return ok(receivers);
}

/** Such as "Alerts go to webhook 1 (slack) and webhook 2 (pagerduty, only critical ones)." */
export function whereAlertsGo(receivers: readonly Receiver[]): string {
  if (receivers.length === 0)
    return process.env["LANEKEEPER_WEBHOOK"]
      ? t`No alerts are sent. To use LANEKEEPER_WEBHOOK, add --webhook.`
      : t`No alerts are sent. To get them, add --webhook.`;

  const names = receivers.map(({ name, format = "", wantsTrouble, wantsWarnings }) => {
    if (!wantsTrouble) return msg`${name} (${format}, only merges)`;
    return wantsWarnings === false ? msg`${name} (${format}, only critical ones)` : msg`${name} (${format})`;
  });
  return t`Alerts go to ${listed(names, names.length)}.`;
}

const SHORT_NAMES: Readonly<Record<FormatName, string>> = {
  json: t`a webhook`,
  alertmanager: "Alertmanager",
  pagerduty: "PagerDuty",
  slack: "Slack",
  teams: "Teams",
};

/** For the journal: `Slack`, or among several `Slack (webhook 2)`. */
export function journalName({ name, format = "json" }: Pick<Receiver, "name" | "format">): string {
  if (format === "json") return name;
  return name === ONLY_NAME ? SHORT_NAMES[format] : `${SHORT_NAMES[format]} (${name})`;
}

/** Such as `Slack` and `PagerDuty`, each once. */
export function shortNames(receivers: readonly Receiver[]): string[] {
  const names = receivers.map(({ format = "json", wantsTrouble }) =>
    wantsTrouble ? SHORT_NAMES[format] : t`${SHORT_NAMES[format]} (only merges)`,
  );
  return [...new Set(names)];
}

/** The call that `--heartbeat` asks for, if any. */
export function parseHeartbeat({ heartbeat }: WebhookOptions): Result<Heartbeat | undefined, string> {
  if (heartbeat === undefined) return ok(undefined);
  const address = heartbeat === true ? (process.env["LANEKEEPER_HEARTBEAT"] ?? "").trim() : heartbeat;
  if (address === "")
    return fail("give the address after --heartbeat, or in the variable LANEKEEPER_HEARTBEAT");

  const parsed = parseWebhook(address, undefined, "--heartbeat");
  return parsed.ok ? ok(() => callUrl(parsed.value)) : parsed;
}

/** Alertmanager goes by its own clock. If ours is ahead, an end that has our date would keep the alert firing. */
function datedFor({ aheadMs }: Webhook, alert: Alert): Alert {
  return { ...alert, startsAtMs: alert.startsAtMs + aheadMs, endsAtMs: alert.endsAtMs + aheadMs };
}

/** Source: PagerDuty's Events API v2, "Send an Alert Event". A key of its REST API has 20 characters. */
function routingKey(): Result<string, string> {
  const key = process.env[ROUTING_KEY_VARIABLE]?.trim() ?? "";
  if (/^\w{32}$/.test(key)) return ok(key);
  return fail(
    key === ""
      ? `PagerDuty needs the integration key of a service. Put it into the variable ${ROUTING_KEY_VARIABLE}.`
      : `${ROUTING_KEY_VARIABLE} isn't an integration key of PagerDuty's Events API v2, which has 32 letters and digits.`,
  );
}
