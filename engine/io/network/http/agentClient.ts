/**
 * `HttpClient` sends GET requests to one base URL, with Node's own HTTP client. `ConsulHttp`, `RingAgent` and the
 * Kubernetes code read through it. It reuses connections, limits each answer's time and size, always verifies
 * certificates, and goes through a tunnel or a proxy if there is one.
 *
 * A failure is returned as a `HostError`, never thrown. For example, ECONNREFUSED becomes the kind "refused", which
 * `explainFailure` turns into a message with advice. An answer with a status such as 403 is not a failure here.
 */
import { createPrivateKey, type KeyObject } from "node:crypto";
import {
  request as plainRequest,
  type Agent,
  type ClientRequest,
  type IncomingHttpHeaders,
  type IncomingMessage,
  type OutgoingHttpHeaders,
} from "node:http";
import { request as tlsRequest } from "node:https";
import { unescape } from "node:querystring";
import { rootCertificates, type ConnectionOptions, type PeerCertificate } from "node:tls";
import { gunzipSync } from "node:zlib";
import { isLoopback } from "../../../base/address.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { msg, type Message } from "../../../base/message.ts";
import { afterRunningFor } from "../../clock.ts";
import {
  apiFailure,
  throughProxy,
  type HostFailure,
} from "../../../observe/client/connection/apiProblems.ts";
import { proxyDown } from "../../../observe/client/connection/tunnels.ts";
import type { TlsIdentity } from "../../../view/requests/poolProtocol.ts";
import type { ClusterId } from "../../../view/pool/clusterIds.ts";
import type { PoolProblem } from "../../../view/pool/poolView.ts";
import { lookupAs } from "../transport/addresses.ts";
import { PROCESS_BUDGET, type AnswerBudget } from "./answerBudget.ts";
import { certificateIn } from "./certificateDates.ts";
import { machineTrust, TRUST_INTERMEDIATES } from "./machineCas.ts";
import { agentFor, proxyFor, VERIFIED } from "./proxy.ts";
import { agentThrough, silenceThrough, TunnelError, type Tunnel } from "../transport/tunnel.ts";

/** Why there is no answer; `message` is the system's own text, without headers or tokens. */
export interface HostError {
  readonly kind: HostFailure;
  readonly message: Message;
  /** Set if a tunnel or a proxy has failed, and not the server. */
  readonly problem?: PoolProblem;
  /** If the certificate is for another name: the names it has, such as `DNS:server.dc1.consul, IP Address:127.0.0.1`. */
  readonly altNames?: string | undefined;
}

export interface HttpAnswer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
  /** Identifies the connection: all answers that came on one connection have the same object here. */
  readonly connection?: object | undefined;
}

export interface HttpLimits {
  /** From the first byte sent to the last byte received, ms. */
  readonly timeoutMs: number;
  readonly bodyBytesMax: number;
  /** The further limits that follow the memory. By default, all clients of the process share one. */
  readonly budget?: AnswerBudget;
}

/** The size limit is enough for a list of about 250,000 members. */
export const HTTP_LIMITS: HttpLimits = { timeoutMs: 10_000, bodyBytesMax: 64 * 1_048_576 };

const NO_MEMORY: HostError = { kind: "tooLarge", message: msg`it doesn't fit into Lanekeeper's memory` };

/** How many requests callers send to one agent in a batch, and how many idle connections are kept open. */
export const SOCKETS_MAX = 4;

/**
 * The part of `HttpClient` that the readers of an agent need. In Kubernetes, a client based on `kubectl` implements it.
 */
export interface AgentClient extends Pick<
  HttpClient,
  "traffic" | "isInClear" | "explainFailure" | "withProxy" | "end"
> {
  /** How the agent is named in messages, if not by its URL. */
  readonly name?: string;
  get(path: string, headers: Record<string, string>, timeoutMs?: number): ReturnType<HttpClient["get"]>;
}

/** The client for a URL of a named cluster, which refuses to send a token until the address has proved that cluster. */
export interface ProvingClient extends AgentClient {
  /** Why the address isn't known to be of the cluster. */
  readonly doubt: PoolProblem | undefined;
  /** Has the address prove its cluster, unless its proof still holds. Resolves with why it hasn't. */
  prove(timeoutMs?: number): Promise<PoolProblem | undefined>;
  /** Servers are replaced, and the user may accept another ID, while a watch runs. */
  learnPeers(peers: readonly string[]): void;
  learnId(id: ClusterId): void;
}

export class HttpClient {
  /** The traffic counters that users see. `bytesOut` counts paths, `bytesIn` bodies; headers are not counted. */
  readonly traffic = { requests: 0, bytesOut: 0, bytesIn: 0 };
  /** Node's pool of connections, or an error message if HTTP_PROXY or HTTPS_PROXY is malformed. */
  private readonly agent: Result<Promise<Agent>, string>;
  /** HOST:PORT of the proxy that the environment names for this address. */
  private readonly proxy: string | undefined;
  private readonly isTls: boolean;
  /** Aborted by `end`. That also cancels connections that a proxy or a tunnel is still opening. */
  private readonly ended = new AbortController();

