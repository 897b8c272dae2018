/** `/healthz`, for a liveness probe. It needs no login and tells nothing else, so it answers under any host name. */
import type { IncomingMessage, ServerResponse } from "node:http";

/** Returns false if the request is for another route. */
export function answerHealthz(
  { url = "", method }: IncomingMessage,
  response: ServerResponse,
  isStalled: () => boolean,
): boolean {
  const [path = ""] = url.split("?");
  if (!path.endsWith("/healthz") || (method !== "GET" && method !== "HEAD")) return false;

  const [status, body] = isStalled() ? [503, "stalled\n"] : [200, "ok\n"];
  response.writeHead(status, { "content-type": "text/plain; charset=utf-8", "cache-control": "no-store" });
  response.end(body);
  return true;
}
