/**
 * A cluster's health report has one status line, or "row", for each of Members, Servers, Leader, WAN, Rings, Merges and
 * Network. This file computes each row's status and its few words (`facts`); `rows.ts` then adds the problems. For example,
 * the Servers row may get `ok` and "3 of 3 run; one may fail".
 *
 * A row is `ok` only if what it claims was really read. Otherwise it is `unchecked`. What wasn't read is among its
 * `omissions`.
 *
 * The input is the `Survey`, a summary of what was read (`view/cluster/survey.ts` describes each field):
 * - `clusters` are the datacenters whose members are listed, and `remote` those of which only the servers are known.
 * - A `Leadership` describes the servers of one datacenter (`cluster`). It should have `size` servers, of which `running`
 *   run, and `mayFail` more can fail without losing the quorum. `leader` is "" if there is none, and undefined if we
 *   couldn't find out.
 * - "Accepted" members and datacenters are absent, but the user has said with `--accept` that this is known.
 */
import { worstMark, type Mark } from "../../base/document.ts";
import { distinct, joinMessages, listed, msg, series, textOf, type Message } from "../../base/message.ts";
import { hasForceLeave, hasRaft, hasWanPool, PRODUCTS, raftProductOf } from "../../base/products.ts";
import { quoteIfNeeded } from "../../base/shell.ts";
import { CLI } from "../../view/text/commandWords.ts";
import type { Hints } from "../../view/report/inputs.ts";
import type { Omission, RowLine } from "../../view/report/report.ts";
import { withoutDatacenter } from "../../view/kinds/subject.ts";
import type { Check } from "../../view/kinds/reportParts.ts";
import {
  arePeersKnown,
  hasUntriedLeader,
  isLeaderOwnWitness,
  leadershipOf,
  namesIn,
  ownServers,
  type Survey,
} from "../../view/cluster/survey.ts";
import { isLeaderRead, type Leadership } from "../../view/pool/raft.ts";
import { federatedOmissions, isFederationRead } from "../gather/otherDatacenters.ts";
import { arePeeringsRead, peeringFacts } from "../gather/peerings.ts";
import { leaderStatus } from "../gather/servers.ts";

export interface RowFacts {
  readonly status: Mark;
  readonly lines: readonly Fact[];
  readonly omissions?: readonly Omission[];
  /** Why the status is worse than the lines show. The terminal leaves it out, because another row has that trouble. */
  readonly remark?: Message;
}

export interface Fact extends RowLine {
  /** What is still true beside a problem, if not all of `facts`: "3 of 3 run", but not "one may fail". */
  readonly beside?: Message;
}

/** The caller's own words for how to check a row, and what the problems mean for the Members row. */
interface Given extends Hints {
  /** The failed members that the headline names. */
  readonly inHeadline: readonly string[];
  /** A member that lacks the gossip key is still listed as alive for a while. */
  readonly isListStale: boolean;
}

export const FACTS: Readonly<Record<Check, (survey: Survey, given: Given) => RowFacts>> = {
  members,
  servers: (survey) => inOneLine(ofEach(ownServers(survey), (each) => servers(each, survey))),
  leader: (survey, given) => {
    const all = ofEach(ownServers(survey), (each) => leader(each, survey, given));
    return { ...all, omissions: [...unreadRegions(survey), ...(all.omissions ?? [])] };
  },
  wan,
  rings,
  merges,
  network: ({ pinged, skipsPauses = false }, { network = CLI.checkNetwork, pauses }) =>
    pinged === undefined
      ? notChecked("network", network)
      : claim(
          "ok",
          msg`${pinged}; only gossip was tested`,
          skipsPauses && { what: msg`whether members pause`, how: pauses },
        ),
};

const SUBJECTS: Readonly<Record<Check, Message>> = {
  members: msg`the members`,
  servers: msg`the servers`,
  leader: msg`the leader`,
  wan: msg`the WAN`,
  rings: msg`the rings`,
  merges: msg`merges`,
  network: msg`whether all gossip ports are open`,
};

export function notChecked(check: Check, how?: Message): RowFacts {
  return omitted({ what: SUBJECTS[check], how });
}

