/** An API on loopback that repeats what a real agent once answered. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { curl, type HttpAnswer } from "./curl.ts";

/** By route, such as `/v1/agent/members?wan=1`. `later` answers all requests but the first. */
export type CapturedApi = Readonly<Record<string, HttpAnswer & { readonly later?: HttpAnswer }>>;

/** Serves the answers while `use` runs. Any other route gets a 404. */
export async function withCapturedApi<T>(answers: CapturedApi, use: (url: string) => Promise<T>): Promise<T> {
  const asked = new Set<string>();
  const server = createServer(({ url = "" }, response) => {
    const first = answers[url] ?? { status: 404, body: "" };
    const { status, body, headers } = asked.has(url) ? (first.later ?? first) : first;
    asked.add(url);
    if (status === 0) response.destroy();
    else response.writeHead(status, { ...headers, connection: "close" }).end(body);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");

  const { port } = server.address() as AddressInfo;
  return use(`http://127.0.0.1:${port}`).finally(() => server.close());
}

/** Passes all requests on to an agent while `use` runs, and keeps the last answer for each route in `answers`. */
export async function withCapture<T>(
  agent: string,
  answers: Record<string, HttpAnswer>,
  use: (url: string) => Promise<T>,
): Promise<T> {
  const server = createServer(({ url = "" }, response) => {
    void curl(agent + url, {}).then(({ status, body }) => {
      answers[url] = { status, body };
      if (status === 0) response.destroy();
      else response.writeHead(status).end(body);
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");

  const { port } = server.address() as AddressInfo;
  return use(`http://127.0.0.1:${port}`).finally(() => server.close());
}
