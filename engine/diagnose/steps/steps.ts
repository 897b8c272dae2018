/**
 * `FIRST` has the wording of every first step, which is the advice that comes with a finding. The table in
 * `view/kinds/findingKinds.ts` says which finding gets which step, and `firstStep.ts` looks it up. The steps about
 * merged pools, refused joins and ring instances are written here; `FIRST` takes the rest from `healthSteps.ts`,
 * `layerSteps.ts` and `startStep.ts`. Source of the advice: `test/netns`, on real agents.
 *
 * A step is a text, or a function of the finding's facts (`StepSituation`); `stepParts.ts` explains `say`, `caution`
 * and `detail`. For example, `stopBridge` begins "Stop web-7 on its host, and keep it from starting again."
 *
 * A "merge" is two gossip pools that have become one by accident, and its "sides" are the two original pools. A "ring"
 * is the hash ring of Loki, Mimir or Tempo. To "forget" an instance is to remove it from the ring.
 */
import { listed, msg, term, type Message } from "../../base/message.ts";
import { NOMAD, raftProductOf, type ProductId } from "../../base/products.ts";
import { quoteIfNeeded } from "../../base/shell.ts";
import { CLI, withValues } from "../../view/text/commandWords.ts";
import type { FirstStep } from "../../view/kinds/findingKinds.ts";
import type { DeadInstance } from "../../view/pool/poolView.ts";
import type { RaftConfiguration } from "../evidence/evidence.ts";
import type { Member } from "../evidence/member.ts";
import { kubectlLine, membersPath, type RingPage } from "../evidence/pods.ts";
import { listPeers } from "../model/checks.ts";
import { isRaftAtRisk, type StepSituation } from "../model/finding.ts";
import { raftBetween } from "../model/raftGroups.ts";
import { namesOf } from "../model/words.ts";
import { HEALTH_STEPS, openUdp, removePeer, replaceKey } from "./healthSteps.ts";
import { deregisterOld, restartClient } from "./identitySteps.ts";
import { ingestersPage, LAYER_STEPS, setting } from "./layerSteps.ts";
import { correctStart } from "./startStep.ts";
import { isRing, type Pool } from "../model/pools.ts";
import {
  caution,
  detail,
  inFull,
  pointer,
  say,
  targetOf,
  whereToRun,
  type ScopedStepPart,
  type Parts,
  type StepWords,
} from "./stepParts.ts";

/**
 * The local port for `kubectl port-forward`. No product uses it, so a request can't reach a service that runs on the
 * user's own machine by mistake.
 */
const FORWARDED_PORT = 17_946;

/**
 * The command that copies Raft's folder. It works while the server runs. It is urgent after a merge: once the other
 * side's leader has sent its snapshot, this side's own data is left only in an older snapshot in that folder, which
 * Raft deletes when it takes the next one.
 */
export function copyRaft(kind: ProductId): string {
  const folder = `${raftProductOf(kind).files.subfolder}/raft`;
  // Stays English, since a shell command must not be translated.
  return `cp -a "\${DATA_DIR:?}${folder}" "$DATA_DIR${folder}.copy-$(date +%s)"`;
}

function copy(kind: ProductId, order = msg`Copy Raft's folder on every server, now:`): Parts {
  const why = msg`DATA_DIR is the agent's data_dir. Minutes count: the next snapshot can delete one side's data.`;
  const more = msg`Also copy server/keystore, and alloc on the clients: a merge can delete the disks of tasks.`;
  const hasKeystore = raftProductOf(kind).files.keystore !== undefined;

  return [say(order, copyRaft(kind)), say(why), ...(hasKeystore ? [say(more)] : [])].map((part) => ({
    ...part,
    caution: "urgent",
  }));
}

function copyIfAtRisk(situation: StepSituation): Parts {
  return isRaftAtRisk(situation) ? copy(situation.program) : [];
}

/**
 * The advice to copy Raft's folder, as one text. It must come first wherever the servers of two clusters may share
 * Raft.
 */
