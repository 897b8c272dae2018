/**
 * Vivaldi coordinates as Serf puts them on the acks of UDP pings: a version byte and a struct of floats.
 * Source: serf ping_delegate.go; coordinate/coordinate.go.
 */
import type { Random } from "../../base/random.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import type { WireError } from "../wire/error.ts";
import { decoded } from "../wire/messageCodec.ts";
import { StructSchema } from "../wire/messages.ts";
import type { MsgpackReader } from "../wire/msgpack.ts";
import { MsgpackWriter } from "../wire/msgpackWriter.ts";

const PING_VERSION = 1;
/** Dimensions of the space, the height not counted. Source: coordinate/config.go, Dimensionality. */
export const DIMENSIONS = 8;
const SCHEMA = new StructSchema("coordinate", ["Vec", "Error", "Adjustment", "Height"]);

/** A point in a space where distance is round-trip time, in seconds; only `error` has no unit. */
export interface VivaldiCoordinate {
  readonly vec: readonly number[];
  readonly error: number;
  readonly adjustment: number;
  readonly height: number;
}

/** Reads an ack's payload; an empty one is undefined. */
export function decodeCoordinate(payload: Uint8Array): Result<VivaldiCoordinate | undefined, WireError> {
  if (payload.length === 0) return ok(undefined);
  if (payload[0] !== PING_VERSION) {
    const message = `coordinate version ${payload[0]} is not known, only ${PING_VERSION}`;
    return fail({ kind: "unsupported", offset: 0, layer: "coordinate", message });
  }
  return decoded(payload, "coordinate", readCoordinate);
}

/** Reads the struct at the reader's position; an invalid coordinate sets the reader's error. */
export function readCoordinate(reader: MsgpackReader): VivaldiCoordinate {
  const start = reader.position;
  let vec: readonly number[] = [];
  let error = 0;
  let adjustment = 0;
  let height = 0;

  const header = reader.struct();
  for (let i = 0; i < header >> 1 && reader.error === undefined; i += 1) {
    const field = reader.field(SCHEMA, header, i);
    if (field === 0) vec = readVec(reader);
    else if (field === 1) error = readFloat(reader);
    else if (field === 2) adjustment = readFloat(reader);
    else if (field === 3) height = readFloat(reader);
    else reader.skip();
  }

  const coordinate = { vec, error, adjustment, height };
  if (vec.length !== DIMENSIONS || !isValid(coordinate)) {
    const message = `a coordinate has ${DIMENSIONS} finite dimensions, this one ${vec.length}`;
    reader.fail("malformed", start, message);
  }
  return coordinate;
}

/** Whether all its numbers are finite. Source: coordinate/coordinate.go, IsValid. */
function isValid({ vec, error, adjustment, height }: VivaldiCoordinate): boolean {
  for (let i = 0; i < vec.length; i += 1) if (!Number.isFinite(vec[i])) return false;
  return Number.isFinite(error) && Number.isFinite(adjustment) && Number.isFinite(height);
}

const writer = new MsgpackWriter();

/** The payload of an ack: all floats in 64 bits. */
export function encodeCoordinate({ vec, error, adjustment, height }: VivaldiCoordinate): Uint8Array {
  const scalars = [undefined, error, adjustment, height];
  writer.byte(PING_VERSION);
  writer.mapHeader(SCHEMA.fieldNames.length);
  for (const field of SCHEMA.wireOrder) {
    writer.key(SCHEMA, field);
    const scalar = scalars[field];
    if (scalar !== undefined) writer.float64(scalar);
    else {
      writer.arrayHeader(vec.length);
      for (const component of vec) writer.float64(component);
    }
  }
  return writer.finish();
}

function readVec(reader: MsgpackReader): number[] {
  const count = reader.arrayHeader();
  // Allocated at full length: every ack has a coordinate, and a growing array is copied again and again.
  const vec = count === DIMENSIONS ? [0, 0, 0, 0, 0, 0, 0, 0] : [];
  for (let i = 0; i < count && reader.error === undefined; i += 1) vec[i] = readFloat(reader);
  return vec;
}

