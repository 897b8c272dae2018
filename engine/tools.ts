/**
 * The engine's second entry point: what the extension's commands need and activation doesn't. It is loaded
 * when the first of them runs (`extension/tools.ts`).
 */
export { utcText } from "./base/time.ts";
export { markdownSentence, markdownText } from "./base/markdown.ts";
export { setBundle } from "./base/message.ts";
export { SCENARIO_CHOICES } from "./simulate/testCluster/scenarios/index.ts";
export { explain } from "./diagnose/explain/explain.ts";
export { explainMarkdown } from "./diagnose/explain/explainText.ts";
export { firewallFormatOf, FIREWALL_FORMATS } from "./remediate/firewall/formats/index.ts";
export { sideChoices } from "./remediate/firewall/sideChoices.ts";
export { ownerOfSide } from "./remediate/runbook/readings/access.ts";
export { serversOf } from "./remediate/runbook/readings/raftChecks.ts";
export { unreadAgents } from "./remediate/runbook/screens/readingsView.ts";
export { buildPolicy, CAREFUL } from "./remediate/firewall/buildPolicy.ts";
export { setReadme } from "./remediate/runbook/commands/ruleSet.ts";
export { generatedFile } from "./io/files/generatedFiles.ts";
export { findKubePools, kubeContexts } from "./io/kubernetes/discovery.ts";
export { KubeLogin } from "./io/kubernetes/kubeLogin.ts";
export { whoChanged } from "./io/files/whoChanged.ts";
export { writeFiles, writePrivateFile } from "./io/files/writeFiles.ts";
export { argumentsOf } from "./io/programs.ts";
export { refusalToCheck } from "./io/network/checkPool.ts";
export { attachRequest } from "./io/network/access/clusterAccess.ts";
export { entryRequests, withoutFiles } from "./io/network/access/clusterEntry.ts";
export { readClustersFile } from "./io/network/access/clustersFile.ts";
export { localApis, namedApis } from "./io/network/access/usualApis.ts";
export { SshLogin } from "./io/network/transport/sshLogin.ts";
export { diagnose } from "./diagnose/answer/diagnosis.ts";
export { diagnosisMarkdown, firstAnswer } from "./diagnose/answer/diagnosisText.ts";
export { parseLane, parseSide } from "./diagnose/census/sides.ts";
export { RING_WAY } from "./diagnose/steps/steps.ts";
export { whyKeepBaseline, readBaseline } from "./lint/config/baseline.ts";
export { HOUSEKEEPING } from "./lint/config/ruleNames.ts";
export { checkConfigVersion } from "./lint/config/config.ts";
export { lintPasted } from "./lint/pasted.ts";
export { RULES } from "./lint/rules/index.ts";
export { parseYaml } from "./lint/parse/yaml.ts";
export { describeCheck } from "./observe/check/poolCheck.ts";
export { expositionText } from "./observe/metrics/exposition.ts";
export { poolFamilies } from "./observe/metrics/poolFamilies.ts";
export { clusterSummary } from "./observe/recording/clusterSummary.ts";
export { IncidentReport } from "./observe/recording/incidentReport.ts";
export { Redactor } from "./observe/recording/redact.ts";
export { RECORDING_LENGTH_MAX, RecordingWriter } from "./observe/recording/writer.ts";
export { sideWithoutLists } from "./remediate/runbook/readings/unreadSide.ts";
export { runbookMerge } from "./remediate/runbook/screens/runbookMerge.ts";
export { allAgents, caseOfRules, isShortCure, openCase, wanCaseOf } from "./remediate/runbook/state/case.ts";
export { planIsolation } from "./remediate/runbook/isolation/isolation.ts";
export { hasRollbackTimer, rowsSoFar } from "./remediate/runbook/isolation/isolationReport.ts";
export {
  fromStoredJournal,
  JOURNAL_VERSION,
  openJournal,
  toStoredJournal,
} from "./remediate/runbook/state/journal.ts";
export { remainingOf } from "./remediate/runbook/commands/commands.ts";
export { RunbookDriver } from "./remediate/runbook/driver.ts";
export { poolVerification, runbookVerification, verify } from "./remediate/runbook/isolation/verification.ts";
export { isIsolationStep, resume } from "./remediate/runbook/runbook.ts";
export { observePools, testClusterOf } from "./remediate/runbook/readings/runbookPools.ts";
export { runbookMarkdown } from "./remediate/runbook/screens/runbookText.ts";
export { runbookView } from "./remediate/runbook/screens/runbookView.ts";
export { membersSheet, sidesSheet } from "./remediate/forceLeave/leaveSheets.ts";
export { portsSheet } from "./remediate/firewall/allow/liveSheet.ts";
export { addressTowards } from "./io/network/transport/addresses.ts";
export { actionKey } from "./remediate/runbook/state/step.ts";
export { mergedPool } from "./view/separation/mergedPool.ts";
export { portsOfScope, previewRules, requestedSides } from "./remediate/firewall/rulesView.ts";
export { recoveryPage } from "./remediate/runbook/lostQuorum/lostQuorum.ts";
export { isClusterRunning } from "./io/clusterControl.ts";
export { findConsul } from "./simulate/testCluster/real/consul.ts";
export { SharedAcceptances } from "./service/state/sharedAcceptances.ts";
export { readWatchersLog } from "./service/state/historyFolder.ts";
