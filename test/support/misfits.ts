/** Checks a value against one of the published schemas. */
import type { Schema } from "../../engine/cli/commands/schema.ts";

/** Lists where a value does not fit a schema. Knows only the keywords that our schemas use. */
export function misfits(value: unknown, schema: Schema, at = "$"): string[] {
  const { type, const: only, enum: allowed, properties = {}, required = [], items = {} } = schema;
  const kind = value === null ? "null" : Array.isArray(value) ? "array" : typeof value;
  const kinds = Number.isInteger(value) ? [kind, "integer"] : [kind];
  const wanted = type === undefined ? kinds : [type].flat();
  if (!kinds.some((each) => wanted.includes(each))) return [`${at} is ${kind}, not ${wanted.join(" or ")}`];
  if (only !== undefined && value !== only) return [`${at} is not ${only}`];
  if (allowed?.includes(String(value)) === false) return [`${at} is none of ${allowed.join(", ")}`];
  if (Array.isArray(value)) return value.flatMap((item, index) => misfits(item, items, `${at}[${index}]`));
  if (kind !== "object") return [];
  const fields = value as Readonly<Record<string, unknown>>;
  return [
    ...required.filter((name) => !(name in fields)).map((name) => `${at}.${name} is missing`),
    ...Object.entries(properties)
      .filter(([name]) => name in fields)
      .flatMap(([name, inner]) => misfits(fields[name], inner, `${at}.${name}`)),
  ];
}
