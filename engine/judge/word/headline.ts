/**
 * Chooses the first line of a health report, which says in a dozen words what is wrong and where. `makeReport` calls this
 * with the problems, the report's status lines (`rows`), and a summary of what was read (`survey`, whose fields
 * `view/cluster/survey.ts` describes). The headline is the first of these that applies:
 * - While there is no error, a wording that won't keep changing as the trouble develops: "Gossip in fra is unsteady".
 * - The most urgent problem, as `troubleWords.ts` words it: "Server srv-3 (10.1.0.3) is down".
 * - The text of the worst row, if that has a warning or an error.
 * - Good news that claims no more than was read: "fra is healthy", or "Gossip in fra is healthy; the leader wasn't checked".
 *
 * The status `unchecked` means that something couldn't be read. A "merge" is two gossip pools that have become one by
 * accident.
 */
import { worstMark, type Mark } from "../../base/document.ts";
import { joinMessages, listed, msg, textOf, type Message } from "../../base/message.ts";
import { hasWanPool } from "../../base/products.ts";
import { isKind, isLeftovers } from "../../view/kinds/problemKinds.ts";
import type { Check } from "../../view/kinds/reportParts.ts";
import { acceptedNote, withoutTolerance } from "../../view/report/acceptedNote.ts";
import type { Hints } from "../../view/report/inputs.ts";
import {
  checkTitle,
  coversProblems,
  type CheckRow,
  type Problem,
  type Report,
} from "../../view/report/report.ts";
import {
  arePeersKnown,
  hasUntriedLeader,
  isLeaderOwnWitness,
  leadershipOf,
  placeOf,
  type Survey,
} from "../../view/cluster/survey.ts";
import { datacentersIn } from "../../view/kinds/subject.ts";
import { isUnsteady } from "../rate/order.ts";
import { unlistedLeader } from "../rate/proof.ts";
import { isAbout, isMergeInDoubt } from "../reason.ts";
import { located, question, serversDown, trouble } from "./troubleWords.ts";

type Headline = Pick<Report, "status" | "headline">;
type Rated = Pick<Report, "problems" | "rows" | "survey" | "unproved" | "accepted">;

/** `problems` has the most urgent first. `sides` are the names of two pools that have or may have merged. */
export function headlineOf(rated: Rated, hints: Hints): Headline {
  const { status, headline, isPlain } = withoutAccepted(rated, hints);
  // Accepted is not healthy. Any other bad news has the headline to itself, unless no server can be lost.
  const note = acceptedNote(rated);
  const isWorthSaying = status === "ok" || (status !== "error" && withoutTolerance(rated.survey).length > 0);
  if (note === "" || !isWorthSaying) return { status, headline };

  const isGoodNews = isPlain === true && status === "ok";
  const rest = isGoodNews ? msg`Nothing new in ${placeOf(rated.survey)}` : headline;
  return { status, headline: joinMessages([rest, note], /[.?]$/.test(textOf(rest)) ? " " : ". ") };
}

function withoutAccepted(
  rated: Rated,
  { sides = [], isOneLook }: Hints,
): Headline & { readonly isPlain?: true } {
  const { problems, rows, survey } = rated;
  const place = placeOf(survey);
  const status = worstMark(rows.map((row) => row.status));
  const [first] = problems;

  const meanwhile =
    first &&
    first.status !== "error" &&
    (stoppedServer(problems, survey) ??
      unanswered(first, problems, survey) ??
      electing(first, survey) ??
      unsteady(first, problems, survey));
  if (meanwhile) return { status, headline: meanwhile };

  // A watch of a cluster with autoscaling always has some clients that failed long ago. A single check names them, because
  // they may have failed just now.
  if (first?.kind === "leftovers" && problems.length === 1 && isOneLook !== true) {
    const rest = withoutTrouble({ ...rated, problems: [] });
    const headline = msg`${rest.headline}, apart from ${first.names.length}{1 failed client|# failed clients}`;
    if (rest.isPlain && !rows.some((row) => row.check !== first.check && isTrouble(row.status)))
      return { status, headline };
  }

  if (first !== undefined && first.status !== "unchecked")
    return {
      status,
      headline: isMergeInDoubt(first) ? question(first, place, sides) : trouble(first, survey, sides),
    };

  // Apart from clients that failed long ago, nothing is wrong. Keep the status that they cause, but word the headline as if
  // they weren't there, so that it says what couldn't be read.
  if (problems.some(isLeftovers)) return { status, headline: withoutTrouble(rated).headline };

  const worst = rows.find((row) => row.status === status && isTrouble(status));
  if (worst !== undefined)
    return { status, headline: msg`${checkTitle(worst.check, survey)} of ${place}: ${worst.facts}` };
  return withoutTrouble(rated);
}

/**
 * "Server srv-3 (10.1.0.3) is down" (or "is suspected"), if a single server has stopped. Within seconds it is suspected,
 * fails, is replaced as the leader, and is marked as left, and the headline shouldn't change with each. Undefined if
 * more is wrong.
 */
