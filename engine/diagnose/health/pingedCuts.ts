/**
 * The cuts that pings between datacenters show. Gossip goes around one cut link, so lists may never show it. The pings
 * are UDP, and Consul can live on TCP, so they make a cut only possible.
 */
import { listed, msg } from "../../base/message.ts";
import { isInPool } from "../../view/members/memberStates.ts";
import { areOneCut } from "../../view/kinds/subject.ts";
import {
  datacentersAt,
  isCut,
  missesIn,
  passes,
  unheardEnd,
  type LinkEnd,
  type LinkTrial,
} from "../evidence/linkTrial.ts";
import { clusterName } from "../evidence/member.ts";
import { aboutDatacenter } from "../evidence/subjects.ts";
import type { NamedDetection } from "../model/detector.ts";
import type { Tally } from "../model/tally.ts";
import { otherClusters } from "./sharedWords.ts";

/** One finding for each cut, from pings or from the `lists`, which say more once a whole datacenter is missed. */
export function withPingedCuts(tally: Tally, lists: readonly NamedDetection[]): readonly NamedDetection[] {
  const pinged = pingedCuts(tally);
  if (pinged.length === 0) return lists;

  // Suspicions spread to all lists, so one cut link can look like more.
  const passing = tally.all("linkTrial").filter(passes).map(datacentersAt);
  const isRefuted = ({ subject }: NamedDetection): boolean =>
    passing.some((between) => areOneCut(subject, { kind: "link", between }));
  const saysMore = ({ certainty, subject }: NamedDetection, other: NamedDetection): boolean =>
    certainty !== "possible" || (subject?.kind === "datacenter" && other.subject?.kind === "link");

  const kept = lists.filter(
    (found) => !isRefuted(found) && sameCuts(found, pinged).every((other) => saysMore(found, other)),
  );
  return [...kept, ...pinged.filter((found) => sameCuts(found, kept).length === 0)];
}

function sameCuts(found: NamedDetection, others: readonly NamedDetection[]): NamedDetection[] {
  return others.filter(({ subject }) => areOneCut(subject, found.subject));
}

function pingedCuts(tally: Tally): NamedDetection[] {
  const all = tally
    .all("linkTrial")
    .filter((trial) => datacentersAt(trial).every((name) => serversIn(tally, name).length > 0));
  const cut = all.filter((trial) => isCut(trial) && !mayHaveStopped(tally, unheardEnd(trial)));
  const linksOf = (name: string): LinkTrial[] => all.filter((trial) => datacentersAt(trial).includes(name));

  const cutOff = [...new Set(cut.flatMap(datacentersAt))].filter(
    (name) => linksOf(name).length > 1 && linksOf(name).every((trial) => cut.includes(trial)),
  );
  const links = cut.filter((trial) => !datacentersAt(trial).some((name) => cutOff.includes(name)));

  const found = cutOff.map((name) => toFound(tally, linksOf(name), name));

  // Links are tried in turn, so those of one datacenter fail one by one.
  const commonEnd = links
    .flatMap(datacentersAt)
    .find((name) => links.every((trial) => datacentersAt(trial).includes(name)));
  if (links.length > 1 && commonEnd !== undefined) return [...found, toFound(tally, links, commonEnd)];

  return [
    ...found,
    ...links.map((trial) => {
      const far = farEnd(trial);
      const near = datacentersAt(trial).find((name) => name !== far);
      const isFirst = links.find((other) => farEnd(other) === far) === trial;
      return {
        ...toFound(tally, [trial], far, near),
        ...(isFirst ? {} : { about: datacentersAt(trial).join() }),
      };
    }),
  ];
}

function farEnd(trial: LinkTrial): string {
  return (unheardEnd(trial) ?? trial.ends[1]).datacenter;
}

function serversIn({ pool }: Tally, datacenter: string): string[] {
  return pool.members
    .filter((each) => clusterName(each) === datacenter && isInPool(each.state))
    .map(({ name }) => name);
}

/** The host of a stopped agent refuses connections, but a watch may have last connected before it stopped. */
function mayHaveStopped(tally: Tally, end: LinkEnd | undefined): boolean {
  if (end === undefined) return false;
  if (end.servers.every((name) => tally.explained.has(name))) return true;

  const latest = end.servers.flatMap((name) => tally.ownProbes(name, "tcp").slice(-1));
  if (latest.some(({ outcome }) => outcome === "refused")) return true;
  return (
    end.servers.length === 1 &&
    latest.some(({ outcome, atMs }) => outcome === "answered" && atMs !== undefined)
  );
}

/** Without `near`, `far` is at one end of all `trials`. */
function toFound(tally: Tally, trials: readonly LinkTrial[], far: string, near?: string): NamedDetection {
  const ends = trials.flatMap(datacentersAt).filter((name) => name !== far);
  const areAll = tally
    .all("linkTrial")
    .flatMap(datacentersAt)
    .every((name) => name === far || ends.includes(name));
  const others = near ?? (areAll ? otherClusters(tally) : listed(ends));
  const misses = trials.flatMap(missesIn);
  const pairs = new Set(misses.map(({ from, to }) => `${from} → ${to}`));

  return {
    kind: "wanUnreachable",
    subject: near === undefined ? aboutDatacenter(far) : { kind: "link", between: [near, far] },
    certainty: "possible",
    members: serversIn(tally, far),
    sentence: trials.every((trial) => unheardEnd(trial)?.datacenter === far)
      ? msg`${far} may be down, or cut off from ${others}.`
      : msg`${far} may be cut off from ${others}: pings over UDP don't get through.`,
    evidence: [
      msg`${misses.length} pings between servers got no answer: ${listed([...pairs])}.`,
      msg`Control pings through the same servers were answered.`,
    ],
    toBeCertain: msg`Consul may still work over TCP. Send a request to ${far} from ${others}.`,
    ...(near === undefined ? { scope: "datacenter", host: far } : { scope: "paths", who: near, others: far }),
  };
}
