/** A runbook must also work while the rules are in place, when the two sides of a pool have forgotten each other. */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { askAgents, openSources } from "../../engine/cli/commands/unmix/sources.ts";
import { readPaste } from "../../engine/diagnose/input/paste.ts";
import { rosterOfEvidence } from "../../engine/remediate/firewall/roster.ts";
import { clusterSides } from "../../engine/diagnose/census/sides.ts";
import { openCase } from "../../engine/remediate/runbook/state/case.ts";
import { openJournal, type Journal } from "../../engine/remediate/runbook/state/journal.ts";
import { findAgent, skip } from "../support/agents/agents.ts";
import { LOOPBACK } from "../support/agents/loopback.ts";
import { startAgent, type RunningAgent } from "../support/agents/start.ts";

const isSkipped = skip("interop", findAgent("serf") !== undefined, "serf is not installed");
const NET = `${LOOPBACK}.7`;

describe.skipIf(isSkipped)("two sides that no longer know each other", () => {
  const agents: RunningAgent[] = [];

  beforeAll(async () => {
    for (const [index, name] of ["a1", "a2", "b1", "b2"].entries())
      agents.push(
        await startAgent("serf", {
          name,
          ip: `${NET}.${index + 1}`,
          tags: { dc: name.startsWith("a") ? "dc1" : "dc2" },
          ...(index % 2 === 0 ? {} : { join: `${NET}.${index}` }),
        }),
      );
  });
  afterAll(() => Promise.all(agents.map((agent) => agent.stop())));

  it("are read through one member of each side, by one command", async () => {
    const journal = await openedJournal(agents);
    const sources = await openSources(journal, {
      from: [`${NET}.1:7946`, `${NET}.3:7946`],
      cidr: [`${NET}.0/24`],
      readFor: "60",
    });
    if (!sources.ok) throw new Error(sources.error);
    const { readings } = await askAgents(journal, sources.value);
    expect(readings.flatMap(({ seen }) => seen.lists.map(({ agent }) => agent)).sort()).toEqual([0, 1, 2, 3]);
  });
});

async function openedJournal(agents: readonly RunningAgent[]): Promise<Journal> {
  const lists = await Promise.all(agents.map((agent) => agent.command("members")));
  const text = `${lists[0]}${lists[2]}`;
  const found = rosterOfEvidence(readPaste(text, "both").evidence, "both");
  if (found === undefined) throw new Error(`no list in: ${text}`);
  const nowMs = Date.now();
  const options = { firewallFormat: "nftables", findings: [], kind: "pools", nowMs } as const;
  const opened = openCase(found.roster, clusterSides(["dc1"], ["dc2"]), options);
  if (!opened.ok) throw new Error(opened.error);
  return openJournal(opened.value, nowMs);
}
