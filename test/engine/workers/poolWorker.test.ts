/** The thread that watches a pool ends after its last command, even if the one before takes long. */
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { Worker } from "node:worker_threads";
import { buildSync } from "esbuild";
import { afterAll, expect, it } from "vitest";
import type {
  AttachRequest,
  WorkerCommand,
  WorkerReply,
} from "../../../engine/view/requests/poolProtocol.ts";
import { LOOPBACK } from "../../support/agents/loopback.ts";

const ip = `${LOOPBACK}.91.1`;
const folder = mkdtempSync(path.join(tmpdir(), "lk-worker-"));
afterAll(() => rmSync(folder, { recursive: true }));

it("detaches a pool that is still being attached, once it is", async () => {
  const answer = (response: ServerResponse): unknown =>
    response.end('[{"Name":"a","Addr":"10.0.0.1","Port":8301,"Status":1}]');
  const held: ServerResponse[] = [];
  const server = createServer(({ url }, response) => {
    if (url === "/v1/agent/members" && held.length === 0) held.push(response);
    else answer(response);
  });
  server.listen(0, ip);
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;

  const outfile = path.join(folder, "worker.mjs");
  buildSync({
    entryPoints: ["engine/workers/poolWorker.ts"],
    outfile,
    logLevel: "error",
    bundle: true,
    platform: "node",
    format: "esm",
    // As in the real build: CommonJS packages call `require` for Node's own modules.
    banner: {
      js: 'import { createRequire } from "node:module"; const require = createRequire(import.meta.url);',
    },
  });
  const worker = new Worker(outfile);
  const replies: WorkerReply["kind"][] = [];
  worker.on("message", ({ kind }: WorkerReply) => replies.push(kind));
  const tell = (command: WorkerCommand): void => worker.postMessage(command);
  const request: AttachRequest = {
    poolId: "p",
    poolName: "p",
    kind: "consul",
    plane: "lan",
    environment: "unknown",
    seed: { host: ip, port },
    api: { kind: "consulHttp", url: `http://${ip}:${port}`, tls: {} },
    label: "",
    keys: [],
    confirmedCidrs: [],
    intervalMs: 5_000,
  };
  tell({ kind: "attach", request });
  while (held.length === 0) await once(server, "request");
  tell({ kind: "detach" });
  tell({ kind: "snapshot" });
  held.forEach(answer);
  await once(worker, "exit");
  expect(replies.at(-1)).toBe("detached");
  expect(replies).toContain("snapshot");
  server.close();
});
