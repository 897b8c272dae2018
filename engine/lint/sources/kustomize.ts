/** Reads a `kustomization.yaml`: what it includes, and whether it changes that. */
import { folderOf, resolvePath } from "../fileNames.ts";
import type { Overlay } from "../model/facts.ts";
import type { SourceText } from "../model/source.ts";
import { itemsOf, nodeAt, stringOf, type ObjectNode } from "../parse/tree.ts";

/** Keys that may change a join list, a label, or the names that joins lead to. */
const CHANGES =
  /^(?:namespace|namePrefix|nameSuffix|patches\w*|replacements|vars|components|transformers|configMapGenerator)$/;

export function readOverlay(source: SourceText, root: ObjectNode): Overlay {
  const change = root.entries.find(({ keys }) => CHANGES.test(keys[0]?.text ?? ""));
  const resources = ["resources", "bases"]
    .flatMap((key) => itemsOf(nodeAt(root, key)))
    .flatMap((item) => stringOf(item) ?? [])
    .map((path) => resolvePath(folderOf(source.path), path));
  return {
    at: change === undefined ? source.firstLine() : source.at(change.span),
    resources,
    changesObjects: change !== undefined,
  };
}
