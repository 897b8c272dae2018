/** Feeds a watched pool to browser pages: a snapshot on request, then deltas a few times a second. */
import { ok, type Result } from "../../../base/result.ts";
import type { PoolWords } from "../../input/accessArguments.ts";
import type { PoolSource } from "../../../observe/client/poolSource.ts";
import { PoolMirror, type PoolUpdate } from "../../../view/poolMirror.ts";
import type { PoolInfo } from "../../../view/view.ts";
import { answerRequest, encodePush } from "../../../../webview/channel.ts";
import type { Handlers, Push } from "../../../../webview/protocol.ts";
import { pageHandlers } from "./pageHandlers.ts";
import { servePages, type PageServer } from "./pageServer.ts";

const UPDATE_MS = 250;
const SETTINGS = { density: "comfortable", defaultPage: "overview" } as const;

export class PoolPages {
  private readonly mirror = new PoolMirror(() => this.sendSnapshot());
  private readonly handlers: Handlers;
  private server: PageServer | undefined;
  private timer: NodeJS.Timeout | undefined;

  /** `shown` is the pool's name and detected kind; `words` are the arguments by which commands reach it. */
  constructor(
    private readonly pool: PoolSource,
    private readonly shown: Pick<PoolInfo, "name" | "kind">,
    words: PoolWords,
  ) {
    this.handlers = pageHandlers({ pool, words, sendSnapshot: () => this.sendSnapshot() });
  }

  /** Returns the address; the error says why the page cannot be served. */
  async serve(port: number): Promise<Result<string, string>> {
    const served = await servePages(port, this.shown.name, async (message) =>
      typedJson(await answerRequest(this.handlers, message)),
    );
    if (!served.ok) return served;
    this.server = served.value;
    this.pool.takeEvents();
    this.mirror.handle({ kind: "view", view: this.pool.snapshot() });
    this.pool.onChange(() => (this.timer ??= setTimeout(() => this.sendChanges(), UPDATE_MS)));
    return ok(served.value.url);
  }

  /** The caller still has to detach the pool. */
  async end(): Promise<void> {
    clearTimeout(this.timer);
    await this.server?.end();
  }

  private push(message: Push): void {
    this.server?.post(typedJson({ kind: "push", push: encodePush(message) }));
  }

  private sendChanges(): void {
    this.timer = undefined;
    const delta = this.pool.takeDelta();
    if (delta !== undefined) this.forward({ kind: "delta", delta });
    this.forward({ kind: "events", events: this.pool.takeEvents() });
  }

  private forward(received: PoolUpdate): void {
    const update = this.mirror.handle(received);
    if (update !== undefined && update.kind !== "view") this.push(update);
  }

  private sendSnapshot(): void {
    // The pages that are already open must get the pending changes first.
    clearTimeout(this.timer);
    this.sendChanges();
    const now = this.pool.snapshot();
    const view = { ...now, info: { ...now.info, ...this.shown } };
    this.mirror.handle({ kind: "view", view });
    const { events, vitals } = this.mirror;
    this.push({ kind: "snapshot", view, log: events.log(), vitals, settings: SETTINGS });
  }
}

/** Writes typed arrays as `{"$typed":"Uint32Array","base64":"…"}`, for `webview/browser/typedJson.ts`. */
export function typedJson(message: unknown): string {
  return JSON.stringify(message, (_key, value: unknown) => {
    if (!ArrayBuffer.isView(value)) return value;
    const bytes = Buffer.from(value.buffer, value.byteOffset, value.byteLength);
    return { $typed: value.constructor.name, base64: bytes.toString("base64") };
  });
}
