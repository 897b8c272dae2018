/**
 * Splits the bytes of one RPC connection into replies as they arrive. Replies have no length in front: each
 * is read as soon as it is complete, a long member list one member at a time, so that nothing is read twice.
 */
import { concatBytes, EMPTY_BYTES } from "../../base/bytes.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import type { WireError } from "../wire/error.ts";
import { MsgpackReader } from "../wire/msgpack.ts";
import { StructSchema } from "../wire/messages.ts";
import type { VivaldiCoordinate } from "./coordinate.ts";
import { StructCodec, text, uint } from "./structCodec.ts";
import type { ListedMember } from "./tags.ts";
import {
  readRpcCoordinate,
  readRpcMember,
  readRpcStats,
  type RpcRequest,
  type RpcStats,
} from "./rpcMessages.ts";

/** Longest piece that we wait for: a header, one member, all statistics. Agents write a few KiB. */
export const RPC_PIECE_BYTES_MAX = 1_048_576;
/** The most members that one answer may list. */
export const RPC_MEMBERS_MAX = 100_000;

const HEADER = new StructCodec<{ seq: number; error: string }>("rpc header", {
  seq: ["Seq", { ...uint(), absent: -1 }],
  error: ["Error", text],
});
const MEMBERS = new StructSchema("rpc members", ["Members"]);

export type RpcReply =
  | { readonly kind: "done"; readonly seq: number }
  /** The agent's own error text. */
  | { readonly kind: "refused"; readonly seq: number; readonly error: string }
  | { readonly kind: "members"; readonly seq: number; readonly members: readonly ListedMember[] }
  | { readonly kind: "stats"; readonly seq: number; readonly stats: RpcStats }
  | {
      readonly kind: "coordinate";
      readonly seq: number;
      readonly coordinate: VivaldiCoordinate | undefined;
    };

interface Asked {
  readonly seq: number;
  readonly command: RpcRequest["command"];
}

export class RpcReplies {
  private bytes: Uint8Array = EMPTY_BYTES;
  /** The bytes before this offset have been read. */
  private position = 0;
  private readonly asked: Asked[] = [];
  private isInBody = false;
  /** The member list that is being read, and how many members are still to come. */
  private members: ListedMember[] | undefined = undefined;
  private membersLeft = 0;

  /** Call this for each request; replies come in the same order. */
  expect(seq: number, command: RpcRequest["command"]): void {
    this.asked.push({ seq, command });
  }

  /** The replies that are complete now. After an error, the connection cannot be used any more. */
  push(chunk: Uint8Array): Result<readonly RpcReply[], WireError> {
    this.append(chunk);
    const replies: RpcReply[] = [];
    for (;;) {
      const reader = new MsgpackReader(this.bytes, this.position, "rpc");
      if (reader.remaining === 0) return ok(replies);
      const reply = this.readPiece(reader);
      if (reader.error === undefined) {
        this.position = reader.position;
        if (reply !== undefined) replies.push(reply);
        continue;
      }
      if (reader.error.kind !== "truncated") return fail(reader.error);
      if (this.bytes.length - this.position <= RPC_PIECE_BYTES_MAX) return ok(replies);
      const message = `one piece of the answer is longer than ${RPC_PIECE_BYTES_MAX} bytes`;
      return fail({ kind: "tooLarge", offset: this.position, layer: "rpc", message });
    }
  }

  /** Reads one header, one body, or one member of a list. Changes the state only if it is complete. */
  private readPiece(reader: MsgpackReader): RpcReply | undefined {
    const [asked] = this.asked;
    if (asked === undefined) {
      reader.fail("malformed", reader.position, "the agent sends what was not asked for");
      return undefined;
    }
    if (this.members !== undefined) return this.readMember(reader, this.members, asked.seq);
    return this.isInBody ? this.readBody(reader, asked) : this.readHeader(reader, asked);
  }

  private readHeader(reader: MsgpackReader, asked: Asked): RpcReply | undefined {
    const start = reader.position;
    const { seq, error } = HEADER.read(reader);
    if (reader.error !== undefined) return undefined;
    if (seq !== asked.seq) {
      reader.fail("malformed", start, `an answer to ${asked.seq} belongs here, this one is to ${seq}`);
      return undefined;
    }
    if (error !== "") return this.finish({ kind: "refused", seq, error });
    if (asked.command === "handshake" || asked.command === "auth") return this.finish({ kind: "done", seq });
    this.isInBody = true;
    return undefined;
  }

  private readBody(reader: MsgpackReader, { seq, command }: Asked): RpcReply | undefined {
    if (command === "members") return this.startMembers(reader, seq);
    if (command === "stats") {
      const stats = readRpcStats(reader);
      return reader.error === undefined ? this.finish({ kind: "stats", seq, stats }) : undefined;
    }
    const coordinate = readRpcCoordinate(reader);
    return reader.error === undefined ? this.finish({ kind: "coordinate", seq, coordinate }) : undefined;
  }

  private startMembers(reader: MsgpackReader, seq: number): RpcReply | undefined {
    const start = reader.position;
    const header = reader.struct();
    if (reader.error !== undefined) return undefined;
    if (header >> 1 !== 1 || reader.field(MEMBERS, header, 0) !== 0) {
      reader.fail("malformed", start, "a member list belongs here");
      return undefined;
    }
    const count = reader.arrayHeader();
    if (count > RPC_MEMBERS_MAX) reader.fail("tooLarge", start, `${count} members are listed`);
    if (reader.error !== undefined) return undefined;
    if (count === 0) return this.finish({ kind: "members", seq, members: [] });
    this.members = [];
    this.membersLeft = count;
    return undefined;
  }

  private readMember(reader: MsgpackReader, members: ListedMember[], seq: number): RpcReply | undefined {
    const member = readRpcMember(reader);
    if (reader.error !== undefined) return undefined;
    members.push(member);
    this.membersLeft -= 1;
    return this.membersLeft === 0 ? this.finish({ kind: "members", seq, members }) : undefined;
  }

  private finish(reply: RpcReply): RpcReply {
    this.asked.shift();
    this.isInBody = false;
    this.members = undefined;
    return reply;
  }

  /** Appends bytes, and drops those that have been read. */
  private append(chunk: Uint8Array): void {
    this.bytes = concatBytes([this.bytes.subarray(this.position), chunk]);
    this.position = 0;
  }
}
