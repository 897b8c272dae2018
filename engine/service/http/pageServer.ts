/**
 * The dashboard's HTTP server; `webview/browser/contract.ts` has its routes. A GET gets only the page's code, which is the
 * same for all users. All else needs the pass in a header. There is no cookie, because browsers send those to every port
 * of a host.
 */
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import * as v from "valibot";
import { fail, ok, type Result } from "../../base/result.ts";
import { answerHealthz } from "../../io/network/http/healthz.ts";
import { closeServer, listen } from "../../io/network/transport/listen.ts";
import { LOG_IN_FIRST, PASS_HEADER, type PageName, type Welcome } from "../../../webview/browser/contract.ts";
import { warnOnce } from "../state/folderIndex.ts";
import type { BrowserPage, CodeFile } from "./browserPage.ts";
import type { Login } from "./login.ts";
import { isOwnHost, isOwnOrigin, type PageAddress } from "./pageAddress.ts";
import { visitorOf, type Visitor } from "./visitor.ts";

/** The longest requests are lists of members. */
const REQUEST_LENGTH_MAX = 2_000_000;
const REQUEST_MS_MAX = 30_000;
/** A load balancer keeps an idle connection for a minute. If we close it first, a request may meet the close. */
const IDLE_MS_MAX = 75_000;
/** Leaves descriptors for the clusters and the webhooks. */
const CONNECTIONS_MAX = 500;

const HEADERS = {
  "content-security-policy": "default-src 'none'; frame-ancestors 'none'",
  "referrer-policy": "same-origin",
  "x-content-type-options": "nosniff",
  "cache-control": "no-store",
} as const;

const shortText = v.pipe(v.string(), v.maxLength(400));
const requestBody = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({
    nonce: v.optional(shortText, ""),
    page: v.optional(shortText, ""),
    cluster: v.optional(shortText),
    message: v.optional(v.unknown()),
  }),
);

/** What only a browser that has logged in gets. */
export interface Pages {
  readonly clusters: readonly string[];
  /** For `/healthz`, which anybody gets. */
  readonly isStalled: boolean;
  updates(name: PageName): unknown;
  answer(name: PageName, message: unknown, visitor: Visitor): Promise<unknown>;
}

export interface PageServer {
  readonly port: number;
  end(): Promise<void>;
}

interface Reply {
  readonly status: number;
  readonly body: string | Buffer;
  readonly headers: Readonly<Record<string, string>>;
}

export async function servePages(
  address: PageAddress,
  login: Login,
  pages: Pages,
  readPage: () => Promise<BrowserPage>,
): Promise<Result<PageServer, string>> {
  // It is read when a browser first asks, so the alerts neither wait for it nor depend on it.
  let known: BrowserPage | undefined;
  const page = async (): Promise<BrowserPage> => (known ??= await readPage());
  const respond = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    if (answerHealthz(request, response, () => pages.isStalled)) return;
    const { status, body, headers } = await replyTo(request, address, login, pages, page);
    response.writeHead(status, {
      ...HEADERS,
      ...headers,
      "content-length": Buffer.byteLength(body),
    });
    response.end(body);
  };
  const server = createServer(
    { requestTimeout: REQUEST_MS_MAX, headersTimeout: REQUEST_MS_MAX, keepAliveTimeout: IDLE_MS_MAX },
    (request, response) =>
      void respond(request, response).catch((error: unknown) => {
        if (request.errored === null) warnOnce(`a page got no answer: ${String(error)}`);
        response.destroy();
      }),
  );
  server.maxConnections = CONNECTIONS_MAX;

  const { host, port, mayMove } = address;
  let bound = await listen(server, { host, port });
  if (!bound.ok && mayMove) bound = await listen(server, { host, port: 0 });
  if (!bound.ok) return fail(`cannot serve at ${host}:${port}: ${bound.error.message}`);
  return ok({ port: bound.value, end: () => closeServer(server) });
}

