/** Members that answer only some of the time: slow ones, distant ones, and those that lose packets. */
import { msg, type Message } from "../../base/message.ts";
import { isGone } from "../../view/members/memberStates.ts";
import { timingsOf } from "../../view/members/timings.ts";
import { CLI } from "../../view/text/commandWords.ts";
import type { NamedDetection } from "../model/detector.ts";
import { assignBlame, isRecurring } from "./blame.ts";
import { pathsWithoutUdp } from "./blockedPorts.ts";
import { doubtsAbout, thisMachine } from "./sharedWords.ts";
import { THIS_MACHINE, type Probe } from "../evidence/signals.ts";
import { isLate, isUnanswered, sendersOf, targetsOf, type Tally } from "../model/tally.ts";

function ownPings(tally: Tally): Probe[] {
  return tally.all("probe").filter(({ from, over }) => from === THIS_MACHINE && over === "udp");
}

/** The members whose pings from this machine are bad far more often than those of the others. */
function standingOut(
  tally: Tally,
  isBad: (probe: Probe) => boolean,
  restartsOf: (member: string) => number = () => 1,
): string[] {
  const pings = ownPings(tally);
  return targetsOf(pings.filter(isBad)).filter((member) => {
    const others = pings.filter(({ to }) => to !== member);
    return (
      others.length >= 4 && isRecurring(tally.ownProbes(member, "udp"), others, isBad, restartsOf(member))
    );
  });
}

/** What this machine measured may be due to its own path, unless the pool has doubts too. */
function certaintyFromHere(tally: Tally, member: string): Pick<NamedDetection, "certainty" | "toBeCertain"> {
  const isConfirmed = tally.isDoubted(member) || tally.peerProbes(member, "udp").some(isUnanswered);
  return isConfirmed
    ? { certainty: "likely" }
    : {
        certainty: "possible",
        toBeCertain: msg`No member has suspected it, so only the path from this machine may be affected.`,
      };
}

/** Fewer pings may all have fallen into one pause. */
const SLOW_PINGS_MIN = 8;

/** Finds members whose answers are all slow. A process that only pauses would answer quickly between pauses. */
export function highLatency(tally: Tally): NamedDetection[] {
  const { probeTimeoutMs } = timingsOf(tally.pool, 1);
  const slowness = (pings: readonly Probe[]): Message | undefined => {
    const times = pings.flatMap(({ rttMs }) => (rttMs === undefined ? [] : [Math.round(rttMs)]));
    const fastest = Math.min(...times);
    const slowest = Math.max(...times);
    const isSlow = fastest > probeTimeoutMs / 2 && slowest <= 4 * probeTimeoutMs && pings.some(isLate);
    return times.length >= SLOW_PINGS_MIN && isSlow
      ? msg`${times.length} pings took from ${fastest} to ${slowest} ms. The pool waits ${probeTimeoutMs} ms.`
      : undefined;
  };

  // Every member is slow, and none is suspected.
  const slownessOfPool = slowness(ownPings(tally));
  const members = tally.probed.filter((member) => slowness(tally.ownProbes(member, "udp")) !== undefined);
  if (slownessOfPool !== undefined && !tally.subjects.some((member) => tally.isDoubted(member)))
    return [
      thisMachine(
        tally.subjects,
        msg`The network between this machine and the pool is slow.`,
        slownessOfPool,
      ),
    ];

  // Only web-3 is, or the pool has noticed it too.
  const [first] = members;
  if (first === undefined) return [];
  return [
    {
      kind: "highLatency",
      members,
      sentence: msg`The network to ${tally.described(members)} is too slow for gossip: every answer is slow.`,
      evidence: [slowness(tally.ownProbes(first, "udp")) ?? "", ...doubtsAbout(tally, first)],
      ...certaintyFromHere(tally, first),
    },
  ];
}

