/** A pool's messages are kept while somebody looks at them, and only then. */
import { expect, it } from "vitest";
import { Secret } from "../../../../../engine/base/secret.ts";
import { NodeAead } from "../../../../../engine/io/network/gossip/aead.ts";
import { ANSWER_BYTES_MAX, type WireNote } from "../../../../../engine/protocol/wire/tracedMachine.ts";
import { WireTap } from "../../../../../engine/io/network/gossip/wireTap.ts";
import type { WireAnswer } from "../../../../../engine/view/requests/wireMessages.ts";
import { Keyring } from "../../../../../engine/protocol/wire/encryption.ts";
import { encodeMessage } from "../../../../../engine/protocol/wire/messageCodec.ts";
import { sealPacket } from "../../../../../engine/protocol/wire/packet.ts";

const SELF = { ip: "10.1.0.1", port: 8301 };
const PEER = { ip: "10.1.0.4", port: 8301 };
const PING = sealPacket([encodeMessage({ kind: "ping", seqNo: 7, node: "web-4" })], {
  label: "",
  crc: false,
  compress: false,
});

function tapped(keyring?: Keyring): { tap: WireTap; switches: boolean[]; pass: (ms: number) => void } {
  const switches: boolean[] = [];
  let nowMs = 0;
  const tap = new WireTap({
    security: { label: "", ...(keyring === undefined ? {} : { keyring }) },
    epochMs: () => 1_000_000,
    clock: () => nowMs,
    onSwitch: (isOn) => switches.push(isOn),
  });
  return { tap, switches, pass: (ms) => (nowMs += ms) };
}

function note(bytes: Uint8Array | undefined, changed: Partial<WireNote> = {}): WireNote {
  const usual = { at: 5, way: "out", protocol: "udp", peer: PEER, isDialed: false } as const;
  return { ...usual, sizeBytes: bytes?.length ?? 0, bytes, ...changed };
}

function told(answer: WireAnswer): Extract<WireAnswer, { kind: "known" }> {
  if (answer.kind !== "known") throw new Error(answer.reason);
  return answer;
}

it("returns each message once, beginning with the first question", () => {
  const { tap, switches } = tapped();
  tap.handle(note(PING), SELF);
  expect(told(tap.answer({}))).toEqual({ kind: "known", latest: 0, leftOut: 0, messages: [] });
  expect(switches).toEqual([true]);
  tap.handle(note(PING), SELF);
  tap.handle(note(PING, { way: "in" }), undefined);
  const { latest, messages } = told(tap.answer({ after: 0 }));
  expect(messages).toMatchObject([
    {
      number: 1,
      atMs: 1_000_005,
      from: "10.1.0.1:8301",
      to: "10.1.0.4:8301",
      sizeBytes: PING.length,
      parts: [{ type: "ping", SeqNo: 7, Node: "web-4" }],
    },
    { number: 2, from: "10.1.0.4:8301", to: "" },
  ]);
  expect(told(tap.answer({ after: latest })).messages).toEqual([]);
});

it("stops when nobody has asked for a while, and starts anew with the next question", () => {
  const { tap, switches, pass } = tapped();
  tap.answer({});
  pass(4_000);
  tap.handle(note(PING), SELF);
  expect(switches).toEqual([true]);
  pass(2_000);
  tap.handle(note(PING), SELF);
  expect(switches).toEqual([true, false]);
  expect(told(tap.answer({ after: 1 }))).toEqual({ kind: "known", latest: 0, leftOut: 0, messages: [] });
});

it("returns the newest messages of a flood, and the number of the others", () => {
  const { tap } = tapped();
  tap.answer({});
  for (let i = 0; i < 50_000; i += 1) tap.handle(note(PING), SELF);
  const { latest, leftOut, messages } = told(tap.answer({ after: 0 }));
  expect([latest, leftOut, messages.length]).toEqual([50_000, 49_800, 200]);
  expect(messages.at(-1)?.number).toBe(50_000);
});

it("follows one member for one reader, and all for another", () => {
  const { tap } = tapped();
  tap.answer({});
  tap.answer({ only: "10.1.0.9:8301" });
  tap.handle(note(PING), SELF);
  tap.handle(note(PING, { peer: { ip: "10.1.0.9", port: 8301 } }), SELF);
  expect(told(tap.answer({ after: 0 })).messages).toHaveLength(2);
  expect(told(tap.answer({ after: 0, only: "10.1.0.9:8301" })).messages).toMatchObject([
    { to: "10.1.0.9:8301" },
  ]);
});

it("opens what is encrypted, and never shows a key that is in it", () => {
  const key = new Secret(new Uint8Array(32).fill(65));
  const keyring = new Keyring(new NodeAead(), [key]);
  const { tap } = tapped(keyring);
  tap.answer({});
  // Serf's query to install a key: type 4, whose payload is type 7 and the key.
  const text = (value: string): number[] => [0xa0 + value.length, ...Buffer.from(value)];
  const inner = [7, 0x81, ...text("Key"), 0xc4, 32, ...key.reveal()];
  const cut = inner.slice(0, -1);
  for (const payload of [inner, cut, [...inner, 0]]) {
    const query = [4, 0x82, ...text("Name"), ...text("_serf_install-key"), ...text("Payload")];
    const user = Uint8Array.from([...query, 0xc4, payload.length, ...payload]);
    const bytes = sealPacket([encodeMessage({ kind: "user", payload: user })], {
      label: "",
      keyring,
      crc: false,
      compress: false,
    });
    tap.handle(note(bytes), SELF);
  }
  const { messages } = told(tap.answer({ after: 0 }));
  expect(messages).toHaveLength(3);
  expect(messages[0]).toMatchObject({
    framing: [{ layer: "encryption", keyIndex: 0 }],
    parts: [{ type: "user", serf: "query", body: { Name: "_serf_install-key" } }],
  });
  expect(JSON.stringify(messages)).not.toMatch(/A{8}|(41){8}/);
});

it("cuts long foreign text, and says of what is too long or broken that it was not read", () => {
  const { tap } = tapped();
  tap.answer({});
  const event = [3, 0x81, 0xa4, ...Buffer.from("Name"), 0xda, 4, 0, ...new Uint8Array(1_024).fill(97)];
  const user = encodeMessage({ kind: "user", payload: Uint8Array.from(event) });
  tap.handle(note(sealPacket([user], { label: "", crc: false, compress: false })), SELF);
  tap.handle(note(undefined, { protocol: "tcp", sizeBytes: ANSWER_BYTES_MAX + 1 }), SELF);
  tap.handle(note(Uint8Array.of(255, 1)), SELF);
  const { messages } = told(tap.answer({ after: 0 }));
  expect(messages[0]?.parts[0]).toMatchObject({ body: { Name: `${"a".repeat(200)}…` } });
  expect(messages[1]).toMatchObject({ sizeBytes: ANSWER_BYTES_MAX + 1, problem: "too long to be read here" });
  expect(messages[2]?.problem).not.toBe("");
});
