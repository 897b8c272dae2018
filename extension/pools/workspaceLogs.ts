/** Keeps the end of each cluster's journal in the workspace's state. No VS Code here. */
import type { Memento } from "vscode";
import {
  latestOf,
  type LoggedItems,
  type LogSizes,
  type StoredLog,
} from "../../engine/incidents/past/journalLog.ts";
import type { LogStorage } from "../../engine/index.ts";

const ENTRY = "lanekeeper.journals";
/** About 500 kB for each cluster. VS Code writes the whole state at each change. */
const SIZES: LogSizes = { entries: 300, events: 1_000 };

export class WorkspaceLogs implements LogStorage {
  private logs: Readonly<Record<string, StoredLog>>;

  constructor(private readonly memento: Pick<Memento, "get" | "update">) {
    this.logs = memento.get(ENTRY, {});
  }

  read(mainId: string): StoredLog | undefined {
    return this.logs[mainId];
  }

  write(mainId: string, { entries, events }: LoggedItems, latest: StoredLog): void {
    if (entries.length + events.length > 0 || !(mainId in this.logs))
      this.store({ ...this.logs, [mainId]: latestOf(latest, SIZES) });
  }

  forget(mainId: string): void {
    const { [mainId]: gone, ...others } = this.logs;
    if (gone !== undefined) this.store(others);
  }

  private store(logs: typeof this.logs): void {
    this.logs = logs;
    void this.memento.update(ENTRY, logs);
  }
}
