/** The first line of a report: its worst row in a dozen words, with what is wrong and where. */
import { worstMark, type Mark } from "../base/document.ts";
import { listed, msg, term, type Message } from "../base/message.ts";
import { hasRaft, hasWanPool, PRODUCTS } from "../base/products.ts";
import { titleOf, type FindingKind } from "../view/findingKinds.ts";
import { isKind, isLeftovers } from "../view/problemKinds.ts";
import type { Check } from "../view/report/parts.ts";
import { isCompared } from "../view/report/places.ts";
import { checkTitle, type CheckRow, type Problem, type Report } from "../view/report/report.ts";
import { areAllNamed, hasUntriedLeader, leadershipOf, placeOf, type Seen } from "../view/seen.ts";
import { datacentersIn, whereIs } from "../view/subject.ts";
import { isMergeInDoubt } from "./reason.ts";
import { areFewClientsDown } from "./severity.ts";

type Headline = Pick<Report, "status" | "headline">;

interface Words {
  readonly place: Message;
  /** `datacenter` or `region` */
  readonly noun: Message;
  readonly who: Message;
  readonly count: number;
  readonly isCertain: boolean;
  /** Its servers say that they have no leader. */
  readonly isLeaderless: boolean;
}

/** Other kinds get their title, with place and names. */
const FINDINGS: Readonly<Partial<Record<string, (words: Words) => Message>>> = {
  quorumLost: ({ place, who, count, isCertain, isLeaderless }) => {
    const why = count === 0 ? msg`too few servers run` : msg`${who} ${count}{is|are} down`;
    if (isCertain) return msg`${place} has lost its quorum and leader: ${why}`;
    return isLeaderless
      ? msg`${place} has no leader, so writes fail: ${why}`
      : msg`${place} has probably lost its quorum: ${why}`;
  },
  noLeader: ({ place, isCertain }) =>
    isCertain
      ? msg`There is no leader in ${place}, so writes fail`
      : msg`There is probably no leader in ${place}, so writes fail`,
  leaderUnreachable: ({ place }) =>
    msg`The agent's requests don't reach the leader of ${place}, so its writes fail`,
  forwardingFails: ({ place, noun }) => msg`Requests from ${place} reach no other ${noun}`,
  commitsStalled: ({ place, who, count }) =>
    msg`Writes fail in ${place}: ${who} ${count}{stands|stand} still behind the leader`,
  serversDown: ({ place, who, count }) =>
    count === 0
      ? msg`${place} has too few servers`
      : msg`${count}{Server|Servers} ${who} of ${place} ${count}{is|are} down`,
  notFollowing: ({ place, who, count }) =>
    msg`${count}{Server|Servers} ${who} of ${place} ${count}{doesn't|don't} follow the leader`,
  udpBlocked: ({ place, who, count }) =>
    count === 0 ? msg`UDP is blocked between members of ${place}` : msg`UDP is blocked at ${who} in ${place}`,
  tcpBlocked: ({ place, who }) => msg`TCP is blocked at ${who} in ${place}`,
  clientsDown: ({ place, count }) => msg`${count} clients of ${place} have failed`,
  notReporting: ({ place, who }) => msg`${who} may no longer reach the servers of ${place}`,
  vanished: ({ place, who }) => msg`Peer ${who} is missing from ${place}`,
  strayInstance: ({ place, who, count }) =>
    count === 0
      ? msg`A ring of ${place} has unhealthy instances`
      : msg`${who} ${count}{is|are} unhealthy in a ring of ${place}`,
  split: ({ place }) => splitIn(place),
  cutOff: ({ place, who }) => msg`${who} runs, but is probably cut off from ${place}`,
} satisfies Partial<Record<FindingKind, (words: Words) => Message>>;

const NAMES_MAX = 2;

