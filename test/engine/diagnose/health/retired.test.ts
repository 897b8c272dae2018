import { expect, it } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import type { HealthMember } from "../../../../engine/diagnose/evidence/signals.ts";
import { examine } from "../../../../engine/diagnose/examine/examine.ts";
import { evidence, server } from "../answer/lists.ts";

const STATES: Readonly<Record<string, HealthMember["state"]>> = { a: "alive", f: "failed", l: "left" };

/**
 * `list` has a word for each server: alive, failed or left, and in a watch for how many minutes. `said` has one for
 * each answer: `2:1:123` is s2, with the leader s1 and the voters s1 to s3.
 */
function stepsFor(list: string, said: string, expected = 3): string {
  const members = list.split(" ").map((word, at) => ({
    ...server(`s${at + 1}`, `10.1.0.${at + 1}`, "dc1", {
      state: STATES[word.charAt(0)] ?? "alive",
      tags: { expect: String(expected) },
    }),
    forMs: Number(word.slice(1)) * 60_000 || undefined,
  }));
  const raft = (said.match(/\S+/g) ?? []).map((word) => {
    const [own = "", leader, voters = ""] = word.split(":");
    const peers = Array.from(voters, (at) => ({
      id: `id-10.1.0.${at}`,
      node: `s${at}`,
      address: `10.1.0.${at}:8300`,
      voter: true,
      leader: at === leader,
    }));
    return { from: own, member: `s${own}`, peers };
  });

  const states = { kind: "states", members, isComplete: true, raft } as const;
  const signals = [{ kind: "consul", plane: "lan", members, signals: [states] }] as const;
  return examine(evidence([members], { signals }))
    .findings.map(({ firstStep }) => textOf(firstStep))
    .join();
}

it.each([
  ["a watch saw the other one go later", "l1 a l18 a", "2:2:24", "s1"],
  ["the other one had left before the watch", "l1 a l a", "2:2:24", "s1"],
  [
    "nothing shows which one was replaced",
    "l a l a",
    "2:2:24",
    "one of s1 and s3 (whichever you haven't replaced)",
  ],
  ["Raft wasn't read, but a watch saw the replacement", "l1 a l18 a", "", "s1"],
  ["Raft wasn't read", "l a l a", "", "one of s1 and s3 (whichever you haven't replaced)"],
  ["one has left, and wasn't replaced", "a a l", "1:1:12", "s3"],
  ["those that have left still vote", "l a l l", "2::124", "s1 and s4"],
  ["gossip has forgotten a voter", "l a a", "2:2:234", "s4"],
])("names whom to start if %s", (_, list, said, who) => {
  expect(stepsFor(list, said).toLowerCase()).toContain(`start ${who} with`);
});

it.each([
  ["failed", "lan", /^Once new votes.*restart new.*`consul force-leave -prune old`/],
  ["failed", "wan", /^Once new votes.*`consul force-leave -prune old`/],
  ["alive", "lan", /^If it was renamed, check again/],
] as const)("has one step for a renamed server whose old name is %s in the %s pool", (state, plane, step) => {
  const at = (name: string, last: number, options = {}) =>
    server(plane === "wan" ? `${name}.dc1` : name, `10.1.0.${last}`, "dc1", options);
  const { findings } = examine(evidence([[at("s1", 1), at("s2", 2), at("old", 3, { state }), at("new", 3)]]));
  expect(findings.map(({ firstStep }) => textOf(firstStep))).toEqual([expect.stringMatching(step)]);
});

it("names the WAN's setting for servers that share an address in that pool", () => {
  const servers = [1, 2, 3].map((at) =>
    server(`s${at}.dc1`, "10.20.0.4", "dc1", { tags: { id: `id-${at}` } }),
  );
  expect(textOf(examine(evidence([servers])).findings[0]?.firstStep ?? "")).toContain("`advertise_addr_wan`");
});

it("starts a voter before a server that Raft has dropped", () => {
  expect(stepsFor("l l a a a", "3:3:2345", 5)).toContain(", start s2 and s1 with");
});

it("misses no server where three voters and three standbys have replaced others", () => {
  expect(stepsFor("a a a a a a l l l", "1:1:123")).toBe("");
});
