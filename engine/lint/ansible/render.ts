/**
 * Renders a template as far as its values are known. What is left is a template again: an unknown value stays
 * a tag, and both branches of an unknown condition stay inside an `if`, which the config readers understand.
 */
import type { Location } from "../model/source.ts";
import type { Span } from "../parse/tree.ts";
import { assign, evaluate, type Budget, type JinjaContext } from "./expressions.ts";
import type { JinjaBlock, Expression, JinjaStatement } from "./jinja.ts";
import {
  elementsOf,
  memberOf,
  sizeOf,
  TracedString,
  toText,
  truthOf,
  UNKNOWN,
  type Dict,
  type TracedRun,
  type Value,
} from "./values.ts";

export interface Variables {
  readonly budget: Budget;
  get(name: string): Value;
}

/** Renders a template file. Each piece of the result knows the text or tag that produced it. */
export function renderFile(
  template: readonly JinjaStatement[],
  path: string,
  variables: Variables,
): TracedString {
  const renderer = new Renderer(variables, undefined, path);
  renderer.run(template);
  return new TracedString(renderer.pieces);
}

/** Renders a variable's string. If it prints one value and nothing else, that value keeps its type. */
export function renderValue(
  template: readonly JinjaStatement[],
  origin: Location,
  variables: Variables,
): Value {
  const renderer = new Renderer(variables, origin);
  const [first] = template;
  if (template.length === 1 && first?.kind === "print") return evaluate(first.value, renderer.context);
  renderer.run(template);
  const { pieces, printed, hasUnknownBlock } = renderer;
  if (hasUnknownBlock) return UNKNOWN;
  const [only = null] = printed;
  const isAlone = printed.length === 1 && !renderer.hasText;
  return isAlone && !(only instanceof TracedString) ? only : new TracedString(pieces);
}

// Stays English: it is Jinja.
const UNKNOWN_IF = "{% if unknown %}";

/** The text inside an `if` whose condition is unknown. */
export function asConditional({ pieces }: TracedString): TracedString {
  const tag = (text: string): TracedRun => ({ text, kind: "unknown" });
  return new TracedString([tag(`${UNKNOWN_IF}\n`), ...pieces, tag("\n{% endif %}\n")]);
}

const LOCAL_SIZE_MAX = 200_000;

interface Frame {
  readonly locals: Dict;
  /** How many unknown blocks were open when the frame began. */
  readonly uncertainty: number;
}

class Renderer {
  readonly pieces: TracedRun[] = [];
  readonly printed: Value[] = [];
  hasText = false;
  hasUnknownBlock = false;
  /** How many blocks are open that may or may not run. */
  private uncertainty = 0;
  private readonly frames: Frame[] = [{ locals: new Map(), uncertainty: 0 }];
  readonly context: JinjaContext;

  constructor(
    variables: Variables,
    origin: Location | undefined,
    private readonly path?: string,
  ) {
    const frameOf = (name: string): Frame | undefined =>
      this.frames.findLast(({ locals }) => locals.has(name));
    this.context = {
      budget: variables.budget,
      origin,
      get: (name) => {
        const local = frameOf(name)?.locals.get(name);
        return local === undefined ? variables.get(name) : local;
      },
      change: (name, value) => this.set(frameOf(name) ?? this.frames[0], name, value),
    };
  }

  run(statements: readonly JinjaStatement[]): void {
    for (const statement of statements) this.runOne(statement);
  }

