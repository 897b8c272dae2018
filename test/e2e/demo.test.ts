/** The demo from its first step to its last. Its looks and detours are in `demo.full.test.ts`. */
import { it } from "vitest";
import { skip } from "../support/agents/agents.ts";
import { openDemo } from "../support/vscode/demo.ts";
import { canBoot } from "../support/vscode/workbench.ts";
import { walkDemo } from "./demoWalk.ts";

const isSkipped = skip("vscode", canBoot(), "chromium is not installed");

it.skipIf(isSkipped)(
  "the demo leads from a suspected member through a merge to separate pools",
  { timeout: 480_000 },
  async () => {
    await walkDemo(await openDemo());
  },
);
