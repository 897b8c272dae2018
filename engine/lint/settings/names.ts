/** Finds the names in a config that the product doesn't have, and works out which setting was meant. */
import { memoize, memoizeByText } from "../../base/collections.ts";
import { agentProductOf, AGENT_KINDS } from "../../base/products.ts";
import type { Agent, GossipProduct } from "../model/agent.ts";
import type { Assignment } from "../model/assignments.ts";
import { blockOf, nameOf, shapeOf } from "./setting.ts";
import { areOpposites, meantName } from "./spelling.ts";
import { refusesUnknownName } from "./strictness.ts";
import { acceptedSettings, SETTINGS } from "./table.ts";
import { valueProblem } from "./values.ts";

/**
 *     misspelt    `datacentre`                     meant: datacenter
 *     similar     `advertise`                      meant: advertise_addr, advertise_addr_wan, …
 *     misplaced   `probe_interval` at the top      meant: gossip_lan.probe_interval, gossip_wan.probe_interval
 *     removed     `retry_join_ec2`                 meant: retry_join
 *     foreignKey  Serf's `encrypt_key` in Consul   meant: encrypt
 *     opposite    `enable_compression`             meant: nothing, but there is `disable_compression`
 *     unknown     resembles nothing
 *
 * A misspelt name has one or two letters wrong. A similar, opposite or unknown one may be newer than the table.
 */
export interface WrongName {
  readonly assignment: Assignment;
  readonly kind: "misspelt" | "similar" | "misplaced" | "removed" | "foreignKey" | "opposite" | "unknown";
  /** The paths that it may stand for, the likeliest first. */
  readonly meant: readonly string[];
  /** The setting that means the opposite. */
  readonly opposite?: string;
}

export const wrongNamesOf = memoize(({ product, settings }: Agent) => wrongNames(product, settings.all));

/** Each wrong name costs a search of the table and of the config. */
const WRONG_NAMES_MAX = 100;

function wrongNames(product: GossipProduct, assignments: readonly Assignment[]): WrongName[] {
  const table = SETTINGS[product];

  const found: WrongName[] = [];
  for (const assignment of assignments) {
    if (found.length === WRONG_NAMES_MAX) break;
    const { key, from, node } = assignment;
    const setting = table.get(key);
    if (from !== "file" || (setting !== undefined && setting.isRemoved !== true)) continue;

    // Nothing is judged inside a free-form block or an unknown one, and a template may compute a name.
    const isInKnownBlock = blockOf(key) === "" || table.get(blockOf(key))?.type === "block";
    if (!isInKnownBlock || !/^[a-z][\w.-]*$/.test(key)) continue;

    const guessed = guesses[product][node.kind === "object" ? "block" : "value"](key);
    // After a missing brace, all settings of that block seem to be in the wrong place.
    if (assignment.document.isBroken === true && !["misspelt", "similar"].includes(guessed.kind)) continue;

    const { kind, meant } = likeliest(guessed, assignments);
    found.push({ assignment, ...guessed, kind, meant: takingValue(product, assignment, meant) });
  }

  // Roles and modules have names of their own beside the agent's, so there only the pool's settings are looked for.
  return found.filter(
    (wrong) =>
      wrong.assignment.isVerbatim === true || (wrong.kind !== "removed" && decidesPool(product, wrong)),
  );
}

/** Prefers the paths whose block the config already has. */
function likeliest({ kind, meant }: Guess, assignments: readonly Assignment[]): Guess {
  const has = (path: string): boolean => assignments.some(({ key }) => key === path);
  const inUse = meant.filter((path) => has(outermost(path)));
  if (new Set(meant.map(outermost)).size <= 2 || kind !== "misplaced")
    return { kind, meant: [...new Set([...inUse, ...meant])] };

  // A name that many blocks have, such as `enabled`, would turn on something unrelated in a new block.
  const lacking = inUse.filter((path) => has(blockOf(path)) && !has(path));
  return { kind: lacking.length > 0 ? kind : "unknown", meant: lacking };
}

/** The paths that take the value, if any does: `grpc = 8502` belongs in `ports`, and `grpc = "::1"` in `addresses`. */
function takingValue(product: GossipProduct, wrong: Assignment, paths: readonly string[]): readonly string[] {
  const taking = paths.filter((key) => valueProblem(product, { ...wrong, key }) === undefined);
  return taking.length > 0 ? taking : paths;
}

function outermost(path: string): string {
  return path.split(".")[0] ?? "";
}

export function decidesPool(product: GossipProduct, { meant: [path = ""] }: WrongName): boolean {
  return SETTINGS[product].get(path)?.decidesPool === true;
}

/** The rule that reports the name. */
export function ruleOfName(
  product: GossipProduct,
  wrong: WrongName,
): "setting-misspelt" | "setting-ineffective" | "gossip-key-invalid" {
  if (wrong.kind === "foreignKey") return "gossip-key-invalid";
  const isLost = product === "nomad" && wrong.kind === "misplaced" && decidesPool(product, wrong);
  return isLost && !refusesUnknownName(product, wrong.assignment.key)
    ? "setting-ineffective"
    : "setting-misspelt";
}

