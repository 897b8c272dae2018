/** Which kind of runbook a mix gets, which readings count, and what the first steps offer. */
import { describe, expect, it } from "vitest";
import { readPaste } from "../../../../engine/diagnose/input/paste.ts";
import { rosterOfView } from "../../../../engine/remediate/firewall/roster.ts";
import { isServer, type RosterMember } from "../../../../engine/diagnose/evidence/member.ts";
import { clusterSides, membersAgainstRest } from "../../../../engine/diagnose/census/sides.ts";
import { largerFirst, openCase, type RunbookCase } from "../../../../engine/remediate/runbook/state/case.ts";
import { agentsToRead } from "../../../../engine/remediate/runbook/readings/listChecks.ts";
import { commandsOf } from "../../../../engine/remediate/runbook/commands/commands.ts";
import { openJournal, type Journal } from "../../../../engine/remediate/runbook/state/journal.ts";
import {
  NOTHING_SEEN,
  observeEvidence,
  observeView,
} from "../../../../engine/remediate/runbook/state/observation.ts";
import { memberName, type MemberState } from "../../../../engine/view/pool/poolView.ts";
import { RunbookDriver } from "../../../../engine/remediate/runbook/driver.ts";
import {
  runbookStatus,
  isIsolationStep,
  observe,
  recordStatement,
  usefulStatements,
} from "../../../../engine/remediate/runbook/runbook.ts";
import { allFailed } from "../../../../engine/remediate/runbook/steps/waitFailed.ts";
import { failureLimitMs, failureWindow } from "../../../../engine/remediate/waitTimes.ts";
import { OPENED_AT_MS, sampleJournal } from "../../../extension/unmix/sampleJournal.ts";
import { samplePool } from "../../../webview/samplePool.ts";
import { member, mergedRoster, roster, withFacts } from "../firewall/rosters.ts";
import { worded } from "../../../support/worded.ts";

const NOW = 1_790_000_000_000;
const OPTIONS = { firewallFormat: "nftables" as const, findings: [], nowMs: NOW };

function caseOf(found: ReturnType<typeof openCase>): RunbookCase {
  if (!found.ok) throw new Error(found.error);
  return found.value;
}

describe("a case", () => {
  it("is not opened while a member has no side", () => {
    const stray = member({ id: 7, name: "stray", ip: "10.3.0.1" });
    const found = openCase(
      roster([...mergedRoster().members, stray]),
      clusterSides(["dc1"], ["dc2"]),
      OPTIONS,
    );
    expect(found.ok ? "" : found.error).toContain("stray");
  });

  it("takes the kind that forbids more when findings are equally sure", () => {
    const finding = (kind: string) => ({ kind, certainty: "likely" as const, sentence: kind });
    const findings = [finding("pools"), finding("raft")];
    const opened = openCase(mergedRoster(), clusterSides(["dc1"], ["dc2"]), { ...OPTIONS, findings });
    expect(caseOf(opened)).toMatchObject({ kind: "raft", certainty: "likely" });
  });

  it("of Nomad's merged Raft has no WAN lists to clean, and Nomad's own commands", () => {
    const nomad = { ...mergedRoster(), kind: "nomad" as const, plane: "wan" as const };
    const opened = caseOf(openCase(nomad, clusterSides(["dc1"], ["dc2"]), { ...OPTIONS, kind: "raft" }));
    const journal = openJournal(opened, NOW);
    const { steps } = runbookStatus(journal, observeEvidence([], opened, NOW), NOW);
    expect(steps.map(({ step }) => step.id)).not.toContain("rollingRestart");
    const context = { journal, seen: observeEvidence([], opened, NOW), nowMs: NOW };
    const lines = (["saveSnapshots", "recoverPeers"] as const).flatMap((kind) => {
      const commands = commandsOf(context, kind === "recoverPeers" ? { kind, on: "b" } : { kind });
      return commands.ok ? commands.value.lines : [];
    });
    expect(lines.join("\n")).toContain("nomad operator snapshot save -stale");
    expect(lines.join("\n")).toContain('cp peers.json "${DATA_DIR:?}/server/raft/peers.json"');
    expect(lines.join("\n")).not.toContain("consul");
  });

  it("of two regions of Nomad is kind W, unless both have servers of one region", () => {
    const nomad = { ...mergedRoster(), kind: "nomad" as const, plane: "wan" as const };
    const sides = clusterSides(["dc1"], ["dc2"]);
    expect(caseOf(openCase(nomad, sides, OPTIONS)).kind).toBe("federation");
    const members = nomad.members.map((each) =>
      withFacts(each, { product: "nomad", region: "global", role: "server" }),
    );
    const blended = membersAgainstRest("one server", [members[0]?.id ?? -1]);
    expect(caseOf(openCase({ ...nomad, members }, blended, OPTIONS)).kind).toBe("raft");
  });

  it("is kind M for a mingle whatever was chosen, and never offers a cut", () => {
    const server = { isServer: true, datacenter: "dc1", ip: "10.1.0.10" };
    const lanWanMerge = roster([
      member({ id: 0, name: "srv-1", ...server }),
      member({ id: 1, name: "srv-1.dc1", ...server }),
      member({ id: 2, name: "web-1", ip: "10.1.0.11", datacenter: "dc1" }),
    ]);
    const opened = caseOf(
      openCase(lanWanMerge, clusterSides(["dc1"], ["dc2"]), { ...OPTIONS, kind: "pools" }),
    );
    expect(opened.kind).toBe("lan-wan");
    const { steps } = runbookStatus(openJournal(opened, NOW), observeEvidence([], opened, NOW), NOW);
    expect(steps.map(({ step }) => step.id)).not.toContain("isolate");
    expect(steps.map(({ step }) => step.id)).not.toContain("forceLeave");
  });
});

