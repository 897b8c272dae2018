/**
 * The HTTP client for `lanekeeper observe --webhook URL`. `service/alerts/receivers.ts` uses it to post alerts as JSON, and to
 * fetch the alerts that an Alertmanager already has.
 *
 * Any part of the URL may be a secret, as the path of a Slack webhook is. So no error quotes it: a failure says, for
 * example, "it answered with status 429", and what the receiver has answered loses each part of the URL.
 */
import { request as plainRequest, type Agent, type IncomingMessage } from "node:http";
import { request as tlsRequest } from "node:https";
import { unescape } from "node:querystring";
import { hideValues } from "../../../base/hideSecrets.ts";
import { jsonText } from "../../../base/json.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { VERSION } from "../../../base/version.ts";
import { afterRunningFor } from "../../clock.ts";
import { readStream } from "../../files/decodeText.ts";
import type { Environment } from "../access/logins.ts";
import { KIND_OF_CODE } from "./agentClient.ts";
import { machineTrust } from "./machineCas.ts";
import { agentFor, VERIFIED } from "./proxy.ts";

/** Long, since a message that a slow receiver hasn't confirmed is sent again. */
const TIMEOUT_MS = 30_000;
/** These say nothing about the message: the address is wrong or revoked, or the receiver is busy or away. */
const RECEIVER_DOWN = [401, 404, 405, 407, 408, 410, 429, 502, 503, 504];
/** Without `Retry-After`. Source: PagerDuty's "Events API Rate Limits". */
const RATE_LIMIT_MS = 30_000;
/** The header `Date` has whole seconds, and an answer takes its time. */
const SKEW_MS_MIN = 60_000;
const QUOTED_CHARS_MAX = 200;
const ANSWER_BYTES_MAX = 8 * 1_048_576;

export interface Webhook {
  readonly url: URL;
  readonly agent: Promise<Agent>;
  /** How far the receiver's clock was ahead of ours in its latest answer, ms. 0 if they about agree. */
  aheadMs: number;
}

export interface WebhookFailure {
  /**
   * - `down`: any other message would fail too.
   * - `refused`: the receiver may take other messages.
   * - `unanswered`: the message was sent, and may have arrived.
   */
  readonly cause: "down" | "refused" | "unanswered";
  readonly reason: string;
  readonly status?: number;
  /** The start of the receiver's own explanation. */
  readonly answer?: string;
  /** What the user can do about it. Only an untrusted certificate has advice. */
  readonly advice?: string;
  /** How long to wait before trying again, from the `Retry-After` header, ms; 0 if there is none. */
  readonly retryAfterMs: number;
}

export function parseWebhook(
  text: string,
  environment?: Environment,
  option = "--webhook",
): Result<Webhook, string> {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url?.protocol !== "https:" && url?.protocol !== "http:")
    return fail(`${option} needs an address that begins with https:// or http://`);
  const agent = agentFor(url, {}, environment);
  return agent.ok ? ok({ url, agent: agent.value, aheadMs: 0 }) : agent;
}

/** `secrets` are those in the body, which a refusal may quote. */
export function postJson(
  webhook: Webhook,
  body: unknown,
  secrets: readonly string[] = [],
): Promise<Result<void, WebhookFailure>> {
  return ask(webhook, jsonText(body), () => Promise.resolve(), secrets);
}

/** A GET whose answer doesn't matter, as for a dead man's switch. */
export function callUrl(webhook: Webhook): Promise<Result<void, WebhookFailure>> {
  return ask(webhook, undefined, () => Promise.resolve());
}

export function getJson(
  webhook: Webhook,
  query: Record<string, string>,
): Promise<Result<unknown, WebhookFailure>> {
  const url = new URL(webhook.url);
  for (const [name, value] of Object.entries(query)) url.searchParams.append(name, value);
  return ask({ ...webhook, url }, undefined, async (answer): Promise<unknown> =>
    JSON.parse(String(await readStream(answer, ANSWER_BYTES_MAX))),
  );
}

