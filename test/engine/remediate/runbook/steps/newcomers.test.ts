/** Two clusters called dc1 with a Raft each, as their agents print them. A server is replaced while they are separated. */
import { describe, expect, it } from "vitest";
import { textOf } from "../../../../../engine/base/message.ts";
import { membersAgainstRest } from "../../../../../engine/diagnose/census/sides.ts";
import { parseJournal } from "../../../../../engine/io/files/runbookFolder.ts";
import { RunbookDriver } from "../../../../../engine/remediate/runbook/driver.ts";
import { suggestAccess } from "../../../../../engine/remediate/runbook/readings/access.ts";
import { runbookOf } from "../../../../../engine/remediate/runbook/steps/index.ts";
import { openCase, type CaseMember } from "../../../../../engine/remediate/runbook/state/case.ts";
import {
  openJournal,
  reopeningOf,
  toStoredJournal,
  type Journal,
  type StepId,
} from "../../../../../engine/remediate/runbook/state/journal.ts";
import { member, roster } from "../../firewall/rosters.ts";

const NOW = 1_790_000_000_000;
const FIRST = ["a1", "a2", "a3", "b1", "b2", "b3"];

class Repair {
  /** The address of each agent that runs. */
  readonly running = new Map(FIRST.map((name) => [name, ipOf(name)]));
  /** How each side lists the other. */
  across = "alive";
  /** Further peers of side A's Raft. */
  ghosts: string[] = [];
  journal: Journal;
  private nowMs = NOW;

  constructor() {
    const pool = roster(FIRST.map((name, id) => member({ id, name, ip: ipOf(name), isServer: true })));
    const options = { firewallFormat: "nftables", findings: [], kind: "pools", nowMs: NOW } as const;
    const opened = openCase(pool, membersAgainstRest("b", [3, 4, 5]), options);
    if (!opened.ok) throw new Error(opened.error);
    this.journal = openJournal(opened.value, NOW);
    this.use((driver) => driver.answer("freeze", "done"));
  }

  get status() {
    return new RunbookDriver(this.journal, this.nowMs).state().status;
  }

  get questions(): string[] {
    return (this.status.check.unplaced ?? []).map(({ question }) => textOf(question));
  }

  /** Each use is a command of its own, so the journal is stored in between. */
  use<Value>(act: (driver: RunbookDriver) => Value): Value {
    this.nowMs += 1_000;
    const driver = new RunbookDriver(this.journal, this.nowMs);
    const value = act(driver);
    driver.advance();
    const stored = parseJournal(JSON.stringify(toStoredJournal(driver.journal)));
    if (!stored.ok) throw new Error(stored.error);
    this.journal = stored.value;
    return value;
  }

  read(afterSeconds = 0, unread = ""): this {
    this.nowMs += afterSeconds * 1_000;
    this.use((driver) => {
      for (const agent of this.running.keys().filter((name) => name !== unread))
        driver.paste({ text: this.outputOf(agent), name: agent, agent, atMs: driver.nowMs });
    });
    return this;
  }

  commands(): string {
    return JSON.stringify(this.use((driver) => driver.show(() => true)));
  }

  block(): this {
    this.commands();
    this.use((driver) => driver.answer("isolate", "done"));
    return this;
  }

  /** Turns this into the runbook for a shared Raft with a firewall, in which side B has kept the leader. */
  withRaftAt(step: StepId): this {
    const runbookCase = { ...this.journal.case, kind: "raft", firewallReason: "It was chosen." } as const;
    const ids = runbookOf(runbookCase).steps.map(({ id }) => id);
    this.journal = {
      ...this.journal,
      case: runbookCase,
      survivor: "b",
      verified: Object.fromEntries(ids.slice(0, ids.indexOf(step)).map((id) => [id, this.nowMs])),
      raftIds: Object.fromEntries(FIRST.map((_, id) => [id, `00000000-0000-4000-8000-00000000000${id}`])),
    };
    return this;
  }

