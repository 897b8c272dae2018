/** Agents may have secrets in their members' tags and in their errors: nothing that watches a pool passes them on. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { Commands } from "./commands.ts";
import { marked } from "./marked.ts";
import { itOnUnix } from "../support/system.ts";

const member = (name: string, ip: string, tags: object): object => ({
  Name: name,
  Addr: ip,
  Port: 8301,
  Status: 1,
  Tags: { role: "consul", id: "0b1f7e2a-1111-4222-8333-444455556661", build: "1.20.2:", ...tags },
});
const { text, isIn } = marked(
  JSON.stringify({
    members: [
      member("a1", "10.1.0.1", { dc: "dc1", token: "TOKEN", url: "https://ops:WORD@10.1.0.1/x" }),
      member("b1", "10.2.0.1", { dc: "dc2", acl_token: "TOKEN", gossip: "KEY", note: "password=WORD" }),
    ],
    login: "ops:WORD@",
    error: "rpc error making call: token=TOKEN at https://ops:WORD@10.1.0.9 with key KEY",
  }),
  1,
);
const { members, login, error } = JSON.parse(text) as { members: unknown; login: string; error: string };

const commands = new Commands();
const folder = mkdtempSync(path.join(tmpdir(), "lk-live-"));
const agent = createServer(({ url }, response) => {
  if (url === "/v1/agent/members") response.end(JSON.stringify(members));
  else response.writeHead(500).end(error);
});
let api = "";

beforeAll(async () => {
  agent.listen(0, `${LOOPBACK}.7.1`);
  await once(agent, "listening");
  const { address, port } = agent.address() as AddressInfo;
  api = `http://${login}${address}:${port}`;
});
afterAll(() => {
  agent.close();
  commands.end();
  rmSync(folder, { recursive: true, force: true });
});

it.each([
  "observe --once --http API",
  "observe --once --format json --http API",
  "force-leave --a dc1 --b dc2 --http API",
])("%s", async (command) => {
  const { out } = await commands.run(folder, command.replace("API", api).split(" "));
  expect(out).toContain("a1");
  expect(isIn(out), out).toBe(false);
});

itOnUnix("a recording, what is replayed of it, and metrics", async () => {
  const file = path.join(folder, "pool.lkrec");
  const meter = `${LOOPBACK}.7.1:${(agent.address() as AddressInfo).port + 1}`;
  const words = ["--http", api, "--record", file, "--no-redact", "--metrics", meter, "--metrics-members"];
  const observer = spawn(process.execPath, ["dist/lanekeeper.cjs", "observe", ...words]);
  const metrics = await vi.waitUntil(
    async () => {
      const answer = await fetch(`http://${meter}/metrics`).then(
        (found) => found.text(),
        () => "",
      );
      return answer.includes("a1") ? answer : undefined;
    },
    { timeout: 20_000, interval: 200 },
  );
  observer.kill("SIGINT");
  await once(observer, "exit");
  const recording = readFileSync(file, "utf8");
  expect(recording).toContain("a1");
  const { out } = await commands.run(folder, ["replay", file, "--speed", "max", "--format", "json"]);
  expect([metrics, recording, out].filter(isIn)).toEqual([]);
});
