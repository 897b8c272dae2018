/** One slip is one finding. `test/netns/lintSlips.full.test.ts` shows that real agents fail on the same examples. */
import { expect, it } from "vitest";
import { isErrorOrWarning, type LintFinding } from "../../../engine/lint/finding.ts";
import { applyFixes } from "../../../engine/lint/fixes/edits.ts";
import { FixVerifier } from "../../../engine/lint/fixes/verifyFixes.ts";
import { RULES } from "../../../engine/lint/rules/index.ts";
import { createSession } from "../../../engine/lint/session.ts";
import { lintFleet } from "../../support/lint/lintFleet.ts";
import { DEPLOYMENTS, hostOf } from "../../support/lint/slips/deployments.ts";
import { EXAMPLES } from "../../support/lint/slips/examples.ts";

function problemsIn(files: Iterable<[string, string]>): LintFinding[] {
  return lintFleet(files, { rules: RULES }).filter(isErrorOrWarning);
}

it.each(Object.entries(DEPLOYMENTS))("%s is clean without a slip", (_, { files }) => {
  expect(problemsIn(Object.entries(files))).toEqual([]);
});

it.each(EXAMPLES.map((example) => [example.title, example] as const))(
  "%s",
  (_, { rule, hosts, edited: { files } }) => {
    const session = createSession(Object.entries(files), { rules: RULES });
    const found = session.findings().filter(isErrorOrWarning);
    expect(found.map((each) => `${each.rule} ${hostOf(each.path)}`)).toEqual([
      `${rule} ${hosts.slice(0, 2)}`,
    ]);

    const fix = found[0]?.fix;
    if (fix === undefined) return;
    const [verified] = new FixVerifier(session, (_, findings) => findings).each(found);
    expect(verified?.fix?.title).toBe(fix.title);
    const fixed = applyFixes([fix], (path) => files[path]).texts;
    expect(problemsIn(new Map([...Object.entries(files), ...fixed]))).toEqual([]);
  },
);
