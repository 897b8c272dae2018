import { expect, it } from "vitest";
import { datacenterLine, shownDatacenter } from "../../../../engine/view/members/datacenters.ts";
import type { PoolView } from "../../../../engine/view/pool/poolView.ts";
import { idsOf, poolOf, withFinding } from "../../../webview/overview/scenes.ts";

const lineOf = (view: PoolView): string => datacenterLine({ view, ids: idsOf(view, /./) });

it.each([
  ["lan", "a-s1 a-s2:suspect a-s3:failed a-c1 a-c2:failed", "2 of 3 servers · 2 clients, 1 failed"],
  ["lan", "a-s1 a-s2:left", "1 server"],
  ["lan", "web-1 web-2:left", "2 members, 1 has left"],
  ["wan", "a-s1 a-s2", "2 of 2 servers · only servers seen"],
] as const)("sums up the %s pool of %s", (plane, members, line) => {
  expect(lineOf(poolOf(plane, { a: members }))).toBe(line);
});

it("doesn't count a member as a client that has left and lost its tags", () => {
  const pool = poolOf("lan", { a: "a-s1 a-c1 a-c2:left a-c3:left" });
  pool.columns.tags[3] = pool.tagSets.length;
  expect(lineOf(pool)).toBe("1 server · 2 clients, 1 has left");
});

it("counts the servers that a finding misses, although they have left or lost their tags", () => {
  const pool = poolOf("lan", { a: "a-s1 a-s2:left", "": "a-s3:failed" });
  pool.columns.ip[2] = 0;
  pool.columns.tags[2] = pool.tagSets.length;
  expect(lineOf(withFinding(pool, "quorumLost", /s[23]/))).toBe("1 of 3 servers");
  expect(shownDatacenter(pool, 2)).toBe("a");
});

it.each([
  ["a-s1", 0, "2 of 3 servers · 1 client · leader a-s1 · can't lose a server"],
  ["a-s1", undefined, "2 of 3 servers · 1 client · leader a-s1"],
  ["", undefined, "2 of 3 servers · no leader · 1 client"],
])("has what the servers say: leader '%s', %s may fail", (leader, mayFail, line) => {
  const servers = [{ cluster: "a", size: 3, running: 2, leader, mayFail, areFollowersRead: true }];
  expect(lineOf({ ...poolOf("lan", { a: "a-s1 a-s2 a-c1" }), servers })).toBe(line);
});

it("doesn't rule out a leader that the silent servers may have", () => {
  const servers = [
    {
      cluster: "a",
      size: 3,
      running: 3,
      leader: "",
      mayHaveLeader: true,
      mayFail: undefined,
      areFollowersRead: false,
    },
  ];
  expect(lineOf({ ...poolOf("lan", { a: "a-s1 a-s2 a-s3" }), servers })).toBe(
    "3 of 3 servers · no leader seen",
  );
});

it.each([
  [["a-s3"], "2 of 3 servers · 1 client"],
  [[], "2 of 3 servers · 2 other members, 1 failed"],
])("doesn't count a server without tags as a client, if %j are known to be gone", (gone, line) => {
  const pool = poolOf("lan", { a: "a-s1 a-s2 a-c1", "": "a-s3:failed" });
  pool.columns.tags[3] = pool.tagSets.length;
  const summary = { cluster: "a", size: 3, running: 2, gone, leader: undefined, mayFail: undefined };
  expect(lineOf({ ...pool, servers: [{ ...summary, areFollowersRead: false }] })).toBe(line);
});
