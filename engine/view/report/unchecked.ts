/**
 * Lists what Lanekeeper couldn't check with the input that it had, so that nobody reads "healthy" as covering it. The
 * input is the report's `Survey`, the record of what was read. The result is a list of keys, such as `["probes",
 * "logs"]`, and a sentence: "Not checked: blocked ports and the logs."
 *
 * The keys are in the JSON output (`verdicts.ts`), and its schema lists them. People mostly learn the same
 * from the report's rows.
 */
import { joinMessages, listed, msg, term, type Message } from "../../base/message.ts";
import { hasForceLeave, hasRaft, hasWanPool, PRODUCTS, raftProductOf } from "../../base/products.ts";
import { areAllNamed, hasUntriedLeader, isLeaderOwnWitness, type Survey } from "../cluster/survey.ts";
import { isLeaderRead } from "../pool/raft.ts";

function unreadLeaders({ kind, servers }: Survey): Message | false {
  if (!hasRaft(kind)) return false;
  const command = term(raftProductOf(kind).raft.listPeers);
  const read = servers.filter(isLeaderRead).map(({ cluster }) => cluster);
  if (read.length === 0) return msg`Raft's leader (\`${command}\`)`;
  const clusters = new Set(servers.map(({ cluster }) => cluster));
  const unread = [...clusters].filter((name) => name !== "" && !read.includes(name)).sort();
  return unread.length > 0 && msg`Raft's leader in ${listed(unread)} (\`${command}\` there)`;
}

/**
 * For each part of a cluster: the words for what wasn't checked, or false if it was checked or the product has no such
 * part.
 */
const PARTS = {
  members: ({ planes }) => planes.length === 0 && msg`who is in the pool`,
  raft: unreadLeaders,
  followers: ({ servers }) =>
    servers.some((each) => isLeaderRead(each) && !each.areFollowersRead) &&
    msg`whether every server follows the leader`,
  requests: (survey) =>
    hasUntriedLeader(survey)
      ? msg`whether requests reach the leader`
      : isLeaderOwnWitness(survey) && msg`whether other agents reach the leader`,
  clients: ({ kind, planes }) =>
    PRODUCTS[kind].onlyServersGossip
      ? msg`the clients (\`nomad node status\`)`
      : hasWanPool(kind) && planes.includes("wan") && !planes.includes("lan") && msg`the clients`,
  forgotten: (survey) =>
    !hasForceLeave(survey.kind) &&
    survey.planes.length > 0 &&
    !areAllNamed(survey) &&
    msg`members that the pool has forgotten`,
  strangers: (survey) =>
    survey.isAnonymous && !areAllNamed(survey) && msg`whether all peers belong to one cluster`,
  partitions: ({ mayHavePartitions = false }) =>
    mayHavePartitions && msg`whether each Kafka partition has an owner`,
  otherDatacenters: ({ kind, planes, federated }) =>
    hasWanPool(kind) &&
    !planes.includes("wan") &&
    (federated?.datacenters.every(({ unread }) => unread === undefined)
      ? msg`the WAN pool`
      : msg`other datacenters`),
  probes: ({ hasProbes }) => !hasProbes && msg`blocked ports`,
  logs: ({ hasLogs }) => !hasLogs && msg`the logs`,
} satisfies Record<string, (survey: Survey) => Message | false>;

export const UNCHECKED_PARTS = Object.keys(PARTS);

export interface Unchecked {
  readonly parts: readonly string[];
  /** "" if `parts` is empty. */
  readonly sentence: Message;
}

export function uncheckedBy(survey: Survey): Unchecked {
  const open = Object.entries(PARTS).flatMap(([part, wordsFor]) => {
    const words = wordsFor(survey);
    return words === false ? [] : [{ part, words }];
  });
  const parts = open.map(({ part }) => part);
  const words = open.map((each) => each.words);
  const sentence = open.length === 0 ? "" : msg`Not checked: ${listed(words, Infinity)}.`;

  const { withoutClients = [] } = survey;
  if (withoutClients.length === 0) return { parts, sentence };
  const onlyServers = msg`Of ${listed(withoutClients)}, only the servers are seen.`;
  return { parts: [...parts, "clients"], sentence: joinMessages([onlyServers, sentence]) };
}
