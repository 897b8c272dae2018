/**
 * Parses and evaluates the filter language for members, which the side bar, the dashboard and the command line share. A
 * space means "and", a lone `|` means "or", a `|` inside a value lists alternatives, and `-` negates.
 *
 *     state:suspect|failed -role:server   suspect or failed members that aren't servers
 *     addr:10.2.0.0/16 rtt>50ms           members in that range with a round trip over 50 ms
 *     "web 1" | name:db                   names that contain "web 1" or "db"; quotes keep spaces
 *     name:=db | "=db 1"                  exactly these names
 *     tag:build=1.8                       the tag `build` begins with 1.8; `version:1.8` means the same
 *     since:10m                           the member's state began in the last ten minutes
 */
import { cidrContains, parseCidr } from "../../base/address.ts";
import { t } from "../../base/message.ts";
import { isDisputed, isForeign, isInFinding, raftRoleOf, roleOf } from "./role.ts";
import {
  MEMBER_STATES,
  memberDatacenter,
  memberName,
  stateOf,
  tagRecord,
  type MemberId,
  type PoolView,
} from "../pool/poolView.ts";

/** A parsed filter. Invalid terms are listed in `problems` and exclude nobody. */
export interface MemberFilter {
  readonly matches: Test;
  /** One sentence each: what is wrong and what to write instead. */
  readonly problems: readonly string[];
  /** Whether it lets everything through. */
  readonly isEmpty: boolean;
}

/** `place` is the member in the pool that knows it best, if `view` combines several. Only that pool has its Raft. */
type Test = (view: PoolView, id: MemberId, place?: { view: PoolView; id: MemberId }) => boolean;

/**
 * The possible values of `is:`, and the members that they match:
 * - `foreign`: it is in this pool, but belongs to another datacenter.
 * - `found`: the diagnosis names it.
 * - `disputed`: the members that we asked disagree about its state.
 * - `accused`: another member suspects it.
 * - `leader`, `peer`: it is Raft's leader, or any Raft peer.
 */
export const ODDITIES: Readonly<Record<string, Test>> = {
  foreign: isForeign,
  found: isInFinding,
  disputed: isDisputed,
  accused: (view, id) => view.accusations.some(({ accused }) => accused === id),
  leader: (view, id, place = { view, id }) => raftRoleOf(place.view, place.id) === "leader",
  peer: (view, id, place = { view, id }) => raftRoleOf(place.view, place.id) !== undefined,
};

/** Parses a filter; never throws. */
export function parseFilter(text: string): MemberFilter {
  const { groups, problems: misread } = readTerms(text);
  const problems = [...misread];
  const tests = groups.map((terms) => terms.map((term) => termTest(term, problems)));
  return {
    matches: (view, id, place) =>
      tests.length === 0 || tests.some((group) => group.every((test) => test(view, id, place))),
    problems,
    isEmpty: tests.length === 0,
  };
}

function termTest(term: FilterTerm, problems: string[]): Test {
  const test = plainTest(term, problems);
  return term.isNegated ? (view, id, place) => !test(view, id, place) : test;
}

function plainTest(term: FilterTerm, problems: string[]): Test {
  switch (term.key) {
    case "state":
      return stateTest(term.values, problems);
    case "dc":
      return oneOf(term.values, memberDatacenter);
    case "role":
      return oneOf(term.values, roleOf);
    case "addr":
      return addressTest(term.values, problems);
    case "name":
      return nameTest(term.values);
    case "tag":
      return tagTest(term.values);
    case "version":
      return tagTest(term.values.map((value) => `build=${value}`));
    case "since":
      return sinceTest(term.values, problems);
    case "is":
      return oddityTest(term.values, problems);
    case "rtt":
    case "inc":
      return comparisonTest(term);
  }
}

function oneOf(values: readonly string[], read: (view: PoolView, id: MemberId) => string): Test {
  const wanted = new Set(values.map((value) => value.toLowerCase()));
  return (view, id) => wanted.has(read(view, id).toLowerCase());
}

