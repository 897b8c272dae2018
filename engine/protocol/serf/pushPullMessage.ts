/**
 * Serf's part of a push/pull in full, read and written: clocks, the time of the last intent about each
 * remembered member, the names of members that left, and the ring of recent user events.
 *
 *     02 | {EventLTime, Events, LTime, LeftMembers, QueryLTime, StatusLTimes}
 *
 * Source: serf messages.go messagePushPull; delegate.go LocalState.
 */
import { fail, ok, type Result } from "../../base/result.ts";
import type { WireError } from "../wire/error.ts";
import { RING_SLOTS, type LamportTime } from "./lamport.ts";
import { decodeTyped, encodeTyped, SERF_TYPE, serfError } from "./messages.ts";
import { list, map, presentBytes, StructCodec, text, uint, type FieldCodec } from "./structCodec.ts";

/** One user event without its time. */
export interface RecentEvent {
  readonly name: string;
  readonly payload: Uint8Array;
}

/** All user events of one Lamport time. */
export interface EventSlot {
  readonly time: LamportTime;
  readonly events: readonly RecentEvent[];
}

export interface SerfPushPull {
  readonly time: LamportTime;
  /** Time of the last intent about each member of any status. */
  readonly statusTimes: ReadonlyMap<string, LamportTime>;
  readonly left: readonly string[];
  readonly eventTime: LamportTime;
  /** In the order of the ring: by `time mod RING_SLOTS`. */
  readonly events: readonly EventSlot[];
  readonly queryTime: LamportTime;
}

const RECENT_EVENT = new StructCodec<RecentEvent>("serf pushPull", {
  name: ["Name", text],
  payload: ["Payload", presentBytes],
});
const EVENT_SLOT = new StructCodec<EventSlot>("serf pushPull", {
  time: ["LTime", uint()],
  events: ["Events", list(RECENT_EVENT)],
});
/** One slot for each time modulo the ring's size; most are nil, because they have no event. */
const EVENT_RING: FieldCodec<readonly EventSlot[]> = {
  absent: [],
  read(reader) {
    const slots: EventSlot[] = [];
    const count = reader.arrayHeader();
    for (let i = 0; i < count && reader.error === undefined; i += 1)
      if (!reader.skipNil()) slots.push(EVENT_SLOT.read(reader));
    return slots;
  },
  write(writer, slots) {
    writer.arrayHeader(RING_SLOTS);
    let next = 0;
    for (let index = 0; index < RING_SLOTS; index += 1) {
      const slot = slots[next];
      if (slot === undefined || slot.time % RING_SLOTS !== index) writer.nil();
      else {
        EVENT_SLOT.write(writer, slot);
        next += 1;
      }
    }
  },
};
const PUSH_PULL = new StructCodec<SerfPushPull>("serf pushPull", {
  time: ["LTime", uint()],
  statusTimes: ["StatusLTimes", map(uint())],
  left: ["LeftMembers", list(text, true)],
  eventTime: ["EventLTime", uint()],
  events: ["Events", EVENT_RING],
  queryTime: ["QueryLTime", uint()],
});
/** An observer reads only the first fields, whatever is wrong with the others. */
const MEMBERS_ONLY = new StructCodec<Pick<SerfPushPull, "time" | "statusTimes" | "left">>("serf pushPull", {
  time: ["LTime", uint()],
  statusTimes: ["StatusLTimes", map(uint())],
  left: ["LeftMembers", list(text)],
});

/** The user state, type byte first. */
export function encodeSerfPushPull(state: SerfPushPull): Uint8Array {
  return encodeTyped(SERF_TYPE.pushPull, PUSH_PULL, state);
}

/** Reads a user state; an empty one is an error. */
export function decodeSerfPushPull(userState: Uint8Array): Result<SerfPushPull, WireError> {
  if (userState[0] === SERF_TYPE.pushPull) return decodeTyped(userState, PUSH_PULL);
  if (userState.length === 0) return fail(serfError("truncated", "Remote state is zero bytes"));
  return fail(serfError("unsupported", `Remote state has bad type prefix: ${userState[0]}`));
}

/**
 * The part of Serf's state that an observer needs. Failed members have no list: they are the names that are
 * neither left nor among memberlist's nodes.
 */
export interface SerfState {
  /** The sender's Lamport clock. */
  readonly time: number;
  /**
   * Every member that the sender remembers, with the Lamport time of its last join or leave. The time is 0 if
   * the sender has received neither, as for a member that never joined anybody.
   */
  readonly known: ReadonlyMap<string, number>;
  readonly left: ReadonlySet<string>;
}

/** Reads the user state; an absent one (no bytes) is undefined. */
export function decodeSerfState(userState: Uint8Array): Result<SerfState | undefined, WireError> {
  if (userState.length === 0) return ok(undefined);
  if (userState[0] !== SERF_TYPE.pushPull) {
    const message = `the user state begins with ${userState[0]}, Serf's with ${SERF_TYPE.pushPull}`;
    return fail({ kind: "unsupported", offset: 0, layer: "serf pushPull", message });
  }
  const read = decodeTyped(userState, MEMBERS_ONLY);
  if (!read.ok) return read;
  return ok({ time: read.value.time, known: read.value.statusTimes, left: new Set(read.value.left) });
}
