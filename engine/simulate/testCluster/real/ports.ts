/** Finds free ports for real agents. */
import { randomInt } from "node:crypto";
import { createSocket, type Socket } from "node:dgram";
import { t } from "../../../base/message.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { occupy } from "../../../io/network/transport/listen.ts";
import { SHARED_IP, type RealAgent } from "../../../view/pool/testClusterInfo.ts";

/**
 * Each cluster gets a block of ports. They lie above Consul's defaults, and below the ephemeral range, where any
 * connection could take the port of a stopped agent.
 */
const BLOCKS = { from: 12_000, size: 200, count: 40 };
const PORTS_PER_AGENT = 5;

export interface PortBlock {
  portsOf(agentIndex: number): RealAgent["ports"];
  release(): void;
}

/**
 * Holds the block's first port until `release`, so that no other test cluster takes the block. It does so with UDP,
 * because a remote VS Code would offer to open a TCP port in the browser.
 */
export async function claimPorts(agentCount: number): Promise<Result<PortBlock, string>> {
  // With a random start, a shell that still points at an earlier cluster seldom reaches this one.
  const offset = randomInt(BLOCKS.count);

  for (let tried = 0; tried < BLOCKS.count; tried += 1) {
    const base = BLOCKS.from + BLOCKS.size * ((offset + tried) % BLOCKS.count);
    const claim = await bindUdp(base);
    if (claim === undefined) continue;

    const release = (): void => void claim.close();
    const portsOf = (agentIndex: number) => portsFrom(base + 1 + agentIndex * PORTS_PER_AGENT);
    if (await areFree(base + 1, agentCount * PORTS_PER_AGENT)) return ok({ portsOf, release });
    release();
  }

  const last = BLOCKS.from + BLOCKS.size * BLOCKS.count - 1;
  return fail(
    t`${SHARED_IP} has too few free ports from ${BLOCKS.from} to ${last}; stop another test cluster`,
  );
}

/** All servers have the same distance between their LAN and WAN ports. An observer finds other datacenters by it. */
function portsFrom(first: number): RealAgent["ports"] {
  return { http: first, dns: first + 1, rpc: first + 2, lan: first + 3, wan: first + 4 };
}

async function areFree(first: number, count: number): Promise<boolean> {
  for (let port = first; port < first + count; port += 1)
    if (!(await isFreeForTcp(port)) || !(await isFreeForUdp(port))) return false;
  return true;
}

async function isFreeForTcp(port: number): Promise<boolean> {
  const server = await occupy(SHARED_IP, port);
  if (server.ok) server.value.close();
  return server.ok;
}

async function isFreeForUdp(port: number): Promise<boolean> {
  const socket = await bindUdp(port);
  return socket !== undefined && new Promise((resolve) => socket.close(() => resolve(true)));
}

/** Undefined if the port is taken. */
function bindUdp(port: number): Promise<Socket | undefined> {
  const socket = createSocket("udp4").unref();
  return new Promise((resolve) => {
    socket.once("error", () => socket.close(() => resolve(undefined)));
    socket.bind(port, SHARED_IP, () => resolve(socket));
  });
}