describe("what was read", () => {
  const opened = caseOf(openCase(mergedRoster(), clusterSides(["dc1"], ["dc2"]), OPTIONS));
  const table = [
    "Node    Address         Status  Type    Build  Protocol  DC   Segment",
    "srv-1   10.1.0.10:8301  alive   server  1.8.7  2         dc1  <all>",
    "srv-9   10.2.0.10:8301  failed  server  1.8.7  2         dc2  <all>",
    "late-1  10.2.0.99:8301  alive   client  1.8.7  2         dc2  <default>",
  ].join("\n");
  const { evidence } = readPaste(table, "a.txt");

  it("counts only when it is known whose list it is", () => {
    expect(observeEvidence([{ evidence, reporter: "" }], opened, NOW).lists).toEqual([]);
    const [list] = observeEvidence([{ evidence, reporter: "web-1" }], opened, NOW).lists;
    expect([list?.agent, list?.stateOf(0), list?.stateOf(4), list?.stateOf(5)]).toEqual([
      1,
      "alive",
      "failed",
      "unknown",
    ]);
  });

  it("shows somebody gone only where no ACLs can hide him", () => {
    const row = "srv-1 10.1.0.10:8301 alive acls=N,dc=dc1,port=8300,role=consul,build=1.8.7,vsn=2";
    const stateIn = (acls: string): unknown =>
      listsOf(`Node Address Status Tags\n${row.replace("N", acls)}`)[0]?.stateOf(4);
    expect([stateIn("1"), stateIn("0")]).toEqual(["unknown", undefined]);
  });

  it("shows somebody gone in spite of ACLs if the agent counts no more members than it lists", () => {
    const list =
      "Node Address Status Tags\nsrv-1 10.1.0.10:8301 alive acls=1,dc=dc1,port=8300,role=consul,build=1.8.7,vsn=2";
    const stateIn = (count: number): unknown =>
      listsOf(`${list}\n$ consul info\nserf_lan:\n\tfailed = 0\n\tmembers = ${count}\n`)[0]?.stateOf(4);
    expect([stateIn(2), stateIn(1)]).toEqual(["unknown", undefined]);
  });

  const listsOf = (text: string) =>
    observeEvidence([{ evidence: readPaste(text, "a.txt").evidence, reporter: "web-1" }], opened, NOW).lists;

  it("has no list that proves somebody gone if a row was not understood, or a name was replaced", () => {
    const [gone, unread] = [table.replace(/.*srv-9.*\n/, ""), table.replace(/srv-9.*/, "srv-9   10.2")];
    const renamed = table.replace("srv-9 ", "other ").replace("failed", "alive ");
    const masked = renamed.replace("10.2.0.10:8301", "xx.x.x.xx:8301");
    expect(listsOf(gone)[0]?.stateOf(4)).toBe("unknown");
    for (const text of [unread, renamed, masked]) expect(listsOf(text)).toEqual([]);
  });

  it("has a list that was not read as a whole if it shows that somebody is heard across the cut", () => {
    const [list] = listsOf(table.replace("failed", "alive ").replace(/late-1.*/, "edge-1  10.2"));
    expect([list?.stateOf(4), list?.stateOf(5)]).toEqual(["alive", "unknown"]);
  });

  it("has the state of a member whose address was made unreadable", () => {
    const [list] = listsOf(table.replace("10.2.0.10:8301", "xx.x.x.xx:8301"));
    expect(list?.stateOf(4)).toBe("failed");
  });

  it("has a member of the other side that is back at a new address, but takes no newcomer for it", () => {
    const moved = table.replace("10.2.0.10:", "10.2.0.99:");
    const alive = moved.replace("failed", "alive ");
    expect(listsOf(alive)[0]?.stateOf(4)).toBe("alive");
    expect(listsOf(moved)[0]?.stateOf(4)).toBe("failed");
    expect(listsOf(alive.replaceAll(" dc2", " dc1"))[0]?.stateOf(4)).toBe("unknown");
  });

  it("has a member of the other side that is at a new address in a watched pool", () => {
    const view = samplePool(12);
    const some = caseOf(openCase(rosterOfView(view), membersAgainstRest("some", [11]), OPTIONS));
    const members = some.members.map((each) => (each.side === "b" ? { ...each, ip: "10.9.9.9" } : each));
    expect(observeView(view, { ...some, members }).lists[0]?.stateOf(0)).toBe("alive");
  });

  it("names who is on no side", () => {
    expect(observeEvidence([{ evidence, reporter: "web-1" }], opened, NOW).unknownMembers).toEqual([
      "late-1",
    ]);
  });

  it.each([
    ["pools", 1],
    ["raft", 0],
  ] as const)("counts answers without votes in a runbook for %s: %i", (kind, count) => {
    const view = samplePool(12);
    const some = caseOf(openCase(rosterOfView(view), membersAgainstRest("some", [1, 2]), OPTIONS));
    const raftAnswers = [{ from: "", member: memberName(view, 1), peers: [], hasOnlyAddresses: true }];
    const { raft } = observeView(
      { ...view, info: { ...view.info, attach: "shadow" }, raftAnswers },
      { ...some, kind },
    );
    expect(raft.filter(({ server }) => server !== undefined)).toHaveLength(count);
  });

  it("has the lists of all members of a watched pool that were asked", () => {
    const view = samplePool(12);
    const some = caseOf(openCase(rosterOfView(view), membersAgainstRest("some", [1, 2]), OPTIONS));
    const seen = observeView(view, some);
    expect(seen.lists.length).toBeGreaterThan(0);
    expect(seen.unknownMembers).toEqual([]);
    const [asked] = view.reporters;
    if (asked === undefined) throw new Error("nobody was asked");
    const without = new Uint8Array(asked.states.length);
    const stateIn = (partial: object): unknown =>
      observeView(view, some, 0, [{ ...asked, states: without, ...partial }]).lists[0]?.stateOf(1);
    expect([stateIn({}), stateIn({ partial: "ACLs hide others" })]).toEqual([undefined, "unknown"]);
    const cut = {
      ...view,
      problems: [{ kind: "tooLarge", message: "The limit is 4.", advice: "" }],
    } as const;
    expect(observeView(cut, some, 0, [{ ...asked, states: without }]).lists[0]?.stateOf(1)).toBe("unknown");
    expect(rosterOfView(cut).exceededLimit).toBe(cut.problems[0]);
    const later = observeView(view, some, 3_600_000);
    expect(later.lists.map(({ atMs }) => atMs + 3_600_000)).toEqual(seen.lists.map(({ atMs }) => atMs));
  });
});

