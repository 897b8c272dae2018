/**
 * Turns a live pool or pasted output into an observation: the member lists and Raft configurations that were read from
 * the agents. The steps of a runbook, the guided procedure that separates two merged gossip pools, are checked against
 * observations. A reading is one agent's answer at one moment.
 *
 * The case (`case.ts`) is the runbook's fixed list of members, each on one of the two sides to separate. An observation
 * refers to members by their ids in the case. If prod-1 is member 0 and stage-1 is member 3, then `consul members` on
 * prod-1 becomes a `ListReading` with `agent: 0`, whose `stateOf(3)` may be "failed".
 *
 * A live pool comes as a `PoolView`, a table with one row for each member. Pasted output comes parsed, as `Evidence`.
 *
 * A member that is missing from a list counts as gone, so much of this file makes sure that a list is complete.
 */
import { ipOf } from "../../../base/hostPort.ts";
import { t, type Message } from "../../../base/message.ts";
import type { Evidence, MemberList } from "../../../diagnose/evidence/evidence.ts";
import { clusterName, isPresent, isServer, type Member } from "../../../diagnose/evidence/member.ts";
import { leaderOf } from "../../../diagnose/evidence/raft.ts";
import { ViewReader } from "../../../diagnose/evidence/fromView.ts";
import { mayHide, poolsOf, type Pool } from "../../../diagnose/model/pools.ts";
import { isInPool, takesPart } from "../../../view/members/memberStates.ts";
import { exceededLimit } from "../../../view/members/poolFacts.ts";
import { reportedState } from "../../../view/members/beliefs.ts";
import {
  findMember,
  type MemberState,
  type PoolView,
  type RaftPeer,
  type Reporter,
} from "../../../view/pool/poolView.ts";
import { isFromRpcPort } from "../../../view/pool/raft.ts";
import {
  addressesOf,
  allAgents,
  isLabelRunbook,
  wanAliases,
  wanCaseOf,
  type CaseMember,
  type RunbookCase,
} from "./case.ts";
import { ringListsOfText, ringListsOfView, type RingList } from "./ringLists.ts";

/** One agent's list. */
export interface ListReading {
  /** Id of the member whose list this is. */
  readonly agent: number;
  /** ms since 1970. */
  readonly atMs: number;
  /** undefined if the list does not name the member. */
  readonly stateOf: (id: number) => MemberState | undefined;
  /** Whether ACLs may hide members. If so, a member that the list doesn't name is `unknown`. */
  readonly isPartial?: boolean;
}

/** The Raft configuration that one server reported. */
export interface RaftReading {
  /** Id of the member that answered; undefined if unknown. */
  readonly server: number | undefined;
  readonly atMs: number;
  readonly peers: readonly RaftMember[];
}

export interface RaftMember {
  /** Undefined if the peer isn't a member of the case. */
  readonly id?: number | undefined;
  readonly raftId: string;
  readonly voter: boolean;
  readonly leader: boolean;
  /** Set for a non-voter whose log index is shown and is above 0, which proves that the leader reaches it. */
  readonly hasEntries?: true;
}

/** One result of the test of the firewall rules (`../isolation`): the member `helper` was asked to ping `target`. */
export interface IsolationRow {
  readonly helper: number;
  readonly target: number;
  readonly verdict: "blocked" | "open" | "unknown";
  /** Why the verdict is `unknown`; otherwise "". */
  readonly reason: string;
}

export interface Observation {
  readonly atMs: number;
  readonly lists: readonly ListReading[];
  readonly raft: readonly RaftReading[];
  /** The same servers' lists of their WAN pool, if the runbook covers that too and any was read. */
  readonly wan?: Observation;
  /** Replaces `lists` for Loki, Tempo, Mimir and Alertmanager. */
  readonly rings?: readonly RingList[];
  /**
   * Names of running members that aren't in the case, and the positions of unparsable rows, which may be such members.
   * This is untrusted text: quote it.
   */
  readonly unknownMembers: readonly string[];
  /** Those members themselves, and the failed ones. Absent in remembered readings. */
  readonly strangers?: readonly Member[];
  /** Sentences about members that returned after they had failed or left, and through which agent. */
  readonly returns: readonly Message[];
}

