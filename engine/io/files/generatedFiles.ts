/** Scripts, rules and documents that Lanekeeper generates. Each may replace an earlier one, but no file of the user. */
import path from "node:path";
import { t } from "../../base/message.ts";
import type { OutputFile } from "./writeFiles.ts";
import { decodeText } from "./decodeText.ts";

/** How generated files begin, in this release and in earlier ones. */
const HEADERS: readonly RegExp[] = [
  /^(?:#!.*\s+)?# (?:Removes the )?Lanekeeper (?:rule set|(?:force-leave|cure) commands) /,
  /^# (?:Rule set `|Unmix runbook )\w/,
  // A runbook's peers.json, which can't have a comment.
  /^\[\n {2}\{\n {4}"id": "[\w-]+",\n {4}"address": "[^"]+",\n {4}"non_voter": false\n/,
  // `collect`
  /^#!\/bin\/sh\n# Gathers what "lanekeeper diagnose" /,
  // `cluster export`
  /^# .* as real \w+ agents, for tests: nothing is kept\./,
  // One side's file of the format `consul-allowed-cidrs`, which has no other line.
  /^serf_[lw]an_allowed_cidrs = \[.*\]\s*$/,
];

export function generatedFile(file: string, text: string): OutputFile {
  return { path: file, content: text, mode: file.endsWith(".sh") ? 0o755 : 0o644, whyKeep };
}

export function generatedFilesIn(
  folder: string,
  files: readonly { readonly name: string; readonly text: string }[],
): OutputFile[] {
  return files.map(({ name, text }) => generatedFile(path.join(folder, name), text));
}

function whyKeep(existing: Buffer): string | undefined {
  const text = decodeText(existing);
  return HEADERS.some((header) => header.test(text))
    ? undefined
    : t`it exists, and Lanekeeper didn't write it. Move it away, or choose another place for the output`;
}
