/**
 * Reads what one file contributes to the fleet. Its name selects the reader, and its content decides whether
 * it matters.
 */
import { unreachable } from "../../base/assert.ts";
import { t } from "../../base/message.ts";
import { AGENT_KINDS } from "../../base/products.ts";
import {
  COMPUTING_ENDINGS,
  endsIn,
  KUSTOMIZATION,
  PROGRAM_ENDINGS,
  SAMPLE_ENDINGS,
  SCRIPT_BEGINNINGS,
  SCRIPT_ENDINGS,
  VAGUE_ENDINGS,
  VALUE_ENDINGS,
} from "../fileNames.ts";
import type { GossipProduct } from "../model/agent.ts";
import { fileDocument, type ConfigDocument } from "../model/assignments.ts";
import type { FileFacts, Fragment, Launch } from "../model/facts.ts";
import { hasPlaceholder, isFilledInLater, isPlaceholderAddress } from "../model/placeholder.ts";
import { environmentWord } from "../model/site.ts";
import { readSnapshotFile, SNAPSHOT_PATH } from "../model/snapshot.ts";
import { VARIABLE, withoutMark, type SourceText } from "../model/source.ts";
import { parseHcl1 } from "../parse/hcl1.ts";
import { isForeignHcl, languageOf, parseConfig, type Language } from "../parse/language.ts";
import { parseLiterals } from "../parse/literals.ts";
import { isTemplateName, withoutTemplateEnding } from "../parse/template.ts";
import {
  entryOf,
  overlaps,
  type Comment,
  type ObjectNode,
  type Parsed,
  type SyntaxProblem,
} from "../parse/tree.ts";
import { SETTINGS } from "../settings/table.ts";
import { ALONE, LEFT_OUT, type FileContext } from "./fileContext.ts";
import { readCompose, readComposeHosts } from "./compose.ts";
import { readFragment, productsOf } from "./fragment.ts";
import { readHelmValues } from "./helm.ts";
import { readNames, readYamlInventory } from "./hostNames.ts";
import { joinsInSecrets, isManifest } from "./kubernetes.ts";
import { readManifests } from "./manifests.ts";
import { readPeerValues } from "./clusterPeers.ts";
import { readInstalls } from "./helmCommands.ts";
import { readOverlay } from "./kustomize.ts";
import { mentionsJoin, unreadCode } from "./programCode.ts";
import { withPlaceholders } from "./replacedWords.ts";
import { readMemberlist } from "./memberlist.ts";
import { readPieces } from "./genericTrees.ts";
import { readChartMentions, readChartValues, readReleases } from "./releases.ts";
import { readCopies, readDockerfile, readLaunches, readLooseFlags } from "./scripts.ts";
import { carriedScriptOf, scriptOf } from "./shell.ts";
import { problemsOfTemplate, withInnerProblems } from "./syntax.ts";
import {
  joinsInEdits,
  joinsOfRemoteModules,
  mayHoldJoin,
  unreadCommands,
  unreadIn,
  unreadJoins,
} from "./unreadJoins.ts";
import { readFileContents, readWrittenFiles } from "./writtenFiles.ts";

/** A config language, or another kind of file that starts an agent, sets up its machine, or names it. */
type Kind =
  | Language
  | "script"
  | "foreign"
  | "program"
  | "names"
  | "readme"
  | "template"
  | "unnamed"
  | "values"
  | "snapshot";

const SAMPLE = endsIn(SAMPLE_ENDINGS);
const SCRIPT = endsIn(SCRIPT_ENDINGS);
const SCRIPT_NAME = new RegExp(`^(?:${SCRIPT_BEGINNINGS.join("|")})`, "i");
const VALUES = endsIn(VALUE_ENDINGS);
const VAGUE = endsIn(VAGUE_ENDINGS);
/** Variables that an init system gives to an agent. */
const DEFAULTS = /(?:^|\/)(?:default|sysconfig|conf\.d)\/(?:consul|nomad|serf)$/;

/** Languages of which only literals are read. */
const COMPUTING = endsIn(COMPUTING_ENDINGS);
const PROGRAM = endsIn(PROGRAM_ENDINGS);

