/**
 * If the advice for a problem (its "first step") is to check a firewall, this works out which traffic must get through, and
 * between whom. `firstStep.ts` attaches the result to the problem, so that the report can offer rules that open the ports. A
 * `Candidate` is the problem as it was detected.
 *
 * For example, the step `openUdp` for web-2 in datacenter fra gives `{ traffic: "udp", at: ["web-2.fra"], to: [] }`. `at`
 * and `to` are the two ends. An empty `at` means all members, and an empty `to` means all that exchange this traffic with
 * `at`. `HERE` is the machine that runs Lanekeeper.
 */
import { hasRaft, hasWanPool, poolKindOf } from "../../base/products.ts";
import { HERE, type ClosedPath, type PathTraffic } from "../../view/kinds/closedPath.ts";
import type { FirstStep } from "../../view/kinds/findingKinds.ts";
import { fullName } from "../../view/kinds/subject.ts";
import { clusterName } from "../evidence/member.ts";
import type { Candidate } from "../model/finding.ts";

/** The traffic that each step is about. The steps for a split pool are left out, because the split may be intended. */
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
  openWanPort: "wan",
  checkWanLink: "wan",
  checkRoute: "wan",
};

/** The most members that a path names. More would make the command unreadable, so the path is then for all members. */
const NAMES_MAX = 10;

export function pathToOpen(candidate: Candidate, step: FirstStep): ClosedPath | undefined {
  const { kind, subject, members, affected = [], program } = candidate;
  const concerned = members.length > 0 ? members : affected;
  const traffic = trafficOf(candidate, step);

  // A peer that refuses our label or gossip key has received our packets, so no firewall is in the way.
  if (traffic === undefined || candidate.refuses !== undefined) return undefined;

  if (subject.kind === "link") return { traffic, at: [subject.between[1]], to: [subject.between[0]] };
  if (subject.kind === "datacenter") return { traffic, at: [subject.name], to: [] };

  const names = concerned.map((member) => fullName(member.name, hasRaft(program) ? clusterName(member) : ""));
  if (kind === "linkCut" && members.length === 2)
    return { traffic, at: names.slice(0, 1), to: names.slice(1) };
  return { traffic, at: names.length > NAMES_MAX ? [] : names, to: kind === "thisMachine" ? [HERE] : [] };
}

function trafficOf({ kind, program, scope, poolType }: Candidate, step: FirstStep): PathTraffic | undefined {
  const usual = TRAFFIC_OF[step];
  if (usual === "rpc") return kind === "forwardingFails" ? "wan" : usual;
  if (usual !== undefined && hasWanPool(poolKindOf(program)) && poolType === "wan") return "wan";

  // "udp" opens the port at one end only. If UDP is lost between members, either end may drop it, and "gossip" opens
  // both.
  return usual === "udp" && scope === "paths" ? "gossip" : usual;
}
