/**
 * A member's tags, which memberlist carries as opaque meta: `ff` and a msgpack map of texts. Any other meta
 * is a role without tags, as in protocol 2. Source: serf serf.go, encodeTags and decodeTags.
 */
import { textFromBytes } from "../../base/bytes.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { META_BYTES_MAX } from "../swim/members.ts";
import type { WireError } from "../wire/error.ts";
import { MsgpackReader } from "../wire/msgpack.ts";
import { MsgpackWriter } from "../wire/msgpackWriter.ts";
import { pairs } from "./structCodec.ts";

const TAG_MAGIC = 0xff;

/** Key and value pairs in the sender's order. */
export type Tags = readonly (readonly [string, string])[];

export function decodeTags(meta: Uint8Array): Result<Tags, WireError> {
  if (meta.length === 0) return ok([]);
  if (meta.length > META_BYTES_MAX) {
    const message = `${meta.length} bytes of tags, where a member has at most ${META_BYTES_MAX}`;
    return fail({ kind: "tooLarge", offset: 0, layer: "tags", message });
  }
  if (meta[0] !== TAG_MAGIC) return ok([["role", textFromBytes(meta)]]);
  const reader = new MsgpackReader(meta, 1, "tags");
  const tags = pairs.read(reader);
  return reader.error === undefined ? ok(tags) : fail(reader.error);
}

/** The meta for these tags; fails with upstream's message if they are too long. */
export function encodeTags(tags: Tags): Result<Uint8Array, string> {
  const writer = new MsgpackWriter(META_BYTES_MAX);
  writer.byte(TAG_MAGIC);
  pairs.write(writer, tags);
  const meta = writer.finish();
  if (meta.length <= META_BYTES_MAX) return ok(meta);
  return fail(`Encoded length of tags exceeds limit of ${META_BYTES_MAX} bytes (it is ${meta.length})`);
}

/** The value of one tag. */
export function tagValue(tags: Tags, name: string): string | undefined {
  return tags.find(([key]) => key === name)?.[1];
}

/** Source: serf serf.go, MemberStatus; the position is the number that Consul writes. */
export const SERF_STATUSES = ["none", "alive", "leaving", "left", "failed"] as const;
export type SerfStatus = (typeof SERF_STATUSES)[number];

/**
 * A member as agents list it over HTTP or RPC. It has no suspicion and no incarnation, which only memberlist
 * knows.
 */
export interface ListedMember {
  readonly name: string;
  /** Canonical, "" if the agent gave no readable address. */
  readonly ip: string;
  readonly port: number;
  readonly status: SerfStatus;
  readonly tags: Tags;
  /** pMin pMax pCur dMin dMax dCur. */
  readonly versions: readonly number[];
}
