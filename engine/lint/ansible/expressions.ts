/** Evaluates Jinja's expressions. Whatever depends on an unknown value is unknown. */
import type { Location } from "../model/source.ts";
import { applyFilter, applyMethod, applyTest, format, negate } from "./filters.ts";
import type { Expression } from "./jinja.ts";
import {
  areEqual,
  contains,
  joinTexts,
  knownString,
  memberOf,
  sizeOf,
  TracedString,
  textOf,
  toText,
  truthOf,
  UNKNOWN,
  type Dict,
  type Value,
} from "./values.ts";

const DEPTH_MAX = 150;
const VALUE_SIZE_MAX = 200_000;

/** Bounds the work for one workspace. When the steps are used up, all further values are unknown. */
export class Budget {
  private steps = 5_000_000;
  private depth = 0;

  spend(steps: number): boolean {
    this.steps -= steps;
    return this.steps > 0;
  }

  /** Works out a value, unless that nests too deeply or the value is too large. */
  within(work: () => Value): Value {
    if (this.depth >= DEPTH_MAX || !this.spend(1)) return UNKNOWN;
    this.depth += 1;
    const value = work();
    this.depth -= 1;
    return sizeOf(value) > VALUE_SIZE_MAX ? UNKNOWN : value;
  }
}

export interface JinjaContext {
  readonly budget: Budget;
  /** Where the expression's strings are written, if it is in a variable. */
  readonly origin: Location | undefined;
  get(name: string): Value;
  /** Replaces the list or mapping that a method changed. */
  change(name: string, value: Value): void;
}

const CONSTANTS: ReadonlyMap<string, Value> = new Map(
  Object.entries({ true: true, True: true, false: false, False: false, none: null, None: null }),
);

export function evaluate(node: Expression, context: JinjaContext): Value {
  return context.budget.within(() => {
    const value = evaluateNode(node, context);
    return value === undefined ? UNKNOWN : value;
  });
}

function evaluateNode(node: Expression, context: JinjaContext): Value | undefined {
  const valueOf = (inner: Expression): Value => evaluate(inner, context);
  switch (node.type) {
    case "Identifier":
      return CONSTANTS.has(node.value) ? CONSTANTS.get(node.value) : context.get(node.value);
    case "StringLiteral":
      return textOf(node.value, context.origin);
    case "IntegerLiteral":
    case "FloatLiteral":
      return node.value;
    case "ArrayLiteral":
    case "TupleLiteral":
      return node.value.map(valueOf);
    case "ObjectLiteral": {
      const entries = [...node.value].map(
        ([key, value]) => [knownString(valueOf(key)), valueOf(value)] as const,
      );
      return entries.every((entry): entry is [string, Value] => entry[0] !== undefined)
        ? new Map(entries)
        : undefined;
    }
    case "MemberExpression": {
      const { object, property, computed } = node;
      if (property.type === "SliceExpression") return slice(valueOf(object), property, context);
      const isName = !computed && property.type === "Identifier";
      return memberOf(valueOf(object), isName ? textOf(property.value, context.origin) : valueOf(property));
    }
    case "CallExpression":
      return call(node.callee, node.args, context);
    case "FilterExpression":
      return filter(valueOf(node.operand), node.filter, context);
    case "TestExpression": {
      const passes = applyTest(node.test.value, valueOf(node.operand), []);
      return node.negate ? negate(passes) : passes;
    }
    case "UnaryExpression":
      return node.operator.value === "not" ? negate(truthOf(valueOf(node.argument))) : undefined;
    case "BinaryExpression":
      return operate(node.operator.value, valueOf(node.left), () => valueOf(node.right), context.budget);
    case "SelectExpression":
      return choose(node.test, node.lhs, { type: "StringLiteral", value: "" }, context);
    case "Ternary":
      return choose(node.condition, node.trueExpr, node.falseExpr, context);
    default:
      return undefined;
  }
}

function choose(condition: Expression, yes: Expression, no: Expression, context: JinjaContext): Value {
  const truth = truthOf(evaluate(condition, context));
  if (truth !== undefined) return evaluate(truth ? yes : no, context);
  // Either branch may append to a list.
  for (const branch of [yes, no])
    evaluate(branch, { ...context, change: (name) => context.change(name, UNKNOWN) });
  return UNKNOWN;
}

function argumentsOf(nodes: readonly Expression[], context: JinjaContext): { args: Value[]; named: Dict } {
  const args: Value[] = [];
  const named: Dict = new Map();
  for (const node of nodes)
    if (node.type === "KeywordArgumentExpression") named.set(node.key.value, evaluate(node.value, context));
    else args.push(evaluate(node, context));
  return { args, named };
}

function filter(value: Value, node: Expression, context: JinjaContext): Value | undefined {
  const [callee, nodes] = node.type === "CallExpression" ? [node.callee, node.args] : [node, []];
  if (callee.type !== "Identifier") return undefined;
  const { args, named } = argumentsOf(nodes, context);
  return context.budget.spend(sizeOf(value) / 10) ? applyFilter(callee.value, value, args, named) : undefined;
}

