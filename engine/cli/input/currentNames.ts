/** Finds out who runs in a cluster right now, so that `lanekeeper accept` can refuse what is well. */
import { WriterLock } from "../../io/files/writerLock.ts";
import { parseClusterAccess } from "../../io/network/access/clusterAccess.ts";
import { makeReport } from "../../judge/makeReport.ts";
import { namesFrom } from "../../observe/monitor/knownNames.ts";
import type { StoredNames } from "../../observe/monitor/store.ts";
import type { StoredCluster } from "../../service/state/folderIndex.ts";
import { namedClusters } from "../../service/watch/namedClusters.ts";
import { openCluster, readSessions } from "./checkCluster.ts";
import type { KeptOptions } from "./keptArguments.ts";

/** A watcher notes the time of its last reading every 15 s. */
const WATCHED_MS = 45_000;

/** From the memory of a watcher that runs, or else from a reading. Undefined if neither can tell. */
export async function currentNames(
  cluster: string,
  { folder, index }: StoredCluster,
  stored: StoredNames | undefined,
  options: KeptOptions,
): Promise<StoredNames | undefined> {
  const isWatched = new WriterLock(folder).isAnothers() && Date.now() - (index?.readAtMs ?? 0) < WATCHED_MS;
  if (isWatched && stored?.home !== undefined) return stored;

  const typed = { ...options, plane: "lan", cidr: [] } as const;
  const named = await namedClusters([cluster], typed);
  const [entry] = named.ok ? named.value : [];
  // The `--cluster-name` of a watcher is no address.
  if (entry?.given.ok === false || (entry === undefined && index?.name === cluster)) return undefined;

  const given = entry?.given.value ?? { addresses: [cluster], options: typed };
  const access = await parseClusterAccess(given.addresses, given.options);
  if (!access.ok) return undefined;

  const watched = await openCluster(access.value, given.options);
  try {
    const read = readSessions(watched);
    if (read === undefined) return undefined;
    const report = makeReport(read.readings, { isOneLook: true });
    return namesFrom({ report, incidents: watched.monitor.incidentsOf(read) });
  } finally {
    await watched.end();
  }
}
