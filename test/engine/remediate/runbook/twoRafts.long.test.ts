/** Sides whose leaders list each other's servers. The fixtures are from Consul 1.21.4, with a CA for each side. */
import { readFileSync } from "node:fs";
import { afterEach, describe, expect, it, onTestFinished } from "vitest";
import { suggestAccess } from "../../../../engine/remediate/runbook/readings/access.ts";
import type { RunbookCase } from "../../../../engine/remediate/runbook/state/case.ts";
import { RunbookDriver } from "../../../../engine/remediate/runbook/driver.ts";
import { openJournal, type Journal } from "../../../../engine/remediate/runbook/state/journal.ts";
import { ruleSetOf } from "../../../../engine/remediate/runbook/commands/ruleSet.ts";
import { currentStep } from "../../../../engine/remediate/runbook/runbook.ts";
import { FRONT_ENDS, type FrontEnd } from "./frontEnds.ts";
import {
  A,
  AGENTS,
  membersTable,
  B,
  caseOf,
  caseOfList,
  NOW,
  peersTable,
  saveOutputs,
  SERVERS,
  type Raft,
} from "./shortCure/outputs.ts";

const OF_A: Raft = { peers: SERVERS, leader: "a1", nonVoters: B };
const OF_B: Raft = { peers: SERVERS, leader: "b1", nonVoters: A };
const SECOND_READING = /Step 2 of 8.*not yet known.*Wait 2 min/;
const FOR_POOLS = /Step 1 of \d\d.*remove the other side's addresses/;

/** The same reports, with snapshots that were taken later. */
function later(reports: string, seconds: number): string {
  return reports.replace(/(?<=^now \d+-\d+-)\d+/gm, (atMs) => String(Number(atMs) + seconds * 1_000));
}

describe.each(FRONT_ENDS)("the short cure on $name", ({ open }) => {
  const fixture = (name: string): string => readFileSync(`test/fixtures/twoCas/cure/${name}.txt`, "utf8");
  const runbookCase = caseOfList(fixture("members"), "prod-*", "test-*");
  const reports = fixture("reports").replaceAll("RUNBOOK", runbookCase.id);
  let user: FrontEnd;
  afterEach(() => user.close());

  it("copies Raft first, and goes on as the runbook for pools once every server was read two minutes later", async () => {
    user = await open(openJournal(runbookCase, NOW));
    expect(await user.screen()).toMatch(/Step 1 of 8.*cp -a/);
    await user.answer("done");

    for (const tooEarly of [reports, reports, later(reports, 119)]) {
      await user.paste(tooEarly);
      expect(await user.screen()).toMatch(SECOND_READING);
    }

    await user.restart();
    const [ofOne = "", ...ofOthers] = later(reports, 120).split(/(?<=== end\n)/);
    await user.paste(ofOthers.join(""));
    expect(await user.screen()).toContain("again on test-3.");
    await user.paste(ofOne);
    expect(await user.screen()).toMatch(FOR_POOLS);
  });
});

describe.each(FRONT_ENDS)("a federated side on $name", ({ open }) => {
  it("is asked for no Raft peers or WAN lists again, and only for the side of the other datacenter", async () => {
    const runbookCase = caseOf();
    const wan = [...SERVERS, "a20"];
    const reports = saveOutputs(
      runbookCase,
      { holds: "a", raft: OF_A, wan },
      { holds: "b", raft: OF_B, wan },
    );
    const user = await open(openJournal(runbookCase, NOW));
    onTestFinished(() => user.close());

    await user.answer("done");
    for (const text of [reports, later(reports, 120)]) {
      await user.screen();
      await user.paste(text);
    }
    await user.answer("done");
    await user.restart();
    expect(await user.screen()).toContain("0 of 8 agents were read");
    expect(await user.screen()).not.toMatch(/Raft was not read|\d consul (?:operator|members -wan)/);

    for (const agent of AGENTS) await user.paste(membersTable(AGENTS), agent);
    expect(await user.screen()).toMatch(/Step 3 of 11.*one WAN pool with dc2/);
  });
});

/** Gives the runbook each agent's output, `seconds` after it was opened. */
function read(journal: Journal, seconds: number, outputs: Readonly<Record<string, string>>): Journal {
  const atMs = NOW + seconds * 1_000;
  const driver = new RunbookDriver(journal, atMs);
  for (const [agent, text] of Object.entries(outputs)) driver.paste({ text, name: "output", agent, atMs });
  driver.advance();
  return driver.journal;
}

function peerLists({ members }: RunbookCase, a: Raft, b: Raft): Record<string, string> {
  const servers = members.filter(({ name, state }) => SERVERS.includes(name) && state === "alive");
  return Object.fromEntries(servers.map(({ name, side }) => [name, peersTable(side === "a" ? a : b)]));
}

type Round = readonly [a: Raft, b: Raft];

