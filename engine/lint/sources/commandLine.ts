/**
 * Reads the settings in an agent's command line (`consul agent -server …`) or in a join command (`consul join
 * …`).
 */
import { AGENT_KINDS, RAFT_KINDS } from "../../base/products.ts";
import type { GossipProduct } from "../model/agent.ts";
import { readAssignments, type Assignment, type ConfigDocument } from "../model/assignments.ts";
import { hasPlaceholder } from "../model/placeholder.ts";
import type { Location } from "../model/source.ts";
import { parseHcl1 } from "../parse/hcl1.ts";
import type { ConfigNode } from "../parse/tree.ts";
import { flagOf, meantFlag, type Flag } from "../settings/flags.ts";
import { hasKnownFlags, programOf, versionOf, type GossipProgram } from "./programs.ts";
import { isStray, onlyLaunch, STRAY_WORD } from "./strayWord.ts";

export interface Word {
  /** Without quotes and escapes. */
  readonly text: string;
  readonly at: Location;
  /** Without the quotes around it. */
  readonly innerAt: Location;
  /** The location of the text after the first `=`, without quotes; of the whole word if it has no `=`. */
  readonly valueAt: Location;
}

/** The settings in a command line. */
export interface CommandLine extends GossipProgram {
  readonly kind: "agent" | "join";
  /** The release, if the tag of the image shows that. */
  readonly version?: string | undefined;
  /**
   * Consul merges list flags before its files and scalar flags after them; see `inOrder` in `model/draft.ts`.
   */
  readonly lists: readonly Assignment[];
  readonly scalars: readonly Assignment[];
  readonly configPaths: readonly ConfigPath[];
  /** The flags that the program doesn't have, each as a `WRONG_FLAG`, the settings that they stand for, and a `STRAY_WORD`. */
  readonly wrongFlags?: readonly Assignment[];
  /** Whether a variable, a template or a misspelling hides flags. */
  readonly hidesFlags: boolean;
  /**
   * For a join that `ssh`, `docker exec` or an API address sends to another agent: the words that may name
   * that agent.
   */
  readonly sentTo?: readonly string[];
  readonly at: Location;
}

/** A synthetic setting: a flag that the program doesn't have. Its `written` is the flag. */
export const WRONG_FLAG = "wrong flag";

export interface ConfigPath {
  /** As written: a file or a directory of the machine that the agent runs on. */
  readonly path: string;
  readonly at: Location;
}

interface Surroundings {
  readonly image?: GossipProgram | undefined;
  readonly mayBeCustomImage?: boolean;
  readonly mayBeProse?: boolean;
}

/**
 * Reads one command; `undefined` if it starts no agent and joins nothing. `image`: what its container image
 * runs. `mayBeProse`: the words stood in a string that may be a message, as in `die "consul agent -dev failed"`.
 */
export function readCommandLine(
  words: readonly Word[],
  { image, mayBeCustomImage = false, mayBeProse = false }: Surroundings = {},
): CommandLine | undefined {
  for (const [at, { text }] of words.entries()) {
    const product = programOf(text.replace(/^@/, ""))?.product;
    if (product === undefined || product === "memberlist") continue;
    const isRun = !mayBeProse && onlyLaunch(words.slice(0, at).map((word) => word.text));
    const read = readVerb(product, words.slice(at + 1), words, isRun);
    if (read !== undefined)
      return { ...(hasKnownFlags(text) ? read : unjudged(read)), version: versionOf(text) };
  }

  const ring = readRing(words, image);
  if (ring !== undefined) return ring;

  const verb = words.findIndex(({ text }) => text === "agent");
  if (image === undefined) {
    const mayBeAgent = verb === 0 ? mayBeCustomImage : /[/$]/.test(words[verb - 1]?.text ?? "");
    return mayBeAgent ? readUnnamed(words.slice(verb), words) : readImageFlags(words);
  }

  if (image.product === "memberlist") return undefined;
  // In the images of Consul and Nomad, a command may be just `agent …`, or flags alone.
  if (verb === -1 && /^--?[a-z]{2}/.test(words[0]?.text ?? ""))
    return readAgentFlags(image.product, words, words, true);
  const isWrapped = /entrypoint/.test(words[verb - 1]?.text ?? "");
  return readVerb(image.product, isWrapped ? words.slice(verb) : words, words, true);
}

