/** The manual's tables of metrics and settings are made from the code. `UPDATE=1` rewrites them; then run `npm run format`. */
import { readFileSync, writeFileSync } from "node:fs";
import { expect, it } from "vitest";
import { poolFamilies } from "../../engine/observe/metrics/poolFamilies.ts";

interface Setting {
  readonly default: unknown;
  readonly description?: string;
  readonly markdownDescription?: string;
  readonly deprecationMessage?: string;
}

const SUFFIXES: Readonly<Record<string, string>> = { counter: "_total", info: "_info" };

function metrics(): string[][] {
  return poolFamilies([], true).map(({ name, type, help }) => [
    `\`${name}${SUFFIXES[type] ?? ""}\``,
    type,
    help,
  ]);
}

function settings(): string[][] {
  const texts = JSON.parse(readFileSync("package.nls.json", "utf8")) as Record<string, string>;
  const { contributes } = JSON.parse(readFileSync("package.json", "utf8")) as {
    contributes: { configuration: { properties: Record<string, Setting> }[] };
  };

  return [contributes.configuration]
    .flat()
    .flatMap(({ properties }) => Object.entries(properties))
    .filter(([, { deprecationMessage }]) => deprecationMessage === undefined)
    .map(([name, setting]) => {
      const text = texts[(setting.description ?? setting.markdownDescription ?? "").slice(1, -1)] ?? "";
      return [`\`${name}\``, `\`${JSON.stringify(setting.default)}\``, text.replaceAll("*", "_")];
    });
}

it.each([
  ["metrics", metrics],
  ["settings", settings],
])("the manual lists all %s as they are", (name, rowsOf) => {
  const page = `extension/docs/${name}.md`;
  const rows = rowsOf().map((cells) => `| ${cells.join(" | ")} |`);
  const read = (): string[] => readFileSync(page, "utf8").trimEnd().split("\n");
  const isRow = (line: string): boolean => line.startsWith("| `");

  if (process.env["UPDATE"] === "1")
    writeFileSync(page, [...read().filter((line) => !isRow(line)), ...rows, ""].join("\n"));
  expect(
    read()
      .filter(isRow)
      .map((line) => line.replace(/ +/g, " ")),
  ).toEqual(rows);
});
