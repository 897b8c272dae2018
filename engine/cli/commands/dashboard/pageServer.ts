/**
 * Serves the dashboard's page to browsers on this machine: only on loopback, and only with the token in the URL. Other
 * sites and other users of the machine cannot guess the token, and a site that points its own host name here is
 * refused.
 */
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { randomBytes, timingSafeEqual } from "node:crypto";
import { readFile } from "node:fs/promises";
import { parseJson } from "../../../base/foreignJson.ts";
import { fail, ok, type Result } from "../../../base/result.ts";
import { closeServer, listen } from "../../../io/network/transport/listen.ts";
import { browserPage, PAGE_HEADERS } from "./browserPage.ts";

/** Files that the page loads; they are next to this bundle. */
const ASSETS: Readonly<Record<string, string>> = {
  "browser.js": "text/javascript",
  "browser.css": "text/css",
  "dashboard.js": "text/javascript",
  "dashboard.css": "text/css",
};
const HOST = "127.0.0.1";
/** The longest requests are lists of members. */
const REQUEST_LENGTH_MAX = 2_000_000;
/** If a page leaves more than this unread, we close its connection; it comes back and gets a new snapshot. */
const UNREAD_BYTES_MAX = 32 * 1_048_576;
const PAGES_MAX = 16;

export interface PageServer {
  /** Contains the token. */
  readonly url: string;
  /** Sends one message to all open pages. */
  post(message: string): void;
  end(): Promise<void>;
}

/** Listens on loopback; with port 0 the system chooses one. `answer` gets a page's message and returns the reply. */
export async function servePages(
  port: number,
  title: string,
  answer: (message: unknown) => Promise<string>,
): Promise<Result<PageServer, string>> {
  const token = randomBytes(16).toString("hex");
  const pages = new Set<ServerResponse>();
  const server = createServer((request, response) => {
    void respond(request, response).catch(() => response.destroy());
  });

  const respond = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const name = pathAfterToken(token, request);
    if (name === undefined) return refuse(response, 404, "This address has no token, or an old one.");
    if (name === "events") return openStream(pages, response);
    if (name === "messages" && request.method === "POST") return reply(request, response, answer);
    if (name === "") return send(response, "text/html; charset=utf-8", browserPage(title));
    const type = ASSETS[name];
    if (type === undefined) return refuse(response, 404, "This page doesn't exist.");
    return send(response, type, await readFile(new URL(`./webview/${name}`, import.meta.url)));
  };

  const bound = await listen(server, { host: HOST, port });
  if (!bound.ok) return fail(`cannot serve at ${HOST}:${port}: ${bound.error.message}`);
  return ok({
    url: `http://${HOST}:${bound.value}/${token}/`,
    post: (message) => pages.forEach((page) => push(page, message)),
    end: () => closeServer(server),
  });
}

/** The part of the URL after the token; undefined without the right token, or if the request used another host name. */
function pathAfterToken(token: string, { url = "", headers }: IncomingMessage): string | undefined {
  if (!/^(?:127\.0\.0\.1|localhost|\[::1\])(?::\d+)?$/.test(headers.host ?? "")) return undefined;
  const [, given = "", name] = /^\/([^/?]*)\/([^/?]*)/.exec(url) ?? [];
  const isAuthorized =
    given.length === token.length && timingSafeEqual(Buffer.from(given), Buffer.from(token));
  return isAuthorized ? name : undefined;
}

/** Server-sent events, one message on each line. */
function openStream(pages: Set<ServerResponse>, response: ServerResponse): void {
  if (pages.size >= PAGES_MAX) return refuse(response, 503, "Too many pages are open.");
  response.writeHead(200, { ...PAGE_HEADERS, "content-type": "text/event-stream" });
  response.write(": open\n\n");
  pages.add(response);
  response.on("close", () => pages.delete(response));
}

function push(page: ServerResponse, message: string): void {
  if (page.writableLength > UNREAD_BYTES_MAX) page.destroy();
  else page.write(`data: ${message}\n\n`);
}

async function reply(
  request: IncomingMessage,
  response: ServerResponse,
  answer: (message: unknown) => Promise<string>,
): Promise<void> {
  let text = "";
  for await (const chunk of request.setEncoding("utf8")) {
    text += String(chunk);
    if (text.length > REQUEST_LENGTH_MAX) return refuse(response, 413, "This message is too long.");
  }
  const json = parseJson(text);
  send(response, "application/json", await answer(json.ok ? json.value : undefined));
}

function send(response: ServerResponse, type: string, body: string | Buffer): void {
  response.writeHead(200, { ...PAGE_HEADERS, "content-type": type });
  response.end(body);
}

function refuse(response: ServerResponse, status: number, why: string): void {
  response.writeHead(status, { ...PAGE_HEADERS, "content-type": "text/plain; charset=utf-8" });
  response.end(`${why}\n`);
}
