/** Nothing is sent in these tests, and no host is looked up. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, assert, expect, it, vi } from "vitest";
import { namedClusters, oneCluster } from "../../../../engine/service/watch/namedClusters.ts";
import { parseClusterAccess, requestsOf } from "../../../../engine/io/network/access/clusterAccess.ts";

// Test files share their modules, so the mock needs fresh ones, and must leave none behind.
vi.hoisted(() => void vi.resetModules());
afterAll(() => void vi.resetModules());
vi.mock("../../../../engine/io/network/transport/addresses.ts", async (original) => ({
  ...(await original()),
  resolveHost: (host: string) => Promise.resolve({ ok: host === "localhost" || host === "prod" }),
}));

const folder = mkdtempSync(path.join(tmpdir(), "lanekeeper-names-"));
afterAll(() => rmSync(folder, { recursive: true }));

const clustersFile = path.join(folder, "clusters.yaml");
const OPTIONS = { clustersFile, plane: "lan", cidr: [], askServers: true } as const;
writeFileSync(
  clustersFile,
  `prod:
  addresses: [http://10.1.0.4:8500, 10.1.0.4:8301, http://10.1.0.5:8500, 10.1.0.5:8301]
  cidr: [10.1.0.0/16]
  ask-servers: false
broken:
  cidr: [10.2.0.0/16]
`,
);

it("takes a name for its first URL and gossip address, although a host has that name too", async () => {
  expect(await oneCluster(["prod"], OPTIONS)).toMatchObject({
    value: {
      addresses: ["http://10.1.0.4:8500", "10.1.0.4:8301"],
      options: { clusterName: "prod", cidr: ["10.1.0.0/16"], askServers: false },
    },
  });
});

it("adds typed options to an entry's, and repeats only those in printed commands", async () => {
  const given = await oneCluster(["prod"], { ...OPTIONS, cidr: ["10.2.0.0/16"], plane: "wan" });
  expect(given).toMatchObject({
    value: {
      addresses: ["http://10.1.0.4:8500"],
      options: {
        cidr: ["10.1.0.0/16", "10.2.0.0/16"],
        named: { words: `prod --clusters-file ${clustersFile} --cidr 10.2.0.0/16 --plane wan` },
      },
    },
  });
});

it("gives a named cluster no token from a variable, even at that variable's address", async () => {
  const given = await oneCluster(["prod"], OPTIONS);
  assert(given.ok);
  const variables = { CONSUL_HTTP_ADDR: "http://10.1.0.4:8500", CONSUL_HTTP_TOKEN: "secret" };
  const access = await parseClusterAccess(given.value.addresses, given.value.options, variables);
  assert(access.ok);
  expect(requestsOf(access.value)[0]?.api).toEqual({
    kind: "consulHttp",
    url: "http://10.1.0.4:8500",
    tls: {},
  });
});

it("gives every entry for --all, a bad one with its fault", async () => {
  expect(await namedClusters([], { ...OPTIONS, all: true })).toMatchObject({
    value: [
      { name: "prod", given: { ok: true } },
      { name: "broken", given: { ok: false, error: expect.stringContaining("line 5") as unknown } },
    ],
  });
});

it.each(["localhost", "10.1.0.4", "prod:8301", "./prod", "package.json"])(
  "leaves %s as it is",
  async (word) => {
    expect(await oneCluster([word], OPTIONS)).toEqual({
      ok: true,
      value: { addresses: [word], options: OPTIONS },
    });
  },
);

it("doesn't read the file for an address", async () => {
  expect(await namedClusters(["10.1.0.4:8301"], { clustersFile: folder })).toEqual({ ok: true, value: [] });
});

it.each([
  [["prdo"], {}, "clusters.yaml has prod and broken"],
  [["prod", "10.9.0.1:8301"], {}, "names or addresses, but not both"],
  [["prod"], { http: true }, "names or addresses, but not both"],
  [["prod"], { all: true }, "names or --all"],
  [["prod", "broken"], { tokenFile: "token.txt" }, "a secret's file is for one cluster"],
])("refuses %j with %j", async (words, typed, reason) => {
  expect(await namedClusters(words, { ...OPTIONS, ...typed })).toEqual({
    ok: false,
    error: expect.stringContaining(reason) as unknown,
  });
});

it("says that the file has no clusters, if a name isn't a host either", async () => {
  const empty = path.join(folder, "empty.yaml");
  writeFileSync(empty, "");
  expect(await oneCluster(["staging"], { ...OPTIONS, clustersFile: empty })).toEqual({
    ok: false,
    error: `staging isn't a named cluster or a known host. ${empty} has no clusters`,
  });
});
