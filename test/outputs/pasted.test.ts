import { readdirSync, readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { marked } from "../../engine/base/document.ts";
import { toTerminal } from "../../engine/base/terminal.ts";
import { diagnose } from "../../engine/diagnose/answer/diagnosis.ts";
import { diagnosisText } from "../../engine/diagnose/answer/diagnosisText.ts";
import { toAssessment } from "../../engine/view/report/verdicts.ts";

const TEXTS = readdirSync("test/fixtures", { recursive: true, encoding: "utf8" })
  .filter((name) => /(\.log|members[^/]*\.txt)$/.test(name))
  .sort()
  .filter((_, at) => at % 10 === 0);

it("the text of `diagnose` begins with the mark and the headline of its JSON", () => {
  expect(TEXTS.length).toBeGreaterThan(20);

  for (const name of TEXTS) {
    const diagnosis = diagnose([{ name, text: readFileSync(`test/fixtures/${name}`, "utf8") }]);
    const { status, headline } = toAssessment(diagnosis.report);
    const start = toTerminal([marked(status, headline)]);
    expect(diagnosisText(diagnosis, [name]).slice(0, start.length), name).toBe(start);
  }
});
