/** What the page of a test cluster's pool may do to that cluster. Other pools have none, so they refuse all of it. */
import * as vscode from "vscode";
import { memberRow, type Action, type Fault, type RunbookCase, type SideKey } from "../../engine/index.ts";
import type { Handlers } from "../../webview/protocol.ts";
import type { TestCluster } from "../testClusters/testCluster.ts";
import type { TestClusters } from "../testClusters/testClusters.ts";
import { tools } from "../tools.ts";
import type { Remediations } from "../unmix/remediations.ts";

export function clusterHandlers(
  poolId: string,
  clusters: TestClusters,
  remediations: Remediations,
): Pick<Handlers, "injectFault" | "undoFault" | "steerCluster" | "practice"> {
  const cluster = (): TestCluster => {
    const found = clusters.ofPool(poolId);
    if (found === undefined) throw new Error(vscode.l10n.t("This pool isn't in a running test cluster."));
    return found;
  };
  return {
    injectFault: async ({ kind, member }) => {
      const view = cluster().sessionOf(poolId)?.view;
      if (view === undefined) return;
      const { name, datacenter } = memberRow(view, member);
      // In the WAN pool, a server's name ends with its datacenter.
      const targets = [name.endsWith(`.${datacenter}`) ? name.slice(0, -datacenter.length - 1) : name];
      const fault = kind === "partition" ? partition(targets, ["all"]) : { kind, targets };
      await cluster().order({ kind: "fault", request: { fault } });
    },
    undoFault: async ({ id }) => {
      await cluster().order({ kind: "undo", id });
    },
    steerCluster: async ({ action }) => {
      if (action === "end") await cluster().stop();
      else
        await cluster().order(
          action === "nextStep" ? { kind: action } : { kind: "pause", isPaused: action === "pause" },
        );
    },
    practice: async ({ runbook, action: key }) => {
      const { actionKey } = await tools();
      const actions = remediations.actionsOn(poolId, runbook);
      const open = actions.runbooks.get(runbook);
      const action = open?.board.actions.find((each) => actionKey(each) === key);
      const apply = open && action && practiceOf(action, open.journal.case, cluster());
      if (action !== undefined && apply === undefined)
        throw new Error(
          vscode.l10n.t("A test cluster can only apply rules, force-leave, and remove rules, in a LAN pool."),
        );
      // Puts it on record, and throws if the runbook no longer allows it.
      await actions.showCommands(runbook, key, true);
      await apply?.();
    },
  };
}

function partition(from: readonly string[], to: readonly string[]): Fault {
  return { kind: "partition", from, to, isOneWay: false };
}

/** Undefined for what its members can't do, such as recovering Raft. */
function practiceOf(
  action: Action,
  { id, members, plane }: RunbookCase,
  cluster: TestCluster,
): (() => Promise<unknown>) | undefined {
  if (plane !== "lan") return undefined;
  const namesOn = (key: SideKey): string[] =>
    members.filter(({ side }) => side === key).map(({ name }) => name);
  if (action.kind === "cut") return () => cluster.setRules(id, partition(namesOn("a"), namesOn("b")));
  if (action.kind === "lift" || action.kind === "rollBack") return () => cluster.setRules(id, undefined);
  if (action.kind !== "forceLeave") return undefined;
  const own = new Set(namesOn(action.on));
  const agent = cluster.status?.agents.find(({ name, state }) => state === "running" && own.has(name));
  const names = action.members.flatMap((member) => members[member]?.name ?? []);
  return (
    agent &&
    (() => cluster.order({ kind: "forceLeave", agent: agent.name, members: names, prune: action.prune }))
  );
}
