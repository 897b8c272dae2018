/**
 * A packet capture for the dashboard's list of gossip messages. It records what Lanekeeper itself sends and receives, or
 * what the members of a local test cluster do.
 *
 * The networking code calls `handle` with a `WireNote` for each UDP packet or TCP message: its direction, peer, time and raw
 * bytes. The dashboard polls `answer`. Messages are numbered, so `{ after: 40, only: "10.1.0.4:8301" }` returns those to or
 * from that member, from number 41 on, decoded and shortened.
 *
 * To stay cheap, it captures only while the dashboard keeps polling, and decodes only the messages that it returns. Each
 * value of `only` has its own buffer (a `Subscription`), which is dropped after a few seconds without a poll.
 */
import { formatAddress, parseHostPort, type Address } from "../../../base/address.ts";
import type { Json, JsonObject } from "../../../base/json.ts";
import { t } from "../../../base/message.ts";
import type { Instant } from "../../../base/time.ts";
import { escapeControlChars } from "../../../base/controlChars.ts";
import {
  WIRE_PATIENCE_MS,
  type WireAnswer,
  type WireMessage,
  type WirePart,
  type WireRequest,
} from "../../../view/requests/wireMessages.ts";
import { decodeToJson } from "../../../protocol/wire/describe.ts";
import type { PacketSecurity } from "../../../protocol/wire/packet.ts";
import { RING_STREAM_START } from "../../../protocol/wire/stream.ts";
import type { WireNote } from "../../../protocol/wire/tracedMachine.ts";

/** The most messages, and bytes, that are kept for the next request. */
const KEPT_MAX = 1_000;
const KEPT_BYTES_MAX = 8 * 1_048_576;
/** Most messages in one answer, and bytes that are decoded for it. */
const ANSWER_MESSAGES_MAX = 200;
const READ_BYTES_MAX = 1_048_576;
/** Most members that are followed at the same time. */
const SUBSCRIPTIONS_MAX = 8;

export interface WireTapOptions {
  /** The gossip keys and label, to decrypt the messages. */
  readonly security: PacketSecurity;
  /** Set for a pool of Loki, Tempo or Mimir. TCP streams to their members begin with an extra byte. */
  readonly isRing?: boolean;
  /** The offset that turns a `WireNote`'s time (`at`, from a monotonic clock) into ms since 1970. */
  readonly epochMs: () => number;
  /** A clock in ms, to measure the time since the last request. */
  readonly clock: () => number;
  /** Called with true when somebody begins to ask, and with false when nobody asks any more. */
  readonly onSwitch: (isOn: boolean) => void;
}

/**
 * A captured message, not yet decoded. `from` or `to` is undefined if that end is Lanekeeper and it hasn't joined the pool,
 * so that it has no member address.
 */
interface Kept {
  readonly at: Instant;
  readonly from: Address | undefined;
  readonly to: Address | undefined;
  readonly note: WireNote;
}

export class WireTap {
  /** By `ip:port` of the member that is followed; "" follows all. */
  private readonly subscriptions = new Map<string, Subscription>();

  constructor(private readonly options: WireTapOptions) {}

  /** `self` is the member that sent or received the message; undefined for Lanekeeper if it hasn't joined the pool. */
  handle(note: WireNote, self: Address | undefined): void {
    const nowMs = this.options.clock();
    const [from, to] = note.way === "out" ? [self, note.peer] : [note.peer, self];
    for (const [only, subscription] of this.subscriptions) {
      if (nowMs - subscription.askedAtMs > WIRE_PATIENCE_MS) this.drop(only);
      else if (subscription.isAbout(from) || subscription.isAbout(to))
        subscription.add({ at: note.at, from, to, note });
    }
  }

  /** The messages after number `after`. The first request for a value of `only` starts capturing, and returns none. */
  answer({ after, only = "" }: WireRequest): WireAnswer {
    const subscription = this.subscriptions.get(only) ?? this.begin(only);
    subscription.askedAtMs = this.options.clock();
    const { count } = subscription;
    const newCount = Math.max(0, count - (after ?? count));
    const latest = subscription.last(Math.min(ANSWER_MESSAGES_MAX, newCount));
    const epochMs = this.options.epochMs();
    let bytesLeft = READ_BYTES_MAX;
    const messages = latest.map((kept, i) => {
      const { bytes } = kept.note;
      bytesLeft -= bytes?.length ?? 0;
      const number = count - latest.length + i + 1;
      return { number, ...this.read(kept, epochMs, bytesLeft < 0 ? undefined : bytes) };
    });
    const leftOut = newCount - latest.length;
    return { kind: "known", latest: count, leftOut, messages };
  }

  private begin(only: string): Subscription {
    if (this.subscriptions.size === 0) this.options.onSwitch(true);
    const [oldest] = this.subscriptions.keys();
    if (this.subscriptions.size >= SUBSCRIPTIONS_MAX && oldest !== undefined)
      this.subscriptions.delete(oldest);
    const subscription = new Subscription(only);
    this.subscriptions.set(only, subscription);
    return subscription;
  }

