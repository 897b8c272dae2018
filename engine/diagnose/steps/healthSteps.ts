/**
 * The wording of the first steps for health findings: servers that are down, a missing leader, blocked ports, slow
 * members.
 * Each key of `HEALTH_STEPS` is a step that the table in `view/kinds/findingKinds.ts` can choose. Most values are
 * functions of the finding's facts (`StepSituation`), in which `who` names the members concerned, and `others` those at
 * the other end of a broken path. For example, `start` gives "Start srv-2 with its data, or check its network." In a
 * message, `${count}{its|their}` picks the singular or the plural. `stepParts.ts` explains `say`, `caution` and
 * `detail`.
 *
 * A "first step" is the advice on what to do first about a detected problem. A "ring" is the hash ring of Loki, Mimir or
 * Tempo, and to "forget" an instance is to remove it from the ring.
 */
import { formatAddress } from "../../base/address.ts";
import { msg, term, type Message } from "../../base/message.ts";
import {
  agentProductOf,
  familyOf,
  hasForceLeave,
  hasRaft,
  hasWanPool,
  poolKindOf,
  raftProductOf,
  type ProductId,
} from "../../base/products.ts";
import { CLI } from "../../view/text/commandWords.ts";
import {
  gossipPort,
  compareSecret,
  reconnectPeers,
  startPeer,
  transportsOf,
} from "../../view/text/peerSteps.ts";
import { asAlternative, KEEP_OTHERS } from "../../view/kinds/reportParts.ts";
import { isNodeId, peerName } from "../evidence/raft.ts";
import { listPeers } from "../model/checks.ts";
import type { StepSituation } from "../model/finding.ts";
import { isRing } from "../model/pools.ts";
import {
  advertiseSetting,
  KEEP_SERVERS,
  NEVER_RETURN,
  recover,
  seeWhoListens,
  setting,
} from "./layerSteps.ts";
import {
  caution,
  detail,
  say,
  withTarget,
  type ScopedStepPart,
  type Parts,
  type StepWords,
} from "./stepParts.ts";
import { namesOf } from "../model/words.ts";

/** How to replace an agent's gossip key. Restarting with another `encrypt` isn't enough. */
export function replaceKey(kind: ProductId): Message {
  if (!hasRaft(kind)) return msg`To replace a key, also move the agent's keyring file away, if it has one.`;
  const { files, commands } = raftProductOf(kind);
  const file = `DATA_DIR${files.subfolder}/${files.keyring}`;
  const twin = hasWanPool(kind) ? msg`${file} (on servers also remote.keyring)` : file;
  return msg`To replace a key, stop the agent and move ${twin} away: it overrides \`encrypt\`. \`${commands.listKeys}\` shows the keys in use.`;
}

/**
 * Appends the precautions for missing servers to a step. If the quorum is lost, it adds recovery with peers.json as the
 * last resort. If servers are only down, it adds a warning not to stop another one.
 */
function whileMissing(situation: StepSituation, ...step: Parts): Parts {
  const { kind, whoCount = 0 } = situation;
  if (kind === "quorumLost")
    return [
      ...joinFirst(situation),
      ...step,
      ...asAlternative(recover(msg`Only if ${whoCount}{it is|they are} lost for good:`, situation)),
    ];
  return kind === "serversDown" ? [...step, KEEP_OTHERS] : step;
}

/** A client that has lost all its servers never hears that they run at other addresses, as pods do after a restart. */
function joinFirst({ isClientAlone, program, who = "", whoCount = 0 }: StepSituation): Parts {
  if (isClientAlone !== true) return [];
  return [
    say(
      msg`This client knows no living server. If ${who} ${whoCount}{runs|run} at another address, restart the client, or run this there:`,
      // A command stays English.
      `${raftProductOf(program).commands.join} ADDRESS_OF_A_SERVER`,
    ),
  ];
}

/**
 * The warning about a server (`stray`) that is down, and that may have joined by mistake, such as a laptop that was set
 * up as a cluster of its own. It goes before the step, because most steps about missing servers say to start them.
 */
