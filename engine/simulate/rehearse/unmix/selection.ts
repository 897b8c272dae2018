/**
 * Chooses the members that take part (in a large case only some), gives each an address, and lists the
 * assumptions.
 */
import { parseIp, type Address } from "../../../base/address.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { t } from "../../../base/message.ts";
import { federationListOf, hasForceLeave, hasRaft, isWanPool, PRODUCTS } from "../../../base/products.ts";
import { isServer } from "../../../diagnose/evidence/member.ts";
import { namesText } from "../../../remediate/firewall/refusal.ts";
import type { SideKey } from "../../../diagnose/census/sides.ts";
import { listPeers } from "../../../diagnose/model/checks.ts";
import type { Agent } from "../../../lint/model/agent.ts";
import type { Fleet } from "../../../lint/model/fleet.ts";
import { known } from "../../../lint/model/source.ts";
import {
  hasSharedRaft,
  ambiguousMembers,
  type CaseMember,
  type RunbookCase,
} from "../../../remediate/runbook/state/case.ts";
import { isInPool } from "../../../view/members/memberStates.ts";
import type { PoolKind } from "../../../view/pool/poolView.ts";
import { isOnOneLoopbackAddress } from "../../../remediate/runbook/commands/practiceCommands.ts";

export interface RehearsalCase {
  /** The case with only the members that take part, which get new ids. */
  readonly case: RunbookCase;
  readonly addresses: readonly Address[];
  /** Members that stay stopped, because they had failed when the case was opened. */
  readonly absent: readonly number[];
  readonly whatIf: WhatIf;
  readonly assumptions: readonly string[];
}

/** At most this many members of a side are simulated. More would only take longer. */
const SIDE_MAX = 24;

/** The error says why this case can't be simulated. */
export function selectMembers(whole: RunbookCase, whatIf: WhatIf): Result<RehearsalCase, string> {
  const refusal = refusalOf(whole);
  if (refusal !== undefined) return fail(refusal);

  const named = new Set([
    ...whatIf.forgotten,
    ...whatIf.returners,
    ...whatIf.retryLoops.flatMap(({ from, to }) => [from, to]),
  ]);
  const all = withAddressPerSide(whole);
  const chosen = all.filter(
    (member) => isInPool(member.state) && (isAmongFirst(member, all) || named.has(member.id)),
  );

  const ids = new Map(chosen.map(({ id }, index) => [id, index]));
  const members = chosen.map((member, id) => ({ ...member, id }));
  const idOf = (id: number): number => ids.get(id) ?? -1;

  return ok({
    case: { ...whole, members },
    addresses: members.map(addressOf),
    absent: members.filter(({ state }) => state === "failed").map(({ id }) => id),
    whatIf: {
      ...whatIf,
      forgotten: whatIf.forgotten.map(idOf),
      returners: whatIf.returners.map(idOf),
      retryLoops: whatIf.retryLoops.map((loop) => ({ ...loop, from: idOf(loop.from), to: idOf(loop.to) })),
    },
    assumptions: assumptionsOf(whole, members, whatIf),
  });
}

function refusalOf(whole: RunbookCase): string | undefined {
  const { kind, poolKind } = whole;
  if (kind === "one-sided")
    return t`This runbook can't be simulated, because member lists don't show which side refuses the other. Correct the config files, then run \`lanekeeper rehearse\` on them.`;
  if (kind === "bridge")
    return t`There is nothing to simulate: the only step that can fail is that the agent in both pools starts again.`;
  if (poolKind === "ring") return t`This runbook can't be simulated: Lanekeeper's own members keep no rings.`;
  if (!hasForceLeave(poolKind))
    return t`This runbook can't be simulated: it is for Serf, and this pool has no force-leave.`;
  const twice = ambiguousMembers(whole);
  const isTwice = twice.size > 0 && kind !== "lan-wan";
  return isTwice
    ? t`Two members have one name: ${namesText(whole.members.filter(({ id }) => twice.has(id)))}. Rename one of them first, because commands take names.`
    : undefined;
}

/** A test cluster at 127.0.0.1 blocks its members by name. To do the same, simulated rules need an address for each side. */
function withAddressPerSide(whole: RunbookCase): readonly CaseMember[] {
  if (!isBlockedByName(whole)) return whole.members;

  const ips = { a: "127.0.0.1", b: "127.0.0.2", apart: "127.0.0.3" };
  return whole.members.map((member) => ({ ...member, ip: ips[member.side] }));
}

function isBlockedByName(whole: RunbookCase): boolean {
  return isOnOneLoopbackAddress(whole) && whole.kind !== "lan-wan";
}

/** Whether a member is among the first of its side, servers before clients. */
function isAmongFirst(member: CaseMember, all: readonly CaseMember[]): boolean {
  const own = all.filter((other) => other.side === member.side && isInPool(other.state));
  const ordered = [...own.filter(isServer), ...own.filter((member) => !isServer(member))];
  return ordered.indexOf(member) < SIDE_MAX;
}

/** A member without a known address gets one from the range for benchmarks. */
function addressOf({ ip, port, id }: CaseMember): Address {
  const known = parseIp(ip);
  return { ip: known.ok ? known.value : `198.19.${id >> 8}.${id & 0xff}`, port: port > 0 ? port : 7946 };
}

