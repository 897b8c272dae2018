/** The engine's entry point for the extension. What only commands need is in `tools.ts`. */
export { formatAddress, parseCidr, parseHostPort } from "./base/address.ts";
export { unreachable } from "./base/assert.ts";
export { keyFingerprint } from "./base/secret.ts";
export { fail, ok, type Result } from "./base/result.ts";
export { escapeControlChars } from "./base/controlChars.ts";
export { escapeHtml } from "./base/escape.ts";
export { formatVia, parseVia, type Via } from "./base/via.ts";
export { splitList } from "./base/shell.ts";
export { usualClustersFile } from "./io/files/stateFolder.ts";
export { decodeText } from "./io/files/decodeText.ts";
export { series } from "./base/message.ts";
export { parseDatacenters } from "./simulate/testCluster/topology.ts";
export { parseApiUrl } from "./protocol/products/apiUrl.ts";
export type { FirewallFormat, RuleFile } from "./remediate/firewall/format.ts";
export { fromStoredMember, toStoredMember, type StoredMember } from "./remediate/firewall/storedMember.ts";
export { rosterOfView, withKnownAddresses, type Roster } from "./remediate/firewall/roster.ts";
export { clusterName, isServer, type RosterMember } from "./diagnose/evidence/member.ts";
export {
  assign,
  clusterSides,
  membersAgainstRest,
  sideOfMembers,
  namesOfSplit,
  splitMembers,
  type SideKey,
  type SideRule,
  type SidesRule,
  type Split,
} from "./diagnose/census/sides.ts";
export { sidesOfEdge, sidesOfMembers } from "./remediate/firewall/viewSides.ts";
export type { SideChoice } from "./remediate/firewall/sideChoices.ts";
export type { Policy, PolicyOptions } from "./remediate/firewall/policy.ts";
export type * from "./lint/editor/lintProtocol.ts";
export { endsIn, FOLDERS_IGNORED, LINTED_BEGINNINGS, LINTED_ENDINGS } from "./lint/fileNames.ts";
export { livePool } from "./lint/live/comparison.ts";
export { MeteredPool } from "./observe/metrics/poolMeter.ts";
export { PoolHistory } from "./observe/recording/history.ts";
export {
  ClusterRecorder,
  joinHistories,
  type Follow,
  type JudgedSources,
} from "./observe/recording/clusterRecorder.ts";
export type { RecordedUpdate, RecordingEntry } from "./observe/recording/updateSink.ts";
export type {
  RecordingCommand,
  RecordingReply,
  RecordingRequest,
} from "./observe/recording/recordingProtocol.ts";
export { MEMBER_NAME, refusalOfPool } from "./observe/client/connection/admission.ts";
export { coveringRanges, missingRanges } from "./observe/client/connection/ranges.ts";
export type { Diagnosis } from "./diagnose/answer/diagnosis.ts";
export type { RunbookCase } from "./remediate/runbook/state/case.ts";
export type { IsolationPlan, RoundResult } from "./remediate/runbook/isolation/isolation.ts";
export { rulesState, type Journal } from "./remediate/runbook/state/journal.ts";
export type { IsolationRow } from "./remediate/runbook/state/observation.ts";
export type { RunbookStatus } from "./remediate/runbook/runbook.ts";
export type { PoolsRead } from "./remediate/runbook/readings/runbookPools.ts";
export type { ShownCommands } from "./remediate/runbook/commands/commands.ts";
export type { AllowedCommands, RunbookDriver, RunbookState } from "./remediate/runbook/driver.ts";
export type { Verification } from "./remediate/runbook/isolation/verification.ts";
export type { Action } from "./remediate/runbook/state/step.ts";
export type { PoolUpdate } from "./view/pool/poolMirror.ts";
export type { Playback } from "./view/requests/playback.ts";
export { parseFilter } from "./view/members/filter.ts";
export { commandBlocks, NO_REMEDIATION } from "./view/separation/runbookPage.ts";
export { copyNotice, isIsolationNext, offersRules } from "./view/separation/safeRemedies.ts";
export { edgeOfFinding } from "./view/separation/mergeSides.ts";
export type { PoolEvent } from "./view/pool/event.ts";
export { foreignDatacenters, isForeign, troubleOf } from "./view/members/role.ts";
export { compareSortKeys, compareNames, sortedByName, sortText } from "./view/text/nameOrder.ts";
export * from "./incidents/poolStatus.ts";
export { distinctProblems, isAnswering } from "./view/members/poolFacts.ts";
export * from "./view/separation/declaredPools.ts";
export type { MissingAccess, Remediation } from "./view/separation/runbookPage.ts";
export type { JoinLine, JoinLines, MergedPool } from "./view/separation/mergedPool.ts";
export type { KeyringAnswer } from "./view/requests/keyring.ts";

export type * from "./view/testCluster/testCluster.ts";
export { canPractice } from "./remediate/runbook/commands/practiceCommands.ts";
export { REAL_DATACENTERS, SERF_CLUSTER, STOP_KINDS, USUAL_TURNS } from "./view/testCluster/testCluster.ts";
export { expectedOf, faultText } from "./view/testCluster/faultTexts.ts";
export { isApiOf, showSamePool, type SharedRaft } from "./view/cluster/sameCluster.ts";
export { choicesIn, decisionKey, type Decision, type Choice } from "./observe/monitor/decision.ts";
export type { LogStorage } from "./observe/monitor/logKeeper.ts";
export { Memory } from "./observe/monitor/memory.ts";
export type { ClusterEvent, MonitoredCluster } from "./observe/monitor/monitor.ts";
export type { MovableSession } from "./service/watch/failover.ts";
export { membersWithAddress, planHealthCheck, runHealthCheck } from "./service/watch/healthCheck.ts";
export { Watch, type WatchHost } from "./service/watch/watch.ts";
export type { Store, StoredParts } from "./observe/monitor/store.ts";
export {
  isGiven,
  givenId,
  givenIn,
  testClusterOf,
  type PoolAddress,
  type SessionRole,
} from "./observe/cluster/session.ts";
export { WholeCluster, type MemberRef } from "./view/cluster/wholeCluster.ts";
export { isRingView } from "./view/members/ringRoles.ts";

export * from "./view/pool/poolView.ts";
export type { StoredJournal } from "./remediate/runbook/state/journal.ts";
export { clockText, durationText, momentText, sizeText } from "./view/text/formatting.ts";
export { keysIn } from "./protocol/wire/encryption.ts";
export type { WireAnswer, WireRequest } from "./view/requests/wireMessages.ts";
export type {
  AttachRequest,
  JoinPlan,
  MemberProbe,
  PoolQuestions,
  PreflightReport,
  ProbeAnswer,
  TlsIdentity,
  WorkerCommand,
  WorkerReply,
} from "./view/requests/poolProtocol.ts";
export { quoteIfNeeded } from "./base/shell.ts";
