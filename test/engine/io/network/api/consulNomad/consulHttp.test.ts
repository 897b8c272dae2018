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

/** The agent answers the first `failures` requests with `error`. */
async function failingAgent(failures: number, error: string) {
  const paths: string[] = [];
  const url = await serveApi(({ url: path = "" }, response) => {
    if (paths.push(path) <= failures) response.writeHead(500).end(error);
    else response.end("null");
  });
  const http = new ConsulHttp(new URL(url), undefined, {});
  onTestFinished(() => http.end());
  return { paths, ask: async () => (await http.askLeaderIn("consul", "ams")).ok };
}

it.each([
  [1, "rpc error making call: EOF"],
  [5, "rpc error making call: rpc error making call: EOF"],
  [3, "rpc error making call: stream closed"],
  [1, "rpc error: session shutdown\n"],
])("repeats a read at once while the streams to %i servers are closed: %s", async (servers, error) => {
  expect(await (await failingAgent(servers, error)).ask()).toBe(true);
});

it("reports streams that are always closed, and then repeats each read only once", async () => {
  const { ask, paths } = await failingAgent(Infinity, "rpc error making call: EOF");
  expect([await ask(), paths.length, await ask(), paths.length]).toEqual([false, 8, false, 10]);
});

it("doesn't repeat a read that a server has answered with an error", async () => {
  const { ask, paths } = await failingAgent(1, "rpc error making call: No cluster leader");
  expect([await ask(), paths.length]).toEqual([false, 1]);
});
