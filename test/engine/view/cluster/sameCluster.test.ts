import { expect, it } from "vitest";
import { isLastElected, raftRoleOf } from "../../../../engine/view/members/role.ts";
import { isApiOf, raftFor } from "../../../../engine/view/cluster/sameCluster.ts";
import { askedAt, namesakeOf, poolOf } from "../../../webview/overview/scenes.ts";

const POOL = poolOf("lan", { dc1: "a-s1 a-s2 a-c1 a-c2" });
const GUEST = askedAt(POOL, "a-c1");
const LOST = askedAt(poolOf("lan", { dc1: "a-s1:failed a-s2 a-c1" }), "a-c1");
const RAFT = [{ reporter: "a-s1", readAtMs: POOL.atMs, peers: [] }];
const API = { ...askedAt(POOL, "a-s1", "api"), raft: RAFT };

it("a node id proves that an API is of this cluster, and names and addresses don't", () => {
  expect(isApiOf(GUEST, API)).toBe(true);
  expect(isApiOf(GUEST, namesakeOf(API))).toBe(false);
  expect(raftFor(GUEST, [API, namesakeOf(API)]).configurations).toEqual(RAFT);
});

it("an API that may not say who answers is known by its servers", () => {
  const unnamed = { ...API, reporters: API.reporters.map((each) => ({ ...each, member: undefined })) };
  expect([isApiOf(GUEST, unnamed), isApiOf(GUEST, namesakeOf(unnamed))]).toEqual([true, false]);
});

it("without node ids, only the agent that the guest asked is proof", () => {
  expect(["a-c1", "a-c2"].map((name) => isApiOf(GUEST, askedAt(POOL, name, "api")))).toEqual([true, false]);
});

it("an API stays with its cluster when its agent dies, but not if it still answers after the pool has lost it", () => {
  const dead = askedAt({ ...POOL, atMs: POOL.atMs - 10_000 }, "a-s1", "api");
  expect([isApiOf(LOST, dead), isApiOf(LOST, API)]).toEqual([true, false]);
});

it("Raft counts only from the last answer of an agent that runs in this pool", () => {
  expect(raftFor(LOST, [API]).configurations).toEqual([]);
  expect(
    raftFor(GUEST, [{ ...API, raft: RAFT.map((each) => ({ ...each, readAtMs: POOL.atMs - 5_000 })) }])
      .configurations,
  ).toEqual([]);
});

it("the other servers' answers count after the API's own server was replaced", () => {
  const guest = askedAt(poolOf("lan", { dc1: "a-s3 a-s2 a-c1" }), "a-c1");
  const raftAnswers = [{ from: "a-s2", apiHost: "10.1.0.1", leader: "", peers: [] }];
  const problems = [{ kind: "raftOnly", message: "", advice: "" }] as const;
  expect(raftFor(guest, [{ ...API, raftAnswers, problems, isSilent: true }]).answers).toEqual(raftAnswers);
});

it("the last elected server is never taken for the leader, and isn't named once Raft is read", () => {
  const view = { ...GUEST, lastElected: 0 };
  expect([isLastElected(view, 0), raftRoleOf(view, 0)]).toEqual([true, undefined]);
  expect(isLastElected({ ...view, raft: RAFT }, 0)).toBe(false);
});
