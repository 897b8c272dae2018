import { expect, it } from "vitest";
import { readConfig } from "../../../engine/lint/config/config.ts";
import { parseYaml } from "../../../engine/lint/parse/yaml.ts";
import { RULE_NAMES } from "../../../engine/io/files/rulePages.ts";
import {
  NEW_CONFIG,
  suppressionComment,
  takesComment,
  withOverride,
} from "../../../extension/linting/overrides.ts";

/** The files and rules of all overrides, as the linter reads them. */
function overridesOf(text: string): unknown {
  const { config, problems } = readConfig(parseYaml(text), RULE_NAMES);
  expect(problems).toEqual([]);
  return config.overrides.map(({ files, rules }) => [files, [...rules]]);
}

const added = [["dc2/app.json"], [["lan-join-wan-port", "off"]]];

it.each([
  ["an empty file", "", []],
  ["a file without overrides", "extends: strict\n", []],
  ["a file without a line end", "extends: strict", []],
  ["an empty list", "overrides: []\nextends: strict\n", []],
  ["overrides with indented items", "overrides:\n  - files: [lab/]\n    rules: {syntax: off}\n", [[["lab/"], [["syntax", "off"]]]]],
  ["overrides without indentation", "# c\noverrides: # d\n- files: [lab/]\n  rules: {syntax: off}\n", [[["lab/"], [["syntax", "off"]]]]],
  ["a list without a first item", "overrides: # soon\r\nextends: strict\r\n", []],
  ["lines that end as in Windows", "overrides:\r\n  - files: [lab/]\r\n    rules: {syntax: off}\r\n", [[["lab/"], [["syntax", "off"]]]]],
  ["items below a remark", "overrides:\n# the lab\n- files: [lab/]\n  rules: {syntax: off}\n", [[["lab/"], [["syntax", "off"]]]]],
  ["a list in one line", "overrides: [{files: [lab/], rules: {syntax: off}}]\n", [[["lab/"], [["syntax", "off"]]]]],
])("an override is added to %s", (_, text, before) => {
  const after = withOverride(text, parseYaml(text), "dc2/app.json", "lan-join-wan-port");
  expect(overridesOf(after)).toEqual([added, ...before]);
}); // prettier-ignore

it("a new configuration is valid as it stands, and with every comment taken away", () => {
  expect(overridesOf(NEW_CONFIG)).toEqual([]);
  const uncommented = NEW_CONFIG.replace(/^# (?=\w+:|  )/gm, "").replace(/^# .*$/gm, "");
  expect(overridesOf(uncommented)).toEqual([[["lab/"], [["implicit-datacenter-join", "off"]]]]);
});

it("a suppression comment goes above its line, with the same indentation", () => {
  expect(
    suppressionComment('  "10.1.0.10",', "lan-join-other-datacenter", "a lab, torn down on Friday "),
  ).toBe("  # lanekeeper-disable-next-line lan-join-other-datacenter -- a lab, torn down on Friday\n");
  expect(suppressionComment("x = 1", "syntax", "")).toBe("# lanekeeper-disable-next-line syntax\n");
});

it("no comment is put where it would break the file", () => {
  expect(takesComment("/w/agent.hcl", "hcl", "server = true", `"10.1.0.1",`)).toBe(true);
  expect(takesComment("/w/agent.json", "jsonc", "{", `"server": true`)).toBe(false);
  expect(takesComment("/w/start.sh", "shellscript", "consul agent \\", "-server")).toBe(false);
  expect(takesComment("/w/user-data.sh", "shellscript", "{", `  "server": true`)).toBe(false);
});
