/**
 * A cluster's health report has one status line, or "row", for each of Members, Servers, Leader, WAN, Rings, Merges and
 * Network. This file computes each row's status and its plain text (`facts`); `rows.ts` then adds the problems. For example,
 * the Servers row may get `ok` and "3 of 3 run; none is behind; one may fail".
 *
 * A row is `ok` only if what it claims was really read. Otherwise it is `unchecked`, and usually says how to check it.
 *
 * The input is the `Survey`, a summary of what was read (`view/cluster/survey.ts` describes each field):
 * - `clusters` are the datacenters whose members are listed, and `remote` those of which only the servers are known.
 * - A `Leadership` describes the servers of one datacenter (`cluster`). It should have `size` servers, of which `running`
 *   run, and `mayFail` more can fail without losing the quorum. `leader` is "" if there is none, and undefined if we
 *   couldn't find out.
 * - "Accepted" members and datacenters are absent, but the user has said with `--accept` that this is known.
 */
import { worstMark, type Mark } from "../../base/document.ts";
import { distinct, joinMessages, listed, msg, series, type Message } from "../../base/message.ts";
import { hasForceLeave, hasRaft, hasWanPool, PRODUCTS, raftProductOf } from "../../base/products.ts";
import { CLI } from "../../view/text/commandWords.ts";
import type { Hints } from "../../view/report/inputs.ts";
import type { Check } from "../../view/kinds/reportParts.ts";
import {
  areAllNamed,
  isLeaderOwnWitness,
  leadershipOf,
  namesIn,
  ownServers,
  type Survey,
} from "../../view/cluster/survey.ts";
import { isLeaderRead, type Leadership } from "../../view/pool/raft.ts";
import { federatedFacts, isFederationRead } from "../gather/otherDatacenters.ts";
import { arePeeringsRead, peeringFacts } from "../gather/peerings.ts";
import { leaderStatus } from "../gather/servers.ts";

export interface RowFacts {
  readonly status: Mark;
  readonly facts: Message;
}

/** The function for each row. `how` has the caller's own words for how to check a row, if any. */
export const FACTS: Readonly<Record<Check, (survey: Survey, how: Hints) => RowFacts>> = {
  members,
  servers: (survey) => ofEach(ownServers(survey), (each) => servers(each, survey)),
  leader: (survey, how) => ofEach(ownServers(survey), (each) => leader(each, survey, how)),
  wan,
  rings,
  merges,
  network: ({ pinged }, { network = CLI.checkNetwork }) =>
    pinged === undefined
      ? notChecked(network)
      : { status: "ok", facts: clauses(pinged, msg`only gossip was tested`) },
};

export function notChecked(how: Message): RowFacts {
  return { status: "unchecked", facts: msg`not checked: ${how}` };
}

function clauses(...parts: readonly Message[]): Message {
  return joinMessages(parts, "; ");
}

/**
 * `--accept leftovers=20` accepts up to 20 "leftovers": clients that failed long ago, or at an unknown time. That may cover
 * new failures too, so the row names up to this many of them, for the user to recognize.
 */
const LEFTOVERS_NAMED_MAX = 10;