/** The kind of a file by its name; `undefined` for files that are never read. */
export function fileKind(path: string): Kind | undefined {
  const name = path.slice(path.lastIndexOf("/") + 1).toLowerCase();
  if (name.startsWith("readme")) return "readme";
  if (name === ".env" || (name.startsWith(".env.") && environmentWord(name) !== undefined)) return "values";
  if (VALUES.test(name)) return "values";
  if (SNAPSHOT_PATH.test(path)) return "snapshot";
  if (/(?:\.(?:bak|orig|disabled|old|swp|md)|~)$/.test(name)) return undefined;
  if (COMPUTING.test(name) || name === "vagrantfile") return "foreign";
  if (/(?:^|\/)(?:attributes|recipes)\/[^/]+\.rb$/i.test(path)) return "foreign";
  if (PROGRAM.test(name)) return "program";
  const bare = withoutTemplateEnding(name.replace(SAMPLE, ""));
  const language = languageOf(bare, "");
  if (language !== undefined) return language;
  if (SCRIPT.test(bare) || SCRIPT_NAME.test(bare) || DEFAULTS.test(path)) return "script";
  if (/^(?:hosts|inventory)(?:\.(?:ini|cfg|txt))?$|\.hosts$/.test(bare)) return "names";
  if (isTemplateName(name)) return "template";
  if (!name.includes(".") && /(?:^|\/)(?:group|host)_vars\//.test(path)) return "yaml";
  return name.includes(".") && !VAGUE.test(name) ? undefined : "unnamed";
}

const UNIT = /^\[(?:Unit|Service|program:.+)\][ \t]*$/m;
/** YAML starts with `---` or a key, after any comments. */
const YAML_START = /^(?:\s|#[^\n]*\n)*(?:---|[\w-]+:(?:\s|$))/;

/**
 * Guesses a template's output format if its name doesn't show it: `user_data.tpl`, `consul.systemd.erb`,
 * `agent.ctmpl`.
 */
function kindIn(text: string): Language | "script" {
  if (text.startsWith("#!") || UNIT.test(text)) return "script";
  return YAML_START.test(text) ? "yaml" : "hcl";
}

/** The ending for a text that has no file name, such as standard input. */
export function endingByContent(text: string): string {
  const content = withoutMark(text);
  if (/^\s*\{(?![{%#])/.test(content)) return "json";
  const kind = kindIn(content);
  return kind === "script" ? "sh" : kind;
}

/**
 * Whether a file without an extension is a script, a unit or cloud-init data, and whether program code has a
 * join list.
 */
export function isRecognizedByContent(path: string, text: string): boolean {
  if (fileKind(path) === "program") return mentionsJoin(text);
  const content = withoutMark(text);
  return fileKind(path) !== "unnamed" || /^#(?:!|cloud-config\b)/.test(content) || UNIT.test(content);
}

export interface ReadFile {
  readonly facts: FileFacts;
  readonly comments: readonly Comment[];
  /**
   * Whether the language's own parser would reject the file, even if that isn't reported. A byte order mark
   * doesn't count.
   */
  readonly isBroken: boolean;
}

/**
 * Reads a file, as far as possible if it is broken. `isNamed`: the user named the file, so its syntax
 * problems are reported even if nothing else shows that it is an agent's.
 */
export function readFacts(source: SourceText, isNamed = false, context: FileContext = ALONE): ReadFile {
  if (context === LEFT_OUT && !isNamed) return readAs(source, {});
  const found = readKind(source, isNamed, context);
  const facts = {
    ...withInnerProblems(found.facts, context),
    unread: [...found.facts.unread, ...joinsInSecrets(source), ...unreadCommands(found.facts)],
  };
  const read = { ...found, facts, comments: withDirectives(found.comments, source) };
  const kind = kindOf(source);
  if (kind === "readme" || kind === "program" || kind === undefined) return read;
  if (!/[-_/ .]join|join_members|additionalPeers|cluster\.peer/.test(source.text)) return read;
  const script = (kind === "script" ? scriptOf : carriedScriptOf)(source);
  const hasFlags = facts.launches.some(({ lines }) => lines.some(({ lists }) => lists.length > 0));
  const launches = [...facts.launches, ...(hasFlags ? [] : readLooseFlags(source, script.commands))];
  const isExplained = facts.unread.length > 0 || (facts.problems.length > 0 && facts.mayBeForeign !== true);
  const unread = isExplained ? facts.unread : unreadJoins({ ...facts, launches }, script);
  return { ...read, facts: { ...facts, launches, unread } };
}

function kindOf({ path, text }: SourceText): Exclude<Kind, "template"> | undefined {
  const named = fileKind(path);
  return named === "template" || (named === "unnamed" && isRecognizedByContent(path, text))
    ? kindIn(text)
    : named;
}

function readKind(source: SourceText, isNamed: boolean, context: FileContext): ReadFile {
  const kind = kindOf(source);
  switch (kind) {
    case "hcl":
    case "json":
      if (kind === "hcl" && isForeignHcl(source.text)) return readForeign(source, context);
      return withReplacedSettings(
        readConfig(source, parse(source, kind, context), { isJson: kind === "json", isNamed, context }),
        context.settings,
      );
    case "yaml":
      return readYaml(source, isNamed, context);
    case "script":
      // With `-config-format`, Consul reads files of any ending.
      return isSettings(source)
        ? readConfig(source, parse(source, "hcl", context), { isJson: false, isNamed, context })
        : readScriptFile(source);
    case "foreign":
      return readForeign(source, context);
    case "program":
      return readAs(source, { unread: unreadCode(source) });
    case "names":
      return readAs(source, { records: readNames(source) });
    case "snapshot":
      return readAs(source, { rejoins: readSnapshotFile(source) });
    case "readme":
    case "values":
    case "unnamed":
    case undefined:
      return readAs(source, {});
    default:
      return unreachable(kind);
  }
}

/** Makes the values of these settings unknown, because a script replaces them. */
function withReplacedSettings(read: ReadFile, settings: readonly string[]): ReadFile {
  if (settings.length === 0) return read;
  const fragments = read.facts.fragments.map((fragment) => ({
    ...fragment,
    assignments: fragment.assignments.map((assignment) => {
      const isReplaced = settings.includes(assignment.key.replace(/^.*\./, ""));
      const { span } = assignment.node;
      return isReplaced
        ? { ...assignment, node: { kind: "unknown", span, text: "a script's" } as const }
        : assignment;
    }),
  }));
  return { ...read, facts: { ...read.facts, fragments } };
}

function parse(source: SourceText, language: Language, { words }: FileContext = ALONE): Parsed {
  return parseConfig(source.path, source.text, language, "go", words);
}

function readAs(
  source: SourceText,
  found: Partial<FileFacts>,
  comments: readonly Comment[] = [],
  isBroken = false,
): ReadFile {
  const none = {
    problems: [],
    fragments: [],
    launches: [],
    records: [],
    headlessServices: [],
    labelledPods: [],
    unread: [],
  };
  return { facts: { source, ...none, ...found }, comments, isBroken };
}

function isSettings({ path, text }: SourceText): boolean {
  if (
    !path.endsWith(".conf") ||
    !/^[ \t]*["']?(?:datacenter|bootstrap_expect|retry_join|encrypt)\b/im.test(text)
  )
    return false;
  // Scripts of Upstart have variables of such names.
  const { root, problems } = parseHcl1(text);
  return problems.length <= 1 && productsOf(root, false).length > 0;
}

/** A script without any of these words is not about an agent, and need not be parsed. */
const SCRIPT_HINT = /agent|join|cluster\.peer|helm|\.hcl|\.json/;

function readScriptFile(source: SourceText): ReadFile {
  const isImage = /(?:^|\/)dockerfile[^/]*$|\.dockerfile$/i.test(source.path);
  const { commands } = SCRIPT_HINT.test(source.text) ? scriptOf(source) : { commands: [] };
  const found = {
    fragments: [...readWrittenFiles(source, commands), ...readChartMentions(source)],
    launches: isImage ? readDockerfile(source) : readLaunches(source, commands),
    copies: isImage ? readCopies(source) : [],
    installs: readInstalls(source.path, commands),
  };
  return readAs(source, found, hashComments(source.text));
}

/** Another tool's language, which may hold a script that sets up a machine. */
function readForeign(source: SourceText, context: FileContext): ReadFile {
  const { root, problems } = parseLiterals(source.text);
  const document = fileDocument(source, root);

  const pieces = readPieces(source, document);
  const releases = readReleases(source, document, context.withoutRing);
  const fragments = [
    ...readWrittenFiles(source, carriedScriptOf(source).commands),
    ...pieces.fragments,
    ...(releases.length > 0 ? releases : readMemberlist(source, document)),
  ];
  const launches = withCarried(source, pieces.launches);

  const code = source.path.endsWith("sonnet")
    ? unreadCode(source)
    : joinsOfRemoteModules(document, fragments);
  const cut = (mayHoldJoin(source) ? problems : []).map(({ span, message }) => ({
    at: source.at(span),
    what: message,
  }));
  const unread = [...cut, ...(code.length > 0 ? code : unreadIn(source, fragments, launches))];

  return readAs(source, { fragments, launches, unread }, hashComments(source.text));
}

/** Whether a single setting identifies the file, because its path names the product: `consul.d/join.hcl`, `nomad.json`. */
function isAtAgentPath({ path, products }: Fragment): boolean {
  return products.some((product) => new RegExp(`(?:^|/)${product}\\.(?:d/[^/]+|hcl|json)$`, "i").test(path));
}

/** Further syntax errors in one file usually follow from the first ones. */
const PROBLEMS_MAX = 3;

function readConfig(
  source: SourceText,
  parsed: Parsed,
  {
    isJson,
    isNamed,
    context,
  }: { readonly isJson: boolean; readonly isNamed: boolean; readonly context: FileContext },
): ReadFile {
  const document = fileDocument(source, parsed.root);
  if (isJson && isManifest(parsed.root)) return readJsonManifest(source, parsed, isNamed);

  const isFilledIn = parsed.problems.length > 0 && isFilledInLater(source.path, source.text);
  const realProblems = parsed.problems.filter(({ span }) => {
    const word = source.slice(span);
    // `bind_addr` looks like a placeholder for an address.
    if (!isFilledIn && AGENT_KINDS.some((product) => SETTINGS[product].has(word))) return true;
    return !isPlaceholderAddress(word) && !(isFilledIn && /^[A-Za-z_]\w*$/.test(word));
  });
  const isTemplate = parsed.isTemplate || realProblems.length < parsed.problems.length;

  const read = (isBroken: boolean) => readFragment(source, { ...document, isBroken }, isJson, isTemplate);
  const asWritten = read(false);
  const asPlainFile = isJson
    ? refusedBy(asWritten?.products[0], realProblems, source, parsed.root)
    : realProblems;
  const isUnchecked = parsed.isTemplate && parsed.problems.length === 0 && asWritten !== undefined;
  const inText = isUnchecked ? problemsOfTemplate(source, parsed.root, context) : asPlainFile;
  const fragment = inText.some(({ isDoubtful }) => isDoubtful !== true) ? read(true) : asWritten;
  const mark = {
    message: t`The file starts with a byte order mark; the agent refuses it.`,
    span: { start: 0, end: 0 },
  };
  const problems = source.hasMark ? [mark, ...inText] : inText;

  // Report syntax problems only in files that are certainly an agent's.
  const isKnown =
    isNamed || (fragment !== undefined && (fragment.alone === "agent" || isAtAgentPath(fragment)));
  // If few settings could be read, all further problems follow from the first one.
  const shown = isKnown
    ? onePerLine(problems, source).slice(0, PROBLEMS_MAX)
    : problems.slice(0, problems.length > 0 && namesSettings(source.text, isJson) ? 1 : 0);

  let found: Partial<FileFacts> = {};
  if (fragment !== undefined && shown.length === 0)
    found = { fragments: [fragment], problems: problems.slice(0, 1), mayBeForeign: true };
  else if (fragment !== undefined) found = { fragments: [fragment] };
  else if (isJson) found = readOtherJson(source, document);
  return readAs(source, { problems: shown, ...found }, parsed.comments, asPlainFile.length > 0);
}

function readJsonManifest(source: SourceText, { root, problems }: Parsed, isNamed: boolean): ReadFile {
  const rest = /\S/.exec(source.text.slice(root.span.end));
  const start = root.span.end + (rest?.index ?? 0);
  const what = t`only the first JSON object is read. Put all into one List, or use YAML`;
  return readAs(source, {
    ...readManifests(source, fileDocument(source, root)),
    problems: isNamed ? problems.slice(0, 1) : [],
    unread: rest === null ? [] : [{ at: source.where(start, start + 1), what }],
  });
}

/** JSON that sets up machines: tasks of ECS, templates of Packer, roles of Chef. */
function readOtherJson(source: SourceText, document: ConfigDocument): Partial<FileFacts> {
  if (!/consul|nomad|serf|-memberlist\./.test(source.text) || !/join|"agent"/.test(source.text)) return {};
  const { fragments, launches } = readPieces(source, document);
  const isPacker = entryOf(document.root, "provisioners") !== undefined;
  return { fragments, launches: isPacker ? withCarried(source, launches) : launches };
}

/** Adds the agents that embedded scripts start, unless they are already in `launches`. */
function withCarried(source: SourceText, launches: readonly Launch[]): Launch[] {
  const isNew = ({ home: { span } }: Launch): boolean =>
    !launches.some(({ home }) => overlaps(home.span, span));
  // A command without any setting is prose.
  const hasSetting = ({ lines }: Launch): boolean =>
    lines.some(({ lists, scalars, configPaths }) => lists.length + scalars.length + configPaths.length > 0);
  const carried = readLaunches(source, carriedScriptOf(source).commands);
  return [...carried.filter(hasSetting).filter(isNew), ...launches];
}

/**
 * The errors that the agent itself would report: Nomad reads JSON with hashicorp/hcl, and Serf ignores text
 * after the object.
 */
function refusedBy(
  product: GossipProduct | undefined,
  problems: readonly SyntaxProblem[],
  source: SourceText,
  root: ObjectNode,
): readonly SyntaxProblem[] {
  if (problems.length === 0) return problems;
  if (product === "serf") return problems.filter(({ span }) => span.start < root.span.end);
  return product === "nomad" ? parseConfig(source.path, source.text, "json", "hcl").problems : problems;
}

/** Whether the names at the top of the text, or a join list anywhere, are an agent's settings. */
function namesSettings(text: string, isJson: boolean): boolean {
  const span = { start: 0, end: 0 };
  const names: string[] = [];
  let depth = isJson ? -1 : 0;
  for (const [token, name] of text.matchAll(/[{}]|(?<![\w'"])['"]?([a-z]\w{0,40})['"]?[^\S\n]*[:=]/gi)) {
    if (name === undefined) depth += token === "{" ? 1 : -1;
    else if (depth <= 0 || name.includes("_join")) names.push(name);
  }
  const entries = names.map((name) => ({
    keys: [{ text: name, span }],
    value: { kind: "unknown", span, text: "" } as const,
    span,
  }));
  return productsOf({ kind: "object", span, entries }, isJson).length > 0;
}

/** Further problems on one line mostly come from the first one. */
function onePerLine(problems: readonly SyntaxProblem[], source: SourceText): SyntaxProblem[] {
  const lines = new Set<number>();
  return problems.filter(({ span }) => {
    const { line } = source.position(span.start);
    const isFirst = !lines.has(line);
    lines.add(line);
    return isFirst;
  });
}

/** A YAML file without any of these words is not about an agent, and need not be parsed. */
const YAML_HINT =
  /\b(?:agent|consul|nomad|serf|memberlist|gossipEncryption|join|joinWan|joinPeers|DatacenterName|ansible_host|loki|tempo|mimir|cortex|connectInject|cluster\.peer|chart|helmCharts|Alertmanager|alertmanagerSpec|clustering)\b|\b(?:consul|nomad|serf)_|ALERTING_HA_PEERS|lgtm-distributed|(?:retry|start)_join/;

/**
 * Signs that a file starts or configures an agent. If such a file isn't valid YAML, the error must be
 * reported, because the agent goes unread.
 */
const YAML_AGENT =
  /\b(?:consul|nomad|serf)\b[^\n]*\bagent\b|\bretry[-_]join\b|\bagent -[^\n]{0,400}-join\b|\bCONSUL_LOCAL_CONFIG\b|^global:[^]{0,4000}?^[ \t]+(?:datacenter|gossipEncryption):/m;
const YAML_RING = /\b(?:memberlist|join_members|cluster_label|structuredConfig):|^(?:loki|mimir|tempo):/m;

/** Compose fills in its variables before it reads the file. */
function withValues(source: SourceText, { values }: FileContext): SourceText {
  return source.replace(VARIABLE, ([, bare, name = bare ?? "", fallback]) =>
    values.has(name) ? values.get(name) : fallback,
  );
}

function readYaml(written: SourceText, isNamed: boolean, context: FileContext): ReadFile {
  const isCompose = /^services:/m.test(written.text);
  const source = withPlaceholders(isCompose ? withValues(written, context) : written, context.words);
  const isOverlay = KUSTOMIZATION.test(source.path);
  if (!isOverlay && !isNamed && !YAML_HINT.test(source.text)) return readAs(source, {});

  const parsed = parse(source, "yaml", context);
  const { commands } = carriedScriptOf(source);
  const fragments = readWrittenFiles(source, commands);
  const launches: Launch[] = [];
  const headlessServices = [];
  const labelledPods = [];
  const records = [];
  const unread = [];

  for (const root of parsed.roots) {
    const document = fileDocument(source, root);
    if (isManifest(root)) {
      const found = readManifests(source, document, context.withoutRing);
      launches.push(...found.launches);
      fragments.push(...found.fragments);
      headlessServices.push(...found.headlessServices);
      labelledPods.push(...found.labelledPods);
    } else if (entryOf(root, "services") !== undefined) {
      launches.push(...readCompose(source, document));
      records.push(...readComposeHosts(source, document));
    } else {
      const releases = readReleases(source, document, context.withoutRing);
      const pieces = readPieces(source, document);
      launches.push(...pieces.launches);
      fragments.push(...releases, ...pieces.fragments);
      if (releases.length === 0)
        fragments.push(
          ...readHelmValues(source, document),
          ...readChartValues(source, document),
          ...readMemberlist(source, document),
        );
      fragments.push(...readFileContents(source, document), ...readPeerValues(source, document));
      records.push(...readYamlInventory(document));
      unread.push(...joinsInEdits(source, document));
    }
  }

  const isAboutAgent =
    isNamed ||
    fragments.length + launches.length + headlessServices.length + labelledPods.length > 0 ||
    [YAML_AGENT, YAML_RING].some((sign) => sign.test(source.text));

  const facts = {
    problems: isAboutAgent && !parsed.isTemplate ? firstYamlProblem(source, parsed) : [],
    fragments,
    launches: isCompose || isManifest(parsed.root) ? launches : withCarried(source, launches),
    records,
    headlessServices,
    labelledPods,
    unread,
    installs: readInstalls(source.path, commands),
    ...(isOverlay ? { overlay: readOverlay(source, parsed.root) } : {}),
  };
  return readAs(source, facts, parsed.comments, !parsed.isTemplate && parsed.problems.length > 0);
}

/** Further problems come from the first one. If that is a placeholder, the file has none to report. */
function firstYamlProblem(source: SourceText, { problems }: Parsed): SyntaxProblem[] {
  return problems
    .slice(0, 1)
    .filter(({ span }) => source.slice(span).startsWith("```") || !hasPlaceholder(source.slice(span)));
}

/** Adds the comments that may hold Lanekeeper's directives, and that no parser has found. */
function withDirectives(parsed: readonly Comment[], { path, text }: SourceText): readonly Comment[] {
  if (!text.includes("lanekeeper-") || /readme|\.json$/i.test(path)) return parsed;

  // A template for JSON can have no other comment than Jinja's.
  const ofJinja = Array.from(text.matchAll(/\{#-?[ \t]*(lanekeeper-[^\n#]*)#\}/g), (match) => ({
    text: (match[1] ?? "").trim(),
    span: { start: match.index, end: match.index + match[0].length },
  }));
  const all = [...(parsed.length > 0 ? parsed : hashComments(text)), ...ofJinja];
  return all.sort((a, b) => a.span.start - b.span.start);
}

/**
 * The comments of shells, unit files and Terraform: from `#` or `;` at the start of a line, or `#` after a
 * space. `//` counts only for Lanekeeper's directives, because in a shell it may start a path.
 */
function hashComments(text: string): Comment[] {
  // The lookbehind comes after the comment character. Otherwise every space in a long line would start a
  // match attempt.
  const pattern =
    /(?:#(?<=(?:^|[ \t])#)|\/\/(?<=(?:^|[ \t])\/\/)(?=[ \t]*lanekeeper-)|;(?<=^[ \t]*;))([^\n]*)/gm;
  return Array.from(text.matchAll(pattern), (match) => ({
    text: (match[1] ?? "").trim(),
    span: { start: match.index, end: match.index + match[0].length },
  }));
}
