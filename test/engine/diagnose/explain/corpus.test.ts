/** Every line of our recorded logs is explained. */
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { expect, it } from "vitest";
import { explain } from "../../../../engine/diagnose/explain/explain.ts";

const FOLDER = "test/fixtures/logs";
const LOGS = readdirSync(FOLDER).filter((name) => name.endsWith(".log"));

it.each(LOGS)("explains every line of %s", (name) => {
  const text = readFileSync(path.join(FOLDER, name), "utf8");
  const { explained, messages } = explain(text);
  const unknown = explained.filter(({ answer }) => answer.kind === "unknown");
  expect(unknown.map(({ first }) => first.text)).toEqual([]);
  expect(messages).toBe(explained.reduce((sum, { count }) => sum + count, 0));
  expect(messages).toBeGreaterThanOrEqual(20);
});

it("sees the recorded logs", () => {
  expect(LOGS.length).toBeGreaterThanOrEqual(19);
});

/** One message of each kind at level info and above, from Nomad's servers, and from Loki and Tempo in one ring. */
const KINDS = "test/fixtures/logs/info";

it.each(readdirSync(KINDS))("knows 98 of 100 messages of %s", (name) => {
  const { messages, unknown, explained } = explain(readFileSync(path.join(KINDS, name), "utf8"));
  const missing = explained.filter(({ answer, causes }) => answer.kind === "unknown" && causes.length === 0);
  expect(messages).toBeGreaterThan(40);
  expect(unknown / messages, missing.map(({ first }) => first.text).join("\n")).toBeLessThanOrEqual(0.02);
});
