/** Promise wrappers that start and stop Node's TCP and HTTP servers. A port that is in use is returned as an error. */
import { once } from "node:events";
import type { Server as HttpServer } from "node:http";
import { connect, createServer, type ListenOptions, type Server } from "node:net";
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

/** Whether something listens at an agent's port on this machine. It opens a connection, and sends nothing. */
export async function hasLocalAgent(
  at: { readonly host: string; readonly port: number },
  variables: Readonly<Record<string, string | undefined>>,
): Promise<boolean> {
  // Our tests set this variable, so that they never ask a contributor's own agent.
  if (variables["LANEKEEPER_NO_LOCAL_AGENT"]) return false;

  const socket = connect({ ...at, signal: AbortSignal.timeout(1_000) });
  try {
    await once(socket, "connect");
    return true;
  } catch {
    return false;
  } finally {
    socket.destroy();
  }
}
