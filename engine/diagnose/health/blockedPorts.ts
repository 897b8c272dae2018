/** Members that answer one kind of request and never another, and those that only this machine misses. */
import { joinMessages, msg, type Message } from "../../base/message.ts";
import { PRODUCTS } from "../../base/products.ts";
import { CLI } from "../../view/text/commandWords.ts";
import { mayHaveGateways, THIS_MACHINE, type Probe } from "../evidence/signals.ts";
import { aboutMembers } from "../evidence/subjects.ts";
import type { NamedDetection } from "../model/detector.ts";
import { assignBlame } from "./blame.ts";
import { doubtsAbout, thisMachine } from "./sharedWords.ts";
import { reachedBy, relayedTo } from "./silence.ts";
import {
  isAnswered,
  isUnanswered,
  sendersOf,
  targetsOf,
  type Complaint,
  type Tally,
} from "../model/tally.ts";

type Transport = Probe["over"];

/** The probes since the last answer over `over`. */
function sinceLastAnswer(probes: readonly Probe[], over: Transport): Probe[] {
  return probes.slice(probes.findLastIndex((probe) => probe.over === over && !isUnanswered(probe)) + 1);
}

/**
 * Whether `misses` probes over `blocked` were missed, then one over `open` was answered, and then as many were
 * missed again. A member that stops or starts can't cause this order.
 */
function answersOnly(all: readonly Probe[], open: Transport, blocked: Transport, misses: number): boolean {
  const probes = sinceLastAnswer(all, blocked);
  const missedAt = probes.flatMap(({ over }, at) => (over === blocked ? [at] : []));
  const betweenMisses = probes.slice(missedAt[misses - 1] ?? Infinity, missedAt.at(-misses) ?? 0);
  const overOpen = betweenMisses.filter(({ over }) => over === open);
  return overOpen.some(isAnswered) && overOpen.filter(isUnanswered).length <= overOpen.length / 4;
}

function answeringOnly(tally: Tally, open: Transport, blocked: Transport, misses: number): string[] {
  return tally.probed.filter((member) => answersOnly(tally.ownProbes(member), open, blocked, misses));
}

/** The members that answer over TCP, if none answers over UDP. Proving that member by member would take too long. */
export function allWithoutUdp(all: readonly Probe[]): string[] {
  const own = all.filter(({ from }) => from === THIS_MACHINE);
  const probes = sinceLastAnswer(own, "udp");
  const running = targetsOf(probes.filter((probe) => probe.over === "tcp" && isAnswered(probe)));
  const ofRunning = probes.filter(({ to }) => running.includes(to));
  const pinged = targetsOf(ofRunning.filter(({ over }) => over === "udp"));
  return pinged.length > 1 && answersOnly(ofRunning, "tcp", "udp", 3) ? running : [];
}

function missedHere(tally: Tally, member: string, over: Transport): number {
  return sinceLastAnswer(tally.ownProbes(member), over).filter((probe) => probe.over === over).length;
}

/** Whether this machine misses so many members that its own network is the likelier cause. */
function isMostOfPool(tally: Tally, members: readonly string[], over: Transport): boolean {
  return members.length > 0 && 2 * members.length > tally.othersAnswering(members, over);
}

export function udpBlocked(tally: Tally): NamedDetection[] {
  const hasAnyAnswered = tally.probed.some((member) => tally.ownProbes(member, "udp").some(isAnswered));
  if (mayHaveGateways(tally.pool) && !hasAnyAnswered) return udpBlockedInLogs(tally);

  const everywhere = allWithoutUdp(tally.all("probe"));
  const silent = [...new Set([...answeringOnly(tally, "tcp", "udp", 3), ...everywhere])];
  const onlyHere = silent.filter((member) => reachedBy(tally, member).length > 0);
  const blocked = silent.filter((member) => !onlyHere.includes(member));
  const found: NamedDetection[] = [];
  if (blocked.length > 0)
    found.push(everywhere.length > 0 ? noUdpAnywhere(tally, blocked) : noUdpFromHere(tally, blocked));
  if (onlyHere.length > 0)
    found.push(onlyFromHere(tally, onlyHere, msg`This machine gets answers over TCP, but not over UDP.`));
  return [...found, ...udpBlockedInLogs(tally)];
}

