/**
 * `npm run lint:validate`: what `consul validate` says about each rule's bad example, as a table in
 * test/bench/consul-validate.md. Every file is validated as one agent; a second file adds what it lacks to start.
 */
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { RULES } from "../../../engine/lint/rules/index.ts";
import type { Rule } from "../../../engine/lint/rule.ts";
import { findAgent } from "../agents/agents.ts";
import { examplesOf } from "../../engine/lint/ruleExamples.ts";
import { consulValidate } from "./askConsul.ts";

const TARGET = "test/bench/consul-validate.md";

/** `named`: it names the very mistake. `remarked`: it says something about it, and accepts. */
type Answer =
  | { readonly kind: "notConsul" | "accepted" }
  | { readonly kind: "remarked" | "refused"; readonly text: string };

const consul = findAgent("consul");
if (consul === undefined) {
  console.error("consul is not installed; `node test/run.mjs agents` fetches it on Debian");
  process.exit(2);
}

const version = /v[\d.]+/.exec(spawnSync(consul, ["version"], { encoding: "utf8" }).stdout)?.[0] ?? "?";
const rows = RULES.map((rule) => ({ rule, answer: answerTo(examplesOf(rule.id).wrong, consul) }));
writeFileSync(TARGET, table(rows, version));
console.log(`written ${TARGET}`);

function answerTo(files: Readonly<Record<string, string>>, program: string): Answer {
  const configs = Object.entries(files).filter(([name, text]) => isConsulFile(name, text));
  if (configs.length === 0) return { kind: "notConsul" };
  const answers = configs.map(([name, text]) => validate(name, text, program));
  return (
    answers.find(({ kind }) => kind === "refused") ??
    answers.find(({ kind }) => kind === "remarked") ?? { kind: "accepted" }
  );
}

function isConsulFile(name: string, text: string): boolean {
  if (!/\.(hcl|json)$/.test(name) || name.endsWith("serf.json")) return false;
  return !/^\s*(server|client|consul)\s*\{/m.test(text);
}

function validate(name: string, text: string, program: string): Answer {
  const { isAccepted, remarks } = consulValidate([program], new Map([[name, text]]));
  if (!isAccepted) return { kind: "refused", text: remarks };
  return remarks === "" ? { kind: "accepted" } : { kind: "remarked", text: remarks };
}

function table(rows: readonly { rule: Rule; answer: Answer }[], version: string): string {
  const asked = rows.filter(({ answer }) => answer.kind !== "notConsul");
  const refused = rows.filter(({ answer }) => answer.kind === "refused");
  const remarked = rows.filter(({ answer }) => answer.kind === "remarked");
  return [
    "# What `consul validate` says",
    "",
    `Consul ${version} on the bad example of each rule, each file as one agent. Made by \`npm run lint:validate\`.`,
    "",
    `Of ${rows.length} rules it can look at the examples of ${asked.length}; it refuses ${refused.length} and remarks on ${remarked.length}.`,
    "Only the answers to GM301, GM304, GM308, GM310 and GM311 are about the mistake: the community edition refuses segments as such, and the",
    "remarks on bootstrapping come for right files too.",
    "",
    "| rule | `consul validate` |",
    "| --- | --- |",
    ...rows.map(({ rule, answer }) => `| ${rule.code} \`${rule.id}\` | ${sentence(answer)} |`),
    "",
  ].join("\n");
}

function sentence(answer: Answer): string {
  switch (answer.kind) {
    case "notConsul":
      return "not a Consul configuration";
    case "accepted":
      return "accepts it";
    case "remarked":
      return `accepts it, and remarks: ${cell(answer.text)}`;
    case "refused":
      return `refuses it: ${cell(answer.text)}`;
  }
}

function cell(text: string): string {
  return text.replaceAll("|", "\\|").replace(/\s+/g, " ");
}
