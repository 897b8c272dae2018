/** Captured logs and recorded outputs are diagnosed as the right kind or as "not known", never as a wrong "certain". */
import { readdirSync, readFileSync } from "node:fs";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import { parseLane, type Lane } from "../../../../engine/diagnose/census/sides.ts";
import { checksText, checkText } from "../../../../engine/diagnose/model/checks.ts";
import { diagnose } from "../../../../engine/diagnose/answer/diagnosis.ts";
import { diagnosisMarkdown, diagnosisText } from "../../../../engine/diagnose/answer/diagnosisText.ts";
import { isMerge } from "../../../../engine/view/kinds/findingKinds.ts";
import { outcomeOf } from "../../../../engine/view/report/verdicts.ts";
import { runsOf } from "../../../support/longRun.ts";
import { worded } from "../../../support/worded.ts";

const LOGS = "test/fixtures/logs";
const OUTPUTS = "test/fixtures/outputs";

function toldOf(...files: string[]): string[] {
  const texts = files.map((file) => ({ name: file, text: readFileSync(`${LOGS}/${file}`, "utf8") }));
  return diagnose(texts).findings.map(({ kind, certainty }) => `${kind} ${certainty}`);
}

/** What each log can show by itself; an empty list means: not known, run something else. */
const EXPECTED: Readonly<Record<string, readonly string[]>> = {
  "consul-1.8.7-allowed-cidrs-rejected.log": ["one-sided likely"],
  "consul-1.8.7-encryption-mismatch.log": ["foreignJoin likely", "foreignJoin possible"],
  "consul-1.8.7-gossip-first-cut-forceleave.log": ["loggedError likely"],
  "consul-1.8.7-lan-join-refused-initiator.log": ["lan-wan likely"],
  "consul-1.8.7-lan-join-refused-remote.log": ["lan-wan certain"],
  "consul-1.8.7-lan-wan-mingle-server.log": ["lan-wan certain"],
  "consul-1.8.7-mingle-repair-loses-raft.log": ["lan-wan certain"],
  "consul-1.8.7-peers-json-recovery.log": [],
  "consul-1.8.7-plain-client-hears-ciphertext.log": ["one-sided likely"],
  "consul-1.8.7-same-dc-cut-quorum-lost.log": ["cutOffHost likely", "noLeader likely"],
  "consul-1.8.7-same-dc-merge-winner.log": ["raft likely"],
  "serf-0.10.1-cut-in-out-prune.log": ["pools possible"],
  "serf-0.9.4-force-leave-alive-refuted.log": [],
  "serf-0.9.4-force-leave-heard.log": ["pools possible"],
  "serf-0.9.4-mix-cut-forceleave.log": ["pools likely"],
  "serf-0.9.4-name-conflict.log": ["nameConflict likely", "pools likely"],
  "serf-0.9.4-one-member-forgotten-flap.log": [],
  "serf-0.9.4-output-drop-stall.log": ["pools likely"],
  "serf-0.9.4-udp-only-drop.log": ["udpBlocked likely"],
};

it.each(Object.entries(EXPECTED))("%s", (file, findings) => {
  expect(toldOf(file).toSorted()).toEqual(findings.toSorted());
});

it("knows an answer for every captured log", () => {
  expect(
    readdirSync(LOGS)
      .filter((file) => file.endsWith(".log"))
      .sort(),
  ).toEqual(Object.keys(EXPECTED).sort());
});

/** Outputs that the interop tests recorded. The first letter is the kind of mix; `W` and `refused` are no mix. */
const RECORDED: Readonly<Record<string, readonly string[]>> = {
  "B.txt": ["bridge certain", "bridge certain"],
  "B-two-agents.txt": ["bridge certain", "bridge certain"],
  "H-cidrs-closed.log": ["one-sided likely"],
  "H-cidrs.txt": ["one-sided likely"],
  "H-encryption-client.log": ["one-sided likely"],
  "H-encryption.txt": ["one-sided likely"],
  "H-wan-to-lan-there.log": ["foreignJoin likely"],
  "H-wan-to-lan.txt": ["one-sided likely"],
  "M-c11.log": ["lan-wan likely"],
  "M-detailed.txt": ["lan-wan certain"],
  "M-s11.log": ["lan-wan certain"],
  "M-s12.log": ["lan-wan certain"],
  "M-servers-only.txt": ["lan-wan certain"],
  "M-wan.txt": ["lan-wan likely"],
  "M.txt": ["lan-wan likely"],
  "P-serf-a1.log": ["pools likely"],
  "P-serf.txt": ["pools likely"],
  "R-ac1.log": ["raft likely"],
  "R-as1.log": ["raft likely"],
  "R-as2.log": ["raft likely"],
  "R-as3.log": ["raft likely"],
  "R-bs1.log": ["raft likely"],
  "R-bs2.log": ["raft likely"],
  "R-merged.txt": ["raft possible"],
  "W.txt": [],
  "refused-here.log": ["foreignJoin likely"],
  "refused-there.log": ["foreignJoin likely"],
  "refused.txt": [],
  // Two servers that elected themselves: the bridge of the test before is still a member.
  "R-bootstrap-members.txt": ["bridge certain", "raft likely"],
  "R-bootstrap-raft.txt": [],
  "R-bootstrap-s1.log": ["bridge certain", "pools likely", "raft likely"],
};

