#!/usr/bin/env node
/** Where the command begins, as `dist/lanekeeper.cjs`. The build gives the commands that people wait for a small bundle. */
import { existsSync } from "node:fs";
import type * as v8 from "node:v8";
import { loadBundle } from "./loadBundle.ts";
import type * as programs from "./programs.ts";
import { VERSION } from "../base/version.ts";

const OLDEST = 20;

function run(words: readonly string[]): Promise<void> {
  const [first = ""] = words;
  const asksForHelp = words.includes("--help") || words.includes("-h");
  const command = /^[a-z][a-z-]*$/.test(first) ? first : "help";
  // The observer would be a third of the linter's bundle.
  const hasOwn =
    !words.some((word) => word.startsWith("--against")) && existsSync(`${__dirname}/engine.${command}.cjs`);
  if (command === "diagnose" || command === "explain") compilePatternsOnce();
  const bundle = loadBundle(hasOwn ? `engine.${command}` : "engine", asksForHelp ? "help" : command);
  return (bundle as typeof programs).lanekeeper();
}

/** V8 compiles a regular expression for its interpreter, and at its second use again. Readers of text have hundreds. */
function compilePatternsOnce(): void {
  // Opens these first: with another flag, V8 refuses the compiled code of the modules that they load.
  for (const stream of ["stdout", "stderr"]) Reflect.get(process, stream);
  (module.require("node:v8") as typeof v8).setFlagsFromString("--no-regexp-tier-up");
}

export function start(): void {
  const words = process.argv.slice(2);
  if (Number.parseInt(process.versions.node) < OLDEST) {
    process.stderr.write(
      `lanekeeper needs Node ${OLDEST} or newer; this is Node ${process.versions.node}.\n`,
    );
    process.exitCode = 2;
  } else if (words[0] === "--version" || words[0] === "-V") process.stdout.write(`${VERSION}\n`);
  else void run(words);
}

if (require.main === module) start();
