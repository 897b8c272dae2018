import { expect, it } from "vitest";
import { textOf } from "../../../../../engine/base/message.ts";
import {
  supersedes,
  transition,
  type Belief,
  type HeldBelief,
  type MemberReport,
} from "../../../../../engine/observe/client/members/belief.ts";
import { MEMBER_STATES, type MemberState } from "../../../../../engine/view/pool/poolView.ts";

const belief = (state: Belief["state"], incarnation: number): Belief => ({ state, incarnation });

it.each([
  ["a suspicion of the same incarnation", belief("suspect", 3), belief("alive", 3), true],
  ["an older suspicion", belief("suspect", 2), belief("alive", 3), false],
  ["a refutation", belief("alive", 4), belief("suspect", 3), true],
  ["an alive that refutes nothing", belief("alive", 3), belief("suspect", 3), false],
  ["a death of the suspected incarnation", belief("failed", 3), belief("suspect", 3), true],
  ["a suspicion of the dead", belief("suspect", 3), belief("failed", 3), false],
  ["anything about a stranger", belief("alive", 0), belief("unknown", 0), true],
])("%s: %o after %o is news: %s", (_, heard, held, isNews) => {
  expect(supersedes(heard, held)).toBe(isNews);
});

it("never takes a repeat for news", () => {
  for (const state of MEMBER_STATES) {
    if (state !== "unknown") expect(supersedes(belief(state, 1), belief(state, 1))).toBe(false);
  }
});

type Facts<Kind> = Partial<Extract<MemberReport, { kind: Kind }>>;

const SAME = { isUpdated: false, isSameBytes: true, tagCount: 9 };

const held = (state: MemberState, forMs = 0): HeldBelief => ({ state, incarnation: 3, forMs });
const STRANGER: HeldBelief = { state: "unknown", incarnation: 0, forMs: 0 };

const suspect = (incarnation: number): MemberReport => ({
  kind: "suspect",
  node: "n3",
  from: "n1",
  incarnation,
});
const dead = (incarnation: number, from = "n1"): MemberReport => ({
  kind: "dead",
  node: "n3",
  from,
  incarnation,
});
const alive = (incarnation: number, identity: Partial<typeof SAME> = {}): MemberReport => ({
  kind: "alive",
  incarnation,
  identity: { ...SAME, ...identity },
});
const leave = (prune: boolean): MemberReport => ({ kind: "leave", prune });
const row = (state: MemberState, incarnation: number, facts: Facts<"row"> = {}): MemberReport => ({
  kind: "row",
  state,
  incarnation,
  identity: SAME,
  listedBefore: "alive",
  isMentioned: true,
  isSuspected: false,
  ...facts,
});
const remembered = (state: "failed" | "left"): MemberReport => ({ kind: "remembered", state });
const ownSide = (facts: Facts<"ownSide"> = {}): MemberReport => ({
  kind: "ownSide",
  incarnation: 3,
  listedBefore: "alive",
  isAccused: false,
  ...facts,
});
const absent = (isForLong: boolean): MemberReport => ({ kind: "absent", isForLong });
const api = (state: MemberState): MemberReport => ({ kind: "api", state });

