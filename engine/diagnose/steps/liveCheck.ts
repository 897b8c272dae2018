/**
 * Builds the command that checks the running cluster, because a log can't show whether a trouble still exists.
 * `effects.ts` puts it into the first step. The addresses come from the pasted member lists and logs.
 *
 * For example, if a log suspects web-7 (10.1.0.7), and a list also has srv-1 at 10.1.0.1:8301, the command is:
 *
 *     lanekeeper check-pool 10.1.0.1:8301 --cidr 10.1.0.0/24
 */
import { formatAddress, isUnspecified, parseIp, subnetOf } from "../../base/address.ts";
import { hasRaft, PRODUCTS, type Plane } from "../../base/products.ts";
import { quoteIfNeeded } from "../../base/shell.ts";
import { factsOf } from "../evidence/memberEvents.ts";
import { askFor } from "../model/checks.ts";
import type { Pools } from "../model/pools.ts";

/**
 * The command for failed requests. For Consul and Nomad, `check-pool` without an address uses the local agent's API,
 * and tries the leader, the followers, and other datacenters. Other products get the check of gossip.
 */
export function checkOfRequests(all: Pools): string {
  return hasRaft(all.program) ? "lanekeeper check-pool" : checkOfGossip(all);
}

/**
 * A member name that can serve as a host name: by default, Consul and Serf name agents after their hosts. Names with a
 * dot don't match, because the rest may be a datacenter, as in srv-1.fra.
 */
const HOST_NAME = /^[a-z][a-z\d-]*$/i;

/**
 * The command that pings the pool's members. `member` is the one that the log complains about. It may not answer, so
 * the command enters the pool through another member if one is known. `loggedBy` is the pool (LAN or WAN) that logged
 * the line.
 */
export function checkOfGossip(all: Pools, member = "", loggedBy: Plane = "lan"): string {
  const { program } = all;
  // Users of Docker Swarm and MetalLB don't have the gossip key that pings need, so they get a command that shows
  // members.
  if (PRODUCTS[program].makesOwnKey) return askFor(program).members.command;

  // `target` is the member that the log complains about. `entrance` is the member whose address goes into the command.
  const known = addressesIn(all);
  const target = known.find(({ name }) => name === member);
  const plane = target?.plane ?? loggedBy;
  const entrance = known.find((each) => each.plane === plane && each.name !== member) ?? target;

  const { gossipPort, wanPort, isTcpOnly } = PRODUCTS[program];
  const isWan = plane === "wan" && wanPort !== undefined;
  const usualPort = isWan ? wanPort : gossipPort;
  const check = `lanekeeper check-pool${isTcpOnly ? " --ring" : ""}${isWan ? " --plane wan" : ""}`;

  if (entrance === undefined) {
    const isHost = ["consul", "serf", "memberlist"].includes(program) && HOST_NAME.test(member);
    return `${check} ${isHost ? member : "HOST"}:${program === "memberlist" ? "PORT" : usualPort}`;
  }

  const address = formatAddress({ ip: entrance.ip, port: entrance.port || usualPort });
  const ranges = new Set([entrance, target ?? entrance].map(({ ip }) => subnetOf(ip)));
  // Stays English, since a shell command must not be translated.
  return `${check} ${quoteIfNeeded(address)} --cidr ${[...ranges].join(",")}`;
}

/** All usable gossip addresses: first those in member lists, then those in logs. Logs have no port, so theirs is 0. */
function addressesIn({ pools, evidence }: Pools) {
  const listed = pools
    .filter(({ ring = "members" }) => ring === "members")
    .flatMap(({ present, plane }) => present.map(({ name, ip, port }) => ({ name, ip, port, plane })));
  const logged = evidence.logs
    .filter(({ isOutdated }) => !isOutdated)
    .flatMap((log) => [...factsOf(log, "memberJoined"), ...factsOf(log, "memberFailed")])
    .map(({ name, ip, plane = "lan" }) => ({ name, ip, port: 0, plane }));
  return [...listed, ...logged].filter(({ ip }) => parseIp(ip).ok && !isUnspecified(ip));
}
