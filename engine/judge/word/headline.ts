/** The first line of a report: its worst row in a dozen words, with what is wrong and where. */
import { worstMark, type Mark } from "../../base/document.ts";
import { listed, msg, type Message } from "../../base/message.ts";
import { hasWanPool } from "../../base/products.ts";
import { isKind, isLeftovers, isListedDown } from "../../view/kinds/problemKinds.ts";
import type { Check } from "../../view/kinds/reportParts.ts";
import { checkTitle, type CheckRow, type Problem, type Report } from "../../view/report/report.ts";
import {
  areAllNamed,
  hasUntriedLeader,
  isLeaderOwnWitness,
  leadershipOf,
  placeOf,
  type Survey,
} from "../../view/cluster/survey.ts";
import { datacentersIn } from "../../view/kinds/subject.ts";
import { isAbout, isMergeInDoubt } from "../reason.ts";
import { areFewClientsDown } from "../rate/severity.ts";
import { question, trouble } from "./troubleWords.ts";

type Headline = Pick<Report, "status" | "headline">;

/** `problems` has the most urgent first. `sides` are those of a merge. */
export function headlineOf(
  problems: readonly Problem[],
  rows: readonly CheckRow[],
  survey: Survey,
  sides: readonly string[] = [],
): Headline {
  const place = placeOf(survey);
  const status = worstMark(rows.map((row) => row.status));
  const [first] = problems;

  const meanwhile =
    first &&
    first.status !== "error" &&
    (stoppedServer(problems, survey) ??
      unanswered(first, problems, survey) ??
      unsteady(first, problems, survey));
  if (meanwhile) return { status, headline: meanwhile };

  if (first !== undefined && first.status !== "unchecked") {
    const headline = isMergeInDoubt(first) ? question(first, place, sides) : trouble(first, survey, sides);
    const isAboutFewClients = isListedDown(first) && areFewClientsDown(survey);
    return {
      status,
      headline: isAboutFewClients && problems.length === 1 ? withAllElse(headline, rows, survey) : headline,
    };
  }

  // Leftovers mark the Members row, but what couldn't be read comes first.
  if (problems.some(isLeftovers)) return { ...withoutTrouble(problems, rows, survey), status };

  const worst = rows.find((row) => row.status === status && isTrouble(status));
  if (worst !== undefined)
    return { status, headline: msg`${checkTitle(worst.check, survey)} of ${place}: ${worst.facts}` };
  return withoutTrouble(problems, rows, survey);
}

/** One headline for a server that has stopped, while it is suspected, fails, is replaced as the leader, and is marked as left. */
function stoppedServer(problems: readonly Problem[], survey: Survey): Message | undefined {
  const servers = survey.down.filter(({ isServer }) => isServer);
  const crashed = problems.flatMap(({ kind, names }) => (kind === "serverCrashed" ? names : []));
  const [name, another] = [...servers.map((server) => server.name), ...crashed];
  const state = problems.find(
    (each) => isKind(each, "suspect", "failed", "serverCrashed") && each.names.includes(name ?? ""),
  );
  if (name === undefined || another !== undefined || state === undefined || state.check === "wan")
    return undefined;

  // If its whole datacenter is silent, or other members are accused too, it is only the first to be missed.
  const isAlone = state.kind !== "suspect" || state.names.length === 1;
  const follows = (each: Problem): boolean =>
    each === state ||
    each.status === "unchecked" ||
    isKind(each, "election", "unheard", "failed", "leftovers");
  if (!isAlone || problems.flatMap(unheardDatacenter).length > 0 || !problems.every(follows))
    return undefined;

  const places = servers[0]?.cluster ? [servers[0].cluster] : datacentersIn(state.subject);
  const place = places.length > 0 ? listed(places) : placeOf(survey);
  const what =
    state.kind === "suspect"
      ? msg`Server ${name} of ${place} is suspected`
      : msg`Server ${name} of ${place} is down`;
  const isElecting = problems.some((each) => each.kind === "election" && isAbout(each, places[0] ?? ""));
  return isElecting ? msg`${what}; no leader is elected yet` : what;
}

/** One headline for a datacenter that has stopped answering us, while its servers are suspected and fail one by one. */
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

/** If only one datacenter is read, a failed request to its own leader is another matter. */
function withFailedRequest(survey: Survey): string[] {
  const names = [...survey.remote, ...(survey.clusters.length > 1 ? survey.clusters : [])];
  return names.filter((name) => {
    const { proof, leader } = leadershipOf(name, survey);
    return leader !== "" && (proof === "failed" || proof === "broken");
  });
}

