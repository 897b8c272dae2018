/**
 * Words one problem as the headline of a health report: what is wrong, and where. `headline.ts` chooses the problem, and
 * calls `trouble` or `question`. Examples are "Client web-7 (10.1.0.57) is down", "fra has probably lost its quorum: srv-2 and
 * srv-3 are down", and "Are fra and ams meant to be one pool?"
 * A problem has a `finding` if it was diagnosed, with a certainty, and isn't just a member's state. A "merge" is two gossip
 * pools, its "sides", that have become one by accident: of the kind `pools`, or `raft` if Raft is affected too. "Leftovers"
 * are clients that failed long ago. The `Survey` summarizes what was read of the cluster.
 */
import { listed, msg, withoutTechnical, type Message } from "../../base/message.ts";
import { hasRaft, hasWanPool } from "../../base/products.ts";
import { shortSideName } from "../../view/text/groupNames.ts";
import { forbidsCut, titleOf } from "../../view/kinds/findingKinds.ts";
import { isKind, type ProblemKind } from "../../view/kinds/problemKinds.ts";
import type { PlainFinding } from "../../view/report/inputs.ts";
import { isCompared } from "../../view/report/places.ts";
import type { Problem } from "../../view/report/report.ts";
import { isKnownClient, leadershipOf, placeOf, type Survey } from "../../view/cluster/survey.ts";
import { hasMergedAgain } from "../../view/separation/knownMerge.ts";
import { datacentersIn, withoutDatacenter } from "../../view/kinds/subject.ts";

/** The pieces from which the headline for a finding is made. */
interface Words {
  /** Where the problem is, such as `fra` or `this pool`. */
  readonly place: Message;
  /** The same as `place`, or `the WAN pool` if the finding comes from Consul's WAN pool. */
  readonly pool: Message;
  /** The same as `who`, with the address of a single one, and with the place unless that is evident. */
  readonly whoWhere: Message;
  /** The members that the problem names, such as `srv-2 and srv-3`. `count` is their number. */
  readonly who: Message;
  readonly count: number;
  readonly isCertain: boolean;
  /** The servers of `place` say that they have no leader. */
  readonly isLeaderless: boolean;
  /** Only clients of `place` were read, and they list no running server. */
  readonly knowsNoServer: boolean;
}

/**
 * The headline for each kind of finding. Other kinds get their title, with place and names: "Slow member in fra:
 * web-7".
 */
const FINDINGS: Readonly<Partial<Record<ProblemKind, (words: Words) => Message>>> = {
  quorumLost: ({ place, who, count, isCertain, isLeaderless, knowsNoServer }) => {
    const why = count === 0 ? msg`too few servers run` : msg`${who} ${count}{is|are} down`;
    if (isCertain) return msg`${place} has lost its quorum, so writes fail: ${why}`;
    if (knowsNoServer)
      return msg`The asked client knows no living server of ${place}: ${why}, or ${count}{has|have} moved`;
    return isLeaderless
      ? msg`${place} has no leader, so writes fail: ${why}`
      : msg`${place} has probably lost its quorum: ${why}`;
  },
  noLeader: ({ place, isCertain }) =>
    isCertain
      ? msg`${place} has no leader, so writes fail`
      : msg`${place} probably has no leader, so writes fail`,
  leaderUnreachable: ({ place }) =>
    msg`The agent's requests don't reach the leader of ${place}, so its writes fail`,
  commitsStalled: ({ place, who, count }) =>
    msg`Writes fail in ${place}: ${who} ${count}{stands|stand} still behind the leader`,
  serversDown: ({ place }) => msg`${place} has too few servers`,
  notFollowing: ({ whoWhere, count }) =>
    msg`${count}{Server|Servers} ${whoWhere} ${count}{doesn't|don't} follow the leader`,
  udpBlocked: ({ place, who, count }) =>
    count === 0 ? msg`UDP is blocked between members of ${place}` : msg`UDP is blocked at ${who} in ${place}`,
  tcpBlocked: ({ place, who }) => msg`TCP is blocked at ${who} in ${place}`,
  notReporting: ({ place, who }) => msg`${who} may no longer reach the servers of ${place}`,
  vanished: ({ place, who }) => msg`Peer ${who} is missing from ${place}`,
  strayInstance: ({ place, who, count }) =>
    count === 0
      ? msg`A ring of ${place} has unhealthy instances`
      : msg`${who} ${count}{is|are} unhealthy in a ring of ${place}`,
  replacedData: ({ place }) => msg`The data of ${place} was replaced or rebuilt`,
  split: ({ place }) => splitIn(place),
  notJoined: ({ place }) => msg`The members of ${place} haven't all joined each other`,
  cutOff: ({ pool, who }) => msg`${who} runs, but is probably cut off from ${pool}`,
};

/** The headline for a finding that is only possible. Other kinds get their title, with a question mark. */
const DOUBTS: Readonly<Partial<Record<ProblemKind, (place: Message) => Message>>> = {
  notJoined: (place) => msg`The members of ${place} may not all have joined each other`,
  split: (place) => msg`Gossip in ${place} may be split in two`,
};

