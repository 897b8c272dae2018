/** What the `helm` commands of a workspace say about its files of values. */
import { addTo } from "../../base/collections.ts";
import { folderOf, resolvePath } from "../fileNames.ts";
import type { FileFacts, Install } from "./facts.ts";

/** The commands that use each file of values, with paths of the workspace. */
export function installsByFile(files: readonly FileFacts[]): ReadonlyMap<string, readonly Install[]> {
  const byFile = new Map<string, Install[]>();
  const installs = files.flatMap((file) => file.installs ?? []);
  if (installs.length === 0) return byFile;
  const texts = new Map(files.map(({ source }) => [source.path, source.text]));
  for (const install of installs) {
    // A script runs in its own folder, or at the top of the workspace.
    const found = install.valueFiles.map((file) =>
      [folderOf(install.path), ""].map((folder) => resolvePath(folder, file)).find((path) => texts.has(path)),
    );
    const valueFiles = found.filter((path) => path !== undefined);
    const maySetLabel =
      install.maySetLabel ||
      valueFiles.length < found.length ||
      valueFiles.some((path) => /cluster[-_]?label/i.test(texts.get(path) ?? ""));
    for (const path of valueFiles) addTo(byFile, path, { ...install, valueFiles, maySetLabel });
  }
  return byFile;
}

/** Adds the namespace, if all commands that use the draft's file agree on it. */
export function withInstalls<T extends { readonly namespace?: string | undefined }>(
  draft: T,
  installs: readonly Install[] = [],
): T {
  if (installs.length === 0) return draft;
  const [namespace, ...others] = new Set(installs.map((install) => install.namespace));
  return {
    ...draft,
    namespace: draft.namespace ?? (others.length === 0 ? namespace : undefined),
    isInstalledWithoutLabel: installs.some(({ maySetLabel }) => !maySetLabel),
  };
}
