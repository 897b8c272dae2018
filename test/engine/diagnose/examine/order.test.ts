/** No finding depends on the order of independent failures, of members, or of unrelated files. */
import { readdirSync, readFileSync } from "node:fs";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { readPaste } from "../../../../engine/diagnose/input/paste.ts";
import { diagnoseRead, type ReadText } from "../../../../engine/diagnose/answer/diagnosis.ts";
import { outcomeOf } from "../../../../engine/view/report/verdicts.ts";
import { runsOf, sampleOf } from "../../../support/longRun.ts";
import { repeating } from "../answer/answer.ts";

const read = (name: string, text: string): ReadText => ({ name, ...readPaste(text, name) });

const FOLDER = "test/fixtures/cases/text";
const FILES = sampleOf(
  readdirSync(FOLDER, { recursive: true, encoding: "utf8" })
    .filter((name) => /\.(?:log|txt)$/.test(name))
    .sort(),
).map((name) => read(name, readFileSync(`${FOLDER}/${name}`, "utf8")));

function answerTo(texts: readonly ReadText[]): string[] {
  const { report, findings } = diagnoseRead(texts);
  const told = findings.map(({ id, certainty, step, members }) =>
    [id, certainty, step, ...members.map(({ name }) => name).sort()].join(" "),
  );
  return [outcomeOf(report), ...told.sort()];
}

function shuffled<Item>(items: readonly Item[]): fc.Arbitrary<Item[]> {
  return fc.shuffledSubarray([...items], { minLength: items.length });
}

/** Some of the items, in two orders. */
function twoOrders<Item>(items: readonly Item[], maxLength: number): fc.Arbitrary<[Item[], Item[]]> {
  return fc
    .subarray([...items], { minLength: 2, maxLength })
    .chain((some) => fc.tuple(fc.constant(some), shuffled(some)));
}

const FAILURES = [
  "memberlist: Push/Pull with web-1 failed: dial tcp 10.1.0.21:8301: connect: connection refused",
  ...[2, 3, 4].map(
    (n) => `memberlist: Push/Pull with srv-${n} failed: dial tcp 10.1.0.${n}:8301: i/o timeout`,
  ),
  "memberlist: Failed to join 10.1.0.5:8300: EOF",
  ...["a", "b"].map((n) => `memberlist: Failed to resolve ${n}.example: lookup ${n}.example: no such host`),
  "memberlist: Failed to send gossip to 10.1.0.6:8301: write udp 10.1.0.1:8301->10.1.0.6:8301: sendto: operation not permitted",
  'failed to heartbeat to: peer=10.1.0.7:8300 error="x509: certificate has expired or is not yet valid"',
  'failed to heartbeat to: peer=10.1.0.8:8300 error="dial tcp 10.1.0.8:8300: i/o timeout"',
  'Coordinate update error: error="No cluster leader"',
  "serf: Failed to update snapshot: write /opt/serf/snapshot: no space left on device",
  "memberlist: Too many pending push/pull requests",
].map((message) => `2026-03-01T09:00:00.000Z [ERROR] agent.server: ${message}`);

it("the order of independent failures changes no finding, and not which comes first", async () => {
  const findingsOf = (lines: string[]) =>
    diagnoseRead([read("log", repeating(...lines).join("\n"))]).findings.map(
      ({ id, sentence, firstStep }) => [id, sentence, firstStep],
    );
  const property = fc.property(twoOrders(FAILURES, 8), ([one, other]) => {
    expect(findingsOf(one)).not.toEqual([]);
    expect(findingsOf(other)).toEqual(findingsOf(one));
  });
  await fc.assert(property, { numRuns: runsOf(200) });
});

it("the order of members changes no finding", async () => {
  for (const text of FILES) {
    const answer = answerTo([text]);
    const reordered = text.evidence.lists.map((list) =>
      shuffled(list.members).map((members) => ({ ...list, members })),
    );
    for (const lists of await fc.sample(fc.tuple(...reordered), { numRuns: runsOf(3), seed: 1 }))
      expect(answerTo([{ ...text, evidence: { ...text.evidence, lists } }]), text.name).toEqual(answer);
  }
});

/** Of two lists of one cluster, the first is taken for the user's own side. */
function areUnrelated(texts: readonly ReadText[]): boolean {
  const marks = texts.flatMap(({ evidence }) => [
    ...new Set(JSON.stringify(evidence).match(/\d+\.\d+\.\d+\.\d+|"(?:name|datacenter|region)":"[^"]+"/g)),
  ]);
  return new Set(marks).size === marks.length;
}

it("the order of unrelated files changes no finding", async () => {
  const unrelated = twoOrders(FILES, 3).filter(([some]) => areUnrelated(some));
  for (const [one, other] of await fc.sample(unrelated, { numRuns: runsOf(200), seed: 1 }))
    expect(answerTo(other), one.map(({ name }) => name).join()).toEqual(answerTo(one));
});
