/** The list of all detectors. */
import { clusterIds } from "../detectors/clusterIds.ts";
import { cutRaft } from "../detectors/cutRaft.ts";
import { declaredLanes } from "../detectors/declaredLanes.ts";
import { differentData } from "../detectors/differentData.ts";
import { failedStarts } from "../detectors/failedStarts.ts";
import { federation } from "../detectors/federation.ts";
import { foreignDatacenter } from "../detectors/foreignDatacenter.ts";
import { joinService } from "../detectors/joinService.ts";
import { lanWanMerge } from "../detectors/lanWanMerge.ts";
import { failedConnections, loggedCauses } from "../detectors/loggedCauses.ts";
import { loggedEffects } from "../detectors/loggedEffects.ts";
import { loneAlertmanager } from "../detectors/loneAlertmanager.ts";
import { massJoin } from "../detectors/massJoin.ts";
import { deadNameReturns, nameConflict } from "../detectors/nameConflict.ts";
import { outOfGossip, reservedName } from "../detectors/catalogNodes.ts";
import { namesInTwoCases } from "../detectors/namesInTwoCases.ts";
import { onePool } from "../detectors/onePool.ts";
import { oneSidedMerge } from "../detectors/oneSidedMerge.ts";
import { otherProduct } from "../detectors/otherProduct.ts";
import { poolClock } from "../detectors/poolClock.ts";
import { raftInLogs } from "../detectors/raftInLogs.ts";
import { mixedPeerIds, sharedRaft, strayRaftPeer } from "../detectors/raftPeers.ts";
import { refusedJoins } from "../detectors/refusedJoins.ts";
import { reusedAddress, stuckPods, twoReleases } from "../detectors/releases.ts";
import { ringInstances } from "../detectors/ringInstances.ts";
import { ringLogs } from "../detectors/ringLogs.ts";
import { ringMembers } from "../detectors/ringMembers.ts";
import { rpcAddress } from "../detectors/rpcAddress.ts";
import { serverSets } from "../detectors/serverSets.ts";
import { sharedAddress } from "../detectors/sharedAddress.ts";
import { sharedNodeId } from "../detectors/sharedNodeId.ts";
import { splitRaft } from "../detectors/splitRaft.ts";
import { refusingPeers, runsApart, silentAddress, vanished } from "../health/missingPeers.ts";
import type { Detector } from "../model/detector.ts";
import { blockedBetweenGroups, linkCut, lossBetweenMembers, lossOverWan } from "../health/betweenMembers.ts";
import { largePacketsDropped, tcpBlocked, udpBlocked, unreachableFromHere } from "../health/blockedPorts.ts";
import { clientsDown } from "../health/clientsDown.ts";
import { aloneInList, excluded } from "../health/cutOff.ts";
import { networkDown, serversDown } from "../health/down.ts";
import { missingKey } from "../health/missingKey.ts";
import { notReporting } from "../health/notReporting.ts";
import { notJoined, split, viewsDiffer } from "../health/partitions.ts";
import { brokenPaths, commitsStalled, repeatedElections } from "../health/failingWrites.ts";
import { deadPeers, movedVoters, noLeader, notFollowing } from "../health/raftTroubles.ts";
import { crashLoop, flapping } from "../health/restarts.ts";
import {
  alwaysSuspected,
  datacenterUnreachable,
  silentWanServer,
  unreachableAddress,
} from "../health/unreachable.ts";
import { highLatency, lossSeenByPeers, lossSeenFromHere, slowMember } from "../health/unreliable.ts";

/** Equally certain findings are shown in this order. Those that forbid firewall rules come first. */
export const DETECTORS: readonly Detector[] = [
  onePool,
  clusterIds,
  poolClock,
  lanWanMerge,
  sharedRaft,
  declaredLanes,
  serverSets,
  cutRaft,
  raftInLogs,
  otherProduct,
  oneSidedMerge,
  foreignDatacenter,
  twoReleases,
  ringMembers,
  ringLogs,
  massJoin,
  federation,
  // What is wrong with a pool, whether it has merged or not.
  splitRaft,
  differentData,
  failedStarts,
  ringInstances,
  nameConflict,
  sharedNodeId,
  reservedName,
  outOfGossip,
  namesInTwoCases,
  reusedAddress,
  joinService,
  sharedAddress,
  rpcAddress,
  stuckPods,
  failedConnections,
  { inSignals: missingKey }, //            can't decrypt its peers, or is failed and uses another key than they do
  { inSignals: crashLoop }, //             is started again and again at one address
  { inSignals: unreachableAddress }, //    shows signs of life, but nothing answers at its address
  { inSignals: split }, //                 running members list each other as failed
  { inSignals: excluded }, //              answers this machine, but the others list it as gone
  { inSignals: aloneInList }, //           lists all others as failed
  { inSignals: datacenterUnreachable }, // no server of a datacenter answers in the WAN pool
  { inSignals: notJoined }, //             lists that should agree have no member in common
  { inSignals: viewsDiffer }, //           lists that should agree have only some members in common
  { inSignals: noLeader }, //              the servers know no leader, or at most half of the voters run
  { inSignals: repeatedElections }, //     the leader changes more often than a rolling restart explains
  { inSignals: commitsStalled }, //        most voters stand still behind the leader
  { inSignals: brokenPaths }, //           an agent's requests don't reach a leader
  { inSignals: networkDown }, //           all members of one network have failed together
  { inSignals: silentWanServer }, //       is suspected in the WAN pool, and answers nothing
  { inSignals: serversDown }, //           fewer servers run than the cluster should have
  { inSignals: notFollowing }, //          a server gossips, but gets nothing from the leader
  { inSignals: movedVoters }, //           Raft has a running voter at an old address
  { inSignals: deadPeers }, //             Raft counts on a server that the pool doesn't list
  { inSignals: vanished }, //              is no longer listed, and wasn't replaced
  { inSignals: silentAddress }, //         is in DNS, but was never seen
  { inSignals: runsApart }, //             is in DNS and answers, but isn't listed
  { inSignals: refusingPeers }, //         was named, and has another label or key
  { inSignals: highLatency }, //           every answer is slow
  { inSignals: slowMember }, //            answers, but sometimes late
  { inSignals: lossSeenFromHere }, //      answers some pings and not others
  { inSignals: udpBlocked }, //            answers over TCP only
  { inSignals: lossSeenByPeers }, //       misses pings of several members, and they miss its pings
  { inSignals: lossBetweenMembers }, //    answers this machine, but only some pings of other members
  { inSignals: lossOverWan }, //           one datacenter is at an end of all missed pings
  { inSignals: blockedBetweenGroups }, //  all answer this machine, but no ping passes between two groups of them
  { inSignals: linkCut }, //               two members miss only each other's pings
  { inSignals: tcpBlocked }, //            answers over UDP only
  { inSignals: largePacketsDropped }, //   answers small pings only
  { inSignals: flapping }, //              fails or is suspected again and again
  { inSignals: clientsDown }, //           a large share of the clients has failed
  { inSignals: notReporting }, //          gossips, but its updates no longer reach the servers
  { inSignals: alwaysSuspected }, //       has been suspected since its start, long before it was observed
  { inSignals: unreachableFromHere }, //   answers the pool, but not this machine
  strayRaftPeer,
  mixedPeerIds,
  refusedJoins,
  deadNameReturns,
  loggedCauses,
  loggedEffects,
  loneAlertmanager,
];
