/** The pool that a command is about: the row's, the one in front, the only one, or the one that the user picks. */
import * as vscode from "vscode";
import { COMMANDS } from "../contributions.ts";
import { NeedsFirst } from "../log.ts";
import { seedText, type KnownPool } from "./pool.ts";
import { pickOne } from "../quickInput.ts";

/** A command's argument that names a pool: a tree's row, or a request of the dashboard. */
export interface PoolArgument {
  readonly poolId: string;
}

/** `inFront`: id of the pool whose dashboard has the focus. */
export async function choosePool(
  pools: readonly KnownPool[],
  about: PoolArgument | undefined,
  inFront?: string,
): Promise<KnownPool | undefined> {
  if (about !== undefined) return pools.find(({ id }) => id === about.poolId);
  const shown = pools.find(({ id }) => id === inFront);
  if (shown !== undefined) return shown;
  if (pools.length === 0) throw noPool();
  if (pools.length === 1) return pools[0];
  const items = pools.map((pool) => ({ ...poolItem(pool), pool }));
  return (
    await pickOne(items, {
      placeHolder: vscode.l10n.t("Which pool?"),
    })
  )?.pool;
}

export function poolItem(pool: KnownPool): vscode.QuickPickItem {
  return { label: pool.name, description: seedText(pool) };
}

export function noPool(): NeedsFirst {
  const step = { title: vscode.l10n.t("Observe a Pool"), command: COMMANDS.observePool };
  return new NeedsFirst(vscode.l10n.t("No pool is observed yet."), step);
}
