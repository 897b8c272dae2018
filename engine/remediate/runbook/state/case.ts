/**
 * A runbook is the guided procedure that separates two gossip pools which have merged by accident. Its case describes that
 * merge: the kind, the members with their sides, and the firewall format. The sides, a and b, are the two groups of members
 * to separate. For example, the clusters prod and stage are both called dc1, and one wrong join gave them one pool and one
 * Raft: a case of kind `raft`, with prod as side a and stage as side b.
 *
 * `openCase` makes a case from a member list (the roster) and the user's choice of sides. The case is plain JSON, and is
 * stored in the journal (`journal.ts`). `../steps/index.ts` picks the steps for it.
 *
 * A shared Raft has two runbooks. The default is the short recovery (`../shortCure`): one side stops, is reset, and is
 * restored from a snapshot. The other uses firewall rules.
 */
import type { Address } from "../../../base/address.ts";
import { memoize } from "../../../base/collections.ts";
import { t, type Message } from "../../../base/message.ts";
import { CONSUL, hasForceLeave, hasWanPool } from "../../../base/products.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { sharedRaft, stateBetween } from "../../../diagnose/census/raftBetween.ts";
import { isListedTogether } from "../../../diagnose/census/raftState.ts";
import {
  namesOfSplit,
  splitMembers,
  type Lane,
  type SideKey,
  type SidesRule,
  type Split,
} from "../../../diagnose/census/sides.ts";
import type { Evidence } from "../../../diagnose/evidence/evidence.ts";
import { clusterName, isServer, kindOfSide, type RosterMember } from "../../../diagnose/evidence/member.ts";
import { mayShareRaft, sharedCluster } from "../../../diagnose/evidence/raft.ts";
import { examine } from "../../../diagnose/examine/examine.ts";
import { wanName } from "../../../protocol/products/wanNames.ts";
import { CLI, withValues } from "../../../view/text/commandWords.ts";
import {
  countedKind,
  forbidsCut,
  isMerge,
  type Certainty,
  type MergeKind,
} from "../../../view/kinds/findingKinds.ts";
import { isGone } from "../../../view/members/memberStates.ts";
import type { PoolKind, Plane, PoolView } from "../../../view/pool/poolView.ts";
import type { FirewallFormatId, RuleFile } from "../../firewall/format.ts";
import { fingerprint, lineText, slug } from "../../firewall/plainText.ts";
import {
  isFederation,
  isRaftUndecided,
  lanWanMerge,
  namesText,
  oneCluster,
  RAFT_UNDECIDED,
  sharedRaftText,
  unreadRows,
} from "../../firewall/refusal.ts";
import { agentCount, type Roster } from "../../firewall/roster.ts";
import { ambiguousNames } from "../../forceLeave/leavePlan.ts";

/** One agent. `id` is its position in `RunbookCase.members`. */
export interface CaseMember extends RosterMember {
  /** `apart` means on neither side: the runbook leaves that member alone. */
  readonly side: SideKey | "apart";
  /** Further addresses that the list gave for this agent: of the other IP family, or from before it moved. */
  readonly alsoAt?: readonly Address[];
}

/** A side that consists of one server, such as a laptop that joined by mistake, and whose data the user doesn't want. */
export interface Stray {
  readonly side: SideKey;
  /** Whether the stray server was seen to hold the other side's Raft data. False doesn't rule that out. */
  readonly hasRaftData: boolean;
  /** Ids of the other side's servers that never vote. */
  readonly replicas: readonly number[];
}

