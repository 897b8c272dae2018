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

/** Flags of Alertmanager, Ansible, systemctl and the generated scripts, which the user runs in any case. */
const OTHERS_FLAGS = /--(cluster\.|extra-vars|now|confirm-within|backup)/g;
const FOR_TERMINAL = [
  "engine/diagnose/explain/explainText.ts --all",
  "engine/diagnose/answer/diagnosisText.ts --verbose",
  "engine/observe/check/okToStop.ts --one-pool",
  "engine/observe/client/connection/problems.ts --via",
  "engine/remediate/runbook/commands/practiceCommands.ts --name",
  "engine/remediate/runbook/screens/stepText.ts --why",
];

it("names Lanekeeper's flags only through `CLI`, which the editor rewords, or in texts for the terminal", () => {
  const flags = sources.flatMap(({ file, keys }) =>
    keys
      .flatMap(({ text }) => text.replace(OTHERS_FLAGS, "").match(/--[a-z][\w-]*/g) ?? [])
      .map((flag) => `${file} ${flag}`),
  );
  expect(flags.filter((flag) => !FOR_TERMINAL.includes(flag))).toEqual([]);
});
