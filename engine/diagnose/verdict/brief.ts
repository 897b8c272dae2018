/** A finding as the report has it. A first step that is long, or has a command, gets its short form here. */
import { listed, msg, type Message } from "../../base/message.ts";
import { hasRaft, PRODUCTS, raftProductOf } from "../../base/products.ts";
import { quoteIfNeeded } from "../../base/shell.ts";
import { CLI } from "../../view/commandWords.ts";
import type { FirstStep } from "../../view/findingKinds.ts";
import { compareNames } from "../../view/nameOrder.ts";
import type { Brief, Step, StepPart } from "../../view/report/parts.ts";
import { clusterName, isServer } from "../evidence/member.ts";
import { isNodeId, peerName } from "../evidence/raft.ts";
import { listPeers } from "./checks.ts";
import { isRaftAtRisk, type Finding, type Report, type Situation } from "./finding.ts";
import { gossipPort } from "./healthSteps.ts";
import { ingestersPage, NEVER_RETURN, setting } from "./layerSteps.ts";
import { copyRaft, forgetCommand, forwardCommand, kubectl, saveSnapshot } from "./steps.ts";

export function briefOf({ members, outageIn }: Report, step: Step, mayBeMeant: boolean): Brief {
  const places = new Set(members.map(clusterName).filter((name) => name !== ""));
  return {
    place: outageIn ?? (places.size === 1 ? [...places].join() : ""),
    names: members.map(({ name, pod }) => pod ?? name).sort(compareNames),
    step: mayBeMeant
      ? [caution(msg`If they are meant to share one pool, change nothing. Otherwise:`), ...step]
      : step,
  };
}

export function shortStep(
  situation: Situation,
  { step, firstStep }: Pick<Finding, "step" | "firstStep">,
): Step {
  return SHORT[step]?.(situation) ?? [say(firstStep)];
}

function say(text: Message, ...commands: readonly string[]): StepPart {
  return { text, commands };
}

function caution(text: Message): StepPart {
  return { text, caution: "always" };
}

const KEEP_SERVERS = caution(msg`Don't force-leave a server or delete its data.`);
const KEEP_OTHERS = caution(msg`Until then, don't restart or stop another server.`);
const HOLD_STILL = caution(msg`Don't restart a server, apply firewall rules, or force-leave yet.`);
const STILL_RUNNING = caution(msg`Don't force-leave the members that are listed as failed.`);
const NO_LEAVE_YET = caution(msg`Don't force-leave any member yet.`);

function copy({ program }: Pick<Situation, "program">): Step {
  const text = msg`Copy Raft's folder on every server, now: the next snapshot can delete one side's data.`;
  const folder: StepPart = { text, commands: [copyRaft(program)], caution: "urgent" };
  if (raftProductOf(program).files.keystore === undefined) return [folder];

  const more = msg`Also copy server/keystore, and alloc on the clients: a merge can delete the disks of tasks.`;
  return [folder, { text: more, caution: "urgent" }];
}

export function saveRaft(situation: Pick<Situation, "program">): Step {
  return [...copy(situation), HOLD_STILL];
}

function keepOneRaft(situation: Situation): Step {
  return [
    ...copy(situation),
    caution(msg`Don't apply firewall rules, because these servers belong together.`),
    say(
      msg`Then keep the server that has your data, and let the others rejoin it. ${CLI.wholeFinding} has the steps.`,
    ),
  ];
}

function recover(text: Message): StepPart {
  // Stays English: it is a command.
  return { text, commands: ["lanekeeper peers-json"], needsSource: true };
}

/** Adds what must not be done while servers are missing. */
function whileMissing({ kind }: Situation, ...step: Step): Step {
  if (kind === "quorumLost") return [...step, KEEP_SERVERS, recover(msg`Only if they are lost for good:`)];
  return kind === "serversDown" ? [...step, KEEP_OTHERS] : step;
}

function start({ who = "", members = [] }: Situation): StepPart {
  return say(
    msg`Start ${who} with ${members.length}{its|their} data, or check ${members.length}{its|their} network.`,
  );
}