/** Each runbook, after readings that are two minutes apart. */
const RUNBOOKS = {
  "the short cure": (runbookCase: RunbookCase, ...rounds: Round[]) =>
    rounds.reduce<Journal>(
      (journal, [a, b], at) => {
        const reports = saveOutputs(runbookCase, { holds: "a", raft: a }, { holds: "b", raft: b });
        return read(journal, 1 + at * 120, { "": later(reports, at * 120) });
      },
      { ...openJournal(runbookCase, NOW), verified: { copy: NOW } },
    ),
  "the runbook with a firewall": (runbookCase: RunbookCase, ...rounds: Round[]) =>
    rounds.reduce<Journal>(
      (journal, [a, b], at) => read(journal, 1 + at * 120, peerLists(runbookCase, a, b)),
      {
        ...openJournal({ ...runbookCase, firewallReason: "chosen" }, NOW),
        verified: { backup: NOW, freeze: NOW, evidence: NOW, lanes: NOW },
      },
    ),
};

describe.each(Object.entries(RUNBOOKS))("%s", (_, after) => {
  const apart: Round = [OF_A, OF_B];

  it("needs two readings, and then blocks the RPC port too", () => {
    expect(currentStep(after(caseOf(), apart))?.id).toBe("survivor");

    const { case: runbookCase } = after(caseOf(), apart, apart);
    const rules = ruleSetOf(runbookCase, "gossip");
    expect(runbookCase.kind).toBe("pools");
    expect(rules.ok && rules.value.policy.a.ports.map(({ purpose }) => purpose)).toContain("server RPC");
  });

  it("waits again after an election", () => {
    const elected: Round = [OF_A, { ...OF_B, leader: "b2" }];
    expect(after(caseOf(), apart, elected).case.kind).toBe("raft");
    expect(after(caseOf(), apart, elected, elected).case.kind).toBe("pools");
  });

  it("needs a server that is down, while its own Raft has it", () => {
    expect(after(caseOf([...A, "b1", "b2", "b3=failed"]), apart, apart).case.kind).toBe("raft");
  });

  describe.each([3, 1])("with one CA, and %i a side", (count) => {
    const [ofA, ofB] = [A.slice(0, count), B.slice(0, count)];
    const a = { ...OF_A, peers: [...ofA, ...ofB] };
    const b = { ...OF_B, peers: a.peers };

    it.each<[string, Round]>([
      ["one side has the other's list", [a, a]],
      ["one side follows a leader that has no vote in its list", [a, { ...b, leader: "a1" }]],
      ["one side has no leader", [a, { ...b, leader: "" }]],
      ["one side has no leader, and lists only itself", [a, { peers: ofB, leader: "" }]],
      ["a server of the other side votes", [{ ...a, nonVoters: ofB.slice(1) }, b]],
      ["a server of the other side has entries", [{ ...a, withEntries: ["b1"] }, b]],
    ])("never passes if %s", (_what, merged) => {
      for (const rounds of [
        [merged, merged],
        [[a, b], merged],
        [merged, [a, b]],
        [[a, b], merged, [a, b]],
      ] as Round[][])
        expect(after(caseOf(a.peers), ...rounds).case.kind).toBe("raft");
    });
  });
});

describe("the runbook for pools, after two readings", () => {
  const proven = RUNBOOKS["the short cure"](caseOf(), [OF_A, OF_B], [OF_A, OF_B]);

  it("goes back if Raft merges before the rules", () => {
    expect(read(proven, 200, peerLists(caseOf(), OF_A, OF_B)).case.kind).toBe("pools");
    expect(read(proven, 200, peerLists(caseOf(), OF_A, OF_A)).case).toMatchObject({
      kind: "raft",
      hasForeignPeers: false,
    });
  });

  it("suggests only the APIs of the side whose CA the user has given", () => {
    const { http } = suggestAccess(proven, { http: ["https://10.93.2.1:8501"], caFile: "ca.pem" });

    expect(http).toEqual([1, 2, 3].map((host) => `https://10.93.2.${host}:8501`));
  });

  it("suggests no API that the CA of the environment may not fit", () => {
    const ofA = [1, 2, 3].map((host) => `https://10.93.1.${host}:8501`);

    expect(suggestAccess(proven, { http: ofA.slice(0, 1) }).http).toEqual(ofA);
    expect(suggestAccess(proven, {}, ofA[0]).http).toEqual(ofA);
    expect(suggestAccess(proven, { http: ["https://consul.example:8501"] }).http).toBeUndefined();
  });

  it("keeps the rules until no leader lists the other side", () => {
    const verified = {
      freeze: NOW,
      evidence: NOW,
      lanes: NOW,
      isolate: NOW,
      waitFailed: NOW,
      forceLeave: NOW,
    };
    const ownOfB = { peers: B, leader: "b1" };

    const listing = read({ ...proven, verified }, 200, peerLists(caseOf(), OF_A, ownOfB));
    expect(currentStep(listing)?.id).toBe("raftPeers");
    expect(
      read(listing, 230, peerLists(caseOf(), { peers: A, leader: "a1" }, ownOfB)).verified,
    ).toHaveProperty("raftPeers");
  });
});

it("stops no side that was only holding an election when it was read", () => {
  const after = RUNBOOKS["the short cure"];
  const election: Round = [OF_A, { ...OF_B, leader: "" }];

  expect(after(caseOf(), election).decision).toBeUndefined();
  expect(after(caseOf(), election, [OF_A, OF_B], [OF_A, OF_B]).case.kind).toBe("pools");
});
