/** Who gets the tokens of the environment, from the address as it is written to the request. */
import { once } from "node:events";
import { createServer, type RequestListener } from "node:http";
import path from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import type { Environment } from "../../../../engine/io/network/access/logins.ts";
import { attachPool } from "../../../../engine/io/network/attach.ts";
import { attachRequest } from "../../../../engine/io/network/access/clusterAccess.ts";
import { ShellFolder } from "../../../support/shell.ts";
import { serveApi } from "../../../support/standInApi.ts";
import { itOnUnix } from "../../../support/system.ts";

const TOKENS = { CONSUL_HTTP_TOKEN: "for-consul", NOMAD_TOKEN: "for-nomad" };
const CONSULS = [{ Name: "c1", Addr: "127.0.0.1", Port: 1, Status: 1, Tags: { role: "node", dc: "dc1" } }];
const NOMADS = {
  ServerName: "n1",
  ServerRegion: "eu",
  Members: [{ Name: "n1.eu", Addr: "127.0.0.1", Port: 1, Status: "alive", Tags: { role: "nomad" } }],
};

/** `withoutToken` is the status of a request that has none. */
function agentWith(members: unknown, withoutToken = 200) {
  const tokens = new Set<unknown>();
  const routes: string[] = [];
  const answer: RequestListener = ({ url = "", headers }, response) => {
    const token = headers["x-consul-token"] ?? headers["x-nomad-token"];
    if (token !== undefined) {
      tokens.add(token);
      routes.push(url);
    }
    response.writeHead(token === undefined ? withoutToken : 200).end(JSON.stringify(members));
  };
  return { tokens, routes, answer };
}

async function attach(http: string | true, variables: Environment = {}): Promise<string> {
  const request = await attachRequest(
    undefined,
    { http, plane: "lan", cidr: [] },
    { ...TOKENS, ...variables },
  );
  if (!request.ok) return request.error;

  const pool = await attachPool(request.value);
  if (!pool.ok) return textOf(pool.error.advice);
  await pool.value.detach();
  return "attached";
}

it.each(["//", "/\\", "/.//", "/a/..//"])("a path that begins with %s names no other host", async (start) => {
  const [named, other] = [agentWith(CONSULS), agentWith(CONSULS)];
  const { host } = new URL(await serveApi(other.answer));

  await attach(`${await serveApi(named.answer)}${start}${host}`);
  expect([[...named.tokens], [...other.tokens]]).toEqual([["for-consul"], []]);
});

itOnUnix.each(["consul.sock", "a #1?.sock", "100%.sock"])(
  "asks the socket %s by either path",
  async (name) => {
    const file = path.join(new ShellFolder().path, name);
    const server = createServer(agentWith(CONSULS, 403).answer).listen(file);
    onTestFinished(() => void server.close());
    await once(server, "listening");

    for (const written of [file, path.relative(".", file)])
      expect(await attach(true, { CONSUL_HTTP_ADDR: `unix://${written}` })).toBe("attached");
  },
);

it.each([200, 404])("gives no token to another program that answers with %i", async (status) => {
  const { answer, tokens } = agentWith("Welcome", status);
  expect(await attach(await serveApi(answer))).toContain("put this address in CONSUL_HTTP_ADDR");
  expect([...tokens]).toEqual([]);
});

it("reaches an agent that a gateway hides, once its variable names it", async () => {
  const url = await serveApi(agentWith(CONSULS, 404).answer);
  expect(await attach(url, { CONSUL_HTTP_ADDR: url })).toBe("attached");
});

it.each([
  ["CONSUL_HTTP_ADDR", 200],
  ["NOMAD_ADDR", 403],
])("gives Nomad its own token at another path of the gateway in %s", async (variable, status) => {
  const { answer, tokens } = agentWith(NOMADS, status);
  const gateway = await serveApi(answer);

  await attach(`${gateway}/nomad`, { [variable]: `${gateway}/other` });
  expect([...tokens]).toEqual(["for-nomad"]);
});

it("stops sending Consul's token once its address has proved to be Nomad's", async () => {
  const { answer, routes } = agentWith(NOMADS);
  expect(await attach(true, { CONSUL_HTTP_ADDR: await serveApi(answer) })).toBe("attached");
  expect(routes.sort()).toEqual(["/v1/agent/members", "/v1/status/leader?stale"]);
});
