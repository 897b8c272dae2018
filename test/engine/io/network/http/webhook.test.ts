import { createServer, type IncomingMessage, type OutgoingHttpHeaders } from "node:http";
import { afterAll, beforeAll, expect, it } from "vitest";
import { parseWebhook, postJson } from "../../../../../engine/io/network/http/webhook.ts";
import { listening } from "../../../../promises/user.ts";

let answer: [status: number, headers?: OutgoingHttpHeaders] = [204];
let last: IncomingMessage | undefined;
let address = "";
let explanation = "";
const server = createServer((request, response) => {
  last = request;
  response.writeHead(...answer).end(explanation);
});
beforeAll(async () => void (address = await listening(server)));
afterAll(() => void server.close());

function post(url: string, ...given: typeof answer): ReturnType<typeof postJson> {
  answer = given;
  const webhook = parseWebhook(url, {});
  if (!webhook.ok) throw new Error(webhook.error);
  return postJson(webhook.value, {});
}

it.each([
  ["ops:p%40ss", "ops:p@ss"],
  ["ops:100%", "ops:100%"],
  ["T0KEN", "T0KEN:"],
])("sends the login %s as a header", async (written, sent) => {
  expect((await post(`http://${written}@${address}/hook?sig=1`, 200)).ok).toBe(true);
  expect([last?.url, last?.headers.authorization]).toEqual(["/hook?sig=1", `Basic ${btoa(sent)}`]);
});

it("reads Retry-After as seconds or as a date, and ignores anything else", async () => {
  const waitMs = async (value: string): Promise<number> => {
    const sent = await post(`http://${address}/`, 503, { "retry-after": value });
    return sent.ok ? NaN : sent.error.retryAfterMs;
  };
  expect(await waitMs("30")).toBe(30_000);
  expect(await waitMs(new Date(Date.now() + 600_000).toUTCString())).toBeGreaterThan(500_000);
  expect([await waitMs("soon"), await waitMs("Thu, 01 Jan 1970 00:00:00 GMT")]).toEqual([0, 0]);
});

it("follows no redirect, and quotes no part of the address", async () => {
  expect(await post(`http://${address}/T0KEN`, 302, { location: "/T0KEN/login" })).toEqual({
    ok: false,
    error: { cause: "down", status: 302, reason: "it answered with status 302", retryAfterMs: 0 },
  });
  expect(await post(`https://${address}/T0KEN`, 200)).toMatchObject({ error: { reason: "EPROTO" } });
  expect(JSON.stringify(parseWebhook("T0KEN"))).not.toContain("T0KEN");
});

it("tells a refusal of one message from a receiver that is down, and waits 30 s at a rate limit", async () => {
  const failures = [];
  for (const status of [400, 413, 500, 404, 503, 429])
    failures.push(await post(`http://${address}/`, status));
  expect(failures.map((sent) => sent.ok || `${sent.error.cause} ${sent.error.retryAfterMs}`)).toEqual([
    ...Array<string>(3).fill("refused 0"),
    "down 0",
    "down 0",
    "down 30000",
  ]);
});

it("quotes the receiver's reason without any part of the address", async () => {
  explanation = "no route for\n/hooks/T0KEN%2Fx?sig=S1GNATURE of ops";
  const sent = await post(`http://ops:pw@${address}/hooks/T0KEN%2Fx?sig=S1GNATURE`, 400);
  explanation = "";
  expect(sent).toMatchObject({ error: { answer: "no route for /•••/•••?•••=••• of •••" } });
});

it("goes through HTTP_PROXY", async () => {
  answer = [200];
  const webhook = parseWebhook("http://chat.invalid/hook", { HTTP_PROXY: `http://${address}` });
  expect(webhook.ok && (await postJson(webhook.value, {})).ok).toBe(true);
  expect(last?.url).toBe("http://chat.invalid/hook");
});

it("names itself, and to an Alertmanager the tenant", async () => {
  const headersFor = async (url: string) => (await post(url, 200), last?.headers ?? {});
  expect(await headersFor(`http://team-a@${address}/alertmanager/api/v2/alerts`)).toMatchObject({
    "user-agent": expect.stringMatching(/^lanekeeper\/\d/) as string,
    "x-scope-orgid": "team-a",
  });
  for (const url of [`http://T0KEN@${address}/hook`, `http://ops:pass@${address}/api/v2/alerts`])
    expect(await headersFor(url)).not.toHaveProperty("x-scope-orgid");
});
