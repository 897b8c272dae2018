/** The command *Observe Pool…* and its aliases. It takes a new address, or a pool that this window knows. */
import { givenId } from "../../engine/index.ts";
import * as vscode from "vscode";
import { t } from "../../webview/l10n.ts";
import { ALL_POOLS } from "../../webview/protocol.ts";
import { COMMANDS, INCLUDE_MEMBERS } from "../contributions.ts";
import type { Dashboards } from "../dashboard/dashboards.ts";
import { onCommand } from "../workbench/log.ts";
import { addWay, observePool, observeThroughBastion } from "../observe/observeFlow.ts";
import { workspaceSeeds } from "../observe/sources.ts";
import { withProgress } from "../workbench/quickInput.ts";
import type { Services } from "../services.ts";
import type { PoolsView } from "../trees/views.ts";
import { confirmRanges } from "../unmix/grantAccess.ts";
import { type KnownPool } from "./pool.ts";
import { noPool, type ObserveArgument, type PoolArgument } from "./poolPick.ts";
import { observeNamed } from "./observeNamed.ts";
import type { PoolSession } from "./poolSession.ts";

export function registerObserve(services: Services, dashboards: Dashboards, tree: PoolsView): void {
  const { sessions, statuses, secrets, linting, clusters } = services;
  const askAndObserve = (known?: KnownPool): Promise<string | undefined> =>
    observePool(sessions, secrets, workspaceSeeds(linting.fleet), known, known !== undefined);
  const stoppedPool = (poolId: string | undefined): KnownPool | undefined =>
    sessions.ownPools().find(({ id }) => id === poolId && sessions.get(id)?.hasEnded !== false);

  const observeAgain = async (poolId: string): Promise<string | undefined> => {
    const session = sessions.get(poolId);
    const named = sessions.namedPools.get(poolId);
    if (named !== undefined && (session?.hasEnded !== false || session.isStuck))
      return observeNamed(sessions, named);
    if (session?.isStuck === true) return observeInstead(services, session);
    // For a running pool, the user wants more access, so ask for another address.
    if (session?.hasEnded === false) return askAndObserve();
    const ofCluster = await clusters.observeAgain(poolId);
    if (ofCluster !== undefined) return ofCluster;
    const pool = stoppedPool(poolId);
    if (pool === undefined) throw noPool(t`This pool was removed, or its test cluster is gone.`);
    // Ranges from a workspace's settings or another extension are confirmed each time.
    if (sessions.originOf(poolId) !== undefined || !(await secrets.isSettled(poolId)))
      return askAndObserve(pool);
    await sessions.attach(pool);
    return poolId;
  };

  const show = async (
    observed: string | undefined,
    { mayCoverFile = false } = {},
  ): Promise<string | undefined> => {
    if (observed === undefined) return undefined;
    for (const { id } of sessions.poolsOfCluster(observed))
      if (sessions.get(id) === undefined) await observeAgain(id);

    const poolId = await mainPoolOf(services, observed);
    await shareRanges(services, poolId);
    for (const { id } of sessions.poolsOfCluster(poolId)) if (id !== poolId) dashboards.close(id);

    // Revealing a row of a hidden view would open the side bar.
    if (tree.view.visible) void tree.reveal(poolId, { select: false });
    const isFileInFront =
      vscode.window.tabGroups.activeTabGroup.activeTab?.input instanceof vscode.TabInputText;
    if (mayCoverFile || !isFileInFront) await dashboards.open(poolId);
    return observed;
  };

  onCommand(COMMANDS.observePool, async (about?: ObserveArgument) => {
    if (about?.adds !== undefined) {
      const mainId = statuses.clusterOf(about.poolId)?.main.pool.id ?? "";
      const { pool, view } = sessions.get(givenId(mainId)) ?? {};
      if (pool === undefined || view === undefined) throw new Error(t`This pool has not answered yet.`);
      const added = await addWay(services, { way: about.adds, pool, view });
      const title = t`Reading ${sessions.stored.nameOf(pool)} through the new address`;
      return added && withProgress(title, () => show(added, { mayCoverFile: true }));
    }

    const unreached = about?.asksVia === true ? sessions.get(givenId(about.poolId)) : undefined;
    if (unreached !== undefined)
      return show(await observeThroughBastion(services, unreached), { mayCoverFile: true });
    // VS Code passes the focused row to the button in the view's title, which always means a new pool.
    const isNew = about === undefined || "contextValue" in about || ["", ALL_POOLS].includes(about.poolId);
    if (isNew) return show(await askAndObserve());

    const isResumed = about.wasDetached === true && sessions.get(about.poolId) !== undefined;
    return show(isResumed ? about.poolId : await observeAgain(givenId(about.poolId)), { mayCoverFile: true });
  });
  onCommand(INCLUDE_MEMBERS, (about: RangesArgument) => includeMembers(services, about));
}

interface RangesArgument extends PoolArgument {
  /** Set if the user has clicked a label that names them. */
  readonly ranges?: readonly string[];
}

async function includeMembers(
  { sessions, statuses }: Services,
  { poolId, ranges }: RangesArgument,
): Promise<void> {
  if (ranges === undefined) return confirmRanges(sessions, poolId);
  const { leftOut = [] } = statuses.get(poolId) ?? {};
  const offered = ranges.filter((range) => leftOut.includes(range));
  if (offered.length > 0) await sessions.allow(poolId, offered);
}

/** The id of the main pool of this pool's cluster. Waits for the pool's first answer, which reveals the cluster. */
async function mainPoolOf({ sessions, statuses }: Services, poolId: string): Promise<string> {
  const session = sessions.get(poolId);
  if (session?.role !== "guest" || sessions.list().length === 1) return poolId;
  for (const { id } of sessions.poolsOfCluster(poolId)) await sessions.get(id)?.settled();
  statuses.renew();
  return statuses.get(poolId)?.partOf ?? poolId;
}

/** The ranges that the user has allowed for one way hold for the cluster. With them, an API's watch outlives its agent. */
function shareRanges({ sessions }: Services, poolId: string): Promise<void> | undefined {
  const ways = sessions.poolsOfCluster(poolId).filter(({ id }) => sessions.get(id) !== undefined);
  const ranges = ways.flatMap(({ confirmedCidrs }) => confirmedCidrs);
  return ways.length > 1 ? sessions.allow(poolId, ranges) : undefined;
}

/** Asks how to observe a stuck pool. Skips the address if only a secret is missing, or if that step would drop the bastion. */
async function observeInstead(
  { sessions, secrets }: Services,
  { pool: stuck, problem }: PoolSession,
): Promise<string | undefined> {
  const isAddressRight = ["keyNeeded", "wrongKey", "forbidden"].includes(problem?.kind ?? "");
  const poolId = await observePool(sessions, secrets, [], stuck, isAddressRight || stuck.via !== undefined);
  if (poolId !== undefined && poolId !== stuck.id) await sessions.setAside(stuck.id);
  return poolId;
}
