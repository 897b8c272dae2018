/**
 * `clusters.yaml` as the service reads it. The entries of each good reading are stored, so a file that is broken, empty or
 * half saved changes nothing, also after a restart. Entries hold no secrets, only the paths of their files.
 */
import path from "node:path";
import { t } from "../../base/message.ts";
import { ok, type Result } from "../../base/result.ts";
import { FolderStore, hashOf, usualClustersFile, usualStateFolder } from "../../io/files/stateFolder.ts";
import type { ClusterEntry } from "../../io/network/access/clusterEntry.ts";
import { readClustersFile, type ClustersFile } from "../../io/network/access/clustersFile.ts";
import type { StateOptions } from "./clusterFolder.ts";
import { warnOnce } from "./folderIndex.ts";

export type Entries = ClustersFile["entries"];

interface StoredEntries {
  readonly entries: readonly (readonly [string, Result<ClusterEntry, string>])[];
  /** Those that the file has lost, until their alerts have been ended. */
  readonly absent: StoredEntries["entries"];
}

export class LastGoodFile {
  readonly path: string;
  /** What is wrong with the file, if earlier entries stand in for it. */
  fault: string | undefined;
  private readonly store: FolderStore<Record<string, StoredEntries>>;
  private readonly part: string;

  /** `names` are those that the command was given; none for `--all`. */
  constructor(
    private readonly names: readonly string[],
    { clustersFile, stateDir }: StateOptions,
  ) {
    this.path = path.resolve(clustersFile ?? usualClustersFile());
    this.part = `entries-${hashOf(JSON.stringify([this.path, names.toSorted()]))}`;
    const folder = path.resolve(stateDir ?? usualStateFolder(), "service");
    this.store = new FolderStore(folder, { mayWrite: () => true, warn: warnOnce });
  }

  get entries(): Entries {
    return new Map(this.store.read(this.part)?.entries);
  }

  get absent(): Entries {
    return new Map(this.store.read(this.part)?.absent);
  }

  /** Stands in for `readClustersFile`. A bad entry keeps what it last had, if it ever was good. */
  readonly read = async (given?: string): Promise<Result<ClustersFile, string>> => {
    const file = await readClustersFile(given);
    const known = this.entries;
    this.fault = known.size > 0 ? this.faultOf(file) : undefined;
    if (this.fault !== undefined) return ok({ path: this.path, entries: known });
    if (!file.ok) return file;

    const entries = new Map(file.value.entries);
    for (const [name, entry] of entries) {
      const before = known.get(name);
      if (entry.ok || before?.ok !== true) continue;
      this.fault ??= entry.error;
      entries.set(name, before);
    }

    const watched = [...entries].filter(([name]) => this.names.length === 0 || this.names.includes(name));
    this.save(
      watched,
      [...this.absent, ...known].filter(([name]) => !entries.has(name)),
    );
    return ok({ path: this.path, entries });
  };

  /** For an absent entry that has been dealt with. */
  forget(name: string): void {
    this.save(
      [...this.entries],
      [...this.absent].filter(([other]) => other !== name),
    );
  }

  private faultOf(file: Result<ClustersFile, string>): string | undefined {
    if (!file.ok) return file.error;
    if (file.value.entries.size === 0) return t`${this.path} has no clusters`;

    const missing = this.names.find((name) => !file.value.entries.has(name));
    return missing && t`${this.path} has no entry ${missing}`;
  }

  private save(entries: StoredEntries["entries"], absent: StoredEntries["absent"]): void {
    const before = this.store.read(this.part) ?? { entries: [], absent: [] };
    if (JSON.stringify({ entries, absent }) !== JSON.stringify(before))
      this.store.write(this.part, { entries, absent });
  }
}
