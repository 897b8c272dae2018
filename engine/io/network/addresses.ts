/** Host names and their addresses, and this machine's own address and ports. */
import { createSocket } from "node:dgram";
import { lookup } from "node:dns/promises";
import { createServer } from "node:net";
import { formatAddress, parseIp, type Address } from "../../base/address.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { unresolved, waitsForUser } from "../../observe/client/problems.ts";
import type { PoolProblem } from "../../view/view.ts";

async function systemLookup(host: string): Promise<readonly string[]> {
  return (await lookup(host, { all: true, verbatim: true })).map(({ address }) => address);
}

/**
 * Resolves a host name to all of its addresses, IPv4 first. Source: serf and consul resolve seeds the same way.
 * The addresses of a name or an IP literal, at least one.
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

/** After this many unanswered questions in a row the name is looked up again. */
const FAILURES_MAX = 3;

/** Follows the host name that the user gave for a pool: after a machine was replaced, the name leads to a new address. */
export class SeedName {
  private failures = 0;

  constructor(
    private readonly name: string,
    /** The address that the name led to last. */
    private seed: Address,
    private readonly onMoved: (seed: Address) => void,
    private readonly resolve = resolveHost,
  ) {}

  /**
   * Notes whether the member at `address` (`ip:port`) answered. After too many failures it looks for a new address; at
   * once if something else is there now, because that is not asked again.
   */
  async asked(address: string, problem: PoolProblem | undefined): Promise<void> {
    if (address !== formatAddress(this.seed)) return;
    this.failures = problem === undefined ? 0 : this.failures + 1;
    const isGivenUp = problem !== undefined && waitsForUser(problem);
    if (this.failures < FAILURES_MAX && !isGivenUp) return;
    this.failures = 0;
    const answer = await this.resolve(this.name);
    const ips = answer.ok ? answer.value : [];
    // The one after the current address, so that each gets its turn.
    const ip = ips[(ips.indexOf(this.seed.ip) + 1) % ips.length];
    if (ip === undefined || ip === this.seed.ip) return;
    this.seed = { ip, port: this.seed.port };
    this.onMoved(this.seed);
  }
}

// Finds our own address on the way to another machine, and a free port.

/** The address of this machine that packets to `peer` leave from. Nothing is sent to find out. */
export async function addressTowards({ ip, port }: Address): Promise<string> {
  const socket = createSocket(ip.includes(":") ? "udp6" : "udp4");
  try {
    await new Promise<void>((resolve, reject) => {
      socket.once("error", reject);
      socket.connect(port, ip, () => resolve());
    });
    const own = parseIp(socket.address().address);
    return own.ok ? own.value : "";
  } finally {
    socket.close();
  }
}

/** A TCP port that nobody listens on now. */
export async function freePort(ip: string): Promise<number> {
  const server = createServer();
  await new Promise<void>((resolve, reject) => {
    server.once("error", reject);
    server.listen(0, ip, () => resolve());
  });
  const address = server.address();
  await new Promise<void>((resolve) => server.close(() => resolve()));
  return typeof address === "object" && address !== null ? address.port : 0;
}