/** An observation without readings. It proves nothing. */
export const NOTHING_SEEN: Observation = { atMs: 0, lists: [], raft: [], unknownMembers: [], returns: [] };

/** Rounding may put a reading this far ahead of the system's clock. */
const AHEAD_MS_MAX = 1_000;

/**
 * Joins observations; each reading keeps its own time. Readings from the future are dropped: they were made
 * before the clock was set back, so their order against the steps is unknown.
 */
export function combineObservations(parts: readonly Observation[], nowMs: number): Observation {
  const isPast = ({ atMs }: { readonly atMs: number }): boolean => atMs <= nowMs + AHEAD_MS_MAX;
  const ofWan = parts.flatMap(({ wan }) => (wan === undefined || wan.lists.length === 0 ? [] : [wan]));
  return {
    ...(ofWan.length > 0 && { wan: combineObservations(ofWan, nowMs) }),
    atMs: nowMs,
    lists: parts.flatMap(({ lists }) => lists.filter(isPast)),
    raft: parts.flatMap(({ raft }) => raft.filter(isPast)),
    rings: parts.flatMap(({ rings = [] }) => rings.filter(isPast)),
    unknownMembers: [...new Set(parts.flatMap(({ unknownMembers }) => unknownMembers))],
    strangers: parts.flatMap(({ strangers = [] }) => strangers),
    returns: parts.flatMap(({ returns }) => returns),
  };
}

/**
 * The observation of a live pool, with the lists of those `reporters` (the agents that were asked) that answered. A
 * pool's clock never goes back, so after the system's clock was set back it is `aheadMs` ahead; that is subtracted.
 */
export function observeView(
  view: PoolView,
  runbookCase: RunbookCase,
  aheadMs = 0,
  reporters: readonly Reporter[] = view.reporters,
): Observation {
  if (isLabelRunbook(runbookCase))
    return {
      ...NOTHING_SEEN,
      atMs: view.atMs - aheadMs,
      rings: ringListsOfView(view, runbookCase, aheadMs, reporters),
    };

  const isListed = (id = 0): boolean => reporters.some(({ states }) => (states[id] ?? 0) !== 0);
  const reader = new ViewReader();
  const rows = reader.list(view).members;

  const caseIdOf = memberIdLookup(runbookCase);
  const caseIdByRow = new Map<number, number>();
  const rowByCaseId = new Map<number, number>();
  for (const { id, name, ip } of rows) {
    const caseId = caseIdOf(name, ip);
    if (id === undefined || caseId === undefined) continue;
    caseIdByRow.set(id, caseId);
    rowByCaseId.set(caseId, id);
  }
  const strangers = rows.filter(({ name, ip }) => caseIdOf(name, ip) === undefined);

  const lists = reporters.flatMap((reporter): ListReading[] => {
    const { member, answeredAtMs, problem, states } = reporter;
    const partial = reporter.partial ?? exceededLimit(view)?.message;
    const agent = member === undefined ? undefined : caseIdByRow.get(member);
    if (agent === undefined || answeredAtMs === 0 || problem !== undefined) return [];

    const stateIn = (row = -1): MemberState | undefined =>
      reportedState(view, { states, ...(partial && { partial }) }, row);
    // Members of the other side that this agent lists at a new address: from the id in the case to the row in the view.
    const moved = new Map(
      strangers
        .filter(({ id }) => isInPool(stateIn(id)))
        .map((row) => [movedMemberId(runbookCase, agent, row), row.id]),
    );
    const read = (id: number): MemberState | undefined => {
      const state = stateIn(rowByCaseId.get(id));
      return moved.has(id) && !takesPart(state) ? stateIn(moved.get(id)) : state;
    };
    const atMs = answeredAtMs - aheadMs;
    return [{ agent, atMs, stateOf: read, ...(partial === undefined ? {} : { isPartial: true }) }];
  });

  return {
    atMs: view.atMs - aheadMs,
    lists,
    raft: raftIn(view, runbookCase, reporters).map(({ row, readAtMs, peers }) => ({
      server: caseIdByRow.get(row ?? -1),
      atMs: readAtMs - aheadMs,
      peers: raftMembers(runbookCase, peers),
    })),
    unknownMembers: strangers.filter((row) => isPresent(row) && isListed(row.id)).map(({ name }) => name),
    strangers: strangers.filter((row) => isInPool(row.state) && isListed(row.id)),
    returns: view.findings.filter(({ kind }) => kind === "deadNameReturns").map(({ sentence }) => sentence),
  };
}

