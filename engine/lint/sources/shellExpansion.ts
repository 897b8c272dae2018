/** Expands a command as a shell would. A variable is expanded only if it is certain which assignment ran last. */
import { addTo } from "../../base/collections.ts";
import { hasPlaceholder } from "../model/placeholder.ts";
import { VARIABLE, type Location, type SourceRun, type SourceText } from "../model/source.ts";
import { wordText, type ShellBranch, type ShellCommand, type ShellText } from "../parse/shell.ts";
import type { Word } from "./commandLine.ts";

/** Few words of a script matter, so their locations are worked out on demand. */
export class ScriptWord implements Word {
  readonly text: string;
  private derived: SourceText | undefined;

  constructor(
    private readonly source: SourceText,
    private readonly parts: readonly SourceRun[],
    readonly at: Location,
  ) {
    this.text = wordText({ parts });
  }

  /** The word's text as a `SourceText`, so that it can be parsed like a file. */
  get content(): SourceText {
    return (this.derived ??= this.source.derive(this.parts));
  }

  get innerAt(): Location {
    return this.content.where(0, this.text.length);
  }

  get valueAt(): Location {
    return this.content.where(/^-{0,2}[\w.-]+=/.exec(this.text)?.[0].length ?? 0, this.text.length);
  }

  part(start: number, end = this.text.length): ScriptWord {
    return new ScriptWord(
      this.content,
      [{ text: this.text.slice(start, end), span: { start, end } }],
      this.at,
    );
  }
}

interface Expanded {
  /** Without the arguments of `echo`. */
  readonly words: readonly ScriptWord[];
  readonly echoed: SourceText | undefined;
  readonly heredoc: SourceText | undefined;
  /** The file of `>` or `tee`. */
  readonly output: string | undefined;
  readonly rivals: Location | undefined;
}

const COST_PER_EXPANSION = 100;

export class Expander {
  /** For each variable, the branches of all its assignments. */
  private readonly branches = new Map<string, (ShellBranch | undefined)[]>();
  private readonly values = new Map<string, { value: SourceText; branch: ShellBranch | undefined }>();
  private readonly setInBlocks = new Set<string>();
  /** Bounds the characters that variables add, and how deeply values nest. */
  private budget = 100_000;

  /** `commands` must include every command that may set a variable. */
  constructor(
    private readonly source: SourceText,
    commands: readonly ShellCommand[],
  ) {
    for (const { words, branch } of commands)
      for (const name of namesSetBy(words.map(wordText))) {
        addTo(this.branches, name, branch);
        if (branch !== undefined) this.setInBlocks.add(name);
      }
  }

  /** Call it for each command in order. */
  expand(command: ShellCommand): Expanded {
    const { source } = this;
    const { branch, heredoc, output } = command;
    const fill = (parts: readonly ShellText[]): SourceRun[] =>
      parts.flatMap((part) =>
        part.expands === undefined || !part.text.includes("$")
          ? part
          : source.replaceIn(part.span, VARIABLE, ([, bare, name = bare ?? ""]) =>
              this.valueOf(name, part, branch),
            ),
      );

    const texts = command.words.map(wordText);
    // `echo` may follow `sudo` or `RUN`, but it may also be the name of a container.
    const programAt = texts.findIndex((text) => /^@?(?:echo|printf|docker|kubectl|helm|agent)$/.test(text));
    const echo = /echo|printf/.test(texts[programAt] ?? "") ? programAt : -1;

    const words = command.words
      .slice(0, echo === -1 ? undefined : echo + 1)
      .flatMap(({ parts, span }, index) => {
        const word = new ScriptWord(source, fill(parts), source.at(span));
        if (parts[0]?.expands !== "bare" || !parts[0].text.startsWith("$") || word.text === texts[index])
          return word;
        return [...word.text.matchAll(/\S+/g)].map((field) =>
          word.part(field.index, field.index + field[0].length),
        );
      });

    const echoed = command.words
      .slice(echo === -1 ? Infinity : echo + 1)
      .filter((word) => !/^-[a-zA-Z]*$/.test(wordText(word)))
      .flatMap(({ parts, span: { start } }, index) => [
        { text: index === 0 ? "" : " ", span: { start, end: start } },
        ...fill(parts),
      ]);

    this.assign(command, words);
    return {
      words,
      echoed: echo === -1 ? undefined : asPrinted(source.derive(echoed), texts[echo] === "printf"),
      heredoc: heredoc && source.derive(fill(heredoc)),
      output: outputOf(
        words.map(({ text }) => text),
        output && wordText({ parts: fill(output.parts) }),
      ),
      rivals: branch && source.where(branch.end, branch.block.end),
    };
  }

