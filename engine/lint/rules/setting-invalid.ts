/** GM310: a value that the agent refuses. */
import { msg, listed, t, textOf } from "../../base/message.ts";
import { hasLostBytes, LOST_BYTES } from "../../base/bytes.ts";
import { PRODUCTS } from "../../base/products.ts";
import type { Fix } from "../finding.ts";
import { wrongNameFixes } from "../fixes/moveSetting.ts";
import { keyLocation, programName, type Agent, type GossipProduct } from "../model/agent.ts";
import type { Assignment } from "../model/assignments.ts";
import { gossipsApart } from "../model/memberlistSystem.ts";
import type { Location } from "../model/source.ts";
import { stringOf } from "../parse/tree.ts";
import type { Rule, RuleReport, Texts } from "../rule.ts";
import { flagOf } from "../settings/flags.ts";
import { KV_STORE } from "../settings/memberlist.ts";
import { nameOf, shapeOf, type ValueProblem } from "../settings/setting.ts";
import { rowOf, SETTINGS } from "../settings/table.ts";
import { valueProblem } from "../settings/values.ts";
import { refusesValue } from "../settings/versions.ts";
import { STRAY_WORD } from "../sources/strayWord.ts";

export const settingInvalid: Rule = {
  code: "GM310",
  id: "setting-invalid",
  summary: msg`A setting has a value with which the agent won't start`,
  severity: "error",
  scope: "agent",
  *check(agent, texts) {
    const { product, settings } = agent;
    for (const word of settings.history(STRAY_WORD)) yield strayReport(product, word);
    for (const at of lostBytesOf(agent)) yield { at, message: textOf(LOST_BYTES) };

    for (const assignment of settings.all) {
      const { key, node, written } = assignment;
      if (written.includes(" ")) yield* missingEquals(product, assignment);

      const problem = valueProblem(product, assignment);
      const row = rowOf(product, key);
      if (problem === undefined || row === undefined) continue;
      // Alertmanager, Alloy and Grafana advertise a host with a port.
      if (key === "advertise_addr" && product === "memberlist" && gossipsApart(agent)) continue;

      // The agent checks the types in every file, but the content only of the value that wins.
      const isOverridden = key !== KV_STORE && settings.history(key).at(-1) !== assignment;
      if (row.readWith !== undefined && !settings.has(row.readWith)) continue;
      if (isOverridden && node.kind === shapeOf(row)) continue;

      yield misplacedPort(agent, assignment, texts) ?? reportOf(agent, assignment, problem);
    }
  },
};

/** The values with bytes that aren't UTF-8. Free-form blocks don't count, except for a tag that names the cluster. */
function lostBytesOf({ product, settings, cluster }: Agent): Location[] {
  const keys = [...settings.keys()].filter((key) => rowOf(product, key) !== undefined);
  const values = keys.flatMap((key) => settings.list(key)).map(({ value }) => value);
  return [...values, cluster.kind === "unknown" ? cluster.setting : undefined].flatMap((value) =>
    value?.known === false && hasLostBytes(value.text) ? value.at : [],
  );
}

function reportOf(agent: Agent, assignment: Assignment, problem: ValueProblem): RuleReport {
  const { at, written } = assignment;
  const { needs, repair } = problem;
  const name = programName(agent);
  // No test has seen a real ring refuse its examples.
  const isSure = refusesValue(agent, problem) && agent.product !== "memberlist";

  const reason = isSure
    ? t`${name} won't start, because \`${written}\` needs ${needs}.`
    : t`In the known versions of ${name}, \`${written}\` needs ${needs}.`;
  return {
    at,
    severity: isSure ? "error" : "warning",
    message: repair === undefined ? reason : t`${reason} Did you mean \`${JSON.stringify(repair)}\`?`,
    ...fixOf(assignment, problem),
  };
}

/** It doesn't quote the word, which may be a key, as in `-encrypt= KEY`. */
function strayReport(product: GossipProduct, { at, written, node }: Assignment): RuleReport {
  const { name } = PRODUCTS[product];
  const lost =
    stringOf(node)
      ?.match(/\S+/g)
      ?.map((flag) => `\`${flag}\``) ?? [];
  const ignored =
    lost.length === 0
      ? t`${name} ignores this word, because it is no flag.`
      : t`${name} reads no flags after this word, so it ignores ${listed(lost, Infinity)}.`;
  const effect = product === "consul" ? t`${name} won't start, because this word is no flag.` : ignored;

  if (written === "") return { at, message: t`${effect} Remove it, or put its flag before it.` };
  switch (flagOf(product, written.slice(1))?.kind) {
    case "switch":
      return { at, message: t`${effect} Write \`${written}\` alone, or \`${written}=false\`.` };
    case "list":
    case "config":
      return {
        at,
        message: t`${effect} Give each value its own \`${written}\`, and put one with blanks in quotes.`,
      };
    default:
      return { at, message: t`${effect} \`${written}\` takes one value. Put one with blanks in quotes.` };
  }
}

/** `serf_lan = 8301`: outside `ports`, the same name takes an address or a switch. */
function misplacedPort(agent: Agent, assignment: Assignment, texts: Texts): RuleReport | undefined {
  const { key, node, at, written } = assignment;
  const port = `ports.${nameOf(key)}`;
  const isPort = node.kind === "number" && node.value > 1 && node.value <= 65_535;
  if (!isPort || key === port || !SETTINGS[agent.product].has(port)) return undefined;

  return {
    at,
    message: t`${PRODUCTS[agent.product].name} won't start, because \`${written}\` takes no port here. Move it into \`ports\`.`,
    ...wrongNameFixes({ kind: "misplaced", assignment, meant: [port] }, agent, texts),
  };
}

/** Without its `=`, HCL takes a setting and its value for the labels of the block that follows. */
function* missingEquals(product: GossipProduct, assignment: Assignment): Iterable<RuleReport> {
  const { key, written, node, isVerbatim } = assignment;
  if (isVerbatim !== true || node.kind !== "object") return;

  const [name = ""] = written.split(" ");
  const row = SETTINGS[product].get(key.slice(0, -written.length) + name);
  if (row === undefined || shapeOf(row) === "object") return;
  yield {
    at: keyLocation({ ...assignment, written: name }),
    message: t`${PRODUCTS[product].name} won't start, because \`${name}\` needs = before its value.`,
  };
}

function fixOf({ at, node, from, key, written }: Assignment, { repair }: ValueProblem): { fix?: Fix } {
  if (repair === undefined || from !== "file" || !("value" in node)) return {};
  const text = JSON.stringify(repair);
  const changes = [{ kind: "values", from: [String(node.value)], to: [String(repair)] }] as const;
  return {
    fix: {
      title: t`Set ${key === KV_STORE ? written : key} to ${text}`,
      edits: [{ ...at, text, changes }],
      isSafe: false,
      reveals: "any",
    },
  };
}
