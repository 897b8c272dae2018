/**
 * The user state in a push/pull of Loki, Tempo and Mimir, which is their key-value store, and that of Alertmanager.
 *
 *     store          repeated: length (u32, big-endian), protobuf { 1 key, 2 value, 3 codec, 4 deleted }
 *     ringDesc       a snappy block around protobuf { 1 repeated { 1 id, 2 instance } }
 *     instance       { 1 address, 2 heartbeat, 3 state, 8 registered }; times in seconds since 1970
 *     Alertmanager   protobuf { 1 repeated { 1 key, 2 data } }
 *
 * Source: dskit kv/memberlist/kv.proto, ring/ring.proto; captured answers of Alertmanager 0.25 and 0.28.
 */
import { EMPTY_BYTES, textFromBytes } from "../base/bytes.ts";
import { snappyDecompress } from "./compression.ts";

const INSTANCE_STATES = ["active", "leaving", "pending", "joining", "left"] as const;

export interface RingInstance {
  readonly key: string;
  readonly id: string;
  /** `host:port` of its gRPC server. */
  readonly address: string;
  readonly state: (typeof INSTANCE_STATES)[number] | "unknown";
  readonly heartbeatMs: number;
  /** 0 if it doesn't say. */
  readonly registeredMs: number;
}

export interface RingStore {
  readonly of: "ring" | "alertmanager";
  readonly keys: readonly string[];
  readonly instances: readonly RingInstance[];
}

/** Limits for a whole store. An instance with 512 tokens takes 3 KB. */
const UNPACKED_BYTES_MAX = 32_000_000;
const ENTRIES_MAX = 50_000;
const TEXT_BYTES_MAX = 256;

/** Undefined for any other state, and for a store that can't be read to its end: a part would hide instances. */
export function decodeRingStore(state: Uint8Array): RingStore | undefined {
  if (state[0] === 0x0a) return alertmanagerState(state);
  const view = new DataView(state.buffer, state.byteOffset, state.length);
  const keys: string[] = [];
  const instances: RingInstance[] = [];
  let roomBytes = UNPACKED_BYTES_MAX;
  for (let at = 0; at < state.length;) {
    const end = at + 4 > state.length ? Infinity : at + 4 + view.getUint32(at);
    const pair = end > state.length ? undefined : fieldsOf(state.subarray(at + 4, end));
    if (pair === undefined || textOf(pair, 3) === "" || keys.length + instances.length > ENTRIES_MAX)
      return undefined;
    at = end;
    if (numberOf(pair, 4) !== 0) continue;
    const key = textOf(pair, 1);
    keys.push(key);
    if (textOf(pair, 3) !== "ringDesc") continue;
    const value = snappyDecompress(bytesOf(pair, 2), roomBytes);
    const ring = value.ok ? instancesOf(key, value.value) : undefined;
    if (!value.ok || ring === undefined) return undefined;
    roomBytes -= value.value.length;
    for (const instance of ring) instances.push(instance);
  }
  return keys.length === 0 ? undefined : { of: "ring", keys, instances };
}

function alertmanagerState(state: Uint8Array): RingStore | undefined {
  const keys = entriesOf(state)?.map((part) => textOf(part, 1)) ?? [];
  return keys.includes("sil") && keys.includes("nfl")
    ? { of: "alertmanager", keys, instances: [] }
    : undefined;
}

function instancesOf(key: string, ring: Uint8Array): RingInstance[] | undefined {
  const entries = entriesOf(ring);
  if (entries === undefined) return undefined;
  const instances: RingInstance[] = [];
  for (const entry of entries) {
    const fields = fieldsOf(bytesOf(entry, 2));
    if (fields === undefined) return undefined;
    instances.push({
      key,
      id: textOf(entry, 1),
      address: textOf(fields, 1),
      state: INSTANCE_STATES[numberOf(fields, 3)] ?? "unknown",
      heartbeatMs: 1_000 * numberOf(fields, 2),
      registeredMs: 1_000 * numberOf(fields, 8),
    });
  }
  return instances;
}

/** The fields of a protobuf message by their numbers, up to `FIELD_MAX`. */
type Fields = readonly (number | Uint8Array | undefined)[];
const FIELD_MAX = 8;

function fieldsOf(message: Uint8Array): Fields | undefined {
  const fields: Fields[number][] = [];
  const isWhole = everyField(message, (number, value) => {
    if (number <= FIELD_MAX) fields[number] = value;
    return true;
  });
  return isWhole ? fields : undefined;
}

/** The messages of the repeated field 1. */
function entriesOf(message: Uint8Array): Fields[] | undefined {
  const entries: Fields[] = [];
  const isWhole = everyField(message, (number, value) => {
    if (number !== 1) return true;
    const entry = typeof value === "number" ? undefined : fieldsOf(value);
    return entry !== undefined && entries.push(entry) <= ENTRIES_MAX;
  });
  return isWhole ? entries : undefined;
}

/** False if the message is broken, or `take` refuses a field. */
function everyField(
  message: Uint8Array,
  take: (number: number, value: number | Uint8Array) => boolean,
): boolean {
  let at = 0;
  const varint = (): number => {
    let value = 0;
    for (let shift = 0; shift < 70; shift += 7) {
      const byte = message[at++] ?? 0;
      value += (byte & 0x7f) * 2 ** shift;
      if (byte < 0x80) return value;
    }
    return (at = Infinity);
  };
  while (at < message.length) {
    const tag = varint();
    const type = tag % 8;
    const length = type === 2 ? varint() : type === 1 ? 8 : type === 5 ? 4 : Infinity;
    const value = type === 0 ? varint() : message.subarray(at, (at += length));
    if (at > message.length || !take(Math.floor(tag / 8), value)) return false;
  }
  return true;
}

function bytesOf(fields: Fields, number: number): Uint8Array {
  const value = fields[number];
  return typeof value === "object" ? value : EMPTY_BYTES;
}

function textOf(fields: Fields, number: number): string {
  return textFromBytes(bytesOf(fields, number).subarray(0, TEXT_BYTES_MAX));
}

function numberOf(fields: Fields, number: number): number {
  const value = fields[number];
  return typeof value === "number" ? value : 0;
}
