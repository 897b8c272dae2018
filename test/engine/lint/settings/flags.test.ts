import { expect, it } from "vitest";
import { isErrorOrWarning } from "../../../../engine/lint/finding.ts";
import { applyFixes } from "../../../../engine/lint/fixes/edits.ts";
import { FixVerifier } from "../../../../engine/lint/fixes/verifyFixes.ts";
import { SourceText } from "../../../../engine/lint/model/source.ts";
import { excerptOf } from "../../../../engine/lint/report/excerpt.ts";
import { RULES } from "../../../../engine/lint/rules/index.ts";
import { createSession } from "../../../../engine/lint/session.ts";
import { flagsOf } from "../../../../engine/lint/settings/flags.ts";
import { SETTINGS } from "../../../../engine/lint/settings/table.ts";
import { KEY } from "../../../support/lint/slips/deployments.ts";

const compose = (command: string, image = "hashicorp/consul:1.21"): string =>
  `services:\n  moor:\n    image: ${image}\n    command: ${command}\n`;

function lint(path: string, text: string) {
  const session = createSession([[path, text]], { rules: RULES });
  return { session, found: session.findings().filter(isErrorOrWarning) };
}

it.each([
  ["consul", ["dev", "retry_join_ec2.tag_key", "retry_join_ec2.tag_value"]],
  ["nomad", ["dev"]],
  ["serf", ["disable_compression"]],
] as const)("the flags of %s stand for settings of the table", (product, others) => {
  const keys = new Set(flagsOf(product).map(([, { key }]) => key));
  expect([...keys].filter((key) => key !== "" && !SETTINGS[product].has(key))).toEqual(others);
});

it.each([
  ["compose.yml", compose("agent -server -bootstrap_expect=1"), "bootstrap_expect", "bootstrap-expect"],
  ["compose.yml", compose('["agent", "--sever", "-bootstrap-expect", "1"]'), "sever", "server"],
  ["run.sh", "consul agent -config_dir /etc/consul.d -bootstrap-expect=3\n", "config_dir", "config-dir"],
  ["run.sh", "consul agent -node_name=a -retry-join=10.1.0.1\n", "node_name", "node"],
  ["run.sh", "consul agent -node=a -rety-join=10.1.0.1\n", "rety-join", "retry-join"],
  ["n.service", "[Service]\nExecStart=/usr/bin/nomad agent -server -datacenter=a\n", "datacenter", "dc"],
  ["run.sh", "serf agent -node=a -eventhandler=run\n", "eventhandler", "event-handler"],
])("a wrong flag is one finding with a fix, in %s: %j", (path, text, wrong, right) => {
  const { session, found } = lint(path, text);
  expect(found.map(({ rule }) => rule)).toEqual(["setting-misspelt"]);

  const verified = new FixVerifier(session, (_, findings) => findings).each(found);
  const fixes = [...verified].flatMap(({ fix }) => fix ?? []);
  expect(applyFixes(fixes, () => text).texts.get(path)).toBe(text.replace(`-${wrong}`, `-${right}`));
});

it.each([
  ["-frobnicate", "warning"],
  ["-dc=moor", "error"],
  ["-config-dri", "error"],
])("%s has the severity %s, and no fix", (flag, expected) => {
  const { found } = lint("run.sh", `consul agent -server ${flag}\n`);
  expect(found.map(({ severity, fix }) => [severity, fix])).toEqual([[expected, undefined]]);
});

it.each([
  ["a variable", "compose.yml", compose("agent -server $OPTIONS -${MORE}")],
  ["another maker's image", "compose.yml", compose("agent -server -wait=5", "fen/consul")],
  ["the same in a script", "run.sh", "docker run fen/consul agent -server -wait=5\n"],
  ["a wrapper", "run.sh", "/opt/start-consul.sh agent -datacenter=moor -wait=5\n"],
  ["a request for help", "run.sh", "consul agent -help\n"],
  ["a value with a dash", "run.sh", "consul agent -server -node -first\n"],
  ["a ring's program", "run.sh", "loki -target=all -memberlist.join=loki-members\n"],
  [
    "a test of the version",
    "run.sh.j2",
    "consul agent -server \\\n{% if version < 1 %} -atlas-join {% endif %}\n",
  ],
])("no flag is wrong in %s", (_, path, text) => {
  expect(lint(path, text).found).toEqual([]);
});

it.each([
  `consul agent -encrpyt=${KEY}`,
  "nomad agent -server -consul-tokne swordfish",
  "nomad agent -server -pw-of-vault=swordfish",
])("the secret in %s isn't shown", (text) => {
  const { session, found } = lint("run.sh", text);
  const shown = found.map((each) => [
    each.message,
    excerptOf(each, new SourceText("run.sh", text), session.fleet.agents),
  ]);
  expect(shown).toHaveLength(1);
  expect(JSON.stringify(shown)).not.toContain(text.slice(-9, -1));
});
