/**
 * The schema of `lanekeeper.yaml` and its reader. Each mistake is reported with its location, and the valid
 * settings still apply.
 */
import { newerFormat } from "../../base/newerFormat.ts";
import { hasLostBytes, LOST_BYTES } from "../../base/bytes.ts";
import { t, textOf } from "../../base/message.ts";
import { NO_SETTINGS, type FleetSettings } from "../model/facts.ts";
import type { ConfigNode, ConfigEntry, ObjectNode, Parsed, SyntaxProblem } from "../parse/tree.ts";
import { closestName, type RuleNames } from "./ruleNames.ts";

/** `default` is the rule's own severity; an override uses it to undo a setting. */
export type RuleSetting = "off" | "information" | "warning" | "error" | "default";

export interface Override {
  /** Globs relative to the folder of `lanekeeper.yaml`. */
  readonly files: readonly string[];
  /** By rule id. */
  readonly rules: ReadonlyMap<string, RuleSetting>;
}

/** How far comments in the linted files may switch rules off. */
export interface CommentPolicy {
  /** A comment that disables a rule must say why, after ` -- `. */
  readonly requireReason: boolean;
  /** Comments disable nothing. */
  readonly noInlineConfig: boolean;
  /** A comment that disables nothing is a finding. */
  readonly reportUnusedDisables: boolean;
}

export interface LintConfig {
  readonly extends: Preset;
  /** By rule id. */
  readonly rules: ReadonlyMap<string, RuleSetting>;
  /** Later ones win. */
  readonly overrides: readonly Override[];
  /** Globs of files that are not read at all. */
  readonly ignore: readonly string[];
  readonly comments: CommentPolicy;
  /** Facts about the fleet that no agent config contains. Names are in lower case. */
  readonly settings: FleetSettings;
}

/** The config without a `lanekeeper.yaml`. */
export const DEFAULT_CONFIG: LintConfig = {
  extends: "recommended",
  rules: new Map(),
  overrides: [],
  ignore: [],
  comments: commentPolicyOf("recommended"),
  settings: NO_SETTINGS,
};

/** The preset `strict` requires a reason in every comment that disables a rule. */
export function commentPolicyOf(preset: Preset): CommentPolicy {
  return { requireReason: preset === "strict", noInlineConfig: false, reportUnusedDisables: true };
}

const PRESETS = ["recommended", "strict"] as const;
type Preset = (typeof PRESETS)[number];
const SETTINGS: readonly RuleSetting[] = ["off", "information", "warning", "error", "default"];
const VERSION = 1;
const KEYS = [
  "version",
  "extends",
  "rules",
  "overrides",
  "ignore",
  "requireReason",
  "noInlineConfig",
  "reportUnusedDisables",
  "federations",
  "splitHorizonNames",
  "separateWanKeyring",
];

export interface ParsedConfig {
  readonly config: LintConfig;
  readonly problems: readonly SyntaxProblem[];
}

/**
 * A problem if the file's format is newer than this release can read. A file without a version has version 1.
 */
export function checkConfigVersion({ root }: Pick<Parsed, "root">): SyntaxProblem | undefined {
  const value = root.entries.find(({ keys }) => keys[0]?.text === "version")?.value;
  const message = value?.kind === "number" ? newerFormat(value.value, VERSION) : undefined;
  return value === undefined || message === undefined ? undefined : { message, span: value.span };
}

/** An empty file, or one in a newer format, gives the default config. */
export function readConfig({ root, problems }: Parsed, names: RuleNames): ParsedConfig {
  const newer = checkConfigVersion({ root });
  if (newer !== undefined) return { config: DEFAULT_CONFIG, problems: [newer] };
  const reader = new ConfigReader(names, [...problems]);
  return { config: reader.config(root), problems: reader.problems };
}

class ConfigReader {
  constructor(
    private readonly names: RuleNames,
    readonly problems: SyntaxProblem[],
  ) {}

  config(root: ObjectNode): LintConfig {
    const at = this.entries(root, KEYS);
    const version = at.get("version")?.value;
    if (version !== undefined && !(version.kind === "number" && version.value === VERSION))
      this.problem(version, t`\`version\` must be ${VERSION}, or left out`);
    const preset = this.word(at.get("extends"), PRESETS) ?? DEFAULT_CONFIG.extends;
    return {
      extends: preset,
      rules: this.rules(at.get("rules")),
      overrides: this.list(at.get("overrides")).flatMap((node) => this.override(node)),
      ignore: this.texts(at.get("ignore")),
      comments: this.comments(at, commentPolicyOf(preset)),
      settings: this.settings(at),
    };
  }

  private comments(at: ReadonlyMap<string, ConfigEntry>, defaults: CommentPolicy): CommentPolicy {
    return {
      requireReason: this.flag(at.get("requireReason")) ?? defaults.requireReason,
      noInlineConfig: this.flag(at.get("noInlineConfig")) ?? defaults.noInlineConfig,
      reportUnusedDisables: this.flag(at.get("reportUnusedDisables")) ?? defaults.reportUnusedDisables,
    };
  }

