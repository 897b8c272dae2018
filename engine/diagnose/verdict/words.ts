/** Formats names, counts and addresses for the sentences of findings. */
import { formatAddress, subnetOf } from "../../base/address.ts";
import { joinMessages, listed, msg, series, term, type Message } from "../../base/message.ts";
import type { SeenMember } from "../evidence/evidence.ts";
import type { Placed } from "./lane.ts";

export const POOL_TYPES = { lan: term("LAN"), wan: term("WAN") } as const;

export const RAFT_UNREAD = msg`Raft was not read, so it may be merged too`;
export const RAFT_UNREAD_ON_A_SIDE = msg`Raft was not read on each side, so it may be merged too`;

export function namesOf(members: readonly { readonly name: string }[]): Message {
  return listed([...new Set(members.map(({ name }) => name))]);
}

/** `s11 (10.0.0.1:8301)`. */
function named({ name, ip, port }: SeenMember): string {
  return ip === "" ? name : `${name} (${formatAddress({ ip, port })})`;
}

export function namedAll(members: readonly SeenMember[]): Message {
  return listed(members.map(named));
}

export function capital(sentence: string): string {
  return sentence.charAt(0).toUpperCase() + sentence.slice(1);
}

/** The datacenters, ranges and name patterns that would match these members. */
export function wouldMatch(members: readonly Placed[]): Message {
  const { places, ranges, names } = callable(members);
  return joinMessages([
    places.length === 0 ? "" : msg`Datacenters here: ${series(places, 10)}.`,
    ranges.length === 0 ? "" : msg`Ranges: ${series(ranges, 10)}.`,
    names.length === 0 ? "" : msg`Names: ${series(names, 10)}.`,
  ]);
}

/** Likely lanes for these members: their datacenters, else their name patterns, else their networks. */
export function lanesHere(members: readonly Placed[]): readonly string[] {
  const { places, ranges, names } = callable(members);
  const kinds = [places, names, ranges];
  return (kinds.find(({ length }) => length > 1) ?? kinds.find(({ length }) => length > 0) ?? []).slice(0, 4);
}

function callable(members: readonly Placed[]): Readonly<Record<"places" | "ranges" | "names", string[]>> {
  const unique = (texts: readonly string[]): string[] =>
    [...new Set(texts.filter((text) => text !== ""))].sort();
  const families = unique(members.map(({ name = "" }) => name.split(/[-_.\d]/, 1)[0] ?? ""));
  return {
    places: unique(
      members.flatMap(({ datacenter = "", agent }) => [
        datacenter,
        agent?.datacenter ?? "",
        agent?.region ?? "",
      ]),
    ),
    ranges: unique(members.map(({ ip }) => subnetOf(ip))),
    names: families.length < 2 || families.length > 6 ? [] : families.map((family) => `${family}*`),
  };
}