export interface RunbookCase {
  readonly id: string;
  /**
   * The version of the steps, so that a stored runbook keeps the steps that it began with. Absent in the first edition.
   * Edition 3 adds the short recovery.
   */
  readonly edition?: 2 | 3;
  /** Set if a shared Raft is separated with firewall rules instead of the short recovery. The text says why. */
  readonly firewallReason?: string;
  /** Set if the short recovery only has to remove this stray server. */
  readonly stray?: Stray;
  /**
   * The side, if any, that is a single stopped server with the newest data. The short recovery keeps that server's data,
   * and starts it as a Raft of one (`../shortCure/stoppedStray.ts`).
   */
  readonly strayToRecover?: SideKey;
  /**
   * Set if the sides list each other's servers as Raft peers, but reading every server twice has shown that each side has a
   * Raft of its own (`../twoRafts.ts`).
   */
  readonly hasForeignPeers?: boolean;
  /**
   * Set if this runbook for LAN pools also separates the servers' WAN pool. A stored case without the flag keeps the
   * steps and rules that it began with.
   */
  readonly coversWan?: true;
  /**
   * The servers of other datacenters in the merged WAN pool, under their WAN names. Their ids follow those of `members`.
   * One is `apart` until the user has given it a side (`../steps/otherDatacenters.ts`).
   */
  readonly federated?: readonly CaseMember[];
  /**
   * Running agents that have joined since the runbook was opened. One becomes a member once the user has given it a side
   * (`../steps/newcomers.ts`).
   */
  readonly newcomers?: readonly CaseMember[];
  /**
   * The firewall files that the user has already generated with the editor's command *Block Traffic…*. The runbook
   * applies these files, and ends with their `undo.sh`. It doesn't generate its own, whose undo script might not remove
   * the user's rules.
   */
  readonly givenRules?: readonly RuleFile[];
  readonly kind: MergeKind;
  readonly certainty: Certainty;
  /** The name of the pool, safe to print. */
  readonly pool: string;
  /** The members are those of a test cluster in the editor, which has no hosts. */
  readonly isPractice?: true;
  readonly poolKind: PoolKind;
  readonly plane: Plane;
  /** Whether the pool has a gossip key; absent if that wasn't seen. */
  readonly isEncrypted?: boolean;
  /** The names of the sides, safe to print. For kind `lan-wan`, all members are on side `a`. */
  readonly names: Readonly<Record<SideKey, string>>;
  readonly members: readonly CaseMember[];
  readonly firewallFormat: FirewallFormatId;
  /** The results of Lanekeeper's diagnosis (findings) from which the kind follows, one sentence each. */
  readonly findings: readonly string[];
  /** When the runbook was opened, in ms since 1970. */
  readonly openedAtMs: number;
}

/** The part of a finding that a case needs; findings of a view and of pasted text both have it. */
export interface CaseFinding {
  readonly kind: string;
  readonly certainty: Certainty;
  readonly sentence: Message;
}

/**
 * The findings that report a merge: those of the live pool if there is a `view`, otherwise those in the pasted text
 * (`evidence`). `lanes` are groups of members that the user wants to keep apart.
 */
export function mergesShownBy(
  { view, evidence }: { readonly view: PoolView | undefined; readonly evidence: Evidence },
  lanes: readonly Lane[] = [],
): CaseFinding[] {
  const findings: readonly CaseFinding[] = (view ?? examine(evidence, lanes)).findings;
  return findings.filter(isMerge);
}

export interface CaseOptions {
  readonly firewallFormat: FirewallFormatId;
  readonly findings: readonly CaseFinding[];
  /** The kind that a person chose; without it, the findings decide. */
  readonly kind?: MergeKind;
  readonly nowMs: number;
}

/**
 * If findings of equal certainty suggest several kinds, the first here wins. Kinds in which firewall rules do harm come
 * first.
 * - `lan-wan`: a datacenter's LAN pool has merged with its own WAN pool.
 * - `raft`: the servers of both sides share one Raft.
 * - `federation`: two datacenters were joined over the WAN by mistake.
 * - `bridge`: one member connects the two pools.
 * - `one-sided`: only one side lists the other.
 * - `pools`: only the gossip pools have merged.
 */
const KINDS: readonly MergeKind[] = ["lan-wan", "raft", "federation", "bridge", "one-sided", "pools"];

/**
 * Makes the case for a new runbook, or returns why none can be opened, with advice. Evidence overrides `options.kind`:
 * merged LAN and WAN pools always get the kind `lan-wan`.
 */
