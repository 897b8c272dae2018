/**
 * The table of all kinds of finding. A finding is a conclusion of the diagnosis about a cluster, such as "Quorum lost",
 * and a detector is the code that looks for it. Each entry gives the title, the row of the health report in which the
 * finding is shown (`check`), its category (`nature`), and the name of its first step: the advice on what to do first.
 * `kindRow.ts` explains all fields.
 *
 * A detector reports a kind and its circumstances (`StepFacts`). For `udpBlocked` with `platform: "kubernetes"`, the
 * entry's `when` selects the step `checkPolicies`; if nothing in `when` matches, the step is `openUdp`.
 * `diagnose/steps/firstStep.ts` does this lookup, and `diagnose/steps/steps.ts` has the text of each step.
 *
 * In the names below, "cut" means separating two merged pools with firewall rules, and a "ring" is a hash ring of Loki,
 * Mimir or Tempo.
 */
import { msg, type Message } from "../../base/message.ts";
import type { KindRow } from "./kindRow.ts";
import { RING_KINDS } from "./ringKinds.ts";

export { CERTAINTIES, type Certainty, type StepFacts, type KindRow } from "./kindRow.ts";

/**
 * The cases in which two merged pools may share one Raft cluster. Separating them with firewall rules would cost both
 * sides their quorum, so the first step is to save Raft's data.
 */
const RAFT_AT_RISK = [
  { program: "nomad", step: "saveNomadRaft" },
  { raft: "merged", step: "saveRaft" },
  { raft: "undecided", step: "saveRaft" },
  { raft: "justMet", step: "saveRaft" },
  { raft: "split", step: "saveRaft" },
] as const;

/** This and the next three constants are fields that several entries share. */
const HEALTH = { nature: "fault", isAboutHealth: true } as const;
const ABSENCE = { ...HEALTH, nature: "absence" } as const;
const WRITES_FAIL = { ...HEALTH, check: "leader", nature: "outage", endsAtOnce: true } as const;
const BROKEN_PATH = {
  ...WRITES_FAIL,
  when: [{ fault: "tls", step: "checkRpcCertificates" }],
  step: "checkRpcPath",
} as const;
const BROKEN_LINK = { ...BROKEN_PATH, nature: "cut", check: "wan", step: "checkForwarding" } as const;
/**
 * The steps for missing servers. They differ because a restart with the old data is safe only while the server is a
 * Raft peer.
 */
const MISSING_SERVERS = [
  { missing: "peers", step: "startPeers" },
  { missing: "removed", step: "addEmptyServers" },
  { missing: "majority", step: "startIfLeaderless" },
  { missing: "neverSeen", step: "joinServers" },
  { missing: "stopped", step: "startUnlessRecovered" },
] as const;

/** These are `when` cases that several entries share. `StepFacts` explains their fields. */
const CHECK_LIVE = { isListed: true, step: "checkLive" } as const;
const FIX_OWN_ERROR = { hasOwnError: true, step: "fixOwnError" } as const;
const FIND_PODS = { isEffect: true, isListed: false, platform: "kubernetes", step: "findPods" } as const;