export function copyFirst(kind: ProductId): Message {
  return inFull(copy(kind));
}

/** Like `copyFirst`, but it begins with "In that case". It is for log lines that healthy clusters write too. */
export function copyIfSo(kind: ProductId): Message {
  return inFull(copy(kind, msg`In that case, copy Raft's folder on every server, now:`));
}

/** For servers that may be another cluster's. It states its own condition, because it also leads other problems' steps. */
export function copyUnlessAdded(kind: ProductId, servers: Message): Parts {
  return copy(kind, msg`If nobody added ${servers} on purpose, copy Raft's folder on every server, now:`);
}

/**
 * The command that saves the data of the server that it runs on. Without `-stale` the leader would answer, and in a
 * merged Raft the leader may have the other side's data. The time in the file name keeps a second run from overwriting
 * the first, better snapshot.
 */
function saveSnapshot(kind: ProductId): string {
  // Stays English, since a shell command must not be translated.
  return `${raftProductOf(kind).raft.snapshot} save -stale saved-$(date +%s).snap`;
}

const HOLD_STILL = caution(msg`Don't restart a server, apply firewall rules, or force-leave yet.`);
const NO_RULES = detail(msg`No firewall rules are needed.`);

/**
 * The step for sides that may share Raft: copy its folder, save a snapshot on each side, and change nothing yet. Nomad
 * first gets a harmless write, because after servers are added, Raft takes no snapshot until something is written.
 */
export function saveRaft(kind: ProductId): Parts {
  const save = kind === "nomad" ? `${NOMAD.raft.harmlessWrite}; ${saveSnapshot(kind)}` : saveSnapshot(kind);
  return [...copy(kind), detail(msg`Only then run this on a server of each side:`, save), HOLD_STILL];
}

/**
 * The step for servers that belong to one cluster, but have formed several Raft clusters. `without` names the settings
 * that let a server elect itself, which must be removed before it rejoins.
 */
function keepOneRaft(kind: ProductId, without: Message): Parts {
  return [
    ...copy(kind),
    caution(msg`Don't apply firewall rules, because these servers belong together.`),
    detail(msg`After the copy, run this on each of them:`, saveSnapshot(kind)),
    say(msg`Then keep the server that has your data, and let the others rejoin it.`),
    pointer(msg`${CLI.wholeFinding} has the steps.`),
    detail(
      msg`To do so, stop all servers outside its Raft, and move their data directories away. Only when all are stopped, start them one at a time, without ${without}, and with the kept server in ${setting(kind, "join")}.`,
    ),
  ];
}

function removeJoins(program: ProductId): ScopedStepPart {
  return say(msg`Remove the other side's addresses from ${setting(program, "join")} and from scripts.`);
}

/** How to get a refused agent admitted, by the id of the refusal's cause in `catalog/causes.ts`. */
const TO_BE_ADMITTED: Readonly<Partial<Record<string, Message>>> = {
  "wrong-datacenter": msg`set the new agent's \`datacenter\` to that of the servers, and restart it`,
  "wrong-segment": msg`join the port of the agent's own \`segment\``,
  "address-not-allowed": msg`add the address to the allowed IP ranges`,
};

/** The advice for users who ask for a remedy that only Serf has, such as force-leave, in a pool of Loki or the like. */
export const RING_WAY = msg`To separate Loki, Tempo, Mimir, or Alertmanager, give each side its own label. Follow ${CLI.runbook} with the same pool and sides: it has the steps and checks each one.`;

const START_INGESTERS = msg`Start the ingesters, and check that they have the same \`join_members\` as the distributors. If none is missing, \`replication_factor\` is too high for this ring.`;

/**
 * All first steps, by name. None may do harm: where the sides could share Raft, no step blocks traffic before Raft's
 * peers have been read.
 */
