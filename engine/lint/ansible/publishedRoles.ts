/** The settings that a play hands to a role that isn't in the workspace, such as `grafana.grafana.mimir`. */
import { joinTexts, textOf, toText, toYaml, UNKNOWN, type Dict, type TracedString } from "./values.ts";
import type { Scope } from "./variables.ts";

const PRODUCT = /(?:^|[./])(?:ansible[-_])?(?:role[-_])?(consul|nomad|mimir|loki|tempo)$/;

/** Writes the role's variables as a YAML file that the config readers understand. */
export function configOfPublishedRole(
  role: string,
  scope: Scope,
): { destination: string; content: TracedString } | undefined {
  const product = PRODUCT.exec(role)?.[1];
  if (product === undefined) return undefined;
  const destination = `/${product}/role.yaml`;

  if (product !== "consul" && product !== "nomad") {
    const memberlist = scope.get(`${product}_memberlist`);
    if (!(memberlist instanceof Map)) return undefined;
    // The role may add settings of its own.
    const content = joinTexts([
      textOf("memberlist:\n  "),
      toText(UNKNOWN),
      textOf("\n"),
      toYaml(memberlist, "  "),
    ]);
    return { destination, content };
  }

  const names = scope.layers.flatMap(({ variables }) => [...variables.keys()]);
  const settings: Dict = new Map(
    names.filter((name) => name.startsWith(`${product}_`)).map((name) => [name, scope.get(name)]),
  );

  // These roles add joins of their own, from the inventory's groups.
  const key = `${product}_retry_join`;
  const joins = settings.get(key);
  if (!Array.isArray(joins) || joins.length === 0) settings.set(key, [UNKNOWN]);
  return { destination, content: toYaml(settings) };
}
