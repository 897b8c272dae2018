/** The standard streams, and the log on standard error that commands and the service write to. */
import { AsyncLocalStorage } from "node:async_hooks";
import type { Readable, Writable } from "node:stream";
import { escapeControlChars } from "../base/controlChars.ts";
import { hideSecrets } from "../base/hideSecrets.ts";
import { textOf, type Message } from "../base/message.ts";

export interface StandardStreams {
  readonly stdin: Readable;
  readonly stdout: Writable & { readonly isTTY?: boolean };
  readonly stderr: Writable & { readonly isTTY?: boolean };
}

/** MCP runs several commands at once, each with streams of its own. */
export const redirectedStreams = new AsyncLocalStorage<StandardStreams>();

export function streams(): StandardStreams {
  return redirectedStreams.getStore() ?? process;
}

/** Prints to stderr, with secrets hidden and control characters escaped. */
export function warn(message: Message): void {
  streams().stderr.write(`lanekeeper: ${escapeControlChars(hideSecrets(textOf(message)))}\n`);
}
