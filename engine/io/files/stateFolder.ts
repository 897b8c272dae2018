/**
 * Keeps plain JSON in a folder that only its user can read, one file for each part. A file is replaced in one step, so a
 * process that is killed, or a full disk, leaves the earlier one whole.
 */
import { createHash } from "node:crypto";
import * as fs from "node:fs";
import { homedir } from "node:os";
import path from "node:path";
import { asRecord, field, parseJson } from "../../base/foreignJson.ts";
import { t } from "../../base/message.ts";
import type { Store } from "../../observe/monitor/store.ts";
import { reasonOf } from "./fileReason.ts";
import { replaceFile, replaceFileInBackground } from "./replaceFile.ts";

const VERSION = 1;

export function usualStateFolder(): string {
  return usualFolder(["XDG_STATE_HOME", "LOCALAPPDATA"], ".local/state");
}

export function usualClustersFile(): string {
  return path.join(usualFolder(["XDG_CONFIG_HOME", "APPDATA"], ".config"), "clusters.yaml");
}

/** A relative path in the environment is ignored, because it could lead into a cloned folder. */
function usualFolder(variables: readonly string[], inHome: string): string {
  const base = variables.map((name) => process.env[name] ?? "").find((folder) => path.isAbsolute(folder));
  return path.join(base ?? path.join(homeFolder(), inHome), "lanekeeper");
}

/** A service's user may have none. It can't write to the root either, and is told so. */
export function homeFolder(): string {
  try {
    return homedir();
  } catch {
    return path.sep;
  }
}

export function hashOf(text: string): string {
  return createHash("sha256").update(text).digest("hex").slice(0, 16);
}

interface FolderOptions {
  /** While this is false, what is written stays in RAM. */
  readonly mayWrite: () => boolean;
  /** Tells the user of a file that can't be used. */
  readonly warn: (text: string) => void;
  /** The parts that other processes write, and that are therefore read again. */
  readonly shared?: readonly string[];
  /** `write` returns before the disk has the file, so that a slow disk holds up no alert. The caller must `finish`. */
  readonly isInBackground?: boolean;
}

export class FolderStore<Parts> implements Store<Parts> {
  private readonly values = new Map<string, { readonly value: unknown; readonly stamp: string }>();
  private readonly unsaved = new Set<string>();
  /** Files that must not be replaced: a newer release has written them, or they can't be read now. */
  private readonly untouchable = new Map<string, "newer" | "unreadable">();
  /** Files whose content wasn't used, and why. They are moved aside before their part is written. */
  private readonly unused = new Map<string, "damaged" | "unread">();
  /** Why the latest write failed. */
  failure: string | undefined;
  /** One file at a time is saved in the background, so they reach the disk in the order of their writes. */
  private background: "off" | "idle" | "saving";

  constructor(
    readonly folder: string,
    private readonly options: FolderOptions,
  ) {
    this.background = options.isInBackground === true ? "idle" : "off";
  }

  read<Part extends keyof Parts & string>(part: Part): Parts[Part] | undefined {
    const known = this.values.get(part);
    const isOwn = this.unsaved.has(part) || this.options.shared?.includes(part) !== true;
    const stamp = known && isOwn ? known.stamp : stampOf(this.fileOf(part));
    const isRetry = this.untouchable.get(part) === "unreadable" && !this.unsaved.has(part);
    if (known?.stamp !== stamp || isRetry)
      this.values.set(part, { value: stamp === "" ? undefined : this.load(part), stamp });
    return this.values.get(part)?.value as Parts[Part] | undefined;
  }

  write<Part extends keyof Parts & string>(part: Part, value: Parts[Part]): void {
    this.read(part);
    this.values.set(part, { value, stamp: "written" });
    this.unsaved.add(part);
    this.flush();
  }

  /** Writes what couldn't be written before. */
  flush(): void {
    if (this.unsaved.size === 0 || this.background === "saving" || !this.options.mayWrite()) return;
    try {
      for (const part of this.unsaved) {
        if (this.untouchable.get(part) === "unreadable") this.load(part);
        if (this.untouchable.has(part)) continue;
        this.moveAsideUnused(part);
        if (this.background === "idle") return void this.saveInBackground(part);
        replaceFile(this.fileOf(part), this.textOf(part));
        this.unsaved.delete(part);
      }
      const [left] = this.unsaved;
      this.failure = left && t`${this.fileOf(left)} is left as it is`;
    } catch (error) {
      this.failure = reasonOf(error);
    }
  }

  /** Writes at once what is still on its way, and all that follows. */
  finish(): void {
    this.background = "off";
    this.flush();
  }

  private async saveInBackground(part: string): Promise<void> {
    const saved = this.values.get(part);
    const isWanted = (): boolean => this.background === "saving";
    this.background = "saving";
    const failure = await replaceFileInBackground(this.fileOf(part), this.textOf(part), isWanted).then(
      () => undefined,
      reasonOf,
    );
    if (!isWanted()) return;

    this.background = "idle";
    this.failure = failure;
    if (failure !== undefined) return;
    // A part that was written again meanwhile waits behind the others.
    this.unsaved.delete(part);
    if (this.values.get(part) !== saved) this.unsaved.add(part);
    this.flush();
  }

  private moveAsideUnused(part: string): void {
    const file = this.fileOf(part);
    const why = this.unused.get(part);
    if (why !== undefined && fs.existsSync(file)) fs.renameSync(file, `${file}.${why}-${Date.now()}`);
    this.unused.delete(part);
  }

  private textOf(part: string): string {
    const value = JSON.stringify(this.values.get(part)?.value);
    return `{"version":${VERSION},"hash":"${hashOf(value)}","value":${value}}\n`;
  }

  private load(part: string): unknown {
    const file = this.fileOf(part);
    const { warn } = this.options;
    let text: string;
    try {
      text = fs.readFileSync(file, "utf8");
      this.untouchable.delete(part);
    } catch (error) {
      if (stampOf(file) === "") return void this.untouchable.delete(part);
      if (!this.untouchable.has(part))
        warn(t`cannot read ${file}: ${reasonOf(error)}. What it remembers isn't used.`);
      this.untouchable.set(part, "unreadable");
      this.unused.set(part, "unread");
      return undefined;
    }

    const parsed = parseJson(text);
    const stored = parsed.ok ? asRecord(parsed.value) : undefined;
    const value = field(stored, "value");
    if (Number(field(stored, "version")) > VERSION) {
      this.untouchable.set(part, "newer");
      warn(t`a newer Lanekeeper has written ${file}. Upgrade to use what it remembers.`);
      return undefined;
    }
    if (value !== undefined && field(stored, "hash") === hashOf(JSON.stringify(value))) return value;

    this.unused.set(part, "damaged");
    warn(t`${file} is damaged, so what it remembers isn't used.`);
    return undefined;
  }

  private fileOf(part: string): string {
    return path.join(this.folder, `${part}.json`);
  }
}

/** Whether the error says nothing about the file, as during an outage of NFS. */
export function isStorageDown(error: unknown): boolean {
  return ["EIO", "ESTALE", "ETIMEDOUT", "EHOSTDOWN", "EMFILE"].includes(
    (error as NodeJS.ErrnoException).code ?? "",
  );
}

/** Changes with the file. "" if there is none that we may look at. */
function stampOf(file: string): string {
  try {
    const stats = fs.statSync(file, { throwIfNoEntry: false });
    return stats === undefined ? "" : `${stats.ino} ${stats.mtimeMs} ${stats.size}`;
  } catch (error) {
    return isStorageDown(error) ? "unknown" : "";
  }
}
