/** What the built command prints fits the published schema. */
import { spawnSync } from "node:child_process";
import { expect, it } from "vitest";
import { OUTPUT_SCHEMA } from "../../../../engine/cli/commands/schema.ts";
import { misfits } from "../../../support/misfits.ts";

function printed(words: readonly string[], input = ""): unknown {
  const { stdout } = spawnSync("node", ["dist/lanekeeper.mjs", ...words], { encoding: "utf8", input });
  return JSON.parse(stdout);
}

const MEMBERS =
  "Node  Address  Status  Type  Build  Protocol  DC\na  10.1.0.1:8301  alive  server  1.8.7  2  dc1\n";
const EXAMPLES: Readonly<Record<string, () => unknown>> = {
  lint: () => printed(["lint", "test/fixtures/workspace", "--format", "json"]),
  diagnose: () => printed(["diagnose", "-", "--output", "json"], `${MEMBERS}what is this\n`),
  checkJoin: () => printed(["check-join", "127.0.0.1:1", "127.0.0.1:1", "--format", "json"]),
  explain: () =>
    printed(["explain", "-", "--output", "json"], "memberlist: Suspect a has failed, no acks received\nwhat"),
  rehearse: () => printed(["rehearse", "test/fixtures/workspace", "--output", "json"]),
  decode: () => printed(["decode", "-"], "\u0000"),
};

it.each(Object.entries(EXAMPLES))("%s prints what its schema says", (name, example) => {
  const value = example();
  expect(misfits(value, OUTPUT_SCHEMA.$defs[name as keyof typeof OUTPUT_SCHEMA.$defs])).toEqual([]);
  expect(misfits({ ...(value as object), version: 2 }, OUTPUT_SCHEMA.$defs.lint)).toContain(
    "$.version is not 1",
  );
});

it("is printed as it is", () => {
  expect(printed(["schema"])).toEqual(OUTPUT_SCHEMA);
});