/** The command of a program that may have flags of its own. */
export function unjudged(line: CommandLine): CommandLine {
  return { ...line, wrongFlags: [] };
}

/** `docker run fen/consul -server`: the image's entry point supplies the subcommand, and may add settings. */
function readImageFlags(words: readonly Word[]): CommandLine | undefined {
  const image = words.findIndex(
    ({ text }, at) =>
      /^[\w.-]+\/(?:docker-)?consul(?:-server|-agent)?(?::[\w.-]+)?$/.test(text) &&
      flagOf("consul", /^--?([\w-]+)/.exec(words[at + 1]?.text ?? "")?.[1] ?? "") !== undefined,
  );
  return image === -1
    ? undefined
    : { ...unjudged(readAgentFlags("consul", words.slice(image + 1), words)), hidesFlags: true };
}

/**
 * Flags that identify one memberlist program. `memberlist.…` flags are those of Loki, Tempo, Mimir and
 * Cortex.
 */
const RING_FLAGS: readonly (readonly [RegExp, string])[] = [
  [/^--?memberlist\.(?:join|cluster-label)\b/, "memberlist"],
  [/^--cluster\.peer\b/, "alertmanager"],
  [/^--cluster\.(?:join-addresses|discover-peers)\b/, "alloy"],
];

/** These programs have no subcommand, so their gossip flags identify them. */
function readRing(words: readonly Word[], image: GossipProgram | undefined): CommandLine | undefined {
  const first = words.findIndex(({ text }) => /^--?(?:memberlist|cluster)\.[a-z]/.test(text));
  if (first === -1) return undefined;
  const named = [image, ...words.slice(0, first).map(({ text }) => programOf(text))].find(
    (program) => program?.product === "memberlist",
  );
  const systemByFlags = RING_FLAGS.find(([flag]) => words.some(({ text }) => flag.test(text)))?.[1];
  const system = named?.system ?? systemByFlags;
  if (system === undefined || words.some(({ text }) => text === "--cluster.enabled=false")) return undefined;
  const line = readAgentFlags("memberlist", words, words);
  // The config files of these three have no gossip settings.
  const hasOwnFile = !["alertmanager", "alloy", "grafana"].includes(system);
  return { ...line, system, configPaths: hasOwnFile ? line.configPaths : [] };
}

/** An unknown program, as in a custom image, counts as an agent if it has flags that only an agent has. */
function readUnnamed(words: readonly Word[], command: readonly Word[]): CommandLine | undefined {
  const before = command
    .slice(0, -words.length)
    .map(({ text }) => text.toLowerCase())
    .join(" ");
  const named = AGENT_KINDS.filter((product) => before.includes(product));
  return (named.length > 0 ? named : RAFT_KINDS)
    .filter((product) => areAllFlagsOf(product, words.slice(1)))
    .map((product) => unjudged(readAgentFlags(product, words.slice(1), command)))
    .find((line) => [...line.lists, ...line.scalars].some(({ key }) => IDENTIFYING.test(key)));
}

const IDENTIFYING = /join|^(?:datacenter|region|bootstrap_expect|encrypt)$|\.(?:bootstrap_expect|encrypt)$/;

function areAllFlagsOf(product: GossipProduct, words: readonly Word[]): boolean {
  for (let at = 0; at < words.length; at += 1) {
    const word = words[at];
    const given = word === undefined ? undefined : readFlag(word, words[at + 1], product);
    if (given?.flag === undefined) return false;
    if (given.usedNext) at += 1;
  }
  return true;
}

function readVerb(
  product: GossipProduct,
  words: readonly Word[],
  command: readonly Word[],
  isRun: boolean,
): CommandLine | undefined {
  const [first, second] = words;
  if (first?.text === "agent") return readAgentFlags(product, words.slice(1), command, isRun);
  if (first?.text === "join") return readJoin(product, words.slice(1), command);
  if (product === "nomad" && first?.text === "server" && second?.text === "join") {
    return readJoin(product, words.slice(2), command);
  }
  return undefined;
}

