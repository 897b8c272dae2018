/**
 * Observes a live pool as a guest, that is, through its gossip port but without joining. A guest reads members' lists
 * with push/pulls (memberlist's exchange of full state over TCP) and pings members. `attach.ts` creates it.
 *
 * This file only connects the parts. The `Guest` state machine decides what to send, within a budget (a limit on its
 * traffic). A `Driver` runs it on sockets. Its events go to an `Observer`, which builds the view, the pool's state as plain
 * data. For example, srv-1's answer to a push/pull becomes a `stateRead` event, from which the observer updates the states
 * of the members.
 *
 * The seed is the member address that the user gave.
 */
import { isLoopback, type Address, type Cidr } from "../../../base/address.ts";
import { EMPTY_BYTES } from "../../../base/bytes.ts";
import { t } from "../../../base/message.ts";
import { PRODUCTS } from "../../../base/products.ts";
import type { Member } from "../../../diagnose/evidence/member.ts";
import { Observer } from "../../../observe/client/observer.ts";
import { ServerPoll, type HeardSuspicion } from "../../../observe/client/raft/serverPoll.ts";
import type { MemberProbe, PoolMemory, ProbeAnswer } from "../../../view/requests/poolProtocol.ts";
import type { PoolInfo, PoolProblem, OwnTraffic } from "../../../view/pool/poolView.ts";
import type { WireAnswer, WireRequest } from "../../../view/requests/wireMessages.ts";
import { decodeSerfPushPull } from "../../../protocol/serf/pushPullMessage.ts";
import { agentFacts } from "../../../protocol/products/agentFacts.ts";
import { decodeTags } from "../../../protocol/serf/tags.ts";
import type { PushPullColumns } from "../../../protocol/wire/pushPullColumns.ts";
import type { PacketSecurity } from "../../../protocol/wire/packet.ts";
import { budgetRates, guestBudget, type GuestBudget } from "../../../observe/client/guest/budget.ts";
import { GuestTransport } from "../../../observe/client/guest/guestTransport.ts";
import { Guest, type GuestCommand, type GuestEvent } from "../../../observe/client/guest/guest.ts";
import { handleGuestEvent } from "../../../observe/client/guest/guestEvents.ts";
import type { PoolSource } from "../../../observe/client/poolSource.ts";
import { epochMs, now, systemRandom, wallMs } from "../../clock.ts";
import type { SharedRaft } from "../../../view/cluster/sameCluster.ts";
import { readKeysAgain } from "../../files/secretFiles.ts";
import { Driver } from "./driver.ts";
import { TracedMachine, type WireNote } from "../../../protocol/wire/tracedMachine.ts";
import type { ListsToJudge } from "../fallbackAddresses.ts";
import { FedPool } from "../poolFeed.ts";
import { ownAddresses, SeedName } from "../transport/addresses.ts";
import { silenceThrough, type Tunnel } from "../transport/tunnel.ts";
import { WireTap } from "./wireTap.ts";
import { WireTrace } from "./wireTrace.ts";

export interface GuestPoolOptions {
  readonly info: PoolInfo;
  /** One resolved address that the user named. */
  readonly seed: Address;
  /** The host name that `seed` was resolved from. */
  readonly seedName?: string;
  readonly security: PacketSecurity;
  /** The file that the gossip keys came from. It is read again when no key fits. */
  readonly keyFile?: string | undefined;
  /** The address ranges that the user has allowed. Outside them, only the seed and the listed servers are asked. */
  readonly confirmed: readonly Cidr[];
  readonly asksServers?: boolean | undefined;
  readonly readsOnly?: boolean;
  /** The minimum time between two push/pulls, ms. */
  readonly intervalMs: number;
  /** The address of this machine that we send from; if absent, the system chooses. */
  readonly bindIp?: string;
  readonly membersMax?: number | undefined;
  /** What was known of the pool when it was last observed. */
  readonly memory?: PoolMemory | undefined;
  readonly tunnel?: Tunnel | undefined;
  /**
   * The user said that `seed` is a port forwarded to one member, as with `ssh -L`. A `tunnel`, in contrast, reaches all
   * members.
   */
  readonly isSeedTunnel?: boolean;
  /** Says why the list that `from` has given is that of another cluster than the named one. */
  readonly strangerAt?: ((from: Address, lists: () => ListsToJudge) => PoolProblem | undefined) | undefined;
  /** Called with a line for each packet and each stream. */
  readonly trace?: (line: string) => void;
}

