/** The answer to a text in one word, for tests. */
import { readdirSync, readFileSync } from "node:fs";
import * as engine from "../../../../engine/diagnose/answer/diagnosis.ts";
import { toDiagnoseVerdict, type DiagnoseVerdict } from "../../../../engine/view/report/verdicts.ts";

type Answered = Omit<engine.Diagnosis, "verdict"> & { readonly verdict: DiagnoseVerdict };

/** With the verdict as JSON and the exit code have it. */
export function inOneWord(diagnosis: engine.Diagnosis): Answered {
  return { ...diagnosis, verdict: toDiagnoseVerdict(diagnosis.report) };
}

export function diagnose(...given: Parameters<typeof engine.diagnose>): Answered {
  return inOneWord(engine.diagnose(...given));
}

/** The verdict, or `question` where it is unknown because two groups could each be a cluster. */
export function answerTo(text: string): string {
  const { verdict, censuses } = diagnose([{ name: "paste", text }]);
  return verdict === "unknown" && censuses.some(({ question }) => question) ? "question" : verdict;
}

/** The name and the text of each log, or file with another `ending`, among the fixtures that has at most so many characters. */
export function fixtureLogs(charsMax: number, ending = ".log"): (readonly [file: string, text: string])[] {
  return readdirSync("test/fixtures", { recursive: true, encoding: "utf8" })
    .filter((file) => file.endsWith(ending))
    .map((file) => [file, readFileSync(`test/fixtures/${file}`, "utf8")] as const)
    .filter(([, text]) => text.length <= charsMax);
}

/** A log at the level INFO in which these lines repeat up to its end. */
export function repeating(...lines: string[]): string[] {
  return ["[INFO] signal received", ...lines, ...lines, ...lines];
}
