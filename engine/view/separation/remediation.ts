/**
 * What the views show about separating pools: a runbook as plain data (made in
 * `remediate/runbook/screens/runbookView.ts`), the join lines behind a merge, and which remedies are safe to offer.
 * All texts are printable, including foreign names.
 */
import { forbidsCut, isAboutHealth } from "../kinds/findingKinds.ts";
import { joinMessages, t, textOf } from "../../base/message.ts";
import { ORIGINS } from "../pool/columns.ts";
import { isGone, STATE_NAMES } from "../members/memberStates.ts";
import { isRingView } from "../members/ringRoles.ts";
import { roleOf } from "../members/role.ts";
import {
  isReadFromMemory,
  memberName,
  memberRow,
  stateOf,
  type EdgeRow,
  type FindingRow,
  type MemberId,
  type MemberRow,
  type MemberState,
  type PoolKind,
  type PoolView,
  type Reporter,
} from "../pool/poolView.ts";
import { isIncomplete } from "../members/poolFacts.ts";
import type { SavedBlock } from "../kinds/closedPath.ts";

/** The runbooks that separate one pool. */
export interface Remediation {
  /** Some pool of the cluster has an unfinished runbook. */
  readonly isSeparating?: boolean;
  /** The rule sets that were written for the cluster's pools. */
  readonly blocks?: readonly SavedBlock[];
  /** Newest first. */
  readonly runbooks: readonly RunbookView[];
  /**
   * `runbook` is the id of the runbook whose sides were compared, or "" for the sides in the view. Absent if
   * there is no merge or no config.
   */
  readonly joinLines?: (JoinLines & { readonly runbook: string }) | undefined;
}

export const NO_REMEDIATION: Remediation = { runbooks: [] };

export interface RunbookView {
  readonly id: string;
  /** `dc1 | dc2`. */
  readonly title: string;
  /** A `MergeKind`, and its title. */
  readonly kind: string;
  readonly kindTitle: string;
  readonly certainty: string;
  /** Whether the pool is attached. Otherwise nothing can be observed. */
  readonly isAttached: boolean;
  /** `Read through dc1 LAN (10.1.0.4:8301).`; "" if nothing was read. */
  readonly through: string;
  /** The short cure reads nothing by itself: the user pastes what the servers print. */
  readonly isShortCure: boolean;
  /** Undefined for a ring, and for the short cure. */
  readonly readings: ReadingsView | undefined;
  /** Whose data each side held: `prod: its own; stage: mixed`. "" if no server has reported that. */
  readonly data: string;
  /** Why the only safe action now is to go back; "" if all is well. */
  readonly alarm: string;
  readonly steps: readonly StepView[];
  /** The open step; undefined once all are done. */
  readonly now: NowView | undefined;
  /** What is left to do once all steps are done, and the commands for it under their `title`. */
  readonly remaining:
    | {
        readonly headline: string;
        readonly title: string;
        readonly notes: readonly string[];
        readonly lines: readonly string[];
      }
    | undefined;
  /** Undefined if the runbook isolates nothing. */
  readonly isolation: IsolationView | undefined;
  /** The last lines of the runbook's record, newest first. */
  readonly record: readonly { readonly atMs: number; readonly text: string }[];
}

export interface StepView {
  readonly id: string;
  readonly title: string;
  readonly state: "done" | "current" | "ahead";
  /** ms since 1970; 0 unless done. */
  readonly verifiedAtMs: number;
  readonly why: string;
  readonly instruction: string;
  /** Who loses service by this step; "" if there is no outage. */
  readonly outage: string;
  readonly doneWhen: string;
  readonly otherwise: string;
  readonly goBack: string;
  /** `12 s to 1 min 3 s`, "" where it can't be computed. */
  readonly takes: string;
}

/**
 * `done`: the step is done. `kept`: the rules stay. `firewall`: the firewall runbook replaces the short cure.
 * `unwanted`: a stray server's data isn't wanted.
 */
export type Answer = "done" | "kept" | "firewall" | "unwanted";

