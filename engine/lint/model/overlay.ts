/** Kustomize overlays: which files each one builds on. Lanekeeper doesn't apply them; `kustomize build` does. */
import { folderOf } from "../fileNames.ts";
import type { FileFacts, Fragment, Overlay } from "./facts.ts";

/** The top-level kustomizations, each merged with the resources and changes of those that it includes. */
export function overlaysOf(files: readonly FileFacts[]): Overlay[] {
  const all = files.flatMap(({ overlay }) => overlay ?? []);
  const byFolder = new Map(all.map((overlay) => [folderOf(overlay.at.path), overlay]));
  const included = new Set(all.flatMap(({ resources }) => resources));
  return all
    .filter(({ at }) => !included.has(folderOf(at.path)))
    .map((top) => {
      const layers = new Set([top]);
      // The loop also visits the layers that it adds.
      for (const { resources } of layers)
        for (const layer of resources.flatMap((folder) => byFolder.get(folder) ?? [])) layers.add(layer);
      return {
        at: top.at,
        resources: [...layers].flatMap(({ resources }) => resources),
        changesObjects: [...layers].some(({ changesObjects }) => changesObjects),
      };
    });
}

/** Whether the path is one of these files, or is in one of these folders. */
export function isBelowAny(path: string, places: readonly string[]): boolean {
  return places.some((place) => place === "" || path === place || path.startsWith(`${place}/`));
}

type Draft = Pick<Fragment, "system" | "home" | "assignments"> & { readonly product: string };

/** Leaves out a ring in a base if every overlay on that base has its own join list for the ring. */
export function withoutReplacedBases<T extends Draft>(drafts: T[], files: readonly FileFacts[]): T[] {
  const rings = drafts.filter(({ product }) => product === "memberlist");
  const overlays = rings.length < 2 ? [] : overlaysOf(files);
  if (overlays.length === 0) return drafts;

  const withJoinList = rings.filter(({ assignments }) =>
    assignments.some(({ key }) => key === "join_members"),
  );
  const isIn = ({ home }: T, { at }: Overlay): boolean => isBelowAny(home.path, [folderOf(at.path)]);
  const replaces = (overlay: Overlay, base: T): boolean =>
    !isIn(base, overlay) &&
    withJoinList.some(
      (patch) =>
        patch.system === base.system &&
        isIn(patch, overlay) &&
        !isBelowAny(patch.home.path, overlay.resources),
    );

  const replaced = new Set(
    rings.filter((base) => {
      const builtOnBase = overlays.filter(({ resources }) => isBelowAny(base.home.path, resources));
      return builtOnBase.length > 0 && builtOnBase.every((overlay) => replaces(overlay, base));
    }),
  );
  return drafts.filter((draft) => !replaced.has(draft));
}
