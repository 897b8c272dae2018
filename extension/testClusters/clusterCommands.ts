/** The commands for test clusters. From the palette they get no row, and ask the user instead. */
import * as vscode from "vscode";
import { t, textOf } from "../../webview/l10n.ts";
import { CLUSTER_COMMANDS } from "../contributions.ts";
import type { Dashboards } from "../dashboard/dashboards.ts";
import { NeedsFirst, onCommand } from "../log.ts";
import { cancellable, chooseOne, showStatusMessage, pickOne } from "../quickInput.ts";
import { loadTools } from "../tools.ts";
import type { ClusterRow } from "../trees/clusterRows.ts";
import { askCluster, askFault, freeName } from "./clusterQuestions.ts";
import type { TestCluster } from "./testCluster.ts";
import type { TestClusters } from "./testClusters.ts";

export function registerClusterCommands(clusters: TestClusters, dashboards: Dashboards): void {
  const show = async (cluster: TestCluster): Promise<void> => {
    await cluster.watchAgain();
    const [session] = cluster.sessions.values();
    if (session !== undefined) await dashboards.open(session.pool.id);
  };
  const onOne =
    (act: (cluster: TestCluster, row: ClusterRow | undefined) => unknown, needs?: Need) =>
    async (row?: ClusterRow): Promise<unknown> => {
      const cluster = await chooseCluster(clusters, row, needs);
      return cluster === undefined ? undefined : act(cluster, row);
    };
  onCommand(CLUSTER_COMMANDS.start, async (row?: ClusterRow) => {
    const stopped = row === undefined ? undefined : clusters.get(row.cluster);
    const start = stopped?.start ?? (await askCluster(clusters.list().map(({ name }) => name)));
    if (start === undefined) return;
    // The view starts collapsed, to leave room for the pools; this expands it.
    await vscode.commands.executeCommand("lanekeeper.testClusters.focus");
    const location = { viewId: "lanekeeper.testClusters" };
    await show(await vscode.window.withProgress({ location }, () => clusters.start(start)));
  });
  onCommand(CLUSTER_COMMANDS.scenario, async () => {
    const start = await askScenario(clusters.list().map(({ name }) => name));
    if (start === undefined) return;
    await vscode.commands.executeCommand("lanekeeper.testClusters.focus");
    await show(await clusters.start(start));
  });
  onCommand(CLUSTER_COMMANDS.dashboard, onOne(show, "running"));
  onCommand(
    CLUSTER_COMMANDS.stop,
    onOne((cluster) => cluster.stop(), "running"),
  );
  onCommand(
    CLUSTER_COMMANDS.delete,
    onOne(({ name }) => clusters.delete(name)),
  );
  onCommand(CLUSTER_COMMANDS.pause, onOne(togglePause, "simulated"));
  onCommand(
    CLUSTER_COMMANDS.step,
    onOne((cluster) => cluster.order({ kind: "step" }), "simulated"),
  );
  onCommand(CLUSTER_COMMANDS.speed, onOne(setSpeed, "simulated"));
  onCommand(CLUSTER_COMMANDS.runUntil, onOne(runUntil, "simulated"));
  onCommand(CLUSTER_COMMANDS.fault, onOne(injectFault, "running"));
  onCommand(CLUSTER_COMMANDS.clearFaults, onOne(clearFaults, "running"));
  onCommand(CLUSTER_COMMANDS.attachAgent, onOne(copyAttach, "sockets"));
}

/** What a command requires of a cluster: that it runs, or runs in a certain mode. */
type Need = "running" | "simulated" | "sockets";

function noClusterText(needs: Need | undefined): string {
  if (needs === "simulated") return t`This needs a test cluster that runs in simulated time.`;
  if (needs === "sockets") return t`This needs a test cluster that runs on loopback.`;
  return t`No test cluster is running.`;
}

/**
 * The row's cluster. Otherwise, of the suitable clusters, the one in front, the only one, or the one that the
 * user picks.
 */
async function chooseCluster(
  clusters: TestClusters,
  row: ClusterRow | undefined,
  needs: Need | undefined,
): Promise<TestCluster | undefined> {
  if (row !== undefined) return clusters.get(row.cluster);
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

async function askScenario(taken: readonly string[]): Promise<TestCluster["start"] | undefined> {
  const { SCENARIO_CHOICES } = await loadTools();
  const items = SCENARIO_CHOICES.map(({ id, title, teaches }) => ({
    label: textOf(title),
    detail: textOf(teaches),
    id,
  }));
  const chosen = await pickOne(items, {
    placeHolder: t`Which accident? It is only simulated. Nothing is sent.`,
    matchOnDetail: true,
  });
  if (chosen === undefined) return undefined;
  const empty = {
    product: "serf",
    datacenters: [],
    runs: "simulated",
    isEncrypted: false,
    label: "",
  } as const;
  const name = freeName(chosen.id, taken);
  return { spec: { name, seed: 7, addressRange: "127.77.0.0/16", ...empty }, scenario: chosen.id };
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

async function injectFault(cluster: TestCluster, row: ClusterRow | undefined): Promise<void> {
  const request = await askFault(cluster, row?.target);
  if (request !== undefined) await cluster.order({ kind: "fault", request });
}

/** Undoes the fault of the row, or all faults. */
async function clearFaults(cluster: TestCluster, row: ClusterRow | undefined): Promise<void> {
  await cluster.order(row?.fault === undefined ? { kind: "clearFaults" } : { kind: "undo", id: row.fault });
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

async function copyAttach(cluster: TestCluster, row: ClusterRow | undefined): Promise<void> {
  const target = row?.target;
  const agents = cluster.status?.agents ?? [];
  const datacenters = [...new Set(agents.map(({ datacenter }) => datacenter))];
  const datacenter = agents.find(({ name }) => name === target)?.datacenter ?? target ?? datacenters[0];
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
