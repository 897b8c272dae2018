/**
 * Works out what a script runs: its commands with the variables that it certainly sets, the files that they write, and
 * the scripts inside them. All readers of shell start here.
 */
import { memoize } from "../../base/collections.ts";
import { isWholeAutoJoin } from "../model/autoJoin.ts";
import type { Location, SourceText } from "../model/source.ts";
import { parseShell, type Dialect } from "../parse/shell.ts";
import { Expander, type ScriptWord } from "./shellExpansion.ts";

export interface ScriptCommand {
  readonly words: readonly ScriptWord[];
  /** The file that its output goes to. */
  readonly target: string | undefined;
  /** Its heredoc, or what it echoes. */
  readonly content: SourceText | undefined;
  /** Whether it adds to the end of `target`. */
  readonly appends: boolean;
  /** Whether `target` gets `content` as it is, and not what a program such as `jq` or `printf` makes of it. */
  readonly isVerbatim: boolean;
  /** The later branches of the enclosing `if` or `case`, which don't run if this command does. */
  readonly rivals: Location | undefined;
  /** Whether it stands in a string that no shell is known to run, as in `die "consul agent -dev failed"`. */
  readonly mayBeProse: boolean;
}

export interface Script {
  /** Excludes commands that only print a message. Commands nested in a string follow the command that contains it. */
  readonly commands: ScriptCommand[];
  readonly comments: Location[];
  /** Scripts inside that are nested too deeply to be read. */
  readonly tooDeep: Location[];
}

/** Signs that a quoted string, or a line of another language, is a command that matters. */
const RELEVANT_COMMAND =
  /\b(?:consul|serf|nomad)(?:\.exe)?\s+(?:agent|join|server)\b|-(?:retry-join|memberlist\.join|cluster\.peer)|\b(?:cat|echo|printf|tee|helm|sed)[ \t]/;

const COMMAND = `${RELEVANT_COMMAND.source}|<<|;;`;
const BRANCH = String.raw`[ \t]*(?:if|else|elif|fi|case|esac)\b`;
const HAS_COMMANDS = new RegExp(`${COMMAND}|^${BRANCH}`, "m");

/** Terraform, Vagrant, playbooks and the like have commands on some of their lines. */
const EMBEDDED_SHELL: Dialect = {
  starts: new RegExp(`^(?![ \\t]*(?:#|//))(?=.{0,4000}?(?:${COMMAND})|${BRANCH})`, "gm"),
  folds: /\n[ \t]+--?[a-z]/y,
};
const UNIT: Dialect = { starts: /^[ \t]*(?:Exec\w+|Environment)[ \t]*=[ \t]*[-@:+!]*/gm };
/** Source: supervisor options.py, UnhosedConfigParser. */
const SUPERVISOR: Dialect = { starts: /^command[ \t]*=/gm, folds: /\n[ \t]+\S/y };
/** In a folded string of YAML, a line break is a space. */
export const FOLDED: Dialect = { folds: /\n/y };

/** How deeply scripts may be nested. */
const DEPTH_MAX = 4;

export const scriptOf = memoize((source: SourceText): Script => readShell(source));

/** Most configs carry no commands, and one search of the whole text shows that faster than one for each line. */
export const carriedScriptOf = memoize((source: SourceText): Script =>
  HAS_COMMANDS.test(source.text)
    ? readShell(source, EMBEDDED_SHELL)
    : { commands: [], comments: [], tooDeep: [] },
);

function dialectOf({ text }: SourceText): Dialect {
  const [first = ""] = /^[ \t]*\[(?:Service\]|Unit\]|program:)|<<|\b(?:echo|printf)[ \t]/m.exec(text) ?? [];
  if (first.endsWith("]")) return UNIT;
  return first.endsWith(":") ? SUPERVISOR : {};
}

export function readShell(written: SourceText, dialect = dialectOf(written), depth = 0): Script {
  // systemd fills in `%H`, as a shell would `$H`.
  const source = dialect === UNIT ? written.replace(/%([a-zA-Z])/g, ([, letter]) => `$${letter}`) : written;
  const parsed = parseShell(source.text, dialect);
  const script: Script = {
    commands: [],
    comments: parsed.comments.map((span) => source.at(span)),
    tooDeep: [],
  };

  const expander = new Expander(source, dialect.starts === undefined ? parsed.commands : []);
  const commands = parsed.commands.map((command) => expander.expand(command));

  for (const [index, { words, echoed, heredoc, output, rivals }] of commands.entries()) {
    const pipe = parsed.commands[index + 1]?.after === "|" ? commands[index + 1] : undefined;
    const content = echoed ?? heredoc;
    const target = output ?? pipe?.output;
    const name = words[0]?.text ?? ":";

    const isForPeople = target === undefined ? pipe === undefined : /\.(?:md|log)$|motd/.test(target);
    if (isForPeople && heredoc !== undefined && /^(?::|true)$/.test(name))
      script.comments.push(heredoc.where(0, heredoc.text.length));
    if (isForPeople && (echoed !== undefined || /^(?::|true|cat|logger|log)$/.test(name))) continue;

    const writer = output === undefined ? index + 1 : index;
    const lines = commands
      .slice(index, writer + 1)
      .map((each) => each.words.map(({ text }) => text).join(" "));
    const appends =
      parsed.commands[writer]?.appends ?? lines.some((line) => /\btee (?:-a|--append)/.test(line));
    const isVerbatim = lines.every((line) => /\b(?:cat|echo|tee|envsubst)\b/.test(line));
    script.commands.push({ words, target, content, appends, isVerbatim, rivals, mayBeProse: false });

    const inside = [
      ...words.flatMap(scriptIn),
      ...(content && !/\.(?:hcl|json)$/.test(target ?? "") ? [content] : []),
    ];
    const runsStrings = words.some(({ text }) => /(?:^|\/)(?:(?:ba|da|a|s)?sh|su)$/.test(text));
    for (const inner of inside) {
      const isMessage = !runsStrings && !(inner === content && target !== undefined);
      const found =
        depth < DEPTH_MAX
          ? readShell(inner, undefined, depth + 1)
          : { commands: [], comments: [], tooDeep: [inner.firstLine()] };
      for (const each of found.commands)
        script.commands.push({
          ...each,
          rivals: each.rivals ?? rivals,
          mayBeProse: each.mayBeProse || isMessage,
        });
      for (const each of found.comments) script.comments.push(each);
      script.tooDeep.push(...found.tooDeep.slice(0, 1));
    }
  }

  return script;
}

/** The script of `sh -c "…"`, `OPTIONS="…"` or `ID=$(…)`. */
function scriptIn(word: ScriptWord): SourceText[] {
  const { text } = word;
  const isSelectorFlag = isWholeAutoJoin(/^-[\w-]+=([^]*)/.exec(text)?.[1] ?? "");
  if (!/\s/.test(text) || !RELEVANT_COMMAND.test(text) || isSelectorFlag) return [];
  return [word.content.part(/^(?:\w+=)?(?:\$\(|\[)?/.exec(text)?.[0].length ?? 0)];
}

/** For a file that has no parser: its text with the lines that look like comments replaced by spaces. */
export function withoutCommentLines(text: string): string {
  return text.replace(/^[ \t]*(?:#|\/\/|;|::|REM ).*$/gm, (line) => " ".repeat(line.length));
}
