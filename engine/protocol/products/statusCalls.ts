/**
 * The three calls that a server of Consul or Nomad answers on its RPC port without a token, and their answers.
 * Source: consul agent/consul/status_endpoint.go, agent/pool/conn.go; nomad nomad/status_endpoint.go.
 *
 * Invariant: no other call can be encoded, and no argument comes from outside.
 */
import type { RaftKind } from "../../base/products.ts";
import { MsgpackReader } from "../wire/msgpack.ts";
import { MsgpackWriter } from "../wire/msgpackWriter.ts";
import { durationMs } from "./reconnectTimeout.ts";

export interface RaftStatus {
  /** `ip:port`; "" if the server knows no leader. */
  readonly leader: string;
  readonly peers: readonly string[];
  /** The time since it heard from a leader, ms. Absent if it hasn't since its start, or didn't say. */
  readonly lastContactMs?: number | undefined;
}

const CALLS = ["Status.Leader", "Status.Peers", "Status.RaftStats"] as const;

/** The first byte of a connection chooses plain RPC. */
export const RPC_START: Readonly<Record<RaftKind, number>> = { consul: 0, nomad: 1 };

/** Enough for several hundred peers. */
export const STATUS_BYTES_MAX = 16_384;

/** A call that names no datacenter or region, and allows a stale answer, is never forwarded. */
export function encodeStatusCalls(): Uint8Array {
  const writer = new MsgpackWriter(256);
  for (const [seq, method] of CALLS.entries()) {
    writer.mapHeader(2);
    writer.text("ServiceMethod");
    writer.text(method);
    writer.text("Seq");
    writer.uint(seq);
    writer.mapHeader(1);
    writer.text("AllowStale");
    writer.bool(true);
  }
  return writer.finish();
}

/** A server answers the calls of one connection in their order. */
export function decodeStatus(bytes: Uint8Array): RaftStatus | "incomplete" | "refused" {
  if (bytes.length > STATUS_BYTES_MAX) return "refused";
  const reader = new MsgpackReader(bytes, 0, "RPC");
  if (readField(reader, "Error") !== "") return "refused";
  const leader = reader.text();
  if (readField(reader, "Error") !== "") return "refused";
  const peers = Array.from({ length: reader.arrayHeader() }, () => reader.text());
  if (readField(reader, "Error") !== "") return "refused";
  const lastContactMs = durationMs(readField(reader, "LastContact"));
  if (reader.error !== undefined) return reader.error.kind === "truncated" ? "incomplete" : "refused";
  const status = { leader, peers, lastContactMs };
  return isWellFormed(status) ? status : "refused";
}

/** The addresses end up in commands that users copy. */
export function isWellFormed({ leader, peers }: RaftStatus): boolean {
  return (leader === "" ? peers : [leader, ...peers]).every((text) =>
    /^[\w.:[\]-]{1,255}:\d{1,5}$/.test(text),
  );
}

/** Reads a whole map, and returns one of its texts. */
function readField(reader: MsgpackReader, name: string): string {
  let value = "";
  for (let left = reader.mapHeader(); left > 0; left -= 1) {
    if (reader.text() === name) value = reader.text();
    else reader.skip();
  }
  return value;
}
