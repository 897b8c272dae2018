/** The manual's table of metrics is made from the code. `UPDATE=1` rewrites it; then run `npm run format`. */
import { readFileSync, writeFileSync } from "node:fs";
import { expect, it } from "vitest";
import { deliveryFamilies } from "../../engine/observe/metrics/deliveryFamilies.ts";
import { poolFamilies } from "../../engine/observe/metrics/poolFamilies.ts";

const SUFFIXES: Readonly<Record<string, string>> = { counter: "_total", info: "_info" };

function metrics(): string[][] {
  return [...deliveryFamilies([]), ...poolFamilies([], true)].map(({ name, type, help }) => [
    `\`${name}${SUFFIXES[type] ?? ""}\``,
    type,
    help,
  ]);
}

it("the manual lists all metrics as they are", () => {
  const page = "extension/docs/metrics.md";
  const rows = metrics().map((cells) => `| ${cells.join(" | ")} |`);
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
