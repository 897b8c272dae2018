/** The lists are from Consul 1.21.4: two clusters with a CA each, and the same join under one CA. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, expect, it } from "vitest";
import { runInProcess } from "../../../support/inProcess.ts";

const fixture = (name: string): string => `test/fixtures/twoCas/${name}.txt`;
const LISTS = ["prod", "stg"].flatMap((side) =>
  [1, 2, 3].map((number) => fixture(`peers-${side}-srv-${number}`)),
);
const ALL_BUT_ONE = LISTS.slice(1);
const SIDES = ["--a", "prod-*", "--b", "stg-*"];
const folder = mkdtempSync(path.join(tmpdir(), "lanekeeper-two-cas-"));
afterAll(() => rmSync(folder, { recursive: true }));

async function firewall(...words: string[]) {
  const { stderr, ...rest } = await runInProcess(
    "firewall",
    ...SIDES,
    "--from",
    fixture("members"),
    ...words,
  );
  return { ...rest, stderr: stderr.replace(/\s+/g, " ") };
}

function edited(name: string, from: RegExp, to: string): string {
  const file = path.join(folder, name);
  writeFileSync(file, readFileSync(fixture("peers-prod-srv-1"), "utf8").replace(from, to));
  return file;
}

it("refuses after one reading, and says to copy Raft and what to read next", async () => {
  const { status, stdout, stderr } = await firewall(...LISTS);

  expect([status, stdout]).toEqual([1, ""]);
  expect(stderr).toMatch(/not yet known.*cp -a.*Two minutes after.*list-peers -stale.*--raft-is-apart/);
});

it("takes --raft-is-apart for the second reading, and blocks the RPC and WAN ports too", async () => {
  const { status, stdout } = await firewall(...LISTS, "--raft-is-apart");

  expect(status).toBe(0);
  expect(stdout).toMatch(/dport .*8300/);
  expect(stdout).toMatch(/dport .*8302/);
});

it.each([
  ["is missing", [], /a list from every server/],
  ["is replaced by naming another twice", [fixture("peers-prod-srv-2")], /a list from every server/],
  ["has no leader", [edited("leaderless", / leader /, " follower ")], /a list from every server/],
  ["has the other side's voters", [fixture("one-ca-peers")], /One Raft cluster/],
  [
    "shows entries on the other side",
    [edited("entries", / 0 +51 commits/, " 12  39 commits")],
    /One Raft cluster/,
  ],
])("doesn't take that word if one server's list %s", async (_, list, reason) => {
  const { status, stdout, stderr } = await firewall(...ALL_BUT_ONE, ...list, "--raft-is-apart");

  expect([status, stdout]).toEqual([1, ""]);
  expect(stderr).toMatch(reason);
});

it("doesn't diagnose one Raft, but still has it copied first", async () => {
  const { status, stdout } = await runInProcess("diagnose", fixture("members"), ...LISTS);

  expect(status).toBe(1);
  expect(stdout.replace(/\s+/g, " ")).toMatch(/not yet known.*cp -a/);
  expect(stdout).not.toContain("One Raft");
});
