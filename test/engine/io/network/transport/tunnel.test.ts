/** HTTPS through a SOCKS proxy, to a server whose CA is an intermediate one. */
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer as createHttps } from "node:https";
import { createConnection, createServer, type AddressInfo, type Server } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { textOf } from "../../../../../engine/base/message.ts";
import { HTTP_LIMITS, HttpClient } from "../../../../../engine/io/network/http/agentClient.ts";
import { SocksTunnel } from "../../../../../engine/io/network/transport/tunnel.ts";
import { makeCertificates } from "../../../../support/agents/certificates.ts";
import { LOOPBACK } from "../../../../support/agents/loopback.ts";

const IP = `${LOOPBACK}.3.1`;
const folder = mkdtempSync(path.join(tmpdir(), "lk-tunnel-"));
const pem = (name: string): string => readFileSync(path.join(folder, name), "utf8");
const portOf = (server: Server): number => (server.address() as AddressInfo).port;
let agent: Server;
let connections = 0;

/** Connects to the agent only, and refuses every other port. Source: RFC 1928. */
const proxy = createServer((client) => {
  client.on("error", () => undefined);
  client.once("data", () => {
    client.write(Uint8Array.of(5, 0));
    client.once("data", (request) => {
      const isAgent = request.readUInt16BE(request.length - 2) === portOf(agent);
      client.write(Uint8Array.of(5, isAgent ? 0 : 5, 0, 1, 0, 0, 0, 0, 0, 0));
      if (!isAgent) return;
      connections += 1;
      client.pipe(createConnection(portOf(agent), IP).on("error", () => undefined)).pipe(client);
    });
  });
});

beforeAll(async () => {
  makeCertificates(folder, true);
  agent = createHttps({ cert: pem("server.pem"), key: pem("server.key") }, (_, response) =>
    response.end("[]"),
  );
  for (const server of [agent, proxy]) await once(server.listen(0, IP), "listening");
});
afterAll(() => {
  for (const server of [agent, proxy]) server.close();
  rmSync(folder, { recursive: true });
});

async function askTwice(port: number, proxyPort: number, serverName = "server.dc1.consul"): Promise<string> {
  const tunnel = new SocksTunnel({ kind: "socks5", host: IP, port: proxyPort });
  const url = `https://${IP}:${port}`;
  const client = new HttpClient(new URL(url), { ca: pem("ca.pem"), serverName }, HTTP_LIMITS, tunnel);
  await client.get("/", {});
  const answer = await client.get("/", {});
  client.end();
  return answer.ok ? answer.value.body.toString() : textOf(client.explainFailure(url, answer.error).message);
}

it("trusts an intermediate CA, as Consul does, and keeps its connection", async () => {
  expect([await askTwice(portOf(agent), portOf(proxy)), connections]).toEqual(["[]", 1]);
});

it("still verifies the server's name", async () => {
  expect(await askTwice(portOf(agent), portOf(proxy), "server.dc2.consul")).toMatch(/is for another name/);
});

it("tells a proxy that is down from an address that it doesn't reach", async () => {
  expect(await askTwice(1, portOf(proxy))).toBe(
    `${IP}:1 doesn't answer through socks5://${IP}:${portOf(proxy)}.`,
  );
  const closed = createServer();
  await once(closed.listen(0, IP), "listening");
  const port = portOf(closed);
  await once(closed.close(), "close");
  expect(await askTwice(portOf(agent), port)).toMatch(
    /^The proxy socks5:\S+ can't be used: connect ECONNREFUSED/,
  );
});
