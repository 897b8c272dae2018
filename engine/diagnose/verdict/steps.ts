/**
 * The words of each first step. `view/findingKinds.ts` says when it is given. Source: test/netns, on real
 * agents.
 */
import { joinMessages, msg, type Message, type Sentence } from "../../base/message.ts";
import { hasRaft, NOMAD, PRODUCTS, raftProductOf, type ProductId } from "../../base/products.ts";
import { quoteIfNeeded } from "../../base/shell.ts";
import { CLI } from "../../view/commandWords.ts";
import type { FirstStep } from "../../view/findingKinds.ts";
import type { Verdict } from "../../view/verdict.ts";
import { membersPath, type RingPage } from "../evidence/pods.ts";
import { askFor, listPeers } from "./checks.ts";
import { isRaftAtRisk, type Situation, type StepWords } from "./finding.ts";
import { HEALTH_STEPS, openUdp, removePeer, replaceKey } from "./healthSteps.ts";
import { ingestersPage, LAYER_STEPS, setting } from "./layerSteps.ts";
import { isRing } from "./pools.ts";

/** A port that no product uses, so that a request can't reach a service running on the user's machine. */
const FORWARDED_PORT = 17_946;

/**
 * Copies Raft's folder, also while the server runs. Once the other side's leader has sent its snapshot, a
 * side's own data is left only in an older snapshot there, which Raft deletes when it takes the next one.
 */
export function copyRaft(kind: ProductId): string {
  const folder = `${raftProductOf(kind).files.subfolder}/raft`;
  // Stays English: it is a command.
  return `cp -a "\${DATA_DIR:?}${folder}" "$DATA_DIR${folder}.copy-$(date +%s)"`;
}

/** The first advice wherever servers may share Raft. */
export function copyFirst(kind: ProductId): Sentence {
  return msg`Copy Raft's folder on every server, now: ${howAndWhy(kind)}`;
}

/** The same after a condition, for log lines that healthy clusters write too. */
export function copyIfSo(kind: ProductId): Sentence {
  return msg`In that case, copy Raft's folder on every server, now: ${howAndWhy(kind)}`;
}

function howAndWhy(kind: ProductId): Sentence {
  const copy = msg`\`${copyRaft(kind)}\` (DATA_DIR is the agent's data_dir). Minutes count: one side's data may be left only there, and the next snapshot deletes it.`;
  return raftProductOf(kind).files.keystore === undefined
    ? copy
    : msg`${copy} Also copy server/keystore, and alloc on the clients: a merge can delete the disks of tasks.`;
}

/**
 * Saves the data of the server that it runs on. Without `-stale` the leader answers, and in a merged Raft
 * that is the other side's data. The time in the name keeps a second run from replacing the first, better
 * snapshot.
 */
export function saveSnapshot(kind: ProductId): string {
  // Stays English: it is a command.
  return `${raftProductOf(kind).raft.snapshot} save -stale saved-$(date +%s).snap`;
}

/** The advice for users who request a Serf-only remedy for a ring. */
export const RING_WAY = msg`To separate Loki, Tempo, Mimir, or Alertmanager, give each side its own label. Follow ${CLI.runbook} with the same pool and sides: it has the steps and checks each one.`;

