/** Rules that every explanation must follow. */
import { describe, expect, it } from "vitest";
import { CATALOG } from "../../../../engine/diagnose/catalog/catalog.ts";
import { CAUSES } from "../../../../engine/diagnose/catalog/causes.ts";
import { findEntry, findFrequentEntry, literalPrefixes } from "../../../../engine/diagnose/catalog/lookup.ts";
import { OF_PRODUCT } from "../../../../engine/diagnose/steps/placeholders.ts";

const PLACEHOLDER = /\{(\w+)[|}]/g;

describe("every explanation", () => {
  it.each(CATALOG)("$id fits its own example and nothing before it does", (one) => {
    expect(CATALOG.find(({ line }) => line.test(one.example))?.id).toBe(one.id);
    expect(findEntry(one.example)?.of.id).toBe(one.id);
    expect(findFrequentEntry(one.example)).toBe(one.isOnlyCounted ? one : undefined);
  });

  it.each(CATALOG)("$id fits whole messages only", (one) => {
    expect(one.line.source.startsWith("^") && one.line.source.endsWith("$")).toBe(true);
    expect(one.line.global || one.line.sticky).toBe(false);
  });

  it.each([...CATALOG, ...CAUSES])("$id names in its sentences only what its pattern names", (one) => {
    const source = "line" in one ? one.line.source : one.words.source;
    for (const [, name] of `${one.means} ${one.todo}`.matchAll(PLACEHOLDER))
      if (OF_PRODUCT[name ?? ""] === undefined) expect(source).toContain(`(?<${name}>`);
  });

  it.each(CAUSES)("$id is found in its own example", (one) => {
    expect(one.words.test(one.example)).toBe(true);
  });

  it("has an id of its own and an upstream symbol", () => {
    const all = [...CATALOG, ...CAUSES];
    expect(new Set(all.map(({ id }) => id)).size).toBe(all.length);
    for (const { source } of all) expect(source.length).toBeGreaterThan(10);
  });

  it("is one of more than 120", () => {
    expect(CATALOG.length + CAUSES.length).toBeGreaterThan(120);
  });
});

it.each([
  [/^ab$/, ["ab"]],
  [/^(?:a: )?[Bb]c+d$/, ["a: bc", "bc"]],
  [/^(?<x>a|b(?:c|d))e?f$/, ["a", "bc", "bd"]],
  [/^a$|^\(b\)\d$/, ["a", "(b)"]],
  [/^a(?:b)*c$/, ["a"]],
  [/^a(?!b)c$/, ["a"]],
  [/^[ab]c$/, [""]],
])("all matches of %s begin with one of %j", (pattern, prefixes) => {
  expect(literalPrefixes(pattern)).toEqual(prefixes);
});
