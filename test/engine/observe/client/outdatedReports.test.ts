/** What members once said does not count for ever. */
import { expect, it } from "vitest";
import { Absences } from "../../../../engine/observe/client/members/stateRules.ts";
import { Observer } from "../../../../engine/observe/client/observer.ts";
import { memberRow, type MemberState, type PoolInfo } from "../../../../engine/view/pool/poolView.ts";
import type { PushPullNode } from "../../../../engine/protocol/wire/messages.ts";
import { encodePushPull } from "../../../../engine/protocol/wire/pushPull.ts";
import {
  decodePushPullColumns,
  type PushPullColumns,
} from "../../../../engine/protocol/wire/pushPullColumns.ts";
import { worded } from "../../../support/worded.ts";

const INFO: PoolInfo = {
  id: "p",
  name: "p",
  kind: "serf",
  plane: "lan",
  environment: "unknown",
  attach: "shadow",
  encrypted: false,
};
const [A, B] = ["10.1.0.1:7946", "10.1.0.2:7946"];
const SILENT = { kind: "noListener", message: "gone", advice: "" } as const;

function member(name: string, ip: string, state: PushPullNode["state"] = "alive"): PushPullNode {
  const versions = [1, 5, 2, 2, 5, 4] as const;
  return { name, ip, port: 7946, meta: new Uint8Array(0), incarnation: 1, state, versions };
}

function answer(observer: Observer, atMs: number, from: string, ...nodes: PushPullNode[]): void {
  observer.handleState(atMs, from, rowsOf(nodes), undefined);
}

function rowsOf(nodes: PushPullNode[]): PushPullColumns {
  const rows = decodePushPullColumns(
    encodePushPull({ kind: "pushPull", join: false, nodes, userState: new Uint8Array(0) }),
  );
  if (!rows.ok) throw new Error(rows.error.message);
  return rows.value;
}

/** The state of the first member that we heard of. */
function stateOfFirst(observer: Observer): MemberState {
  return memberRow(observer.viewBuilder.snapshot(0), 0).state;
}

it("a member that refutes a force-leave is alive again once it could have left", () => {
  const observer = new Observer(INFO);
  const web = member("web", "10.1.0.9");
  answer(observer, 0, A, web);
  observer.handleLeave(1_000, A, { node: "web", prune: false });
  answer(observer, 10_000, A, web);
  expect(stateOfFirst(observer)).toBe("leaving");
  answer(observer, 20_000, A, web);
  expect(stateOfFirst(observer)).toBe("alive");
});

it("a list that has missed a member's return doesn't make it fail again, until that could be a new failure", () => {
  const observer = new Observer(INFO);
  const stays = member("stays", "10.1.0.8");
  const serf = { time: 1, known: new Map([["web", 1]]), left: new Set<string>() };
  answer(observer, 1_000, A, member("web", "10.1.0.9", "dead"), stays);
  answer(observer, 60_000, A, { ...member("web", "10.1.0.9"), incarnation: 2 }, stays);
  observer.reporterFailed(65_000, A, { kind: "noListener", message: "", advice: "" });
  observer.handleState(70_000, B, rowsOf([stays]), serf);
  expect(stateOfFirst(observer)).toBe("alive");
  observer.handleState(90_000, B, rowsOf([stays]), serf);
  expect(stateOfFirst(observer)).toBe("failed");
});

it("a name is claimed twice only while the members that say so answer", () => {
  const observer = new Observer(INFO);
  const kinds = (): string[] => observer.viewBuilder.get("findings").map(({ kind }) => kind);
  for (let atMs = 0; atMs <= 100_000; atMs += 10_000) {
    answer(observer, atMs, A, member("web", "10.1.0.9"));
    answer(observer, atMs + 5_000, B, member("web", "10.2.0.9"));
  }
  expect(kinds()).toEqual(["nameConflict"]);
  observer.reporterFailed(105_000, B, SILENT);
  answer(observer, 110_000, A, member("web", "10.1.0.9"));
  expect(kinds()).toEqual(["nameConflict"]);
  observer.reporterFailed(115_000, B, SILENT);
  answer(observer, 120_000, A, member("web", "10.1.0.9"));
  expect(kinds()).toEqual([]);
});

it("a failed member is reaped when all members that answer have dropped it", () => {
  const observer = new Observer(INFO);
  const [gone, stays] = [member("gone", "10.1.0.9", "dead"), member("stays", "10.1.0.8")];
  answer(observer, 0, A, gone, stays);
  answer(observer, 1_000, B, gone, stays);
  answer(observer, 2_000, A, stays);
  expect(stateOfFirst(observer)).toBe("failed");
  observer.reporterFailed(2_500, B, SILENT);
  answer(observer, 3_000, A, stays);
  expect(stateOfFirst(observer)).toBe("reaped");
});