/** Makes one attempt, and follows no redirect. A login in the URL is sent as basic authentication. */
async function ask<Value>(
  webhook: Webhook,
  body: string | undefined,
  read: (answer: IncomingMessage) => Promise<Value>,
  secrets: readonly string[] = [],
): Promise<Result<Value, WebhookFailure>> {
  const { url, agent } = webhook;
  // Build the header here: if the login stayed in the URL, Node would decode it, and throw at a lone `%`.
  const login = Buffer.from(unescape(`${url.username}:${url.password}`)).toString("base64");
  const hasLogin = url.username !== "" || url.password !== "";
  // Mimir's Alertmanager needs a tenant, as in http://team-a@mimir/alertmanager/api/v2/alerts.
  const isTenant = hasLogin && url.password === "" && url.pathname.includes("/api/v2/");
  const headers = {
    "content-type": "application/json",
    "user-agent": `lanekeeper/${VERSION}`,
    ...(isTenant && { "x-scope-orgid": url.username }),
    ...(hasLogin && { authorization: `Basic ${login}` }),
  };
  const tls = url.protocol === "https:" && { ...VERIFIED, ...machineTrust() };
  const options = { method: body === undefined ? "GET" : "POST", agent: await agent, headers, ...tls };
  const target = `${url.origin}${url.pathname}${url.search}`;

  return new Promise((resolve) => {
    let refusal: WebhookFailure | undefined;
    const end = (result: Result<Value, WebhookFailure>): void => {
      cancelTimeout();
      request.destroy();
      resolve(result);
    };
    const cancelTimeout = afterRunningFor(TIMEOUT_MS, () => {
      const cause = request.writableFinished ? "unanswered" : "down";
      end(fail(refusal ?? { cause, reason: `no answer in ${TIMEOUT_MS / 1_000} s`, retryAfterMs: 0 }));
    });

    const request = (tls ? tlsRequest : plainRequest)(target, options, (answer) => {
      const aheadMs = Date.parse(answer.headers.date ?? "") - Date.now();
      webhook.aheadMs = Math.abs(aheadMs) > SKEW_MS_MIN ? aheadMs : 0;
      const failure = (refusal = refusalOf(answer));
      if (failure !== undefined)
        return void explanationOf(answer, [...secrets, ...partsOf(url), login]).then((explained) =>
          end(fail({ ...failure, ...explained })),
        );
      read(answer).then(
        (value) => end(ok(value)),
        () => end(fail({ cause: "down", reason: "its answer can't be read", retryAfterMs: 0 })),
      );
    });
    request.on("error", ({ code }: NodeJS.ErrnoException) => end(fail(refusal ?? failureOf(code))));
    request.end(body);
  });
}

function failureOf(code = "the request failed"): WebhookFailure {
  if (KIND_OF_CODE[code] !== "untrusted") return { cause: "down", reason: code, retryAfterMs: 0 };
  return {
    cause: "down",
    reason: `its certificate isn't trusted (${code})`,
    advice: "Add its CA to this machine's store, or name the CA's file in SSL_CERT_FILE.",
    retryAfterMs: 0,
  };
}

/** `Retry-After` is a number of seconds or a date. Source: RFC 9110, 10.2.3. */
function refusalOf({ statusCode: status = 0, headers }: IncomingMessage): WebhookFailure | undefined {
  if (status >= 200 && status < 300) return undefined;
  const after = headers["retry-after"] ?? "";
  const afterMs = /^\d+$/.test(after) ? Number(after) * 1_000 : Date.parse(after) - Date.now();
  const usualMs = status === 429 ? RATE_LIMIT_MS : 0;
  return {
    cause: status < 400 || RECEIVER_DOWN.includes(status) || afterMs > 0 ? "down" : "refused",
    reason: `it answered with status ${status}`,
    status,
    retryAfterMs: afterMs >= 0 ? afterMs : usualMs,
  };
}

/** An error page explains nothing, and often quotes the address. */
async function explanationOf(
  answer: IncomingMessage,
  secrets: readonly string[],
): Promise<Pick<WebhookFailure, "answer">> {
  const text = String(await readStream(answer, ANSWER_BYTES_MAX).catch(() => ""));
  const line = hideValues(text, secrets).replace(/\s+/g, " ").trim();
  return line === "" || line.startsWith("<") ? {} : { answer: line.slice(0, QUOTED_CHARS_MAX) };
}

/** Each part that may be a secret, as it is written and as it is meant. */
function partsOf({ hostname, username, password, pathname, search }: URL): string[] {
  const parts = [hostname, username, password, ...`${pathname}${search}`.split(/[/?&=]/)];
  return parts.filter((part) => part.length > 2).flatMap((part) => [part, unescape(part)]);
}