  replace(old: string, name: string, ip: string): this {
    this.running.delete(old);
    this.running.set(name, ip);
    this.use((driver) => driver.markStopped(FIRST.indexOf(old)));
    return this;
  }

  private outputOf(agent: string): string {
    const isOwn = (name: string): boolean => name[0] === agent[0];
    const table = (...rows: string[][]): string[] =>
      rows.map((cells) => cells.map((cell) => cell.padEnd(18)).join(""));
    const members = [...this.running].map(([name, ip]) => [
      ...[name, `${ip}:8301`, isOwn(name) ? "alive" : this.across],
      ...["server", "1.8.7", "2", "dc1", "<all>"],
    ]);
    const ghosts = isOwn("a") ? this.ghosts.map((name) => [name, ipOf(name)] as const) : [];
    const peers = [...[...this.running].filter(([name]) => isOwn(name)), ...ghosts].map(([name, ip], at) => [
      name,
      `id-${name}`,
      `${ip}:8300`,
      at ? "follower" : "leader",
      "true",
      "3",
    ]);
    return [
      ...table(["Node", "Address", "Status", "Type", "Build", "Protocol", "DC", "Segment"], ...members),
      "",
      ...table(["Node", "ID", "Address", "State", "Voter", "RaftProtocol"], ...peers),
    ].join("\n");
  }
}

function ipOf(name: string): string {
  return `10.${name.startsWith("a") ? 1 : 2}.0.${name.slice(1)}`;
}

it("asks for the side of a new server before it offers rules, which then name it", () => {
  const repair = new Repair().replace("a3", "a4", "10.1.0.44").read();
  expect(repair.questions).toEqual(["Which side does a4 (10.1.0.44) belong to?"]);
  expect(repair.commands()).toBe("[]");

  expect(repair.use((driver) => driver.place("a4", "a"))).toBe(true);
  expect(repair.read().status.current?.id).toBe("isolate");
  expect(repair.commands()).toContain("10.1.0.44");
});

it("offers no rules if the new server votes on one side, and is said to be of the other", () => {
  const repair = new Repair().replace("a3", "a4", "10.1.0.44").read();
  repair.use((driver) => driver.place("a4", "b"));

  expect(repair.read().journal.case.kind).toBe("raft");
  expect(repair.commands()).not.toContain("rules.sh");
});

it("has the rules applied again for an agent that joins before the sides have lost each other", () => {
  const repair = new Repair().read().block().replace("a3", "a4", "10.1.0.44").read();
  expect(repair.status.current?.id).toBe("waitFailed");
  repair.use((driver) => driver.place("a4", "a"));

  expect(repair.status.current?.id).toBe("isolate");
  expect(reopeningOf(repair.journal)?.reopenedFor).toContain("The rules now name a4 too");
  expect(repair.commands()).toContain("10.1.0.44");
});

it.each([
  ["a new name", "a4", ["a1", "a2", "a3", "b1", "b2", "b3", "a4"]],
  ["the old name", "a3", FIRST],
])("goes on behind the block once a replacement with %s has a side", (_, name, members) => {
  const repair = new Repair().read().block();
  repair.across = "failed";
  repair.read().read(120).replace("a3", name, "10.1.0.44").across = "left";
  expect(repair.read().status.current?.id).toBe("raftPeers");
  expect(repair.questions).toEqual([`Which side does ${name} (10.1.0.44) belong to?`]);

  repair.use((driver) => driver.place(name, "a"));
  expect(repair.read().status.current?.id).toBe("leaveWan");
  expect(repair.journal.case.members.map((each) => each.name)).toEqual(members);
});

it("no longer asks about an agent that has gone again", () => {
  const repair = new Repair().read();
  repair.running.set("a4", "10.1.0.44");
  expect(repair.read().questions).toHaveLength(1);

  repair.running.delete("a4");
  expect(repair.read().questions).toEqual([]);
});

