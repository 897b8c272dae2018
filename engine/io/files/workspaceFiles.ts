/** Finds and reads the files that may configure an agent, and reports those that can't be read. */
import {
  closeSync,
  openSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  readSync,
  realpathSync,
  statSync,
  type Stats,
} from "node:fs";
import path from "node:path";
import { fail, ok, type Result } from "../../base/result.ts";
import { reasonOf } from "./fileReason.ts";
import { SNAPSHOT_PATH } from "../../lint/model/snapshot.ts";
import { FOLDERS_IGNORED } from "../../lint/fileNames.ts";
import { isRecognizedByContent, dependsOnContent, mayMatter } from "../../lint/session.ts";
import { decoderFor, decodeText, NOT_TEXT } from "./decodeText.ts";

/** Larger than any agent's config, and small enough to read a thousand of them. */
const FILE_BYTES_MAX = 2 * 1_048_576;
const FILES_MAX = 50_000;
const DEPTH_MAX = 40;
/** How much of a larger file is searched for signs of an agent's config. */
const SEARCHED_BYTES_MAX = 64 * 1_048_576;
const AGENT_SETTINGS = [
  /\b(?:(?:retry|start)[-_]join|join_members|memberlist\.join|ha_peers)|_RETRY_JOIN|_HA_PEERS/,
  /-cluster\.(?:peer|join-addresses)[=\s"']|\B-join(?:-wan)?(?:=| \d)/,
  // Only with entries, because the operator's large schema has this name too.
  /\badditionalPeers"?:\s*(?:[-#]|\[(?!\s*\]))/,
];

export interface Workspace {
  /** What all paths are relative to: the first folder that was named, else the current one. */
  readonly root: string;
  /** By path relative to the root, with forward slashes, in order. */
  readonly texts: ReadonlyMap<string, string>;
  /** The files that were named one by one, so that their neighbors were not read. */
  readonly named: ReadonlySet<string>;
  /** Files and folders that were not read and may configure an agent. No check may pass while there are any. */
  readonly unreadable: readonly UnreadPath[];
  /** Files that were not read and configure no agent. */
  readonly skipped: readonly UnreadPath[];
  /** The symbolic links in the folders that were read, and the paths that they point to. */
  readonly links: readonly string[];
}

export interface UnreadPath {
  /** Relative to the root, except for a pipe that was named, such as /dev/stdin. */
  readonly path: string;
  readonly reason: string;
}

/** Reads files and folders; a file that is named itself is read whatever its name. */
export function discover(
  paths: readonly string[],
  isIgnored: (path: string) => boolean,
  { root = rootOf(paths), depthMax = DEPTH_MAX }: { readonly root?: string; readonly depthMax?: number } = {},
): Workspace {
  const walk = new Walk(root, isIgnored, depthMax);
  for (const given of paths) walk.visit(path.resolve(given), 0, true);
  walk.followLinks();
  const texts = new Map([...walk.texts].sort(([a], [b]) => (a < b ? -1 : 1)));
  const { named, unreadable, skipped, links } = walk;
  return { root, texts, named, unreadable, skipped, links };
}

/** The first folder among the places; for files alone, the current folder. */
export function rootOf(paths: readonly string[]): string {
  return path.resolve(paths.find(isFolder) ?? ".");
}

/** The folder and its parents, up to the root of its repository or of the file system. */
function foldersAbove(folder: string): string[] {
  const above = path.dirname(folder);
  return above === folder || isRepository(folder) ? [folder] : [folder, ...foldersAbove(above)];
}

const CONFIG_NAMES = ["lanekeeper.yaml", "lanekeeper.yml"];

/** The linter's own config: the nearest from this folder upwards, but none above the root of a repository. */
export function nearestConfig(folder: string): string | undefined {
  return foldersAbove(folder)
    .flatMap((above) => CONFIG_NAMES.map((name) => path.join(above, name)))
    .find((file) => statOf(file)?.isFile());
}

/** Globs are relative to the folder of lanekeeper.yaml, file names to the linted folder. */
export function globPathOf(configFolder: string, root: string): (name: string) => string {
  const prefix = path.relative(configFolder, root).split(path.sep).join("/");
  return (name) => path.posix.join(prefix, name);
}

/** The root of the folder's repository. A caller with many folders passes `known`, so that each parent is checked once. */
export function repositoryOf(
  folder: string,
  known = new Map<string, string | undefined>(),
): string | undefined {
  if (!known.has(folder)) {
    const above = path.dirname(folder);
    if (isRepository(folder)) known.set(folder, folder);
    else known.set(folder, above === folder ? undefined : repositoryOf(above, known));
  }
  return known.get(folder);
}

/** In a linked work tree, `.git` is a file. */
function isRepository(folder: string): boolean {
  return statOf(path.join(folder, ".git")) !== undefined;
}

/** Reads synchronously: four trips through the thread pool for each small file take longer than linting it. */
class Walk {
  readonly texts = new Map<string, string>();
  readonly named = new Set<string>();
  readonly unreadable: UnreadPath[] = [];
  readonly skipped: UnreadPath[] = [];
  readonly links: string[] = [];
  /** The real paths of the folders that were read. */
  private readonly visited = new Set<string>();
  private readonly folderLinks: { readonly link: string; readonly depth: number }[] = [];
  private isFollowingLinks = false;
  private isFull = false;

  constructor(
    private readonly root: string,
    private readonly isIgnored: (path: string) => boolean,
    private readonly depthMax: number,
  ) {}

  /** `realFolder` is the real path of a folder that is known to be no link. */
  visit(file: string, depth: number, isNamed: boolean, realFolder?: string): void {
    try {
      const stats = realFolder === undefined ? statSync(file) : undefined;
      if (stats === undefined || stats.isDirectory())
        this.visitFolder(file, depth, realFolder ?? realpathSync.native(file));
      else if (stats.isFile()) this.visitFile(file, stats.size, isNamed);
      else if (isNamed || (stats.isFIFO() && mayMatter(this.relative(file))))
        this.unreadable.push({
          path: isNamed ? file : this.relative(file),
          reason: "it is a pipe or device. To read it, use `lanekeeper lint - < NAME`",
        });
    } catch (cause) {
      const isDangling = ["ENOENT", "ELOOP"].includes(String((cause as { code?: unknown }).code));
      if (isDangling && !isNamed) this.leaveOut(file, "leads nowhere", this.skipped);
      else this.leaveOut(file, reasonOf(cause));
    }
  }

  /** Links come last, so that a folder that is reached both ways is read once, under its own name. */
  followLinks(): void {
    this.isFollowingLinks = true;
    for (const { link, depth } of this.folderLinks) this.visit(link, depth, false);
  }

  private visitFolder(folder: string, depth: number, real: string): void {
    if (this.isFollowingLinks) {
      if (this.visited.has(real)) return;
      // Following a link to a parent folder could read the whole disk.
      if (realpathSync.native(path.dirname(folder)).startsWith(path.join(real, path.sep)))
        return this.leaveOut(
          folder,
          `it is a link to a parent folder. Name ${real} too, or ignore the link in lanekeeper.yaml`,
        );
    }
    if (depth > this.depthMax) return this.leaveOut(folder, `more than ${this.depthMax} folders deep`);

    this.visited.add(real);
    const prefix = folder === this.root ? "" : `${this.relative(folder)}/`;
    const entries = readdirSync(folder, { withFileTypes: true });
    for (const entry of entries.sort((a, b) => (a.name < b.name ? -1 : 1))) {
      const file = path.join(folder, entry.name);
      const name = prefix + entry.name;
      if (entry.isSymbolicLink())
        this.links.push(name, this.relative(path.resolve(folder, readlinkSync(file))));
      const isFolderLink = entry.isSymbolicLink() && isFolder(file);
      const isWanted =
        isFolderLink || entry.isDirectory()
          ? !FOLDERS_IGNORED.includes(entry.name) && !this.isIgnored(`${name}/`)
          : (mayMatter(name) || dependsOnContent(name)) && !this.isIgnored(name);
      if (!isWanted) continue;

      if (isFolderLink) this.folderLinks.push({ link: file, depth: depth + 1 });
      else this.visit(file, depth + 1, false, entry.isDirectory() ? path.join(real, entry.name) : undefined);
    }
  }

  private visitFile(file: string, sizeBytes: number, isNamed: boolean): void {
    const name = this.relative(file);
    if (isNamed) this.named.add(name);
    if (this.texts.has(name) || this.isFull) return;

    if (sizeBytes > FILE_BYTES_MAX) {
      // Without a known extension only scripts are read, and a file this large is a binary or a log.
      if (!isNamed && dependsOnContent(name)) return;
      const list = isNamed || mayConfigureAgent(file, sizeBytes) ? this.unreadable : this.skipped;
      this.leaveOut(file, `larger than ${FILE_BYTES_MAX / 1_048_576} MiB`, list);
    } else if (this.texts.size >= FILES_MAX) {
      this.isFull = true;
      this.leaveOut(file, `there are more than ${FILES_MAX} files, so it and all after it were left out`);
    } else {
      const bytes = readFileSync(file);
      // After a crash, a snapshot may have zero bytes in it. Serf skips such a line and reads on.
      const text = decodeConfig(
        SNAPSHOT_PATH.test(name) ? Buffer.from(bytes.map((byte) => byte || 0x20)) : bytes,
      );
      if (text !== undefined) {
        if (isNamed || isRecognizedByContent(name, text)) this.texts.set(name, text);
      } else if (
        isNamed ||
        (!dependsOnContent(name) && /[-_]join\b|\bdatacenter\b/.test(searchableText(bytes)))
      )
        this.leaveOut(file, NOT_TEXT);
    }
  }

  private leaveOut(file: string, reason: string, list = this.unreadable): void {
    list.push({ path: this.relative(file), reason });
  }

  private relative(file: string): string {
    const isInside = file.startsWith(this.root + path.sep);
    const name = isInside ? file.slice(this.root.length + 1) : path.relative(this.root, file);
    return name.replaceAll(path.sep, "/");
  }
}

/** Most large files are monitoring dashboards, schemas or data. A rendered Helm chart may be large and start agents. */
function mayConfigureAgent(file: string, sizeBytes: number): boolean {
  if (/\.hcl$/i.test(file)) return true;
  const descriptor = openSync(file, "r");
  try {
    const buffer = Buffer.allocUnsafe(Math.min(sizeBytes, SEARCHED_BYTES_MAX));
    const text = searchableText(buffer.subarray(0, readSync(descriptor, buffer)));
    return AGENT_SETTINGS.some((setting) => setting.test(text));
  } finally {
    closeSync(descriptor);
  }
}

/** For a file that isn't read: without zeros, its words can be found even if it is UTF-16 without a mark. */
function searchableText(bytes: Buffer): string {
  return decodeText(bytes).replaceAll("\0", "");
}

function isFolder(file: string): boolean {
  return statOf(file)?.isDirectory() === true;
}

export function statOf(file: string): Stats | undefined {
  try {
    return statSync(file, { throwIfNoEntry: false });
  } catch {
    return undefined;
  }
}

/** The text of one file, or why it can't be read. */
export function readConfigText(file: string): Result<string, string> {
  try {
    const text = decodeConfig(readFileSync(file));
    return text === undefined ? fail(NOT_TEXT) : ok(text);
  } catch (cause) {
    return fail(reasonOf(cause));
  }
}

/** Returns undefined for binary data. A byte order mark is kept, so that offsets and fixes preserve it. */
export function decodeConfig(bytes: Uint8Array): string | undefined {
  const text = decoderFor(bytes, { ignoreBOM: true }).decode(bytes);
  return text.includes("\0") ? undefined : text;
}

/** Encodes the text as `like` is encoded; undefined if `like` has bytes that its own text doesn't give back. */
export function encodeLike(text: string, like: Buffer): Buffer | undefined {
  const { encoding } = decoderFor(like);
  const encode = (each: string): Buffer => {
    const bytes = Buffer.from(each, encoding === "utf-8" ? "utf8" : "utf16le");
    return encoding === "utf-16be" ? bytes.swap16() : bytes;
  };
  return encode(decodeConfig(like) ?? "").equals(like) ? encode(text) : undefined;
}
