/** Two sides of three servers, of which b1 leads. test/netns/consulRaftRunbook has real ones. */
import { describe, expect, it } from "vitest";
import { clusterSides } from "../../../../../engine/diagnose/census/sides.ts";
import { openCase } from "../../../../../engine/remediate/runbook/state/case.ts";
import { commandsOf } from "../../../../../engine/remediate/runbook/commands/commands.ts";
import {
  openJournal,
  withOffer,
  type Journal,
} from "../../../../../engine/remediate/runbook/state/journal.ts";
import { NOTHING_SEEN } from "../../../../../engine/remediate/runbook/state/observation.ts";
import {
  currentStep,
  observe,
  recordStatement,
  runbookStatus,
  usefulStatements,
} from "../../../../../engine/remediate/runbook/runbook.ts";
import type { RunbookContext } from "../../../../../engine/remediate/runbook/state/step.ts";
import { survivor } from "../../../../../engine/remediate/runbook/steps/survivor.ts";
import { worded } from "../../../../support/worded.ts";
import { member, roster } from "../../firewall/rosters.ts";

const NOW = 1_790_000_000_000;
const NAMES = ["a1", "a2", "a3", "b1", "b2", "b3"];
const servers = NAMES.map((name, id) =>
  member({ id, name, ip: `10.1.0.${1 + id}`, datacenter: name.charAt(0), isServer: true }),
);
const options = { firewallFormat: "nftables", findings: [], kind: "raft", nowMs: NOW } as const;
const opened = openCase(roster(servers), clusterSides(["a"], ["b"]), options);
if (!opened.ok) throw new Error(opened.error);
const journal = openJournal(opened.value, NOW);
const confirmed = recordStatement(journal, { step: "survivor", what: "done" }, NOW + 1);
const step = survivor(opened.value);

/** The peers of each server, with voters in capitals. Those that aren't given have `ALL`. */
function having(peersOf: Readonly<Record<string, string>>, now = journal): RunbookContext {
  const raft = NAMES.map((name, server) => ({
    server,
    atMs: NOW + 1,
    peers: (peersOf[name] ?? ALL).split(" ").map((peer) => ({
      id: NAMES.indexOf(peer.toLowerCase()),
      raftId: peer,
      voter: /[AB]/.test(peer),
      leader: peer === "B1",
    })),
  }));
  return { journal: now, seen: { ...NOTHING_SEEN, raft }, nowMs: NOW + 2 };
}

const ALL = "A1 A2 A3 B1 B2 B3";
const OLD = "A1 A2 A3 b2 b3";
const STALLED = { a1: OLD, a2: OLD, a3: OLD };

it.each([
  ["all vote", {}],
  ["side A has no vote yet", { a1: "a1 B1 B2 B3", b2: "a1 a2 B1 B2 B3" }],
  ["side A kept peers of its own only", { a1: "A1 A2 A3" }],
])("goes on if %s", (_, peersOf) => {
  const context = having(peersOf);
  expect([step.check(context).isDone, step.actions?.(context)]).toEqual([true, []]);
});

it("blocks RPC towards the leader's side, if the other could elect a leader for both", () => {
  const guard = { kind: "guardRpc", on: "b" } as const;
  expect([step.check(having(STALLED)).isDone, step.actions?.(having(STALLED))]).toEqual([false, [guard]]);
  expect(commandsOf(having(STALLED), guard)).toMatchObject({
    value: {
      lines: [
        "# on b1, b2 and b3",
        ...[1, 2, 3].map((host) => `iptables -I INPUT -p tcp -s 10.1.0.${host} --dport 8300 -j DROP`),
      ],
    },
  });
  expect(step.check(having(STALLED, confirmed)).isDone).toBe(true);
});

it("takes the confirmation of those rules, also if more is missing then", () => {
  const open = { ...journal, verified: { backup: NOW, freeze: NOW, evidence: NOW, lanes: NOW } };
  expect(usefulStatements(open, having({ ...STALLED, b3: OLD }).seen, NOW + 2)).toEqual(["done"]);
  expect(usefulStatements(open, NOTHING_SEEN, NOW + 2)).toEqual([]);
  expect(usefulStatements(withOffer(open, "guardRpc", NOW + 1), NOTHING_SEEN, NOW + 2)).toEqual(["done"]);
});

it("says to remove those rules with the others", () => {
  const notesOf = (now: typeof journal): string => {
    const lift = commandsOf(having({}, now), { kind: "lift" });
    return lift.ok ? worded(lift.value.notes).join() : lift.error;
  };
  expect(notesOf(journal)).toBe("");
  expect(notesOf(withOffer(journal, "guardRpc", NOW))).toContain("-D in place of -I");
});

