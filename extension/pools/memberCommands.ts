/** The commands for pools and members. From the palette they get no argument, and ask the user instead. */
import * as vscode from "vscode";
import {
  givenId,
  escapeControlChars,
  isGiven,
  keyFingerprint,
  memberRow,
  usualClustersFile,
} from "../../engine/index.ts";
import { t } from "../../webview/l10n.ts";
import { ALL_POOLS, pageOf, PAGES, type Page } from "../../webview/protocol.ts";
import { PAGE_TITLES } from "../../webview/words.ts";
import { COMMANDS, VIEWS } from "../contributions.ts";
import type { DashboardTarget } from "../dashboard/dashboardPanel.ts";
import type { Dashboards } from "../dashboard/dashboards.ts";
import { NeedsFirst, onCommand } from "../workbench/log.ts";
import { askInNotification, askText, chooseOne, showStatusMessage } from "../workbench/quickInput.ts";
import type { Services } from "../services.ts";
import type { TreeRow } from "../trees/treeRow.ts";
import type { PoolsView } from "../trees/views.ts";
import { type KnownPool } from "./pool.ts";
import { chooseCluster, choosePool, secretItem } from "./poolPick.ts";
import { keyProblem, parseGossipKey, type PoolSecrets } from "./secrets.ts";
import { detachPool, type Sessions } from "./sessions.ts";

export function registerMemberCommands(services: Services, dashboards: Dashboards, tree: PoolsView): void {
  const { sessions, statuses, secrets, log } = services;

  onCommand(COMMANDS.detachPool, (row?: TreeRow) => detach(services, row));

  onCommand(COMMANDS.openDashboard, async (row?: TreeRow & DashboardTarget) => {
    const pools = attachedPools(sessions).filter(({ id }) => statuses.get(id)?.partOf === undefined);
    // From the palette with several pools, open the page of all pools instead of asking.
    const poolId = row?.poolId ?? (pools.length > 1 ? ALL_POOLS : (await choosePool(pools, row))?.id);
    if (poolId !== undefined) await dashboards.open(poolId, row ?? {});
  });

  onCommand(COMMANDS.turnPage, (page?: string) => turnPage(dashboards, page));

  onCommand(COMMANDS.setKey, (row?: TreeRow) => setKey(services, row));

  onCommand(COMMANDS.forgetSecrets, async (row?: TreeRow) => {
    const pool = await chooseCluster(services, sessions.ownPools(), row);
    for (const { id } of pool === undefined ? [] : sessions.poolsOfCluster(pool.id))
      await secrets.forgetWithOriginals(id);
  });

  onCommand(COMMANDS.copyAddress, (row?: TreeRow, rows?: readonly TreeRow[]) =>
    copyMembers(sessions, rows ?? (row === undefined ? tree.selection : [row]), "address"),
  );
  onCommand(COMMANDS.copyName, (row?: TreeRow, rows?: readonly TreeRow[]) =>
    copyMembers(sessions, rows ?? (row === undefined ? [] : [row]), "name"),
  );

  onCommand(COMMANDS.showLog, () => log.show());
}

/** Detaches the whole cluster. On the row of one of its parts, takes only that part out. */
async function detach(services: Services, row: TreeRow | undefined): Promise<void> {
  const { sessions, statuses } = services;
  const pool = await chooseCluster(services, attachedPools(sessions), row);
  const cluster = pool && statuses.clusterOf(pool.id);
  if (pool === undefined || cluster === undefined) return;

  const { main, parts } = cluster;
  const isPart =
    pool.id !== givenId(main.pool.id) && (row?.contextValue !== undefined || main.role === "followed");
  for (const { id } of isPart ? [pool] : [...parts, main].map((each) => each.pool).filter(isGiven))
    await detachPool(sessions, id);

  // A way that is still observed has another row, so it is no longer stored with this one.
  await sessions.storeCluster(
    sessions.stored.aliasesOf(pool.id).filter((id) => sessions.get(id) === undefined),
  );
}