/** The Members row: `40 alive; web-7 and web-9 failed`. */
function members(survey: Survey): RowFacts {
  const { kind, alive, remote, rings, acceptedLeftovers = [] } = survey;
  const down = survey.down.filter(({ cluster }) => !remote.includes(cluster));
  // If there is a new failure, the leftovers are counted, but not named.
  const news = down.filter(({ isLeftover }) => isLeftover !== true);
  const named = news.length > 0 ? news : down;
  const failed = namesIn(named, "failed");
  const suspect = namesIn(down, "suspect");
  const facts = clauses(
    msg`${alive} alive`,
    failed.length === 0 ? "" : msg`${listed(failed)} failed`,
    suspect.length === 0 ? "" : msg`${listed(suspect)} suspected`,
    named.length === down.length ? "" : msg`${down.length - named.length} failed earlier`,
    acceptedLeftovers.length === 0
      ? ""
      : msg`${listed(acceptedLeftovers, LEFTOVERS_NAMED_MAX)} accepted as failed`,
    PRODUCTS[kind].onlyServersGossip ? msg`for the clients, run \`nomad node status\`` : "",
    survey.isOnePartition === true ? msg`other admin partitions weren't read` : "",
  );

  if (down.length > 0) return { status: "warning", facts };
  if (hasWanPool(kind) && !survey.poolTypes.includes("lan"))
    return { status: "unchecked", facts: clauses(facts, msg`for the clients, check the LAN pool`) };
  // A list without failed members proves health only if a missing member would show. That takes one of these:
  // - The product keeps listing failed members, as those with force-leave do.
  // - The user gave the address of every peer.
  // - A hash ring (of Loki, Mimir or Tempo) was read, which keeps listing dead instances.
  if (
    hasForceLeave(kind) ||
    areAllNamed(survey) ||
    (rings === "read" && (alive > 1 || survey.peers === undefined))
  )
    return { status: "ok", facts };
  return {
    status: "unchecked",
    facts: clauses(facts, msg`this pool forgets failed members, so check that number`),
  };
}

/**
 * Combines the facts of several datacenters into one row: "fra (srv-1), ams (srv-4)". The row has room for two, so those
 * with the worst status come first.
 *
 * Facts that are the same everywhere are given once, without names. With `isRemote`, each datacenter is always named.
 */
function ofEach(
  all: readonly Leadership[],
  factsOf: (each: Leadership) => RowFacts,
  isRemote = false,
): RowFacts {
  const rows = all.map((each) => ({ cluster: each.cluster, ...factsOf(each) }));
  const status = worstMark(rows.map((row) => row.status));
  const [same, ...others] = distinct(rows.map(({ facts }) => facts));
  if (same !== undefined && others.length === 0 && rows.length > 1 && !isRemote)
    return { status, facts: same };

  const isNamed = isRemote || rows.length > 1;
  const texts = rows
    .sort((a, b) => Number(b.status === status) - Number(a.status === status))
    .map(({ cluster, facts }) => (isNamed ? msg`${cluster} (${facts})` : facts));
  return { status, facts: series(texts, 2) };
}

const VOTES_UNREAD = msg`which of them vote wasn't checked`;

/** The Servers row for one datacenter: `3 of 3 run; none is behind; one may fail`. */
function servers(each: Leadership, survey: Survey): RowFacts {
  const { size = 0, running = 0, leader, mayFail, areFollowersRead, isNoneBehind } = each;
  if (size === 0) return notChecked(msg`this needs a list that shows the servers`);

  const count = msg`${running} of ${size} ${running}{runs|run}`;
  const spare = mayFail === undefined ? "" : mayFailText(mayFail);
  if (isAnyDown(each, survey) || leader === "") return { status: "warning", facts: clauses(count, spare) };
  if (leader === undefined) return { status: "unchecked", facts: clauses(count, VOTES_UNREAD) };

  // All servers run, and there is a leader. With several servers, `ok` also takes a sign that the others follow it: we
  // know that of each one (`areFollowersRead`), or Autopilot says that none is behind.
  const votes = mayFail === undefined ? VOTES_UNREAD : spare;
  if (size === 1) return { status: "ok", facts: clauses(count, spare) };
  if (areFollowersRead) return { status: "ok", facts: clauses(count, votes) };
  if (isNoneBehind === true) return { status: "ok", facts: clauses(count, msg`none is behind`, votes) };
  return {
    status: "unchecked",
    facts: clauses(count, spare, msg`Autopilot's API hasn't confirmed that all follow`),
  };
}

function isAnyDown({ cluster, size = 0, running = 0 }: Leadership, survey: Survey): boolean {
  return (
    running + acceptedIn(cluster, survey) < size ||
    survey.down.some((member) => member.isServer && member.cluster === cluster)
  );
}

/** How many of the datacenter's missing servers the user has accepted. */
function acceptedIn(datacenter: string, { acceptedServers = [] }: Survey): number {
  return acceptedServers.filter((each) => each === datacenter).length;
}

function mayFailText(count: number): Message {
  return count > 0 ? msg`${count}{one|#} may fail` : msg`none may fail`;
}

