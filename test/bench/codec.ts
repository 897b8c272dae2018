/**
 * Our codec and msgpackr or another rival on the same bytes, in turn; medians of the pairs.
 * On a busy machine, ratios of one run are reliable, but times are not. Run: npm run bench -- codec
 */
import { spawnSync } from "node:child_process";
import { createDecipheriv, createSecretKey } from "node:crypto";
import { deflateRawSync } from "node:zlib";
import { decode as decodeMsgpack } from "@msgpack/msgpack";
import { Packr, Unpackr } from "msgpackr";
import { concatBytes, EMPTY_BYTES } from "../../engine/base/bytes.ts";
import { Secret } from "../../engine/base/secret.ts";
import { NodeAead } from "../../engine/io/network/gossip/aead.ts";
import { joinCompound, openPacket, sealPacket } from "../../engine/protocol/wire/packet.ts";
import { Keyring } from "../../engine/protocol/wire/encryption.ts";
import { lzwCompress, lzwDecompress } from "../../engine/protocol/wire/lzw.ts";
import { decodePacketMessage, encodeMessage } from "../../engine/protocol/wire/messageCodec.ts";
import type { Alive, PushPull } from "../../engine/protocol/wire/messages.ts";
import { encodePushPull } from "../../engine/protocol/wire/pushPull.ts";
import { decodePushPullColumns } from "../../engine/protocol/wire/pushPullColumns.ts";
import { report } from "./rows.ts";
import { median } from "./statistics.ts";

const pairs = Math.max(5, Number(process.argv[2] ?? 7));
/** Index of the contest to run. Without one, each contest runs in a process of its own. */
const row = process.argv[3];
const packr = new Packr({ useRecords: false });
const unpackr = new Unpackr({ useRecords: false, mapsAsObjects: true });
const key = new Secret(new Uint8Array(32).fill(5));
const keyObject = createSecretKey(key.reveal());
const keyring = new Keyring(new NodeAead(), [key]);
const plain = { label: "" };

const meta = concatBytes([
  Uint8Array.of(0xff),
  packr.pack({
    role: "consul",
    dc: "dc1",
    port: "8300",
    build: "1.8.7:",
    id: "a521319c-951e-e203-1657-a13e636e689a",
  }),
]);
const aliveOf = (i: number): Alive => ({
  kind: "alive",
  incarnation: 1 + (i % 500),
  node: `node-${String(i).padStart(5, "0")}`,
  ip: `10.1.${(i >> 8) & 255}.${i & 255}`,
  port: 8301,
  meta,
  versions: [1, 5, 2, 2, 5, 4],
});
const ping = encodeMessage({ kind: "ping", seqNo: 70_000, node: "node-00001" });
const aliveMessage = aliveOf(7);
const alive = encodeMessage(aliveMessage);
const parts = [ping, ...Array.from({ length: 6 }, (_, i) => encodeMessage(aliveOf(i)))];
const compound = joinCompound(parts);
const sealed = sealPacket(parts, { label: "", keyring, crc: false, compress: true });
const state: PushPull = {
  kind: "pushPull",
  join: false,
  userState: new Uint8Array(0),
  nodes: Array.from({ length: 10_000 }, (_, i) => {
    const { node, ip, port, incarnation, versions } = aliveOf(i);
    return { name: node, ip, port, meta, incarnation, state: "alive", versions };
  }),
};
const pushPull = encodePushPull(state);
const pushPullBody = pushPull.subarray(1);
const aliveFields = packr.unpack(packr.pack({ ...aliveOf(7), kind: undefined })) as unknown;

interface Contest {
  readonly what: string;
  readonly isDetail?: true;
  readonly rival: string;
  readonly rounds: number;
  readonly ours: () => unknown;
  readonly theirs: () => unknown;
}

