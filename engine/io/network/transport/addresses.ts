/**
 * Address helpers for the code that opens sockets. They resolve host names, notice when the seed (the host that the
 * user gave for a pool) moves to another IP address, and find this machine's own addresses and a free port.
 */
import { createSocket } from "node:dgram";
import { lookup } from "node:dns/promises";
import { createServer, isIP, type LookupFunction } from "node:net";
import { once } from "node:events";
import { networkInterfaces } from "node:os";
import { formatAddress, parseIp, type Address } from "../../../base/address.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import type { Via } from "../../../base/via.ts";
import { unresolved, waitsForUser } from "../../../observe/client/connection/problems.ts";
import type { PoolProblem } from "../../../view/pool/poolView.ts";
import { listen } from "./listen.ts";

async function systemLookup(host: string): Promise<readonly string[]> {
  return (await lookup(host, { all: true, order: "verbatim" })).map(({ address }) => address);
}

/**
 * All addresses of a host name or IP literal, IPv4 first; at least one. Serf and Consul resolve seeds in the
 * same way.
 */
export async function resolveHost(
  host: string,
  addressesOf = systemLookup,
): Promise<Result<readonly string[], PoolProblem>> {
  const literal = parseIp(host);
  if (literal.ok) return ok([literal.value]);
  const found = await addressesOf(host).catch(() => []);
  const ips = found.flatMap((address) => {
    const ip = parseIp(address);
    return ip.ok ? [ip.value] : [];
  });
  const ordered = [...ips.filter((ip) => !ip.includes(":")), ...ips.filter((ip) => ip.includes(":"))];
  return ordered.length > 0 ? ok([...new Set(ordered)]) : fail(unresolved(host));
}

/**
 * Like `resolveHost`, but with an SSH or SOCKS tunnel (`via`) a host name is returned as it is, for the tunnel's far end to
 * resolve.
 */
export function addressesToDial(host: string, via: Via | undefined): ReturnType<typeof resolveHost> {
  return via === undefined || parseIp(host).ok ? resolveHost(host) : Promise.resolve(ok([host]));
}

/** A resolver for sockets that gives this address for any name. */
export function lookupAs(address: string): LookupFunction {
  const family = isIP(address);
  return (_host, { all }, done) =>
    setImmediate(() => done(null, all ? [{ address, family }] : address, family));
}

/** After this many unanswered requests in a row, the name is resolved again. */
const FAILURES_MAX = 3;

/**
 * Resolves the seed's host name again when its address stops answering. For example, if the machine behind
 * consul.example is replaced and moves from 10.1.0.4 to 10.1.0.9, `onMoved` is called with the new address.
 */
export class SeedName {
  private failures = 0;

  constructor(
    private readonly name: string,
    /** The name's current address. */
    private seed: Address,
    private readonly onMoved: (seed: Address) => void,
    private readonly resolve = resolveHost,
  ) {}

  /**
   * Records whether the member at `address` (`ip:port`) answered. Resolves the name again after too many
   * failures, or at once after a problem that stops all further requests to that address.
   */
  async recordResult(address: string, problem: PoolProblem | undefined): Promise<void> {
    if (address !== formatAddress(this.seed)) return;
    this.failures = problem === undefined ? 0 : this.failures + 1;
    const isGivenUp = problem !== undefined && waitsForUser(problem);
    if (this.failures < FAILURES_MAX && !isGivenUp) return;
    this.failures = 0;
    const answer = await this.resolve(this.name);
    const ips = answer.ok ? answer.value : [];
    // Take the address after the current one, so that each gets its turn.
    const ip = ips[(ips.indexOf(this.seed.ip) + 1) % ips.length];
    if (ip === undefined || ip === this.seed.ip) return;
    this.seed = { ip, port: this.seed.port };
    this.onMoved(this.seed);
  }
}

/** The address of this machine that packets to `peer` leave from. Nothing is sent to find out. */
export async function addressTowards({ ip, port }: Address): Promise<string> {
  const socket = createSocket(ip.includes(":") ? "udp6" : "udp4");
  try {
    socket.connect(port, ip);
    await once(socket, "connect");
    const own = parseIp(socket.address().address);
    return own.ok ? own.value : "";
  } finally {
    socket.close();
  }
}

/** The addresses of this machine, except loopback. */
export function ownAddresses(): string[] {
  return Object.values(networkInterfaces())
    .flatMap((each) => each ?? [])
    .filter(({ internal }) => !internal)
    .map(({ address }) => address);
}

/** A TCP port that nobody listens on now. */
export async function freePort(ip: string): Promise<number> {
  const server = createServer();
  const bound = await listen(server, { host: ip, port: 0 });
  if (!bound.ok) throw bound.error;
  await new Promise<void>((resolve) => server.close(() => resolve()));
  return bound.value;
}
