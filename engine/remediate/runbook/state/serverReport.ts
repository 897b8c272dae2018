/**
 * Parses the reports that `cure.sh save` and `cure.sh check` print on a server, and that the user pastes. `cure.sh`
 * (`../shortCure`) is the script that separates two clusters, the sides a and b, whose servers have merged into one Raft. A
 * runbook guides the user through it; its `RunbookCase` lists the members, and a member's id is its index there.
 *
 *     == save report prod_stage_3f2a/0 prod-1               the runbook's id, and the server's id and name
 *     now 3-19105-1718000000000 marks=a servers=ab /PATH    a snapshot: term, index, time, and what it holds
 *     log 8-17212                                           term and index of the last log entry
 *     == lists                                              followed by the Raft peers and the members
 *     == end
 *
 * A mark is a KV key or job that only one side had, so it shows whose data a snapshot holds. A report names its server,
 * so several can be pasted at once. The script's output stays English (it isn't translated), because it is parsed here.
 */
import { chunks } from "../../../base/collections.ts";
import { t } from "../../../base/message.ts";
import { hasWanPool, PRODUCTS } from "../../../base/products.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import type { MemberList } from "../../../diagnose/evidence/evidence.ts";
import { clusterName, isPresent, isServer } from "../../../diagnose/evidence/member.ts";
import { sharedCluster } from "../../../diagnose/evidence/raft.ts";
import { readPaste } from "../../../diagnose/input/paste.ts";
import { lineText } from "../../firewall/plainText.ts";
import type { SideKey } from "../../../diagnose/census/sides.ts";
import { caseSplit, SIDES, type RunbookCase } from "./case.ts";
import { memberIdLookup, raftMembers, type RaftMember, type ReportedEvidence } from "./observation.ts";

/** The position of an entry in Raft's log. Positions that release 0.1.0 saved have no term. */
export interface LogPosition {
  readonly term?: number;
  readonly index: number;
}

/** A snapshot on a server, which the product's `snapshot inspect` has accepted, and the last entry in it. */
export interface SavedFile extends LogPosition {
  readonly path: string;
  /** When Raft took it, by the server's clock; ms since 1970. */
  readonly takenAtMs: number;
  /** Whether the snapshot was taken for this report, and so shows what the server holds. */
  readonly isCurrent: boolean;
  /** The sides whose mark is in its data. */
  readonly marks: readonly SideKey[];
  /** The sides that have a server in its Raft configuration. */
  readonly servers: readonly SideKey[];
}

/** Which file a side was restored from: its newest snapshot, one from before the merge, or a backup that the user named. */
export const RESTORE_SOURCES = ["newest", "clean", "backup"] as const;

export interface ServerReport {
  /** Id of the server. */
  readonly agent: number;
  readonly task: "save" | "check";
  /**
   * Whether the server refused its own side's ACL token. The report then has the snapshot files, but no peers or members.
   */
  readonly isRefused: boolean;
  readonly files: readonly SavedFile[];
  /** The last entry of the server's log, just before its new snapshot. */
  readonly logEnd?: LogPosition;
  /** Set if an earlier `save` showed that this server was frozen (see `isPastLog`). */
  readonly wasFrozen?: true;
  readonly peers: readonly RaftMember[];
  /** Members that the server lists as running in its own pool. */
  readonly alive: readonly number[];
  /** Members that the server lists in any pool, except those that have left. */
  readonly listed: readonly number[];
  /** Running members that aren't in the runbook. Untrusted text, like `datacenters`. */
  readonly unknownMembers: readonly string[];
  /** Other datacenters or regions that it is federated with. */
  readonly datacenters: readonly string[];
  readonly hasNewKey: boolean;
  readonly isRestored: boolean;
  readonly restoredFrom?: (typeof RESTORE_SOURCES)[number];
  /** Whether the agent hasn't been restarted since the restore, and so still remembers the empty cluster. */
  readonly needsRestart?: boolean;
  /** Servers whose tags say that they never vote. */
  readonly replicas?: readonly number[];
  /** Whether this Nomad server runs tasks too. */
  readonly isAlsoClient?: boolean;
  /** Whether `cure.sh pause` has turned off the client part of this Nomad server. */
  readonly isClientPaused?: boolean;
}

