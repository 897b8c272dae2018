/** The words of the steps for members that are down or sick. */
import { joinMessages, msg, term, type Message } from "../../base/message.ts";
import {
  agentProductOf,
  hasForceLeave,
  hasRaft,
  hasWanPool,
  poolKindOf,
  raftProductOf,
  type ProductId,
} from "../../base/products.ts";
import { isNodeId, peerName } from "../evidence/raft.ts";
import type { Situation, StepWords } from "./finding.ts";
import { NEVER_RETURN, RECOVERY, setting } from "./layerSteps.ts";

/** How to replace an agent's gossip key. Restarting with another `encrypt` isn't enough. */
export function replaceKey(kind: ProductId): Message {
  if (!hasRaft(kind)) return msg`To replace a key, also move the agent's keyring file away, if it has one.`;
  const { files, commands } = raftProductOf(kind);
  const file = `DATA_DIR${files.subfolder}/${files.keyring}`;
  const twin = hasWanPool(kind) ? msg`${file} (on servers also remote.keyring)` : file;
  return msg`To replace a key, stop the agent and move ${twin} away: it overrides \`encrypt\`. \`${commands.listKeys}\` shows the keys in use.`;
}

export function gossipPort(port = 0): Message {
  return port === 0 ? msg`the gossip port` : msg`port ${port}`;
}

/** Adds what must not be done while servers are missing. */
function withCaution(words: (situation: Situation) => Message, { mayBeRecovered = false } = {}): StepWords {
  return (situation) => {
    if (situation.kind === "quorumLost")
      return msg`${words(situation)} Don't force-leave a server or delete its data. Only if they are gone for good, ${RECOVERY}`;
    return joinMessages([
      words(situation),
      situation.kind === "serversDown" ? msg`Until then, don't restart or stop another server.` : "",
      mayBeRecovered ? NEVER_RETURN : "",
    ]);
  };
}

function startWithData({ who = "", members = [] }: Situation): Message {
  return msg`start ${who} again with ${members.length}{its|their} data, or check ${members.length}{its|their} network`;
}

function startUnlessRecovered(situation: Situation): Message {
  return msg`Unless the cluster has been recovered with peers.json, ${startWithData(situation)}.`;
}

/** Nomad removes a peer only by its ID. */
export function removePeer({ program, deadPeer }: Situation): Message {
  const { removePeer: command, listPeers } = raftProductOf(program).raft;
  return deadPeer !== undefined && isNodeId(deadPeer.id)
    ? msg`\`${command.replace(/ID$/, deadPeer.id)}\``
    : msg`\`${term(command)}\`, with its ID from \`${term(listPeers)}\``;
}

export function openUdp({ scope, who = "", others, port }: Situation): Message {
  if (scope !== "paths")
    return msg`Open ${gossipPort(port)} for UDP to and from ${who}: in the firewall, security group, network ACL, and Docker's published ports. If this began with a container restart, clear the host's conntrack entries.`;
  return others === undefined
    ? msg`Open ${gossipPort(port)} for UDP between all members, in both directions.`
    : msg`Open ${gossipPort(port)} for UDP between ${who} and ${others}, in both directions.`;
}

