/** Holds the table of flags against the installed agents. They only print their help, and start nothing. */
import { spawnSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { flagOf } from "../../engine/lint/settings/flags.ts";
import { findAgent, skip } from "../support/agents/agents.ts";

describe.each(["consul", "nomad", "serf"] as const)("%s", (product) => {
  const program = findAgent(product);

  it.skipIf(skip("interop", program !== undefined, `${product} is not installed`))(
    "has no flag that the table lacks",
    () => {
      const { stdout, stderr } = spawnSync(program ?? "", ["agent", "-help"], { encoding: "utf8" });
      const names = Array.from((stdout + stderr).matchAll(/^ {2}-([a-z][\w-]*)/gm), ([, name = ""]) => name);

      expect(names.length).toBeGreaterThan(20);
      expect(
        names.filter((name) => flagOf(product, name) === undefined || flagOf(product, name)?.replacedBy),
      ).toEqual([]);
    },
  );
});
