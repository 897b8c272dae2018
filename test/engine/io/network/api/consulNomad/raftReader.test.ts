/** Rounds of requests to mock servers, at times that the test sets. */
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type IncomingHttpHeaders } from "node:http";
import { createServer as createTlsServer } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { textOf } from "../../../../../../engine/base/message.ts";
import { Secret } from "../../../../../../engine/base/secret.ts";
import { ConsulAgent } from "../../../../../../engine/io/network/api/consulNomad/consulAgent.ts";
import {
  ConsulHttp,
  type MoreAccess,
} from "../../../../../../engine/io/network/api/consulNomad/consulHttp.ts";
import { OtherServers } from "../../../../../../engine/io/network/api/consulNomad/otherServers.ts";
import { ServerPermit } from "../../../../../../engine/io/network/api/consulNomad/serverPermit.ts";
import { makeCertificates } from "../../../../../support/agents/certificates.ts";
import { LOOPBACK } from "../../../../../support/agents/loopback.ts";

const [NAMED, SECOND, THIRD] = [1, 2, 3].map((at) => `${LOOPBACK}.1.${at}`) as [string, string, string];
const PEERS = [NAMED, SECOND, THIRD].map((ip) => `${ip}:8300`);
const [LEADER, MEMBERS] = ["/v1/status/leader?stale", "/v1/agent/members"];

const NOT_FOUND = "ACL not found";

function membersOf(build: string): object[] {
  const Tags = { role: "consul", dc: "dc1", port: "8300", build };
  return [NAMED, SECOND, THIRD].map((Addr, at) => ({ Name: `srv-${at}`, Addr, Port: 8301, Status: 1, Tags }));
}

/** A body of JSON by route, or an HTTP status. Other routes are refused. */
async function serve(ip: string, port = 0) {
  const routes: Record<string, unknown> = {
    [LEADER]: PEERS[0],
    "/v1/status/peers?stale": PEERS,
    [MEMBERS]: membersOf("1.21.4"),
  };
  const headers: Record<string, string> = { "x-consul-default-acl-policy": "deny" };
  const requests: { url: string; headers: IncomingHttpHeaders }[] = [];
  const server = createServer(({ url = "", headers: sent }, response) => {
    requests.push({ url, headers: sent });
    const answer = routes[url] ?? 403;
    if (answer === NOT_FOUND) response.writeHead(403).end(answer);
    else if (typeof answer === "number") response.writeHead(answer).end(`own reason ${answer}`);
    else response.writeHead(200, headers).end(JSON.stringify(answer));
  });
  await once(server.listen(port, ip), "listening");

  const stop = (): void => server.close().closeAllConnections();
  onTestFinished(stop);
  const count = (route: string): number => requests.filter(({ url }) => url === route).length;
  return { routes, headers, requests, count, stop, port: (server.address() as AddressInfo).port };
}

function watchOf(port: number, more: MoreAccess = {}, confirmedCidrs: string[] = [], token = "first") {
  const secret = token === "" ? undefined : new Secret(Buffer.from(token));
  const http = new ConsulHttp(new URL(`http://${NAMED}:${port}`), secret, {}, more);
  // As behind a proxy, the named address is unknown, so only the confirmed ranges are asked.
  const permit = new ServerPermit({ seed: { host: NAMED, port }, confirmedCidrs }, { ips: [], ownIps: [] });
  const agent = new ConsulAgent(http, "lan", new OtherServers(http, permit));
  onTestFinished(() => agent.end());
  return async (seconds: number) => {
    const reading = await agent.read(seconds * 1_000);
    if (!reading.ok) throw new Error(textOf(reading.error.message));
    return reading.value;
  };
}