function stateTest(values: readonly string[], problems: string[]): Test {
  const states: readonly string[] = MEMBER_STATES;
  for (const value of values) {
    if (!states.includes(value.toLowerCase()))
      problems.push(t`"${value}" is not a state; states are ${MEMBER_STATES.join(", ")}`);
  }
  return oneOf(values, (view, id) => stateOf(view.columns.state[id]));
}

function oddityTest(values: readonly string[], problems: string[]): Test {
  const tests = values.map((value) => {
    const test = Object.hasOwn(ODDITIES, value) ? ODDITIES[value] : undefined;
    if (test === undefined)
      problems.push(t`"is:${value}" says nothing; write is:${Object.keys(ODDITIES).join("|")}`);
    return test ?? (() => true);
  });
  return (view, id, place) => tests.some((test) => test(view, id, place));
}

/** Matches a part of a name in any letter case, or after `=` the exact name. */
function nameTest(values: readonly string[]): Test {
  const whole = new Set(values.filter((value) => value.startsWith("=")).map((value) => value.slice(1)));
  const parts = values.filter((value) => !value.startsWith("=")).map((value) => value.toLowerCase());
  return (view, id) => {
    const name = memberName(view, id);
    return whole.has(name) || parts.some((part) => name.toLowerCase().includes(part));
  };
}

/**
 * `key=value` matches the beginning of the value; `key` alone matches every member with that tag. Members
 * share tag sets, so each set is read once.
 */
function tagTest(values: readonly string[]): Test {
  const wanted = values.map((value) => {
    const [key = "", ...rest] = value.split("=");
    return { key, start: rest.join("=") };
  });
  const known = new WeakMap<PoolView["tagSets"][number], boolean>();
  return (view, id) => {
    const set = view.tagSets[view.columns.tags[id] ?? 0];
    const cached = set === undefined ? undefined : known.get(set);
    if (cached !== undefined) return cached;
    const tags = tagRecord(view, id);
    const isMatch = wanted.some(({ key, start }) => tags[key]?.startsWith(start) === true);
    if (set !== undefined) known.set(set, isMatch);
    return isMatch;
  };
}

const UNITS_MS: Readonly<Record<string, number>> = { s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 };

/** Matches members whose state began within that time before the view. */
function sinceTest(values: readonly string[], problems: string[]): Test {
  const spans = values.map((value) => {
    const [, number, unit = ""] = /^(\d{1,6})([smhd])$/.exec(value) ?? [];
    if (number === undefined)
      problems.push(t`"since:${value}" is not a time; write since:30s, 10m, 2h or 1d`);
    return number === undefined ? Infinity : Number(number) * (UNITS_MS[unit] ?? 0);
  });
  const longestMs = Math.max(...spans);
  return ({ columns, atMs }, id) =>
    longestMs === Infinity || atMs - (columns.stateSinceMs[id] ?? 0) <= longestMs;
}

/** A range matches the addresses in it; anything else matches the beginning of `ip:port`. */
function addressTest(values: readonly string[], problems: string[]): Test {
  const tests = values.map((value) => {
    if (!value.includes("/")) return (ip: string, port: number) => `${ip}:${port}`.startsWith(value);
    const cidr = parseCidr(value);
    if (!cidr.ok) problems.push(cidr.error);
    return (ip: string) => ip !== "" && (!cidr.ok || cidrContains(cidr.value, ip));
  });
  return (view, id) => {
    const ip = view.strings[view.columns.ip[id] ?? 0] ?? "";
    const port = view.columns.port[id] ?? 0;
    return tests.some((test) => test(ip, port));
  };
}

/** A value that was never measured fits no comparison. */
function comparisonTest({ key, operator, limit }: Extract<FilterTerm, { key: "rtt" | "inc" }>): Test {
  return (view, id) => {
    const value = (key === "rtt" ? view.columns.rttMs[id] : view.columns.incarnation[id]) ?? NaN;
    switch (operator) {
      case ">":
        return value > limit;
      case ">=":
        return value >= limit;
      case "<":
        return value < limit;
      case "<=":
        return value <= limit;
      case ":":
        return value === limit;
    }
  };
}

/**
 * `VALUE_KEYS` take a list of values, as in `dc:fra|ams`. `NUMBER_KEYS` are compared, as in `rtt>50ms` or `inc>3`
 * (incarnation).
 */
