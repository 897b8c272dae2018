import { execFile } from "node:child_process";
import { promisify } from "node:util";

/** Runs a script of this folder, and returns the JSON of its last line. */
export async function resultOf<Result>(script: "scenes" | "year", argument: number): Promise<Result> {
  const words = ["test/script.mjs", `test/longWatch/${script}.ts`, `${argument}`];
  const { stdout } = await promisify(execFile)(process.execPath, words);
  return JSON.parse(stdout.trimEnd().split("\n").at(-1) ?? "") as Result;
}
