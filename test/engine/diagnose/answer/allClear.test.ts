/** An all-clear needs proof: no damage to a merged text gives one, and any unexplained warning takes it away. */
import { readFileSync } from "node:fs";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import { diagnose } from "../../../../engine/diagnose/answer/diagnosis.ts";
import { diagnosisText, firstAnswer } from "../../../../engine/diagnose/answer/diagnosisText.ts";
import { toTerminal } from "../../../../engine/base/terminal.ts";
import { answerTo, inOneWord } from "./answer.ts";
import { runsOf } from "../../../support/longRun.ts";

function read(file: string): string {
  return readFileSync(`test/fixtures/${file}`, "utf8").trimEnd();
}

const MERGED = [
  ...["R-merged.txt", "P-serf.txt", "M-detailed.txt", "B.txt", "P-serf-a1.log"].map(
    (file) => `outputs/${file}`,
  ),
  ...["nomad-two-sites.txt", "two-lokis.txt", "blue-and-green.txt"].map(
    (file) => `cases/text/two-whole-groups/${file}`,
  ),
].map(read);
const HEALTHY_LIST = read("cases/text/replacement-or-merge/before.txt");
const HEALTHY_LOG = read("cases/text/start-meets-its-own-pool/consul-start.log");
const SEEDED = { seed: 45, numRuns: runsOf(150) };

const DAMAGES: readonly ((line: string, at: number) => string)[] = [
  (line, at) => line.slice(0, at),
  (line, at) => line.slice(at),
  (line, at) => `${line.slice(0, at)}\n${line.slice(at)}`,
  (line, at) => `${line.slice(0, at)}#?${line.slice(at + 2)}`,
];

it("no damage to one line of a merged text gives an all-clear", async () => {
  const damaged = fc
    .tuple(fc.constantFrom(...MERGED), fc.nat(), fc.nat(), fc.constantFrom(...DAMAGES))
    .map(([text, row, column, damage]) => {
      const lines = text.split("\n");
      // Half a line stays. A text that has lost a row without a trace is another text.
      const at = (line: string): number => Math.floor(line.length * (0.4 + (column % 20) / 100));
      return lines
        .map((line, index) => (index === row % lines.length ? damage(line, at(line)) : line))
        .join("\n");
    });
  await fc.assert(
    fc.property(damaged, (text) => answerTo(text) !== "apart"),
    SEEDED,
  );
});

it("an unknown error about gossip takes the all-clear away", async () => {
  const error = fc
    .tuple(
      fc.constantFrom("WARN", "ERROR"),
      fc.constantFrom(
        "agent.server.memberlist.lan: memberlist",
        "agent.server.serf.lan: serf",
        "agent.server.raft",
      ),
      fc.lorem({ maxCount: 6 }),
    )
    .map(([level, logger, words]) => `2026-03-01T09:00:00.000Z [${level}] ${logger}: ${words}`);
  expect([answerTo(HEALTHY_LIST), answerTo(HEALTHY_LOG)]).toEqual(["apart", "apart"]);
  await fc.assert(
    fc.property(
      fc.constantFrom(HEALTHY_LIST, HEALTHY_LOG),
      error,
      (text, line) => answerTo(`${text}\n${line}`) === "unknown",
    ),
    { ...SEEDED, numRuns: runsOf(40) },
  );
});

it("the order of two lists changes nothing", async () => {
  const [prompt = "", head = "", ...rows] = read("cases/text/replacement-or-merge/with-clients.txt").split(
    "\n",
  );
  const list = fc
    .tuple(
      fc.constantFrom("", "root@ash1:~", "root@bay1:~"),
      fc.subarray(rows, { minLength: 1 }),
      fc.boolean(),
    )
    .map(([host, some, hasMoved]) =>
      [host + prompt, head, ...some].join("\n").replace("30.51", hasMoved ? "30.52" : "30.51"),
    );
  const answer = (...texts: string[]): string[] => {
    const { verdict, findings } = inOneWord(diagnose(texts.map((text) => ({ name: "list", text }))));
    return [verdict, ...findings.map(({ id, certainty, step }) => `${id} ${certainty} ${step}`).sort()];
  };
  await fc.assert(
    fc.property(list, list, (one, other) => {
      expect(answer(one, other)).toEqual(answer(other, one));
    }),
    SEEDED,
  );
});

