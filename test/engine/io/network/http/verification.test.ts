/** A stranger's certificate is refused on every way, although the environment tells Node to accept it. */
import { once } from "node:events";
import { createServer as createProxy } from "node:http";
import { createServer } from "node:https";
import { connect, type AddressInfo, type Server } from "node:net";
import { pipeline } from "node:stream";
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from "vitest";
import { HTTP_LIMITS, HttpClient } from "../../../../../engine/io/network/http/agentClient.ts";
import type { Tunnel } from "../../../../../engine/io/network/transport/tunnel.ts";
import { parseWebhook, postJson } from "../../../../../engine/io/network/http/webhook.ts";
import { makeCertificates } from "../../../../support/agents/certificates.ts";
import { ShellFolder } from "../../../../support/shell.ts";

const UNTRUSTED = { ok: false, error: { kind: "untrusted" } };

beforeEach(() => void vi.stubEnv("NODE_TLS_REJECT_UNAUTHORIZED", "0").stubEnv("NO_PROXY", "none.invalid"));
afterEach(() => void vi.unstubAllEnvs());

async function listen(server: Server): Promise<number> {
  onTestFinished(() => void server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");
  return (server.address() as AddressInfo).port;
}

function serveStranger(): Promise<number> {
  const folder = new ShellFolder();
  makeCertificates(folder.path);
  const { "server.pem": cert, "server.key": key } = folder.files();
  return listen(createServer({ cert, key }, (_, response) => response.end()));
}

function ask(url: string, tunnel?: Tunnel) {
  const client = new HttpClient(new URL(url), {}, HTTP_LIMITS, tunnel);
  return client.get("/", {}).finally(() => client.end());
}

it("verifies an API, also through a tunnel", async () => {
  const port = await serveStranger();
  const tunnel: Tunnel = {
    via: { kind: "socks5", host: "127.0.0.1", port },
    failure: undefined,
    connect: () => Promise.resolve(connect(port, "127.0.0.1")),
  };

  for (const way of [undefined, tunnel])
    expect(await ask(`https://127.0.0.1:${port}`, way)).toMatchObject(UNTRUSTED);
});

it("verifies an API behind a proxy", async () => {
  const port = await serveStranger();
  const proxy = createProxy().on("connect", (_, client) => {
    client.write("HTTP/1.1 200 OK\r\n\r\n");
    pipeline(client, connect(port, "127.0.0.1"), client, () => undefined);
  });

  vi.stubEnv("HTTPS_PROXY", `http://127.0.0.1:${await listen(proxy)}`);
  expect(await ask("https://consul.invalid")).toMatchObject(UNTRUSTED);
});

it.each(["HTTP", "HTTPS"])("verifies the proxy in %s_PROXY", async (scheme) => {
  vi.stubEnv(`${scheme}_PROXY`, `https://127.0.0.1:${await serveStranger()}`);
  expect(await ask(`${scheme}://consul.invalid`)).toMatchObject(UNTRUSTED);
});

it("verifies a webhook", async () => {
  const webhook = parseWebhook(`https://127.0.0.1:${await serveStranger()}`);
  expect(webhook.ok && (await postJson(webhook.value, {}))).toMatchObject({
    error: { reason: expect.stringContaining("its certificate isn't trusted") as string },
  });
});
