/**
 * Asks the servers of a pool who leads, in rounds, on one connection each to their RPC ports. A sans-I/O machine.
 *
 * Invariants: a server is asked only at the address that it advertises. Outside the ranges that the user has allowed, it must
 * first answer to its name. No plain text goes to a server that is tagged for TLS, or that has refused a call. Where no tag
 * tells, one server is tried for its whole cluster, because each refusal leaves a warning in a log.
 */
import { concatBytes, EMPTY_BYTES } from "../../../base/bytes.ts";
import type { Input, Machine, Outbox, StreamId } from "../../../base/machine.ts";
import { raftProductOf } from "../../../base/products.ts";
import type { Instant } from "../../../base/time.ts";
import {
  clusterName,
  isPresent,
  isServer,
  isWanSelf,
  type Member,
} from "../../../diagnose/evidence/member.ts";
import { compareNames } from "../../../view/text/nameOrder.ts";
import { rpcAddressOf } from "../../../diagnose/evidence/raft.ts";
import { decodeStatus, encodeStatusCalls, RPC_START } from "../../../protocol/products/statusCalls.ts";
import { Endpoint, type GuestTransport } from "../guest/guestTransport.ts";
import { NameCheck } from "./nameCheck.ts";
import type { RaftReport } from "./raftAnswers.ts";

/** From the start of one round to the next, ms. An answer that takes longer counts for the next round. */
const ROUND_MS = 2_000;
/** Replaces `ROUND_MS` when a server is suspected. */
const HURRIED_ROUND_MS = 500;
/** A connection is given up after this time without an answer, ms. */
const SILENT_MS_MAX = 10_000;
/** How long the other servers wait for the one that is tried, ms. It may be frozen. */
const TRIAL_MS = 1_000;
const SERVERS_MAX = 64;

export interface HeardSuspicion {
  /** The name of a member. */
  readonly suspect: string;
}

/** Beyond this many, the addresses of servers that are no longer listed are forgotten. */
const ADDRESSES_KEPT = 100;

interface Connection {
  readonly server: Member;
  state: "opening" | "open" | "called" | "hasAnswered";
  /** Undefined while no call is open. */
  askedAt: Instant | undefined;
  received: Uint8Array;
}

export class ServerPoll implements Machine<HeardSuspicion, never> {
  private nextRoundAt: Instant = 0;
  private readonly connections = new Map<StreamId, Connection>();
  /** RPC addresses of servers that refused a call. */
  private readonly refusing = new Set<string>();
  /** RPC addresses that accept connections but don't read, like a frozen process. A close there isn't a refusal. */
  private readonly frozen = new Set<string>();
  /** By cluster: until when its first call is on trial, or whether that call was refused. */
  private readonly trials = new Map<string, Instant | "refused" | "over">();
  private readonly names: NameCheck;
  private serverNames: readonly string[] = [];
  private reports: RaftReport[] = [];
  private startedAt: Instant = -Infinity;
  private isRoundOpen = false;

  /** `onRound` gets the answers of each round, even if there are none. `refused` is that of an earlier poll. */
  constructor(
    private readonly transport: GuestTransport,
    private readonly listMembers: () => readonly Member[],
    private readonly onRound: (reports: readonly RaftReport[], now: Instant) => void,
    refused: readonly string[] = [],
  ) {
    this.names = new NameCheck(transport);
    for (const cluster of refused) this.trials.set(cluster, "refused");
  }

  /** The clusters whose servers take no plain text. */
  get refused(): string[] {
    return [...this.trials].flatMap(([cluster, trial]) => (trial === "refused" ? cluster : []));
  }

  get deadline(): Instant {
    return Math.min(
      this.nextRoundAt,
      ...[...this.trials.values()].filter((trial) => typeof trial === "number"),
    );
  }

  step(now: Instant, input: Input<HeardSuspicion>, out: Outbox<never>): void {
    if ("stream" in input) {
      const server = this.names.handle(now, input, out);
      if (server !== undefined) this.connect(server, this.startedAt, out);
      this.handleStream(input, out);
    }
    if (input.kind === "command") return this.hurry(input.command);
    this.makeFirstCalls(now, out);
    if (now >= this.nextRoundAt) {
      this.endRound(now);
      this.startRound(now, out);
    }
    // Calls still pending from an earlier round don't delay the end of this round.
    const isAsking = this.connections.values().some(({ askedAt }) => askedAt === this.startedAt);
    if (!isAsking && !this.names.awaits(this.startedAt)) this.endRound(now);
  }

  private hurry({ suspect }: HeardSuspicion): void {
    if (!this.isRoundOpen && this.serverNames.includes(suspect))
      this.nextRoundAt = this.startedAt + HURRIED_ROUND_MS;
  }

  private startRound(now: Instant, out: Outbox<never>): void {
    this.isRoundOpen = true;
    this.startedAt = now;
    this.nextRoundAt = now + ROUND_MS;

    this.forgetUnlisted();
    const servers = this.serversToAsk(now, out);
    this.serverNames = servers.map(({ name }) => name);

    const unasked = new Map(servers.map((server) => [rpcAddressOf(server), server]));
    for (const [stream, connection] of this.connections) {
      const { server, askedAt, state } = connection;
      const address = rpcAddressOf(server);
      const isSilent = askedAt !== undefined && now - askedAt >= SILENT_MS_MAX;
      if (askedAt !== undefined && state === "hasAnswered") this.frozen.add(address);
      if (isSilent || !unasked.has(address)) {
        this.close(stream, out);
        continue;
      }

      unasked.delete(address);
      if (askedAt === undefined) this.write(stream, encodeStatusCalls(), out);
      connection.askedAt ??= now;
    }

    for (const server of unasked.values()) this.connect(server, now, out);
  }

