/** With `log_json`, an agent prints no banner, sorts its fields by name, and writes some of them as objects. */
import { readdirSync, readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { diagnose } from "../answer/answer.ts";

const LINE = /^ *(\S+Z) \[(\w+)\] +([\w.-]+): (.*?)(?:: ([\w-]+=.*))?$/gm;
const FIELD = /(backoff time|[\w-]+)=("(?:[^"\\]|\\.)*"|\[.*?\]|\S*)/g;

function valueOf(name: string, text: string): unknown {
  const [, suffrage, ID, Address] = /^"\{(Voter|Nonvoter) (\S+) (\S+)\}"$/.exec(text) ?? [];
  if (suffrage !== undefined) return { Suffrage: suffrage === "Voter" ? 0 : 1, ID, Address };

  const [IP, port] = text.split(":");
  return name === "addr" ? { IP, Port: Number(port), Zone: "" } : text.replace(/^"|"$/g, "");
}

function asJson(log: string): string {
  const records = [...log.matchAll(LINE)].map(([, time, level = "", logger, message, fields = ""]) => ({
    "@level": level.toLowerCase(),
    "@message": message,
    "@module": logger,
    "@timestamp": time,
    ...Object.fromEntries(
      [...fields.matchAll(FIELD)].sort().map(([, name = "", text = ""]) => [name, valueOf(name, text)]),
    ),
  }));
  return records.map((record) => JSON.stringify(record)).join("\n");
}

function answerTo(text: string): string {
  const { verdict, findings } = diagnose([{ name: "log", text }]);
  return [verdict, ...findings.map(({ kind }) => kind)].join();
}

const SCENES = readdirSync("test/fixtures/scenes").filter((name) => /^(?:consul-1\.21|nomad)/.test(name));

it.each(SCENES)("the logs of %s get the same answers in JSON", (scene) => {
  const folder = `test/fixtures/scenes/${scene}`;
  for (const file of readdirSync(folder).filter((name) => name.endsWith(".log"))) {
    const log = readFileSync(`${folder}/${file}`, "utf8");
    expect(`${file} ${answerTo(asJson(log))}`).toBe(`${file} ${answerTo(log)}`);
  }
});