/** The step that is open. */
export interface NowView {
  readonly step: string;
  readonly sinceMs: number;
  /** What was observed, in one line. */
  readonly progress: string;
  /** The progress of each side, in steps that count agents. */
  readonly sides: readonly SideProgress[];
  readonly missing: readonly string[];
  /** The sentence of `missing` that only a person can confirm; "" if there is none. */
  readonly confirm: string;
  /** The step is not done before this time, ms since 1970; 0 if it has no waiting time. */
  readonly untilMs: number;
  /** Computed duration of the step, ms; 0 if it can't be computed. */
  readonly shortestMs: number;
  readonly longestMs: number;
  /** Actions that may be run now. Their commands are shown on request, and the record notes this. */
  readonly actions: readonly ActionView[];
  /** The commands that were shown in this window and are still allowed. */
  readonly commands: readonly CommandsView[];
  /** What a person may confirm now. */
  readonly statements: readonly Answer[];
  /** Whether the step waits for the output of its commands. */
  readonly needsOutput: boolean;
  /** Whether `missing` forbids going on. */
  readonly isStopped: boolean;
  readonly canVerify: boolean;
  readonly missingAccess: MissingAccess | undefined;
}

/** What the user has to allow before Lanekeeper can read what the runbook needs. */
export interface MissingAccess {
  readonly kind: "gossip" | "ranges" | "api";
  readonly text: string;
  /** The IP ranges that `text` names. */
  readonly ranges?: readonly string[];
}

/** The latest readings of a runbook. Times are ms since 1970, and 0 for what was never read. */
export interface ReadingsView {
  readonly lists: ReadingCount;
  readonly raft: ReadingCount;
  readonly agents: readonly {
    readonly id: number;
    readonly name: string;
    readonly side: string;
    readonly listAtMs: number;
    /** Undefined if the runbook needs no Raft configuration of this agent. */
    readonly raftAtMs: number | undefined;
    readonly problem: string;
  }[];
  /** The commands whose output can be pasted. */
  readonly commands: string;
}

export interface ReadingCount {
  readonly read: number;
  readonly of: number;
  readonly oldestAtMs: number;
}

export interface SideProgress {
  readonly name: string;
  readonly good: number;
  readonly of: number;
}

export interface ActionView {
  /** The id of its commands. */
  readonly id: string;
  /** Whether its commands are among those of `NowView`. */
  readonly isShown: boolean;
  readonly key: string;
  readonly title: string;
  readonly where: string;
  /** Why there are no commands; "" when there are. */
  readonly error: string;
}

export interface CommandsView {
  readonly id: string;
  /** The key of their action. */
  readonly action: string;
  /** Whether a click can apply them to a test cluster. */
  readonly canPractice: boolean;
  readonly title: string;
  readonly where: string;
  readonly files: readonly string[];
  readonly lines: readonly string[];
  /** Lines to run only after a check. Never copied together with `lines`. */
  readonly afterwards?: { readonly check: string; readonly lines: readonly string[] } | undefined;
  readonly notes: readonly string[];
}

/** The lines for one group of hosts. `hosts` is "" if the lines don't name any. */
export interface CommandBlock {
  readonly hosts: string;
  readonly lines: readonly string[];
}

/** A line that begins with `#` names the hosts for the lines below it. */
export function commandBlocks(lines: readonly string[]): CommandBlock[] {
  const blocks: { hosts: string; lines: string[] }[] = [];
  for (const line of lines) {
    if (line.startsWith("# ")) blocks.push({ hosts: line.slice(2), lines: [] });
    else if (blocks.length === 0) blocks.push({ hosts: "", lines: [line] });
    else blocks.at(-1)?.lines.push(line);
  }
  return blocks;
}

/** A pair of members that a verification tests, or will test. Ids are those of `IsolationView.members`. */
export interface PairView {
  readonly helper: number;
  readonly target: number;
  readonly verdict: "blocked" | "open" | "unknown" | "notAsked";
  /** "" unless unknown. */
  readonly reason: string;
}

export interface IsolationView {
  readonly sides: { readonly a: string; readonly b: string };
  readonly members: readonly {
    readonly id: number;
    readonly name: string;
    readonly side: "a" | "b";
  }[];
  /** At most `PAIRS_MAX`. If there are more, those that are open or unknown come first. */
  readonly pairs: readonly PairView[];
  readonly pairCount: number;
  /** The probes that another verification would send, and its number of rounds. */
  readonly probeCount: number;
  readonly roundCount: number;
  /** When the pairs were last verified, ms since 1970; 0 if never. */
  readonly atMs: number;
  /** How many rounds of a running verification are answered; -1 if none is running. */
  readonly answered: number;
  /** Why blocked pairs prove nothing; "" if they do. */
  readonly voidReason: string;
  readonly summary: string;
  /** The gaps in the isolation, by name. */
  readonly holes: readonly string[];
  readonly unproven: readonly string[];
  /** The nine ways in which an isolation can look right but not hold; empty before the first verification. */
  readonly faults: readonly IsolationFaultView[];
}

