/**
 * Checks a value against its row in the table. No message repeats a value, because it may be a secret. Each check has an
 * example that a real agent refuses, in `test/support/lint/slips/examples.ts`.
 */
import { series, t } from "../../base/message.ts";
import { hasLostBytes } from "../../base/bytes.ts";
import { parseGoDurationMs } from "../../base/time.ts";
import { closestName } from "../config/ruleNames.ts";
import type { GossipProduct } from "../model/agent.ts";
import type { Assignment, ConfigDocument } from "../model/assignments.ts";
import { HOST_ADDRESS_PREFIX } from "../model/host.ts";
import { hasPlaceholder, isPlaceholderAddress } from "../model/placeholder.ts";
import type { ConfigNode } from "../parse/tree.ts";
import { addressProblem } from "./addresses.ts";
import { shapeOf, type Setting, type ValueProblem } from "./setting.ts";
import { rowOf } from "./table.ts";

export function valueProblem(
  product: GossipProduct,
  { key, node, from, written, isVerbatim, document }: Assignment,
): ValueProblem | undefined {
  const setting = rowOf(product, key);
  if (setting === undefined || setting.isRemoved === true) return undefined;
  if (node.kind === "string" && hasLostBytes(node.value)) return undefined;
  if (isFilledInLater(node))
    return isVerbatim === true && product !== "memberlist"
      ? typeProblem(product, key, setting, node, document)
      : undefined;

  // All flags are strings, so only their content can be wrong.
  if (from === "flag") return flagProblem(setting, written, node) ?? contentProblem(product, setting, node);
  if (isVerbatim !== true) return undefined;
  if (/^\w+\.[a-z][\w.]*$/.test(written)) return { needs: t`nested blocks in place of the dots in its name` };

  const problem = shapeProblem(product, key, setting, node);
  if (problem === undefined) return contentProblem(product, setting, node);
  // Without its quotes, a number may still be out of range.
  const isStillWrong =
    typeof problem.repair === "number" && numberProblem(setting, problem.repair) !== undefined;
  return isStillWrong ? { needs: problem.needs } : problem;
}

/** `-server=yes` and `-bootstrap-expect=three`. Other words may be placeholders. */
function flagProblem(setting: Setting, written: string, node: ConfigNode): ValueProblem | undefined {
  if (!/^-\S+$/.test(written) || node.kind !== "string" || !/^[a-z]+$/.test(node.value)) return undefined;
  if (shapeOf(setting) === "number") return { needs: t`a number` };
  const isWrong = shapeOf(setting) === "boolean" && !/^(?:true|false|t|f)$/.test(node.value);
  return isWrong ? { needs: t`true or false`, repair: BOOLEANS.get(node.value) } : undefined;
}