function readFloat(reader: MsgpackReader): number {
  const value = reader.value();
  return typeof value === "number" ? value : NaN;
}

// Computes a member's network coordinate from its pings: distance is round-trip time. Each sample moves the
// coordinate, as a spring would:
//
//     raw(a, b)  = |a.vec − b.vec| + a.height + b.height
//     rtt(a, b)  = raw + a.adjustment + b.adjustment where that is positive, else raw
//     w          = a.error / (a.error + b.error)
//     a.error    = min(1.5, CE·w·|rtt − sample| / sample + a.error·(1 − CE·w))
//     a          moves by CC·w·(sample − rtt) away from b, its height with it
//     adjustment = the mean of the last 20 of (sample − raw), halved
//     gravity    = −(distance to the origin / 150)², towards the origin
//
// Source: Dabek et al., Vivaldi, SIGCOMM 2004; Ledlie et al., 2007; serf coordinate/client.go, coordinate.go.

/** Upstream's names and values. Source: coordinate/config.go, DefaultConfig. */
const VIVALDI = {
  errorMax: 1.5,
  ce: 0.25,
  cc: 0.25,
  adjustmentWindowSize: 20,
  heightMinSeconds: 1e-5,
  gravityRho: 150,
  rttMaxMs: 10_000,
} as const;

/** Two coordinates that are closer than this, in seconds, count as equal. */
const ZERO_SECONDS = 1e-6;
/**
 * The most members whose last samples are kept. Differs from serf, which keeps every member's until it is
 * reaped.
 */
const FILTERED_MEMBERS_MAX = 16_384;

export const ORIGIN: VivaldiCoordinate = {
  // Written as a literal: a number that is read from an array with room for holes is boxed each time.
  vec: [0, 0, 0, 0, 0, 0, 0, 0],
  error: VIVALDI.errorMax,
  adjustment: 0,
  height: VIVALDI.heightMinSeconds,
};

export class VivaldiClient {
  /** Changed in place; others get only copies. */
  private own = copyOf(ORIGIN);
  private sampleIndex = 0;
  private readonly samples = new Float64Array(VIVALDI.adjustmentWindowSize);
  /** The last two round trips to each member, seconds, the older one first; it is NaN after a single ping. */
  private readonly lastTwo: number[] = [];
  /** Each member's index in `lastTwo`. An array per member would take four times the memory. */
  private readonly positions = new Map<string, number>();
  private readonly freePositions: number[] = [];

  constructor(private readonly random: Random) {}

  get coordinate(): VivaldiCoordinate {
    return copyOf(this.own);
  }

  /** Moves the coordinate by one sample; an invalid sample gives an error and changes nothing. */
  update(node: string, other: VivaldiCoordinate, rttMs: number): Result<undefined, string> {
    if (other.vec.length !== DIMENSIONS) return fail("dimensions aren't compatible");
    if (!isValid(other)) return fail("coordinate is invalid");
    if (!(rttMs >= 0 && rttMs <= VIVALDI.rttMaxMs)) {
      return fail(`round trip time not in valid range: ${rttMs} ms is not within 0 and ${VIVALDI.rttMaxMs}`);
    }
    const rtt = this.filtered(node, rttMs / 1_000);
    this.spring(other, rtt);
    this.adjust(other, rtt);
    this.fallHome();
    if (!isValid(this.own)) this.own = copyOf(ORIGIN);
    return ok(undefined);
  }

  /** Forgets the samples of a member that is gone. */
  forget(node: string): void {
    const at = this.positions.get(node);
    if (at !== undefined) this.freePositions.push(at);
    this.positions.delete(node);
  }

  /**
   * The median of the member's last three samples, the upper one of two. Source: client.go, latencyFilter.
   */
  private filtered(node: string, rtt: number): number {
    const { lastTwo, positions } = this;
    const known = positions.get(node);
    if (known === undefined && positions.size >= FILTERED_MEMBERS_MAX) return rtt;
    const at = known ?? this.freePositions.pop() ?? lastTwo.length;
    const older = known === undefined ? NaN : (lastTwo[at] ?? NaN);
    const newer = known === undefined ? NaN : (lastTwo[at + 1] ?? NaN);
    lastTwo[at] = newer;
    lastTwo[at + 1] = rtt;
    if (known === undefined) {
      positions.set(node, at);
      return rtt;
    }
    return Number.isNaN(older) ? Math.max(newer, rtt) : median(older, newer, rtt);
  }

