/** Finds an agent's config in a text. Only the linter reads it: its addresses are neither members nor peers. */
import type { ParsedBlock, BlockReader } from "./block.ts";
import { HEAD_CHARS } from "./tokens.ts";

/** Settings that nearly every config has one of, and that no output of a command has. */
const SETTING =
  "data_dir|(?:bind|advertise|client)_addr|(?:retry|start|server)_join(?:_wan)?|bootstrap_expect|encrypt(?:_key)?|node_name";
const HAS_SETTING = new RegExp(
  String.raw`^\s*(?:${SETTING})\s*(?:=\s*["[\d{$]|\{)|(?:^|[{,])\s*"(?:${SETTING})"\s*:|^memberlist:$`,
);

/** An assignment or a block of HCL, an object of JSON or one of its fields, or a block of YAML. */
const FIRST_LINE =
  /^\s*(?:\w+ *= *(?:["[\d{$]|true|false)|\w+(?: "[^"]*")? *\{|\{\s*(?:"|$)|"\w+"\s*:)|^\w+:$/;
/** What else may follow: comments, items of lists, closing brackets, tags of templates, and YAML's indented lines. */
const NEXT_LINE = /^$|^\s*(?:#|\/\/|["\]}{])|^\s+[\w-]/;
const LINES_MAX = 2_000;

export function configReader(): BlockReader {
  let untried = 0;
  return (lines, at): ParsedBlock | undefined => {
    if (at < untried || !FIRST_LINE.test(headOf(lines[at]))) return undefined;
    untried = endOfValues(lines, at);
    const isConfig = lines.slice(at, untried).some((line) => HAS_SETTING.test(headOf(line)));
    return isConfig ? { kind: "config", next: untried } : undefined;
  };
}

/** An object of JSON ends with its brace. A comment or a blank line belongs to a config only if more of it follows. */
function endOfValues(lines: readonly string[], first: number): number {
  const isObject = headOf(lines[first]).trimStart().startsWith("{");
  let depth = 0;
  let end = first;
  for (let at = first; at < lines.length && at < first + LINES_MAX; at += 1) {
    const line = headOf(lines[at]);
    const beginsValue = depth === 0 && at > first && /^\s*(?:\{(?![{%])|\[|[A-Z])/.test(line);
    if (beginsValue || !(FIRST_LINE.test(line) || NEXT_LINE.test(line))) break;

    depth += line.split(/[[{]/).length - line.split(/[\]}]/).length;
    if (!/^\s*(?:#|\/\/|$)/.test(line)) end = at + 1;
    if (isObject && depth <= 0) break;
  }
  return end;
}

function headOf(line = ""): string {
  return line.slice(0, HEAD_CHARS);
}
