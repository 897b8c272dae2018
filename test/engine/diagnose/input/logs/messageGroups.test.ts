import { expect, it } from "vitest";
import { isHarmless } from "../../../../../engine/diagnose/input/logs/messageGroups.ts";
import { readPaste } from "../../../../../engine/diagnose/input/paste.ts";

function summaryOf(...messages: readonly string[]) {
  const at = (index: number): string => new Date(Date.UTC(2026, 3, 2) + 1_000 * index).toISOString();
  return readPaste(messages.map((message, index) => `${at(index)} ${message}`).join("\n"), "a.log").messages;
}

it("keeps the count, the first lines, the members and the times of each entry", () => {
  const suspects = [1, 2, 1, 3].map(
    (n) => `[INFO] agent: memberlist: Suspect elm-${n} has failed, no acks received`,
  );
  const { groups, runs } = summaryOf("[DEBUG] agent: Node info in sync", ...suspects);
  expect(groups.map(isHarmless)).toEqual([true, false]);
  expect(groups[1]).toMatchObject({
    count: 4,
    lines: [{ line: 2 }, { line: 3 }, { line: 4 }],
    members: ["elm-1", "elm-2", "elm-3"],
  });
  expect(runs[0]?.latest.get("suspect")?.get("")?.atMs).toBe(Date.UTC(2026, 3, 2, 0, 0, 4));
});

it("tells an unknown warning about the pool from other unknown messages", () => {
  const { groups } = summaryOf(
    "[INFO] agent.server.raft: the tea is cold",
    "[WARN] agent.server.raft: the tea is cold",
    "[WARN] agent.dns: the coffee is cold",
  );
  expect(groups.map(({ first, isAboutPool }) => [first.level, isAboutPool])).toEqual([
    ["INFO", true],
    ["WARN", true],
    ["WARN", false],
  ]);
});

it("keeps such a warning after more kinds of other messages than it has room for", () => {
  const word = (n: number): string => String(n).replace(/\d/g, (digit) => "abcdefghij".charAt(Number(digit)));
  const others = Array.from({ length: 5_001 }, (_, n) => `[INFO] agent.dns: ${word(n)}`);
  const { groups, isCutOff } = summaryOf(...others, "[ERROR] agent.server.raft: the tea is cold");
  expect(isCutOff).toBe(true);
  expect(groups.filter(({ isAboutPool }) => isAboutPool)).toHaveLength(1);
});
