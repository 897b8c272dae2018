/**
 * memberlist's messages as plain values, with camelCase field names and binary fields as byte arrays. For
 * codecs see `messageCodec.ts`; Serf's own messages travel inside `user`, see `serf/messages.ts`.
 *
 * Source: memberlist net.go, messageType and the structs below it.
 */
import { bytesFromText, concatBytes } from "../../base/bytes.ts";

/** Type byte of each message on the wire. Append-only, upstream's numbers. */
export const MESSAGE_TYPE = {
  ping: 0,
  indirectPing: 1,
  ackResp: 2,
  suspect: 3,
  alive: 4,
  dead: 5,
  pushPull: 6,
  compound: 7,
  user: 8,
  compress: 9,
  encrypt: 10,
  nackResp: 11,
  hasCrc: 12,
  err: 13,
  hasLabel: 244,
} as const;

/** Where to send the reply, if not to the packet's source. `ip` canonical. */
export interface ReplyTo {
  readonly ip: string;
  readonly port: number;
  readonly node: string;
}

export interface Ping {
  readonly kind: "ping";
  readonly seqNo: number;
  /** Exact name of the target; with "" any member that receives the ping answers. */
  readonly node: string;
  readonly source?: ReplyTo;
}

export interface IndirectPing {
  readonly kind: "indirectPing";
  readonly seqNo: number;
  readonly target: string;
  /** 0 makes the relay use its own port. */
  readonly port: number;
  readonly node: string;
  /** Whether the relay sends a nack if the target does not answer. */
  readonly nack: boolean;
  readonly source?: ReplyTo;
}

export interface AckResp {
  readonly kind: "ackResp";
  readonly seqNo: number;
  /** Serf puts a coordinate here on direct UDP acks; empty when absent. */
  readonly payload: Uint8Array;
}

export interface NackResp {
  readonly kind: "nackResp";
  readonly seqNo: number;
}

export interface Suspect {
  readonly kind: "suspect";
  readonly incarnation: number;
  readonly node: string;
  readonly from: string;
}

export interface Alive {
  readonly kind: "alive";
  readonly incarnation: number;
  readonly node: string;
  readonly ip: string;
  readonly port: number;
  /** Serf: 0xff and the tags; at most 512 bytes. */
  readonly meta: Uint8Array;
  readonly versions: Versions;
}

export interface Dead {
  readonly kind: "dead";
  readonly incarnation: number;
  readonly node: string;
  /** Equal to `node` if the member left on purpose. */
  readonly from: string;
}

/** An opaque message of the layer above. */
export interface User {
  readonly kind: "user";
  readonly payload: Uint8Array;
}

/** A server's reply to a stream that it could not read. */
export interface ErrResp {
  readonly kind: "err";
  readonly error: string;
}

/**
 * The six version bytes: [pMin, pMax, pCur, dMin, dMax, dCur] (p = memberlist, d = the delegate, Serf). A
 * tuple of six, because five bytes crash agents. A peer's shorter form decodes to `undefined`.
 */
export type Versions = readonly [number, number, number, number, number, number];

export type NodeState = "alive" | "suspect" | "dead" | "left";

/** One row of a push/pull. */
export interface PushPullNode {
  readonly name: string;
  readonly ip: string;
  readonly port: number;
  readonly meta: Uint8Array;
  readonly incarnation: number;
  readonly state: NodeState;
  readonly versions: Versions | undefined;
}

/** The full state that two members exchange over a stream. */
export interface PushPull {
  readonly kind: "pushPull";
  readonly join: boolean;
  readonly nodes: readonly PushPullNode[];
  /** Serf's part, empty when absent. */
  readonly userState: Uint8Array;
}

/**
 * What a packet may hold once its wrappers are off. An alive whose Vsn is short has `versions: undefined`.
 */
export type PacketMessage = Ping | IndirectPing | AckResp | NackResp | Suspect | ReceivedAlive | Dead | User;

/** An alive message as received: unlike ours, it may lack versions. */
export type ReceivedAlive = Omit<Alive, "versions"> & { readonly versions: Versions | undefined };

/** What a stream may hold once its wrappers are off. */
export type StreamMessage = Ping | AckResp | PushPull | User | ErrResp;

// Field names of memberlist's structs, in declaration order. Source: memberlist net.go.

/**
 * The field names of one wire struct, encoded once for comparing and writing. A field's number is its
 * position in the Go declaration, which is also the order of a struct written as an array.
 */
export class StructSchema {
  readonly name: string;
  readonly fieldNames: readonly string[];
  readonly keys: readonly Uint8Array[];
  /** Each key with its raw header in front. Field names are shorter than 32 bytes. */
  readonly encodedKeys: readonly Uint8Array[];
  /** Field numbers in the order of their names' bytes: the order on the wire. */
  readonly wireOrder: readonly number[];

  /** `name` is the layer that errors will name; `fieldNames` in declaration order, ASCII. */
  constructor(name: string, fieldNames: readonly string[]) {
    this.name = name;
    this.fieldNames = fieldNames;
    this.keys = fieldNames.map((field) => bytesFromText(field));
    this.encodedKeys = this.keys.map((key) => concatBytes([Uint8Array.of(0xa0 | key.length), key]));
    const byName = fieldNames.map((field, index) => ({ field, index }));
    byName.sort((a, b) => (a.field < b.field ? -1 : 1));
    this.wireOrder = byName.map(({ index }) => index);
  }
}

const SOURCE = ["SourceAddr", "SourcePort", "SourceNode"] as const;

export const PING = new StructSchema("ping", ["SeqNo", "Node", ...SOURCE]);
export const INDIRECT_PING = new StructSchema("indirectPing", [
  "SeqNo",
  "Target",
  "Port",
  "Node",
  "Nack",
  ...SOURCE,
]);
export const ACK_RESP = new StructSchema("ackResp", ["SeqNo", "Payload"]);
export const NACK_RESP = new StructSchema("nackResp", ["SeqNo"]);
export const SUSPECT = new StructSchema("suspect", ["Incarnation", "Node", "From"]);
export const ALIVE = new StructSchema("alive", ["Incarnation", "Node", "Addr", "Port", "Meta", "Vsn"]);
export const DEAD = new StructSchema("dead", ["Incarnation", "Node", "From"]);
export const ERR_RESP = new StructSchema("err", ["Error"]);
export const COMPRESS = new StructSchema("compress", ["Algo", "Buf"]);
export const PUSH_PULL_HEADER = new StructSchema("pushPull", ["Nodes", "UserStateLen", "Join"]);
export const PUSH_NODE_STATE = new StructSchema("pushPull", [
  "Name",
  "Addr",
  "Port",
  "Meta",
  "Incarnation",
  "State",
  "Vsn",
]);
export const USER_HEADER = new StructSchema("user", ["UserMsgLen"]);