/** `problems` has the most urgent first. `sides` are those of a merge. */
export function headlineOf(
  problems: readonly Problem[],
  rows: readonly CheckRow[],
  seen: Seen,
  sides: readonly string[] = [],
): Headline {
  const place = placeOf(seen);
  const status = worstMark(rows.map((row) => row.status));
  const [first] = problems;

  const meanwhile =
    first &&
    first.status !== "error" &&
    (stoppedServer(problems, seen) ?? unanswered(first, problems, seen) ?? unsteady(first, problems, seen));
  if (meanwhile) return { status, headline: meanwhile };

  if (first !== undefined && first.status !== "unchecked") {
    const headline = isMergeInDoubt(first) ? question(first, place, sides) : trouble(first, seen, sides);
    const isAboutFewClients = isKind(first, "failed", "leftovers", "suspect") && areFewClientsDown(seen);
    return {
      status,
      headline: isAboutFewClients && problems.length === 1 ? withAllElse(headline, rows, seen) : headline,
    };
  }

  // Leftovers mark the Members row, but what couldn't be read comes first.
  if (problems.some(isLeftovers)) return { ...withoutTrouble(problems, rows, seen), status };

  const worst = rows.find((row) => row.status === status && isTrouble(status));
  if (worst !== undefined)
    return { status, headline: msg`${checkTitle(worst.check, seen)} of ${place}: ${worst.facts}` };
  return withoutTrouble(problems, rows, seen);
}

/** One headline for a server that has stopped, while it is suspected, fails, is replaced as the leader, and is marked as left. */
function stoppedServer(problems: readonly Problem[], seen: Seen): Message | undefined {
  const states = problems.filter((each) => isKind(each, "suspect", "failed", "serverCrashed"));
  const [state, other] = states;
  const [name, second] = state?.names ?? [];
  if (state === undefined || name === undefined || other !== undefined || second !== undefined)
    return undefined;

  const places = datacentersIn(state.subject);
  const isServer =
    state.kind === "serverCrashed" || seen.down.some((each) => each.name === name && each.isServer);
  // If its whole datacenter is silent, it is only the first to be missed.
  if (problems.flatMap(unheardDatacenter).length > 0) return undefined;

  const follows = (each: Problem): boolean =>
    each === state ||
    isLeftovers(each) ||
    ((each.status === "unchecked" || isKind(each, "election", "unheard")) &&
      whereIs(each.subject).every((place) => places.includes(place)));
  if (!isServer || state.check === "wan" || !problems.every(follows)) return undefined;

  const server = msg`Server ${name} of ${places.length > 0 ? listed(places) : placeOf(seen)}`;
  const what = state.kind === "suspect" ? msg`${server} is suspected` : msg`${server} is down`;
  return problems.some(({ kind }) => kind === "election") ? msg`${what}; no leader is elected yet` : what;
}

/** One headline for a datacenter that has stopped answering us, while its servers are suspected and fail one by one. */
function unanswered(first: Problem, problems: readonly Problem[], seen: Seen): Message | undefined {
  const [name, other] = new Set([...withFailedRequest(seen), ...problems.flatMap(unheardDatacenter)]);
  if (name === undefined || other !== undefined || seen.clusters.length + seen.remote.length < 2)
    return undefined;

  const { subject, status } = first;
  const places = subject.kind === "link" ? subject.between.slice(1) : datacentersIn(subject);
  const follows =
    isKind(first, "suspect", "failed", "leftovers", "offWan", "wanUnreachable", "datacenterCut") &&
    places.every((place) => place === name);
  return follows || status === "unchecked"
    ? msg`Can't tell whether ${name} is healthy: it doesn't answer`
    : undefined;
}

/** If only one datacenter is read, a failed request to its own leader is another matter. */
function withFailedRequest(seen: Seen): string[] {
  const names = [...seen.remote, ...(seen.clusters.length > 1 ? seen.clusters : [])];
  return names.filter((name) => {
    const { proof, leader } = leadershipOf(name, seen);
    return leader !== "" && (proof === "failed" || proof === "broken");
  });
}

function unheardDatacenter({ kind, subject, check }: Problem): string[] {
  return kind === "unheard" && check === "members" && subject.kind === "source" && subject.datacenter
    ? [subject.datacenter]
    : [];
}

/** While members accuse each other, the names change every few seconds, and any may be at fault. The rows have them. */
function unsteady(first: Problem, problems: readonly Problem[], seen: Seen): Message | undefined {
  const { kind, names, check, subject } = first;
  const running = problems.flatMap((each) =>
    each.kind === "unsteady" && each.check === check ? each.names : [],
  );
  const isUnsteady =
    kind === "unsteady" ||
    kind === "offWan" ||
    (kind === "suspect" && (names.length > 1 || running.length > 0)) ||
    (kind === "failed" && names.length > 0 && names.every((name) => running.includes(name)));
  if (!isUnsteady) return undefined;

  const places = datacentersIn(subject);
  return check === "wan" && hasWanPool(seen.kind)
    ? msg`Gossip over the WAN is unsteady`
    : msg`Gossip in ${places.length > 0 ? listed(places) : placeOf(seen)} is unsteady`;
}

