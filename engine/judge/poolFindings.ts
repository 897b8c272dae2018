/** Which findings of a cluster's pools count. Two pools that see one trouble give one problem. */
import { ownDatacenter, shownDatacenter } from "../view/datacenters.ts";
import {
  countsServers,
  forbidsCut,
  hasTwoSides,
  isAboutHealth,
  isMerge,
  kindRow,
} from "../view/findingKinds.ts";
import { CERTAINTIES } from "../view/kindRow.ts";
import { isIncomplete, isOver, mergedSides } from "../view/poolFacts.ts";
import { distinctDatacenters, urlPlaceholder, type Subject } from "../view/subject.ts";
import { memberName, shownName, type MemberId, type PoolView } from "../view/view.ts";
import { stateAt, type PoolFinding, type WholeCluster } from "../view/wholeCluster.ts";
import { isAbout, ofFinding, type Reason } from "./reason.ts";

export function findingsThatCount(cluster: WholeCluster): PoolFinding[] {
  const kept: PoolFinding[] = [];

  for (const found of cluster.findings) {
    const isRepeated = kept.some(
      (known) =>
        known.view !== found.view && (repeats(found, known, cluster) || followsFrom(found, known, cluster)),
    );
    if (!isRepeated && !isOverruled(found, cluster) && !isNeedless(found, cluster)) kept.push(found);
  }
  return kept;
}

/**
 * Two addresses that are one pool add nothing to a merge that the pool shows by itself, with its sides. Two pools that
 * only look like halves of one may well be meant to be two.
 */
function isNeedless({ finding }: PoolFinding, { pools, findings }: WholeCluster): boolean {
  const compared = pools.flatMap((pool) => pool.compared);
  const isOwnMerge = ({ finding: other }: PoolFinding): boolean =>
    isMerge(other) && other.certainty !== "possible" && !compared.includes(other);
  return compared.includes(finding) && (finding.certainty === "possible" || findings.some(isOwnMerge));
}

export function ofPoolFinding(live: PoolFinding, cluster: WholeCluster): Reason {
  const { view, finding, shown } = live;
  const members = shown.members.map((row) => memberName(cluster.view, row));
  const names = finding.brief?.names ?? finding.members.map((id) => shownName(view, id));
  const subject = finding.subject ?? recordedSubject(live, names);
  const reason = ofFinding({ ...shown, members }, isOver(view, finding));

  // The address that the user typed leads to another datacenter.
  const datacenter = ownDatacenter(view);
  const isElsewhere =
    view.info.poolType === "lan" && datacenter !== "" && datacenter !== ownDatacenter(cluster.own);
  const source = urlPlaceholder(datacenter);
  const step = isElsewhere ? reason.step?.map((part) => ({ ...part, source })) : reason.step;
  return { ...reason, step, subject, names, live, pool: view };
}

/** An older recording has only the finding's members. */
function recordedSubject({ view, finding }: PoolFinding, names: readonly string[]): Subject {
  const homes = finding.members.map((id) => shownDatacenter(view, id));
  if (isMerge(finding))
    return { kind: "sides", datacenters: distinctDatacenters([...homes, ...mergedSides(view)]) };

  const datacenters = distinctDatacenters(homes);
  return kindRow(finding.kind)?.isOutage
    ? { kind: "datacenter", name: datacenters[0] ?? "" }
    : { kind: "members", names, datacenters };
}

/** For a WAN pool's count of a datacenter's servers, that datacenter's own pool, if its list is current and whole. */
export function lanThatCounts(
  { view: wan, finding }: PoolFinding,
  { pools }: WholeCluster,
): PoolView | undefined {
  if (wan.info.poolType !== "wan" || !countsServers(finding) || finding.kind === "noLeader") return undefined;

  const isItsOwn = (view: PoolView): boolean =>
    view.info.poolType === "lan" && isAbout(finding, ownDatacenter(view));
  return pools.find(({ view, isStale }) => isItsOwn(view) && !isStale && !isIncomplete(view))?.view;
}

/** Whether to drop a health finding. Only the best-ranked pool may count servers, or say why members are down. */
function isOverruled(found: PoolFinding, cluster: WholeCluster): boolean {
  const { view, finding } = found;
  if (!isAboutHealth(finding) || cluster.pools.length === 1) return false;

  const isKnownBetter = (id: MemberId): boolean =>
    cluster.betterPlaces({ view, id }).some((other) => countsServers(finding) || stateAt(other) !== "alive");

  // A server that is cut off only there is just off the WAN.
  const isOffWan = (row: MemberId): boolean => cluster.offWan.includes(row);
  if (finding.kind === "cutOff" && view.info.poolType === "wan" && found.shown.members.some(isOffWan))
    return true;

  // The WAN pool may still miss a server that its own datacenter has removed.
  if (lanThatCounts(found, cluster) !== undefined) return true;
  if (finding.members.length === 0) return cluster.isOutdated(view);

  // The WAN pool marks the servers of an unreachable datacenter as failed one by one, and an API's list lags behind a guest's.
  const lost = cluster.findings
    .filter((each) => each.view.info.poolType === view.info.poolType)
    .flatMap(({ shown: { kind, certainty, members } }) =>
      kind === "wanUnreachable" && certainty !== "possible" ? members : [],
    );
  const isLost = (id: MemberId): boolean => lost.includes(cluster.rowOf({ view, id }) ?? -1);
  return finding.members.every((id) => isKnownBetter(id) || (countsServers(finding) && isLost(id)));
}

/**
 * Servers that meet in a LAN pool join each other over the WAN too, which is the same merge. The WAN pool's finding
 * stays if it is the only alarm, or the more careful one.
 */
function followsFrom(wan: PoolFinding, lan: PoolFinding, cluster: WholeCluster): boolean {
  const { view, finding } = wan;
  if (view.info.poolType !== "wan" || lan.view.info.poolType !== "lan") return false;
  if (!hasTwoSides(lan.finding) || !(hasTwoSides(finding) || finding.kind === "federation")) return false;

  const isAlarm = lan.finding.certainty !== "possible" && !isOver(lan.view, lan.finding);
  const isAsCareful = forbidsCut(lan.finding) || !forbidsCut(finding);
  const isInLan = (id: MemberId): boolean =>
    cluster.otherPlaces({ view, id }).some((place) => place.view === lan.view);
  return isAlarm && isAsCareful && finding.members.length > 0 && finding.members.every(isInLan);
}

/** Whether a finding adds nothing to `known`. The two pools of a merge each name the other's members. */
function repeats({ finding, shown }: PoolFinding, known: PoolFinding, cluster: WholeCluster): boolean {
  // One pool has the peers by name, and another by address.
  if (finding.kind === "noLeader" && known.finding.kind === "noLeader" && shown.members.length === 0)
    return finding.subject?.kind === "datacenter" && isAbout(known.finding, finding.subject.name);

  const isSurer = CERTAINTIES.indexOf(finding.certainty) < CERTAINTIES.indexOf(known.finding.certainty);
  if (finding.kind !== known.finding.kind || isSurer) return false;
  if (shown.members.length === 0) return finding.id === known.finding.id;

  const named = new Set(known.shown.members);
  return shown.members.every((row) =>
    isMerge(finding) ? cluster.placesOf(row).some(({ view }) => view === known.view) : named.has(row),
  );
}
