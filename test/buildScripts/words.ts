/** Finds the texts in a source file that can be translated, and those that were forgotten. */
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { parse } from "svelte/compiler";
import { isSentence } from "../../engine/base/message.ts";
import { sentenceOf } from "../../engine/diagnose/steps/placeholders.ts";
import { CATALOG } from "../../engine/diagnose/catalog/catalog.ts";
import { USUAL_CAUSES } from "../../engine/diagnose/catalog/usualCauses.ts";
import { CAUSES } from "../../engine/diagnose/catalog/causes.ts";

/** What only the command line prints, which is English. */
const COMMAND_LINE =
  /^engine\/(cli|service(?!\/watch\/healthCheck)|observe\/metrics|lint\/report)\/|\/(dataFolder|nextStart|assertion|webhook|metricsServer|healthz)\.ts$/;

/** Files whose texts aren't translated, unless they ask for it. */
const ENGLISH_ONLY = [
  // Input that only the command line reads.
  /^engine\/io\/(network\/access\/(apiAccess|clusterAccess)|files\/(debugArchive|decodeText|readText|rulePages|runbookFolder|startFiles|workspaceFiles))\.ts/,
  /^engine\/workers\/(experimentThreads|parentPort)\.ts/,
  // Protocols and parsers: the words of agents, and of the wire.
  /^engine\/(protocol\/(wire|swim|serf)|simulate\/(world|experiments)|diagnose\/(evidence|input))\/|\/products\/mergeGuards\.ts/,
  // What is written into files that others run or read.
  /\/firewall\/(formats\/|ports\.ts)|\/runbook\/(leaveFormats|forceLeaveScript)\.ts/,
  /\/recording\/(writer|redact)\.ts|\/testCluster\/export\.ts/,
  // The catalog of log lines, whose texts `allPatterns` takes as data.
  /\/diagnose\/catalog\//,
  // Keys of maps, and names of ports.
  /^engine\/lint\/(sources\/(?!readFacts)|model\/(clusters|contacts|lane|nomadDiscovery|relation)\.ts)/,
];

/** All source files, with what VS Code may show of them. */
export function shownSources(): ReturnType<typeof wordsIn> {
  return wordsIn(["engine", "extension", "webview"])
    .filter(({ file }) => !COMMAND_LINE.test(file))
    .map((source) =>
      ENGLISH_ONLY.some((files) => files.test(source.file)) ? { ...source, forgotten: [] } : source,
    );
}

/** The keys of a translation. */
export function allPatterns(): string[] {
  const explained = [...CATALOG, ...CAUSES]
    .flatMap(({ means, usually = [], todo }) => [means, usually, todo].flat())
    .concat(Object.values(USUAL_CAUSES))
    .map((text) => sentenceOf(text))
    .flatMap((sentence) => [sentence, ...sentence.args.filter(isSentence)]);
  const written = shownSources().flatMap(({ keys }) => keys.map(({ text }) => text));
  const all = new Set([...written, ...explained.map(({ pattern }) => pattern)]);
  return [...all].filter((pattern) => /\p{L}/u.test(pattern)).sort();
}

export interface Text {
  readonly line: number;
  readonly text: string;
}

export interface FileWords {
  readonly keys: readonly Text[];
  /** Texts that users would read in English, whatever their language is. */
  readonly forgotten: readonly Text[];
  /** Texts that are translated while the file loads. */
  readonly early: readonly Text[];
}

/** The texts of all source files in some folders. */
function wordsIn(folders: readonly string[]): readonly (FileWords & { readonly file: string })[] {
  return folders
    .flatMap((folder) =>
      readdirSync(folder, { recursive: true, encoding: "utf8" }).map(
        (file) => `${folder}/${file.replaceAll(path.sep, "/")}`,
      ),
    )
    .filter((file) => /\.(ts|svelte)$/.test(file) && !file.endsWith(".d.ts"))
    .sort()
    .map((file) => ({ file, ...wordsOf(file, readFileSync(file, "utf8")) }));
}

/** A syntax node of JavaScript, TypeScript or markup, from Svelte's compiler. */
interface Node {
  readonly type: string;
  readonly start: number;
  readonly [field: string]: unknown;
}

