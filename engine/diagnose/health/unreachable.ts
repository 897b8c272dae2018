/** Members that are running but can't be reached at the address that they advertise. */
import { groupBy } from "../../base/collections.ts";
import { msg, type Message } from "../../base/message.ts";
import { PRODUCTS } from "../../base/products.ts";
import { isDown, isInPool } from "../../view/memberStates.ts";
import { clusterName } from "../evidence/member.ts";
import type { HealthMember, Signal } from "../evidence/signals.ts";
import { doubtsAbout, type Found } from "./cause.ts";
import { isUnanswered, targetsOf, type Tally } from "./tally.ts";

/** Addresses that usually work only on their own host. */
const HOST_LOCAL: readonly (readonly [RegExp, () => Message])[] = [
  [/^172\.17\./, () => msg`Docker's default bridge network`],
  [/^10\.0\.2\.15$/, () => msg`VirtualBox's NAT network`],
  [/^(127\.|::1$)/, () => msg`the loopback network`],
  [/^(0\.0\.0\.0|::)$/, () => msg`no network`],
];

export function unreachableAddress(tally: Tally): Found[] {
  // web-3 advertises 172.17.0.2, and the others miss it.
  const troubled = tally.pool.members.filter(
    ({ name, state }) => isDown(state) || tally.about(name).length > 0,
  );
  const local = HOST_LOCAL.flatMap(([pattern]) => unreachedIn(tally, troubled, pattern));

  // Its address looks fine, but nothing answers there. A whole datacenter is for `datacenterUnreachable`.
  const lost = new Set(lostDatacenters(tally).flatMap(({ servers }) => servers.map(({ name }) => name)));
  const others = tally.subjects.filter(
    (name) => !local.includes(name) && !lost.has(name) && isRunningUnreached(tally, name),
  );
  return [
    ...(local.length > 0 ? [hostLocalAddress(tally, local)] : []),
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

function isContact(signal: Signal): boolean {
  return signal.kind === "tcpOnly" || (signal.kind === "probe" && !isUnanswered(signal));
}

/** The member came back by itself, although connections to it time out. */
function isTimingOutAlive(tally: Tally, member: string): boolean {
  const isTimeout = tally.peerProbes(member, "tcp").some(({ outcome }) => outcome === "silent");
  return isTimeout && tally.count("returned", member) > 0;
}

/**
 * The members that this one reaches over TCP only, because their UDP answers go to its advertised address.
 */
function reachedOverTcpBy(tally: Tally, member: string): string[] {
  return targetsOf(tally.all("tcpOnly").filter(({ from }) => from === member));
}

/** A member is assumed to be still running for this long after a sign of life, ms. */
const STILL_RUNNING_MS = 15_000;

/** Whether the member shows signs of life, while nothing answers at its address. */
function isRunningUnreached(tally: Tally, member: string): boolean {
  return tally.ownProbes(member).length === 0
    ? isUnreachedInLogs(tally, member)
    : isUnreachedFromHere(tally, member);
}

function isUnreachedInLogs(tally: Tally, member: string): boolean {
  const signals = tally.about(member);
  if (signals.some(reachesHost) || !signals.some(isSignOfLife)) return false;

  // web-3 was declared failed, although its own connections to web-1 and web-2 work.
  const failures = tally.count("failed", member);
  if (failures > 0 && reachedOverTcpBy(tally, member).length >= 2) return true;

  // It keeps failing and coming back, and connections to it time out.
  return failures >= 3 && isTimingOutAlive(tally, member);
}

function isUnreachedFromHere(tally: Tally, member: string): boolean {
  const signals = tally.about(member);
  const lastContact = signals.map(reachesHost).lastIndexOf(true);
  const since = signals.slice(lastContact + 1);

  // Pings with the wrong key get no answer either, so TCP must have failed too.
  if (!since.some((each) => each.kind === "probe" && each.over === "tcp")) return false;

  // A member that has answered before may only be losing packets, so it must happen twice.
  const times = since.filter((sign, at) => isSignOfLife(sign) && isMissedAfter(sign, since.slice(at))).length;
  return times >= (lastContact < 0 ? 1 : 2) && tally.othersAnswering([member], "udp") > 0;
}

/** It refutes a suspicion, misses three probes right after that, and is suspected again. */
function isMissedAfter(sign: Signal, later: readonly Signal[]): boolean {
  const missed = later.filter(({ kind }) => kind === "probe");
  const isPrompt = (missed[0]?.atMs ?? 0) - (sign.atMs ?? 0) <= STILL_RUNNING_MS;
  return (
    isPrompt && missed.length >= 3 && later.some(({ kind }) => kind === "failed" || kind === "suspected")
  );
}

function isSignOfLife({ kind }: Signal): boolean {
  return kind === "returned" || kind === "rise";
}

/** A host that refuses connections is reachable, and its agent is down. */
function reachesHost(signal: Signal): boolean {
  return isContact(signal) || (signal.kind === "probe" && signal.outcome === "refused");
}

function hostLocalAddress(tally: Tally, members: readonly string[]): Found {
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

function deadAddress(tally: Tally, member: string): Found {
  const name = tally.names([member]);
  const address = tally.address(member);
  const probes = tally.ownProbes(member).filter(isUnanswered).length;
  const peers = reachedOverTcpBy(tally, member);
  const isWan = tally.pool.poolType === "wan";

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

export function alwaysSuspected(tally: Tally): Found[] {
  return tally.all("alwaysSuspected").map(({ member, times }) => ({
    kind: "unreachableAddress",
    certainty: "possible",
    members: [member],
    sentence: msg`${tally.names([member])} may not be reachable at the address that it advertises, ${tally.address(member)}.`,
    evidence: [msg`It has refuted ${times} suspicions since it started, at least one a minute.`],
    toBeCertain: msg`Try to connect to ${tally.address(member)} from another member's host.`,
  }));
}

interface LostDatacenter {
  readonly place: string;
  readonly isRegion: boolean;
  readonly servers: readonly HealthMember[];
}

/**
 * A firewall in front of a datacenter silences all its servers at once, but the pool suspects them one by
 * one, and they refute that as long as their own connections work.
 */
function lostDatacenters(tally: Tally): LostDatacenter[] {
  const { onlyServersGossip } = PRODUCTS[tally.pool.kind];
  if (tally.pool.poolType !== "wan" && !onlyServersGossip) return [];
  const listed = tally.pool.members.filter(
    (server) => clusterName(server) !== "" && isInPool(server.state) && !tally.explained.has(server.name),
  );

  // One server of dc2 is lost, and the others have at least missed their last ping.
  const isLost = ({ name, state }: HealthMember): boolean =>
    state === "failed" || isSilent(tally, name) || isRunningUnreached(tally, name);
  const isMissed = (server: HealthMember): boolean =>
    isLost(server) || tally.ownProbes(server.name).at(-1)?.outcome === "silent";
  if (listed.every(isMissed)) return [];

  const lostBy = (field: "region" | "datacenter"): LostDatacenter[] =>
    [...groupBy(listed, ({ agent }) => agent[field])]
      .filter(([place, servers]) => place !== "" && servers.some(isLost) && servers.every(isMissed))
      .map(([place, servers]) => ({ place, servers, isRegion: field === "region" }));
  const regions = lostBy("region");
  // Nomad's datacenters are zones of one cluster, where the quorum matters most.
  return regions.length > 0 || onlyServersGossip ? regions : lostBy("datacenter");
}

export function datacenterUnreachable(tally: Tally): Found[] {
  return lostDatacenters(tally).map(({ place, isRegion, servers }) => {
    const members = servers.map(({ name }) => name);
    const running = members.filter((name) => isRunningUnreached(tally, name));
    const isStopped = members.every((name) => tally.wasStopped(name));
    const subject = isRegion ? msg`The region ${place}` : msg`The datacenter ${place}`;

    return {
      kind: "wanUnreachable",
      certainty: "likely",
      members,
      sentence: isStopped ? msg`${subject} is down.` : msg`${subject} is out of reach over the WAN.`,
      evidence: [
        servers.every(({ state }) => state === "failed")
          ? msg`All its servers are listed as failed: ${tally.described(members)}.`
          : msg`None of its servers answers: ${tally.described(members)}.`,
        ...(isStopped ? [msg`Their hosts refuse connections.`] : []),
        ...running.slice(0, 1).flatMap((name) => doubtsAbout(tally, name)),
      ],
      toBeCertain:
        isStopped || running.length > 0
          ? ""
          : msg`Its servers may also be down. List the members on one of them.`,
      ...(isStopped ? { missing: "stopped" } : { scope: "datacenter", host: place }),
    };
  });
}

/** Whether a doubted server's probes time out. Signs of life are slow: a WAN pool exchanges lists once a minute. */
function isSilent(tally: Tally, member: string): boolean {
  const probes = tally.ownProbes(member);
  const missed = probes.slice(probes.map(({ outcome }) => outcome === "silent").lastIndexOf(false) + 1);
  // A host whose agent is stopped refuses connections.
  if (missed.length < 3 || !missed.some(({ over }) => over === "tcp")) return false;
  return tally.isDoubted(member) && tally.othersAnswering([member], "udp") > 0;
}

export function silentWanServer(tally: Tally): Found[] {
  // Where only servers gossip, this pool is their only one, and a silent server is simply down.
  if (tally.pool.poolType !== "wan" || PRODUCTS[tally.pool.kind].onlyServersGossip) return [];
  return tally.subjects
    .filter((name) => isSilent(tally, name))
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
