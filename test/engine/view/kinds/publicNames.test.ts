import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { RecordingReader } from "../../../../engine/observe/recording/reader.ts";
import { LineEncoder } from "../../../../engine/observe/recording/writer.ts";
import {
  fromPublicFields,
  fromPublicKind,
  toPublicFields,
  toPublicKind,
} from "../../../../engine/view/kinds/publicNames.ts";
import { MERGE_KINDS } from "../../../../engine/view/kinds/findingKinds.ts";

it("renames an object's own fields in their order, and nothing inside them", () => {
  const pool = { id: "a", plane: "wan", tags: { plane: "x" } };
  expect(JSON.stringify(toPublicFields(pool))).toBe('{"id":"a","plane":"wan","tags":{"plane":"x"}}');
  expect(fromPublicFields(toPublicFields(pool))).toEqual(pool);
});

it("gives each kind of merge its released letter, and leaves other kinds alone", () => {
  const kinds = [...MERGE_KINDS, "nameConflict", "constructor"];
  expect(kinds.map(toPublicKind)).toEqual(["P", "R", "W", "M", "H", "B", "nameConflict", "constructor"]);
  expect(kinds.map((kind) => fromPublicKind(toPublicKind(kind)))).toEqual(kinds);
});

it("writes a released recording again with the same fields and kinds", () => {
  const [reader, encoder] = [new RecordingReader(), new LineEncoder()];
  const kinds = new Set<string>();
  for (const line of readFileSync("test/fixtures/stored/v1/pool.lkrec", "utf8").split("\n")) {
    const update = reader.push(line);
    if (update?.kind !== "view" && update?.kind !== "delta") continue;
    const { findings = [] } = update.kind === "view" ? update.view : update.delta;
    for (const { kind } of findings) kinds.add(kind);
    const { info, edges, vantages, findings: stored } = JSON.parse(line) as Record<string, unknown>;
    const written = JSON.parse(JSON.stringify(encoder.lines(update)[0])) as Record<string, unknown>;
    expect([written["info"], written["edges"], written["vantages"], written["findings"]]).toEqual([
      info,
      edges,
      vantages,
      stored,
    ]);
  }
  expect([...kinds]).toEqual(["pools"]);
});
