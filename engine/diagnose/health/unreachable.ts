/** Members that are running but can't be reached at the address that they advertise. */
import { msg, type Message } from "../../base/message.ts";
import { PRODUCTS } from "../../base/products.ts";
import { isDown } from "../../view/members/memberStates.ts";
import { isServer } from "../evidence/member.ts";
import type { HealthMember } from "../evidence/signals.ts";
import { aboutDatacenter } from "../evidence/subjects.ts";
import type { NamedDetection } from "../model/detector.ts";
import { doubtsAbout, otherClusters } from "./sharedWords.ts";
import { withPingedCuts } from "./pingedCuts.ts";
import {
  isContact,
  isRunningUnreached,
  isSignOfLife,
  isSilent,
  isTimingOutAlive,
  reachedBy,
  reachedOverTcpBy,
} from "./silence.ts";
import { isUnanswered, type Tally } from "../model/tally.ts";
import { behindCuts, isStopped, namesIn, wanCuts, type WanCut } from "./wanCuts.ts";

/** Addresses that usually work only on their own host. */
const HOST_LOCAL: readonly (readonly [RegExp, () => Message])[] = [
  [/^172\.17\./, () => msg`Docker's default bridge network`],
  [/^10\.0\.2\.15$/, () => msg`VirtualBox's NAT network`],
  [/^(127\.|::1$)/, () => msg`the loopback network`],
  [/^(0\.0\.0\.0|::)$/, () => msg`no network`],
];

export function unreachableAddress(tally: Tally): NamedDetection[] {
  // web-3 advertises 172.17.0.2, and the others miss it.
  const troubled = tally.pool.members.filter(
    ({ name, state }) => isDown(state) || tally.about(name).length > 0,
  );
  const local = HOST_LOCAL.flatMap(([pattern]) => unreachedIn(tally, troubled, pattern));

  // web-3 advertises fd00::3 in a pool of IPv4 addresses.
  const ofOtherFamily = inOtherFamily(tally, troubled).filter((name) => !local.includes(name));

  // Its address looks fine, but nothing answers there. A whole datacenter is for `datacenterUnreachable`.
  const lost = behindCuts(tally);
  const others = tally.subjects.filter(
    (name) =>
      !local.includes(name) &&
      !ofOtherFamily.includes(name) &&
      !lost.has(name) &&
      isRunningUnreached(tally, name),
  );
  return [
    ...(local.length > 0 ? [hostLocalAddress(tally, local)] : []),
    ...ofOtherFamily.map((member) => otherFamily(tally, member)),
    ...others.map((member) => deadAddress(tally, member)),
  ];
}

function hostLocalNetwork(tally: Tally, member: string): Message {
  const { ip = "" } = tally.members.get(member) ?? {};
  const [, networkName] = HOST_LOCAL.find(([pattern]) => pattern.test(ip)) ?? [];
  return networkName?.() ?? "";
}

/** Unreachable members in a host-local network. None if half the healthy members use it too, as on a single host. */
function unreachedIn(tally: Tally, troubled: readonly HealthMember[], network: RegExp): string[] {
  const { members } = tally.pool;
  const unreached = troubled
    .filter(
      ({ name, ip }) => network.test(ip) && !tally.explained.has(name) && !tally.about(name).some(isContact),
    )
    .map(({ name }) => name)
    .filter((name) => tally.isDoubted(name) || tally.peerProbes(name).some(isUnanswered));
  if (unreached.length === 0) return [];

  const healthy = members.filter(({ name, ip }) => ip !== "" && !tally.isDoubted(name));
  if (healthy.length === 0) return unreached.filter((name) => isTimingOutAlive(tally, name));
  return 2 * healthy.filter(({ ip }) => !network.test(ip)).length > healthy.length ? unreached : [];
}

function hostLocalAddress(tally: Tally, members: readonly string[]): NamedDetection {
  return {
    kind: "unreachableAddress",
    certainty: members.some((member) => tally.count("returned", member) > 0) ? "likely" : "possible",
    members,
    sentence: msg`${tally.described(members)} ${members.length}{advertises an address|advertise addresses}
      that other hosts can't reach.`,
    evidence: members
      .slice(0, 3)
      .flatMap((member) => [
        msg`${tally.address(member)} belongs to ${hostLocalNetwork(tally, member)}.`,
        ...doubtsAbout(tally, member),
      ]),
    toBeCertain: msg`Try to connect to ${tally.address(members[0] ?? "")} from another member's host.`,
    scope: "host",
  };
}

function familyOf(ip: string): 4 | 6 {
  return ip.includes(":") ? 6 : 4;
}

/**
 * The members that the pool misses, and whose IP family none of its healthy members has. Hosts with both families can mix
 * them, so a member doesn't count if a peer reaches it, if it has stopped, or if it is a server without a sign of life.
 */
function inOtherFamily(tally: Tally, troubled: readonly HealthMember[]): string[] {
  const healthy = tally.pool.members.filter(
    ({ name, ip, state }) => ip !== "" && state === "alive" && !tally.isDoubted(name),
  );
  const [family, another] = new Set(healthy.map(({ ip }) => familyOf(ip)));
  if (family === undefined || another !== undefined) return [];

  return troubled
    .filter((member) => member.ip !== "" && familyOf(member.ip) !== family)
    .filter((member) => !isServer(member) || showsLife(tally, member.name))
    .map(({ name }) => name)
    .filter((name) => tally.isDoubted(name) && !tally.explained.has(name))
    .filter((name) => !tally.wasStopped(name) && reachedBy(tally, name).length === 0);
}

