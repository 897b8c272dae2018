/**
 * Turns a member filter (see `filter.ts`) into a shell command that lists the same members with the agent's own tools.
 * The dashboard offers it for people who have a shell on an agent's host, but no Lanekeeper there.
 *
 * For a Consul pool, `state:failed` becomes `consul members | awk 'NR == 1 || ($3 == "failed")'`.
 */
import { parseCidr } from "../../base/address.ts";
import { bytesFromText } from "../../base/bytes.ts";
import { membersCommandOf, SERF } from "../../base/products.ts";
import { readTerms, type FilterTerm } from "./filter.ts";
import type { PoolInfo } from "../pool/poolView.ts";

export interface MembersCommand {
  readonly text: string;
  /** Keys that the agents cannot filter by. They are left out, so the command may list more members. */
  readonly leftOut: readonly string[];
}

/** An agent's command that lists members. `dc` and `role` build the awk conditions for those columns of its output. */
interface Listing {
  readonly command: string;
  /** Whether the first line names the columns. */
  readonly hasHead: boolean;
  readonly dc: (value: string) => string;
  readonly role: (value: string) => string;
}

/** Undefined if the agents have no such command, or if its columns differ from version to version. */
export function membersCommand(text: string, { kind, plane }: PoolInfo): MembersCommand | undefined {
  const listing = listingOf(kind, plane === "wan");
  if (listing === undefined) return undefined;
  const leftOut: string[] = [];
  const groups = readTerms(text).groups.map((terms) =>
    terms.flatMap((term) => {
      const condition = conditionOf(term, listing);
      if (condition === undefined) leftOut.push(term.key);
      return condition === undefined ? [] : [term.isNegated ? `!(${condition})` : condition];
    }),
  );
  // A group without any condition left matches every member, and then so does the whole filter.
  const isAll = groups.length === 0 || groups.some((conditions) => conditions.length === 0);
  if (isAll) return { text: listing.command, leftOut };
  const condition = groups.map((conditions) => conditions.join(" && ")).join(" || ");
  const program = listing.hasHead ? `NR == 1 || ${condition}` : condition;
  return { text: `${listing.command} | awk '${program.replaceAll("'", "'\\''")}'`, leftOut };
}

/**
 * Source: consul command/members/members.go, standardOutput: Node Address Status Type Build Protocol DC; serf
 * cmd/serf/command/members.go: Name Address Status Tags, without a head.
 */
function listingOf(kind: PoolInfo["kind"], isWan: boolean): Listing | undefined {
  const tag = (key: string, value: string): string => `index("," $4 ",", ${quoted(`,${key}=${value},`)})`;
  switch (kind) {
    case "consul":
      return {
        command: membersCommandOf(kind, isWan ? "wan" : "lan"),
        hasHead: true,
        dc: (value) => `$7 == ${quoted(value)}`,
        role: (value) => `$4 == ${quoted(value)}`,
      };
    case "serf":
      return {
        command: SERF.commands.members,
        hasHead: false,
        dc: (value) => tag("dc", value),
        role: (value) => tag("role", value),
      };
    case "nomad":
    case "memberlist":
    case "ring":
      return undefined;
  }
}

/** The awk condition for a term. Undefined for what agents don't print, such as round trips, incarnations and suspicions. */
function conditionOf(term: FilterTerm, listing: Listing): string | undefined {
  if (!("values" in term)) return undefined;
  const test = valueTest(term.key, listing);
  const conditions = term.values.map((value) => test?.(value));
  return conditions.includes(undefined) ? undefined : `(${conditions.join(" || ")})`;
}

function valueTest(key: string, listing: Listing): ((value: string) => string | undefined) | undefined {
  const states = ["alive", "failed", "leaving", "left"];
  switch (key) {
    case "name":
      return (value) =>
        value.startsWith("=")
          ? `$1 == ${quoted(value.slice(1))}`
          : `index(tolower($1), ${quoted(value.toLowerCase())})`;
    case "state":
      return (value) => (states.includes(value) ? `$3 == ${quoted(value)}` : undefined);
    case "addr":
      return (value) => addressStart(value);
    case "dc":
      return listing.dc;
    case "role":
      return listing.role;
    default:
      return undefined;
  }
}

/** Supports only ranges of whole bytes: addresses in `10.2.0.0/16` begin with `10.2.`. */
function addressStart(value: string): string | undefined {
  if (!value.includes("/")) return `index($2, ${quoted(value)}) == 1`;
  const cidr = parseCidr(value);
  if (!cidr.ok || cidr.value.base.includes(":")) return undefined;
  const { base, prefixBits } = cidr.value;
  const bytes = prefixBits / 8;
  if (!Number.isInteger(bytes) || bytes === 0) return undefined;
  const start = base.split(".").slice(0, bytes).join(".");
  return `index($2, ${quoted(`${start}${bytes === 4 ? ":" : "."}`)}) == 1`;
}

/** Quotes text for awk. A filter may be untrusted, so everything but printable ASCII is written as octal escapes. */
function quoted(text: string): string {
  const octal = (characters: string): string =>
    Array.from(bytesFromText(characters), (byte) => `\\${byte.toString(8).padStart(3, "0")}`).join("");
  return `"${text.replace(/[\\"]/g, "\\$&").replace(/[^\x20-\x7e]+/g, octal)}"`;
}
