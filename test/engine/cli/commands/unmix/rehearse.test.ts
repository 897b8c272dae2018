/** A runbook's rehearsal for an editor: it uses the join lists of the workspace, or says why nothing was played. */
import { expect, it } from "vitest";
import { rehearseRunbook } from "../../../../../engine/workers/lintService.ts";
import { FleetSession } from "../../../../../engine/lint/session.ts";
import { RULES } from "../../../../../engine/lint/rules/index.ts";
import { toStoredJournal, openJournal } from "../../../../../engine/remediate/runbook/state/journal.ts";
import { serfCase } from "../../../simulate/rehearse/unmix/cases.ts";

function fleetOf(texts: Readonly<Record<string, string>>): FleetSession["fleet"] {
  const session = new FleetSession({ rules: RULES });
  for (const [path, text] of Object.entries(texts)) session.open(path, text);
  session.update();
  return session.fleet;
}

const journal = JSON.stringify(toStoredJournal(openJournal(serfCase(), serfCase().openedAtMs)));

it("holds, and says so on a page", () => {
  const { markdown, verdict } = rehearseRunbook(journal, fleetOf({}));
  expect(verdict).toMatch(/^It holds/);
  expect(markdown).toContain("**It holds: ");
  expect(markdown).toContain("Nothing was sent.");
});

it("does not hold when a join list of the workspace leads back", () => {
  const agent = { node_name: "b3", bind: "10.77.2.13", retry_join: ["10.77.1.11"] };
  const { markdown } = rehearseRunbook(journal, fleetOf({ "serf.json": JSON.stringify(agent) }));
  expect(markdown).toContain("**It would not hold.**");
  expect(markdown).toContain("The retry loop of b3 (serf.json:1) reached a1.");
});

it("gives the reason where nothing can be played", () => {
  expect(rehearseRunbook("{", fleetOf({})).verdict).toContain("can't be read");
  const half = JSON.stringify(
    toStoredJournal(openJournal({ ...serfCase(), kind: "one-sided" }, serfCase().openedAtMs)),
  );
  expect(rehearseRunbook(half, fleetOf({})).markdown).toContain("This runbook can't be simulated");
});
