import { expect, it } from "vitest";
import { textOf } from "../../../../../engine/base/message.ts";
import { clusterSides } from "../../../../../engine/diagnose/census/sides.ts";
import { openCase } from "../../../../../engine/remediate/runbook/state/case.ts";
import {
  isFileTimeReliable,
  correctClockSetback,
  recordFileTime,
} from "../../../../../engine/remediate/runbook/state/clockSetback.ts";
import { openJournal, type Journal } from "../../../../../engine/remediate/runbook/state/journal.ts";
import { NOTHING_SEEN } from "../../../../../engine/remediate/runbook/state/observation.ts";
import { runbookStatus, observe, recordStatement } from "../../../../../engine/remediate/runbook/runbook.ts";
import { mergedRoster } from "../../firewall/rosters.ts";

const NOW = 1_790_000_000_000;
const HOUR = 3_600_000;

function opened(): Journal {
  const found = openCase(mergedRoster(), clusterSides(["dc1"], ["dc2"]), {
    firewallFormat: "nftables",
    findings: [],
    kind: "pools",
    nowMs: NOW,
  });
  if (!found.ok) throw new Error(found.error);
  return openJournal(found.value, NOW);
}

it("a journal from the future is moved back as a whole, so that a word from an earlier turn stays earlier", () => {
  const before = {
    ...recordStatement(opened(), { step: "isolate", what: "done" }, NOW + 1_000),
    stepSinceMs: NOW + 5_000,
  };
  const after = correctClockSetback(before, NOW - HOUR);
  expect([after.case.openedAtMs, after.said[0]?.atMs, after.stepSinceMs]).toEqual([
    NOW - HOUR - 5_000,
    NOW - HOUR - 4_000,
    NOW - HOUR,
  ]);
  expect(after.log.at(-1)?.text).toContain("set back, by 1 h 5 s or more");
  expect(after.log.slice(0, -1)).toEqual(before.log);
  expect(correctClockSetback(after, NOW - HOUR)).toBe(after);
});

it("a step takes new readings at once after the clock was set back, and none from before", () => {
  const said = recordStatement(opened(), { step: "freeze", what: "done" }, NOW);
  const evidence = observe(said, NOTHING_SEEN, NOW);
  const nowMs = NOW - HOUR;
  const journal = correctClockSetback(evidence, nowMs);
  const read = (atMs: number): string => {
    const lists = journal.case.members.map(({ id }) => ({
      agent: id,
      atMs,
      stateOf: () => "alive" as const,
    }));
    return textOf(runbookStatus(journal, { ...NOTHING_SEEN, lists }, nowMs + 1_000).check.progress);
  };
  expect(read(nowMs + 500)).toBe("7 of 7 agents were read");
  expect(read(nowMs - HOUR)).toBe("0 of 7 agents were read");
});

it("a file counts again once it was saved after the clock had been set back", () => {
  const nowMs = NOW - HOUR;
  const seen = recordFileTime(correctClockSetback(opened(), nowMs), "/a1.txt", nowMs - 500);
  expect(isFileTimeReliable(seen, "/a1.txt", nowMs - 500, nowMs)).toBe(false);
  expect(isFileTimeReliable(recordFileTime(seen, "/a1.txt", nowMs), "/a1.txt", nowMs, nowMs)).toBe(true);
  expect(isFileTimeReliable(seen, "/a2.txt", nowMs, nowMs)).toBe(false);
  expect(isFileTimeReliable(opened(), "/a1.txt", NOW, NOW)).toBe(true);
  expect(isFileTimeReliable(opened(), "/a1.txt", NOW + HOUR, NOW)).toBe(false);
});