  /** Leaves out those that have yet to answer to their names, and asks them for that. */
  private serversToAsk(now: Instant, out: Outbox<never>): Member[] {
    const admitted = this.listMembers()
      .filter((member) => this.mayAsk(member))
      .flatMap((server) => {
        const endpoint = this.transport.admitServer(server);
        return endpoint === undefined ? [] : [[server, endpoint] as const];
      })
      .slice(0, SERVERS_MAX);

    const unconfirmed = new Map(
      admitted.filter(([server]) => !(this.transport.admit(server) instanceof Endpoint)),
    );
    this.names.pingAll(now, unconfirmed, out);
    return admitted
      .map(([server]) => server)
      .filter((each) => !unconfirmed.has(each) || this.names.hasAnswered(each));
  }

  private connect(server: Member, askedAt: Instant, out: Outbox<never>): void {
    this.transport.traffic.streamsOut += 1;
    const stream = out.dial({ ip: server.ip, port: server.agent.rpcPort });
    this.connections.set(stream, { server, state: "opening", askedAt, received: EMPTY_BYTES });
  }

  private makeFirstCalls(now: Instant, out: Outbox<never>): void {
    for (const [cluster, trial] of this.trials)
      if (typeof trial === "number" && now >= trial) this.trials.set(cluster, "over");

    for (const [stream, connection] of this.connections) {
      const cluster = clusterName(connection.server);
      const trial = this.trials.get(cluster);
      if (trial === "refused") this.close(stream, out);
      if (trial === "refused" || typeof trial === "number" || connection.state !== "open") continue;

      const { program, raft } = raftProductOf(connection.server.agent.product);
      if (trial === undefined && !raft.hasTlsTag) this.trials.set(cluster, now + TRIAL_MS);
      connection.state = "called";
      this.write(stream, Uint8Array.of(RPC_START[program], ...encodeStatusCalls()), out);
    }
  }

  private endTrial(server: Member, result: "refused" | "over"): void {
    if (typeof this.trials.get(clusterName(server)) === "number")
      this.trials.set(clusterName(server), result);
  }

  private endRound(now: Instant): void {
    if (!this.isRoundOpen) return;
    this.isRoundOpen = false;
    const latest = new Map(this.reports.map((report) => [report.reporter, report]));
    this.reports = [];
    this.onRound(
      [...latest.values()].sort((a, b) => compareNames(a.reporter, b.reporter)),
      now,
    );
  }

  /** Servers may be replaced at ever new addresses. */
  private forgetUnlisted(): void {
    if (this.refusing.size + this.frozen.size < ADDRESSES_KEPT) return;
    const listed = new Set(this.listMembers().filter(isServer).map(rpcAddressOf));
    for (const addresses of [this.refusing, this.frozen])
      for (const address of addresses) if (!listed.has(address)) addresses.delete(address);
  }

  private mayAsk(member: Member): boolean {
    if (!isServer(member) || !isPresent(member) || isWanSelf(member)) return false;
    if (member.agent.usesTls === true || this.refusing.has(rpcAddressOf(member))) return false;
    return this.trials.get(clusterName(member)) !== "refused";
  }

  private handleStream(input: Extract<Input<never>, { stream: StreamId }>, out: Outbox<never>): void {
    const { stream } = input;
    const connection = this.connections.get(stream);
    if (connection === undefined) return;

    const { server, state } = connection;
    switch (input.kind) {
      case "streamOpened":
        connection.state = "open";
        return;
      case "streamData":
        connection.received = concatBytes([connection.received, input.bytes]);
        return this.readAnswer(stream, connection, out);
      case "streamClosed": {
        this.connections.delete(stream);
        const wasFrozen = this.frozen.delete(rpcAddressOf(server));
        // A tunnel opens the stream before it knows whether the address can be reached.
        if (state !== "called" || input.reason === "unreachable" || wasFrozen) return;
        this.refusing.add(rpcAddressOf(server));
        this.endTrial(server, "refused");
      }
    }
  }

  private readAnswer(stream: StreamId, connection: Connection, out: Outbox<never>): void {
    const reporter = rpcAddressOf(connection.server);
    const status = decodeStatus(connection.received);
    if (status === "incomplete") return;
    this.endTrial(connection.server, "over");
    if (status === "refused" || connection.askedAt === undefined) {
      this.refusing.add(reporter);
      return this.close(stream, out);
    }
    connection.state = "hasAnswered";
    connection.askedAt = undefined;
    connection.received = EMPTY_BYTES;
    this.frozen.delete(reporter);
    this.reports.push({ reporter, self: connection.server.name, status });
  }

  private write(stream: StreamId, bytes: Uint8Array, out: Outbox<never>): void {
    this.transport.traffic.bytesOut += bytes.length;
    out.write(stream, bytes);
  }

  private close(stream: StreamId, out: Outbox<never>): void {
    this.connections.delete(stream);
    out.close(stream);
  }
}
