/**
 * The clusters that the user has named in `clusters.yaml`, as pools of this window. Only the user's own file is read, never
 * one of a workspace. Their secrets are read from the entry's files at each attach, and are never stored. No VS Code here.
 */
import { existsSync, unwatchFile, watchFile } from "node:fs";
import { SHOWN_SIZES, type JournalLog } from "../../engine/incidents/past/journalLog.ts";
import { givenId, usualClustersFile, type AttachRequest, type Decision } from "../../engine/index.ts";
import { loadTools, type Tools } from "../tools.ts";
import { poolId, seedText, type EntryAccess, type KnownApi, type KnownPool } from "./pool.ts";

export interface BadEntry {
  readonly name: string;
  /** With the line, and what to write. */
  readonly fault: string;
}

type Acceptances = InstanceType<Tools["SharedAcceptances"]>;

const WATCH_MS = 2_000;

export class NamedPools {
  readonly file = usualClustersFile();
  /** For each good entry, its first URL and its first gossip address. */
  clusters: readonly (readonly KnownPool[])[] = [];
  faults: readonly BadEntry[] = [];
  private shared = new Map<string, Acceptances>();

  get pools(): KnownPool[] {
    return this.clusters.flat();
  }

  /** The entry's pool that this one is, or is read along with. */
  get(id: string): KnownPool | undefined {
    return this.pools.find((pool) => pool.id === givenId(id));
  }

  /** Whether the file no longer has this pool of an entry. A broken entry, and a broken or empty file, remove nothing. */
  hasLost({ id, entry }: KnownPool): boolean {
    if (entry === undefined || this.get(id) !== undefined) return false;
    return this.clusters.length > 0 && !this.faults.some(({ name }) => name === entry);
  }

  /** The pool that stands for a lost one: of the same entry at a new first address, or of a renamed entry at the same. */
  successorOf(lost: KnownPool): KnownPool | undefined {
    const { pools } = this;
    return (
      pools.find(({ entry, api }) => entry === lost.entry && api?.kind === lost.api?.kind) ??
      pools.find((pool) => poolId(pool) === poolId(lost))
    );
  }

  /** Those in the state folder, which the entry shares with `lanekeeper accept` and its watchers. */
  acceptancesOf(name: string | undefined): Acceptances | undefined {
    return this.shared.get(name ?? "");
  }

  /** The journal in the entry's state folder. Throws if that can't be read. */
  async watchersLog(name: string | undefined): Promise<JournalLog | null> {
    const folder = this.acceptancesOf(name)?.folder;
    if (folder === undefined) return null;
    const log = (await loadTools()).readWatchersLog(folder, SHOWN_SIZES);
    if (!log.ok) throw new Error(log.error);
    return log.value;
  }

  /** What the state folder has accepted for the entries of these pools. */
  acceptances(observed: readonly KnownPool[]): Decision[] {
    const firsts = new Map(observed.toReversed().map(({ entry, id }) => [entry, givenId(id)]));
    return [...firsts].flatMap(([entry, pool]) =>
      (this.acceptancesOf(entry)?.active() ?? []).map((decision) => ({ ...decision, pool })),
    );
  }

  /** Reads the file now, and again whenever it changes, until the result is called. Without one, the tools aren't loaded. */
  watch(onRead: () => void): () => void {
    const read = (): void => void this.read().then(onRead);
    if (existsSync(this.file)) read();
    watchFile(
      this.file,
      { interval: WATCH_MS, persistent: false },
      ({ mtimeMs }, before) => mtimeMs !== before.mtimeMs && read(),
    );
    return () => unwatchFile(this.file);
  }

  /** Reads no secret, and contacts nobody. */
  async read(): Promise<void> {
    const { readClustersFile, entryRequests, withoutFiles, SharedAcceptances } = await loadTools();
    const file = await readClustersFile();
    const clusters: KnownPool[][] = [];
    const shared: typeof this.shared = new Map();
    const faults: BadEntry[] = file.ok ? [] : [{ name: "clusters.yaml", fault: file.error }];

    for (const [name, entry] of file.ok ? file.value.entries : []) {
      const requests = entry.ok ? await entryRequests(name, withoutFiles(entry.value)) : entry;
      if (!requests.ok) {
        faults.push({ name, fault: requests.error });
        continue;
      }
      clusters.push(requests.value.map((request) => poolOf(name, request)));
      shared.set(name, new SharedAcceptances(name, requests.value));
    }
    Object.assign(this, { clusters, faults, shared });
  }

  /** Undefined for a pool of no entry. Throws if the entry or one of its files can't be read. */
  async accessOf(pool: KnownPool): Promise<EntryAccess | undefined> {
    const named = this.get(pool.id);
    if (named === undefined) return undefined;

    const { readClustersFile, entryRequests } = await loadTools();
    const file = await readClustersFile();
    const entry = file.ok ? file.value.entries.get(named.name) : file;
    const requests = entry?.ok ? await entryRequests(named.name, entry.value) : entry;
    if (requests?.ok === false) throw new Error(`${named.name}: ${requests.error}`);

    // An entry that has just changed may have another cluster's secrets by now.
    const request = requests?.value.find((each) => poolOf(named.name, each).id === named.id);
    if (request === undefined) return { keys: [] };

    const { api, keys, keyFile, fallbacks, identity, seedMember, asksServers } = request;
    const isThere = seedText(pool) === seedText(named);
    return {
      keys,
      ...(keyFile !== undefined && { keyFile }),
      ...(asksServers === false && { asksServers }),
      ...(isThere && { fallbacks, identity, seedMember, ...(api && { api }) }),
    };
  }
}

/** Its id is no other pool's, so one from a workspace's settings gets nothing of the entry, even at the same address. */
function poolOf(name: string, request: AttachRequest): KnownPool {
  const { kind, plane, label, confirmedCidrs, environment, seed, via } = request;
  const api = knownApi(request);
  const location = { ...seed, plane, label, ...(api && { api }), ...(via && { via }) };
  return {
    ...location,
    id: `named/${name}/${poolId(location)}`,
    name,
    entry: name,
    kind,
    confirmedCidrs,
    ...(environment !== "unknown" && { environment }),
  };
}

function knownApi({ api }: AttachRequest): KnownApi | undefined {
  if (api === undefined) return undefined;
  if (api.kind === "kubernetes") return { kind: api.kind, context: api.context, target: api.target };
  return api.kind === "serfRpc" ? { kind: api.kind } : { kind: "consulHttp", url: api.url };
}