/**
 * The Raft readings in a view, each with the row of the server that gave it.
 *
 * If Lanekeeper reads the pool over gossip without joining it (`shadow`), the servers' HTTP APIs aren't part of this view.
 * It then has only answers from their RPC ports, which give just the peers' addresses. These count only if
 * `areAddressesEnough`.
 */
function raftIn(view: PoolView, runbookCase: RunbookCase, reporters: readonly Reporter[]) {
  const { info, raft = [], raftAnswers = [], atMs } = view;
  if (info.attach !== "shadow")
    return raft.map((each) => ({
      ...each,
      row: reporters.find(({ address }) => address === each.reporter)?.member,
    }));
  return raftAnswers
    .filter(({ hasOnlyAddresses }) => areAddressesEnough(runbookCase) && hasOnlyAddresses === true)
    .filter(isFromRpcPort)
    .map(({ member = "", peers }) => ({ row: findMember(view, member), readAtMs: atMs, peers }));
}

/**
 * Whether the addresses of the Raft peers are enough for this case. Once a Raft has listed servers of both sides, the
 * runbook also needs to know who votes and who leads.
 */
export function areAddressesEnough({ kind, hasForeignPeers = false }: RunbookCase): boolean {
  return kind === "pools" && !hasForeignPeers;
}

/**
 * Pasted output. `reporter` is the agent that printed it, for a text that doesn't name one; "" if unknown.
 */
export interface ReportedEvidence {
  readonly evidence: Evidence;
  readonly reporter: string;
}

/** The observation of pasted output, all of it read at `nowMs`. Lists of an unknown agent do not count. */
export function observeEvidence(
  parts: readonly ReportedEvidence[],
  runbookCase: RunbookCase,
  nowMs: number,
): Observation {
  if (isLabelRunbook(runbookCase)) {
    const rings = parts.flatMap(({ evidence }) => ringListsOfText(evidence, runbookCase, nowMs));
    return { ...NOTHING_SEEN, atMs: nowMs, rings };
  }

  // Of another datacenter's server, only the WAN list is about this merge.
  const ofSides = parts.filter(
    ({ reporter }) => !runbookCase.federated?.some(({ name }) => name === reporter),
  );
  const seen = observeAgents(ofSides, runbookCase, nowMs);
  const wanCase = wanCaseOf(runbookCase);
  if (wanCase === undefined) return seen;

  const underWanNames = parts.map(({ evidence, reporter }) => {
    const id = allAgents(runbookCase).findIndex(({ name }) => name === reporter);
    return { evidence, reporter: wanCase.members[id]?.name ?? "" };
  });
  return { ...seen, wan: observeAgents(underWanNames, wanCase, nowMs) };
}

