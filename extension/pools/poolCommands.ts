/** The commands that edit or remove a pool, or copy its metrics. None sends anything. */
import * as vscode from "vscode";
import { keyFingerprint, unreachable, usualClustersFile } from "../../engine/index.ts";
import { t } from "../../webview/l10n.ts";
import { COMMANDS } from "../contributions.ts";
import { onCommand } from "../workbench/log.ts";
import { cidrsProblem, splitCidrs } from "../observe/observeDraft.ts";
import { askText, showStatusMessage, pickOne } from "../workbench/quickInput.ts";
import type { Services } from "../services.ts";
import { showInformation } from "../workbench/showMessage.ts";
import { loadTools } from "../tools.ts";
import type { TreeRow } from "../trees/treeRow.ts";
import type { PoolsView } from "../trees/views.ts";
import { ENVIRONMENTS } from "./declaredPools.ts";
import type { KnownPool } from "./pool.ts";
import { chooseCluster, noPool, secretItem } from "./poolPick.ts";
import type { PoolSecrets } from "./secrets.ts";
import { POOLS_SETTING, type Sessions } from "./sessions.ts";

export function registerPoolCommands(services: Services, tree: PoolsView): void {
  const { sessions, secrets } = services;
  onCommand(COMMANDS.editPool, async (row?: TreeRow) => {
    const pool = await chooseCluster(services, sessions.ownPools(), row);
    if (pool !== undefined) await editPool(sessions, pool);
  });
  onCommand(COMMANDS.removePool, async (row?: TreeRow) => {
    const pool = await chooseCluster(services, sessions.ownPools(), row ?? tree.selection[0]);
    if (pool !== undefined) await removePool(sessions, secrets, pool);
  });
}

type Field = "name" | "environment" | "ranges";

/** Either a field that all ways into the cluster share, or a command about one of them. */
interface EditItem extends vscode.QuickPickItem {
  readonly field?: Field;
  readonly command?: string;
  readonly way?: KnownPool;
}

async function editPool(sessions: Sessions, pool: KnownPool): Promise<void> {
  const name = sessions.stored.nameOf(pool);
  const environment = pool.environment ?? t`not set`;
  const ways = sessions.poolsOfCluster(pool.id);
  const fields: readonly EditItem[] = [
    { label: t`Name`, description: name, field: "name" },
    {
      label: t`Environment`,
      description: environment,
      detail: t`production pools are marked as such and never joined`,
      field: "environment",
    },
    {
      label: t`IP ranges`,
      description: pool.confirmedCidrs.join(", "),
      detail: t`members outside of them are never pinged`,
      field: "ranges",
    },
    ...ways.map((way) => ({ ...secretItem(way), command: COMMANDS.setKey, way })),
    { label: t`Forget its key and token`, command: COMMANDS.forgetSecrets },
  ];

  const placeHolder = t`What do you want to change in ${name}? For another address, observe another pool.`;
  const chosen = await pickOne(fields, { placeHolder });
  if (chosen?.command !== undefined)
    await vscode.commands.executeCommand(chosen.command, { poolId: (chosen.way ?? pool).id });
  if (chosen?.field === undefined) return;

  const origin = sessions.originOf(pool.id);
  if (origin !== undefined) return openOrigin(pool, origin);
  const edited = await editField({ ...pool, name }, chosen.field);
  if (edited !== undefined) for (const way of ways) await sessions.update({ ...way, ...edited });
}

async function editField(pool: KnownPool, field: Field): Promise<Partial<KnownPool> | undefined> {
  switch (field) {
    case "name": {
      const name = await askText({
        prompt: t`Display name of the pool`,
        value: pool.name,
        validateInput: (value) => (value.trim() === "" ? t`Enter a name.` : undefined),
      });
      return name === undefined ? undefined : { name: name.trim() };
    }
    case "environment": {
      const items = ENVIRONMENTS.map((environment) => ({ label: environment, environment }));
      const chosen = await pickOne(items, { placeHolder: pool.name });
      return chosen === undefined ? undefined : { environment: chosen.environment };
    }
    case "ranges": {
      const text = await askText({
        prompt: t`IP ranges of the members, such as 10.1.0.0/16`,
        value: pool.confirmedCidrs.join(", "),
        validateInput: cidrsProblem,
      });
      return text === undefined ? undefined : { confirmedCidrs: splitCidrs(text) };
    }
    default:
      return unreachable(field);
  }
}

/** Forgets all ways into the cluster, with their keys and tokens. */
async function removePool(sessions: Sessions, secrets: PoolSecrets, pool: KnownPool): Promise<void> {
  const name = sessions.stored.nameOf(pool);
  if (sessions.get(pool.id) !== undefined)
    throw new Error(t`${name} is being observed. Detach from it first.`);
  const origin = sessions.originOf(pool.id);
  if (origin !== undefined) return openOrigin(pool, origin);
  const label = t`Remove ${name}`;
  const detail = t`Deletes its address, key, and token from this workspace. The pool itself doesn't change.`;
  const items = [{ label, detail }, { label: t`Keep Pool` }];
  const chosen = await pickOne(items, { placeHolder: pool.id });
  if (chosen !== items[0]) return;

  for (const { id } of sessions.poolsOfCluster(pool.id)) {
    if (sessions.get(id) !== undefined || sessions.originOf(id) !== undefined) continue;
    await secrets.forget(id);
    await sessions.forget(id);
  }
}

/** A pool from `clusters.yaml`, the settings or another extension can only be changed there. */
async function openOrigin({ name }: KnownPool, origin: string): Promise<void> {
  if (origin === usualClustersFile())
    return vscode.commands.executeCommand("vscode.open", vscode.Uri.file(origin));
  if (origin !== POOLS_SETTING)
    throw new Error(t`${name} comes from ${origin}. You can change it only there.`);
  showStatusMessage(t`${name} is defined in the setting lanekeeper.pools`);
  await vscode.commands.executeCommand("workbench.action.openSettings", POOLS_SETTING);
}

/**
 * The command *Copy Metrics as OpenMetrics*: the metrics of `lanekeeper observe --metrics`, for this window's
 * pools.
 */
export function registerPoolMetrics({ statuses }: Services): void {
  onCommand(COMMANDS.copyMetrics, async () => {
    const readings = statuses.clusters.flatMap(({ main, parts, report }) =>
      [main, ...parts].map(({ pool: { name, id }, mirror: { view, counters } }) => ({
        name,
        id,
        view,
        counters,
        report,
      })),
    );
    if (readings.length === 0) throw noPool();
    const { expositionText, poolFamilies } = await loadTools();
    await vscode.env.clipboard.writeText(expositionText(poolFamilies(readings)));
    showStatusMessage(t`Metrics of ${readings.map(({ name }) => name).join(", ")} copied`);
  });
}

/** AES-256, as `consul keygen` and `serf keygen` make them. */
const KEY_BYTES = 32;

/**
 * *Generate a New Gossip Key*: copies it to the clipboard only. It is written to no config, because agents'
 * configs cannot refer to a secret that is kept elsewhere, and the linter warns of keys in versioned files.
 */
export function registerGossipKeys(): void {
  onCommand(COMMANDS.newGossipKey, async () => {
    const key = crypto.getRandomValues(new Uint8Array(KEY_BYTES));
    await vscode.env.clipboard.writeText(Buffer.from(key).toString("base64"));
    const message = t`New gossip key copied (fingerprint ${keyFingerprint(key)}). It isn't saved anywhere, so store it with this pool's secrets. To rotate the key of a running pool, install the new key, use it, then remove the old one.`;
    void showInformation(message);
  });
}