const packed = lzwCompress(compound);
const contests: Contest[] = [
  {
    what: "decode a ping",
    rival: "msgpackr",
    rounds: 40_000,
    ours: () => decodePacketMessage(ping),
    theirs: () => unpackr.unpack(ping.subarray(1)) as unknown,
  },
  {
    what: "decode alive with tags",
    isDetail: true,
    rival: "msgpackr",
    rounds: 30_000,
    ours: () => decodePacketMessage(alive),
    theirs: () => unpackr.unpack(alive.subarray(1)) as unknown,
  },
  {
    what: "decode a compound of 7",
    isDetail: true,
    rival: "msgpackr",
    rounds: 6_000,
    ours: () => openPacket(compound, plain),
    theirs: () => parts.map((part) => unpackr.unpack(part.subarray(1)) as unknown),
  },
  {
    what: "decode a compound of 7",
    isDetail: true,
    rival: "@msgpack/msgpack",
    rounds: 6_000,
    ours: () => openPacket(compound, plain),
    theirs: () => parts.map((part) => decodeMsgpack(part.subarray(1))),
  },
  {
    what: "encode alive with tags",
    isDetail: true,
    rival: "msgpackr",
    rounds: 30_000,
    ours: () => encodeMessage(aliveMessage),
    theirs: () => packr.pack(aliveFields),
  },
  {
    what: "decode a list of 10,000 members",
    rival: "msgpackr",
    rounds: 20,
    ours: () => decodePushPullColumns(pushPull),
    theirs: () => unpackr.unpackMultiple(pushPullBody) as unknown,
  },
  {
    what: "encode it",
    isDetail: true,
    rival: "our decoder",
    rounds: 20,
    ours: () => encodePushPull(state),
    theirs: () => decodePushPullColumns(pushPull),
  },
  {
    what: "decrypt, decompress and decode a packet",
    rival: "decrypting alone",
    rounds: 4_000,
    ours: () => openPacket(sealed, { label: "", keyring }),
    theirs: decryptAlone,
  },
  {
    what: "LZW compress",
    isDetail: true,
    rival: "deflateRaw level 1",
    rounds: 4_000,
    ours: () => lzwCompress(compound),
    theirs: () => deflateRawSync(compound, { level: 1 }),
  },
  {
    what: "LZW decompress",
    isDetail: true,
    rival: "deflateRaw level 1",
    rounds: 4_000,
    ours: () => lzwDecompress(packed, 65_536),
    theirs: () => deflateRawSync(compound, { level: 1 }),
  },
  {
    what: "decrypt",
    isDetail: true,
    rival: "node:crypto bare",
    rounds: 8_000,
    ours: () => keyring.aead.open(key, sealed.subarray(1), EMPTY_BYTES),
    theirs: decryptAlone,
  },
];

/** The least that any program must do to decrypt one packet, if it keeps the key object. */
function decryptAlone(): Uint8Array {
  const decipher = createDecipheriv("aes-256-gcm", keyObject, sealed.subarray(1, 13));
  decipher.setAuthTag(sealed.subarray(sealed.length - 16));
  const opened = decipher.update(sealed.subarray(13, sealed.length - 16));
  decipher.final();
  return opened;
}

let sink: unknown;

/** CPU microseconds per call. */
function costUs(work: () => unknown, rounds: number): number {
  const start = process.cpuUsage();
  for (let i = 0; i < rounds; i += 1) sink = work();
  const { user, system } = process.cpuUsage(start);
  return (user + system) / rounds;
}

function run({ what, isDetail, rival, rounds, ours, theirs }: Contest): void {
  costUs(ours, rounds);
  costUs(theirs, rounds);
  const runs = Array.from({ length: pairs }, () => [costUs(ours, rounds), costUs(theirs, rounds)] as const);
  const times = median(runs.map(([mine, other]) => other / mine));
  report({
    what,
    isDetail,
    measured: `${median(runs.map(([mine]) => mine)).toFixed(2)} µs`,
    beside: `${times.toFixed(2)} times as fast as ${rival}`,
  });
  if (sink === undefined) throw new Error("nothing was measured");
}

/** Runs a contest in a process of its own; otherwise the compiled code and garbage of other rows would slow it down. */
function runAlone(index: number): void {
  const words = [...process.execArgv, process.argv[1] ?? "", String(pairs), String(index)];
  if (spawnSync(process.execPath, words, { stdio: "inherit" }).status !== 0) process.exitCode = 1;
}

const chosen = contests[Number(row)];
if (chosen === undefined) for (const index of contests.keys()) runAlone(index);
else run(chosen);
