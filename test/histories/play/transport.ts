/** Stands in for Node's `http.request`, so the product's own client, with its timeouts and errors, runs without a socket. */
import dgram from "node:dgram";
import { EventEmitter } from "node:events";
import http from "node:http";
import { syncBuiltinESMExports } from "node:module";
import net from "node:net";
import { Readable } from "node:stream";
import type { Reply } from "../model/reply.ts";

export interface Request {
  readonly url: URL;
  readonly headers: http.OutgoingHttpHeaders;
  readonly body: string | undefined;
}

/** A request that is held is put to the server again each second, since an election or a repair may free it. */
type Server = (request: Request) => Reply;

export function connectTo(server: Server): void {
  const request = (url: string, { headers = {} }, respond: (response: Readable) => void) =>
    new Exchange((body) => server({ url: new URL(url), headers, body }), respond);

  Object.assign(http, { request });
  Object.assign(net.Socket.prototype, { connect: refuseSocket });
  Object.assign(dgram, { createSocket: refuseSocket });
  syncBuiltinESMExports();
}

/** The product would catch an error, and show it as a trouble of the cluster. */
function refuseSocket(): never {
  console.trace("The product opened a socket, which the model doesn't serve.");
  process.exit(2);
}

class Exchange extends EventEmitter {
  private timer: NodeJS.Timeout | undefined;

  constructor(
    private readonly ask: (body: string | undefined) => Reply,
    private readonly respond: (response: Readable) => void,
  ) {
    super();
  }

  /** A request that is held has reached the server. */
  readonly writableFinished = true;

  end(body?: string): void {
    this.timer = setTimeout(() => this.poll(body, 0), 1);
  }

  destroy(): void {
    clearTimeout(this.timer);
  }

  private poll(sent: string | undefined, waitedS: number): void {
    const { status, headers = {}, body, afterS = 0, connection: socket } = this.ask(sent);

    if (waitedS < afterS) this.timer = setTimeout(() => this.poll(sent, waitedS + 1), 1_000);
    else if (status === 0) {
      const code = waitedS === 0 ? "ECONNREFUSED" : "ECONNRESET";
      this.emit("error", Object.assign(new Error(code), { code }));
    } else {
      const response = Object.assign(new Readable(), { statusCode: status, headers, socket, complete: true });
      response.push(body);
      response.push(null);
      this.respond(response);
    }
  }
}