it.each([
  [["s1.dc1", "s2.dc1", "s3.dc1"], "apart"],
  [["s1.dc1", "s3.dc1"], "unknown"],
])("of three servers, with %j in the WAN pool, the answer is %s", (inWan, answer) => {
  const list = (command: string, port: number, names: readonly string[]): string[] => [
    `$ ${command}`,
    "Node  Address  Status  Type  Build  Protocol  DC",
    ...names.map((name) => `${name}  10.1.0.${name.charAt(1)}:${port}  alive  server  1.9.5  2  dc1`),
  ];
  const lan = list("consul members", 8301, ["s1", "s2", "s3"]);
  expect(answerTo([...lan, ...list("consul members -wan", 8302, inWan)].join("\n"))).toBe(answer);
});

describe("the headline of an all-clear", () => {
  const headline = (...texts: string[]): string =>
    textOf(diagnose(texts.map((text) => ({ name: "paste", text }))).allClear ?? "none");

  it("says that a log doesn't show who is in the pool", () => {
    expect(diagnosisText(diagnose([{ name: "paste", text: HEALTHY_LOG }]))).toMatch(
      /in these \d+ lines\. Not checked: who is in the pool/,
    );
  });

  it("says separate only if two sides were seen", () => {
    const other = HEALTHY_LIST.replaceAll("ash", "elm").replaceAll("10.21.", "10.22.");
    expect(headline(HEALTHY_LIST)).toBe("Nothing wrong in these 6 lines.");
    expect(headline(HEALTHY_LIST, HEALTHY_LIST)).not.toContain("separate");
    expect(headline(HEALTHY_LIST, other.replaceAll(/\bdc1\b/g, "dc2"))).toContain("separate");
  });

  it("doesn't say that nothing is wrong beside a failed member", () => {
    expect(headline(HEALTHY_LIST.replace("51:8301  alive ", "51:8301  failed"))).toBe(
      "One member has failed. Nothing else is wrong in these 6 lines.",
    );
  });
});

it("an election that the log shows to be over rules out nothing, and one that goes on is a problem", () => {
  const line = (second: number, text: string): string => `2026-03-01T09:00:0${second}.000Z ${text}`;
  const timeouts = [1, 2, 3].map((second) =>
    line(second, "[WARN]  agent.server.raft: Election timeout reached, restarting election"),
  );
  const elected = line(4, "[INFO]  agent.server: New leader elected: payload=ash1");
  expect(answerTo([HEALTHY_LIST, ...timeouts, elected].join("\n"))).toBe("apart");
  expect(answerTo([HEALTHY_LIST, ...timeouts].join("\n"))).toBe("unknown");
  const synced = line(0, "[INFO]  agent: Synced node info");
  expect(answerTo([HEALTHY_LIST, synced, ...timeouts].join("\n"))).toBe("problem");
});

it.each([
  "outputs/P-serf-a1.log",
  "logs/serf-0.9.4-udp-only-drop.log",
  "cases/text/environments-in-a-log/merged.log",
])("explain begins as diagnose does: %s", (file) => {
  const diagnosis = diagnose([{ name: "log", text: read(file) }]);
  const [first] = toTerminal(firstAnswer(diagnosis)).split("\n");
  expect(first).not.toBe("");
  expect(diagnosisText(diagnosis).split("\n")[0]).toBe(first);
});

it("an unknown address takes the all-clear away, however many similar lines come before it", () => {
  const own = /\d+\.\d+\.\d+\.\d+/.exec(HEALTHY_LIST)?.[0] ?? "";
  const text = `peer ${own} is up.\n`.repeat(3);
  expect(answerTo(`${text}${text}\n${HEALTHY_LIST}`)).toBe("apart");
  expect(answerTo(`${text}peer 10.99.0.4 is up.\n\n${HEALTHY_LIST}`)).toBe("unknown");
});

it.each([
  [0, "apart"],
  [1, "unknown"],
  [3, "apart"],
])("with an address as the ID of %i of 3 Raft peers, the answer is %s", (count, answer) => {
  const rows = [1, 2, 3].map((n) => {
    const address = `10.1.0.${n}:8300`;
    const id = n <= count ? address : `0a1b2c3d-0000-4000-8000-00000000000${n}`;
    return `s${n}  ${id}  ${address}  ${n === 2 ? "leader" : "follower"}  true  3`;
  });
  expect(answerTo(["Node  ID  Address  State  Voter  RaftProtocol", ...rows].join("\n"))).toBe(answer);
});