export function openCase(roster: Roster, rule: SidesRule, options: CaseOptions): Result<RunbookCase, string> {
  if (roster.testCluster?.real !== undefined)
    return fail(
      t`A runbook needs a host for each agent. To practice a merge, start a test cluster of built-in members.`,
    );

  const split = splitMembers(roster.members, rule);
  const isLanWanMerged = lanWanMerge(roster) !== undefined;
  const refused = kindRefusal(roster, rule, options.kind);
  if (refused !== undefined) return fail(refused);

  const raft = stateBetween({ ...split, lanes: rule }, roster.raft ?? []);
  const isShared = isListedTogether(raft) && options.kind !== "lan-wan";
  const provenKind = isLanWanMerged ? "lan-wan" : "raft";
  const detected =
    isLanWanMerged || isShared
      ? ({
          kind: provenKind,
          certainty: isLanWanMerged || raft === "merged" ? "certain" : "possible",
        } as const)
      : chooseKind(roster, split, options);

  const unread = unreadRows(roster);
  if (unread !== undefined) return fail(t`${unread.message} ${unread.advice}`);
  if (detected.kind !== "lan-wan") {
    const undecided = [...split.unassigned, ...split.contested];
    if (undecided.length > 0)
      return fail(
        t`These have no side: ${namesText(undecided)}. A single missing member keeps the pools connected.`,
      );
    const empty = (["a", "b"] as const).find((side) => split[side].length === 0);
    if (empty !== undefined) return fail(t`No members are on the side "${lineText(rule[empty].name, 40)}".`);
    const torn = detected.kind === "bridge" ? undefined : oneCluster(roster, split);
    if (torn !== undefined) return fail(t`${torn.message} ${torn.advice}`);
  }

  const names = namesOfSplit(rule, split, roster.kind);
  const runbookCase: RunbookCase = {
    id: `${idPrefix(rule)}_${fingerprint(`${roster.name}\n${options.nowMs}`).slice(0, 4)}`,
    ...detected,
    pool: lineText(roster.name),
    poolKind: roster.kind,
    plane: roster.plane,
    ...(roster.isEncrypted !== undefined && { isEncrypted: roster.isEncrypted }),
    names: { a: lineText(names.a, 40), b: lineText(names.b, 40) },
    members: caseMembers(roster, split, detected.kind),
    firewallFormat: options.firewallFormat,
    findings: options.findings.map(({ sentence }) => lineText(sentence, 400)).slice(0, 20),
    openedAtMs: options.nowMs,
  };

  // If the sides could share a Raft and Raft wasn't read, switch from `pools` to `raft`: that runbook saves the data
  // first, and then checks. Do the same if one side is a single stopped server, even if Raft was read. Raft soon drops
  // such a server, but it may have changed the data before.
  const stray = straySide(runbookCase);
  const isStrayGone = stray !== undefined && split[stray].every(({ state }) => isGone(state));
  // A kind that the user chose is never switched.
  const isRaftUnknown = options.kind === undefined && ((roster.raft ?? []).length === 0 || isStrayGone);
  const mayBeRaft = detected.kind === "pools" && isRaftUnknown && hasSharedRaft(runbookCase);
  return ok(mayBeRaft ? { ...withKind(runbookCase, "raft"), certainty: "possible" } : withKind(runbookCase));
}

/** Sets the case's kind and the current edition. A shared Raft gets the short recovery, unless that is unsafe here. */
export function withKind(runbookCase: RunbookCase, kind = runbookCase.kind): RunbookCase {
  const firewallReason = kind === "raft" ? whyNotShortCure(runbookCase) : undefined;
  const certainty = kind === runbookCase.kind ? runbookCase.certainty : "certain";
  const coversWan = kind === "pools" && hasWanPool(runbookCase.poolKind) && hasSharedRaft(runbookCase);
  return {
    ...runbookCase,
    edition: 3,
    kind,
    certainty,
    ...(coversWan && { coversWan }),
    ...(firewallReason && { firewallReason }),
  };
}

function whyNotShortCure(runbookCase: RunbookCase): string | undefined {
  const { members } = runbookCase;
  if (!hasSharedRaft(runbookCase)) return t`This list doesn't show two clusters with their servers.`;
  if (isInKubernetes(runbookCase)) return t`Kubernetes starts a stopped pod again, with its old data.`;
  const ambiguous = ambiguousMembers(runbookCase);
  const namesakes = members.filter(({ id }) => ambiguous.has(id));
  if (namesakes.length > 0) return t`A force-leave could hit either side: ${namesText(namesakes)}.`;
  const split = caseSplit(runbookCase);
  const shared = sharedCluster(split);
  const unplaced = split.apart.filter(
    (member) => isServer(member) && clusterName(member) === shared && member.state === "alive",
  );
  return unplaced.length === 0 ? undefined : t`These servers are on neither side: ${namesText(unplaced)}.`;
}

/**
 * Why a runbook of this kind is refused: its rules would split a Raft cluster that has servers of both sides.
 */
