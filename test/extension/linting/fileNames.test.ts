/** Which files the linter gets, and what it calls their folders. */
import { readdirSync } from "node:fs";
import path from "node:path";
import { expect, it } from "vitest";
import { mayMatter as isRead } from "../../../engine/lint/session.ts";
import {
  changedPath,
  folderPrefixes,
  isLintedName,
  nameInFolder,
  SEARCHED,
} from "../../../extension/linting/fileNames.ts";

it("every file that the linter would read is sent to it", () => {
  const endings = ["gotmpl", "jinja2", "template", "bash", "ps1", "hosts", "nomad", "cmd", "erb", "sample"];
  const names = [
    ...readdirSync("test/fixtures", { recursive: true, encoding: "utf8" }),
    ...endings.map((ending) => `consul.${ending}`),
    ...["group_vars/staging", "host_vars/web-1.example.com", "etc/default/consul"],
  ];
  const read = names.filter(isRead);
  expect(read.length).toBeGreaterThan(100);
  expect(read.filter((name) => !isLintedName(name))).toEqual([]);
  expect(endings.filter((ending) => !SEARCHED.includes(`*.${ending},`))).toEqual([]);
});

it("no file in a folder of installed packages is sent", () => {
  expect(["dc1/agent.hcl", "bin/start-consul"].map(isLintedName)).toEqual([true, true]);
  expect(isLintedName("web/node_modules/a/package.json")).toBe(false);
  expect(isLintedName("src/main.css")).toBe(false);
});

it.each([
  ["etc/consul.d", "etc/consul.d"],
  ["web/node_modules/a/package.json", undefined],
  [".git/index", undefined],
  [".git/HEAD", ""],
  ["infra/.git/logs/HEAD", "infra"],
])("after an event for %s, %j is read again", (event, changed) => {
  expect(changedPath(event)).toBe(changed);
});

it.each([
  [["agents"], [""]],
  [["dc1", "dc2"], ["dc1/", "dc2/"]],
  [["config", "config", "config (2)"], ["config/", "config (3)/", "config (2)/"]],
])("tells the folders %j apart", (names, prefixes) => {
  expect(folderPrefixes(names)).toEqual(prefixes);
}); // prettier-ignore

it("a file's name leads back to it on Windows, however its drive is spelled", () => {
  const name = nameInFolder("/C:/my repo", "/c:/my repo/dc1/a.hcl");
  expect(path.win32.resolve("c:\\my repo", name)).toBe("c:\\my repo\\dc1\\a.hcl");
  expect(nameInFolder("/C:/", "/c:/a.hcl")).toBe("a.hcl");
});
