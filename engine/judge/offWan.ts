/** Servers that are alive in their LAN pool, but not in the WAN pool. */
import { msg } from "../base/message.ts";
import { serversOf } from "../view/federation.ts";
import { countsServers } from "../view/findingKinds.ts";
import { hasCrashed, hasServerJustLeft } from "../view/poolFacts.ts";
import type { MemberId } from "../view/view.ts";
import type { WholeCluster } from "../view/wholeCluster.ts";
import { stateAt, type Place, type PoolFinding } from "../view/wholeCluster.ts";
import { lanThatCounts } from "./poolFindings.ts";
import { namedAt, ofMembers, type Reason } from "./reason.ts";

const MUTUAL_SUSPICIONS: Reason = {
  kind: "offWan",
  subject: { kind: "sides", datacenters: [] },
  sentence: msg`Servers of several datacenters are suspected over the WAN.`,
  label: msg`suspicions over the WAN`,
};

const OPEN_PORT = msg`Open the WAN gossip port between all servers, for TCP and UDP.`;

export function offWan(cluster: WholeCluster, isExplained: (place: Place) => boolean): Reason[] {
  const counts = cluster.findings.filter(
    ({ view, finding }) => view.info.poolType === "wan" && countsServers(finding),
  );
  const lost = cluster.offWan.filter((row) => !cluster.placesOf(row).some(isExplained));
  const rows = [...lost, ...counts.flatMap((count) => neverListed(count, cluster))];
  const servers = rows.map((row) => namedAt(cluster.view, row));
  const [reason] = ofMembers("offWan", servers);
  if (reason === undefined) return [];

  // A suspicion is often refuted, and its accuser may be the one at fault.
  if (rows.every((row) => cluster.placesOf(row).some((place) => stateAt(place) === "suspect"))) {
    const isOfSeveral = new Set(servers.map((server) => server.cluster)).size > 1;
    return [{ ...(isOfSeveral ? MUTUAL_SUSPICIONS : reason), effect: { check: "wan", status: "warning" } }];
  }

  // `consul leave` leaves the WAN pool first.
  const isLeaving = ({ view, id }: Place): boolean => {
    const nowMs = cluster.pools[0]?.nowMs ?? view.atMs;
    return (
      stateAt({ view, id }) === "left" && hasServerJustLeft(view, id, nowMs) && !hasCrashed(view, id, nowMs)
    );
  };
  if (rows.every((row) => cluster.placesOf(row).some(isLeaving)))
    return [{ ...reason, effect: { check: "wan", status: "warning" } }];

  const count = counts.find(({ shown }) => shown.members.every((row) => rows.includes(row)));
  return [{ ...reason, step: [{ text: OPEN_PORT }], ...(count && { live: corrected(count, reason) }) }];
}

/** The WAN pool has too few servers of a datacenter, and has never heard of these. A new server gets that long to join. */
function neverListed(count: PoolFinding, cluster: WholeCluster): MemberId[] {
  const view = lanThatCounts(count, cluster);
  if (view === undefined) return [];

  return serversOf(view)
    .filter(({ id, state }) => state === "alive" && cluster.otherPlaces({ view, id }).length === 0)
    .flatMap(({ id }) => cluster.rowOf({ view, id }) ?? []);
}

/** The WAN pool takes them for down. Its finding shows that this has lasted, and gives the alarm its id. */
function corrected({ view, finding, shown }: PoolFinding, { sentence }: Reason): PoolFinding {
  const words = { kind: "wanUnreachable", sentence, firstStep: OPEN_PORT, toBeCertain: "" };
  return { view, finding: { ...finding, ...words }, shown: { ...shown, ...words } };
}
