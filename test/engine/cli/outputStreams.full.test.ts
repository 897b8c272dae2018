import { spawn } from "node:child_process";
import { expect, onTestFinished, vi } from "vitest";
import { serveApi } from "../../support/standInApi.ts";
import { itOnUnix } from "../../support/system.ts";

itOnUnix("a pager outlasts a reader that has stalled, and says so once", async () => {
  const membersOf = (dc: string, count: number) =>
    Array.from({ length: count }, (_, at) => ({
      Name: `${dc}-${at}`,
      Addr: `127.${dc.length}.${at >> 8}.${at & 255}`,
      Port: 1,
      Status: 1,
      Tags: { role: "node", dc, note: "a b ".repeat(1_500) },
    }));
  // Their first list alone is more than may wait for the reader.
  const members = membersOf("fra", 3_000);
  const api = await serveApi(({ url }, response) =>
    url === "/v1/agent/members" ? response.end(JSON.stringify(members)) : response.writeHead(403).end(),
  );
  let pages = 0;
  const webhook = await serveApi((_, response) => response.end(void (pages += 1)));

  const words = ["dist/lanekeeper.cjs", "observe", api, "--format", "json", "--webhook", webhook];
  const pager = spawn(process.execPath, words);
  onTestFinished(() => void pager.kill("SIGKILL"));
  let said = "";
  pager.stderr.on("data", (part) => (said += String(part)));
  await vi.waitUntil(() => pager.stdout.readableLength > 0, 60_000);

  members.push(...membersOf("oslo", 100));
  await vi.waitUntil(() => pages > 0, 180_000);
  expect(said.match(/cannot print.*/g)).toEqual([
    "cannot print: nothing reads the output. The watch goes on.",
  ]);
});
