/** Sums up a pool's census for people: its main groups, and the question that they may raise. */
import { escapeControlChars } from "../../base/controlChars.ts";
import { joinMessages, listed, msg, series, type Message } from "../../base/message.ts";
import type { CensusGroup, CensusQuestion, CensusView } from "../../view/pool/census.ts";
import { firstAndMore, isListOf, nameSides } from "../../view/text/groupNames.ts";
import type { RaftConfiguration } from "../evidence/evidence.ts";
import { clusterName, isClient, isServer, type Member } from "../evidence/member.ts";
import { NO_POD } from "../evidence/pods.ts";
import { stateBetween } from "../census/raftBetween.ts";
import { areInOneLane, namesToGoBy, type Lane } from "../census/sides.ts";
import { isRing, type Pool } from "../model/pools.ts";
import { stepForMergedRaft } from "../steps/firstStep.ts";
import { groupingOf, takeCensus, type Group } from "../census/census.ts";
import { findClusters, sidesOfPause, type ClusterGrouping } from "../census/clusters.ts";
import { networkOf, PREFIXES, tagsOf } from "../census/traits.ts";
import { inReport } from "../steps/stepParts.ts";
import { copyAdvice, saveRaft } from "../steps/steps.ts";

const SHOWN_MAX = 5;

/** Failed members count, because they may be what remains of another pool. Those that left don't. */
export function summarizeCensus(
  pool: Pool,
  raft: readonly RaftConfiguration[],
  lanes: readonly Lane[] = [],
): CensusView {
  const members = pool.members.filter(({ state, known }) => state !== "left" && known !== "nothing");
  const census = takeCensus(members, raft);
  const byTraits = pool.plane === "wan" ? findInOneDatacenter(members, raft) : findClusters(members, census);
  const found = byTraits ?? findAroundPause(pool);
  const clustered = found?.clusters.flatMap((group) => group.members);
  const hasQuestion = clustered !== undefined && !areInOneLane(lanes, clustered);

  // Skip a grouping by name that has one group per member: it would only repeat the list.
  const grouping = census.find((each) => each.by[0] !== "name" || each.groups.length < members.length);
  const { by = [], groups = [] } = found ?? grouping ?? {};
  const shown = (found?.clusters ?? groups).slice(0, SHOWN_MAX);
  const placed = new Set(shown.flatMap((group) => group.members));
  const others = members.filter((member) => !placed.has(member));
  const rest = describe("", shown.length === 0 ? msg`all` : msg`others`, others);
  const labelOf = labelerFor(by);

  return {
    by,
    groups: [
      ...shown.map((group) => describe(group.selector, labelOf(group), group.members)),
      ...(others.length === 0 ? [] : [rest]),
    ],
    ...(hasQuestion
      ? {
          question: {
            ...ask(shown, by, byTraits === undefined),
            ...withStep(cautionFor(pool, shown, raft), pool),
          },
        }
      : {}),
  };
}

/** Looks for several clusters within one datacenter or region. Different ones share a WAN pool by design. */
function findInOneDatacenter(
  members: readonly Member[],
  raft: readonly RaftConfiguration[],
): ClusterGrouping | undefined {
  return [...Map.groupBy(members, clusterName).values()].flatMap(
    (own) => findClusters(own, takeCensus(own, raft)) ?? [],
  )[0];
}

function findAroundPause(pool: Pool): ClusterGrouping | undefined {
  const sides = isRing(pool) ? undefined : sidesOfPause(pool.present, pool.pauses);
  if (sides === undefined) return undefined;

  const grouping = groupingOf({ by: [], parts: new Map(Object.entries(sides)) }, pool.present);
  return { ...grouping, clusters: grouping.groups };
}

function ask(
  clusters: readonly Group[],
  by: readonly string[],
  isAroundPause: boolean,
): Omit<CensusQuestion, "caution"> {
  const sides = clusters.map(({ selector }) => selector);
  return {
    id: `census/${sides.toSorted().join("/")}`,
    sentence: joinMessages([
      isAroundPause ? msg`Members joined while Lanekeeper couldn't read the pool.` : "",
      msg`${listed(sideLabels(clusters, by))} could each be a cluster. Are they meant to be one pool?`,
    ]),
    sides,
  };
}

function withStep(caution: Message, pool: Pool): Pick<CensusQuestion, "caution" | "step"> {
  return { caution, step: caution === "" || isRing(pool) ? [] : inReport(saveRaft(pool.product)) };
}

function cautionFor(pool: Pool, clusters: readonly Group[], raft: readonly RaftConfiguration[]): Message {
  if (isRing(pool)) return msg`Two installations stay separate only if each has its own cluster label.`;
  const [a = [], ...others] = clusters.map(({ members }) => members);
  const b = others.flat();
  if (stateBetween({ a, b }, raft) === "merged")
    return msg`One Raft cluster has servers of both groups. ${stepForMergedRaft(pool.product)}`;
  const copy = copyAdvice(pool, a, b, raft);
  return copy === "" ? "" : msg`If they are two clusters, they may share Raft. ${copy}`;
}

function labelerFor(by: readonly string[]): (group: Group) => Message {
  return by.includes("release") ? releaseLabel : nameLabel;
}

function releaseLabel(group: Group): Message {
  const release = group.members.find((member) => (member.release ?? "") !== "")?.release ?? "";
  return release === NO_POD ? msg`${nameLabel(group)} (no pod seen)` : escapeControlChars(release);
}

function nameLabel({ name, members }: Group): Message {
  const names = members.map((member) => member.name);
  return escapeControlChars(isListOf(name, names) ? firstAndMore(names) : name);
}

/** The labels of groups in the order of `--a` and `--b`. A list of addresses gets the name that the runbook has. */
export function sideLabels(sides: readonly Group[], by: readonly string[]): Message[] {
  const named = sides.map(({ name, members }) => ({ selector: name, members: namesToGoBy(members) }));
  const names = nameSides(named);
  return sides.map((side, at) =>
    !by.includes("release") && isListOf(side.name, named[at]?.members ?? [])
      ? escapeControlChars(names[at] ?? "")
      : labelerFor(by)(side),
  );
}

export function describe(selector: string, label: Message, members: readonly Member[]): CensusGroup {
  const count = (isCounted: (member: Member) => boolean): number => members.filter(isCounted).length;
  const servers = count(isServer);
  const clients = count(isClient);
  const peers = members.length - servers - clients;
  const failed = count(({ state }) => state === "failed");

  const distinct = (valueOf: (member: Member) => string): string[] =>
    [...new Set(members.map(valueOf))].filter((value) => value !== "").sort();
  const networks = PREFIXES.map((bits) => distinct(({ ip }) => networkOf(ip, bits)));

  const counts = [
    servers === 0 ? "" : msg`${servers}{one server|# servers}`,
    clients === 0 ? "" : msg`${clients}{one client|# clients}`,
    peers === 0 ? "" : msg`${peers}{one member|# members}`,
    failed === 0 ? "" : msg`${failed} failed`,
  ];
  const values = [
    distinct((member) =>
      escapeControlChars([clusterName(member), ...tagsOf(member)].filter(Boolean).join("/")),
    ),
    networks.find(({ length }) => length <= 2) ?? [],
    distinct(({ agent }) => escapeControlChars(agent.build)),
  ];
  const parts = [
    joinMessages(counts, ", "),
    ...values.map((each) => (each.length === 0 ? "" : series(each, 3))),
  ];
  return { selector, label, members: members.length, description: joinMessages(parts, "; ") };
}