export function ifStray({ stray }: StepSituation): Parts {
  if (stray === undefined) return [];
  return [
    caution(
      msg`If ${stray} joined by mistake, keep it stopped, and use ${CLI.runbook} instead. It was set up as a cluster of its own, and may have the only copy of some writes.`,
    ),
  ];
}

/**
 * Warns that servers must not return with their old data if the cluster was recovered without them. For a lost quorum
 * it returns nothing, because `whileMissing` already adds that warning through `recover`.
 */
function ifRecovered({ kind }: StepSituation): Parts {
  return kind === "quorumLost" ? [] : [detail(NEVER_RETURN)];
}

function start({ who = "", members = [], whoCount = members.length }: StepSituation): ScopedStepPart {
  return say(msg`Start ${who} with ${whoCount}{its|their} data, or check ${whoCount}{its|their} network.`);
}

/** Says to start the missing servers, unless the cluster was recovered without them: they could form a second quorum. */
function startUnlessRecovered(situation: StepSituation): ScopedStepPart {
  const { kind, who = "", members = [], whoCount = members.length } = situation;
  // A single server can't form a quorum of its own, so it needs no such condition.
  if (kind === "serversDown" && members.length === 1) return start(situation);
  return say(
    msg`Unless you have already recovered with peers.json, start ${who} with ${whoCount}{its|their} data.`,
  );
}

/**
 * The command that removes a dead Raft peer, introduced by `condition`, such as "If srv-3 is gone for good:". It names
 * the peer by its node ID, which Nomad requires. If the ID isn't known, a second command shows how to find it.
 */
export function removePeer(condition: Message, situation: StepSituation): Parts {
  const { program, deadPeer } = situation;
  const command = raftProductOf(program).raft.removePeer;
  return deadPeer !== undefined && isNodeId(deadPeer.id)
    ? [say(condition, withTarget(command.replace(/ID$/, deadPeer.id), situation))]
    : [
        say(condition, withTarget(command, situation)),
        say(msg`This shows its ID:`, withTarget(listPeers(program), situation)),
      ];
}

/**
 * The step for blocked UDP. If `scope` is "paths", packets are lost only between certain members; otherwise the block
 * is at the members in `who`. `where` names the places to check, such as "in NetworkPolicies, each hostPort, and
 * firewalls".
 */
export function openUdp({ scope, who = "", others, port }: StepSituation, where: Message): Parts {
  if (scope !== "paths")
    return [
      say(msg`Open ${gossipPort(port)} for UDP to and from ${who}: ${where}.`),
      detail(msg`If this began with a container restart, clear the host's conntrack entries.`),
    ];

  const ends = others === undefined ? msg`all members` : msg`${who} and ${others}`;
  return [say(msg`Open ${gossipPort(port)} for UDP between ${ends}, in both directions: ${where}.`)];
}

/** `others` are the servers of a datacenter that is read from afar, where nothing shows which of them run. */
function findStopped({ others, port = 0, program }: StepSituation): Parts {
  if (others === undefined) return [say(msg`Check that all servers run and connect on TCP port ${port}.`)];

  const members = term(raftProductOf(program).commands.members);
  return [
    say(msg`Its servers are ${others}. Run \`${members}\` there, and start those that are down.`),
    say(msg`If all run, check TCP port ${port} between them.`),
  ];
}

/** A firewall mostly drops packets, so the likelier cause of a refusal comes before any advice on ports. */
function ifRefused({ refusedAt, program }: StepSituation): Parts {
  if (refusedAt === undefined) return [];

  // Stays English: these are the agent's words.
  const refusal = `${formatAddress(refusedAt)}: connect: connection refused`;
  return [
    say(msg`The agent says: “${refusal}”.`),
    seeWhoListens(refusedAt.ip, refusedAt.port),
    say(
      msg`If it listens at another, make ${setting(program, "bind")} cover the address that it advertises.`,
    ),
  ];
}

