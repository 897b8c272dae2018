/**
 * Runs a protocol state machine on real sockets and one timer. The machines (a Serf member, the health check, and `Guest`,
 * which reads a gossip pool without joining it) do no I/O themselves; `base/machine.ts` has their contract. The driver turns
 * datagrams, TCP events and timeouts into their inputs, and carries out their `send`, `dial`, `write` and `close` calls. It
 * knows nothing of the protocol.
 *
 * For example, a machine calls `dial` for 10.1.0.4:8301, and gets a stream id (a stream is a TCP connection). Later it
 * is stepped with `streamOpened`, or with `streamClosed` and the reason "refused". Socket errors on streams are never
 * thrown.
 *
 * A machine has one UDP socket per address family, and if it listens, a TCP server at the same address and port.
 * Through an SSH or SOCKS tunnel it has no UDP, only the streams that it dials.
 */
import { createSocket, type RemoteInfo, type Socket, type SocketType } from "node:dgram";
import { createConnection, createServer, isIP, Socket as TcpSocket, type Server } from "node:net";
import type { Duplex as Stream } from "node:stream";
import { parseIp, type Address } from "../../../base/address.ts";
import type { Input, Machine, Outbox, StreamEnd, StreamId } from "../../../base/machine.ts";
import { ok } from "../../../base/result.ts";
import type { Instant } from "../../../base/time.ts";
import { noTraffic } from "../../../protocol/wire/traffic.ts";
import { now } from "../../clock.ts";
import { listen } from "../transport/listen.ts";
import type { Tunnel } from "../transport/tunnel.ts";

/**
 * The most incoming streams at a time; further ones are closed. This is twice memberlist's limit for
 * push/pulls.
 */
const ACCEPTED_MAX = 256;
/**
 * After the machine closes a stream, its peer has this long to read the rest, ms. Memberlist's TCP timeout on
 * a WAN.
 */
const LINGER_MS = 30_000;
/** Longest timer, ms; Node fires longer ones at once. */
const TIMER_MS_MAX = 2 ** 31 - 1;

const END_OF: Readonly<Record<string, StreamEnd>> = {
  ECONNREFUSED: "refused",
  ECONNRESET: "reset",
  EPIPE: "reset",
  EHOSTUNREACH: "unreachable",
  ENETUNREACH: "unreachable",
  EADDRNOTAVAIL: "unreachable",
  ETIMEDOUT: "timeout",
};

export class Driver<Command, Event> implements Outbox<Event> {
  readonly traffic = noTraffic();
  private readonly sockets = new Map<SocketType, Socket>();
  private server: Server | undefined;
  /** Our address that everything is sent from; undefined if the system chooses it. */
  private from: string | undefined;
  private acceptedCount = 0;
  private readonly streams = new Map<StreamId, Stream>();
  /** Streams that the tunnel is still opening. */
  private readonly opening = new Map<StreamId, AbortController>();
  /** Streams that the machine has closed, but whose last bytes are still being sent. */
  private readonly lingering = new Set<Stream>();
  private nextStream: StreamId = 1;
  private timer: NodeJS.Timeout | undefined;
  /** When the timer fires. */
  private alarmAt: Instant = Infinity;
  private readonly inputs: Input<Command>[] = [];
  private isStepping = false;
  private isClosed = false;

  constructor(
    private readonly machine: Machine<Command, Event>,
    private readonly onEvent: (event: Event) => void,
    private readonly tunnel?: Tunnel,
    private readonly clock: () => Instant = now,
  ) {}

  /** Binds a UDP socket of `peer`'s address family, to `from` if given, and starts the machine. */
  async start(peer: Address, from?: string): Promise<void> {
    this.from = from;
    if (this.tunnel === undefined) await this.bind(peer.ip, 0, from);
    this.step({ kind: "deadline" });
  }

  /** Starts a machine that only opens TCP connections, and needs no UDP socket. `from` is the local address to use. */
  startDialing(from?: string): void {
    this.from = from;
    this.wake();
  }

  /** Binds UDP and TCP to one address and port, and starts the machine. Rejects with the system's error. */
  async listen({ ip, port }: Address): Promise<void> {
    const server = createServer((stream) => this.accept(stream));
    this.server = server;
    const bound = await listen(server, { host: ip, port, exclusive: true });
    if (!bound.ok) throw bound.error;
    await this.bind(ip, port, ip).catch((error: unknown) => {
      this.end();
      throw error;
    });
    this.step({ kind: "deadline" });
  }