export const HEALTH_STEPS = {
  startPeers: withCaution((situation) =>
    joinMessages([
      msg`Raft still counts on ${situation.members?.length ?? 0}{this server|these servers}: ${startWithData(situation)}.`,
      situation.deadPeer === undefined
        ? ""
        : msg`If ${peerName(situation.deadPeer)} is gone for good, remove it: ${removePeer(situation)}.`,
    ]),
  ),
  startUnlessRecovered: withCaution(startUnlessRecovered, { mayBeRecovered: true }),
  startIfLeaderless: withCaution(
    (situation) =>
      msg`Run \`${term(raftProductOf(situation.program).raft.listPeers)} -stale\` on ${situation.host ?? ""}. Only if there is no leader, ${startWithData(situation)}. If there is one, add empty servers instead, without \`bootstrap_expect\`.`,
  ),
  addEmptyServers: ({ who = "" }) =>
    msg`Raft has gone on without ${who}. Add servers with empty data directories, and without \`bootstrap\` and \`bootstrap_expect\`. ${NEVER_RETURN}`,
  joinServers: withCaution(
    ({ program }) =>
      msg`If the cluster is new, start the missing servers, and check that ${setting(program, "join")} leads them to the others.`,
    { mayBeRecovered: true },
  ),
  checkZone: withCaution(({ host = "" }) => msg`Check the zone of ${host}, and the routes to it.`),
  checkClients: ({ who = "" }) =>
    msg`Check whether the hosts of ${who} still exist. If they do, run \`lanekeeper diagnose\` on the log of one of them.`,
  compareWithLan: ({ host = "", port }) =>
    msg`Run \`consul members\` in ${host}. If it lists all servers as alive, open ${gossipPort(port)} between them, for TCP and UDP. Otherwise check that datacenter's LAN pool first.`,
  openRpc: (situation) =>
    joinMessages([
      situation.missing === "stopped" ? startUnlessRecovered(situation) : "",
      msg`Check that all these servers run, and that they reach each other on TCP port ${situation.port ?? 0}. If they do, run \`lanekeeper diagnose\` on a server's log. Don't force-leave a server or delete its data.`,
    ]),
  holdFirstElection: ({ port = 0 }) =>
    msg`If the cluster is new, give all servers the same \`bootstrap_expect\`, start that many, and open TCP port ${port} between them. If it isn't, start its old servers with their data. Don't use peers.json.`,
  correctPeers: msg`If another server has a leader, join that one. Otherwise run \`lanekeeper peers-json\` with the URL of each server: it prints a correct peers.json. Don't delete any data.`,
  restoreAddresses: msg`Give the servers their old addresses back, and delete no data. If they must stay at the new ones, ${RECOVERY}`,
  awaitAddresses: ({ port = 0 }) =>
    msg`Wait a minute: Consul follows servers that have moved, and may already have a leader, which \`consul info\` shows. If it has none then, open TCP port ${port} between the servers. Don't delete any data.`,
  reachFollower: ({ who = "", port = 0 }) =>
    msg`Check TCP port ${port} between ${who} and the other servers, in both directions, and then the log and the disk of ${who}. Until then, don't restart or stop another server.`,
  reconnectMember: ({ who = "", port }) =>
    msg`Check the firewall, routes and gossip key of ${who}, for TCP and UDP on ${gossipPort(port)}. Don't force-leave the members that it lists as failed.`,
  reconnectSides: ({ who = "", port }) =>
    msg`Check routes and firewalls between ${who} and the others, for TCP and UDP on ${gossipPort(port)}. Don't force-leave the failed members: they are running.`,
  checkLink: ({ who = "", others = "", port }) =>
    msg`Check routes and firewall rules between ${who} and ${others}, in both directions, for TCP and UDP on ${gossipPort(port)}.`,
  joinSides: ({ program }) => {
    const kind = poolKindOf(program);
    const join = term(agentProductOf(kind).commands.join);
    if (hasRaft(kind))
      return msg`Compare the Raft peers of both sides first. If each side has its own leader, don't join them: one side would lose its data. Otherwise, join them with \`${join}\` and set \`retry_join\`.`;
    return hasForceLeave(kind)
      ? msg`If they should be one pool, join them with \`${join}\` and set \`retry_join\`.`
      : msg`If they should be one pool, give both sides the same join addresses, and restart the smaller side, one member at a time.`;
  },
  compareViews: ({ port }) =>
    msg`Check that the members that see fewer others reach them on ${gossipPort(port)}, and that all have the same gossip key or label. Don't force-leave or forget a member that others still see.`,
  giveKey: ({ who = "", program }) =>
    msg`If ${who} belongs to this pool, give it the pool's key. ${replaceKey(program)}`,
  readLastLog: msg`Read its log from just before its last start. Look for an error, an out-of-memory kill, or a failed health check.`,
  startAgain: msg`Start it again, unless you removed it on purpose.`,
  readUptime: ({ who = "" }) =>
    msg`Look at the uptime and the log of ${who}. Don't force-leave a member that keeps coming back.`,
  advertiseHost: ({ program, port }) =>
    msg`Set ${setting(program, "advertise", port)} to the host's address and publish ${gossipPort(port)} for TCP and UDP, or use host networking.`,
  correctAddress: ({ who = "", program, port }) =>
    msg`Correct ${setting(program, "advertise", port)} of ${who}. If it is right, open ${gossipPort(port)} for TCP and UDP.`,
  openWanPort: ({ who = "", port }) =>
    msg`If ${who} runs, open ${gossipPort(port)} for TCP and UDP to it from all servers. If that is open, correct its WAN advertise address.`,
  checkRoute: ({ host = "", port }) =>
    msg`Check the route to ${host}, and that ${gossipPort(port)} is open for TCP and UDP between all servers, in both directions.`,
  openUdp,
  checkUdpAtBothEnds: ({ port }) =>
    msg`Check that ${gossipPort(port)} is open for UDP on all members, and then the firewall and VPN of this machine.`,
  openTcp: ({ who = "", port }) =>
    msg`Open ${gossipPort(port)} for TCP to ${who}. Until then, no member can join through it or start a state exchange with it.`,
  checkMtu: ({ who = "" }) =>
    msg`Check the MTU of the interfaces and tunnels of ${who}, and that its firewall lets fragments pass. Gossip packets have up to 1,400 bytes.`,
  checkLoad: ({ who = "" }) =>
    msg`Check the host of ${who} for CPU starvation, CPU limits, swapping, and pauses of its VM.`,
  checkLatency: ({ who = "" }) =>
    msg`Check the path to ${who} for a saturated link, a tunnel, or a detour. Members that are this far apart belong in separate pools.`,
  findDrops: ({ who = "" }) =>
    msg`Check the network of ${who} for drops: interface errors, full UDP buffers (\`netstat -su\`), a full conntrack table, a saturated link.`,
  findDropsOnPaths: ({ who = "" }) =>
    msg`Check the network between ${who} and the other members for drops. It answers this machine, so begin with what differs on that path: a tunnel, a router, a full conntrack table.`,
  checkThisMachine: msg`Check the firewall, VPN and routes between this machine and the pool.`,
} as const satisfies Readonly<Record<string, StepWords>>;
