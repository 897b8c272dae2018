/** Helpers that several catalog entries share to extract facts from a log line. */
import type { Plane } from "../../view/pool/poolView.ts";
import type { Refusal } from "../evidence/logFact.ts";
import type { BareFact, Names } from "./entry.ts";

/** Anything may follow an IPv4 address. Any other address, or one that was masked, ends the message. */
const MEMBER_AND_ADDRESS = String.raw`(?<member>.+?) (?<address>\d{1,3}(?:\.\d{1,3}){3}(?![\w.])(?! [\d.:a-f]+$)|\S+$).*`;

/** The pattern and the fact of one of Serf's member events. */
export function memberEvent(
  event: string,
  kind: "memberJoined" | "memberFailed" | "memberLeft" | "memberForced",
) {
  return {
    line: new RegExp(`^serf: EventMember${event}: ${MEMBER_AND_ADDRESS}$`),
    fact: ({ member = "", address = "" }: Names): BareFact => ({ kind, name: member, ip: address }),
  };
}

/** This agent refused a member, a packet or a connection. */
export function refusedHere({ reason = "", member, from, address }: Names): BareFact {
  return {
    kind: "refusedHere",
    refusal: refusalOf(reason),
    member: member ?? /Member '([^']{1,256})'/.exec(reason)?.[1] ?? "",
    from: from ?? address ?? "",
    text: reason,
  };
}

/** Members of Loki, Tempo and Mimir end their names with eight random hex digits. */
export function ringMember({ member, by }: Names): BareFact | undefined {
  const name = member ?? by ?? "";
  return /^\S+-[0-9a-f]{8}$/.test(name) ? { kind: "ringMember", member: name } : undefined;
}

const ADDRESSES_MAX = 100;

/** Newer agents write each address between quotes. */
export function splitAddresses(list: string): string[] {
  return (list.match(/[^\s,"]+/g) ?? []).slice(0, ADDRESSES_MAX);
}

export function planeNamed(pool: string | undefined): Plane {
  return pool === "WAN" ? "wan" : "lan";
}

/** Source: consul agent/consul/merge.go, merge_ce.go; memberlist net.go, state.go, config.go (IPAllowed). */
const REFUSALS: readonly (readonly [RegExp, Refusal])[] = [
  [/part of wrong datacenter/, "wrongDatacenter"],
  [/part of (?:wrong )?segment|part of partition/, "wrongSegment"],
  [/is not a server/, "notServer"],
  [/has conflicting node ID/, "conflictingId"],
  [/could decrypt the message|encryption is not configured|remote state is not encrypted/i, "encryption"],
  [/unacceptable label/, "label"],
  [/is not allowed/, "addressNotAllowed"],
  [/Must be a server to join WAN/, "notWanMember"],
  [
    /connection refused|i\/o timeout|no route to host|connection reset|unreachable|EOF|no such host/,
    "unreachable",
  ],
];

/** Whether the settings of two agents keep them apart. An unreachable agent may just start late. */
export function isMismatch(refusal: Refusal): boolean {
  return ["wrongDatacenter", "wrongSegment", "addressNotAllowed", "encryption", "label"].includes(refusal);
}

export function refusalOf(reason: string): Refusal {
  return REFUSALS.find(([words]) => words.test(reason))?.[1] ?? "other";
}
