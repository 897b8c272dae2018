/** Troubles on the paths between members: loss, a block between two groups, or one broken link. */
import { addTo, memoize } from "../../base/collections.ts";
import { msg } from "../../base/message.ts";
import { hasWanPool } from "../../base/products.ts";
import { clusterName } from "../evidence/member.ts";
import { spansDatacenters, THIS_MACHINE, type Probe } from "../evidence/signals.ts";
import { aboutDatacenter, aboutMembers, aboutSides } from "../evidence/subjects.ts";
import type { NamedDetection } from "../model/detector.ts";
import { assignBlame, isRecurring } from "./blame.ts";
import { doubtsAbout, otherClusters } from "./sharedWords.ts";
import { isAnswered, isUnanswered, sendersOf, targetsOf, type Tally } from "../model/tally.ts";
import { wanCuts } from "./wanCuts.ts";

/** The pings between two members, in both directions. */
interface Link {
  readonly ends: readonly string[];
  readonly pings: readonly Probe[];
  /** `works` needs an answer in time. Logs have only the pings that failed, so their links are all `silent`. */
  readonly status: "works" | "late" | "silent";
}

/** A silent link is down after this many pings. */
const PINGS_MIN = 3;

const linksOf = memoize((tally: Tally): Link[] => {
  const all = tally.all("probe").filter(({ from, over }) => from !== THIS_MACHINE && over === "udp");
  const byEnds = Map.groupBy(all, ({ from, to }) => [from, to].sort().join("\n"));
  return [...byEnds].map(([key, pings]) => ({ ends: key.split("\n"), pings, status: statusOf(pings) }));
});

function statusOf(pings: readonly Probe[]): Link["status"] {
  if (pings.some(isAnswered)) return "works";
  return pings.every(isUnanswered) ? "silent" : "late";
}

function works({ status }: Link): boolean {
  return status === "works";
}

function isDown({ status, pings }: Link): boolean {
  return status === "silent" && pings.length >= PINGS_MIN;
}

function pingsOn(links: readonly Link[]): Probe[] {
  return links.flatMap(({ pings }) => pings);
}

function answersThisMachine(tally: Tally, member: string): boolean {
  const pings = tally.ownProbes(member, "udp");
  return pings.length >= 4 && pings.filter(isAnswered).length >= 0.9 * pings.length;
}

/** web-3 answers all our pings, but every third one between it and other members is lost. */
export function lossBetweenMembers(tally: Tally): NamedDetection[] {
  // In the order of time, which tells loss from a restart.
  const onWorkingLinks = new Set(pingsOn(linksOf(tally).filter(works)));
  const pings = tally.all("probe").filter((probe) => onWorkingLinks.has(probe));
  const { culprits } = assignBlame(pings.filter(isUnanswered), tally.members.size);

  return culprits.flatMap(({ member }) => {
    const own = pings.filter(({ from, to }) => from === member || to === member);
    const others = pings.filter(({ from, to }) => from !== member && to !== member);
    if (!answersThisMachine(tally, member) || !isRecurring(own, others, isUnanswered)) return [];

    return {
      kind: "packetLoss",
      certainty: "likely",
      members: [member],
      sentence: msg`Packets between ${tally.described([member])} and other members get lost.`,
      evidence: [
        msg`${own.filter(isUnanswered).length} of ${own.length} pings between it and other members got no
          answer, far more than among those.`,
        ...doubtsAbout(tally, member),
      ],
      scope: "paths",
    };
  });
}

/** Fewer missed pings may have one datacenter in common by chance. */
const MISSES_MIN = 10;

/** Pings to and from several servers of sfo get lost. */
export function lossOverWan(tally: Tally): NamedDetection[] {
  if (!spansDatacenters(tally.pool) || wanCuts(tally).length > 0) return [];

  // Behind a cut, no missed ping is saved over TCP. Where UDP is blocked, all are.
  const missed = pingsOn(linksOf(tally)).filter(isUnanswered);
  const saved = tally.all("tcpOnly").length;
  if (saved === 0 || saved > 0.75 * missed.length) return [];

  const homeOf = (member: string): string => tally.named([member]).map(clusterName).join();
  const across = missed.map(({ from, to }) => ({ from: homeOf(from), to: homeOf(to) }));
  const [culprit] = assignBlame(across, sendersOf(across).length).culprits;
  if (culprit === undefined || culprit.accused.length === 0 || culprit.accusers.length === 0) return [];

  const name = culprit.member;
  const count = across.filter(({ from, to }) => (from === name) !== (to === name)).length;
  const members = targetsOf(missed).filter((member) => homeOf(member) === name);
  if (count < Math.max(MISSES_MIN, 0.9 * missed.length) || members.length < 2) return [];

  return [
    {
      kind: "packetLoss",
      certainty: "likely",
      subject: aboutDatacenter(name),
      about: name,
      members,
      sentence: hasWanPool(tally.pool.kind)
        ? msg`Packets to or from ${name} get lost over the WAN.`
        : msg`Packets between ${name} and ${otherClusters(tally)} get lost.`,
      evidence: [
        msg`${count} of the ${missed.length} pings that got no answer were between ${name} and the others.`,
      ],
      who: name,
    },
  ];
}

