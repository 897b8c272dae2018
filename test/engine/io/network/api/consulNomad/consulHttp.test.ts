/** What a question for another datacenter carries. */
import { expect, it, onTestFinished } from "vitest";
import { textOf } from "../../../../../../engine/base/message.ts";
import { Secret } from "../../../../../../engine/base/secret.ts";
import { ConsulHttp } from "../../../../../../engine/io/network/api/consulNomad/consulHttp.ts";
import { serveApi } from "../../../../../support/standInApi.ts";

/** `own` and `far` are the statuses of requests without our token. The login is always needed. */
async function askTwice(own: number, far: number) {
  const forwarded = new Set<unknown>();
  const api = await serveApi(({ url = "", headers }, response) => {
    const isForwarded = url.includes("dc=dc2");
    if (isForwarded) forwarded.add(headers["x-nomad-token"] ?? headers["x-consul-token"]);

    if (headers["x-consul-token"] !== "token") response.statusCode = isForwarded ? far : own;
    if (headers.authorization === undefined) response.statusCode = 401;
    response.end(url.includes("leader") ? '"127.0.0.2:8300"' : '["127.0.0.2:8300"]');
  });
  const basicAuth = new Secret(Buffer.from("a:b"));
  const http = new ConsulHttp(new URL(api), new Secret(Buffer.from("token")), {}, { basicAuth });
  onTestFinished(() => http.end());

  await http.statusIn("consul", "dc2");
  const status = await http.statusIn("consul", "dc2");
  expect([...forwarded]).toEqual(["anonymous"]);
  return status.ok ? "read" : textOf(status.error.message);
}

it("asks another datacenter anonymously, so that the agent adds no token of its own", async () => {
  expect(await askTwice(200, 200)).toBe("read");
});

it.each([200, 500])("keeps the token from a datacenter that refuses, while ours answers %i", async (own) => {
  expect(await askTwice(own, 403)).toContain("403");
});

it.each([302, 401, 403, 404])("keeps it even if a proxy demands it with %i, and says so", async (status) => {
  expect(await askTwice(status, status)).toContain("demands the token");
});

it("refuses a list of too many members with their number, and doesn't blame the port", async () => {
  const url = await serveApi((_, response) => response.end(JSON.stringify(new Array(100_001).fill({}))));
  const http = new ConsulHttp(new URL(url), undefined, {});
  const answer = await http.product();
  http.end();
  expect(!answer.ok && textOf(answer.error.message)).toMatch(
    /it lists 100,001 members, and the limit is 100,000/,
  );
  expect(!answer.ok && textOf(answer.error.advice)).not.toContain("port");
});
