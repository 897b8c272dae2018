/**
 * The user state in a push/pull of Loki, Tempo and Mimir, which is their key-value store, and that of
 * Alertmanager.
 *
 *     store          repeated: length (u32, big-endian), protobuf { 1 key, 2 value, 3 codec, 4 deleted }
 *     ringDesc       a snappy block around protobuf { 1 repeated { 1 id, 2 instance } }
 *     instance       { 1 address, 2 heartbeat, 3 state, 6 tokens, 7 zone, 8 registered }; times in seconds since 1970
 *     partitions     as ringDesc: { 1 repeated { 2 { 2 state, 4 number } }, 2 repeated { 1 id, 2 { 1 partition, 2 state } } }
 *     Alertmanager   protobuf { 1 repeated { 1 key, 2 data } }
 *
 * Source: dskit kv/memberlist/kv.proto, ring/ring.proto, ring/partition_ring_desc.proto; captured answers of
 * Alertmanager 0.25 and 0.28.
 */
import { EMPTY_BYTES, textFromBytes } from "../../base/bytes.ts";
import { addTo } from "../../base/collections.ts";
import { snappyDecompress } from "./compression.ts";

export const INSTANCE_STATES = ["active", "leaving", "pending", "joining", "left"] as const;
/** By their numbers. Unknown and deleted partitions have no name. */
export const PARTITION_STATES = [undefined, "pending", "active", "inactive"] as const;

export interface RingInstance {
  readonly key: string;
  readonly id: string;
  /** `host:port` of its gRPC server. */
  readonly address: string;
  readonly state: (typeof INSTANCE_STATES)[number] | "unknown";
  /** "" if it has none. */
  readonly zone: string;
  readonly hasTokens: boolean;
  /** It stays active, but gets no writes. */
  readonly isReadOnly: boolean;
  readonly heartbeatMs: number;
  /** 0 if it doesn't say. */
  readonly registeredMs: number;
}

/** A partition of Kafka. Queries fail unless one of its owners runs. */
export interface RingPartition {
  readonly key: string;
  readonly number: number;
  readonly state: NonNullable<(typeof PARTITION_STATES)[number]>;
  /** Ids of instances. */
  readonly owners: readonly string[];
}

export interface RingStore {
  readonly of: "ring" | "alertmanager";
  readonly keys: readonly string[];
  readonly instances: readonly RingInstance[];
  readonly partitions: readonly RingPartition[];
}

/** Limits for a whole store. An instance with 512 tokens takes 3 KB. */
const UNPACKED_BYTES_MAX = 32_000_000;
const ENTRIES_MAX = 50_000;
const TEXT_BYTES_MAX = 256;

/**
 * Undefined for any other state, and for a store that can't be read completely: a partial one would hide
 * instances.
 */
export function decodeRingStore(state: Uint8Array): RingStore | undefined {
  if (state[0] === 0x0a) return alertmanagerState(state);

  const view = new DataView(state.buffer, state.byteOffset, state.length);
  const keys: string[] = [];
  const instances: RingInstance[] = [];
  const partitions: RingPartition[] = [];
  let roomBytes = UNPACKED_BYTES_MAX;

  for (let at = 0; at < state.length;) {
    const end = at + 4 > state.length ? Infinity : at + 4 + view.getUint32(at);
    const pair = end > state.length ? undefined : fieldsOf(state.subarray(at + 4, end));
    if (pair === undefined) return undefined;
    const codec = textOf(pair, 3);
    if (codec === "" || keys.length + instances.length + partitions.length > ENTRIES_MAX) return undefined;
    at = end;

    const isDeleted = numberOf(pair, 4) !== 0;
    if (isDeleted) continue;
    const key = textOf(pair, 1);
    keys.push(key);

    if (codec !== "ringDesc" && codec !== "partitionRingDesc") continue;
    const value = snappyDecompress(bytesOf(pair, 2), roomBytes);
    if (!value.ok) return undefined;
    roomBytes -= value.value.length;
    const isRead =
      codec === "ringDesc"
        ? addInstances(instances, key, value.value)
        : addPartitions(partitions, key, value.value);
    if (!isRead) return undefined;
  }

  return keys.length === 0 ? undefined : { of: "ring", keys, instances, partitions };
}

