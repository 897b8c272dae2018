/**
 * Keeps resolving the host name that the user gave for a pool, to find peers that should be in the pool but aren't.
 * `FedPool.watchName` starts it for products without Raft, and passes the results on to the pool's findings.
 *
 * For example, alertmanager.example resolves to 10.1.0.4, 10.1.0.5 and 10.1.0.6, but the pool lists only the first two.
 * Then 10.1.0.6 is asked for its own member list, with one of three results:
 * - `asPeer`: it lists itself, so it is a peer that runs apart from this pool.
 * - `forOthers`: it lists only other addresses, as a load balancer would.
 * - `none`: it gives no list.
 *
 * It also asks the peers that the pool does list, less often.
 */
import { parseIp } from "../../base/address.ts";
import type { Result } from "../../base/result.ts";
import type { Member } from "../../diagnose/evidence/member.ts";
import { runningPeers } from "../../view/members/namedPeers.ts";
import type { AskedPeer } from "../../view/pool/askedPeers.ts";
import type { NamedAddress, NamedHost, PoolProblem, PoolView } from "../../view/pool/poolView.ts";
import { wallMs } from "../clock.ts";

const LOOK_EVERY_MS = 15_000;
/** The listed peers are asked this often, and at the next look if others are listed. */
const PEERS_EVERY_MS = 60_000;
/** The most addresses that are asked in one round. */
const ASKED_MAX = 16;

export interface NameAccess extends Pick<NamedHost, "host" | "port"> {
  resolve(): Promise<Result<readonly string[], PoolProblem>>;
  /** Reads the member list at one of the addresses, once. */
  readAt(ip: string): Promise<Result<PoolView, PoolProblem>>;
  /** Asks those of the running peers that may be asked. Absent if none may be. */
  readonly askPeers?: ((running: readonly Member[]) => Promise<AskedPeer[]>) | undefined;
}

export class NameWatch {
  private ips: readonly string[] = [];
  private asked = { among: "", dueAtMs: 0, peers: [] as readonly AskedPeer[] };
  private timer: NodeJS.Timeout | undefined;
  private hasEnded = false;

  constructor(
    private readonly access: NameAccess,
    private readonly listRunning: () => readonly Member[],
    private readonly onLook: (named: NamedHost) => void,
  ) {}

  /**
   * Resolves the name, asks the addresses that the pool doesn't list, and calls `onLook`. Unless nothing
   * can change, it then schedules the next round. If DNS fails, the previous addresses are used.
   */
  async look(): Promise<void> {
    clearTimeout(this.timer);
    const { host, port } = this.access;
    const resolved = await this.access.resolve();
    if (resolved.ok) this.ips = resolved.value;

    // A peer with both IPv4 and IPv6 advertises only one of them, so ignore an address family that no member uses.
    const running = this.listRunning();
    const listed = running.map(({ ip }) => ip);
    const ips = this.ips.filter((ip) => listed.some((each) => each.includes(":") === ip.includes(":")));
    const asked = ips.length > 1 ? ips.filter((ip) => !listed.includes(ip)).slice(0, ASKED_MAX) : [];
    const [addresses, peers] = await Promise.all([
      Promise.all(ips.map(async (ip) => (asked.includes(ip) ? this.ask(ip) : { ip }))),
      this.askPeers(running),
    ]);
    if (this.hasEnded) return;

    this.onLook({ host, port, addresses, ...(peers.length > 0 && { peers }) });
    if (!parseIp(host).ok || this.access.askPeers !== undefined)
      this.timer = setTimeout(() => void this.look(), LOOK_EVERY_MS).unref();
  }

  end(): void {
    this.hasEnded = true;
    clearTimeout(this.timer);
  }

  private async askPeers(running: readonly Member[]): Promise<readonly AskedPeer[]> {
    const among = String(running.map(({ name }) => name).sort());
    if (among !== this.asked.among || wallMs() >= this.asked.dueAtMs) {
      const peers = (await this.access.askPeers?.(running)) ?? [];
      this.asked = { among, dueAtMs: wallMs() + PEERS_EVERY_MS, peers };
    }
    return this.asked.peers;
  }

  private async ask(ip: string): Promise<NamedAddress> {
    const view = await this.access.readAt(ip);
    if (!view.ok) return { ip, answer: "none" };
    return { ip, answer: runningPeers(view.value).some((peer) => peer.ip === ip) ? "asPeer" : "forOthers" };
  }
}