  private runOne(statement: JinjaStatement): void {
    const { context } = this;
    switch (statement.kind) {
      case "text":
        this.hasText ||= statement.text.trim() !== "";
        return this.emit([{ text: statement.text, origin: context.origin, kind: "frame" }], statement.span);
      case "print": {
        const value = evaluate(statement.value, context);
        if (value !== null) this.printed.push(value);
        return this.emit(toText(value).pieces, statement.span);
      }
      case "do":
        return void evaluate(statement.value, context);
      case "set":
        return this.bind(statement.target, evaluate(statement.value, context));
      case "capture": {
        const start = this.pieces.length;
        this.run(statement.body);
        return this.bind(statement.target, new TracedString(this.pieces.splice(start)));
      }
      case "if": {
        const truth = truthOf(evaluate(statement.value, context));
        if (truth === undefined) return this.runUncertain(statement);
        return this.run(truth ? statement.body : statement.otherwise);
      }
      case "for":
        return this.runLoop(statement);
      case "other":
        return this.runOne({ ...statement, kind: "print" });
    }
  }

  private runLoop(block: JinjaBlock): void {
    const { target, value, body, otherwise } = block;
    const [list, test] = value.type === "SelectExpression" ? [value.lhs, value.test] : [value, undefined];
    const all = elementsOf(evaluate(list, this.context));
    const passes = all?.map((item) =>
      test === undefined
        ? true
        : this.inFrame(target, item, UNKNOWN, () => truthOf(evaluate(test, this.context))),
    );

    const runUnknown = (): void => {
      this.uncertainty += 1;
      this.inFrame(target, UNKNOWN, UNKNOWN, () => this.runUncertain(block));
      this.uncertainty -= 1;
    };
    if (all === undefined || passes === undefined || passes.includes(undefined)) return runUnknown();

    const items = all.filter((_, index) => passes[index]);
    if (items.length === 0) this.run(otherwise);
    for (const [index, item] of items.entries()) {
      if (!this.context.budget.spend(10)) return runUnknown();
      const { length } = items;
      const loop = {
        index: index + 1,
        index0: index,
        first: index === 0,
        last: index === length - 1,
        length,
      };
      this.inFrame(target, item, new Map(Object.entries(loop)), () => this.run(body));
    }
  }

  private inFrame<T>(target: Expression, item: Value, loop: Value, work: () => T): T {
    this.frames.push({ locals: new Map([["loop", loop]]), uncertainty: this.uncertainty });
    this.bind(target, item);
    const result = work();
    this.frames.pop();
    return result;
  }

  private runUncertain({ body, otherwise, span }: JinjaBlock): void {
    const start = this.pieces.length;
    const printed = this.printed.length;

    // A tag at the start of a line gets a line of its own, so that YAML keeps its indentation.
    const emitTag = (tag: string): void => {
      const startsLine = this.pieces.at(-1)?.text.endsWith("\n") ?? true;
      this.emit([{ text: startsLine ? `${tag}\n` : tag, kind: "unknown" }], span);
    };

    this.uncertainty += 1;
    emitTag(UNKNOWN_IF);
    this.run(body);
    emitTag("{% else %}");
    this.run(otherwise);
    emitTag("{% endif %}");
    this.uncertainty -= 1;

    const isSilent =
      this.printed.length === printed &&
      this.pieces.slice(start).every(({ text, kind }) => kind === "unknown" || text.trim() === "") &&
      !this.pieces.slice(start).some(({ text }) => text.startsWith("{{"));
    if (isSilent) this.pieces.length = start;
    else this.hasUnknownBlock = true;
  }

  private bind(target: Expression, value: Value): void {
    if (target.type === "Identifier") this.set(this.frames.at(-1), target.value, value);
    else if (target.type === "TupleLiteral")
      target.value.forEach((each, index) => this.bind(each, memberOf(value, index)));
    else assign(target, value, this.context);
  }

  private set(frame: Frame | undefined, name: string, value: Value): void {
    const isCertain = frame?.uncertainty === this.uncertainty;
    frame?.locals.set(name, isCertain && sizeOf(value) < LOCAL_SIZE_MAX ? value : UNKNOWN);
  }

  private emit(pieces: readonly TracedRun[], span: Span): void {
    const at = this.path === undefined ? undefined : { path: this.path, span };
    for (const piece of pieces) {
      this.context.budget.spend(1 + piece.text.length / 20);
      if (piece.text !== "") this.pieces.push({ ...piece, at });
    }
  }
}
