import { expect, it } from "vitest";
import { apiFailure, httpRefusal } from "../../../../../engine/observe/client/connection/apiProblems.ts";
import { LeaderPath, type LeaderAttempt } from "../../../../../engine/observe/client/raft/leaderPath.ts";

const URL = "http://agent:8500";
const answered = (status: number, text = "") => ({
  leader: "a",
  problem: httpRefusal(URL, "/v1", status, text),
});
const DIAL = "dial tcp 10.0.0.1:8300: connect: connection refused";

const GOOD = { leader: "a" };
const TIMEOUT = { leader: "a", problem: apiFailure(URL, "timeout", "") };
const UNNAMED = { ...TIMEOUT, leader: undefined };
const REJECTED = answered(500, `rpc error getting client: failed to get conn: ${DIAL}`);

/** The attempts are ten seconds apart. */
function outcomes(attempts: readonly LeaderAttempt[]): string {
  const path = new LeaderPath();
  const each = attempts.map((attempt, at) => {
    path.update(at * 10_000, attempt);
    return path.proof?.outcome ?? "none";
  });
  return each.join(" ");
}

it.each<[string, LeaderAttempt[], string]>([
  ["two timeouts in a row break a path", [TIMEOUT, GOOD, TIMEOUT, TIMEOUT], "failed reached failed broken"],
  [
    "a connection error must outlast a dead leader's name",
    [REJECTED, REJECTED, REJECTED],
    "failed failed broken",
  ],
  ["a new leader begins anew", [TIMEOUT, { ...TIMEOUT, leader: "b" }], "failed failed"],
  ["so does an election", [TIMEOUT, { leader: "" }, TIMEOUT], "failed none failed"],
  ["a refused or absent route is unchecked", [answered(403), answered(404)], "unchecked unchecked"],
  [
    "only a good reading mends a path",
    [TIMEOUT, TIMEOUT, answered(502), answered(404), GOOD],
    "failed broken broken broken reached",
  ],
  [
    "without the route, a leader's name mends it",
    [UNNAMED, UNNAMED, answered(404)],
    "failed broken unchecked",
  ],
])("%s", (_, attempts, expected) => {
  expect(outcomes(attempts)).toBe(expected);
});

it.each([
  [500, "rpc error making call: No cluster leader"],
  [429, "rate limit exceeded"],
  [502, DIAL],
  [500, DIAL],
  [504, "Gateway Timeout"],
])("never blames the path for %i %s", (status, text) => {
  const attempt = answered(status, text);
  expect(outcomes([attempt, attempt, attempt])).toBe("failed failed failed");
});

it.each<[string, LeaderAttempt, string]>([
  ["a timeout at once", TIMEOUT, "broken broken broken broken"],
  [
    "a datacenter after four of its servers",
    { ...REJECTED, leader: undefined },
    "failed failed failed broken",
  ],
  ["no leader that may have just died", REJECTED, "failed failed failed failed"],
])("a single check gives up on %s", (_, attempt, expected) => {
  const path = new LeaderPath();
  const each = [0, 1_000, 3_000, 6_000].map((now) => {
    path.update(now, attempt);
    path.decideEarly(now);
    return path.proof?.outcome;
  });
  expect(each.join(" ")).toBe(expected);
});
