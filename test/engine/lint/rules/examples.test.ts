import { describe, expect, it } from "vitest";
import { RULES } from "../../../../engine/lint/rules/index.ts";
import { FixVerifier } from "../../../../engine/lint/fixes/verifyFixes.ts";
import { createSession } from "../../../../engine/lint/session.ts";
import { lintFleet } from "../../../support/lint/lintFleet.ts";
import { applyFixes } from "../../../../engine/lint/fixes/edits.ts";
import { languageOf, parseConfig } from "../../../../engine/lint/parse/language.ts";
import type { SyntaxProblem } from "../../../../engine/lint/parse/tree.ts";
import { isErrorOrWarning } from "../../../../engine/lint/finding.ts";
import { examplesOf } from "../ruleExamples.ts";

function problemsOf(path: string, text: string): readonly SyntaxProblem[] {
  const language = languageOf(path, text);
  return language === undefined ? [] : parseConfig(path, text, language).problems;
}

it("codes and ids are given once, and codes are in order", () => {
  const codes = RULES.map(({ code }) => code);
  expect(new Set(codes).size).toBe(codes.length);
  expect(new Set(RULES.map(({ id }) => id)).size).toBe(codes.length);
  expect(codes).toEqual(codes.toSorted((a, b) => Number(a.slice(2)) - Number(b.slice(2))));
});

describe.each(RULES.map(({ code, id }) => [code, id] as const))("%s %s", (_, id) => {
  const { wrong, right } = examplesOf(id);

  it("flags the wrong example on its page, and no other rule has anything loud to say about it", () => {
    const found = lintFleet(Object.entries(wrong), { rules: RULES });
    expect(found.map((finding) => finding.rule)).toContain(id);
    expect(found.filter(isErrorOrWarning).filter((finding) => finding.rule !== id)).toEqual([]);
  });

  it("has nothing to say about the right one, and no other rule has anything loud", () => {
    const found = lintFleet(Object.entries(right), { rules: RULES });
    expect(found.filter((finding) => finding.rule === id || isErrorOrWarning(finding))).toEqual([]);
  });

  it("offers fixes for the wrong example that hold, each alone", () => {
    const session = createSession(Object.entries(wrong), { rules: RULES });
    const fixable = session.findings().filter(({ fix }) => fix !== undefined);
    const proven = new FixVerifier(session, (_, findings) => findings).each(fixable);
    expect([...proven].map(({ fix }) => fix?.title)).toEqual(fixable.map(({ fix }) => fix?.title));
  });

  it("offers fixes that leave indented files readable", () => {
    const texts = new Map(
      Object.entries(wrong).map(([path, text]) => [path, text.replace(/^(?=.)/gm, "  ")]),
    );
    for (const { path: of, fix } of lintFleet(texts, { rules: RULES })) {
      if (fix === undefined) continue;
      const fixed = applyFixes([fix], (path) => texts.get(path)).texts;
      expect(
        [...fixed].flatMap(([path, text]) => problemsOf(path, text)),
        `${of}: ${fix.title}`,
      ).toEqual([]);
    }
  });
});