export function isFilledInLater(node: ConfigNode): boolean {
  if (node.kind !== "string") return node.kind === "unknown" || node.kind === "null";
  // An address template would look like a placeholder: by its backticks, or if a brace is missing.
  const rest = node.value.replace(/\{\{\s*Get[A-Z][^{}]*/g, (template) =>
    template.slice(2).replaceAll("`", ""),
  );
  return (
    hasPlaceholder(rest) ||
    node.value.includes(HOST_ADDRESS_PREFIX) ||
    /^[A-Z][A-Z\d]*_[A-Z\d_]+$/.test(node.value)
  );
}

/** What is wrong with a value that is filled in later, whatever it turns out to be. */
function typeProblem(
  product: GossipProduct,
  key: string,
  setting: Setting,
  node: ConfigNode,
  { isNamedForAgent }: ConfigDocument,
): ValueProblem | undefined {
  const typed = node.kind === "unknown" ? node.typed : node;
  if (typed === undefined || typed.kind === "null") return undefined;
  if (!isFilledInLater(typed)) return shapeProblem(product, key, setting, typed);

  // An engine or a shell leaves the quotes around a tag. But `sed` may replace `"$NAME"` with them, and a script may
  // write a file of variables that only resembles a config.
  const tag = (isNamedForAgent ?? node.kind === "unknown") ? /\{[{%]|<%|\$/ : /\{[{%]|<%/;
  // Nomad converts strings.
  const staysText = typed.kind === "string" && tag.test(typed.value) && product !== "nomad";
  if (!staysText) return undefined;
  return shapeOf(setting) === "list"
    ? { needs: t`a list in square brackets` }
    : shapeProblem(product, key, setting, { ...typed, value: "" });
}

function shapeProblem(
  product: GossipProduct,
  key: string,
  setting: Setting,
  node: ConfigNode,
): ValueProblem | undefined {
  const shape = shapeOf(setting);
  const isText = node.kind === "string";
  if (node.kind === shape || (isText && isPlaceholderAddress(node.value))) return undefined;
  // Consul takes a list with one item for that item.
  if (product === "consul" && node.kind === "list" && node.items.length === 1) return undefined;

  const text = "value" in node ? String(node.value) : undefined;
  // Nomad converts between strings, numbers and booleans, and a ring's YAML does in part. Consul and Serf don't.
  const converts = (product === "nomad" || product === "memberlist") && text !== undefined;
  switch (shape) {
    case "boolean":
      if (converts && /^(?:true|false|[tf01])$/i.test(text)) return undefined;
      if (product === "memberlist" && BOOLEANS.has(text?.toLowerCase() ?? "")) return undefined;
      return { needs: t`true or false, without quotes`, repair: BOOLEANS.get(text?.toLowerCase() ?? "") };
    case "number": {
      const number = /^-?\d+(?:\.\d+)?$/.test(text ?? "") ? Number(text) : undefined;
      return converts && number !== undefined
        ? undefined
        : { needs: t`a number, without quotes`, repair: number };
    }
    case "string":
      if (setting.type === "duration") return converts ? durationProblem(text) : wrongDuration(text ?? "");
      return converts ? undefined : { needs: t`one value in quotes` };
    case "list":
      // `join-address-malformed` reports join lists. In Nomad's `consul` and `vault`, one value counts as a list.
      if (setting.type === "joins" ? text !== undefined : converts && /^(?:consul|vault)\./.test(key))
        return undefined;
      return {
        needs: t`a list in square brackets`,
        repair: isText && /^[\w.:/-]+$/.test(node.value) ? [node.value] : undefined,
      };
    case "object":
      // In JSON, a block may be a list of objects.
      return node.kind === "list" ? undefined : { needs: t`a block in braces` };
  }
}

const BOOLEANS = new Map([
  ...["true", "yes", "on", "1"].map((word) => [word, true] as const),
  ...["false", "no", "off", "0"].map((word) => [word, false] as const),
]);

const VALUE_CHARS_MAX = 4_000;

function contentProblem(
  product: GossipProduct,
  setting: Setting,
  node: ConfigNode,
): ValueProblem | undefined {
  if (node.kind === "number") return numberProblem(setting, node.value);
  // An empty string mostly means the default, or is filled in by a script.
  if (node.kind !== "string" || node.value === "" || node.value.length > VALUE_CHARS_MAX) return undefined;

  const text = node.value;
  if (setting.values !== undefined) return choiceProblem(setting, text);
  if (isPlaceholderAddress(text) && !text.includes("{{")) return undefined;

  switch (setting.type) {
    case "duration":
      return durationProblem(text);
    case "absolutePath":
      return /^(?:[/\\]|[A-Za-z]:|[A-Z_]+\/)/.test(text) ? undefined : { needs: t`an absolute path` };
    case "uuid":
      return /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/i.test(text) ? undefined : { needs: t`a UUID` };
    case "ip":
    case "ips":
    case "host":
    case "hostPort":
    case "template":
    case "socket":
      return addressProblem(product, setting, text);
    default:
      return undefined;
  }
}

function numberProblem({ type, range, rangeSince }: Setting, value: number): ValueProblem | undefined {
  if (range === undefined)
    return type === "port" && value > 65_535 ? { needs: t`a port up to 65535` } : undefined;
  const [min, max] = range;
  if (min <= value && value <= max) return undefined;

  const needs = rangeText(min, max);
  return rangeSince === undefined
    ? { needs }
    : { needs: t`${needs} from version ${rangeSince} on`, since: rangeSince };
}

function rangeText(min: number, max: number): string {
  if (min === max) return t`the value ${String(min)}`;
  return max === Infinity
    ? t`a number of at least ${String(min)}`
    : t`a number from ${String(min)} to ${String(max)}`;
}

function choiceProblem(
  { values = [], ignoresCase, hasCommas, isExtended }: Setting,
  text: string,
): ValueProblem | undefined {
  const words = hasCommas ? text.split(",").map((word) => word.trim()) : [text];
  if (words.every((word) => values.includes(ignoresCase ? word.toLowerCase() : word))) return undefined;

  // `WARNING` is a slip, and `LOGLEVEL` a placeholder.
  const repair = closestName(text, values) ?? values.find((value) => value.startsWith(text.toLowerCase()));
  if (repair === undefined && isPlaceholderAddress(text)) return undefined;
  const choices = series(values.map((value) => `"${value}"`));
  return {
    needs: hasCommas ? t`some of ${choices}, with commas between them` : t`one of ${choices}`,
    repair,
    isExtended: isExtended === true,
  };
}

function durationProblem(text: string): ValueProblem | undefined {
  return parseGoDurationMs(text) === undefined ? wrongDuration(text) : undefined;
}

/** Repairs `30`, `30 sec` and `3d`. */
function wrongDuration(text: string): ValueProblem {
  const needs = t`a duration with the unit ms, s, m or h, such as "30s"`;
  const [, amount, unit = "s"] =
    /^(\d+) ?(?:(ms|[smhd])(?:ec|econd|in|inute|r|our|ay)?s?)?$/.exec(text) ?? [];
  if (amount === undefined) return { needs };
  return { needs, repair: unit === "d" ? `${Number(amount) * 24}h` : amount + unit };
}