export const KINDS = {
  pools: {
    title: msg`Merged pools`,
    check: "merges",
    nature: "merge",
    runbook: {
      title: msg`merged pools, Raft separate`,
      detail: msg`Two pools have become one. Each side still has its own Raft cluster.`,
    },
    when: [
      { otherExplanation: "intended", step: "askOwners" },
      { otherExplanation: "misnamed", step: "readRings" },
      { program: "ring", certainty: "possible", step: "readRings" },
      { program: "ring", step: "labelRings" },
      { program: "alertmanager", certainty: "possible", step: "readRings" },
      { program: "alertmanager", step: "labelAlertmanagers" },
      { program: "serfOrRing", step: "labelOrCut" },
      { raft: "apart", certainty: "possible", step: "confirm" },
      { raft: "apart", step: "cut" },
      ...RAFT_AT_RISK,
    ],
    step: "readRaft",
  },
  raft: {
    title: msg`Merged pools, with Raft merged or at risk`,
    check: "merges",
    nature: "merge",
    forbidsCut: true,
    runbook: {
      title: msg`merged pools and Raft`,
      detail: msg`Servers of both sides use one datacenter name and share one Raft cluster.`,
    },
    when: RAFT_AT_RISK,
    step: "readRaft",
  },
  federation: {
    title: msg`Federation`,
    check: "merges",
    nature: "merge",
    runbook: {
      title: msg`unwanted federation`,
      detail: msg`Datacenters that should be separate have joined over the WAN pool.`,
    },
    when: [{ program: "nomad", step: "removeNomadJoins" }],
    step: "removeWanJoins",
  },
  "lan-wan": {
    title: msg`LAN and WAN pools merged`,
    check: "merges",
    nature: "merge",
    forbidsCut: true,
    runbook: {
      title: msg`LAN and WAN pools of one datacenter merged`,
      detail: msg`One datacenter shows names with and without “.dc”. Don't apply firewall rules.`,
    },
    when: [
      { otherExplanation: "oneAgent", step: "readWan" },
      { certainty: "possible", step: "confirm" },
    ],
    step: "stopTogether",
  },
  "one-sided": {
    title: msg`One-sided merge`,
    check: "merges",
    nature: "merge",
    runbook: { title: msg`one-sided merge`, detail: msg`Some members list the other side, but most don't.` },
    when: [
      { program: "ring", step: "readRings" },
      { program: "alertmanager", step: "readRings" },
    ],
    step: "correctSetting",
  },
  bridge: {
    holdsUpNothing: true,
    title: msg`A member that doesn't belong here`,
    check: "merges",
    nature: "merge",
    runbook: { title: msg`bridging agent`, detail: msg`One agent is in both pools.` },
    when: [{ otherExplanation: "moved", step: "returnStrays" }],
    step: "stopBridge",
  },
  /** Two pools that the user observes separately list each other. `countedKind` says what follows from it. */
  onePool: { title: msg`Merged pools`, check: "merges", nature: "merge", step: "ifTwoPools" },

  nameConflict: {
    title: msg`One name, two agents`,
    check: "members",
    nature: "fault",
    when: [
      { program: "ring", step: "renameInRing" },
      { program: "alertmanager", step: "renameInRing" },
      { platform: "kubernetes", certainty: "likely", step: "awaitMove" },
    ],
    step: "renameOne",
  },
  moved: { title: msg`Restarted at a new address`, check: "members", nature: "hint", step: "awaitMove" },
  deadNameReturns: {
    title: msg`A removed name comes back`,
    check: "members",
    nature: "fault",
    step: "askKeepers",
  },
  splitRaft: {
    title: msg`One cluster, several Raft clusters`,
    check: "servers",
    nature: "fault",
    when: [{ program: "nomad", step: "keepOneNomadRaft" }],
    step: "keepOneRaft",
  },
  foreignJoin: {
    title: msg`A refused join or connection`,
    check: "merges",
    nature: "fault",
    when: [
      { otherExplanation: "scraper", step: "findSender" },
      { otherExplanation: "otherKey", step: "compareKeys" },
      { program: "ring", step: "removeRingJoin" },
      { program: "alertmanager", step: "removeRingJoin" },
    ],
    step: "removeJoin",
  },
  sharedAddress: {
    title: msg`An address that can't be right`,
    check: "members",
    nature: "fault",
    step: "ownAddress",
  },
  rpcAddress: {
    title: msg`Unreachable RPC address`,
    check: "servers",
    nature: "fault",
    step: "advertiseRpc",
  },
  renamed: {
    title: msg`An old name is left`,
    check: "members",
    nature: "fault",
    when: [{ certainty: "possible", step: "awaitOldName" }],
    step: "removeOldName",
  },
  reusedAddress: {
    title: msg`A pod address was reused`,
    check: "merges",
    nature: "fault",
    when: [{ program: "consul", step: "forgetAddress" }],
    step: "compareLabels",
  },
  raftStranger: {
    title: msg`A Raft peer that isn't a member`,
    check: "servers",
    nature: "fault",
    when: [{ cause: "oldAddresses", step: "pinAddress" }],
    step: "askRaftPeer",
  },
  mixedPeerIds: {
    title: msg`Mixed Raft protocols`,
    check: "servers",
    nature: "hint",
    step: "compareRaftProtocols",
  },
  differentData: {
    title: msg`Servers with different data`,
    check: "servers",
    nature: "fault",
    step: "saveEachServer",
  },
  replacedData: { title: msg`Replaced data`, check: "merges", nature: "fault", step: "copyOrAccept" },
  sharedNodeId: {
    title: msg`One node ID, two agents`,
    check: "members",
    nature: "fault",
    step: "renewNodeId",
  },
  reservedName: {
    title: msg`Refused by the catalog`,
    check: "members",
    nature: "fault",
    endsAtOnce: true,
    step: "deregisterOld",
  },
  /** It costs no more than a client that is down. */
  outOfGossip: {
    title: msg`Out of gossip`,
    check: "members",
    nature: "absence",
    status: "warning",
    isMissing: true,
    endsAtOnce: true,
    step: "restartClient",
  },
  foreignEndpoint: {
    title: msg`A Service leads to another pool`,
    check: "merges",
    nature: "fault",
    step: "correctSelector",
  },
  wrongEndpoints: {
    title: msg`A Service doesn't match the pods`,
    check: "members",
    nature: "fault",
    step: "correctSelector",
  },
  ...RING_KINDS,

  quorumLost: {
    ...HEALTH,
    title: msg`Quorum lost`,
    check: "servers",
    nature: "outage",
    countsServers: true,
    endsAtOnce: true,
    when: [{ scope: "network", step: "checkZone" }, ...MISSING_SERVERS],
    step: "reopenRpc",
  },
  noLeader: {
    ...WRITES_FAIL,
    title: msg`No leader`,
    countsServers: true,
    when: [
      { areOthersUnasked: true, step: "askOtherServer" },
      { cause: "neverElected", step: "holdFirstElection" },
      { cause: "oldAddresses", program: "nomad", step: "restoreAddresses" },
      { cause: "oldAddresses", step: "awaitAddresses" },
      { cause: "portBlocked", step: "openRpc" },
      { cause: "ownEntry", step: "correctPeers" },
      CHECK_LIVE,
    ],
    step: "readPeers",
  },
  leaderUnreachable: { ...BROKEN_PATH, title: msg`Leader not reached` },
  forwardingFails: { ...BROKEN_LINK, title: msg`Forwarding fails` },
  commitsStalled: { ...WRITES_FAIL, title: msg`Writes stalled`, step: "freeFollowers" },
  repeatedElections: { ...WRITES_FAIL, title: msg`Repeated elections`, step: "steadyServers" },
  notFollowing: {
    ...HEALTH,
    title: msg`Server doesn't follow`,
    check: "servers",
    endsAtOnce: true,
    when: [{ otherExplanation: "ownLeader", step: "askOutsiders" }],
    step: "reachFollower",
  },
  serversDown: {
    ...ABSENCE,
    title: msg`Server down`,
    check: "servers",
    countsServers: true,
    endsAtOnce: true,
    when: [{ scope: "datacenter", step: "compareWithLan" }, ...MISSING_SERVERS],
    step: "startUnlessRecovered",
  },
  networkDown: {
    ...ABSENCE,
    title: msg`Network down`,
    check: "network",
    endsAtOnce: true,
    step: "checkZone",
  },
  clientsDown: {
    ...ABSENCE,
    title: msg`Clients down`,
    check: "members",
    endsAtOnce: true,
    step: "checkClients",
  },
  notReporting: {
    ...HEALTH,
    title: msg`Updates not stored`,
    check: "members",
    nature: "hint",
    endsAtOnce: true,
    when: [{ scope: "datacenter", step: "tryWrite" }],
    step: "reachServers",
  },
  cutOff: { ...ABSENCE, title: msg`Cut off`, check: "network", step: "reconnectMember" },
  crashLoop: { ...ABSENCE, title: msg`Crash loop`, check: "members", step: "readLastLog" },
  vanished: { ...ABSENCE, title: msg`Member gone`, check: "members", endsAtOnce: true, step: "startAgain" },
  missingKey: {
    ...HEALTH,
    title: msg`Gossip key missing`,
    check: "network",
    endsAtOnce: true,
    step: "giveKey",
  },
  unreachableAddress: {
    ...ABSENCE,
    title: msg`Unreachable address`,
    check: "network",
    when: [
      { scope: "host", step: "advertiseHost" },
      { isOfOtherFamily: true, step: "useSameFamily" },
    ],
    step: "correctAddress",
  },
  wanUnreachable: {
    ...ABSENCE,
    isMissing: true,
    title: msg`Unreachable over the WAN`,
    check: "wan",
    when: [
      { scope: "datacenter", step: "checkRoute" },
      { scope: "paths", step: "checkWanLink" },
      ...MISSING_SERVERS,
    ],
    step: "openWanPort",
  },
  split: { ...HEALTH, title: msg`Split pool`, nature: "split", check: "network", step: "reconnectSides" },
  notJoined: { ...HEALTH, title: msg`Pools not joined`, check: "members", step: "joinSides" },
  viewsDiffer: { ...HEALTH, title: msg`Views differ`, check: "members", step: "compareViews" },
  slowMember: { ...HEALTH, title: msg`Slow member`, check: "members", step: "checkLoad" },
  highLatency: { ...HEALTH, title: msg`High latency`, check: "network", step: "checkLatency" },
  packetLoss: {
    ...HEALTH,
    // Even if it is only possible, packet loss is listed before the suspected members (rank 7), since it may be the
    // cause.
    rankInDoubt: 6,
    title: msg`Packet loss`,
    check: "network",
    when: [{ scope: "paths", step: "findDropsOnPaths" }],
    step: "findDrops",
  },
  udpBlocked: {
    ...HEALTH,
    title: msg`UDP blocked`,
    check: "network",
    when: [
      { platform: "kubernetes", step: "checkPolicies" },
      { otherExplanation: "thisMachine", step: "checkUdpAtBothEnds" },
    ],
    step: "openUdp",
  },
  tcpBlocked: { ...HEALTH, title: msg`TCP blocked`, check: "network", step: "openTcp" },
  largePacketsDropped: { ...HEALTH, title: msg`Large packets dropped`, check: "network", step: "checkMtu" },
  linkCut: { ...HEALTH, title: msg`Broken link`, check: "network", step: "checkLink" },
  flapping: { ...ABSENCE, title: msg`Flapping`, check: "members", step: "readUptime" },
  thisMachine: {
    ...HEALTH,
    title: msg`Unreachable from this machine`,
    check: "network",
    nature: "hint",
    step: "checkThisMachine",
  },
  alone: { title: msg`No peers`, check: "members", nature: "hint", step: "findPeers" },
  /** No member answers any more, so everything else is out of date. No detector reports this kind; only alarms use it. */
  silent: {
    title: msg`No member answers`,
    nature: "gap",
    check: "members",
    status: "unchecked",
    rank: 0,
    step: "checkAgents",
  },

  failedStart: { title: msg`Failed start`, check: "members", nature: "fault", step: "correctStart" },
  podStuck: { title: msg`Pod down`, check: "members", nature: "fault", step: "describePod" },
  unresolvedName: {
    title: msg`Unresolved name`,
    check: "network",
    nature: "fault",
    when: [{ platform: "kubernetes", step: "checkService" }],
    step: "checkName",
  },
  resolverDown: {
    title: msg`No DNS`,
    check: "network",
    nature: "fault",
    when: [{ platform: "kubernetes", step: "checkClusterDns" }],
    step: "checkResolver",
  },
  boundToLoopback: { title: msg`Bound to loopback`, check: "network", nature: "fault", step: "bindAddress" },
  wrongPort: { title: msg`Wrong port`, check: "network", nature: "fault", step: "correctPort" },
  otherNetwork: {
    title: msg`Advertised in another network`,
    check: "network",
    nature: "fault",
    when: [{ platform: "kubernetes", program: "consul", step: "exposePorts" }],
    step: "ownAddress",
  },
  cutOffHost: {
    title: msg`Hosts not reached`,
    check: "network",
    nature: "fault",
    when: [FIND_PODS],
    step: "testPort",
  },
  noAnswer: { title: msg`No answer`, check: "network", nature: "fault", when: [FIND_PODS], step: "testPort" },
  nothingListens: {
    title: msg`Connection refused`,
    check: "network",
    nature: "fault",
    when: [FIND_PODS, { isEffect: true, step: "testPort" }],
    step: "correctJoin",
  },
  certificate: { title: msg`TLS fails`, check: "network", nature: "fault", step: "checkCertificate" },
  loggedError: {
    title: msg`The agent reports an error`,
    check: "members",
    nature: "fault",
    when: [{ isEffect: true, step: "checkLive" }],
    step: "readLogLine",
  },
  connectionCut: {
    title: msg`Connections cut`,
    check: "network",
    nature: "fault",
    when: [FIX_OWN_ERROR],
    step: "readOtherLog",
  },
  joinFailed: {
    title: msg`Not joined`,
    check: "members",
    nature: "fault",
    when: [FIX_OWN_ERROR, CHECK_LIVE, { isEffect: true, step: "readMembers" }],
    step: "startConsul",
  },
  noPath: {
    title: msg`Destination not reached`,
    check: "wan",
    nature: "fault",
    when: [CHECK_LIVE],
    step: "findCaller",
  },
  apiUnreachable: {
    title: msg`API not reached`,
    check: "members",
    nature: "hint",
    when: [
      { isCut: true, step: "checkApiLimit" },
      { program: "nomad", port: 8500, step: "startConsul" },
      { program: "nomad", port: 8501, step: "startConsul" },
      { program: "ring", step: "chooseStore" },
    ],
    step: "findApi",
  },
} as const satisfies Readonly<Record<string, KindRow>>;