  private spring(other: VivaldiCoordinate, sample: number): void {
    const estimate = estimatedRttSeconds(this.own, other);
    const rtt = Math.max(sample, ZERO_SECONDS);
    const wrongness = Math.abs(estimate - rtt) / rtt;
    const weight = this.own.error / Math.max(this.own.error + other.error, ZERO_SECONDS);
    const pull = VIVALDI.ce * weight;
    this.own.error = Math.min(VIVALDI.errorMax, pull * wrongness + this.own.error * (1 - pull));
    this.push(VIVALDI.cc * weight * (rtt - estimate), other);
  }

  private adjust(other: VivaldiCoordinate, rtt: number): void {
    this.samples[this.sampleIndex] = rtt - rawDistance(this.own, other);
    this.sampleIndex = (this.sampleIndex + 1) % this.samples.length;
    let sum = 0;
    for (let i = 0; i < this.samples.length; i += 1) sum += this.samples[i] ?? 0;
    this.own.adjustment = sum / (2 * this.samples.length);
  }

  private fallHome(): void {
    const distance = estimatedRttSeconds(ORIGIN, this.own);
    this.push(-((distance / VIVALDI.gravityRho) ** 2), ORIGIN);
  }

  /** Moves us away from `from` by `force`, in seconds. */
  private push(force: number, from: VivaldiCoordinate): void {
    const { own } = this;
    const distance = distanceBetween(own.vec, from.vec);
    const isApart = distance > ZERO_SECONDS;
    const away = isApart ? undefined : this.anyDirection();
    for (let i = 0; i < own.vec.length; i += 1) {
      const component = own.vec[i] ?? 0;
      const unit = away?.[i] ?? (component - (from.vec[i] ?? 0)) / distance;
      own.vec[i] = component + unit * force;
    }
    if (!isApart) return;
    const height = ((own.height + from.height) * force) / distance + own.height;
    own.height = Math.max(height, VIVALDI.heightMinSeconds);
  }

  /** A random unit vector, for two equal coordinates. */
  private anyDirection(): number[] {
    const chosen = ORIGIN.vec.map(() => this.random.float() - 0.5);
    const length = distanceBetween(chosen, ORIGIN.vec);
    if (length > ZERO_SECONDS) return chosen.map((part) => part / length);
    return chosen.map((_, i) => (i === 0 ? 1 : 0));
  }
}

interface MovingCoordinate extends VivaldiCoordinate {
  vec: number[];
  error: number;
  adjustment: number;
  height: number;
}

function median(a: number, b: number, c: number): number {
  return Math.max(Math.min(a, b), Math.min(Math.max(a, b), c));
}

function copyOf({ vec, error, adjustment, height }: VivaldiCoordinate): MovingCoordinate {
  return { vec: vec.slice(), error, adjustment, height };
}

/** The estimated round trip between two coordinates, seconds, truncated to whole ns like Go's durations. */
export function estimatedRttSeconds(a: VivaldiCoordinate, b: VivaldiCoordinate): number {
  const raw = rawDistance(a, b);
  const adjusted = raw + a.adjustment + b.adjustment;
  return Math.trunc((adjusted > 0 ? adjusted : raw) * 1e9) / 1e9;
}

function rawDistance(a: VivaldiCoordinate, b: VivaldiCoordinate): number {
  return distanceBetween(a.vec, b.vec) + a.height + b.height;
}

function distanceBetween(a: readonly number[], b: readonly number[]): number {
  let sum = 0;
  for (let i = 0; i < a.length; i += 1) {
    const difference = (a[i] ?? 0) - (b[i] ?? 0);
    sum += difference * difference;
  }
  return Math.sqrt(sum);
}
