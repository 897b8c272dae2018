/**
 * Looks at the certificate that a server shows on a new connection to its RPC port, for `check-pool`. Connections
 * outlive certificates: a follower whose certificate has expired keeps following, but can't take part in an election.
 *
 * It sends the byte that selects TLS, shakes hands, and hangs up. No request follows.
 */
import { once } from "node:events";
import { createConnection } from "node:net";
import type { Duplex } from "node:stream";
import { connect as connectTls } from "node:tls";
import type { Address } from "../../../../base/address.ts";
import { rpcPortOf, type RaftKind } from "../../../../base/products.ts";
import type { Member } from "../../../../diagnose/evidence/member.ts";
import type { CertificateState, RemainingVoters } from "../../../../observe/client/raft/remainingVoters.ts";
import { contactable } from "../../../../observe/client/connection/ranges.ts";
import type { AttachRequest, TlsIdentity } from "../../../../view/requests/poolProtocol.ts";
import { tlsOptions } from "../../http/agentClient.ts";
import { openTunnel } from "../../transport/openTunnel.ts";
import type { Tunnel } from "../../transport/tunnel.ts";
import { ASIDE_TIMEOUT_MS } from "./consulHttp.ts";

/** Source: consul agent/pool/conn.go, RPCTLS; nomad helper/pool/conn.go, RpcTLS. */
const TLS_START: Readonly<Record<RaftKind, number>> = { consul: 3, nomad: 4 };

/** Tests the voters that use TLS. Besides the named host, it contacts only those in the ranges that the user allowed. */
export async function testCertificates(
  { cluster, voters }: RemainingVoters,
  request: Pick<AttachRequest, "api" | "seed" | "confirmedCidrs" | "asksServers" | "via" | "sshSocket">,
): Promise<Map<Member, CertificateState>> {
  const { api, seed, confirmedCidrs, asksServers } = request;
  if (api?.kind !== "consulHttp") return new Map();
  const mayContact = contactable(seed.host, confirmedCidrs);
  const tunnel = await openTunnel(request);

  const test = async ({ ip, agent }: Member): Promise<CertificateState> => {
    const kind = agent.product === "nomad" ? "nomad" : "consul";
    const to = { ip, port: rpcPortOf({ agent }, kind) };
    if (asksServers === false || confirmedCidrs.length === 0 || !mayContact(to) || !tunnel.ok)
      return "untested";
    return certificateAt(to, kind, { ...api.tls, serverName: `server.${cluster}.${kind}` }, tunnel.value);
  };

  // Nomad has no tag for TLS, so its API has to tell.
  const withTls = voters.filter(({ agent }) =>
    agent.product === "nomad" ? api.url.startsWith("https:") : agent.usesTls,
  );
  return new Map(await Promise.all(withTls.map(async (voter) => [voter, await test(voter)] as const)));
}

/** Any failure but an expired certificate is "untested": a firewall or the server may well keep this machine out. */
async function certificateAt(
  to: Address,
  kind: RaftKind,
  tls: TlsIdentity,
  tunnel?: Tunnel,
): Promise<CertificateState> {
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
    await new Promise((resolve) => socket.write(Uint8Array.of(TLS_START[kind]), resolve));
    const secure = opened(connectTls({ ...tlsOptions(tls), host: to.ip, socket }));
    await once(secure, "secureConnect", { signal });

    // The server logs a handshake whose last message was never sent.
    await once(secure.end(), "finish", { signal }).catch(() => undefined);
    return "valid";
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "CERT_HAS_EXPIRED" ? "expired" : "untested";
  } finally {
    for (const stream of streams) stream.destroy();
  }
}
