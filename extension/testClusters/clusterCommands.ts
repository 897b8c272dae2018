/** The commands for test clusters. From the palette they get no row, and ask the user instead. */
import * as vscode from "vscode";
import type { AgentAction } from "../../engine/view/testCluster/testMembers.ts";
import { t } from "../../webview/l10n.ts";
import { CHOOSE_CONSUL, CLUSTER_COMMANDS, VIEWS } from "../contributions.ts";
import type { Dashboards } from "../dashboard/dashboards.ts";
import { NeedsFirst, onCommand } from "../workbench/log.ts";
import { cancellable, chooseOne, showStatusMessage, pickOne } from "../workbench/quickInput.ts";
import type { Services } from "../services.ts";
import type { TreeRow } from "../trees/treeRow.ts";
import { commandOnAgents } from "./buttons.ts";
import { askCluster, askFault } from "./clusterQuestions.ts";
import { chooseConsul } from "./consulProgram.ts";
import type { ClusterStart, TestCluster } from "./testCluster.ts";
import type { TestClusters } from "./testClusters.ts";
import { openConsulUi, openLog, openTerminal } from "./realAgents.ts";

export function registerClusterCommands(services: Services, dashboards: Dashboards): void {
  const { clusters } = services;
  const show = async (cluster: TestCluster): Promise<void> => {
    await clusters.observe(cluster);
    if (cluster.firstPoolId !== undefined) await dashboards.open(cluster.firstPoolId);
  };

  const onOne =
    (act: (cluster: TestCluster, row: TreeRow | undefined) => unknown, needs?: Need) =>
    async (row?: TreeRow): Promise<unknown> => {
      const cluster = await chooseCluster(clusters, row, needs);
      return cluster === undefined ? undefined : act(cluster, row);
    };

  const startAndShow = async (start: ClusterStart): Promise<void> => {
    const location = { viewId: VIEWS.pools };
    await show(await vscode.window.withProgress({ location }, () => clusters.start(start)));
  };

  onCommand(CHOOSE_CONSUL, async (start: ClusterStart) => {
    if (await chooseConsul(start)) await startAndShow(start);
  });
  onCommand(CLUSTER_COMMANDS.start, async () => {
    const start = await askCluster(clusters.list().map(({ name }) => name));
    if (start !== undefined) await startAndShow(start);
  });
  onCommand(CLUSTER_COMMANDS.dashboard, onOne(show, "running"));
  onCommand(
    CLUSTER_COMMANDS.stop,
    onOne((cluster) => cluster.stop(), "running"),
  );
  onCommand(
    CLUSTER_COMMANDS.delete,
    onOne(({ name }) => deleteCluster(services, name)),
  );
  onCommand(CLUSTER_COMMANDS.pause, onOne(togglePause, "simulated"));
  onCommand(
    CLUSTER_COMMANDS.step,
    onOne((cluster) => cluster.order({ kind: "step" }), "simulated"),
  );
  onCommand(CLUSTER_COMMANDS.speed, onOne(setSpeed, "simulated"));
  onCommand(CLUSTER_COMMANDS.runUntil, onOne(runUntil, "simulated"));
  onCommand(CLUSTER_COMMANDS.fault, onOne(injectFault, "running"));
  onCommand(
    CLUSTER_COMMANDS.clearFaults,
    onOne((cluster) => cluster.order({ kind: "clearFaults" }), "running"),
  );
  onCommand(CLUSTER_COMMANDS.attachAgent, onOne(copyAttach, "sockets"));
  onCommand(
    CLUSTER_COMMANDS.terminal,
    onOne((cluster) => openTerminal(cluster, services.program), "real"),
  );
  onCommand(
    CLUSTER_COMMANDS.agentLog,
    onOne((cluster) => openLog(cluster), "real"),
  );
  onCommand(CLUSTER_COMMANDS.consulUi, onOne(openConsulUi, "real"));
  registerMemberActions(clusters);
}

/** The commands of a member's row and dot. */
function registerMemberActions(clusters: TestClusters): void {
  onCommand(CLUSTER_COMMANDS.stopMember, onMembers(clusters, "stop"));
  onCommand(CLUSTER_COMMANDS.pauseMember, onMembers(clusters, "pause"));
  onCommand(CLUSTER_COMMANDS.startMember, onMembers(clusters, "start"));
  onCommand(CLUSTER_COMMANDS.memberLog, async (row?: TreeRow) => {
    const cluster = await chooseCluster(clusters, row, "real");
    if (cluster !== undefined) await openLog(cluster, row?.agent);
  });
}