/** It is no trouble of the pool if every other member that has pinged them got an answer. */
function onlyFromHere(tally: Tally, members: readonly string[], evidence: Message): NamedDetection {
  if (members.some((member) => isMissedByAnyPeer(tally, member)))
    return thisMachine(
      members,
      msg`This machine's pings don't reach ${tally.described(members)}, but those of some members do.`,
      evidence,
    );

  const peers = [...new Set(members.flatMap((member) => reachedBy(tally, member)))].sort();
  const sentence = msg`The members' pings reach ${tally.described(members)}, but this machine's don't. That doesn't harm the cluster.`;
  return {
    ...thisMachine(members, sentence, evidence),
    certainty: "certain",
    evidence: [evidence, msg`Pings from ${tally.names(peers)} are answered.`],
    toBeCertain: "",
  };
}

function isMissedByAnyPeer(tally: Tally, member: string): boolean {
  return pingedBy(tally, member).length > reachedBy(tally, member).length;
}

/** The peers that pinged a member over UDP, on their own or for us, answered or not. */
function pingedBy(tally: Tally, member: string): string[] {
  return sendersOf([...tally.peerProbes(member, "udp"), ...relayedTo(tally, member)]);
}

/** Without UDP there are no indirect pings, so a block at the members looks the same as one at this machine. */
function noUdpAnywhere(tally: Tally, members: readonly string[]): NamedDetection {
  return {
    kind: "udpBlocked",
    certainty: "possible",
    subject: aboutMembers(tally.named(members)),
    members: [],
    affected: members,
    sentence: msg`No member answers over UDP. Either it is closed on all members, or between this machine and
      them.`,
    evidence: [msg`Requests over TCP are answered by ${tally.names(members)}.`],
    toBeCertain: msg`If it is closed on the members, their logs warn that they reach each other only over TCP.`,
    otherExplanation: "thisMachine",
  };
}

function noUdpFromHere(tally: Tally, members: readonly string[]): NamedDetection {
  const missed = members.reduce((sum, member) => sum + missedHere(tally, member, "udp"), 0);
  const here = msg`This machine got answers over TCP, but none to its last ${missed} pings over UDP.`;
  const peersOf = (member: string): string[] => pingedBy(tally, member);

  if (members.every((member) => peersOf(member).length >= 2)) {
    const peers = tally.names([...new Set(members.flatMap(peersOf))].sort());
    return noUdp(tally, members, [here, msg`Neither did ${peers}.`], "");
  }

  const found = noUdp(
    tally,
    members,
    [here],
    msg`Only the path from this machine may be blocked. If not, the
    logs of other members warn that only TCP works.`,
  );
  return tally.othersAnswering(members, "udp") > 0 ? found : { ...found, certainty: "possible" };
}

/** One firewall often covers several members, so they share a finding. */
function noUdp(
  tally: Tally,
  members: readonly string[],
  evidence: readonly Message[],
  toBeCertain: Message,
): NamedDetection {
  const [first = ""] = members;
  const place = tally.wholeCluster(members);
  const where = place === "" ? tally.described(members) : msg`all servers of ${place}`;
  return {
    kind: "udpBlocked",
    certainty: toBeCertain === "" ? "certain" : "likely",
    members,
    sentence: msg`UDP is blocked at ${where}: ${members.length}{it answers|they answer} over TCP, but not over UDP.`,
    evidence: [...evidence, ...doubtsAbout(tally, first)],
    toBeCertain,
  };
}

const IS_IT_OVER = msg`Agents log nothing when UDP works again. ${CLI.checkPool} shows whether it is still blocked.`;

/** "Was able to connect to web-3 over TCP but UDP probes failed", on the paths where most failed pings end that way. */
export function pathsWithoutUdp(tally: Tally): Complaint[] {
  if (PRODUCTS[tally.pool.kind].isTcpOnly) return [];

  // With packet loss, only a small share of the failed pings ends with this warning.
  return [...Map.groupBy(tally.all("tcpOnly"), ({ from, to }) => `${from}\n${to}`).values()].flatMap(
    (warnings) => {
      const { from = "", to = "" } = warnings[0] ?? {};
      const missed = tally.peerProbes(to, "udp").filter((probe) => probe.from === from).length;
      return 2 * warnings.length > missed ? warnings : [];
    },
  );
}

