/** Starts and stops Node's servers. */
import type { Server as HttpServer } from "node:http";
import type { ListenOptions, Server } from "node:net";
import { fail, ok, type Result } from "../../base/result.ts";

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
