/**
 * The HTTP server from which Prometheus scrapes `lanekeeper observe`. It answers GET and HEAD at `/metrics`, as in
 * http://127.0.0.1:PORT/metrics, and at `/healthz`, and refuses any other request. `poolMetrics.ts` supplies the text.
 */
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { addressRange, formatAddress } from "../../../base/address.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { CONTENT_TYPES, formatFor, type MetricsFormat } from "../../../observe/metrics/exposition.ts";
import { closeServer, listen } from "../transport/listen.ts";
import { answerHealthz } from "./healthz.ts";

/** The limits are tight, since a scrape is one short request. */
const REQUEST_MS_MAX = 10_000;
const CONNECTIONS_MAX = 32;
const HEADER_BYTES_MAX = 8_192;

export interface MetricsServer {
  /** `http://ip:port/metrics`; if port 0 was asked for, with the port that the system chose. */
  readonly url: string;
  end(): Promise<void>;
}

/** Renders the metrics. It is called for each scrape. */
export type MetricsPage = (format: MetricsFormat) => string;

/** Starts the server; the error says why that failed. */
export async function serveMetrics(
  { host, port }: { readonly host: string; readonly port: number },
  page: MetricsPage,
  isStalled = (): boolean => false,
): Promise<Result<MetricsServer, string>> {
  const server = createServer(
    {
      requestTimeout: REQUEST_MS_MAX,
      headersTimeout: REQUEST_MS_MAX,
      // By default, Node looks for overdue requests only every 30 s.
      connectionsCheckingInterval: 1_000,
      maxHeaderSize: HEADER_BYTES_MAX,
    },
    (request, response) => {
      if (!answerHealthz(request, response, isStalled))
        answer(request, response, page, addressRange(host) === "loopback");
    },
  );
  server.maxConnections = CONNECTIONS_MAX;
  const bound = await listen(server, { host, port });
  if (!bound.ok) return fail(`cannot serve metrics at ${host}:${port}: ${bound.error.message}`);
  const url = `http://${formatAddress({ ip: host, port: bound.value })}/metrics`;
  return ok({ url, end: () => closeServer(server) });
}

function answer(
  request: IncomingMessage,
  response: ServerResponse,
  page: MetricsPage,
  isLocal: boolean,
): void {
  const path = (request.url ?? "").split("?")[0];
  response.setHeader("x-content-type-options", "nosniff");
  response.setHeader("cache-control", "no-store");

  // On loopback, guard against DNS rebinding: refuse a browser that uses a host name that a website could own. Browsers
  // always send Accept-Language. Scrapers don't, and are exempt because a proxy may give them any Host.
  const isBrowser = request.headers["accept-language"] !== undefined;
  if (isLocal && isBrowser && !isLocalHost(request.headers.host ?? "")) {
    response.writeHead(403, { "content-type": "text/plain; charset=utf-8" });
    response.end("Ask for these metrics by IP address, or as localhost.\n");
  } else if (path !== "/metrics") {
    response.writeHead(404, { "content-type": "text/plain; charset=utf-8" });
    response.end("Metrics are at /metrics.\n");
  } else if (request.method !== "GET" && request.method !== "HEAD") {
    response.writeHead(405, { allow: "GET, HEAD", "content-type": "text/plain; charset=utf-8" });
    response.end("Metrics are only read.\n");
  } else {
    const format = formatFor(request.headers.accept ?? "");
    const body = Buffer.from(page(format));
    response.writeHead(200, { "content-type": CONTENT_TYPES[format], "content-length": body.length });
    response.end(request.method === "HEAD" ? undefined : body);
  }
}

/** Whether this Host header is safe from DNS rebinding: an IP address, or a name that no website can own. */
export function isLocalHost(host: string): boolean {
  return /^(?:[\d.]+|\[.+\]|[\w-]*|.+\.(?:localhost|internal))(?::\d+)?$/i.test(host);
}
