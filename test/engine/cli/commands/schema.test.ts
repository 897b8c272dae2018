/** What the built command prints fits the published schema. */
import { spawnSync } from "node:child_process";
import { expect, it } from "vitest";
import { OUTPUT_SCHEMA, type Schema } from "../../../../engine/cli/commands/schema.ts";
import { LOOPBACK } from "../../../support/agents/loopback.ts";

/** Lists where a value does not fit a schema. Knows only the keywords that our schemas use. */
function misfits(value: unknown, schema: Schema, at = "$"): string[] {
  const { type, const: only, enum: allowed, properties = {}, required = [], items = {} } = schema;
  const kind = value === null ? "null" : Array.isArray(value) ? "array" : typeof value;
  const kinds = Number.isInteger(value) ? [kind, "integer"] : [kind];
  const wanted = type === undefined ? kinds : [type].flat();
  if (!kinds.some((each) => wanted.includes(each))) return [`${at} is ${kind}, not ${wanted.join(" or ")}`];
  if (only !== undefined && value !== only) return [`${at} is not ${only}`];
  if (allowed?.includes(String(value)) === false) return [`${at} is none of ${allowed.join(", ")}`];
  if (Array.isArray(value)) return value.flatMap((item, index) => misfits(item, items, `${at}[${index}]`));
  if (kind !== "object") return [];
  const fields = value as Readonly<Record<string, unknown>>;
  return [
    ...required.filter((name) => !(name in fields)).map((name) => `${at}.${name} is missing`),
    ...Object.entries(properties)
      .filter(([name]) => name in fields)
      .flatMap(([name, inner]) => misfits(fields[name], inner, `${at}.${name}`)),
  ];
}

function printed(words: readonly string[], input = ""): unknown {
  const { stdout } = spawnSync("node", ["dist/lanekeeper.mjs", ...words], { encoding: "utf8", input });
  return JSON.parse(stdout);
}

const MEMBERS =
  "Node  Address  Status  Type  Build  Protocol  DC\na  10.1.0.1:8301  alive  server  1.8.7  2  dc1\n";
const EXAMPLES: Readonly<Record<string, () => unknown>> = {
  lint: () => printed(["lint", "test/support/vscode/demo", "--format", "json"]),
  diagnose: () => printed(["diagnose", "-", "--output", "json"], `${MEMBERS}what is this\n`),
  checkPool: () => printed(["check-pool", `${LOOPBACK}.0.1:7946`, "--format", "json"]),
  checkJoin: () => printed(["check-join", "127.0.0.1:1", "127.0.0.1:1", "--format", "json"]),
  explain: () =>
    printed(["explain", "-", "--output", "json"], "memberlist: Suspect a has failed, no acks received\nwhat"),
  rehearse: () => printed(["rehearse", "test/support/vscode/demo", "--output", "json"]),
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
