/** Members that advertise one address, or one that others can't reach. */
import { isDockerBridge, isLoopback, isUnspecified } from "../../base/address.ts";
import { msg } from "../../base/message.ts";
import { hasWanPool, poolKindOf } from "../../base/products.ts";
import { CLI } from "../../view/text/commandWords.ts";
import { isInPool } from "../../view/members/memberStates.ts";
import { hostOf } from "../../view/members/ringRoles.ts";
import { laterArrivals } from "../evidence/arrivals.ts";
import { isPasted } from "../evidence/evidence.ts";
import { clusterName, isClient, isPresent, type Member } from "../evidence/member.ts";
import type { LoggedMemberEvent } from "../evidence/memberEvents.ts";
import { aboutMembers, aboutNames } from "../evidence/subjects.ts";
import type { Detector } from "../model/detector.ts";
import type { Detection } from "../model/finding.ts";
import { grouped, isRing, type Pool, type Pools } from "../model/pools.ts";
import { namesOf } from "../model/words.ts";

/** Every machine of VirtualBox has this address. */
const VIRTUALBOX = "10.0.2.15";

export const sharedAddress: Detector = {
  *inPool(pool, all) {
    const members = pool.members.filter(({ ip, state }) => ip !== "" && isInPool(state));
    yield* onLoopback(pool, members);

    for (const [ip, onHost] of grouped(members, (member) => member.ip)) {
      if (isUnspecified(ip))
        yield { ...unspecified(ip, pool.from, onHost), subject: aboutMembers(onHost), members: onHost };
      // A catalog has no ports, and several agents may run on one host.
      else if (onHost.length > 1 && pool.isCatalog !== true)
        for (const sharing of Map.groupBy(onHost, ({ port }) => port).values())
          yield* atOneAddress(ip, sharing, pool, all);
    }
  },

  // A log names no ports, so only addresses that can't be a member's own count.
  *inLog({ from, facts }) {
    const events = facts
      .filter((fact): fact is LoggedMemberEvent => "name" in fact && "ip" in fact && fact.plane !== "wan")
      .filter(({ ip }) => isUnspecified(ip) || isDockerBridge(ip))
      // Consul's servers join the WAN pool as `node.dc`, from the same address.
      .map(({ name, ip }) => ({ name: name.split(".", 1)[0] ?? "", ip }));
    for (const [ip, sharing] of grouped(events, (event) => event.ip)) {
      if (isUnspecified(ip)) yield unspecified(ip, from, sharing);
      else if (countNames(sharing) > 1)
        yield {
          ...badAddress(ip, from),
          subject: aboutNames(sharing.map(({ name }) => name)),
          sentence: msg`${namesOf(sharing)} advertise one address of Docker's bridge, ${ip}.`,
          checks: ["members"],
        };
    }
  },
};

/** web-3 is at 127.0.0.1, while most members are on other hosts. */
function* onLoopback({ from, present }: Pool, members: readonly Member[]): Generator<Detection> {
  const local = members.filter(({ ip }) => isLoopback(ip));
  const [ip] = local.map((member) => member.ip).sort();
  if (ip === undefined) return;

  const remote = present.filter((member) => member.ip !== "" && !isLoopback(member.ip));
  if (remote.length <= local.length) return;
  yield {
    ...badAddress(ip, from),
    sentence: msg`${namesOf(local)} ${local.length}{advertises|advertise} a loopback address, which members on other hosts can't reach.`,
    subject: aboutMembers(local),
    members: local,
  };
}