it.each(Object.entries(RECORDED))("%s, recorded of real agents", (file, findings) => {
  const diagnosis = diagnose([{ name: file, text: readFileSync(`${OUTPUTS}/${file}`, "utf8") }]);
  expect(diagnosis.findings.map(({ kind, certainty }) => `${kind} ${certainty}`).sort()).toEqual([
    ...findings,
  ]);
  expect(diagnosis.unread).toEqual([]);
});

it("knows an answer for everything that was recorded", () => {
  expect(readdirSync(OUTPUTS).sort()).toEqual(Object.keys(RECORDED).sort());
});

it("says what to run next, whenever it is not certain", () => {
  for (const file of Object.keys(EXPECTED)) {
    const { findings, unknowns, program } = diagnose([
      { name: file, text: readFileSync(`${LOGS}/${file}`, "utf8") },
    ]);
    const isCertain = findings.some(({ certainty }) => certainty === "certain");
    const next = [
      ...unknowns.map(({ check }) => checkText(check, program)),
      ...findings.map((finding) => checksText(finding.checks, finding.program)),
    ];
    expect(isCertain || worded(next).join().includes("run `"), file).toBe(true);
  }
});

describe("a leader that has to follow another one", () => {
  const raft = (second: string, text: string): string =>
    `2026-12-01T10:00:${second}.000Z [INFO]  agent.server.raft: ${text}`;
  const won = (tally: number): string => raft("01", `election won: tally=${tally}`);
  const follows = (second: string, leader: string): string =>
    raft(second, `entering follower state: follower="Node at 10.1.0.1:8300 [Follower]" leader=${leader}`);
  const overruled = follows("30", "10.2.0.1:8300");
  const told = (...lines: string[]): string[] =>
    diagnose([{ name: "u1.log", text: lines.join("\n") }]).findings.map(
      ({ kind, certainty }) => `${kind} ${certainty}`,
    );

  it("was taken into another Raft unless the new leader was there at its election", () => {
    expect(told(won(1), overruled)).toEqual(["raft likely"]);
    expect(told(won(2), overruled)).toEqual(["raft possible"]);
    const peer = "2026-12-01T10:00:00.000Z [INFO]  agent.server.serf.lan: serf: EventMemberJoin: u2 10.2.0.1";
    expect(told(peer, won(2), overruled)).toEqual([]);
  });

  it("is an ordinary follower after a restart, or when its own quorum had gone", () => {
    expect(told(won(1), follows("20", ""), overruled)).toEqual([]);
    expect(told(won(2), raft("20", "failed to contact quorum of nodes, stepping down"), overruled)).toEqual(
      [],
    );
    expect(told(overruled)).toEqual([]);
  });
});

it.each([
  ["one region is two clusters that met", "n1.eu", ["pools likely"]],
  ["two regions is how a federation begins", "n1.us", []],
])("two bootstrapping Nomad servers in %s", (_, other, told) => {
  const text = `2026-12-01T10:00:00.000Z [ERROR] nomad: skipping adding Raft peer because an existing peer is in bootstrap mode and only one server should be in bootstrap mode: existing_peer=${other} joining_peer=n2.eu`;
  const { findings } = diagnose([{ name: "n2.log", text }]);
  expect(findings.map(({ kind, certainty }) => `${kind} ${certainty}`)).toEqual(told);
  expect(worded(findings.map(({ firstStep }) => firstStep)).join()).not.toContain("consul");
});

it("always says that one datacenter name can hide two clusters, until the lanes are told", () => {
  const text =
    "$ consul members\nNode Address Status Type Build Protocol DC\ns1 10.0.0.1:8301 alive server 1.8.7 2 dc1\n";
  const whats = (lanes: readonly Lane[]): string =>
    worded(diagnose([{ name: "x", text }], lanes).unknowns.map(({ what }) => what)).join();
  expect(whats([])).toContain("Two clusters can have the same datacenter name");
  const lanes = ["10.0.0.0/24", "10.1.0.0/24"].flatMap((range) => {
    const lane = parseLane(range);
    return lane.ok ? [lane.value] : [];
  });
  expect(whats(lanes)).not.toContain("Two clusters can have");
});

