/**
 * The kinds of finding, one row each: title, row of the report, severity, and what to do first. A detector
 * reports a kind and its `Facts`. `diagnose/steps/firstStep.ts` looks up the step, and `steps.ts` beside it
 * has its words.
 */
import { msg, type Message } from "../base/message.ts";
import type { KindRow } from "./kindRow.ts";

export { CERTAINTIES, type Certainty, type Facts, type KindRow } from "./kindRow.ts";

/** Firewall rules through a shared Raft would cost both sides their quorum. */
const RAFT_AT_RISK = [
  { program: "nomad", step: "saveNomadRaft" },
  { raft: "merged", step: "saveRaft" },
  { raft: "undecided", step: "saveRaft" },
  { raft: "split", step: "saveRaft" },
] as const;

const HEALTH = { severity: "trouble", isAboutHealth: true } as const;
const WRITES_FAIL = { ...HEALTH, check: "leader", isOutage: true, endsAtOnce: true } as const;
const BROKEN_PATH = {
  ...WRITES_FAIL,
  when: [{ fault: "tls", step: "checkRpcCertificates" }],
  step: "checkRpcPath",
} as const;
/** Restarting a server with its old data is safe only while it is still a Raft peer. */
const MISSING_SERVERS = [
  { missing: "peers", step: "startPeers" },
  { missing: "removed", step: "addEmptyServers" },
  { missing: "majority", step: "startIfLeaderless" },
  { missing: "neverSeen", step: "joinServers" },
  { missing: "stopped", step: "startUnlessRecovered" },
] as const;

const CHECK_LIVE = { isListed: true, step: "checkLive" } as const;
const START_PODS = { isOfPods: true, step: "startPods" } as const;
const FIND_PODS = { isEffect: true, isListed: false, platform: "kubernetes", step: "findPods" } as const;

