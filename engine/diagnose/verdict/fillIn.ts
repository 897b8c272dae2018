/** Puts the names of one log message into the sentences that the catalog has for it. */
import { msg, type Message, type Sentence } from "../../base/message.ts";
import { CONSUL, hasRaft, NOMAD, PRODUCTS, raftProductOf, type RaftProduct } from "../../base/products.ts";
import type { CatalogEntry, Cause } from "../catalog/entry.ts";
import type { Match } from "../catalog/lookup.ts";
import type { LogMessage, MessageGroup } from "../input/messageGroups.ts";
import { stepForMergedRaft } from "./firstStep.ts";
import { listPeers } from "./checks.ts";
import { replaceKey } from "./healthSteps.ts";
import { ownAddress, setting } from "./layerSteps.ts";
import { copyIfSo } from "./steps.ts";

export interface Filled<Of extends CatalogEntry | Cause> {
  readonly of: Of;
  readonly means: Message;
  readonly todo: Message;
}

/** What a group of messages means and what to do. A cause that the message names beats an entry's guess, but never the copy of Raft. */
export function adviceFor({ match, causes, first }: MessageGroup): {
  readonly entry: Filled<CatalogEntry> | undefined;
  readonly causes: readonly Filled<Cause>[];
} {
  const filled = causes.map((cause) => fillIn(cause, first));
  const entry = match && fillIn(match, first);
  const todo = /\{(?:copy|save)Raft\}/.test(entry?.of.todo ?? "") ? undefined : filled[0]?.todo;
  return { entry: entry && { ...entry, todo: todo ?? entry.todo }, causes: filled };
}

/** A line that doesn't show whether Consul or Nomad wrote it gets the words of both. */
function ofRaft(words: (product: RaftProduct) => string | number): (kind: Writer) => Message {
  return (kind) =>
    hasRaft(kind) ? String(words(raftProductOf(kind))) : msg`${words(CONSUL)} (Nomad: ${words(NOMAD)})`;
}

type Writer = LogMessage["product"];

/** The placeholders that differ by product. */
export const OF_PRODUCT: Readonly<Partial<Record<string, (kind: Writer) => Message>>> = {
  /** The first safe step where two clusters share a Raft. `copyRaft` is its beginning, after a condition. */
  saveRaft: stepForMergedRaft,
  copyRaft: copyIfSo,
  ownAddress: (kind) => ownAddress(kind, PRODUCTS[kind].gossipPort),
  replaceKey,
  listPeers,
  removePeer: (kind) => raftProductOf(kind).raft.removePeer,
  rpcPort: ofRaft(({ raft }) => raft.port),
  httpPort: ofRaft(({ api }) => api.ports.http),
  httpsPort: ofRaft(({ api }) => api.ports.https),
  // Any program may write the lines of Serf's library.
  joinSetting: (kind) => setting(kind === "serf" ? "unknown" : kind, "join"),
  bindSetting: (kind) => setting(kind === "serf" ? "unknown" : kind, "bind"),
  gossipPort: (kind) =>
    kind === "serf" ? msg`8301 for Consul, 4648 for Nomad, 7946 for others` : `${PRODUCTS[kind].gossipPort}`,
};

function fillIn<Of extends CatalogEntry | Cause>(
  { of, names }: Match<Of>,
  { product }: LogMessage,
): Filled<Of> {
  const kind = "saidBy" in of && of.saidBy === "Nomad" ? "nomad" : product;
  const valueOf = (name: string): Message => {
    const found = names[name]?.trim() ?? "";
    return OF_PRODUCT[name]?.(kind) ?? (name.startsWith("url") ? addressInUrl(found) : found);
  };
  const todo = (product === "ring" ? of.todoInRing : undefined) ?? of.todo;
  return { of, means: sentenceOf(of.means, valueOf), todo: sentenceOf(todo, valueOf) };
}

/** `{from}`, `{from|A program}`, or `{member}{old}` for whichever the message has. */
const PLACEHOLDER = /(?:\{\w+(?:\|[\w ]+)?\})+/g;

/** A text of the catalog as a sentence; `valueOf` gives what a message has under a name. */
export function sentenceOf(text: string, valueOf: (name: string) => Message = () => ""): Sentence {
  const args: Message[] = [];
  const pattern = text.replace(PLACEHOLDER, (placeholder) => {
    const [names = "", otherwise] = placeholder.slice(1, -1).split("|");
    const found = names
      .split("}{")
      .map(valueOf)
      .find((value) => value !== "");
    args.push(
      found ?? (otherwise === undefined ? msg`(not in this line)` : { pattern: otherwise, args: [] }),
    );
    return `{${args.length - 1}}`;
  });
  return { pattern, args };
}

/** `10.2.0.1%3A4648` as it was typed. Anything that is no address stays as the log has it. */
function addressInUrl(text: string): string {
  const typed = text.replace(/%3A/gi, ":").replace(/%5B/gi, "[").replace(/%5D/gi, "]");
  return /^[\w.:[\]-]+$/.test(typed) ? typed : text;
}