export const FIRST = {
  ...LAYER_STEPS,
  ...HEALTH_STEPS,
  cut: ({ program }) => [
    removeJoins(program),
    caution(msg`Don't force-leave any member yet.`),
    detail(
      msg`Firewall rules on all members of both sides come first, and the runbook writes them. Look for the addresses in \`start_join\` too.`,
    ),
  ],
  confirm: [
    say(msg`Don't change anything yet, because this may be harmless.`),
    detail(msg`First make certain that pools have merged.`),
  ],
  readRaft: ({ raft }) => [
    ...(raft === "otherNames" ? [] : copy("consul")),
    HOLD_STILL,
    say(msg`See whether they share Raft, on a server of each side:`, listPeers("consul")),
  ],
  readWan: (situation) => [
    HOLD_STILL,
    say(
      msg`Run this on a server of ${whereToRun(situation)}, and diagnose its output:`,
      term("consul members -wan -detailed"),
    ),
    detail(msg`It shows whether one agent joined or the whole LAN pool.`),
  ],
  ifTwoPools,
  askOwners: msg`Don't change anything yet. Find out whether all these members are meant to share one pool.`,
  saveRaft: saveRaft("consul"),
  saveNomadRaft: saveRaft("nomad"),
  keepOneRaft: keepOneRaft("consul", msg`\`bootstrap\` and \`bootstrap_expect\``),
  keepOneNomadRaft: keepOneRaft("nomad", term("`bootstrap_expect`")),
  checkPolicies: (situation) => openUdp(situation, msg`in NetworkPolicies, each hostPort, and firewalls`),
  findPeers: ({ program }) => [
    say(
      msg`If it should have peers, check that they run, and on each of them ${setting(program, "join")}, ${setting(program, "advertise")}, and the firewall.`,
    ),
    detail(msg`Until then, each sends its own notifications.`),
  ],
  checkAgents: msg`Check that its agents run, and the network between them and the machine that observes them.`,
  compareKeys: ({ program }) => [
    say(msg`If the two belong to one cluster, give both the current key. If not, correct the join address.`),
    caution(msg`An agent's saved keyring overrides the key in its configuration.`),
    detail(replaceKey(program)),
  ],
  findSender: [
    say(msg`Find out which program connects.`),
    caution(msg`Give the gossip key only to an agent of this pool.`),
    say(
      msg`Point a health check or scraper to the HTTP port, and correct the join list of another pool's agent.`,
    ),
  ],
  removeJoin: ({ program, refusedFor = "" }) => [
    say(
      msg`If both belong to one cluster, ${TO_BE_ADMITTED[refusedFor] ?? msg`correct the setting that differs`}.`,
    ),
    say(msg`Otherwise remove the address from ${setting(program, "join")}.`),
    caution(msg`Don't let in an agent of another cluster: the two clusters would merge.`),
    NO_RULES,
  ],
  removeRingJoin: ({ program }) => [
    caution(msg`If both are one system, give them the same ${setting(program, "label")}.`),
    say(
      msg`Otherwise remove the names that lead to this pool from ${setting(program, "join")} of the member that asks.`,
    ),
    ...(program === "alertmanager"
      ? []
      : [
          caution(
            msg`If labels are being rolled out, finish that with \`rejoin_interval: 20s\` on every member, or a side loses its own members.`,
          ),
        ]),
    NO_RULES,
  ],
  forgetAddress: (situation) => [
    say(
      msg`If that member returns, start it now, to announce its new address. If it is gone for good, on a server of ${whereToRun(situation)}:`,
      `consul force-leave ${quoteIfNeeded(situation.members?.[0]?.name ?? "NAME")}`,
    ),
    detail(
      msg`Agents try a failed member's address for 72 hours. For lasting protection, give each installation its own gossip key.`,
    ),
  ],
  compareLabels: ({ program }) => [
    say(
      msg`Check that the two releases have different labels (${setting(program === "alertmanager" ? program : "ring", "label")}). If they do, the pools can't merge.`,
    ),
    detail(msg`If not, keep observing this pool, and plan to give each release its own label.`),
    ...(program === "alertmanager"
      ? []
      : [
          caution(
            msg`Don't set \`cluster_label\` in one step: without \`cluster_label_verification_disabled: true\` on all members first, the ring splits.`,
          ),
        ]),
  ],
  askRaftPeer: (situation) => [
    say(msg`Find out whose server that was, and start it if it should run.`),
    caution(
      msg`Don't apply firewall rules. Remove that server only if it is gone for good and the other voters are a majority.`,
    ),
    ...removePeer(msg`To remove it, on the leader:`, situation),
  ],
  compareRaftProtocols: msg`Check whether \`raft_protocol\` is the same on every server.`,
  saveEachServer: ({ program }) => [
    caution(msg`Restart no server: some writes are left only in its memory.`),
    ...copy(program),
    say(
      msg`Then save each server's own data into files, and choose which to keep:`,
      saveSnapshot(program),
      raftProductOf(program).raft.exportData,
    ),
  ],
  renewNodeId: ({ program }) => [
    say(
      msg`On the clone, stop the agent, move DATA_DIR${raftProductOf(program).files.subfolder}/node-id away, remove any \`node_id\` from its config, and start it.`,
    ),
    caution(msg`A cloned server needs an empty data directory.`),
  ],
  deregisterOld: (situation) => deregisterOld(situation.oldNodes ?? [], targetOf(situation)),
  restartClient,
  stopTogether: [
    caution(
      msg`Don't apply firewall rules and don't force-leave \`name.dc\`: both remove healthy servers from Raft.`,
    ),
    say(
      msg`Plan a short outage: stop all agents of the datacenter. Only then delete serf/local.snapshot and serf/remote.snapshot on each. Start them again, servers first.`,
    ),
  ],
  labelRings: [
    removeJoins("ring"),
    caution(msg`Each side needs its own \`cluster_label\`, but setting it in one step splits the ring.`),
    detail(
      msg`So restart all members of both systems in three rounds, one member at a time. Round 1: add \`rejoin_interval: 20s\` and \`cluster_label_verification_disabled: true\` to the \`memberlist\` block. Round 2: also add a \`cluster_label\`, a different one for each system. Round 3: remove \`cluster_label_verification_disabled\`; with Kafka, first scale the smaller system up to the partitions of the larger. Begin the next round only when the page /memberlist of every member lists all members of its own system as alive. Finally, forget the other system's instances on every ring page (\`curl -d forget=NAME http://MEMBER/PAGE\`), or writes keep failing.`,
    ),
    NO_RULES,
  ],
  labelAlertmanagers: [
    say(
      msg`Remove the other cluster's addresses from \`--cluster.peer\`. Restart the peers one by one, each cluster with its own \`--cluster.label\`.`,
    ),
    detail(
      msg`That needs Alertmanager 0.26 or later. Without labels, peers reconnect to the other cluster for 6 hours. Finally, review the silences: each cluster now has those of the other.`,
    ),
  ],
  readRings: ({ program }) => [
    say(msg`Don't change anything yet. Open the page ${membersPath(program)} of one member of each side.`),
    detail(msg`Check that it lists all members of its own cluster and no others.`),
  ],
  forgetInstances: ({ program, members = [], instances = [] }) => {
    if (members.length === 0) return START_INGESTERS;
    if (instances.length === 0)
      return msg`Check that ${namesOf(members)} ${members.length}{starts|start} again. Until then, restart no other ingester.`;

    // `isUnasked`: we haven't tried the instance's own address, so it may be running and only cut off from the others. Such
    // an instance gets no ready-made command that forgets it.
    const asked = instances.filter(({ isUnasked }) => !isUnasked);
    const lines = forgetLines(asked);
    const byHand = forgetByHand(asked);
    const onPage = detail(msg`The ingesters' ring is on the page ${ingestersPage(program)}.`);
    if (asked.length === 0)
      return [
        caution(msg`If such an instance is yours, start it again. If it runs, it is cut off.`),
        {
          ...say(
            msg`If it is another cluster's or gone for good, this prints what forgets it:`,
            "lanekeeper force-leave --failed",
          ),
          needsSource: true,
        },
        onPage,
      ];
    return [
      caution(msg`If such an instance is yours, start it again.`),
      say(
        lines.length === 0
          ? msg`Only if it is another cluster's or gone for good, forget it on its ring's page.`
          : msg`Only if it is another cluster's or gone for good, forget it on its ring's page. Your port may differ:`,
        ...lines.slice(0, FORGET_LINES_MAX),
      ),
      ...(byHand === "" ? [] : [say(byHand)]),
      onPage,
    ];
  },
  startOwners: ({ members = [], who = "", page }) => [
    members.length === 0
      ? say(msg`Start the ingester or live-store whose name ends in the number of partition ${who}.`)
      : say(
          msg`Start ${namesOf(members)} again. If ${members.length}{it runs, it is|they run, they are} cut off or still starting.`,
          ...(page === undefined ? [] : [kubectl(page, "describe", "pod", members[0]?.name ?? "")]),
        ),
    say(msg`Forgetting an instance doesn't help, because its partition stays.`),
    detail(
      msg`To scale down, make the partition inactive first, and keep its owner running until queries no longer ask it.`,
    ),
  ],
  makeWritable: ({ members = [] }) => [
    say(msg`Make ${namesOf(members)} take writes again, or add ingesters before you scale down.`),
    detail(msg`In Mimir, send DELETE to /ingester/prepare-instance-ring-downscale on each.`),
  ],
  startPods: ({ members: [member] = [], page }) =>
    member === undefined
      ? START_INGESTERS
      : [
          say(
            msg`Start the instances again, with their data. This shows why a pod doesn't run:`,
            kubectl(page, "describe", "pod", member.name),
          ),
          caution(msg`Restart no other instance until all are active.`),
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
  correctSelector: msg`Make the Service's selector match this installation's pods and no others. If it does, delete its EndpointSlices, which Kubernetes then writes again.`,
  renameInRing: ({ program }) => [
    say(
      program === "alertmanager"
        ? msg`Give each peer its own \`--cluster.peer-name\`.`
        : msg`Give each member its own name: turn \`randomize_node_name\` back on, or change \`node_name\`.`,
    ),
    detail(msg`If the two belong to different clusters, give each cluster its own label too.`),
  ],
  labelOrCut: [
    say(msg`First check what runs on these members.`),
    pointer(CLI.ringOrNot),
    detail(
      msg`Loki, Tempo, and Mimir need a \`cluster_label\` for each side: ${CLI.ringRunbook} has the steps in their order. Serf agents need firewall rules${CLI.noRing}.`,
    ),
  ],
  correctSetting: (situation) => [
    ...copyIfAtRisk(situation),
    say(
      situation.program !== "consul"
        ? msg`Correct what lets only one side in: the gossip keys, or ${setting(situation.program, "join")}.`
        : msg`Correct the setting that lets only one side in (serf_lan_allowed_cidrs or serf_wan_allowed_cidrs, encrypt_verify_incoming, retry_join).`,
    ),
    NO_RULES,
  ],
  stopBridge: ({ members = [] }) => [
    say(
      msg`Stop ${listed(members.map(({ name }) => name)) || msg`that agent`} on its host, and keep it from starting again. Only then remove it from each pool.`,
    ),
    NO_RULES,
  ],
  returnStrays: ({ members = [], program }) => [
    say(msg`Stop ${namesOf(members)}, and correct ${setting(program, "join")} there.`),
    caution(
      msg`Before the next start of ${namesOf(members)}, delete serf/local.snapshot there, or that agent joins the two clusters.`,
    ),
    say(msg`If the move was intended, ${CLI.acceptMove}.`),
    NO_RULES,
  ],
  copyOrAccept: ({ program, newId = "" }) => [
    ...copy(program, msg`If you didn't plan that, copy Raft's folder on every server, now:`),
    say(msg`If you planned it, ${withValues(CLI.acceptId, newId)}.`),
    detail(
      program === "nomad"
        ? msg`It can also be a rotation of all keys, if servers were replaced too since the last reading.`
        : msg`A datacenter that becomes a secondary also gets another ID, that of its primary.`,
    ),
  ],
  removeWanJoins: msg`If these datacenters shouldn't be federated, remove retry_join_wan on the servers of both. Don't do anything else yet.`,
  removeNomadJoins: msg`If these regions shouldn't be federated, remove the other region's servers from \`server_join\` on the servers of both. Don't do anything else yet.`,
  renameOne: [
    say(msg`If one agent only moved, wait until its old address has failed. If both run, rename one.`),
    caution(msg`Don't force-leave the shared name: that can hit either agent.`),
  ],
  correctStart,
  readLogLine: ({ todo = "" }) => todo,
  askKeepers: msg`Force-leave this name on each agent that still lists it, a few names at a time. If an agent stays down, delete its serf/local.snapshot.`,
} as const satisfies Readonly<Record<FirstStep, StepWords>>;

/** The name of a step in JSON output, where all of `HEALTH_STEPS` share the name "checkHealth". */
export function toPublicStep(step: string): string {
  return step in HEALTH_STEPS ? "checkHealth" : step;
}

function kubectl(page: RingPage | undefined, ...words: readonly string[]): string {
  return kubectlLine(
    { context: page?.context ?? "", namespace: page?.pod.namespace ?? "NAMESPACE" },
    ...words,
  );
}

function forwardCommand(page: RingPage | undefined): string {
  return kubectl(
    page,
    "port-forward",
    page?.pod.name ?? "POD",
    `${FORWARDED_PORT}:${page?.pod.agent?.api.port ?? "PORT"}`,
  );
}

function forgetCommand(page: RingPage | undefined, instance = "NAME"): string {
  const { isTls = false, pathPrefix = "" } = page?.pod.agent?.api ?? {};
  const url = `${isTls ? "-k https" : "http"}://127.0.0.1:${FORWARDED_PORT}${pathPrefix}${page?.path ?? "/PAGE"}`;
  return `${curlToForget(instance)} ${url}`;
}

const FORGET_LINES_MAX = 10;

/** The commands that remove instances from their rings: `curl -d forget=ingester-2 http://10.1.0.4:3100/ring`. */
export function forgetLines(instances: readonly DeadInstance[]): string[] {
  return [
    ...new Set(instances.flatMap(({ id, url }) => (url ? `${curlToForget(id)} ${quoteIfNeeded(url)}` : []))),
  ];
}

/** Names the rings for which there is no such command; "" if there are none. */
export function forgetByHand(instances: readonly DeadInstance[]): Message {
  const keys = [...new Set(instances.flatMap(({ ring, url }) => (url === "" ? ring : [])))];
  return keys.length === 0
    ? ""
    : msg`Lanekeeper doesn't know the page of the ${keys.length}{ring|rings} ${listed(keys)}. Find it in your product's manual.`;
}

function curlToForget(instance: string): string {
  return `curl -d ${quoteIfNeeded(`forget=${encodeURIComponent(instance)}`)}`;
}

/** The step for a merge that is a problem only if the user meant the two sides to be separate pools. */
function ifTwoPools(situation: StepSituation): Parts {
  const { program, source = "" } = situation;
  if (isRing(situation))
    return [
      caution(msg`If they should be two pools:`),
      ...(program === "alertmanager" ? FIRST.labelAlertmanagers : FIRST.labelRings),
    ];

  return [
    ...copyIfAtRisk(situation),
    caution(msg`If they should be two pools, don't force-leave any member yet.`),
    say(msg`This shows what to do first:`, `lanekeeper unmix plan --a RANGE --b RANGE ${source} -o unmix`),
  ];
}

/**
 * The advice to copy Raft's folder, for the sides `own` and `other`. It is "" if they can't share a Raft, or if the
 * Raft configurations in `raft` show that they don't.
 */
export function copyAdvice(
  pool: Pool,
  own: readonly Member[],
  other: readonly Member[],
  raft: readonly RaftConfiguration[] = [],
): Message {
  return isRaftAtRisk({ raft: raftBetween(pool, own, other, raft) }) ? copyFirst(pool.product) : "";
}
