/** A stand-in for an agent's HTTP API, and a way to run the built command while it answers. */
import { execFile } from "node:child_process";
import { once } from "node:events";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { onTestFinished } from "vitest";

/** Returns its URL. It ends with the test. */
export async function serveApi(answer: RequestListener): Promise<string> {
  const server = createServer(answer).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** A Consul agent that lists n1 as alive and n2 as failed. `tokens` gets each token that it is sent. */
export function serveConsul(dc: string, tokens: unknown[] = []): Promise<string> {
  const members = [
    { Name: "n1", Addr: "127.0.0.1", Port: 1, Status: 1, Tags: { role: "node", dc } },
    { Name: "n2", Addr: "127.0.0.2", Port: 1, Status: 4, Tags: { role: "node", dc } },
  ];
  return serveApi(({ url, headers }, response) => {
    if ("x-consul-token" in headers) tokens.push(headers["x-consul-token"]);
    if (url === "/v1/agent/members") response.end(JSON.stringify(members));
    else if (url === "/v1/agent/self") response.end(JSON.stringify({ Config: { NodeName: "n1" } }));
    else response.writeHead(403).end();
  });
}

/** The command gets only the variables of `env`. */
export function runBuilt(
  words: readonly string[],
  { env = {}, input = "" }: { readonly env?: NodeJS.ProcessEnv; readonly input?: string } = {},
): Promise<{ code: number | null; out: string; err: string }> {
  return new Promise((resolve) => {
    const child = execFile(
      process.execPath,
      ["dist/lanekeeper.cjs", ...words],
      { env: { LANEKEEPER_NO_LOCAL_AGENT: "1", XDG_STATE_HOME: process.env["XDG_STATE_HOME"], ...env } },
      (_, out, err) => resolve({ code: child.exitCode, out, err }),
    );
    child.stdin?.end(input);
  });
}
