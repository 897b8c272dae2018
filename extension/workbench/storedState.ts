/**
 * Wraps VS Code's key-value stores (`workspaceState` and `globalState`), so that an older release of Lanekeeper
 * doesn't misread or overwrite what a newer one has stored. Each entry (a key such as `lanekeeper.knownPools`) has a
 * format version. An entry with a newer version than ours reads as empty and is left untouched; changes to it are
 * kept in memory until the window closes.
 *
 * The versions are stored under a key of their own, not inside the values, so release 0.1.0, which knows no versions
 * and writes format 1, can still read the values.
 *
 * No VS Code here: this file imports only types from `vscode`, so plain unit tests can load it.
 */
import type { Memento } from "vscode";
import { t } from "../../webview/l10n.ts";

/**
 * The format version of all values. When a value's format changes, give it its own version number, and convert the old
 * format in `get`.
 */
const VERSION = 1;
/** The key under which the format version of each entry is stored. */
const VERSIONS = "lanekeeper.versions";

/** A description of each entry, for the warning "A newer version of Lanekeeper saved remembered pools. …" */
export const TITLES: Readonly<Record<string, string>> = {
  "lanekeeper.knownPools": t`remembered pools`,
  "lanekeeper.secretOwner": t`which keys and tokens belong to this workspace`,
  "lanekeeper.clusters": t`remembered clusters`,
  "lanekeeper.poolsApart": t`which pools are different clusters`,
  "lanekeeper.clusterIds": t`the IDs of clusters`,
  "lanekeeper.federations": t`the names of federations`,
  "lanekeeper.attachedPools": t`the pools of the last session`,
  "lanekeeper.attachedRanges": t`the IP ranges of the last session`,
  "lanekeeper.joinedPools": t`the pools that were joined`,
  "lanekeeper.poolMemories": t`remembered members`,
  "lanekeeper.quietPools": t`pools without notifications`,
  "lanekeeper.meantPools": t`which datacenters are one pool`,
  "lanekeeper.answers": t`what you have accepted`,
  "lanekeeper.lapsedAnswers": t`which answers have lapsed`,
  "lanekeeper.stories": t`the last incidents`,
  "lanekeeper.journals": t`the journals of clusters`,
  "lanekeeper.servers": t`the servers of clusters`,
  "lanekeeper.testClusters": t`test clusters`,
  "lanekeeper.runbooks": t`runbooks`,
  "lanekeeper.ruleSets": t`rule sets`,
  "lanekeeper.lastDialect": t`the firewall format that was chosen last`,
};

export class StoredState implements Memento {
  /** This window's values for the entries that a newer release stored. */
  private readonly instead = new Map<string, unknown>();

  /** `warn` is called once, with a message for the user, if a newer release has stored any entry of `memento`. */
  constructor(
    private readonly memento: Memento,
    warn: (message: string) => void,
  ) {
    const newer = Object.keys(this.versions()).filter((entry) => this.isNewer(entry));
    if (newer.length > 0) warn(newerText(newer.map((entry) => TITLES[entry] ?? entry).join(", ")));
  }

  keys(): readonly string[] {
    return this.memento.keys();
  }

  get<T>(entry: string, otherwise?: T): T {
    const value = this.isNewer(entry) ? this.instead.get(entry) : this.memento.get<unknown>(entry);
    return (value ?? otherwise) as T;
  }

  async update(entry: string, value: unknown): Promise<void> {
    if (this.isNewer(entry)) {
      this.instead.set(entry, value);
      return;
    }
    await this.memento.update(entry, value);
    const versions = this.versions();
    if (versions[entry] !== VERSION) await this.memento.update(VERSIONS, { ...versions, [entry]: VERSION });
  }

  private isNewer(entry: string): boolean {
    return (this.versions()[entry] ?? VERSION) > VERSION;
  }

  private versions(): Readonly<Record<string, number>> {
    return this.memento.get(VERSIONS, {});
  }
}

/** The warning that `what`, such as "remembered pools", was stored by a newer release and can't be used. */
export function newerText(what: string): string {
  return t`A newer version of Lanekeeper saved ${what}. Update the extension to use this data. Until then, it isn't changed.`;
}
