/** Posts JSON to a URL that the user gave. Any part of the URL may be a secret, so no error quotes it. */
import { request as plainRequest, type Agent, type IncomingMessage } from "node:http";
import { request as tlsRequest } from "node:https";
import { unescape } from "node:querystring";
import { jsonText } from "../../base/json.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import type { Environment } from "./apiAccess.ts";
import { agentFor, VERIFIED } from "./proxy.ts";

const TIMEOUT_MS = 10_000;

export interface Webhook {
  readonly url: URL;
  readonly agent: Agent;
}

export interface WebhookFailure {
  readonly reason: string;
  /** How long the receiver asks to be left alone, ms; 0 if it doesn't say. */
  readonly retryAfterMs: number;
}

export function parseWebhook(text: string, environment?: Environment): Result<Webhook, string> {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url?.protocol !== "https:" && url?.protocol !== "http:")
    return fail("--webhook needs an address that begins with https:// or http://");
  const agent = agentFor(url, {}, environment);
  return agent.ok ? ok({ url, agent: agent.value }) : agent;
}

/** Makes one attempt, and follows no redirect. A login in the URL is sent as basic authentication. */
export function postJson({ url, agent }: Webhook, body: unknown): Promise<Result<void, WebhookFailure>> {
  // Node would decode the login itself, and throw at a lone `%`.
  const login = Buffer.from(unescape(`${url.username}:${url.password}`)).toString("base64");
  const hasLogin = url.username !== "" || url.password !== "";
  const headers = {
    "content-type": "application/json",
    ...(hasLogin && { authorization: `Basic ${login}` }),
  };
  const options = { method: "POST", agent, headers, ...VERIFIED };
  const target = `${url.origin}${url.pathname}${url.search}`;

  return new Promise((resolve) => {
    const end = (result: Result<void, WebhookFailure>): void => {
      clearTimeout(timer);
      request.destroy();
      resolve(result);
    };
    const failed = (reason: string): void => end(fail({ reason, retryAfterMs: 0 }));
    const timer = setTimeout(() => failed(`no answer in ${TIMEOUT_MS / 1_000} s`), TIMEOUT_MS);

    const request = (url.protocol === "https:" ? tlsRequest : plainRequest)(target, options, (answer) =>
      end(resultOf(answer)),
    );
    request.on("error", ({ code }: NodeJS.ErrnoException) => failed(code ?? "the request failed"));
    request.end(jsonText(body));
  });
}

/** `Retry-After` is a number of seconds or a date. Source: RFC 9110, 10.2.3. */
function resultOf({ statusCode = 0, headers }: IncomingMessage): Result<void, WebhookFailure> {
  if (statusCode >= 200 && statusCode < 300) return ok(undefined);
  const after = headers["retry-after"] ?? "";
  const afterMs = /^\d+$/.test(after) ? Number(after) * 1_000 : Date.parse(after) - Date.now();
  return fail({ reason: `it answered with status ${statusCode}`, retryAfterMs: afterMs > 0 ? afterMs : 0 });
}