it("a member that had left is read as soon as a list hears it, and all of a side that was forced out", () => {
  const members = mergedRoster().members.map((each): RosterMember =>
    each.name === "web-2" || each.agent.datacenter === "dc2" ? { ...each, state: "left" } : each,
  );
  const opened = caseOf(
    openCase(roster(members), clusterSides(["dc1"], ["dc2"]), { ...OPTIONS, kind: "pools" }),
  );
  const toRead = (journal: Journal): string[] => agentsToRead(journal).map(({ name }) => name);
  const journal = openJournal(opened, NOW);
  expect(toRead(journal)).toEqual(["srv-1", "web-1", "web-6", "srv-9", "edge-1", "edge-6"]);
  const lists = [{ agent: 0, atMs: NOW + 1, stateOf: (id: number) => (id < 4 ? "alive" : "left") } as const];
  const heard = observe(journal, { ...NOTHING_SEEN, lists }, NOW + 2);
  expect(toRead(heard)).toContain("web-2");
  expect(heard.log.at(-1)?.text).toContain("are back, so their lists are needed too: web-2");
});

it("whom ACLs may hide counts as gone only after everybody was seen to fail", () => {
  const opened = caseOf(
    openCase(mergedRoster(), clusterSides(["dc1"], ["dc2"]), { ...OPTIONS, kind: "pools" }),
  );
  const lists = opened.members.map(({ id, side }) => ({
    agent: id,
    atMs: NOW + 1,
    isPartial: true,
    stateOf: (of: number) => (opened.members[of]?.side === side ? ("alive" as const) : ("unknown" as const)),
  }));
  const journal = openJournal(opened, NOW);
  const check = (verified: Journal["verified"]): ReturnType<typeof allFailed> =>
    allFailed({ journal: { ...journal, verified }, seen: { ...NOTHING_SEEN, lists }, nowMs: NOW + 2 });
  expect(check({}).isDone).toBe(false);
  expect(worded(check({}).missing).join()).toContain('node_prefix "" { policy = "read" }');
  expect(check({ waitFailed: NOW }).isDone).toBe(true);
});