function newFolder(): string {
  const folder = mkdtempSync(path.join(tmpdir(), "lk-secrets-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

it.each([
  [403, "votersRefused", "may read operator"],
  [429, "partial", "ask another agent"],
])("loses only the votes to a %i for Raft's configuration", async (status, kind, advice) => {
  const server = await serve(NAMED);
  server.routes["/v1/operator/raft/configuration?stale"] = status;

  const reading = await watchOf(server.port)(0);
  expect(reading).toMatchObject({ partial: undefined, status: { leader: PEERS[0] }, problems: [{ kind }] });
  expect(textOf(reading.problems[0]?.advice ?? "")).toContain(advice);
});

it("waits in its first round for a server that doesn't know the token yet, and then asks for the followers", async () => {
  const server = await serve(NAMED);
  const route = "/v1/operator/raft/configuration?stale";
  const Servers = PEERS.map((Address, at) => ({
    ID: `${at}`,
    Node: `srv-${at}`,
    Address,
    Leader: at === 0,
    Voter: true,
  }));
  Object.defineProperty(server.routes, route, {
    get: () => (server.count(route) === 2 ? { Servers } : NOT_FOUND),
  });

  const readAt = watchOf(server.port);
  expect((await readAt(0)).raft).toHaveLength(3);
  expect(server.count("/v1/operator/autopilot/health")).toBe(1);
  expect([(await readAt(5)).raft, server.count(route)]).toEqual([undefined, 3]);
});

it.each([
  ["no token was sent", "1.21.4", "", true],
  ["the agents are too old to send it", "1.10.12", "first", true],
  ["a proxy drops Consul's headers", "1.21.4", "first", false],
])("doesn't trust a missing filter header if %s", async (_, build, token, hasHeaders) => {
  const server = await serve(NAMED);
  server.routes[MEMBERS] = membersOf(build);
  if (!hasHeaders) delete server.headers["x-consul-default-acl-policy"];

  expect((await watchOf(server.port, {}, [], token)(0)).partial?.kind).toBe("partial");
});

it("repeats a refused request once a minute, and at once when a leader returns", async () => {
  const server = await serve(NAMED);
  Object.assign(server.routes, { [MEMBERS]: 403, [LEADER]: "" });
  const readAt = watchOf(server.port);
  for (const seconds of [0, 5, 55, 60, 65]) expect((await readAt(seconds)).status?.leader).toBe("");
  expect(server.count(MEMBERS)).toBe(2);

  Object.assign(server.routes, { [MEMBERS]: membersOf("1.21.4"), [LEADER]: PEERS[1] });
  expect((await readAt(70)).members).toHaveLength(3);
});

it("gives the reason of a client that reaches no server, and doesn't blame the token", async () => {
  const server = await serve(NAMED);
  Object.assign(server.routes, { [MEMBERS]: 403, [LEADER]: 500 });
  await expect(watchOf(server.port)(0)).rejects.toThrow("own reason 500");
});

it("reads the token's file again after a refusal", async () => {
  const tokenFile = path.join(newFolder(), "token");
  const server = await serve(NAMED);
  server.routes[MEMBERS] = 403;
  const readAt = watchOf(server.port, { tokenFile });
  await readAt(0);

  writeFileSync(tokenFile, "second\n");
  await readAt(5);
  const lists = server.requests.filter(({ url }) => url === MEMBERS);
  expect(lists.map(({ headers }) => headers["x-consul-token"])).toEqual(["first", "second"]);
});

it("reads the CA's file again after a refusal, and verifies the name of another server", async () => {
  const [old, renewed] = [newFolder(), newFolder()];
  for (const folder of [old, renewed]) makeCertificates(folder, false, ["DNS:server.dc1.consul"]);
  const pem = (name: string, folder = renewed): string => readFileSync(path.join(folder, name), "utf8");
  const server = createTlsServer({ cert: pem("server.pem"), key: pem("server.key") }, (_, response) =>
    response.end("[]"),
  );
  await once(server.listen(0, NAMED), "listening");
  onTestFinished(() => server.close().closeAllConnections());

  const address = `${NAMED}:${(server.address() as AddressInfo).port}`;
  const tlsFiles = { ca: path.join(renewed, "ca.pem"), clientCertificate: undefined, clientKey: undefined };
  const tls = { ca: pem("ca.pem", old), serverName: "server.dc1.consul" };
  const http = new ConsulHttp(new URL(`https://${address}`), undefined, tls, { tlsFiles });
  expect(await http.datacenters()).toMatchObject({ error: { kind: "tls" } });
  expect(await http.renewSecrets()).toBe(true);
  expect((await http.datacenters()).ok).toBe(true);

  expect(await http.withoutLoginAt(address, "server.dc2.consul").status()).toMatchObject({
    error: { kind: "tls" },
  });
});

it("asks other servers only when its own fails, only in the ranges, and without a secret", async () => {
  const named = await serve(NAMED);
  const [second, third] = [await serve(SECOND, named.port), await serve(THIRD, named.port)];
  const readAt = watchOf(named.port, { basicAuth: new Secret(Buffer.from("me:secret")) }, [`${SECOND}/32`]);
  await readAt(0);
  expect(second.requests).toEqual([]);

  named.stop();
  second.routes[LEADER] = "";
  expect(await readAt(5)).toMatchObject({ otherReports: [{ apiHost: SECOND, status: { leader: "" } }] });
  expect(second.requests.map(({ url }) => url)).toEqual([LEADER, "/v1/status/peers?stale"]);
  expect(JSON.stringify(second.requests)).not.toMatch(/token|authorization/);
  expect(third.requests).toEqual([]);

  Object.assign(second.routes, { [LEADER]: PEERS[1], "/v1/status/peers?stale": [PEERS[1]] });
  await expect(readAt(10), "a server of another cluster has taken the address").rejects.toThrow(
    "Nothing listens",
  );
});

it("takes no answer from an agent that has another node ID than the server listed at its address", async () => {
  const named = await serve(NAMED);
  const [second, third] = [await serve(SECOND, named.port), await serve(THIRD, named.port)];
  named.routes[MEMBERS] = (membersOf("1.21.4") as { Tags: object }[]).map((member, at) => ({
    ...member,
    Tags: { ...member.Tags, vsn: "2", acls: "0", id: `id-${at}` },
  }));
  second.routes["/v1/agent/self"] = { Member: { Tags: { id: "of-staging" } } };
  third.routes["/v1/agent/self"] = { Member: { Tags: { id: "id-2" } } };
  named.routes[LEADER] = "";

  const { otherReports = [] } = await watchOf(named.port, {}, [`${LOOPBACK}.1.0/24`])(0);
  expect(otherReports.map(({ apiHost }) => apiHost)).toEqual([THIRD]);
});

it("has another server send the read to a leader that is asked itself, and else says that it is its own", async () => {
  const READ = "/v1/catalog/node/none?consistent";
  const named = await serve(NAMED);
  const others = [await serve(SECOND, named.port), await serve(THIRD, named.port)];
  for (const server of [named, ...others]) server.routes[READ] = [];
  expect((await watchOf(named.port)(0)).proof).toEqual({ outcome: "reached", isOwn: true });

  const read = watchOf(named.port, {}, [`${LOOPBACK}.1.0/24`]);
  expect((await read(0)).proof).toEqual({ outcome: "reached", through: SECOND });
  for (const server of others) server.routes[READ] = 500;
  expect((await read(5)).proof).toMatchObject({ outcome: "failed", through: SECOND });
  expect(others.flatMap(({ requests }) => requests).some(({ headers }) => "x-consul-token" in headers)).toBe(
    false,
  );
});

it("reports no Raft for a WAN pool that is read beside its LAN pool", async () => {
  const server = await serve(NAMED);
  server.routes[`${MEMBERS}?wan=1`] = server.routes[MEMBERS];

  const http = new ConsulHttp(new URL(`http://${NAMED}:${server.port}`), undefined, {});
  const reading = await new ConsulAgent(http, "wan", "listOnly").read(0);
  expect(reading.ok && [reading.value.members?.length, reading.value.status]).toEqual([3, undefined]);
  expect(server.requests.filter(({ url }) => url.includes("operator"))).toEqual([]);
});

it("finds a new server empty, also if it describes itself twice in the same bytes", async () => {
  const server = await serve(NAMED);
  const raft = { last_log_index: "0", last_snapshot_index: "0" };
  server.routes["/v1/agent/self"] = { Config: { NodeName: "new" }, Stats: { raft } };

  const http = new ConsulHttp(new URL(`http://${NAMED}:${server.port}`), undefined, {});
  await http.self();
  expect(await http.hasRaftData()).toEqual({ ok: true, value: false });
});