function observeAgents(
  parts: readonly ReportedEvidence[],
  runbookCase: RunbookCase,
  nowMs: number,
): Observation {
  const caseIdOf = memberIdLookup(runbookCase);
  const agentOf = (reporter: string): number | undefined => {
    const found = runbookCase.members.filter(({ name }) => name === reporter);
    return found.length === 1 ? found[0]?.id : undefined;
  };
  const isOfBothPools = hasLanAndWanNames(runbookCase, caseIdOf);

  const reported = parts.flatMap(({ evidence, reporter }) => {
    const { pools: all } = poolsOf(evidence, []);
    const ofPlane = all.filter(({ plane }) => plane === runbookCase.plane);
    const pools = (ofPlane.length > 0 ? ofPlane : all.filter(isOfBothPools)).map((pool) => ({
      ...pool,
      agent: agentOf(pool.reporter === "" ? reporter : pool.reporter),
      isCounted: all.length === 1 && hasAllCounted(pool, evidence),
    }));
    // If one text yields two lists of the same agent, a table was split. Ignore both: each half would show the members of
    // the other half as gone.
    const isWhole = (agent: number | undefined): boolean =>
      pools.filter((pool) => pool.agent === agent).length === 1;
    return pools.map((pool) => ({ ...pool, agent: isWhole(pool.agent) ? pool.agent : undefined }));
  });

  const lists = reported.flatMap(({ agent, isPartial, ...list }) =>
    agent === undefined || isPartial ? [] : toListReading(agent, list, runbookCase, caseIdOf, nowMs),
  );
  const unknownMembers = [
    ...reported
      .flatMap(({ present }) => present)
      .filter(({ name, ip }) => caseIdOf(name, ip) === undefined)
      .map(({ name }) => name),
    ...reported.flatMap(({ coverage }) => coverage.unread.map(({ from, line }) => t`${from}, line ${line}`)),
  ];

  return {
    atMs: nowMs,
    lists,
    raft: parts.flatMap(({ evidence, reporter }) =>
      pastedPeers(evidence, runbookCase).map((peers) => ({ server: agentOf(reporter), atMs: nowMs, peers })),
    ),
    unknownMembers: [...new Set(unknownMembers)],
    strangers: reported
      .flatMap(({ members }) => members)
      .filter(({ name, ip, state }) => isInPool(state) && caseIdOf(name, ip) === undefined),
    returns: parts.flatMap(({ evidence }) =>
      evidence.returns.map(({ name, by }) => t`${name} came back by ${by}`),
    ),
  };
}

/**
 * The peers of each pasted Raft configuration that was parsed completely. If the sides share Raft or list each other's
 * servers, a configuration that doesn't name the leader is dropped too.
 */
function pastedPeers({ raft }: Evidence, runbookCase: RunbookCase): RaftMember[][] {
  return raft.flatMap((configuration) => {
    if (configuration.coverage.unread.length > 0) return [];
    const leader = leaderOf(configuration);
    const needsLeader = runbookCase.kind === "raft" || runbookCase.hasForeignPeers === true;
    if (leader === undefined && needsLeader) return [];
    const peers = configuration.peers.map((peer) => ({ ...peer, leader: peer.address === leader }));
    return [raftMembers(runbookCase, peers)];
  });
}

/**
 * Returns a test for whether a list has both LAN names (`srv-1`) and WAN names (`srv-1.dc1`) of the case. After LAN and
 * WAN pools have merged, such a list belongs to the case, whichever plane it was taken for.
 */
function hasLanAndWanNames(
  runbookCase: RunbookCase,
  caseIdOf: MemberIdLookup,
): (list: Pick<MemberList, "members">) => boolean {
  const aliases = wanAliases(runbookCase);
  return ({ members }) => {
    const ids = members.flatMap(({ name, ip }) => caseIdOf(name, ip) ?? []);
    return ids.some((id) => aliases.has(id)) && ids.some((id) => !aliases.has(id));
  };
}

/** Whether `consul info` in the same text counts as many members as the list has: then ACLs hide none. */
function hasAllCounted({ plane, members }: Pool, { counts }: Evidence): boolean {
  const own = counts.filter((count) => count.plane === plane && count.isDeployed !== true);
  return own.length > 0 && own.every((count) => count.members === members.length);
}

/**
 * Converts one agent's pasted list; the result has one reading or none.
 *
 * Normally, a member that is missing from the list is gone. That isn't certain if a row couldn't be parsed, or if an
 * unknown name has that member's address. Such a list can't prove that the sides are separate, so it is dropped. It can
 * still prove that they aren't: if it shows a member of the other side as running, it is kept, with its missing members
 * as `unknown`.
 */
