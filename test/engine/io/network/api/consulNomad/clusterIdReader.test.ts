/** Stand-ins for the APIs of three Consul servers, each with an ID of its own choice. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, it, onTestFinished } from "vitest";
import { textOf } from "../../../../../../engine/base/message.ts";
import { Secret } from "../../../../../../engine/base/secret.ts";
import { ConsulAgent } from "../../../../../../engine/io/network/api/consulNomad/consulAgent.ts";
import { ConsulHttp } from "../../../../../../engine/io/network/api/consulNomad/consulHttp.ts";
import { OtherServers } from "../../../../../../engine/io/network/api/consulNomad/otherServers.ts";
import { ServerPermit } from "../../../../../../engine/io/network/api/consulNomad/serverPermit.ts";
import { Observer } from "../../../../../../engine/observe/client/observer.ts";
import type { AttachRequest } from "../../../../../../engine/view/requests/poolProtocol.ts";
import { LOOPBACK } from "../../../../../support/agents/loopback.ts";

const IPS = [1, 2, 3].map((host) => `${LOOPBACK}.71.${host}`);
const [A, B] = ["a", "b"].map((digit) => `${digit.repeat(8)}-0000-0000-0000-000000000000`) as [
  string,
  string,
];
const INFO = {
  id: "p",
  name: "p",
  kind: "consul",
  plane: "lan",
  attach: "api",
  environment: "unknown",
  encrypted: undefined,
} as const;

/** `ids` has the ID of each server; the API of one without an ID is closed. */
async function watch(ids: (string | undefined)[], access: Partial<AttachRequest> = {}) {
  const requests: { at: number; url: string; hasToken: boolean }[] = [];
  const peers = IPS.map(() => IPS.map((ip) => `${ip}:8300`));
  const members = IPS.map((Addr, at) => ({
    Name: `srv-${at + 1}`,
    Addr,
    Port: 8301,
    Status: 1,
    Tags: {
      role: "consul",
      dc: "dc1",
      id: `id-${at}`,
      port: "8300",
      vsn: "2",
      expect: "3",
      wan_join_port: "8302",
      build: "1.21.4:",
    },
  }));

  const datacenters = IPS.map(() => ["dc1"]);

  const acls = { refusesToken: false };

  let port = 0;
  for (const [at, ip] of IPS.entries()) {
    if (ids[at] === undefined) continue;
    const server = createServer(({ url = "", headers }, response) => {
      requests.push({ at, url, hasToken: "x-consul-token" in headers });
      if (acls.refusesToken && url.startsWith("/v1/agent/"))
        return void response.writeHead(403).end("ACL not found");
      const pages: Record<string, unknown> = {
        "/v1/agent/members": members,
        "/v1/agent/self": { Config: { NodeName: `srv-${at + 1}`, Datacenter: "dc1", Server: true } },
        "/v1/status/leader": peers[at]?.[1],
        "/v1/status/peers": peers[at],
        "/v1/catalog/datacenters": datacenters[at],
        "/v1/connect/ca/roots": { TrustDomain: `${ids[at]}.consul` },
      };
      response.end(JSON.stringify(pages[url.split("?")[0] ?? ""] ?? []));
    });
    onTestFinished(() => void server.close());
    await once(server.listen(port, ip), "listening");
    ({ port } = server.address() as AddressInfo);
  }

  const http = new ConsulHttp(new URL(`http://${IPS[0]}:${port}`), new Secret(Buffer.from("token")), {});
  const request = { seed: { host: http.host, port }, confirmedCidrs: [`${LOOPBACK}.71.0/24`], ...access };
  const agent = new ConsulAgent(http, "lan", new OtherServers(http, new ServerPermit(request)));
  onTestFinished(() => agent.end());

  const observer = new Observer(INFO);
  let nowMs = 0;
  const read = async () => {
    const reading = await agent.read((nowMs += 20_000));
    if (!reading.ok) throw new Error(textOf(reading.error.message));
    observer.handleReading(nowMs, reading.value);
    const merges = observer.viewBuilder.get("findings").filter(({ kind }) => kind === "raft");
    return { ...reading.value, merges: merges.map(({ sentence }) => textOf(sentence)) };
  };
  return { read, requests, peers, datacenters, acls };
}

it("calls two IDs among the servers a merge at the second reading, and sends no token for them", async () => {
  const { read, requests } = await watch([A, A, B]);
  expect(await read()).toMatchObject({ isUndecided: true, merges: [] });
  expect((await read()).merges).toEqual([
    "The servers of dc1 hold the data of 2 clusters: srv-3 has another cluster ID.",
  ]);
  expect(requests.filter(({ at, url, hasToken }) => hasToken && (at > 0 || url.includes("roots")))).toEqual(
    [],
  );
});

it("takes a restore that reaches one server late for no merge, and passes its ID on once it is steady", async () => {
  const ids = [A, A, A];
  const { read } = await watch(ids);
  await read();

  ids.splice(0, 2, B, B);
  expect(await read()).toMatchObject({ ids: { own: [A] }, merges: [] });
  ids[2] = B;
  expect(await read()).toMatchObject({ ids: { own: [B] }, merges: [] });
});

it("still reads the agent's ID once its list is refused, as after another cluster has overwritten the tokens", async () => {
  const ids = [A, A, A];
  const { read, acls } = await watch(ids);
  await read();

  ids.fill(B);
  acls.refusesToken = true;
  await read();
  expect(await read()).toMatchObject({ members: undefined, ids: { cluster: "dc1", own: [B], servers: [] } });
});

it("leaves a server untested if its API is closed, or if an unrelated agent answers there", async () => {
  const { read, peers } = await watch([A, undefined, B]);
  peers[2] = [`${IPS[2]}:9300`];
  await read();
  const { ids, merges } = await read();
  expect([ids?.servers.map(({ id }) => id), merges]).toEqual([[[A], undefined, undefined], []]);
});

it("asks the other servers without any confirmed range", async () => {
  const { read } = await watch([A, A, A], { confirmedCidrs: [] });
  expect((await read()).ids?.servers.map(({ id }) => id)).toEqual([[A], [A], [A]]);
});

it.each([
  { as: "it is forbidden", asksServers: false },
  {
    as: "the named address is a balancer's",
    seed: { host: `${LOOPBACK}.71.99`, port: 8500 },
    confirmedCidrs: [],
  },
])("asks no other server if $as", async ({ as: _as, ...access }) => {
  const { read, requests } = await watch([A, B, B], access);
  expect((await read()).ids?.own).toEqual([A]);
  expect(requests.filter(({ at }) => at > 0)).toEqual([]);
});

it("asks for a datacenter that the named server has forgotten, and another one still lists", async () => {
  const { read, datacenters } = await watch([A, A, A]);
  datacenters[2] = ["dc1", "ams"];
  expect((await read()).otherReports?.map(({ forwardedTo }) => forwardedTo)).toEqual(["ams"]);
});
