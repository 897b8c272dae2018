/**
 * A detector words a problem from the one pool in which it was found. This file adds what the cluster's other readings
 * know, so that a trouble has the same sentence whichever of them found it first:
 *
 *     found in              another reading                     the sentence or the step then
 *     forwarded requests    the WAN pool has 10.2.0.1 as s1     Its servers are s1, s2 and s3.
 *     forwarded requests    the LAN pool of ams answers us      fra can't reach ams, although its 3 servers run.
 *     the WAN pool          ams says that it has no leader      ams has lost its quorum, so writes fail: s2 and s3 are down.
 *     the WAN pool          Autopilot in ams has dropped s3     Server s3 is down, and ams can't lose another.
 *
 * Only words change. A problem keeps its status, its `names` and its finding.
 */
import { mapArguments, msg } from "../../base/message.ts";
import { serversOf } from "../../view/cluster/linkedPools.ts";
import { leadershipOf, type Survey } from "../../view/cluster/survey.ts";
import type { WholeCluster } from "../../view/cluster/wholeCluster.ts";
import { isKind } from "../../view/kinds/problemKinds.ts";
import { datacentersIn, withoutDatacenter } from "../../view/kinds/subject.ts";
import { shownDatacenter } from "../../view/members/datacenters.ts";
import { rpcAddressOf } from "../../view/members/role.ts";
import { memberRow, shownName } from "../../view/pool/poolView.ts";
import { rowsNamedBy } from "../../view/report/places.ts";
import type { Problem } from "../../view/report/report.ts";
import { trouble } from "./troubleWords.ts";

const ADDRESSES_MAX = 10;

export function withOtherReadings(found: Problem, survey: Survey, cluster: WholeCluster): Problem {
  const problem = withAddresses(found, cluster);
  const { kind, subject, finding } = problem;
  if (finding === undefined) return problem;
  if (kind === "forwardingFails" && subject.kind === "link")
    return withRunningServers(problem, subject.between, survey);

  const [place = ""] = datacentersIn(subject);
  if (!survey.remote.includes(place) || !isKind(problem, "quorumLost", "noLeader", "serversDown"))
    return problem;

  const named = withServerNames(problem, place, cluster);
  if (!isConfirmedThere(problem, place, survey)) return named;

  const confirmed = { ...named, isConfirmed: true };
  return kind === "noLeader"
    ? confirmed
    : { ...confirmed, sentence: msg`${trouble(confirmed, survey, [])}.` };
}

function withAddresses(problem: Problem, cluster: WholeCluster): Problem {
  const { view } = cluster;
  const rows = rowsNamedBy(problem, cluster);
  // Two datacenters may have members of one name.
  if (rows.length > Math.min(problem.names.length, ADDRESSES_MAX)) return problem;
  return { ...problem, ips: new Map(rows.map((row) => [shownName(view, row), memberRow(view, row).ip])) };
}

/** Requests from `near` to `far` fail. That the servers of `far` are down is no longer a guess, if they are listed. */
function withRunningServers(
  problem: Problem,
  [near, far]: readonly [string, string],
  survey: Survey,
): Problem {
  const { step = [] } = problem;
  const { size = 0, running = 0 } = leadershipOf(far, survey);
  if (running === 0 || running < size || !step.some(({ isIfStopped }) => isIfStopped)) return problem;

  if (survey.lists?.some(({ plane, datacenter }) => plane === "lan" && datacenter === far))
    return {
      ...problem,
      sentence: msg`${near} can't reach ${far}, although its ${running}{server runs|# servers run}.`,
      step: step.filter(({ isIfStopped }) => !isIfStopped),
    };

  // The WAN pool goes on listing a dead server as alive for a minute or two.
  const last = { text: msg`If the way is open, check that ${far} hasn't just gone down.` };
  const others = step.filter(({ isIfStopped, caution }) => !isIfStopped && caution === undefined);
  return {
    ...problem,
    sentence: msg`${near} can't reach ${far}, although its ${running}{server is|# servers are} listed as alive.`,
    step: [...others, last, ...step.filter(({ caution }) => caution !== undefined)],
  };
}

/** `10.2.0.1:8300` and `s1.ams` both become `s1`. Commands keep their arguments. */
function withServerNames(problem: Problem, place: string, { view, federated }: WholeCluster): Problem {
  const fromAutopilot = federated?.datacenters.find(({ name }) => name === place)?.servers ?? [];
  const fromLists = serversOf(view)
    .filter(({ id }) => shownDatacenter(view, id) === place)
    .map(({ id }) => ({ node: shownName(view, id), address: rpcAddressOf(view, id) }));
  const servers = [...fromAutopilot, ...fromLists];

  const shorten = (word: string): string => withoutDatacenter(word, [place]);
  const nameAt = (word: string): string => {
    // A rebuilt server and its successor have one address.
    const [name = word, another] = new Set(
      servers.flatMap(({ node, address }) => (address === word ? shorten(node) : [])),
    );
    return another === undefined ? shorten(name) : word;
  };

  return {
    ...problem,
    sentence: mapArguments(problem.sentence, shorten),
    step: problem.step?.map((part) => ({ ...part, text: mapArguments(part.text, nameAt) })),
  };
}

/** Whether the datacenter's own answers agree, so that its servers aren't merely out of our reach. */
function isConfirmedThere({ kind, names, finding }: Problem, place: string, survey: Survey): boolean {
  const { leader, proof } = leadershipOf(place, survey);
  if (finding?.certainty === "possible") return false;
  if (kind !== "serversDown") return leader === "" && proof !== "reached";

  const read = survey.federated?.datacenters.find(
    ({ name, unread }) => name === place && unread === undefined,
  );
  const isAlive = (name: string): boolean =>
    read?.servers.some(({ node, state }) => node === withoutDatacenter(name, [place]) && state === "alive") ??
    true;
  return names.length > 0 && !names.some(isAlive);
}
