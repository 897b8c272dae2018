/**
 * Finds agent and join commands in unit files, supervisord programs, Dockerfiles, shell scripts, and texts
 * that embed one.
 */
import { folderOf } from "../fileNames.ts";
import type { Mount, GossipProduct } from "../model/agent.ts";
import { readAssignments, type Assignment } from "../model/assignments.ts";
import { launchOf, type Launch } from "../model/facts.ts";
import { hasPlaceholder } from "../model/placeholder.ts";
import { hostFolderOf } from "../model/relation.ts";
import type { Source } from "../model/source.ts";
import { parseLiterals } from "../parse/literals.ts";
import { readAgentFlags, readCommandLine, type CommandLine } from "./commandLine.ts";
import { mountOf } from "./compose.ts";
import { bridgedPort, settingsOf, startedBy, type Variable } from "./containers.ts";
import { documentIn } from "./embedded.ts";
import { mayBePart } from "./fragment.ts";
import { programOf } from "./programs.ts";
import { splitAllCommands, quotedWords, withoutCommentLines, type Script, type Word } from "./shellWords.ts";

/** One launch for each agent that a script or unit starts. A `consul join` belongs to the agent before it. */
export function readScript(source: Source): Launch[] {
  if (!/\b(?:agent|join|cluster\.peer|jq)\b/.test(source.text)) return [];
  return launchesOf(source, commandsOf(source));
}

