/**
 * Finds agent and join commands in unit files, supervisord programs, Dockerfiles, shell scripts, and texts
 * that embed one.
 */
import { AGENT_KINDS } from "../../base/products.ts";
import { folderOf } from "../fileNames.ts";
import type { Mount, GossipProduct } from "../model/agent.ts";
import { fileDocument, readAssignments } from "../model/assignments.ts";
import { launchOf, type Launch } from "../model/facts.ts";
import { NEXT_MACHINE } from "../model/machines.ts";
import { hostFolderOf } from "../model/relation.ts";
import type { SourceText } from "../model/source.ts";
import { parseLiterals } from "../parse/literals.ts";
import { overlaps } from "../parse/tree.ts";
import { readAgentFlags, readCommandLine, unjudged, type CommandLine, type Word } from "./commandLine.ts";
import { mountOf } from "./compose.ts";
import { startedBy, wordsOfNode } from "./containers.ts";
import { readDockerRun } from "./dockerRun.ts";
import { productsOfPart } from "./fragment.ts";
import { programOf } from "./programs.ts";
import { readShell, withoutCommentLines, type ScriptCommand } from "./shell.ts";

/** One launch for each agent that the commands start. A `consul join` belongs to the agent before it. */
export function readLaunches(source: SourceText, commands: readonly ScriptCommand[]): Launch[] {
  const lines = commands.flatMap((command) => {
    const line = readCommandLine(command.words, { mayBeProse: command.mayBeProse });
    return line === undefined ? [] : [{ ...command, line }];
  });

  const started = groupLines(lines, source).map((group) => {
    const words = group[0]?.words ?? [];
    return {
      ...launch(
        source,
        group.map(({ line }) => line),
      ),
      ...readDockerRun(source.path, words),
    };
  });

  // Several edits of one file add up, unless they are in different branches.
  const edits = Map.groupBy(
    commands.flatMap((command) => readEdit(source, command).map((edit) => ({ edit, command }))),
    ({ edit, command }) => `${edit.lines[0]?.configPaths[0]?.path} ${command.rivals?.span.start}`,
  );
  const edited = [...edits.values()].flatMap((own) =>
    own.slice(0, 1).map(({ edit }) => ({ ...edit, embedded: own.flatMap((each) => each.edit.embedded) })),
  );

  return [...started, ...edited];
}

/**
 * Join flags outside a command, as in `CONSUL_OPTS="-retry-join=…"`. They become part of an otherwise unknown
 * agent.
 */
