/** Nothing is sent in these tests. */
import { assert, expect, it } from "vitest";
import {
  parseClusterAccess,
  requestsOf,
  type PoolAccess,
} from "../../../../../engine/io/network/access/clusterAccess.ts";

const [GOSSIP, URL] = ["10.1.0.1:8301", "https://10.1.0.1:8501"];
const VARIABLES = { CONSUL_HTTP_ADDR: URL, CONSUL_HTTP_TOKEN: "secret" };

async function accessOf(places: string[], options: Partial<PoolAccess> = {}) {
  const access = await parseClusterAccess(
    places,
    { plane: "lan", cidr: [], askServers: true, ...options },
    VARIABLES,
  );
  assert(access.ok);
  return access.value;
}

it("gives the token only to the URL, and makes no plain call to servers that have TLS", async () => {
  const [gossip, api] = requestsOf(await accessOf([GOSSIP, URL]));
  expect([gossip?.api, gossip?.asksServers]).toEqual([undefined, false]);
  expect(api).toMatchObject({ asksServers: true, api: { url: URL, product: "consul" } });
});

it("keeps the variable's API in reserve for a gossip address", async () => {
  expect((await accessOf([GOSSIP])).raftApis).toMatchObject([{ product: "consul" }]);
});

it.each<[string, Partial<PoolAccess>]>([
  ["behind a tunnel", { via: "ssh://bastion" }],
  ["if the servers aren't to be asked", { askServers: false }],
  ["for an assistant, which may ask only what was named", { mcpPools: [] }],
  ["beside a URL", { http: URL }],
])("doesn't use the variable's API %s", async (_, options) => {
  expect((await accessOf([GOSSIP], options)).raftApis).toEqual([]);
});
