/**
 * Tries the links between a test cluster's datacenters with the `LinkRounds` that a guest uses for real ones: it has
 * one server ping another. So a cut shows by the pings that it loses, and nothing here knows of faults.
 */
import { formatAddress } from "../../base/address.ts";
import type { LinkTrial, TrialPing } from "../../diagnose/evidence/linkTrial.ts";
import { GuestTransport } from "../../observe/client/guest/guestTransport.ts";
import type { LinkPing } from "../../observe/client/guest/linkPlan.ts";
import { LinkRounds, type LinksTried } from "../../observe/client/guest/linkRounds.ts";
import { WanServers } from "../../observe/client/guest/wanServers.ts";
import { ownTable } from "../../observe/client/members/ownTable.ts";
import type { PacketSecurity } from "../../protocol/wire/packet.ts";
import type { MemberPings } from "./memberPings.ts";
import type { RunningNode, Runtime } from "./runtime.ts";

/** In runtime ms. While all links pass, every second turn sends a ping. */
const TURN_MS = 500;

export interface WatchedPool {
  readonly security: PacketSecurity;
  readonly pings: MemberPings;
  /** The servers that run and aren't paused. */
  awake(): readonly RunningNode[];
  onTrials(trials: readonly LinkTrial[]): void;
}

export class LinkWatch {
  /** Only admits addresses. The servers send the pings. */
  private readonly transport: GuestTransport;
  private readonly rounds: LinkRounds;
  private turns = 0;

  constructor(
    private readonly runtime: Runtime,
    private readonly pool: WatchedPool,
  ) {
    const addresses = pool.awake().map(({ node }) => node.options.address);
    this.transport = new GuestTransport(pool.security, addresses, []);
    this.rounds = new LinkRounds(new WanServers(this.transport));
  }

  start(): void {
    for (const server of this.pool.awake()) this.read(server);
    this.takeTurn();
  }

  private takeTurn(): void {
    const awake = this.pool.awake();
    const server = awake[this.turns % awake.length];
    if (server !== undefined) this.read(server);
    this.turns += 1;

    const out = { event: ({ trials }: LinksTried) => this.pool.onTrials(trials) };
    const ping = this.rounds.next(this.runtime.now, out);
    if (ping !== undefined)
      this.send(ping, (result) => this.rounds.ended(this.runtime.now, ping, result, out));
    this.runtime.after(TURN_MS, () => this.takeTurn());
  }

  private read({ node }: RunningNode): void {
    const { address } = node.options;
    const rows = ownTable(node)?.rows;
    this.transport.addSeed(address);
    if (rows !== undefined) this.rounds.servers.learn(this.runtime.now, formatAddress(address), rows);
    this.rounds.servers.pinged(node.name, true);
  }

  /** Without a helper, the ping is this machine's own, which every server answers that is awake. */
  private send({ helper, target }: LinkPing, onEnd: (result: TrialPing["result"]) => void): void {
    const asked = this.pool.awake().find(({ node }) => node.name === (helper ?? target).name);
    if (asked === undefined) return onEnd("silent");
    if (helper === undefined) return onEnd("answered");

    this.pool.pings.send(asked, target.name, target.endpoint.address, ({ kind }) => {
      if (kind === "reached") onEnd("answered");
      else onEnd(kind === "notReached" ? kind : "silent");
    });
  }
}
