/** Which pools get the environment's token. Nothing is contacted. */
import { expect, it } from "vitest";
import { parseVia } from "../../../engine/index.ts";
import { declaredPools } from "../../../extension/pools/declaredPools.ts";
import { environmentAccess, environmentApis } from "../../../extension/pools/environment.ts";
import { createAttachRequest, type KnownPool } from "../../../extension/pools/pool.ts";

const NAMED = "https://consul.example:8501";
const CONSUL = { CONSUL_HTTP_ADDR: NAMED, CONSUL_HTTP_TOKEN: "of-consul" };
const bytes = (text: string) => new TextEncoder().encode(text);

function poolAt(apiAddress: string, kind = "consul"): KnownPool {
  const [pool] = declaredPools([{ name: "pool", kind, apiAddress }]).pools;
  if (pool === undefined) throw new Error(`${apiAddress} is no address`);
  return pool;
}

async function accessOf(pool: KnownPool, variables: NodeJS.ProcessEnv, token?: Uint8Array) {
  const secrets = { keys: [], tls: {}, token, inherited: await environmentAccess(pool, variables) };
  return createAttachRequest(pool, secrets, { intervalMs: 1_000 }).api;
}

it("gives each product's address its own secret", async () => {
  const both = { ...CONSUL, NOMAD_ADDR: "http://nomad.example:4646", NOMAD_TOKEN: "of-nomad" };
  expect(await accessOf(poolAt(NAMED), both)).toMatchObject({ token: bytes("of-consul") });
  expect(await accessOf(poolAt(both.NOMAD_ADDR), both)).toMatchObject({ token: bytes("of-nomad") });

  const serf = { SERF_RPC_ADDR: "serf.example", SERF_RPC_AUTH: "of-serf" };
  expect(await accessOf(poolAt("serf.example", "serf"), serf)).toMatchObject({ authKey: bytes("of-serf") });
});

it.each([
  "https://other.example:8501",
  "https://consul.example:8502",
  "http://consul.example:8501",
  `${NAMED}/other`,
])("gives %s nothing", async (url) => {
  expect(await environmentAccess(poolAt(url), CONSUL)).toBeUndefined();
});

it("gives nothing to the same address behind a bastion, or to a local agent that no variable names", async () => {
  const via = parseVia("ssh://bastion");
  expect(via.ok && (await environmentAccess({ ...poolAt(NAMED), via: via.value }, CONSUL))).toBeUndefined();
  expect(
    await environmentAccess(poolAt("127.0.0.1:8500"), { CONSUL_HTTP_TOKEN: "of-consul" }),
  ).toBeUndefined();
});

it("prefers a token that the user typed, and keeps the proxy's login", async () => {
  const access = await accessOf(poolAt(NAMED), { ...CONSUL, CONSUL_HTTP_AUTH: "me:pw" }, bytes("typed"));
  expect(access).toMatchObject({ token: bytes("typed"), basicAuth: bytes("me:pw") });
});

it("offers an address without its password, and says which file is missing", async () => {
  const variables = { CONSUL_HTTP_ADDR: "https://me:pw@consul.example:8501", CONSUL_CACERT: "missing.pem" };
  expect(await environmentApis(variables)).toMatchObject([
    { address: NAMED, request: { error: expect.stringContaining("missing.pem") } },
  ]);
});
