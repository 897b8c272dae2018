/** Chooses the pool for a command: the clicked row's, the focused one, the only one, or the user's pick. */
import { isNamed, namedId } from "../../engine/index.ts";
import type * as vscode from "vscode";
import { t } from "../../webview/l10n.ts";
import { COMMANDS } from "../contributions.ts";
import { NeedsFirst } from "../log.ts";
import { chooseOne } from "../quickInput.ts";
import { seedText, type KnownPool } from "./pool.ts";

/** A command's argument that names a pool: a tree's row, or a request of the dashboard. */
export interface PoolArgument {
  readonly poolId: string;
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
    pools.find(({ id }) => id === wanted) ?? pools.find(({ id }) => id === namedId(wanted));
  if (about !== undefined) return find(about.poolId);
  const [only, ...more] = pools.filter(isNamed);
  const evident = find(inFront) ?? (more.length === 0 ? only : undefined);
  if (evident !== undefined) return evident;
  if (pools.length === 0) throw noPool();
  return chooseOne(pools, t`Which pool?`, poolItem);
}

export function poolItem(pool: KnownPool): vscode.QuickPickItem {
  return { label: pool.name, description: seedText(pool) };
}

export function noPool(message = t`No pool is observed yet.`): NeedsFirst {
  return new NeedsFirst(message, t`Observe a Pool`, COMMANDS.observePool);
}
