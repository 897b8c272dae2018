/** Text edits that disable a rule: an override in `lanekeeper.yaml`, or a suppression comment. */
import type { Tools } from "../tools.ts";

type YamlTree = ReturnType<Tools["parseYaml"]>;

const ITEM = (indent: string, path: string, rule: string): string =>
  `${indent}- files: [${JSON.stringify(path)}]\n${indent}  rules:\n${indent}    ${rule}: off\n`;

/** The content of a new `lanekeeper.yaml`, with the most common settings. */
export const NEW_CONFIG = `# What Lanekeeper checks here, and how loudly.
extends: recommended # or strict

# rules:
#   gossip-encryption-missing: warning # off, information, warning, error

# Other words for some files:
# overrides:
#   - files: ["lab/"]
#     rules:
#       implicit-datacenter-join: off

# Files that are left alone, as in .gitignore:
# ignore: ["examples/"]

# Datacenters that are federated although no file here shows it:
# federations:
#   - [dc1, dc2]
`;

/** The text with one more override, which turns the rule off for the file. */
export function withOverride(text: string, { root }: YamlTree, path: string, rule: string): string {
  const insert = (at: number, what: string): string => text.slice(0, at) + what + text.slice(at);

  const list = root.entries.find(({ keys }) => keys[0]?.text === "overrides");
  if (list === undefined) {
    const gap = text === "" || text.endsWith("\n") ? "" : "\n";
    return `${text}${gap}overrides:\n${ITEM("  ", path, rule)}`;
  }

  const { value } = list;
  const { start } = value.span;
  if (value.kind === "list" && text.startsWith("[", start)) {
    const item = `{ files: [${JSON.stringify(path)}], rules: { ${rule}: off } }`;
    return insert(start + 1, value.items.length === 0 ? item : `${item}, `);
  }

  if (value.kind === "list") {
    const lineStart = text.lastIndexOf("\n", start) + 1;
    return insert(lineStart, ITEM(text.slice(lineStart, start), path, rule));
  }

  const lineEnd = text.indexOf("\n", start);
  return lineEnd < 0 ? `${text}\n${ITEM("  ", path, rule)}` : insert(lineEnd + 1, ITEM("  ", path, rule));
}

/**
 * Whether a comment can be inserted above a line. Not in JSON, even inside a script or playbook, and not
 * after a `\`, where it would end the shell command.
 */
export function takesComment(fileName: string, languageId: string, above: string, line: string): boolean {
  if (languageId === "json" || fileName.endsWith(".json") || above.endsWith("\\")) return false;
  return fileName.endsWith(".hcl") || !/^\s*["{}[\]]/.test(line);
}

/** The comment to insert above `line` to disable a rule for it, with the same indentation. */
export function suppressionComment(line: string, rule: string, reason: string): string {
  const indent = /^\s*/.exec(line)?.[0] ?? "";
  const why = reason.trim() === "" ? "" : ` -- ${reason.trim()}`;
  return `${indent}# lanekeeper-disable-next-line ${rule}${why}\n`;
}
