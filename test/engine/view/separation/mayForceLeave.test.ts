/** The same member lists go to everything that offers a force-leave, and all must give the same answer. */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { textOf } from "../../../../engine/base/message.ts";
import { membersAgainstRest, sideOfMembers } from "../../../../engine/diagnose/census/sides.ts";
import { makeReport } from "../../../../engine/judge/makeReport.ts";
import { rosterOfView } from "../../../../engine/remediate/firewall/roster.ts";
import { cleanUpSheet } from "../../../../engine/remediate/forceLeave/cleanUp.ts";
import { leaveOne } from "../../../../engine/remediate/forceLeave/leaveOne.ts";
import { LEAVE_DEFAULTS } from "../../../../engine/remediate/forceLeave/leavePlan.ts";
import { requestForceLeave } from "../../../../engine/remediate/forceLeave/leaveRequest.ts";
import { findMember, type PoolView } from "../../../../engine/view/pool/poolView.ts";
import { whyNoForceLeave } from "../../../../engine/view/report/leaveFacts.ts";
import { askedAt, poolOf, withFinding } from "../../../webview/overview/scenes.ts";
import { SAMPLE_MS } from "../../../webview/samplePool.ts";
import { wholeOf } from "../judged.ts";
import { knownMergesIn, type Report } from "../../../../engine/view/report/report.ts";
import { NO_BACKGROUND } from "../../../../engine/view/report/background.ts";

const NAMES = ["a-s1", "a-s2", "a-s3", "a-c1", "b-c1", "b-c2"];
type States = Readonly<Record<string, string>>;

function listOf(states: States, atMs = SAMPLE_MS): PoolView {
  return poolOf("lan", { east: NAMES.map((name) => `${name}:${states[name] ?? "alive"}`).join(" ") }, atMs);
}

/** The pool as it is shown, with the lists of some agents. Members that aren't named are alive. */
function poolWith(shown: States, ...lists: (readonly [agent: string, states: States, atMs?: number])[]) {
  const reporters = lists.flatMap(([agent, states, atMs]) => askedAt(listOf(states, atMs), agent).reporters);
  return { ...listOf(shown), reporters };
}

const idsOf = (view: PoolView, names: readonly string[]) => names.map((name) => findMember(view, name) ?? -1);

/** Each caller's reason for refusing `name`, or "" for a command. `beside` is a member that is plainly failed. */
function answers(view: PoolView, name: string, beside = "b-c2", report?: Report) {
  const [id = -1] = idsOf(view, [name]);
  const both = idsOf(view, [name, beside]);
  const whole = wholeOf(view);
  const reasonIn = (text = ""): string => /: ([^:]*?)\.( |$)/.exec(text)?.[1] ?? "";

  const one = leaveOne({ view, id }, { whole, report });
  const source = { roster: rosterOfView(view), view, report };
  const [script] = requestForceLeave(source, membersAgainstRest("two", both), LEAVE_DEFAULTS).sets;
  const sheet = cleanUpSheet(whole, report ?? makeReport({ cluster: wholeOf(listOf({})) }), [
    { poolId: view.info.id, member: id },
  ]);
  return {
    button: reasonIn(whyNoForceLeave(view, [id], { whole, report })),
    command: one.ok ? "" : reasonIn(one.error.text),
    buttonForSeveral: reasonIn(whyNoForceLeave(view, both, { whole, report })),
    script: textOf(script?.refused.find((each) => each.name === name)?.reason ?? ""),
    cleanUp: reasonIn(sheet.warnings.find((text) => text.startsWith("Left out"))),
  };
}

/** The report on `view`, by a watch that has seen `merged` before. */
function reportAfter(merged: PoolView, view: PoolView): Report {
  const merges = knownMergesIn(makeReport({ cluster: wholeOf(merged) }));
  return makeReport({ cluster: wholeOf(view), background: { ...NO_BACKGROUND, merges } });
}

function all(reason: string): ReturnType<typeof answers> {
  return { button: reason, command: reason, buttonForSeveral: reason, script: reason, cleanUp: reason };
}

const withState = (state: string): States => ({ "b-c1": state, "b-c2": "failed" });
const FAILED = withState("failed");
const ALIVE = withState("alive");

it.each([
  ["every list has it as failed", poolWith(FAILED, ["a-s1", FAILED]), ""],
  ["no agent was asked", poolWith(FAILED), ""],
  ["it runs", poolWith(ALIVE, ["a-s1", ALIVE]), "it is still alive"],
  ["it is back, and a list doesn't know yet", poolWith(ALIVE, ["a-s1", FAILED]), "it is still alive"],
  ["it is suspected", poolWith(withState("suspect")), "it is only suspected"],
  ["one agent objects", poolWith(FAILED, ["a-s1", FAILED], ["a-s2", ALIVE]), "a-s2 still lists it as alive"],
  [
    "a list is older than the failure",
    poolWith(FAILED, ["a-s1", FAILED], ["a-s2", {}, SAMPLE_MS - 9_000]),
    "",
  ],
  ["a list still has the suspicion", poolWith(FAILED, ["a-s1", FAILED], ["a-s2", withState("suspect")]), ""],
  ["only its own list has it as alive", poolWith(FAILED, ["a-s1", FAILED], ["b-c1", ALIVE]), ""],
  [
    "it has a namesake",
    withFinding(poolWith(FAILED, ["a-s1", FAILED]), "nameConflict", /b-c1/),
    "this name means more than one member",
  ],
])("all callers agree if %s", (_, view, reason) => {
  expect(answers(view, "b-c1")).toEqual(all(reason));
});

