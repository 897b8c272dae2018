/**
 * Recognizes an agent's config file (HCL, JSON or YAML) inside a pasted text, so that the parser sets it aside. Otherwise
 * a line such as `retry_join = ["10.1.0.1:8300"]` might be mistaken for a list of members or Raft peers. Interpreting
 * configs is the linter's job.
 */
import type { ParsedBlock, BlockReader } from "./block.ts";
import { HEAD_CHARS } from "./tokens.ts";

/** Nearly every config has one of these settings, and no command's output has any. */
const SETTING =
  "data_dir|(?:bind|advertise|client)_addr|(?:retry|start|server)_join(?:_wan)?|bootstrap_expect|encrypt(?:_key)?|node_name";
const HAS_SETTING = new RegExp(
  String.raw`^\s*(?:${SETTING})\s*(?:=\s*["[\d{$]|\{)|(?:^|[{,])\s*"(?:${SETTING})"\s*:|^memberlist:$`,
);

/**
 * A line that may begin a config: `server = true` or `ports {` in HCL, `{` or `"server":` in JSON, `memberlist:` in
 * YAML.
 */
const FIRST_LINE =
  /^\s*(?:\w+ *= *(?:["[\d{$]|true|false)|\w+(?: "[^"]*")? *\{|\{\s*(?:"|$)|"\w+"\s*:)|^\w+:$/;
/** Other lines that may continue a config: comments, list items, closing brackets, template tags, and indented YAML. */
const NEXT_LINE = /^$|^\s*(?:#|\/\/|["\]}{])|^\s+[\w-]/;
const YAML_KEY = /^\w+:$/;
const LINES_MAX = 2_000;

/** Creates the reader. It remembers how far it has looked (`untried`), so that no line is searched twice. */
export function configReader(): BlockReader {
  let untried = 0;
  return (lines, at): ParsedBlock | undefined => {
    if (at < untried || !FIRST_LINE.test(headOf(lines[at]))) return undefined;
    untried = endOfValues(lines, at);
    const isConfig = lines.slice(at, untried).some((line) => HAS_SETTING.test(headOf(line)));
    return isConfig ? { kind: "config", next: untried } : undefined;
  };
}

/**
 * Returns the index after the last line of the config that may begin at `first`. A JSON object ends at its closing
 * brace, and HCL at a line of another syntax, such as the `agent:` of `consul info`. A comment or a blank line is included only if more settings follow it.
 */
function endOfValues(lines: readonly string[], first: number): number {
  const isObject = headOf(lines[first]).trimStart().startsWith("{");
  const isYaml = YAML_KEY.test(headOf(lines[first]));
  let depth = 0;
  let end = first;
  for (let at = first; at < lines.length && at < first + LINES_MAX; at += 1) {
    const line = headOf(lines[at]);
    const beginsValue = depth === 0 && at > first && /^\s*(?:\{(?![{%])|\[|[A-Z])/.test(line);
    const isOtherSyntax = depth === 0 && /^\w/.test(line) && YAML_KEY.test(line) !== isYaml;
    if (beginsValue || isOtherSyntax || !(FIRST_LINE.test(line) || NEXT_LINE.test(line))) break;

    depth += line.split(/[[{]/).length - line.split(/[\]}]/).length;
    if (!/^\s*(?:#|\/\/|$)/.test(line)) end = at + 1;
    if (isObject && depth <= 0) break;
  }
  return end;
}

function headOf(line = ""): string {
  return line.slice(0, HEAD_CHARS);
}
