import { expect, it } from "vitest";
import { isErrorOrWarning } from "../../../../engine/lint/finding.ts";
import { RULES } from "../../../../engine/lint/rules/index.ts";
import { lintFleet } from "../../../support/lint/lintFleet.ts";

const ring = (store: string, block = ""): string =>
  `common:\n  replication_factor: 3\n  ring:\n    kvstore:\n      store: ${store}\n${block}`;
const block = (line: string): string => `memberlist:\n  join_members: [a, b]\n  ${line}\n`;
const indented = (text: string, depth: number): string => text.replace(/^(?=.)/gm, " ".repeat(depth));
const release = (values: string): string => `chart: tempo-distributed\nvalues:\n${indented(values, 2)}`;
const ofChart = (config: string): string => `loki:\n  structuredConfig:\n${indented(config, 4)}`;

it.each([
  ["a store", ring("memberslist", block("")), ["setting-invalid 5"]],
  ["a join list", ring("memberlist", "memberlist:\n  join_member: [a, b]\n"), ["setting-misspelt 7"]],
  ["an unknown name", ring("memberlist", block("frobnicate: 1")), ["setting-misspelt 8"]],
  ["a duration", ring("memberlist", block("rejoin_interval: 1d")), ["setting-invalid 8"]],
  ["a list", ring("memberlist", block("bind_addr: 0.0.0.0")), ["setting-invalid 8"]],
  [
    "both in a chart's values",
    ofChart(ring("ectd", block("gossip_node: 3"))),
    ["setting-invalid 7", "setting-misspelt 10"],
  ],
  ["no block", ring("memberlist"), ["memberlist-cannot-form 2"]],
  [
    "no block in a config that replaces the chart's",
    release(`config: |\n${indented(ring("memberlist"), 2)}`),
    ["memberlist-cannot-form 5"],
  ],
  [
    "nothing, if the chart merges the config",
    release(`tempo:\n  structuredConfig:\n${indented(ring("memberlist"), 4)}`),
    [],
  ],
  ["nothing outside the block", ring("memberlist", `${block("")}servre: {}\n`), []],
  [
    "nothing in what YAML converts",
    ring("memberlist", block("randomize_node_name: no\n  node_name: 1\n  rejoin_interval: 0")),
    [],
  ],
  ["nothing in a variable", ring("${STORE}", block("bind_port: ${PORT}")), []],
  ["nothing in a chart's own names", `fullnameOverride: a\n${block("service: {}")}`, []],
])("a ring is reported for %s", (_, text, expected) => {
  const found = lintFleet([["loki.yaml", text]], { rules: RULES }).filter(isErrorOrWarning);
  expect(found.map(({ rule, line }) => `${rule} ${line}`)).toEqual(expected);
  expect(found.filter(({ severity }) => severity === "error")).toEqual([]);
});
