/**
 * Judges text that was pasted from one side or both: which kind of mix it shows, what is missing and which command tells it,
 * and the first safe step. Needs no gossip key and no network.
 */
import { listed, msg, type Message } from "../../base/message.ts";
import type { Product } from "../../protocol/products/agentFacts.ts";
import { joinEvidence, type TextLine } from "../evidence/evidence.ts";
import { censusMember } from "../census/member.ts";
import { sidePairs, sidesOfMerge } from "../census/sides.ts";
import { readPaste, type Paste } from "../input/paste.ts";
import { observers, refusals, type Note } from "../detectors/refusals.ts";
import { mayBeRing } from "../detectors/ringSystems.ts";
import { isMerge, type Finding } from "./finding.ts";
import { askMembers, gapsIn, isTelling, type Gap } from "./gaps.ts";
import { isInLane, type Lane } from "./lane.ts";
import { findMerges } from "./findMerges.ts";
import { byDatacenter, hasRaft, mayHide, poolsOf, type Pools } from "./pools.ts";
import { inWords, type Confirmation } from "./steps.ts";

/** A pasted text with its name for people, such as the file's name. */
export interface PastedText {
  readonly name: string;
  /** What stands for it on a command line, if that is not its name. */
  readonly argument?: string;
  readonly text: string;
}

/** The same when it was read. */
export type ReadText = Paste & Omit<PastedText, "text">;

export interface Diagnosis {
  readonly verdict: Verdict;
  /** The most certain first. */
  readonly findings: readonly Finding[];
  /** The two pools that merged, in words that `--lane`, `--a` and `--b` take; undefined if the texts don't show which. */
  readonly sides: readonly [a: string, b: string] | undefined;
  /** Facts that are no mix but explain something, such as refused joins. */
  readonly notes: readonly Note[];
  /** Without a finding, nobody can say that the pools are apart while there is one. */
  readonly gaps: readonly Gap[];
  readonly unknowns: readonly Unknown[];
  readonly read: {
    readonly lines: number;
    readonly lists: number;
    readonly raftConfigurations: number;
    readonly logs: number;
  };
  /** Lines that were not understood: the first few of each text. `unreadCount` counts all of them. */
  readonly unread: readonly TextLine[];
  readonly unreadCount: number;
  /** Names of texts that were too long to be read to their end. */
  readonly cutOff: readonly string[];
}

/** Judges all texts together. Each of `lanes` is a group that the user declares to be one pool. Never throws. */
export function diagnose(texts: readonly PastedText[], lanes: readonly Lane[] = []): Diagnosis {
  return diagnoseRead(
    texts.map(({ text, ...named }) => ({ ...named, ...readPaste(text, named.name) })),
    lanes,
  );
}

/** The same for texts that are too long to be held as a whole. */
export function diagnoseRead(pastes: readonly ReadText[], lanes: readonly Lane[] = []): Diagnosis {
  const evidence = joinEvidence(pastes.map((paste) => paste.evidence));
  const pools = poolsOf(evidence, lanes);
  const findings = findMerges(evidence, lanes);
  const gaps = gapsIn(pools, pastes);
  return {
    verdict: verdictOf(findings, gaps),
    findings,
    sides: sidesOf(pools, findings),
    notes: [...refusals(pools), ...observers(pools)],
    gaps,
    unknowns: unknowns(pools, findings),
    read: {
      lines: pastes.reduce((sum, { lines }) => sum + lines, 0),
      lists: evidence.lists.filter(({ members }) => members.length > 0).length,
      raftConfigurations: evidence.raft.length,
      logs: evidence.logs.filter(isTelling).length,
    },
    unread: pastes.flatMap(({ unread }) => unread),
    unreadCount: pastes.reduce((sum, { unreadCount }) => sum + unreadCount, 0),
    cutOff: pastes.flatMap(({ name, isCutOff }) => (isCutOff ? [name] : [])),
  };
}

/** The sides of the first merge: the two declared lanes, or else the groups of the census that fit its finding. */
function sidesOf({ pools, lanes, evidence }: Pools, findings: readonly Finding[]): Diagnosis["sides"] {
  const merge = findings.find(isMerge);
  const members = pools.flatMap(({ present }) => present);
  if (merge === undefined || members.some(({ ip }) => ip === "")) return undefined;
  const named = new Set(merge.members.map(({ name }) => name));
  const [a, b, ...others] = lanes;
  if (a !== undefined && b !== undefined && b.allBut === undefined && others.length === 0) {
    const [inA = [], inB = []] = [a, b].map((lane) => members.filter((member) => isInLane(lane, member)));
    if (inA.length === 0 || inB.length === 0 || inA.length + inB.length !== members.length) return undefined;
    return inB.some(({ name }) => named.has(name)) ? [a.name, b.name] : [b.name, a.name];
  }
  const distinct = new Map(members.map((member) => [`${member.name} ${member.ip}`, censusMember(member)]));
  const pair = sidesOfMerge(sidePairs([...distinct.values()], evidence.raft), ({ name }) => named.has(name));
  return pair && [pair.a.selector, pair.b.selector];
}