  command(command: Command): void {
    this.step({ kind: "command", command });
  }

  /** Steps the machine without an input: something outside may have made its deadline earlier. */
  wake(): void {
    this.step({ kind: "deadline" });
  }

  /** Closes everything at once; the machine takes no more steps. */
  end(): void {
    // Node throws if a UDP socket is closed twice.
    if (this.isClosed) return;

    this.isClosed = true;
    clearTimeout(this.timer);
    for (const socket of this.sockets.values()) socket.close();
    this.server?.close();
    for (const open of [...this.streams.values(), ...this.lingering]) open.destroy();
    this.streams.clear();
    for (const id of this.opening.keys()) this.close(id);
  }

  send({ ip, port }: Address, bytes: Uint8Array): void {
    if (this.isClosed || !isReachable(ip, port)) return;
    this.traffic.packetsOut += 1;
    this.traffic.bytesOut += bytes.length;
    // No callback: a lost packet needs no report, and without one Node does less work.
    this.socketTo(ip)?.send(bytes, port, ip);
  }

  /**
   * The UDP socket for the address family of `ip`. A pool may have both IPv4 and IPv6 members, so a second socket is
   * opened on demand. Undefined if that isn't possible, because we are bound to one address or use a tunnel.
   */
  private socketTo(ip: string): Socket | undefined {
    const type = typeOf(ip);
    const mayOpen = this.server === undefined && this.from === undefined && this.tunnel === undefined;
    return this.sockets.get(type) ?? (mayOpen ? this.open(type) : undefined);
  }

  dial({ ip, port }: Address): StreamId {
    const id = this.nextStream;
    this.nextStream += 1;

    // Fail an invalid address, unless there is a tunnel, whose far end also accepts host names. The failure is reported
    // asynchronously, like a real one, because the machine must have the stream's id first.
    if (this.isClosed || (this.tunnel === undefined && !isReachable(ip, port))) {
      setImmediate(() => this.step({ kind: "streamClosed", stream: id, reason: "unreachable" }));
      return id;
    }

    this.traffic.streamsOut += 1;
    const opened = (): void =>
      this.step({ kind: "streamOpened", stream: id, peer: { ip, port }, dialed: true });
    const from = this.from === undefined ? {} : { localAddress: this.from };
    if (this.tunnel !== undefined) void this.dialThrough(this.tunnel, id, { ip, port }, opened);
    else this.wire(id, createConnection({ host: ip, port, ...from })).on("connect", opened);
    return id;
  }

  private async dialThrough(tunnel: Tunnel, id: StreamId, to: Address, opened: () => void): Promise<void> {
    const closed = new AbortController();
    this.opening.set(id, closed);
    const stream = await tunnel.connect(to, closed.signal).catch(() => undefined);

    // The machine may have closed the stream while the tunnel was opening it.
    if (!this.opening.delete(id)) return;
    if (stream === undefined) return this.step({ kind: "streamClosed", stream: id, reason: "unreachable" });
    this.wire(id, stream);
    opened();
  }

  write(stream: StreamId, bytes: Uint8Array): void {
    this.traffic.bytesOut += bytes.length;
    this.streams.get(stream)?.write(bytes);
  }

  event(event: Event): void {
    this.onEvent(event);
  }

  close(id: StreamId): void {
    const stream = this.streams.get(id);
    this.streams.delete(id);
    this.opening.get(id)?.abort();
    this.opening.delete(id);

    // A socket has nothing to flush while it connects, or once the system has all that was written.
    if (stream instanceof TcpSocket && (stream.connecting || stream.writableLength === 0)) stream.destroy();
    else if (stream !== undefined) this.linger(stream);
  }

  /** Ends a stream after everything written to it was sent; the peer may still be reading. */
  private linger(stream: Stream): void {
    const limit = setTimeout(() => stream.destroy(), LINGER_MS);
    this.lingering.add(stream);
    stream.once("close", () => {
      clearTimeout(limit);
      this.lingering.delete(stream);
    });
    stream.end(() => stream.destroy());
  }

