/**
 * What `replay --assert` checks: `[finally|ever|always] WHAT OP NUMBER`, where WHAT is a filter of members,
 * `events [KIND]` or `findings [KIND or certainty]`.
 *
 *     finally state:failed dc:dc1 = 0      ever state:suspect >= 3      events memberRefuted > 0
 */
import { fail, ok, type Result } from "../../base/result.ts";
import { CERTAINTIES, FINDING_KINDS } from "../../view/kinds/findingKinds.ts";
import { parseFilter } from "../../view/members/filter.ts";
import { EVENT_KINDS, type PoolEvent } from "../../view/pool/event.ts";
import type { PoolView } from "../../view/pool/poolView.ts";
import { toPublicKind } from "../../view/kinds/publicNames.ts";

const OPERATORS = {
  "=": (a: number, b: number): boolean => a === b,
  "!=": (a: number, b: number): boolean => a !== b,
  ">=": (a: number, b: number): boolean => a >= b,
  "<=": (a: number, b: number): boolean => a <= b,
  ">": (a: number, b: number): boolean => a > b,
  "<": (a: number, b: number): boolean => a < b,
} as const;
type Operator = keyof typeof OPERATORS;
type When = "finally" | "ever" | "always";

/** One assertion about a recording. It is given each view and each event in order. */
export class Assertion {
  private last = 0;
  private least = Infinity;
  private most = 0;
  private hasHeld = false;
  private hasAlwaysHeld = true;
  private events = 0;

  constructor(
    readonly text: string,
    private readonly when: When,
    private readonly count: (view: PoolView, events: number) => number,
    private readonly isCounted: (event: PoolEvent) => boolean,
    private readonly holds: (count: number) => boolean,
  ) {}

  handleEvents(events: readonly PoolEvent[]): void {
    this.events += events.filter(this.isCounted).length;
  }

  handleView(view: PoolView): void {
    this.last = this.count(view, this.events);
    this.least = Math.min(this.least, this.last);
    this.most = Math.max(this.most, this.last);
    if (this.holds(this.last)) this.hasHeld = true;
    else this.hasAlwaysHeld = false;
  }

  /** Whether the assertion holds for everything so far. */
  get isTrue(): boolean {
    if (this.when === "ever") return this.hasHeld;
    return this.when === "always" ? this.hasAlwaysHeld : this.holds(this.last);
  }

  /** The result in one sentence, with the numbers that were found. */
  get verdict(): string {
    const { least, most, last } = this;
    const found = this.when === "finally" ? `at the end it was ${last}` : `it was ${least} to ${most}`;
    return `${this.isTrue ? "holds" : "does not hold"}: ${this.text} (${found})`;
  }
}

/** Parses an assertion; the error says what to write instead. */
export function parseAssertion(text: string): Result<Assertion, string> {
  const match = /^\s*(?:(finally|ever|always)\s+)?(.*?)\s+(=|!=|>=|<=|>|<)\s*(\d+)\s*$/.exec(text);
  const [, when = "finally", what = "", operator = "", number = ""] = match ?? [];
  if (match === null || what === "")
    return fail(`"${text}" isn't a statement; write it like: finally state:failed dc:dc1 = 0`);

  const holds = (count: number): boolean => OPERATORS[operator as Operator](count, Number(number));
  const [word = "", kind = "", ...rest] = what.split(/\s+/);
  const assertionOn = (count: (view: PoolView, events: number) => number): Result<Assertion, string> =>
    ok(new Assertion(text.trim(), when as When, count, (event) => kind === "" || event.kind === kind, holds));

  if (word === "events" || word === "findings") {
    // A misspelt kind would count nothing, and then "= 0" would always hold.
    const kinds: readonly string[] =
      word === "events" ? EVENT_KINDS : [...FINDING_KINDS.map(toPublicKind), ...CERTAINTIES];
    if (rest.length > 0 || (kind !== "" && !kinds.includes(kind)))
      return fail(
        `"${[kind, ...rest].join(" ")}" isn't a kind of ${word}; choose one of ${kinds.join(", ")}`,
      );
  }

  if (word === "events") return assertionOn((_, events) => events);
  if (word === "findings")
    return assertionOn(
      ({ findings }) =>
        findings.filter((each) => kind === "" || toPublicKind(each.kind) === kind || each.certainty === kind)
          .length,
    );

  const filter = parseFilter(what);
  const [problem] = filter.problems;
  if (problem !== undefined) return fail(problem);
  return assertionOn((view) => {
    let members = 0;
    for (let id = 0; id < view.count; id += 1) if (filter.matches(view, id)) members += 1;
    return members;
  });
}
