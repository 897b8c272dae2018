/** *Check Pool Health…*: `lanekeeper check-pool` for a pool of this window, after the user has agreed. */
import { hasReason, memberRow, type MemberRow, type WholeCluster } from "../../engine/index.ts";
import { listed } from "../../engine/view/formatting.ts";
import { t, textOf } from "../../webview/l10n.ts";
import { COMMANDS } from "../contributions.ts";
import { showResult } from "../documents.ts";
import { onCommand } from "../log.ts";
import { askInDialog, cancellable } from "../quickInput.ts";
import type { Services } from "../services.ts";
import { loadTools } from "../tools.ts";
import { seedText, type KnownPool } from "./pool.ts";
import { choosePool, type PoolArgument } from "./poolPick.ts";
import type { PoolSession } from "./poolSession.ts";

export function registerCheckHealth({ sessions, statuses }: Services): void {
  onCommand(COMMANDS.checkHealth, async (about?: PoolArgument) => {
    const pools = [...sessions.list().map(({ pool }) => pool), ...sessions.detachedPools()];
    const chosen = await choosePool(pools, about, sessions.inFront);
    if (chosen === undefined) return;

    const session = sessions.get(chosen.id);
    const members = membersOf(session);
    const pool = gossipAccess(chosen, session, members);
    if (!(await askToCheck(pool))) return;

    const lastSeen = new Map(members.map(({ name, ip, port }) => [name, { ip, port }]));
    const cluster = statuses.clusterOf(pool.id);
    const clusterSessions = cluster === undefined ? [] : [cluster.main, ...cluster.parts];
    const isOnePool = isMeantAsOnePool(pool, cluster?.whole);
    const result = await cancellable(t`Checking ${pool.name}`, (cancel) =>
      sessions.logins.keptDuring(() => sessions.check(pool, lastSeen, isOnePool, cancel)),
    );
    if (result === undefined) return;

    await showResult(cluster?.main.pool.id ?? pool.id, {
      ...result,
      blocks: [{ kind: "title", texts: [scopeText(pool, clusterSessions)] }, ...result.blocks],
    });
  });
}

/** Whether the user has said that the pool's groups belong together, and no merge or question remains. */
function isMeantAsOnePool({ id }: KnownPool, cluster: WholeCluster | undefined): boolean {
  const pool = cluster?.pools.find(({ view }) => view.info.id === id);
  return pool !== undefined && pool.meant.length > 0 && !hasReason(pool.verdict, "merge", "question");
}

function scopeText(pool: KnownPool, clusterSessions: readonly PoolSession[]): string {
  const unchecked = new Set(clusterSessions.map((session) => session.pool.name));
  unchecked.delete(pool.name);
  return unchecked.size === 0
    ? t`Checked ${pool.name}.`
    : t`Checked only ${pool.name}, not ${listed([...unchecked])}. To check another pool, right-click it in the sidebar.`;
}

/** The members whose addresses are known, including failed ones that gossip has forgotten. */
function membersOf(session: PoolSession | undefined): MemberRow[] {
  const view = session?.view;
  if (view === undefined) return [];
  return Array.from({ length: view.count }, (_, id) => memberRow(view, id)).filter(({ ip }) => ip !== "");
}

/** How to reach the pool's gossip ports. Throws if this window can't. */
function gossipAccess(
  pool: KnownPool,
  session: PoolSession | undefined,
  members: readonly MemberRow[],
): KnownPool {
  if (pool.api !== undefined)
    throw new Error(t`${pool.name} is read through an API, but the check needs gossip. Observe it at the
      gossip address of a member, and check that.`);

  if (session?.role !== "followed") {
    // The address that was typed may be down, while other members answer.
    const answering = session?.view?.reporters.find(({ problem }) => problem === undefined)?.address;
    const member = members.find(({ address }) => address === answering);
    return member === undefined || session?.role === "member"
      ? pool
      : { ...pool, host: member.ip, port: member.port };
  }

  const info = session.view?.info;
  if (info?.attach !== "cluster" || info.encrypted === true)
    throw new Error(t`Only a test cluster on loopback and without encryption can be checked from here.`);

  // The members of a test cluster are our own, so their loopback ranges need no confirmation.
  const { ip: host = pool.host, port = pool.port } = members.find(({ state }) => state === "alive") ?? {};
  const ranges = new Set(
    members.map(({ ip }) => ip.replace(/\d+$/, "0/24")).filter((range) => range.startsWith("127.")),
  );
  return { ...pool, host, port, confirmedCidrs: [...ranges] };
}

async function askToCheck(pool: KnownPool): Promise<boolean> {
  const { describeCheck, refusalToCheck } = await loadTools();
  const refusal = refusalToCheck({ ...pool, seeds: [pool], keys: [] });
  if (refusal !== undefined) throw new Error(t`${refusal.message} ${refusal.advice}`);
  const contacted =
    pool.confirmedCidrs.length === 0
      ? t`Only ${seedText(pool)} is contacted. To check the other members too, edit the pool's IP ranges.`
      : t`Only ${seedText(pool)} and members in ${pool.confirmedCidrs.join(", ")} are contacted.`;
  const detail = [...describeCheck(pool.kind).map((sentence) => textOf(sentence)), contacted];
  return askInDialog(t`Check the health of ${pool.name}?`, detail.join("\n\n"), t`Send Pings`);
}
