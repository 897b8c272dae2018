/**
 * Joining a pool as an observer, and leaving it. Joining checks that it is allowed, asks for a name, explains the
 * consequences, and has the user type the pool's name as consent. Only then does a member replace the guest. A test
 * cluster needs no consent.
 */
import { hostname } from "node:os";
import * as vscode from "vscode";
import { MEMBER_NAME, givenId, refusalOfPool, type JoinPlan } from "../../engine/index.ts";
import { knownMergesIn } from "../../engine/view/report/report.ts";
import { t } from "../../webview/l10n.ts";
import { COMMANDS, SETTINGS } from "../contributions.ts";
import { onCommand } from "../workbench/log.ts";
import { poolId, poolInfo, type KnownPool } from "../pools/pool.ts";
import { chooseCluster, type ObserveArgument, type PoolArgument } from "../pools/poolPick.ts";
import type { PoolSession } from "../pools/poolSession.ts";
import { whileLeaving, type Sessions } from "../pools/sessions.ts";
import { askText, cancellable, askInDialog, askInNotification, chooseOne } from "../workbench/quickInput.ts";
import type { Services } from "../services.ts";
import { readSettings } from "../workbench/settings.ts";
import { showInformation } from "../workbench/showMessage.ts";

/** A member stays in the list until the guest that replaces it has an answer. */
const leaving = new WeakSet<PoolSession>();

export function registerJoin(services: Services): void {
  onCommand(COMMANDS.joinPool, (row?: PoolArgument) => join(services, row));
  onCommand(COMMANDS.leavePool, (row?: PoolArgument) => leave(services, row));
}

async function join(services: Services, row: PoolArgument | undefined): Promise<void> {
  const { sessions } = services;
  if (!readSettings().allowsMember) throw new Error(forbidden());
  const observed = sessions.given().flatMap(({ role, pool }) => (role === "followed" ? [] : pool));
  const chosen = await chooseCluster(services, observed, row);
  if (chosen === undefined) return;

  const cluster = sessions.stored.nameOf(chosen);
  if (sessionsOf(services, chosen).some(({ view }) => view?.info.attach === "member"))
    return void showInformation(t`Lanekeeper has already joined ${cluster}.`);

  // The member list that a join checks may no longer show a merge that the report remembers.
  const report = services.statuses.clusterOf(chosen.id)?.report;
  if (report !== undefined && knownMergesIn(report).length > 0)
    return void showInformation(
      t`${cluster} can't be joined until it is separated from the pool that it has merged with. Keep observing it as a guest.`,
    );

  const pool = await poolToJoin(services, chosen);
  if (pool !== undefined) await joinPool(sessions, pool);
}

async function leave(services: Services, row: PoolArgument | undefined): Promise<void> {
  const { sessions } = services;
  const observed = sessions.given().map(({ pool }) => pool);
  const chosen = await chooseCluster(services, observed, row);
  const member = chosen && sessionsOf(services, chosen).find(({ role }) => role === "member");
  if (member === undefined || leaving.has(member)) return;

  leaving.add(member);
  await whileLeaving(member, () => sessions.leave(member)).finally(() => leaving.delete(member));
}

function sessionsOf({ sessions, statuses }: Services, { id }: KnownPool): PoolSession[] {
  const cluster = statuses.clusterOf(id);
  return cluster === undefined ? [sessions.get(id) ?? []].flat() : [cluster.main, ...cluster.parts];
}

/** A pool of the chosen cluster that may be joined by its gossip port. If there is none, the user is told why. */
async function poolToJoin(services: Services, chosen: KnownPool): Promise<KnownPool | undefined> {
  const { sessions } = services;
  const refusal = refusalOfPool({ ...poolInfo(chosen), name: sessions.stored.nameOf(chosen) });
  if (refusal === undefined) return chosen.api === undefined ? chosen : addGossipAddress(sessions, chosen);

  const text = t`${refusal.message} ${refusal.advice}`;
  const mayJoinLan = refusalOfPool({ ...poolInfo(chosen), plane: "lan" }) === undefined;
  if (!mayJoinLan) return void showInformation(text);
  return (await askInNotification(text, t`Join a LAN Pool…`)) ? chooseLanPool(services, chosen) : undefined;
}

/** A LAN pool that is only read along with the WAN pool becomes a way of its own: only those can be joined and left. */
async function chooseLanPool(services: Services, wan: KnownPool): Promise<KnownPool | undefined> {
  const { sessions, secrets } = services;
  const pools = sessionsOf(services, wan).map(({ pool }) => pool);
  const lans = pools.filter(({ plane, api }) => plane === "lan" && api === undefined);
  if (lans.length === 0) return addGossipAddress(sessions, wan);

  const lan = await chooseOne(lans, t`Which pool?`, ({ name }) => ({ label: name }));
  if (lan === undefined || givenId(lan.id) === lan.id) return lan;

  const way = { ...lan, id: poolId(lan) };
  const [key = []] = await sessions.keysOf(lan);
  await secrets.store(way.id, Buffer.from(key).toString("base64"));
  await sessions.stored.add(wan.id, way.id);
  await (await sessions.attach(way)).settled();
  return way;
}

async function addGossipAddress(sessions: Sessions, known: KnownPool): Promise<KnownPool | undefined> {
  const about: ObserveArgument = { poolId: known.id, adds: "gossip" };
  const added = await vscode.commands.executeCommand<string | undefined>(COMMANDS.observePool, about);
  return sessions.get(added ?? "")?.pool;
}

async function joinPool(sessions: Sessions, pool: KnownPool): Promise<void> {
  const name = await askName();
  if (name === undefined) return;

  const answer = await cancellable(
    t`Checking whether ${pool.name} can be joined. Nothing is joined yet`,
    (cancel) => sessions.planJoin(pool, name, cancel),
  );
  if (answer === undefined) return;
  if (!answer.ok) throw new Error(t`${answer.problem.message} ${answer.problem.advice}`);

  const { planned } = answer;
  const isTest = pool.testCluster !== undefined;
  if (isTest || (await hasConsent(planned.plan))) await sessions.join(pool, planned);
  else await planned.drop();
}

function askName(): Thenable<string | undefined> {
  return askText({
    title: t`Join as Observer, to see who suspects whom`,
    prompt: t`Name under which all members will list this machine. Nothing is joined yet`,
    value: `observer-${hostname().replace(/[^A-Za-z0-9-]/g, "-")}`,
    validateInput: (value) =>
      MEMBER_NAME.test(value) ? undefined : t`Use up to 128 letters, digits, dots, and dashes.`,
  });
}

/**
 * Asks twice, so that no one joins by accident: a modal dialog with all consequences, then the pool's name.
 */
async function hasConsent({ pool, name, consequences }: JoinPlan): Promise<boolean> {
  const detail = consequences.replaceAll("\n", "\n\n");
  if (!(await askInDialog(t`Join ${pool} as ${name}?`, detail, t`Continue…`))) return false;
  const typed = await askText({
    title: t`Join ${pool} as ${name}`,
    prompt: t`Type “${pool}” to join it now`,
    validateInput: (value) => (value === pool ? undefined : t`To join, enter exactly ${pool}.`),
  });
  return typed === pool;
}

function forbidden(): string {
  return t`Joining pools is turned off on this machine (lanekeeper.${SETTINGS.allowMember}). Observe as a guest instead: it shows the members and adds none.`;
}
