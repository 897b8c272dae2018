/** Commands that take pools apart, on an API that wants a client certificate, a login and a token, as their users type them. */
import { readFileSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:https";
import path from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { makeCertificates } from "../../../support/agents/certificates.ts";
import { listening, User } from "../../../promises/user.ts";

const user = new User();
const file = (name: string): string => path.join(user.folder, name);
const [PASSWORD, TOKEN] = ["hu%sh", "5e0f0c11-2222-3333-4444-555566667777"];
const member = (name: string, ip: string, dc: string): unknown => ({
  Name: name,
  Addr: ip,
  Port: 8301,
  Status: 1,
  Tags: { role: "consul", dc, port: "8300", id: `0000-${name}` },
});
const ANSWERS: Readonly<Record<string, unknown>> = {
  "/v1/agent/members": [member("a-1", "10.1.0.1", "dc1"), member("b-1", "10.2.0.1", "dc2")],
  "/v1/agent/self": {
    Config: { NodeName: "a-1", Datacenter: "dc1" },
    Stats: { serf_lan: { members: "2" } },
  },
  "/v1/operator/raft/configuration?stale": {
    Servers: [{ ID: "0000-a-1", Node: "a-1", Address: "10.1.0.1:8300", Leader: true, Voter: true }],
  },
  "/v1/coordinate/nodes?stale": [],
};

let server: Server;
let place = "";
beforeAll(async () => {
  makeCertificates(user.folder);
  writeFileSync(file("ops.token"), `${TOKEN}\n`);
  const pem = (name: string): string => readFileSync(file(name), "utf8");
  const tls = { ca: pem("ca.pem"), cert: pem("server.pem"), key: pem("server.key"), requestCert: true };
  const login = `Basic ${Buffer.from(`ops:${PASSWORD}`).toString("base64")}`;
  server = createServer(tls, ({ url = "", headers }, response) => {
    const isKnown = headers.authorization === login;
    const answer = headers["x-consul-token"] === TOKEN ? ANSWERS[url] : undefined;
    response.writeHead(!isKnown ? 401 : answer === undefined ? 403 : 200).end(JSON.stringify(answer));
  });
  place = await listening(server);
});
afterAll(async () => {
  server.close();
  await user.leave();
});

const TLS =
  "--ca-file ca.pem --client-cert-file client.pem --client-key-file client.key --tls-server-name server.dc1.consul";
const SIDES = "--a dc1 --b dc2";
const secrets = [PASSWORD, encodeURIComponent(PASSWORD), TOKEN];

it("is where rules and a runbook come from, and what is printed names files, but no secret", async () => {
  const http = `--http https://ops:${encodeURIComponent(PASSWORD)}@${place} --token-file ops.token ${TLS}`;
  const rules = await user.run(`lanekeeper firewall ${SIDES} ${http} --raft-is-apart`);
  expect(rules.code, rules.err).toBe(0);
  expect(rules.out).toContain("10.2.0.1");
  const plan = await user.run(`lanekeeper unmix plan ${SIDES} ${http} -o apart`);
  expect(plan.code, plan.err).toBe(0);
  const next = await user.run("cd apart && lanekeeper unmix next .", { CONSUL_HTTP_AUTH: `ops:${PASSWORD}` });
  expect([next.code, next.err, next.out]).toEqual([0, "", expect.stringContaining("one member list")]);
  expect(readFileSync(file("apart/journal.json"), "utf8")).toContain(file("ops.token"));
  const written = ["runbook.md", "journal.json"].map((name) => readFileSync(file(`apart/${name}`), "utf8"));
  for (const text of [rules, plan, next].flatMap(({ out, err }) => [out, err]).concat(written))
    for (const secret of secrets) expect(text).not.toContain(secret);
});

it.each([
  ["an expired client certificate", "expired.pem", "expired.key", "Your client certificate has expired"],
  [
    "the key of another certificate",
    "client.pem",
    "server.key",
    "The client key does not belong to the client certificate.",
  ],
])("is not asked with %s, and one sentence says why", async (_, certificate, key, words) => {
  const http = `--http https://${place} --ca-file ca.pem --client-cert-file ${certificate} --client-key-file ${key}`;
  const { code, err } = await user.run(`lanekeeper observe --once ${http}`);
  expect([code, err.split("\n").length]).toEqual([1, 2]);
  expect(err).toContain(words);
});

it("says where a login belongs that is missing or can't be read, and never repeats it", async () => {
  const missing = await user.run(`lanekeeper observe --once --http https://${place} ${TLS}`);
  expect(missing).toMatchObject({ code: 1, err: expect.stringContaining("CONSUL_HTTP_AUTH") });
  const broken = await user.run(`lanekeeper observe --once --http https://ops:hu/sh@${place} ${TLS}`);
  expect(broken).toMatchObject({ code: 2, err: expect.stringContaining("%2F") });
  expect(broken.err).not.toContain("hu/sh");
});