export function slowMember(tally: Tally): NamedDetection[] {
  const slow = (member: string, evidence: Message): NamedDetection => ({
    kind: "slowMember",
    certainty: "likely",
    members: [member],
    sentence: msg`${tally.described([member])} is slow or keeps pausing: it answers, but too late.`,
    evidence: [evidence, ...doubtsAbout(tally, member)],
  });

  // web-3 answers many of our pings after the timeout, and the others hardly any.
  const recurring = standingOut(tally, isLate);
  const allLate = ownPings(tally).filter(isLate).length;
  const fromHere = tally.probed.flatMap((member) => {
    const pings = tally.ownProbes(member, "udp");
    const late = pings.filter(isLate).length;
    // If the pool keeps suspecting the member, fewer late answers suffice.
    const isConfirmed = late >= 4 && 2 * late > allLate && tally.count("rise", member) >= 3;
    if (!recurring.includes(member) && !isConfirmed) return [];
    const evidence = msg`It answered ${late} of ${pings.length} pings after the pool's probe timeout.`;
    return [{ ...slow(member, evidence), ...certaintyFromHere(tally, member) }];
  });

  // The kernel of a paused process still accepts connections. With packet loss, its own pings would fail too.
  const fromPeers = tally.probed.flatMap((member) => {
    const stalled = tally.peerProbes(member, "tcp").filter(isLate);
    // One pause shows as both a refutation and a return.
    const hasRecurred = Math.max(tally.count("rise", member), tally.count("returned", member)) >= 2;
    const missed = tally.peerProbes(member, "udp").length;
    if (stalled.length < 3 || 2 * stalled.length < missed) return [];
    if (!hasRecurred && (tally.count("failed", member) > 0 || sendersOf(stalled).length < 2)) return [];
    const evidence = msg`It accepted ${stalled.length} connections from ${tally.names(sendersOf(stalled))},
      but didn't answer in time.`;
    return [slow(member, evidence)];
  });

  return [...fromHere, ...fromPeers];
}

function losing(tally: Tally, member: string, evidence: readonly Message[]): NamedDetection {
  return {
    kind: "packetLoss",
    certainty: "likely",
    members: [member],
    sentence: msg`Packets to or from ${tally.described([member])} get lost.`,
    evidence: [...evidence, ...doubtsAbout(tally, member)],
  };
}

export function lossSeenFromHere(tally: Tally): NamedDetection[] {
  // A member that crashes again and again misses pings too.
  const isUp = (member: string): boolean =>
    tally.count("returned", member) < 2 &&
    tally.ownProbes(member, "tcp").every(({ outcome }) => outcome !== "refused");
  // The pool may not have noticed the latest restart yet.
  const restartsOf = (member: string): number => tally.count("returned", member) + 1;

  return standingOut(tally, isUnanswered, restartsOf)
    .filter(isUp)
    .map((member) => {
      const pings = tally.ownProbes(member, "udp");
      const evidence = msg`${pings.filter(isUnanswered).length} of ${pings.length} pings from this machine
        got no answer, far more than with other members.`;
      return { ...losing(tally, member, [evidence]), ...certaintyFromHere(tally, member) };
    });
}

export function lossSeenByPeers(tally: Tally): NamedDetection[] {
  // A member that is down misses pings too. Only logs count: indirect pings have their own cause, `linkCut`.
  const isUp = (member: string): boolean =>
    tally.ownProbes(member).length === 0 &&
    tally.count("failed", member) <= tally.count("returned", member) &&
    !isGone(tally.members.get(member)?.state ?? "unknown");

  // Where TCP always works instead, UDP is blocked rather than lost.
  const blocked = new Set(pathsWithoutUdp(tally).map(({ from, to }) => `${from} ${to}`));
  const missed = tally
    .all("probe")
    .filter((probe) => probe.from !== THIS_MACHINE && probe.over === "udp" && isUnanswered(probe))
    .filter(({ from, to }) => isUp(to) && !blocked.has(`${from} ${to}`));

  return assignBlame(missed, tally.members.size).culprits.flatMap(({ member, accusers, accused }) => {
    const count = missed.filter(({ from, to }) => from === member || to === member).length;
    const hasMostMisses = count >= 10 && count >= 0.75 * missed.length;
    if (accused.length < 2 || !hasMostMisses) return [];
    const found = losing(tally, member, [
      msg`Its pings to ${tally.names(accused)} timed out.`,
      ...(accusers.length > 0 ? [msg`Pings from ${tally.names(accusers)} to it timed out.`] : []),
    ]);
    if (accusers.length === 0 && tally.count("rise", member) < 2) return [];
    if (tally.isDoubted(member)) return [found];
    const toBeCertain = msg`If only large packets are dropped, the cause is the MTU. ${CLI.checkPool}
      tests both.`;
    return [{ ...found, certainty: "possible" as const, toBeCertain }];
  });
}
