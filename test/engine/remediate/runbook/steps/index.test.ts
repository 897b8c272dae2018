/** Which steps a runbook has, and what they say: only what applies, with outages announced. */
import { describe, expect, it } from "vitest";
import { joinMessages, textOf } from "../../../../../engine/base/message.ts";
import type { MergeKind } from "../../../../../engine/view/kinds/findingKinds.ts";
import type { Roster } from "../../../../../engine/remediate/firewall/roster.ts";
import { clusterSides } from "../../../../../engine/diagnose/census/sides.ts";
import { openCase } from "../../../../../engine/remediate/runbook/state/case.ts";
import { commandsOf } from "../../../../../engine/remediate/runbook/commands/commands.ts";
import {
  openJournal,
  type Journal,
  type StepId,
} from "../../../../../engine/remediate/runbook/state/journal.ts";
import { NOTHING_SEEN } from "../../../../../engine/remediate/runbook/state/observation.ts";
import { agreedLeader } from "../../../../../engine/remediate/runbook/readings/raftChecks.ts";
import {
  currentInstruction,
  instructionOf,
  type Action,
  type RunbookStep,
} from "../../../../../engine/remediate/runbook/state/step.ts";
import { runbookOf } from "../../../../../engine/remediate/runbook/steps/index.ts";
import { mergedRoster, withFacts } from "../../firewall/rosters.ts";

const NOW = 1_790_000_000_000;

function journalOf(kind: MergeKind, part: Partial<Roster> = {}): Journal {
  const options = { firewallFormat: "nftables", findings: [], kind, nowMs: NOW } as const;
  const opened = openCase({ ...mergedRoster(), ...part }, clusterSides(["dc1"], ["dc2"]), options);
  if (!opened.ok) throw new Error(opened.error);
  return openJournal(opened.value, NOW);
}

function ofFirstEdition(journal: Journal): Journal {
  const { edition: _, ...stored } = journal.case;
  return { ...journal, case: stored };
}

const idsOf = (journal: Journal): string =>
  runbookOf(journal.case)
    .steps.map(({ id }) => id)
    .join(" ");

function stepOf(journal: Journal, id: StepId): RunbookStep {
  const step = runbookOf(journal.case).steps.find((each) => each.id === id);
  if (step === undefined) throw new Error(`no step ${id}`);
  return step;
}

function allText(journal: Journal): string {
  const texts = runbookOf(journal.case).steps.flatMap((step) => [
    ...[step.title, instructionOf(step, journal), step.why, step.doneWhen, step.otherwise, step.goBack],
    ...[instructionOf({ instruction: step.meanwhile ?? "" }, journal), step.outage?.(journal) ?? ""],
  ]);
  return textOf(joinMessages(texts));
}

function commandsText(journal: Journal, action: Action): string {
  const made = commandsOf({ journal, seen: NOTHING_SEEN, nowMs: NOW }, action);
  if (!made.ok) throw new Error(made.error);
  return textOf(joinMessages([...made.value.lines, ...made.value.notes]));
}

