/** The stop that cleans a mingle, in virtual time, on machines where agents stop and start slowly. */
import { expect, it } from "vitest";
import { textOf } from "../../../../../engine/base/message.ts";
import { readPaste } from "../../../../../engine/diagnose/input/paste.ts";
import { rosterOfEvidence } from "../../../../../engine/remediate/firewall/roster.ts";
import { clusterSides } from "../../../../../engine/diagnose/census/sides.ts";
import { agentCommands } from "../../../../../engine/remediate/runbook/commands/agentCommands.ts";
import { openCase, type RunbookCase } from "../../../../../engine/remediate/runbook/state/case.ts";
import { openJournal, type Journal } from "../../../../../engine/remediate/runbook/state/journal.ts";
import { observeEvidence } from "../../../../../engine/remediate/runbook/state/observation.ts";
import {
  runbookStatus,
  observe,
  offer,
  recordStatement,
  usefulStatements,
  type RunbookStatus,
} from "../../../../../engine/remediate/runbook/runbook.ts";
import { worded } from "../../../../support/worded.ts";

const START_MS = 1_790_000_000_000;
const SERVERS = ["a1", "a2", "a3"];
const AGENTS = [...SERVERS, "web-1"];
const ipOf = (name: string): string => `10.1.0.${1 + AGENTS.indexOf(name)}`;

/** What `consul members` prints, with the WAN names of the servers in `doubled`. */
function membersText(names: readonly string[], doubled: readonly string[]): string {
  const row = (name: string, at: string, port: number): string =>
    `${name}  ${ipOf(at)}:${port}  alive  ${SERVERS.includes(at) ? "server" : "client"}  1.8.7  2  dc1  <all>`;
  return [
    "Node  Address  Status  Type  Build  Protocol  DC  Segment",
    ...names.map((name) => row(name, name, 8301)),
    ...doubled.map((name) => row(`${name}.dc1`, name, 8302)),
  ].join("\n");
}

/** Raft knows all servers, but not the names of those that are not back. */
function raftText(up: readonly string[]): string {
  const hasLeader = up.filter((name) => SERVERS.includes(name)).length > 1;
  return [
    "Node  ID  Address  State  Voter  RaftProtocol",
    ...SERVERS.map(
      (name, index) =>
        `${up.includes(name) ? name : "(unknown)"}  ${index}0000000-0000-4000-8000-000000000000  ${ipOf(name)}:8300  ${hasLeader && name === up[0] ? "leader" : "follower"}  true  3`,
    ),
  ].join("\n");
}

function lanWanMergedCase(): RunbookCase {
  const found = rosterOfEvidence(readPaste(membersText(AGENTS, SERVERS), "web-1").evidence, "web-1");
  if (found === undefined) throw new Error("it is a list");
  const options = { firewallFormat: "nftables", findings: [], nowMs: START_MS } as const;
  const opened = openCase(found.roster, clusterSides(["dc1"], ["dc2"]), options);
  if (!opened.ok) throw new Error(opened.error);
  return opened.value;
}

interface Pace {
  /** How long an agent still answers after it was told to stop, and takes until it answers after a start, ms. */
  readonly stopMs: (name: string) => number;
  readonly startMs: (name: string) => number;
  /** Agents that keep their snapshot at the first cleaning. */
  readonly forgotten?: readonly string[];
}

