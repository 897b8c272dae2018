/**
 * `npm run check`: types, linters, format, layer rules and unused code, in two queues for two cores. Every
 * check runs even if another fails.
 */
import { spawn } from "node:child_process";
import { delimiter } from "node:path";

const QUEUES = [
  [
    "node node_modules/typescript-native/bin/tsc -b",
    "npm run --silent lint",
    "svelte-check --tsconfig webview/tsconfig.json --fail-on-warnings",
  ],
  ["oxfmt --check", "depcruise engine extension webview --config .dependency-cruiser.mjs", "knip"],
];

const env = { ...process.env, PATH: `node_modules/.bin${delimiter}${process.env.PATH}` };
const failed = [];
await Promise.all(
  QUEUES.map(async (commands) => {
    for (const command of commands) if (!(await passes(command))) failed.push(command);
  }),
);
if (failed.length > 0) console.log(`\nfailed:\n${failed.join("\n")}`);
process.exitCode = failed.length === 0 ? 0 : 1;

/** Runs a command; prints its output only if it fails. */
function passes(command) {
  const started = performance.now();
  const child = spawn(command, { shell: true, env, stdio: ["ignore", "pipe", "pipe"] });
  let output = "";
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding("utf8").on("data", (text) => (output += text));
  return new Promise((resolve) => {
    child.on("close", (code) => {
      const seconds = Math.round((performance.now() - started) / 1000);
      console.log(`${code === 0 ? "ok" : "FAILED"}  ${command.replace(/ --(?!silent).*/, "")}  ${seconds} s`);
      if (code !== 0) console.log(output.trimEnd());
      resolve(code === 0);
    });
  });
}
