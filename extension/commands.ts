/**
 * Registers the command handlers, and exports what links and dashboards need. It is a separate bundle, loaded
 * on first use, so that activation stays fast.
 */
// This import puts the translation first in the chunk that both bundles share.
import "./workbench/l10n.ts";
import type { Dashboards } from "./dashboard/dashboards.ts";
import { registerDiagnose } from "./help/diagnose.ts";
import { registerLintCommands } from "./linting/lintCommands.ts";
import { registerJoin } from "./observe/joinFlow.ts";
import { registerCheckHealth } from "./pools/checkHealth.ts";
import { registerMemberCommands } from "./pools/memberCommands.ts";
import { registerObserve } from "./pools/observeCommands.ts";
import { registerFindMember, registerPing } from "./pools/findAndPing.ts";
import { registerGossipKeys, registerPoolCommands, registerPoolMetrics } from "./pools/poolCommands.ts";
import { registerIncidentReport } from "./recording/incidentReport.ts";
import { registerRecordingCommands } from "./recording/recordingCommands.ts";
import type { Services } from "./services.ts";
import { registerSupport } from "./help/helpCommands.ts";
import { registerClusterCommands } from "./testClusters/clusterCommands.ts";
import { registerDemo } from "./testClusters/demo.ts";
import type { PoolsView } from "./trees/views.ts";
import { registerFirewall } from "./unmix/firewall.ts";
import { registerForceLeave } from "./unmix/forceLeave.ts";
import { registerOpenPorts } from "./unmix/openPorts.ts";
import { registerRuleSetCommands } from "./unmix/ruleSetCommands.ts";
import { registerRunbookCommands } from "./unmix/runbookCommands.ts";

export { DashboardPanel } from "./dashboard/dashboardPanel.ts";
export { observePool } from "./observe/observeFlow.ts";

export function addCommands(services: Services, dashboards: Dashboards, tree: PoolsView): void {
  registerObserve(services, dashboards, tree);
  registerMemberCommands(services, dashboards, tree);
  registerPoolCommands(services, tree);
  registerCheckHealth(services);
  registerPoolMetrics(services);
  registerGossipKeys();
  registerJoin(services);
  registerFindMember(services, dashboards);
  registerPing(services);
  registerLintCommands(services);
  registerDiagnose(services);
  registerFirewall(services);
  registerOpenPorts(services);
  registerForceLeave(services);
  registerRuleSetCommands(services);
  registerRunbookCommands(services, dashboards);
  registerClusterCommands(services, dashboards);
  registerDemo(services, dashboards);
  registerRecordingCommands(services);
  registerIncidentReport(services);
  registerSupport(services);
}
