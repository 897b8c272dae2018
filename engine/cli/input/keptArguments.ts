/** What `accept` and `history` both take: a cluster that a watcher keeps, and a duration. */
import path from "node:path";
import { InvalidArgumentError } from "commander";
import { listed, t } from "../../base/message.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { parseGoDurationMs } from "../../base/time.ts";
import { attachRequest } from "../../io/network/access/clusterAccess.ts";
import { entryRequests, withoutFiles } from "../../io/network/access/clusterEntry.ts";
import { readClustersFile } from "../../io/network/access/clustersFile.ts";
import {
  clustersFolder,
  findStoredCluster,
  findStoredEntry,
  storedNames,
  placeOf,
  placesOf,
  type StoredCluster,
} from "../../service/state/folderIndex.ts";

/** As Go writes a duration, or with days. In ms. */
export function parseDuration(text: string): number {
  const durationMs = parseGoDurationMs(text.replace(/^([\d.]+)d/, (_, days) => `${24 * Number(days)}h`));
  if (durationMs === undefined || durationMs <= 0)
    throw new InvalidArgumentError("Give a duration such as 30m, 4h or 2d.");
  return durationMs;
}

export interface KeptOptions {
  readonly stateDir?: string;
  readonly clustersFile?: string;
}

/** A name of `clusters.yaml` that no watcher has used yet gets a folder without an index. */
export async function findKept(
  cluster: string,
  options: KeptOptions,
): Promise<Result<StoredCluster, string>> {
  const root = clustersFolder(options.stateDir);
  const named = findStoredCluster(root, cluster, []);
  if (named.index !== undefined) return ok(named);

  const file = await readClustersFile(options.clustersFile);
  const entries = file.ok ? file.value.entries : undefined;
  const entry = entries?.get(cluster);
  if (entry !== undefined) {
    const requests = entry.ok ? await entryRequests(cluster, withoutFiles(entry.value)) : entry;
    return requests.ok
      ? ok(findStoredEntry(root, cluster, requests.value.flatMap(placesOf), "anyMember"))
      : requests;
  }

  const request = await attachRequest(cluster, { plane: "lan", cidr: [] }, {});
  const byPlace = findStoredCluster(
    root,
    undefined,
    [cluster, ...(request.ok ? [placeOf(request.value)] : [])],
    "anyMember",
  );
  if (byPlace.index !== undefined) return ok(byPlace);

  if (!file.ok) return file;

  const names = [...new Set([...(entries?.keys() ?? []), ...storedNames(root)])];
  const others = names.length === 0 ? "" : t` It has ${listed(names, 10)}.`;
  return fail(
    t`${path.dirname(root)} has no cluster ${cluster}.${others} For a watcher with another folder, add its --state-dir, and run this as its user or as root.`,
  );
}