const CHANGING_METHODS = /^(?:append|extend|update|insert|pop|remove|clear|sort|reverse|setdefault)$/;

function call(callee: Expression, nodes: readonly Expression[], context: JinjaContext): Value | undefined {
  const { args, named } = argumentsOf(nodes, context);
  if (callee.type === "Identifier") return callFunction(callee.value, args, named, context);
  if (callee.type !== "MemberExpression" || callee.property.type !== "Identifier") return undefined;
  const method = callee.property.value;
  const object = evaluate(callee.object, context);
  if (!context.budget.spend(sizeOf(object) / 100)) return undefined;
  if (!CHANGING_METHODS.test(method)) return applyMethod(method, object, args);
  const [argument = UNKNOWN] = args;
  const isAdding = method === "append" || method === "extend";
  const added = method === "append" ? [argument] : argument;
  const isKnown = isAdding && Array.isArray(object) && Array.isArray(added);
  assign(callee.object, isKnown ? [...object, ...added] : UNKNOWN, context);
  return /^(?:pop|setdefault)$/.test(method) ? undefined : null;
}

/** Calls `namespace`, `dict`, `joiner`, or a joiner object, which returns "" at first and its separator afterwards. */
function callFunction(name: string, args: Value[], named: Dict, context: JinjaContext): Value | undefined {
  if (name === "namespace" || name === "dict") return args.length === 0 ? named : undefined;
  if (name === "joiner")
    return new Map(Object.entries({ next: textOf(""), separator: args[0] ?? textOf(", ") }));
  const joiner = context.get(name);
  if (!(joiner instanceof Map)) return undefined;
  context.change(name, new Map(joiner).set("next", joiner.get("separator") ?? UNKNOWN));
  return joiner.get("next");
}

/** Changes a variable, or a member of one, such as `ns.seeds`. */
export function assign(target: Expression, value: Value, context: JinjaContext): void {
  if (target.type === "Identifier") context.change(target.value, value);
  if (target.type !== "MemberExpression") return;
  const object = evaluate(target.object, context);
  const key = !target.computed && target.property.type === "Identifier" ? target.property.value : undefined;
  const isKnown = object instanceof Map && key !== undefined;
  assign(target.object, isKnown ? new Map(object).set(key, value) : UNKNOWN, context);
}

function slice(
  value: Value,
  { start, stop, step }: Expression & { type: "SliceExpression" },
  context: JinjaContext,
): Value | undefined {
  const from = start && evaluate(start, context);
  const to = stop && evaluate(stop, context);
  const isBound = (bound: Value | undefined): bound is number | undefined =>
    bound === undefined || typeof bound === "number";
  if (step !== undefined || !isBound(from) || !isBound(to)) return undefined;
  if (Array.isArray(value)) return value.slice(from, to);
  return value instanceof TracedString && value.isKnown
    ? value.derive(value.string.slice(from, to))
    : undefined;
}

const ARITHMETIC: Readonly<Record<string, (a: number, b: number) => number | boolean>> = {
  "+": (a, b) => a + b,
  "-": (a, b) => a - b,
  "*": (a, b) => a * b,
  "/": (a, b) => a / b,
  "//": (a, b) => Math.floor(a / b),
  "%": (a, b) => a - b * Math.floor(a / b),
  "<": (a, b) => a < b,
  ">": (a, b) => a > b,
  "<=": (a, b) => a <= b,
  ">=": (a, b) => a >= b,
};

function operate(operator: string, left: Value, rightOf: () => Value, budget: Budget): Value | undefined {
  if (operator === "and" || operator === "or") {
    const decidingTruth = operator === "or";
    const truth = truthOf(left);
    if (truth !== undefined) return truth === decidingTruth ? left : rightOf();
    // `unknown and false` is false, and `unknown or true` is true.
    const right = rightOf();
    return right === decidingTruth ? right : undefined;
  }

  const right = rightOf();
  if (!budget.spend((sizeOf(left) + sizeOf(right)) / 100)) return undefined;

  if (operator === "==") return areEqual(left, right);
  if (operator === "!=") return negate(areEqual(left, right));
  if (operator === "in") return contains(right, left);
  if (operator === "not in") return negate(contains(right, left));

  if (
    operator === "~" ||
    (operator === "+" && (left instanceof TracedString || right instanceof TracedString))
  )
    return joinTexts([toText(left), toText(right)]);
  if (operator === "+" && Array.isArray(left) && Array.isArray(right)) return [...left, ...right];
  if (operator === "%" && left instanceof TracedString)
    return format(left, Array.isArray(right) ? right : [right]);
  return typeof left === "number" && typeof right === "number"
    ? ARITHMETIC[operator]?.(left, right)
    : undefined;
}