function commandsOf(source: Source): Word[][] {
  if (/^[ \t]*\[(?:Service|Unit)\]/m.test(source.text)) return unitCommands(source);
  if (/^\[program:/m.test(source.text)) return supervisorCommands(source);
  return splitAllCommands(scriptIn(source, 0, source.text.length));
}

/** A line that starts an agent, with the following lines that continue its flags. */
const STARTS =
  /^[^\n]{0,4000}?(?:\b(?:consul|serf|nomad)(?:\.exe)?[ \t]+(?:agent|join|server join)\b|-memberlist\.join|--cluster\.peer)[^\n]*(?:(?:\n[ \t]+|(?<=\\)\n)--?[a-z][^\n]*)*/gm;

/** Longer lines were generated, not written as commands. */
const LINE_CHARS_MAX = 4_000;

/**
 * What is started in the scripts that another language carries: Terraform, Vagrant, playbooks, cloud-init.
 */
export function readCarriedScripts(source: Source): Launch[] {
  if (!/ (?:agent|join)\b|\t(?:agent|join)\b|\.join|\.peer/.test(source.text)) return [];
  const commands = [...source.text.matchAll(STARTS)].flatMap(({ 0: text, index }) =>
    text.length > LINE_CHARS_MAX ? [] : splitAllCommands(scriptIn(source, index, index + text.length, false)),
  );
  // A command without any setting is prose.
  return launchesOf(source, commands).filter(({ lines }) =>
    lines.some(({ lists, scalars, configPaths }) => lists.length + scalars.length + configPaths.length > 0),
  );
}

/** Flags in a row, each with its value. */
const FLAGS =
  /(?<![\w-])(?:--?[a-z][\w-]{1,40}(?:[= ](?:"[^"\n]{1,400}"|(?!-)(?:\{\{[^{}\n]{0,200}\}\}|\$\([^()\n]{0,200}\)|[^\s"'`()[\],;\\]){1,400}))? {0,40}){1,60}/g;

/**
 * Join flags outside a command, as in `CONSUL_OPTS="-retry-join=…"`. They become part of an otherwise unknown
 * agent.
 */
export function readLooseFlags(source: Source, launches: readonly Launch[]): Launch[] {
  if (!source.text.includes("-retry-join")) return [];
  const isRead = launches.some(({ lines }) => lines.some(({ lists }) => lists.length > 0));
  const text = withoutCommentLines(source.text);
  const named = (within: string): GossipProduct[] =>
    (["consul", "nomad", "serf"] as const).filter((product) => within.toLowerCase().includes(product));
  const [product] =
    [named(text), named(source.path.replace(".nomad", ""))].find(({ length }) => length === 1) ?? [];
  if (isRead || product === undefined) return [];
  return [...text.matchAll(FLAGS)].flatMap(({ 0: flags, index }) => {
    // Skip prose, which names the flag without an address, and unquoted selectors, which would be truncated.
    if (!/-retry-join(?:-wan)?(?:=| \S*[\d$={])/.test(flags) || /[= ]provider=/.test(flags)) return [];
    const [words = []] = splitAllCommands(scriptIn(source, index, index + flags.length));
    return [
      launch(source, [{ ...readAgentFlags(product, words, words), configPaths: [], hidesFlags: true }]),
    ];
  });
}

function scriptIn(source: Source, start: number, end: number, newlineEnds = true): Script {
  const text = source.text.slice(start, end);
  return { text, newlineEnds, locate: (span) => source.where(start + span.start, start + span.end) };
}

/**
 * The values of all `ExecStart…=` lines; a backslash at the end of a line continues it. systemd fills in
 * `%H`.
 */
function unitCommands(source: Source): Word[][] {
  const lines = source.text.matchAll(/^[ \t]*(Exec\w+[ \t]*=[ \t]*[-@:+!]*)([^\n\\]*(?:\\[^][^\n\\]*)*)/gm);
  return [...lines].flatMap(({ 0: whole, 2: value = "", index }) => {
    const end = index + whole.length;
    return splitAllCommands(scriptIn(source, end - value.length, end)).map((words) =>
      words.map(withSpecifiers),
    );
  });
}

/** supervisord joins indented lines to the one before. Source: supervisor options.py, UnhosedConfigParser. */
function supervisorCommands(source: Source): Word[][] {
  const lines = source.text.matchAll(/^command[ \t]*=[^\n]*(?:\n[ \t]+\S[^\n]*)*/gm);
  return [...lines].flatMap(({ 0: whole, index }) =>
    splitAllCommands(scriptIn(source, index + whole.indexOf("=") + 1, index + whole.length, false)),
  );
}

function withSpecifiers(word: Word): Word {
  return /%[a-zA-Z]/.test(word.text) ? { ...word, text: word.text.replace(/%([a-zA-Z])/g, "${$1}") } : word;
}

function launchesOf(source: Source, commands: readonly (readonly Word[])[]): Launch[] {
  const wordsOf = new Map<CommandLine | undefined, readonly Word[]>(
    commands.map((words) => [readCommandLine(words), words]),
  );
  const lines = [...wordsOf.keys()].filter((line) => line !== undefined);
  const started = groupLines(lines, source).map((group) => {
    const variables = group.flatMap((line) => givenVariables(wordsOf.get(line) ?? []));
    const words = wordsOf.get(group[0]) ?? [];
    const embedded = [...settingsOf(source, variables), ...publishedIn(words)];
    return { ...launch(source, group), ...mountsIn(source, words), embedded };
  });
  return [...started, ...commands.flatMap((words) => readEdit(source, words))];
}

/** The mounts of `docker run -v ./config:/consul/config`. Consul's image reads that directory by default. */
function mountsIn({ path }: Source, words: readonly Word[]): Pick<Launch, "mounts" | "configDirs"> {
  const folder = folderOf(path);
  const mounts = words.flatMap(({ text, at }, index) => {
    const isGiven = /^(?:-v|--volume)$/.test(words[index - 1]?.text ?? "");
    const place = text.replace(/^(?:\$\(pwd\)|\$PWD|\$\{PWD\})(?=\/|:)/, ".").split(":");
    return isGiven ? mountOf(folder, place, at) : [];
  });
  return { mounts, configDirs: mounts.length > 0 ? ["/consul/config"] : [] };
}

/** `docker run -p 8301:8301`, without another network than the bridge. */
function publishedIn(words: readonly Word[]): Assignment[] {
  if (words.some(({ text }) => /^--net(?:work)?\b/.test(text))) return [];
  return words.flatMap(({ text, at }, index) =>
    /^(?:-p|--publish)$/.test(words[index - 1]?.text ?? "") ? bridgedPort(text, at) : [],
  );
}

/** The variables of `docker run -e NAME=value`. */
function givenVariables(words: readonly Word[]): Variable[] {
  return words.flatMap(({ text, at, valueAt }, index) => {
    const equals = text.indexOf("=", text.startsWith("--env=") ? 6 : 0);
    const isGiven = /^(?:-e|--env)$/.test(words[index - 1]?.text ?? "") || text.startsWith("--env=");
    if (!isGiven || equals === -1) return [];
    const { start, end } = valueAt.span;
    const value = {
      text: text.slice(equals + 1),
      offsetOf: (offset: number) => Math.min(start + offset, end),
    };
    return [{ name: text.slice(0, equals).replace(/^--env=/, ""), value, at }];
  });
}

/**
 * `jq '.datacenter = "a"' /opt/agent.json > /etc/consul.d/agent.json`: the agent has the file's settings and
 * these.
 */
function readEdit(source: Source, words: readonly Word[]): Launch[] {
  if (words[0]?.text !== "jq") return [];
  const filter = words.find(({ text }) => /(?:^|\|)\s*\.\w+\s*=[^=]/.test(text));
  const file = words.slice(1).find(({ text }) => /\.json$/.test(text));
  if (filter === undefined || file === undefined) return [];
  const { start, end } = filter.innerAt.span;
  const text = { text: filter.text, offsetOf: (index: number) => Math.min(start + index, end) };
  const { root } = parseLiterals(filter.text);
  if (!mayBePart(root)) return [];
  const target = words.filter((word) => word !== file && /\.json$/.test(word.text)).at(-1)?.text ?? file.text;
  const program = target.split(/[/.]/).flatMap((part) => programOf(part) ?? [])[0];
  const line: CommandLine = {
    ...(program ?? { product: "consul", system: "consul" }),
    kind: "agent",
    lists: [],
    scalars: [],
    configPaths: [{ path: file.text, at: file.at }],
    hidesFlags: false,
    at: filter.at,
  };
  return [{ ...launch(source, [line]), embedded: readAssignments(documentIn(source, text, root)) }];
}

/**
 * Where the description of another machine begins: Vagrant, Terraform, a play, another branch of a script.
 */
const NEXT_MACHINE =
  /\bvm\.define\b|^resource[ \t]+"|^-[ \t]+hosts:|^[ \t]*(?:else|elif\b.*|;;)[ \t]*$|;;[ \t]*$/m;

/** An agent's line opens a group; joins before the first agent go to it. */
function groupLines(lines: readonly CommandLine[], source: Source): CommandLine[][] {
  const groups: CommandLine[][] = [];
  for (const line of lines) {
    const last = groups.at(-1);
    const isNew = line.kind === "agent" && last?.some(({ kind }) => kind === "agent") !== false;
    const between = { start: last?.at(-1)?.at.span.end ?? 0, end: line.at.span.start };
    const isSent = line.sentTo !== undefined || last?.[0]?.sentTo !== undefined;
    const isElsewhere =
      isSent || last?.[0]?.product !== line.product || NEXT_MACHINE.test(source.slice(between));
    if (last === undefined || isNew || isElsewhere) groups.push([line]);
    else last.push(line);
  }
  return groups;
}

function launch(source: Source, lines: readonly CommandLine[]): Launch {
  const agent = lines.find(({ kind }) => kind === "agent") ?? lines[0];
  return {
    ...launchOf(source.path, lines, agent?.at ?? source.firstLine()),
    host: hostFolderOf(source.path),
  };
}

function lastStageOf({ text }: Source): number {
  return [...text.matchAll(/^FROM\b/gim)].at(-1)?.index ?? 0;
}

/** What a Dockerfile copies from its own folder, which mostly is the context of the build. */
export function readCopies(source: Source): Mount[] {
  const folder = folderOf(source.path);
  const offset = lastStageOf(source);
  const lines = source.text
    .slice(offset)
    .matchAll(/^[ \t]*(?:COPY|ADD)[ \t](?!.*--from=)([^\n\\]*(?:\\[^][^\n\\]*)*)/gim);
  return [...lines].flatMap(({ 0: whole, 1: rest = "", index }) => {
    const at = source.where(offset + index, offset + index + whole.length);
    const paths = rest.split(/[\s\\[\]",]+/).filter((word) => /^[^-]/.test(word));
    const to = paths.pop() ?? "";
    return paths.flatMap((from) => {
      const file = to.endsWith("/") ? (/[^/]+\.[a-z]{2,}$/.exec(from)?.[0] ?? "") : "";
      return mountOf(folder, [`./${from}`, to + file], at);
    });
  });
}

/** The agent that an image is made for. */
export function readDockerfile(source: Source): Launch[] {
  const offset = lastStageOf(source);
  const stage = source.text.slice(offset);
  const lines = [...stage.matchAll(/^[ \t]*(FROM|ENTRYPOINT|CMD)\b([^\n\\]*(?:\\[^][^\n\\]*)*)/gim)];
  const commands = lines.flatMap(({ 0: whole, 1: name = "", 2: rest = "", index }) => {
    if (name.toUpperCase() === "FROM") return [];
    const end = offset + index + whole.length;
    const script = scriptIn(source, end - rest.length, end);
    return rest.trimStart().startsWith("[") ? [quotedWords(script)] : splitAllCommands(script);
  });
  const image = /^\s*(?:--\S+\s+)*(\S+)/.exec(lines[0]?.[2] ?? "")?.[1] ?? "";
  const home = source.where(offset, offset + stage.indexOf("\n"));
  const started = startedBy(source, { image, commands: [commands.flat()], variables: [], home });
  if (started === undefined) return [];
  // Serf reads only what its flags name, and `docker run` can add flags only to an entry point.
  const isWhole =
    started.line.product === "serf" &&
    started.line.configPaths.length > 0 &&
    !/^[ \t]*ENTRYPOINT\b/im.test(stage);
  return [{ ...launch(source, [started.line]), hasUnknownConfig: !isWhole }];
}

/** Substitutes the variables that the script sets exactly once, to a literal. */
export function withOwnVariables(source: Source): Source {
  const values = new Map<string, string | undefined>();
  const settings = source.text.matchAll(
    /^[ \t]*(?:(?:export|readonly|local|declare)[ \t]+)?([A-Za-z_]\w*)=(?:"([^"\n]*)"|'([^'\n]*)'|([^\s"';&|()]*))(?=[ \t]*(?:[;\n#]|$))/gm,
  );
  for (const [, name = "", double, single, plain] of settings) {
    const value = double ?? single ?? plain ?? "";
    values.set(name, values.has(name) || value === "" || hasPlaceholder(value) ? undefined : value);
  }
  return values.size === 0 ? source : source.filledIn((name) => values.get(name));
}