/** First steps that can do no harm. Where Raft could be merged, nothing is blocked before Raft was read. */
export const FIRST = {
  ...LAYER_STEPS,
  ...HEALTH_STEPS,
  cut: msg`Remove the other side's addresses from retry_join, start_join, and scripts. Don't force-leave any member yet: firewall rules on all members of both sides come first, and the runbook writes them.`,
  confirm: msg`Don't change anything yet, because this may be harmless. First make certain that pools have merged.`,
  readRaft: ({ raft }) =>
    raft === "otherNames"
      ? msg`Don't apply firewall rules or force-leave any member yet. First run \`${listPeers("consul")}\` on a server of each side.`
      : msg`${copyFirst("consul")} Then run \`${listPeers("consul")}\` on a server of each side. Don't restart a server, apply firewall rules, or force-leave yet.`,
  readWan: msg`Don't apply firewall rules or force-leave any member yet. First run \`consul members -wan -detailed\` on a server, and diagnose its output: it shows whether one agent joined or the whole LAN pool.`,
  ifTwoPools,
  askOwners: msg`Don't change anything yet. Find out whether all these members are meant to share one pool.`,
  saveRaft: msg`${copyFirst("consul")} Only then run \`${saveSnapshot("consul")}\` on a server of each side. Don't restart a server, apply firewall rules, or force-leave yet.`,
  saveNomadRaft: msg`${copyFirst("nomad")} Only then run \`${NOMAD.raft.harmlessWrite}; ${saveSnapshot("nomad")}\` on a server of each side. Don't restart a server, apply firewall rules, or force-leave yet.`,
  keepOneRaft: msg`${copyFirst("consul")} Don't apply firewall rules, because these servers belong together. After the copy, run \`${saveSnapshot("consul")}\` on each of them, and keep the server that has your data. Then stop all servers outside its Raft, and move their data directories away. Only when all are stopped, start them one at a time, without \`bootstrap\` and \`bootstrap_expect\`, and with the kept server in \`retry_join\`.`,
  keepOneNomadRaft: msg`${copyFirst("nomad")} Don't apply firewall rules, because these servers belong together. After the copy, run \`${saveSnapshot("nomad")}\` on each of them, and keep the server that has your jobs. Then stop all servers outside its Raft, and move their data directories away. Only when all are stopped, start them one at a time, without \`bootstrap_expect\`, and with the kept server in \`server_join\`.`,
  checkPolicies: (situation) =>
    msg`${openUdp(situation)} In Kubernetes, check that NetworkPolicies and each hostPort include UDP.`,
  findPeers: ({ program }) =>
    msg`If it should have peers, check that they run, and on each of them ${setting(program, "join")}, ${setting(program, "advertise")}, and the firewall. Until then, each sends its own notifications.`,
  checkAgents: msg`Check that its agents run, and the network between them and the machine that observes them.`,
  compareKeys: ({ program }) =>
    msg`If the two belong to one cluster, give both the current key. If not, correct the join address. ${replaceKey(program)}`,
  findSender: msg`Find out which program connects. Give the gossip key only to an agent of this pool. Point a health check or scraper to the HTTP port, and correct the join list of another pool's agent.`,
  removeJoin: ({ program }) =>
    msg`If the two agents belong to different pools, remove the address from ${setting(program, "join")} of the agent that asks. If not, give them one gossip key and one datacenter name. No firewall rules are needed.`,
  removeRingJoin: ({ program }) =>
    program === "alertmanager"
      ? msg`Remove the names that lead to this pool from ${setting(program, "join")} of the peer that asks. If both are one cluster, give them the same ${setting(program, "label")} instead. No firewall rules are needed.`
      : msg`Remove the names that lead to this pool from ${setting(program, "join")} of the member that asks. If both are one system, give them the same ${setting(program, "label")} instead. If labels are being rolled out, finish that with \`rejoin_interval: 20s\` on every member, or a side loses its own members. No firewall rules are needed.`,
  forgetAddress: ({ members: [member] = [] }) =>
    msg`If that member is coming back, start it now, so that it announces its new address. If it is gone for good, run \`consul force-leave ${quoteIfNeeded(member?.name ?? "NAME")}\`: agents try a failed member's address for 72 hours. For lasting protection, give each installation its own gossip key.`,
  compareLabels: ({ program }) =>
    program === "alertmanager"
      ? msg`Check that the two releases have different labels (${setting(program, "label")}). If they do, the pools can't merge. If not, keep observing this pool, and plan to give each release its own label.`
      : msg`Check that the two releases have different labels (${setting("ring", "label")}). If they do, the pools can't merge. If not, keep observing this pool, and plan to give each release its own label. Don't set \`cluster_label\` in one step: without \`cluster_label_verification_disabled: true\` on all members first, the ring splits.`,
  askRaftPeer: (situation) =>
    msg`Don't apply firewall rules. Find out whose server that was, and start it if it should run. Remove it only if it is gone for good and the other voters are a majority. To remove it, run this on the leader: ${removePeer(situation)}.`,
  compareRaftProtocols: msg`Check whether \`raft_protocol\` is the same on every server.`,
  saveEachServer: ({ program }) =>
    msg`Restart no server: some writes are left only in its memory. ${copyFirst(program)} Then save each server's own data: \`${saveSnapshot(program)}\`, and \`${raftProductOf(program).raft.exportData}\` into a file. Then choose the data to keep.`,
  renewNodeId: ({ program }) =>
    msg`On the clone, stop the agent, move DATA_DIR${raftProductOf(program).files.subfolder}/node-id away, remove any \`node_id\` from its config, and start it. A cloned server needs an empty data directory.`,
  stopTogether: msg`Don't apply firewall rules and don't force-leave \`name.dc\`: both remove healthy servers from Raft. Plan a short outage: stop all agents of the datacenter. While all are stopped, delete serf/local.snapshot and serf/remote.snapshot on each. Then start them again, servers first.`,
  labelRings: msg`Remove the other system's names from \`join_members\`. Then restart all members of both systems in three rounds, one member at a time. Round 1: add \`rejoin_interval: 20s\` and \`cluster_label_verification_disabled: true\` to the \`memberlist\` block. Round 2: also add a \`cluster_label\`, a different one for each system. Round 3: remove \`cluster_label_verification_disabled\`; with Kafka, first scale the smaller system up to the partitions of the larger. Begin the next round only when the page /memberlist of every member lists all members of its own system as alive. Finally, forget the other system's instances on every ring page (\`curl -d forget=NAME http://MEMBER/PAGE\`), or writes keep failing. No firewall rules are needed.`,
  labelAlertmanagers: msg`Remove the other cluster's addresses from \`--cluster.peer\`. Then restart the peers one at a time with \`--cluster.label\`, a different one for each cluster (Alertmanager 0.26 or later). Without labels, peers reconnect to the other cluster for 6 hours. Finally, review the silences: each cluster now has those of the other.`,
  readRings: ({ program }) =>
    msg`Don't change anything yet. Open the page ${membersPath(program)} of one member of each side, and check that it lists all members of its own cluster and no others.`,
  forgetInstances: ({ program }) =>
    msg`If such an instance is yours, start it again. If it belongs to another cluster or is gone for good, forget it on the page of its ring: \`curl -d forget=NAME http://MEMBER/PAGE\`. The ingesters' page is ${ingestersPage(program)}.`,
  startPods: ({ members: [member] = [], page }) =>
    member === undefined
      ? msg`Start the ingesters, and check that they have the same \`join_members\` as the distributors. If none is missing, \`replication_factor\` is too high for this ring.`
      : msg`Start the instances again, with their data, and restart no other until they are active. This shows why a pod doesn't run: \`${kubectl(page, "describe", "pod", member.name)}\`.`,
  startOrForget: ({ members: [member] = [], page }) =>
    msg`If such an instance is yours, start it again: its volume may have data that was never flushed. Only if it belongs to another cluster or is gone for good, forget it: run \`${forwardCommand(page)}\`, and beside it \`${forgetCommand(page, member?.name)}\`.`,
  correctSelector: msg`Compare the Service's selector with the labels of the pods: it must match this installation's pods and no others. If it does, delete the Service's EndpointSlices, which Kubernetes then writes again.`,
  renameInRing: ({ program }) =>
    program === "alertmanager"
      ? msg`Give each peer its own \`--cluster.peer-name\`. If the two belong to different clusters, give each cluster its own label too.`
      : msg`Give each member its own name: turn \`randomize_node_name\` back on, or change \`node_name\`. If the two belong to different clusters, give each cluster its own label too.`,
  labelOrCut: msg`First check what runs on these members. Loki, Tempo, and Mimir need a \`cluster_label\` for each side: ${CLI.ringRunbook} has the steps in their order. Serf agents need firewall rules${CLI.noRing}.`,
  correctSetting: (situation) =>
    joinMessages([
      isRaftAtRisk(situation) ? copyFirst(situation.program) : "",
      situation.program !== "consul"
        ? msg`Correct what lets only one side in: the gossip keys, or ${setting(situation.program, "join")}. No firewall rules are needed.`
        : msg`Correct the setting that lets only one side in (serf_lan_allowed_cidrs or serf_wan_allowed_cidrs, encrypt_verify_incoming, retry_join). No firewall rules are needed.`,
    ]),
  stopBridge: msg`Stop that agent on its host, and keep it from starting again. Only then can it be removed from each pool. It needs no firewall rules.`,
  removeWanJoins: msg`If these datacenters shouldn't be federated, remove retry_join_wan on the servers of both. Don't do anything else yet.`,
  removeNomadJoins: msg`If these regions shouldn't be federated, remove the other region's servers from \`server_join\` on the servers of both. Don't do anything else yet.`,
  renameOne: msg`If one agent only moved, wait until its old address has failed. If both run, rename one before you force-leave anything. A force-leave of the shared name hits whichever agent the pool knows.`,
  readLogLine: ({ todo = "" }) => todo,
  askKeepers: msg`Find the agents that still list this name. Force-leave it on each of them, a few names at a time. If an agent stays down, delete its serf/local.snapshot.`,
} as const satisfies Readonly<Record<FirstStep, StepWords>>;

