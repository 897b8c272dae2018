/**
 * Recovery from a lost Raft quorum with peers.json, a file that replaces a server's list of peers when it starts:
 *
 *     [{ "id": "NODE_ID", "address": "10.1.0.4:8300", "non_voter": false }]
 *
 * A wrong file loses data. So `planRecovery` checks the servers' answers first, and picks the survivors, the servers that
 * the file lists. `recoveryDocument` writes the steps for ordinary hosts. `lostQuorum.ts` calls both.
 */
import { ipOf } from "../../../base/hostPort.ts";
import { formatAddress } from "../../../base/address.ts";
import { paragraph, script, title, type Block, type Document } from "../../../base/document.ts";
import { joinMessages, listed, msg, textOf, type Message } from "../../../base/message.ts";
import { raftProductOf, rpcPortOf, type PoolKind, type RaftKind } from "../../../base/products.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { clusterName, isPresent, isServer, type Member } from "../../../diagnose/evidence/member.ts";
import {
  isNodeId,
  isPeer,
  isSameServer,
  leaderOf,
  peerName,
  rpcAddressOf,
} from "../../../diagnose/evidence/raft.ts";
import { isLoneMovedLeader, type RaftCluster } from "../../../diagnose/health/raftCluster.ts";
import { whyNoLeader, type Servers } from "../../../diagnose/health/servers.ts";
import { listPeers } from "../../../diagnose/model/checks.ts";
import { NEVER_RETURN } from "../../../diagnose/steps/layerSteps.ts";
import { copyRaft } from "../../../diagnose/steps/steps.ts";
import { CLI } from "../../../view/text/commandWords.ts";
import {
  copyKeystore,
  DATA_DIR_NOTE,
  hostNames,
  RUN_NOTE,
  serverFolder,
  startLine,
  stopLine,
} from "../commands/agentText.ts";

export interface Recovery {
  /**
   * The servers that the file lists: all that run and have data. Leaving one out could lose writes, because its log may
   * be the longest.
   */
  readonly survivors: readonly Member[];
  /** Servers that run, but have never been peers. */
  readonly empty: readonly Member[];
  readonly raft: RaftCluster;
}

export const ALL_VOTE_NOTE = msg`Every server is written as a voter; what was a read replica before has to be made one again.`;

export function peersJson<Server extends Pick<Member, "ip" | "agent">>(
  kind: PoolKind,
  servers: readonly Server[],
  idOf: (server: Server) => string,
): string {
  const peers = servers.map((server) => ({
    id: idOf(server),
    address: formatAddress({ ip: server.ip, port: rpcPortOf(server, kind) }),
    non_voter: false,
  }));
  return `${JSON.stringify(peers, null, 2)}\n`;
}

/** The command that makes the server the owner of peers.json, which it must delete after reading. */
export function ownPeersJson(folder: string): string {
  // Stays English (isn't translated), because it is a shell command.
  return `chown --reference="${folder}/raft" "${folder}/raft/peers.json"`;
}

/**
 * Picks the survivors. The error says why peers.json would be wrong or unsafe, and what to do instead. `leaders` are
 * leaders named by further answers, besides those in `servers`. `isPractice` is set for a test cluster.
 */
