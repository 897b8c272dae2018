/** Reads a live cluster once, with its federation, for the commands that act on all of it. */
import { existsSync } from "node:fs";
import { listed, t } from "../../base/message.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { parseClusterAccess } from "../../io/network/access/clusterAccess.ts";
import { makeReport } from "../../judge/makeReport.ts";
import { asOnePool } from "../../view/separation/declaredPools.ts";
import type { Report } from "../../view/report/report.ts";
import { WholeCluster } from "../../view/cluster/wholeCluster.ts";
import { problemText } from "../../service/advice/problemText.ts";
import { withDeadInstances } from "./askRing.ts";
import { listsOfMembers } from "./memberLists.ts";
import { looksLikeFile, sourcesOf, type RosterOptions } from "./rosterSource.ts";
import { WatchedCluster } from "../../service/watch/watchedCluster.ts";

export interface ReadClusterOptions extends RosterOptions {
  readonly onePool?: boolean;
}

export interface ReadCluster {
  readonly whole: WholeCluster;
  readonly report: Report;
}

/**
 * Fails unless every source answers, and all are of one cluster. `asksMembers` adds the lists of further members. Of a
 * ring, it then needs only one answer, and `whole` has just that, with the dead instances.
 */
export async function readCluster(
  options: ReadClusterOptions,
  { asksMembers = false } = {},
): Promise<Result<ReadCluster, string>> {
  const file = sourcesOf(options).find((source) => source === "-" || existsSync(source));
  if (file !== undefined)
    return fail(t`${file} isn't a live cluster. Give the URL or the gossip address of an agent.`);
  const mistyped = sourcesOf(options).find(looksLikeFile);
  if (mistyped !== undefined) return fail(t`there is no file ${mistyped}`);

  const access = await parseClusterAccess(sourcesOf(options), { plane: "lan", cidr: [], ...options });
  if (!access.ok) return access;

  const cluster = await WatchedCluster.open(access.value, {
    isOnePool: options.onePool === true,
    wantsFederation: () => true,
  });
  try {
    const ring = asksMembers ? await withDeadInstances(cluster.given) : undefined;
    if (ring !== undefined) {
      const alone = new WholeCluster({ view: ring }, []);
      return ok({ whole: alone, report: makeReport({ cluster: alone }) });
    }

    const failures = cluster.given.flatMap(({ view, problem }) =>
      view === undefined ? (problem ?? []) : [],
    );
    const found = cluster.reader.clusters();
    const { whole, readings } = found[0] ?? {};
    if (failures.length > 0 || whole === undefined) return fail(failures.map(problemText).join(" "));
    if (found.length > 1)
      return fail(
        t`${listed(found.map(({ main }) => main.pool.name))} aren't shown to be one cluster. Give one at a time.`,
      );

    const [own = { view: whole.own }, ...others] = whole.pools;
    const more = asksMembers
      ? await Promise.all(cluster.list().map((session) => listsOfMembers(session, whole)))
      : [];
    const all = new WholeCluster(own, [
      ...others,
      ...more.flat().map((view) => ({ view: options.onePool ? asOnePool(view) : view })),
    ]);
    return ok({ whole: all, report: makeReport({ ...readings, cluster: all }) });
  } finally {
    await cluster.end();
  }
}
