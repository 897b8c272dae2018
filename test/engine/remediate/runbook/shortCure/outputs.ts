/** Two merged clusters, and what `cure.sh` prints on their servers. test/netns has the same from real agents. */
import { readPaste } from "../../../../../engine/diagnose/input/paste.ts";
import { rosterOfEvidence } from "../../../../../engine/remediate/firewall/roster.ts";
import { parseSides } from "../../../../../engine/diagnose/census/sides.ts";
import { openCase, type RunbookCase } from "../../../../../engine/remediate/runbook/state/case.ts";
import { isServer } from "../../../../../engine/diagnose/evidence/member.ts";

export const NOW = 1_790_000_000_000;
export const A = ["a1", "a2", "a3"];
export const B = ["b1", "b2", "b3"];
export const SERVERS = [...A, ...B];
export const AGENTS = [...A, "a9", ...B, "b9"];

const ipOf = (name: string): string => `10.93.${name.startsWith("a") ? 1 : 2}.${name.slice(1)}`;

/** `consul members`. An entry is a name, or `name=status`. */
export function membersTable(entries: readonly string[], wanOf?: string): string {
  const rows = entries.map((entry) => {
    const [name = "", status = "alive"] = entry.split("=");
    const datacenter = name === "a20" ? "dc2" : "dc1";
    const [shown, port] = wanOf === undefined ? [name, 8301] : [`${name}.${datacenter}`, 8302];
    const type = /^.[89]$/.test(name) ? "client" : "server";
    return `${shown}  ${ipOf(name)}:${port}  ${status}  ${type}  1.8.7  2  ${datacenter}  <all>\n`;
  });
  return `$ consul members${wanOf === undefined ? "" : " -wan"}\nNode  Address  Status  Type  Build  Protocol  DC  Segment\n${rows.join("")}`;
}

export interface Raft {
  readonly peers: readonly string[];
  readonly leader: string;
  readonly nonVoters?: readonly string[];
  /** Peers whose commit index is shown, and above 0. */
  readonly withEntries?: readonly string[];
}

export function peersTable({ peers, leader, nonVoters = [], withEntries = [] }: Raft): string {
  const rows = peers.map(
    (name) =>
      `${name}  00000000-0000-4000-8000-${name.padStart(12, "0")}  ${ipOf(name)}:8300  ${name === leader ? "leader" : "follower"}  ${String(!nonVoters.includes(name))}  3${withEntries.includes(name) ? "  57" : ""}\n`,
  );
  return `$ consul operator raft list-peers -stale\nNode  ID  Address  State  Voter  RaftProtocol\n${rows.join("")}`;
}

export function caseOf(agents: readonly string[] = AGENTS): RunbookCase {
  return caseOfList(membersTable(agents));
}

export function nomadCase(servers: readonly string[] = SERVERS): RunbookCase {
  const rows = servers.map((entry) => {
    const [name = "", status = "alive"] = entry.split("=");
    return `${name}.global  ${ipOf(name)}  4648  ${status}  ${name === "a1"}  3  1.11.3  dc1  global\n`;
  });
  return caseOfList(
    `Name  Address  Port  Status  Leader  Raft Version  Build  Datacenter  Region\n${rows.join("")}`,
  );
}

export function caseOfList(list: string, a = "a*", b = "b*"): RunbookCase {
  const { roster } = rosterOfEvidence(readPaste(list, "list").evidence, "list") ?? {};
  const sides = roster && parseSides(roster.members, a, b);
  if (roster === undefined || sides?.ok !== true) throw new Error("the list has two sides");
  const opened = openCase(roster, sides.value, { firewallFormat: "nftables", findings: [], nowMs: NOW });
  if (!opened.ok) throw new Error(opened.error);
  return opened.value;
}

export interface Saved {
  /** The marks in the snapshot that was just taken. Absent if none could be taken. */
  readonly holds?: string;
  /** The last entry of that snapshot, and of the server's log, as `term-index`. */
  readonly at?: string;
  readonly logEnd?: string;
  readonly isRefused?: boolean;
  /** Older snapshots, oldest first, each as `marks/servers`. */
  readonly files?: readonly string[];
  readonly raft?: Raft;
  readonly replicas?: readonly string[];
  readonly wan?: readonly string[];
}

const MERGED: Raft = { peers: SERVERS, leader: "a1" };

function begin({ id, members }: RunbookCase, task: string, name: string): string {
  return `== ${task} report ${id}/${members.findIndex((member) => member.name === name)} ${name}\n`;
}

export function saveOutput(runbookCase: RunbookCase, name: string, saved: Saved): string {
  const { holds, isRefused = false, files = [], raft = MERGED, wan = SERVERS } = saved;
  const older = files.map((file, at) => {
    const [marks, servers] = file.split("/");
    return `file 2-${100 * (at + 1)}-${NOW - 900_000 + at} marks=${marks} servers=${servers} /data/${name}-${at}.snap\n`;
  });
  const now =
    holds === undefined
      ? ""
      : `now ${saved.at ?? "3-900"}-${NOW} marks=${holds} servers=ab /data/${name}-now.snap\n`;
  const log = saved.logEnd === undefined ? "" : `log ${saved.logEnd}\n`;
  const replicas = (saved.replicas ?? []).map((replica) => `replica ${replica}\n`).join("");
  const lists = isRefused ? "token refused\n" : `== lists\n${peersTable(raft)}${membersTable(wan, "wan")}`;
  return `${begin(runbookCase, "save", name)}${older.join("")}${now}${log}${replicas}${lists}== end\n`;
}

/** The output of all servers. `others` replaces that of single ones. */
export function saveOutputs(
  runbookCase: RunbookCase,
  a: Saved,
  b: Saved,
  others: Readonly<Record<string, Saved>> = {},
): string {
  return runbookCase.members
    .filter((member) => isServer(member) && member.state === "alive")
    .map(({ name, side }) => saveOutput(runbookCase, name, others[name] ?? (side === "a" ? a : b)))
    .join("");
}

/** Side A has won, and side B's data is left only in an old snapshot. */
export const WINNER: Saved = { holds: "a", files: ["a/a"] };
export const OVERWRITTEN: Saved = { isRefused: true, files: ["b/b", "a/a"] };

export interface Checked {
  readonly peers: readonly string[];
  readonly members: readonly string[];
  readonly wan?: readonly string[];
  readonly facts?: readonly string[];
}

export function checkOutput(runbookCase: RunbookCase, name: string, checked: Checked): string {
  const { peers, members, wan = peers, facts = [] } = checked;
  const tables = peersTable({ peers, leader: name }) + membersTable(members) + membersTable(wan, "wan");
  return `${begin(runbookCase, "check", name)}${facts.map((fact) => `${fact}\n`).join("")}== lists\n${tables}== end\n`;
}

export const A_ALONE: Checked = {
  peers: A,
  members: [...A, "a9", ...[...B, "b9"].map((name) => `${name}=left`)],
};
export const B_CURED: Checked = { peers: B, members: [...B, "b9"], facts: ["new gossip key", "restored"] };
