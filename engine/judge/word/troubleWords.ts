/**
 * Words one problem as the headline of a health report: what is wrong, and where. `headline.ts` chooses the problem, and
 * calls `trouble` or `question`. Examples are "Client web-7 of fra has failed", "fra has probably lost its quorum: srv-2 and
 * srv-3 are down", and "Are fra and ams meant to be one pool?"
 * A problem has a `finding` if it was diagnosed, with a certainty, and isn't just a member's state. A "merge" is two gossip
 * pools, its "sides", that have become one by accident: of the kind `pools`, or `raft` if Raft is affected too. "Leftovers"
 * are clients that failed long ago. The `Survey` summarizes what was read of the cluster.
 */
import { listed, msg, term, type Message } from "../../base/message.ts";
import { hasRaft, hasWanPool, PRODUCTS } from "../../base/products.ts";
import { titleOf } from "../../view/kinds/findingKinds.ts";
import { isKind, type ProblemKind } from "../../view/kinds/problemKinds.ts";
import type { PlainFinding } from "../../view/report/inputs.ts";
import { isCompared } from "../../view/report/places.ts";
import type { Problem } from "../../view/report/report.ts";
import { placeOf, type Survey } from "../../view/cluster/survey.ts";
import { datacentersIn } from "../../view/kinds/subject.ts";

/** The pieces from which the headline for a finding is made. */
interface Words {
  /** Where the problem is, such as `fra` or `this pool`. */
  readonly place: Message;
  /** The same as `place`, or `the WAN pool` if the finding comes from Consul's WAN pool. */
  readonly pool: Message;
  /** `datacenter` or `region` */
  readonly noun: Message;
  /** The members that the problem names, such as `srv-2 and srv-3`. `count` is their number. */
  readonly who: Message;
  readonly count: number;
  readonly isCertain: boolean;
  /** The servers of `place` say that they have no leader. */
  readonly isLeaderless: boolean;
}

/**
 * The headline for each kind of finding. Other kinds get their title, with place and names: "Slow member in fra:
 * web-7".
 */
const FINDINGS: Readonly<Partial<Record<ProblemKind, (words: Words) => Message>>> = {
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
  manyLeftovers: ({ place, count }) =>
    msg`${count} clients of ${place} had already failed when Lanekeeper started`,
  notReporting: ({ place, who }) => msg`${who} may no longer reach the servers of ${place}`,
  vanished: ({ place, who }) => msg`Peer ${who} is missing from ${place}`,
  strayInstance: ({ place, who, count }) =>
    count === 0
      ? msg`A ring of ${place} has unhealthy instances`
      : msg`${who} ${count}{is|are} unhealthy in a ring of ${place}`,
  replacedData: ({ place }) => msg`The data of ${place} was replaced or rebuilt`,
  split: ({ place }) => splitIn(place),
  cutOff: ({ pool, who }) => msg`${who} runs, but is probably cut off from ${pool}`,
};

const NAMES_MAX = 2;

/** The headline for a merge that is only suspected. `sides` are the names of the two groups of members, if known. */
export function question({ kind, status }: Problem, place: Message, sides: readonly string[]): Message {
  if (kind === "federation" || kind === "newFederation") return msg`Is the federation of ${place} intended?`;
  if (status === "error") return msg`Has another cluster joined ${place}? Raft's data may be at risk`;
  return sides.length < 2
    ? msg`Do all members of ${place} belong in one pool?`
    : msg`Are ${listed(sides)} meant to be one pool?`;
}