// What is held is at incarnation 3.
// prettier-ignore
const TRANSITIONS: [string, HeldBelief, MemberReport, string][] = [
  ["a suspicion names its accuser",        held("alive"),   suspect(3),    "suspect 3 memberSuspected n1"],
  ["a refuted suspicion is old news",      held("alive"),   suspect(2),    ""],
  ["a confirmation changes nothing",       held("suspect"), suspect(3),    ""],
  ["a later suspicion shows a refutation", held("suspect"), suspect(4),    "alive 4 memberRefuted, suspect 4 memberSuspected n1"],
  ["a failed member isn't suspected",      held("failed"),  suspect(4),    ""],
  ["a death names its accuser",            held("suspect"), dead(3),       "failed 3 memberFailed n1"],
  ["a refuted death is old news",          held("alive"),   dead(2),       ""],
  ["a member's own death is a leave",      held("leaving"), dead(3, "n3"), "left 3 memberLeft"],

  ["a stranger joins",                   STRANGER,        alive(1),                         "alive 1 memberJoined"],
  ["a higher incarnation refutes",       held("suspect"), alive(4),                         "alive 4 memberRefuted"],
  ["the same incarnation doesn't",       held("suspect"), alive(3),                         ""],
  ["unchanged bytes prove a refutation", held("alive"),   alive(4),                         "alive 4 memberRefuted"],
  ["those of a few tags don't",          held("alive"),   alive(4, { tagCount: 8 }),        "alive 4 memberUpdated"],
  ["reordered tags don't",               held("alive"),   alive(4, { isSameBytes: false }), "alive 4 memberUpdated"],
  ["new tags account for a rise",        held("alive"),   alive(4, { isUpdated: true }),    "alive 4"],

  ["an intent begins a leave",      held("alive"),   leave(false), "leaving 3 memberLeaving"],
  ["an intent ends no suspicion",   held("suspect"), leave(false), ""],
  ["a failed member is force-left", held("failed"),  leave(false), "left 3 memberLeft"],
  ["a failed member is pruned",     held("failed"),  leave(true),  "reaped 3 memberReaped"],

  ["a listed suspect has no accuser",     held("alive"),           row("suspect", 3),                            "suspect 3 memberSuspected"],
  ["a later failure shows a refutation",  held("suspect"),         row("failed", 4),                             "alive 4 memberRefuted, failed 4 memberFailed"],
  ["a later suspicion shows a return",    held("failed"),          row("suspect", 4),                            "alive 4 memberJoined, suspect 4 memberSuspected"],
  ["an old leave is no event",            STRANGER,                row("left", 1),                               "left 1"],
  ["a leave takes its time",              held("leaving", 13_000), row("alive", 3),                              ""],
  ["a leave that never ends was refuted", held("leaving", 13_001), row("alive", 3),                              "alive 3 memberJoined"],
  ["a list may not have the suspicion",   held("suspect", 60_000), row("alive", 3),                              ""],
  ["but not for over a minute",           held("suspect", 60_001), row("alive", 3),                              "alive 3 memberRefuted"],
  ["unless another list still has it",    held("suspect", 60_001), row("alive", 3, { isSuspected: true }),       ""],
  ["an unchanged list revives nobody",    held("failed", 30_000),  row("alive", 3),                              ""],
  ["a list that had the failure does",    held("failed"),          row("alive", 1, { listedBefore: "failed" }),  "alive 1 memberJoined"],
  ["a first list may be behind",          held("failed", 29_999),  row("alive", 1, { listedBefore: "unknown" }), ""],
  ["but not by half a minute",            held("failed", 30_000),  row("alive", 1, { listedBefore: "unknown" }), "alive 1 memberJoined"],
  ["a pruned member may still be listed", held("reaped"),          row("alive", 3),                              ""],
  ["a forgotten member starts over",      held("reaped"),          row("alive", 1, { isMentioned: false }),      "alive 1 memberJoined"],
  ["a bare name predates a return",       held("alive", 29_999),   remembered("failed"),                         ""],
  ["a bare name shows a missed failure",  held("alive", 30_000),   remembered("failed"),                         "failed 3 memberFailed"],

  ["our side corrects the other",   held("failed", 2_000),  ownSide(),                           "alive 3 memberCorrected"],
  ["our side may be behind",        held("failed", 1_999),  ownSide(),                           ""],
  ["the other side's force-leave",  held("left", 13_000),   ownSide(),                           "alive 3 memberCorrected"],
  ["a leave takes longer",          held("left", 12_999),   ownSide(),                           ""],
  ["our side's suspicion stands",   held("suspect", 2_000), ownSide({ isAccused: true }),        ""],
  ["a refutation is no correction", held("suspect", 2_000), ownSide({ incarnation: 4 }),         ""],
  ["a return is no correction",     held("failed", 2_000),  ownSide({ listedBefore: "failed" }), ""],

  ["an unlisted failed member is reaped", held("failed"), absent(false), "reaped 3 memberReaped"],
  ["a short absence proves nothing",      held("alive"),  absent(false), ""],
  ["a long absence does",                 held("alive"),  absent(true),  "reaped 3 memberReaped"],
  ["an API needs no incarnation",         held("failed"), api("alive"),  "alive 0 memberJoined"],
  ["an API's repeat changes nothing",     held("alive"),  api("alive"),  ""],
];

it.each(TRANSITIONS)("%s", (_, before, report, expected) => {
  const changes = transition(before, report).map(({ belief: { state, incarnation }, event }) =>
    [state, incarnation, event?.kind, event?.accuser].join(" ").trim(),
  );
  expect(changes.join(", ")).toBe(expected);
});

it.each([
  ["forced", held("failed"), leave(false)],
  ["back after a failure", held("failed"), alive(4)],
  ["had failed before it first appeared", STRANGER, remembered("failed")],
  ["no member that was asked lists it anymore", held("alive"), absent(true)],
])("says why: %s", (detail, before, report) => {
  expect(transition(before, report).map(({ event }) => textOf(event?.detail ?? ""))).toEqual([detail]);
});