export function kindRefusal(roster: Roster, rule: SidesRule, kind: MergeKind = "raft"): string | undefined {
  if (kind === "raft" || kind === "lan-wan" || lanWanMerge(roster) !== undefined) return undefined;
  const split = splitMembers(roster.members, rule);
  if (isRaftUndecided(roster, split, rule))
    return t`${RAFT_UNDECIDED} Use ${CLI.raftKind}: it copies Raft, and reads every server twice. If Raft is separate, it goes on as the runbook for pools.`;

  const shared = sharedRaft({ ...split, lanes: rule }, roster.raft);
  if (shared === undefined) return undefined;
  return t`${sharedRaftText(shared, rule)} A runbook ${withValues(CLI.withKind, kind)} would cost the quorum. Use the one for merged pools and Raft${CLI.kindRaft}.`;
}

/**
 * Whether the pool is a ring: that of Loki, Tempo or Mimir. Its runbook gives each side its own memberlist cluster label,
 * and uses no firewall rules.
 */
export function isLabelRunbook({ poolKind }: RunbookCase): boolean {
  return poolKind === "ring";
}

export function isInKubernetes({ members }: RunbookCase): boolean {
  return members.some(({ release = "" }) => release !== "");
}

export function isShortCure({ kind, edition, firewallReason }: RunbookCase): boolean {
  return kind === "raft" && edition === 3 && firewallReason === undefined;
}

/** The side that consists of a single server, if the other side has more than one member. */
export function straySide(runbookCase: RunbookCase): SideKey | undefined {
  const split = caseSplit(runbookCase);
  return SIDES.find(
    (side) => split[side].length === 1 && split[side].every(isServer) && split[otherSide(side)].length > 1,
  );
}

/** The case's members as a roster, the member list from which firewall rules and force-leaves are generated. */
export function caseRoster({ pool, poolKind, plane, members }: RunbookCase): Roster {
  return { name: pool, kind: poolKind, plane, members, unread: [] };
}

/** All addresses of an agent. Rules must name each of them, and a list may show any of them. */
export function addressesOf({ ip, port, alsoAt = [] }: CaseMember): readonly Address[] {
  return [{ ip, port }, ...alsoAt];
}

export function caseSplit({ members }: Pick<RunbookCase, "members">): Split {
  const on = (side: CaseMember["side"]): CaseMember[] => members.filter((member) => member.side === side);
  return { a: on("a"), b: on("b"), apart: on("apart"), unassigned: [], contested: [] };
}

/** The product of each side. They differ if a Serf cluster has merged with Consul. */
export function sideKinds(runbookCase: RunbookCase): Readonly<Record<SideKey, PoolKind>> {
  const { a, b } = caseSplit(runbookCase);
  return { a: kindOfSide(runbookCase.poolKind, a), b: kindOfSide(runbookCase.poolKind, b) };
}

/**
 * Both sides with their agent counts, the larger one first. Once gossip is blocked, the larger side is the first to show
 * the other side as failed.
 */
export function largerFirst({ members }: Pick<RunbookCase, "members">): readonly [SizedSide, SizedSide] {
  const sized = (key: SideKey): SizedSide => ({
    key,
    count: agentCount(members.filter(({ side }) => side === key)),
  });
  const a = sized("a");
  const b = sized("b");
  return b.count > a.count ? [b, a] : [a, b];
}

export interface SizedSide {
  readonly key: SideKey;
  readonly count: number;
}

/**
 * When LAN and WAN pools have merged, a server is listed twice, as `srv-1` and `srv-1.dc1`. Returns the ids of those WAN
 * names, which aren't separate agents.
 */
export function wanAliases(runbookCase: RunbookCase): ReadonlySet<number> {
  return new Set(lanWanMerge(caseRoster(runbookCase))?.members.map(({ id }) => id) ?? []);
}

/**
 * The case as it appears in the WAN pool; undefined unless the runbook covers that pool too. Ids stay the same. Servers
 * keep their side and get their WAN name and port (`prod-1` becomes `prod-1.dc1`), and clients are on neither side.
 * The servers of other datacenters follow.
 */
export const wanCaseOf = memoize(({ coversWan, ...runbookCase }: RunbookCase): RunbookCase | undefined => {
  if (coversWan !== true || runbookCase.kind !== "pools" || runbookCase.isPractice === true) return undefined;

  const members = runbookCase.members.map((member): CaseMember => {
    if (!isServer(member)) return { ...member, side: "apart" };
    const { datacenter, wanJoinPort } = member.agent;
    return { ...member, name: wanName(member.name, datacenter), port: wanJoinPort || CONSUL.wanPort };
  });
  return { ...runbookCase, plane: "wan", members: [...members, ...(runbookCase.federated ?? [])] };
});

