/**
 * Looks at the certificate that each server shows on a new connection to its RPC port. Connections outlive certificates:
 * a follower whose certificate has expired keeps following, but can't take part in an election.
 *
 * It sends the byte that selects TLS, shakes hands, and hangs up. No request follows.
 */
import { once } from "node:events";
import { createConnection } from "node:net";
import type { Duplex } from "node:stream";
import { connect as connectTls } from "node:tls";
import type { Address } from "../../../../base/address.ts";
import { rpcPortOf, type RaftKind } from "../../../../base/products.ts";
import type { Instant } from "../../../../base/time.ts";
import type { ServerCertificate } from "../../../../view/pool/raft.ts";
import type { TlsIdentity } from "../../../../view/requests/poolProtocol.ts";
import { tlsOptions } from "../../http/agentClient.ts";
import { TunnelError, type Tunnel } from "../../transport/tunnel.ts";
import { ASIDE_TIMEOUT_MS, type ConsulHttp } from "./consulHttp.ts";
import type { ListedServer } from "./otherServers.ts";
import type { ServerPermit } from "./serverPermit.ts";

type CertificateState = ServerCertificate["state"];

/** Source: consul agent/pool/conn.go, RPCTLS; nomad helper/pool/conn.go, RpcTLS. */
const TLS_START: Readonly<Record<RaftKind, number>> = { consul: 3, nomad: 4 };

/** How long a result stands, ms. A server logs a handshake that fails, but a renewal should show soon. */
const AGAIN_MS: Readonly<Record<CertificateState, number>> = {
  valid: 600_000,
  untested: 600_000,
  expired: 30_000,
};

export class CertificateReader {
  private known = new Map<string, { readonly state: CertificateState; readonly dueAt: Instant }>();

  constructor(
    private readonly named: Pick<ConsulHttp, "url" | "tls" | "tunnel">,
    private readonly permit: ServerPermit,
  ) {}

  /** The result has an entry for each of these servers that may use TLS. No tag of Nomad says that, so `hasRpcTls` does. */
  async read(
    now: Instant,
    kind: RaftKind,
    servers: readonly ListedServer[],
    hasRpcTls?: boolean,
  ): Promise<ServerCertificate[]> {
    const withTls = servers.filter(({ agent }) => (kind === "nomad" ? hasRpcTls !== false : agent.usesTls));
    const isTlsKnown = kind === "consul" || (hasRpcTls ?? this.named.url.startsWith("https:"));
    const entries = await Promise.all(
      withTls.map(async (server) => {
        const last = this.known.get(server.name);
        if (last !== undefined && now < last.dueAt) return [server.name, last] as const;

        // A server that isn't reached doesn't show that an expired certificate was renewed.
        const found = isTlsKnown ? await this.test(server, kind) : "untested";
        const state = found === "unreached" ? (last?.state ?? "untested") : found;
        return [server.name, { state, dueAt: now + AGAIN_MS[state] }] as const;
      }),
    );
    this.known = new Map(entries);
    return entries.map(([name, { state }]) => ({ name, state }));
  }

  private async test(
    { ip, agent, cluster }: ListedServer,
    kind: RaftKind,
  ): Promise<CertificateState | "unreached"> {
    const { tls, tunnel } = this.named;
    const to = { ip, port: rpcPortOf({ agent }, kind) };
    if (!this.permit.mayAsk(to)) return "untested";
    return certificateAt(to, kind, { ...tls, serverName: `server.${cluster}.${kind}` }, tunnel);
  }
}

/** A handshake that fails for another reason is no trouble: a firewall or the server may well keep this machine out. */
async function certificateAt(
  to: Address,
  kind: RaftKind,
  tls: TlsIdentity,
  tunnel?: Tunnel,
): Promise<CertificateState | "unreached"> {
  const signal = AbortSignal.timeout(ASIDE_TIMEOUT_MS);
  const streams: Duplex[] = [];
  const opened = <Stream extends Duplex>(stream: Stream): Stream => {
    streams.unshift(stream.on("error", () => undefined));
    return stream;
  };

  try {
    const socket = opened(
      tunnel ? await tunnel.connect(to, signal) : createConnection({ host: to.ip, port: to.port, signal }),
    );
    const failure = await new Promise((resolve) => socket.write(Uint8Array.of(TLS_START[kind]), resolve));
    if (failure) return "unreached";

    const secure = opened(connectTls({ ...tlsOptions(tls), host: to.ip, socket }));
    await once(secure, "secureConnect", { signal });

    // The server logs a handshake whose last message was never sent.
    await once(secure.end(), "finish", { signal }).catch(() => undefined);
    return "valid";
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "CERT_HAS_EXPIRED") return "expired";
    return error instanceof TunnelError || signal.aborted ? "unreached" : "untested";
  } finally {
    for (const stream of streams) stream.destroy();
  }
}
