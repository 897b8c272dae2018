/** What comes first. Firewall rules through a merged Raft cost the quorum, so no damage to a text may lead to them. */
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { diagnose } from "../../../../engine/diagnose/answer/diagnosis.ts";
import { parseLane } from "../../../../engine/diagnose/census/sides.ts";
import { inFull } from "../../../../engine/diagnose/steps/stepParts.ts";
import { chooseStep } from "../../../../engine/diagnose/steps/firstStep.ts";
import { textOf } from "../../../../engine/base/message.ts";
import { worded } from "../../../support/worded.ts";

const MEMBERS = [
  "$ consul members -detailed",
  "Node     Address         Status  Tags",
  "mill-s1  10.5.0.11:8301  alive   acls=0,bootstrap=1,build=1.16.2:,dc=mill,port=8300,role=consul,vsn=2",
  "mill-s2  10.5.0.12:8301  alive   acls=0,build=1.16.2:,dc=mill,port=8300,role=consul,vsn=2",
  "mill-c1  10.5.0.21:8301  alive   build=1.16.2:,dc=mill,role=node,vsn=2",
  "yard-s1  10.6.0.11:8301  alive   acls=0,bootstrap=1,build=1.16.2:,dc=yard,port=8300,role=consul,vsn=2",
  "yard-c1  10.6.0.21:8301  alive   build=1.16.2:,dc=yard,role=node,vsn=2",
];
const RAFT = [
  "$ consul operator raft list-peers -stale",
  "Node     ID                                    Address         State     Voter  RaftProtocol",
  "mill-s1  7c0e55a1-2d4b-4f60-9b1a-000000000001  10.5.0.11:8300  leader    true   3",
  "mill-s2  7c0e55a1-2d4b-4f60-9b1a-000000000002  10.5.0.12:8300  follower  true   3",
  "yard-s1  7c0e55a1-2d4b-4f60-9b1a-000000000003  10.6.0.11:8300  follower  true   3",
];
const LINES = [...MEMBERS, ...RAFT];
const LANES = [[], ["mill", "yard"], ["10.5.0.0/16", "10.6.0.0/16"], ["mill-*", "yard-*"]].map((names) => ({
  names,
}));

function stepsFor(lines: readonly string[], names: readonly string[]): string[] {
  const lanes = names.map(parseLane).flatMap((lane) => (lane.ok ? [lane.value] : []));
  return diagnose([{ name: "pasted", text: lines.join("\n") }], lanes).findings.map(({ step }) => step);
}

it.each(LANES)("advises no rules at any width of the screen, with lanes $names", ({ names }) => {
  const widths = Array.from({ length: 80 }, (_, at) => 30 + at);
  const cutAt = (width: number): string[] => LINES.map((line) => line.slice(0, width));
  expect(widths.filter((width) => stepsFor(cutAt(width), names).includes("cut"))).toEqual([]);
});

it.each(LANES)("advises no rules if any line was lost, with lanes $names", ({ names }) => {
  const without = (lost: string): string[] => LINES.filter((line) => line !== lost);
  expect(LINES.filter((lost) => stepsFor(without(lost), names).includes("cut"))).toEqual([]);
});

it.each(LANES)("advises them if only a client came, with lanes $names", ({ names }) => {
  const lines = LINES.filter((line) => !line.startsWith("yard-s1"));
  expect(stepsFor(lines, names)).toContain("cut");
});

it("begins with no firewall rules and no outage where a merge is only possible", () => {
  const joined = (time: string, pool: string, member: string): string =>
    `2026-01-01T${time}.000Z [INFO]  ${pool}serf: EventMemberJoin: ${member}`;
  const grown = ["a1 10.1.0.1", "a2 10.1.0.2", "b1 10.2.0.1", "b2 10.2.0.2"].map(
    (member, at) => `2026/01/01 ${at < 2 ? "10" : "11"}:00:00 [INFO] serf: EventMemberJoin: ${member}`,
  );
  const bare = [joined("10:00:00", "agent.server.serf.wan: ", "web-1 10.1.0.9")];
  for (const lines of [grown, bare]) {
    const { findings } = diagnose([{ name: "log", text: lines.join("\n") }]);
    expect(worded(findings)).toMatchObject([{ certainty: "possible", step: "confirm" }]);
  }
});

it("gives the copy of Raft's folder before the advice of a more certain finding", () => {
  const text = readFileSync("test/fixtures/outputs/R-bootstrap-members.txt", "utf8");
  expect(diagnose([{ name: "members", text }]).findings).toMatchObject([
    { kind: "raft", certainty: "likely", step: "readRaft" },
    { kind: "bridge", certainty: "certain", step: "stopBridge" },
  ]);
});

const LIKELY = { certainty: "likely", platform: "unknown" } as const;

it("cuts nothing if a detector says nothing about Raft", () => {
  expect(chooseStep({ ...LIKELY, kind: "pools", program: "consul" }).step).toBe("readRaft");
});

it.each([
  ["nomad", { kind: "pools", raft: "otherNames" }, "saveNomadRaft"],
  ["nomad", { kind: "federation" }, "removeNomadJoins"],
  ["ring", { kind: "one-sided", raft: "otherNames" }, "readRings"],
  ["ring", { kind: "pools", raft: "apart", certainty: "possible" }, "readRings"],
  ["alertmanager", { kind: "pools", raft: "apart" }, "labelAlertmanagers"],
  ["alertmanager", { kind: "foreignJoin" }, "removeRingJoin"],
] as const)("gives %s no step of Consul for %o", (program, facts, expected) => {
  const { step, parts } = chooseStep({ ...LIKELY, program, ...facts });
  const firstStep = inFull(parts);
  expect(step).toBe(expected);
  expect(textOf(firstStep)).not.toMatch(/consul|retry_join|serf_/i);
});
