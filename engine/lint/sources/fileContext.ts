/**
 * How other files affect a file's text: a `.env` next to a Compose file, or a script that replaces words in a
 * config.
 */
import { folderOf } from "../fileNames.ts";
import { memoize } from "../../base/collections.ts";
import { environmentWord } from "../model/site.ts";
import type { SourceText } from "../model/source.ts";
import { isTemplateName } from "../parse/template.ts";
import { pathsNotDeployed } from "./charts.ts";
import { carriedScriptOf } from "./shell.ts";

type Values = ReadonlyMap<string, SourceText | undefined>;

/**
 * How the syntax of a template is checked: as the agent reads it, as the YAML that a task loads and writes out again, or
 * not at all. A task may compute the name of its template, so the most lenient of a role counts for all its templates.
 */
const SYNTAXES = ["agent", "yaml", "unchecked"] as const;
type Syntax = (typeof SYNTAXES)[number];

/** How one file affects others. */
export interface Influence {
  /** The variables of a `.env` file. Those of `.env.prod` and the like are unknown, because a flag chooses one. */
  readonly values: Values;
  /** Words that its `sed` replaces. */
  readonly words: readonly string[];
  /** Names of the settings whose values the file's `sed` commands replace. */
  readonly settings: readonly string[];
  /** Whether the file has Helm values without any memberlist settings. */
  readonly isWithoutRing: boolean;
  /** What its tasks do with templates. For a template: what those of its role do, if they are in sight. */
  readonly syntax?: Syntax | undefined;
  /** Folders and files that aren't deployed, according to this `Chart.yaml`. */
  readonly notDeployed?: readonly string[];
}

export interface FileContext extends Omit<Influence, "isWithoutRing" | "notDeployed"> {
  /**
   * Values files in the same folder or below that don't configure a ring, such as
   * `overlays/prod/values.yaml`.
   */
  readonly withoutRing: ReadonlySet<string>;
  /** A cache key that is equal for equal contexts. */
  readonly key: string;
}

const NOTHING: Influence = { values: new Map(), words: [], settings: [], isWithoutRing: false };
export const ALONE: FileContext = {
  values: new Map(),
  words: [],
  settings: [],
  withoutRing: new Set(),
  key: "",
};

export const LEFT_OUT: FileContext = { ...ALONE, key: "left out" };

