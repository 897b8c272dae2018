/**
 * Stores each receiver's alerts in a file with a lock of its own. So of the watchers that share a folder and a receiver, one
 * sends to it, and a watcher without that receiver has no say.
 */
import { t } from "../../base/message.ts";
import { FolderStore } from "../../io/files/stateFolder.ts";
import { WriterLock } from "../../io/files/writerLock.ts";
import type { AlertStore, AlertStores, StoredAlerts } from "../alerts/outbox.ts";
import type { Receiver } from "../alerts/receivers.ts";
import { warnOnce } from "./folderIndex.ts";

export class AlertFiles implements AlertStores {
  private readonly files: { store: FolderStore<Record<string, StoredAlerts>>; readonly lock: WriterLock }[] =
    [];
  private isReleased = false;

  /** Nothing is written until `isStored`. `suffix` ends the names of the files, if others share the folder. */
  constructor(
    private readonly folder: string,
    private readonly isStored: () => boolean,
    private readonly suffix = "",
  ) {}

  /** Why the latest write failed. */
  get failure(): string | undefined {
    return this.files.find(({ store }) => store.failure !== undefined)?.store.failure;
  }

  storeOf({ id, name }: Pick<Receiver, "id" | "name">): AlertStore {
    const part = `pages-${id}${this.suffix}`;
    const lock = new WriterLock(this.folder, `${part}.writer`);
    const mayWrite = (): boolean => this.isStored() && (this.isReleased ? !lock.isAnothers() : lock.hold());
    const open = () =>
      new FolderStore<Record<string, StoredAlerts>>(this.folder, { mayWrite, warn: warnOnce });
    const file = { store: open(), lock };
    this.files.push(file);

    return {
      isSender: () => {
        if (this.isReleased) return false;
        if (!this.isStored() || mayWrite()) return true;
        warnOnce(
          t`another watcher of the same state folder sends to ${name}. This one takes over when that one ends.`,
        );
        return false;
      },
      // Another watcher may have written since the last time.
      read: () => (file.store = open()).read(part),
      write: (alerts) => file.store.write(part, alerts),
    };
  }

  /** Writes what couldn't be written before. */
  flush(): void {
    for (const { store } of this.files) store.flush();
  }

  /** A message that is still on its way is noted when it is accepted, but takes no lock again. */
  release(): void {
    this.isReleased = true;
    for (const { lock } of this.files) lock.release();
  }
}
