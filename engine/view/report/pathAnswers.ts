/**
 * After the user has applied firewall rules to unblock some traffic, this file works out what evidence there is that
 * the traffic passes, and what is still untested. The blocked traffic is a "closed path" (`ClosedPath`), such as
 * `udp:web-2` for UDP gossip to web-2. Its "near" end is `path.at`, here web-2, and its "far" end is the hosts that
 * talk to it.
 *
 * Only an answer by the path's own protocol, between its own hosts, proves that it is open. For `udp:web-2`, a ping
 * from another member proves it. A ping from this machine doesn't, because a firewall can admit one host and drop the
 * next.
 *
 * A "row" is a member's index in `WholeCluster`'s combined list of all pools. `HERE` stands for this machine.
 */
import { t, type Message } from "../../base/message.ts";
import { endsOf, type Ends } from "../cluster/pathEnds.ts";
import { leadershipOf } from "../cluster/survey.ts";
import { stateAt, type MemberRef, type WholeCluster } from "../cluster/wholeCluster.ts";
import { HERE, type ClosedPath, type PathTraffic } from "../kinds/closedPath.ts";
import { isServer, shownDatacenter } from "../members/datacenters.ts";
import { isGone } from "../members/memberStates.ts";
import { isByGossip } from "../members/poolFacts.ts";
import { memberName, type MemberId } from "../pool/poolView.ts";
import { areFollowersKnown } from "../pool/raft.ts";
import { linkMark } from "./linkMarks.ts";
import { isOnlyMissedHere, type Report } from "./report.ts";

/** A snapshot of the near end from when the path was still blocked, so that an answer from before doesn't count. */
export interface WhileClosed {
  readonly atMs: number;
  readonly gone: readonly MemberId[];
  /** Each member's last round-trip time. Pings have no timestamp, so a changed value is how we detect a new answer. */
  readonly roundTrips: ReadonlyMap<MemberId, number>;
}

export interface PathAnswer {
  /** Such as "web-2 answers this machine's pings". */
  readonly seen: string;
  /** A sentence about the part of the path that nothing has crossed. Absent if the path is proved open. */
  readonly untested?: string;
}

export interface PathFacts extends Ends {
  readonly path: ClosedPath;
  /** The near end, in words. */
  readonly whom: Message;
  readonly whole: WholeCluster;
  readonly report: Report;
  readonly before: WhileClosed;
}

export function whileClosed(path: ClosedPath, whole: WholeCluster): WhileClosed {
  const ends = endsOf(path, whole);
  const near = ends.ok ? ends.value.near : [];
  return {
    atMs: Math.max(...whole.pools.map(({ nowMs }) => nowMs)),
    gone: near.filter((row) => isGone(stateAt(whole.placeOf(row)))),
    roundTrips: new Map(near.map((row) => [row, roundTripOf(row, whole)])),
  };
}

/** Call this only while the near end is listed as alive. */
export function answerOn(facts: PathFacts): PathAnswer {
  return facts.path.to.includes(HERE) ? fromThisMachine(facts) : ANSWERS[facts.path.traffic](facts);
}

const ANSWERS: Readonly<Record<PathTraffic, (facts: PathFacts) => PathAnswer>> = {
  udp: (facts) =>
    arePingedByMembers(facts)
      ? { seen: t`the members' pings reach ${facts.whom}` }
      : { seen: ownPings(facts) ?? listedAlive(facts), untested: t`UDP from other members wasn't tested.` },

  // No member can be asked to try TCP.
  tcp: (facts) => ({
    seen: ownConnections(facts) ?? listedAlive(facts),
    untested: t`TCP from other members wasn't tested.`,
  }),

  gossip: (facts) => {
    // If only the path between two members is blocked, the others relay their pings, so "alive" proves nothing.
    if (facts.path.to.length > 0)
      return { seen: listedAlive(facts), untested: t`The direct path between the two wasn't tested.` };
    if (arePingedByMembers(facts)) return { seen: t`the members' pings reach ${facts.whom}` };
    if (haveReturned(facts)) return { seen: t`the members reach ${facts.whom} again` };
    return {
      seen: ownPings(facts) ?? listedAlive(facts),
      untested: t`Pings from other members weren't tested.`,
    };
  },

  rpc: (facts) =>
    facts.near.every((row) => talksToLeader(row, facts))
      ? { seen: t`the leader is in contact with ${facts.whom}` }
      : { seen: listedAlive(facts), untested: t`No request was seen to cross the RPC port.` },

  wan: acrossLinks,
};

function fromThisMachine(facts: PathFacts): PathAnswer {
  const udp = ownPings(facts);
  const tcp = ownConnections(facts);
  if (udp !== undefined && tcp !== undefined) return { seen: t`this machine reaches ${facts.whom} again` };
  if (udp !== undefined) return { seen: udp, untested: t`No connection over TCP has been answered yet.` };
  return { seen: tcp ?? listedAlive(facts), untested: t`No ping from this machine has been answered yet.` };
}

