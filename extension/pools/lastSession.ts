/** Resumes observing the pools that were attached when the window was closed or reloaded, always as a guest. */
import * as vscode from "vscode";
import { t } from "../../webview/l10n.ts";
import { COMMANDS } from "../contributions.ts";
import { messageOf } from "../workbench/log.ts";
import { askInNotification } from "../workbench/quickInput.ts";
import type { Services } from "../services.ts";
import { readSettings } from "../workbench/settings.ts";
import type { KnownPool } from "./pool.ts";
import { testClusterOf } from "../../engine/index.ts";

/** Workspace state entries: the ids of the attached pools, and by id the IP ranges that the user confirmed. */
const ATTACHED = "lanekeeper.attachedPools";
const RANGES = "lanekeeper.attachedRanges";
/** Workspace state entry: the ids of those that were joined. */
const JOINED = "lanekeeper.joinedPools";

type Ranges = Readonly<Record<string, readonly string[] | undefined>>;

export function registerLastSession({ sessions, workspaceState, log }: Services): vscode.Disposable {
  const ranges = workspaceState.get<Ranges>(RANGES, {});
  const joined = workspaceState.get<readonly string[]>(JOINED, []);
  const unclaimed = new Set(workspaceState.get<readonly string[]>(ATTACHED, []));
  /** Pools that are neither attached nor declined yet. They stay stored in case the window reloads again. */
  const waiting = new Set<KnownPool>();

  const store = (): void => {
    // Closing the window detaches all pools, and Restricted Mode attaches none.
    if (sessions.isClosing || !vscode.workspace.isTrusted) return;
    const attached = sessions.given().filter((each) => testClusterOf(each) === undefined && !each.hasEnded);
    const confirmed = attached.map(({ pool }) => [pool.id, pool.confirmedCidrs] as const);
    const kept = [...waiting].map(({ id }) => [id, ranges[id]] as const);
    const all: Ranges = Object.fromEntries([...kept, ...confirmed]);
    void workspaceState.update(ATTACHED, Object.keys(all));
    void workspaceState.update(RANGES, all);
    void workspaceState.update(
      JOINED,
      attached.flatMap(({ role, pool }) => (role === "member" ? pool.id : [])),
    );
  };

  const attach = async (pool: KnownPool): Promise<void> => {
    // A workspace's settings may have changed a pool's ranges since the user confirmed them.
    const trustedRanges = sessions.originOf(pool.id) === undefined ? pool.confirmedCidrs : [];
    await sessions.attach({ ...pool, confirmedCidrs: ranges[pool.id] ?? trustedRanges });
    if (joined.includes(pool.id)) void offerToJoin(pool.id, sessions.stored.nameOf(pool));
  };

  const resume = async (pools: readonly KnownPool[], asks: boolean): Promise<void> => {
    if (pools.length === 0) return;
    for (const pool of pools) waiting.add(pool);
    const names = new Set(pools.map((pool) => sessions.stored.nameOf(pool)));
    const question = t`Observed when this window was last closed: ${[...names].join(", ")}`;
    if (!asks || (await askInNotification(question, t`Observe Again`)))
      for (const pool of pools)
        await attach(pool).catch((cause: unknown) => log.error(`${pool.name}: ${messageOf(cause)}`));
    for (const pool of pools) waiting.delete(pool);
    store();
  };

  /** Called again when the list changes, because other extensions name their pools later. */
  const start = (): void => {
    const { onStartup } = readSettings();
    if (unclaimed.size === 0 || !vscode.workspace.isTrusted || onStartup === "never") return;
    const pools = sessions.detachedPools().filter(({ id }) => unclaimed.delete(id));
    // Only the user may start a program, such as ssh or kubectl, which may want a login.
    const asks = ({ api, via }: KnownPool): boolean =>
      onStartup === "ask" || api?.kind === "kubernetes" || via !== undefined;
    void resume(pools.filter(asks), true);
    void resume(
      pools.filter((pool) => !asks(pool)),
      false,
    );
  };

  start();
  return vscode.Disposable.from(
    vscode.workspace.onDidGrantWorkspaceTrust(start),
    sessions.onListChange(() => {
      for (const { pool } of sessions.list()) unclaimed.delete(pool.id);
      start();
      store();
    }),
  );
}

async function offerToJoin(poolId: string, cluster: string): Promise<void> {
  const notice = t`Your observer stopped when the window closed. Lanekeeper now observes ${cluster} as a guest.`;
  if (await askInNotification(notice, t`Join Again…`))
    await vscode.commands.executeCommand(COMMANDS.joinPool, { poolId });
}