  private settings(at: ReadonlyMap<string, ConfigEntry>): FleetSettings {
    return {
      federations: this.list(at.get("federations")).map((node) => this.federation(node)),
      splitHorizonNames: this.texts(at.get("splitHorizonNames")).map((name) => name.toLowerCase()),
      separateWanKeyring: this.flag(at.get("separateWanKeyring")) ?? false,
    };
  }

  private federation(node: ConfigNode): readonly string[] {
    const datacenters = this.textsOf(node, t`a federation must be a list of datacenters, such as [dc1, dc2]`);
    if (datacenters.length === 1) this.problem(node, t`a federation needs at least two datacenters`);
    return datacenters.map((name) => name.toLowerCase());
  }

  private override(node: ConfigNode): Override[] {
    if (node.kind !== "object") {
      this.problem(node, t`an override must be an object with \`files\` and \`rules\``);
      return [];
    }
    const at = this.entries(node, ["files", "rules"]);
    if (!at.has("files")) this.problem(node, t`this override has no \`files\`; add a list of globs`);
    if (!at.has("rules")) this.problem(node, t`this override has no \`rules\`; add at least one`);
    return [{ files: this.texts(at.get("files")), rules: this.rules(at.get("rules")) }];
  }

  private rules(entry: ConfigEntry | undefined): ReadonlyMap<string, RuleSetting> {
    const settings = new Map<string, RuleSetting>();
    if (entry === undefined) return settings;
    if (entry.value.kind !== "object") {
      if (entry.value.kind !== "null")
        this.problem(entry.value, t`\`rules\` must be an object that gives each rule a severity`);
      return settings;
    }
    for (const rule of entry.value.entries) {
      const [key] = rule.keys;
      if (key === undefined) continue;
      const id = this.names.find(key.text);
      const setting = this.word(rule, SETTINGS);
      if (id === undefined) this.problem(key, this.names.unknown(key.text));
      else if (setting !== undefined) settings.set(id, setting);
    }
    return settings;
  }

  /** The entries of an object by key. Unknown keys are reported as problems. */
  private entries(node: ObjectNode, known: readonly string[]): ReadonlyMap<string, ConfigEntry> {
    const found = new Map<string, ConfigEntry>();
    for (const entry of node.entries) {
      const [key] = entry.keys;
      // After a syntax error, which is already reported, YAML leaves an empty key.
      if (key === undefined || key.text === "") continue;
      if (known.includes(key.text)) found.set(key.text, entry);
      else this.problem(key, unknownKey(key.text, known));
    }
    return found;
  }

  private word<T extends string>(entry: ConfigEntry | undefined, choices: readonly T[]): T | undefined {
    if (entry === undefined) return undefined;
    const { value } = entry;
    let text = value.kind === "string" ? value.value : "";
    // YAML 1.1 reads a bare `off` as false, but the user meant the level `off`.
    if (value.kind === "boolean" && !value.value) text = "off";
    const word = choices.find((candidate) => candidate === text);
    if (word === undefined) {
      this.problem(value, t`\`${entry.keys[0]?.text ?? ""}\` must be one of ${choices.join(", ")}`);
    }
    return word;
  }

  private flag(entry: ConfigEntry | undefined): boolean | undefined {
    if (entry === undefined) return undefined;
    if (entry.value.kind === "boolean") return entry.value.value;
    this.problem(entry.value, t`\`${entry.keys[0]?.text ?? ""}\` must be true or false`);
    return undefined;
  }

  private list(entry: ConfigEntry | undefined): readonly ConfigNode[] {
    if (entry === undefined || entry.value.kind === "null") return [];
    if (entry.value.kind === "list") return entry.value.items;
    this.problem(entry.value, t`\`${entry.keys[0]?.text ?? ""}\` must be a list`);
    return [];
  }

  private texts(entry: ConfigEntry | undefined): readonly string[] {
    if (entry === undefined || entry.value.kind === "null") return [];
    return this.textsOf(entry.value, t`\`${entry.keys[0]?.text ?? ""}\` must be a list of strings`);
  }

  /** A single string counts as a list of one. */
  private textsOf(node: ConfigNode, wanted: string): readonly string[] {
    const items = node.kind === "list" ? node.items : [node];
    return items.flatMap((item) => {
      if (item.kind === "string" && !hasLostBytes(item.value)) return [item.value];
      this.problem(item, item.kind === "string" ? textOf(LOST_BYTES) : wanted);
      return [];
    });
  }

  private problem({ span }: Pick<SyntaxProblem, "span">, message: string): void {
    this.problems.push({ message, span });
  }
}

function unknownKey(key: string, known: readonly string[]): string {
  const guess = closestName(key, known);
  const hint = guess === undefined ? t`use one of ${known.join(", ")}` : t`did you mean \`${guess}\`?`;
  return t`\`${key}\` isn't a setting here; ${hint}`;
}