/**
 * The Leader row for one datacenter: the leader's name, and what wasn't tested about it. `proof` is the outcome of our test
 * request to the leader. `isProofOwn` means that we sent it through the leader itself, which says nothing about whether
 * other agents reach it.
 */
function leader(each: Leadership, survey: Survey, how: Hints): RowFacts {
  const { leader, mayHaveLeader, proof, isAutopilotRead } = each;
  if (leader === undefined)
    return notChecked(how.leader ?? msg`run \`${raftProductOf(survey.kind).raft.listPeers}\``);
  if (leader !== "" && isOnlyNamed(each))
    return { status: "unchecked", facts: msg`${leader} is named; not checked: whether requests reach it` };
  if (leader !== "")
    return {
      status: "ok",
      facts: clauses(
        leader,
        proof === "reached" && !isAutopilotRead
          ? msg`without Autopilot's API, its commits weren't checked`
          : "",
        each.isProofOwn && isLeaderOwnWitness(survey)
          ? msg`to test whether others reach it, ask another agent`
          : "",
      ),
    };
  return {
    status: leaderStatus(each),
    facts: mayHaveLeader ? msg`none known to the servers that answered` : msg`none`,
  };
}

/** Whether we know the leader only by name, because our test request to it (`proof`) failed or was refused. */
function isOnlyNamed({ proof }: Leadership): boolean {
  return proof !== undefined && proof !== "reached";
}

/**
 * The WAN row: the other datacenters' servers, Consul's cluster peerings, and what pings between datacenters have shown. A
 * "link" is a pair of datacenters.
 */
function wan(survey: Survey, how: Hints): RowFacts {
  const { status, facts: ofServers } = wanServers(survey, how);
  const facts = clauses(ofServers, ...federatedFacts(survey), peeringFacts(survey));
  const { all = 0, passing = 0, failing = 0 } = survey.links ?? {};

  if (passing + failing === 0) {
    // No link was pinged. What we read in one datacenter says nothing about the link between two others, so the row
    // admits that.
    const others = survey.clusters.length + survey.remote.length - 1;
    const isGossipUnread = others > 0 && hasWanPool(survey.kind) && !survey.poolTypes.includes("wan");
    if (status === "ok" && isGossipUnread)
      return { status, facts: clauses(facts, msg`WAN gossip wasn't checked`) };

    const hasOtherLinks = status === "ok" && others > 1 && hasWanPool(survey.kind);
    return {
      status,
      facts: hasOtherLinks ? clauses(facts, msg`the links between them weren't pinged`) : facts,
    };
  }
  return {
    status: passing === all ? status : worstMark([status, "unchecked"]),
    facts: clauses(
      facts,
      msg`UDP pings pass on ${passing} of ${all}{1 link|# links} between datacenters`,
      all > 1 ? msg`requests weren't tried on every link` : "",
    ),
  };
}

/** The part of the WAN row about the other datacenters' servers: `ams (3 of 3 servers, led by ams-server-1)`. */
function wanServers(
  survey: Survey,
  { wan: how = msg`run \`consul members -wan\` on a server` }: Hints,
): RowFacts {
  const { kind, poolTypes, clusters, remote, acceptedDatacenters = [] } = survey;
  const others = ofEach(
    remote.map((cluster) => leadershipOf(cluster, survey)),
    (each) => remoteServers(each, survey),
    true,
  );

  // This is Consul, and neither the WAN pool nor an API has shown all other datacenters.
  if (hasWanPool(kind) && !poolTypes.includes("wan") && !isFederationRead(survey)) {
    const advice = survey.links?.passing ? msg`for its servers, ${how}` : notChecked(how).facts;
    return {
      status: worstMark([others.status, "unchecked"]),
      facts: clauses(others.facts, survey.federated === undefined ? advice : ""),
    };
  }
  if (remote.length === 0 && clusters.length <= 1 && acceptedDatacenters.length > 0)
    return {
      status: "unchecked",
      facts: msg`${listed(acceptedDatacenters)} can't be reached, which you have accepted`,
    };
  if (remote.length === 0 && clusters.length <= 1)
    return {
      status: "ok",
      facts: clauses(msg`no other datacenter`, arePeeringsRead(survey) ? "" : msg`peerings aren't checked`),
    };

  const facts = remote.length > 0 ? others.facts : msg`${listed(clusters)} are federated`;
  // A server that is down here is missing from the WAN pool too.
  const short = ownServers(survey)
    .filter((each) => isAnyDown(each, survey))
    .map(({ cluster }) => cluster);
  if (short.length === 0) return { status: others.status, facts };
  return {
    status: worstMark([others.status, "warning"]),
    facts: clauses(facts, msg`not all servers of ${listed(short)} are alive`),
  };
}

