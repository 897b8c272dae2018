/** Runs `consul validate`, which reads a config and starts nothing. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";

/** Validates the files as one agent. A further file adds what every agent needs, and an example leaves out. */
export function consulValidate(
  [program = "", ...words]: readonly string[],
  files: ReadonlyMap<string, string>,
): { readonly isAccepted: boolean; readonly remarks: string } {
  const folder = mkdtempSync(path.join(tmpdir(), "lanekeeper-validate-"));
  try {
    for (const [name, text] of files) writeFileSync(path.join(folder, path.basename(name)), text);
    writeFileSync(path.join(folder, "00-rest.json"), '{"data_dir": "/tmp/consul", "bind_addr": "127.0.0.1"}');
    const run = spawnSync(program, [...words, "validate", folder], { encoding: "utf8" });
    const lines = `${run.stdout}\n${run.stderr}`.replaceAll(`${folder}/`, "").split("\n");
    const remarks = lines
      .map((line) => line.trim())
      .filter((line) => line !== "" && !/is valid!$/.test(line));
    return { isAccepted: run.status === 0, remarks: remarks.join(" ") };
  } finally {
    rmSync(folder, { recursive: true });
  }
}
