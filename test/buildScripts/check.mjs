/**
 * `npm run check`: types, linters, format, layer rules, unused code, the names of types and the paths that pages name,
 * two at a time. Every check runs even if another fails.
 *
 *   npm run check [code | imports | components]
 */
import { spawn } from "node:child_process";
import { delimiter } from "node:path";

const COMPILER = "node node_modules/typescript-native/bin/tsc -b";
/** The slowest first, so that both cores are busy to the end. */
const GROUPS = {
  components: ["npm run --silent eslint", "svelte-check --tsconfig webview/tsconfig.json --fail-on-warnings"],
  imports: ["depcruise engine extension webview --config .dependency-cruiser.mjs", "knip"],
  code: [
    "oxlint",
    "oxfmt --check",
    "node test/buildScripts/typeNames.mjs",
    "node test/buildScripts/pagePaths.mjs",
  ],
};

const waiting = GROUPS[process.argv[2]] ?? Object.values(GROUPS).flat();
const env = { ...process.env, PATH: `node_modules/.bin${delimiter}${process.env.PATH}` };
const failed = [];
// Other checks read the declarations that it writes.
await check(COMPILER);
await Promise.all([checkWaiting(), checkWaiting()]);
if (failed.length > 0) console.log(`\nfailed:\n${failed.join("\n")}`);
process.exitCode = failed.length === 0 ? 0 : 1;

async function checkWaiting() {
  while (waiting.length > 0) await check(waiting.shift());
}

/** Runs a command; prints its output only if it fails. */
function check(command) {
  const started = performance.now();
  const child = spawn(command, { shell: true, env, stdio: ["ignore", "pipe", "pipe"] });
  let output = "";
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding("utf8").on("data", (text) => (output += text));
  return new Promise((resolve) => {
    child.on("close", (code) => {
      const seconds = Math.round((performance.now() - started) / 1000);
      console.log(`${code === 0 ? "ok" : "FAILED"}  ${command.replace(/ --(?!silent).*/, "")}  ${seconds} s`);
      if (code !== 0) {
        console.log(output.trimEnd());
        failed.push(command);
      }
      resolve();
    });
  });
}