export function planRecovery(
  kind: RaftKind,
  servers: Servers,
  leaders: readonly string[] = [],
  isPractice = false,
): Result<Recovery, Message> {
  const { raft, cluster, states } = servers;
  const running = states.members.filter(
    (member) => isServer(member) && isPresent(member) && clusterName(member) === cluster,
  );

  // It leads, but only peers.json can give Raft its new address.
  const hasLeaderMoved = raft !== undefined && isLoneMovedLeader(raft) && running.length === 1;
  const objection = joinMessages([
    hasLeaderMoved ? "" : namedLeader(servers, leaders),
    raft?.answers.some(({ isOfSeveral }) => isOfSeveral) ? OWN_URLS : "",
  ]);
  if (textOf(objection) !== "") return fail(objection);
  if (!states.isComplete)
    return fail(msg`This member list may lack servers. Give the whole list, or a gossip address.`);
  const unread = raft === undefined ? running : unreadServers(running, raft);
  if (isPractice && unread.length > 0)
    return fail(
      msg`${hostNames(unread)} ${unread.length}{doesn't answer, but isn't|don't answer, but aren't} listed as failed yet. Try again in a few seconds.`,
    );
  if (raft === undefined || unread.length > 0)
    return fail(
      msg`Every server that runs must be read, and an answer is missing among ${hostNames(unread)}. Give a server's URL and a gossip address, with ${CLI.cidr}. Or give the member list with \`${listPeers(kind)}\` of each; where that fails, paste your requests for /v1/status/peers?stale and /v1/status/leader?stale, each above its answer. If one is down, wait until it is listed as failed.`,
    );

  const empty = running.filter(({ name }) =>
    raft.answers.some(({ member, peers }) => member === name && peers.length === 0),
  );
  const recovery = { survivors: running.filter((server) => !empty.includes(server)), empty, raft };
  const refusal =
    (hasLeaderMoved ? undefined : wrongCause(kind, servers)) ?? wrongSurvivors(kind, servers, recovery);
  return refusal === undefined ? ok(recovery) : fail(refusal);
}

const OWN_URLS = msg`The URL answers as several agents, like a load balancer. Give each server's own URL.`;

/**
 * The objection if any answer names a leader; "" if none does. It counts even if the member list shows that leader as
 * failed, because the list may come from a server that is cut off.
 */
function namedLeader({ raft, cluster }: Servers, leaders: readonly string[]): Message {
  if (raft?.leader)
    return msg`${raft.leader} leads ${cluster}, so there is nothing to recover. \`lanekeeper check-pool\` shows what else is wrong.`;

  const leader = [...(raft?.answers.map(leaderOf) ?? []), ...leaders].find(Boolean);
  return leader === undefined
    ? ""
    : msg`One answer names ${leader} as the leader, so the servers without one may only be cut off. Ask every server again, and give only the new answers.`;
}

/** The running servers without an answer. Pasted answers don't name their server, so only their number is checked. */
function unreadServers(running: readonly Member[], { answers }: RaftCluster): readonly Member[] {
  const pasted = answers.filter((answer) => answer.member === undefined && leaderOf(answer) === "");
  if (pasted.length >= running.length) return [];
  return running.filter(({ name }) => !answers.some(({ member }) => member === name));
}

/** The objection if the leader is missing for a reason that peers.json doesn't fix. */
function wrongCause(kind: RaftKind, servers: Servers): Message | undefined {
  if (servers.raft?.peers.length === 0)
    return msg`These servers have never had a leader, so they have no data to recover. Start the missing servers, or open the RPC port.`;
  const cause = whyNoLeader(servers);
  // peers.json helps if most voters are gone, or if Raft's entry for a running server is missing or wrong (`ownEntry`).
  if (cause === "majorityGone" || cause === "ownEntry") return undefined;
  if (cause === "oldAddresses" && kind === "nomad") return undefined;
  const areIdsRead = servers.raft?.areVotersRead && servers.running.every(({ agent }) => agent.nodeId !== "");
  return joinMessages([
    msg`A majority of Raft's peers runs, and elects a leader once they reach each other on the RPC port. Check that port, and wait a minute.`,
    areIdsRead ? "" : msg`Their node IDs weren't checked. For that, give the URL of each server.`,
  ]);
}

