import { existsSync } from "node:fs";
import { expect, it } from "vitest";
import { ALL_RULES, withPage } from "../../../../engine/io/files/rulePages.ts";

it("every rule that an editor shows has a page to open, those about comments and syntax too", () => {
  const without = ALL_RULES.filter(({ id }) => !existsSync(`engine/lint/rules/${id}.md`)).map(({ id }) => id);
  expect(without).toEqual([]);
});

it("a rule's help is the page that lies beside it", () => {
  const pages = ALL_RULES.map((rule) => [rule.id, withPage(rule).page?.split("\n", 1)[0]]);
  expect(pages).toEqual(ALL_RULES.map(({ id }) => [id, `# ${id}`]));
});

it("a page begins with what goes wrong and what to do, which is the whole help where a SARIF viewer has no room", () => {
  const without = ALL_RULES.filter(
    (rule) => !/^# .+\n\n`GM\d+` · .+\n\n\S.+\. \S.+\.\n\n## Why\n/.test(withPage(rule).page ?? ""),
  );
  expect(without.map(({ id }) => id)).toEqual([]);
});
