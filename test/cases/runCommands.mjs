/**
 * Runs commands of the built command line one after the other in this process, which saves starting Node for each.
 * Its parent sends `{ folder, words }` and gets `{ exit, out, errors }`: what was printed on both outputs, and on stderr.
 */
import { createRequire } from "node:module";
import path from "node:path";
import process from "node:process";

const { runCommand } = createRequire(import.meta.url)(path.resolve("dist/cli.cjs"));
// A command that crashes has an exit code that no case expects.
process.on("uncaughtException", (error) =>
  process.send({ exit: -1, out: String(error), errors: String(error) }),
);

process.on("message", async ({ folder, words }) => {
  let out = "";
  let errors = "";
  for (const stream of [process.stdout, process.stderr]) {
    stream.write = (text, ...rest) => {
      out += String(text);
      if (stream === process.stderr) errors += String(text);
      rest.find((each) => typeof each === "function")?.();
      return true;
    };
  }
  process.chdir(folder);
  const exit = await runCommand(words);
  process.send({ exit, out, errors });
});
