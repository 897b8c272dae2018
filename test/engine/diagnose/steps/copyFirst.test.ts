/** Where servers may share Raft, the first advice is to copy its folder. Where they can't, it isn't given. */
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { textOf, type Message } from "../../../../engine/base/message.ts";
import { summarizeCensus } from "../../../../engine/diagnose/examine/censusSummary.ts";
import type { Member } from "../../../../engine/diagnose/evidence/member.ts";
import { explain } from "../../../../engine/diagnose/explain/explain.ts";
import { explainText } from "../../../../engine/diagnose/explain/explainText.ts";
import { diagnose } from "../../../../engine/diagnose/answer/diagnosis.ts";
import { diagnosisText } from "../../../../engine/diagnose/answer/diagnosisText.ts";
import { checkJoin, type JoinSide } from "../../../../engine/diagnose/examine/joinCheck.ts";
import { parseLane } from "../../../../engine/diagnose/census/sides.ts";
import { toPool } from "../../../../engine/diagnose/model/pools.ts";
import { copyFirst, copyRaft } from "../../../../engine/diagnose/steps/steps.ts";
import { client, evidence, findingsIn, list, raftOf, server } from "../answer/lists.ts";

const beginsWithCopy = (advice: Message): boolean => textOf(advice).startsWith(textOf(copyFirst("consul")));
const servers = (name: string, subnet: number, datacenter: string): Member[] =>
  [1, 2, 3].map((host) => server(`${name}-${host}`, `10.${subnet}.0.${host}`, datacenter));

const [BLUE, GREEN, OF_DC2] = [
  servers("blue", 1, "dc1"),
  servers("green", 2, "dc1"),
  servers("far", 2, "dc2"),
];
const LANES = ["10.1.0.0/16", "10.2.0.0/16"].map(parseLane).flatMap((lane) => (lane.ok ? [lane.value] : []));

it("copies into a folder beside Raft's", () => {
  expect([copyRaft("consul"), copyRaft("nomad")]).toEqual([
    'cp -a "${DATA_DIR:?}/raft" "$DATA_DIR/raft.copy-$(date +%s)"',
    'cp -a "${DATA_DIR:?}/server/raft" "$DATA_DIR/server/raft.copy-$(date +%s)"',
  ]);
});

it.each([
  ["servers of its name, Raft unread", GREEN, [], true],
  ["servers of its name, one side read", GREEN, [BLUE], true],
  ["servers of its name, in its Raft", GREEN, [[...BLUE, ...GREEN]], true],
  ["servers of another name, in its Raft", OF_DC2, [[...BLUE, ...OF_DC2]], true],
  ["servers of its name with their own Raft, maybe a moment ago", GREEN, [BLUE, GREEN], true],
  ["servers of another name", OF_DC2, [], false],
  ["a client", [client("web", "10.2.0.9", "dc1")], [], false],
])("a pool that has met %s", (_, others, rafts, isCopied) => {
  const findings = findingsIn(evidence([[...BLUE, ...others]], { raft: rafts.map(raftOf) }), LANES);
  expect(new Set(findings.map(({ firstStep }) => beginsWithCopy(firstStep)))).toEqual(new Set([isCopied]));
});

it.each([
  ["R-as1.log", true],
  ["R-bs1.log", true],
  ["H-cidrs.txt", true],
  ["M.txt", false],
  ["P-serf.txt", false],
])("the output %s of real agents", (name, isCopied) => {
  const text = readFileSync(`test/fixtures/outputs/${name}`, "utf8");
  expect(diagnose([{ name, text }]).findings.map(({ firstStep }) => beginsWithCopy(firstStep))).toEqual([
    isCopied,
  ]);
});

it("the question whether two server sets are one pool has it, until Raft has shown them apart for two minutes", () => {
  const members = [...BLUE, ...GREEN].map((member) => ({ ...member, firstSeenMs: 0 }));
  const caution = (atMs: number, ...rafts: Member[][]): string =>
    textOf(summarizeCensus(toPool(list(members, { atMs })), rafts.map(raftOf)).question?.caution ?? "?");
  expect(caution(121_000)).toContain(copyRaft("consul"));
  expect(caution(119_000, BLUE, GREEN)).toContain(copyRaft("consul"));
  expect(caution(121_000, BLUE, GREEN)).toBe("");
});

it("that question comes before the advice of a finding", () => {
  const row = (name: string, ip: string): string =>
    `${name}  ${ip}:8301  alive   server  1.16.2  2         dc1`;
  const text = [
    "Node     Address         Status  Type    Build   Protocol  DC",
    ...[...BLUE, ...GREEN].map(({ name, ip }) => row(name.padEnd(7), ip)),
    "web      0.0.0.0:8301   alive   client  1.16.2  2         dc1",
  ].join("\n");
  const [before, after] = diagnosisText(diagnose([{ name: "members", text }])).split("On that member");
  expect(before).toContain(copyRaft("consul"));
  expect(after).toContain("advertise_addr");
});

it.each([
  [GREEN, true],
  [OF_DC2, false],
])("a check of a join between sides that are merging right now (%#)", (others, isCopied) => {
  const side = (own: readonly Member[]): JoinSide => ({
    place: "",
    list: list([...own, client("web", "10.1.0.9", "dc1")]),
    self: own[0],
    isRing: false,
    isEncrypted: false,
    label: "",
    leader: undefined,
    hasRaftData: undefined,
  });
  expect(beginsWithCopy(checkJoin(side(BLUE), side(others)).advice)).toBe(isCopied);
});

it.each([
  ["agent.server.raft", "consul"],
  ["nomad.raft", "nomad"],
] as const)("a line of %s names the folder of %s", (logger, kind) => {
  const line = `2026-01-01T10:00:00.000Z [ERROR] ${logger}: verification checksum FAILED: in-flight corruption: rangeEnd=9`;
  expect(explainText(explain(line)).replace(/\s+/g, " ")).toContain(copyRaft(kind));
});
