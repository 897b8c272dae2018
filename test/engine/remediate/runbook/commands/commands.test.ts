/** What an action tells people to run, and what it says where something is not known. */
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { jsonText } from "../../../../../engine/base/json.ts";
import { isServer } from "../../../../../engine/diagnose/evidence/member.ts";
import { clusterSides, membersAgainstRest } from "../../../../../engine/diagnose/census/sides.ts";
import type { Roster } from "../../../../../engine/remediate/firewall/roster.ts";
import { hostsOf } from "../../../../../engine/remediate/runbook/commands/agentCommands.ts";
import { openCase } from "../../../../../engine/remediate/runbook/state/case.ts";
import { commandsOf } from "../../../../../engine/remediate/runbook/commands/commands.ts";
import {
  openJournal,
  withOffer,
  type Journal,
} from "../../../../../engine/remediate/runbook/state/journal.ts";
import type { ListReading, Observation } from "../../../../../engine/remediate/runbook/state/observation.ts";
import type { Action, ActionCommands } from "../../../../../engine/remediate/runbook/state/step.ts";
import { runbookOf } from "../../../../../engine/remediate/runbook/steps/index.ts";
import { MERGE_KINDS, type MergeKind } from "../../../../../engine/view/kinds/findingKinds.ts";
import type { MemberState } from "../../../../../engine/view/pool/poolView.ts";
import { member, mergedRoster, roster, withFacts } from "../../firewall/rosters.ts";
import { worded } from "../../../../support/worded.ts";

const NOW = 1_790_000_000_000;
const LATER = NOW + 10_000;
const NODE_ID = "a1b2c3d4-0000-4000-8000-00000000000";
const NOTHING: Observation = { atMs: LATER, lists: [], raft: [], unknownMembers: [], returns: [] };

function journalOf(
  kind: MergeKind,
  of: Roster = mergedRoster(),
  sides = clusterSides(["dc1"], ["dc2"]),
): Journal {
  const opened = openCase(of, sides, { firewallFormat: "nftables", findings: [], kind, nowMs: NOW });
  if (!opened.ok) throw new Error(opened.error);
  return openJournal(opened.value, NOW);
}

function made(journal: Journal, action: Action, seen: Observation = NOTHING): ActionCommands {
  const commands = commandsOf({ journal, seen, nowMs: LATER }, action);
  if (!commands.ok) throw new Error(commands.error);
  return commands.value;
}

/** The list of an agent that shows its own side alive, and the whole other side in state `foreign`. */
function reading(agent: number, foreign: MemberState): ListReading {
  const isA = agent < 4;
  return { agent, atMs: NOW + 5_000, stateOf: (id) => (id < 4 === isA ? "alive" : foreign) };
}