/**
 * The members' own timeouts, plus a margin for pings. Source: memberlist config.go, ProbeTimeout and
 * TCPTimeout.
 */
const TIMEOUTS = {
  lan: { pingTimeoutMs: 800, streamTimeoutMs: 10_000 },
  wan: { pingTimeoutMs: 4_000, streamTimeoutMs: 30_000 },
} as const;

/** A ping through a tunnel has to wait for the tunnel too. */
const TUNNEL_PING_MS = 5_000;

export class GuestPool extends FedPool implements PoolSource {
  private readonly driver: Driver<GuestCommand, GuestEvent>;
  refusingClusters = (): readonly string[] => [];
  private serverPoll: Driver<HeardSuspicion, never> | undefined;
  private readonly transport: GuestTransport;
  private readonly budget: GuestBudget;
  protected readonly tap: WireTap;
  /** How many packets arrived that answer no request of ours. */
  private packetsUnasked = 0;
  private readonly seedName: SeedName | undefined;
  private readonly probes = new Map<number, (answer: ProbeAnswer) => void>();
  private nextProbeId = 1;
  /**
   * The undecoded "user state" of the last push/pull: the data that the program on top of memberlist, such as Serf,
   * adds.
   */
  userState: Uint8Array = EMPTY_BYTES;
  /**
   * Called with undefined for each member list that was read, and with the problem for each failure. `attach.ts` waits
   * for the first call.
   */
  onAnswer: (problem: PoolProblem | undefined) => void = () => undefined;
  /** Called when the `WireTap` starts or stops capturing. */
  protected onTap: (isOn: boolean) => void = () => undefined;

  constructor(private readonly options: GuestPoolOptions) {
    super(new Observer(options.info, options.membersMax, options.memory));
    const { info, seed, seedName, security, confirmed, tunnel } = options;
    const move = (address: Address): void => this.driver.command({ kind: "seed", address });
    this.seedName =
      seedName === undefined || tunnel !== undefined ? undefined : new SeedName(seedName, seed, move);

    this.budget = guestBudget(options.intervalMs, tunnel !== undefined);
    this.transport = new GuestTransport(security, [seed], confirmed, PRODUCTS[info.kind].isTcpOnly);
    this.observer.contact.intervalMs = options.intervalMs;
    this.observer.onSuspicion = (name) => this.serverPoll?.command({ suspect: name });
    this.observer.partition.onListWanted = (address) => this.driver.command({ kind: "read", address });

    const guest = new Guest(
      this.transport,
      {
        seed,
        security,
        budget: this.budget,
        ...TIMEOUTS[info.plane],
        ...(tunnel === undefined && options.isSeedTunnel !== true ? {} : { pingTimeoutMs: TUNNEL_PING_MS }),
        isWan: info.plane === "wan",
        via: tunnel?.via,
        asksServers: options.asksServers,
        readsOnly: options.readsOnly === true,
        ownIps: tunnel === undefined && isLoopback(seed.ip) ? ownAddresses() : undefined,
        strangerAt: (from, rows) =>
          options.strangerAt?.(from, () => ({
            members: agentsIn(rows),
            listed: this.observer.findings.members(),
          })),
      },
      systemRandom,
    );
    const wire = new TracedMachine(guest);
    this.driver = new Driver(wire, (event) => this.handle(this.withTunnel(event)), tunnel);

    const trace = options.trace === undefined ? undefined : new WireTrace(security, options.trace, now);
    const listener = (note: WireNote): void => {
      trace?.handle(note);
      this.tap.handle(note, undefined);
    };
    const listen = (isTapped: boolean): void =>
      wire.listen(isTapped || trace !== undefined ? listener : undefined);
    this.tap = new WireTap({
      security,
      isRing: this.transport.isRing,
      epochMs,
      clock: now,
      onSwitch: (isOn) => {
        listen(isOn);
        this.onTap(isOn);
      },
    });
    listen(false);
  }

  get seed(): Address {
    return this.options.seed;
  }

  async start(): Promise<void> {
    await this.driver.start(this.options.seed, this.options.bindIp);
  }

