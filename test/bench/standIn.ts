/** Consul clusters that are stand-ins in this process, each with an API, and with a gossip port for every member. It needs Linux. */
import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";
import { createServer as createHttpServer } from "node:http";
import { createServer } from "node:net";
import { EMPTY_BYTES } from "../../engine/base/bytes.ts";
import { encodeTags } from "../../engine/protocol/serf/tags.ts";
import { encodeMessage } from "../../engine/protocol/wire/messageCodec.ts";
import { openPacket } from "../../engine/protocol/wire/packet.ts";
import { sealStream, StreamReader } from "../../engine/protocol/wire/stream.ts";
import { StandInCluster } from "../support/standInCluster.ts";

const [LAN, WAN] = [8301, 8302];
const PLAIN = { label: "", dialed: false, compress: true };

/** Each cluster's answer to a push/pull, by its network and port. */
const lists = new Map<string, Uint8Array>();
for (const port of [LAN, WAN]) await serveStreams(port);

/** Its first server is `NETWORK.0.1`. Call `renew` after a change of its agents. */
export async function serveCluster(number: number, members: number) {
  const network = `127.${20 + number}`;
  const cluster = new StandInCluster(`dc${number}`, `${network}.0`);
  const { agents, datacenter } = cluster;
  for (let at = agents.length; at < members; at += 1) {
    const ip = `${network}.${1 + Math.floor(at / 250)}.${1 + (at % 250)}`;
    agents.push({ name: `web-${number}-${at}`, ip, datacenter, status: "alive" });
  }

  const renew = (): void => {
    for (const port of [LAN, WAN]) lists.set(`${network}:${port}`, listOf(cluster, port));
  };
  renew();

  const sockets = await Promise.all(agents.map(({ ip }) => servePings(ip, LAN)));
  for (const agent of agents.slice(0, 3)) {
    await servePings(agent.ip, WAN);
    await once(createHttpServer(cluster.answer.bind(cluster, agent)).listen(8500, agent.ip), "listening");
  }
  const stopPings = (): void => {
    for (const socket of sockets) socket.close();
  };
  return { cluster, network, renew, stopPings };
}

function listOf(cluster: StandInCluster, port: number): Uint8Array {
  const agents = cluster.agents.filter(({ raft }) => port === LAN || raft !== undefined);
  const nodes = agents.map((agent) => {
    const { Name: name, Tags } = cluster.member(agent, port === WAN);
    const tags = encodeTags(Object.entries(Tags));
    const meta = tags.ok ? tags.value : EMPTY_BYTES;
    const incarnation = agent.tags === undefined ? 1 : 2;
    return {
      name,
      ip: agent.ip,
      port,
      meta,
      incarnation,
      state: "alive",
      versions: [1, 5, 2, 2, 5, 4],
    } as const;
  });
  return sealStream({ kind: "pushPull", join: false, nodes, userState: EMPTY_BYTES }, PLAIN);
}

/** One TCP listener stands for all members, since each socket takes a descriptor. The script has only loopback. */
async function serveStreams(port: number): Promise<void> {
  const server = createServer((socket) => {
    const reader = new StreamReader(PLAIN);
    socket.on("error", () => undefined);
    socket.on("data", (bytes: Buffer) => {
      const read = reader.push(bytes);
      const list = lists.get(`${socket.localAddress?.split(".", 2).join(".")}:${port}`) ?? "";
      if (read?.ok) socket.end(read.value.kind === "ping" ? sealStream(ack(read.value.seqNo), PLAIN) : list);
    });
  });
  await once(server.listen(port, "0.0.0.0"), "listening");
}

async function servePings(ip: string, port: number): Promise<Socket> {
  const udp = createSocket("udp4", (bytes, from) => {
    const opened = openPacket(bytes, PLAIN);
    for (const message of opened.ok ? opened.value.messages : [])
      if ("seqNo" in message) udp.send(encodeMessage(ack(message.seqNo)), from.port, from.address);
  });
  await once(udp.bind(port, ip), "listening");
  return udp;
}

function ack(seqNo: number) {
  return { kind: "ackResp", seqNo, payload: EMPTY_BYTES } as const;
}