/** The objection if a survivor's ID or address is unknown, or if the survivors may not all belong to this Raft. */
function wrongSurvivors(
  kind: RaftKind,
  servers: Servers,
  { survivors, raft }: Recovery,
): Message | undefined {
  const { membersWithTags } = raftProductOf(kind).commands;
  const unknown = survivors.filter((server) => server.ip === "" || !isNodeId(idIn(raft, server)));
  if (unknown.length > 0)
    return msg`The node ID or the address of ${hostNames(unknown)} is unknown. Give the output of \`${membersWithTags}\` as the member list. Raft protocol 2 isn't supported.`;

  const addresses = new Set(raft.peers.map(({ address }) => address));
  if (
    raft.answers.some(({ peers }) => peers.length > 0 && !peers.some(({ address }) => addresses.has(address)))
  )
    return msg`These servers belong to several Raft clusters, and one file would overwrite the data of all but one. Run \`lanekeeper check-pool\`.`;

  // A stranger is a survivor that Raft doesn't list with its current ID and address. Two kinds are accepted anyway:
  // - A server that has only moved to a new address.
  // - A server with another ID at a peer's address, but only if that wrong entry is why there is no leader (`ownEntry`).
  //   Otherwise it may be a replacement without the data.
  const known = whyNoLeader(servers) === "ownEntry" ? raft.mismatched : raft.moved;
  const strangers = survivors.filter((server) => !isPeer(server, raft) && !known.includes(server));
  // Suppose srv-1 lists srv-3 as a peer, and srv-2 doesn't. Then srv-3 was either removed and has older data, or just
  // added and may have newer data. We can't tell which, so refuse.
  const disputed = strangers.filter((server) => raft.answers.some((answer) => isPeer(server, answer)));
  if (disputed.length > 0)
    return msg`The servers disagree on whether ${hostNames(disputed)} ${disputed.length}{is a peer|are peers}. Start the missing servers. If they are gone for good, stop the servers whose \`last_log_index\` is below the highest, and run this again.`;
  return strangers.length === 0
    ? undefined
    : msg`Raft doesn't know ${hostNames(strangers)}. Stop ${strangers.length}{that server|those servers}, and run this again.`;
}

/** The server's ID for peers.json: the one in Raft's configuration, or else the node ID from gossip. */
export function idIn({ peers }: RaftCluster, server: Member): string {
  return peers.find((peer) => isSameServer(peer, server) && isNodeId(peer.id))?.id ?? server.agent.nodeId;
}

/** Step 1 of a recovery: the user makes sure that the servers which the file leaves out are gone for good. */
export function stepAboutOthers(survivors: readonly Member[], { peers, mismatched }: RaftCluster): Block[] {
  const standsFor = (server: Member, address: string): boolean =>
    mismatched.includes(server) ? server.ip === ipOf(address) : rpcAddressOf(server) === address;
  const others = peers.filter(({ address }) => !survivors.some((server) => standsFor(server, address)));
  if (others.length === 0)
    return [
      title(msg`1. Make sure that this cluster has no other server. Lanekeeper can't check that.`),
      paragraph(
        msg`If there is one besides ${hostNames(survivors)}, start it and run this command again. A recovery loses the writes that only it had. ${NEVER_RETURN}`,
      ),
    ];

  return [
    title(
      msg`1. Make sure that the other servers are off for good, and not just cut off. Lanekeeper can't check that.`,
    ),
    paragraph(
      msg`Check the hosts of ${listed(others.map(peerName).sort(), Infinity)}. If those servers can run again, start them instead: that loses nothing. A recovery loses the writes that only they had. ${NEVER_RETURN}`,
    ),
  ];
}

export function recoveryDocument(kind: RaftKind, { survivors, empty, raft }: Recovery): Document {
  const names = hostNames(survivors);
  const file = peersJson(kind, survivors, (server) => idIn(raft, server));

  return [
    stepAboutOthers(survivors, raft),
    [
      title(msg`2. On ${hostNames([...survivors, ...empty])}: stop the server, and copy Raft's folder.`),
      paragraph(joinMessages([DATA_DIR_NOTE, RUN_NOTE])),
      script([stopLine(kind), copyRaft(kind), ...copyKeystore(kind)]),
    ],
    [
      title(msg`3. Wait until every server is stopped. Then write this peers.json on ${names}.`),
      paragraph(survivors.some(({ agent }) => agent.isNonVoter) ? ALL_VOTE_NOTE : ""),
      // Stays English (isn't translated), because it is a shell command.
      script([
        ...`echo '${file.trimEnd()}' > "${serverFolder(kind)}/raft/peers.json"`.split("\n"),
        ownPeersJson(serverFolder(kind)),
      ]),
    ],
    [
      title(msg`4. Start ${names}.`),
      script([startLine(kind)]),
      paragraph(
        msg`Within a minute, \`${listPeers(kind)}\` shows a leader, and each server has deleted the file. Never write it again: the next start would repeat the recovery.`,
      ),
    ],
    title(
      msg`5. Add replacements with empty data directories, and without \`bootstrap\` and \`bootstrap_expect\`.`,
    ),
  ];
}
