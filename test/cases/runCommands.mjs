/**
 * Runs commands of the built command line one after the other in this process, which saves starting Node for each.
 * Its parent sends `{ folder, words }` and gets `{ exit, out }`, where `out` is what was printed on both outputs.
 */
import process from "node:process";
import { pathToFileURL } from "node:url";

const { lanekeeper } = await import(pathToFileURL("dist/cli.mjs").href);
for (const stream of [process.stdout, process.stderr]) stream.setMaxListeners(0);
// A command that crashes has an exit code that no case expects.
process.on("uncaughtException", (error) => process.send({ exit: -1, out: String(error) }));

process.on("message", async ({ folder, words }) => {
  let out = "";
  for (const stream of [process.stdout, process.stderr]) {
    stream.write = (text, ...rest) => {
      out += String(text);
      rest.find((each) => typeof each === "function")?.();
      return true;
    };
  }
  process.chdir(folder);
  process.argv = [process.execPath, "lanekeeper", ...words];
  process.exitCode = 0;
  await lanekeeper();
  process.send({ exit: Number(process.exitCode ?? 0), out });
  process.exitCode = 0;
});
