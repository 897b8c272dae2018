/** All texts that users read in VS Code or the dashboard can be translated. */
import { expect, it } from "vitest";
import { shownSources } from "../buildScripts/words.ts";

const sources = shownSources();

it("leaves no word in the code that cannot be translated", () => {
  const forgotten = sources.flatMap(({ file, forgotten }) =>
    forgotten.map(({ line, text }) => `${file}:${line}  ${text}`),
  );
  const todo =
    "write msg`…` or t`…` (engine/base/message.ts), or say in a comment above why it stays English";
  expect(forgotten, todo).toEqual([]);
});

it("has whole texts, not pieces that begin or end in the middle of a sentence", () => {
  const pieces = sources.flatMap(({ file, keys }) =>
    keys.filter(({ text }) => /^[\s,;:.]|\s$/.test(text)).map(({ line, text }) => `${file}:${line}  ${text}`),
  );
  expect(pieces, "write each form of the sentence, or ${count}{one form|the other}").toEqual([]);
});

it("makes no text of the engine before the reader's language is known", () => {
  const early = sources.flatMap(({ file, early }) =>
    file.startsWith("engine/") ? early.map(({ line, text }) => `${file}:${line}  ${text}`) : [],
  );
  expect(early, "outside of a function, write msg`…`").toEqual([]);
});
