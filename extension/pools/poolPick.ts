/** Chooses the pool for a command: the clicked row's, the focused one, the only one, or the user's pick. */
import { isGiven, givenId } from "../../engine/index.ts";
import type * as vscode from "vscode";
import { t } from "../../webview/l10n.ts";
import { COMMANDS } from "../contributions.ts";
import { NeedsFirst } from "../workbench/log.ts";
import type { Addition } from "../observe/observeDraft.ts";
import { chooseOne } from "../workbench/quickInput.ts";
import type { Services } from "../services.ts";
import { seedText, type KnownPool } from "./pool.ts";

/** A command's argument that names a pool: a tree's row, or a request of the dashboard. */
export interface PoolArgument {
  readonly poolId: string;
}

/** For *Observe Pool…*: reaches the pool through a bastion, or adds a way into its cluster. */
export interface ObserveArgument extends PoolArgument {
  /** Its row said “not observed”. Just after a reload, it may have been resumed before the click arrives. */
  readonly wasDetached?: boolean;
  readonly asksVia?: boolean;
  readonly adds?: Addition["way"];
}

/**
 * `inFront` is the id of the pool whose dashboard has the focus. A WAN pool that isn't in `pools` resolves to the LAN
 * pool that it is observed along with.
 */
export async function choosePool(
  pools: readonly KnownPool[],
  about: PoolArgument | undefined,
  inFront?: string,
): Promise<KnownPool | undefined> {
  const find = (wanted = ""): KnownPool | undefined =>
    pools.find(({ id }) => id === wanted) ?? pools.find(({ id }) => id === givenId(wanted));
  if (about !== undefined) return find(about.poolId);
  const [only, ...more] = pools.filter(isGiven);
  const evident = find(inFront) ?? (more.length === 0 ? only : undefined);
  if (evident !== undefined) return evident;
  if (pools.length === 0) throw noPool();
  return chooseOne(pools, t`Which pool?`, poolItem);
}

/** Like `choosePool`, but a cluster is offered once, under the name of its row. Returns its main pool, or the clicked one. */
export async function chooseCluster(
  { sessions, statuses }: Pick<Services, "sessions" | "statuses">,
  pools: readonly KnownPool[],
  about: PoolArgument | undefined,
): Promise<KnownPool | undefined> {
  const isInFront = pools.some(({ id }) => id === givenId(sessions.inFront ?? ""));
  if (about !== undefined || isInFront) return choosePool(pools, about, sessions.inFront);

  // A test cluster may hold pools that have nothing to do with each other.
  const isOfTest = (id: string): boolean => sessions.get(id)?.role === "followed";
  const rows = [...statuses.clusters.map(({ main }) => main.pool), ...sessions.detachedClusters()];
  const offered = pools.filter(({ id }) => isOfTest(id) || rows.some((row) => givenId(row.id) === id));
  if (offered.length === 0 && sessions.list().some(({ pool }) => isOfTest(pool.id)))
    throw noPool(t`This command is for real pools. A test cluster doesn't need it.`);
  if (offered.length === 0) throw noPool();

  return chooseOne(offered, t`Which pool?`, (pool) => {
    const status = isOfTest(pool.id) ? undefined : statuses.get(pool.id);
    const name = status?.name ?? sessions.stored.nameOf(pool);
    return poolItem({ ...pool, name });
  });
}

function poolItem(pool: KnownPool): vscode.QuickPickItem {
  return { label: pool.name, description: seedText(pool) };
}

export function secretItem(way: KnownPool): vscode.QuickPickItem {
  return { label: way.api === undefined ? t`Gossip key` : t`Token`, description: seedText(way) };
}

export function noPool(message = t`No pool is observed yet.`): NeedsFirst {
  return new NeedsFirst(message, t`Observe a Pool`, COMMANDS.observePool);
}