const NAMES_MAX = 2;

/** The headline for a merge that is only suspected. `sides` are the names of the two groups of members, if known. */
export function question({ kind, status }: Problem, place: Message, sides: readonly string[]): Message {
  if (kind === "federation" || kind === "newFederation") return msg`Is the federation of ${place} intended?`;
  if (status === "error") return msg`Has another cluster joined ${place}? Raft's data may be at risk`;
  return sides.length < 2
    ? msg`Do all members of ${place} belong in one pool?`
    : msg`Are ${listed(sides.map(shortSideName))} meant to be one pool?`;
}

/** The headline for any other problem. `named` are the names of the sides of a merge, if the caller knows them. */
export function trouble(problem: Problem, survey: Survey, named: readonly string[]): Message {
  const places = datacentersIn(problem.subject);
  const place = places.length > 0 ? listed(places) : placeOf(survey);
  const long = problem.merge?.sides.map(({ name }) => name) ?? (named.length > 0 ? named : places);
  const sides = long.map(shortSideName);

  // While the user follows our runbook to separate the sides, show its progress (`cure`). `alarm` is "" unless it has
  // stopped.
  const { cure, separation } = problem.merge ?? {};
  const { stage, withoutRules = [] } = separation ?? {};
  // Without a runbook, nothing may ask for rules between servers that share Raft.
  const mayCut = cure !== undefined || !forbidsCut(problem);
  if (mayCut && withoutRules.length > 0)
    return msg`${listed(withoutRules)} ${withoutRules.length}{lacks|lack} the rules that separate ${listed(sides)}`;
  if (mayCut && problem.merge !== undefined && hasMergedAgain(problem.merge))
    return msg`Pools ${listed(sides)} have merged again`;
  if (cure !== undefined)
    return cure.alarm === ""
      ? msg`Separating ${listed(sides)}. Next: ${cure.nextStep}`
      : msg`Separating ${listed(sides)} has stopped`;

  if (mayCut && stage === "partlyApart") return msg`Pools ${listed(sides)} have merged, and are partly apart`;
  if (problem.kind === "pastMerge")
    return sides.length < 2
      ? msg`Failed members of another pool are still listed in ${placeOf(survey)}`
      : msg`Pools ${listed(sides)} were merged, and aren't fully separated yet`;
  return problem.finding === undefined
    ? ofState(problem, place, survey)
    : ofFinding(problem, problem.finding, { place, sides }, survey);
}

function ofFinding(
  problem: Problem,
  finding: PlainFinding,
  { place, sides }: { readonly place: Message; readonly sides: readonly string[] },
  survey: Survey,
): Message {
  const { kind, subject, check, sentence, names, live } = problem;
  const count = names.length;
  const who = namesIn(problem);
  const whoWhere = located(problem, survey);
  const isCertain = finding.certainty === "certain" || problem.isConfirmed === true;

  // For these, the finding's own sentence serves as the headline.
  if (
    isKind(problem, "datacenterCut", "forwardingFails", "thisMachine", "ownerlessPartition") ||
    finding.kind === "clientsDown" ||
    (kind === "bridge" && finding.change !== undefined) ||
    (kind === "packetLoss" && subject.kind !== "members") ||
    (live !== undefined && isCompared(live))
  )
    return withoutTechnical(sentence);
  if (kind === "pools" || kind === "raft") return merged(kind, isCertain, place, sides);
  if (kind === "manyLeftovers") return msg`${leftoversIn(problem, place, survey)} are down`;
  if (kind === "noLeader" && subject.kind === "members")
    return msg`Server ${whoWhere} knows no leader, so writes through it fail`;

  const isPlaceNamed = datacentersIn(subject).length + survey.clusters.length > 0;
  const what = isPlaceNamed ? msg`${titleOf(finding.kind)} in ${place}` : titleOf(finding.kind);
  const title = count === 0 ? what : msg`${what}: ${who}`;
  if (finding.certainty === "possible") return DOUBTS[kind]?.(place) ?? msg`${title}?`;
  // Servers that we see only through the WAN pool may be running, and merely be out of reach.
  if (
    check === "wan" &&
    survey.planes.includes("wan") &&
    count > 0 &&
    problem.isConfirmed !== true &&
    isKind(problem, "wanUnreachable", "serversDown", "cutOff")
  )
    return hasWanPool(survey.kind)
      ? msg`${whoWhere} ${count}{is|are} down, or out of reach over the WAN`
      : msg`${whoWhere} ${count}{is|are} down, or out of reach`;

  const isLeaderless = survey.servers.some(
    ({ cluster, leader, mayHaveLeader }) =>
      datacentersIn(subject).includes(cluster) && leader === "" && mayHaveLeader !== true,
  );
  const knowsNoServer =
    count > 0 &&
    datacentersIn(subject).some((name) => {
      const { running, leader } = leadershipOf(name, survey);
      return survey.clusters.includes(name) && running === 0 && leader === undefined;
    });
  const pool = live?.view.info.plane === "wan" && hasWanPool(survey.kind) ? msg`the WAN pool` : place;
  const effect =
    kind === "serversDown" && count > 0
      ? serversDown(problem, survey)
      : (FINDINGS[kind]?.({ place, pool, who, whoWhere, count, isCertain, isLeaderless, knowsNoServer }) ??
        title);
  return problem.because === undefined ? effect : msg`${effect}: ${problem.because}`;
}

