/** Reads files as a commit has them. */
import { createHash } from "node:crypto";
import path from "node:path";
import { ok, type Result } from "../../base/result.ts";
import { git } from "./git.ts";
import { decodeConfig, repositoryOf } from "./workspaceFiles.ts";

export interface BaseTexts {
  /** By the names of the workspace. A file that is new or in no repository is absent. */
  readonly texts: ReadonlyMap<string, string>;
  /** Whether some repository has the commit and its files. */
  readonly isFound: boolean;
  /** Whether some repository has the commit, but not its files, as in a partial clone. */
  readonly isPartial: boolean;
  /** Why Git couldn't read some repository at all. */
  readonly failure: string | undefined;
}

/** Keeps what it has read, so that a further `read` only asks Git whether the commit is still the same. */
export class BaseCommit {
  /** By repository: the commit's id, and the id of each file's content. */
  private readonly trees = new Map<string, { commit: string; files: ReadonlyMap<string, string> }>();
  private contents = new Map<string, string | undefined>();

  constructor(private readonly ref: string) {}

  /** `fileOf` gives the path on disk for a name, if it has one. */
  async read(
    texts: ReadonlyMap<string, string>,
    fileOf: (name: string) => string | undefined,
  ): Promise<BaseTexts> {
    const repositories = new Map<string, string | undefined>();
    const files = [...texts].flatMap(([name, text]) => {
      const file = fileOf(name);
      const root = file === undefined ? undefined : repositoryOf(path.dirname(file), repositories);
      return file === undefined || root === undefined ? [] : [{ name, text, root, file }];
    });

    const base = { texts: new Map<string, string>(), isFound: false, isPartial: false };
    let failure: string | undefined;
    const known = this.contents;
    const contents = new Map<string, string | undefined>();
    for (const [root, own] of Map.groupBy(files, (each) => each.root)) {
      const tree = await this.treeOf(root);
      if (!tree.ok) failure = tree.error;
      if (!tree.ok || tree.value === undefined) continue;

      const stored = own.flatMap(({ name, text, file }) => {
        const id = tree.value?.get(path.relative(root, file).replaceAll(path.sep, "/"));
        return id === undefined ? [] : [{ name, text, id }];
      });

      // Git isn't asked for a file that was read last time, or that is unchanged.
      for (const { text, id } of stored)
        if (known.has(id) || idOf(text) === id) contents.set(id, known.get(id) ?? text);
      const wanted = stored.map(({ id }) => id).filter((id) => !contents.has(id));
      const objects = await readObjects(root, wanted);
      for (const [id, bytes] of objects.ok ? objects.value : []) contents.set(id, decodeConfig(bytes));

      // A file that can't be read counts as unchanged. Left out, it would seem to be new.
      for (const { name, text, id } of stored) base.texts.set(name, contents.get(id) ?? text);
      base.isFound = true;
      base.isPartial ||= wanted.some((id) => !contents.has(id));
    }

    this.contents = contents;
    return { ...base, failure };
  }

  private async treeOf(root: string): Promise<Result<ReadonlyMap<string, string> | undefined, string>> {
    // The name goes through standard input, where it can't be an option.
    const found = await readObjects(root, /\p{Cc}/u.test(this.ref) ? [] : [`${this.ref}^{commit}`]);
    if (!found.ok) return found;
    const [commit] = found.value.keys();
    if (commit === undefined) return ok(undefined);
    if (this.trees.get(root)?.commit !== commit) {
      const listing = await git(root, ["ls-tree", "-r", "-z", "--full-tree", commit]);
      if (!listing.ok) return listing;
      const entries = listing.value.toString().matchAll(/(?<=^|\0)100\d{3} blob (\w+)\t([^\0]+)/g);
      this.trees.set(root, {
        commit,
        files: new Map([...entries].map(([, id = "", file = ""]) => [file, id])),
      });
    }
    return ok(this.trees.get(root)?.files);
  }
}

/** Git's id for a file with this text. */
function idOf(text: string): string {
  // Stays English: it is Git's format.
  return createHash("sha1")
    .update(`blob ${Buffer.byteLength(text)}\0`)
    .update(text)
    .digest("hex");
}

/** The objects of these names that the repository has, by their id. */
async function readObjects(
  root: string,
  names: readonly string[],
): Promise<Result<Map<string, Buffer>, string>> {
  const objects = new Map<string, Buffer>();
  if (names.length === 0) return ok(objects);
  const answer = await git(root, ["cat-file", "--batch"], `${names.join("\n")}\n`);
  if (!answer.ok) return answer;
  const output = answer.value;
  for (let at = 0; output.includes("\n", at);) {
    const start = output.indexOf("\n", at) + 1;
    const [, id, size] = /^([0-9a-f]+) \w+ (\d+)\n/.exec(output.toString("latin1", at, start)) ?? [];
    if (id !== undefined) objects.set(id, output.subarray(start, start + Number(size)));
    at = id === undefined ? start : start + Number(size) + 1;
  }
  return ok(objects);
}