export const HEALTH_STEPS = {
  startPeers: (situation) => [
    ...whileMissing(situation, start(situation)),
    ...(situation.deadPeer === undefined
      ? []
      : asAlternative(removePeer(msg`If ${peerName(situation.deadPeer)} is gone for good:`, situation))),
  ],
  startUnlessRecovered: (situation) => [
    ...whileMissing(situation, startUnlessRecovered(situation)),
    ...ifRecovered(situation),
  ],
  startIfLeaderless: (situation) => {
    const { program, host = "", who = "", members = [], whoCount = members.length } = situation;
    return whileMissing(
      situation,
      say(msg`Ask ${host} who leads:`, withTarget(listPeers(program), situation)),
      say(msg`Only if none does, start ${who} with ${whoCount}{its|their} data.`),
      detail(msg`If one does, add empty servers instead, without \`bootstrap_expect\`.`),
    );
  },
  addEmptyServers: ({ members = [], who = "" }) => [
    say(
      msg`Raft has gone on without ${members.length === 0 ? who : namesOf(members)}. Add servers with empty data directories, and without \`bootstrap\` and \`bootstrap_expect\`.`,
    ),
    caution(NEVER_RETURN),
  ],
  joinServers: (situation) => [
    ...whileMissing(
      situation,
      say(
        msg`If the cluster is new, start the missing servers, and check their ${setting(situation.program, "join")}.`,
      ),
    ),
    ...ifRecovered(situation),
  ],
  checkZone: (situation) =>
    whileMissing(situation, say(msg`Check the zone of ${situation.host ?? ""}, and the routes to it.`)),
  reachServers: ({ who = "", port = 0 }) =>
    msg`On ${who}, check the usual causes: no connection to the servers' TCP port ${port}, a rejected agent token, or blocked UDP.`,
  tryWrite: () => msg`Try a write, and look for "Coordinate update" in the leader's log.`,
  checkClients: ({ who = "" }) =>
    msg`Check whether the hosts of ${who} still exist. If they do, run ${CLI.diagnose} on the log of one of them.`,
  compareWithLan: ({ host = "", port }) => [
    say(
      msg`Run this in ${host}. If it lists all servers as alive, open ${gossipPort(port)} between them, for TCP and UDP:`,
      term("consul members"),
    ),
    detail(msg`Otherwise check that datacenter's LAN pool first.`),
  ],
  openRpc: (situation) => [
    ...(situation.missing === "stopped" ? [startUnlessRecovered(situation)] : []),
    ...findStopped(situation),
    detail(msg`If they do, run ${CLI.diagnose} on a server's log.`),
    KEEP_SERVERS,
  ],
  askOtherServer: (situation) => {
    const { who = "", others = "", port = 0, program } = situation;
    return [
      say(
        msg`Ask ${others} who leads. If it names a leader, check TCP port ${port} between ${who} and the other servers. On ${others}:`,
        withTarget(listPeers(program), situation),
      ),
      KEEP_SERVERS,
    ];
  },
  holdFirstElection: ({ port = 0 }) => [
    say(
      msg`If the cluster is new, give all servers the same \`bootstrap_expect\`, start that many, and open TCP port ${port} between them.`,
    ),
    caution(msg`If the cluster isn't new, start its old servers with their data. Don't use peers.json.`),
  ],
  correctPeers: (situation) =>
    recover(
      msg`If another server has a leader, join that one. Otherwise, with the URL of each server:`,
      situation,
    ),
  restoreAddresses: (situation) =>
    recover(msg`Give the servers their old addresses back. If they must keep the new ones:`, situation),
  pinAddress: (situation) => [
    say(
      msg`Give ${situation.who ?? ""} the old address back, and pin it with ${advertiseSetting(situation.program)}.`,
    ),
    ...(situation.isOnlyVoter ? asAlternative(recover(msg`If it must keep the new one:`, situation)) : []),
  ],
  awaitAddresses: ({ port = 0 }) => [
    say(
      msg`Wait a minute: Consul follows servers that have moved. If \`consul info\` on them then shows no leader, open TCP port ${port} between them.`,
    ),
    KEEP_SERVERS,
  ],
  checkRpcPath: ({ who = "", others = "", port = 0, fault, ...situation }) => [
    ...ifRefused(situation),
    say(
      fault === "unstated"
        ? msg`Check TCP port ${port} from ${who} to ${others}. The servers' logs have the first error.`
        : msg`Check whether the servers run, then TCP port ${port} from ${who} to ${others}, and their load.`,
    ),
    KEEP_SERVERS,
  ],
  checkForwarding: ({ subject, who = "", others = "", port = 0, wanPort, fault, ...situation }) => {
    const ports = wanPort ? msg`ports ${port} and ${wanPort}` : msg`TCP port ${port}`;
    const far = subject?.kind === "link" ? others : msg`the others`;
    return [
      { ...say(msg`Check that the servers of ${others} run.`), isIfStopped: true },
      ...ifRefused(situation),
      say(msg`Check the route and ${ports} between ${who} and ${far}.`),
      ...(fault === "unstated" ? [say(msg`The servers' logs have the first error.`)] : []),
      detail(msg`Overloaded servers and a rejected certificate can look the same.`),
      KEEP_SERVERS,
    ];
  },
  checkRpcCertificates: ({ kind, who = "", others = "" }) => [
    say(
      kind === "forwardingFails"
        ? msg`On the servers of ${who} and ${others}, check each certificate's CA, names, and expiry date.`
        : msg`On ${who} and ${others}, check each certificate's CA, names, and expiry date.`,
    ),
    KEEP_SERVERS,
  ],
  freeFollowers: ({ who = "", port = 0 }) => [
    say(msg`Check the disk and log of ${who}, then TCP port ${port} from the leader.`),
    KEEP_SERVERS,
  ],
  steadyServers: ({ port = 0 }) => [
    say(msg`Check the servers' disks and CPU, and TCP port ${port} between them.`),
    KEEP_SERVERS,
  ],
  reachFollower: ({ who = "", port = 0 }) => [
    say(
      msg`Check TCP port ${port} between ${who} and the other servers, in both directions, then the log, certificate, and disk there.`,
    ),
    KEEP_OTHERS,
  ],
  askOutsiders: ({ who = "", port = 0, ...situation }) => [
    caution(
      msg`They may be another cluster's servers. Until that is ruled out, open no port and change no certificate.`,
    ),
    say(msg`Ask ${who} who leads:`, withTarget(listPeers(situation.program), situation)),
    say(
      msg`If one of them leads, two clusters have merged. Otherwise check TCP port ${port} and the certificate.`,
    ),
    KEEP_OTHERS,
  ],
  reconnectMember: ({ who = "", port, program, refuses }) => {
    if (refuses !== undefined) return compareSecret(program, who, refuses);
    if (isRing({ program })) return reconnectPeers(program, who, port);
    return [
      say(msg`Check the firewall, routes and gossip key of ${who}, for TCP and UDP on ${gossipPort(port)}.`),
      caution(msg`Don't force-leave the members that it lists as failed.`),
    ];
  },
  reconnectSides: ({ who = "", port = 0, program }) => reconnectPeers(program, who, port),
  checkLink: ({ who = "", others = "", port, program }) =>
    msg`Check routes and firewall rules between ${who} and ${others}, in both directions, for ${transportsOf(program)} on ${gossipPort(port)}.`,
  joinSides: ({ program, port }) => {
    const kind = poolKindOf(program);
    const join = term(agentProductOf(kind).commands.join);
    if (hasRaft(kind))
      return [
        say(msg`Compare the Raft peers first, on a server of each side:`, listPeers(program)),
        caution(msg`If each side has its own leader, don't join them: one side would lose its data.`),
        detail(msg`Otherwise, join them with \`${join}\` and set ${setting(program, "join")}.`),
      ];

    return hasForceLeave(kind)
      ? msg`If they should be one pool, join them with \`${join}\` and set \`retry_join\`.`
      : msg`If they should be one pool, open ${gossipPort(port)}, give all the same ${setting(program, "join")}, and restart the smaller side, one at a time.`;
  },
  compareViews: ({ port, program }) =>
    isRing({ program })
      ? [
          say(msg`Check that all members reach each other on ${gossipPort(port)}, and have the same label.`),
          ...(familyOf(program) === "ring"
            ? [caution(msg`Don't forget an instance that others still see.`)]
            : []),
        ]
      : [
          say(
            msg`Check that all members reach each other on ${gossipPort(port)}, and have the same gossip key or label.`,
          ),
          caution(msg`Don't force-leave a member that others still see.`),
        ],
  giveKey: ({ who = "", program }) => [
    say(
      msg`If ${who} belongs to this pool, stop it, give it the pool's key, move its keyring files away, and start it.`,
    ),
    detail(replaceKey(program)),
  ],
  readLastLog: msg`Read its log from just before its last start. Look for an error, an out-of-memory kill, or a failed health check.`,
  startAgain: ({ who = "" }) => startPeer(who),
  readUptime: ({ who = "", program }) =>
    isRing({ program })
      ? msg`Look at the uptime and the log of ${who}.`
      : msg`Look at the uptime and the log of ${who}. Don't force-leave a member that keeps coming back.`,
  advertiseHost: ({ program, port, plane }) =>
    msg`Set ${advertiseSetting(program, port, plane)} to the host's address and publish ${gossipPort(port)} for ${transportsOf(program)}, or use host networking.`,
  useSameFamily: ({ who = "", program, port, plane }) =>
    msg`Set ${advertiseSetting(program, port, plane)} of ${who} to an address of the other members' IP family, and restart it.`,
  correctAddress: ({ who = "", program, port, plane }) =>
    msg`Correct ${advertiseSetting(program, port, plane)} of ${who}. If it is right, open ${gossipPort(port)} for ${transportsOf(program)}.`,
  openWanPort: ({ who = "", port }) =>
    msg`If ${who} runs, open ${gossipPort(port)} for TCP and UDP to it from all servers, or correct its WAN advertise address.`,
  checkRoute: (situation) =>
    msg`Check the route to ${situation.host ?? ""}. All servers need, in both directions, ${wanPorts(situation)}.`,
  checkWanLink: (situation) =>
    msg`Check routes and firewall rules between ${situation.who ?? ""} and ${situation.others ?? ""}, in both directions: ${wanPorts(situation)}.`,
  openUdp: (situation) =>
    openUdp(situation, msg`in firewalls, security groups, network ACLs, and Docker's published ports`),
  checkUdpAtBothEnds: ({ port }) =>
    msg`Check that ${gossipPort(port)} is open for UDP on all members, and then the firewall and VPN of this machine.`,
  openTcp: ({ who = "", port }) =>
    msg`Open ${gossipPort(port)} for TCP to ${who}. Until then, no member can join through it or start a state exchange with it.`,
  checkMtu: ({ who = "" }) => [
    say(msg`Check the MTU of the interfaces and tunnels of ${who}: gossip packets have up to 1,400 bytes.`),
    detail(msg`Its firewall must let fragments pass.`),
  ],
  checkLoad: ({ who = "" }) =>
    msg`Check the host of ${who} for CPU starvation, CPU limits, swapping, and pauses of its VM.`,
  checkLatency: ({ who = "" }) => [
    say(msg`Check the path to ${who} for a saturated link, a tunnel, or a detour.`),
    detail(msg`Members that are this far apart belong in separate pools.`),
  ],
  findDrops: ({ who = "" }) =>
    msg`Check the network of ${who} for drops: interface errors, full UDP buffers (\`netstat -su\`), a full conntrack table, a saturated link.`,
  findDropsOnPaths: ({ who = "" }) => [
    say(
      msg`Check the network between ${who} and the other members for drops: a tunnel, a router, a full conntrack table.`,
    ),
    detail(msg`It answers this machine, so begin with what differs on that path.`),
  ],
  checkThisMachine: msg`Check the firewall, VPN and routes between this machine and the pool. If the firewall admits only members, check from a member.`,
} as const satisfies Readonly<Record<string, StepWords>>;

/**
 * The ports that servers of different datacenters need between them. The RPC port is named too: if the user reopened
 * only gossip, a link between two remote datacenters would look healthy to Lanekeeper while requests still fail.
 */
function wanPorts({ port, program, members = [] }: StepSituation): Message {
  const own = new Set(members.flatMap(({ agent }) => agent.rpcPort || []));
  const rpcPort = [...own].join(", ") || String(raftProductOf(poolKindOf(program)).raft.port);
  return msg`${gossipPort(port)} for TCP and UDP, and the RPC port (${rpcPort})`;
}
