/** zsh and fish complete with the scripts that are printed for them. bash is in engine/cli/cli.test.ts. */
import { expect, it } from "vitest";
import { ask, isMissing } from "./programs.ts";

const scriptFor = (shell: string): string => ask("node", ["dist/lanekeeper.cjs", "completion", shell]).stdout;

it.skipIf(isMissing("fish"))("fish offers the words of the command so far, and no others", () => {
  const script = scriptFor("fish");
  const offered = (line: string): string[] =>
    ask("fish", [
      "--no-config",
      "-c",
      `${script}\nfunction lanekeeper; end\ncomplete -C '${line}'`,
    ]).stdout.match(/^\S+/gm) ?? [];
  expect(offered("lanekeeper unm")).toEqual(["unmix"]);
  expect(offered("lanekeeper unmix verify --sen")).toEqual(["--send"]);
  expect(offered("lanekeeper unmix plan --sen")).not.toContain("--send");
});

it.skipIf(isMissing("zsh"))("zsh completes a line when Tab is pressed", () => {
  // The line editor needs a terminal. The completed line is run, and prints itself.
  const session = `
    zmodload zsh/zpty
    export SCRIPT=$(cat)
    zpty shell zsh -f -i
    zpty -w shell 'autoload -U compinit; compinit -u -D; eval "$SCRIPT"; lanekeeper() { echo "ran:\${*}:end" }; echo re""ady'
    zpty -r shell seen '*ready*'
    zpty -w shell $'lanekeeper unm\\tverif\\t--sen\\t'
    zpty -r shell seen '*ran:[a-z]*:end*'
    zpty -d shell
    print -r -- $seen`;
  expect(ask("timeout", ["60", "zsh", "-f", "-c", session], scriptFor("zsh")).stdout).toContain(
    "ran:unmix verify --send:end",
  );
});