function toListReading(
  agent: number,
  {
    members,
    coverage,
    product,
    isCounted,
  }: Pick<Pool, "members" | "coverage" | "product"> & { readonly isCounted: boolean },
  runbookCase: RunbookCase,
  caseIdOf: MemberIdLookup,
  atMs: number,
): ListReading[] {
  const states = new Map<number, MemberState>();
  /** Addresses of the members that aren't in the case; "" for a row without an address. */
  const unknownIps = new Set<string>();
  for (const member of members) {
    const knownId = caseIdOf(member.name, member.ip);
    const id = knownId ?? movedMemberId(runbookCase, agent, member);
    // If an agent has several rows, the one that shows it as active counts.
    if (id !== undefined && (!states.has(id) || isPresent(member))) states.set(id, member.state);
    if (knownId === undefined && isPresent(member)) unknownIps.add(member.ip);
  }

  const isHidden = (member: CaseMember): boolean =>
    !states.has(member.id) &&
    (unknownIps.has("") || addressesOf(member).some(({ ip }) => unknownIps.has(ip)));
  if (coverage.unread.length === 0 && !runbookCase.members.some(isHidden)) {
    if (isCounted || !mayHide({ members, product }))
      return [{ agent, atMs, stateOf: (id) => states.get(id) }];
    // ACLs may hide members, so a missing one is `unknown`. A missing WAN name does count as gone, because a token that
    // can read a server's LAN name can read its WAN name too.
    const aliases = wanAliases(runbookCase);
    const read = (id: number): MemberState | undefined =>
      states.get(id) ?? (aliases.has(id) ? undefined : "unknown");
    return [{ agent, atMs, stateOf: read, isPartial: true }];
  }

  const side = runbookCase.members[agent]?.side;
  const isOtherSideActive = runbookCase.members.some(
    (member) =>
      member.side !== side &&
      member.side !== "apart" &&
      isPresent({ state: states.get(member.id) ?? "unknown" }),
  );
  return isOtherSideActive ? [{ agent, atMs, stateOf: (id) => states.get(id) ?? "unknown" }] : [];
}

/**
 * If `row` is a member of the other side that `agent` lists at a new address, returns that member's id. Undefined if the
 * agent's own side has a member of that name too.
 */
function movedMemberId({ members }: RunbookCase, agent: number, row: Member): number | undefined {
  const own = members[agent];
  const named = members.filter(({ name }) => name === row.name);
  if (own === undefined || named.some(({ side }) => side === own.side)) return undefined;
  const cluster = clusterName(row);
  return named.find((member) => cluster === clusterName(member) || cluster !== clusterName(own))?.id;
}

type MemberIdLookup = (name: string, ip: string) => number | undefined;

/**
 * Finds a member by name and address. The name alone is enough if the list has no address and the name is
 * unique.
 */
export function memberIdLookup({ members }: RunbookCase): MemberIdLookup {
  const exact = new Map(
    members.flatMap((member) => addressesOf(member).map(({ ip }) => [`${member.name}\n${ip}`, member.id])),
  );
  const names = new Map<string, number | undefined>();
  for (const { name, id } of members) names.set(name, names.has(name) ? undefined : id);
  return (name, ip) => exact.get(`${name}\n${ip}`) ?? (ip === "" ? names.get(name) : undefined);
}

/** Matches Raft peers with the servers of the case. */
export function raftMembers(runbookCase: RunbookCase, peers: readonly RaftPeer[]): RaftMember[] {
  // Peers are matched by address, because Raft names a server "(unknown)" until it has rejoined gossip.
  const aliases = wanAliases(runbookCase);
  const members = runbookCase.members.filter(({ id }) => !aliases.has(id));
  return peers.map((peer) => {
    const host = ipOf(peer.address);
    const atHost = members.filter(
      (member) => isServer(member) && addressesOf(member).some(({ ip }) => ip !== "" && ip === host),
    );
    const found = atHost.length === 1 ? atHost[0] : atHost.find(({ name }) => name === peer.node);
    const { voter, leader, hasEntries } = peer;
    return { id: found?.id, raftId: peer.id, voter, leader, ...(hasEntries && { hasEntries }) };
  });
}
