/** `lanekeeper force-leave` after a cut, when gossip knows only the names of the dead. */
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { forceLeave } from "../../../../engine/cli/commands/forceLeave.ts";
import { LOOPBACK } from "../../../support/agents/loopback.ts";

const SIDES = { a: "10.1.0.0/16", b: "10.2.0.0/16", assign: [], batchSize: "5", pause: "10" };
const MEMBERS = [
  { Name: "a1", Addr: "10.1.0.1", Port: 8301, Status: 1, Tags: { role: "node", dc: "dc1" } },
  { Name: "b1", Addr: "10.2.0.1", Port: 8301, Status: 4, Tags: { role: "node", dc: "dc1" } },
];
let stderr = "";

beforeEach(() => {
  stderr = "";
  vi.spyOn(process.stderr, "write").mockImplementation((text) => {
    stderr += String(text);
    return true;
  });
});
afterEach(() => vi.restoreAllMocks());

it.each([
  ["whole", false],
  ["cut down by ACLs", true],
])("takes the addresses from the agent's API, whose list is %s", async (_, isFiltered) => {
  const server = createServer(({ url }, response) => {
    if (isFiltered) response.setHeader("X-Consul-Results-Filtered-By-ACLs", "true");
    if (url === "/v1/agent/self") response.end(JSON.stringify({ Config: { NodeName: "a1" } }));
    else response.writeHead(url === "/v1/agent/members" ? 200 : 403).end(JSON.stringify(MEMBERS));
  });
  server.listen(0, `${LOOPBACK}.3.1`);
  await once(server, "listening");
  const { address, port } = server.address() as AddressInfo;
  const output = mkdtempSync(path.join(tmpdir(), "lk-force-leave-"));
  const code = await forceLeave({ ...SIDES, http: `http://${address}:${port}`, output });
  const script = readFileSync(path.join(output, "force-leave-a.sh"), "utf8");
  rmSync(output, { recursive: true });
  server.close();
  expect(code, stderr).toBe(0);
  expect(script).toContain("leave 'b1'");
  expect(stderr.includes('node_prefix ""')).toBe(isFiltered);
});

it("warns in the terminal that the sides may share Raft", async () => {
  const output = mkdtempSync(path.join(tmpdir(), "lk-force-leave-"));
  const list = path.join(output, "members.json");
  const servers = MEMBERS.map((member) => ({
    ...member,
    Tags: { role: "consul", dc: "dc1", port: "8300", vsn: "2", build: "1.21.4" },
  }));
  writeFileSync(list, JSON.stringify(servers));

  const code = await forceLeave({ ...SIDES, from: [list], output });
  rmSync(output, { recursive: true });

  expect(code, stderr).toBe(0);
  expect(stderr).toContain("The two sides may share Raft.");
});

it("wants one source", async () => {
  expect(await forceLeave(SIDES)).toBe(2);
  expect(await forceLeave({ ...SIDES, from: ["10.1.0.1:8301"], rpc: "10.1.0.1:7373" })).toBe(2);
  expect(stderr).toContain("name one source");
});
