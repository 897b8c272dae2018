/**
 * Finds syntax errors in a template by parsing renderings of it: each branch in turn, each loop once, and a filler for
 * each tag. Conditions depend on each other in ways that we don't know. So a branch is rendered with several choices
 * for all other blocks, and only an error that all those renderings have is reported.
 */
import { t } from "../../base/message.ts";
import { parseHcl1 } from "./hcl1.ts";
import { parseJsonConfig } from "./json.ts";
import { outlineOf, type TemplateBlock, type TemplateBranch, type TemplatePiece } from "./outline.ts";
import type { Span, SyntaxProblem } from "./tree.ts";

export interface TemplateSyntax {
  /** What reads the rendering: Go's parser of JSON, that of HCL, which also reads JSON, or one of YAML. */
  readonly parser: "go" | "hcl" | "yaml";
  readonly isJinja: boolean;
  /** Whether another program may replace this word, which the parser rejects. */
  readonly isPlaceholder: (word: string) => boolean;
}

/** A letter, so that it can be part of a name in HCL, and one that no config has. */
const FILLER = "\u01C2";

/** What a shell, Make or Ruby fills in: `$(…)`, `${…}`, `#{…}`, `$NAME` and a command in backticks. */
const SUBSTITUTION =
  /\${1,2}\((?:[^()]|\((?:[^()]|\([^()]{0,400}\)){0,400}\)){0,800}\)|(?:\${1,2}|#)\{[^{}\n]{0,400}\}|\${1,2}[\w@*]+|`[^`\n]{0,400}`/g;

/** Signs of one more program on the way to the agent: other tags, or escapes. An address template is for the agent. */
const UNFINISHED =
  /^[ \t]*(?:\w+[ \t]*=[ \t[]*|\{[ \t]*)?\\"|\\\\"|\\\$|\{\{(?!\s*Get[A-Z])|\{%|%\{|<%|\[%|\[\[-?\s*[.$a-z]/m;

/** Bounds the text that is parsed for one template. Further branches aren't checked. */
const CHARS_MAX = 4_000_000;

/** The branches that lead to one place in the template. */
type Path = ReadonlyMap<TemplateBlock, TemplateBranch>;

/** The index of the branch for each kind of block, and whether white space is trimmed, in which engines differ. */
type Choice = Readonly<Record<TemplateBlock["kind"], 0 | -1> & { trims: boolean }>;

const FIRST: Choice = { if: 0, loop: 0, trims: false };
const OTHER_CHOICES: readonly Choice[] = [
  { if: -1, loop: 0, trims: true },
  { if: -1, loop: -1, trims: true },
];

/** The first error that an agent would meet, with its place in the template. */
export function renderingProblem(text: string, reading: TemplateSyntax): SyntaxProblem | undefined {
  const outline = outlineOf(text, reading.isJinja);
  if (outline === undefined) return undefined;

  let parsed = 0;
  for (const path of pathsIn(outline, new Map(), false)) {
    parsed += text.length;
    if (parsed > CHARS_MAX) return undefined;

    let shared = new Rendering(text, outline, path, FIRST).problems(reading);
    for (const choice of OTHER_CHOICES) {
      const found = shared.length === 0 ? [] : new Rendering(text, outline, path, choice).problems(reading);
      shared = shared.filter(({ message, span }) =>
        found.some((other) => other.span.start === span.start && other.message === message),
      );
    }
    const [problem] = shared;
    if (problem !== undefined) return withCondition(problem, path, text);
  }
  return undefined;
}

/** A condition in a loop may ask for the first or the last item, so its branches get no turn of their own. */
function* pathsIn(pieces: readonly TemplatePiece[], path: Path, isInLoop: boolean): Iterable<Path> {
  yield path;
  for (const block of pieces) {
    if (block.kind !== "loop" && (block.kind !== "if" || isInLoop)) continue;
    for (const branch of block.kind === "loop" ? block.branches.slice(0, 1) : block.branches)
      yield* pathsIn(branch.pieces, new Map([...path, [block, branch]]), block.kind === "loop");
  }
}

/** An error that comes from text being left out can't be seen in the template, so the message names the condition. */
function withCondition(problem: SyntaxProblem, path: Path, text: string): SyntaxProblem {
  const [block, branch] = [...path].at(-1) ?? [];
  const tag = block?.branches[0]?.tag;
  if (tag === undefined || branch?.tag !== undefined) return problem;

  // A string in a condition may be a secret.
  const condition = text
    .slice(tag.start, tag.end)
    .replace(/(["']).*?\1/gs, "$1…$1")
    .replace(/\s+/g, " ");
  return { ...problem, message: t`${problem.message} This happens when \`${condition}\` is false.` };
}

class Rendering {
  private text = "";
  /** The runs of `text`, each with the span of the template that it comes from. */
  private readonly runs: { readonly start: number; readonly from: Span; readonly isFiller: boolean }[] = [];

  constructor(
    private readonly template: string,
    outline: readonly TemplatePiece[],
    private readonly path: Path,
    private readonly choice: Choice,
  ) {
    this.add(outline);
  }

  problems({ parser, isPlaceholder }: TemplateSyntax): SyntaxProblem[] {
    if (UNFINISHED.test(this.text)) return [];
    const text = this.text.replace(SUBSTITUTION, (found) => FILLER.repeat(found.length));

    const all = problemsIn(text, parser);
    const end = all.findIndex(({ span }) => isPlaceholder(text.slice(span.start, span.end)));
    return all.slice(0, end === -1 ? undefined : end).map(({ message, span }) => ({
      message: message.replace(new RegExp(`${FILLER}+`, "g"), "…"),
      span: this.inTemplate(span),
    }));
  }

  private add(pieces: readonly TemplatePiece[]): void {
    for (const piece of pieces) {
      if (piece.kind === "text") this.addRun(this.choice.trims ? piece.trimmed : piece.span, false);
      else if (piece.kind === "output") this.addRun(piece.span, true);
      else this.add((this.path.get(piece) ?? piece.branches.at(this.choice[piece.kind]))?.pieces ?? []);
    }
  }

  private addRun(from: Span, isFiller: boolean): void {
    if (from.start === from.end) return;
    // Two tags in a row are two words: the second may write a comma.
    const filler = this.runs.at(-1)?.isFiller === true ? ` ${FILLER}` : FILLER;
    this.runs.push({ start: this.text.length, from, isFiller });
    this.text += isFiller ? filler : this.template.slice(from.start, from.end);
  }

  private inTemplate({ start, end }: Span): Span {
    const characterAt = (offset: number): Span => {
      const run = this.runs.findLast((each) => each.start <= offset);
      if (run === undefined || run.isFiller) return run?.from ?? { start: 0, end: 0 };
      const at = run.from.start + offset - run.start;
      return { start: at, end: Math.min(at + 1, run.from.end) };
    };
    return { start: characterAt(start).start, end: characterAt(Math.max(start, end - 1)).end };
  }
}

function problemsIn(text: string, parser: TemplateSyntax["parser"]): readonly SyntaxProblem[] {
  const isJson = new RegExp(`^[\\s${FILLER}]*\\{`).test(text);
  if (parser === "hcl" && !isJson) return parseHcl1(text, FILLER).problems;

  const json = parser === "yaml" ? withoutYaml(text) : text;
  if (json.replaceAll(FILLER, "").trim() === "") return [];
  return parseJsonConfig(json, parser === "go" ? "go" : "hcl", FILLER).problems;
}

/** Masks what YAML takes beyond JSON: comments, single quotes, and words without quotes. */
function withoutYaml(text: string): string {
  const token = /"(?:[^"\\]|\\[^])*"|(?<!\S)#.*|^---|'[^']*'|[^\s,:[\]{}"](?::?[^\s,:[\]{}"])*/gm;
  return text.replace(token, (found) =>
    found.startsWith('"') ? found : (/^(?:#|---)/.test(found) ? " " : FILLER).repeat(found.length),
  );
}
