/**
 * Joining a pool as an observer: checks that joining is allowed, asks for a name, explains the
 * consequences, and has the user type the pool's name as consent. Only then does a member replace the guest. A test cluster
 * needs no consent.
 */
import { hostname } from "node:os";
import * as vscode from "vscode";
import { MEMBER_NAME, refusalOfPool } from "../../engine/index.ts";
import { t } from "../../webview/l10n.ts";
import { COMMANDS, SETTINGS } from "../contributions.ts";
import { onCommand } from "../workbench/log.ts";
import { poolInfo, type KnownPool } from "../pools/pool.ts";
import { chooseCluster, type ObserveArgument, type PoolArgument } from "../pools/poolPick.ts";
import type { Sessions } from "../pools/sessions.ts";
import { askText, cancellable, askInDialog } from "../workbench/quickInput.ts";
import type { Services } from "../services.ts";
import { readSettings } from "../workbench/settings.ts";
import { showInformation } from "../workbench/showMessage.ts";

export function registerJoin(services: Services): void {
  const { sessions, statuses } = services;
  onCommand(COMMANDS.joinPool, async (row?: PoolArgument) => {
    if (!readSettings().allowsMember) throw new Error(forbidden());
    const guests = sessions.named().flatMap(({ role, pool }) => (role === "guest" ? pool : []));
    const chosen = await chooseCluster(services, guests, row);
    if (chosen === undefined) return;

    const refusal = refusalOfPool({ ...poolInfo(chosen), name: sessions.stored.nameOf(chosen) });
    if (refusal !== undefined) return void showInformation(t`${refusal.message} ${refusal.advice}`);

    const pool = chosen.api === undefined ? chosen : await addGossipAddress(sessions, chosen);
    const hasWan = statuses.clusterOf(chosen.id)?.parts.some((part) => part.pool.poolType === "wan");
    if (pool !== undefined) await joinPool(sessions, pool, hasWan === true);
  });
}

async function addGossipAddress(sessions: Sessions, api: KnownPool): Promise<KnownPool | undefined> {
  const about: ObserveArgument = { poolId: api.id, adds: "gossip" };
  const added = await vscode.commands.executeCommand<string | undefined>(COMMANDS.observePool, about);
  return sessions.get(added ?? "")?.pool;
}

async function joinPool(sessions: Sessions, pool: KnownPool, hasWan: boolean): Promise<void> {
  const cluster = sessions.stored.nameOf(pool);
  const name = await askName(cluster);
  if (name === undefined) return;
  const answer = await cancellable(
    t`Checking whether ${cluster} can be joined. Nothing is joined yet`,
    (cancel) => sessions.planJoin(pool, name, cancel),
  );
  if (answer === undefined) return;
  if (!answer.ok) throw new Error(t`${answer.problem.message} ${answer.problem.advice}`);
  const { planned } = answer;
  const isTest = pool.testCluster !== undefined;
  if (isTest || (await hasConsent(cluster, planned.plan, hasWan))) await sessions.join(pool, planned);
  else await planned.drop();
}

function askName(cluster: string): Thenable<string | undefined> {
  return askText({
    title: t`Join ${cluster} as Observer`,
    prompt: t`Name under which all members will list this machine. Nothing is joined yet`,
    value: `observer-${hostname().replace(/[^A-Za-z0-9-]/g, "-")}`,
    validateInput: (value) =>
      MEMBER_NAME.test(value) ? undefined : t`Use up to 128 letters, digits, dots, and dashes.`,
  });
}

/**
 * Asks twice, so that no one joins by accident: a modal dialog with all consequences, then the pool's name.
 */
async function hasConsent(
  cluster: string,
  plan: { readonly name: string; readonly consequences: string },
  hasWan: boolean,
): Promise<boolean> {
  const wan = hasWan ? [t`The WAN pool admits only servers, so Lanekeeper observes it as a guest.`] : [];
  const detail = [...plan.consequences.split("\n"), ...wan].join("\n\n");
  if (!(await askInDialog(t`Join ${cluster} as ${plan.name}?`, detail, t`Continue…`))) return false;
  const typed = await askText({
    title: t`Join ${cluster} as ${plan.name}`,
    prompt: t`Type “${cluster}” to join it now`,
    validateInput: (value) => (value === cluster ? undefined : t`To join, enter exactly ${cluster}.`),
  });
  return typed === cluster;
}

function forbidden(): string {
  return t`Joining pools is turned off on this machine (lanekeeper.${SETTINGS.allowMember}). Observe as a guest instead: it shows the members and adds none.`;
}