/** The side bar also passes its selection, if the row is in it. */
function onMembers(clusters: TestClusters, action: Exclude<AgentAction, "log">) {
  return async (row?: TreeRow, selection: readonly TreeRow[] = []): Promise<void> => {
    const cluster = clusters.get(row?.cluster ?? "");
    if (cluster === undefined || row?.agent === undefined)
      throw new Error(t`Choose this in the menu of a test cluster's member.`);

    const others = selection.flatMap((each) => (each.cluster === row.cluster ? (each.agent ?? []) : []));
    await cluster.order(commandOnAgents(action, [...new Set([row.agent, ...others])]));
  };
}

/** Its runbooks go with it, because they could never finish. */
export async function deleteCluster({ clusters, runbooks }: Services, name: string): Promise<void> {
  await clusters.delete(name);
  await runbooks.resumed;
  for (const { poolId, journal } of runbooks.list())
    if (poolId.startsWith(`${name}/`)) await runbooks.remove(journal.case.id);
}

/** What a command requires of a cluster: that it runs, or runs in a certain mode. */
type Need = "running" | "simulated" | "sockets" | "real";

function noClusterText(needs: Need | undefined): string {
  if (needs === "simulated") return t`This needs a test cluster that runs in simulated time.`;
  if (needs === "sockets") return t`This needs a test cluster of built-in members on loopback.`;
  if (needs === "real") return t`This needs a test cluster of real Consul.`;
  return t`No test cluster is running.`;
}

/**
 * The row's cluster. Otherwise, of the suitable clusters, the one in front, the only one, or the one that the
 * user picks.
 */
async function chooseCluster(
  clusters: TestClusters,
  row: TreeRow | undefined,
  needs: Need | undefined,
): Promise<TestCluster | undefined> {
  if (row?.cluster !== undefined) return clusters.get(row.cluster);
  const list = clusters
    .list()
    .filter(
      ({ isRunning, start }) =>
        needs === undefined || (isRunning && ["running", start.spec.runs].includes(needs)),
    );
  if (list.length === 0)
    throw new NeedsFirst(noClusterText(needs), t`Start Test Cluster…`, CLUSTER_COMMANDS.start);
  const inFront = list.find((cluster) => cluster === clusters.inFront);
  return inFront ?? chooseOne(list, t`Which test cluster?`, ({ name }) => ({ label: name }));
}

function togglePause(cluster: TestCluster): Promise<string> {
  return cluster.order({ kind: "pause", isPaused: cluster.status?.state !== "paused" });
}

async function setSpeed(cluster: TestCluster): Promise<void> {
  const speed = await chooseOne([0.1, 1, 10, 100, 1_000], t`How fast should simulated time run?`, (each) => ({
    label: `${each}×`,
  }));
  if (speed !== undefined) await cluster.order({ kind: "speed", speed });
}

async function injectFault(cluster: TestCluster): Promise<void> {
  const fault = await askFault(cluster);
  if (fault !== undefined) await cluster.inject(fault);
}

async function runUntil(cluster: TestCluster): Promise<void> {
  const items = [
    { label: t`any member is suspected`, what: "suspect" as const },
    { label: t`every stopped member is marked failed everywhere`, what: "failed" as const },
    { label: t`all members agree`, what: "converged" as const },
  ];
  const chosen = await pickOne(items, { placeHolder: t`Run until …` });
  if (chosen === undefined) return;
  await cancellable(t`Running until ${chosen.label}`, async (cancel) => {
    cancel.onCancellationRequested(() => void cluster.send({ kind: "cancel" }));
    const { isDone, text } = await cluster.send({ kind: "runUntil", what: chosen.what });
    if (!isDone) throw new Error(text);
  });
}

async function copyAttach(cluster: TestCluster): Promise<void> {
  const names = cluster.start.spec.datacenters.map(({ name }) => name);
  const datacenter = await chooseOne(names, t`Which datacenter?`, (label) => ({ label }));
  if (datacenter === undefined) return;
  const commands = (await cluster.order({ kind: "attachAgent", datacenter })).split("\n");
  const command = await chooseOne(commands, t`Which agent should join ${datacenter}?`, (detail) => ({
    label: detail.split(" ")[0] ?? "",
    detail,
  }));
  if (command === undefined) return;
  await vscode.env.clipboard.writeText(command);
  showStatusMessage(t`Command copied. Run it in a terminal on this machine.`);
}
