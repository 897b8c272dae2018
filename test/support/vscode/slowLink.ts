/**
 * A proxy on loopback between a browser and VS Code's server, which can slow what the browser receives. Like some
 * gateways, it lets no WebSocket be compressed.
 */
import { once } from "node:events";
import { connect, createServer, type AddressInfo, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";

/** What is passed on at a time, so that a long message takes turns with those of other connections. */
const PIECE_BYTES = 1_000;

export class SlowLink {
  /** For all connections together. */
  bytesPerSecond = Infinity;
  private freeAtMs = 0;
  private readonly sockets = new Set<Socket>();
  private readonly server = createServer({ noDelay: true }, (browser) => this.join(browser));

  constructor(private readonly url: string) {}

  /** Returns the URL by which the same page is reached through this link. */
  async open(): Promise<string> {
    await once(this.server.listen(0, "127.0.0.1"), "listening");
    const { port } = this.server.address() as AddressInfo;
    return Object.assign(new URL(this.url), { port }).href;
  }

  close(): void {
    for (const socket of this.sockets) socket.destroy();
    this.server.close();
  }

  private join(browser: Socket): void {
    const editor = connect({ host: "127.0.0.1", port: Number(new URL(this.url).port), noDelay: true });
    for (const socket of [browser, editor]) {
      this.sockets.add(socket);
      socket.on("error", () => socket.destroy()).on("close", () => this.sockets.delete(socket));
    }
    browser.on("close", () => editor.destroy());
    browser.once("data", (request: Buffer) => {
      editor.write(request.toString("latin1").replace(/^Sec-WebSocket-Extensions:.*\r\n/im, ""), "latin1");
      browser.pipe(editor);
    });
    void this.pass(editor, browser).catch(() => browser.destroy());
  }

  private async pass(editor: Socket, browser: Socket): Promise<void> {
    for await (const chunk of editor as AsyncIterable<Buffer>) {
      const step = this.bytesPerSecond === Infinity ? chunk.length : PIECE_BYTES;
      for (let at = 0; at < chunk.length; at += step) {
        const piece = chunk.subarray(at, at + step);
        this.freeAtMs = Math.max(this.freeAtMs, Date.now()) + (1_000 * piece.length) / this.bytesPerSecond;
        if (this.freeAtMs > Date.now()) await sleep(this.freeAtMs - Date.now());
        browser.write(piece);
      }
    }
    browser.end();
  }
}
