/** What a guest's pings and push/pulls share: a missed ping brings a read forward, and a list names the members to ping. */
import type { Address } from "../../../base/address.ts";
import type { Random } from "../../../base/random.ts";
import type { Via } from "../../../base/via.ts";
import type { PacketSecurity } from "../../../protocol/wire/packet.ts";
import type { PushPullColumns } from "../../../protocol/wire/pushPullColumns.ts";
import type { PoolProblem } from "../../../view/pool/poolView.ts";
import type { GuestBudget } from "./budget.ts";
import type { GuestTransport } from "./guestTransport.ts";
import { LinkRounds } from "./linkRounds.ts";
import { WanServers } from "./wanServers.ts";
import { PoolProblems } from "../connection/problems.ts";
import { ReadSchedule } from "./readSchedule.ts";
import { Rounds } from "./rounds.ts";
import { Reach } from "../connection/tunnels.ts";

export interface GuestOptions {
  readonly seed: Address;
  readonly security: PacketSecurity;
  readonly budget: GuestBudget;
  /** How long a ping may take: the pool's probe timeout, and some extra time for the network. */
  readonly pingTimeoutMs: number;
  /** How long a push/pull may take in all. Source: memberlist config.go, TCPTimeout. */
  readonly streamTimeoutMs: number;
  /** Whether to try the links between datacenters. */
  readonly isWan?: boolean;
  /** The tunnel or proxy for TCP streams. If it is set, no UDP is sent. */
  readonly via?: Via | undefined;
  /** Whether the listed servers are read in place of a seed that stops answering, also outside the confirmed ranges. */
  readonly asksServers?: boolean | undefined;
  /** The seed is a listed server outside the confirmed ranges, which isn't pinged. */
  readonly readsOnly?: boolean;
  /** This machine's addresses, if the seed may be a tunnel that the user made. */
  readonly ownIps?: readonly string[] | undefined;
  /** Says why the list that `from` has given is that of another cluster than the named one. */
  readonly strangerAt?: ((from: Address, rows: PushPullColumns) => PoolProblem | undefined) | undefined;
}

/** A member didn't answer a request in time. A ping that was `silent` is `late` if its ack still comes. */
export interface Missed {
  readonly kind: "missed";
  readonly name: string;
  readonly over: "udp" | "tcp";
  readonly outcome: "late" | "silent" | "refused";
  readonly waitedMs?: number;
}

export class GuestContext {
  readonly hasKey: boolean;
  readonly reads: ReadSchedule;
  readonly rounds: Rounds;
  readonly links: LinkRounds | undefined;
  readonly reach: Reach;
  readonly poolProblems: PoolProblems;

  constructor(
    readonly transport: GuestTransport,
    readonly options: GuestOptions,
    readonly random: Random,
  ) {
    this.hasKey = options.security.keyring !== undefined;
    this.reads = new ReadSchedule(options.budget);
    this.rounds = new Rounds(transport, this.reads, options.seed, random);
    this.links = options.isWan === true ? new LinkRounds(new WanServers(transport)) : undefined;
    this.reach = new Reach(options.seed, options.via, options.ownIps, options.readsOnly);
    this.poolProblems = new PoolProblems(this.hasKey, this.reach);
  }
}