/**
 * Adds the settings that wrong names stand for, with unknown values. `datacentre = "east"` then gets one finding, and no
 * more for a datacenter that seems to be missing. The same goes for a list in the place of a single value, and for a
 * setting that a syntax error hides.
 */
export function withIntendedSettings(
  product: GossipProduct,
  assignments: readonly Assignment[],
): readonly Assignment[] {
  const intended = wrongNames(product, assignments).flatMap(({ kind, assignment, meant }) =>
    kind === "removed" || kind === "foreignKey"
      ? []
      : meant.flatMap((path) => movedTo(path, assignment, assignments)),
  );

  const inBrackets = assignments.filter(
    ({ node, isVerbatim }) => isVerbatim === true && node.kind === "list",
  );
  const unknown = [...intended, ...inBrackets, ...lostInSyntax(product, assignments)].flatMap(
    (each): Assignment[] => {
      const setting = SETTINGS[product].get(each.key);
      if (setting === undefined || ["list", "object"].includes(shapeOf(setting))) return [];
      return [{ ...each, from: "intended", node: { kind: "unknown", span: each.node.span, text: "" } }];
    },
  );
  return unknown.length === 0 ? assignments : [...unknown, ...assignments];
}

/** The pool's settings whose names stand in a broken file, but which weren't read. */
function lostInSyntax(product: GossipProduct, assignments: readonly Assignment[]): Assignment[] {
  const broken = assignments.filter(({ document }) => document.isBroken === true);
  if (broken.length === 0) return [];

  const oneForEachFile = new Map(broken.map((each) => [each.document.text, each]));

  return [...oneForEachFile].flatMap(([text, neighbor]) =>
    acceptedSettings(product)
      .filter(([path, setting]) => setting.decidesPool === true && !broken.some(({ key }) => key === path))
      .filter(([path]) => new RegExp(String.raw`^[ \t"]*${nameOf(path)}\b`, "m").test(text))
      .map(([key]) => ({ ...neighbor, key })),
  );
}

/** The setting and all that are inside it, as they would be under another path. */
export function movedTo(path: string, moved: Assignment, all: readonly Assignment[]): Assignment[] {
  return all
    .filter(
      (each) => each === moved || (each.document === moved.document && each.key.startsWith(`${moved.key}.`)),
    )
    .map((each) => ({ ...each, key: path + each.key.slice(moved.key.length) }));
}

type Guess = Omit<WrongName, "assignment">;

/** Memoized, because the files of a fleet repeat their names. */
const guesses = {
  consul: guessers("consul"),
  nomad: guessers("nomad"),
  serf: guessers("serf"),
  memberlist: guessers("memberlist"),
};

function guessers(product: GossipProduct): Record<"block" | "value", (key: string) => Guess> {
  return {
    block: memoizeByText(5_000, (key) => guess(product, key, true)),
    value: memoizeByText(5_000, (key) => guess(product, key, false)),
  };
}

function guess(product: GossipProduct, key: string, isBlock: boolean): Guess {
  const replacement = SETTINGS[product].get(key)?.replacedBy;
  if (replacement !== undefined) return { kind: "removed", meant: [replacement] };

  const keySetting = (each: GossipProduct): string => agentProductOf(each).settings.gossipKey;
  if (product !== "memberlist" && AGENT_KINDS.some((each) => keySetting(each) === key))
    return { kind: "foreignKey", meant: [keySetting(product)] };

  const name = nameOf(key);
  const candidates = acceptedSettings(product).filter(
    ([, setting]) => setting.type === "free" || (setting.type === "block") === isBlock,
  );
  const siblings = candidates.map(([path]) => path).filter((path) => blockOf(path) === blockOf(key));

  const elsewhere = candidates.filter(
    ([path, { replacedBy }]) => nameOf(path) === name && replacedBy === undefined,
  );
  const nearest = nearestTo(
    key,
    elsewhere.map(([path]) => path),
  );
  if (nearest.length > 0) return { kind: "misplaced", meant: nearest };

  const opposite = siblings.map(nameOf).find((sibling) => areOpposites(name, sibling));
  if (opposite !== undefined) return { kind: "opposite", meant: [], opposite };

  const current = siblings.filter((path) => SETTINGS[product].get(path)?.replacedBy === undefined);
  const misspelt = meantName(name, siblings.map(nameOf), 2);
  const closest =
    misspelt ?? (name.length > SHORT_NAME ? meantName(name, current.map(nameOf), 3) : undefined);
  const similar = siblings.filter((path) =>
    closest === undefined ? nameOf(path).startsWith(`${name}_`) : nameOf(path) === closest,
  );
  if (similar.length === 0) return { kind: "unknown", meant: [] };
  return { kind: misspelt === undefined ? "similar" : "misspelt", meant: similar };
}

/** Names up to this length, and replaced ones, need a closer match, because many unrelated words resemble them. */
const SHORT_NAME = 8;

/** The paths in the key's own outermost block, or else those elsewhere. The shallowest come first. */
function nearestTo(key: string, paths: readonly string[]): string[] {
  const near = paths.filter((path) => outermost(path) === outermost(key));

  return (near.length > 0 ? near : paths).toSorted((a, b) => a.split(".").length - b.split(".").length);
}
