/** The live check that follows up on a log, with the addresses that the texts have. */
import { formatAddress, isUnspecified, parseIp, subnetOf } from "../../base/address.ts";
import { hasRaft, PRODUCTS, type PoolType } from "../../base/products.ts";
import { quoteIfNeeded } from "../../base/shell.ts";
import { factsOf } from "../evidence/memberEvents.ts";
import { askFor } from "../model/checks.ts";
import type { Pools } from "../model/pools.ts";

/** Through the local agent's API, the check tries the leader, the followers, and other datacenters. */
export function checkOfRequests(all: Pools): string {
  return hasRaft(all.program) ? "lanekeeper check-pool" : checkOfGossip(all);
}

/** Agents of Consul and Serf are named after their hosts by default. A dot may begin a datacenter's name. */
const HOST_NAME = /^[a-z][a-z\d-]*$/i;

/** Pings the members. It enters the pool through another one than `member`, which may not answer. */
export function checkOfGossip(all: Pools, member = "", loggedBy: PoolType = "lan"): string {
  const { program } = all;
  if (PRODUCTS[program].makesOwnKey) return askFor(program).members.command;

  const known = addressesIn(all);
  const target = known.find(({ name }) => name === member);
  const poolType = target?.poolType ?? loggedBy;
  const entrance = known.find((each) => each.poolType === poolType && each.name !== member) ?? target;

  const { gossipPort, wanPort, isTcpOnly } = PRODUCTS[program];
  const isWan = poolType === "wan" && wanPort !== undefined;
  const usualPort = isWan ? wanPort : gossipPort;
  const check = `lanekeeper check-pool${isTcpOnly ? " --ring" : ""}${isWan ? " --plane wan" : ""}`;

  if (entrance === undefined) {
    const isHost = ["consul", "serf", "memberlist"].includes(program) && HOST_NAME.test(member);
    return `${check} ${isHost ? member : "HOST"}:${program === "memberlist" ? "PORT" : usualPort}`;
  }

  const address = formatAddress({ ip: entrance.ip, port: entrance.port || usualPort });
  const ranges = new Set([entrance, target ?? entrance].map(({ ip }) => subnetOf(ip)));
  // Stays English: it is a command.
  return `${check} ${quoteIfNeeded(address)} --cidr ${[...ranges].join(",")}`;
}

/** The gossip addresses in the lists, and then those in the logs, which have no port. */
function addressesIn({ pools, evidence }: Pools) {
  const listed = pools
    .filter(({ ring = "members" }) => ring === "members")
    .flatMap(({ present, poolType }) => present.map(({ name, ip, port }) => ({ name, ip, port, poolType })));
  const logged = evidence.logs
    .filter(({ isOutdated }) => !isOutdated)
    .flatMap((log) => [...factsOf(log, "memberJoined"), ...factsOf(log, "memberFailed")])
    .map(({ name, ip, poolType = "lan" }) => ({ name, ip, port: 0, poolType }));
  return [...listed, ...logged].filter(({ ip }) => parseIp(ip).ok && !isUnspecified(ip));
}