/** The headline for a problem without a finding, such as a member's state. */
function ofState(problem: Problem, place: Message, survey: Survey): Message {
  const { kind, check, sentence, names } = problem;
  const count = names.length;
  const down = check === "wan" ? located(problem, survey) : membersOf(problem, place, survey);

  if (kind === "serverLeft" && count > 1) return msg`Several servers of ${place} have just left`;
  if (kind === "suspect" && count > 0) return msg`${down} ${count}{is|are} suspected`;
  if (isKind(problem, "failed", "leftovers") && count > 0) return msg`${down} ${count}{is|are} down`;
  if (kind === "disagreement") return splitIn(place);

  // Most other problems use their own sentence. Only a `gap` (something doubtful, but not diagnosed) gets a general
  // headline, unless it is about the WAN or a merge, or logs were read, or that headline would name other datacenters.
  const hasBystanders = survey.clusters.length > 1 && datacentersIn(problem.subject).length === 0;
  if (kind !== "gap" || check === "wan" || check === "merges" || survey.hasLogs || hasBystanders)
    return sentence;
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

/** "Server srv-3 (10.1.0.3) is down, and fra can't lose another" */
export function serversDown(problem: Problem, survey: Survey): Message {
  const count = problem.names.length;
  const [place = ""] = datacentersIn(problem.subject);
  const { leader, mayFail } = leadershipOf(place, survey);

  return place !== "" && leader && mayFail === 0 && problem.because === undefined
    ? msg`${count}{Server|Servers} ${withIp(namesIn(problem), problem)} ${count}{is|are} down, and ${place} can't lose another`
    : msg`${count}{Server|Servers} ${located(problem, survey)} ${count}{is|are} down`;
}

/** `srv-2 and srv-3`, also if the WAN pool calls them `srv-2.ams` and `srv-3.ams`. The headline must name the place. */
function namesIn({ names, subject }: Problem): Message {
  const places = datacentersIn(subject);
  return listed(
    places.length === 1 ? names.map((name) => withoutDatacenter(name, places)) : names,
    // A third name is no longer than "1 more".
    names.length === NAMES_MAX + 1 ? names.length : NAMES_MAX,
  );
}

/** `web-7 of ams (10.2.0.57)`. The place is left out if it is the only one that is read, or part of the name: `ams-web-7`. */
export function located(problem: Problem, { clusters }: Survey): Message {
  const places = datacentersIn(problem.subject);
  const isEvident = (place: string): boolean =>
    clusters.join() === place || problem.names.every((name) => name.startsWith(`${place}-`));

  const who = namesIn(problem);
  return withIp(places.every(isEvident) ? who : msg`${who} of ${listed(places)}`, problem);
}

/** A suspicion usually passes by itself, so it needs no address. */
function withIp(who: Message, { kind, ips, names: [name = "", another] }: Problem): Message {
  const ip = another === undefined && kind !== "suspect" ? ips?.get(name) : undefined;
  return !ip || name.includes(ip) ? who : msg`${who} (${ip})`;
}

/** A whole network may also have had servers, which Autopilot has marked as left, so that they don't count as down. */
function leftoversIn({ finding, names }: Problem, place: Message, { down }: Survey): Message {
  const clients = new Set(down.flatMap(({ name, isServer }) => (isServer ? [] : name)));
  return finding?.kind === "networkDown" && !names.every((name) => clients.has(name))
    ? msg`${names.length} members of ${place}`
    : msg`${names.length} clients of ${place}`;
}

/** `Client web-7 (10.1.0.57)`, `2 members of fra` */
function membersOf(problem: Problem, place: Message, survey: Survey): Message {
  const { names } = problem;
  const clients = new Set(
    survey.down.filter((member) => isKnownClient(member, survey)).map(({ name }) => name),
  );
  const isNoServerDown = !survey.down.some(({ isServer }) => isServer);
  const areClients = hasRaft(survey.kind) && (isNoServerDown || names.every((name) => clients.has(name)));
  if (names.length > 1)
    return areClients ? msg`${names.length} clients of ${place}` : msg`${names.length} members of ${place}`;
  if (survey.down.some(({ name, isServer }) => isServer && name === names[0]))
    return msg`Server ${located(problem, survey)}`;
  return areClients ? msg`Client ${located(problem, survey)}` : msg`Member ${located(problem, survey)}`;
}
