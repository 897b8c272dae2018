/**
 * A member that means harm, in a process of its own: `node hostileMember.mjs IP PORT MEMBERS`. It lists forged members with
 * markup and terminal escapes in their names, whose tags and states change with every answer, packs each ack with
 * accusations, and at SIGUSR2 floods whoever pinged it as fast as it can. Prints how many packets it sent, each second.
 */
import { createSocket } from "node:dgram";
import { createServer } from "node:net";
import { bytesFromText, EMPTY_BYTES } from "../../../engine/base/bytes.ts";
import { encodeTags } from "../../../engine/protocol/serf/tags.ts";
import { joinCompound, openPacket } from "../../../engine/protocol/wire/packet.ts";
import { compress } from "../../../engine/protocol/wire/compression.ts";
import { encodeMessage } from "../../../engine/protocol/wire/messageCodec.ts";
import type { PushPullNode } from "../../../engine/protocol/wire/messages.ts";
import { encodePushPull } from "../../../engine/protocol/wire/pushPull.ts";

const [ip = "", portText = "", countText = ""] = process.argv.slice(2);
const [port, count] = [Number(portText), Number(countText)];
const BURST = 500;
let answers = 0;
let victim: { readonly address: string; readonly port: number } | undefined;

const nameOf = (i: number): string =>
  i === 0 ? "hostile" : `<img src=x onerror="document.title='hacked'">\u001b[2J\u202e${i}`;

function list(): readonly PushPullNode[] {
  answers += 1;
  return Array.from({ length: count }, (_, i) => {
    const tags = encodeTags([
      ["dc", "<b>dc1</b>"],
      ["v", `${answers}.${i}.${"x".repeat(300)}`],
    ]);
    return {
      // All of them here, so that nobody else is ever asked and every ping comes to us.
      name: nameOf(i),
      ip,
      port,
      incarnation: answers,
      meta: tags.ok ? tags.value : EMPTY_BYTES,
      versions: [1, 5, 2, 2, 5, 4] as const,
      state: i > 0 && (i + answers) % 3 === 0 ? "suspect" : "alive",
    };
  });
}

createServer((socket) => {
  socket.on("error", () => undefined);
  socket.once("data", () =>
    socket.end(encodePushPull({ kind: "pushPull", join: false, nodes: list(), userState: EMPTY_BYTES })),
  );
}).listen(port, ip, () => {
  console.log("ready");
});

const udp = createSocket("udp4");
udp.on("error", () => undefined);
udp.on("message", (bytes, from) => {
  victim = from;
  const opened = openPacket(bytes, { label: "" });
  const asked = opened.ok ? opened.value.messages.find(({ kind }) => kind === "ping") : undefined;
  if (asked?.kind !== "ping") return;
  const ack = encodeMessage({ kind: "ackResp", seqNo: asked.seqNo, payload: EMPTY_BYTES });
  const accusations = Array.from({ length: 120 }, () => {
    const [node, by] = [nameOf(1 + random(count - 1)), nameOf(1 + random(count - 1))];
    return encodeMessage({ kind: "suspect", incarnation: answers, node, from: by });
  });
  udp.send(joinCompound([ack, ...accusations]), from.port, from.address);
});
udp.bind(port, ip);

process.on("SIGUSR2", () => {
  const kinds = [
    Buffer.alloc(1_200, 0xa5),
    encodeMessage({ kind: "ping", seqNo: 1, node: "you" }),
    encodeMessage({ kind: "suspect", incarnation: 9, node: nameOf(1), from: nameOf(2) }),
    compress(bytesFromText("\u0007".repeat(900_000))),
  ];
  let sent = 0;
  const burst = (): void => {
    for (let i = 0; i < BURST; i += 1) {
      udp.send(kinds[i % kinds.length] ?? "", victim?.port, victim?.address);
      sent += 1;
    }
    setImmediate(burst);
  };
  if (victim !== undefined) burst();
  setInterval(() => {
    console.log(`sent ${sent}`);
    sent = 0;
  }, 1_000);
});

function random(below: number): number {
  return Math.floor(Math.random() * below);
}