function alertmanagerState(state: Uint8Array): RingStore | undefined {
  const keys = entriesOf(state)?.map((part) => textOf(part, 1)) ?? [];
  return keys.includes("sil") && keys.includes("nfl")
    ? { of: "alertmanager", keys, instances: [], partitions: [] }
    : undefined;
}

function addInstances(instances: RingInstance[], key: string, ring: Uint8Array): boolean {
  const entries = entriesOf(ring);
  for (const entry of entries ?? []) {
    const fields = fieldsOf(bytesOf(entry, 2));
    if (fields === undefined) return false;
    instances.push({
      key,
      id: textOf(entry, 1),
      address: textOf(fields, 1),
      state: INSTANCE_STATES[numberOf(fields, 3)] ?? "unknown",
      zone: textOf(fields, 7),
      hasTokens: fields[6] !== undefined,
      isReadOnly: numberOf(fields, 11) !== 0,
      heartbeatMs: 1_000 * numberOf(fields, 2),
      registeredMs: 1_000 * numberOf(fields, 8),
    });
  }
  return entries !== undefined;
}

const DELETED_OWNER = 2;

function addPartitions(partitions: RingPartition[], key: string, ring: Uint8Array): boolean {
  const listed = entriesOf(ring);
  const owners = entriesOf(ring, 2);
  const ownersOf = new Map<number, string[]>();
  for (const entry of owners ?? []) {
    const fields = fieldsOf(bytesOf(entry, 2)) ?? [];
    if (numberOf(fields, 2) !== DELETED_OWNER) addTo(ownersOf, numberOf(fields, 1), textOf(entry, 1));
  }
  for (const entry of listed ?? []) {
    const fields = fieldsOf(bytesOf(entry, 2)) ?? [];
    const number = numberOf(fields, 4);
    const state = PARTITION_STATES[numberOf(fields, 2)];
    if (state !== undefined) partitions.push({ key, number, state, owners: ownersOf.get(number) ?? [] });
  }
  return listed !== undefined && owners !== undefined;
}

/** The fields of a protobuf message by their numbers, up to `FIELD_MAX`. */
type Fields = readonly (number | Uint8Array | undefined)[];
const FIELD_MAX = 11;

function fieldsOf(message: Uint8Array): Fields | undefined {
  const fields: Fields[number][] = [];
  const isWhole = everyField(message, (number, value) => {
    if (number <= FIELD_MAX) fields[number] = value;
    return true;
  });
  return isWhole ? fields : undefined;
}

/** The messages of a repeated field. */
function entriesOf(message: Uint8Array, field = 1): Fields[] | undefined {
  const entries: Fields[] = [];
  const isWhole = everyField(message, (number, value) => {
    if (number !== field) return true;
    const entry = typeof value === "number" ? undefined : fieldsOf(value);
    return entry !== undefined && entries.push(entry) <= ENTRIES_MAX;
  });
  return isWhole ? entries : undefined;
}

const WIRE_TYPE = { varint: 0, fixed64: 1, bytes: 2, fixed32: 5 };
const FIXED_BYTES = { [WIRE_TYPE.fixed64]: 8, [WIRE_TYPE.fixed32]: 4 };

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
    at = Infinity;
    return Infinity;
  };

  const bytes = (length: number): Uint8Array => {
    const start = at;
    at += length;
    return message.subarray(start, at);
  };

  while (at < message.length) {
    const tag = varint();
    const type = tag % 8;
    const length = type === WIRE_TYPE.bytes ? varint() : (FIXED_BYTES[type] ?? Infinity);
    const value = type === WIRE_TYPE.varint ? varint() : bytes(length);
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