export interface IsolationFaultView {
  readonly name: string;
  readonly standing: "shown" | "possible" | "excluded" | "unknown";
  readonly why: string;
}

/** More pairs than this are not sent to a page. */
export const PAIRS_MAX = 2_000;

// The sides of a merged pool, for finding the lines in a workspace's configs that join them.

export interface MergedPool {
  readonly kind: PoolKind;
  readonly sides: readonly MergedSide[];
}

export interface MergedSide {
  readonly name: string;
  readonly members: readonly Pick<MemberRow, "name" | "ip" | "port" | "datacenter">[];
}

export interface JoinLine {
  readonly path: string;
  /** Counted from 1. */
  readonly line: number;
  /** As in the file. */
  readonly address: string;
  /** Which setting joins which side to which member. */
  readonly sentence: string;
  readonly isRemovable: boolean;
}

export interface JoinLines<Line extends JoinLine = JoinLine> {
  /** The first few of `count` lines. */
  readonly lines: readonly Line[];
  readonly count: number;
  /**
   * Entries that may join the sides, but can't be resolved from the files: DNS names, auto-join, templates,
   * and agents without a side.
   */
  readonly uncheckedCount: number;
  /** Names of the sides of which the workspace has no config. */
  readonly unseenSides: readonly string[];
}

/** Undefined unless members of another pool are in this one. Members whose side is unclear are left out. */
export function mergedPool(view: PoolView): MergedPool | undefined {
  const edges = view.edges.filter(({ expected }) => !expected);
  const [first] = edges;
  if (first === undefined) return undefined;

  const others = new Set(edges.flatMap(({ members }) => members));
  const isNamesake = edges.some(({ from, to }) => from === to);
  const isOwn = ({ id, datacenter }: MemberRow): boolean => {
    const origin = ORIGINS[view.columns.origin[id] ?? 0];
    return isNamesake ? origin !== "either" && origin !== "unheard" : datacenter === first.from;
  };

  const rows = Array.from({ length: view.count }, (_, id) => memberRow(view, id));
  const own = {
    name: first.from || t`this pool`,
    members: rows.filter((row) => !others.has(row.id) && isOwn(row)),
  };
  const foreignSides = edges.map(({ from, to, members }) => ({
    name: from === to || to === "" ? t`the other pool` : to,
    members: members.flatMap((id) => rows[id] ?? []),
  }));
  return { kind: view.info.kind, sides: [own, ...foreignSides] };
}

/**
 * Whether to offer firewall rules as the next step. A filtered list isn't enough, since it may hide members that
 * keep the pools together.
 */
export function isIsolationNext(view: PoolView, finding: FindingRow): boolean {
  return finding.mayCut === true && !isIncomplete(view);
}

/**
 * Whether a finding gets a button for firewall rules. Rings never do, because labels separate them. Test clusters don't
 * need `mayCut`, because they have no Raft to read.
 */
export function offersRules(view: PoolView, finding: FindingRow | undefined): boolean {
  if (isRingView(view) || view.findings.some(forbidsCut)) return false;
  return finding?.kind !== "pools" || finding.mayCut === true || isReadFromMemory(view);
}

/**
 * The state that a reporter gives a member; undefined if it doesn't list it. A member that is missing from a
 * list filtered by ACLs is `unknown`, unless the view already has it as failed or left.
 */
export function reportedState(
  { columns }: Pick<PoolView, "columns">,
  { states, partial }: Pick<Reporter, "states" | "partial">,
  id: number,
): MemberState | undefined {
  const code = states[id] ?? 0;
  if (code !== 0) return stateOf(code);
  const before = stateOf(columns.state[id]);
  return partial === undefined || before === "failed" || before === "left" ? undefined : "unknown";
}

/**
 * When an edge's members and the rest of the pool were first seen together, ms since 1970, and the member
 * whose arrival showed it. Undefined if the first list had both: then the time and the cause are unknown.
 */
