/** Whether a setting is in use, as far as the files show. */
import { memoize } from "../../base/collections.ts";
import { valueProblem } from "../settings/values.ts";
import type { Agent } from "./agent.ts";
import type { Assignment } from "./assignments.ts";
import { hasPlaceholder } from "./placeholder.ts";

/**
 *     on       true, or any value that isn't empty
 *     off      false, 0 or empty; or absent from a config that is wholly in sight
 *     unknown  a placeholder, an invalid value, or absent from a part of the config
 */
export type State =
  | { readonly is: "on"; readonly setting: Assignment }
  | { readonly is: "off" | "unknown"; readonly setting?: Assignment };

/** The state of the first of these settings that the agent has. */
export function stateOf(agent: Agent, ...keys: readonly string[]): State {
  const { settings, product } = agent;
  const setting = settings.history(keys.find((key) => settings.has(key)) ?? "").at(-1);
  if (setting === undefined) return { is: isWhollyInSight(agent) ? "off" : "unknown" };

  const { node } = setting;
  if (node.kind === "list") return { is: node.items.length > 0 ? "on" : "off", setting };
  if (node.kind === "object") return { is: node.entries.length > 0 ? "on" : "off", setting };
  if (!("value" in node) || valueProblem(product, setting) !== undefined) return { is: "unknown" };

  const text = String(node.value);
  if (/^(?:false|0(?:ms|[smh])?|)$/i.test(text)) return { is: "off", setting };
  return hasPlaceholder(text) || /^[A-Z_]+$/.test(text) ? { is: "unknown" } : { is: "on", setting };
}

/** A chart or a role adds settings of its own, a syntax error may hide some, and of a ring's file only a part is read. */
export const isWhollyInSight = memoize(
  ({ isClosed, settings, product }: Agent): boolean =>
    isClosed &&
    settings.all.every(({ from, isVerbatim, written }) =>
      // An image that is set up by variables, such as CONSUL_DATACENTER, writes a config of its own.
      from === "file" ? isVerbatim === true && product !== "memberlist" : !/^[A-Z_]+$/.test(written),
    ),
);
