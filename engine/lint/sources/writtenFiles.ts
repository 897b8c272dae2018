/**
 * Finds config files that provisioning writes to a machine: heredocs in shell scripts, Terraform or
 * CloudFormation, and file contents in cloud-init, Ansible or Butane.
 */
import type { Document } from "../model/assignments.ts";
import type { Fragment } from "../model/facts.ts";
import type { Source, Location } from "../model/source.ts";
import { entryOf, findBelow, nodeAt, stringOf } from "../parse/tree.ts";
import { embeddedDocument, embeddedText, unescaped, type EmbeddedText } from "./embedded.ts";
import { readFragment } from "./fragment.ts";
import { withoutCommentLines } from "./shellWords.ts";

const OPENING = /<<[-~]?[ \t]*(["']?)([A-Za-z_]\w*)\1/g;
/** `> /etc/consul.d/consul.hcl`, `| sudo tee -a "$DIR/server.json"`. */
const TARGET = /(?:>|\btee\b(?:[ \t]+-[\w-]+)*)[ \t]*["']?([^\s"'|;&<>]+\.(?:hcl|json))(?![\w.])/;

/** `> "$CONFIG"`. */
const COMPUTED_TARGET = /(?:>|\btee\b(?:[ \t]+-[\w-]+)*)[ \t]*"?(\$\{?\w+\}?)"?(?:\s|<)/;
/** Longer lines were generated, not written as commands, and are skipped. */
const LINE_CHARS_MAX = 2_000;

/** Finds agent configs in heredocs. One that is not written to a config file may hold a script with more. */
export function readHeredocs(source: Source): Fragment[] {
  const { text } = source;
  const found: Fragment[] = [];
  OPENING.lastIndex = 0;
  for (let match = OPENING.exec(text); match !== null; match = OPENING.exec(text)) {
    const lineStart = text.lastIndexOf("\n", match.index) + 1;
    const start = text.indexOf("\n", match.index) + 1;
    if (start === 0) break;
    if (start - lineStart > LINE_CHARS_MAX) {
      OPENING.lastIndex = start;
      continue;
    }
    const line = text.slice(lineStart, start);
    if (withoutCommentLines(line).trim() === "") continue;
    const named = TARGET.exec(line)?.[1];
    const target = named ?? computedTarget(line, text, start);
    if (target === undefined) continue;
    const end = new RegExp(`^[ \\t]*${match[2] ?? ""}[ \\t]*$`, "m").exec(text.slice(start));
    // A heredoc without its end reaches to the end of the file.
    if (end === null) break;
    const body = { text: text.slice(start, start + end.index), offsetOf: (index: number) => start + index };
    const fragments = written(source, target, body, source.where(match.index, start - 1));
    // The other files in the target folder are unknown.
    found.push(...fragments.map((one) => (named === undefined ? { ...one, isTemplate: true } : one)));
    OPENING.lastIndex = start + end.index;
  }
  return found.length === 0 ? found : [...found, ...rendered(source)];
}

/** A heredoc that goes to a variable's file is a config if a join list comes before any further heredoc. */
function computedTarget(line: string, text: string, start: number): string | undefined {
  const next = text.indexOf("<<", start);
  const body = text.slice(start, next === -1 ? undefined : next);
  const isConfig = !body.startsWith("#!") && /_join(?:_wan)?"?\s*[:=]\s*\[/.test(body);
  return isConfig ? COMPUTED_TARGET.exec(line)?.[1] : undefined;
}

/** A fragment with unknown settings, for config that consul-template or Vault Agent renders later. */
function rendered(source: Source): Fragment[] {
  const targets = withoutCommentLines(source.text).matchAll(
    /\bdestination[ \t]*=[ \t]*"([^"\n]+\.(?:hcl|json))"/g,
  );
  return [...targets].map(({ 0: whole, 1: target = "", index }) => ({
    path: source.path,
    id: `${source.path}#${target}@${index}`,
    products: ["consul", "nomad", "serf"],
    system: "consul",
    assignments: [],
    home: source.where(index, index + whole.length),
    alone: "part",
    nameScope: "",
    writtenTo: target,
    isTemplate: true,
  }));
}

/** `echo '{ … }' > /etc/consul.d/join.json`, or through `tee`. */
export function readEchoes(source: Source): Fragment[] {
  const echoes = withoutCommentLines(source.text).matchAll(
    /\b(?:echo|printf)[ \t]+(?:-\w+[ \t]+)*('[^']*'|"[^"\\]*(?:\\[^][^"\\]*)*"|\{ *\\"[^\n>|]*\})([^\n]*)/g,
  );
  return [...echoes].flatMap(({ 0: whole, 1: quoted = "", 2: rest = "", index }) => {
    const target = TARGET.exec(rest)?.[1];
    if (target === undefined || target.startsWith("/tmp/")) return [];
    const end = index + whole.length - rest.length;
    const span = { start: end - quoted.length, end };
    const body = echoed(quoted, span.start) ?? embeddedText(source, { kind: "string", span, value: "" });
    return written(source, target, body, source.where(span.start, span.end));
  });
}

/** JSON without quotes around it, and the lines of a Dockerfile that end in `\n\`. */
function echoed(word: string, start: number): EmbeddedText | undefined {
  if (word.startsWith("{")) return unescaped(word, start);
  return word.includes("\\n") && word.startsWith("'") ? unescaped(word.slice(1, -1), start + 1) : undefined;
}

/**
 * A file's path beside its text: `{ path: /etc/consul.d/consul.hcl, content: … }` of cloud-init, `dest` of
 * Ansible's copy, `contents.inline` of Butane.
 */
export function readFileContents(source: Source, document: Document): readonly Fragment[] {
  return findBelow(document.root, (node) => {
    const target = stringOf(entryOf(node, "path")?.value ?? entryOf(node, "dest")?.value) ?? "";
    const content = entryOf(node, "content")?.value ?? nodeAt(node, "contents", "inline");
    return content?.kind === "string" && /\.(?:hcl|json)$/.test(target)
      ? written(source, target, embeddedText(source, content), document.locate(content.span))
      : undefined;
  });
}

function written(source: Source, target: string, body: EmbeddedText, home: Location): Fragment[] {
  const { document, isJson, isTemplate } = embeddedDocument(source, body);
  const fragment = readFragment(source, document, isJson, isTemplate);
  if (fragment === undefined) return [];
  const id = `${source.path}#${target}@${home.span.start}`;
  return [{ ...fragment, id, home, writtenTo: target }];
}
