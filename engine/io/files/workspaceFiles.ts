/** Finds and reads the files that may configure an agent, and reports those that can't be read. */
import { isUtf8 } from "node:buffer";
import { closeSync, openSync, readdirSync, readFileSync, readSync, statSync, type Stats } from "node:fs";
import path from "node:path";
import { reasonOf } from "./fileReason.ts";
import { SNAPSHOT_PATH } from "../../lint/model/snapshot.ts";
import { FOLDERS_IGNORED } from "../../lint/fileNames.ts";
import { isToldByText, isUnnamed, mayMatter } from "../../lint/session.ts";
import { decoderFor, encodeText, encodingOf } from "./decodeText.ts";

/** Larger than any agent's config, and small enough to read a thousand of them. */
const FILE_BYTES_MAX = 2 * 1_048_576;
const FILES_MAX = 50_000;
const DEPTH_MAX = 40;

export interface Workspace {
  /** What all paths are relative to: the first folder that was named, else the current one. */
  readonly root: string;
  /** By path relative to the root, with forward slashes, in order. */
  readonly texts: ReadonlyMap<string, string>;
  /** Those of them that were named one by one, so that what stands around them was not read. */
  readonly named: ReadonlySet<string>;
  /** Files and folders that could not be read. */
  readonly unreadable: readonly string[];
  /** Files that were left out on purpose, with the reason. */
  readonly skipped: readonly string[];
  /** Whether an agent's file may be among those that were left out. */
  readonly lacksAgents: boolean;
}

/** Reads files and folders; a file that is named itself is read whatever its name. */
export function discover(
  places: readonly string[],
  isIgnored: (path: string) => boolean,
  {
    root = rootOf(places),
    depthMax = DEPTH_MAX,
  }: { readonly root?: string; readonly depthMax?: number } = {},
): Workspace {
  const walk = new Walk(root, isIgnored, depthMax);
  for (const place of places) walk.visit(path.resolve(place), 0, true);
  const texts = new Map([...walk.texts].sort(([a], [b]) => (a < b ? -1 : 1)));
  const { named, unreadable, skipped, lacksAgents } = walk;
  return { root, texts, named, unreadable, skipped, lacksAgents };
}

/** The first folder among the places; for files alone, the current folder. */
export function rootOf(places: readonly string[]): string {
  return path.resolve(places.find(isFolder) ?? ".");
}

/** The folder and those above it, up to the one that holds its repository, or else up to the top. */
export function foldersAbove(folder: string): string[] {
  const above = path.dirname(folder);
  return above === folder || isRepository(folder) ? [folder] : [folder, ...foldersAbove(above)];
}

export function repositoryOf(folder: string): string | undefined {
  return foldersAbove(folder).find(isRepository);
}

/** A work tree has a file of that name. */
function isRepository(folder: string): boolean {
  return statOf(path.join(folder, ".git")) !== undefined;
}

/** Reads synchronously: four trips through the thread pool for each small file take longer than linting it. */
class Walk {
  readonly texts = new Map<string, string>();
  readonly named = new Set<string>();
  readonly unreadable: string[] = [];
  readonly skipped: string[] = [];
  lacksAgents = false;

  constructor(
    private readonly root: string,
    private readonly isIgnored: (path: string) => boolean,
    private readonly depthMax: number,
  ) {}

  visit(place: string, depth: number, isNamed: boolean, isKnownFolder = false): void {
    try {
      const found = isKnownFolder ? undefined : statSync(place);
      if (found === undefined || found.isDirectory()) this.visitFolder(place, depth);
      else if (found.isFile()) this.visitFile(place, found.size, isNamed);
    } catch (cause) {
      // A link that leads nowhere, or to itself, is only skipped, unless the user named it.
      const isLost = isNamed || !["ENOENT", "ELOOP"].includes(String((cause as { code?: unknown }).code));
      if (isLost) this.unreadable.push(`${this.relative(place)}: ${reasonOf(cause)}`);
      else this.skipped.push(`${this.relative(place)}: leads nowhere`);
    }
  }