export function mergeStart(
  { columns: { firstSeenMs }, count }: PoolView,
  { members }: Pick<EdgeRow, "members">,
): { readonly atMs: number; readonly member: MemberId } | undefined {
  const onEdge = new Set(members);
  const isFirstOnEdge = onEdge.has(0);
  // Rows are in the order in which members were first seen.
  for (let id = 1; id < count; id += 1) {
    if (onEdge.has(id) === isFirstOnEdge) continue;
    const atMs = firstSeenMs[id] ?? 0;
    return atMs > (firstSeenMs[0] ?? 0) ? { atMs, member: id } : undefined;
  }
  return undefined;
}

/**
 * The view without the lists that are behind on a member that is gone. Those were read before it went down, or
 * still have the suspicion that ended in its failure. A large pool takes minutes to refresh them.
 */
export function withCurrentLists(view: PoolView, id: MemberId): PoolView {
  const { state, stateSinceMs, incarnation } = view.columns;
  if (!isGone(stateOf(state[id]))) return view;

  const isBehind = ({ answeredAtMs, states, incarnations }: Reporter): boolean =>
    answeredAtMs < (stateSinceMs[id] ?? 0) ||
    (stateOf(states[id]) === "suspect" && (incarnations[id] ?? 0) <= (incarnation[id] ?? 0));
  return { ...view, reporters: view.reporters.filter((list) => !isBehind(list)) };
}

/** Why these members can't be force-left now; "" if they can. */
export function forceLeaveObstacle(view: PoolView, members: readonly MemberId[]): string {
  const chosen = new Set(members);
  // Isolated members still report each other as alive, so only the lists of the others count.
  const lists = view.reporters.filter(
    ({ member = -1, answeredAtMs, problem }) =>
      !chosen.has(member) && answeredAtMs > 0 && problem === undefined,
  );
  const objectionTo = (id: MemberId) => lists.find((list) => !isGone(reportedState(view, list, id)));
  const mayBeAlive = (id: MemberId): boolean =>
    lists.length === 0 ? !isGone(stateOf(view.columns.state[id])) : objectionTo(id) !== undefined;

  const [first, ...more] = members.filter(mayBeAlive);
  if (more.length > 0) return t`${more.length + 1} members are still alive. Isolate them first.`;
  if (first !== undefined) return whyNotGone(view, first, objectionTo(first));

  const hasServers = members.some((id) => roleOf(view, id) === "server");
  const risk = hasServers ? serverLeaveRisk(view.findings) : "";
  return risk === "" ? "" : textOf(joinMessages([risk, copyNotice(view), t`Follow the runbook.`]));
}

/** The refusal for one member. If the screen shows it as failed, the text names the agent whose `list` disagrees. */
function whyNotGone(view: PoolView, id: MemberId, list: Reporter | undefined): string {
  const name = memberName(view, id);
  const shown = stateOf(view.columns.state[id]);
  if (shown === "suspect")
    return t`${name} is only suspected. If it has stopped, wait until it is listed as failed.`;
  if (!isGone(shown) || list === undefined) return t`${name} is still alive. Stop or isolate it first.`;

  const agent = list.member === undefined ? list.address : memberName(view, list.member);
  const listed = STATE_NAMES[stateOf(list.states[id])];
  return t`${agent} still lists ${name} as ${listed}. Check the network, or wait until every agent lists it as failed.`;
}

/** Why these findings (live or pasted) make it unsafe to force-leave a server; "" if they don't. */
export function serverLeaveRisk(findings: readonly Pick<FindingRow, "kind">[]): string {
  return findings.some(forbidsCut) ? t`Force-leaving a server now can cost the quorum.` : "";
}

/** Short advice to copy Raft's folder, for places too small for the command; "" unless the servers may share Raft. */
export function copyNotice({ findings }: PoolView): string {
  return findings.some(({ kind }) => kind === "raft")
    ? t`Copy Raft's folder on every server, now: minutes count. The overview has the command.`
    : "";
}

/** The edge that a finding is about: an unexpected one that shares a member with the finding. */
export function edgeOfFinding({ edges }: PoolView, finding: FindingRow): EdgeRow | undefined {
  const concerned = new Set(isAboutHealth(finding) ? [] : finding.members);
  return edges.find((edge) => !edge.expected && edge.members.some((id) => concerned.has(id)));
}
