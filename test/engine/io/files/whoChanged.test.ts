import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, expect, it } from "vitest";
import { whoChanged } from "../../../../engine/io/files/whoChanged.ts";
import { git } from "../../../support/lint/repository.ts";
import { commit } from "../../../support/vscode/git.ts";
import { itOnUnix } from "../../../support/system.ts";

const folder = mkdtempSync(path.join(tmpdir(), "lk-blame-"));
const file = path.join(folder, "-agent.hcl");
const FIRST = 'datacenter = "dc2"\n';
const SECOND = `${FIRST}retry_join = ["10.1.0.4"]\n`;

afterAll(() => rmSync(folder, { recursive: true }));

it("names who changed a line, and blames nobody for what Git doesn't know", async () => {
  writeFileSync(file, FIRST);
  expect(await whoChanged(file, 1, FIRST)).toContain("Git has no history of this file");
  commit(folder, "First author", "Add dc2");
  writeFileSync(file, SECOND);
  commit(folder, "Zweite Bürokraft", "Copy the join list");

  const second = /^Changed by Zweite Bürokraft on 2026-03-01 in [\da-f]{8}: Copy the join list$/;
  expect(await whoChanged(file, 2, SECOND)).toMatch(second);
  expect(await whoChanged(file, 1, SECOND)).toContain("Unchanged since the oldest commit");
  const unsaved = `# a remark\n${SECOND}`;
  expect(await whoChanged(file, 1, unsaved)).toBe("This line isn't committed yet.");
  expect(await whoChanged(file, 3, unsaved)).toMatch(second);
  expect(await whoChanged(file, 3, unsaved.replaceAll("\n", "\r\n"))).toMatch(second);
  expect(await whoChanged(file, 2, SECOND + SECOND)).toContain("a line with the same text was added");
});

itOnUnix("runs no program that the repository configures", async () => {
  const top = mkdtempSync(path.join(folder, "trapped-"));
  const [agent, program, mark] = [
    path.join(top, "agent.hcl"),
    path.join(top, "trap"),
    path.join(top, "mark"),
  ];
  writeFileSync(agent, SECOND);
  commit(top, "First author", "Add dc2");
  writeFileSync(program, `#!/bin/sh\ntouch ${mark}\nexit 1\n`, { mode: 0o755 });
  for (const key of ["core.fsmonitor", "pager.blame", "diff.a.textconv", "filter.a.clean", "filter.a.smudge"])
    git(top, "config", key, program);
  writeFileSync(path.join(top, ".gitattributes"), "* diff=a filter=a\n");

  expect(await whoChanged(agent, 3, `# a remark\n${SECOND}`)).toContain("by First author");
  expect(existsSync(mark)).toBe(false);
  git(top, "-c", "core.fsmonitor=", "blame", "--no-textconv", "agent.hcl");
  expect(existsSync(mark)).toBe(true);
});