/** For a WAN path. Datacenters talk on two ports, and both must be seen to work: WAN gossip, and RPC for requests. */
function acrossLinks(facts: PathFacts): PathAnswer {
  const { path, near, far, whom, whole, report } = facts;
  const datacentersOf = (rows: readonly MemberId[]): string[] => [
    ...new Set(rows.map((row) => shownDatacenter(whole.view, row))),
  ];
  const homes = datacentersOf(near);
  // The path names single servers rather than whole datacenters. Traffic between datacenters may go to any server of
  // the datacenter, so it proves nothing about a single one.
  if (!path.at.every((name) => homes.includes(name)))
    return haveReturned(facts)
      ? { seen: t`the other servers reach ${whom} again` }
      : { seen: listedAlive(facts), untested: t`The path from other datacenters wasn't tested.` };

  const links = homes.flatMap((name) =>
    datacentersOf(far).flatMap((other) => (other === name ? [] : [linkMark(report, [name, other]).proofs])),
  );
  const haveRequests = links.length > 0 && links.every((proofs) => proofs.includes("requests"));
  const haveGossip = links.length > 0 && links.every((proofs) => proofs.some((each) => each !== "requests"));
  if (haveRequests && haveGossip) return { seen: t`gossip and requests reach ${whom} again` };
  if (haveGossip)
    return { seen: t`gossip reaches ${whom}`, untested: t`Requests weren't tested on every link.` };
  if (haveRequests)
    return { seen: t`requests reach ${whom}`, untested: t`Gossip wasn't tested on every link.` };
  return { seen: listedAlive(facts), untested: t`Not every link between the datacenters was tested.` };
}

function listedAlive({ whom }: PathFacts): string {
  return t`the member list shows ${whom} as alive`;
}

function ownPings({ near, whom, whole, before }: PathFacts): string | undefined {
  const hasAnswered = (row: MemberId): boolean => {
    const rttMs = roundTripOf(row, whole);
    return Number.isFinite(rttMs) && rttMs !== before.roundTrips.get(row);
  };
  return near.every(hasAnswered) ? t`this machine's pings reach ${whom}` : undefined;
}

/** Says that TCP works, if we have fetched each near member's list since the snapshot. That fetch uses TCP. */
function ownConnections({ near, whom, whole, before }: PathFacts): string | undefined {
  const wasRead = ({ view, id }: MemberRef): boolean =>
    view.reporters.some(
      ({ member, problem, answeredAtMs }) =>
        member === id && problem === undefined && answeredAtMs > before.atMs,
    );
  return near.every((row) => inGossip(row, whole).some(wasRead))
    ? t`this machine connects to ${whom} over TCP`
    : undefined;
}

function roundTripOf(row: MemberId, whole: WholeCluster): number {
  const [place] = inGossip(row, whole);
  return place?.view.columns.rttMs[place.id] ?? NaN;
}

function inGossip(row: MemberId, whole: WholeCluster): MemberRef[] {
  return whole.placesOf(row).filter(({ view }) => isByGossip(view) && !whole.isOutdated(view));
}

/**
 * Whether other members, at our request, have successfully pinged the near end. The health report records that as a
 * harmless remark (in `notes`) that only this machine can't reach the member.
 */
function arePingedByMembers({ path: { at }, report }: PathFacts): boolean {
  const reached = report.notes.filter(isOnlyMissedHere).flatMap(({ closed }) => closed?.at ?? []);
  return at.length > 0 && at.every((name) => reached.includes(name));
}

/** A member that had failed is alive again only if the others' probes reach it. */
function haveReturned({ path, near, whole, before }: PathFacts): boolean {
  const isBack = ({ view, id }: MemberRef): boolean =>
    stateAt({ view, id }) === "alive" && (view.columns.returnedAtMs[id] ?? 0) > before.atMs;
  if (path.traffic === "wan")
    return near.every((row) =>
      whole.placesOf(row).some((each) => each.view.info.plane === "wan" && isBack(each)),
    );
  return near.every((row) => before.gone.includes(row) || isBack(whole.placeOf(row)));
}

/**
 * Whether RPC between this member and the leader was seen to work:
 * - For a follower, yes if we know that it follows, since the leader calls it on its RPC port.
 * - For the leader itself, never: nobody has to call its RPC port.
 * - For a client, only if we sent a request through that very client's API, and it reached the leader.
 */
function talksToLeader(row: MemberId, { whole, report }: PathFacts): boolean {
  const servers = leadershipOf(shownDatacenter(whole.view, row), report.survey);
  if (isServer(whole.view, row))
    return areFollowersKnown(servers) && servers.leader !== memberName(whole.view, row);

  const isAsked = ({ view, id }: MemberRef): boolean =>
    view.info.attach === "api" && view.reporters.some(({ member }) => member === id);
  return servers.proof === "reached" && whole.placesOf(row).some(isAsked);
}