/** Does what the runbook asks for as soon as it does; returns the commands that were run, and all that was said to be missing. */
function play({ stopMs, startMs, forgotten = [] }: Pace) {
  const from = new Map(AGENTS.map((name) => [name, 0]));
  const until = new Map<string, number>();
  let infected = new Set(AGENTS);
  const read = (nowMs: number) => {
    const up = AGENTS.filter(
      (name) => (from.get(name) ?? Infinity) <= nowMs && nowMs < (until.get(name) ?? Infinity),
    );
    const isMixed = up.some((name) => infected.has(name));
    return up.map((name) => {
      const doubled = isMixed ? SERVERS.filter((each) => up.includes(each)) : [];
      const raft = SERVERS.includes(name) ? `\n\n${raftText(up)}` : "";
      return { evidence: readPaste(membersText(up, doubled) + raft, name).evidence, reporter: name };
    });
  };
  let journal: Journal = openJournal(lanWanMergedCase(), START_MS);
  const ran: string[] = [];
  const missing = new Set<string>();
  for (let nowMs = START_MS + 3_000; nowMs < START_MS + 3_600_000; nowMs += 3_000) {
    const seen = observeEvidence(read(nowMs), journal.case, nowMs);
    const before = journal.verified;
    journal = observe(journal, seen, nowMs);
    const board = runbookStatus(journal, seen, nowMs);
    if (board.current === undefined) break;
    for (const each of board.check.missing) missing.add(textOf(each));
    const [action] = board.actions;
    const isNew = journal.verified !== before || ran.length === 0;
    if (action !== undefined && (isNew || ran.at(-1) !== action.kind)) {
      journal = offer(journal, seen, action, nowMs);
      ran.push(action.kind);
      if (action.kind === "stopAll") for (const name of AGENTS) until.set(name, nowMs + stopMs(name));
      if (action.kind === "clean")
        infected = new Set(ran.indexOf("clean") === ran.length - 1 ? forgotten : []);
      const started =
        action.kind === "startServers" ? SERVERS : action.kind === "startClients" ? ["web-1"] : [];
      for (const name of started) {
        from.set(name, nowMs + startMs(name));
        until.delete(name);
      }
    }
    if (usefulStatements(journal, seen, nowMs).includes("done"))
      journal = recordStatement(journal, { step: board.current.id, what: "done" }, nowMs);
  }
  return {
    ran,
    missing: [...missing],
    isDone: runbookStatus(journal, observeEvidence([], journal.case, 0), 0).current === undefined,
  };
}

const ONCE = ["saveSnapshots", "stopAll", "clean", "startServers", "startClients"];

it("names every host on which snapshot files are deleted, since a single one left out brings the names back", () => {
  const journal = openJournal(lanWanMergedCase(), START_MS);
  const lines = agentCommands(journal, { kind: "clean" }).lines.join("\n");
  for (const name of AGENTS) expect(lines).toMatch(new RegExp(`^# on .*\\b${name}\\b`));
});

it("asks for one stop however slowly the servers come back, and says for whom it waits", () => {
  const { ran, missing, isDone } = play({
    stopMs: () => 0,
    startMs: (name) => 5_000 + 170_000 * AGENTS.indexOf(name),
  });
  expect([ran, isDone]).toEqual([ONCE, true]);
  expect(missing).toContain(
    "Not back yet, or Raft not read there: a2 and a3. Wait for them. Don't stop any agent.",
  );
  expect(missing.join(" ")).not.toContain("other side");
});

it("waits for an agent that stops slowly, lets nobody delete files meanwhile, and asks again if it runs on", () => {
  const verified = { freeze: START_MS, evidence: START_MS, stopAll: START_MS };
  const journal = { ...openJournal(lanWanMergedCase(), START_MS), verified };
  const after = (ms: number): RunbookStatus => {
    const text = membersText(AGENTS, SERVERS);
    const told = [{ evidence: readPaste(text, "web-1").evidence, reporter: "web-1" }];
    const seen = observeEvidence(told, journal.case, START_MS + ms);
    return runbookStatus(observe(journal, seen, START_MS + ms), seen, START_MS + ms);
  };
  const soon = after(20_000);
  expect([soon.current?.id, soon.alarm, soon.actions]).toEqual(["clean", "", []]);
  expect(worded(soon.check.missing).join()).toContain("Still stopping: web-1. Wait");
  expect(after(90_000).current?.id).toBe("stopAll");
});

it("asks again if a server that came back shows the mix again", () => {
  const { ran, isDone } = play({ stopMs: () => 0, startMs: () => 60_000, forgotten: ["a3"] });
  expect([ran, isDone]).toEqual([[...ONCE.slice(0, 4), ...ONCE.slice(1)], true]);
});