function showsLife(tally: Tally, member: string): boolean {
  return tally.about(member).some((signal) => isContact(signal) || isSignOfLife(signal));
}

function otherFamily(tally: Tally, member: string): NamedDetection {
  const own = familyOf(tally.members.get(member)?.ip ?? "");
  return {
    kind: "unreachableAddress",
    certainty: showsLife(tally, member) ? "likely" : "possible",
    members: [member],
    sentence: msg`${tally.names([member])} advertises the IPv${own} address ${tally.address(member)}, but its pool gossips over IPv${own === 4 ? 6 : 4}.`,
    evidence: doubtsAbout(tally, member),
    toBeCertain: msg`Check that its agent runs, and try to connect to ${tally.address(member)} from another member's host.`,
    isOfOtherFamily: true,
  };
}

function deadAddress(tally: Tally, member: string): NamedDetection {
  const name = tally.names([member]);
  const address = tally.address(member);
  const probes = tally.ownProbes(member).filter(isUnanswered).length;
  const peers = reachedOverTcpBy(tally, member);
  const isWan = tally.pool.plane === "wan" && !PRODUCTS[tally.pool.kind].onlyServersGossip;

  return {
    kind: isWan ? "wanUnreachable" : "unreachableAddress",
    certainty: "likely",
    members: [member],
    sentence: isWan
      ? msg`${name} is running, but can't be reached over the WAN at ${address}.`
      : msg`${name} is running, but can't be reached at the address that it advertises, ${address}.`,
    evidence: [
      ...doubtsAbout(tally, member),
      ...(probes > 0 ? [msg`${probes} requests from this machine got no answer.`] : []),
      ...(peers.length > 0 ? [msg`Its own connections to ${tally.names(peers)} work.`] : []),
    ],
    toBeCertain: msg`A wrong advertise address and a firewall that drops all inbound traffic look the same.
      If the address belongs to the host of ${name}, it is the firewall, unless its log shows crashes or
      messages that it can't decrypt.`,
  };
}

export function alwaysSuspected(tally: Tally): NamedDetection[] {
  return tally.all("alwaysSuspected").map(({ member, times }) => ({
    kind: "unreachableAddress",
    certainty: "possible",
    members: [member],
    sentence: msg`${tally.names([member])} may not be reachable at the address that it advertises, ${tally.address(member)}.`,
    evidence: [msg`It has refuted ${times} suspicions since it started, at least one a minute.`],
    toBeCertain: msg`Try to connect to ${tally.address(member)} from another member's host.`,
  }));
}

export function datacenterUnreachable(tally: Tally): readonly NamedDetection[] {
  return withPingedCuts(tally, listedCuts(tally));
}

function listedCuts(tally: Tally): NamedDetection[] {
  return wanCuts(tally).map((cut) => {
    const { near, far, accused, isComplete } = cut;
    const members = namesIn(far);
    const running = members.filter((name) => isRunningUnreached(tally, name));
    const isRunning = running.length > 0 || far.misses !== undefined;
    const hasStopped = isStopped(tally, far);

    return {
      kind: "wanUnreachable",
      subject:
        near === undefined ? aboutDatacenter(far.name) : { kind: "link", between: [near.name, far.name] },
      certainty: isComplete ? "likely" : "possible",
      members,
      affected: accused,
      sentence: hasStopped ? msg`All servers of ${far.name} are down.` : cutSentence(tally, cut, isRunning),
      evidence: [
        ...(far.servers.every(({ state }) => state === "failed")
          ? [
              msg`All servers of ${far.name} are listed as failed.`,
              msg`They are ${tally.described(members)}.`,
            ]
          : [
              msg`In all, ${accused.length}{1 server is|# servers are} out of reach for another datacenter: ${tally.described(accused)}.`,
            ]),
        ...(hasStopped ? [msg`Their hosts refuse connections.`] : []),
        ...running.slice(0, 1).flatMap((name) => doubtsAbout(tally, name)),
      ],
      toBeCertain:
        hasStopped || running.length > 0
          ? ""
          : msg`The servers that are missed may also be down. List the members on one of them.`,
      ...(hasStopped ? { missing: "stopped" } : { scope: "datacenter", host: far.name }),
    };
  });
}

function cutSentence(tally: Tally, { near, far, isComplete }: WanCut, isRunning: boolean): Message {
  const others = near?.name ?? otherClusters(tally);
  if (isRunning)
    return isComplete
      ? msg`${far.name} is cut off from ${others}.`
      : msg`${far.name} may be cut off from ${others}.`;
  return isComplete
    ? msg`${far.name} is down, or cut off from ${others}.`
    : msg`${far.name} may be down, or cut off from ${others}.`;
}

export function silentWanServer(tally: Tally): NamedDetection[] {
  // Where only servers gossip, this pool is their only one, and a silent server is simply down.
  if (tally.pool.plane !== "wan" || PRODUCTS[tally.pool.kind].onlyServersGossip) return [];
  const lost = behindCuts(tally);
  return tally.subjects
    .filter((name) => !lost.has(name) && isSilent(tally, name))
    .map((member) => {
      const name = tally.names([member]);
      return {
        kind: "wanUnreachable",
        certainty: "possible",
        members: [member],
        sentence: msg`${name} can't be reached over the WAN at ${tally.address(member)}.`,
        evidence: [msg`The pool suspects it, and it answers this machine neither over TCP nor over UDP.`],
        toBeCertain: msg`Its host may also be down. If its own datacenter lists it as alive, the cause is a
          firewall or its WAN advertise address.`,
      };
    });
}
