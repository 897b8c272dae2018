/** A second process controls a running cluster over its socket, as the command line does. */
import { readFileSync, statSync } from "node:fs";
import { createServer } from "node:net";
import { afterAll, beforeAll, expect, it } from "vitest";
import { listen } from "../../../../../engine/io/network/transport/listen.ts";
import { ClusterRun } from "../../../../../engine/simulate/testCluster/clusterRun.ts";
import {
  controlSocketPath,
  listenForControl,
  sendToCluster,
} from "../../../../../engine/io/clusterControl.ts";
import { parseFault } from "../../../../../engine/cli/commands/cluster/faultFlags.ts";
import type { ClusterCommand } from "../../../../../engine/view/testCluster/testCluster.ts";
import { specOf } from "../../../simulate/testCluster/clusters.ts";
import { LOOPBACK } from "../../../../support/agents/loopback.ts";
import { PRIVATE_MODE } from "../../../../support/system.ts";
import { wordsOf } from "../../../../cases/case.ts";

const NAME = `test-${process.pid}`;
let run: ClusterRun;
let close: () => void = () => undefined;

beforeAll(async () => {
  const started = await ClusterRun.start(
    specOf({ runs: "sockets", addressRange: `${LOOPBACK}.128.0/17`, isEncrypted: true }),
  );
  if (!started.ok) throw new Error(started.error);
  run = started.value;
  const control = await listenForControl(NAME, (command) => run.execute(command));
  if (control.ok) close = () => control.value.close();
});
afterAll(() => {
  close();
  run.stop();
});

async function told(command: ClusterCommand): Promise<string> {
  const answer = await sendToCluster(NAME, command);
  return answer.ok ? answer.value.text : answer.error;
}

it("injects, lists and undoes faults", async () => {
  const request = parseFault("loss", ["dc1"], { to: ["dc2"], percent: "30", for: "1m", oneWay: true });
  expect(request.ok && (await told({ kind: "fault", request: request.value }))).toBe(
    "1: 30 % of the packets from dc1 to dc2 are lost",
  );
  expect(run.status.faults.map(({ text }) => text)).toEqual(["30 % of the packets from dc1 to dc2 are lost"]);
  expect(await told({ kind: "undo", id: 1 })).toBe("undone");
  expect(await told({ kind: "undo", id: 1 })).toBe("fault 1 doesn't exist");
  expect(await told({ kind: "clearFaults" })).toBe("faults ended: 0");
});

it("reports an answer that breaks off", async () => {
  const server = createServer((socket) => socket.once("data", () => socket.end('{"version":1,"isDo')));
  await listen(server, { path: controlSocketPath(`${NAME}-cut`) });
  const answer = await sendToCluster(`${NAME}-cut`, { kind: "status" });
  server.close();
  expect(answer).toMatchObject({ ok: false, error: expect.stringContaining("is incomplete") });
});

it("shows what one member believes", async () => {
  const table = await told({ kind: "table", agent: "dc2-client-1" });
  expect(table.split("\n")).toEqual(["dc2-client-1  alive", "dc2-server-1  alive", "dc2-server-2  alive"]);
  expect(await told({ kind: "table", agent: "x" })).toBe("no running member is named x");
});

it("says what came of a join", async () => {
  const join = (agent: string, through: string): Promise<string> => told({ kind: "join", agent, through });
  expect(await join("dc1-client-1", "dc1-server-1")).toBe("dc1-client-1 joined through dc1-server-1");
  expect(await join("dc1-client-1", "dc2-client-1")).toMatch(
    /^dc1-client-1 could not join through dc2-client-1: .*wrong datacenter/,
  );
});

it("gives a guest the key in a file of this user only", () => {
  const [flag, file = ""] = wordsOf(run.guestOptions());
  expect(flag).toBe("--key-file");
  expect(statSync(file).mode & 0o777).toBe(PRIVATE_MODE);
});

it("names a real agent's command without the key, which stands in a file of this user only", async () => {
  const [consul = "", serf = ""] = (await told({ kind: "attachAgent", datacenter: "dc1" })).split("\n");
  expect(consul).toMatch(
    /^consul agent .*-datacenter=dc1 -bind=127\.\d+\.129\.250 .*-retry-join=127\.\d+\.129\.1:8301/,
  );
  expect(serf).toMatch(/^serf agent .*-retry-join=127\.\d+\.129\.1:8301/);
  for (const command of [consul, serf]) {
    const [file = ""] = wordsOf(command.split("-config-file=")[1] ?? "");
    expect(statSync(file).mode & 0o777).toBe(PRIVATE_MODE);
    const [key = ""] = Object.values(JSON.parse(readFileSync(file, "utf8")) as Record<string, string>);
    expect(key).toHaveLength(44);
    expect(command).not.toContain(key);
  }
});

it("says that virtual time is not for sockets, and that only one cluster has a name", async () => {
  expect(await told({ kind: "step" })).toContain("simulated time");
  const second = await listenForControl(NAME, (command) => run.execute(command));
  expect(second.ok ? "" : second.error).toContain("is already running");
  const other = await sendToCluster("nobody-has-this-name", { kind: "status" });
  expect(other.ok ? "" : other.error).toContain("no cluster named");
});

it.each([
  [{ percent: "130" }, "between 0 and 100"],
  [{ for: "soon" }, "isn't a time"],
])("refuses %j", (flags, reason) => {
  const request = parseFault("loss", ["dc1"], flags);
  expect(request.ok ? "" : request.error).toContain(reason);
});