export const KINDS = {
  pools: {
    title: msg`Merged pools`,
    check: "merges",
    severity: "merge",
    runbook: {
      title: msg`merged pools, Raft separate`,
      detail: msg`Two pools have become one. Each side still has its own Raft cluster.`,
    },
    when: [
      { mayBe: "namedTwice", step: "ifTwoPools" },
      { mayBe: "intended", step: "askOwners" },
      { mayBe: "misnamed", step: "readRings" },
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
    severity: "merge",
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
    severity: "merge",
    // Most new federations are intended, and an alarm that never ends gets turned off.
    severityIfPossible: "information",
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
    severity: "merge",
    forbidsCut: true,
    runbook: {
      title: msg`LAN and WAN pools of one datacenter merged`,
      detail: msg`One datacenter shows names with and without “.dc”. Don't apply firewall rules.`,
    },
    when: [
      { mayBe: "oneAgent", step: "readWan" },
      { certainty: "possible", step: "confirm" },
    ],
    step: "stopTogether",
  },
  "one-sided": {
    title: msg`One-sided merge`,
    check: "merges",
    severity: "merge",
    runbook: { title: msg`one-sided merge`, detail: msg`Some members list the other side, but most don't.` },
    when: [
      { program: "ring", step: "readRings" },
      { program: "alertmanager", step: "readRings" },
    ],
    step: "correctSetting",
  },
  bridge: {
    title: msg`A member that doesn't belong here`,
    check: "merges",
    severity: "merge",
    runbook: { title: msg`bridging agent`, detail: msg`One agent is in both pools.` },
    step: "stopBridge",
  },

  nameConflict: {
    title: msg`One name, two agents`,
    check: "members",
    severity: "trouble",
    when: [
      { program: "ring", step: "renameInRing" },
      { program: "alertmanager", step: "renameInRing" },
      { platform: "kubernetes", certainty: "likely", step: "awaitMove" },
    ],
    step: "renameOne",
  },
  moved: {
    title: msg`Restarted at a new address`,
    check: "members",
    severity: "information",
    step: "awaitMove",
  },
  deadNameReturns: {
    title: msg`A removed name comes back`,
    check: "members",
    severity: "trouble",
    step: "askKeepers",
  },
  splitRaft: {
    title: msg`One cluster, several Raft clusters`,
    check: "servers",
    severity: "trouble",
    when: [{ program: "nomad", step: "keepOneNomadRaft" }],
    step: "keepOneRaft",
  },
  foreignJoin: {
    title: msg`A refused join or connection`,
    check: "merges",
    severity: "trouble",
    when: [
      { mayBe: "scraper", step: "findSender" },
      { mayBe: "otherKey", step: "compareKeys" },
      { program: "ring", step: "removeRingJoin" },
      { program: "alertmanager", step: "removeRingJoin" },
    ],
    step: "removeJoin",
  },
  sharedAddress: {
    title: msg`An address that can't be right`,
    check: "members",
    severity: "trouble",
    step: "ownAddress",
  },
  rpcAddress: {
    title: msg`Unreachable RPC address`,
    check: "servers",
    severity: "trouble",
    step: "advertiseRpc",
  },
  renamed: { title: msg`An old name is left`, check: "members", severity: "trouble", step: "removeOldName" },
  reusedAddress: {
    title: msg`A pod address was reused`,
    check: "merges",
    severity: "trouble",
    when: [{ program: "consul", step: "forgetAddress" }],
    step: "compareLabels",
  },
  raftStranger: {
    title: msg`A Raft peer that isn't a member`,
    check: "servers",
    severity: "trouble",
    step: "askRaftPeer",
  },
  mixedPeerIds: {
    title: msg`Mixed Raft protocols`,
    check: "servers",
    severity: "information",
    step: "compareRaftProtocols",
  },
  differentData: {
    title: msg`Servers with different data`,
    check: "servers",
    severity: "trouble",
    step: "saveEachServer",
  },
  sharedNodeId: {
    title: msg`One node ID, two agents`,
    check: "members",
    severity: "trouble",
    step: "renewNodeId",
  },
  foreignEndpoint: {
    title: msg`A Service leads to another pool`,
    check: "merges",
    severity: "trouble",
    step: "correctSelector",
  },
  wrongEndpoints: {
    title: msg`A Service doesn't match the pods`,
    check: "members",
    severity: "trouble",
    step: "correctSelector",
  },
  strayInstance: {
    title: msg`Unhealthy instances in a ring`,
    check: "rings",
    severity: "trouble",
    when: [START_PODS],
    step: "forgetInstances",
  },
  goneInstance: {
    title: msg`Ring instances without a pod`,
    check: "rings",
    severity: "trouble",
    step: "startOrForget",
  },

  quorumLost: {
    ...HEALTH,
    title: msg`Quorum lost`,
    check: "servers",
    isOutage: true,
    countsServers: true,
    endsAtOnce: true,
    when: [{ scope: "network", step: "checkZone" }, ...MISSING_SERVERS],
    step: "reopenRpc",
  },
  noLeader: {
    ...HEALTH,
    title: msg`No leader`,
    check: "leader",
    isOutage: true,
    countsServers: true,
    endsAtOnce: true,
    when: [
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
  forwardingFails: { ...BROKEN_PATH, title: msg`Forwarding fails`, check: "wan" },
  commitsStalled: { ...WRITES_FAIL, title: msg`Writes stalled`, step: "freeFollowers" },
  repeatedElections: { ...WRITES_FAIL, title: msg`Repeated elections`, step: "steadyServers" },
  notFollowing: {
    ...HEALTH,
    title: msg`Server doesn't follow`,
    check: "servers",
    endsAtOnce: true,
    step: "reachFollower",
  },
  serversDown: {
    ...HEALTH,
    title: msg`Server down`,
    check: "servers",
    countsServers: true,
    endsAtOnce: true,
    when: [{ scope: "datacenter", step: "compareWithLan" }, ...MISSING_SERVERS],
    step: "startUnlessRecovered",
  },
  networkDown: { ...HEALTH, title: msg`Network down`, check: "network", endsAtOnce: true, step: "checkZone" },
  clientsDown: {
    ...HEALTH,
    title: msg`Clients down`,
    check: "members",
    endsAtOnce: true,
    step: "checkClients",
  },
  notReporting: {
    ...HEALTH,
    title: msg`Updates not stored`,
    check: "members",
    severity: "information",
    endsAtOnce: true,
    when: [{ scope: "datacenter", step: "tryWrite" }],
    step: "reachServers",
  },
  cutOff: { ...HEALTH, title: msg`Cut off`, check: "network", step: "reconnectMember" },
  crashLoop: { ...HEALTH, title: msg`Crash loop`, check: "members", step: "readLastLog" },
  vanished: { ...HEALTH, title: msg`Member gone`, check: "members", endsAtOnce: true, step: "startAgain" },
  missingKey: {
    ...HEALTH,
    title: msg`Gossip key missing`,
    check: "network",
    endsAtOnce: true,
    step: "giveKey",
  },
  unreachableAddress: {
    ...HEALTH,
    title: msg`Unreachable address`,
    check: "network",
    when: [{ scope: "host", step: "advertiseHost" }],
    step: "correctAddress",
  },
  wanUnreachable: {
    ...HEALTH,
    title: msg`Unreachable over the WAN`,
    check: "wan",
    isOutage: true,
    when: [
      { scope: "datacenter", step: "checkRoute" },
      { scope: "paths", step: "checkWanLink" },
      ...MISSING_SERVERS,
    ],
    step: "openWanPort",
  },
  split: { ...HEALTH, title: msg`Split pool`, check: "network", step: "reconnectSides" },
  notJoined: { ...HEALTH, title: msg`Pools not joined`, check: "members", step: "joinSides" },
  viewsDiffer: { ...HEALTH, title: msg`Views differ`, check: "members", step: "compareViews" },
  slowMember: { ...HEALTH, title: msg`Slow member`, check: "members", step: "checkLoad" },
  highLatency: { ...HEALTH, title: msg`High latency`, check: "network", step: "checkLatency" },
  packetLoss: {
    ...HEALTH,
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
      { mayBe: "thisMachine", step: "checkUdpAtBothEnds" },
    ],
    step: "openUdp",
  },
  tcpBlocked: { ...HEALTH, title: msg`TCP blocked`, check: "network", step: "openTcp" },
  largePacketsDropped: { ...HEALTH, title: msg`Large packets dropped`, check: "network", step: "checkMtu" },
  linkCut: { ...HEALTH, title: msg`Broken link`, check: "network", step: "checkLink" },
  flapping: { ...HEALTH, title: msg`Flapping`, check: "members", step: "readUptime" },
  thisMachine: {
    ...HEALTH,
    title: msg`Unreachable from this machine`,
    check: "network",
    severity: "information",
    step: "checkThisMachine",
  },
  alone: { title: msg`No peers`, check: "members", severity: "information", step: "findPeers" },
  silent: { title: msg`No member answers`, check: "members", severity: "trouble", step: "checkAgents" },

  podStuck: { title: msg`Pod down`, check: "members", severity: "trouble", step: "describePod" },
  unresolvedName: {
    title: msg`Unresolved name`,
    check: "network",
    severity: "trouble",
    when: [{ platform: "kubernetes", step: "checkService" }],
    step: "checkName",
  },
  resolverDown: {
    title: msg`No DNS`,
    check: "network",
    severity: "trouble",
    when: [{ platform: "kubernetes", step: "checkClusterDns" }],
    step: "checkResolver",
  },
  boundToLoopback: {
    title: msg`Bound to loopback`,
    check: "network",
    severity: "trouble",
    step: "bindAddress",
  },
  wrongPort: { title: msg`Wrong port`, check: "network", severity: "trouble", step: "correctPort" },
  otherNetwork: {
    title: msg`Advertised in another network`,
    check: "network",
    severity: "trouble",
    when: [{ platform: "kubernetes", program: "consul", step: "exposePorts" }],
    step: "ownAddress",
  },
  cutOffHost: {
    title: msg`Hosts not reached`,
    check: "network",
    severity: "trouble",
    when: [FIND_PODS],
    step: "testPort",
  },
  noAnswer: {
    title: msg`No answer`,
    check: "network",
    severity: "trouble",
    when: [FIND_PODS],
    step: "testPort",
  },
  nothingListens: {
    title: msg`Connection refused`,
    check: "network",
    severity: "trouble",
    when: [FIND_PODS, { isEffect: true, step: "testPort" }],
    step: "correctJoin",
  },
  certificate: { title: msg`TLS fails`, check: "network", severity: "trouble", step: "checkCertificate" },
  loggedError: {
    title: msg`The agent reports an error`,
    check: "members",
    severity: "trouble",
    when: [{ isEffect: true, step: "checkLive" }],
    step: "readLogLine",
  },
  connectionCut: {
    title: msg`Connections cut`,
    check: "network",
    severity: "trouble",
    when: [{ hasOwnError: true, step: "fixOwnError" }],
    step: "readOtherLog",
  },
  joinFailed: {
    title: msg`Not joined`,
    check: "members",
    severity: "trouble",
    when: [CHECK_LIVE, { isEffect: true, step: "readMembers" }],
    step: "startConsul",
  },
  ringUnusable: {
    title: msg`Ring unusable`,
    check: "rings",
    isOutage: true,
    severity: "trouble",
    when: [
      START_PODS,
      { isOfRing: true, step: "forgetInstances" },
      { isListed: true, step: "compareReplicas" },
    ],
    step: "readRing",
  },
  noPath: {
    title: msg`Destination not reached`,
    check: "wan",
    severity: "trouble",
    when: [CHECK_LIVE],
    step: "findCaller",
  },
  apiUnreachable: {
    title: msg`API not reached`,
    check: "members",
    severity: "information",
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
/** These names are public: they appear in JSON output, mapped by `toPublicStep`. */
export type FirstStep = StepsOf<(typeof KINDS)[FindingKind]>;
export type MergeKind = KindsWith<{ severity: "merge" }>[FindingKind];
export type HealthKind = KindsWith<{ isAboutHealth: true }>[FindingKind];

/** A recording of a later release may have kinds without a row. */
const ROWS: ReadonlyMap<string, KindRow> = new Map(Object.entries(KINDS));

export const FINDING_KINDS = [...ROWS.keys()];
const EACH_KIND = FINDING_KINDS.map((kind) => ({ kind }));
export const MERGE_KINDS = EACH_KIND.filter(isMerge).map(({ kind }) => kind);

export function isMerge<Found extends { readonly kind: string }>(
  finding: Found,
): finding is Found & { readonly kind: MergeKind } {
  return ROWS.get(finding.kind)?.severity === "merge";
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

export function forbidsCut({ kind }: { readonly kind: string }): boolean {
  return ROWS.get(kind)?.forbidsCut === true;
}

export function isOnlyInformation({ kind }: { readonly kind: string }): boolean {
  return ROWS.get(kind)?.severity === "information";
}

export function titleOf(kind: string): Message {
  return ROWS.get(kind)?.title ?? kind;
}

/** Whether two pools, each with members of its own, became one. Other kinds of merge are about single members. */
export function hasTwoSides({ kind }: { readonly kind: string }): boolean {
  return kind === "pools" || kind === "raft";
}
