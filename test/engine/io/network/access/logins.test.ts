/** Which address a variable's token belongs to, with and without an agent on this machine. */
import { expect, it } from "vitest";
import { assignLogins } from "../../../../../engine/io/network/access/logins.ts";
import { freePort } from "../../../../../engine/io/network/transport/addresses.ts";
import type { HomeApi } from "../../../../../engine/view/requests/poolProtocol.ts";
import { serveApi } from "../../../../support/standInApi.ts";

const login = { token: new TextEncoder().encode("secret") };

function apiAt(url: string): HomeApi {
  const { hostname, port } = new URL(url);
  return { url, seed: { host: hostname, port: Number(port) }, tls: {} };
}

const running = async () => apiAt(await serveApi((_, response) => response.end()));
const stopped = async () => apiAt(`http://127.0.0.1:${await freePort("127.0.0.1")}`);

/** The first address that the token may belong to, or "own" if the asked API gets it at once. */
async function homeOf(api: HomeApi, usual: HomeApi, isTunnelled = false) {
  const asked = { api, commandApis: undefined, isTunnelled };
  const { own, others } = await assignLogins(
    asked,
    undefined,
    [{ product: "consul", login, usual, isAsked: api === usual }],
    {},
  );
  return own.token === undefined ? others[0]?.homes[0] : "own";
}

it("without an address in the variables, it is the local agent's, or else the first URL's", async () => {
  const [typed, local] = [apiAt("http://consul.example:8500"), await running()];
  expect(await homeOf(typed, local)).toMatchObject(local);
  expect(await homeOf(typed, await stopped())).toEqual(typed);
});

it("the local agent's token doesn't go to the same address behind a tunnel", async () => {
  const local = { ...(await running()), isNamed: true };
  expect(await homeOf(local, local)).toBe("own");
  expect(await homeOf(local, local, true)).toEqual({ ...local, isOutsideTunnel: true });
});

it("a loopback address at which nothing runs here is meant for the tunnel's far end", async () => {
  const far = { ...(await stopped()), isNamed: true };
  expect(await homeOf(far, far, true)).toBe("own");
});