function assumptionsOf(whole: RunbookCase, members: readonly CaseMember[], whatIf: WhatIf): string[] {
  const leftOut = whole.members.filter(({ state }) => isInPool(state)).length - members.length;
  const unplaced = members.filter(({ ip }) => ip === "");
  const absent = members.filter(({ state }) => state === "failed");
  const apart = members.filter(({ side }) => side === "apart");
  const { poolKind, plane } = whole;

  return [
    ...(whole.kind === "pools" && hasSharedRaft(whole)
      ? [
          t`The simulation assumes that the Raft clusters are still separate. Check with \`${listPeers(poolKind)}\`: if it lists servers of both sides, this result doesn't apply.`,
        ]
      : []),
    ...(isBlockedByName(whole)
      ? [t`The members are a test cluster. No firewall rule separates real agents that share 127.0.0.1.`]
      : []),
    ...(leftOut === 0
      ? []
      : [t`${leftOut} members are left out, as they are more of the same. Servers are simulated first.`]),
    ...(unplaced.length === 0
      ? []
      : [t`The rules don't include ${namesText(unplaced)}, because their addresses aren't known.`]),
    ...(absent.length === 0 ? [] : [t`${namesText(absent)}: stopped, and stay so to the end.`]),
    ...(apart.length === 0 ? [] : [t`${namesText(apart)}: on neither side, and run on.`]),
    ...(whatIf.retryLoops.length === 0
      ? [
          t`No retry_join, start_join, or script on one side names the other (step “Remove what rejoins the pools”).`,
        ]
      : []),
    profileText(poolKind),
    t`Gossip keys and datacenter names don't keep the sides apart, since they didn't before.`,
    t`The network loses no packets and takes 0.2 to 2 ms. Each step is done as soon as the runbook allows it.`,
    ...(hasRaft(poolKind) && !isWanPool(poolKind, plane)
      ? [
          t`Raft is simulated without its log. With merged Raft, all servers of both sides vote.`,
          t`This plays the runbook with a firewall. The short one, which is the default, depends on the servers' data and can't be rehearsed.`,
        ]
      : []),
  ];
}

function profileText(kind: PoolKind): string {
  if (!hasRaft(kind)) return t`Every agent keeps a snapshot file and has Serf's default profile.`;
  const product = PRODUCTS[kind].name;
  return t`Every agent keeps a Serf snapshot, as ${product}'s do, and its list has the defaults of ${product}'s profile.`;
}

// How a rehearsal may differ from what the runbook asks for, to show the consequences. Ids are the case's.

/** Steps that people may take in their own order, instead of following the runbook. */
export type Act = "cut" | "wait" | "leave" | "hold" | "lift";
export const ACTS: readonly Act[] = ["cut", "wait", "leave", "hold", "lift"];

export interface RetryLoop {
  readonly from: number;
  readonly to: number;
  /** The line of a config, such as `dc2/server.hcl:9`; "" if it was given on the command line. */
  readonly place: string;
}

export interface WhatIf {
  /** Hosts that don't get the rules. In kind `lan-wan`, agents that are not stopped. */
  readonly forgotten: readonly number[];
  /** The protocols that the rules really drop. */
  readonly protocols: readonly ("tcp" | "udp")[];
  /** The rules are applied on this side only. */
  readonly onlySide: SideKey | undefined;
  /** Retry loops that name a member of the other side and have not succeeded yet. */
  readonly retryLoops: readonly RetryLoop[];
  /** Agents that stay stopped until the rules are gone, and then start with their old snapshot. */
  readonly returners: readonly number[];
  /** undefined: people follow the runbook. */
  readonly order: readonly Act[] | undefined;
}

/** No deviation from the runbook. */
export const AS_ASKED: WhatIf = {
  forgotten: [],
  protocols: ["tcp", "udp"],
  onlySide: undefined,
  retryLoops: [],
  returners: [],
  order: undefined,
};

/** The loops between two members of the case, and how many agents in the files are not members of it. */
export function retryLoopsOf(
  fleet: Fleet,
  { members, plane, poolKind }: RunbookCase,
): { readonly loops: readonly RetryLoop[]; readonly strangers: number } {
  const list = plane === "wan" ? federationListOf(poolKind) : "lan";
  const agents = fleet.agents.filter(({ isDev }) => !isDev);
  const loops: RetryLoop[] = [];
  let strangers = 0;

  for (const agent of agents) {
    const from = members.find((member) => isAgent(member, agent));
    if (from === undefined) {
      strangers += 1;
      continue;
    }

    for (const join of agent.joins) {
      if (join.source === "command" || join.list !== list || join.target.kind !== "host") continue;
      const { host } = join.target;
      const to = members.find(({ ip, name }) => ip === host || name === host);
      if (to !== undefined && isAcross(from, to))
        loops.push({ from: from.id, to: to.id, place: fleet.describe(join.at) });
    }
  }

  return { loops, strangers };
}

function isAgent({ name, ip }: CaseMember, agent: Agent): boolean {
  return known(agent.nodeName) === name || (ip !== "" && agent.addresses.some(({ host }) => host === ip));
}

function isAcross(from: CaseMember, to: CaseMember): boolean {
  return from.side !== "apart" && to.side !== "apart" && from.side !== to.side;
}
