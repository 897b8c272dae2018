/**
 * The reasons to refuse firewall rules, each with what to do instead. The first one that applies is returned.
 */
import { joinMessages, msg, series, type Message } from "../../base/message.ts";
import {
  hasOwnLeaders,
  sharedRaft,
  silentServers,
  stateBetween,
  type SidedRaft,
} from "../../diagnose/census/raftBetween.ts";
import { nodeOfWanName } from "../../protocol/products/wanNames.ts";
import { tornBy } from "../../diagnose/census/oneCluster.ts";
import { mayShareRaft } from "../../diagnose/evidence/raft.ts";
import { listPeers } from "../../diagnose/model/checks.ts";
import { stepForMergedRaft } from "../../diagnose/steps/firstStep.ts";
import { copyFirst } from "../../diagnose/steps/steps.ts";
import type { Roster } from "./roster.ts";
import type { RosterMember } from "../../diagnose/evidence/member.ts";
import { hasRaft, hasWanPool, isWanPool, PRODUCTS } from "../../base/products.ts";
import { lineText } from "./plainText.ts";
import { sideChoices } from "./sideChoices.ts";
import type { SidesRule, Split } from "../../diagnose/census/sides.ts";
import { CLI } from "../../view/text/commandWords.ts";
import type { PolicyOptions } from "./policy.ts";

export interface PolicyRefusal {
  readonly kind:
    | "lanWanMerge"
    | "contested"
    | "unassigned"
    | "sharedAddress"
    | "unreadRows"
    | "cutList"
    | "noAddress"
    | "noCommonFamily"
    | "emptySide"
    | "oneCluster"
    | "raftUnread"
    | "raftListsBoth"
    | "raftReadOnce"
    | "raftHoldsBoth";
  readonly message: Message;
  readonly advice: Message;
  /**
   * The members concerned; for `unassigned`, `contested` and `sharedAddress`, those that need a side by hand.
   */
  readonly members: readonly RosterMember[];
}

export function refusalOf(
  roster: Roster,
  split: Split,
  rule: SidesRule,
  options: Pick<PolicyOptions, "isRaftChecked">,
): PolicyRefusal | undefined {
  return (
    lanWanMerge(roster) ??
    unreadRows(roster) ??
    cutList(roster) ??
    undecided("contested", split.contested) ??
    undecided("unassigned", split.unassigned) ??
    sharedAddress(split) ??
    maskedAddress(split) ??
    emptySide(split, rule) ??
    noCommonFamily(split) ??
    // Rules may isolate any single member.
    (split.a.length > 1 && split.b.length > 1 ? oneCluster(roster, split) : undefined) ??
    raftHoldsBoth(roster, split, rule) ??
    raftUndecided(roster, split, rule, options.isRaftChecked) ??
    (options.isRaftChecked ? undefined : raftUnread(roster, split))
  );
}

/** `web-7, 10.1.0.4 (joined by dc1) and 3 more`. */
export function namesText(members: readonly Pick<RosterMember, "name" | "clue">[], shown = 5): Message {
  const names = members.map(
    ({ name, clue = "" }) => `${lineText(name, 40)}${clue === "" ? "" : ` (${clue})`}`,
  );
  return series(names, shown);
}

/**
 * Refuses a pool that lists a server twice, as `name` and as `name.dc`. Rules would remove healthy Raft
 * peers.
 */
export function lanWanMerge({ members, kind }: Roster): PolicyRefusal | undefined {
  if (!hasWanPool(kind)) return undefined;
  const places = new Set(members.map(({ ip, name }) => `${ip} ${name}`));
  const twice = members.filter(({ name, ip, agent }) => {
    const node = nodeOfWanName(name, agent.datacenter);
    return ip !== "" && node !== undefined && places.has(`${ip} ${node}`);
  });
  if (twice.length === 0) return undefined;
  return {
    kind: "lanWanMerge",
    message: msg`The LAN and WAN pools of one datacenter are merged: ${namesText(twice)} are servers that this pool also lists under their plain names.`,
    advice: msg`Don't use firewall rules or force-leave here: both remove healthy servers from Raft. Stop all agents of the datacenter. Delete serf/local.snapshot and serf/remote.snapshot on each. Start the servers, then the clients. Join them by their LAN port only.`,
    members: twice,
  };
}

function undecided(
  kind: "contested" | "unassigned",
  members: readonly RosterMember[],
): PolicyRefusal | undefined {
  if (members.length === 0) return undefined;
  return {
    kind,
    message:
      kind === "contested"
        ? msg`Both sides include ${namesText(members)}.`
        : msg`No side was chosen for ${namesText(members)}.`,
    advice: msg`Assign each one to side A, side B, or neither. A single missing member keeps the pools connected.`,
    members,
  };
}

/**
 * Refuses a list with rows that were not understood: each may be a member that the rules or a force-leave
 * would miss.
 */
