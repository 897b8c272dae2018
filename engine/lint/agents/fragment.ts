/** Makes a fragment of a config file, or of config text inside another file. */
import { assignmentsOf, type Document } from "../model/assignments.ts";
import type { Fragment } from "../model/facts.ts";
import type { Source } from "../model/source.ts";
import { mayBePart, productsOf } from "./detect.ts";

/** `undefined` if the tree is no agent's config. If it may be a part of one, the files beside it decide. */
export function fragmentOf(
  source: Source,
  document: Document,
  isJson: boolean,
  isTemplate: boolean,
): Fragment | undefined {
  const products = productsOf(document.root, isJson);
  const isPart = products.length === 0;
  if (isPart && !mayBePart(document.root)) return undefined;
  return {
    path: source.path,
    id: source.path,
    products: isPart ? ["consul", "nomad", "serf"] : products,
    system: products[0] ?? "consul",
    assignments: assignmentsOf(document),
    home: source.firstLine(),
    alone: isPart ? "part" : "agent",
    nameScope: "",
    isTemplate,
  };
}
