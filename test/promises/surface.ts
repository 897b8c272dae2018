/** What the build's manual, help and schema show, one thing a line, as `offered.txt` has it. */
import { readdirSync, readFileSync } from "node:fs";
import * as v from "valibot";
import { parse } from "yaml";
import { TOOLS } from "../../engine/cli/commands/mcp/tools.ts";
import { poolFamilies } from "../../engine/observe/metrics/poolFamilies.ts";
import { MeteredPool } from "../../engine/observe/metrics/poolMeter.ts";
import type { Printed } from "../cases/commands.ts";
import { reportOn } from "../engine/view/judged.ts";
import { samplePool } from "../webview/samplePool.ts";

/** Runs a command line without a shell, and gives its exit code and output. */
type Run = (line: string) => Promise<Printed>;

export async function surface(run: Run): Promise<ReadonlySet<string>> {
  const { out: schema } = await run("lanekeeper schema");
  const { out: rules } = await run("lanekeeper rules");
  const { $defs } = v.parse(v.object({ $defs: v.record(v.string(), v.unknown()) }), JSON.parse(schema));
  return new Set([
    ...(await commandLines(run, "lanekeeper")),
    ...Object.entries($defs).flatMap(([name, shape]) => fieldLines(name, shape)),
    ...[...rules.matchAll(/^(\S+) +(\S+)/gm)].map(([, code, id]) => `rule ${code} ${id}`),
    ...manifestLines(),
    ...metricLines(),
    ...TOOLS.map(({ name, parameters }) => `tool ${name} ${Object.keys(parameters).join(" ")}`),
    ...actionLines(),
  ]);
}

/** A command with its options and their choices, and all commands below it. */
async function commandLines(run: Run, command: string): Promise<string[]> {
  const help = (await run(command === "lanekeeper" ? "lanekeeper help --all" : `${command} --help`)).out;
  // Long descriptions go on in lines that are indented further.
  const [options = "", commands = ""] = ["Options", "Commands"].map((title) =>
    (help.match(new RegExp(`(?<=^${title}:.*\n)(?: +.*\n)+`, "gm")) ?? [])
      .join("")
      .replaceAll(/\n {4,}/g, " "),
  );
  const lines = [command];
  for (const option of options.split("\n")) {
    const names = /^ +(-.*?)(?: {2}| <| \[|$)/.exec(option)?.[1]?.split(", ") ?? [];
    const choices = /\(choices: ((?:"[^"]+"(?:, )?)+)/.exec(option)?.[1]?.match(/[^", ]+/g) ?? [];
    lines.push(...names.map((name) => `${command} ${name}`));
    lines.push(...choices.map((choice) => `${command} ${names.at(-1)}=${choice}`));
  }
  const below = [...commands.matchAll(/^ {2}([\w-]+)/gm)].flatMap(([, name = ""]) =>
    name === "help" ? [] : [name],
  );
  for (const name of below) lines.push(...(await commandLines(run, `${command} ${name}`)));
  return lines;
}

const field = v.object({
  enum: v.optional(v.array(v.unknown()), []),
  properties: v.optional(v.record(v.string(), v.unknown()), {}),
  items: v.optional(v.unknown()),
});

function fieldLines(place: string, schema: unknown): string[] {
  const { enum: values, properties, items } = v.parse(field, schema);
  return [
    `json ${place}`,
    ...values.map((value) => `json ${place}=${String(value)}`),
    ...Object.entries(properties).flatMap(([name, inner]) => fieldLines(`${place}.${name}`, inner)),
    ...(items === undefined ? [] : fieldLines(`${place}[]`, items)),
  ];
}

const manifest = v.object({
  contributes: v.object({
    commands: v.array(v.object({ command: v.string(), title: v.string() })),
    views: v.record(v.string(), v.array(v.object({ id: v.string() }))),
    configuration: v.array(v.object({ properties: v.record(v.string(), field) })),
  }),
});

function manifestLines(): string[] {
  const { contributes } = v.parse(manifest, JSON.parse(readFileSync("package.json", "utf8")));
  const { commands, views, configuration } = contributes;
  const texts = v.parse(
    v.record(v.string(), v.unknown()),
    JSON.parse(readFileSync("package.nls.json", "utf8")),
  );
  const manual = [
    "README.md",
    ...readdirSync("extension/docs")
      .filter((name) => name.endsWith(".md"))
      .map((name) => `extension/docs/${name}`),
  ]
    .map((page) => readFileSync(page, "utf8"))
    .join("")
    .replaceAll(/\s+/g, " ");
  // The manual leaves out the end of “Observe Pool (Consul, Serf, Nomad, Loki)…”.
  const isNamed = (key: string): boolean =>
    new RegExp(`${String(texts[key.slice(1, -1)]).replace(/( \(.*)?…$/, "")}…?[*_]`).test(manual);

  const settings = configuration.flatMap(({ properties }) => Object.entries(properties));
  return [
    ...settings.flatMap(([id, { enum: values, items }]) => [
      `setting ${id}`,
      ...values.map((value) => `setting ${id}=${String(value)}`),
      ...Object.keys(v.parse(field, items ?? {}).properties).map((name) => `setting ${id}[].${name}`),
    ]),
    ...commands.filter(({ title }) => isNamed(title)).map(({ command }) => `command ${command}`),
    ...Object.values(views).flatMap((group) => group.map(({ id }) => `view ${id}`)),
  ];
}

function metricLines(): string[] {
  const { counters } = new MeteredPool();
  const reading = { name: "dc1", id: "dc1", view: samplePool(2), counters };
  return poolFamilies([{ ...reading, report: reportOn(reading.view) }], true).map(
    ({ name }) => `metric ${name}`,
  );
}

function actionLines(): string[] {
  const action = v.object({ inputs: v.record(v.string(), v.unknown()) });
  const { inputs } = v.parse(action, parse(readFileSync("action.yml", "utf8")));
  return Object.keys(inputs).map((name) => `action ${name}`);
}