it("takes refused joins for what they are", () => {
  const { notes, findings } = diagnose([
    { name: "e1", text: readFileSync(`${LOGS}/consul-1.8.7-encryption-mismatch.log`, "utf8") },
  ]);
  expect(findings.filter(isMerge)).toEqual([]);
  expect(new Set(findings.map(({ step }) => step))).toEqual(new Set(["compareKeys", "findSender"]));
  expect(worded(notes.map(({ sentence }) => sentence))).toEqual([
    "Refused 4 times: the gossip keys differ, or one side has none. A refusal by itself doesn't merge pools.",
  ]);
});

it("says honestly that a text holds nothing", () => {
  const text = diagnosisText(diagnose([{ name: "x", text: "Dear colleague,\nplease help." }]));
  expect(text).toMatch(/^\[ \?\? \] Can't tell: Nothing in x shows the members of a pool\n/);
  expect(text).toMatch(/\n {4}lanekeeper check-pool \S+\n$/);
  expect(text).toMatch(/Not understood: .*\(x, lines? 1/);
});

it("names the text that says nothing while others do", () => {
  const members = "$ serf members\na1  10.1.0.1:7946  alive  dc=dc1\n";
  const refused = "Error retrieving members: dial tcp 127.0.0.1:8500: connect: connection refused";
  const { gaps, report } = diagnose([
    { name: "here.txt", text: members },
    { name: "there.txt", text: refused },
  ]);
  expect(worded(gaps.map(({ what }) => what))).toContain("Nothing in there.txt shows the members of a pool.");
  expect(outcomeOf(report)).toBe("unknown");
});

it("never repeats what may be a gossip key or a token", () => {
  const [key, short, token] = ["A".repeat(43), "B".repeat(22), "0b5c1f7e-1111-2222-3333-444455556666"];
  const text = `my notes ${key}=\nencrypt=${short}==, ${"Cc".repeat(16)}\nX-Consul-Token: ${token}`;
  const told = JSON.stringify(worded(diagnose([{ name: "x", text }])));
  expect(told).toContain("my notes •••");
  expect(told).toContain("encrypt=•••, •••");
  expect(told).not.toMatch(/A{9}|B{9}|CcCcCc|0b5c1f7e/);
});

describe("foreign text in the answer", () => {
  const evil = "[x](http://evil)<img/src=x>\u001b[31m\u202e";
  const list = `Node Address Status Type Build Protocol DC
s1 10.0.0.1:8301 alive server 1.8.7 2 dc1
${evil} 10.0.0.2:8301 alive client 1.8.7 2 dc2`;

  it("is neither link nor markup nor control character", () => {
    const diagnosis = diagnose([{ name: "x", text: list }]);
    const markdown = diagnosisMarkdown(diagnosis);
    expect(markdown).toContain("10.0.0.2");
    expect(markdown).not.toMatch(/(^|[^\\])\[x|(^|[^\\])<img/);
    expect(diagnosisText(diagnosis) + markdown).not.toMatch(/[\u001b\u202e]/);
  });

  it("never makes it throw", async () => {
    const pieces = readdirSync(LOGS)
      .filter((file) => file.endsWith(".log"))
      .flatMap((file) => readFileSync(`${LOGS}/${file}`, "utf8").split("\n"));
    await fc.assert(
      fc.property(fc.array(fc.constantFrom(...pieces, list), { maxLength: 60 }), (lines) => {
        const diagnosis = diagnose([{ name: "x", text: lines.join("\n") }]);
        expect(diagnosisText(diagnosis).length).toBeGreaterThan(0);
      }),
      { numRuns: runsOf(500) },
    );
  });
});

it("says that ACLs may hide members where no mix is seen, unless the servers have none", () => {
  const list = (acls: string): string =>
    `Node Address Status Tags\na1 10.1.0.1:8301 alive acls=${acls},dc=dc1,port=8300,role=consul,build=1.8.7,vsn=2`;
  const isAsked = (acls: string): boolean =>
    diagnose([{ name: "a.txt", text: list(acls) }]).unknowns.some(({ check }) => check === "allNames");
  expect([isAsked("1"), isAsked("0")]).toEqual([true, false]);
});

it("gives each refused address its own reason", () => {
  const text = [
    "10.77.2.12: No installed keys could decrypt the message",
    "10.77.2.11: Member 's21' part of wrong datacenter 'dc2'",
  ]
    .map((why) => `2024/05/01 10:00:00 [DEBUG] memberlist: Failed to join ${why}`)
    .join("\n");
  const said = diagnose([{ name: "paste", text }])
    .findings.map(({ sentence }) => textOf(sentence))
    .join("\n");
  expect(said).toContain("join 10.77.2.12. Their gossip keys differ");
  expect(said).toContain("join 10.77.2.11. The datacenter names differ");
});
