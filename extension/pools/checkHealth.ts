/** *Check Pool Health…*: `lanekeeper check-pool` for the pools of a cluster, after the user has agreed. */
import { givenId, byTone, memberRow, missingRanges, type MemberRow } from "../../engine/index.ts";
import { makeReport } from "../../engine/judge/makeReport.ts";
import type { PageBlock, PingResult } from "../../engine/view/requests/checkResult.ts";
import { listed } from "../../engine/view/text/formatting.ts";
import { hasMerge, hasProblem, shareOf, toneOf } from "../../engine/view/report/report.ts";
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
import type { JudgedCluster } from "./poolStatuses.ts";

interface PoolResult extends PingResult {
  readonly name: string;
}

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
    const gossip = all.filter(({ api }) => api === undefined);
    const isPart =
      cluster !== undefined &&
      chosen.id !== givenId(cluster.main.pool.id) &&
      gossip.slice(1).includes(chosen);
    const wanted = isPart
      ? [chosen]
      : gossip.filter((pool, at) => at === 0 || isInRange(sessions.get(pool.id)));
    if (wanted.length === 0) throw needsGossip(chosen);

    const pools = wanted.map((pool) => gossipAccess(pool, sessions.get(pool.id)));
    if (!(await askToCheck(pools))) return;

    const results = await sessions.logins.keptDuring(() => checkInTurn(services, pools));
    const skipped = gossip.filter((pool) => !wanted.includes(pool)).map(({ name }) => name);
    if (results === undefined) return;

    const poolId = cluster?.main.pool.id ?? chosen.id;
    const atMs = Math.max(...results.map((result) => result.atMs));
    statuses.keepPings(poolId, {
      atMs,
      pools: results.map(({ name, examined }) => ({ ...examined, name })),
      skipped,
    });
    await showResult(poolId, { of: "health", atMs, blocks: blocksOf(results, skipped) });
  });
}

function blocksOf(results: readonly PoolResult[], skipped: readonly string[]): PageBlock[] {
  const worstFirst = results
    .map((result) => ({ ...result, tone: toneOf(makeReport({ examined: result.examined }).problems) }))
    .sort(byTone);
  const all = worstFirst.flatMap(({ name, blocks }): PageBlock[] => [
    { kind: "title", texts: [name] },
    ...blocks,
  ]);
  return skipped.length === 0
    ? all
    : [{ kind: "paragraph", texts: [t`Not checked: ${listed(skipped)}.`] }, ...all];
}

/** One pool after the other, so that the limit on requests holds for the cluster. Undefined if the user canceled. */
async function checkInTurn(
  { sessions, statuses }: Services,
  pools: readonly KnownPool[],
): Promise<PoolResult[] | undefined> {
  const results: PoolResult[] = [];
  for (const pool of pools) {
    const session = sessions.get(pool.id);
    const known = {
      lastSeen: new Map(membersOf(session).map(({ name, ip, port }) => [name, { ip, port }])),
      isOnePool: isMeantAsOnePool(pool, statuses.clusterOf(pool.id)),
      background: statuses.clusterOf(pool.id)?.readings.background,
      watched: session?.view,
    };

    const result = await cancellable(t`Checking ${pool.name}`, (cancel) =>
      sessions.check(pool, known, cancel),
    );
    if (result === undefined) return undefined;
    results.push({ ...result, name: pool.name });
  }
  return results;
}

/** Whether the pool answers, and all its members may be pinged. */
function isInRange(session: PoolSession | undefined): boolean {
  if (session?.view === undefined || session.isStuck) return false;
  const ips = membersOf(session).map(({ ip }) => ip);
  return session.role === "followed" || missingRanges(ips, session.pool.confirmedCidrs).length === 0;
}

function needsGossip({ id, name }: KnownPool): NeedsFirst {
  const message = t`${name} is read through an API, but the check needs gossip.`;
  return new NeedsFirst(message, t`Add Gossip Address…`, COMMANDS.observePool, [
    { poolId: id, adds: "gossip" },
  ]);
}

/** Whether the user has said that the pool's groups belong together, and no merge or question remains. */
function isMeantAsOnePool({ id }: KnownPool, cluster: JudgedCluster | undefined): boolean {
  const pool = cluster?.whole?.pools.find(({ view }) => view.info.id === id);
  if (cluster === undefined || pool === undefined) return false;
  const share = shareOf(cluster.report, pool.view);
  return pool.meant.length > 0 && !hasMerge(share) && !hasProblem(share, "question");
}

/** The members whose addresses are known, including failed ones that gossip has forgotten. */
function membersOf(session: PoolSession | undefined): MemberRow[] {
  const view = session?.view;
  if (view === undefined) return [];
  return Array.from({ length: view.count }, (_, id) => memberRow(view, id)).filter(({ ip }) => ip !== "");
}

/** How to reach the pool's gossip ports. Throws if this window can't. */
function gossipAccess(pool: KnownPool, session: PoolSession | undefined): KnownPool {
  const members = membersOf(session);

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
