/** What an agent's API tells, folded into the same view as gossip. */
import { expect, it } from "vitest";
import type { AgentReading } from "../../../../../engine/observe/client/members/answer.ts";
import { Observer } from "../../../../../engine/observe/client/observer.ts";
import type { ListedMember, SerfStatus } from "../../../../../engine/protocol/serf/tags.ts";
import { memberRow, type PoolInfo, type PoolProblem } from "../../../../../engine/view/pool/poolView.ts";
import { worded } from "../../../../support/worded.ts";

const REPORTER = "http://10.0.0.1:8500";
const info: PoolInfo = {
  id: "api",
  name: "dc1 LAN",
  kind: "consul",
  plane: "lan",
  attach: "api",
  environment: "unknown",
  encrypted: undefined,
};

function member(name: string, status: SerfStatus = "alive"): ListedMember {
  const tags = [["dc", "dc1"]] as const;
  return { name, ip: "10.0.0.1", port: 8301, status, tags, versions: [1, 5, 2, 2, 5, 4] };
}

function reading(
  members: readonly ListedMember[] | undefined,
  rest: Partial<AgentReading> = {},
): AgentReading {
  return {
    reporter: REPORTER,
    self: "a",
    members,
    partial: undefined,
    isEncrypted: true,
    problems: [],
    raft: undefined,
    coordinates: [],
    ...rest,
  };
}

function states(observer: Observer): Record<string, string> {
  const view = observer.viewBuilder.snapshot(0);
  const rows = Array.from({ length: view.count }, (_, id) => memberRow(view, id));
  return Object.fromEntries(rows.map(({ name, state }) => [name, state]));
}

const partial: PoolProblem = { kind: "partial", message: "ACLs hide some", advice: "" };

it("believes the agent even where gossip's rules would call its answer old", () => {
  const observer = new Observer(info);
  observer.handleReading(1, reading([member("a"), member("b", "failed"), member("c", "leaving")]));
  expect(states(observer)).toEqual({ a: "alive", b: "failed", c: "leaving" });
  observer.handleReading(2, reading([member("a"), member("b"), member("c")]));
  expect(states(observer)).toEqual({ a: "alive", b: "alive", c: "alive" });
});

it("calls a member reaped that is missing from a complete list", () => {
  const observer = new Observer(info);
  observer.handleReading(1, reading([member("a"), member("b", "left")]));
  observer.handleReading(2, reading([member("a")]));
  expect(states(observer)).toEqual({ a: "alive", b: "reaped" });
});

it("leaves a member as it was if it is missing from a partial list, and says that the list is partial", () => {
  const observer = new Observer(info);
  observer.handleReading(1, reading([member("a"), member("b", "failed")]));
  observer.handleReading(2, reading([member("a")], { partial }));
  expect(states(observer)).toEqual({ a: "alive", b: "failed" });
  const view = observer.viewBuilder.snapshot(0);
  expect(worded(view.reporters[0]?.partial)).toBe("ACLs hide some");
  expect(worded(view.problems)).toEqual(worded([partial]));
  observer.handleReading(3, reading([member("a"), member("b")]));
  expect(observer.viewBuilder.snapshot(0).problems).toEqual([]);
});

it("changes only the time of the answer if it is the same as before", () => {
  const observer = new Observer(info);
  observer.handleReading(1, reading([member("a"), member("b", "failed")]));
  observer.viewBuilder.takeEvents();
  observer.handleReading(7, reading(undefined));
  const [reporter] = observer.viewBuilder.snapshot(0).reporters;
  expect(reporter).toMatchObject({ answeredAtMs: 7, member: 0 });
  expect(reporter?.states).toEqual(Uint8Array.of(1, 3));
  expect(observer.viewBuilder.takeEvents()).toEqual([]);
});

it("keeps Raft's peers and who named them as evidence, until they can't be read for long", () => {
  const observer = new Observer(info);
  const peer = { id: "eb5f", node: "a", address: "10.0.0.1:8300", voter: true, leader: true };
  observer.handleReading(5, reading([member("a")], { raft: [peer] }));
  const held = [{ reporter: REPORTER, readAtMs: 5, peers: [peer] }];
  expect(observer.viewBuilder.snapshot(0).raft).toEqual(held);
  observer.handleReading(60_000, reading(undefined));
  expect(observer.viewBuilder.snapshot(0).raft).toEqual(held);
  observer.handleReading(660_000, reading(undefined));
  expect(observer.viewBuilder.snapshot(0).raft).toEqual([]);
});

it("shows whether the pool is encrypted once the agent has said so", () => {
  const observer = new Observer(info);
  observer.handleReading(1, reading([member("a")]));
  expect(observer.viewBuilder.snapshot(0).info.encrypted).toBe(true);
});

it("shows a failure of the agent as the pool's problem, and forgets it with the next answer", () => {
  const observer = new Observer(info);
  observer.handleReading(1, reading([member("a")]));
  observer.reporterFailed(2, REPORTER, { kind: "timeout", message: "no answer", advice: "" });
  expect(observer.viewBuilder.snapshot(0).problems).toMatchObject([{ kind: "timeout" }]);
  observer.handleReading(2, reading(undefined));
  expect(observer.viewBuilder.snapshot(0).problems).toEqual([]);
});

it("reports once that nobody answers and how old the view is, and once that somebody answers again", () => {
  const observer = new Observer(info);
  const problem = { kind: "noListener", message: "Nothing listens.", advice: "" } as const;
  const told = (): unknown[] =>
    observer.viewBuilder.takeEvents().map(({ atMs, kind, detail }) => [atMs, kind, detail]);
  observer.reporterFailed(500, REPORTER, problem);
  observer.handleReading(1_000, reading([member("a")]));
  observer.viewBuilder.takeEvents();
  observer.reporterFailed(6_000, REPORTER, problem);
  observer.reporterFailed(11_000, REPORTER, problem);
  const detail = `${REPORTER} no longer gives its list; what you see is from 1970-01-01 00:00:01Z. Nothing listens.`;
  expect(worded(told())).toEqual([[6_000, "poolSilent", detail]]);
  observer.handleReading(16_000, reading(undefined));
  observer.handleReading(21_000, reading(undefined));
  expect(worded(told())).toEqual([[16_000, "poolAnswers", `${REPORTER} answers.`]]);
});