export function readAgentFlags(
  product: GossipProduct,
  words: readonly Word[],
  command: readonly Word[],
  isRun = false,
): CommandLine {
  const line = { lists: [] as Assignment[], scalars: [] as Assignment[], configPaths: [] as ConfigPath[] };
  const wrongFlags: Assignment[] = [];
  let hidesFlags = false;
  // What follows a word that is no flag may be another command's.
  let isJudged = product !== "memberlist";
  // Nomad and Serf start without the flags after a stray word.
  let isCutOff = false;
  let previous: GivenFlag | undefined;

  for (let i = 0; i < words.length; i += 1) {
    const word = words[i];
    if (word === undefined) break;
    const given = readFlag(word, words[i + 1], product);
    const stray = given === undefined && isJudged ? strayAt(i, words, previous, product, isRun) : undefined;
    previous = given;
    if (stray !== undefined) wrongFlags.push(stray);
    isCutOff ||= stray !== undefined && product !== "consul";
    if (given === undefined) {
      hidesFlags ||= hasPlaceholder(word.text);
      isJudged &&= hasPlaceholder(word.text);
      continue;
    }
    if (given.usedNext) i += 1;
    addToLine(given, line);
    if (isCutOff) wrongFlags.push(...intendedBy(given, given.flag));

    if (!isJudged || !isWrong(given)) continue;
    const meant =
      given.flag === undefined ? flagOf(product, meantFlag(product, given.name) ?? "") : undefined;
    wrongFlags.push(assign(given, WRONG_FLAG, given.value), ...intendedBy(given, meant));
    hidesFlags ||= meant?.kind === "config";
  }

  // Consul takes the settings of `-hcl` after those of all other flags. Source: agent/config/builder.go,
  // newBuilder.
  const scalars = [...line.scalars.filter((each) => !isInline(each)), ...line.scalars.filter(isInline)];
  return {
    product,
    system: product,
    kind: "agent",
    ...line,
    scalars,
    wrongFlags,
    hidesFlags,
    at: span(command),
  };
}

function strayAt(
  index: number,
  words: readonly Word[],
  previous: GivenFlag | undefined,
  product: GossipProduct,
  isRun: boolean,
): Assignment | undefined {
  const word = words[index];
  if (word === undefined || (index > 0 && previous?.flag === undefined)) return undefined;
  // If a flag took the next flag for its value, a variable or a number between them may be out of sight.
  if (previous?.value.startsWith("-") === true) return undefined;
  const texts = words.map(({ text }) => text);
  if (!isStray(product, texts, index, previous?.flag, isRun)) return undefined;

  const later = new Set(texts.slice(index).flatMap((text) => /^--?([\w-]+)/.exec(text)?.[1] ?? []));
  const lost = [...later].filter((name) => flagOf(product, name) !== undefined).map((name) => `-${name}`);
  const before = previous === undefined ? "" : `-${previous.name}`;
  return wordAssignment(STRAY_WORD, lost.join(" "), word.at, word.at, before, "flag");
}

/** Go answers `-h`, `-help` and `-version` itself. */
function isWrong({ name, flag }: GivenFlag): boolean {
  return flag === undefined ? !/^(?:.|help|version)$/.test(name) : flag.replacedBy !== undefined;
}

/** The setting that a misspelled flag stands for, with an unknown value, so that it doesn't also seem to be missing. */
function intendedBy(given: GivenFlag, meant: Flag | undefined): Assignment[] {
  if (meant?.kind !== "value" && meant?.kind !== "switch") return [];
  const node = { kind: "unknown", span: given.at.span, text: "" } as const;
  return [{ ...assign(given, meant.key, ""), from: "intended", node }];
}

function isInline({ written }: Assignment): boolean {
  return written.startsWith("-hcl ");
}

interface GivenFlag {
  readonly name: string;
  readonly flag: Flag | undefined;
  readonly value: string;
  readonly at: Location;
  readonly entry: Location;
  readonly usedNext: boolean;
}

/** Reads a Go flag: one dash or two, with the value after `=` or in the next word. */
function readFlag(word: Word, next: Word | undefined, product: GossipProduct): GivenFlag | undefined {
  const match = /^--?([a-z][\w.-]*)(?:=([\s\S]*))?$/.exec(word.text);
  const name = match?.[1];
  if (name === undefined) return undefined;
  const flag = flagOf(product, name);
  const common = { name, flag, entry: word.at };
  const value = match?.[2];
  if (value !== undefined) return { ...common, value, at: word.valueAt, usedNext: false };
  if (flag?.kind === "switch") return { ...common, value: "true", at: word.at, usedNext: false };
  if (next === undefined || (flag === undefined && next.text.startsWith("-"))) {
    return { ...common, value: "true", at: word.at, usedNext: false };
  }
  return { ...common, value: next.text, at: next.innerAt, entry: join(word.at, next.at), usedNext: true };
}