export function reportsOn(
  { members }: RunbookCase,
  reports: readonly ServerReport[],
  side: SideKey,
): ServerReport[] {
  return reports.filter(({ agent }) => members[agent]?.side === side);
}

export function currentFile({ files }: ServerReport): SavedFile | undefined {
  return files.find(({ isCurrent }) => isCurrent);
}

export function leaderIn({ peers }: ServerReport): RaftMember | undefined {
  return peers.find(({ leader }) => leader);
}

/**
 * Whether a server's data is ahead of the Raft log, which means that the server is frozen. A server never applies an
 * index twice. So under a leader with a shorter log, it votes and acknowledges writes, but applies none.
 *
 * Within one log, a later term always has a higher index. A later term without a higher index proves two different logs:
 *
 *     data    term 3, index 19105
 *     log     term 8, index 17212
 */
export function isPastLog(data: LogPosition, log: LogPosition): boolean {
  return data.term !== undefined && log.term !== undefined && log.term > data.term && log.index <= data.index;
}

export function replicasIn(reports: readonly ServerReport[]): number[] {
  return [...new Set(reports.flatMap(({ replicas = [] }) => replicas))];
}

const BEGIN = /^== (save|check) report (\w+)\/(\d+) .*$/gm;
const LISTS = /^== lists$/m;
const END = /^== end$/m;
const FILE = /^(now|file) (\d{1,15})-(\d{1,15})-(\d{1,14}) marks=(a?b?) servers=(a?b?) (\/.*)$/gm;
const LOG_END = /^log (\d{1,15})-(\d{1,15})$/m;
const EARLIER = /^earlier data (\d{1,15})-(\d{1,15}) log (\d{1,15})-(\d{1,15})$/gm;
const NAMES_MAX = 20;

/** Parses all reports in the text, if any. A truncated or damaged report is an error. */
export function readReports(text: string, runbookCase: RunbookCase): Result<ServerReport[], string> {
  const reports: ServerReport[] = [];
  for (const [task, runbook, agent, rest = ""] of splitReports(text)) {
    const server = runbookCase.members[Number(agent)];
    if (runbook !== runbookCase.id || server === undefined || !isServer(server))
      return fail(t`This output isn't from a server of this runbook. Copy cure.sh to that host again.`);

    const [body = "", after] = rest.split(END);
    const report = readBody(body, server.id, task === "save" ? "save" : "check", runbookCase);
    // The `cure.sh` of earlier releases stops at this error of the agent, without printing `== end`.
    if (after === undefined && task === "check" && body.includes("No cluster leader"))
      return fail(
        t`${lineText(server.name, 40)} has no leader. Start the servers that were stopped without \`cure.sh leave\`, and repeat step 4 there.`,
      );
    if (after === undefined || report === undefined)
      return fail(
        t`The output of ${lineText(server.name, 40)} is incomplete. Run cure.sh there again, and take all of it, up to \`== end\`.`,
      );
    reports.push(report);
  }

  return ok(reports);
}

/** The Raft peers and members in each report, for a runbook that takes them as pasted output. */
export function reportedTables(text: string, { members }: RunbookCase): ReportedEvidence[] {
  return splitReports(text).map(([, , agent, rest = ""]) => {
    const [, tables = ""] = rest.split(END)[0]?.split(LISTS) ?? [];
    return { evidence: readPaste(tables, "cure.sh").evidence, reporter: members[Number(agent)]?.name ?? "" };
  });
}

/** For each report, the three groups of `BEGIN`, and the text that follows. */
function splitReports(text: string): string[][] {
  const lines = text.split("\n").map((line) => line.trim());
  return chunks(lines.join("\n").split(BEGIN).slice(1), 4);
}