  private drop(only: string): void {
    this.subscriptions.delete(only);
    if (this.subscriptions.size === 0) this.options.onSwitch(false);
  }

  private read(
    { at, from, to, note }: Kept,
    epochMs: number,
    bytes: Uint8Array | undefined,
  ): Omit<WireMessage, "number"> {
    const { protocol, sizeBytes } = note;
    return {
      atMs: epochMs + at,
      from: from === undefined ? "" : formatAddress(from),
      to: to === undefined ? "" : formatAddress(to),
      protocol,
      sizeBytes,
      ...(bytes === undefined
        ? { ...NOTHING, problem: t`too long to be read here` }
        : this.decode(bytes, note)),
    };
  }

  private decode(
    bytes: Uint8Array,
    { protocol, way }: WireNote,
  ): Pick<WireMessage, "framing" | "parts" | "problem"> {
    const { security, isRing } = this.options;
    const isStarted = isRing === true && way === "out" && bytes[0] === RING_STREAM_START;
    const described = decodeToJson(isStarted ? bytes.subarray(1) : bytes, {
      stream: protocol === "tcp",
      ...security,
    });
    if ("error" in described) return { ...NOTHING, problem: described.error.message };
    const parts = described.messages.map((part): WirePart => ({ ...shortObject(part), type: part.type }));
    return { framing: described.framing.map((layer) => shortObject({ ...layer })), parts, problem: "" };
  }
}

const NOTHING = { framing: [], parts: [] } as const;

/** A ring buffer of the last messages to or from one member, or of all messages if `only` is "". */
class Subscription {
  /** How many messages were ever added, which is also the number of the latest one. */
  count = 0;
  askedAtMs = 0;
  private heldBytes = 0;
  private readonly kept: Kept[] = [];
  private readonly member: { readonly host: string; readonly port: number } | undefined;

  constructor(only: string) {
    const member = only === "" ? undefined : parseHostPort(only, 0);
    this.member = member?.ok === true ? member.value : undefined;
  }

  /** Called for every packet, so it compares without formatting. */
  isAbout(address: Address | undefined): boolean {
    const { member } = this;
    return member === undefined || (address?.port === member.port && address.ip === member.host);
  }

  add(kept: Kept): void {
    const slot = this.count % KEPT_MAX;
    this.heldBytes -= this.kept[slot]?.note.bytes?.length ?? 0;
    const { bytes } = kept.note;
    // Above the byte limit, keep the entry but not its bytes.
    const isHeld = this.heldBytes + (bytes?.length ?? 0) <= KEPT_BYTES_MAX;
    this.kept[slot] = isHeld ? kept : { ...kept, note: { ...kept.note, bytes: undefined } };
    if (isHeld) this.heldBytes += bytes?.length ?? 0;
    this.count += 1;
  }

  /** At most `most` messages, the oldest first. */
  last(most: number): Kept[] {
    const found: Kept[] = [];
    for (let at = this.count - Math.min(most, this.kept.length); at < this.count; at += 1) {
      const kept = this.kept[at % KEPT_MAX];
      if (kept !== undefined) found.push(kept);
    }
    return found;
  }
}

// Limits for showing a decoded message.

const TEXT_LENGTH_MAX = 200;
const ITEMS_MAX = 20;
const DEPTH_MAX = 8;

function shortJson(value: Json, depth = 0): Json {
  if (typeof value === "string") return shortText(value);
  if (value === null || typeof value !== "object") return value;
  if (depth >= DEPTH_MAX) return "…";
  if (!isObject(value)) {
    const items = value.slice(0, ITEMS_MAX).map((item) => shortJson(item, depth + 1));
    return value.length > ITEMS_MAX ? [...items, t`… ${value.length - ITEMS_MAX} more`] : items;
  }
  return typeof value["hex"] === "string"
    ? shortBytes(value, value["hex"], depth)
    : shortObject(value, depth);
}

function shortObject(object: JsonObject, depth = 0): JsonObject {
  const entries = Object.entries(object);
  const short = entries
    .slice(0, ITEMS_MAX)
    .map(([key, value]) => [shortText(key), shortJson(value, depth + 1)] as const);
  if (entries.length > ITEMS_MAX) short.push(["…", t`${entries.length - ITEMS_MAX} more`]);
  return Object.fromEntries(short);
}

/**
 * Shortens a binary field, which the decoder gives as `{ hex }`, plus `text` or other fields if it could read the bytes.
 * Those are shown, or else only the length. The hex is never shown, since it may hold secrets.
 */
function shortBytes(object: JsonObject, hex: string, depth: number): Json {
  const { text } = object;
  if (typeof text === "string") return shortText(text);
  const meaning = Object.entries(object).filter(([key]) => key !== "hex");
  return meaning.length > 0 ? shortObject(Object.fromEntries(meaning), depth) : t`${hex.length / 2} bytes`;
}

function shortText(text: string): string {
  const short = text.length > TEXT_LENGTH_MAX ? `${text.slice(0, TEXT_LENGTH_MAX)}…` : text;
  return escapeControlChars(short);
}

function isObject(value: readonly Json[] | JsonObject): value is JsonObject {
  return !Array.isArray(value);
}
