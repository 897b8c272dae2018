/**
 * What is accepted for a named cluster, as VS Code reads and writes it: in the state folder, like `lanekeeper accept`. It
 * takes only the short lock of that one file, never a watcher's.
 */
import { mkdir } from "node:fs/promises";
import { userInfo } from "node:os";
import path from "node:path";
import { t } from "../../base/message.ts";
import { fail, type Result } from "../../base/result.ts";
import type { RunbookMerge } from "../../incidents/merges.ts";
import { withLock } from "../../io/files/fileLock.ts";
import { FolderStore } from "../../io/files/stateFolder.ts";
import { decisionKey, type Choice, type Decision } from "../../observe/monitor/decision.ts";
import { activeDecisions, Decisions } from "../../observe/monitor/decisions.ts";
import type { StoredParts } from "../../observe/monitor/store.ts";
import type { Survey } from "../../view/cluster/survey.ts";
import type { AttachRequest } from "../../view/requests/poolProtocol.ts";
import { clustersFolder, findStoredEntry, placesOf, warnOnce, type ClusterIndex } from "./folderIndex.ts";

type Folder = FolderStore<StoredParts & { index: ClusterIndex }>;

/** Without a watcher, nothing sees a member return, and an old acceptance would hide its next failure. */
const MEMBER_ACCEPTED_MS = 7 * 24 * 3_600_000;
/** A watcher may make or rename the folder meanwhile. */
const FIND_AGAIN_MS = 10_000;

export class SharedAcceptances {
  private found: { readonly store: Folder; readonly atMs: number } | undefined;

  constructor(
    private readonly name: string,
    private readonly requests: readonly AttachRequest[],
  ) {}

  /** The cluster's state folder, which may not exist yet. */
  get folder(): string {
    return this.store.folder;
  }

  active(): Decision[] {
    return this.decisions().filter(({ kind }) => kind === "condition");
  }

  /**
   * The watcher's merges whose sides were said to be clean, as a finished runbook would end them. A decision names its merge
   * by the time when that watcher found it, which means nothing elsewhere.
   */
  cleanedMerges(): RunbookMerge[] {
    return this.decisions().flatMap((decision) =>
      decision.kind === "merge" && decision.isClean
        ? Object.values(this.store.read("stories") ?? {})
            .flatMap(({ tracking }) => tracking.merges ?? [])
            .filter(({ sinceMs }) => sinceMs === decision.sinceMs)
            .map((merge) => ({ ...merge, endedAtMs: decision.atMs }))
        : [],
    );
  }

  /** Throws if the folder can't be written. */
  add(choices: readonly Choice[], { clusters, remote }: Survey): Promise<void> {
    return this.change((decisions, store) => {
      if (store.read("index") === undefined) store.write("index", { name: this.name, ways: [], readAtMs: 0 });
      for (const choice of choices) decisions.add(decisionOf(choice, store, [...clusters, ...remote]), true);
    });
  }

  async remove(keys: readonly string[]): Promise<void> {
    const isMeant = (decision: Decision): boolean => keys.includes(decisionKey(decision));
    if (this.active().some(isMeant)) await this.change((decisions) => decisions.remove(isMeant));
  }

  private decisions(): Decision[] {
    const { store } = this;
    return activeDecisions(store.read("answers") ?? [], store.read("lapsed") ?? [], Date.now());
  }

  private async change(change: (decisions: Decisions, store: Folder) => void): Promise<void> {
    const { store } = this;
    const changed = await whileLocked(store, () => change(new Decisions(store), store));
    if (!changed.ok) throw new Error(changed.error);
  }

  private get store(): Folder {
    if (this.found === undefined || Date.now() - this.found.atMs >= FIND_AGAIN_MS) {
      const places = this.requests.flatMap(placesOf);
      const { folder } = findStoredEntry(clustersFolder(undefined), this.name, places, "anyMember");
      const options = {
        mayWrite: () => true,
        warn: warnOnce,
        shared: ["index", "answers", "lapsed", "clusters", "stories"],
      };
      this.found = { store: new FolderStore(folder, options), atMs: Date.now() };
    }
    return this.found.store;
  }
}

/** Changes a folder's decisions while no other process does. */
export async function whileLocked<Value>(
  store: Pick<Folder, "folder" | "failure">,
  change: () => Value,
): Promise<Result<Value, string>> {
  // If this fails, so does the lock.
  await mkdir(store.folder, { recursive: true, mode: 0o700 }).catch(() => undefined);
  const locked = await withLock(path.join(store.folder, "answers.lock"), change);
  const failure = locked.ok ? store.failure : locked.error;
  return failure === undefined ? locked : fail(t`cannot write ${store.folder}: ${failure}`);
}

/** The user's choice with who made it, when, and until when it holds. A name that isn't among `places` is a member's. */
export function decisionOf(
  choice: Choice,
  store: Folder,
  places: readonly string[],
  forMs?: number,
): Decision {
  const atMs = Date.now();
  const [known, another] = store.read("clusters") ?? [];
  const isMember =
    choice.kind === "condition" &&
    choice.condition.kind === "name" &&
    !places.includes(choice.condition.name);
  const lastsMs = forMs ?? (isMember ? MEMBER_ACCEPTED_MS : undefined);
  return {
    ...choice,
    ...(known && !another && { clusterId: known.id }),
    ...(lastsMs !== undefined && { untilMs: atMs + lastsMs }),
    by: userName(),
    atMs,
  };
}

/** A container's user may have no name. */
function userName(): string {
  try {
    return process.env["SUDO_USER"] ?? userInfo().username;
  } catch {
    return t`user ${process.getuid?.() ?? ""}`;
  }
}
