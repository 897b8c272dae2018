/**
 * The table from signals to causes, for all sources. Its order matters: once a row has explained a member,
 * the rows below see nothing by or about that member. So a member gets one finding, and the healthy members
 * that it accuses get none.
 */
import { memberByName } from "../evidence/member.ts";
import type { PoolSignals } from "../evidence/signals.ts";
import type { Detection } from "../verdict/finding.ts";
import { blockedBetweenGroups, linkCut, lossBetweenMembers } from "./betweenMembers.ts";
import { largePacketsDropped, tcpBlocked, udpBlocked, unreachableFromHere } from "./blockedPorts.ts";
import type { Cause, Found } from "./cause.ts";
import { clientsDown } from "./clientsDown.ts";
import { aloneInList, excluded } from "./cutOff.ts";
import { networkDown, serversDown } from "./down.ts";
import { missingKey } from "./missingKey.ts";
import { notJoined, split, viewsDiffer } from "./partitions.ts";
import { deadPeers, noLeader, notFollowing } from "./raftTroubles.ts";
import { crashLoop, flapping, vanished } from "./restarts.ts";
import { Tally } from "./tally.ts";
import {
  alwaysSuspected,
  datacenterUnreachable,
  silentWanServer,
  unreachableAddress,
} from "./unreachable.ts";
import { highLatency, lossSeenByPeers, lossSeenFromHere, slowMember } from "./unreliable.ts";

const CAUSES: readonly Cause[] = [
  missingKey, //            can't decrypt its peers, or is failed and uses another key than they do
  crashLoop, //             is started again and again at one address
  unreachableAddress, //    shows signs of life, but nothing answers at its address
  split, //                 running members list each other as failed
  excluded, //              answers this machine, but the others list it as gone
  aloneInList, //           lists all others as failed
  datacenterUnreachable, // no server of a datacenter answers in the WAN pool
  notJoined, //             lists that should agree have no member in common
  viewsDiffer, //           lists that should agree have only some members in common
  noLeader, //              the servers know no leader, or at most half of the voters run
  networkDown, //           all members of one network have failed together
  silentWanServer, //       is suspected in the WAN pool, and answers nothing
  serversDown, //           fewer servers run than the cluster should have
  notFollowing, //          a server gossips, but gets nothing from the leader
  deadPeers, //             Raft counts on a server that the pool doesn't list
  vanished, //              failed, was forgotten, and wasn't replaced
  highLatency, //           every answer is slow
  slowMember, //            answers, but sometimes late
  lossSeenFromHere, //      answers some pings and not others
  udpBlocked, //            answers over TCP only
  lossSeenByPeers, //       misses pings of several members, and they miss its pings
  lossBetweenMembers, //    answers this machine, but only some pings of other members
  blockedBetweenGroups, //  all answer this machine, but no ping passes between two groups of them
  linkCut, //               two members miss only each other's pings
  tcpBlocked, //            answers over UDP only
  largePacketsDropped, //   answers small pings only
  flapping, //              fails or is suspected again and again, for none of the reasons above
  clientsDown, //           a large share of the clients has failed, for none of the reasons above
  alwaysSuspected, //       has done so since its start, long before it was observed
  unreachableFromHere, //   answers the pool, but not this machine
];

export function findCauses(pool: PoolSignals): Detection[] {
  const byId = new Map<string, Detection>();
  let tally = new Tally(pool, new Set());
  for (const cause of CAUSES) {
    const explained = new Set(tally.explained);
    for (const found of cause(tally)) {
      const detection = toDetection(found, tally);
      if (!byId.has(detection.id)) byId.set(detection.id, detection);
      for (const member of [...found.members, ...(found.affected ?? [])]) explained.add(member);
    }
    if (explained.size > tally.explained.size) tally = new Tally(pool, explained);
  }
  return [...byId.values()];
}

function toDetection(
  { members, affected = [], toBeCertain = "", about, ...facts }: Found,
  tally: Tally,
): Detection {
  return {
    id: `${facts.kind}:${about ?? [...members].sort().join(",")}`,
    members: members.map((name) => tally.members.get(name) ?? memberByName(name)),
    who: tally.names(members.length > 0 ? members : affected),
    port: tally.port(members[0] ?? affected[0]),
    checks: typeof toBeCertain === "string" ? [] : [toBeCertain],
    ...facts,
  };
}
