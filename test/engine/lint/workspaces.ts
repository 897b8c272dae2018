/** Workspaces on disk for the linter's tests, and the comparison of found with expected findings. */
import { readdirSync, readFileSync, statSync } from "node:fs";
import path from "node:path";
import type { LintFinding } from "../../../engine/lint/finding.ts";
import { RULES } from "../../../engine/lint/rules/index.ts";
import { mayMatter } from "../../../engine/lint/session.ts";
import { lintFleet } from "../../support/lint/lintFleet.ts";

export interface Expected {
  readonly description: string;
  readonly clean: boolean;
  readonly findings: readonly ExpectedFinding[];
  readonly optional: readonly ExpectedFinding[];
}

interface ExpectedFinding {
  readonly rule: string;
  readonly file: string;
  readonly line: number;
}

/** All files below a folder that may matter, by their path in it. */
export function readWorkspace(root: string, below = ""): [string, string][] {
  return readdirSync(path.join(root, below))
    .sort()
    .flatMap((name) => {
      const inside = path.posix.join(below, name);
      if (statSync(path.join(root, inside)).isDirectory()) return readWorkspace(root, inside);
      return mayMatter(inside)
        ? [[inside, readFileSync(path.join(root, inside), "utf8")] as [string, string]]
        : [];
    });
}

export function lintFolder(root: string): readonly LintFinding[] {
  return lintFleet(readWorkspace(root), { rules: RULES });
}

/** `GM101 dc2/app.hcl:9`, sorted. */
export function marks(findings: readonly LintFinding[]): string[] {
  return findings.map(({ code, path: file, line }) => `${code} ${file}:${line}`).sort();
}

export function expectedMarks(expected: readonly ExpectedFinding[]): string[] {
  return expected.map(({ rule, file, line }) => `${rule} ${file}:${line}`).sort();
}

export function readExpected(fleet: string): Expected {
  return JSON.parse(readFileSync(path.join(fleet, "expected.json"), "utf8")) as Expected;
}