  /**
   * `base` is `http://host:port` or `https://host:port`, perhaps with a path, or `unix:///path/of/socket`.
   */
  constructor(
    private readonly base: URL,
    /** May be replaced when certificates are renewed. Each request uses the current value. */
    public tls: TlsIdentity,
    private readonly limits: HttpLimits = HTTP_LIMITS,
    private readonly tunnel?: Tunnel,
    /** Connects to this IP address instead of resolving the host name. */
    ip?: string,
  ) {
    this.isTls = base.protocol === "https:";
    // There is no `maxSockets`, because a request that is queued behind hanging ones would time out too.
    const kept = { keepAlive: true, maxFreeSockets: SOCKETS_MAX, signal: this.ended.signal };
    this.agent =
      tunnel === undefined
        ? agentFor(base, { ...kept, ...(ip && { lookup: lookupAs(ip) }) })
        : ok(Promise.resolve(agentThrough(tunnel, this.isTls, kept)));
    const proxy = tunnel === undefined ? proxyFor(base) : undefined;
    this.proxy = proxy?.ok === true ? proxy.value?.host : undefined;
  }

  /**
   * Whether requests and answers cross a network unencrypted. Behind a tunnel, loopback is that of its far end. ssh
   * encrypts the way there, but a SOCKS proxy doesn't. Loopback never goes through HTTP_PROXY.
   */
  get isInClear(): boolean {
    if (this.isTls || this.base.protocol === "unix:") return false;
    const via = this.tunnel?.via;
    return !isLoopback(this.base.hostname) || (via?.kind === "socks5" && !isLoopback(via.host));
  }

  /** What to tell the user about a request to `url` that got no answer. */
  explainFailure(url: string, { kind, message, problem, altNames }: HostError): PoolProblem {
    // Node checks the name only after it has verified the chain. So if the CA is private, the names in the certificate
    // can be trusted, and are returned as `verifiedNames`.
    if (altNames !== undefined && isOwnCa(this.tls.ca))
      return this.withProxy({ ...apiFailure(url, kind, message), verifiedNames: hostNamesIn(altNames) });

    const isSilent = kind === "timeout" && this.tunnel !== undefined;
    return this.withProxy(
      problem ?? (isSilent ? silenceThrough(this.tunnel, url) : apiFailure(url, kind, message)),
    );
  }

  /** Adds that the request went through a proxy, which may be what failed or refused. */
  withProxy(problem: PoolProblem): PoolProblem {
    return this.proxy === undefined ? problem : throughProxy(problem, this.proxy, this.isTls);
  }

  /** Requests `path`, which is appended to the path of the base URL. `again` is called if the connection was stale. */
  async get(
    path: string,
    headers: OutgoingHttpHeaders,
    timeoutMs = this.limits.timeoutMs,
    again = (): Promise<Result<HttpAnswer, HostError>> => this.get(path, headers, timeoutMs),
  ): Promise<Result<HttpAnswer, HostError>> {
    if (!this.agent.ok) {
      const message = this.agent.error;
      return fail({ kind: "failed", message, problem: { kind: "refused", message, advice: "" } });
    }

    const { proxy } = this;
    const agent = await this.agent.value;
    if (this.ended.signal.aborted) return fail({ kind: "closed", message: msg`the connection was closed` });

    return new Promise((resolve) => {
      let isOver = false;
      const end = (result: Result<HttpAnswer, HostError>): void => {
        if (isOver) return;
        isOver = true;
        cancelTimeout();
        request.destroy();
        resolve(result);
      };

      const request = this.request(agent, path, headers, (response) => this.collect(response, end));
      const cancelTimeout = afterRunningFor(timeoutMs, () =>
        end(fail({ kind: "timeout", message: msg`no whole answer in ${timeoutMs / 1_000} s` })),
      );

      request.on("error", (error: NodeJS.ErrnoException) => {
        const hostFailure = hostError(error, this.isTls);
        // With a proxy, we look up and connect to nothing else, so blame the proxy for these errors.
        if (proxy !== undefined && (error.syscall === "connect" || error.syscall === "getaddrinfo"))
          return end(fail({ ...hostFailure, problem: proxyDown(proxy, error.message) }));

        // Retry if the server had closed a reused connection, for example while this machine slept. Node reports the
        // same error if we ended the request ourselves, and then nobody is waiting for an answer.
        const isOurs = isOver || this.ended.signal.aborted;
        const isStale = !isOurs && request.reusedSocket && hostFailure.kind === "closed";
        if (!isStale) return end(fail(hostFailure));
        cancelTimeout();
        resolve(again());
      });

      request.end();
    });
  }