function omitted(...omissions: readonly Omission[]): RowFacts {
  return { status: "unchecked", lines: [], omissions };
}

/** A row of one line. Each of `unread` is something that wasn't checked, or false. */
function row(line: Fact, ...unread: readonly (Omission | false)[]): RowFacts {
  return { status: line.status, lines: [line], omissions: unread.filter((each) => each !== false) };
}

/** A row whose words, such as "none seen", a problem refutes. */
function claim(status: Mark, facts: Message, ...unread: readonly (Omission | false)[]): RowFacts {
  return row({ status, facts, beside: "" }, ...unread);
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
function members(survey: Survey, given: Given): RowFacts {
  const { kind, alive, remote, rings, acceptedLeftovers = [] } = survey;
  const down = survey.down.filter(({ cluster }) => !remote.includes(cluster));
  // If there is a new failure, the leftovers are counted, but not named.
  const news = down.filter(({ isLeftover }) => isLeftover !== true);
  const named = news.length > 0 ? news : down;
  const failed = namesIn(named, "failed");
  const suspect = namesIn(down, "suspect");
  const facts = clauses(
    aliveAndFailed(alive, failed, given),
    suspect.length === 0 ? "" : msg`${listed(suspect)} suspected`,
    named.length === down.length ? "" : msg`${down.length - named.length} failed earlier`,
    acceptedLeftovers.length === 0
      ? ""
      : msg`${listed(acceptedLeftovers, LEFTOVERS_NAMED_MAX)} accepted as failed`,
    given.isOneLook === true ? countedLosses(survey) : "",
  );
  const unread = [
    PRODUCTS[kind].onlyServersGossip && { what: msg`the clients (\`nomad node status\`)` },
    survey.isOnePartition === true && { what: msg`other admin partitions` },
    ...(survey.unreadSides ?? []).map((side) => ({ what: msg`the members of ${side}` })),
  ];

  if (down.length > 0) return row({ status: "warning", facts }, ...unread);
  if (hasWanPool(kind) && !survey.planes.includes("lan"))
    return row({ status: "unchecked", facts }, ...unread, { what: msg`the clients (in the LAN pool)` });
  // A list without failed members proves health only if a missing member would show. That takes one of these:
  // - The product keeps listing failed members, as those with force-leave do.
  // - The user gave the address of every peer, or each has said that it misses none.
  // - A hash ring (of Loki, Mimir or Tempo) was read, which keeps listing dead instances.
  if (
    hasForceLeave(kind) ||
    arePeersKnown(survey) ||
    (rings === "read" && (alive > 1 || survey.peers === undefined))
  )
    return row({ status: "ok", facts }, ...unread);
  return row({
    status: "unchecked",
    facts: survey.peerLosses ? facts : msg`${facts}; this pool forgets failed members, so check that number`,
  });
}

/** A single check can't tell a crash loop from past rollouts, which raise the same counters. A watch sees it happen. */
function countedLosses({ peerLosses }: Survey): Message {
  if (peerLosses === undefined) return "";
  const { departures, notReturned } = peerLosses;
  return clauses(
    departures === 0 ? "" : msg`peers have left ${departures}{once|# times} since the oldest one started`,
    notReturned === 0 ? "" : msg`${notReturned}{one peer hasn't|# peers haven't} returned`,
    msg`to see whether that goes on, use ${CLI.observe}`,
  );
}

function aliveAndFailed(
  count: number,
  failed: readonly string[],
  { inHeadline, isListStale }: Given,
): Message {
  const alive = isListStale ? msg`${count} still listed as alive` : msg`${count} alive`;
  if (failed.length === 0) return alive;
  return failed.every((name) => inHeadline.includes(name))
    ? msg`${alive}, ${failed.length} failed`
    : msg`${alive}; ${listed(failed)} failed`;
}

/**
 * Combines the facts of several datacenters into one row, with a line for each. A single one goes without its name,
 * unless it `isRemote`. What wasn't checked in only some of them gets their names: "whether writes succeed (ams)".
 */
function ofEach(
  all: readonly Leadership[],
  factsOf: (each: Leadership) => RowFacts,
  isRemote = false,
): RowFacts {
  const rows = all.map((each) => ({ place: each.cluster, ...factsOf(each) }));
  const isNamed = isRemote || rows.length > 1;

  const unread = rows.flatMap(({ place, omissions = [] }) => omissions.map((each) => ({ ...each, place })));
  const omissions = [...Map.groupBy(unread, ({ what }) => textOf(what)).values()].map((alike) => {
    const { what = "", how, why } = alike[0] ?? {};
    const isEverywhere = alike.length === rows.length;
    return {
      what: isEverywhere ? what : msg`${what} (${listed(alike.map(({ place }) => place))})`,
      how,
      why,
    };
  });
  return {
    status: worstMark(rows.map(({ status }) => status)),
    lines: rows.flatMap(({ place, lines }) => lines.map((line) => (isNamed ? { ...line, place } : line))),
    omissions,
  };
}

/**
 * Scripts search one line for the Servers row's mark and for "may fail", so all datacenters share it: "fra (3 of 3 run),
 * ams (2 of 3 run)". It has room for two, the worst first. Facts that are the same everywhere go without names.
 */
function inOneLine(each: RowFacts): RowFacts {
  const { status } = each;
  const lines = each.lines.toSorted((a, b) => Number(b.status === status) - Number(a.status === status));
  const joined = (wordsOf: (line: Fact) => Message): Message => {
    const [same = "", other] = distinct(lines.map(wordsOf));
    if (other === undefined) return same;
    return series(
      lines.map((line) => msg`${line.place ?? ""} (${wordsOf(line)})`),
      2,
    );
  };

  if (lines.length === 0) return each;
  return {
    ...each,
    lines: [{ status, facts: joined(({ facts }) => facts), beside: joined(({ beside = "" }) => beside) }],
  };
}

const REQUESTS = { what: msg`requests to the leader` };
const WITHOUT_AUTOPILOT = msg`this needs Autopilot's API`;
const VOTES = { what: msg`how many servers can be lost` };

/** The Servers row for one datacenter: `3 of 3 run; one may fail`. */
function servers(each: Leadership, survey: Survey): RowFacts {
  const { size = 0, running = 0, leader, mayFail, areFollowersRead, isNoneBehind } = each;
  if (size === 0) return omitted({ what: SUBJECTS.servers, why: msg`this needs a list that shows them` });

  const beside = msg`${running} of ${size} ${running}{runs|run}`;
  const facts = clauses(beside, mayFail === undefined ? "" : mayFailText(mayFail));
  if (isAnyDown(each, survey) || leader === "") return row({ status: "warning", facts, beside });
  if (leader === undefined) return row({ status: "unchecked", facts: beside, beside }, VOTES);

  // All servers run, and there is a leader. With several servers, `ok` also takes a sign that the others follow it: we
  // know that of each one (`areFollowersRead`), or Autopilot says that none is behind.
  if (size === 1 || areFollowersRead || isNoneBehind === true)
    return row({ status: "ok", facts, beside }, size > 1 && mayFail === undefined && VOTES);
  return row(
    { status: "unchecked", facts, beside },
    { what: msg`whether all servers keep up`, why: WITHOUT_AUTOPILOT },
  );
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
    return notChecked("leader", how.leader ?? msg`run \`${raftProductOf(survey.kind).raft.listPeers}\``);
  if (leader === "")
    return row({
      status: leaderStatus(each),
      facts: mayHaveLeader ? msg`none known to the servers that answered` : msg`none`,
    });
  if (isOnlyNamed(each)) return row({ status: "unchecked", facts: msg`${leader}, unconfirmed` }, REQUESTS);

  return row(
    { status: "ok", facts: withoutDatacenter(leader, [each.cluster]) },
    proof === undefined && hasUntriedLeader(survey) && REQUESTS,
    proof === "reached" &&
      !isAutopilotRead &&
      !isUnreadRegion(each, survey) && { what: msg`whether writes succeed`, why: WITHOUT_AUTOPILOT },
    each.isProofOwn === true &&
      isLeaderOwnWitness(survey) && {
        what: msg`whether other agents reach the leader`,
        how: msg`ask another agent`,
      },
  );
}

/** Another region of Nomad gets no token, so with ACLs it names only its leader and peers. */
function isUnreadRegion(
  { proof, isForwarded, isAutopilotRead, failure }: Leadership,
  { kind }: Survey,
): boolean {
  return kind === "nomad" && isForwarded === true && proof === "reached" && !isAutopilotRead && !failure;
}

function unreadRegions(survey: Survey): Omission[] {
  const regions = ownServers(survey).flatMap((each) => (isUnreadRegion(each, survey) ? each.cluster : []));
  const [first] = regions;
  if (first === undefined) return [];
  const how = msg`if ${first} is yours, check again with \`NOMAD_REGION=${quoteIfNeeded(first)}\``;
  return [{ what: msg`Autopilot in ${listed(regions)}`, how }];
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
  const ofServers = wanServers(survey, how);
  const { all = 0, passing = 0, failing = 0 } = survey.links ?? {};
  const isPinged = passing + failing > 0;
  const status = isPinged && passing < all ? worstMark([ofServers.status, "unchecked"]) : ofServers.status;

  const more = clauses(
    peeringFacts(survey),
    isPinged ? msg`UDP pings pass on ${passing} of ${all}{1 link|# links} between datacenters` : "",
  );
  const line = { status: passing < all && isPinged ? "unchecked" : "ok", facts: more } as const;
  return {
    ...ofServers,
    status,
    lines: more === "" ? ofServers.lines : [...ofServers.lines, line],
    omissions: [
      ...federatedOmissions(survey),
      ...(ofServers.omissions ?? []),
      ...untriedLinks(survey, status, how.links),
    ],
  };
}

/** Lists and requests pass over a link on which UDP is blocked, and say nothing about the link between two others. */
function untriedLinks(
  { kind, clusters, remote, planes, links }: Survey,
  status: Mark,
  how?: Message,
): Omission[] {
  const { all = 0, passing = 0, failing = 0 } = links ?? {};
  if (passing + failing > 0) {
    if (passing + failing < all) return [{ what: msg`some WAN links`, how }];
    return all > 1 ? [{ what: msg`WAN requests` }] : [];
  }

  const others = clusters.length + remote.length - 1;
  if (others < 1 || !hasWanPool(kind) || status === "error" || status === "warning") return [];
  return [{ what: planes.includes("wan") ? msg`WAN links` : msg`WAN gossip`, how }];
}

/** The part of the WAN row about the other datacenters' servers: `ams  3 of 3 servers, led by ams-server-1`. */
function wanServers(
  survey: Survey,
  { wan: how = msg`run \`consul members -wan\` on a server` }: Hints,
): RowFacts {
  const { kind, planes, clusters, remote, acceptedDatacenters = [] } = survey;
  const others = ofEach(
    remote.map((cluster) => leadershipOf(cluster, survey)),
    (each) => remoteServers(each, survey),
    true,
  );

  // This is Consul, and neither the WAN pool nor an API has shown all other datacenters.
  if (hasWanPool(kind) && !planes.includes("wan") && !isFederationRead(survey)) {
    const status = worstMark([others.status, "unchecked"]);
    if (survey.federated !== undefined) return { ...others, status };
    return {
      ...others,
      status,
      omissions: [{ what: survey.links?.passing ? msg`remote servers` : SUBJECTS.wan, how }],
    };
  }
  if (remote.length === 0 && clusters.length <= 1 && acceptedDatacenters.length > 0)
    return claim("unchecked", msg`${listed(acceptedDatacenters)} can't be reached, which you have accepted`);
  if (remote.length === 0 && clusters.length <= 1)
    return claim("ok", msg`no other datacenter`, !arePeeringsRead(survey) && { what: msg`peerings` });

  const shown = remote.length > 0 ? others : claim("ok", msg`${listed(clusters)} are federated`);
  // A server that is down here is missing from the WAN pool too.
  const short = ownServers(survey)
    .filter((each) => isAnyDown(each, survey))
    .map(({ cluster }) => cluster);
  if (short.length === 0) return shown;
  return {
    ...shown,
    status: worstMark([others.status, "warning"]),
    remark: msg`not all servers of ${listed(short)} are alive`,
  };
}

function remoteServers(each: Leadership, survey: Survey): RowFacts {
  const { size = 0, running = 0, leader, mayFail } = each;
  // A forwarded answer has the number of servers, but not which of them run.
  const isCounted = size > 0 && running + (each.gone?.length ?? 0) > 0;
  const counted =
    running === 1 && size === 1 ? msg`1 server` : msg`${running} of ${size}{1 server|# servers}`;
  const count = isCounted ? counted : "";
  // Scripts search the output for "may fail" before they stop a local server, so another datacenter's count says "can
  // lose".
  const isSpareShown = mayFail !== undefined && size > 1 && hasWanPool(survey.kind);
  const spare = mayFail === 0 ? msg`can lose none` : msg`can lose ${mayFail ?? 0}`;
  const line = (status: Mark, leadership: Message): Fact => ({
    status: worstMark([status, running + acceptedIn(each.cluster, survey) < size ? "warning" : "ok"]),
    facts: series([count, isSpareShown ? spare : "", leadership]) || msg`not read`,
    // The WAN pool is slow to notice dead servers, so "3 of 3" says nothing beside a lost leader.
    beside: series([leader === "" && running === size ? "" : count, leadership]),
  });

  const isUnproved = survey.federated?.datacenters.some(
    ({ name, unread }) => name === each.cluster && unread === "unproved",
  );
  if (leader === undefined && isUnproved === true && isCounted)
    return row(line("unchecked", msg`judged only by the WAN list`), { what: msg`remote leaders` });
  if (leader === undefined)
    return row(line("unchecked", ""), each.failure === undefined && { what: msg`remote leaders` });

  const name = withoutDatacenter(leader, [each.cluster]);
  if (leader !== "" && isOnlyNamed(each)) return row(line("unchecked", msg`led by ${name}, unconfirmed`));
  return row(line(leaderStatus(each), leader === "" ? msg`no leader` : msg`led by ${name}`));
}

/**
 * The Rings row, for the hash rings of Loki, Mimir and Tempo. It stays `unchecked` if a ring wasn't read, if a single
 * ingester may be too few, or if the data may be in Kafka partitions, which weren't read.
 */
function rings({ rings, unreadRings = [], mayHavePartitions = false, hasLoneIngester }: Survey): RowFacts {
  const partitions = mayHavePartitions && {
    what: msg`the owners of Kafka partitions`,
    how: msg`with Kafka, open the partition ring's page`,
  };
  if (rings !== "read")
    return omitted(
      { what: SUBJECTS.rings, how: msg`open the ring page of the ingesters` },
      ...(partitions ? [partitions] : []),
    );

  const unread = [...new Set(unreadRings.map(({ role }) => role))];
  if (unread.length > 0)
    return claim("unchecked", msg`no unhealthy instance in those that were read`, {
      what: msg`the ${listed(unread)} ring`,
      how: msg`open its page`,
    });
  if (hasLoneIngester === true)
    return claim(
      "unchecked",
      msg`one ingester, which is enough only with replication factor 1`,
      { what: msg`the replication factor`, how: msg`add a distributor's URL` },
      partitions,
    );
  return claim(mayHavePartitions ? "unchecked" : "ok", msg`no unhealthy instance`, partitions);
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
  if (isAnonymous && !arePeersKnown(survey))
    return notChecked("merges", msg`peers have random names, so compare their addresses with yours`);
  if (lacksTags === true && hasRaft(kind) && !servers.some(isLeaderRead))
    return claim(
      "unchecked",
      msg`none seen without tags: add \`${raftProductOf(kind).commands.membersWithTags}\``,
    );
  if (left !== undefined)
    return claim(
      "unchecked",
      msg`can't tell: with ${listed(left)}, which left, the servers are enough for two clusters; a replacement looks the same`,
    );
  if (survey.mayBeTwoSets === true)
    return claim("unchecked", msg`can't tell: the dead members may have been servers, so check by URL`);
  return claim("ok", msg`none seen`);
}