/** No finding has these steps any more, but the schema still accepts the JSON of earlier releases. */
export const FORMER_STEPS = [
  "checkBothEnds",
  "checkJoinList",
  "checkPort",
  "checkSidecar",
  "checkThisHost",
  "openPort",
  "publishPort",
  "startAgent",
];

/** JSON has one released name for all steps about health. */
export function toPublicStep(step: string): string {
  return step in HEALTH_STEPS ? "checkHealth" : step;
}

/** What to do when nothing was found, except perhaps members that are down. */
export function stepWithoutFinding({ reasons: [reason] }: Verdict, program: ProductId): Message {
  if (reason?.kind === "failed")
    return msg`${reason.sentence} Start the agents again, unless they are gone for good.`;
  if (reason !== undefined) return msg`${reason.sentence} Look again in a minute.`;
  return hasRaft(program)
    ? msg`Gossip looks fine here. If requests fail, look at TLS, ACLs, the ${PRODUCTS[program].clusterNoun}, or Raft.`
    : msg`Gossip looks fine here. If something still fails, compare another member's view: \`${askFor(program).members.command}\`.`;
}

/** Builds a `kubectl` command. It names the context, because another cluster may have a pod of the same name. */
export function kubectl(page: RingPage | undefined, ...words: readonly string[]): string {
  const context = page === undefined || page.context === "" ? [] : ["--context", page.context];
  return ["kubectl", ...context, "-n", page?.pod.namespace ?? "NAMESPACE", ...words]
    .map(quoteIfNeeded)
    .join(" ");
}

export function forwardCommand(page: RingPage | undefined): string {
  return kubectl(
    page,
    "port-forward",
    page?.pod.name ?? "POD",
    `${FORWARDED_PORT}:${page?.pod.agent?.api.port ?? "PORT"}`,
  );
}

export function forgetCommand(page: RingPage | undefined, instance = "NAME"): string {
  const { isTls = false, pathPrefix = "" } = page?.pod.agent?.api ?? {};
  const url = `${isTls ? "-k https" : "http"}://127.0.0.1:${FORWARDED_PORT}${pathPrefix}${page?.path ?? "/PAGE"}`;
  return `curl -d ${quoteIfNeeded(`forget=${encodeURIComponent(instance)}`)} ${url}`;
}

function ifTwoPools(situation: Situation): Message {
  const { program, source = "" } = situation;
  if (isRing(situation))
    return msg`If they should be two pools: ${program === "alertmanager" ? FIRST.labelAlertmanagers : FIRST.labelRings}`;
  return joinMessages([
    isRaftAtRisk(situation) ? copyFirst(program) : "",
    msg`If they should be two pools, don't force-leave any member yet. \`lanekeeper unmix plan --a RANGE --b RANGE ${source} -o unmix\` shows what to do first.`,
  ]);
}
