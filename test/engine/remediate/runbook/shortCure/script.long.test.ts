/** The guards of `cure.sh`, against a `consul` that only records what it is asked. test/netns runs it on real agents. */
import { spawnSync } from "node:child_process";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { RAFT_KINDS, raftProductOf } from "../../../../../engine/base/products.ts";
import type { RunbookCase } from "../../../../../engine/remediate/runbook/state/case.ts";
import { openJournal, type Journal } from "../../../../../engine/remediate/runbook/state/journal.ts";
import { cureFiles, KEY_FILE } from "../../../../../engine/remediate/runbook/shortCure/script.ts";
import { B, caseOf, membersTable, NOW, peersTable, SERVERS, type Raft } from "./outputs.ts";

const OLD_KEY = Buffer.alloc(32, 1).toString("base64");
const NEW_KEY = Buffer.alloc(32, 2).toString("base64");
let folder = "";
const at = (name: string): string => path.join(folder, name);

beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), "lanekeeper-cure-"));
  for (const name of ["data/raft", "data/serf", "config"]) mkdirSync(at(name), { recursive: true });
  writeFileSync(at("data/serf/local.keyring"), JSON.stringify([OLD_KEY]));
  const consul = `#!/bin/sh\necho "$*" >>asked\ncase $* in *list-peers*) tail -n +2 peers ;; members) cat members ;; esac\n`;
  writeFileSync(at("consul"), consul, { mode: 0o755 });
  writeFileSync(at("sleep"), "#!/bin/sh\n", { mode: 0o755 });
  // Five seconds pass with each question to the agent.
  writeFileSync(at("date"), "#!/bin/sh\necho $(($(wc -l <asked) * 5))\n", { mode: 0o755 });
  writeFileSync(at("members"), membersTable(SERVERS));
  writeFileSync(at("file.snap"), "data");
  writeFileSync(at("asked"), "");
});
afterEach(() => rmSync(folder, { recursive: true }));

/** No agent listens on port 9. */
function onPort(port: number): RunbookCase {
  const runbookCase = caseOf();
  return { ...runbookCase, members: runbookCase.members.map((member) => ({ ...member, port })) };
}

function atStep6(runbookCase: RunbookCase): Journal {
  const agent = runbookCase.members.findIndex(({ name }) => name === "b1");
  const file = { agent, path: "file.snap", takenAtMs: NOW, isClean: true };
  return {
    ...openJournal(runbookCase, NOW),
    verified: { forceLeave: NOW },
    decision: {
      stays: "a",
      file,
      isOverwritten: true,
      order: [],
      cleanIndex: { a: 0, b: 0 },
      datacenters: [],
    },
  };
}

function run(host: string, words: string, variables = {}, runbookCase = onPort(9)) {
  writeFileSync(at("cure.sh"), cureFiles(atStep6(runbookCase))[0]?.text ?? "");
  const env = {
    PATH: `${folder}:${process.env["PATH"] ?? ""}`,
    DATA_DIR: "data",
    CONFIG_DIR: "config",
    AGENT_NAME: host,
  };
  const options = { cwd: folder, env: { ...env, ...variables }, encoding: "utf8" } as const;
  const { status, stdout, stderr } = spawnSync("sh", ["cure.sh", ...words.split(" ")], options);
  return { status, said: stdout + stderr, asked: readFileSync(at("asked"), "utf8") };
}

function withRaft(raft: Raft): void {
  writeFileSync(at("peers"), peersTable(raft));
}

