/**
 * The saved files of an editor's workspace. They are read by the walk of `lanekeeper lint`, also after a change, so
 * both see the same files. A change may be of a file or of a folder, and the walk then covers only that part.
 */
import path from "node:path";
import { discover, readConfigText, statOf } from "../io/files/workspaceFiles.ts";
import type { LintRoot } from "../lint/editor/lintProtocol.ts";
import { folderOf } from "../lint/fileNames.ts";

export class WorkspaceTexts {
  /** By the session's paths. */
  readonly texts = new Map<string, string>();
  /** Files and folders that may configure an agent and can't be read, each with the reason. */
  readonly unreadable = new Map<string, string>();
  /** For each root, its symbolic links and their targets. */
  private readonly links = new Map<LintRoot, readonly string[]>();

  constructor(private readonly roots: readonly LintRoot[]) {}

  /** Reads what is now at and below these paths; `""` is everything. Returns the files that were or are there. */
  read(changed: readonly string[], isIgnored: (name: string) => boolean): string[] {
    return this.roots.flatMap((root) => {
      const { folder, prefix } = root;
      const own = changed.flatMap((name) =>
        name === "" || `${name}/`.startsWith(prefix) ? name.slice(prefix.length) : [],
      );
      if (folder === undefined || own.length === 0) return [];

      const walk = (part: Part) =>
        discover([folder], (name) => !part.overlaps(name) || isIgnored(prefix + name));
      let part = new Part(own);
      let found = walk(part);
      // A change shows in other places through a link. A link into an ignored folder may lead on from there to any place.
      const isInIgnored = (link: string): boolean =>
        withFolders(folderOf(link)).some((name) => name !== "" && isIgnored(`${prefix}${name}/`));
      const links = [...(this.links.get(root) ?? []), ...found.links];
      if (!part.contains("") && links.some((link) => part.overlaps(link) || isInIgnored(link))) {
        part = new Part([""]);
        found = walk(part);
      }
      if (part.contains("")) this.links.set(root, found.links);

      const gone = this.forget((name) => name.startsWith(prefix) && part.contains(name.slice(prefix.length)));
      for (const [name, text] of found.texts) this.texts.set(prefix + name, text);
      for (const { path: name, reason } of found.unreadable) this.unreadable.set(prefix + name, reason);
      const now = [...found.texts.keys(), ...found.unreadable.map((each) => each.path)];
      return [...gone, ...now.map((name) => prefix + name)];
    });
  }

  /** Like `read`, for a workspace that isn't on disk: the editor has read what is at and below `changed`. */
  replace(changed: string, texts: ReadonlyMap<string, string>): string[] {
    const part = new Part([changed]);
    const gone = this.forget((name) => part.contains(name));
    for (const [name, text] of texts) this.texts.set(name, text);
    return [...gone, ...texts.keys()];
  }

  /** The text of a file that the walk may leave out, such as the baseline. */
  readFile(name: string): string | undefined {
    const file = this.fileOf(name);
    if (file === undefined) return this.texts.get(name);
    // Reading a pipe would never end.
    const text = statOf(file)?.isFile() === true ? readConfigText(file) : undefined;
    return text?.ok === true ? text.value : undefined;
  }

  /** The path on disk, if there is one. */
  fileOf(name: string): string | undefined {
    const root = this.roots.find(({ prefix }) => name.startsWith(prefix));
    if (name === "" || root?.folder === undefined) return undefined;
    return path.resolve(root.folder, name.slice(root.prefix.length));
  }

  private forget(isChanged: (name: string) => boolean): string[] {
    const names = [...this.texts.keys(), ...this.unreadable.keys()].filter(isChanged);
    for (const name of names) {
      this.texts.delete(name);
      this.unreadable.delete(name);
    }
    return names;
  }
}

/** Some files and folders, with all that is in them. A folder's path may end in a slash. */
class Part {
  private readonly paths: ReadonlySet<string>;
  private readonly above: ReadonlySet<string>;

  constructor(paths: readonly string[]) {
    this.paths = new Set(paths.map(withoutSlash));
    this.above = new Set([...this.paths].flatMap(withFolders));
  }

  contains(name: string): boolean {
    return withFolders(withoutSlash(name)).some((each) => this.paths.has(each));
  }

  /** Whether it is in this part, or is a folder on the way to it. */
  overlaps(name: string): boolean {
    return this.above.has(withoutSlash(name)) || this.contains(name);
  }
}

function withoutSlash(name: string): string {
  return name.endsWith("/") ? name.slice(0, -1) : name;
}

/** `a/b.hcl`, `a` and `""`. */
function withFolders(name: string): string[] {
  return name === "" ? [""] : [name, ...withFolders(folderOf(name))];
}
