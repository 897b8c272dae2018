import { once } from "node:events";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, it, describe } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import { attachPool, preflightReport } from "../../../../engine/io/network/attach.ts";
import type { ApiAccess } from "../../../../engine/view/requests/poolProtocol.ts";
import { LOOPBACK } from "../../../support/agents/loopback.ts";
import { worded } from "../../../support/worded.ts";
import { samplePool } from "../../../webview/samplePool.ts";

const ANSWERS: Readonly<Record<string, unknown>> = {
  "/v1/agent/members": {
    ServerName: "n1",
    ServerRegion: "eu",
    Members: [
      { Name: "n1.eu", Addr: "10.1.0.1", Port: 4648, Status: "alive", Tags: { role: "nomad", region: "eu" } },
    ],
  },
};

const CONSULS = [
  { Name: "c1", Addr: "10.1.0.1", Port: 8301, Status: 1, Tags: { role: "consul", dc: "dc1" } },
];

async function attachTo(
  listener: RequestListener,
  login: Partial<Extract<ApiAccess, { kind: "consulHttp" }>>,
): Promise<Awaited<ReturnType<typeof attachPool>>> {
  const server = createServer(listener);
  server.listen(0, `${LOOPBACK}.2.1`);
  await once(server, "listening");
  const { address: host, port } = server.address() as AddressInfo;
  const attached = await attachPool({
    poolId: "p",
    poolName: "p",
    kind: "consul",
    plane: "lan",
    environment: "unknown",
    seed: { host, port },
    api: { kind: "consulHttp", url: `http://${host}:${port}`, tls: {}, ...login },
    label: "",
    keys: [],
    confirmedCidrs: [],
    intervalMs: 5_000,
  });
  if (attached.ok) await attached.value.detach();
  server.close();
  return attached;
}

it("finds out by itself that an HTTP API is Nomad's, and shows its pool as one of Nomad", async () => {
  const attached = await attachTo(({ url = "" }, response) => {
    const answer = ANSWERS[url];
    response.writeHead(answer === undefined ? 403 : 200).end(JSON.stringify(answer));
  }, {});
  if (!attached.ok) throw new Error(textOf(attached.error.message));
  const { info, count, problems } = attached.value.snapshot();
  expect(info).toMatchObject({ kind: "nomad", plane: "wan" });
  expect(count).toBe(1);
  expect(worded(problems)).toMatchObject([
    { message: expect.stringContaining("refuses /v1/status/leader?stale (403)") },
  ]);
});

it("advises a login, not a token, if a proxy hides Raft's peers", async () => {
  const attached = await attachTo(({ url = "" }, response) => {
    const answer = ANSWERS[url];
    response.writeHead(answer === undefined ? 401 : 200).end(JSON.stringify(answer));
  }, {});
  if (!attached.ok) throw new Error(textOf(attached.error.message));
  expect(worded(attached.value.snapshot().problems)).toMatchObject([
    { message: expect.stringContaining("(401)"), advice: expect.stringContaining("NOMAD_HTTP_AUTH") },
  ]);
});

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
/** Without a home, a token is for the address that is asked. */
const logins = (["consul", "nomad"] as const).map((product) => ({
  product,
  login: { token: bytes(`for-${product}`) },
  homes: [],
}));
const tokensAt = async (
  answer: (url: string, token: string | undefined) => unknown,
): Promise<{ heard: Set<string>; isAttached: boolean }> => {
  const heard = new Set<string>();
  const { ok: isAttached } = await attachTo(
    ({ url = "", headers }, response) => {
      const tokens = [headers["x-nomad-token"], headers["x-consul-token"]].flatMap((token) => token ?? []);
      for (const token of tokens) heard.add(token);
      const body = answer(url, tokens[0]);
      response.writeHead(body === undefined ? 403 : 200).end(JSON.stringify(body));
    },
    { logins },
  );
  return { heard, isAttached };
};

it.each([
  ["Nomad", (url: string) => ANSWERS[url], "for-nomad"],
  [
    "Nomad whose ACLs refuse strangers",
    (url: string, token?: string) =>
      url === "/v1/regions" ? ["eu"] : token === "for-nomad" ? ANSWERS[url] : undefined,
    "for-nomad",
  ],
  [
    "Consul whose ACLs hide all from strangers",
    (url: string, token?: string) =>
      url !== "/v1/agent/members" ? undefined : token === "for-consul" ? CONSULS : [],
    "for-consul",
  ],
])("gives only its own token to %s", async (_, answer, token) => {
  expect(await tokensAt(answer)).toEqual({ heard: new Set([token]), isAttached: true });
});

it("gives no token to an address that is too busy to say whose it is", async () => {
  const heard: unknown[] = [];
  const attached = await attachTo(
    ({ headers }, response) => {
      heard.push(headers["x-consul-token"] ?? headers["x-nomad-token"]);
      response.writeHead(429).end();
    },
    { logins },
  );
  expect({ ok: attached.ok, heard }).toEqual({ ok: false, heard: [undefined] });
});

describe("the preflight report", () => {
  it.each(["dc1", "dc2"])(
    "puts the datacenter of whoever answered first, however many the others are: %s",
    (own) => {
      const view = samplePool(500);
      const asked = Array.from({ length: view.count }, (_, id) => id).find(
        (id) => view.strings[view.columns.datacenter[id] ?? 0] === own,
      );
      const reporters = view.reporters.map((reporter) => ({ ...reporter, member: asked }));
      const { datacenters } = preflightReport({ ...view, reporters });
      expect(datacenters.map(({ name }) => name)).toEqual([own, own === "dc1" ? "dc2" : "dc1"]);
    },
  );
});
