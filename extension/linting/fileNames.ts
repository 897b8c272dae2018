/** Selects the files to send to the linter, and names the workspace folders for it. No VS Code here. */
import { endsIn, FOLDERS_IGNORED, LINTED_BEGINNINGS, LINTED_ENDINGS } from "../../engine/index.ts";

/** What to read of a virtual workspace. One flat group, because VS Code doesn't support nested ones. */
export const SEARCHED = `**/{${[...LINTED_ENDINGS.map((ending) => `*.${ending}`), ...LINTED_BEGINNINGS.map((name) => `${name}*`)].join(",")}}`;

const VARIABLES = /(?:^|\/)(?:group|host)_vars\//;
const ENDING = endsIn(LINTED_ENDINGS);
const BEGINNING = new RegExp(`^(?:${LINTED_BEGINNINGS.join("|")})`, "i");

/** Whether to send a file to the linter's thread, judging by its name alone. The thread then reads the text. */
export function isLintedName(path: string): boolean {
  const folders = path.split("/");
  const name = folders.pop() ?? "";
  // Scripts, inventories and Ansible variable files often have no extension, or are named after a host.
  const mayBeRead = ENDING.test(name) || BEGINNING.test(name) || !name.includes(".") || VARIABLES.test(path);
  return mayBeRead && !folders.some((folder) => FOLDERS_IGNORED.includes(folder));
}

/**
 * What to read again after an event for this path; undefined for nothing. The name can't decide, because VS Code sends one
 * event for a whole folder, and `consul.d` looks like a file. If Git's `HEAD` has moved, it is the whole repository.
 */
export function changedPath(path: string): string | undefined {
  const changed = path.replace(/(?:^|\/)\.git\/(?:logs\/)?HEAD$/, "");
  const folders = changed.split("/").slice(0, -1);
  return folders.some((folder) => FOLDERS_IGNORED.includes(folder)) ? undefined : changed;
}

/** The path prefix of each workspace folder. A single folder needs none, and duplicate names get a number. */
export function folderPrefixes(names: readonly string[]): string[] {
  if (names.length === 1) return [""];
  const given = new Set<string>();
  return names.map((name) => {
    let free = name;
    for (let count = 2; given.has(free) || (free !== name && names.includes(free)); count += 1)
      free = `${name} (${count})`;
    given.add(free);
    return `${free}/`;
  });
}

/** A file's URI path relative to `folder`. Cuts by length, because Windows spells a drive both `/C:/` and `/c:/`. */
export function nameInFolder(folder: string, file: string): string {
  return file.slice(folder.length).replace(/^\//, "");
}
