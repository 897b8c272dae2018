/** Members that advertise one address, or one that others can't reach. */
import { isLoopback, isUnspecified } from "../../base/address.ts";
import { msg } from "../../base/message.ts";
import { hostOf } from "../../view/ring.ts";
import { isPresent, type Member } from "../evidence/member.ts";
import type { MemberEvent } from "../evidence/memberEvents.ts";
import type { Detection, Detector } from "../verdict/finding.ts";
import { grouped, isRing, type Pool } from "../verdict/pools.ts";
import { namesOf } from "../verdict/words.ts";

/** Every host has Docker's default bridge, and can't reach that of another host. */
const DOCKER = /^172\.17\.0\./;

export const sharedAddress: Detector = {
  *inPool(pool) {
    // In a watched pool, an address is often reused before the member that had it has failed everywhere.
    const members = pool.members.filter((member) =>
      pool.isWatched
        ? isPresent(member) && isUnspecified(member.ip)
        : member.ip !== "" && (isPresent(member) || member.state === "failed"),
    );
    const local = members.filter(({ ip }) => isLoopback(ip));
    const remote = pool.present.filter(({ ip }) => ip !== "" && !isLoopback(ip));
    if (local[0] !== undefined && remote.length > local.length)
      yield {
        ...badAddress(local[0].ip, pool.from),
        sentence: msg`${namesOf(local)} ${local.length}{advertises|advertise} a loopback address, which members on other hosts can't reach.`,
        members: local,
      };
    // A catalog has no ports, and several agents may run on one host.
    const byAddress = grouped(
      members,
      ({ ip, port, name }) => `${ip} ${pool.isCatalog === true ? name : port}`,
    );
    for (const sharing of byAddress.values()) yield* atOneAddress(pool, sharing);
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

function* atOneAddress(pool: Pool, members: readonly Member[]): Generator<Detection> {
  const ip = members[0]?.ip ?? "";
  if (isUnspecified(ip)) yield { ...unspecified(ip, pool.from, members), members };
  else if (countNames(members) > 1 && members.some(isPresent) && !isRingRestart(pool, members, ip))
    yield {
      ...badAddress(ip, pool.from),
      certainty: members.filter(isPresent).length > 1 ? "certain" : "likely",
      sentence: msg`${namesOf(members)} advertise one address, ${ip}.`,
      checks: [msg`check whether the failed one still runs: its host may have taken the name of the other`],
      members,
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
