/** A verification counts for a runbook only if every member took part. */
import { expect, it } from "vitest";
import { rowsOf } from "../../../../../engine/remediate/runbook/isolation/isolationReport.ts";
import { clusterSides, splitMembers } from "../../../../../engine/diagnose/census/sides.ts";
import { openCase } from "../../../../../engine/remediate/runbook/state/case.ts";
import {
  planIsolation,
  type RoundResult,
} from "../../../../../engine/remediate/runbook/isolation/isolation.ts";
import { openJournal, type Journal } from "../../../../../engine/remediate/runbook/state/journal.ts";
import { mergedRoster } from "../../firewall/rosters.ts";

const SIDES = clusterSides(["dc1"], ["dc2"]);

function opened(): Journal {
  const found = openCase(mergedRoster(), SIDES, {
    firewallFormat: "nftables",
    findings: [],
    kind: "pools",
    nowMs: 1,
  });
  if (!found.ok) throw new Error(found.error);
  return openJournal(found.value, 1);
}

const results: RoundResult[] = planIsolation(splitMembers(mergedRoster().members, SIDES)).rounds.map(
  (round) => ({
    round,
    verdict: { kind: "blocked" },
  }),
);

it("takes the pairs in the runbook's own numbers", () => {
  const rows = rowsOf(opened(), results);
  expect(rows.ok && rows.value).toHaveLength(results.length);
});

it("is refused when a member was forgotten", () => {
  const rows = rowsOf(
    opened(),
    results.filter(({ round }) => round.helper.name !== "web-2"),
  );
  expect(rows.ok ? "" : rows.error).toContain("not all members were asked: web-2");
});

it("is refused when it was made with other sides", () => {
  const [first] = results;
  const crossed =
    first === undefined ? [] : [{ ...first, round: { ...first.round, target: first.round.helper } }];
  const rows = rowsOf(opened(), [...results, ...crossed]);
  expect(rows.ok ? "" : rows.error).toContain("doesn't belong to this runbook");
});
