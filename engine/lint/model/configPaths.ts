/**
 * Finds the config files that a command line refers to in the workspace. For example,
 * `-config-dir=/etc/consul.d` in a unit file may mean `hosts/ams-1/etc/consul.d`. The longest common path
 * suffix wins, then the nearest folder.
 */
import { withoutTemplateEnding } from "../parse/template.ts";
import type { Mount } from "./agent.ts";
import { addTo } from "../../base/collections.ts";
import type { Fragment } from "./facts.ts";

/** The config files of a workspace by path and by folder. */
export interface ConfigIndex {
  readonly byPath: ReadonlyMap<string, Fragment>;
  readonly byFolder: ReadonlyMap<string, readonly Fragment[]>;
  /** Every `.hcl` and `.json` file, agents' or not, and the folders that hold any. */
  readonly paths: ReadonlySet<string>;
  readonly folders: ReadonlySet<string>;
  /** Folders and files by the last part of their path. */
  readonly byName: ReadonlyMap<string, readonly ConfigPathEntry[]>;
  /** What each Dockerfile copies into its image, by the Dockerfile's path. */
  readonly images: ReadonlyMap<string, readonly Mount[]>;
}

export interface ConfigPathEntry {
  readonly path: string;
  readonly parts: readonly string[];
  readonly isFile: boolean;
}

/** Indexes paths by their last part, which a path on the machine has in common with one in the workspace. */
export function indexByName(
  folders: Iterable<string>,
  files: Iterable<string>,
  rootName: string,
): ReadonlyMap<string, readonly ConfigPathEntry[]> {
  const byName = new Map<string, ConfigPathEntry[]>();
  const add = (path: string, isFile: boolean): void => {
    const parts = segments(withoutTemplateEnding(path || rootName));
    addTo(byName, parts.at(-1) ?? "", { path, parts, isFile });
  };
  for (const path of folders) add(path, false);
  for (const path of files) add(path, true);
  return byName;
}

/** Folder names that match anywhere. Any other name must be unique, or near the command line. */
const DISTINCTIVE_NAME = /^(?:.*\.d|consul|nomad|serf)$/;

/** All equally good matches for the path, each as its files in reading order. */
export function findConfigFiles(path: string, from: string, index: ConfigIndex): Fragment[][] {
  const wanted = segments(path);
  if (wanted.length === 0 || /[${}%<]/.test(path)) return [];

  const isFile = /\.(?:hcl|json|ya?ml)$/.test(path);
  const home = segments(from).slice(0, -1);
  const alike = (index.byName.get(wanted.at(-1) ?? "") ?? []).filter(
    (candidate) => candidate.isFile === isFile,
  );

  let best = 0;
  let matches: ConfigPathEntry[] = [];
  for (const candidate of alike) {
    const score = scoreOf(candidate, wanted, home, alike.length === 1);
    if (score > best) matches = [];
    best = Math.max(best, score);
    if (score > 0 && score === best) matches.push(candidate);
  }

  return matches.map(({ path: found }) =>
    isFile ? [index.byPath.get(found)].flatMap((file) => file ?? []) : filesIn(found, index),
  );
}

/** How well the candidate matches; 0 if it can't be the one that is meant. */
function scoreOf(
  { parts, isFile }: ConfigPathEntry,
  wanted: readonly string[],
  home: readonly string[],
  isOnly: boolean,
): number {
  const equal = commonEnd(parts, wanted);
  const near = commonStart(parts, home);
  const isNear = home.length === 0 || near >= Math.max(1, home.length - 1);
  const isDistinctive = equal >= 2 || (!isFile && DISTINCTIVE_NAME.test(parts.at(-1) ?? ""));
  // A folder far from the command line counts only if it is the only one with its name.
  const isMeant = isOnly || isNear || (near > 0 && isDistinctive);
  return isMeant ? equal * 1_000 + near : 0;
}

/**
 * The files of a folder as Consul reads them: sorted by name, sub-folders left out. Source:
 * agent/config/builder.go.
 */
export function filesIn(folder: string, index: ConfigIndex): Fragment[] {
  return (index.byFolder.get(folder) ?? []).toSorted((a, b) => (a.path < b.path ? -1 : 1));
}

export interface MountedFiles {
  readonly files: readonly Fragment[];
  /** False where a volume, or a file that isn't in the workspace, hides some of the config. */
  readonly isWhole: boolean;
}

/** What mounts add to a config directory of the container. */
export function mountedFiles(dir: string, mounts: readonly Mount[], index: ConfigIndex): MountedFiles {
  const inside = dir.replace(/\/+$/, "");
  const found: Fragment[] = [];
  let isWhole = true;

  // Narrows the mount of a parent folder down to `dir`, if the workspace has the corresponding path.
  const narrowed = (mount: Mount): Mount => {
    const from = mount.from + inside.slice(mount.to.length);
    const isBelow = inside.startsWith(`${mount.to}/`) && (index.byPath.has(from) || index.folders.has(from));
    return isBelow ? { ...mount, from, to: inside } : mount;
  };

  for (const mount of mounts.map(narrowed)) {
    const { to, isVolume } = mount;
    const isFileInside = to.slice(0, to.lastIndexOf("/")) === inside && /\.(?:hcl|json)$/.test(to);
    const isOverIt = to === inside || to === inside.replace(/\/[^/]*$/, "");
    if (!isFileInside && !isOverIt) continue;

    const from = behindVariable(mount.from, index) ?? mount.from;
    const file = index.byPath.get(from);
    if (file !== undefined) found.push(file);
    else if (to === inside && index.folders.has(from)) found.push(...filesIn(from, index));
    else if (isVolume || to === inside || (isFileInside && !index.paths.has(from))) isWhole = false;
  }

  return { files: found.sort((a, b) => (a.path < b.path ? -1 : 1)), isWhole };
}

/** For `${ROOT}/north/consul.json`, the only path of the workspace that ends like it. */
function behindVariable(from: string, index: ConfigIndex): string | undefined {
  const wanted = segments(/^\$[^/]+\/(.+)$/.exec(from)?.[1] ?? "");
  if (wanted.length === 0) return undefined;
  const [only, other] = (index.byName.get(wanted.at(-1) ?? "") ?? []).filter(
    ({ parts }) => commonEnd(parts, wanted) === wanted.length,
  );
  return other === undefined ? only?.path : undefined;
}

/**
 * The files at that path in the image that runs the command in `from`. Empty unless exactly one Dockerfile
 * matches.
 */
export function copiedFiles(path: string, from: string, index: ConfigIndex): readonly Fragment[] {
  const [copies, other] = [...index.images]
    .filter(
      ([dockerfile, copies]) =>
        dockerfile === from || copies.some((copy) => `${from}/`.startsWith(`${copy.from}/`)),
    )
    .map(([, copies]) => copies);
  if (copies === undefined || other !== undefined) return [];
  return mountedFiles(path, copies, index).files;
}

function segments(path: string): string[] {
  return path.split(/[/\\]/).filter((part) => part !== "" && part !== "." && !/^[A-Za-z]:$/.test(part));
}

function commonEnd(a: readonly string[], b: readonly string[]): number {
  let count = 0;
  while (count < Math.min(a.length, b.length) && a.at(-1 - count) === b.at(-1 - count)) count += 1;
  return count;
}

function commonStart(a: readonly string[], b: readonly string[]): number {
  let count = 0;
  while (count < Math.min(a.length, b.length) && a[count] === b[count]) count += 1;
  return count;
}
