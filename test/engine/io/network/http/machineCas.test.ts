import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import path from "node:path";
import { rootCertificates } from "node:tls";
import { afterEach, expect, it, onTestFinished, vi } from "vitest";
import { HttpClient } from "../../../../../engine/io/network/http/agentClient.ts";
import { parseWebhook, postJson } from "../../../../../engine/io/network/http/webhook.ts";
import type { TlsIdentity } from "../../../../../engine/view/requests/poolProtocol.ts";
import { makeCertificates } from "../../../../support/agents/certificates.ts";
import { ShellFolder } from "../../../../support/shell.ts";

afterEach(() => void vi.unstubAllEnvs());

/** A server with a certificate of a company's CA, which is `ca.pem` in `folder`. */
async function serve(requestCert = false) {
  const folder = new ShellFolder();
  makeCertificates(folder.path, false, ["IP:127.0.0.1"]);
  const files = folder.files();
  const { "server.pem": cert, "server.key": key, "ca.pem": ca } = files;
  const server = createServer({ cert, key, ca, requestCert }, (_, response) => response.end()).listen(
    0,
    "127.0.0.1",
  );
  onTestFinished(() => void server.close());
  await once(server, "listening");

  const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const trust = async (tls: TlsIdentity = {}) => {
    const client = new HttpClient(new URL(url), tls);
    const answer = await client.get("/", {}).finally(() => client.end());
    const webhook = parseWebhook(url);
    return { api: answer.ok, webhook: webhook.ok && (await postJson(webhook.value, {})).ok };
  };
  return { folder: folder.path, files, trust };
}

it("trusts the machine's bundle, but not for an API whose CA is named", async () => {
  const { folder, trust } = await serve();
  expect(await trust()).toEqual({ api: false, webhook: false });

  vi.stubEnv("SSL_CERT_FILE", path.join(folder, "ca.pem"));
  expect(await trust()).toEqual({ api: true, webhook: true });
  expect(await trust({ ca: rootCertificates[0] ?? "" })).toEqual({ api: false, webhook: true });
});

it("trusts the machine's folders, and skips what is missing or damaged", async () => {
  const { folder, trust } = await serve();
  writeFileSync(path.join(folder, "a.pem"), "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----");

  const missing = path.join(folder, "missing");
  vi.stubEnv("SSL_CERT_FILE", missing).stubEnv("SSL_CERT_DIR", [missing, folder].join(path.delimiter));
  expect(await trust()).toEqual({ api: true, webhook: true });
});

it("keeps Node's extra CAs, and shows a client certificate only to its own API", async () => {
  const { folder, files, trust } = await serve(true);
  vi.stubEnv("SSL_CERT_FILE", path.join(folder, "expired.pem"));
  vi.stubEnv("NODE_EXTRA_CA_CERTS", path.join(folder, "ca.pem"));

  const client = { clientCertificate: files["client.pem"] ?? "", clientKey: files["client.key"] ?? "" };
  expect(await trust(client)).toEqual({ api: true, webhook: false });
});