  /**
   * Begins to ask the Consul or Nomad servers, on their RPC ports, who the Raft leader is. Resolves after the first
   * round.
   */
  askServers(): Promise<void> {
    const { observer, options } = this;
    // If the seed is a forwarded port, ask no server: one that advertises 127.0.0.1 would be sought on this machine.
    const isTunnel = (): boolean =>
      options.isSeedTunnel === true ||
      observer.viewBuilder.get("problems").some(({ kind }) => kind === "tunnel" || kind === "tunnelOnly");
    const listMembers = (): readonly Member[] => (isTunnel() ? [] : observer.findings.members());
    return new Promise((resolve) => {
      const poll = new ServerPoll(this.transport, listMembers, (reports) => {
        observer.raft.handleServers(wallMs(), reports);
        this.notify();
        resolve();
      });
      this.refusingClusters = () => poll.refused;
      this.serverPoll = new Driver(poll, () => undefined, options.tunnel);
      this.serverPoll.startDialing(options.bindIp);
    });
  }

  /**
   * Sends a probe that the user asked for, as soon as the budget allows it. Detaching answers all open
   * probes.
   */
  probe(probe: MemberProbe): Promise<ProbeAnswer> {
    const probeId = this.nextProbeId;
    this.nextProbeId += 1;
    return new Promise((resolve) => {
      this.probes.set(probeId, resolve);
      this.driver.command({ kind: "probe", probeId, probe });
    });
  }

  /** Serf's Lamport clock of queries in the last push/pull; 0 without one. */
  get lastQueryTime(): number {
    const state = decodeSerfPushPull(this.userState);
    return state.ok ? state.value.queryTime : 0;
  }

  wireMessages(request: WireRequest): WireAnswer {
    return this.tap.answer(request);
  }

  /** Takes what the same cluster's HTTP APIs have reported about Raft, or about the hash rings of Loki and its like. */
  setRaft(raft: SharedRaft): void {
    this.observer.findings.handleSharedRings(wallMs(), raft.rings);
    this.observer.raft.handleShared(wallMs(), raft);
    this.notify();
  }

  detach(): Promise<void> {
    this.endWatches();
    this.driver.command({ kind: "stop" });
    for (const answer of this.probes.values())
      answer({ kind: "notAsked", reason: t`Lanekeeper stopped observing the pool` });
    this.probes.clear();
    this.driver.end();
    this.serverPoll?.end();
    return Promise.resolve();
  }

  /** Rewords "no answer" errors for members behind a tunnel, where advice about the local route would be wrong. */
  private withTunnel(event: GuestEvent): GuestEvent {
    const { tunnel } = this.options;
    if (tunnel === undefined || event.kind !== "unanswered") return event;
    const isSilent = event.problem.kind === "unreachable" || event.problem.kind === "timeout";
    return isSilent ? { ...event, problem: silenceThrough(tunnel, event.address) } : event;
  }

  private handle(event: GuestEvent): void {
    handleGuestEvent(this.observer, wallMs(), event);
    if (event.kind === "stateRead") {
      this.userState = event.rows.userState;
      this.recordResult(event.from, undefined);
    } else if (event.kind === "unanswered") this.recordResult(event.address, event.problem);
    else if (event.kind === "unasked") this.packetsUnasked += 1;
    else if (event.kind === "probed") {
      this.probes.get(event.probeId)?.(event.answer);
      this.probes.delete(event.probeId);
    }
    this.notify();
  }

  private recordResult(address: string, problem: PoolProblem | undefined): void {
    this.onAnswer(problem);
    void this.seedName?.recordResult(address, problem);
    if (problem?.kind === "wrongKey")
      void readKeysAgain(this.options.keyFile).then((keys) => this.driver.command({ kind: "keys", keys }));
  }

  protected traffic(): OwnTraffic {
    const { packetsPerSecond, bytesPerSecond } = budgetRates(this.budget, this.transport.isRing);
    const { packetsIn, bytesIn } = this.driver.traffic;
    return {
      ...this.transport.traffic,
      packetsIn,
      bytesIn,
      packetsUnasked: this.packetsUnasked,
      budgetPacketsPerSecond: packetsPerSecond,
      budgetBytesPerSecond: bytesPerSecond,
    };
  }
}

function agentsIn(rows: PushPullColumns): ListsToJudge["members"] {
  return rows.names.map((name, row) => {
    const tags = decodeTags(rows.meta(row));
    const agent = agentFacts(Object.fromEntries(tags.ok ? tags.value : []));
    return { name, ip: rows.ip(row), port: rows.ports[row] ?? 0, agent };
  });
}