function* atOneAddress(ip: string, members: readonly Member[], pool: Pool, all: Pools): Generator<Detection> {
  const living = members.filter(isPresent);
  const failed = members.filter((member) => !isPresent(member));
  if (countNames(members) < 2 || living.length === 0 || isRingRestart(pool, members, ip)) return;

  // We saw web-9 arrive or move here, while the address's last owner is still listed.
  if (laterArrivals(pool, members).length > 0 || members.some(({ hasMoved }) => hasMoved)) return;

  const isOfOneHost = !isRing(pool) && !isDockerBridge(ip) && !isLoopback(ip) && ip !== VIRTUALBOX;

  // srv-1.fra and srv-1.ams have one pod address. A live pool shows by itself whether they reach each other.
  if (isOfOneHost && mayBeBehindGateways(members, pool)) {
    if (isPasted(all.evidence))
      yield {
        ...badAddress(ip, pool.from),
        certainty: "possible",
        subject: aboutMembers(members),
        sentence: msg`${namesOf(members)} advertise one address, ${ip}. That is right only if mesh gateways connect their datacenters.`,
        checks: [msg`run ${CLI.checkPool} with the URL of a server`],
        members,
      };
    return;
  }

  // web-4 and web-7 were terminated, and web-9 got their address.
  const haveOneId = members.every(
    ({ agent }) => agent.nodeId !== "" && agent.nodeId === living[0]?.agent.nodeId,
  );
  const isTakenOver = (isOfOneHost || (haveOneId && ip !== VIRTUALBOX)) && living.length === 1;
  if (isTakenOver && failed.every((old) => isClient(old) && !isInTheWay(old, living, all))) return;

  // srv-old has failed and srv-new runs. The old name may still have a vote, or keep the new one from joining.
  if (isTakenOver && countNames(failed) === 1) {
    const sentence = msg`${namesOf(failed)} has failed, and ${namesOf(living)} runs at its address, ${ip}: the host was renamed, or the address was reused.`;
    yield {
      ...badAddress(ip, pool.from),
      kind: "renamed",
      subject: aboutMembers(failed),
      sentence,
      members: failed,
      successor: living[0]?.name ?? "",
      plane: pool.plane,
    };
    return;
  }

  // srv-old was restarted as srv-new a moment ago, and hasn't been missed yet.
  if (isOfOneHost && haveOneId && living.length === 2) {
    yield {
      ...badAddress(ip, pool.from),
      kind: "renamed",
      certainty: "possible",
      subject: aboutMembers(living),
      sentence: msg`${namesOf(living)} have one address, ${ip}, and one node ID: an agent was just renamed, or its host cloned.`,
      checks: ["members"],
      members: living,
    };
    return;
  }

  // web-1 and web-2 both advertise 172.17.0.2:8301.
  yield {
    ...badAddress(ip, pool.from),
    subject: aboutMembers(members),
    plane: pool.plane,
    certainty: living.filter(({ port }) => port !== 0).length > 1 ? "certain" : "likely",
    sentence: msg`${namesOf(members)} advertise one address, ${ip}.`,
    checks: [msg`check whether the failed one still runs: its host may have taken the name of the other`],
    members,
  };
}

/** Mesh gateways route by name, so the networks of two datacenters may overlap. */
function mayBeBehindGateways(members: readonly Member[], { program, plane }: Pool): boolean {
  return (
    hasWanPool(poolKindOf(program)) &&
    plane === "wan" &&
    new Set(members.map(clusterName)).size === members.length
  );
}

/** Whether the new name has the node ID of the old one, or a log complains about that: "Member 'web-old' has…". */
function isInTheWay(old: Member, [living]: readonly Member[], { evidence }: Pools): boolean {
  if (old.agent.nodeId !== "" && old.agent.nodeId === living?.agent.nodeId) return true;
  return evidence.warnings.some(
    ({ severity, first }) => severity === "error" && first.text.includes(`'${old.name}'`),
  );
}

/** A ring's member gets a new name at each start, and is listed under both for a while. */
function isRingRestart(pool: Pool, members: readonly Member[], ip: string): boolean {
  if (!isRing(pool)) return false;
  const hosts = new Set(members.map(({ name }) => hostOf(name))).size;
  const isAlertmanager = pool.program === "alertmanager";
  if ((isDockerBridge(ip) || isLoopback(ip)) && hosts > (isAlertmanager ? 2 : 1)) return false;
  return isAlertmanager || pool.ring === "instances" || hosts < members.length;
}

function countNames(members: readonly { readonly name: string }[]): number {
  return new Set(members.map(({ name }) => name)).size;
}

function badAddress(ip: string, from: string): Omit<Detection, "sentence" | "subject"> {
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
    subject: aboutNames(members.map(({ name }) => name)),
    certainty: "certain",
    sentence: msg`${namesOf(members)} ${countNames(members)}{advertises|advertise} ${ip}, where no member can be reached.`,
  };
}
