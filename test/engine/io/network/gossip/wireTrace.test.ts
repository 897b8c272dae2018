/** What a trace writes about packets and streams; of a flood it only counts the rest. */
import { expect, it } from "vitest";
import type { WireNote } from "../../../../../engine/protocol/wire/tracedMachine.ts";
import { WireTrace } from "../../../../../engine/io/network/gossip/wireTrace.ts";

const PEER = { ip: "10.1.0.4", port: 8301 };
/** A ping: type 0, then a map of two. */
const PING = Uint8Array.from([
  0,
  0x82,
  0xa5,
  ...Buffer.from("SeqNo"),
  1,
  0xa4,
  ...Buffer.from("Node"),
  0xa1,
  ...Buffer.from("a"),
]);

function note(way: WireNote["way"], protocol: WireNote["protocol"], bytes: Uint8Array): WireNote {
  return { at: 0, way, protocol, peer: PEER, isDialed: true, sizeBytes: bytes.length, bytes };
}

it("names the messages of a packet, but only the size of a stream", () => {
  const lines: string[] = [];
  const trace = new WireTrace(
    { label: "" },
    (line) => lines.push(line),
    () => 0,
  );
  trace.handle(note("out", "udp", PING));
  trace.handle(note("in", "tcp", new Uint8Array(70)));
  trace.handle(note("in", "udp", Uint8Array.from([255, 1, 2])));
  expect(lines).toEqual([
    `-> 10.1.0.4:8301 udp ${PING.length} B: ping`,
    "<- 10.1.0.4:8301 tcp 70 B",
    expect.stringMatching(/^<- 10\.1\.0\.4:8301 udp 3 B: not readable/),
  ]);
});

it("writes a hundred lines a second, and then the number of the others", () => {
  const lines: string[] = [];
  let nowMs = 0;
  const trace = new WireTrace(
    { label: "" },
    (line) => lines.push(line),
    () => nowMs,
  );
  for (let i = 0; i < 50_000; i += 1) trace.handle(note("in", "udp", PING));
  expect(lines).toHaveLength(100);
  nowMs = 1_500;
  trace.handle(note("in", "udp", PING));
  expect(lines.slice(100)).toEqual(["… 49900 more are not shown", expect.stringContaining("ping")]);
});