/** Looks like text for users: two words in a row, a word beside a value (`{}`), or one word that begins like a label. */
const READS = /\p{L}{2}\p{P}* [\p{L}{]|\} \p{L}{2}|^\p{Lu}\p{Ll}+$/u;
/** Looks like text but is code: format, selectors, YAML, metrics, files, keys. */
const CODE =
  /px\b|^color-mix|-src |\brole=|textarea|^\(prefers|^\{ |^(memberlist|serf)\.|^(\w+file|Canvas|Esc|Escape|Enter|Home|End|Page\w+|Arrow\w+)$/;
/** A line of shell. */
const COMMAND =
  /^(consul|nomad|serf|lanekeeper|sh|curl|kubectl|systemctl|journalctl|awk|rm|cp|cat|chown|until|sleep) |^\{\} (operator|inspect|restore|min$|[kM]B$)|^ ?-|^Basic |&&|\|\|/;
/** Names, which are the same in every language. */
const NAMES = /Lanekeeper|VS Code|GitHub Actions|^(Serf|memberlist|pre-commit)$|\$\([\w-]+\)/g;
/** Attributes and fields in which even a single word is for users. */
const READ_FIELDS =
  /^(title|label|caption|corner|placeholder|alt|unit|words?|detail|tooltip|aria-(label|description|valuetext))$/;

/** Reads TypeScript or a component. A comment that says "stays English", above a text or at the file's head, exempts it. */
function wordsOf(file: string, text: string): FileWords {
  const source = file.endsWith(".svelte")
    ? text
    : `<script lang="ts">${text.replace(/^#!.*/, "").replaceAll("</script", "<_script")}</script>`;
  const keys: Text[] = [];
  const forgotten: Text[] = [];
  const early: Text[] = [];
  let functions = 0;

  function textAt({ start }: Node, words: string): Text {
    return { line: source.slice(0, start).split("\n").length, text: words };
  }

  function read(node: Node, words: string): void {
    const { start } = node;
    const above = source.slice(source.lastIndexOf("\n\n", start), start);
    const head = /^[^]*?\*\//.exec(source)?.[0] ?? "";
    if (/\bstays?\s+(\* )?English\b/i.test(head + above)) return;
    forgotten.push(textAt(node, words.trim()));
  }

  function readCode(node: Node, words: string, reads = READS): void {
    // Text with several lines is the content of a generated file.
    const isFile = words.includes("\n");
    // The engine reads foreign fields, such as `Members`, and writes commands.
    if (file.startsWith("engine/") && (!words.trim().includes(" ") || COMMAND.test(words))) return;
    if (!isFile && !CODE.test(words) && reads.test(words.replace(NAMES, "").trim())) read(node, words);
  }

  function visit(value: unknown): void {
    if (Array.isArray(value)) value.forEach(visit);
    else if (isNode(value)) visitNode(value);
  }

  function visitNode(node: Node): void {
    const { type, name, value, quasi, callee, property } = node;
    if (type === "TaggedTemplateExpression" && isNode(quasi) && /^(t|msg)$/.test(nameOf(node["tag"]))) {
      const words = templateText(quasi, (i) => `{${i}}`).replace(/\s*\n\s*/g, " ");
      keys.push(textAt(node, words));
      if (functions === 0 && nameOf(node["tag"]) === "t") early.push(textAt(node, words));
      return visit(quasi["expressions"]);
    }
    if (type === "CallExpression" && isNode(callee) && /^log$|^l10n$/.test(nameOf(callee["object"]))) {
      const [first, ...others] = node["arguments"] as readonly Node[];
      if (nameOf(callee["property"]) === "t") keys.push(textAt(node, String(first?.["value"])));
      return visit(others);
    }
    // A broken invariant is for us, a pattern for the machine.
    if (file.startsWith("engine/") && /^(assert|\w*Error|RegExp|raw)$/.test(nameOf(callee ?? node["tag"])))
      return;
    if (
      type === "Property" &&
      READ_FIELDS.test(nameOf(node["key"])) &&
      isNode(value) &&
      value.type === "Literal"
    )
      return readCode(value, String(value["value"]), /\p{L}{2}/u);
    if (type === "Literal" && typeof value === "string") return readCode(node, value);
    if (type === "TemplateLiteral") readCode(node, templateText(node));
    if (type === "Text" && /\p{L}{2}/u.test(String(node["data"]))) return read(node, String(node["data"]));
    if (type === "Attribute" && Array.isArray(value) && !READ_FIELDS.test(String(name)))
      return visit(value.filter((part: Node) => part.type !== "Text"));
    if (type === "Property" && node["computed"] === false) return visit(value);
    // Users never read types, imports, names of fields, or values that a key is compared with.
    if (/^(TS(?!As|Satisfies|NonNull)|Import|ExportAll)/.test(type)) return;
    if (type === "MemberExpression" && isNode(property) && property.type === "Literal")
      return visit(node["object"]);
    if (type === "BinaryExpression" && /^[!=]==$/.test(String(node["operator"])))
      return visit([node["left"], node["right"]].filter((side) => isNode(side) && side.type !== "Literal"));
    const isFunction = Number(/Function|PropertyDefinition/.test(type));
    functions += isFunction;
    for (const [field, part] of Object.entries(node)) if (field !== "source") visit(part);
    functions -= isFunction;
  }

  const { fragment, instance, module } = parse(source, { modern: true });
  visit([fragment, instance?.content, module?.content]);
  return { keys, forgotten, early };
}

function isNode(value: unknown): value is Node {
  return typeof value === "object" && value !== null && "type" in value && typeof value.type === "string";
}

/** The last part of a name: `t` of `t`, `log` of `this.log`. */
function nameOf(value: unknown): string {
  if (!isNode(value)) return "";
  return value.type === "MemberExpression" ? nameOf(value["property"]) : String(value["name"]);
}

/** The text with placeholders, such as `as seen by {}`. */
function templateText({ quasis }: Node, place: (index: number) => string = () => "{}"): string {
  const parts = (quasis as readonly { readonly value: { readonly cooked: string } }[]).map(
    ({ value }) => value.cooked,
  );
  return parts.map((part, i) => (i === 0 ? part : place(i - 1) + part)).join("");
}