describe.skipIf(process.platform !== "linux")("cure.sh", () => {
  it.each(["leave b", "reset b", "restore b file.snap"])("refuses `%s` on the side that stays", (words) => {
    expect(run("a1", words, { NEW_KEY })).toEqual({
      status: 1,
      said: expect.stringContaining("a1 stays") as string,
      asked: "",
    });
    expect(existsSync(at("data/raft"))).toBe(true);
  });

  it("lets the servers leave in turn, the leader last", () => {
    withRaft({ peers: SERVERS, leader: "b1" });
    for (const host of ["b1", "b3"]) expect(run(host, "leave b").asked).not.toContain("leave");
    expect(run("b2", "leave b").asked).toMatch(/^leave$/m);
  });

  it("lets a server whose leave hangs be stopped only once it is out of Raft", () => {
    withRaft({ peers: SERVERS, leader: "b1" });
    writeFileSync(at("timeout"), "#!/bin/sh\ncp later peers 2>/dev/null\nexit 124\n", { mode: 0o755 });
    const early = run("b2", "leave b");
    expect(early.status).toBe(1);
    expect(early.said).toContain("b2 may still be in Raft");

    writeFileSync(at("later"), peersTable({ peers: SERVERS.filter((name) => name !== "b2"), leader: "b1" }));
    expect(run("b2", "leave b").status).toBe(0);
  });

  it("gives no report for an agent that hangs, but copies its Raft", () => {
    mkdirSync(at("data/raft/snapshots"));
    writeFileSync(at("timeout"), "#!/bin/sh\nexit 124\n", { mode: 0o755 });
    const { status, said } = run("b1", "save mark-a mark-b");

    expect(status).toBe(1);
    expect(said).toContain("The agent on b1 hangs");
    expect(said).not.toContain("==");
    expect(readdirSync(at("data")).join()).toContain("raft.copy-");
  });

  it("waits for an election before a server leaves", () => {
    withRaft({ peers: SERVERS, leader: "b1" });
    const electing =
      '[ "$(wc -l <asked)" -gt 2 ] || { echo "Unexpected response code: 500 (No cluster leader)" >&2; exit 1; }\ncase';
    writeFileSync(at("consul"), readFileSync(at("consul"), "utf8").replace("case", electing));
    expect(run("b2", "leave b").asked).toMatch(/^leave$/m);
  });

  it("waits until Raft has dropped the server before, and says what to do if it doesn't", () => {
    withRaft({ peers: SERVERS, leader: "b1" });
    expect(run("b3", "leave b").said).toContain("already stopped, run 'sh cure.sh drop b'");
    writeFileSync(at("later"), peersTable({ peers: SERVERS.filter((name) => name !== "b2"), leader: "b1" }));
    writeFileSync(at("sleep"), "#!/bin/sh\ncp later peers\n");
    expect(run("b3", "leave b").asked).toMatch(/^leave$/m);
  });

  it("asks no agent of another host", () => {
    const { status, asked } = run("b1", "leave b", { CONSUL_HTTP_ADDR: "https://consul.example:8501" });
    expect([status, asked]).toEqual([1, ""]);
  });

  it("resets no agent that still runs", async () => {
    const socket = createSocket("udp4").bind(0, "127.0.0.1");
    await once(socket, "listening");
    const { said } = run("b1", "reset b", { NEW_KEY }, onPort(socket.address().port));
    socket.close();
    expect(said).toContain("the agent still runs");
    expect(existsSync(at("data/raft"))).toBe(true);
  });

  it.each(["", "not a key", OLD_KEY])("resets nothing with the key %j, and doesn't print it", (key) => {
    const { status, said } = run("b1", "reset b", { NEW_KEY: key });
    expect([status, said.includes(OLD_KEY), existsSync(at("data/raft"))]).toEqual([1, false, true]);
  });

  it("keeps the old state, and writes the key where only the agent reads it", () => {
    expect(run("b1", "reset b", { NEW_KEY })).toMatchObject({ status: 0, said: "" });
    expect(spawnSync("sh", ["-c", "ls -d data/lanekeeper-*/old-*/raft"], { cwd: folder }).status).toBe(0);
    expect(statSync(at("config/zz-gossip-key.hcl")).mode & 0o777).toBe(0o600);
    expect(readFileSync(at("data/serf/local.snapshot"), "utf8").match(/(?<=alive: )\w+/g)).toEqual(B);
  });

  it("restores nothing into a Raft that has a server of the other side", () => {
    run("b1", "reset b", { NEW_KEY });
    withRaft({ peers: SERVERS, leader: "a1" });
    expect(run("b1", "restore b file.snap").asked).not.toContain("restore");
    withRaft({ peers: B, leader: "b1" });
    expect(run("b1", "restore b file.snap").asked).toContain("snapshot restore file.snap");
  });

  it("restores into a Raft that has the replacement of one of its servers", () => {
    run("b1", "reset b", { NEW_KEY });
    withRaft({ peers: ["b1", "b2", "b4"], leader: "b1" });
    expect(run("b1", "restore b file.snap").asked).toContain("snapshot restore file.snap");
  });

  it("runs nothing that a member's name says", () => {
    const { members, ...rest } = onPort(9);
    const named = members.map((each) =>
      each.name === "b9" ? { ...each, name: "x'\nEND\n}\ntouch hit $(touch hit)" } : each,
    );
    expect(run("b1", "reset b", { NEW_KEY }, { ...rest, members: named }).status).toBe(0);
    expect(existsSync(at("hit"))).toBe(false);
  });
});

it("begins with the runbook, the hosts and the decision, and nothing after them depends on the runbook", () => {
  const [early = "", late = ""] = [openJournal(caseOf(SERVERS), NOW), atStep6(caseOf())].map(
    (journal) => cureFiles(journal)[0]?.text,
  );
  const code = late.replace(/^(?:#.*)?\n/gm, "");
  expect(code).toMatch(/^runbook=\w+\nhosts='\n(?:[ab] .*\n){8}'\nstep=6 stays=a leaves=b .*\nholder='b1'/);
  expect(late.slice(late.indexOf("set -eu"))).toBe(early.slice(early.indexOf("set -eu")));
});

it.each(RAFT_KINDS)("has the files and commands of %s that the runbook prints", (poolKind) => {
  const { configFolder, files, api, commands, raft } = raftProductOf(poolKind);
  const script = cureFiles(atStep6({ ...caseOf(), poolKind }))[0]?.text;
  const paths = [configFolder, files.keyring, files.serfSnapshot, KEY_FILE];
  for (const fact of [
    ...paths,
    api.addressVariable,
    commands.keygen,
    commands.forceLeave,
    raft.snapshot,
    raft.harmlessWrite,
  ])
    expect(script).toContain(fact);
});

/** Where real agents are required, ShellCheck was installed with them. */
const lacksShellCheck =
  spawnSync("shellcheck", ["--version"]).status !== 0 && process.env["REQUIRE"]?.includes("netns") !== true;

it.skipIf(lacksShellCheck)("each file of the tasks passes ShellCheck", () => {
  const cwd = "engine/remediate/runbook/shortCure/tasks";
  const files = readdirSync(cwd).filter((name) => name.endsWith(".sh"));
  expect(spawnSync("shellcheck", files, { cwd, encoding: "utf8" })).toMatchObject({ status: 0, stdout: "" });
});

it.skipIf(lacksShellCheck).each(RAFT_KINDS)(
  "the script for %s passes ShellCheck, and its bare commands fit on one screen",
  (poolKind) => {
    const [script, bare] = cureFiles(atStep6({ ...caseOf(), poolKind }));
    const checked = spawnSync("shellcheck", ["-"], { input: script?.text, encoding: "utf8" });
    expect([checked.status, checked.stdout]).toEqual([0, ""]);
    expect(bare?.text.split("\n").length).toBeLessThan(24);
  },
);