function udpBlockedInLogs(tally: Tally): NamedDetection[] {
  const complaints = pathsWithoutUdp(tally);
  if (complaints.length < 3) return [];

  const { culprits, rest, isWidespread } = assignBlame(complaints, tally.members.size);
  if (isWidespread) {
    const members = targetsOf(complaints);
    return [
      {
        kind: "udpBlocked",
        certainty: "likely",
        subject: aboutMembers(tally.named(members)),
        members: [],
        affected: members,
        sentence: msg`UDP is blocked between many members of the pool.`,
        evidence: [msg`${tally.names(sendersOf(complaints))} reached ${tally.names(members)} over TCP only.`],
        toBeCertain: IS_IT_OVER,
        scope: "paths",
      },
    ];
  }

  const tcpOnly = (from: readonly string[], to: readonly string[]): Message[] =>
    from.length === 0 || to.length === 0
      ? []
      : [msg`Only TCP worked from ${tally.names(from)} to ${tally.names(to)}.`];
  return [
    // Several members say it of web-3, or web-3 says it of most others.
    ...culprits.map(({ member, accusers, accused }) => {
      const evidence = [...tcpOnly(accusers, [member]), ...tcpOnly([member], accused)];
      if (accusers.length === 0) return noUdpInOwnLog(tally, member, accused, evidence);
      const loss = msg`Heavy packet loss looks the same. ${CLI.checkPool} tests both.`;
      return noUdp(tally, [member], evidence, tally.isDoubted(member) ? loss : IS_IT_OVER);
    }),

    // Only web-1 says it of web-3, so either end may be at fault.
    ...[...Map.groupBy(rest, ({ to }) => to)]
      .filter(([, warnings]) => warnings.length >= 3)
      .map(([member, warnings]): NamedDetection => {
        const reporters = sendersOf(warnings);
        const otherEnd = msg`UDP may instead be blocked at ${tally.names(reporters)}. The log of a third
          member shows which.`;
        const certainty = tally.count("failed", member) > 0 ? "likely" : "possible";
        return { ...noUdp(tally, [member], tcpOnly(reporters, [member]), otherEnd), certainty };
      }),
  ];
}

/** One agent's log can't tell whether UDP is blocked at that agent, or on the way to the members it names. */
function noUdpInOwnLog(
  tally: Tally,
  member: string,
  peers: readonly string[],
  evidence: readonly Message[],
): NamedDetection {
  const others = tally.names(peers);
  return {
    kind: "udpBlocked",
    certainty: "likely",
    members: [member],
    sentence: msg`UDP doesn't get through between ${tally.described([member])} and ${others}, but TCP does.`,
    evidence: [...evidence, ...doubtsAbout(tally, member)],
    toBeCertain: msg`${CLI.checkPool} shows where it is blocked, and whether it still is. One log can't.`,
    scope: "paths",
    others,
  };
}

export function tcpBlocked(tally: Tally): NamedDetection[] {
  const silent = answeringOnly(tally, "udp", "tcp", 1).filter((member) => !mayBeRestarting(tally, member));
  if (isMostOfPool(tally, silent, "tcp")) {
    const sentence = msg`TCP doesn't get through from this machine to ${tally.names(silent)}.`;
    return [thisMachine(silent, sentence, msg`Pings over UDP are answered.`)];
  }

  const fromHere = silent.map((member) => {
    const evidence = msg`It answers pings, but the last ${missedHere(tally, member, "tcp")} attempts to connect from this
      machine failed. Other members accept them.`;
    return noTcp(tally, member, evidence, msg`Only the path from this machine may be blocked.`);
  });
  return [...fromHere, ...tally.probed.flatMap((member) => tcpBlockedInLogs(tally, member))];
}

/** A member that restarts refuses connections for a moment, each time. */
function mayBeRestarting(tally: Tally, member: string): boolean {
  const seemsDown = tally.isDoubted(member) || tally.ownProbes(member).at(-1)?.outcome === "refused";
  return seemsDown && missedHere(tally, member, "tcp") < 4;
}

