import { describe, expect, it } from "vitest";
import { readPaste } from "../../../../engine/diagnose/input/paste.ts";
import { examine } from "../../../../engine/diagnose/examine/examine.ts";

/** `seenAt` gives the time at which each row was first seen. Pasted rows have none. */
function found(rows: readonly string[], seenAt: (row: number) => number | undefined): string[] {
  const table = [
    "Node  Address  Status  Type  Build  Protocol  DC",
    ...rows.map((row) => `${row}  1.18.1  2  dc1`),
  ];
  const { evidence } = readPaste(table.join("\n"), "members.txt");
  const lists = evidence.lists.map((list) => ({
    ...list,
    members: list.members.map((member, row) => ({ ...member, firstSeenMs: seenAt(row) })),
  }));
  return examine({ ...evidence, lists }).findings.map(({ kind, certainty }) => `${kind} ${certainty}`);
}

function servers(name: string, tens: number): string[] {
  return [1, 2, 3].map((at) => `${name}-${at}  10.1.0.${tens}${at}:8301  alive  server`);
}

const OWN = servers("mail-srv", 1);
const REUSED = [...OWN, "web-1  10.1.0.5:8301  alive  client", "web-2  10.1.0.5:8301  alive  client"];

describe("a list", () => {
  it.each([
    ["ams", "10.244.1.5", "possible"],
    ["fra", "10.244.1.5", "certain"],
    ["ams", "172.17.0.2", "certain"],
  ])("of a WAN pool where servers of fra and %s share %s shows a fault that is %s", (dc, ip, certainty) => {
    const rows = ["fra", dc].map(
      (own, at) => `srv-${at}.${own}  ${ip}:8302  alive  server  1.18.1  2  ${own}`,
    );
    const { evidence } = readPaste(
      ["Node  Address  Status  Type  Build  Protocol  DC", ...rows].join("\n"),
      "wan.txt",
    );
    expect(examine(evidence).findings).toMatchObject([{ kind: "sharedAddress", certainty }]);
  });

  it.each([
    ["raft possible", [...OWN, ...servers("wiki-consul", 2)]],
    ["sharedAddress certain", REUSED],
    ["sharedAddress likely", [...OWN, "web-1  127.0.0.1:8301  alive  client"]],
  ])("shows %s whether it was pasted or read live", (finding, rows) => {
    expect(found(rows, () => undefined)).toEqual([finding]);
    expect(found(rows, () => 1_000)).toEqual([finding]);
  });

  it("shows nothing if a newcomer was seen to take over an address", () => {
    expect(found(REUSED, (row) => (row === 4 ? 90_000 : 1_000))).toEqual([]);
  });
});