describe("the first steps", () => {
  it("go on by a reading of every agent and stop at the cut, which alone is offered", () => {
    const opened = caseOf(
      openCase(mergedRoster(), clusterSides(["dc1"], ["dc2"]), { ...OPTIONS, kind: "pools" }),
    );
    const everybody = opened.members.map(({ id }) => ({
      agent: id,
      atMs: NOW + 1,
      stateOf: () => "alive" as const,
    }));
    const seen = { atMs: NOW + 1, lists: everybody, raft: [], unknownMembers: [], returns: [] };
    const frozen = recordStatement(openJournal(opened, NOW), { step: "freeze", what: "done" }, NOW);
    const half = observe(frozen, { ...seen, lists: everybody.slice(1) }, NOW + 2);
    expect(runbookStatus(half, seen, NOW + 2).current?.id).toBe("evidence");
    const board = runbookStatus(observe(half, seen, NOW + 3), seen, NOW + 3);
    expect(board.current?.id).toBe("isolate");
    expect(board.actions).toEqual([{ kind: "block", ports: "gossip" }]);
  });

  it.each([
    ["isolate", []],
    ["evidence", [undefined]],
  ])("of kind P reach the step %s if Raft's unknown peers are %j", (step, unknown) => {
    const servers = [0, 1].map((id) => member({ id, name: `srv-${id}`, ip: `10.${id}.0.1`, isServer: true }));
    const pool = roster(servers);
    const opened = caseOf(openCase(pool, membersAgainstRest("other", [1]), { ...OPTIONS, kind: "pools" }));
    const atMs = NOW + 1;
    const peersOf = (own: number) =>
      [own, ...unknown].map((id) => ({ id, raftId: String(id), voter: true, leader: id === own }));
    const seen = {
      ...NOTHING_SEEN,
      atMs,
      lists: servers.map(({ id }) => ({ agent: id, atMs, stateOf: () => "alive" as const })),
      raft: servers.map(({ id }) => ({ server: id, atMs, peers: peersOf(id) })),
    };
    const frozen = recordStatement(openJournal(opened, NOW), { step: "freeze", what: "done" }, NOW);
    expect(runbookStatus(observe(frozen, seen, atMs), seen, atMs).current?.id).toBe(step);
  });

  it("of kind P offer no cut while Raft holds servers of both sides, whenever that is read", () => {
    const opened = caseOf(
      openCase(mergedRoster(), clusterSides(["dc1"], ["dc2"]), { ...OPTIONS, kind: "pools" }),
    );
    const servers = opened.members.filter(isServer);
    const peers = servers.map(({ id, name }, at) => ({ id, raftId: name, voter: true, leader: at === 0 }));
    const read = (atMs: number, of: typeof peers) => ({
      atMs,
      unknownMembers: [],
      returns: [],
      lists: opened.members.map(({ id }) => ({ agent: id, atMs, stateOf: () => "alive" as const })),
      raft: [{ server: servers[0]?.id, atMs, peers: of }],
    });
    const frozen = recordStatement(openJournal(opened, NOW), { step: "freeze", what: "done" }, NOW);
    const merged = read(NOW + 1, peers);
    const early = runbookStatus(observe(frozen, merged, NOW + 2), merged, NOW + 2);
    expect(worded([early.current?.id, early.actions, early.check.progress])).toEqual([
      "evidence",
      [],
      "Raft is merged",
    ]);
    const apart = observe(frozen, read(NOW + 1, peers.slice(0, 1)), NOW + 2);
    expect(runbookStatus(apart, merged, NOW + 2).current?.id).toBe("isolate");
    const late = read(NOW + 3, peers);
    const board = runbookStatus(observe(apart, late, NOW + 4), late, NOW + 4);
    expect([board.current?.id, board.actions]).toEqual(["evidence", []]);
  });
});