describe("a cut", () => {
  it("is the whole set of the firewall, and closes the gossip port only", () => {
    const { files, lines, afterwards } = made(journalOf("pools"), { kind: "block", ports: "gossip" });
    expect(files.map(({ name }) => name)).toEqual(["rules.sh", "undo.sh", "rules.txt", "README.md"]);
    expect(files[0]?.text).toContain("8301");
    expect(files[0]?.text).not.toMatch(/\b830[02]\b/);
    expect(lines).toEqual(["sh rules.sh check", "sh rules.sh apply"]);
    expect(afterwards?.lines).toEqual(["sh rules.sh confirm", "sh rules.sh verify"]);
  });

  it("doesn't ask to read Raft, which an earlier step has read", () => {
    const oneName = roster(
      [1, 2].map((id) =>
        member({ id, name: `srv-${id}`, ip: `10.${id}.0.1`, datacenter: "dc1", isServer: true }),
      ),
    );
    const { files, notes } = made(journalOf("pools", oneName, membersAgainstRest("srv-2", [2])), {
      kind: "block",
      ports: "gossip",
    });
    expect(files[0]?.text).toContain("drop tcp+udp to port 8301 from 10.2.0.1/32");
    expect(notes.map(worded).join()).not.toContain("list-peers");
  });

  it("of kind R closes both gossip ports first and RPC later, under one name", () => {
    const journal = journalOf("raft");
    const gossip = made(journal, { kind: "block", ports: "gossip" });
    const all = made(journal, { kind: "block", ports: "gossipAndRpc" });
    expect(gossip.files[0]?.text).toContain("8302");
    expect(gossip.files[0]?.text).not.toMatch(/\b8300\b/);
    expect(all.files[0]?.text).toMatch(/\b8300\b/);
    const setId = (text = ""): string | undefined => /Set (\S+),/.exec(text)?.[1];
    expect(setId(worded(all.notes[0]))).toBe(setId(worded(gossip.notes[0])));
  });

  const rpcScripts = ({ files }: ActionCommands): string[] =>
    files.filter(({ name, text }) => name.endsWith(".sh") && /\b8300\b/.test(text)).map(({ name }) => name);

  it("of the RPC port replaces rules.sh, and goes back to the first rules under another name", () => {
    const first = withOffer(journalOf("raft"), "cut gossip", NOW);
    const [rules] = made(first, { kind: "block", ports: "gossip" }).files;
    const second = made(first, { kind: "block", ports: "gossipAndRpc" });
    expect(second.files.map(({ name }) => name)).toEqual([
      ...["rules-rpc.sh", "undo.sh", "rules-rpc.txt", "README-rpc.md"],
      ...["rules.sh", "rules.txt", "README.md", "rules-gossip.sh", "rules-gossip.txt"],
    ]);
    expect(rpcScripts(second)).toEqual(["rules-rpc.sh", "rules.sh"]);
    expect(jsonText([second.lines, second.files.slice(0, 4)])).not.toContain("rules.sh");
    expect(made(withOffer(first, "cut gossipAndRpc", LATER), { kind: "rollBack" })).toMatchObject({
      files: [
        { name: "rules-gossip.sh", text: rules?.text.replaceAll("sh rules.sh", "sh rules-gossip.sh") },
        { name: "rules-gossip.txt" },
      ],
      lines: ["sh rules-gossip.sh apply --open-ports --confirm-within 0"],
    });
  });

  it("keeps the RPC port blocked if the runbook returns to the first rules, until all rules were lifted", () => {
    const again = (journal: Journal): string[] =>
      rpcScripts(made(journal, { kind: "block", ports: "gossip" }));
    const blocked = withOffer(withOffer(journalOf("raft"), "cut gossipAndRpc", NOW), "cut gossip", NOW + 1);
    const lifted = withOffer(blocked, "lift", LATER);
    const kept: Journal = { ...lifted, said: [{ step: "lift", what: "kept", atMs: LATER }] };

    expect([blocked, lifted, kept].map((journal) => again(journal).includes("rules.sh"))).toEqual([
      true,
      false,
      true,
    ]);
  });

  it("is undone by the script that needs nothing else", () => {
    for (const kind of ["lift", "rollBack"] as const) {
      const { files, lines } = made(withOffer(journalOf("pools"), "cut gossip", NOW), { kind });
      expect(files.map(({ name }) => name)).toEqual(["undo.sh"]);
      expect(lines).toEqual(["sh undo.sh"]);
    }
  });

  it("that can't tell the sides apart by address says so instead", () => {
    const shared = roster([
      member({ id: 0, name: "a1", ip: "10.1.0.1", datacenter: "dc1" }),
      member({ id: 1, name: "b1", ip: "10.1.0.1", datacenter: "dc2" }),
    ]);
    const commands = commandsOf(
      { journal: journalOf("pools", shared), seen: NOTHING, nowMs: LATER },
      {
        kind: "block",
        ports: "gossip",
      },
    );
    expect(commands.ok ? "" : commands.error).toContain("have the same address");
  });
});

