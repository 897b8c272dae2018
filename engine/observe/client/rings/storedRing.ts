/**
 * Reads a ring whose own page the member doesn't serve, or that isn't known, as /memberlist shows it from the gossiped store.
 * Source: dskit kv/memberlist/http_status_handler.go, viewKey.
 */
import { asRecord, asText, asUint, field, parseJson } from "../../../base/foreignJson.ts";
import { isoMs } from "../../../base/time.ts";
import { INSTANCE_STATES, type RingInstance } from "../../../protocol/wire/ringStore.ts";
import type { CopiedRing } from "../../../view/pool/ringCopy.ts";
import { copyOf, matchRings, type RingSummary } from "./ringSummary.ts";

export interface GossipedRings {
  readonly keys: readonly string[];
  /** The member's clock, ms since 1970; 0 if the page doesn't have it. */
  readonly nowMs: number;
}

/** Reads the JSON of /memberlist. */
export function gossipedRings(membersPage: string): GossipedRings {
  const json = parseJson(membersPage);
  const page = json.ok ? asRecord(json.value) : undefined;
  const keys = Object.entries(asRecord(field(page, "Store")) ?? {})
    .filter(([, value]) => field(asRecord(value), "CodecID") === "ringDesc")
    .map(([key]) => key);
  return { keys, nowMs: isoMs(asText(field(page, "Now")) ?? "") ?? 0 };
}

export function storedRingPath(key: string): string {
  return `/memberlist?format=json&viewKey=${encodeURIComponent(key)}`;
}

/** Judges it as gossip does. Empty if gossip would pass over that ring, and undefined if the page wasn't understood. */
export function readStoredRing(
  from: string,
  key: string,
  body: string,
  members: RingSummary["members"],
  nowMs: number,
): readonly CopiedRing[] | undefined {
  const json = parseJson(body);
  const listed = json.ok ? field(asRecord(json.value), "ingesters") : undefined;
  const entries = listed === null ? {} : asRecord(listed);
  if (entries === undefined) return undefined;

  const instances = Object.entries(entries).map(([id, value]): RingInstance => {
    const entry = asRecord(value);
    const numberOf = (name: string): number => asUint(field(entry, name), Number.MAX_SAFE_INTEGER);
    return {
      key,
      id,
      address: asText(field(entry, "addr")) ?? "",
      state: INSTANCE_STATES[numberOf("state")] ?? "unknown",
      zone: asText(field(entry, "zone")) ?? "",
      hasTokens: field(entry, "tokens") !== undefined,
      isReadOnly: field(entry, "read_only") === true,
      heartbeatMs: 1_000 * numberOf("timestamp"),
      registeredMs: 0,
    };
  });
  const store = { of: "ring", keys: [key], instances, partitions: [] } as const;
  const running = new Map([...members].map(([name, each]) => [name, { ...each }]));
  return copyOf(from, "", matchRings(store, running, nowMs)).rings;
}
