/** Observes the clusters of `clusters.yaml`, and follows that file as the service does. */
import { t } from "../../webview/l10n.ts";
import type { Dashboards } from "../dashboard/dashboards.ts";
import type { Services } from "../services.ts";
import type { KnownPool } from "./pool.ts";
import { requireNetwork } from "./sessions.ts";

/** The user has confirmed its ranges in `lanekeeper connect`, and its secrets are in files. */
export function observeNamed(sessions: Services["sessions"], pool: KnownPool): Promise<string | undefined> {
  requireNetwork();
  return sessions.logins.keptDuring(async () => {
    if (!(await sessions.logins.confirm(pool))) return undefined;
    const problem = await sessions.logins.open(pool);
    if (problem !== undefined) throw new Error(t`${problem.message} ${problem.advice}`);
    return (await sessions.attach(pool)).pool.id;
  });
}

/** Goes on with a named cluster whose entry was renamed or has a new first address, and stops observing one that was removed. */
export async function followEntries({ sessions, statuses }: Services, dashboards: Dashboards): Promise<void> {
  const { namedPools } = sessions;
  const lost = sessions.given().flatMap(({ pool }) => (namedPools.hasLost(pool) ? pool : []));
  // Two names at once would look like two clusters that have merged.
  await Promise.all(lost.map(({ id }) => sessions.detach(id)));

  const moved = new Map<string, string>();
  for (const pool of lost) {
    const successor = namedPools.successorOf(pool);
    if (successor === undefined) continue;

    await sessions.stored.add(successor.id, pool.id);
    const observed = await observeNamed(sessions, successor);
    if (observed !== undefined) moved.set(pool.id, observed);
  }

  // Until a new gossip address has answered, the API is the cluster's main pool, and a dashboard would stay with that.
  for (const id of moved.values()) await sessions.get(id)?.settled();
  for (const [before, id] of moved) {
    if (!dashboards.close(before)) continue;
    statuses.renew();
    await dashboards.open(id, { keepsFocus: true });
  }
}
