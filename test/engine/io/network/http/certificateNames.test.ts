/** When the names in an agent's certificate may be offered to the user. */
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { rootCertificates } from "node:tls";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { HttpClient } from "../../../../../engine/io/network/http/agentClient.ts";
import type { TlsIdentity } from "../../../../../engine/view/requests/poolProtocol.ts";
import { makeCertificates } from "../../../../support/agents/certificates.ts";

const folder = mkdtempSync(path.join(tmpdir(), "lk-names-"));
const pem = (name: string): string => readFileSync(path.join(folder, name), "utf8");

beforeAll(() =>
  makeCertificates(folder, false, ["DNS:localhost", "DNS:*.dc1.example", "DNS:server.dc1.consul"]),
);
afterAll(() => rmSync(folder, { recursive: true }));

async function tryWith(tls: TlsIdentity) {
  const tokens: unknown[] = [];
  const server = createServer(
    { cert: pem("server.pem"), key: pem("server.key") },
    ({ headers }, response) => {
      tokens.push(headers["x-consul-token"]);
      response.end();
    },
  );
  onTestFinished(() => void server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");

  const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const client = new HttpClient(new URL(url), tls);
  const answer = await client.get("/", { "x-consul-token": "secret" });
  client.end();

  const problem = answer.ok ? undefined : client.explainFailure(url, answer.error);
  return { needs: problem?.needs, names: problem?.verifiedNames, tokens };
}

it("offers the name that the user's CA has signed, and sends the token only once it is confirmed", async () => {
  const ca = pem("ca.pem");
  expect(await tryWith({ ca })).toEqual({ needs: "serverName", names: ["server.dc1.consul"], tokens: [] });
  expect(await tryWith({ ca, serverName: "server.dc1.consul" })).toEqual({ tokens: ["secret"] });
});

it("offers no name of a certificate that isn't verified", async () => {
  expect(await tryWith({})).toEqual({ needs: "ca", tokens: [] });
  expect(await tryWith({ ca: pem("client.pem") })).toEqual({ needs: "ca", tokens: [] });
});

it("offers no name under the system's roots, even if they come in a file", async () => {
  const ca = [pem("ca.pem"), rootCertificates[0]].join("\n");
  expect(await tryWith({ ca })).toEqual({ needs: "serverName", tokens: [] });

  const url = "https://consul.example";
  const failure = { kind: "wrongName", message: "", altNames: "DNS:other.example" } as const;
  expect(new HttpClient(new URL(url), {}).explainFailure(url, failure)).not.toHaveProperty("verifiedNames");
});