export type FindingKind = keyof typeof KINDS;
type StepsOf<Row> = Row extends KindRow<infer Step> ? Step : never;
type KindsWith<Fields> = { [Kind in FindingKind]: (typeof KINDS)[Kind] extends Fields ? Kind : never };
/** The name of a first step, such as `openUdp`. These names are public: JSON output has them, mapped by `toPublicStep`. */
export type FirstStep = StepsOf<(typeof KINDS)[FindingKind]>;
/** The kinds of merge that have a runbook and a letter. */
export type MergeKind = KindsWith<{ runbook: object }>[FindingKind];
export type HealthKind = KindsWith<{ isAboutHealth: true }>[FindingKind];

/** `KINDS` for lookup by any string, since a recording made by a later release may have kinds that this table lacks. */
const ROWS: ReadonlyMap<string, KindRow> = new Map(Object.entries(KINDS));

export const FINDING_KINDS = [...ROWS.keys()];
export const MERGE_KINDS = FINDING_KINDS.filter((kind): kind is MergeKind => !!ROWS.get(kind)?.runbook);
export const HEALTH_KINDS = FINDING_KINDS.filter((kind): kind is HealthKind => isAboutHealth({ kind }));

export function isMerge({ kind }: { readonly kind: string }): boolean {
  return ROWS.get(kind)?.nature === "merge";
}