function addToLine(
  given: GivenFlag,
  line: { lists: Assignment[]; scalars: Assignment[]; configPaths: ConfigPath[] },
): void {
  const { flag, value, at } = given;
  if (flag === undefined || flag.kind === "unread") return;

  if (flag.kind === "config") line.configPaths.push({ path: value, at });
  else if (flag.kind === "hcl") line.scalars.push(...inlineHcl(given));
  else if (flag.kind === "list") line.lists.push(assign(given, flag.key, value));
  else if (flag.kind === "commaList") {
    for (const part of value.split(",")) line.lists.push(assign(given, flag.key, part));
  } else if (flag.kind === "tag") {
    const [tag = "", ...rest] = value.split("=");
    line.scalars.push(assign(given, `${flag.key}.${tag}`, rest.join("=")));
  } else line.scalars.push(assign(given, flag.key, value));
}

function inlineHcl({ value, at, entry, name }: GivenFlag): Assignment[] {
  const document: ConfigDocument = { text: value, root: parseHcl1(value).root, locate: () => at };
  return readAssignments(document).map((assignment) => ({
    ...assignment,
    entry,
    from: "flag",
    written: `-${name} ${assignment.written}`,
  }));
}

function assign({ name, at, entry }: GivenFlag, key: string, value: string): Assignment {
  return wordAssignment(key, value, at, entry, `-${name}`, "flag");
}

/** A setting whose value is a word. */
export function wordAssignment(
  key: string,
  value: string,
  at: Location,
  entry: Location,
  written: string,
  from: Assignment["from"],
): Assignment {
  const node: ConfigNode = { kind: "string", span: at.span, value };
  const document: ConfigDocument = {
    text: "",
    root: { kind: "object", span: at.span, entries: [] },
    locate: () => at,
  };
  return { key, node, document, at, entry, written, from };
}

/** `consul join [-wan] A…`, `serf join A…`, `nomad server join A…`. */
function readJoin(
  product: GossipProduct,
  words: readonly Word[],
  command: readonly Word[],
): CommandLine | undefined {
  // Skip prose, such as "consul join list empty, not trying".
  if (words.filter(({ text }) => /^[a-z]+[,.:!]?$/i.test(text)).length > 2) return undefined;

  const isWan = words.some(({ text }) => /^--?wan(?:=true)?$/.test(text));
  const poolKey = isWan ? "start_join_wan" : "start_join";
  const key = product === "nomad" ? "server.server_join.start_join" : poolKey;
  const written = `${product} join${isWan ? " -wan" : ""}`;
  const lists = words
    .filter(({ text }, at) => !text.startsWith("-") && !TAKES_VALUE.test(words[at - 1]?.text ?? ""))
    .map(({ text, at, innerAt }) => wordAssignment(key, text, innerAt, at, written, "command"));

  const sentTo = command.slice(0, command.length - words.length - 2).map(({ text }) => text);
  const isSent =
    sentTo.includes("ssh") ||
    sentTo.indexOf("exec") > 0 ||
    words.some(({ text }) => /^--?(?:http-addr|rpc-addr|address)\b/.test(text));

  const line = { lists, scalars: [], configPaths: [], hidesFlags: false, at: span(command) };
  return { product, system: product, kind: "join", ...line, ...(isSent ? { sentTo } : {}) };
}

const TAKES_VALUE = /^--?(?!(?:wan|replay|no-color|tls-skip-verify)$)[a-z-]+$/;

function span(words: readonly Word[]): Location {
  const [first] = words;
  const last = words.at(-1);
  return first === undefined || last === undefined
    ? { path: "", span: { start: 0, end: 0 } }
    : join(first.at, last.at);
}

function join(from: Location, to: Location): Location {
  // The value of a variable is located where it is set.
  const isAfter = from.path === to.path && from.span.start <= to.span.start;
  return isAfter ? { path: from.path, span: { start: from.span.start, end: to.span.end } } : from;
}
