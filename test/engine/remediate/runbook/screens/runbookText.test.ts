/** The record that people read: what is to be done now, what was seen, and no markup from foreign names. */
import { describe, expect, it } from "vitest";
import { clusterSides } from "../../../../../engine/diagnose/census/sides.ts";
import { openCase } from "../../../../../engine/remediate/runbook/state/case.ts";
import { commandsOf } from "../../../../../engine/remediate/runbook/commands/commands.ts";
import { openJournal, type Journal } from "../../../../../engine/remediate/runbook/state/journal.ts";
import type { Observation } from "../../../../../engine/remediate/runbook/state/observation.ts";
import { runbookStatus, observe, recordStatement } from "../../../../../engine/remediate/runbook/runbook.ts";
import { runbookMarkdown } from "../../../../../engine/remediate/runbook/screens/runbookText.ts";
import { stepText } from "../../../../../engine/remediate/runbook/screens/stepText.ts";
import { roster, member, mergedRoster } from "../../firewall/rosters.ts";

const NOW = Date.UTC(2026, 10, 25, 7);

function opened(of = mergedRoster()): Journal {
  const found = openCase(of, clusterSides(["dc1"], ["dc2"]), {
    firewallFormat: "nftables",
    findings: [{ kind: "pools", certainty: "certain", sentence: "dc2 is alive in the list of dc1" }],
    nowMs: NOW,
  });
  if (!found.ok) throw new Error(found.error);
  return openJournal(found.value, NOW);
}

function seenBy({ case: { members } }: Journal, atMs: number): Observation {
  const lists = members.map(({ id }) => ({ agent: id, atMs, stateOf: () => "alive" as const }));
  return { atMs, lists, raft: [], unknownMembers: [], returns: [] };
}

describe("the record", () => {
  it("says the kind, the findings, every step and what is to be run now", () => {
    const frozen = recordStatement(opened(), { step: "freeze", what: "done" }, NOW);
    const seen = seenBy(frozen, NOW + 1_000);
    const journal = observe(frozen, seen, NOW + 2_000);
    const board = runbookStatus(journal, seen, NOW + 2_000);
    const commands = board.actions.flatMap((action) => {
      const made = commandsOf({ journal, seen, nowMs: NOW + 2_000 }, action);
      return made.ok ? [made.value] : [];
    });
    const text = runbookMarkdown(journal, board, commands, NOW + 2_000);
    expect(text).toContain("**Merged pools, Raft separate** (certain)");
    expect(text).toContain("- dc2 is alive in the list of dc1");
    expect(text).toContain("- [x] **1. Remove what rejoins the pools**, done 2026-11-25 07:00:02Z");
    expect(text).toContain("- [ ] **4. Isolate**, now");
    expect(text).toContain("- [ ] **5. Wait until failed**\n");
    expect(text).toContain("  - Takes: 35 s to 1 min 28 s");
    expect(text).toContain("~~~sh\nsh rules.sh check\n");
    expect(stepText({ journal, seen, nowMs: NOW + 2_000 }, board)).toContain("Step 4 of 9: Isolate");
  });

  it("shows foreign names as they are, not as markup", () => {
    const odd = roster([
      ...mergedRoster().members,
      member({ id: 7, name: "`x` | **b** <img>\n# h", ip: "10.2.0.99", datacenter: "dc2" }),
    ]);
    const journal = opened(odd);
    const text = runbookMarkdown(journal, runbookStatus(journal, seenBy(journal, NOW), NOW), [], NOW);
    expect(text).toContain("| \\`x\\` \\| \\*\\*b\\*\\* \\<img\\>\ufffd\\# h |");
  });
});
