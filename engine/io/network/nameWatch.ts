/** Follows the addresses of the host that the user has named, and asks those that no listed member has. */
import { parseIp } from "../../base/address.ts";
import type { Result } from "../../base/result.ts";
import { runningPeers } from "../../view/members/namedPeers.ts";
import type { NamedAddress, NamedHost, PoolProblem, PoolView } from "../../view/pool/poolView.ts";

const LOOK_EVERY_MS = 15_000;
/** The most addresses that are asked in one round. */
const ASKED_MAX = 16;

export interface NameAccess extends Pick<NamedHost, "host" | "port"> {
  resolve(): Promise<Result<readonly string[], PoolProblem>>;
  /** Reads the member list at one of the addresses, once. */
  readAt(ip: string): Promise<Result<PoolView, PoolProblem>>;
}

export class NameWatch {
  private ips: readonly string[] = [];
  private timer: NodeJS.Timeout | undefined;
  private hasEnded = false;

  constructor(
    private readonly access: NameAccess,
    /** The addresses that the pool's running members advertise. */
    private readonly listIps: () => readonly string[],
    private readonly onLook: (named: NamedHost) => void,
  ) {}

  /** Resolves after one round, and starts the next ones. If DNS fails, the last addresses stand. */
  async look(): Promise<void> {
    clearTimeout(this.timer);
    const { host, port } = this.access;
    const resolved = await this.access.resolve();
    if (resolved.ok) this.ips = resolved.value;

    // A peer with both IPv4 and IPv6 advertises only one of them.
    const listed = this.listIps();
    const ips = this.ips.filter((ip) => listed.some((each) => each.includes(":") === ip.includes(":")));
    const asked = ips.length > 1 ? ips.filter((ip) => !listed.includes(ip)).slice(0, ASKED_MAX) : [];
    const addresses = await Promise.all(ips.map(async (ip) => (asked.includes(ip) ? this.ask(ip) : { ip })));
    if (this.hasEnded) return;

    this.onLook({ host, port, addresses });
    if (!parseIp(host).ok) this.timer = setTimeout(() => void this.look(), LOOK_EVERY_MS).unref();
  }

  end(): void {
    this.hasEnded = true;
    clearTimeout(this.timer);
  }

  private async ask(ip: string): Promise<NamedAddress> {
    const view = await this.access.readAt(ip);
    if (!view.ok) return { ip, answer: "none" };
    return { ip, answer: runningPeers(view.value).some((peer) => peer.ip === ip) ? "asPeer" : "forOthers" };
  }
}
