/** The checks of a report, and which of them each finding and each other reason belongs to. */
import { msg, type Message } from "../../base/message.ts";
import { hasRaft, hasWanPool } from "../../base/products.ts";
import { isMerge, type FindingKind } from "../findingKinds.ts";
import { areFewClientsDown, type Seen } from "../seen.ts";
import type { Reason, ReasonKind } from "../verdict.ts";
import type { Facts } from "./facts.ts";
import { CHECKS, isUrgent, type Check, type Effect } from "./parts.ts";

export interface CheckRow extends Facts {
  readonly check: Check;
  /** The part of `facts` that is not from a reason; "" if there is none. */
  readonly ownFacts: Message;
  /** With their findings, the worst first. */
  readonly reasons: readonly RowReason[];
}

export type RowReason = Reason & Effect;

export const CHECK_TITLES: Readonly<Record<Check, Message>> = {
  members: msg`Members`,
  servers: msg`Servers`,
  leader: msg`Leader`,
  wan: msg`WAN`,
  rings: msg`Rings`,
  merges: msg`Merges`,
  network: msg`Network`,
};

/** Merges have their own row, and any other kind is about members. */
const FINDINGS: Readonly<Partial<Record<Check, readonly FindingKind[]>>> = {
  servers: [
    "quorumLost",
    "serversDown",
    "notFollowing",
    "splitRaft",
    "raftStranger",
    "mixedPeerIds",
    "differentData",
  ],
  leader: ["noLeader"],
  wan: ["wanUnreachable", "noPath"],
  rings: ["strayInstance", "goneInstance", "ringUnusable"],
  merges: ["foreignJoin", "foreignEndpoint", "reusedAddress"],
  network: [
    ...([
      "split",
      "cutOff",
      "networkDown",
      "linkCut",
      "unreachableAddress",
      "otherNetwork",
      "missingKey",
    ] as const),
    ...([
      "udpBlocked",
      "tcpBlocked",
      "largePacketsDropped",
      "packetLoss",
      "highLatency",
      "thisMachine",
    ] as const),
    ...(["unresolvedName", "resolverDown", "boundToLoopback", "wrongPort", "certificate"] as const),
    ...(["cutOffHost", "noAnswer", "nothingListens", "connectionCut"] as const),
  ],
};

const REASONS: Readonly<Record<ReasonKind, Effect>> = {
  merge: { check: "merges", status: "error" },
  pastMerge: { check: "merges", status: "error" },
  question: { check: "merges", status: "warning" },
  split: { check: "network", status: "error" },
  offWan: { check: "wan", status: "error" },
  election: { check: "leader", status: "error" },
  serverCrashed: { check: "servers", status: "warning" },
  serverLeft: { check: "servers", status: "warning" },
  problem: { check: "members", status: "error" },
  doubt: { check: "members", status: "warning" },
  failed: { check: "members", status: "warning" },
  suspect: { check: "members", status: "warning" },
  returned: { check: "members", status: "warning" },
  silent: { check: "members", status: "unchecked" },
  waiting: { check: "members", status: "unchecked" },
  unheard: { check: "members", status: "unchecked" },
  incomplete: { check: "members", status: "unchecked" },
  gap: { check: "members", status: "unchecked" },
};

export function checkOf(kind: string | undefined): Check | undefined {
  return CHECKS.find((check) => FINDINGS[check]?.some((own) => own === kind));
}

export function effectOf(reason: Reason, seen: Seen): Effect {
  const { kind, finding, effect = REASONS[kind] } = reason;
  const { status } = effect;
  // Where minutes count, a script must not wait for certainty.
  if (isMergeInDoubt(reason))
    return { check: "merges", status: finding?.brief?.step.some(isUrgent) ? "error" : "warning" };
  if (finding !== undefined && isMerge(finding)) return effect;

  const check = checkOf(finding?.kind) ?? effect.check;
  return { check: isElsewhere(reason, check, seen) ? "wan" : check, status };
}

/** Only the pool's owners, or more evidence, can say whether it is a merge. */
export function isMergeInDoubt({ kind, finding }: Reason): boolean {
  if (finding === undefined) return kind === "question";
  return isMerge(finding) && (finding.certainty === "possible" || finding.isByLooks === true);
}

/** Whether it is only about the servers of a datacenter that this one is federated with. */
function isElsewhere({ kind, finding, names }: Reason, check: Check, seen: Seen): boolean {
  const isRemote = (cluster = ""): boolean => seen.remote.includes(cluster);
  if (finding !== undefined)
    return (check === "servers" || check === "leader") && isRemote(finding.brief?.place);
  if (kind === "election")
    return seen.servers.every(({ cluster, leader }) => leader !== "" || isRemote(cluster));

  const remote = seen.down.filter(({ cluster }) => isRemote(cluster)).map(({ name }) => name);
  return names?.every((name) => remote.includes(name)) === true;
}

export function appliesTo(check: Check, { kind, remote, rings }: Seen): boolean {
  if (check === "servers" || check === "leader") return hasRaft(kind);
  if (check === "wan") return hasWanPool(kind) || remote.length > 0;
  return check !== "rings" || rings !== "none";
}

/** Whether a few clients that are down are all that keeps the cluster from being healthy. */
export function isCalm(reasons: readonly Reason[], seen: Seen): boolean {
  return (
    seen.down.length > 0 &&
    areFewClientsDown(seen) &&
    reasons.every(({ kind }) => kind === "failed" || kind === "suspect")
  );
}