export function unreadRows({ unread }: Pick<Roster, "unread">): PolicyRefusal | undefined {
  const [first] = unread;
  if (first === undefined) return undefined;
  const from = lineText(first.from);
  const text = lineText(first.text, 80);
  return {
    kind: "unreadRows",
    message:
      unread.length === 1
        ? msg`${from}, line ${first.line} may be a member, but Lanekeeper can't read it: ${text}`
        : msg`${from}, line ${first.line} may be a member, but Lanekeeper can't read it (and ${unread.length - 1} more): ${text}`,
    advice: msg`Restore that line as the command printed it, or delete it if it isn't a member. Then run this again. A single missing member keeps the pools connected.`,
    members: [],
  };
}

/** Refuses members whose address was masked in a pasted list, unless they have left. */
function maskedAddress({ a, b }: Split): PolicyRefusal | undefined {
  const masked = [...a, ...b].filter(
    ({ row, ip, state }) => ip === "" && row !== undefined && state !== "left",
  );
  if (masked.length === 0) return undefined;
  const names = masked.map(
    ({ name, row }) => msg`${lineText(name, 40)} (${lineText(row?.from ?? "")}, line ${row?.line ?? 0})`,
  );
  return {
    kind: "noAddress",
    message: msg`The list shows no address for ${series(names, 5)}. Rules need the address of each member.`,
    advice: msg`Write the address into that line. Leave a member out of both sides only if its agent is stopped for good: a single missing member keeps the pools connected.`,
    members: masked,
  };
}

function sharedAddress({ a, b }: Split): PolicyRefusal | undefined {
  const owners = new Map(a.filter(({ ip }) => ip !== "").map((member) => [member.ip, member]));
  const shared = b.filter(({ ip }) => owners.has(ip));
  const [first] = shared;
  const other = first === undefined ? undefined : owners.get(first.ip);
  if (first === undefined || other === undefined) return undefined;
  return {
    kind: "sharedAddress",
    message: msg`${lineText(other.name, 40)} (side A, ${other.state}) and ${lineText(first.name, 40)} (side B, ${first.state}) have the same address, ${first.ip}. A rule by address can't separate them.`,
    advice:
      first.ip === "127.0.0.1"
        ? msg`In a test cluster, use \`lanekeeper cluster fault partition\` in place of rules. Real agents need an address for each side.`
        : msg`If one of them is long gone, leave it out of both sides. If both are behind one NAT address, apply the rules before the translation.`,
    members: shared,
  };
}

function emptySide({ a, b }: Split, rule: SidesRule): PolicyRefusal | undefined {
  if (a.length === 0 || b.length === 0) {
    const empty = a.length === 0 ? rule.a : rule.b;
    return {
      kind: "emptySide",
      message: msg`Side "${lineText(empty.name, 40)}" has no members.`,
      advice: msg`Check the datacenter's name or the ranges. Rules need members on both sides.`,
      members: [],
    };
  }
  const silent = [a, b].find((members) => members.every(({ ip }) => ip === ""));
  if (silent === undefined) return undefined;
  return {
    kind: "noAddress",
    message: msg`No member of one side has a known address.`,
    advice: msg`Give the URL of an agent's API, or a list that shows addresses. Gossip has only those of members that run.`,
    members: silent,
  };
}

/** Refuses sides that can't each be a cluster, such as servers against their clients, and offers some that can. */
export function oneCluster(roster: Roster, { a, b }: Split): PolicyRefusal | undefined {
  const torn = hasRaft(roster.kind) || roster.kind === "ring" ? tornBy([a, b]) : undefined;
  if (torn === undefined) return undefined;

  const names = namesText(torn.members);
  const choices = sideChoices(roster);
  const better = choices.find((pair) => pair.a.isWhole && pair.b.isWhole) ?? choices[0];
  const reason = (): Message => {
    if (torn.kind === "release")
      return msg`These sides don't follow the pods: ${names} and the other members of ${lineText(torn.members[0]?.release ?? "")} are one installation.`;
    if (torn.kind === "server")
      return msg`These sides can't each be a cluster: ${names} and the other servers are one set.`;
    return roster.kind === "ring"
      ? msg`These sides can't each be a cluster: ${names} would lose all ingesters.`
      : msg`These sides can't each be a cluster: ${names} would lose all servers.`;
  };

  return {
    kind: "oneCluster",
    message: reason(),
    advice:
      better === undefined
        ? msg`Put each cluster on one side, with all its members. To remove members that don't belong to any, stop them.`
        : msg`The sides may be ${lineText(better.a.selector, 200)} and ${lineText(better.b.selector, 200)}.`,
    members: [],
  };
}

/** Advice for members with addresses that the list doesn't show. It works for every form of member list. */
export const NAME_OTHER_ADDRESSES = msg`Save the member list to a file, copy each member's line with its address of the other family, and make the rules from that file.`;

/**
 * One side has IPv4 only, the other IPv6 only: packets between them come from addresses that the pool does
 * not show.
 */