/** The kind by which reports, metrics and guards go: `onePool` is a merge of `pools`, only found another way. */
export function countedKind({ kind }: { readonly kind: string }): string {
  return kind === "onePool" ? "pools" : kind;
}

export function isAboutHealth<Found extends { readonly kind: string }>(
  finding: Found,
): finding is Found & { readonly kind: HealthKind } {
  return ROWS.get(finding.kind)?.isAboutHealth === true;
}

export function kindRow(kind: string): KindRow | undefined {
  return ROWS.get(kind);
}

/** Whether the finding counts a datacenter's running servers and names the missing ones. */
export function countsServers({ kind }: { readonly kind: string }): boolean {
  return ROWS.get(kind)?.countsServers === true;
}

/** Whether firewall rules or a force-leave would make this merge worse. */
export function forbidsCut({ kind }: { readonly kind: string }): boolean {
  return ROWS.get(kind)?.forbidsCut === true;
}

export function isOnlyInformation({ kind }: { readonly kind: string }): boolean {
  return ROWS.get(kind)?.nature === "hint";
}

export function titleOf(kind: string): Message {
  return ROWS.get(kind)?.title ?? kind;
}

/** Whether two pools, each with members of its own, became one. Other kinds of merge are about single members. */
export function hasTwoSides(finding: { readonly kind: string }): boolean {
  return ["pools", "raft"].includes(countedKind(finding));
}

/** For a merge: whether it must be dealt with before other problems are repaired. */
export function holdsUpRepairs({ kind }: { readonly kind: string }): boolean {
  return ROWS.get(kind)?.holdsUpNothing !== true;
}
