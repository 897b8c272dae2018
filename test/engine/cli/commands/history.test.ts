/** `history` on the state folder that a watcher of 0.6.0 has left. */
import path from "node:path";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { STORED } from "../../../promises/user.ts";
import { runInProcess } from "../../../support/inProcess.ts";

const history = (...words: string[]) =>
  runInProcess("history", ...words, "--state-dir", path.join(STORED, "watched"));

beforeEach(() => {
  vi.setSystemTime("2027-01-09T09:00:00Z");
  vi.stubEnv("TZ", "Asia/Kolkata");
});
afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllEnvs();
});

it("prints the day and the zone, one line for the time before the journal, and the most suspected last", async () => {
  expect((await history("prod")).stdout.split("\n")).toEqual([
    "The journal begins at 2027-01-09 01:56:27 UTC+05:30.",
    "",
    "2027-01-09 (UTC+05:30)",
    "  01:56:36  fra-s2 became the leader of fra",
    "  01:56:41  Server down: fra-s3 (recovered after 50 s)  [critical, ID 1799440031282-0]",
    "  01:56:46  web-2 failed (can't tell whether it is over)  [minor, ID 1799440006134]",
    "  01:58:06  ams unreachable from fra (can't tell whether it is over)  [critical, ID 1799440106185-0]",
    "  01:58:28  Not watched for 13 h",
    "",
    "3 incidents in the 13 h since the journal began, with 1 outage. Only 2 min of that time were watched.",
    "Suspected most often: web-2 (1×, failed 1×)",
    "",
  ]);
});

it("takes dates in the reader's zone, and a day in --until means all of it", async () => {
  const summaryOf = async (...words: string[]) =>
    /^(?:No|\d+ inc).*/m.exec((await history("prod", ...words)).stdout)?.[0];
  expect(await summaryOf("--since", "2027-01-07", "--until", "2027-01-08")).toBe(
    "Not watched in the time from 2027-01-07 00:00:00 UTC+05:30 to 2027-01-09 00:00:00 UTC+05:30.",
  );
  expect(await summaryOf("--since", "2027-01-09 01:56:30", "--until", "2027-01-08T20:26:43Z")).toMatch(
    /^1 incident in the time from 2027-01-09 01:56:30 .* to 2027-01-09 01:56:43 /,
  );
});

it("prints one incident, by its short ID or by the one in its alerts", async () => {
  const { stdout } = await history("prod", "--incident", "1799440031282-0", "--format", "markdown");
  expect(stdout).toMatch(
    /^## Server down: fra-s3\n\n2027-01-09 01:56:41 to 01:57:31 \(UTC\+05:30\), 50 s\.[^]*\| 01:57:16 \| fra-s3: joined/,
  );
  const byAlert = await history("--incident", "http://127.93.1.1:8500 1799440031282-0");
  expect(byAlert.stdout).toMatch(/^Server down: fra-s3\n/);
});

it("lists every stored cluster under its name", async () => {
  expect((await history("--all")).stdout).toBe(`== prod ==\n${(await history("prod")).stdout}`);
});

it.each([
  [[], "name one cluster, or give --all"],
  [["prod", "--all"], "name one cluster, or give --all"],
  [["prod", "--incident", "7"], "no incident 7"],
  [["prod", "--format", "markdown"], "needs --incident"],
  [["prod", "--since", "2027-02-30"], "or a time such as"],
  [["prod", "--since", "1h", "--until", "2h"], "there is no time from"],
])("refuses %j", async (words, reason) => {
  const { status, stderr } = await history(...words);
  expect([status, stderr]).toEqual([2, expect.stringContaining(reason)]);
});
