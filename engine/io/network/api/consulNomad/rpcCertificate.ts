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
import type { CertificateDate, ServerCertificate } from "../../../../view/pool/raft.ts";
import type { TlsIdentity } from "../../../../view/requests/poolProtocol.ts";
import { wallMs } from "../../../clock.ts";
import { tlsOptions } from "../../http/agentClient.ts";
import { dateOf } from "../../http/certificateDates.ts";
import { TunnelError, type Tunnel } from "../../transport/tunnel.ts";
import { ASIDE_TIMEOUT_MS, type ConsulHttp } from "./consulHttp.ts";
import type { ListedServer } from "./otherServers.ts";
import type { ServerPermit } from "./serverPermit.ts";

/** Source: consul agent/pool/conn.go, RPCTLS; nomad helper/pool/conn.go, RpcTLS. */
const TLS_START: Readonly<Record<RaftKind, number>> = { consul: 3, nomad: 4 };

/** How long a result stands, ms. A server logs a handshake that fails, but a renewal should show soon. */
const AGAIN_MS: Readonly<Record<CertificateDate["state"], number>> = {
  valid: 600_000,
  untested: 600_000,
  expiring: 60_000,
  expired: 30_000,
};

const UNTESTED: CertificateDate = { state: "untested" };

export class CertificateReader {
  private known = new Map<string, { readonly date: CertificateDate; readonly dueAt: Instant }>();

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

        const date = latest(isTlsKnown ? await this.test(server, kind) : UNTESTED, last?.date);
        return [server.name, { date, dueAt: now + standsForMs(date) }] as const;
      }),
    );
    this.known = new Map(entries);
    return entries.map(([name, { date }]) => ({ name, ...date }));
  }

  private async test(
    { ip, agent, cluster }: ListedServer,
    kind: RaftKind,
  ): Promise<CertificateDate | "unreached"> {
    const { tls, tunnel } = this.named;
    const to = { ip, port: rpcPortOf({ agent }, kind) };
    if (!this.permit.mayAsk(to)) return UNTESTED;
    return certificateAt(to, kind, { ...tls, serverName: `server.${cluster}.${kind}` }, tunnel);
  }
}

/** A handshake that fails doesn't show that a certificate was renewed. */
function latest(found: CertificateDate | "unreached", last = UNTESTED): CertificateDate {
  if (found === "unreached" || (found.state === "untested" && last.state === "expiring")) return last;
  const hasPassed = (last.expiresAtMs ?? Infinity) <= wallMs();
  return found.state === "expired" && hasPassed ? { ...last, ...found } : found;
}

/** No result outlasts its certificate by more than the second to which a date is exact. */
function standsForMs({ state, expiresAtMs = Infinity }: CertificateDate): number {
  const leftMs = expiresAtMs + 1_000 - wallMs();
  return leftMs > 0 ? Math.min(AGAIN_MS[state], leftMs) : AGAIN_MS.expired;
}

/** A handshake that fails for another reason is no trouble: a firewall or the server may well keep this machine out. */
async function certificateAt(
  to: Address,
  kind: RaftKind,
  tls: TlsIdentity,
  tunnel?: Tunnel,
): Promise<CertificateDate | "unreached"> {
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
    const certificate = secure.getPeerX509Certificate();

    // The server logs a handshake whose last message was never sent.
    await once(secure.end(), "finish", { signal }).catch(() => undefined);
    return certificate ? dateOf(certificate, wallMs()) : UNTESTED;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "CERT_HAS_EXPIRED") return { state: "expired" };
    return error instanceof TunnelError || signal.aborted ? "unreached" : UNTESTED;
  } finally {
    for (const stream of streams) stream.destroy();
  }
}
