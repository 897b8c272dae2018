/** The demo up to its firewall rules. The rest waits for minutes, so it is in `demo.full.test.ts`. */
import { it } from "vitest";
import { skip } from "../support/agents/agents.ts";
import { openDemo } from "../support/vscode/demo.ts";
import { canBoot } from "../support/vscode/workbench.ts";
import { walkDemo } from "./demoWalk.ts";

const isSkipped = skip("vscode", canBoot(), "chromium is not installed");

it.skipIf(isSkipped)(
  "the demo leads from a suspected member to a merge and its firewall rules",
  { timeout: 480_000 },
  async () => {
    await walkDemo(await openDemo(), "rules");
  },
);
