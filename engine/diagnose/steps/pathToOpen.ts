/**
 * Works out which traffic a firewall may be blocking, for a problem whose advice (`step`) is to check the network.
 * `firstStep.ts` attaches the result to the problem, so that the report can offer firewall rules that let that traffic
 * through.
 *
 * The result has the kind of traffic and its two ends, `at` and `to`:
 *
 *     UDP doesn't reach web-2 in datacenter fra     { traffic: "udp", at: ["web-2.fra"], to: [] }
 *     the servers of fra don't reach those of ams   { traffic: "wan", at: ["ams"], to: ["fra"] }
 *
 * `to: []` stands for everybody who talks to `at`, and `at: []` for all members.
 */
import { hasRaft, hasWanPool, poolKindOf } from "../../base/products.ts";
import { HERE, type ClosedPath, type PathTraffic } from "../../view/kinds/closedPath.ts";
import type { FirstStep } from "../../view/kinds/findingKinds.ts";
import { fullName } from "../../view/kinds/subject.ts";
import { clusterName } from "../evidence/member.ts";
import type { Candidate } from "../model/finding.ts";

/**
 * The traffic that each piece of advice is about:
 * - "udp", "tcp": gossip over that protocol, on its way in to `at`
 * - "gossip": both protocols, in both directions
 * - "rpc": Raft and requests, on the servers' RPC port
 * - "wan": everything between the servers of different datacenters
 *
 * Advice for a pool that has split in two isn't listed, so it gets no rules: the split may be intended.
 */
const TRAFFIC_OF: Partial<Record<FirstStep, PathTraffic>> = {
  openUdp: "udp",
  checkUdpAtBothEnds: "udp",
  openTcp: "tcp",
  reconnectMember: "gossip",
  correctAddress: "gossip",
  readUptime: "gossip",
  checkLink: "gossip",
  checkThisMachine: "gossip",
  reachFollower: "rpc",
  openRpc: "rpc",
  checkRpcPath: "rpc",
  checkForwarding: "wan",
  openWanPort: "wan",
  checkWanLink: "wan",
  checkRoute: "wan",
};

/** With more members than this, `at` is [] (all members), because the suggested command would be unreadable. */
const NAMES_MAX = 10;

/** `candidate` is the detected problem. Undefined if firewall rules wouldn't help. */
export function pathToOpen(candidate: Candidate, step: FirstStep): ClosedPath | undefined {
  const { kind, subject, members, affected = [], program } = candidate;
  // `members` are those at fault. If none is known to be, use those that suffer from the problem.
  const concerned = members.length > 0 ? members : affected;
  const traffic = trafficOf(candidate, step);

  // A peer that refuses our label or gossip key has received our packets, so no firewall is in the way.
  if (traffic === undefined || candidate.refuses !== undefined) return undefined;

  // In `between: ["fra", "ams"]`, fra is the datacenter that can't reach the other.
  if (subject.kind === "link") return { traffic, at: [subject.between[1]], to: [subject.between[0]] };
  if (subject.kind === "datacenter") return { traffic, at: [subject.name], to: [] };

  const names = concerned.map((member) => fullName(member.name, hasRaft(program) ? clusterName(member) : ""));
  // "linkCut": two members can't reach each other. "thisMachine": Lanekeeper's own machine (`HERE`) is the other end.
  if (kind === "linkCut" && members.length === 2)
    return { traffic, at: names.slice(0, 1), to: names.slice(1) };
  return { traffic, at: names.length > NAMES_MAX ? [] : names, to: kind === "thisMachine" ? [HERE] : [] };
}

function trafficOf({ program, scope, plane }: Candidate, step: FirstStep): PathTraffic | undefined {
  const usual = TRAFFIC_OF[step];
  if (usual === "rpc") return usual;
  // Gossip in a WAN pool counts as "wan".
  if (usual !== undefined && hasWanPool(poolKindOf(program)) && plane === "wan") return "wan";

  // With `scope` "paths", UDP is lost between certain members, and either end may be dropping it. So return "gossip",
  // whose rules are for both ends.
  return usual === "udp" && scope === "paths" ? "gossip" : usual;
}