function isTrouble(status: Mark): boolean {
  return status === "error" || status === "warning";
}

function isUnchecked(rows: readonly CheckRow[], ...checks: readonly Check[]): boolean {
  return rows.some(({ check, status }) => checks.includes(check) && status === "unchecked");
}

function withoutTrouble(problems: readonly Problem[], rows: readonly CheckRow[], seen: Seen): Headline {
  const place = placeOf(seen);
  const count = Math.max(1, seen.clusters.length);
  const open = (headline: Message) => ({ status: "unchecked", headline }) as const;

  const hasFailed = seen.servers.some(({ failure }) => failure !== undefined);
  if (seen.alive === 0 || hasFailed || problems.some(({ check }) => check !== "leader"))
    return open(msg`Can't tell whether ${place} ${count}{is|are} healthy`);
  if (isUnchecked(rows, "leader")) return open(msg`Gossip in ${place} is healthy; the leader wasn't checked`);
  if (isUnchecked(rows, "servers"))
    return open(
      msg`${place} ${count}{has a leader|have leaders} and healthy gossip; the followers weren't checked`,
    );

  const isPartlyRead = isUnchecked(rows, "members", "merges", "rings");
  if (seen.peers !== undefined && !areAllNamed(seen))
    return { status: isPartlyRead ? "unchecked" : "ok", headline: onlyListed(seen.peers.named, seen) };
  if (isPartlyRead) return open(msg`No problem found in the ${seen.alive}{one member|# members} of ${place}`);

  if (areAllNamed(seen)) return { status: "ok", headline: allNamed(seen) };

  // Nomad's links can't be pinged, so there is nothing to wait for.
  if (hasUntriedLinks(rows, seen))
    return {
      status: hasWanPool(seen.kind) ? "unchecked" : "ok",
      headline: msg`No problem found in ${place}, but not all links between them were pinged`,
    };

  if (hasUntriedLeader(seen))
    return {
      status: "ok",
      headline: msg`Gossip in ${place} is healthy; requests to the leader weren't tried`,
    };
  if (seen.isOnePartition === true)
    return { status: "ok", headline: msg`This partition of ${place} is healthy` };

  const headline =
    seen.clusters.length === 0 ? msg`This pool is healthy` : msg`${place} ${count}{is|are} healthy`;
  return { status: "ok", headline };
}

/** It gives their number, since DNS may have dropped a dead peer. Peers without UDP still list each other. */
function allNamed(seen: Seen): Message {
  return seen.hasProbes || seen.rings === "read"
    ? msg`All ${seen.alive} peers of ${placeOf(seen)} are healthy`
    : msg`All ${seen.alive} peers of ${placeOf(seen)} list each other; their gossip wasn't tested`;
}

/** The survivors' list looks like a whole cluster. */
function onlyListed(named: number, seen: Seen): Message {
  const found = msg`No problem found in the ${seen.alive}{one peer|# peers} that ${placeOf(seen)} lists`;
  return named > 1
    ? msg`${found}, but you named only ${named}`
    : msg`${found}; to notice a missing one, give the addresses of all`;
}

/** A cut between two of three datacenters shows in no list, because the third passes their gossip on. */
function hasUntriedLinks(rows: readonly CheckRow[], { clusters, links }: Seen): boolean {
  if (clusters.length < 3 || !rows.some(({ check }) => check === "wan")) return false;
  return links === undefined || links.passing < links.all;
}

function withAllElse(headline: Message, rows: readonly CheckRow[], seen: Seen): Message {
  if (rows.some(({ check, status }) => check !== "members" && isTrouble(status))) return headline;
  if (isUnchecked(rows, "leader")) return msg`${headline}; the leader wasn't checked`;

  const isPartlyRead =
    isUnchecked(rows, "servers", "wan", "merges") || seen.remote.length > 0 || hasUntriedLinks(rows, seen);
  return isPartlyRead || hasUntriedLeader(seen)
    ? msg`${headline}; no other problem found`
    : msg`${headline}; all else is healthy`;
}