describe("a force-leave", () => {
  const action: Action = { kind: "forceLeave", on: "a", members: [5], prune: false };

  it("names the members of the action and nobody else, and one agent to run it on", () => {
    const seen = { ...NOTHING, lists: [reading(1, "failed"), reading(2, "failed"), reading(5, "failed")] };
    const { files, where } = made(journalOf("pools"), action, seen);
    expect(files[0]?.text.match(/(?<=^ +)leave '.*$/gm)).toEqual(["leave 'edge-1'"]);
    expect(where).toMatch(/On ONE agent of dc1, web-1 \(10\.[\d.]+\)\./);
    expect(where).toContain("there too: web-2");
  });

  it("is run on an agent that lists them, not on one that has restarted and knows none of them", () => {
    const restarted: ListReading = {
      ...reading(0, "failed"),
      stateOf: (id) => (id < 4 ? "alive" : undefined),
    };
    const seen = { ...NOTHING, lists: [restarted, reading(2, "failed")] };
    expect(made(journalOf("pools"), action, seen).where).toMatch(
      /On ONE agent of dc1, web-2 \(10\.[\d.]+\)\./,
    );
  });

  it("asks for another own agent that hears it only where one runs", () => {
    const down = (id: number) => ({ step: "evidence", what: "down", member: id, atMs: NOW }) as const;
    const seen = { ...NOTHING, lists: [reading(1, "failed")] };
    const alone = { ...journalOf("pools"), said: [0, 2, 3].map(down) };
    expect(made(alone, action, seen).where).toMatch(/On ONE agent of dc1, web-1 \(10\.[\d.]+\)\./);
    expect(made(alone, action, seen).files[0]?.text).toContain('[ "$(count alive)" -ge 1 ]');
    expect(made(journalOf("pools"), action, seen).files[0]?.text).toContain('[ "$(count alive)" -ge 2 ]');
  });

  it("names the admin partition of its pool, and so does the join that helps a stuck agent", () => {
    const members = mergedRoster().members.map((each) =>
      isServer(each) ? each : withFacts(each, { partition: "team-a" }),
    );
    const journal = journalOf("pools", { ...mergedRoster(), members });
    const seen = { ...NOTHING, lists: [0, 1, 2, 3].map((agent) => reading(agent, "failed")) };
    const leaving = made(journal, { kind: "forceLeave", on: "a", members: [4], prune: false }, seen);
    expect(leaving.files[0]?.text).toContain("force-leave -partition 'team-a'");
    expect(made(journal, { kind: "rejoin", members: [1] }).lines).toContain(
      "consul join -partition 'team-a' '10.1.0.10:8301'",
    );
  });

  it("leaves out whom an agent of that side still hears", () => {
    const { files, lines, notes } = made(journalOf("pools"), action, {
      ...NOTHING,
      lists: [reading(1, "alive")],
    });
    expect(files[0]?.text).not.toMatch(/(?<=^ +)leave '/m);
    expect(lines).toEqual([]);
    expect(worded(notes).join(" ")).toContain("edge-1: it is still alive");
  });

  it("prunes only what was read as left", () => {
    const prune: Action = { ...action, prune: true };
    const script = (...lists: ListReading[]) =>
      made(journalOf("pools"), prune, { ...NOTHING, lists }).files[0]?.text;
    expect(script(reading(1, "left"), reading(2, "failed"), reading(5, "left"))).not.toContain(
      "leave 'edge-1' prune",
    );
    expect(script(reading(1, "left"), reading(2, "left"), reading(5, "left"))).toContain(
      "leave 'edge-1' prune",
    );
  });
});

describe("a federation", () => {
  it("is cut on the RPC port too, over which requests are forwarded", () => {
    const { files, title } = made(journalOf("federation"), { kind: "block", ports: "gossip" });
    expect(files[0]?.text).toMatch(/\b8300\b/);
    expect(title).toContain("gossip and RPC");
  });

  it("is forgotten by one server after the other, each only once the one before has a leader", () => {
    const { lines } = made(journalOf("federation"), { kind: "forgetWan" });
    expect(lines).toEqual([
      "# one at a time: on srv-1 and srv-9",
      "systemctl stop consul",
      'rm -f "${DATA_DIR:?}/serf/remote.snapshot"',
      "systemctl start consul",
      "until consul operator raft list-peers; do sleep 1; done",
    ]);
  });
});

describe("a snapshot", () => {
  it.each([
    ["names a member of the other side", "alive: b1 10.2.0.1:8301\n", "10.2.0.1:8301 b1\n"],
    ["names a second agent on a host", "alive: b2 10.2.0.1:8311\n", "10.2.0.1:8311 b2\n"],
    [
      "has forgotten the other side",
      "alive: b1 10.2.0.1:8301\nnot-alive: b1\nalive: a1 10.1.0.1:8301\n",
      "FILE names no member of the other side\n",
    ],
  ])("that %s is found by the script for its side", (_, text, found) => {
    const sides = [
      member({ id: 0, name: "a1", ip: "10.1.0.1", datacenter: "dc1" }),
      member({ id: 1, name: "b1", ip: "10.2.0.1", datacenter: "dc2" }),
      member({ id: 2, name: "b2", ip: "10.2.0.1", port: 8311, datacenter: "dc2" }),
    ];
    const { files, lines } = made(journalOf("pools", roster(sides)), { kind: "readSnapshots" });
    const folder = mkdtempSync(path.join(tmpdir(), "lk-data-"));
    mkdirSync(path.join(folder, "serf"));
    writeFileSync(path.join(folder, "serf", "local.snapshot"), text);
    for (const file of files) writeFileSync(path.join(folder, file.name), file.text);
    // The variable is set, but not exported.
    const typed = [`DATA_DIR=${folder}`, ...lines.slice(0, 2)].join("\n");
    const printed = execFileSync("sh", ["-e", "-c", typed], { encoding: "utf8", cwd: folder });
    expect(printed.replace(path.join(folder, "serf", "local.snapshot"), "FILE")).toBe(found);
    rmSync(folder, { recursive: true });
  });
});

describe("peers.json", () => {
  it("has the side's own servers by the ids that were read before", () => {
    const journal = { ...journalOf("raft"), raftIds: { "0": `${NODE_ID}0`, "4": `${NODE_ID}4` } };
    const { files, where } = made(journal, { kind: "recoverPeers", on: "b" });
    expect(JSON.parse(files[0]?.text ?? "")).toEqual([
      { id: `${NODE_ID}4`, address: "10.2.0.10:8300", non_voter: false },
    ]);
    expect(where).toContain("srv-9");
  });

  it.each([
    ["an id that nobody read", {}],
    ["an id of Raft protocol 2", { "4": "10.2.0.10:8300" }],
  ])("is not written with %s", (_, raftIds) => {
    const { files, notes } = made({ ...journalOf("raft"), raftIds }, { kind: "recoverPeers", on: "b" });
    expect(files).toEqual([]);
    expect(worded(notes).join(" ")).toContain("srv-9 was not read before");
  });
});

describe("a mingle", () => {
  const server = { isServer: true, datacenter: "dc1", ip: "10.1.0.10" };
  const journal = journalOf(
    "lan-wan",
    roster([
      member({ id: 0, name: "srv-1", ...server }),
      member({ id: 1, name: "srv-1.dc1", ...server, port: 8302 }),
      member({ id: 2, name: "web-1", ip: "10.1.0.11", datacenter: "dc1" }),
    ]),
    membersAgainstRest("all", []),
  );

  it("is stopped clients first, cleaned of both snapshots, and started servers first", () => {
    expect(made(journal, { kind: "stopAll" }).lines[0]).toContain("web-1");
    expect(made(journal, { kind: "clean" }).lines.at(-1)).toBe(
      'rm -f "${DATA_DIR:?}/serf/local.snapshot" "${DATA_DIR:?}/serf/remote.snapshot"',
    );
    expect(made(journal, { kind: "startServers" }).lines).toContain("# on srv-1");
    expect(made(journal, { kind: "startClients" }).lines).toContain("# on web-1");
  });

  it("never says force-leave or a rule", () => {
    const kinds = ["saveSnapshots", "stopAll", "clean", "startServers", "startClients"] as const;
    const text = kinds.map((kind) => jsonText(made(journal, { kind }))).join();
    expect(text).not.toMatch(/force-leave|nft/);
  });
});

it("names a server that shares its address with a client", () => {
  const opened = journalOf("raft").case;
  const servers = hostsOf(opened, "a").filter(isServer);
  const clients = servers.map(({ ip }) => ({ ...member({ id: 9, name: "beside", ip }), side: "a" as const }));
  expect(hostsOf({ ...opened, members: [...clients, ...servers] }, "a").filter(isServer)).toEqual(servers);
});

describe("agents in Kubernetes", () => {
  const inPods = (kind: MergeKind): Journal =>
    journalOf(kind, roster(mergedRoster().members.map((each) => ({ ...each, release: "prod/consul" }))));

  it.each<Action>([
    { kind: "stopAll" },
    { kind: "startServers" },
    { kind: "startClients" },
    { kind: "forgetWan" },
    { kind: "resetServer", member: 0 },
    { kind: "recoverPeers", on: "a" },
  ])("are stopped and started by hand in $kind", (action) => {
    const commands = made(inPods("raft"), action);
    expect(JSON.stringify(commands)).not.toMatch(/systemctl|systemd|kubectl (?:delete|scale)/);
    expect(commands.lines.join()).toContain("By hand");
  });

  it.each(MERGE_KINDS)("get no step for systemd in the runbook for %s", (kind) => {
    expect(JSON.stringify(runbookOf(inPods(kind).case).steps)).not.toMatch(/systemctl|systemd/);
  });

  it.each<Action>([{ kind: "clean" }, { kind: "resetServer", member: 0 }])(
    "lose no file if $kind is pasted into a running pod",
    (action) => {
      const script = made(inPods("raft"), action).lines.join("\n");
      const run = () =>
        execFileSync("/bin/sh", ["-c", script], { env: { DATA_DIR: "/nonexistent" }, stdio: "pipe" });
      expect(run).toThrow(/STOPPED_DATA_DIR: parameter/);
    },
  );
});