it("all callers agree on any lists", async () => {
  const state = fc.constantFrom("alive", "suspect", "leaving", "failed");
  const list = fc.tuple(fc.oneof(state, fc.constant("left")), fc.constantFrom(SAMPLE_MS, SAMPLE_MS - 9_000));
  await fc.assert(
    fc.property(state, list, list, (shown, [second, secondMs], [third, thirdMs]) => {
      const view = poolWith(
        withState(shown),
        ["a-s1", withState(shown)],
        ["a-s2", withState(second), secondMs],
        ["a-s3", withState(third), thirdMs],
      );
      const given = answers(view, "b-c1");
      expect(given).toEqual(all(given.button));
    }),
  );
});

it("a server gets no command from anybody while Raft may be shared, and never one in a cleanup", () => {
  const failed = { "a-s3": "failed", "b-c2": "failed" };
  const view = poolWith(failed, ["a-s1", failed]);
  const cleanUp = "removing a server changes Raft";
  expect(answers(view, "a-s3")).toEqual({ ...all(""), cleanUp });

  const shared = withFinding(view, "raft", /a-s/);
  const reason = "two clusters may share Raft, and removing a server now can cost the quorum";
  expect(answers(shared, "a-s3")).toEqual({ ...all(reason), cleanUp });
  expect(whyNoForceLeave(shared, idsOf(view, ["a-s3"]), {})).toContain("Copy Raft's folder");
});

it("nor does it get one when its death has silenced the detector, but the merge is remembered", () => {
  const merged = withFinding(poolWith(ALIVE, ["a-s1", ALIVE]), "raft", /b-c/);
  const failed = { "a-s3": "failed", "b-c2": "failed" };
  const view = poolWith(failed, ["a-s1", failed]);
  const report = reportAfter(merged, view);

  const reason = "two clusters may share Raft, and removing a server now can cost the quorum";
  expect(answers(view, "a-s3", "b-c2", report)).toMatchObject({
    button: reason,
    buttonForSeveral: reason,
    command: reason,
    script: reason,
  });
  expect(cleanUpSheet(wholeOf(view), report).groups).toEqual([]);
  expect(whyNoForceLeave(view, idsOf(view, ["a-s3"]), { report })).toContain("Copy Raft's folder");
});

it("a member that has left stays only in scripts, for agents that weren't read", () => {
  const view = poolWith(withState("left"), ["a-s1", withState("left")]);
  expect(answers(view, "b-c1")).toEqual({ ...all("it has already left"), buttonForSeveral: "", script: "" });
});

it("counts the members that are refused, and warns if a server is among them", () => {
  const view = poolWith(ALIVE, ["a-s1", ALIVE]);
  expect(whyNoForceLeave(view, idsOf(view, ["a-c1", "a-s3", "b-c1", "b-c2"]), {})).toMatch(
    /^3 members can't be force-left: they are still alive\. .*can cost the quorum/,
  );
});

describe("with two halves that list each other as failed", () => {
  const [near, far] = [NAMES.slice(0, 4), NAMES.slice(4)];
  const split = poolWith(
    FAILED,
    ["a-s1", FAILED],
    ["b-c2", Object.fromEntries(near.map((name) => [name, "failed"]))],
  );
  const sides = [
    { name: "a", members: idsOf(split, near) },
    { name: "b", members: idsOf(split, far) },
  ] as const;
  const separation = withFinding(split, "pools", /b-c/, { sides });

  it("only the asking side's lists count, if they were merged", () => {
    expect(answers(separation, "b-c1")).toEqual(all(""));
    expect(answers(separation, "a-c1")).toMatchObject({
      button: "it is still alive",
      command: "it is still alive",
    });
  });

  it("so it is if only the report still knows the sides", () => {
    const report = reportAfter(withFinding(poolWith(ALIVE, ["a-s1", ALIVE]), "pools", /b-c/), split);
    expect(answers(split, "b-c1", "b-c2", report)).toMatchObject({ button: "", command: "", script: "" });
  });

  it("each side gets a script for the other", () => {
    const [a, b] = [sideOfMembers("a", idsOf(split, near)), sideOfMembers("b", idsOf(split, far))];
    const source = { roster: rosterOfView(separation), view: separation };
    const { sets } = requestForceLeave(source, { a, b, apart: [] }, LEAVE_DEFAULTS);
    expect(sets.map(({ targets }) => targets.map(({ name }) => name))).toEqual([far, near.toSorted()]);
  });

  it("the command for one member says that the other side needs cleaning too", () => {
    const id = NAMES.indexOf("b-c1");
    expect(leaveOne({ view: separation, id })).toMatchObject({
      value: { advice: expect.stringMatching(/^This cleans only one side\..*on a-s1 /) },
    });
  });

  it("a member that runs behind a network fault gets no command", () => {
    const reason = "b-c2 still lists it as alive";
    expect(answers(split, "b-c1")).toMatchObject({ button: reason, command: reason, cleanUp: reason });
  });
});