function startUnlessRecovered({ who = "", members = [] }: Situation): StepPart {
  return say(
    msg`Start ${who} with ${members.length}{its|their} data, unless you have already recovered with peers.json.`,
  );
}

function removeDeadPeer({ program, deadPeer }: Situation): Step {
  if (deadPeer === undefined || !isNodeId(deadPeer.id)) return [];
  const line = raftProductOf(program).raft.removePeer.replace(/ID$/, deadPeer.id);
  return [say(msg`If ${peerName(deadPeer)} is gone for good:`, line)];
}

function openUdp({ scope, who = "", port }: Situation): Step | undefined {
  if (scope === "paths") return undefined;
  return [
    say(
      msg`Open ${gossipPort(port)} for UDP to and from ${who}: in firewalls, security groups, and Docker's published ports.`,
    ),
  ];
}

function removeJoins({ program }: Situation): StepPart {
  return say(msg`Remove the other side's addresses from ${setting(program, "join")} and from scripts.`);
}

/** Undefined where the whole step is short enough. */
const SHORT: Readonly<Partial<Record<FirstStep, (situation: Situation) => Step | undefined>>> = {
  cut: (situation) => [removeJoins(situation), NO_LEAVE_YET],
  confirm: () => [say(msg`Don't change anything yet, because this may be harmless.`)],
  askOwners: () => [say(msg`Don't change anything yet. Ask the owners of these members.`)],
  ifTwoPools: (situation) => [
    ...(isRaftAtRisk(situation) ? copy(situation) : []),
    caution(msg`If they should be two pools, don't force-leave any member yet.`),
  ],
  saveRaft,
  saveNomadRaft: saveRaft,
  readRaft: (situation) => [
    ...(situation.raft === "otherNames" ? [HOLD_STILL] : saveRaft(situation)),
    say(msg`See whether they share Raft, on a server of each side:`, listPeers("consul")),
  ],
  // Stays English: it is a command.
  readWan: () => [
    HOLD_STILL,
    say(msg`Run this on a server, and diagnose its output:`, "consul members -wan -detailed"),
  ],
  keepOneRaft,
  keepOneNomadRaft: keepOneRaft,
  correctSetting: (situation) => [
    ...(isRaftAtRisk(situation) ? copy(situation) : []),
    say(
      msg`Correct what lets only one side in: gossip keys, allowed ranges, or ${setting(situation.program, "join")}.`,
    ),
  ],
  stopBridge: ({ members = [] }) => [
    say(
      msg`Stop the agent ${listed(members.map(({ name }) => name))}, and keep it from starting again. Only then remove it from each pool.`,
    ),
  ],
  stopTogether: () => [
    caution(
      msg`Don't apply firewall rules and don't force-leave \`name.dc\`: both remove healthy servers from Raft.`,
    ),
    say(
      msg`Plan a short outage: stop all agents of the datacenter, delete serf/local.snapshot and serf/remote.snapshot on each, and start them, servers first.`,
    ),
  ],
  labelRings: (situation) => [
    removeJoins(situation),
    caution(msg`Each side needs its own \`cluster_label\`, but setting it in one step splits the ring.`),
  ],
  labelAlertmanagers: () => [
    say(
      msg`Remove the other side from \`--cluster.peer\`. Restart the peers one by one, each cluster with its own \`--cluster.label\`.`,
    ),
  ],
  labelOrCut: () => [say(msg`Check what these members run.${CLI.ringOrNot}`)],
  readRings: () => [say(msg`Don't change anything yet. Compare the member lists of both sides.`)],
  compareLabels: ({ program }) => [
    say(
      msg`Check that the two releases differ in ${setting(program, "label")}. If they do, the pools can't merge.`,
    ),
    ...(program === "alertmanager" ? [] : [caution(msg`Don't set it in one step: that splits the ring.`)]),
  ],
  forgetAddress: ({ members: [member] = [] }) =>
    member && [
      say(
        msg`Start ${member.name} now. If it is gone for good:`,
        `${raftProductOf("consul").commands.forceLeave} ${quoteIfNeeded(member.name)}`,
      ),
    ],
  correctSelector: () => [
    say(
      msg`Make the Service's selector match this installation's pods and no others. If it does, delete its EndpointSlices.`,
    ),
  ],
  renameOne: () => [
    say(msg`If one agent only moved, wait until its old address has failed. If both run, rename one.`),
    caution(msg`Don't force-leave the shared name: that can hit either agent.`),
  ],
  removeOldName: ({ program, members: [old] = [] }) => {
    const { commands } = PRODUCTS[program];
    if (old === undefined || commands === undefined || isServer(old)) return undefined;
    return [
      say(
        msg`Unless ${old.name} still runs on another host:`,
        `${commands.forceLeave} -prune ${quoteIfNeeded(old.name)}`,
      ),
    ];
  },
  askKeepers: () => [
    say(
      msg`Force-leave this name on each agent that still lists it. If an agent stays down, delete its serf/local.snapshot.`,
    ),
  ],
  renameInRing: ({ program }) =>
    program === "alertmanager"
      ? undefined
      : [
          say(
            msg`Give each member its own name: turn \`randomize_node_name\` back on, or change \`node_name\`.`,
          ),
        ],
  renewNodeId: ({ program }) => [
    say(
      msg`Stop the clone, move DATA_DIR${raftProductOf(program).files.subfolder}/node-id away, remove any \`node_id\` from its config, and start it.`,
    ),
    caution(msg`A cloned server needs an empty data directory.`),
  ],
  askRaftPeer: (situation) => [
    say(msg`Find out whose server that was, and start it if it should run.`),
    caution(msg`Don't apply firewall rules. Remove it only if the other voters are a majority.`),
    ...removeDeadPeer(situation),
  ],
  saveEachServer: (situation) => [
    caution(msg`Restart no server: some writes are left only in its memory.`),
    ...copy(situation),
    say(
      msg`Then save each server's own data into files, and choose which to keep:`,
      saveSnapshot(situation.program),
      raftProductOf(situation.program).raft.exportData,
    ),
  ],

  reopenRpc: (situation) =>
    whileMissing(
      situation,
      say(
        msg`Open port ${situation.port ?? 0} between the servers that run. If none has a leader, start the others again.`,
      ),
    ),
  startPeers: (situation) => [...whileMissing(situation, start(situation)), ...removeDeadPeer(situation)],
  startUnlessRecovered: (situation) => whileMissing(situation, startUnlessRecovered(situation)),
  startIfLeaderless: ({ program, host = "", who = "", members = [] }) => [
    say(msg`Ask ${host} who leads:`, `${raftProductOf(program).raft.listPeers} -stale`),
    say(msg`Only if none does, start ${who} with ${members.length}{its|their} data.`),
    KEEP_SERVERS,
    recover(msg`Only if they are lost for good:`),
  ],
  addEmptyServers: ({ who = "" }) => [
    say(
      msg`Raft has gone on without ${who}. Add servers with empty data directories, and without \`bootstrap\` and \`bootstrap_expect\`.`,
    ),
    caution(NEVER_RETURN),
  ],
  joinServers: (situation) =>
    whileMissing(
      situation,
      say(
        msg`If the cluster is new, start the missing servers, and check their ${setting(situation.program, "join")}.`,
      ),
    ),
  checkZone: (situation) =>
    whileMissing(situation, say(msg`Check the zone of ${situation.host ?? ""}, and the routes to it.`)),
  openRpc: (situation) => [
    ...(situation.missing === "stopped" ? [startUnlessRecovered(situation)] : []),
    say(msg`Check that all servers run, and reach each other on TCP ${situation.port ?? 0}.`),
    KEEP_SERVERS,
  ],
  holdFirstElection: ({ port = 0 }) => [
    say(
      msg`If the cluster is new, give all servers the same \`bootstrap_expect\`, start that many, and open TCP port ${port} between them.`,
    ),
    caution(msg`If it isn't, start its old servers with their data. Don't use peers.json.`),
  ],
  correctPeers: () => [
    KEEP_SERVERS,
    recover(msg`If another server has a leader, join that one. Otherwise, with the URL of each server:`),
  ],
  restoreAddresses: () => [
    KEEP_SERVERS,
    recover(msg`Give the servers their old addresses back. If they must keep the new ones:`),
  ],
  awaitAddresses: ({ port = 0 }) => [
    say(
      msg`Wait a minute: Consul follows servers that have moved. If there is still no leader, open TCP port ${port} between them.`,
    ),
    KEEP_SERVERS,
  ],
  reachFollower: ({ who = "", port = 0 }) => [
    say(
      msg`Check TCP port ${port} between ${who} and the other servers, then the log, certificate, and disk there.`,
    ),
    KEEP_OTHERS,
  ],
  compareWithLan: ({ host = "", port }) => [
    say(
      msg`If this lists all servers as alive in ${host}, open ${gossipPort(port)} between them, for TCP and UDP:`,
      raftProductOf("consul").commands.members,
    ),
  ],
  joinSides: ({ program }) =>
    hasRaft(program)
      ? [
          say(msg`Before you join the sides, compare their leaders:`, listPeers(program)),
          caution(msg`If each side has its own leader, don't join them: one side would lose its data.`),
        ]
      : undefined,

  openUdp,
  checkPolicies: ({ who = "", port }) => [
    say(
      msg`Open ${gossipPort(port)} for UDP to and from ${who || msg`all members`}: in NetworkPolicies, hostPorts, and firewalls.`,
    ),
  ],
  reconnectMember: ({ who = "", port }) => [
    say(msg`Check the firewall, routes and gossip key of ${who}, for TCP and UDP on ${gossipPort(port)}.`),
    STILL_RUNNING,
  ],
  reconnectSides: ({ who = "", port }) => [
    say(
      msg`Check routes and firewalls between ${who} and the others, for TCP and UDP on ${gossipPort(port)}.`,
    ),
    STILL_RUNNING,
  ],
  openWanPort: ({ who = "", port }) => [
    say(
      msg`If ${who} runs, open ${gossipPort(port)} to it for TCP and UDP, or correct its WAN advertise address.`,
    ),
  ],
  checkLatency: ({ who = "" }) => [
    say(msg`Check the path to ${who} for a saturated link, a tunnel, or a detour.`),
  ],
  checkMtu: ({ who = "" }) => [
    say(msg`Check that the MTU and the firewall of ${who} let packets of 1,400 bytes pass.`),
  ],
  findPeers: ({ program }) => [
    say(
      msg`If it should have peers, check that they run, and their ${setting(program, "join")}, ${setting(program, "advertise")}, and firewall.`,
    ),
  ],
  giveKey: ({ who = "" }) => [
    say(
      msg`If ${who} belongs here, stop it, set the pool's gossip key, move its keyring files away, and start it.`,
    ),
  ],
  compareViews: ({ port }) => [
    say(
      msg`Check that all members reach each other on ${gossipPort(port)}, and have the same gossip key or label.`,
    ),
    caution(msg`Don't force-leave or forget a member that others still see.`),
  ],
  findDropsOnPaths: ({ who = "" }) => [
    say(
      msg`Check the network between ${who} and the other members for drops: a tunnel, a router, a full conntrack table.`,
    ),
  ],

  describePod: ({ host = "", namespace = "NAMESPACE" }) => [
    // Stays English: it is a command.
    say(msg`Read the pod's events:`, `kubectl -n ${namespace} describe pod ${host}`),
  ],
  forgetInstances: ({ program }) => [
    caution(msg`If such an instance is yours, start it again.`),
    // Stays English: it is a command.
    say(
      msg`Only if it is another cluster's or gone for good, forget it on its ring's page, such as ${ingestersPage(program)}:`,
      "curl -d forget=NAME http://MEMBER/PAGE",
    ),
  ],
  startPods: ({ members: [member] = [], page }) =>
    member && [
      say(
        msg`Start the instances again, with their data. This shows why a pod doesn't run:`,
        kubectl(page, "describe", "pod", member.name),
      ),
      caution(msg`Restart no other until they are active.`),
    ],
  startOrForget: ({ members: [member] = [], page }) => [
    caution(
      msg`If such an instance is yours, start it again: its volume may have data that was never flushed.`,
    ),
    say(
      msg`Only if it is another cluster's or gone for good, run these side by side:`,
      forwardCommand(page),
      forgetCommand(page, member?.name),
    ),
  ],
};
