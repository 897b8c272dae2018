/** *Check Pool Health…*: `lanekeeper check-pool` for the pools of a cluster, after the user has agreed. */
import { membersWithAddress, planHealthCheck, runHealthCheck } from "../../engine/index.ts";
import { listed } from "../../engine/view/text/formatting.ts";
import { t, textOf } from "../../webview/l10n.ts";
import { COMMANDS } from "../contributions.ts";
import { showResult } from "../workbench/documents.ts";
import { NeedsFirst, onCommand } from "../workbench/log.ts";
import { askInDialog, cancellable } from "../workbench/quickInput.ts";
import type { Services } from "../services.ts";
import { loadTools } from "../tools.ts";
import { seedText, type KnownPool } from "./pool.ts";
import { chooseCluster, type PoolArgument } from "./poolPick.ts";
import type { PoolSession } from "./poolSession.ts";

export function registerCheckHealth(services: Services): void {
  const { sessions, statuses } = services;
  onCommand(COMMANDS.checkHealth, async (about?: PoolArgument) => {
    const known = [...sessions.list().map(({ pool }) => pool), ...sessions.detachedPools()];
    const chosen = await chooseCluster(services, known, about);
    if (chosen === undefined) return;

    const cluster = statuses.clusterOf(chosen.id);
    const all =
      cluster === undefined
        ? sessions.poolsOfCluster(chosen.id)
        : [cluster.main, ...cluster.parts].map(({ pool }) => pool);
    const plan = planHealthCheck(all, chosen, cluster);
    if (plan.pools.length === 0) throw needsGossip(chosen);

    const pools = plan.pools.map((pool) => withTestClusterAccess(pool, sessions.get(pool.id)));
    if (!(await askToCheck(pools))) return;

    const result = await sessions.logins.keptDuring(() =>
      runHealthCheck(
        { ...plan, pools },
        () => statuses.clusterOf(chosen.id),
        (pool, known) =>
          cancellable(t`Checking ${pool.name}`, (cancel) => sessions.check(pool, known, cancel)),
      ),
    );
    if (result === undefined) return;

    const poolId = cluster?.main.pool.id ?? chosen.id;
    statuses.keepPings(poolId, result.pings);
    await showResult(poolId, { of: "health", atMs: result.pings.atMs, blocks: result.blocks });
  });
}

function needsGossip({ id, name }: KnownPool): NeedsFirst {
  const message = t`${name} is read through an API, but the check needs gossip.`;
  return new NeedsFirst(message, t`Add Gossip Address…`, COMMANDS.observePool, [
    { poolId: id, adds: "gossip" },
  ]);
}

/** Built-in members are followed from inside, so their gossip ports must be looked up. Throws if this window can't reach them. */
function withTestClusterAccess(pool: KnownPool, session: PoolSession | undefined): KnownPool {
  if (session?.role !== "followed") return pool;

  const members = membersWithAddress(session);
  const info = session.view?.info;
  if (info?.attach !== "cluster" || info.encrypted === true)
    throw new Error(t`Only a test cluster on loopback and without encryption can be checked from here.`);

  // The members of a test cluster are our own, so their loopback ranges need no confirmation.
  const { ip: host = pool.host, port = pool.port } = members.find(({ state }) => state === "alive") ?? {};
  const ranges = new Set(
    members.map(({ ip }) => ip.replace(/\d+$/, "0/24")).filter((range) => range.startsWith("127.")),
  );
  return { ...pool, host, port, confirmedCidrs: [...ranges], testCluster: info.testCluster };
}

async function askToCheck(pools: readonly KnownPool[]): Promise<boolean> {
  const { describeCheck, refusalToCheck } = await loadTools();
  const [refusal] = pools.flatMap((pool) => refusalToCheck({ ...pool, seeds: [pool], keys: [] }) ?? []);
  if (refusal !== undefined) throw new Error(t`${refusal.message} ${refusal.advice}`);

  // The members of a test cluster are the user's own.
  if (pools.every(({ testCluster }) => testCluster !== undefined)) return true;

  const seeds = pools.map(seedText).join(", ");
  const ranges = [...new Set(pools.flatMap(({ confirmedCidrs }) => confirmedCidrs))];
  const contacted =
    ranges.length === 0
      ? t`Only ${seeds} is contacted. To check the other members too, edit the pool's IP ranges.`
      : t`Only ${seeds} and members in ${ranges.join(", ")} are contacted.`;
  const method = new Set(
    pools.flatMap(({ kind }) => describeCheck(kind).map((sentence) => textOf(sentence))),
  );

  const question = t`Check the health of ${listed(pools.map(({ name }) => name))}?`;
  return askInDialog(question, [...method, contacted].join("\n\n"), t`Send Pings`);
}