async function replyTo(
  request: IncomingMessage,
  address: PageAddress,
  login: Login,
  pages: Pages,
  page: () => Promise<BrowserPage>,
): Promise<Reply> {
  const { headers, method, url = "" } = request;
  const { host = "", origin } = headers;
  if (!isOwnHost(address, host)) return text(403, hostRefusal(address, host));
  if (origin !== undefined && !isOwnOrigin(address, origin, host))
    return text(
      403,
      "Lanekeeper refuses requests of other sites. Behind a proxy, give this page's address to --public-url.",
    );

  // A proxy may pass the public path on, or cut it off.
  const [path = ""] = url.split("?");
  const prefix = address.publicUrl?.pathname ?? "/";
  if (`${path}/` === prefix && method === "GET")
    return { status: 302, body: "", headers: { location: `${prefix}${url.slice(path.length)}` } };
  const route = path.startsWith(prefix) ? path.slice(prefix.length) : path.replace(/^\/+/, "");

  if (method === "GET" || method === "HEAD")
    return route === "challenge" ? json(login.challenge) : publicReply(route, request, await page());
  const pass = String(headers[PASS_HEADER]);
  const isAdmitted = route === "login" ? login.mayLogIn(pass) : login.admits(pass);
  if (method !== "POST" || !isAdmitted) return text(403, LOG_IN_FIRST);
  return privateReply(route, request, login, pages, visitorOf(request, address), page);
}

/** Any web site can read this, so it doesn't name the public address. */
function hostRefusal({ publicUrl }: PageAddress, host: string): string {
  const remedy =
    publicUrl === undefined
      ? "To admit it, start it with --public-url."
      : "Open the address in --public-url, and have the proxy pass the browser's Host on. In nginx: proxy_set_header Host $http_host;";
  return `Lanekeeper isn't served under the host name ${host}. ${remedy}`;
}

function publicReply(route: string, request: IncomingMessage, page: BrowserPage): Reply {
  if (route === "") {
    const headers = { "content-type": "text/html; charset=utf-8", "content-security-policy": page.policy };
    return { status: 200, body: page.html, headers };
  }

  const file = page.files.get(route);
  return file === undefined
    ? text(404, "This page doesn't exist. Behind a proxy, give its path to --public-url.")
    : code(file, request);
}

function code({ type, plain, gzipped }: CodeFile, { headers }: IncomingMessage): Reply {
  const takesGzip = /\bgzip\b(?!\s*;\s*q=0(?!\.0*[1-9]))/.test(headers["accept-encoding"] ?? "");
  return {
    status: 200,
    body: takesGzip ? gzipped : plain,
    headers: {
      "content-type": type,
      "cache-control": "max-age=31536000, immutable",
      vary: "accept-encoding",
      ...(takesGzip && { "content-encoding": "gzip" }),
    },
  };
}

async function privateReply(
  route: string,
  request: IncomingMessage,
  login: Login,
  pages: Pages,
  visitor: Visitor,
  page: () => Promise<BrowserPage>,
): Promise<Reply> {
  let body = "";
  for await (const chunk of request.setEncoding("utf8")) {
    body += String(chunk);
    if (body.length > REQUEST_LENGTH_MAX) return text(413, "This message is too long.");
  }
  const parsed = v.safeParse(requestBody, body);
  if (!parsed.success) return text(400, "This isn't a message of the dashboard.");

  const { nonce, message, ...name } = parsed.output;
  if (route === "updates") return json(pages.updates(name));
  if (route === "messages") return json(await pages.answer(name, message, visitor));
  if (route !== "login") return text(404, "This page doesn't exist.");

  // Another request may have used up the code while this one's body came.
  const proved = login.logIn(String(request.headers[PASS_HEADER]), nonce);
  if (proved === undefined) return text(403, LOG_IN_FIRST);
  return json({
    ...proved,
    account: visitor.account,
    version: (await page()).version,
    clusters: pages.clusters,
  } satisfies Welcome);
}

function content(type: string, body: string, status = 200): Reply {
  return { status, body, headers: { "content-type": type } };
}

function text(status: number, why: string): Reply {
  return content("text/plain; charset=utf-8", `${why}\n`, status);
}

function json(value: unknown): Reply {
  return content("application/json", typedJson(value));
}

/** Writes typed arrays as `{"$typed":"Uint32Array","base64":"…"}`, for `webview/browser/typedJson.ts`. */
export function typedJson(message: unknown): string {
  return JSON.stringify(message, (_key, value: unknown) => {
    if (!ArrayBuffer.isView(value)) return value;
    const bytes = Buffer.from(value.buffer, value.byteOffset, value.byteLength);
    return { $typed: value.constructor.name, base64: bytes.toString("base64") };
  });
}
