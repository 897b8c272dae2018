/** The packed extension in the oldest VS Code that it declares, with that editor's Node. */
import { execFile } from "node:child_process";
import path from "node:path";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { skip } from "../support/agents/agents.ts";
import { otherNode } from "../support/agents/otherNode.ts";
import { canBoot } from "../support/vscode/workbench.ts";

const FILES = ["test/e2e/vsix.test.ts", "test/e2e/observe.test.ts"];

it.skipIf(skip("vscode", canBoot(), "chromium is not installed"))(
  "lints, explains and observes in the oldest VS Code",
  async (context) => {
    const node = otherNode();
    if ("reason" in node) return context.skip(node.reason);
    const PATH = [path.dirname(node.binary), process.env["PATH"]].join(path.delimiter);
    const { stdout } = await promisify(execFile)(
      node.binary,
      ["node_modules/vitest/vitest.mjs", "run", "--maxWorkers=1", "-t", "Observe Pool…|VSIX", ...FILES],
      { env: { ...process.env, PATH, CODE_SERVER: "4.108.2", NO_COLOR: "1" } },
    );
    expect(stdout).toMatch(/Test Files +2 passed/);
  },
);