export type Verdict = "mix" | "problem" | "apart" | "unknown";

/**
 * The one place that says what given texts show. Exit codes, texts and JSON all follow it.
 * No finding is no all-clear: while there is a gap, a mix may stand in what is missing.
 */
function verdictOf(findings: readonly Finding[], gaps: readonly Gap[]): Verdict {
  if (findings.some(isMerge)) return "mix";
  if (findings.length > 0) return "problem";
  return gaps.length > 0 ? "unknown" : "apart";
}

export interface Unknown {
  /** One sentence: what is not known. */
  readonly what: Message;
  /** How to find out. */
  readonly check: Confirmation;
}

/**
 * What else could be checked, each with the way to find out.
 * The most useful first. None of them hides a mix that the texts could show: those are `gaps.ts`.
 */
export function unknowns(pools: Pools, findings: readonly Finding[]): Unknown[] {
  return [...lists(pools, findings), ...raft(pools), ...ends(pools, findings), ...names(pools, findings)];
}

/** Option that makes each product's table show the members' tags. */
const DETAILS = [
  ["consul", msg`add \`-detailed\` to \`consul members\``],
  ["nomad", msg`add \`-verbose\` to \`nomad server members\``],
] as const;

function* lists({ pools, evidence }: Pools, findings: readonly Finding[]): Generator<Unknown> {
  if (pools.length === 0) {
    const isRing =
      evidence.logs.length > 0 &&
      evidence.logs.every(({ product, program }) => product === "ring" && program === undefined);
    yield {
      what: msg`No member list was given, so the current members are unknown.`,
      check: isRing ? "ringPages" : inWords(askMembers(evidence)),
    };
  }
  const hiding = pools.filter((pool) => pool.members.length > 0 && mayHide(pool)).map(({ from }) => from);
  if (findings.length === 0 && hiding.length > 0) {
    yield {
      what: msg`ACLs may hide members from ${listed(hiding)}. Members that are missing there may be in the pool.`,
      check: "allNames",
    };
  }
  for (const [product, check] of DETAILS) {
    const known = new Set(
      pools.flatMap((pool) => (pool.product === product ? pool.present.map((member) => member.known) : [])),
    );
    if (known.has("type") && !known.has("tags"))
      yield {
        what: msg`Node IDs, and the number of servers that each server waits for, were not given.`,
        check,
      };
  }
}

function* raft(pools: Pools): Generator<Unknown> {
  if (hasRaft(pools)) return;
  const hasServers = (product: Product): boolean =>
    pools.pools.some(({ present }) =>
      present.some(({ agent }) => agent.product === product && agent.role === "server"),
    );
  const what = msg`Raft was not read, so it may be merged.`;
  const hasLog = (of: Product): boolean => pools.evidence.logs.some(({ product }) => product === of);
  if (hasServers("consul") || hasLog("consul")) yield { what, check: "raftBothSides" };
  if (hasServers("nomad") || hasLog("nomad")) yield { what, check: "nomadRaftBothSides" };
}

const BOTH_SIDES: Readonly<Record<Product, Confirmation>> = {
  consul: "membersBothSides",
  nomad: "nomadBothSides",
  serf: "serfBothSides",
};

/** Each side accepts or refuses a join by itself, so the list of one side shows only half. */
function* ends({ pools, evidence }: Pools, findings: readonly Finding[]): Generator<Unknown> {
  const [first, ...others] = pools.filter(
    ({ poolType, product }) => poolType === "lan" || product === "nomad",
  );
  if (first !== undefined && others.length === 0 && evidence.logs.length === 0) {
    yield {
      what: msg`Only one side was seen. The other side may look different, because each side accepts or refuses a join by itself.`,
      check: first.ring !== undefined || mayBeRing(first) ? "ringPages" : BOTH_SIDES[first.product],
    };
  }
  const isPlain = pools.some(
    ({ product, present }) => product === "serf" && byDatacenter(present).size === 0,
  );
  if (isPlain && findings.length === 0) {
    yield {
      what: msg`These members have no datacenter, so it is unknown which of them belong together.`,
      check: "lanes",
    };
  }
}

/** Tags have only the datacenter's name, and many clusters are called dc1. */
function* names({ pools, evidence, lanes }: Pools, findings: readonly Finding[]): Generator<Unknown> {
  if (lanes.length > 0 || findings.some(isMerge)) return;
  const has = (product: Product): boolean => pools.some((pool) => pool.product === product);
  if (has("consul") || evidence.logs.some(({ product }) => product === "consul"))
    yield { what: msg`Two clusters can have the same datacenter name.`, check: "lanes" };
  else if (has("nomad")) yield { what: msg`Two clusters can have the same region name.`, check: "lanes" };
}