function question({ kind, status }: Problem, place: Message, sides: readonly string[]): Message {
  if (kind === "federation" || kind === "newFederation") return msg`Is the federation of ${place} intended?`;
  if (status === "error") return msg`Has another cluster joined ${place}? Raft's data may be at risk`;
  return sides.length < 2
    ? msg`Do all members of ${place} belong in one pool?`
    : msg`Are ${listed(sides)} meant to be one pool?`;
}

function trouble(problem: Problem, seen: Seen, named: readonly string[]): Message {
  const { kind, finding, subject, check, sentence, names } = problem;
  const places = datacentersIn(subject);
  const place = places.length > 0 ? listed(places) : placeOf(seen);
  const sides = named.length > 0 ? named : places;
  const count = names.length;
  const who = listed(names, NAMES_MAX);

  if (kind === "pastMerge")
    return sides.length < 2
      ? msg`Failed members of another pool are still listed in ${placeOf(seen)}`
      : msg`Pools ${listed(sides)} were merged, and aren't fully separated yet`;
  if (finding !== undefined) {
    const { kind, certainty } = finding;
    const isCertain = certainty === "certain";
    if (problem.live !== undefined && isCompared(problem.live)) return sentence;
    if (kind === "pools" || kind === "raft") return merged(kind, isCertain, place, sides);
    if ((kind === "wanUnreachable" || kind === "packetLoss") && subject.kind !== "members") return sentence;
    if (kind === "forwardingFails" && subject.kind === "link")
      return msg`Requests from ${subject.between[0]} don't reach ${subject.between[1]}`;

    const title = count === 0 ? msg`${titleOf(kind)} in ${place}` : msg`${titleOf(kind)} in ${place}: ${who}`;
    if (certainty === "possible") return msg`${title}?`;
    if (check === "wan" && count > 0 && ["wanUnreachable", "serversDown", "cutOff"].includes(kind))
      return hasWanPool(seen.kind)
        ? msg`${who} ${count}{is|are} down, or out of reach over the WAN`
        : msg`${who} ${count}{is|are} down, or out of reach`;

    if (kind === "cutOff" && problem.live?.view.info.poolType === "wan" && hasWanPool(seen.kind))
      return msg`${who} runs, but is probably cut off from the WAN pool`;

    const isLeaderless = seen.servers.some(
      ({ cluster, leader, mayHaveLeader }) =>
        places.includes(cluster) && leader === "" && mayHaveLeader !== true,
    );
    return (
      FINDINGS[kind]?.({
        place,
        noun: term(PRODUCTS[seen.kind].clusterNoun),
        who,
        count,
        isCertain,
        isLeaderless,
      }) ?? title
    );
  }

  if (kind === "serverLeft" && count > 1) return msg`Several servers of ${place} have just left`;

  if (isKind(problem, "failed", "leftovers", "suspect") && count > 0) {
    const down = check === "wan" ? who : membersOf(names, place, seen);
    if (kind === "suspect") return msg`${down} ${count}{is|are} suspected`;
    if (kind === "failed") return msg`${down} ${count}{has|have} failed`;
    return problem.failedForMs === undefined
      ? msg`${down} had already failed when Lanekeeper started`
      : msg`${down} failed a while ago`;
  }
  if (kind === "disagreement") return splitIn(place);
  if (kind !== "gap" || check === "wan" || seen.hasLogs) return sentence;
  return check === "servers"
    ? msg`The servers of ${place} give different answers`
    : msg`Some members of ${place} don't answer reliably`;
}

function splitIn(place: Message): Message {
  return msg`Gossip in ${place} is split in two`;
}

function merged(
  kind: "pools" | "raft",
  isCertain: boolean,
  place: Message,
  sides: readonly string[],
): Message {
  const both = sides.length < 2 ? msg`Two pools in ${place}` : msg`Pools ${listed(sides)}`;
  const what = isCertain ? msg`${both} have merged` : msg`${both} have probably merged`;
  return kind === "raft" ? msg`${what}; Raft's data is at risk` : what;
}

/** `Client web-7 of fra`, `2 members of fra` */
function membersOf(names: readonly string[], place: Message, seen: Seen): Message {
  const areClients = hasRaft(seen.kind) && !seen.down.some(({ isServer }) => isServer);
  if (names.length > 1)
    return areClients ? msg`${names.length} clients of ${place}` : msg`${names.length} members of ${place}`;
  return areClients ? msg`Client ${listed(names)} of ${place}` : msg`Member ${listed(names)} of ${place}`;
}
