/**
 * Turns the catalog's templates for a log message into finished sentences, for `lanekeeper diagnose` and `explain`.
 *
 * The catalog (`../catalog`) has an "entry" for each known kind of message, and a "cause" for each known reason inside
 * a message, such as "connection refused". A "group" is all messages with the same entry and the same causes.
 *
 *     message    Member 'web-3' part of wrong datacenter 'ams'
 *     template   The datacenter names differ: {member} is in {datacenter}.
 *     result     The datacenter names differ: web-3 is in ams.
 */
import { msg, type Message } from "../../base/message.ts";
import { hasRaft, poolKindOf, type ProductId } from "../../base/products.ts";
import type { CatalogEntry, Cause, Match } from "../catalog/entry.ts";
import { isEffect } from "../evidence/failure.ts";
import { membersPath } from "../evidence/pods.ts";
import { ownReasonOf } from "../input/logs/failures.ts";
import type { LogMessageGroup } from "../input/logs/messageGroups.ts";
import { inWordsOf, OF_PRODUCT, sentenceOf, usuallyOfError } from "./placeholders.ts";

/** An entry or a cause (`of`), with its two texts filled in: what the message means, and what to do about it. */
export interface Filled<Of extends CatalogEntry | Cause> {
  readonly of: Of;
  readonly means: Message;
  readonly todo: Message;
}

/**
 * Fills in the entry and the causes of a group. The first cause's advice replaces the entry's, because it is more
 * specific. The exception is an entry that says to copy Raft's folder: that advice protects data, so it always stays.
 */
export function adviceFor(group: LogMessageGroup): {
  readonly entry: Filled<CatalogEntry> | undefined;
  readonly causes: readonly Filled<Cause>[];
} {
  const filled = group.causes.map((cause) => fillIn(cause, group));
  const entry = group.match && fillIn(group.match, group);
  const todo = /\{(?:copy|save)Raft\}/.test(entry?.of.todo ?? "") ? undefined : filled[0]?.todo;
  return { entry: entry && { ...entry, todo: todo ?? entry.todo }, causes: filled };
}

/**
 * The sentence about what usually leads to these messages, or "". The cause inside the line, such as "i/o timeout", is
 * preferred to the entry for the line as a whole.
 */
export function usuallyOf(group: LogMessageGroup): Message {
  const { match, causes, failure, first } = group;
  const kind = writerOf(group);
  const reason = causes[0]?.of;
  // An error without any context, such as the "==> EOF" with which an agent's start fails.
  const isBareError = match === undefined && first.text.startsWith("==> ");

  if (reason?.usually !== undefined) return inWordsOf(kind, reason.usually);
  if (reason !== undefined && (failure !== undefined || isBareError || !isEffect(reason.fails)))
    return usuallyOfError(reason.fails, kind);

  // The line gives a reason that the catalog doesn't know. Say nothing, since the usual causes might contradict it.
  if (ownReasonOf(group) !== "") return "";

  // Here the line has no cause, or a network error that wasn't recorded as a failed call of this agent, as on an
  // incoming connection. The entry explains such a line better than the error does.
  if (match?.of.usually !== undefined) return inWordsOf(kind, match.of.usually);
  return usuallyOfError(match?.of.fails?.(match.names)?.error, kind);
}

/**
 * The product that wrote the message, so that the advice names the right settings and commands. The line's format
 * (`product`) often can't tell: Loki, Mimir, Tempo and Alertmanager log alike, and any program may log the lines of the
 * Serf library. `program`, which is guessed from the whole text, then decides.
 */
function writerOf({ first: { product, logger }, match, program = "memberlist" }: LogMessageGroup): ProductId {
  if (match?.of.saidBy === "Nomad") return "nomad";
  // Old versions of Consul and Nomad log Raft's lines without a logger name, so both look the same.
  if (match?.of.saidBy === "Raft" && logger === "" && hasRaft(program)) return program;
  if (product === "serf") return program === "serf" || program === "alertmanager" ? program : "memberlist";
  return poolKindOf(program) === product ? program : product;
}

/**
 * Replaces the advice about gossip keys for products such as Loki, where unreadable gossip has other causes than a key.
 */
function findSender(kind: ProductId): Message {
  return msg`Look for that address on the page ${membersPath(kind)}. If it is there, the sender may be a member of this ring: older versions of Tempo and Cortex write bursts of such lines during a rollout. If it isn't, find out what runs there, and remove this ring's names from its join addresses.`;
}

function fillIn<Of extends CatalogEntry | Cause>(
  { of, names }: Match<Of>,
  group: LogMessageGroup,
): Filled<Of> {
  const kind = writerOf(group);
  const valueOf = (name: string): Message => {
    const found = names[name]?.trim() ?? "";
    return (
      OF_PRODUCT[name]?.(kind, [group.first.text, ...group.first.more].join(" "), names) ??
      (name.startsWith("url") ? addressInUrl(found) : found)
    );
  };
  const todo = of.blamesKey && poolKindOf(kind) === "ring" ? findSender(kind) : sentenceOf(of.todo, valueOf);
  return { of, means: sentenceOf(of.means, valueOf), todo };
}

/** Decodes an address from a URL: `10.2.0.1%3A4648` becomes `10.2.0.1:4648`. Other text is returned unchanged. */
function addressInUrl(text: string): string {
  const typed = text.replace(/%3A/gi, ":").replace(/%5B/gi, "[").replace(/%5D/gi, "]");
  return /^[\w.:[\]-]+$/.test(typed) ? typed : text;
}
