/** A person follows a runbook from a shell: pasted lists go in, the step and the allowed commands come out. */
import {
  chmodSync,
  cpSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterEach, assert, beforeEach, describe, expect, it, vi } from "vitest";
import { unmixPlan, type PlanOptions } from "../../../../../engine/cli/commands/unmix/plan.ts";
import type { Journal } from "../../../../../engine/remediate/runbook/state/journal.ts";
import { unmixNext, unmixSay, unmixStatus } from "../../../../../engine/cli/commands/unmix/runbook.ts";
import { parseJournal } from "../../../../../engine/io/files/runbookFolder.ts";
import { toStoredJournal } from "../../../../../engine/remediate/runbook/state/journal.ts";
import {
  clustersFolder,
  findStoredCluster,
  type ClusterIndex,
} from "../../../../../engine/service/state/folderIndex.ts";
import { blockedMerge } from "../../../../../engine/service/advice/openRunbook.ts";
import { startJournal } from "../../../../../engine/incidents/journal.ts";
import { FolderStore } from "../../../../../engine/io/files/stateFolder.ts";
import type { StoredParts } from "../../../../../engine/observe/monitor/store.ts";
import { STORED } from "../../../../promises/user.ts";
import { PRIVATE_MODE } from "../../../../support/system.ts";
import { quoteIfNeeded } from "../../../../../engine/base/shell.ts";

const NAMES = ["srv-1", "web-1", "srv-9", "edge-1"] as const;
let root = "";
let folder = "";
let stdout = "";
let stderr = "";

beforeEach(() => {
  root = mkdtempSync(path.join(tmpdir(), "lk-runbook-"));
  folder = path.join(root, "case");
  vi.useFakeTimers({ toFake: ["Date"], now: Date.UTC(2026, 10, 25, 7) });
  vi.spyOn(process.stdout, "write").mockImplementation((text) => {
    stdout += String(text);
    return true;
  });
  vi.spyOn(process.stderr, "write").mockImplementation((text) => {
    stderr += String(text);
    return true;
  });
});

afterEach(() => {
  vi.restoreAllMocks();
  vi.useRealTimers();
  vi.unstubAllEnvs();
  rmSync(root, { recursive: true });
});

function pass(ms: number): void {
  vi.setSystemTime(Date.now() + ms);
}

/** Writes what an agent would print now, with all members of the other side in the state `foreign`. */
function pasted(agent: string, foreign: string): string {
  const isA = (name: string): boolean => name === "srv-1" || name === "web-1";
  const header = ["Node", "Address", "Status", "Type", "Build", "Protocol", "DC", "Segment"];
  const rows = NAMES.map((name, at) => {
    const state = isA(name) === isA(agent) ? "alive" : foreign;
    const role = name.startsWith("srv") ? "server" : "client";
    const address = `10.${isA(name) ? 1 : 2}.0.${10 + at}:8301`;
    return [name, address, state, role, "1.8.7", "2", isA(name) ? "dc1" : "dc2", "<all>"];
  });
  const table = [header, ...rows].map((row) =>
    row
      .map((cell) => cell.padEnd(16))
      .join("")
      .trimEnd(),
  );
  const file = path.join(root, `${agent}.txt`);
  save(file, `${table.join("\n")}\n`);
  return file;
}

function save(file: string, text: string): void {
  writeFileSync(file, text);
  utimesSync(file, Date.now() / 1_000, Date.now() / 1_000);
}

/** All agents' lists, read a moment after the last action. */
function lists(foreign: string): string[] {
  pass(1_000);
  return NAMES.map((agent) => `${agent}=${pasted(agent, foreign)}`);
}

const READ = { cidr: [], readFor: "1" };

async function next(from: readonly string[]): Promise<string> {
  stdout = "";
  pass(1_000);
  await unmixNext(folder, { ...READ, from });
  return stdout;
}

async function sayDone(): Promise<void> {
  pass(1_000);
  expect(await unmixSay(folder, "done", {})).toBe(0);
}

async function plan(options: Partial<PlanOptions> = {}): Promise<number> {
  [stdout, stderr] = ["", ""];
  const from = pasted("srv-1", "alive");
  return unmixPlan({
    from,
    a: "dc1",
    b: "dc2",
    assign: [],
    firewallFormat: "nftables",
    kind: "pools",
    output: folder,
    ...options,
  });
}

/** Follows the runbook to the step Force-leave, and returns its output with the commands. */
async function untilForceLeave(from = pasted("srv-1", "alive")): Promise<string> {
  await plan({ from });
  await sayDone();
  await next(lists("alive"));
  await sayDone();
  await next(lists("failed"));
  pass(31_000);
  return next(lists("failed"));
}

