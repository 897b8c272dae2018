import { expect, it } from "vitest";
import { Elections } from "../../../../../engine/observe/client/raft/elections.ts";

/** Each answer is a leader and perhaps its term, 30 s after the one before. */
it.each([
  ["a transfer that takes many terms", "a2 b9", 3, undefined],
  ["a rolling restart whose terms are read late", "a2 b b3 c c5 a a6", 3, undefined],
  ["a rolling restart of five", "a b c d e a", 5, undefined],
  ["more changes than servers", "a b a c b", 3, 4],
  ["one server that keeps winning", "a2 a3 a5 a6 a8", 3, 4],
  ["a leader that has lasted since", "a b a c b b b b b", 3, undefined],
])("counts the repeated elections in %s", (_, answers, servers, expected) => {
  const elections = new Elections();
  for (const [at, answer] of answers.split(" ").entries())
    elections.update(at * 30_000, answer.charAt(0), Number(answer.slice(1)) || undefined, servers);
  expect(elections.repeated).toBe(expected);
});