  private visitFolder(folder: string, depth: number): void {
    if (depth > this.depthMax) {
      this.lacksAgents = true;
      this.skipped.push(`${this.relative(folder)}: more than ${this.depthMax} folders deep`);
      return;
    }
    const inside = folder === this.root ? "" : `${this.relative(folder)}/`;
    const entries = readdirSync(folder, { withFileTypes: true });
    for (const entry of entries.sort((a, b) => (a.name < b.name ? -1 : 1))) {
      const place = path.join(folder, entry.name);
      // A link to a folder may lead round in a circle; what it points to inside is visited anyway.
      if (entry.isSymbolicLink() && isFolder(place)) continue;
      const name = inside + entry.name;
      const wanted = entry.isDirectory()
        ? !FOLDERS_IGNORED.includes(entry.name) && !this.isIgnored(`${name}/`)
        : (mayMatter(name) || isUnnamed(name)) && !this.isIgnored(name);
      if (wanted) this.visit(place, depth + 1, false, entry.isDirectory());
    }
  }

  private visitFile(place: string, sizeBytes: number, isNamed: boolean): void {
    const name = this.relative(place);
    if (isNamed) this.named.add(name);
    if (this.texts.has(name)) return;
    if (sizeBytes > FILE_BYTES_MAX) {
      // A program or a log: only a script would have been read.
      if (!isNamed && isUnnamed(name)) return;
      this.skipped.push(`${name}: larger than ${FILE_BYTES_MAX / 1_048_576} MiB`);
      this.lacksAgents ||= isNamed || mayBeAgents(place);
    } else if (this.texts.size >= FILES_MAX) {
      this.lacksAgents = true;
      if (this.texts.size === FILES_MAX)
        this.skipped.push(`${name} and what follows: more than ${FILES_MAX} files`);
    } else {
      const bytes = readFileSync(place);
      // After a crash, a snapshot may have zero bytes in it. Serf skips such a line and reads on.
      const text = decodedText(
        SNAPSHOT_PATH.test(name) ? Buffer.from(bytes.map((byte) => byte || 0x20)) : bytes,
      );
      if (text !== undefined && (isNamed || isToldByText(name, text))) this.texts.set(name, text);
      else if (text === undefined && (isNamed || (!isUnnamed(name) && /[-_]join\b/.test(bytes.toString())))) {
        this.skipped.push(`${name}: not a text file`);
        this.lacksAgents ||= !isNamed;
      }
    }
  }

  private relative(place: string): string {
    const isInside = place.startsWith(this.root + path.sep);
    const name = isInside ? place.slice(this.root.length + 1) : path.relative(this.root, place);
    return name.replaceAll(path.sep, "/");
  }
}

/** What large files hold that are no agent's: charts of monitoring, schemas, data. HCL is written by hand, for programs. */
function mayBeAgents(place: string): boolean {
  if (/\.hcl$/i.test(place)) return true;
  const file = openSync(place, "r");
  try {
    const buffer = Buffer.alloc(FILE_BYTES_MAX);
    const bytesRead = readSync(file, buffer);
    return /\b(?:retry_join|start_join|join_members)\b/.test(buffer.toString("latin1", 0, bytesRead));
  } finally {
    closeSync(file);
  }
}

function isFolder(place: string): boolean {
  return statOf(place)?.isDirectory() === true;
}

export function statOf(place: string): Stats | undefined {
  try {
    return statSync(place, { throwIfNoEntry: false });
  } catch {
    return undefined;
  }
}

/** A byte order mark is left in place: offsets count it, and a fix keeps it. Undefined for what is no text. */
export function decodedText(bytes: Buffer): string | undefined {
  if (isUtf8(bytes) && !bytes.includes(0)) return bytes.toString();
  const encoding = encodingOf(bytes);
  const isWide = encoding.startsWith("utf-16");
  if (isWide ? bytes.length % 2 === 1 : bytes.includes(0)) return undefined;
  return decoderFor(bytes, true).decode(bytes);
}

/** The text in the encoding of `like`; undefined if `like` is in none that we know, so that writing would damage it. */
export function bytesOf(text: string, like: Buffer): Buffer | undefined {
  const encoding = encodingOf(like);
  const isSafe = encodeText(decodedText(like) ?? "", encoding)?.equals(like) === true;
  return isSafe ? encodeText(text, encoding) : undefined;
}
