/** Reads `clusters.yaml`, in which a user gives clusters their names. A bad entry leaves the others usable. */
import { createReadStream, existsSync } from "node:fs";
import path from "node:path";
import { buffer } from "node:stream/consumers";
import type { Document } from "yaml";
import { t } from "../../../base/message.ts";
import { newerFormat } from "../../../base/newerFormat.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { requireText } from "../../files/decodeText.ts";
import { reasonOf } from "../../files/fileReason.ts";
import { usualClustersFile } from "../../files/stateFolder.ts";
import { entryFault, isClusterName, NAME_FORM, readSetting, type ClusterEntry } from "./clusterEntry.ts";

export interface ClustersFile {
  readonly path: string;
  /** In the order of the file. A fault has the file, the line, and what to write. */
  readonly entries: ReadonlyMap<string, Result<ClusterEntry, string>>;
}

interface WrittenKey {
  readonly text: string;
  readonly offset: number;
}

/** A file without `version` at its top has this format. */
const VERSION = 1;
const BYTES_MAX = 1_048_576;
/** A running service reads the file again, and the parser takes up to 1 kB for a token. An entry has about 100. */
const TOKENS_MAX = 50_000;
/** Each alias searches the whole file. */
const ALIASES_MAX = 500;

/** The failsafe schema reads every value as text, so the label 010 stays as it is. */
export const YAML_OPTIONS = {
  schema: "failsafe",
  merge: true,
  uniqueKeys: false,
  prettyErrors: false,
} as const;

/** `given` is `--clusters-file`, and must exist. Without the usual file, there are no names. */
export async function readClustersFile(given?: string): Promise<Result<ClustersFile, string>> {
  const file = path.resolve(given ?? usualClustersFile());
  if (given === undefined && !existsSync(file)) return ok({ path: file, entries: new Map() });

  const text = await readClustersText(file);
  return text.ok ? parseClusters(text.value, file) : text;
}

async function readClustersText(file: string): Promise<Result<string, string>> {
  try {
    const bytes = await buffer(createReadStream(file, { end: BYTES_MAX }));
    return bytes.length > BYTES_MAX
      ? fail(t`cannot read ${file}: it has more than 1 MB`)
      : ok(requireText(bytes));
  } catch (error) {
    return fail(t`cannot read ${file}: ${reasonOf(error)}`);
  }
}

export async function parseClusters(saved: string, file: string): Promise<Result<ClustersFile, string>> {
  const { isMap, isNode, isScalar, Lexer, LineCounter, parseDocument } = await import("yaml");
  // The library takes a lone CR for text, so a first comment would hide the whole file.
  const text = saved.replaceAll(/\r\n?/g, "\n");
  const excess = excessIn(new Lexer().lex(text));
  if (excess !== undefined) return fail(t`cannot read ${file}: ${excess}`);

  const lineCounter = new LineCounter();
  const document = parseDocument(text, { ...YAML_OPTIONS, lineCounter });
  const at = (offset: number, fault: string): string =>
    t`${file}, line ${lineCounter.linePos(offset).line}: ${fault}`;
  const keyOf = (node: unknown): WrittenKey => ({
    text: isScalar(node) ? (node.source ?? "") : "",
    offset: isNode(node) ? (node.range?.[0] ?? 0) : 0,
  });

  const [error] = document.errors;
  if (error !== undefined && text.includes("\u00A0"))
    return fail(at(text.indexOf("\u00A0"), t`replace the no-break space with an ordinary one`));
  if (error !== undefined) return fail(at(error.pos[0], syntaxFault(error.code)));
  const { contents } = document;
  if (contents === null || (isScalar(contents) && contents.source === ""))
    return ok({ path: file, entries: new Map() });
  if (!isMap(contents)) return fail(at(contents.range[0], t`begin each cluster with its name and a colon`));

  const entries = new Map<string, Result<ClusterEntry, string>>();
  for (const { key, value } of contents.items) {
    const name = keyOf(key);
    if (name.text === "version" && isScalar(value)) {
      const newer = newerFormat(Number(value.source), VERSION);
      if (newer !== undefined) return fail(t`cannot read ${file}: ${newer}`);
      continue;
    }

    const keys = isMap(value) ? value.items.map((pair) => keyOf(pair.key)) : [];
    const entry = entries.has(name.text)
      ? fail({ ...name, fault: t`there are two clusters named ${name.text}. Rename or remove one` })
      : readEntry(name, keys, plainValue(value, document), path.dirname(file));
    entries.set(name.text, entry.ok ? entry : fail(at(entry.error.offset, entry.error.fault)));
  }
  return ok({ path: file, entries });
}

function excessIn(tokens: Iterable<string>): string | undefined {
  let count = 0;
  let aliases = 0;
  for (const token of tokens) {
    count += 1;
    if (token.startsWith("*")) aliases += 1;
    if (count > TOKENS_MAX) return t`it holds too much. Keep it to about 400 clusters`;
    if (aliases > ALIASES_MAX) return t`it has more than ${ALIASES_MAX} aliases`;
  }
  return undefined;
}

/** The library's own messages may quote the text. */
function syntaxFault(code: string): string {
  if (code === "TAB_AS_INDENT") return t`indent with spaces, not with tabs`;
  if (code === "MULTIPLE_DOCS") return t`remove this ---, so that all clusters are in one document`;
  return t`this isn't valid YAML. Check the indentation, brackets and quotes here and in the line above`;
}

/** Undefined if an alias leads nowhere, or to too much. */
function plainValue(node: { toJS(document: Document): unknown } | null, document: Document): unknown {
  try {
    return node?.toJS(document);
  } catch {
    return undefined;
  }
}

function readEntry(
  name: WrittenKey,
  keys: readonly WrittenKey[],
  settings: unknown,
  folder: string,
): Result<ClusterEntry, { readonly offset: number; readonly fault: string }> {
  const wrong = (fault: string, { offset } = name) => fail({ offset, fault: t`in ${name.text}, ${fault}` });
  const keyNamed = (text: string): WrittenKey | undefined => keys.find((key) => key.text === text);

  if (!isClusterName(name.text)) return fail({ ...name, fault: t`a cluster's name must ${NAME_FORM}` });
  if (typeof settings !== "object" || settings === null || Array.isArray(settings))
    return wrong(t`indent its options below the name, as in addresses: [https://10.1.0.4:8501]`);
  const repeated = keys.find((key) => keyNamed(key.text) !== key);
  if (repeated !== undefined) return wrong(t`this key is written twice. Remove one`, repeated);

  let entry: ClusterEntry = {};
  for (const [key, value] of Object.entries(settings)) {
    const setting = readSetting(key, value, folder);
    if (!setting.ok) return wrong(setting.error, keyNamed(key));
    entry = { ...entry, ...setting.value };
  }
  const fault = entryFault(entry);
  return fault === undefined ? ok(entry) : wrong(fault);
}
