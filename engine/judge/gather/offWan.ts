/**
 * Reports Consul servers that are alive in their LAN pool, but not in the WAN pool. Such a server runs, so the likely cause
 * is a closed WAN gossip port. The result is a `Reason` (a problem for the health report) of the kind `offWan`: "srv-2 runs,
 * but is out of reach over the WAN." `watched.ts` collects it.
 *
 * A `view` is the member table of one pool, and a "finding" is a fault that was diagnosed in it. A "row" is a member's index
 * in the cluster's combined table, and its "places" are its entries in the tables of the single pools.
 */
import { msg } from "../../base/message.ts";
import { serversOf } from "../../view/cluster/linkedPools.ts";
import { countsServers } from "../../view/kinds/findingKinds.ts";
import { hasCrashed, hasServerJustLeft } from "../../view/members/poolFacts.ts";
import { datacentersIn } from "../../view/kinds/subject.ts";
import type { MemberId } from "../../view/pool/poolView.ts";
import type { WholeCluster } from "../../view/cluster/wholeCluster.ts";
import { stateAt, type MemberRef, type PoolFinding } from "../../view/cluster/wholeCluster.ts";
import { stateReason } from "./memberStates.ts";
import { homePoolOf } from "./poolFindings.ts";
import type { Reason } from "../reason.ts";

const OPEN_PORT = msg`Open the WAN gossip port between all servers, for TCP and UDP.`;

export function offWan(cluster: WholeCluster): Reason[] {
  // The WAN pool's findings that a datacenter lacks servers, such as `serversDown`.
  const serversMissing = cluster.findings.filter(
    ({ view, finding }) => view.info.plane === "wan" && countsServers(finding),
  );
  const rows = [
    ...cluster.offWan,
    ...serversMissing.flatMap((missingInWan) => neverListed(missingInWan, cluster)),
  ];

  return rows.flatMap((row) => {
    const inWan = cluster.placesOf(row).filter(({ view }) => view.info.plane === "wan");
    const place = inWan.find((each) => stateAt(each) !== "alive") ?? cluster.placeOf(row);

    return stateReason("offWan", place, cluster).map((reason): Reason => {
      if (inWan.some((each) => mayPass(each, cluster)))
        return { ...reason, effect: { check: "wan", status: "warning" } };

      // Say the WAN pool has diagnosed "srv-2 is down", but srv-2 runs in its LAN pool. Attach that finding, reworded to
      // "out of reach over the WAN".
      const missingInWan = serversMissing.find(({ shown }) =>
        shown.members.every((each) => rows.includes(each)),
      );
      return {
        ...reason,
        step: [{ text: OPEN_PORT }],
        ...(missingInWan && { live: corrected(missingInWan, reason) }),
      };
    });
  });
}

/**
 * Whether the server's absence from the WAN pool may be harmless: it is only suspected, or it is shutting down
 * (`consul leave` leaves the WAN pool first).
 */
function mayPass({ view, id }: MemberRef, { pools }: WholeCluster): boolean {
  const nowMs = pools[0]?.nowMs ?? view.atMs;
  const state = stateAt({ view, id });
  return (
    state === "suspect" ||
    (state === "left" && hasServerJustLeft(view, id, nowMs) && !hasCrashed(view, id, nowMs))
  );
}

/**
 * If servers of several datacenters are only suspected in the WAN pool, removes their names and datacenters from the reason.
 * The fault may just as well be with one of the servers that suspect them.
 */
export function withoutBlame(reason: Reason): Reason {
  const { kind, effect, subject } = reason;
  if (
    kind !== "offWan" ||
    effect?.status !== "warning" ||
    subject === undefined ||
    datacentersIn(subject).length < 2
  )
    return reason;
  return {
    ...reason,
    names: [],
    subject: { kind: "sides", datacenters: [] },
    sentence: msg`Servers of several datacenters are suspected over the WAN.`,
    label: msg`suspicions over the WAN`,
  };
}

/**
 * The servers that are alive in their LAN pool, and that the WAN pool has never heard of. They are reported only once
 * the WAN pool has a finding (`missingInWan`) that their datacenter has too few servers, which gives a new server time to
 * join.
 */
function neverListed(missingInWan: PoolFinding, cluster: WholeCluster): MemberId[] {
  const view = homePoolOf(missingInWan, cluster);
  if (view === undefined) return [];

  return serversOf(view)
    .filter(({ id, state }) => state === "alive" && cluster.otherPlaces({ view, id }).length === 0)
    .flatMap(({ id }) => cluster.rowOf({ view, id }) ?? []);
}

/**
 * Rewords the WAN pool's finding that servers are down, since their LAN pool shows that they run. The finding is kept
 * because it proves that the trouble has lasted, and because the alarm uses its id.
 */
function corrected({ view, finding, shown }: PoolFinding, { sentence }: Reason): PoolFinding {
  const words = { kind: "wanUnreachable", sentence, firstStep: OPEN_PORT, toBeCertain: "" };
  return { view, finding: { ...finding, ...words }, shown: { ...shown, ...words } };
}
