/** A runbook remembers its addresses, but contacts them only for the user who typed them on this machine. */
import { readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import path from "node:path";
import { afterAll, beforeAll, beforeEach, expect, it } from "vitest";
import { listening, User, type Ended } from "../../../../promises/user.ts";

const TOKEN = "5e0f0c11-2222-3333-4444-555566667777";
const member = (name: string, ip: string, dc: string): unknown => ({
  Name: name,
  Addr: ip,
  Port: 8301,
  Status: 1,
  Tags: { role: "node", dc },
});

/**
 * The API of one of two agents. Their gossip addresses are examples, so no test here gives one as an option.
 */
function agentApi(name: string, dc: string) {
  const answers: Readonly<Record<string, unknown>> = {
    "/v1/agent/members": [member("a-1", "192.0.2.1", "dc1"), member("b-1", "192.0.2.2", "dc2")],
    "/v1/agent/self": { Config: { NodeName: name, Datacenter: dc }, Stats: { serf_lan: { members: "2" } } },
    "/v1/operator/raft/configuration?stale": { Servers: [] },
  };
  const api = {
    address: "",
    isUp: true,
    /** The token of each request. */
    tokens: [] as unknown[],
    server: createServer(({ url = "", headers, socket }, response) => {
      api.tokens.push(headers["x-consul-token"]);
      if (api.isUp) response.end(JSON.stringify(answers[url] ?? []));
      else socket.destroy();
    }),
  };
  return api;
}

const [a, b] = [agentApi("a-1", "dc1"), agentApi("b-1", "dc2")];
const user = new User();
const file = (name: string): string => path.join(user.folder, name);

beforeAll(async () => {
  for (const api of [a, b]) api.address = await listening(api.server);
  writeFileSync(file("ops.token"), TOKEN);
});
beforeEach(() => {
  for (const api of [a, b]) api.isUp = true;
});
afterAll(async () => {
  for (const api of [a, b]) api.server.close();
  await user.leave();
});

async function plan(folder: string): Promise<void> {
  const options = `--a dc1 --b dc2 --http ${a.address} --token-file ops.token`;
  const planned = await user.run(`lanekeeper unmix plan ${options} -o ${folder}`);
  expect(planned.code, planned.err).toBe(0);
  for (const api of [a, b]) api.tokens = [];
}

function runAsColleague(line: string): Promise<Ended> {
  return user.run(line, { XDG_STATE_HOME: file("colleague"), CONSUL_HTTP_TOKEN: "of-the-colleague" });
}

it("reads the remembered API with the remembered token file, and never stores the token", async () => {
  await plan("own");
  const { code, out } = await user.run("cd own && lanekeeper unmix next .");
  // It is first asked without one.
  expect([code, [...new Set(a.tokens)]]).toEqual([0, [undefined, TOKEN]]);
  expect(out).toMatch(/last read +one member list, \d+ s ago/);
  expect((await user.run(`grep -rl ${TOKEN} own "$XDG_STATE_HOME/lanekeeper"`)).out).toBe("");
});

it("contacts nothing for another user, until that user has typed the address", async () => {
  await plan("cloned");
  for (const command of ["next cloned --wait", "status cloned", "next cloned --token-file ops.token"]) {
    const { out } = await runAsColleague(`lanekeeper unmix ${command}`);
    expect(out).toContain("You haven't used this runbook's addresses on this machine");
    expect(out).toContain(`--http http://${a.address} --token-file ${file("ops.token")}`);
  }
  expect(a.tokens).toEqual([]);

  // Neither the folder's address nor its token file is added to what the colleague types.
  await runAsColleague(`lanekeeper unmix next cloned --http ${b.address}`);
  expect([a.tokens, b.tokens.includes(TOKEN)]).toEqual([[], false]);
  b.tokens = [];
  await runAsColleague(`CONSUL_HTTP_ADDR=${b.address} lanekeeper unmix next cloned`);
  expect(b.tokens).toContain("of-the-colleague");

  // The plan was read from a-1, but not with this user's variables.
  await runAsColleague(`lanekeeper unmix next cloned --http ${a.address} --assign http://${a.address}=a`);
  expect(new Set(a.tokens)).toEqual(new Set([undefined]));
});

it("contacts nothing after the remembered address was changed in the folder", async () => {
  await plan("changed");
  const journal = file("changed/journal.json");
  writeFileSync(journal, readFileSync(journal, "utf8").replaceAll(a.address, b.address));
  const { out } = await user.run("lanekeeper unmix next changed");
  expect([a.tokens, b.tokens]).toEqual([[], []]);
  expect(out).toContain(`--http http://${b.address}`);
});

it("keeps the remembered address if a typed one doesn't answer", async () => {
  await plan("typo");
  b.isUp = false;
  expect((await user.run(`lanekeeper unmix next typo --http ${b.address}`)).code).toBe(2);
  await user.run("lanekeeper unmix next typo");
  expect(a.tokens).toContain(TOKEN);
});

it("doesn't let an earlier answer stand in for an agent that is silent now", async () => {
  await plan("silent");
  await user.run(`lanekeeper unmix next silent --http ${a.address} --http ${b.address}`);
  b.isUp = false;
  const { out } = await user.run("lanekeeper unmix next silent --done 1");
  expect(out).toContain("1 of 2 agents were read");
  expect(out).toContain("# on b-1\n    consul members\n");
});

it("waits until the step comes true, and no longer than it was asked to", async () => {
  await plan("waiting");
  b.isUp = false;
  const both = `--http ${a.address} --http ${b.address}`;
  const timedOut = await user.run(`lanekeeper unmix next waiting --done 1 ${both} --wait 1`);
  expect([timedOut.code, timedOut.out]).toEqual([1, expect.stringMatching(/^Step 2 of/)]);

  b.tokens = [];
  const waiting = user.run("lanekeeper unmix next waiting --wait");
  await expect.poll(() => b.tokens.length, { timeout: 60_000 }).toBeGreaterThan(0);
  b.isUp = true;
  const { code, out } = await waiting;
  expect([code, out]).toEqual([0, expect.stringMatching(/^Step 4 of \d+: Isolate[^]*sh rules.sh apply/)]);
});

it("says once that an API fails, and again on request", async () => {
  await plan("failing");
  a.isUp = false;
  const notes = async (flags = ""): Promise<string> =>
    (await user.run(`lanekeeper unmix next failing ${flags}`)).err;
  expect(await notes()).toContain("closed the connection");
  expect(await notes()).not.toContain("closed the connection");
  expect(await notes("--why")).toContain("closed the connection");
});