/** Parses the text between a report's first line and `== end`. Undefined if a part is missing or unreadable. */
function readBody(
  body: string,
  agent: number,
  task: ServerReport["task"],
  runbookCase: RunbookCase,
): ServerReport | undefined {
  const [facts = "", tables = ""] = body.split(LISTS);
  const lines = facts.split("\n");
  const isRefused = lines.includes("token refused");
  const isLeaderless = task === "check" && lines.includes("no leader");
  const { lists, raft } = readPaste(tables, "cure.sh").evidence;
  const members = readMembers(lists, runbookCase);
  const hasPeers = raft.length === 1 || (task === "save" && lines.includes("no peers"));
  const listsExpected = task === "check" && hasWanPool(runbookCase.poolKind) ? 2 : 1;
  // Every server lists itself. Requiring that keeps an empty member list from proving that the other side is gone.
  const listsItself = (task === "save" ? members.listed : members.alive).includes(agent);
  const isAllRead = [...lists, ...raft].every(({ coverage }) => coverage.unread.length === 0);
  const isWhole = hasPeers && lists.length === listsExpected && listsItself && isAllRead;
  // An incomplete report is accepted only if it says why: there is no leader, or `save` found its token refused.
  if (!isWhole && !isLeaderless && !(isRefused && task === "save")) return undefined;

  const logEnd = LOG_END.exec(facts);
  const wasFrozen = facts
    .matchAll(EARLIER)
    .some((match) => isPastLog(positionOf(match.slice(1)), positionOf(match.slice(3))));
  const restoredFrom = RESTORE_SOURCES.find((source) => lines.includes(`from ${source}`));
  return {
    agent,
    task,
    isRefused,
    files: readFiles(facts),
    ...(logEnd && { logEnd: positionOf(logEnd.slice(1)) }),
    ...(wasFrozen && { wasFrozen }),
    peers: raftMembers(runbookCase, raft[0]?.peers ?? []).map((peer) => ({
      ...peer,
      leader: peer.leader && !isLeaderless,
    })),
    ...members,
    hasNewKey: lines.includes("new gossip key"),
    isRestored: lines.includes("restored"),
    ...(restoredFrom && { restoredFrom }),
    needsRestart: lines.includes("not restarted"),
    replicas: runbookCase.members.filter(({ name }) => lines.includes(`replica ${name}`)).map(({ id }) => id),
    isAlsoClient: lines.includes("also a client"),
    isClientPaused: lines.includes("client paused"),
  };
}

function positionOf([term, index]: readonly string[]): LogPosition {
  return { term: Number(term), index: Number(index) };
}

function readFiles(facts: string): SavedFile[] {
  return [...facts.matchAll(FILE)].map(
    ([, kind, term, index, takenAt, marks = "", servers = "", path = ""]) => ({
      path,
      takenAtMs: Number(takenAt),
      term: Number(term),
      index: Number(index),
      isCurrent: kind === "now",
      marks: sidesIn(marks),
      servers: sidesIn(servers),
    }),
  );
}

function sidesIn(letters: string): SideKey[] {
  return SIDES.filter((side) => letters.includes(side));
}

function readMembers(
  lists: readonly MemberList[],
  runbookCase: RunbookCase,
): Pick<ServerReport, "alive" | "listed" | "unknownMembers" | "datacenters"> {
  const shared = sharedCluster(caseSplit(runbookCase)) ?? "";
  const idOf = memberIdLookup(runbookCase);
  const rows = lists.flatMap(({ members, plane }) =>
    members
      .filter(({ state }) => state !== "left")
      .map(({ name, ip, state, agent }) => {
        // Consul's WAN pool lists the servers again, as `prod-1.dc1`. Nomad's WAN pool is its only one.
        const isSecondPool = plane === "wan" && !PRODUCTS[agent.product].onlyServersGossip;
        return {
          name,
          id: idOf(isSecondPool ? name.slice(0, -`.${shared}`.length) : name, ip),
          cluster: clusterName({ agent }),
          isAlive: !isSecondPool && isPresent({ state }),
        };
      }),
  );

  const own = rows.filter(({ cluster }) => cluster === shared);
  const others = rows.filter(({ cluster }) => cluster !== shared);
  return {
    alive: own.flatMap(({ id, isAlive }) => (isAlive ? (id ?? []) : [])),
    listed: [...new Set(own.flatMap(({ id }) => id ?? []))],
    unknownMembers: own
      .flatMap(({ id, name, isAlive }) => (id === undefined && isAlive ? [lineText(name, 40)] : []))
      .slice(0, NAMES_MAX),
    datacenters: [...new Set(others.map(({ cluster }) => lineText(cluster, 40)))].slice(0, NAMES_MAX),
  };
}