  /** Closes all connections. */
  end(): void {
    this.ended.abort();
    if (this.agent.ok) void this.agent.value.then((agent) => agent.destroy());
  }

  private request(
    agent: Agent,
    path: string,
    headers: OutgoingHttpHeaders,
    onResponse: (response: IncomingMessage) => void,
  ): ClientRequest {
    this.traffic.requests += 1;
    this.traffic.bytesOut += path.length;

    // Joined as text: resolved against a base, a path that begins with `//` would name another host.
    const { protocol, origin, pathname, href } = this.base;
    const isSocket = protocol === "unix:";
    const url = isSocket ? `http://localhost${path}` : `${origin}${pathname.replace(/\/$/, "")}${path}`;

    // Redirects are not followed, so that the token never goes to another server.
    const options = {
      agent,
      headers: { accept: "application/json", "accept-encoding": "gzip", ...headers },
      ...(this.isTls ? tlsOptions(this.tls) : {}),
      ...(isSocket ? { socketPath: unescape(href.slice("unix://".length)) } : {}),
    };
    return this.isTls ? tlsRequest(url, options, onResponse) : plainRequest(url, options, onResponse);
  }

  private collect(response: IncomingMessage, end: (result: Result<HttpAnswer, HostError>) => void): void {
    const connection = response.socket;
    const { bodyBytesMax, budget = PROCESS_BUDGET } = this.limits;
    const chunks: Buffer[] = [];
    const download = { bytes: 0, refuse: () => end(fail(NO_MEMORY)) };
    response.on("close", () => budget.release(download));
    response.on("data", (chunk: Buffer) => {
      if (response.destroyed) return;
      download.bytes += chunk.length;
      this.traffic.bytesIn += chunk.length;
      if (download.bytes > Math.min(bodyBytesMax, budget.bytesMax)) return end(fail(this.tooLong()));
      chunks.push(chunk);
      budget.count(download);
    });

    response.on("error", (error: NodeJS.ErrnoException) => {
      const failure = hostError(error, this.isTls);
      end(fail(failure.kind === "closed" ? { ...failure, kind: "cutOff" } : failure));
    });
    response.on("end", () =>
      end(
        response.complete
          ? this.unpack(response, Buffer.concat(chunks.splice(0)), connection)
          : fail({ kind: "cutOff", message: msg`the answer was cut off` }),
      ),
    );
  }

  private unpack(
    { statusCode = 0, headers }: IncomingMessage,
    bytes: Buffer,
    connection: object,
  ): Result<HttpAnswer, HostError> {
    const { bodyBytesMax, budget = PROCESS_BUDGET } = this.limits;
    try {
      const isPacked = headers["content-encoding"] === "gzip" && bytes.length > 0;
      const maxOutputLength = Math.min(bodyBytesMax, budget.bytesMax);
      const body = isPacked ? gunzipSync(bytes, { maxOutputLength }) : bytes;
      return budget.mayParse(body) ? ok({ status: statusCode, headers, connection, body }) : fail(NO_MEMORY);
    } catch (error) {
      return error instanceof RangeError
        ? fail(this.tooLong())
        : fail({ kind: "failed", message: msg`its compressed answer is damaged` });
    }
  }

  private tooLong(): HostError {
    const { bodyBytesMax, budget = PROCESS_BUDGET } = this.limits;
    return budget.bytesMax < bodyBytesMax
      ? NO_MEMORY
      : { kind: "tooLarge", message: msg`it is longer than ${bodyBytesMax} bytes` };
  }
}

export function tlsOptions({ ca, clientCertificate, clientKey, serverName }: TlsIdentity): ConnectionOptions {
  const client = {
    ...(clientCertificate === undefined ? {} : { cert: clientCertificate }),
    ...(clientKey === undefined ? {} : { key: clientKey }),
  };
  return {
    ...VERIFIED,
    ...client,
    ...(ca === undefined ? machineTrust(client) : { ca, ...TRUST_INTERMEDIATES }),
    ...(serverName === undefined ? {} : { servername: serverName }),
  };
}

export const KIND_OF_CODE: Readonly<Record<string, HostFailure>> = {
  ECONNREFUSED: "refused",
  ENOENT: "refused",
  EHOSTUNREACH: "unreachable",
  ENETUNREACH: "unreachable",
  EADDRNOTAVAIL: "unreachable",
  ENOTFOUND: "unresolved",
  EAI_AGAIN: "unresolved",
  ETIMEDOUT: "timeout",
  ECONNRESET: "closed",
  EPIPE: "closed",
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: "untrusted",
  UNABLE_TO_GET_ISSUER_CERT: "untrusted",
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: "untrusted",
  SELF_SIGNED_CERT_IN_CHAIN: "untrusted",
  DEPTH_ZERO_SELF_SIGNED_CERT: "untrusted",
  CERT_UNTRUSTED: "untrusted",
  CERT_SIGNATURE_FAILURE: "untrusted",
  CERT_HAS_EXPIRED: "expired",
  CERT_NOT_YET_VALID: "expired",
  ERR_TLS_CERT_ALTNAME_INVALID: "wrongName",
};

