import { expect, it } from "vitest";
import { parseFilter } from "../../../../engine/view/members/filter.ts";
import { memberRow, type PoolView } from "../../../../engine/view/pool/poolView.ts";
import { samplePool } from "../../../webview/samplePool.ts";

const view: PoolView = samplePool(120);

function names(text: string): string[] {
  const filter = parseFilter(text);
  return Array.from({ length: view.count }, (_, id) => id)
    .filter((id) => filter.matches(view, id))
    .map((id) => memberRow(view, id).name);
}

it.each([
  ["role:server", ["srv-1", "srv-2", "srv-3"]],
  ["role:server -name:srv-2", ["srv-1", "srv-3"]],
  ["srv-1 | srv-3", ["srv-1", "srv-3"]],
  ["name:srv-1|srv-2", ["srv-1", "srv-2"]],
  ["name:=srv-1|=srv", ["srv-1"]],
  ['"=srv-1" | "=edge-1"', ["srv-1", "edge-1"]],
  ["dc:dc2", ["edge-1"]],
  ["addr:10.2.0.0/16", ["edge-1"]],
  ["addr:10.1.0.1:8301", ["srv-2"]],
  ['"edge-1"', ["edge-1"]],
  ["-dc:dc1", ["edge-1"]],
  ["state:left|leaving", ["web-2", "web-3"]],
  ["version:1.8 role:server", ["srv-1", "srv-2", "srv-3"]],
  ["version:1.9", []],
  // The only one that is suspect, since six seconds.
  ["since:10s -state:suspect", []],
  ["is:found", ["edge-1"]],
  ["state:alive dc:dc2 rtt>9000", []],
])("%s", (text, expected) => {
  expect(names(text)).toEqual(expected);
});

it("matches everybody when it is empty", () => {
  expect(names("  ")).toHaveLength(view.count);
  expect(parseFilter("").isEmpty).toBe(true);
});

it("compares round trips in ms, s and us, and never matches what was not measured", () => {
  const below = names("rtt<10s");
  expect(below).toEqual(names("rtt>=0"));
  expect(below.length).toBeLessThan(view.count);
  expect(names("rtt<=1ms")).toEqual(names("rtt<=1000us"));
});

it.each([
  [
    "colour:red",
    '"colour" is not a key; keys are state, dc, role, version, addr, name, tag, since, is, rtt, inc',
  ],
  ["state:dead", '"dead" is not a state; states are unknown, alive, suspect, failed, leaving, left, reaped'],
  ["addr:10.2.0.1/16", '"10.2.0.1/16" has host bits set; did you mean 10.2.0.0/16?'],
  ["since:long", '"since:long" is not a time; write since:30s, 10m, 2h or 1d'],
  ["rtt>abc", '"rtt>abc" is not a comparison; write rtt>50'],
  ["inc=3", '"inc=3" is not a comparison; write inc>50'],
  ["rtt:slow", '"rtt:slow" is not a comparison; write rtt>50'],
])("says what is wrong with %s", (text, problem) => {
  expect(parseFilter(text).problems).toEqual([problem]);
});

it("reads any text without a complaint of its own", () => {
  for (const text of ["|", "||", "-", ":", '"', "a:b:c", "rtt>", "\u0000", "[::1]:8301"]) {
    expect(() => parseFilter(text).matches(view, 0)).not.toThrow();
  }
});

it("finds Raft's peers by address, not by a name that a server of the other pool may have too", () => {
  const port = [view.strings.length, view.strings.length + 1];
  const peer = (address: string, leader: boolean) => ({
    id: address,
    node: "srv-1",
    address,
    leader,
    voter: true,
  });
  const peers = [peer("10.1.0.1:8300", true), peer("10.1.0.2:8300", false), peer("10.9.0.1:8300", false)];
  const led = {
    ...view,
    strings: [...view.strings, "port", "8300"],
    tagSets: view.tagSets.map((tags) => [...tags, ...port]),
    raft: [{ reporter: "", readAtMs: 0, peers }],
  };
  const ids = (text: string): number[] => [0, 1, 2, 3].filter((id) => parseFilter(text).matches(led, id));
  expect([ids("is:leader"), ids("is:peer"), names("is:peer")]).toEqual([[1], [1, 2], []]);
});
