import { spawnSync } from "node:child_process";
import {
  chmodSync,
  chownSync,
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
import { writeFiles, type OutputFile } from "../../../../engine/io/files/writeFiles.ts";
import { itOnUnix, PRIVATE_MODE } from "../../../support/system.ts";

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

const replacing = (name: string): OutputFile => ({ path: name, content: NEW, whyKeep: () => undefined });
const read = (name: string): string => readFileSync(name, "utf8");

it("keeps access lists and attributes of a file that is written in place", ({ skip }) => {
  if (python(ACCESS_LIST).status !== 0) skip("no Python, or no such attributes on this file system");
  const before = python(LISTED).stdout;
  writeFiles([{ ...replacing(file), inPlace: true }]);
  expect([read(file), python(LISTED).stdout]).toEqual(["new", before]);
  expect(before).toContain("posix_acl_access");
});

it.each([true, false])(
  "keeps mode and owner, and leaves nothing beside the file (in place: %s)",
  (inPlace) => {
    if (process.getuid?.() === 0) chownSync(file, 4711, 4712);
    const { mode, uid, gid } = statSync(file);
    expect(writeFiles([{ ...replacing(file), mode: 0o755, inPlace }]).ok).toBe(true);
    expect(statSync(file)).toMatchObject({ mode, uid, gid });
    expect([read(file), readdirSync(folder)]).toEqual(["new", ["consul.hcl"]]);
  },
);

itOnUnix("writes through a symbolic link, and to all hard links", () => {
  const [soft, hard] = [path.join(folder, "soft"), path.join(folder, "hard")];
  symlinkSync(file, soft);
  writeFiles([{ ...replacing(soft), content: "first" }]);
  expect(read(file)).toBe("first");
  linkSync(file, hard);
  writeFiles([replacing(soft)]);
  expect([read(file), read(hard), lstatSync(soft).isSymbolicLink()]).toEqual(["new", "new", true]);
});

itOnUnix("creates nothing at the end of a dangling link", () => {
  const link = path.join(folder, "link");
  symlinkSync("elsewhere", link);
  expect(writeFiles([replacing(link)]).ok).toBe(false);
  expect(readdirSync(folder)).toEqual(["consul.hcl", "link"]);
});

it("creates a file with its mode, and its folder only on request", () => {
  const secret = { path: path.join(folder, "a/b/key"), content: "x", mode: 0o600 };
  expect(writeFiles([secret]).ok).toBe(false);
  expect(writeFiles([secret], { createFolders: true }).ok).toBe(true);
  expect(statSync(secret.path)).toMatchObject({ mode: 0o100000 | PRIVATE_MODE, nlink: 1 });
});

it("writes none of the files if one must be kept, and names that one", () => {
  const other = { path: path.join(folder, "other"), content: NEW };
  expect(writeFiles([other, { path: file, content: NEW }])).toMatchObject({
    error: { message: `cannot write ${file}: there is a file already` },
  });
  expect(
    writeFiles([other, { path: file, content: NEW, whyKeep: (old) => `it says ${String(old)}` }]),
  ).toMatchObject({
    error: { reason: "it says old text" },
  });
  expect([read(file), readdirSync(folder)]).toEqual(["old text", ["consul.hcl"]]);
});

it("fills an empty file", () => {
  writeFileSync(file, "");
  writeFiles([{ path: file, content: NEW }]);
  expect(read(file)).toBe("new");
});

it("leaves a read-only file, which is no failure if it has the content already", () => {
  chmodSync(file, 0o440);
  expect([writeFiles([replacing(file)]).ok, writeFiles([{ path: file, content: OLD }]).ok]).toEqual([
    false,
    true,
  ]);
  expect([read(file), readdirSync(folder)]).toEqual(["old text", ["consul.hcl"]]);
});

it("undoes the earlier files if another program changes a later one meanwhile", () => {
  const [created, contested] = [path.join(folder, "created"), path.join(folder, "contested")];
  writeFileSync(contested, "ours");
  const whyKeep = (): undefined => {
    writeFileSync(contested, "theirs");
  };
  const written = writeFiles([
    replacing(file),
    replacing(created),
    { path: contested, content: NEW, whyKeep },
  ]);
  expect(written).toMatchObject({ error: { reason: "another program changed it at the same time" } });
  expect([read(file), read(contested)]).toEqual(["old text", "theirs"]);
  expect(readdirSync(folder)).toEqual(["consul.hcl", "contested"]);
});

itOnUnix("writes to a device", () => {
  expect(writeFiles([{ path: "/dev/null", content: NEW }]).ok).toBe(true);
  expect(statSync("/dev/null").isCharacterDevice()).toBe(true);
});