/** The TLS alerts for a missing or rejected client certificate. Source: RFC 8446, section 6.2. */
const REFUSED_CERTIFICATE =
  /alert ((?:no|bad|unsupported) certificate|certificate (?:required|expired|revoked|unknown)|unknown ca|access denied|handshake failure)/i;

/** Classifies an error of Node or OpenSSL. */
function hostError(error: NodeJS.ErrnoException & { cert?: PeerCertificate }, isTls: boolean): HostError {
  const { code = "", message } = error;
  if (error instanceof TunnelError) return { kind: "unreachable", message, problem: error.problem };
  const known = KIND_OF_CODE[code];
  if (known === "wrongName") return { kind: known, message, altNames: error.cert?.subjectaltname };
  if (known !== undefined) return { kind: known, message };
  if (code.startsWith("HPE_")) return { kind: "notHttp", message };
  // OpenSSL puts its reason into the code or, for errors while writing, only into the message.
  const reason = `${code} ${message}`.replaceAll("_", " ");
  if (isTls && /wrong version number|packet length too long|http request/i.test(reason))
    return { kind: "plainServer", message };
  const alert = REFUSED_CERTIFICATE.exec(reason)?.[1];
  if (isTls && alert !== undefined) return { kind: "clientCertificate", message: alert.toLowerCase() };
  return { kind: "failed", message: code === "" ? message : code };
}

/**
 * Whether the CA file has only private CAs. A public CA signs for anybody who owns a domain, so its signature doesn't
 * show that a server belongs to the user's cluster.
 */
function isOwnCa(ca = ""): boolean {
  const bare = (pem: string): string => pem.replace(/\s/g, "");
  const file = bare(ca);
  return file !== "" && !rootCertificates.some((root) => file.includes(bare(root)));
}

/**
 * The DNS names among `altNames`. Every agent's certificate has `localhost`, so it is dropped if there is another name.
 */
function hostNamesIn(altNames: string): string[] {
  const names = altNames.split(", ").flatMap((entry) => /^DNS:([\w.-]+)$/.exec(entry)?.[1] ?? []);
  return names.length > 1 ? names.filter((name) => name !== "localhost") : names;
}

/**
 * Checks the CA, client certificate and key before anything is sent: for example, a key that doesn't fit its
 * certificate.
 */
export function tlsProblem(tls: TlsIdentity, nowMs: number): PoolProblem | undefined {
  if (tls.ca !== undefined && certificateIn(tls.ca) === undefined)
    return {
      ...problem(msg`The CA file has no PEM certificate.`, msg`Give the certificate of the CA as PEM.`),
      needs: "ca",
    };

  const ofClient = clientProblem(tls, nowMs);
  return ofClient && { ...ofClient, needs: "clientCertificate" };
}

function clientProblem(
  { clientCertificate, clientKey }: TlsIdentity,
  nowMs: number,
): PoolProblem | undefined {
  if (clientCertificate === undefined && clientKey === undefined) return undefined;
  if (clientCertificate === undefined)
    return problem(msg`A client key was given without its certificate.`, msg`Give both.`);
  if (clientKey === undefined)
    return problem(msg`A client certificate was given without its key.`, msg`Give both.`);

  const certificate = certificateIn(clientCertificate);
  if (certificate === undefined)
    return problem(
      msg`The client certificate file has no PEM certificate.`,
      msg`Give the certificate as PEM.`,
    );
  const key = keyIn(clientKey);
  if (key === undefined)
    return problem(
      msg`The client key file has no PEM key, or the key has a passphrase.`,
      msg`Give a PEM key without a passphrase.`,
    );
  if (!certificate.checkPrivateKey(key))
    return problem(
      msg`The client key does not belong to the client certificate.`,
      msg`Give the key that belongs to this certificate.`,
    );

  const { validFrom, validTo } = certificate;
  if (Date.parse(validTo) < nowMs)
    return problem(msg`Your client certificate has expired: it was valid until ${validTo}.`, msg`Renew it.`);
  return Date.parse(validFrom) > nowMs
    ? problem(
        msg`Your client certificate is not valid before ${validFrom}.`,
        msg`Check this machine's clock.`,
      )
    : undefined;
}

function keyIn(pem: string): KeyObject | undefined {
  try {
    return createPrivateKey(pem);
  } catch {
    return undefined;
  }
}

function problem(message: Message, advice: Message): PoolProblem {
  return { kind: "tls", message, advice };
}
