/** `lanekeeper redact FILE`: copies a recording with pseudonyms for names, addresses and tags. */
import type { Command } from "commander";
import { redactRecording } from "../../io/files/recordings.ts";
import { warn } from "../../io/log.ts";
import { exitWith } from "../terminal.ts";

export function addCommand(program: Command): void {
  program
    .command("redact")
    .argument("<file>", "recording to read (*.lkrec)")
    .description("copy a recording with pseudonyms for names, addresses and tags")
    .option("-o, --output <file>", "output file (default: NAME.redacted.lkrec, next to the recording)")
    .action((file: string, { output }: { output?: string }) => {
      const to = output ?? `${file.replace(/\.lkrec$/, "")}.redacted.lkrec`;
      const written = redactRecording(file, to);
      if (!written.ok) process.exitCode = exitWith(2, written.error);
      else {
        if (written.value !== undefined) warn(`${file}: ${written.value}`);
        process.stdout.write(`${to}\n`);
      }
    });
}