it("then resets the servers of the leader's side that took the other log, one at a time", () => {
  const peersOf = { ...STALLED, b2: OLD, b3: OLD };
  expect(step.actions?.(having(peersOf))).toMatchObject([{ kind: "guardRpc" }]);
  const context = having(peersOf, confirmed);
  expect(step.check(context).isDone).toBe(false);
  expect(step.actions?.(context)).toEqual([{ kind: "resetServer", member: 4 }]);
});

it("resets no server while another doesn't answer", () => {
  const context = having({ ...STALLED, b3: OLD }, confirmed);
  const raft = context.seen.raft.filter(({ server }) => server !== 4);
  expect(step.actions?.({ ...context, seen: { ...context.seen, raft } })).toEqual([]);
});

describe("if side A was to keep Raft", () => {
  const verified = { backup: NOW, freeze: NOW, evidence: NOW, lanes: NOW, survivor: NOW, isolate: NOW };
  const isolated: Journal = { ...journal, verified, survivor: "a" };
  const ONLY_B = { b1: "B1 B2 B3", b2: "B1 B2 B3", b3: "B1 B2 B3" };
  const TAKEN_OVER = having({ ...ONLY_B, a1: "A1 A2 A3", a2: "A1 A2 A3", a3: "A1 A2 A3" }).seen.raft;
  const TWO_LEADERS = TAKEN_OVER.map((reading) => ({
    ...reading,
    peers: reading.peers.map((peer) => ({ ...peer, leader: peer.raftId.endsWith("1") })),
  }));

  /** The journal after these readings, which are 15 s apart. */
  function after(start: Journal, ...readings: RunbookContext["seen"]["raft"][]): Journal {
    return readings.reduce((now, raft, index) => {
      const atMs = NOW + (index + 1) * 15_000;
      return observe(now, { ...NOTHING_SEEN, raft: raft.map((each) => ({ ...each, atMs })) }, atMs);
    }, start);
  }

  function restoresOf(now: Journal): unknown {
    const { steps } = runbookStatus(now, NOTHING_SEEN, NOW);
    return steps.find((each) => each.step.id === "restore")?.step.actions?.(having({}, now));
  }

  it("asks for an election while side A still votes", () => {
    const { raft } = having({}).seen;
    expect(after(isolated, raft, raft).alarm).toMatch(/^b1 of b leads now.*restart that server/);
  });

  it("goes on with side B once that has taken over, and restores both", () => {
    const now = after(isolated, TAKEN_OVER, TAKEN_OVER, TAKEN_OVER);
    expect([now.survivor, currentStep(now)?.id]).toEqual(["b", "isolate"]);
    expect(restoresOf(now)).toMatchObject([{ on: "a" }, { on: "b" }]);
  });

  it("goes back to reset a server of the leading side that shows the other log only now", () => {
    const keptByB = { ...isolated, survivor: "b" } as const;
    const { raft } = having({ ...ONLY_B, a1: "A1 A2 A3", a2: "A1 A2 A3", a3: "A1 A2 A3", b3: OLD }).seen;
    expect(currentStep(after(keptByB, raft))?.id).toBe("waitFailed");

    const now = after(keptByB, raft, raft);
    const atMs = NOW + 45_000;
    const seen = { ...NOTHING_SEEN, raft: raft.map((each) => ({ ...each, atMs })) };
    expect(runbookStatus(now, seen, atMs).actions).toEqual([{ kind: "resetServer", member: 5 }]);
  });

  it("takes no election for a takeover", () => {
    expect(after(isolated, TAKEN_OVER, TWO_LEADERS)).toMatchObject({ verified, doubt: undefined });
    const afterSlowElection = after(isolated, TAKEN_OVER, TAKEN_OVER, TWO_LEADERS);
    expect(currentStep(afterSlowElection)?.id).toBe("isolate");
    expect(restoresOf(afterSlowElection)).toMatchObject([{ on: "b" }]);
  });

  it("changes no side while a server doesn't answer", () => {
    const now = after(isolated, TAKEN_OVER.slice(1), TAKEN_OVER.slice(1));
    expect(now.alarm).toContain("Start any server that is down");
  });

  it("says to open the RPC port once that may be blocked", () => {
    const now = after(withOffer(isolated, "cut gossipAndRpc", NOW), TAKEN_OVER, TAKEN_OVER);
    expect(now.alarm).toContain("Open the RPC port again");
  });
});
