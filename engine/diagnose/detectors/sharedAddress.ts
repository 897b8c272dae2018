/** Members that advertise one address, or one that others can't reach. */
import { isLoopback, isUnspecified } from "../../base/address.ts";
import { groupBy } from "../../base/collections.ts";
import { msg } from "../../base/message.ts";
import { isInPool } from "../../view/memberStates.ts";
import { hostOf } from "../../view/ring.ts";
import { laterArrivals } from "../evidence/arrivals.ts";
import { isPresent, type Member } from "../evidence/member.ts";
import type { MemberEvent } from "../evidence/memberEvents.ts";
import type { Detection, Detector } from "../verdict/finding.ts";
import { grouped, isRing, type Pool } from "../verdict/pools.ts";
import { namesOf } from "../verdict/words.ts";

/** Docker's default bridge network. Every host has the same range, and can't reach it on another host. */
const DOCKER = /^172\.17\.0\./;

export const sharedAddress: Detector = {
  *inPool(pool) {
    const members = pool.members.filter(({ ip, state }) => ip !== "" && isInPool(state));
    const local = members.filter(({ ip }) => isLoopback(ip));
    const isRemote = ({ ip }: Member): boolean => ip !== "" && !isLoopback(ip);
    if (local[0] !== undefined && pool.present.filter(isRemote).length > local.length)
      yield {
        ...badAddress(local[0].ip, pool.from),
        sentence: msg`${namesOf(local)} ${local.length}{advertises|advertise} a loopback address, which members on other hosts can't reach.`,
        members: local,
      };
    for (const [ip, onHost] of grouped(members, (member) => member.ip)) {
      if (isUnspecified(ip)) yield { ...unspecified(ip, pool.from, onHost), members: onHost };
      // A catalog has no ports, and several agents may run on one host.
      else if (onHost.length > 1 && pool.isCatalog !== true)
        for (const sharing of groupBy(onHost, ({ port }) => port).values())
          yield* atOneAddress(pool, sharing, ip);
    }
  },
  // A log names no ports, so only addresses that can't be a member's own count.
  *inLog({ from, facts }) {
    const events = facts
      .filter((fact): fact is MemberEvent => "name" in fact && "ip" in fact && fact.poolType !== "wan")
      .filter(({ ip }) => isUnspecified(ip) || DOCKER.test(ip))
      // Consul's servers join the WAN pool as `node.dc`, from the same address.
      .map(({ name, ip }) => ({ name: name.split(".", 1)[0] ?? "", ip }));
    for (const [ip, sharing] of grouped(events, (event) => event.ip)) {
      if (isUnspecified(ip)) yield unspecified(ip, from, sharing);
      else if (countNames(sharing) > 1)
        yield {
          ...badAddress(ip, from),
          sentence: msg`${namesOf(sharing)} advertise one address of Docker's bridge, ${ip}.`,
          checks: ["members"],
        };
    }
  },
};

function* atOneAddress(pool: Pool, members: readonly Member[], ip: string): Generator<Detection> {
  if (countNames(members) < 2 || !members.some(isPresent) || isRingRestart(pool, members, ip)) return;
  // A member that arrives or moves often gets an address whose last owner is still listed.
  if (laterArrivals(pool, members).length > 0 || members.some(({ hasMoved }) => hasMoved)) return;
  if (isRename(pool, members, ip)) yield renamed(pool, members, ip);
  else
    yield {
      ...badAddress(ip, pool.from),
      certainty:
        members.filter((member) => isPresent(member) && member.port !== 0).length > 1 ? "certain" : "likely",
      sentence: msg`${namesOf(members)} advertise one address, ${ip}.`,
      checks: [msg`check whether the failed one still runs: its host may have taken the name of the other`],
      members,
    };
}

/** Every machine of VirtualBox has this address. */
const VIRTUALBOX = "10.0.2.15";

/** One living name and one failed one, at an address that only one host has. */
function isRename(pool: Pool, members: readonly Member[], ip: string): boolean {
  if (isRing(pool) || DOCKER.test(ip) || isLoopback(ip) || ip === VIRTUALBOX) return false;
  return countNames(members) === 2 && members.filter(isPresent).length === 1;
}

function renamed({ from }: Pool, members: readonly Member[], ip: string): Detection {
  const old = members.filter((member) => !isPresent(member));
  return {
    ...badAddress(ip, from),
    kind: "renamed",
    sentence: msg`${namesOf(old)} has failed, and ${namesOf(members.filter(isPresent))} runs at its address, ${ip}: the host was renamed, or the address was reused.`,
    members: old,
  };
}

/** A ring's member gets a new name at each start, and is listed under both for a while. */
function isRingRestart(pool: Pool, members: readonly Member[], ip: string): boolean {
  if (!isRing(pool)) return false;
  const hosts = new Set(members.map(({ name }) => hostOf(name))).size;
  const isAlertmanager = pool.program === "alertmanager";
  if ((DOCKER.test(ip) || isLoopback(ip)) && hosts > (isAlertmanager ? 2 : 1)) return false;
  return isAlertmanager || pool.ring === "instances" || hosts < members.length;
}

function countNames(members: readonly { readonly name: string }[]): number {
  return new Set(members.map(({ name }) => name)).size;
}

function badAddress(ip: string, from: string): Omit<Detection, "sentence"> {
  return {
    id: `address/${ip}`,
    kind: "sharedAddress",
    certainty: "likely",
    evidence: [from],
  };
}

function unspecified(ip: string, from: string, members: readonly { readonly name: string }[]): Detection {
  return {
    ...badAddress(ip, from),
    certainty: "certain",
    sentence: msg`${namesOf(members)} ${countNames(members)}{advertises|advertise} ${ip}, where no member can be reached.`,
  };
}
