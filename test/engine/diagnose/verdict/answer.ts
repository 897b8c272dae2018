/** The answer to a text in one word, for tests. */
import { diagnose } from "../../../../engine/diagnose/verdict/diagnosis.ts";

/** The verdict, or `question` where it is unknown because two groups could each be a cluster. */
export function answerTo(text: string): string {
  const { verdict, censuses } = diagnose([{ name: "paste", text }]);
  return verdict === "unknown" && censuses.some(({ question }) => question) ? "question" : verdict;
}