it("says how to go on from a peer that no member list has", () => {
  const repair = new Repair();
  repair.ghosts = ["a7"];
  const { check, current } = repair.read().status;

  expect([current?.id, repair.commands()]).toEqual(["evidence", "[]"]);
  expect(textOf(check.missing[0] ?? "")).toMatch(/raft list-peers.*If it runs.*If it is gone for good/);
});

it("keeps what was said of another datacenter's server", () => {
  const repair = new Repair();
  const ams: CaseMember = { ...member({ id: 6, name: "s1.ams", ip: "10.3.0.1", isServer: true }), side: "a" };
  repair.journal = { ...repair.journal, case: { ...repair.journal.case, federated: [ams] } };
  repair.use((driver) => driver.markStopped(6));
  repair.running.set("a4", "10.1.0.44");
  repair.read().use((driver) => driver.place("a4", "a"));

  const { case: runbookCase, said } = repair.journal;
  expect([runbookCase.members[6]?.name, runbookCase.federated?.[0]?.id]).toEqual(["a4", 7]);
  expect(said.flatMap((each) => each.member ?? [])).toEqual([7]);
});

describe("with a shared Raft and a firewall", () => {
  function at(step: StepId): Repair {
    const repair = new Repair().withRaftAt(step);
    repair.across = "left";
    return repair;
  }

  it("asks for the side of a server that has joined the recovered side, and then goes on", () => {
    const repair = at("recover").replace("a3", "a4", "10.1.0.44").read();
    expect([repair.questions, repair.commands()]).toEqual([
      ["Which side does a4 (10.1.0.44) belong to?"],
      "[]",
    ]);

    repair.use((driver) => driver.place("a4", "a"));
    expect(repair.read().status.current?.id).toBe("restore");
  });

  it("doesn't have a recovered side stopped again because its new server wasn't read", () => {
    const repair = at("recover").replace("a3", "a4", "10.1.0.44").read();
    repair.use((driver) => driver.place("a4", "a"));

    expect([repair.read(0, "a4").status.current?.id, repair.commands()]).toEqual(["recover", "[]"]);
  });

  it.each(["a4", "a3"])("suggests the addresses of %s for those of the server that it replaced", (name) => {
    const repair = at("recover").replace("a3", name, "10.1.0.44").read();
    repair.use((driver) => driver.place(name, "a"));
    const urls = FIRST.map((each) => `http://${ipOf(each)}:8500`);

    expect(
      suggestAccess(repair.journal, { http: urls, gossip: ["10.1.0.3:8301", "10.2.0.1:8301"] }),
    ).toMatchObject({
      http: [...urls.toSpliced(2, 1), "http://10.1.0.44:8500"],
      gossip: ["10.2.0.1:8301", "10.1.0.1:8301"],
    });
  });

  it.each(["a4", "a3"])("gives no peers.json to a replacement called %s", (name) => {
    const repair = at("recover");
    repair.ghosts = ["b1"];
    repair.replace("a3", name, "10.1.0.44").read();
    repair.use((driver) => driver.place(name, "a"));

    const commands = repair.read().commands();
    expect(commands.match(/10\.1\.0\.\d+(?=:8300)/g)).toEqual(["10.1.0.1", "10.1.0.2"]);
    expect(commands).toContain(`has joined during this runbook: ${name}.`);
    expect(commands).toMatch(
      new RegExp(`on ${name}",.*?stop.*?mv .*?peers\\.json.*?start.*?on ${name}",.*?start`),
    );
  });

  it("doesn't go back before the restore for a new server of the side that kept its leader", () => {
    const repair = at("raftPeers").replace("b3", "b4", "10.2.0.44").read().read(15);
    expect([repair.status.current?.id, repair.status.alarm, repair.questions.length]).toEqual([
      "raftPeers",
      "",
      1,
    ]);
  });

  it("restarts no server that was recorded as stopped", () => {
    const repair = at("rollingRestart");
    repair.use((driver) => driver.markStopped(2));
    expect(repair.commands().match(/\b[ab]\d\b/g)).toEqual(["a1", "a2", "b1", "b2", "b3"]);
  });
});