export function readLooseFlags(source: SourceText, commands: readonly ScriptCommand[]): Launch[] {
  if (commands.length === 0) return [];

  const named = (within: string): GossipProduct[] =>
    AGENT_KINDS.filter((product) => within.toLowerCase().includes(product));
  const [product] =
    [named(withoutCommentLines(source.text)), named(source.path.replace(".nomad", ""))].find(
      ({ length }) => length === 1,
    ) ?? [];
  if (product === undefined) return [];

  return commands.flatMap((command) => {
    const words = command.words.map((word) =>
      /^(?:\w+=|\[)-\S*$/.test(word.text) ? word.part(word.text.indexOf("-")) : word,
    );
    const flags = words.slice(words.findIndex(({ text }) => /^--?[a-z]/.test(text)));
    const line = unjudged(readAgentFlags(product, flags, flags));

    // Prose names the flag without an address, and a selector without quotes would be cut short.
    const joins = flags.some(({ text }, at) =>
      /^--?retry-join(?:-wan)?(?:=| \S*[\d$={])/.test(
        text.includes("=") ? text : `${text} ${flags[at + 1]?.text}`,
      ),
    );
    const isCut = flags.some(({ text }) => /(?:^|=)provider=\S*$/.test(text));
    return joins && !isCut ? [launch(source, [{ ...line, configPaths: [], hidesFlags: true }])] : [];
  });
}

/**
 * `jq '.datacenter = "a"' /opt/agent.json > /etc/consul.d/agent.json`: the agent has the file's settings and
 * these.
 */
function readEdit(source: SourceText, { words, target }: ScriptCommand): Launch[] {
  if (words[0]?.text !== "jq") return [];
  const filter = words.find(({ text }) => /(?:^|\|)\s*\.\w+\s*=[^=]/.test(text));
  const file = words.slice(1).find(({ text }) => /\.json$/.test(text));
  if (filter === undefined || file === undefined) return [];
  const { root } = parseLiterals(filter.text);
  if (productsOfPart(root).length === 0) return [];
  const program = (target ?? file.text).split(/[/.]/).flatMap((part) => programOf(part) ?? [])[0];
  const line: CommandLine = {
    ...(program ?? { product: "consul", system: "consul" }),
    kind: "agent",
    lists: [],
    scalars: [],
    configPaths: [{ path: file.text, at: file.at }],
    hidesFlags: false,
    at: filter.at,
  };
  return [{ ...launch(source, [line]), embedded: readAssignments(fileDocument(filter.content, root)) }];
}

/** Groups commands by agent. Each agent command starts a group; joins before the first agent belong to that agent. */
function groupLines<T extends ScriptCommand & { line: CommandLine }>(
  commands: readonly T[],
  source: SourceText,
): T[][] {
  const groups: T[][] = [];

  for (const command of commands) {
    const { line } = command;
    const last = groups.at(-1) ?? [];
    const [first] = last;

    const isNew = line.kind === "agent" && last.some((each) => each.line.kind === "agent");
    const between = { start: last.at(-1)?.line.at.span.end ?? 0, end: line.at.span.start };
    const isElsewhere =
      first?.line.product !== line.product ||
      (line.sentTo ?? first.line.sentTo) !== undefined ||
      (first.rivals !== undefined && overlaps(first.rivals.span, line.at.span)) ||
      NEXT_MACHINE.test(source.slice(between));

    if (isNew || isElsewhere) groups.push([command]);
    else last.push(command);
  }

  return groups;
}

function launch(source: SourceText, lines: readonly CommandLine[]): Launch {
  const agent = lines.find(({ kind }) => kind === "agent") ?? lines[0];
  return {
    ...launchOf(source.path, lines, agent?.at ?? source.firstLine()),
    host: hostFolderOf(source.path),
  };
}

function lastStageOf({ text }: SourceText): number {
  return [...text.matchAll(/^FROM\b/gim)].at(-1)?.index ?? 0;
}

/** What a Dockerfile copies from its own folder, which mostly is the context of the build. */
export function readCopies(source: SourceText): Mount[] {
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

/** `ENTRYPOINT` and `CMD` add up to one command. After the agent's, one that begins with a plain word is another. */
function withArguments(commands: readonly (readonly Word[])[]): Word[] {
  const agent = commands.findIndex((words) => words.some(({ text }) => text === "agent"));
  const end = commands.findIndex(
    ([first], at) => agent !== -1 && at > agent && /^[\w/.]/.test(first?.text ?? ""),
  );
  return commands.slice(0, end === -1 ? undefined : end).flat();
}

/** The agent that an image is made for. */
export function readDockerfile(source: SourceText): Launch[] {
  const offset = lastStageOf(source);
  const stage = source.text.slice(offset);
  const lines = [...stage.matchAll(/^[ \t]*(FROM|ENTRYPOINT|CMD)\b([^\n\\]*(?:\\[^][^\n\\]*)*)/gim)];

  const commands = lines.flatMap(({ 0: whole, 1: name = "", 2: rest = "", index }) => {
    if (name.toUpperCase() === "FROM") return [];
    const end = offset + index + whole.length;
    const script = source.part(end - rest.length, end);
    if (!rest.trimStart().startsWith("[")) return readShell(script).commands.map(({ words }) => words);
    const list = parseLiterals(script.text).root;
    return wordsOfNode(script, fileDocument(script, list), list.entries[0]?.value ?? list).slice(0, 1);
  });

  const image = /^\s*(?:--\S+\s+)*(\S+)/.exec(lines[0]?.[2] ?? "")?.[1] ?? "";
  const home = source.where(offset, offset + stage.indexOf("\n"));
  const started = startedBy({ image, commands: [withArguments(commands)], variables: [], home });
  if (started === undefined) return [];

  // Serf reads only what its flags name, and `docker run` can add flags only to an entry point.
  const isWhole =
    started.line.product === "serf" &&
    started.line.configPaths.length > 0 &&
    !/^[ \t]*ENTRYPOINT\b/im.test(stage);
  return [{ ...launch(source, [started.line]), hasUnknownConfig: !isWhole }];
}
