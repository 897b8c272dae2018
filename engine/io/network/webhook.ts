/** Posts JSON to a URL that the user gave. The URL may contain a secret, so errors name only its host. */
import { setTimeout as pause } from "node:timers/promises";
import { jsonText } from "../../base/json.ts";
import { fail, ok, type Result } from "../../base/result.ts";

const TIMEOUT_MS = 5_000;
/** Pauses before the second and later attempts, ms. */
const PAUSES_MS = [1_000, 5_000, 20_000];

/**
 * Tries again while the receiver is down or overloaded, and follows no redirect. The error says why it gave
 * up.
 */
export async function postJson(
  url: URL,
  body: unknown,
  pausesMs: readonly number[] = PAUSES_MS,
): Promise<Result<void, string>> {
  let problem = "";
  for (const pauseMs of [0, ...pausesMs]) {
    await pause(pauseMs, undefined, { ref: false });
    const status = await post(url, jsonText(body));
    if (typeof status === "number" && status < 300) return ok(undefined);
    problem = typeof status === "number" ? `it answered with status ${status}` : status;
    const isRefused = typeof status === "number" && status < 500 && status !== 429;
    if (isRefused) break;
  }
  return fail(`${url.host}: ${problem}`);
}

async function post(url: URL, body: string): Promise<number | string> {
  const headers = { "content-type": "application/json" };
  try {
    const signal = AbortSignal.timeout(TIMEOUT_MS);
    const answer = await fetch(url, { method: "POST", headers, body, redirect: "manual", signal });
    await answer.body?.cancel();
    return answer.status;
  } catch (cause) {
    const { code } = ((cause as Error).cause ?? {}) as { readonly code?: string };
    return code ?? ((cause as Error).name === "TimeoutError" ? "no answer in time" : "the request failed");
  }
}