describe("a runbook", () => {
  it.each(["pools", "one-sided", "bridge"] as const)("of Serf (%s) speaks of no other product", (kind) => {
    expect(allText(journalOf(kind, { kind: "serf" }))).not.toMatch(/raft|datacenter|consul |nomad|_wan/i);
  });

  it("of Nomad has no command of Consul", () => {
    expect(allText(journalOf("raft", { kind: "nomad", plane: "wan" }))).not.toMatch(/consul |_wan/);
  });

  it("of new Consul servers has no step for old ones", () => {
    const members = mergedRoster().members.map((each) => withFacts(each, { build: "1.16.4" }));
    expect(idsOf(journalOf("federation", { members, plane: "wan" }))).not.toContain("rollingRestart");
    expect(idsOf(journalOf("federation", { plane: "wan" }))).toContain("rollingRestart");
  });

  it("demands no new key and no new name", () => {
    const journal = journalOf("raft");
    const step = stepOf(journal, "cause");
    expect(textOf(joinMessages([instructionOf(step, journal), step.doneWhen]))).not.toMatch(/key|datacenter/);
  });

  it("gives no order while its commands are held back", () => {
    const journal = journalOf("raft");
    const step = stepOf(journal, "recover");
    expect(textOf(currentInstruction(step, journal, []))).toMatch(/^Don't run anything yet/);
    expect(currentInstruction(step, journal, [{ kind: "recoverPeers", on: "b" }])).toEqual(
      instructionOf(step, journal),
    );
  });
});

describe("a stored runbook of the first edition", () => {
  it.each([
    ["pools", "freeze evidence lanes isolate waitFailed forceLeave raftPeers cause lift watch"],
    [
      "raft",
      "freeze evidence lanes survivor isolate waitFailed leaveServers leaveClients cutRpc recover restore leaveOther raftPeers cause rollingRestart lift watch",
    ],
    ["federation", "freeze evidence lanes isolate waitFailed rollingRestart forceLeave cause watch"],
  ] as const)("of kind %s keeps its steps", (kind, ids) => {
    const members = mergedRoster().members.map((each) => withFacts(each, { build: "1.16.4" }));
    expect(idsOf(ofFirstEdition(journalOf(kind, { members })))).toBe(ids);
  });

  it("still saves the data, and restores the file under the name that it had", () => {
    const journal = ofFirstEdition(journalOf("raft"));
    const context = { journal, seen: NOTHING_SEEN, nowMs: NOW };
    expect(stepOf(journal, "evidence").actions?.(context)).toEqual([{ kind: "saveSnapshots" }]);
    expect(commandsText(journal, { kind: "restoreSnapshot", on: "b" })).toContain(
      `restore lanekeeper_${journal.case.id}_b.snap`,
    );
  });
});

describe("a runbook for merged Raft", () => {
  const journal: Journal = { ...journalOf("raft"), survivor: "a" };

  it("copies Raft on every server before it saves a snapshot", () => {
    expect(textOf(instructionOf(stepOf(journal, "backup"), journal))).toMatch(
      /^Copy Raft's folder on every server, now/,
    );
    expect(commandsText(journal, { kind: "saveSnapshots" })).toMatch(
      /^# first all of them: [^$]*cp -a .*snapshot save/,
    );
  });

  it("says what a snapshot from after the merge may hold", () => {
    expect(commandsText(journal, { kind: "restoreSnapshot", on: "b" })).toContain(
      "may hold data that dc1 wrote",
    );
    expect(allText(journal)).not.toContain("as it was before");
  });

  it("names the side whose outage begins with the rules", () => {
    expect(textOf(stepOf(journal, "isolate").outage?.(journal) ?? "")).toContain("An outage of dc2 begins");
  });

  it("finds the leader although servers with a longer log don't show it, but not on hearsay", () => {
    const peer = (id: number, leader: boolean) => ({ id, raftId: `id-${id}`, voter: true, leader });
    const leaderOf = (...ofServers: [ReturnType<typeof peer>[], ReturnType<typeof peer>[]]) => {
      const raft = ofServers.map((peers, at) => ({ server: at * 4, atMs: NOW + 1, peers }));
      return agreedLeader({ journal, seen: { ...NOTHING_SEEN, raft }, nowMs: NOW + 2 }, NOW)?.name;
    };
    expect(leaderOf([peer(0, false)], [peer(0, false), peer(4, true)])).toBe("srv-9");
    expect(leaderOf([peer(0, true)], [peer(4, true)])).toBeUndefined();
    expect(leaderOf([peer(0, false), peer(4, true)], [peer(4, false)])).toBeUndefined();
  });

  it("finds the leader of a side although the other side has one by now", () => {
    const raft = [0, 4].map((id) => ({
      server: id,
      atMs: NOW + 1,
      peers: [{ id, raftId: "", voter: true, leader: true }],
    }));
    const context = { journal, seen: { ...NOTHING_SEEN, raft }, nowMs: NOW + 2 };
    expect(agreedLeader(context, NOW, "b")?.name).toBe("srv-9");
  });
});

it("rules that take a side's only servers announce its outage, and others announce none", () => {
  const members = mergedRoster()
    .members.filter(({ name }) => name !== "srv-9")
    .map((each, id) => ({ ...each, id }));
  const [clientsOnly, both] = [journalOf("pools", { members }), journalOf("pools")];
  expect(textOf(stepOf(clientsOnly, "isolate").outage?.(clientsOnly) ?? "")).toContain("dc2 has no server");
  expect(stepOf(both, "isolate").outage?.(both)).toBeUndefined();
});