/** web-1 and web-2 both log "Push/Pull with web-3 failed: i/o timeout", while its pings work. */
function tcpBlockedInLogs(tally: Tally, member: string): NamedDetection[] {
  const peers = sendersOf(tally.peerProbes(member, "tcp").filter(({ outcome }) => outcome === "silent"));
  if (peers.length < 2 || PRODUCTS[tally.pool.kind].isTcpOnly) return [];

  const isGone = tally.isDoubted(member) || tally.members.get(member)?.state === "left";
  if (isGone || tally.peerProbes(member, "udp").some(isUnanswered)) return [];
  return [
    noTcp(tally, member, msg`Connections from ${tally.names(peers)} timed out, but no member suspected it.`),
  ];
}

function noTcp(tally: Tally, member: string, evidence: Message, doubt?: Message): NamedDetection {
  const test = msg`Try to connect to ${tally.address(member)} from another member's host.`;
  return {
    kind: "tcpBlocked",
    certainty: "likely",
    members: [member],
    sentence: msg`TCP is blocked at ${tally.described([member])}: it answers over UDP, but not over TCP.`,
    evidence: [evidence],
    toBeCertain: doubt === undefined ? test : joinMessages([doubt, test]),
  };
}

export function largePacketsDropped(tally: Tally): NamedDetection[] {
  const members = answeringOnly(tally, "udp", "paddedUdp", 2);
  const evidence = msg`Small pings are answered, and pings of the size of a full gossip packet aren't.`;
  if (isMostOfPool(tally, members, "paddedUdp")) {
    const sentence = msg`Large UDP packets don't get through from this machine to ${tally.names(members)}.`;
    return [thisMachine(members, sentence, evidence)];
  }

  return members.map((member) => ({
    kind: "largePacketsDropped",
    certainty: "likely",
    members: [member],
    sentence: msg`Large UDP packets are dropped on the way to ${tally.described([member])}.`,
    evidence: [evidence, msg`Other members answer both.`],
    toBeCertain: msg`Only the path from this machine was tested. Try again from the host of another member.`,
  }));
}

/** After this many requests, the pool would have suspected a member that is down. */
const UNNOTICED_MISSES = 12;

export function unreachableFromHere(tally: Tally): NamedDetection[] {
  const evidence = msg`No request from here was answered, over TCP or UDP.`;
  const silent = tally.probed.filter((member) => isSilentHere(tally, member));
  const reached = silent.filter((member) => reachedBy(tally, member).length > 0 && !tally.wasStopped(member));
  const unnoticed = silent.filter((member) => isUnnoticed(tally, member));

  if (unnoticed.length === 0) return reached.length === 0 ? [] : [onlyFromHere(tally, reached, evidence)];
  const members = [...reached, ...unnoticed];
  return [
    thisMachine(
      members,
      msg`This machine can't reach ${tally.described(members)}, but the pool can.`,
      evidence,
    ),
  ];
}

/** It has never answered, or has stopped to. Its misses go on between two relayed pings, which shows that our own network wasn't down. */
function isSilentHere(tally: Tally, member: string): boolean {
  const probes = tally.ownProbes(member);
  const missed = probes.slice(probes.map(isUnanswered).lastIndexOf(false) + 1);
  if (missed.length < 3 || missed.length === probes.length) return missed.length >= 3;

  const sinceMs = missed[0]?.atMs ?? 0;
  const relayed = relayedTo(tally, member).filter(({ atMs = 0 }) => atMs > sinceMs);
  return relayed.length > 1 && missed.some(({ over }) => over === "tcp");
}

/** No member's ping is known, but the pool doesn't suspect it. */
function isUnnoticed(tally: Tally, member: string): boolean {
  if (tally.peerProbes(member).length + relayedTo(tally, member).length > 0) return false;

  const isAlive = tally.members.get(member)?.state === "alive" && !tally.isDoubted(member);
  const decisive = tally.ownProbes(member)[UNNOTICED_MISSES - 1];
  if (!isAlive || decisive === undefined || tally.ownProbes(member, "tcp").length < 2) return false;

  // Only a list read after the decisive miss proves that the pool still doesn't suspect the member.
  const all = tally.all("probe");
  return all.slice(all.indexOf(decisive)).some((probe) => probe.over === "tcp" && isAnswered(probe));
}