function stoppedServer(problems: readonly Problem[], survey: Survey): Message | undefined {
  const servers = survey.down.filter(({ isServer }) => isServer);
  const crashed = problems.flatMap(({ kind, names }) => (kind === "serverCrashed" ? names : []));
  const [name, another] = [...servers.map((server) => server.name), ...crashed];
  const state = problems.find(
    (each) => isKind(each, "suspect", "failed", "serverCrashed") && each.names.includes(name ?? ""),
  );
  if (name === undefined || another !== undefined || state === undefined || state.check === "wan")
    return undefined;

  // Don't single out this server if other members are suspected too, or a whole datacenter doesn't answer: it is then only
  // the first to be missed.
  const isAlone = state.kind !== "suspect" || state.names.length === 1;
  const follows = (each: Problem): boolean =>
    each === state ||
    each.status === "unchecked" ||
    isKind(each, "election", "unheard", "failed", "leftovers", "returned");
  if (!isAlone || problems.flatMap(unheardDatacenter).length > 0 || !problems.every(follows))
    return undefined;

  const places = servers[0]?.cluster ? [servers[0].cluster] : datacentersIn(state.subject);
  const server: Problem = {
    ...state,
    names: [name],
    subject: { kind: "members", names: [name], datacenters: places },
  };
  const what =
    state.kind === "suspect"
      ? msg`Server ${located(server, survey)} is suspected`
      : serversDown(server, survey);
  const isElecting = problems.some((each) => each.kind === "election" && isAbout(each, places[0] ?? ""));
  return isElecting ? msg`${what}; no leader is elected yet` : what;
}

/**
 * "Can't tell whether ams is healthy: it doesn't answer", if exactly one of several datacenters has stopped answering
 * us. The headline stays the same while the servers of ams are suspected and fail one by one.
 */