/** All answer this machine, but no ping passes between a-1 a-2 and b-1 b-2, or between web-3 and any other. */
export function blockedBetweenGroups(tally: Tally): NamedDetection[] {
  const working = linksOf(tally).filter(works);
  const down = linksOf(tally).filter(isDown);
  const [first] = pingsOn(down);
  if (first === undefined || working.length === 0) return [];

  // Take any link that is down. All that one end can't reach are on the other end's side.
  const sides = [otherEnds(first.to, down), otherEnds(first.from, down)];
  const [smaller = [], larger = []] = sides.sort((a, b) => a.length - b.length);

  // Exactly the links between the two sides must be down. A single link is for `linkCut`.
  const isAcross = ({ ends: [a = "", b = ""] }: Link): boolean =>
    (smaller.includes(a) && larger.includes(b)) || (larger.includes(a) && smaller.includes(b));
  if (larger.length < 2 || !down.every(isAcross) || working.some(isAcross)) return [];
  if (!sides.flat().every((member) => answersThisMachine(tally, member))) return [];

  const isAlone = smaller.length === 1 && otherEnds(smaller[0] ?? "", working).length === 0;
  return [
    {
      kind: isAlone ? "udpBlocked" : "linkCut",
      certainty: "likely",
      subject:
        smaller.length === 1
          ? aboutMembers(tally.named(smaller))
          : aboutSides(tally.named(smaller), tally.named(larger)),
      members: smaller.length === 1 ? smaller : [],
      affected: isAlone ? [] : [...smaller, ...larger],
      sentence: isAlone
        ? msg`UDP is blocked between ${tally.described(smaller)} and the other members.`
        : msg`UDP doesn't get through between two groups: ${tally.names(smaller)} on one side, ${tally.names(larger)} on
            the other.`,
      evidence: [
        msg`${pingsOn(down).length} pings between them got no answer, although all answer this machine.`,
      ],
      toBeCertain: msg`If TCP is blocked too, they will list each other as failed within a minute.`,
      scope: "paths",
      who: tally.names(smaller),
      others: tally.names(larger),
    },
  ];
}

function otherEnds(member: string, links: readonly Link[]): string[] {
  return links
    .flatMap(({ ends }) => (ends.includes(member) ? ends.filter((end) => end !== member) : []))
    .sort();
}

/** web-1 and web-2 miss only each other's pings. */
export function linkCut(tally: Tally): NamedDetection[] {
  const inGroups = new Set(blockedBetweenGroups(tally).flatMap(({ affected = [] }) => affected));
  const linksAt = new Map<string, Link[]>();
  for (const link of linksOf(tally)) for (const end of link.ends) addTo(linksAt, end, link);

  return linksOf(tally).flatMap((link) => {
    const { ends, pings } = link;
    if (!isDown(link) || ends.some((end) => tally.wasStopped(end) || inGroups.has(end))) return [];
    const otherLinks = (end: string): Link[] => linksAt.get(end)?.filter((each) => each !== link) ?? [];

    // A check shows that both reach others. In logs, both miss few other pings, and neither is suspected.
    const reachesOthers = (end: string): boolean => otherLinks(end).some(works);
    const seemsFine = (end: string): boolean =>
      4 * pingsOn(otherLinks(end)).length < pings.length && !tally.isDoubted(end);
    if (!ends.every(reachesOthers) && !(pings.length >= 2 * PINGS_MIN && ends.every(seemsFine))) return [];

    const [a = "", b = ""] = ends;
    return {
      kind: "linkCut",
      certainty: "likely",
      members: ends,
      sentence: msg`The link between ${tally.described([a])} and ${tally.described([b])} is cut. Both reach other members.`,
      evidence: [msg`${pings.length} pings between the two got no answer.`],
      toBeCertain: msg`Try to connect from each of the two hosts to the other.`,
      who: tally.names([a]),
      others: tally.names([b]),
    };
  });
}