function noCommonFamily({ a, b }: Split): PolicyRefusal | undefined {
  const families = (members: readonly RosterMember[]): Set<boolean> =>
    new Set(members.filter(({ ip }) => ip !== "").map(({ ip }) => ip.includes(":")));
  const inB = families(b);
  if ([...families(a)].some((family) => inB.has(family))) return undefined;
  return {
    kind: "noCommonFamily",
    message: msg`No rule by these addresses would match: one side advertises only IPv4 addresses, the other only IPv6.`,
    advice: NAME_OTHER_ADDRESSES,
    members: [],
  };
}

/**
 * Whether the sides are datacenters in a WAN pool of Consul, or regions of Nomad, which may meet on purpose.
 */
export function isFederation(roster: Roster, split: Pick<Split, "a" | "b">): boolean {
  const isOfServers = PRODUCTS[roster.kind].onlyServersGossip || isWanPool(roster.kind, roster.plane);
  return isOfServers && !mayShareRaft(roster, split);
}

/** Describes a shared Raft: each side's servers (by address if no list names them), and the peer list's source. */
export function sharedRaftText(shared: SidedRaft, { a, b }: SidesRule): Message {
  const named = (names: readonly string[]): Message => namesText(names.map((name) => ({ name })));
  return msg`One Raft cluster has servers of both sides: ${named(shared.a)} of ${lineText(a.name, 40)}, and ${named(shared.b)} of ${lineText(b.name, 40)} (${lineText(shared.from)}).`;
}

function raftHoldsBoth(roster: Roster, split: Split, rule: SidesRule): PolicyRefusal | undefined {
  const shared = sharedRaft({ ...split, lanes: rule }, roster.raft);
  if (shared === undefined) return undefined;
  return {
    kind: "raftHoldsBoth",
    message: msg`${sharedRaftText(shared, rule)} Firewall rules could cost both sides their quorum.`,
    advice: msg`${stepForMergedRaft(roster.kind)} Then follow ${CLI.runbook}, which normally needs no firewall.`,
    members: [],
  };
}

export function isRaftUndecided({ raft = [] }: Roster, split: Split, lanes: SidesRule): boolean {
  return stateBetween({ ...split, lanes }, raft) === "undecided";
}

export const RAFT_UNDECIDED = msg`Whether the sides share Raft is not yet known: it lists servers of both, without showing that both vote.`;

/** The user's word stands for the second reading, and never for the first. */
function raftUndecided(
  roster: Roster,
  split: Split,
  rule: SidesRule,
  isReadAgain: boolean,
): PolicyRefusal | undefined {
  if (!isRaftUndecided(roster, split, rule)) return undefined;
  const { kind, raft = [] } = roster;

  if (!hasOwnLeaders({ ...split, lanes: rule }, raft))
    return {
      kind: "raftListsBoth",
      message: msg`${RAFT_UNDECIDED} Rules need a list from every server, each with its own side's leader.`,
      advice: msg`${copyFirst(kind)} Then follow ${CLI.runbook}, which finds that out, or run \`${listPeers(kind)}\` on every server.`,
      members: [],
    };

  if (isReadAgain) return undefined;
  return {
    kind: "raftReadOnce",
    message: msg`Whether the sides share Raft is not yet known. Each has its own leader and voters, but a merge can look like that at first.`,
    advice: msg`${copyFirst(kind)} Two minutes after these lists, run \`${listPeers(kind)}\` on every server again. Raft is separate if the leaders and voters are the same, and no server of the other side has a commit index above 0.`,
    members: [],
  };
}

function raftUnread(roster: Roster, split: Split): PolicyRefusal | undefined {
  if (!mayShareRaft(roster, split) || stateBetween(split, roster.raft ?? []) === "apart") return undefined;
  const silent = silentServers(split, roster.raft ?? []);
  const unanswered = silent.length === 0 ? "" : msg`There is no answer from ${namesText(silent)}.`;
  return {
    kind: "raftUnread",
    message:
      PRODUCTS[roster.kind].clusterNoun === "region"
        ? msg`Both sides have servers of one region, so they may share Raft. No rules are written until Raft shows them apart.`
        : msg`Both sides have servers of one datacenter name, so they may share Raft. No rules are written until Raft shows them apart.`,
    advice: msg`${joinMessages([unanswered, copyFirst(roster.kind)])} Then run \`${listPeers(roster.kind)}\` on every server. If a list has servers of both sides, follow ${CLI.runbook}.`,
    members: [],
  };
}

function cutList({ exceededLimit }: Roster): PolicyRefusal | undefined {
  if (exceededLimit === undefined) return undefined;
  return {
    kind: "cutList",
    message: msg`No rules are written, because a single missing member keeps the pools connected. ${exceededLimit.message}`,
    advice: msg`Save an agent's member list to a file, and give that file instead of the address.`,
    members: [],
  };
}