describe("an own member that is stuck leaving", () => {
  it("stops the force-leave, and after a second reading, its join to an own member is what is offered", () => {
    const opened = caseOf(
      openCase(mergedRoster(), clusterSides(["dc1"], ["dc2"]), { ...OPTIONS, kind: "pools" }),
    );
    const [reader, stuck] = opened.members.filter(({ side }) => side === "a");
    const verified = { freeze: NOW, evidence: NOW, lanes: NOW, isolate: NOW, waitFailed: NOW };
    const journal = { ...openJournal(opened, NOW), verified };
    const stateOf = (id: number): MemberState =>
      opened.members[id]?.side === "b" ? "failed" : id === stuck?.id ? "leaving" : "alive";
    const read = (before: Journal, atMs: number, states = stateOf) => {
      const seen = { ...NOTHING_SEEN, atMs, lists: [{ agent: reader?.id ?? -1, atMs, stateOf: states }] };
      const after = observe(before, seen, atMs);
      return { journal: after, ...runbookStatus(after, seen, atMs) };
    };
    const first = read(journal, NOW + 1);
    expect(first).toMatchObject({ alarm: "", actions: [] });
    expect(read(first.journal, NOW + 5_000)).toMatchObject({ alarm: "", actions: [] });
    const refuted = read(first.journal, NOW + 11_000, (id) => (id === stuck?.id ? "alive" : stateOf(id)));
    expect(refuted).toMatchObject({ alarm: "", actions: [{ kind: "forceLeave" }] });
    const board = read(first.journal, NOW + 11_000);
    expect(board.alarm).toContain("not broadcast");
    expect(board.actions).toEqual([{ kind: "rejoin", members: [stuck?.id] }]);
  });
});

describe("the wait for failures", () => {
  it("reports no hole while slow agents may be the reason", () => {
    const opened = caseOf(
      openCase(mergedRoster(), clusterSides(["dc1"], ["dc2"]), { ...OPTIONS, kind: "pools" }),
    );
    const verified = { freeze: NOW, evidence: NOW, lanes: NOW, isolate: NOW };
    const journal = { ...openJournal(opened, NOW), verified, stepSinceMs: NOW };
    const [more, fewer] = largerFirst(opened);
    const { toMs } = failureWindow(fewer.count, more.count, "lan");
    const limitMs = failureLimitMs(fewer.count, more.count, "lan");
    const after = (ms: number) => {
      const lists = opened.members.map(({ id }) => ({
        agent: id,
        atMs: NOW + ms,
        stateOf: () => "alive" as const,
      }));
      const seen = { atMs: NOW + ms, lists, raft: [], unknownMembers: [], returns: [] };
      return runbookStatus(observe(journal, seen, NOW + ms), seen, NOW + ms);
    };
    expect(worded(after(toMs - 1_000).check.missing).join(" ")).not.toContain("longer");
    expect(worded(after(toMs + 1_000).check.missing).join(" ")).toContain("or agents are overloaded");
    expect(after(limitMs - 1_000).current?.id).toBe("waitFailed");
    expect(after(limitMs + 1_000).current?.id).toBe("isolate");
  });
});

const later = OPENED_AT_MS + 1_000;

it("asks for a person's word where nothing can be observed", () => {
  const journal = sampleJournal();
  expect(usefulStatements(journal, NOTHING_SEEN, later)).toEqual(["done"]);
  expect(new RunbookDriver(journal, later).state().needsPerson).toBe(true);
});

it("takes no word for what is observed: evidence waits for the agents' lists", () => {
  const journal = observe(
    recordStatement(sampleJournal(), { step: "freeze", what: "done" }, later),
    NOTHING_SEEN,
    later,
  );
  const board = runbookStatus(journal, NOTHING_SEEN, later + 1);
  expect(board.current?.id).toBe("evidence");
  expect(usefulStatements(journal, NOTHING_SEEN, later + 1)).toEqual([]);
  expect(new RunbookDriver(journal, later + 1).state().needsPerson).toBe(false);
});

it("accepts no statement about a cut whose rules were never shown, and offers a verification there", () => {
  const opened = sampleJournal();
  const journal = { ...opened, verified: { freeze: later, evidence: later, lanes: later } };
  const board = runbookStatus(journal, NOTHING_SEEN, later + 1);
  expect(board.current?.id).toBe("isolate");
  expect(isIsolationStep(board)).toBe(true);
  expect(usefulStatements(journal, NOTHING_SEEN, later + 1)).toEqual([]);
  expect(board.actions).toEqual([{ kind: "block", ports: "gossip" }]);
});
