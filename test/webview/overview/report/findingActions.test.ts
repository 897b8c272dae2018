import { expect, it } from "vitest";
import type { FindingRow } from "../../../../engine/view/pool/poolView.ts";
import { actionsOf } from "../../../../webview/overview/report/findingActions.ts";
import { samplePool } from "../../samplePool.ts";

const view = samplePool(500);
const merge = view.findings[0] as FindingRow;
const slow = { ...merge, kind: "slowMember", members: [1] };
const live = { isObserved: true, hasRunbook: false };

it("leads from a merge to a runbook, and to the one that was started", () => {
  expect(actionsOf(view, merge, live).slice(0, 2)).toEqual(["startRunbook", "rules"]);
  expect(actionsOf(view, merge, { ...live, hasRunbook: true })[0]).toBe("openRunbook");
});

it("offers to include the other side's members until one of them is asked", () => {
  expect(actionsOf(view, merge, live)).toContain("includeMembers");
  const reporters = view.reporters.map((reporter) => ({ ...reporter, member: merge.members[0] }));
  expect(actionsOf({ ...view, reporters }, merge, live)).not.toContain("includeMembers");
});

it("offers no firewall rules while Raft is shared, or unread with servers on the other side", () => {
  const notYet = { ...merge };
  delete notYet.mayCut;
  for (const finding of [{ ...notYet, kind: "raft" }, notYet])
    expect(actionsOf({ ...view, findings: [finding] }, finding, live)).not.toContain("rules");
});

it("offers no firewall rules for a ring", () => {
  expect(actionsOf({ ...view, info: { ...view.info, kind: "ring" } }, merge, live)).not.toContain("rules");
});

it("offers nothing that acts on a pool that isn't observed", () => {
  const past = { ...live, isObserved: false };
  expect(actionsOf(view, merge, past)).toEqual(["copySummary"]);
  expect(actionsOf(view, slow, past)).toEqual(["members", "timeline"]);
});

it("offers more pings first while the cause of a sick member is in doubt", () => {
  expect(actionsOf(view, slow, live)[0]).toBe("checkHealth");
  expect(actionsOf(view, { ...slow, certainty: "certain" }, live)[0]).toBe("members");
});
