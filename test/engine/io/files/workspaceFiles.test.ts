import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { discover } from "../../../../engine/io/files/workspaceFiles.ts";

it("names a file with a join that a zero byte makes unreadable, and no other binary file", () => {
  const folder = mkdtempSync(path.join(tmpdir(), "lanekeeper-discover-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(path.join(folder, "a.service"), "[Service]\0\nExecStart=consul agent -join=10.7.0.2\n");
  writeFileSync(path.join(folder, "b.json"), "data\0");
  expect(discover([folder], () => false)).toMatchObject({
    skipped: ["a.service: not a text file"],
    lacksAgents: true,
  });
});
