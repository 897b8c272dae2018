import { expect, it } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import { RING_WAY } from "../../../../engine/diagnose/steps/steps.ts";
import { streamProblem } from "../../../../engine/observe/client/connection/problems.ts";
import { CLI, editorWords, withValues } from "../../../../engine/view/text/commandWords.ts";

it.each([
  [withValues(CLI.addCidr, "10.2.0.0/24"), "add --cidr 10.2.0.0/24", "add 10.2.0.0/24 to the pool's"],
  [streamProblem("10.1.0.1:7946", "ended", 0).advice, "agents' config (`--label`).", "agents' config."],
  [RING_WAY, "Follow `lanekeeper unmix plan`", "Follow the runbook of “Separate Pools”"],
])(
  "advice names the command line's words there, and none of them in the editor",
  (advice, inTerminal, inEditor) => {
    expect(textOf(advice)).toContain(inTerminal);
    expect(textOf(advice, editorWords())).toContain(inEditor);
    expect(textOf(advice, editorWords())).not.toMatch(/lanekeeper |--/);
  },
);