describe("unmix plan", () => {
  it("writes the document, the journal and the rule set, and begins with the first step", async () => {
    expect(await plan()).toBe(0);
    expect(readdirSync(folder).sort()).toEqual([
      "README.md",
      "journal.json",
      "rules.sh",
      "rules.txt",
      "runbook.md",
      "undo.sh",
    ]);
    expect(stdout).toContain("Step 1 of 9: Remove what rejoins the pools");
    expect(readFileSync(path.join(folder, "runbook.md"), "utf8")).toContain(
      "**Merged pools, Raft separate**",
    );
    expect(statSync(path.join(folder, "journal.json")).mode & 0o777).toBe(PRIVATE_MODE);
  });

  it("never overwrites a record", async () => {
    await plan();
    expect(await plan()).toBe(2);
    expect(stderr).toContain("already has a runbook");
  });

  it("refuses a side without members, and writes nothing", async () => {
    expect(await plan({ b: "dc3" })).toBe(1);
    expect(stderr).toContain('"dc3"');
    expect(readdirSync(root)).not.toContain("case");
  });
});

/** The list with a copy of each line below it, at the address that `other` makes of the first. */
function doubled(other: (ip: string) => string): string {
  const file = pasted("srv-1", "alive");
  const lines = readFileSync(file, "utf8").split("\n");
  const copies = lines.map((line) =>
    line.replace(/10\.\S+:8301 */, (at) => `${other(at.split(":")[0] ?? "")}:8301`.padEnd(at.length)),
  );
  save(file, lines.flatMap((line, at) => (copies[at] === line ? [line] : [line, copies[at]])).join("\n"));
  return file;
}

/** The list with one more member of each datacenter, who left. */
function withLeft(): string {
  const file = pasted("srv-1", "alive");
  const rows = [1, 2].map((dc) =>
    [`old-${dc}`, `10.${dc}.0.99:8301`, "left", "client", "1.8.7", "2", `dc${dc}`, "<all>"]
      .map((cell) => cell.padEnd(16))
      .join(""),
  );
  save(file, `${readFileSync(file, "utf8")}${rows.join("\n")}\n`);
  return file;
}

/** Leaves the folder of a watcher that has seen srv-1 merge with `stranger`. */
function watcherRemembers(name: string, stranger: string): void {
  vi.stubEnv("XDG_STATE_HOME", root);
  const { folder: kept } = findStoredCluster(clustersFolder(undefined), name, []);
  const store = new FolderStore<StoredParts & { index: ClusterIndex }>(kept, {
    mayWrite: () => true,
    warn: (text) => assert.fail(text),
  });
  const sides = [
    { name: "ours", members: ["srv-1"] },
    { name: "theirs", members: [stranger] },
  ] as const;
  const merges = [{ plane: "lan", datacenters: ["dc1"], sides, sinceMs: Date.now(), untilMs: 0 }] as const;
  const journal = startJournal(name);
  store.write("index", { name, ways: [], readAtMs: Date.now() });
  store.write("stories", { [name]: { ...journal, tracking: { ...journal.tracking, merges } } });
  store.flush();
}

