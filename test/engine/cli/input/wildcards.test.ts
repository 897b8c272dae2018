import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { Command } from "commander";
import { expect, it, onTestFinished } from "vitest";
import { expandWildcards } from "../../../../engine/cli/input/wildcards.ts";

function received(...words: string[]): object {
  let given = {};
  new Command()
    .argument("[file...]")
    .option("--from <file...>")
    .option("--a <side>")
    .hook("preAction", expandWildcards)
    .action((files: string[], options: object) => void (given = { files, ...options }))
    .parse(words, { from: "user" });
  return given;
}

it("expands wildcards in files and folders, in any case, but not in a side", () => {
  const configs = ["dc1", "dc2"].map((dc) => path.join("test/fixtures/stored/v1/lint", dc, "agent.hcl"));
  expect(received("test/fixtures/stored/v1/lint/dc?/a*.HCL", "--a", "READ*", "--from", "READ*")).toEqual({
    files: configs,
    a: "READ*",
    from: ["README.md"],
  });
});

it("keeps what matches no file, or only hidden ones", () => {
  const files = ["-", "*.missing", "http://consul.example/?dc=a", "*ignore"];
  expect(received(...files)).toEqual({ files });
});

it("takes brackets and braces as they are, and finds folders and links under their own names", () => {
  const root = mkdtempSync(path.join(tmpdir(), "logs (old) "));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const at = (name: string): string => path.join(root, name);
  mkdirSync(at("dc1"));
  for (const name of ["dc1/[a] {b,c}.log", "dc1/a b.log"]) writeFileSync(at(name), "");
  symlinkSync(at("dc1/a b.log"), at("link.log"));

  expect(received(at("dc?/[a] {b,c}.*"))).toEqual({ files: [at("dc1/[a] {b,c}.log")] });
  expect(received(at("*"))).toEqual({ files: [at("dc1"), at("link.log")] });
});