/** Lanekeeper's own scripts for a repair or a diagnosis. They edit configs and run an agent's commands, but deploy nothing. */
const OWN_SCRIPT =
  /^(?:#!.*\s+# (?:(?:Removes the )?Lanekeeper (?:rule set|force-leave|cure) |Gathers what "lanekeeper )|# Lanekeeper cure )/;

export function readInfluence(source: SourceText): Influence {
  if (OWN_SCRIPT.test(source.text)) return NOTHING;
  if (/(?:^|\/)Chart\.yaml$/.test(source.path)) return { ...NOTHING, notDeployed: pathsNotDeployed(source) };
  if (isEnvFile(source.path)) return { ...NOTHING, values: valuesOf(source) };
  if (/(?:values[^/]*|(?:^|\/)values\/[^/]+)\.ya?ml(?:\.(?:tf)?tm?pl)?$/.test(source.path))
    return { ...NOTHING, isWithoutRing: !/memberlist|cluster_label/i.test(source.text) };
  const patterns = /\bsed\b/.test(source.text) ? replacedPatterns(source) : [];
  return {
    ...NOTHING,
    syntax: syntaxIn(source.text),
    words: patterns.flatMap(wordIn),
    settings: patterns.flatMap(settingIn),
  };
}

function syntaxIn(text: string): Syntax | undefined {
  if (/\b(?:variable|block|comment)_start_string\b/.test(text)) return "unchecked";
  const loadsTemplate = /\blookup\(\s*\\?["'](?:ansible\.builtin\.)?template\b|\btemplatefile\(/.test(text);
  if (loadsTemplate && /\b(?:from_yaml|to_(?:nice_)?json|yamldecode)\b/.test(text)) return "yaml";
  return /\btemplate:\s/.test(text) && /\bdest[:=]/.test(text) ? "agent" : undefined;
}

function isEnvFile(path: string): boolean {
  const [name] = /(?<=^|\/)(?:\.env(?:\.\w+)?|[\w-]+\.env)$/.exec(path) ?? [];
  return name === ".env" || (name !== undefined && environmentWord(name) !== undefined);
}

function valuesOf(source: SourceText): Values {
  const lines = source.text.matchAll(
    /^([ \t]*(?:export[ \t]+)?([A-Za-z_]\w*)[ \t]*=[ \t]*(["']?))([^\n]*?)\3(?:[ \t]+(?:#.*)?)?$/gm,
  );
  const isDefault = /(?:^|\/)\.env$/.test(source.path);
  return new Map(
    [...lines].map(({ 1: before = "", 2: name = "", 4: value = "", index }) => [
      name,
      isDefault ? source.part(index + before.length, index + before.length + value.length) : undefined,
    ]),
  );
}

function replacedPatterns(source: SourceText): string[] {
  return carriedScriptOf(source)
    .commands.filter(({ words }) => words.some(({ text }) => /\bsed$/.test(text)))
    .flatMap(({ words }) =>
      words.flatMap(({ text }) => [...text.matchAll(/(?<![\w/])s([|/#,@!~])(.{3,80}?)\1/g)]),
    )
    .map(([, , pattern = ""]) => pattern);
}

/** The word that a `sed` pattern replaces, if it is a plain placeholder such as `+SITE+`. */
function wordIn(pattern: string): string[] {
  const word = pattern.replace(/\\([^\w])/g, "$1");
  const isPlain = !/\\\w|[.*^$[\]]/.test(pattern.replace(/\\[^\w]/g, ""));
  return isPlain && /[A-Z_]|^\W.*\W$/.test(word) && !/[\s=]/.test(word) ? [word] : [];
}

/** The setting that a `sed` pattern matches: `encrypt` for both `encrypt = ""` and `^"encrypt": .*`. */
function settingIn(pattern: string): string[] {
  return /^\W*([a-z]\w*)\W*?[=:]/.exec(pattern)?.slice(1) ?? [];
}

export function hasInfluence({ influence }: { readonly influence: Influence }): boolean {
  const { values, words, settings, isWithoutRing, notDeployed = [] } = influence;
  if (influence.syntax !== undefined) return true;
  return isWithoutRing || values.size + words.length + settings.length + notDeployed.length > 0;
}

/** Whether the file may install a chart with a ring, using separate values files. */
function mayInstallRing(path: string, text: string): boolean {
  if (!/\.(?:ya?ml|tf)$/.test(path)) return false;
  return /\b(?:loki|mimir|tempo)\b/.test(text) && /\bvalue(?:s|Files|sFile)\b/.test(text);
}

/** The role that has the file, or else the folder above its `templates`. */
function ownerOf(path: string): string {
  return folderOf(path).replace(/^(?:(.*)\/)?(?:tasks|vars|defaults|templates|files)(?:\/.*)?$/, "$1");
}

const WORD = /[\w.-]+/g;

/** A script's words that contain a dot. Every file name is looked up in every script, so a short text saves time. */
const dottedWords = memoize(({ text }: SourceText): string =>
  [...new Set(text.match(WORD))].filter((word) => word.includes(".")).join(" "),
);

/** The influences of a workspace, by the folder of their files. */
export class Neighborhood {
  private readonly values = new Map<string, Values>();
  private readonly withoutRing: string[] = [];
  private readonly notDeployed: string[] = [];
  /** By the role, or the folder of a playbook. */
  private readonly syntaxes = new Map<string, Syntax | undefined>();
  private readonly scripts: {
    readonly folder: string;
    readonly source: SourceText;
    readonly influence: Influence;
  }[] = [];

  constructor(files: Iterable<{ readonly source: SourceText; readonly influence: Influence }>) {
    for (const { source, influence } of files) {
      const folder = folderOf(source.path);
      this.notDeployed.push(...(influence.notDeployed ?? []));
      if (influence.isWithoutRing) this.withoutRing.push(source.path);
      const owner = ownerOf(source.path);
      const known = [this.syntaxes.get(owner), influence.syntax];
      this.syntaxes.set(
        owner,
        SYNTAXES.findLast((syntax) => known.includes(syntax)),
      );
      // Earlier variables of the folder stay unless this file sets them; an unknown one stays even then.
      const kept = [...(this.values.get(folder) ?? [])].filter(
        ([name, value]) => !value || !influence.values.has(name),
      );
      if (influence.values.size > 0) this.values.set(folder, new Map([...influence.values, ...kept]));
      if (influence.words.length + influence.settings.length > 0)
        this.scripts.push({ folder, source, influence });
    }
  }

  of({ path, text }: SourceText): FileContext {
    if (OWN_SCRIPT.test(text) || this.notDeployed.some((start) => path.startsWith(start))) return LEFT_OUT;
    const folder = folderOf(path);
    const syntax = isTemplateName(path) ? this.syntaxes.get(ownerOf(path)) : undefined;
    const replaced = this.replacementsIn(path, text);
    const context = syntax === undefined ? replaced : { ...replaced, syntax, key: replaced.key + syntax };
    if (this.withoutRing.length > 0 && mayInstallRing(path, text)) {
      const start = folder === "" ? "" : `${folder}/`;
      const near = this.withoutRing.filter((file) => file.startsWith(start) && file !== path);
      const withoutRing = new Set(near.map((file) => file.slice(start.length)));
      if (near.length > 0) return { ...context, withoutRing, key: context.key + JSON.stringify(near) };
    }
    return context;
  }

  private replacementsIn(path: string, text: string): FileContext {
    if (this.values.size === 0 && this.scripts.length === 0) return ALONE;

    const folder = folderOf(path);
    const name = path.slice(folder.length).replace(/^\//, "");
    const isDotted = name.includes(".") && name.replace(WORD, "") === "";
    const near = this.scripts.filter(
      (script) =>
        script.folder === folder ||
        (isDotted ? dottedWords(script.source) : script.source.text).includes(name),
    );

    const usedInText = (of: (influence: Influence) => readonly string[]): string[] =>
      [...new Set(near.flatMap(({ influence }) => of(influence)))].filter((word) => text.includes(word));
    const words = usedInText((influence) => influence.words);
    const settings = usedInText((influence) => influence.settings);
    const values = text.includes("$") ? this.values.get(folder) : undefined;
    if (words.length + settings.length === 0 && values === undefined) return ALONE;

    const key = JSON.stringify([
      words,
      settings,
      [...(values ?? [])].map(([name, value]) => [name, value?.text, value?.where(0, 0)]),
    ]);
    return { ...ALONE, values: values ?? new Map(), words, settings, key };
  }
}