function remoteServers(each: Leadership, survey: Survey): RowFacts {
  const { size = 0, running = 0, leader, mayFail } = each;
  // Scripts search the output for "may fail" before they stop a local server, so another datacenter's count says "to
  // spare".
  const isSpareShown = mayFail !== undefined && size > 1 && hasWanPool(survey.kind);
  const spare = mayFail === 0 ? msg`none to spare` : msg`${mayFail ?? 0} to spare`;
  const count = series([
    size === 0 ? "" : msg`${running} of ${size}{1 server|# servers}`,
    isSpareShown ? spare : "",
  ]);
  const withCount = (status: Mark, text: Message): RowFacts => ({
    status: worstMark([status, running + acceptedIn(each.cluster, survey) < size ? "warning" : "ok"]),
    facts: series([count, text]),
  });

  if (leader === undefined) return withCount("unchecked", msg`for its leader, check it there`);
  if (leader !== "" && isOnlyNamed(each)) return withCount("unchecked", msg`led by ${leader}, unconfirmed`);
  return withCount(leaderStatus(each), leader === "" ? msg`no leader` : msg`led by ${leader}`);
}

/**
 * The Rings row, for the hash rings of Loki, Mimir and Tempo. It stays `unchecked` if a ring wasn't read, if a single
 * ingester may be too few, or if the data may be in Kafka partitions, whose owners we don't check.
 */
function rings({ rings, unreadRings = [], mayHavePartitions, hasLoneIngester }: Survey): RowFacts {
  const partitions = mayHavePartitions
    ? msg`with Kafka, see on the partition ring's page whether each partition has an owner`
    : "";
  if (rings !== "read") return notChecked(clauses(msg`open the ring page of the ingesters`, partitions));
  const unread = [...new Set(unreadRings.map(({ role }) => role))];
  if (unread.length > 0)
    return {
      status: "unchecked",
      facts: clauses(
        msg`the ${listed(unread)} ring wasn't read, so open its page`,
        msg`no unhealthy instance in the others`,
      ),
    };
  if (hasLoneIngester === true)
    return {
      status: "unchecked",
      facts: clauses(
        msg`one ingester, which is enough only with replication factor 1`,
        msg`a distributor's URL shows the factor`,
        partitions,
      ),
    };
  return {
    status: mayHavePartitions ? "unchecked" : "ok",
    facts: clauses(msg`no unhealthy instance`, partitions),
  };
}

/**
 * The Merges row, which says whether two gossip pools have become one by accident. It is "none seen", unless the member list
 * can't show that:
 * - `isAnonymous`: the members have random names, so those of two clusters look alike.
 * - `lacksTags`: a pasted list has no tags.
 * - `leftOfTwoSets`: with the servers that have left, there would be two full sets, such as 3 old and 3 new.
 */
function merges(survey: Survey): RowFacts {
  const { kind, isAnonymous, lacksTags, servers, leftOfTwoSets: left } = survey;
  if (isAnonymous && !areAllNamed(survey))
    return notChecked(msg`peers have random names, so compare their addresses with yours`);
  if (lacksTags === true && hasRaft(kind) && !servers.some(isLeaderRead))
    return {
      status: "unchecked",
      facts: msg`none seen without tags: add \`${raftProductOf(kind).commands.membersWithTags}\``,
    };
  if (left !== undefined)
    return {
      status: "unchecked",
      facts: msg`can't tell: with ${listed(left)}, which left, the servers are enough for two clusters; a replacement looks the same`,
    };
  return { status: "ok", facts: msg`none seen` };
}
