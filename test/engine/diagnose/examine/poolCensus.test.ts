import { expect, it } from "vitest";
import type { Member } from "../../../../engine/diagnose/evidence/member.ts";
import { censusesOf, censusOf } from "../../../../engine/diagnose/examine/poolCensus.ts";
import { poolsOf, toPool } from "../../../../engine/diagnose/model/pools.ts";
import { EVERYBODY, type Lane } from "../../../../engine/diagnose/census/sides.ts";
import { Observer } from "../../../../engine/observe/client/observer.ts";
import { isUrgent } from "../../../../engine/view/kinds/reportParts.ts";
import { INFO, START_MS } from "../../observe/recording/sampleRecording.ts";
import { evidence, list, server } from "../answer/lists.ts";

function servers(count: number, expected = 3, suffix = ""): Member[] {
  return Array.from({ length: count }, (_, at) =>
    server(`srv-${at + 1}${suffix}`, `10.1.0.${at + 1}`, "dc1", { tags: { expect: String(expected) } }),
  );
}

function askedOfPaste(members: readonly Member[], lanes: readonly Lane[] = []) {
  return censusOf(toPool(list(members)), evidence([members]), lanes).question;
}

function askedLive(members: readonly Member[], voters = members.length, build = "1.21.4:") {
  const observer = new Observer(INFO);
  observer.handleReading(START_MS, {
    reporter: "10.1.0.1:8500",
    self: "srv-1",
    members: members.map(({ name, ip, port, agent }) => {
      const tags = {
        role: "consul",
        dc: "dc1",
        id: name,
        port: "8300",
        vsn: "2",
        build,
        expect: String(agent.expect),
      };
      return { name, ip, port, status: "alive", versions: [1, 5, 2, 2, 5, 4], tags: Object.entries(tags) };
    }),
    raft: members.map(({ name, ip }, at) => ({
      id: name,
      node: name,
      address: `${ip}:8300`,
      voter: at < voters,
      leader: at === 0,
    })),
    partial: undefined,
    problems: [],
    isEncrypted: true,
    coordinates: [],
  });
  return observer.viewBuilder.snapshot(START_MS).census?.question;
}

it.each([3, 5])("asks about twice %i voters, live as in a paste, and urges nothing", (expected) => {
  const members = servers(2 * expected, expected);
  const { id, sentence, step = [] } = askedLive(members) ?? expect.unreachable();
  expect(askedOfPaste(members)).toMatchObject({ id, sentence });
  expect(step.some(isUrgent)).toBe(false);
});

it.each([3, 4, 5])("doesn't ask about %i servers that expect three", (count) => {
  expect(askedLive(servers(count)) ?? askedOfPaste(servers(count))).toBeUndefined();
});

it.each([
  [7, 3, 7],
  [6, 5, 6],
])("asks only in a paste about %i servers that expect %i, of which %i vote", (count, expected, voters) => {
  expect(askedLive(servers(count, expected), voters)).toBeUndefined();
  expect(askedOfPaste(servers(count, expected))).toBeDefined();
});

it("counts servers that wait for their vote, but not Enterprise's standbys", () => {
  expect(askedLive(servers(6), 3)).toBeDefined();
  expect(askedLive(servers(6), 3, "1.21.4+ent:")).toBeUndefined();
});

it("takes one lane as the answer", () => {
  expect(askedOfPaste(servers(6), [EVERYBODY])).toBeUndefined();
});

it("asks the same question in the WAN pool, and a new one about other servers", () => {
  const { id } = askedOfPaste(servers(6)) ?? expect.unreachable();
  expect(askedOfPaste(servers(6, 3, ".dc1"))?.id).toBe(id);
  expect(askedOfPaste(servers(9).slice(3))?.id).not.toBe(id);
});

it("asks first about groups that have names", () => {
  const named = ["loom", "wick"].flatMap((name, at) =>
    [1, 2, 3].map((n) => server(`${name}-${n}`, `10.2.${at}.${n}`, "dc2")),
  );
  const censuses = censusesOf(poolsOf(evidence([servers(6), named]), []));
  expect(censuses.map(({ question }) => question?.sides.length)).toEqual([2, 0]);
});

it.each([
  ["was seen to join alone", 600_000, undefined],
  ["was there from the start", 0, ["srv-4", "srv-5", "srv-6"]],
])("beside three servers that left, whether a fourth makes two sets: it %s", (_, laterMs, inDoubt) => {
  const members = servers(7).map((member, at): Member => ({
    ...member,
    state: at >= 3 && at < 6 ? "left" : "alive",
    firstSeenMs: START_MS + (at === 6 ? laterMs : 0),
  }));
  expect(censusOf(toPool(list(members)), evidence([members])).leftOfTwoSets).toEqual(inDoubt);
});