/** The headline for any other problem. `named` are the names of the sides of a merge, if the caller knows them. */
export function trouble(problem: Problem, survey: Survey, named: readonly string[]): Message {
  const places = datacentersIn(problem.subject);
  const place = places.length > 0 ? listed(places) : placeOf(survey);
  const sides = problem.merge?.sides.map(({ name }) => name) ?? (named.length > 0 ? named : places);

  // While the user follows our runbook to separate the sides, show its progress (`cure`). `alarm` is "" unless it has
  // stopped.
  const { cure } = problem.merge ?? {};
  if (cure !== undefined)
    return cure.alarm === ""
      ? msg`Separating ${listed(sides)}. Next: ${cure.nextStep}`
      : msg`Separating ${listed(sides)} has stopped`;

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
  const who = listed(names, NAMES_MAX);
  const isCertain = finding.certainty === "certain";

  // For these, the finding's own sentence serves as the headline.
  if (
    kind === "datacenterCut" ||
    (kind === "bridge" && finding.mayAccept) ||
    (kind === "packetLoss" && subject.kind !== "members") ||
    (live !== undefined && isCompared(live))
  )
    return sentence;
  if (kind === "pools" || kind === "raft") return merged(kind, isCertain, place, sides);
  if (kind === "noLeader" && subject.kind === "members")
    return msg`Server ${who} of ${place} knows no leader`;
  if (kind === "forwardingFails" && subject.kind === "link")
    return msg`Requests from ${subject.between[0]} don't reach ${subject.between[1]}`;

  const what = msg`${titleOf(finding.kind)} in ${place}`;
  const title = count === 0 ? what : msg`${what}: ${who}`;
  if (finding.certainty === "possible") return msg`${title}?`;
  // Servers that we see only through the WAN pool may be running, and merely be out of reach.
  if (
    check === "wan" &&
    survey.poolTypes.includes("wan") &&
    count > 0 &&
    isKind(problem, "wanUnreachable", "serversDown", "cutOff")
  )
    return hasWanPool(survey.kind)
      ? msg`${who} ${count}{is|are} down, or out of reach over the WAN`
      : msg`${who} ${count}{is|are} down, or out of reach`;

  const isLeaderless = survey.servers.some(
    ({ cluster, leader, mayHaveLeader }) =>
      datacentersIn(subject).includes(cluster) && leader === "" && mayHaveLeader !== true,
  );
  const pool = live?.view.info.poolType === "wan" && hasWanPool(survey.kind) ? msg`the WAN pool` : place;
  const noun = term(PRODUCTS[survey.kind].clusterNoun);
  const effect = FINDINGS[kind]?.({ place, pool, noun, who, count, isCertain, isLeaderless }) ?? title;
  return problem.because === undefined ? effect : msg`${effect}: ${problem.because}`;
}

/** The headline for a problem without a finding, such as a member's state. */
function ofState(
  { kind, check, sentence, names, failedForMs }: Problem,
  place: Message,
  survey: Survey,
): Message {
  const count = names.length;
  const down = check === "wan" ? listed(names, NAMES_MAX) : membersOf(names, place, survey);

  if (kind === "serverLeft" && count > 1) return msg`Several servers of ${place} have just left`;
  if (kind === "suspect" && count > 0) return msg`${down} ${count}{is|are} suspected`;
  if (kind === "failed" && count > 0) return msg`${down} ${count}{has|have} failed`;
  if (kind === "leftovers")
    return failedForMs === undefined
      ? msg`${down} had already failed when Lanekeeper started`
      : msg`${down} failed a while ago`;
  if (kind === "disagreement") return splitIn(place);

  // Most other problems use their own sentence. Only a `gap` (something doubtful, but not diagnosed) gets a general
  // headline, unless it is about the WAN, or logs were read.
  if (kind !== "gap" || check === "wan" || survey.hasLogs) return sentence;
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
function membersOf(names: readonly string[], place: Message, survey: Survey): Message {
  const areClients = hasRaft(survey.kind) && !survey.down.some(({ isServer }) => isServer);
  if (names.length > 1)
    return areClients ? msg`${names.length} clients of ${place}` : msg`${names.length} members of ${place}`;
  return areClients ? msg`Client ${listed(names)} of ${place}` : msg`Member ${listed(names)} of ${place}`;
}