/** Alt+1 and so on pass the page; from the palette, the user picks one. */
async function turnPage(dashboards: Dashboards, page: string | undefined): Promise<void> {
  const chosen = pageOf(page) ?? (await choosePage());
  if (chosen === undefined) return;
  const panel = dashboards.inFront;
  if (panel === undefined)
    throw new NeedsFirst(t`No dashboard is active.`, t`Open Dashboard`, COMMANDS.openDashboard);
  panel.reveal({ page: chosen });
}

async function choosePage(): Promise<Page | undefined> {
  return chooseOne(PAGES, t`Which page?`, (page) => ({
    label: PAGE_TITLES[page],
    description: `Alt+${PAGES.indexOf(page) + 1}`,
  }));
}

function attachedPools(sessions: Sessions): readonly KnownPool[] {
  return sessions.given().map(({ pool }) => pool);
}

/**
 * Sets the gossip key, or the token if the pool is observed through an API. An observed pool is attached
 * again, as a guest.
 */
async function setKey(services: Services, row: TreeRow | undefined): Promise<void> {
  const { sessions, secrets } = services;
  const chosen = await chooseCluster(services, sessions.ownPools(), row);
  if (chosen === undefined) return;

  const pool = await chooseOne(
    row === undefined ? sessions.poolsOfCluster(chosen.id) : [chosen],
    t`Which secret?`,
    secretItem,
  );
  if (pool === undefined) return;

  const named = { ...pool, name: sessions.stored.nameOf(pool) };
  if (sessions.originOf(pool.id) === usualClustersFile()) return showSecretFile(pool);

  const stored = pool.api === undefined ? await typeKey(named, secrets) : await typeToken(named, secrets);
  if (stored === undefined) return;

  // A member learns a new key from its pool, but the pools that are read along with it don't.
  if (sessions.get(pool.id) !== undefined) {
    await detachPool(sessions, pool.id);
    await sessions.attach(pool);
  }
  showStatusMessage(stored);
}

/** A named cluster gets no stored secret, so that it is read here as it is on the command line. */
async function showSecretFile({ name, api }: KnownPool): Promise<void> {
  const ofApi = api?.kind === "serfRpc" ? "auth-file" : "token-file";
  const option = api === undefined ? "key-file" : ofApi;
  const text = t`${name} gets its secrets from the files that clusters.yaml names. Save this one in a file, and give its path as \`${option}\` there.`;
  if (await askInNotification(text, t`Open clusters.yaml`))
    await vscode.commands.executeCommand("vscode.open", vscode.Uri.file(usualClustersFile()));
}

async function typeKey(pool: KnownPool, secrets: PoolSecrets): Promise<string | undefined> {
  const typed = await askText({
    title: t`Set Gossip Key`,
    prompt: t`Gossip key of ${pool.name} in base64`,
    password: true,
    validateInput: keyProblem,
  });
  const key = parseGossipKey(typed ?? "");
  if (typed === undefined || !key.ok) return undefined;
  await secrets.store(pool.id, typed);
  return t`Key ${keyFingerprint(key.value)} stored`;
}

async function typeToken(pool: KnownPool, secrets: PoolSecrets): Promise<string | undefined> {
  const typed = await askText({
    title: t`Set Token`,
    prompt: t`ACL token or RPC auth key of ${pool.name}`,
    password: true,
  });
  if (typed === undefined || typed.trim() === "") return undefined;
  await secrets.storeToken(pool.id, typed);
  return t`Token stored`;
}

function noMembers(): NeedsFirst {
  return new NeedsFirst(t`No member is selected in the Pools view.`, t`Show Pools`, `${VIEWS.pools}.focus`);
}

async function copyMembers(
  sessions: Sessions,
  rows: readonly TreeRow[],
  what: "address" | "name",
): Promise<void> {
  const lines = rows.flatMap(({ poolId, member }) => {
    const view = sessions.get(poolId)?.view;
    return view === undefined || member === undefined ? [] : [memberRow(view, member)[what]];
  });
  if (lines.length === 0) throw noMembers();
  await vscode.env.clipboard.writeText(lines.map((line) => escapeControlChars(line)).join("\n"));
}