describe("unmix next", () => {
  it.each([
    ["with members that left", withLeft],
    ["as it is", (): string => pasted("srv-1", "alive")],
    ["with both families", () => doubled((ip) => `[fd00::${ip.split(".").slice(1).join(":")}]`)],
    ["of agents that moved", () => doubled((ip) => ip.replace(".0.", ".7."))],
  ])("takes kind P through to its end, each step by what was read: a list %s", async (_, list) => {
    watcherRemembers("prod", "srv-9");
    watcherRemembers("other", "srv-5");
    const leaving = await untilForceLeave(list());
    expect(leaving).not.toContain("both-clean");
    expect(leaving).toContain("Force-leave");
    expect(leaving).toContain("sh force-leave-a.sh");
    expect(leaving).toContain("sh force-leave-b.sh");
    const script = readFileSync(path.join(folder, "force-leave-a.sh"), "utf8");
    expect(script.match(/(?<=^ +)leave '.*$/gm)).toEqual(["leave 'srv-9'", "leave 'edge-1'"]);
    pass(2_000);
    await next(lists("left"));
    pass(2_000);
    expect(await next(lists("left"))).toContain("Fix the cause");
    await sayDone();
    pass(21_000);
    await next(lists("left"));
    pass(21_000);
    expect(await next(lists("left"))).toContain("sh undo.sh");
    await sayDone();
    pass(121_000);
    const done = await next(lists("left"));
    expect(done).toMatch(/Done: the LAN pools are separate.*federation of the two datacenters stays/s);
    expect(done.match(/lanekeeper accept.*/g)).toEqual(["lanekeeper accept prod both-clean"]);
  });

  it("never shows a force-leave again by a file that was read before", async () => {
    await untilForceLeave();
    const same = NAMES.map((agent) => `${agent}=${path.join(root, `${agent}.txt`)}`);
    expect(await next(same)).not.toContain("sh force-leave");
    expect(await next([])).not.toContain("sh force-leave");
    pass(1_000);
    expect(await next(lists("failed"))).toContain("sh force-leave-a.sh");
  });

  it("refuses a list of an agent that the runbook does not know: it would count for nothing, without a word", async () => {
    await plan();
    await sayDone();
    const [file = ""] = lists("alive").map((word) => word.slice(word.indexOf("=") + 1));
    stderr = "";
    expect(await unmixNext(folder, { ...READ, from: [`srv-2=${file}`] })).toBe(2);
    expect(stderr).toContain('no member of this runbook is named "srv-2"');
    expect(stderr).toContain("srv-1");
  });

  it("goes on after the clock was set back, by what was saved since then only", async () => {
    await untilForceLeave();
    const before = lists("left");
    const hour = 3_600_000;
    pass(-hour);
    stderr = "";
    expect(await next(before)).toContain("Force-leave");
    expect(stderr).toContain("this computer's clock was set back");
    expect(readFileSync(path.join(folder, "runbook.md"), "utf8")).toContain("clock was set back, by 59 min");
    pass(hour);
    expect(await next(before)).toContain("0 of 4 agents show every member of the other side as left or gone");
    expect(await next(lists("left"))).toContain("Fix the cause");
  });

  it("says so when a file counts for nothing, as a list that was pasted twice", async () => {
    await plan();
    await sayDone();
    const file = pasted("srv-1", "alive");
    save(file, readFileSync(file, "utf8").repeat(2));
    stderr = "";
    expect(await next([`srv-1=${file}`])).toContain("0 of 4 agents were read");
    expect(stderr).toContain(
      "was not used: A runbook needs the complete output of one agent's members or Raft command, pasted only once",
    );
  });

  it("reads one API at most, and says so", async () => {
    await plan();
    stderr = "";
    expect(await unmixNext(folder, { ...READ, from: [], http: "127.107.1.1:8500", rpc: true })).toBe(2);
    expect(stderr).toContain("--http and --rpc are two ways to ask");
  });

  it("asks for files if it was planned from a file, and names a member of each side to ask instead", async () => {
    await plan();
    await sayDone();
    expect(stdout).toContain("# on srv-1, web-1, srv-9 and edge-1\n    consul members\n");
    expect(stdout).toContain(
      `lanekeeper unmix next ${quoteIfNeeded(folder)} --from ${quoteIfNeeded(path.join(folder, "lists"))}\n`,
    );
    expect(stdout).toContain("--from 10.1.0.10:8301 --from 10.2.0.12:8301 --cidr 10.1.0.0/24,10.2.0.0/24");
  });

  it("suggests the files that an earlier release read the pool with", async () => {
    await plan();
    const file = path.join(folder, "journal.json");
    const readBy = {
      gossip: "--key-file 'my key.txt'; rm x",
      api: "--http https://10.1.0.4:8501 --ca-file ca.pem",
    };
    save(file, JSON.stringify({ ...(JSON.parse(readFileSync(file, "utf8")) as Journal), readBy }));
    expect(await next([])).toMatch(
      /--cidr \S+ --key-file 'my key.txt' --http https:\/\/10.1.0.4:8501 --ca-file ca.pem --wait\n/,
    );
  });

  it("goes back to the cut when a foreign member is heard again", async () => {
    await untilForceLeave();
    pass(1_000);
    const text = await next(lists("alive"));
    expect(text).toContain("Step 4 of 9: Isolate");
    expect(readFileSync(path.join(folder, "runbook.md"), "utf8")).toContain("The pools have merged again");
  });

  it("is quiet in status: nothing is offered by looking", async () => {
    await untilForceLeave();
    pass(2_000);
    stdout = "";
    pass(1_000);
    await unmixStatus(folder, { ...READ, from: lists("failed") });
    expect(stdout).not.toContain("sh force-leave");
    expect(stdout).toContain("Force-leave");
  });
});

describe("a runbook's memory", () => {
  it("adds up lists that are given one at a time, and shows their age", async () => {
    await plan();
    await sayDone();
    const [first = "", second = "", ...others] = lists("alive");
    await next([first]);
    pass(60_000);
    expect(await next([second])).toContain("2 of 4 agents were read");
    expect(await next([])).toMatch(/last read +2 member lists, 1 min 3 s ago/);
    expect(await next(others)).toContain("Isolate");
  });

  it("doesn't forget a member without a side that an earlier list named", async () => {
    await plan();
    await sayDone();
    const [first = "", ...others] = lists("alive");
    const file = first.slice(first.indexOf("=") + 1);
    const row = ["new-1", "10.1.0.99:8301", "alive", "client", "1.8.7", "2", "dc1", "<all>"];
    save(file, `${readFileSync(file, "utf8")}${row.map((cell) => cell.padEnd(16)).join("")}\n`);
    await next([first]);
    expect(await next(others)).toContain("Which side does new-1 (10.1.0.99) belong to?");
  });

  it("tells a check of its sides from when rules may be in place, until agents have forgotten them", async () => {
    await plan();
    await sayDone();
    expect(await blockedMerge(folder)).toBeUndefined();

    await next(lists("alive"));
    expect((await blockedMerge(folder))?.sides.map(({ members }) => members)).toEqual([
      ["srv-1", "web-1"],
      ["srv-9", "edge-1"],
    ]);

    pass(4 * 24 * 3_600_000);
    expect(await blockedMerge(folder)).toBeUndefined();
  });

  it("reads a folder with one file for each agent", async () => {
    await plan();
    await sayDone();
    lists("alive");
    expect(await next([root])).toContain("Isolate");
  });

  it("shows the commands of a step from the reading that opened it, but not from time alone", async () => {
    await plan();
    await sayDone();
    await next(lists("alive"));
    await sayDone();
    await next(lists("failed"));
    pass(31_000);
    expect(await next([])).toContain("Wait until failed");
    expect(await next(lists("failed"))).toContain("sh force-leave-a.sh");
  });

  it("starts no step from a reading that is older than the last confirmed change", async () => {
    await plan();
    await sayDone();
    await next(lists("alive"));
    const beforeTheRules = lists("failed");
    await next(beforeTheRules);
    await sayDone();
    expect(await next(beforeTheRules)).toContain(
      "0 of 4 agents show every member of the other side as failed",
    );
  });
});

describe("two clusters named dc1", () => {
  const SERVERS = { "srv-1": "10.1.0.10", "srv-9": "10.2.0.12" };

  /** Writes each agent's list into `root`, and for each server the Raft peers that `peersOf` names. */
  function saveOutput(peersOf: (server: string) => readonly string[]): void {
    pass(1_000);
    for (const agent of NAMES) {
      const file = pasted(agent, "alive");
      const peers = Object.entries(SERVERS)
        .filter(([name]) => agent in SERVERS && peersOf(agent).includes(name))
        .map(
          ([name, ip], at) =>
            `${name}  id-${name}  ${ip}:8300  ${at === 0 ? "leader  " : "follower"}  true   3\n`,
        );
      const raft =
        peers.length === 0
          ? ""
          : `Node   ID        Address         State     Voter  RaftProtocol\n${peers.join("")}`;
      save(file, readFileSync(file, "utf8").replaceAll("dc2", "dc1") + raft);
    }
  }

  /** Like a stored runbook from before the short cure. */
  function useFirewall(): void {
    const file = path.join(folder, "journal.json");
    writeFileSync(file, readFileSync(file, "utf8").replace('"edition": 3', '"edition": 2'));
  }

  it("get the short cure, and no rules, before Raft was read", async () => {
    const from = path.join(root, "members.out");
    save(from, readFileSync(pasted("srv-1", "alive"), "utf8").replaceAll("dc2", "dc1"));
    const sides = { from, a: "10.1.0.0/24", b: "10.2.0.0/24", assign: [] };
    expect(await unmixPlan({ ...sides, firewallFormat: "nftables", output: folder }), stderr).toBe(0);
    expect(stdout).toMatch(/Step 1 of 8[^]*cp -a /);
    expect(stdout).not.toContain("snapshot save");
    folder += "-pools";
    expect(await plan({ ...sides, kind: "pools" }), stderr).toBe(0);
    expect(stdout).toMatch(/^ +do +Copy Raft's folder/m);
    expect(readdirSync(folder).sort()).toEqual(["journal.json", "runbook.md"]);
  });

  async function planAndRead(
    kind: "pools" | "raft",
    peersOf: (server: string) => readonly string[],
  ): Promise<string> {
    const from = path.join(root, "members.out");
    save(from, readFileSync(pasted("srv-1", "alive"), "utf8").replaceAll("dc2", "dc1"));
    expect(await plan({ from, a: "10.1.0.0/24", b: "10.2.0.0/24", kind }), stderr).toBe(0);
    if (kind === "raft") useFirewall();
    saveOutput(peersOf);
    await next([root]);
    while (stdout.includes(" --done ") && !stdout.includes(": Isolate\n")) {
      stdout = "";
      await sayDone();
    }
    return stdout;
  }

  it("find the side that keeps Raft from the readings of the step before", async () => {
    expect(await planAndRead("raft", () => Object.keys(SERVERS))).toContain(": Isolate\n");
  });

  it("change from the runbook for pools to the short cure, if Raft is shared", async () => {
    expect(await planAndRead("pools", () => Object.keys(SERVERS))).toContain("Step 2 of 8");
  });

  it("change from the runbook for Raft to that for pools, if each side has its own", async () => {
    expect(await planAndRead("raft", (server) => [server])).toMatch(/Step 4 of 11: Isolate\n/);
  });
});

describe("unmix next --done", () => {
  async function confirm(done: number): Promise<number> {
    [stdout, stderr] = ["", ""];
    pass(1_000);
    return unmixNext(folder, { ...READ, from: [], done });
  }

  it("confirms only the step with that number, however often it is repeated", async () => {
    await plan();
    await next(lists("alive"));
    for (const _ of [1, 2]) {
      expect(await confirm(1)).toBe(0);
      expect(stdout).toMatch(/^Step 4 of \d+: Isolate/);
    }
    expect(await confirm(5)).toBe(2);
    expect(stderr).toContain("step 5 is not open");
  });

  it("is refused for a step that only a reading can close", async () => {
    await plan();
    await confirm(1);
    expect(await confirm(2)).toBe(2);
    expect(stderr).toContain("can't be confirmed now");
  });
});

describe("unmix status", () => {
  it("gives the reasons only on request, and never a way to confirm commands that it hasn't shown", async () => {
    await plan();
    await sayDone();
    await next(lists("alive"));
    for (const why of [false, true]) {
      stdout = "";
      await unmixStatus(folder, { ...READ, from: [], why });
      expect([/^ +why /m.test(stdout), /^ +to undo /m.test(stdout)]).toEqual([why, why]);
      expect(stdout).not.toContain("--done");
    }
  });

  it("shows a reading that it can't save", async () => {
    await plan();
    await sayDone();
    chmodSync(path.join(folder, "journal.json"), 0o400);
    stdout = "";
    expect(await unmixStatus(folder, { ...READ, from: lists("alive").slice(0, 1) })).toBe(0);
    expect(stdout).toContain("1 of 4 agents were read");
    expect(stderr).toContain("this reading was not saved");
  });
});

describe("unmix say", () => {
  it("says why it keeps to the short recovery while that can work", async () => {
    cpSync(path.join(STORED, "short-cure"), folder, { recursive: true });
    await unmixSay(folder, "firewall", {});
    expect(stderr).toContain("only offered if the short recovery can't work");
    expect(stdout).toContain("Step 2 of 8");
  });

  it("has a form for the printed command, which names the step that it confirms", async () => {
    await plan();
    await unmixNext(folder, { ...READ, from: lists("alive") });
    expect(stdout).toContain(`lanekeeper unmix next ${quoteIfNeeded(folder)} --done 1\n`);
  });

  it("needs the name of the member that is down, and checks it", async () => {
    await plan();
    expect(await unmixSay(folder, "down", {})).toBe(2);
    expect(await unmixSay(folder, "down", { member: "nobody" })).toBe(2);
    expect(stderr).toContain('no member is called "nobody"');
    expect(await unmixSay(folder, "down", { member: "edge-1" })).toBe(0);
    expect(readFileSync(path.join(folder, "runbook.md"), "utf8")).toContain("edge-1 stays stopped");
  });
});

describe("a journal", () => {
  it.each([
    ["{", "isn't JSON"],
    ['{"version":2}', "a newer Lanekeeper wrote it, in format 2, and this one reads format 1"],
    ['{"version":1,"case":{"id":"../x"}}', "case."],
    ["[]", ""],
  ])("that is no journal, %s, is refused with the place", (text, reason) => {
    const found = parseJournal(text);
    expect(found.ok).toBe(false);
    expect(found.ok ? "" : found.error).toContain(reason);
  });

  it("is read as it was written", async () => {
    await untilForceLeave();
    const text = readFileSync(path.join(folder, "journal.json"), "utf8");
    const found = parseJournal(text);
    expect(found.ok && `${JSON.stringify(toStoredJournal(found.value), null, 2)}\n`).toBe(text);
  });
});