  private open(type: SocketType): Socket {
    const socket = createSocket({ type, lookup: noLookup });
    this.sockets.set(type, socket);
    socket.on("message", (bytes, from) => this.handlePacket(bytes, from));
    // A failed send is a lost packet, which the protocol tolerates.
    socket.on("error", () => undefined);
    return socket;
  }

  private async bind(ip: string, port: number, address: string | undefined): Promise<void> {
    const socket = this.open(typeOf(ip));
    await new Promise<void>((resolve, reject) => {
      socket.once("error", reject);
      socket.bind(port, address, () => {
        socket.off("error", reject);
        resolve();
      });
    });
  }

  /** Handles an incoming stream. */
  private accept(stream: TcpSocket): void {
    // A socket whose peer has already gone may have no address.
    const ip = parseIp(stream.remoteAddress ?? "");
    if (!ip.ok || this.isClosed || this.acceptedCount >= ACCEPTED_MAX) {
      stream.destroy();
      return;
    }

    this.acceptedCount += 1;
    const id = this.nextStream;
    this.nextStream += 1;
    this.wire(id, stream).on("close", () => (this.acceptedCount -= 1));
    const peer = { ip: ip.value, port: stream.remotePort ?? 0 };
    this.step({ kind: "streamOpened", stream: id, peer, dialed: false });
  }

  /** Turns a stream's events into inputs. */
  private wire(id: StreamId, stream: Stream): Stream {
    this.streams.set(id, stream);

    // The machine hears nothing more of a stream that it has closed itself.
    let reason: StreamEnd = "ended";
    stream.on("data", (bytes: Buffer) => {
      this.traffic.bytesIn += bytes.length;
      if (this.streams.has(id)) this.step({ kind: "streamData", stream: id, bytes });
    });
    stream.on("error", (error: NodeJS.ErrnoException) => (reason = END_OF[error.code ?? ""] ?? "failed"));
    stream.on("close", () => {
      if (this.streams.delete(id)) this.step({ kind: "streamClosed", stream: id, reason });
    });
    return stream;
  }

  private handlePacket(bytes: Uint8Array, { address, family, port }: RemoteInfo): void {
    this.traffic.packetsIn += 1;
    this.traffic.bytesIn += bytes.length;
    // Node's IPv4 addresses are canonical already, and parsing them took a twelfth of a member's CPU time.
    const ip = family === "IPv4" ? ok(address) : parseIp(address);
    if (ip.ok) this.step({ kind: "datagram", from: { ip: ip.value, port }, bytes });
  }

  /** Steps the machine. A command that a listener gives during a step waits until that step has ended. */
  private step(input: Input<Command>): void {
    this.inputs.push(input);
    if (this.isStepping) return;
    this.isStepping = true;
    try {
      for (let next = this.inputs.shift(); next !== undefined; next = this.inputs.shift()) {
        if (!this.isClosed) this.machine.step(this.clock(), next, this);
      }
    } finally {
      this.isStepping = false;
    }
    this.sleep();
  }

  /** Resets the timer only for an earlier deadline. A later one is picked up when the timer fires. */
  private sleep(): void {
    const { deadline } = this.machine;
    if (this.isClosed || deadline >= this.alarmAt) return;
    clearTimeout(this.timer);
    const waitMs = Math.min(TIMER_MS_MAX, Math.max(0, Math.ceil(deadline - this.clock())));
    this.alarmAt = waitMs === TIMER_MS_MAX ? this.clock() + waitMs : deadline;
    this.timer = setTimeout(() => this.handleTimer(), waitMs);
  }

  private handleTimer(): void {
    this.alarmAt = Infinity;
    if (this.machine.deadline <= this.clock()) this.step({ kind: "deadline" });
    else this.sleep();
  }
}

function typeOf(ip: string): SocketType {
  return ip.includes(":") ? "udp6" : "udp4";
}

/**
 * Skips name resolution, since we send only to IP addresses. By default Node calls the resolver anyway, which takes a
 * fifth of each send's time.
 */
function noLookup(
  ip: string,
  _options: unknown,
  callback: (error: null, address: string, family: number) => void,
): void {
  callback(null, ip, ip.includes(":") ? 6 : 4);
}

/**
 * Addresses come from the network and may be invalid: Node throws for port 0, and treats an empty host as
 * this machine.
 */
function isReachable(ip: string, port: number): boolean {
  return port >= 1 && port <= 65_535 && isIP(ip) !== 0;
}