it("a member that disappeared unnoticed is reaped once no list has named it for a while", () => {
  const observer = new Observer(INFO);
  const [gone, stays] = [member("gone", "10.1.0.9"), member("stays", "10.1.0.8")];
  const after = (atMs: number): MemberState => {
    answer(observer, atMs, A, stays);
    return stateOfFirst(observer);
  };
  answer(observer, 0, B, gone, stays);
  answer(observer, 5_000, A, gone, stays);

  // B's list counts for half an hour.
  const oldAtMs = 1_800_000;
  for (let atMs = 10_000; atMs < oldAtMs + 90_000; atMs += 10_000) expect(after(atMs)).toBe("alive");
  expect(after(oldAtMs + 90_000)).toBe("reaped");
});

it("a member that disappeared during a pause is reaped within seconds, unless a new list has it", () => {
  const observer = new Observer(INFO);
  const [gone, stays] = [member("gone", "10.1.0.9"), member("stays", "10.1.0.8")];
  const after = (atMs: number): MemberState => {
    answer(observer, atMs, A, stays);
    return stateOfFirst(observer);
  };
  answer(observer, 0, B, gone, stays);
  answer(observer, 5_000, A, gone, stays);
  expect([after(65_000), after(70_000), after(75_000)]).toEqual(["alive", "alive", "reaped"]);

  answer(observer, 80_000, B, gone, stays);
  expect(stateOfFirst(observer)).toBe("alive");
});

it("members that only one vantage lists are back when it answers again", () => {
  const observer = new Observer(INFO);
  const [far, near] = [member("far", "10.1.0.2"), member("near", "10.1.0.1")];
  answer(observer, 0, B, far);
  answer(observer, 1_000, A, near);
  observer.reporterFailed(5_000, B, SILENT);
  for (let atMs = 10_000; atMs <= 110_000; atMs += 10_000) answer(observer, atMs, A, near);
  expect(stateOfFirst(observer)).toBe("reaped");
  answer(observer, 120_000, B, far);
  expect(stateOfFirst(observer)).toBe("alive");
  observer.reporterFailed(125_000, B, SILENT);
  answer(observer, 130_000, A, near);
  expect(stateOfFirst(observer)).toBe("alive");
});

it("a member that was reaped and returns must be absent for as long again", () => {
  const absences = new Absences();
  const isForgotten = (nowMs: number): boolean => absences.isForgotten(0, false, nowMs);
  expect([0, 90_000, 95_000, 180_000, 185_000].map(isForgotten)).toEqual([false, true, false, false, true]);
});

it("a vantage that has long been gone is forgotten", () => {
  const observer = new Observer(INFO);
  const web = member("web", "10.1.0.9");
  const asked = (): string[] => observer.viewBuilder.get("reporters").map(({ address }) => address);
  answer(observer, 0, A, web);
  answer(observer, 5_000, B, web);
  observer.reporterFailed(10_000, B, SILENT);
  answer(observer, 600_000, A, web);
  expect(asked()).toEqual([A, B]);
  answer(observer, 3_600_000, A, web);
  expect(asked()).toEqual([A]);
});

it("a pool has not fallen silent while another member answers", () => {
  const observer = new Observer(INFO);
  const kinds = (): string[] => observer.viewBuilder.takeEvents().map(({ kind }) => kind);
  answer(observer, 0, A, member("web", "10.1.0.9"));
  answer(observer, 5_000, B, member("web", "10.1.0.9"));
  kinds();
  observer.reporterFailed(10_000, A, SILENT);
  expect(kinds()).toEqual([]);
  observer.reporterFailed(15_000, B, SILENT);
  expect(kinds()).toEqual(["poolSilent"]);
  answer(observer, 20_000, A, member("web", "10.1.0.9"));
  expect(kinds()).toEqual(["poolAnswers"]);
});

it("a large pool counts as silent before all of its members were asked", () => {
  const observer = new Observer(INFO);
  for (let i = 1; i <= 9; i += 1) answer(observer, i * 5_000, `10.1.0.${i}:7946`, member("web", "10.1.0.9"));
  observer.viewBuilder.takeEvents();
  for (let i = 1; i <= 9; i += 1) observer.reporterFailed(45_000 + i * 5_000, `10.1.0.${i}:7946`, SILENT);
  expect(worded(observer.viewBuilder.takeEvents())).toMatchObject([
    {
      atMs: 60_000,
      kind: "poolSilent",
      detail:
        "The last 3 questions to members brought no list; what you see is from 1970-01-01 00:00:45Z. gone",
    },
  ]);
});

it("a member that does not list one that lists it becomes a finding after a while, though nothing changes", () => {
  const observer = new Observer(INFO);
  const [a, b] = [member("a", "10.1.0.1"), member("b", "10.1.0.2")];
  const kinds = (): string[] => observer.viewBuilder.get("findings").map(({ kind }) => kind);
  const until = (endMs: number, fromMs: number): void => {
    for (let atMs = fromMs; atMs < endMs; atMs += 10_000) {
      answer(observer, atMs, A, a, b);
      answer(observer, atMs + 5_000, B, b);
    }
  };
  until(90_000, 10_000);
  expect(kinds()).toEqual([]);
  until(130_000, 90_000);
  expect(kinds()).toEqual(["one-sided"]);
});