export const VALUE_KEYS = ["state", "dc", "role", "version", "addr", "name", "tag", "since", "is"] as const;
export const NUMBER_KEYS = ["rtt", "inc"] as const;
export const FILTER_KEYS = [...VALUE_KEYS, ...NUMBER_KEYS] as const;

export type FilterTerm = PlainTerm & { readonly isNegated: boolean };

type PlainTerm =
  | { readonly key: (typeof VALUE_KEYS)[number]; readonly values: readonly string[] }
  | {
      readonly key: (typeof NUMBER_KEYS)[number];
      readonly operator: ">" | ">=" | "<" | "<=" | ":";
      /** ms for a round trip. */
      readonly limit: number;
    };

export interface FilterTerms {
  /** A member matches if it fits all terms of at least one group. */
  readonly groups: readonly (readonly FilterTerm[])[];
  /** One sentence each: what is wrong and what to write instead. */
  readonly problems: readonly string[];
}

/** Longest filter that is read, in characters. */
export const LENGTH_MAX = 2_000;

/**
 * Parses the terms of a filter, for `parseFilter` and `membersCommand`. Never throws: an invalid term is left
 * out and described in `problems`.
 */
export function readTerms(text: string): FilterTerms {
  const problems: string[] = [];
  const groups: FilterTerm[][] = [[]];
  for (const { text: word, isQuoted } of splitWords(text.slice(0, LENGTH_MAX))) {
    if (word === "|" && !isQuoted) {
      groups.push([]);
      continue;
    }
    const isNegated = !isQuoted && word.length > 1 && word.startsWith("-");
    const term = isQuoted
      ? { key: "name" as const, values: [word] }
      : readTerm(isNegated ? word.slice(1) : word, problems);
    if (term !== undefined) groups.at(-1)?.push({ ...term, isNegated });
  }
  return { groups: groups.filter((terms) => terms.length > 0), problems };
}

interface Word {
  readonly text: string;
  /** Whether the word begins with a quote. It is then always a name, never a key or an operator. */
  readonly isQuoted: boolean;
}

/** Splits at spaces outside of quotes. Quotes may stand in the middle (`name:"a b"`) and are removed. */
function splitWords(text: string): Word[] {
  const words: Word[] = [];
  for (const [match] of text.matchAll(/(?:"[^"]*"?|[^\s"])+/g)) {
    const isQuoted = match.startsWith('"');
    words.push({ text: match.replaceAll('"', ""), isQuoted });
  }
  return words;
}

function readTerm(text: string, problems: string[]): PlainTerm | undefined {
  const comparison = /^(rtt|inc)(>=|<=|>|<|:)(\d+(?:\.\d+)?)(ms|s|us)?$/.exec(text);
  if (comparison !== null) return numberTerm(comparison);
  const [, compared] = /^(rtt|inc)[<>=:]/i.exec(text) ?? [];
  if (compared !== undefined) {
    problems.push(t`"${text}" is not a comparison; write ${compared.toLowerCase()}>50`);
    return undefined;
  }
  const colon = text.indexOf(":");
  // An IPv6 literal or an address with a port has a colon too, but no key.
  const key = /^[a-z]+$/i.test(text.slice(0, Math.max(0, colon))) ? text.slice(0, colon).toLowerCase() : "";
  const values = (key === "" ? text : text.slice(colon + 1)).split("|").filter((value) => value !== "");
  if (values.length === 0) return undefined;
  if (key === "") return { key: "name", values };
  const known = VALUE_KEYS.find((each) => each === key);
  if (known !== undefined) return { key: known, values };
  problems.push(t`"${key}" is not a key; keys are ${FILTER_KEYS.join(", ")}`);
  return undefined;
}

function numberTerm([, key, operator, number = "0", unit = "ms"]: RegExpExecArray): PlainTerm {
  const msPerUnit = { s: 1_000, ms: 1 }[unit] ?? 0.001;
  const factor = key === "inc" ? 1 : msPerUnit;
  return {
    key: key === "inc" ? "inc" : "rtt",
    operator: operator === ">=" || operator === "<=" || operator === ">" || operator === "<" ? operator : ":",
    limit: Number(number) * factor,
  };
}