  private valueOf(
    name: string,
    { span }: ShellText,
    branch: ShellBranch | undefined,
  ): SourceText | undefined {
    const last = this.values.get(name);
    if (last === undefined || span.start >= (last.branch?.end ?? Infinity)) return undefined;
    // A function or a loop may run an assignment that is written elsewhere.
    const ranLast = last.branch === branch && (branch !== undefined || !this.setInBlocks.has(name));
    if (!ranLast && this.branches.get(name)?.length !== 1) return undefined;
    this.budget -= COST_PER_EXPANSION + last.value.text.length;
    return this.budget > 0 ? last.value : undefined;
  }

  private assign({ after, branch }: ShellCommand, words: readonly ScriptWord[]): void {
    const texts = words.map(({ text }) => text);
    for (const name of namesSetBy(texts)) this.values.delete(name);
    if (/^(?:\.|source|eval)$/.test(texts[0] ?? "")) this.values.clear();
    if (after !== undefined || !texts.every((text) => ASSIGNS.test(text))) return;
    for (const { text, content } of words) {
      const [, name = "", value = ""] = /^(\w+)=([^(][^]*)$/.exec(text) ?? [];
      if (value !== "" && !hasPlaceholder(value))
        this.values.set(name, { value: content.part(name.length + 1), branch });
    }
  }
}

/** The words of `export -n A=1 B+=2`. */
const ASSIGNS = /^(?:\w+\+?=|(?:export|readonly|local|declare|-\w+)$)/;

function namesSetBy(words: readonly string[]): string[] {
  if (words.some((word) => /^(?:for|read|unset|getopts|mapfile)$/.test(word))) return [...words];
  const end = words.findIndex((word) => !ASSIGNS.test(word));
  return words.slice(0, end === -1 ? undefined : end).flatMap((word) => /^\w+(?=\+?=)/.exec(word) ?? []);
}

const PRINTED_ESCAPES: Readonly<Record<string, string>> = { n: "\n", t: " " };

/** With line breaks for `\n`, and an unknown value for each `%s` of `printf`. */
function asPrinted(echoed: SourceText, isFormat: boolean): SourceText {
  const text = isFormat ? echoed.replace(/%[sd]/g, () => "$_") : echoed;
  if (!text.text.includes("\\n")) return text;
  return text.replace(/\\([nt"\n])/g, ([, letter = ""]) => PRINTED_ESCAPES[letter] ?? letter);
}

/** The file that a command writes with `>` or `tee`, even inside quotes, as in `sudo sh -c "cat > FILE"`. */
function outputOf(words: readonly string[], redirected: string | undefined): string | undefined {
  const tee = words.findIndex((word) => /(?:^|\/)tee$/.test(word));
  const teed = tee === -1 ? undefined : words.slice(tee + 1).find((word) => !word.startsWith("-"));
  const quoted = words
    .find((word) => /^(?:sudo )?(?:cat *>|tee )/.test(word))
    ?.split(/[\s>]+/)
    .at(-1);
  return [teed, redirected, quoted].find((file) => file !== undefined && !file.startsWith("/dev/"));
}