function unanswered(first: Problem, problems: readonly Problem[], survey: Survey): Message | undefined {
  const [name, other] = new Set([...withFailedRequest(survey), ...problems.flatMap(unheardDatacenter)]);
  if (name === undefined || other !== undefined || survey.clusters.length + survey.remote.length < 2)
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

/**
 * The datacenters whose leader our test request (`proof`) didn't reach. If the members of only one datacenter are read, that
 * one is left out.
 */
function withFailedRequest(survey: Survey): string[] {
  const names = [...survey.remote, ...(survey.clusters.length > 1 ? survey.clusters : [])];
  return names.filter((name) => {
    const { proof, leader } = leadershipOf(name, survey);
    return leader !== "" && (proof === "failed" || proof === "broken");
  });
}

/** The datacenter whose LAN pool has stopped answering, if that is what the problem says. */
function unheardDatacenter({ kind, subject, check }: Problem): string[] {
  return kind === "unheard" && check === "members" && subject.kind === "source" && subject.datacenter
    ? [subject.datacenter]
    : [];
}

/**
 * "Gossip in fra is unsteady", while members suspect each other. The headline names none of them, because the names change
 * every few seconds, and the one that suspects may be the one at fault. The rows have the names.
 */
function unsteady(first: Problem, problems: readonly Problem[], survey: Survey): Message | undefined {
  if (!isUnsteady(first, problems)) return undefined;

  const { check, subject } = first;
  const places = datacentersIn(subject);
  return check === "wan" && hasWanPool(survey.kind)
    ? msg`Gossip over the WAN is unsteady`
    : msg`Gossip in ${places.length > 0 ? listed(places) : placeOf(survey)} is unsteady`;
}

/** One wording for the first seconds without a leader, while more and more servers say so. */
function electing({ kind, subject }: Problem, survey: Survey): Message | undefined {
  const [place = placeOf(survey)] = datacentersIn(subject);
  return kind === "election" ? msg`No leader is known in ${place}; an election may be under way` : undefined;
}

function isTrouble(status: Mark): boolean {
  return status === "error" || status === "warning";
}

function isUnchecked(rows: readonly CheckRow[], ...checks: readonly Check[]): boolean {
  return rows.some(({ check, status }) => checks.includes(check) && status === "unchecked");
}

/** The headline if nothing was found to be wrong. It ends in "healthy" (`isPlain`) only if everything that it names was read. */
function withoutTrouble(rated: Rated): Headline & { readonly isPlain?: true } {
  const { rows, survey } = rated;
  const doubt = whyUnproved(rated);
  if (doubt !== undefined) return { status: "unchecked", headline: doubt };

  const place = placeOf(survey);
  const count = Math.max(1, survey.clusters.length);
  if (isUnchecked(rows, "servers"))
    return {
      status: "ok",
      headline: msg`${place} ${count}{has a leader|have leaders} and healthy gossip; the followers weren't checked`,
    };

  if (arePeersKnown(survey)) return { status: "ok", headline: allNamed(survey) };
  if (survey.peers !== undefined) return { status: "ok", headline: onlyListed(survey.peers.named, survey) };

  if (hasUntriedLinks(rows, survey))
    return {
      status: "ok",
      headline: msg`No problem found in ${place}, but not all links between them were pinged`,
    };

  if (hasUntriedLeader(survey))
    return { status: "ok", headline: msg`Gossip in ${place} is healthy`, isPlain: true };
  // The user has accepted a mass failure of clients as known, and we can't tell whether it is recent.
  if (survey.isWaveAccepted === true)
    return {
      status: "ok",
      headline: msg`No problem found in ${place}, but many of its clients are accepted as failed`,
    };
  if (survey.isOnePartition === true)
    return { status: "ok", headline: msg`This partition of ${place} is healthy` };
  if (isLeaderOwnWitness(survey))
    return {
      status: "ok",
      headline: rated.accepted.some(coversProblems)
        ? msg`Nothing new in ${place}, as far as the leader itself can tell`
        : msg`${place} ${count}{is|are} healthy, as far as the leader itself can tell`,
    };

  return { status: "ok", headline: allHealthy(rows, survey), isPlain: true };
}

/** The headline if something that "well" needs wasn't read. */
function whyUnproved({ problems, survey, unproved }: Rated): Message | undefined {
  const place = placeOf(survey);
  const count = Math.max(1, survey.clusters.length);
  const cannotTell = msg`Can't tell whether ${place} ${count}{is|are} healthy`;

  const hasFailed = survey.servers.some(({ failure }) => failure !== undefined);
  if (survey.alive === 0 || hasFailed || problems.some(({ check }) => check !== "leader")) return cannotTell;
  const stranger = unlistedLeader(survey);
  if (stranger !== undefined) return msg`${cannotTell}: its leader, ${stranger}, isn't a listed member`;
  if (unproved.includes("leader") || problems.length > 0)
    return msg`Gossip in ${place} is healthy; the leader wasn't checked`;
  if (unproved.length === 0) return undefined;

  if (unproved.every((check) => check === "wan"))
    return msg`No problem found in ${place}; other datacenters weren't checked`;
  if (survey.leftOfTwoSets !== undefined) return msg`Can't tell whether two clusters have merged in ${place}`;
  return survey.peers === undefined
    ? msg`No problem found in the ${survey.alive}{one member|# members} of ${place}`
    : onlyListed(survey.peers.named, survey);
}

const PLACES_MAX = 3;

/** Names the other datacenters too, if their servers and clients were read, and none is missing. */
function allHealthy(rows: readonly CheckRow[], { kind, clusters, remote, federated }: Survey): Message {
  const isHealthy = (name: string): boolean =>
    federated?.datacenters.some(
      (each) => each.name === name && each.areClientsRead && each.failedClients.length === 0,
    ) === true;
  const names = remote.every(isHealthy) && !isUnchecked(rows, "wan") ? [...clusters, ...remote] : clusters;

  if (names.length === 0) return msg`This pool is healthy`;
  if (names.length <= PLACES_MAX) return msg`${listed(names)} ${names.length}{is|are} healthy`;
  return hasWanPool(kind)
    ? msg`All ${names.length} datacenters are healthy`
    : msg`All ${names.length} regions are healthy`;
}

/**
 * For a pool without Raft in which the user gave the address of every running peer. The headline gives their number, because
 * a DNS name may have dropped a dead peer. Peers list each other even if UDP is blocked, so "healthy" needs pings or a hash
 * ring.
 */
function allNamed(survey: Survey): Message {
  // The other peer is accepted.
  if (survey.alive === 1) return msg`One peer of ${placeOf(survey)} runs`;
  return survey.hasProbes || survey.rings === "read"
    ? msg`All ${survey.alive} peers of ${placeOf(survey)} are healthy`
    : msg`All ${survey.alive} peers of ${placeOf(survey)} list each other; their gossip wasn't tested`;
}

/**
 * For a pool without Raft in which the user gave the addresses of only some peers (`named` is their number). The pool may
 * have forgotten a dead peer, and the list of the survivors looks complete, so the headline doesn't say "healthy".
 */
function onlyListed(named: number, survey: Survey): Message {
  const found = msg`No problem found in the ${survey.alive}{one peer|# peers} that ${placeOf(survey)} lists`;
  return named > 1
    ? msg`${found}, but you named only ${named}`
    : msg`${found}; to notice a missing one, give the addresses of all`;
}

/**
 * Whether there are three or more datacenters, and not every link between them has passed a ping. A cut between two of
 * them shows in no member list, because the third passes their gossip on.
 */
function hasUntriedLinks(rows: readonly CheckRow[], { clusters, links }: Survey): boolean {
  if (clusters.length < 3 || !rows.some(({ check }) => check === "wan")) return false;
  return links === undefined || links.passing < links.all;
}