/** The servers of other datacenters that the user has given a side. Rules and force-leaves cover them too. */
export function federatedServers(runbookCase: RunbookCase): CaseMember[] {
  if (wanCaseOf(runbookCase) === undefined) return [];
  return (runbookCase.federated ?? []).filter(({ side }) => side !== "apart");
}

/** All agents that the user may be asked about, by the names that the screens have. The position is the id. */
export function allAgents(runbookCase: RunbookCase): readonly CaseMember[] {
  const { members, federated = [] } = runbookCase;
  return wanCaseOf(runbookCase) === undefined ? members : [...members, ...federated];
}

/** Whether the sides may share a Raft cluster, so that Raft must be read before anything is blocked. */
export function hasSharedRaft(runbookCase: RunbookCase): boolean {
  return mayShareRaft(caseRoster(runbookCase), caseSplit(runbookCase));
}

/** Ids of the members whose name could mean another member too, so that a force-leave might hit the wrong one. */
export function ambiguousMembers(runbookCase: RunbookCase): ReadonlySet<number> {
  const names = ambiguousNames(runbookCase, caseSplit(runbookCase));
  return new Set(runbookCase.members.flatMap(({ id, name }) => (names.has(name) ? [id] : [])));
}

export const SIDES = ["a", "b"] as const;

export function otherSide(side: SideKey): SideKey {
  return side === "a" ? "b" : "a";
}

/**
 * The start of a case's id, made from the names of the sides. The id is part of file names, so sides that are given as IP
 * ranges get `unmix` instead.
 */
function idPrefix({ a, b }: SidesRule): string {
  return a.ranges.length + b.ranges.length > 0 ? "unmix" : slug(`${a.name}_${b.name}`, 16);
}

function chooseKind(
  roster: Roster,
  split: Split,
  { findings, kind }: CaseOptions,
): { readonly kind: MergeKind; readonly certainty: Certainty } {
  // Rings merge in one way only.
  if (roster.kind === "ring") return { kind: "pools", certainty: "certain" };
  if (kind !== undefined) {
    const found = findings.find((finding) => countedKind(finding) === kind);
    return { kind, certainty: found?.certainty ?? "possible" };
  }
  for (const certainty of ["certain", "likely", "possible"] as const) {
    const found = KINDS.find((each) =>
      findings.some((finding) => countedKind(finding) === each && finding.certainty === certainty),
    );
    if (found !== undefined) return { kind: found, certainty };
  }
  return { kind: isFederation(roster, split) ? "federation" : "pools", certainty: "possible" };
}

/**
 * Names are unique in a pool, so all rows with one name on one side are one agent. The row that is alive
 * gives its address.
 */
function caseMembers(roster: Roster, split: Split, kind: MergeKind): CaseMember[] {
  const sides = new Map<number, CaseMember["side"]>();
  for (const side of ["a", "b", "apart"] as const) for (const { id } of split[side]) sides.set(id, side);
  const agents = new Map<string, CaseMember>();
  for (const member of roster.members) {
    const side = kind === "lan-wan" ? "a" : (sides.get(member.id) ?? "apart");
    const key = `${side} ${member.name}`;
    const known = agents.get(key);
    const line = { ...member, id: known?.id ?? agents.size, side };
    agents.set(key, known === undefined ? line : mergeRows(known, line));
  }
  return [...agents.values()];
}

function mergeRows(known: CaseMember, line: CaseMember): CaseMember {
  const [main, other] = known.state !== "alive" && line.state === "alive" ? [line, known] : [known, line];
  return { ...main, alsoAt: [...(known.alsoAt ?? []), { ip: other.ip, port: other.port }] };
}

/**
 * The case for a runbook that continues from firewall rules which the user has already generated (`givenRules`). Undefined
 * if rules and force-leaves can't undo this merge: for a ring, a federation, or servers that may share Raft.
 */
export function caseOfRules(
  roster: Roster,
  rule: SidesRule,
  options: CaseOptions,
  givenRules: readonly RuleFile[],
): RunbookCase | undefined {
  if (!hasForceLeave(roster.kind) || options.findings.some(forbidsCut)) return undefined;

  // If Raft wasn't read, `openCase` picks the kind `raft` to be safe. Use `pools` instead: the user got these rules only
  // after checking Raft.
  const guessed = openCase(roster, rule, options);
  const opened =
    guessed.ok && guessed.value.kind === "raft"
      ? openCase(roster, rule, { ...options, kind: "pools" })
      : guessed;
  return opened.ok && opened.value.kind === "pools" ? { ...opened.value, givenRules } : undefined;
}
