/** Promise wrappers that start and stop Node's TCP and HTTP servers. A port that is in use is returned as an error. */
import type { Server as HttpServer } from "node:http";
import { createServer, type ListenOptions, type Server } from "node:net";
import { fail, ok, type Result } from "../../../base/result.ts";

/** Resolves with the port, or 0 for a unix socket. Later errors affect only single connections, and are ignored. */
export function listen(server: Server, at: ListenOptions): Promise<Result<number, NodeJS.ErrnoException>> {
  return new Promise((resolve) => {
    server.on("error", (error) => resolve(fail(error)));
    server.listen(at, () => {
      const address = server.address();
      resolve(ok(typeof address === "string" ? 0 : (address?.port ?? 0)));
    });
  });
}

export function closeServer(server: HttpServer): Promise<void> {
  return new Promise((resolve) => {
    server.close(() => resolve());
    server.closeAllConnections();
  });
}

/** Reserves a TCP port for a test cluster by listening on it. Fails with the system's error code, such as EADDRINUSE. */
export async function occupy(host: string, port: number): Promise<Result<Server, string>> {
  const server = createServer((socket) => socket.destroy()).unref();
  const bound = await listen(server, { host, port });
  return bound.ok ? ok(server) : fail(bound.error.code ?? "");
}
