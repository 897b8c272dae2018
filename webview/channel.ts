/**
 * Typed requests and replies over a channel that posts plain messages. The extension validates the page's
 * requests. An invalid one never throws, and its error stays English, because Lanekeeper's own pages don't
 * cause one.
 */
import * as v from "valibot";
import { copyColumns } from "../engine/view/pool/columns.ts";
import type { PoolView } from "../engine/view/pool/poolView.ts";
import {
  packCoordinates,
  packLists,
  packTexts,
  unpackCoordinates,
  unpackLists,
  unpackTexts,
} from "./packing.ts";
import {
  requestSchemas,
  type Answered,
  type FromExtension,
  type Handlers,
  type Params,
  type PostedPush,
  type PostedView,
  type Push,
  type Receipt,
  type RequestMessage,
  type RequestName,
} from "./protocol.ts";

let schemas: ReturnType<typeof requestSchemas> | undefined;

/** Extension side: validates a page's message, calls its handler, and turns a failure into a reply. */
export async function answerRequest(handlers: Partial<Handlers>, message: unknown): Promise<FromExtension> {
  schemas ??= requestSchemas();
  const names = v.picklist(Object.keys(schemas) as RequestName[]);
  const parsed = v.safeParse(
    v.object({ id: v.pipe(v.number(), v.integer()), request: names, params: v.unknown() }),
    message,
  );
  if (!parsed.success) return { kind: "error", id: -1, message: "Not a request that the dashboard knows." };
  const { id, request } = parsed.output;
  try {
    const params = v.safeParse(schemas[request], parsed.output.params);
    if (!params.success) throw new Error(`"${request}" came with parameters that it does not take.`);
    const handler = handlers[request];
    if (handler === undefined) throw new Error(`"${request}" isn't answered here.`);
    return { kind: "reply", id, result: await handler(params.output as never) };
  } catch (cause) {
    return { kind: "error", id, message: cause instanceof Error ? cause.message : String(cause) };
  }
}

/** Extension side: whether a page's message confirms an update. */
export function isReceipt(message: unknown): message is Receipt {
  return v.is(v.strictObject({ received: v.number() }), message);
}

/** Extension side: packs a push for posting, and trims its columns to the rows that are in use. */
export function encodePush(push: Push): PostedPush {
  return push.kind === "snapshot" ? { ...push, view: encodeView(push.view) } : push;
}

export function encodeView({ coordinates, columns, strings, tagSets, ...rest }: PoolView): PostedView {
  return {
    ...rest,
    columns: copyColumns(columns, rest.count),
    strings: packTexts(strings),
    tagSets: packLists(tagSets),
    coordinates: packCoordinates(coordinates),
  };
}

/** Page side: unpacks a posted view for the engine's functions. */
export function decodeView(posted: PostedView): PoolView {
  return {
    ...posted,
    strings: unpackTexts(posted.strings),
    tagSets: unpackLists(posted.tagSets),
    coordinates: unpackCoordinates(posted.coordinates),
  };
}

/** A checksum over the bytes of all typed arrays in `value`, in order. */
export function checksumOf(value: unknown, before = 0): number {
  if (typeof value !== "object" || value === null) return before;
  let sum = before;
  if (ArrayBuffer.isView(value)) {
    const bytes = new Uint8Array(value.buffer, value.byteOffset, value.byteLength);
    for (let at = 0; at < bytes.length; at += 1) sum = Math.imul(sum + (bytes[at] ?? 0) + 1, 31);
  } else {
    for (const field of Object.values(value)) sum = checksumOf(field, sum);
  }
  return sum;
}

/** Page side: numbers its requests, and finds the request that an answer belongs to. */
export class PageChannel {
  private nextId = 1;
  private readonly waiting = new Map<
    number,
    { resolve: (result: unknown) => void; reject: (error: Error) => void }
  >();

  constructor(
    private readonly post: (message: RequestMessage | Receipt) => void,
    private readonly onPush: (push: PostedPush) => void,
    private readonly onDamaged: () => void,
  ) {}

  /** The answer's type is not checked at run time: `Handlers` types the extension's handlers too. */
  ask<K extends RequestName>(request: K, params: Params<K>): Answered<K> {
    const id = this.nextId;
    this.nextId += 1;
    return new Promise<unknown>((resolve, reject) => {
      this.waiting.set(id, { resolve, reject });
      this.post({ id, request, params });
    }) as Answered<K>;
  }

  /** Handles a message from the page's host. Ignores other origins: any site that opened this page can post to it. */
  receive({ data, origin }: { readonly data: unknown; readonly origin: string }, ownOrigin: string): void {
    // A message that a script of the page dispatches has no origin.
    if (origin !== "" && origin !== ownOrigin) return;
    const message = data as FromExtension;
    if (message.kind === "push") return this.onPush(message.push);
    if (message.kind === "update") return this.takeUpdate(message);

    const asked = this.waiting.get(message.id);
    this.waiting.delete(message.id);
    if (message.kind === "reply") asked?.resolve(message.result);
    else asked?.reject(new Error(message.message));
  }

  /** Confirms it whatever happens, because no other update comes until then. */
  private takeUpdate({ number, pushes, checksum }: Extract<FromExtension, { kind: "update" }>): void {
    try {
      if (checksum === checksumOf(pushes)) for (const push of pushes) this.onPush(push);
      else this.onDamaged();
    } finally {
      this.post({ received: number });
    }
  }
}
