/**
 * Finds the variables that the evaluator didn't follow. Any variable in any file may override the others, unless we
 * know which hosts that file applies to. So an unfamiliar source of variables prevents the all-clear by default.
 */
import { memoize } from "../../base/collections.ts";
import { t } from "../../base/message.ts";
import type { SourceText } from "../model/source.ts";
import { fileKind } from "../sources/readFacts.ts";
import { classify, factsOf, nameOf, type Project } from "./project.ts";
import { UNKNOWN } from "./values.ts";
import { isEncrypted, opaque, type Layer } from "./variables.ts";

const ANY_KEY = /(?<![\w.-])\w+(?=\\?["']?[ \t]*[:=])/g;
const TOP_KEY = /(?<=^(?:\{\s*)?["']?)\w+(?=["']?\s*:)/gm;
/** An entry of a playbook, with its indented lines. */
const ENTRY = /^( {0,2})- .*(?:\n(?:\1 .*)?$)*/gm;
const IMPORT = /^[ -]{2,4}(?:[\w.]+\.)?(?:import_playbook|include):/m;
const VARIABLES_FILE =
  /(?:include_vars:\s+(?:file[:=] ?)?|(?:-e|--extra-vars)[ =]["']?@)["']?((?:\{\{.*?\}\}|[^\s"'])+)/g;
/** A plugin, a setting or a computed name, which may give any variable another value. */
const SETS_ANY = /^(?:vars_plugins\w*|hash_behaviour|precedence) *=|\bset_fact:\s+["']\{\{/m;

/**
 * What the files may set, in two layers at most: every variable of every task is looked up in them, so their number
 * must not grow with the workspace. `followed` are the files that an evaluation has read.
 */
export function unfollowedLayers(project: Project, followed: ReadonlySet<SourceText>): Layer[] {
  const layers = layersOfFiles(project, followed);
  const named = { variables: new Map(layers.flatMap(({ variables }) => [...variables])) };
  const unread = layers.flatMap((layer) => layer.unread ?? []);
  return unread.length === 0 ? [named] : [{ variables: new Map(), unread }, named];
}

function layersOfFiles(project: Project, followed: ReadonlySet<SourceText>): Layer[] {
  const open = project.sources.filter((source) => !project.hasKnownHosts(source));
  const data = open.filter(isData);
  return open.flatMap((source) => {
    const { names, files, setsAny } = settingsOf(source);
    if (setsAny) return [opaque(source.firstLine(), t`this file may change any variable of Ansible`)];
    if (followed.has(source)) return isData(source) ? [] : [layerOf(source, names)];
    const own = layerOf(source, names);
    const loaded = files.flatMap((name) => {
      const found = data.filter(({ path }) => name.test(nameOf(path)));
      return found.length > 0
        ? found.map((file) => layerOf(file, settingsOf(file).names))
        : [opaque(source.firstLine(), t`this file loads variables that aren't in these files`)];
    });
    return [own, ...loaded, layerOf(source, new Map(factsOf(source).map((name) => [name, 0])))];
  });
}

/** A cache key: everything that `unfollowedLayers` reads from the file's text. */
export const outlineOf = memoize((source: SourceText): string => {
  const { names, files, setsAny } = settingsOf(source);
  return [setsAny, isEncrypted(source), ...names.keys(), ...files].join();
});

/** The names that a file writes, each with its offset, and the files of variables that it loads. */
const settingsOf = memoize((source: SourceText) => {
  const { path, text } = source;
  const isCommand = text.includes("ansible-playbook") && fileKind(path) !== "readme";
  const { hasTasks } = classify(source);
  const imports = [...(text.includes("import_playbook") || hasTasks ? text.matchAll(ENTRY) : [])]
    .filter(([entry]) => IMPORT.test(entry) && classify(source).role === undefined)
    .flatMap(({ 0: entry, index }) => keysIn(entry, ANY_KEY, index));
  const keys = isCommand || (isData(source) && /^\s*\{/.test(text)) ? ANY_KEY : TOP_KEY;
  return {
    // Reversed, so that a repeated name keeps its first offset.
    names: new Map([...imports, ...(isCommand || isData(source) ? keysIn(text, keys, 0) : [])].reverse()),
    files: [...(isCommand || hasTasks ? text.matchAll(VARIABLES_FILE) : [])].map(([, name = ""]) =>
      patternOf(name),
    ),
    setsAny: /(?:^|\/)vars_plugins\//.test(path) || SETS_ANY.test(text),
  };
});

function isData(source: SourceText): boolean {
  const kind = fileKind(source.path);
  return (kind === "yaml" || kind === "json") && !classify(source).hasTasks;
}

function keysIn(text: string, key: RegExp, offset: number): [name: string, offset: number][] {
  return [...text.matchAll(key)].map(({ 0: name, index }) => [name, offset + index]);
}

/** A pattern for the file's name, with wildcards in place of its template tags. */
function patternOf(written: string): RegExp {
  const name = nameOf(written.replace(/\{\{.*?\}\}/g, "*")).replace(/[^\w*-]/g, ".");
  // `dir:` and other arguments may come in place of the file.
  return new RegExp(written.endsWith(":") ? "" : `^${name.replace(/\*.*\*|\*/, ".*")}$`);
}

function layerOf(source: SourceText, names: ReadonlyMap<string, number>): Layer {
  if (isEncrypted(source)) return opaque(source.firstLine(), t`this file is encrypted, and may set a join`);
  const variables = [...names].map(([name, start]) => {
    const at = source.where(start, start + name.length);
    const what = t`\`${name}\` may come from here, in a way that Lanekeeper doesn't follow`;
    return [name, { value: UNKNOWN, unread: [{ at, what }] }] as const;
  });
  return { variables: new Map(variables) };
}
