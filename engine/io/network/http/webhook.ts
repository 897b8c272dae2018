/**
 * The HTTP client for `lanekeeper observe --webhook URL`. `service/alerts/receivers.ts` uses it to post alerts as JSON, and to
 * fetch the alerts that an Alertmanager already has.
 *
 * Any part of the URL may be a secret, as the path of a Slack webhook is. So no error quotes it: a failure only says,
 * for example, "it answered with status 429".
 */
import { request as plainRequest, type Agent, type IncomingMessage } from "node:http";
import { request as tlsRequest } from "node:https";
import { unescape } from "node:querystring";
import { jsonText } from "../../../base/json.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { readStream } from "../../files/decodeText.ts";
import type { Environment } from "../access/logins.ts";
import { KIND_OF_CODE } from "./agentClient.ts";
import { machineTrust } from "./machineCas.ts";
import { agentFor, VERIFIED } from "./proxy.ts";

const TIMEOUT_MS = 10_000;
const ANSWER_BYTES_MAX = 8 * 1_048_576;

export interface Webhook {
  readonly url: URL;
  readonly agent: Promise<Agent>;
}

export interface WebhookFailure {
  readonly reason: string;
  /** What the user can do about it. Only an untrusted certificate has advice. */
  readonly advice?: string;
  /** How long to wait before trying again, from the `Retry-After` header, ms; 0 if there is none. */
  readonly retryAfterMs: number;
}

export function parseWebhook(text: string, environment?: Environment): Result<Webhook, string> {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url?.protocol !== "https:" && url?.protocol !== "http:")
    return fail("--webhook needs an address that begins with https:// or http://");
  const agent = agentFor(url, {}, environment);
  return agent.ok ? ok({ url, agent: agent.value }) : agent;
}

export function postJson(webhook: Webhook, body: unknown): Promise<Result<void, WebhookFailure>> {
  return ask(webhook, jsonText(body), () => Promise.resolve());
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
  { url, agent }: Webhook,
  body: string | undefined,
  read: (answer: IncomingMessage) => Promise<Value>,
): Promise<Result<Value, WebhookFailure>> {
  // Build the header here: if the login stayed in the URL, Node would decode it, and throw at a lone `%`.
  const login = Buffer.from(unescape(`${url.username}:${url.password}`)).toString("base64");
  const hasLogin = url.username !== "" || url.password !== "";
  const headers = {
    "content-type": "application/json",
    ...(hasLogin && { authorization: `Basic ${login}` }),
  };
  const tls = url.protocol === "https:" && { ...VERIFIED, ...machineTrust() };
  const options = { method: body === undefined ? "GET" : "POST", agent: await agent, headers, ...tls };
  const target = `${url.origin}${url.pathname}${url.search}`;

  return new Promise((resolve) => {
    const end = (result: Result<Value, WebhookFailure>): void => {
      clearTimeout(timer);
      request.destroy();
      resolve(result);
    };
    const failed = (reason: string): void => end(fail({ reason, retryAfterMs: 0 }));
    const timer = setTimeout(() => failed(`no answer in ${TIMEOUT_MS / 1_000} s`), TIMEOUT_MS);

    const request = (tls ? tlsRequest : plainRequest)(target, options, (answer) => {
      const status = resultOf(answer);
      if (!status.ok) return end(status);
      read(answer).then(
        (value) => end(ok(value)),
        () => failed("its answer can't be read"),
      );
    });
    request.on("error", ({ code }: NodeJS.ErrnoException) => end(fail(failureOf(code))));
    request.end(body);
  });
}

function failureOf(code = "the request failed"): WebhookFailure {
  if (KIND_OF_CODE[code] !== "untrusted") return { reason: code, retryAfterMs: 0 };
  return {
    reason: `its certificate isn't trusted (${code})`,
    advice: "Add its CA to this machine's store, or name the CA's file in SSL_CERT_FILE.",
    retryAfterMs: 0,
  };
}

/** `Retry-After` is a number of seconds or a date. Source: RFC 9110, 10.2.3. */
function resultOf({ statusCode = 0, headers }: IncomingMessage): Result<void, WebhookFailure> {
  if (statusCode >= 200 && statusCode < 300) return ok(undefined);
  const after = headers["retry-after"] ?? "";
  const afterMs = /^\d+$/.test(after) ? Number(after) * 1_000 : Date.parse(after) - Date.now();
  return fail({ reason: `it answered with status ${statusCode}`, retryAfterMs: afterMs > 0 ? afterMs : 0 });
}
