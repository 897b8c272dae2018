/**
 * The `Tunnel` interface, and its implementation for SOCKS5 proxies. The one for ssh is in `sshTunnel.ts`. A tunnel
 * opens TCP connections to a gossip pool that this machine can't reach directly. The user names it with the option
 * `--via`; `Via` is that option, parsed. It carries no UDP.
 *
 * Callers still use the members' real addresses: `connect({ ip: "10.1.0.4", port: 8301 })` returns a stream to that
 * member. A tunnel tells its own failure from that of the target, so that a member isn't blamed for a dead proxy.
 */
import { once } from "node:events";
import { Agent, type AgentOptions, type ClientRequestArgs } from "node:http";
import { Agent as TlsAgent } from "node:https";
import { createConnection } from "node:net";
import type { Duplex } from "node:stream";
import { connect as connectTls, type ConnectionOptions } from "node:tls";
import { formatAddress, type Address } from "../../../base/address.ts";
import { textOf } from "../../../base/message.ts";
import { formatVia, type Via } from "../../../base/via.ts";
import { notReachedVia, proxyDown } from "../../../observe/client/connection/tunnels.ts";
import type { PoolProblem } from "../../../view/pool/poolView.ts";

export interface Tunnel {
  readonly via: Via;
  /** Why the tunnel itself failed at its last use; undefined if it worked. */
  readonly failure: PoolProblem | undefined;
  /**
   * `to.ip` may be a host name, which the far end resolves. If the connection can't be opened, the promise or
   * the stream fails with a `TunnelError`.
   */
  connect(to: Address, signal?: AbortSignal): Promise<Duplex>;
}

export class TunnelError extends Error {
  readonly code = "EHOSTUNREACH";

  constructor(readonly problem: PoolProblem) {
    super(textOf(problem.message));
  }
}

/**
 * The problem to report when `address` gave no answer: either the tunnel is down, or its far end can't reach `address`.
 */
export function silenceThrough({ via, failure }: Tunnel, address: string): PoolProblem {
  return failure ?? notReachedVia(via, address);
}

const SOCKS_TIMEOUT_MS = 10_000;

export class SocksTunnel implements Tunnel {
  failure: PoolProblem | undefined;

  constructor(
    readonly via: Extract<Via, { kind: "socks5" }>,
    private readonly login: { readonly userId?: string; readonly password?: string } = {},
  ) {}

  async connect(to: Address, signal?: AbortSignal): Promise<Duplex> {
    const { SocksClient } = (await import("socks")).default;
    const { host, port } = this.via;
    const socket = createConnection({ host, port, ...(signal === undefined ? {} : { signal }) });
    // The library hands the socket over with no listener for errors.
    socket.on("error", () => undefined);

    try {
      await once(socket, "connect", { signal: AbortSignal.timeout(SOCKS_TIMEOUT_MS) });
      await SocksClient.createConnection({
        command: "connect",
        proxy: { host, port, type: 5, ...this.login },
        destination: { host: to.ip, port: to.port },
        existing_socket: socket,
        timeout: SOCKS_TIMEOUT_MS,
      });
      this.failure = undefined;
      return socket;
    } catch (error) {
      const { message } = error as Error;
      // After the greeting, `ssh -D` just closes the connection if it can't reach the address.
      const isAboutTarget = socket.bytesRead > 0 && /rejected connection|closed|timed out/i.test(message);
      socket.destroy();
      if (signal?.aborted !== true)
        this.failure = isAboutTarget ? undefined : proxyDown(formatVia(this.via), message);
      throw new TunnelError(silenceThrough(this, formatAddress(to)));
    }
  }
}

/** A Node HTTP agent (a pool of connections) whose connections go through the tunnel. */
export function agentThrough(
  tunnel: Tunnel,
  isTls: boolean,
  options: AgentOptions & { readonly signal?: AbortSignal },
): Agent {
  const agent = isTls ? new TlsAgent(options) : new Agent(options);
  return Object.assign(agent, {
    createConnection(
      request: ClientRequestArgs & ConnectionOptions,
      done: (error: unknown, stream?: Duplex) => void,
    ): undefined {
      tunnel
        .connect({ ip: request.host ?? "", port: Number(request.port) }, options.signal)
        .then((socket) => (isTls ? connectTls({ ...request, socket }) : socket))
        .then((stream) => done(null, stream), done);
    },
  });
}
