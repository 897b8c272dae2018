import { spawnSync } from "node:child_process";
import {
  chmodSync,
  linkSync,
  lstatSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { replaceFile } from "../../../../engine/io/files/files.ts";

let folder = "";
let file = "";
const [OLD, NEW] = [Buffer.from("old text"), Buffer.from("new")];
beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), "lk-replace-"));
  file = path.join(folder, "consul.hcl");
  writeFileSync(file, OLD, { mode: 0o640 });
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

/** An access list of Linux: owner and user 4711 read and write, the group reads, all others nothing. */
const ACCESS_LIST = `import os, struct, sys
entry = lambda tag, rights, who=0xffffffff: struct.pack("<HHI", tag, rights, who)
rows = entry(1, 6) + entry(2, 6, 4711) + entry(4, 4) + entry(16, 6) + entry(32, 0)
os.setxattr(sys.argv[1], "system.posix_acl_access", struct.pack("<I", 2) + rows)
os.setxattr(sys.argv[1], "user.origin", b"ansible")`;
const LISTED = "import os, sys; print(sorted(os.listxattr(sys.argv[1])))";
const python = (program: string): { status: number | null; stdout: string } =>
  spawnSync("python3", ["-c", program, file], { encoding: "utf8" });

it("keeps access lists and attributes", async ({ skip }) => {
  if (python(ACCESS_LIST).status !== 0) skip("no Python, or no such attributes on this file system");
  const before = python(LISTED).stdout;
  await replaceFile(file, OLD, NEW, "x");
  expect([readFileSync(file, "utf8"), python(LISTED).stdout]).toEqual(["new", before]);
  expect(before).toContain("posix_acl_access");
});

it("keeps the rights, and leaves nothing beside the file", async () => {
  await replaceFile(file, OLD, NEW, "x");
  expect([readFileSync(file, "utf8"), statSync(file).mode & 0o777]).toEqual(["new", 0o640]);
  expect(readdirSync(folder)).toEqual(["consul.hcl"]);
});

it("writes through a link, and to all names of a file", async () => {
  const [soft, hard] = [path.join(folder, "soft"), path.join(folder, "hard")];
  symlinkSync(file, soft);
  linkSync(file, hard);
  await replaceFile(soft, OLD, NEW, "x");
  expect([readFileSync(file, "utf8"), readFileSync(hard, "utf8")]).toEqual(["new", "new"]);
  expect([lstatSync(soft).isSymbolicLink(), statSync(file).nlink]).toEqual([true, 2]);
});

it.each(["changed meanwhile", "read-only"])("leaves a file that is %s", async (how) => {
  if (how === "read-only") chmodSync(file, 0o440);
  else writeFileSync(file, "theirs");
  const before = readFileSync(file, "utf8");
  await expect(replaceFile(file, OLD, NEW, "x")).rejects.toThrow();
  expect([readFileSync(file, "utf8"), readdirSync(folder)]).toEqual([before, ["consul.hcl"]]);
});