function unheardDatacenter({ kind, subject, check }: Problem): string[] {
  return kind === "unheard" && check === "members" && subject.kind === "source" && subject.datacenter
    ? [subject.datacenter]
    : [];
}

/** While members accuse each other, the names change every few seconds, and any may be at fault. The rows have them. */
function unsteady(first: Problem, problems: readonly Problem[], survey: Survey): Message | undefined {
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
  return check === "wan" && hasWanPool(survey.kind)
    ? msg`Gossip over the WAN is unsteady`
    : msg`Gossip in ${places.length > 0 ? listed(places) : placeOf(survey)} is unsteady`;
}

function isTrouble(status: Mark): boolean {
  return status === "error" || status === "warning";
}

function isUnchecked(rows: readonly CheckRow[], ...checks: readonly Check[]): boolean {
  return rows.some(({ check, status }) => checks.includes(check) && status === "unchecked");
}

function withoutTrouble(problems: readonly Problem[], rows: readonly CheckRow[], survey: Survey): Headline {
  const place = placeOf(survey);
  const count = Math.max(1, survey.clusters.length);
  const open = (headline: Message) => ({ status: "unchecked", headline }) as const;

  const hasFailed = survey.servers.some(({ failure }) => failure !== undefined);
  if (survey.alive === 0 || hasFailed || problems.some(({ check }) => check !== "leader"))
    return open(msg`Can't tell whether ${place} ${count}{is|are} healthy`);
  if (isUnchecked(rows, "leader")) return open(msg`Gossip in ${place} is healthy; the leader wasn't checked`);
  if (isUnchecked(rows, "servers"))
    return open(
      msg`${place} ${count}{has a leader|have leaders} and healthy gossip; the followers weren't checked`,
    );

  const isPartlyRead = isUnchecked(rows, "members", "merges", "rings");
  if (survey.peers !== undefined && !areAllNamed(survey))
    return { status: isPartlyRead ? "unchecked" : "ok", headline: onlyListed(survey.peers.named, survey) };
  if (isPartlyRead)
    return open(msg`No problem found in the ${survey.alive}{one member|# members} of ${place}`);

  if (areAllNamed(survey)) return { status: "ok", headline: allNamed(survey) };

  // Nomad's links can't be pinged, so there is nothing to wait for.
  if (hasUntriedLinks(rows, survey))
    return {
      status: hasWanPool(survey.kind) ? "unchecked" : "ok",
      headline: msg`No problem found in ${place}, but not all links between them were pinged`,
    };

  if (hasUntriedLeader(survey))
    return {
      status: "ok",
      headline: msg`Gossip in ${place} is healthy; requests to the leader weren't tried`,
    };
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
      headline: msg`${place} ${count}{is|are} healthy, as far as the leader itself can tell`,
    };

  const headline =
    survey.clusters.length === 0 ? msg`This pool is healthy` : msg`${place} ${count}{is|are} healthy`;
  return { status: "ok", headline };
}

/** It gives their number, since DNS may have dropped a dead peer. Peers without UDP still list each other. */
function allNamed(survey: Survey): Message {
  return survey.hasProbes || survey.rings === "read"
    ? msg`All ${survey.alive} peers of ${placeOf(survey)} are healthy`
    : msg`All ${survey.alive} peers of ${placeOf(survey)} list each other; their gossip wasn't tested`;
}

/** The survivors' list looks like a whole cluster. */
function onlyListed(named: number, survey: Survey): Message {
  const found = msg`No problem found in the ${survey.alive}{one peer|# peers} that ${placeOf(survey)} lists`;
  return named > 1
    ? msg`${found}, but you named only ${named}`
    : msg`${found}; to notice a missing one, give the addresses of all`;
}

/** A cut between two of three datacenters shows in no list, because the third passes their gossip on. */
function hasUntriedLinks(rows: readonly CheckRow[], { clusters, links }: Survey): boolean {
  if (clusters.length < 3 || !rows.some(({ check }) => check === "wan")) return false;
  return links === undefined || links.passing < links.all;
}

function withAllElse(headline: Message, rows: readonly CheckRow[], survey: Survey): Message {
  if (rows.some(({ check, status }) => check !== "members" && isTrouble(status))) return headline;
  if (isUnchecked(rows, "leader")) return msg`${headline}; the leader wasn't checked`;

  const isPartlyRead =
    isUnchecked(rows, "servers", "wan", "merges") ||
    survey.remote.length > 0 ||
    hasUntriedLinks(rows, survey);
  return isPartlyRead || hasUntriedLeader(survey) || isLeaderOwnWitness(survey)
    ? msg`${headline}; no other problem found`
    : msg`${headline}; all else is healthy`;
}
