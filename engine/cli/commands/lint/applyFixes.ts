/** `lint --fix`: writes the fixes, or prints them as a diff. */
import { escapeControlChars } from "../../../base/controlChars.ts";
import { hideSecretsOf } from "../../../base/hideSecrets.ts";
import { unifiedDiff } from "../../../lint/report/unifiedDiff.ts";
import { verbatim } from "../../secretGuard.ts";
import type { StandardStreams } from "../../../io/log.ts";
import { fixAll, type FixedWorkspace } from "./fixes.ts";
import type { LintArguments, LintRun } from "./prepareRun.ts";
import { writeFixes } from "./writeFixes.ts";

/** Applies all fixes that need no choice, writes them to disk, and returns the run with the new texts. */
export async function applyFixes(
  run: LintRun,
  { dryRun, format }: LintArguments,
  { stdout, stderr }: StandardStreams,
): Promise<{ readonly run: LintRun; readonly hasFailed: boolean }> {
  const { workspace } = run;
  const fixes = fixAll(run);

  if (dryRun === true) {
    // A machine-readable report must be alone on standard output.
    (format === "stylish" ? stdout : stderr).write(verbatim(fixDiff(fixes, workspace.texts)));
    return { run, hasFailed: false };
  }

  const { texts, lines, hasFailed } = await writeFixes(fixes, workspace.root, workspace.texts);
  stderr.write(`${lines.map(escapeControlChars).join("\n")}\n`);
  return {
    run: { ...run, workspace: { ...workspace, texts: new Map([...workspace.texts, ...texts]) } },
    hasFailed,
  };
}

function fixDiff({ texts }: FixedWorkspace, before: ReadonlyMap<string, string>): string {
  return [...texts]
    .map(([name, text]) => {
      const old = before.get(name) ?? "";
      const hide = hideSecretsOf([old, text]);
      const show = (line: string): string => hide(line).replace(/[^\t\r\n]+/g, escapeControlChars);
      return unifiedDiff(escapeControlChars(name), old, text, show);
    })
    .join("");
}
