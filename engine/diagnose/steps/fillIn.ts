/** Puts the names of one log message into the sentences that the catalog has for it. */
import { msg, type Message } from "../../base/message.ts";
import { hasRaft, poolKindOf, type ProductId } from "../../base/products.ts";
import type { CatalogEntry, Cause, Match } from "../catalog/entry.ts";
import { isEffect } from "../evidence/failure.ts";
import { membersPath } from "../evidence/pods.ts";
import { ownReasonOf } from "../input/logs/failures.ts";
import type { LogMessageGroup } from "../input/logs/messageGroups.ts";
import { inWordsOf, OF_PRODUCT, sentenceOf, usuallyOfError } from "./placeholders.ts";

export interface Filled<Of extends CatalogEntry | Cause> {
  readonly of: Of;
  readonly means: Message;
  readonly todo: Message;
}

/** Explains a message group. A named cause's advice replaces the entry's, unless that says to copy Raft's folder. */
export function adviceFor(group: LogMessageGroup): {
  readonly entry: Filled<CatalogEntry> | undefined;
  readonly causes: readonly Filled<Cause>[];
} {
  const filled = group.causes.map((cause) => fillIn(cause, group));
  const entry = group.match && fillIn(group.match, group);
  const todo = /\{(?:copy|save)Raft\}/.test(entry?.of.todo ?? "") ? undefined : filled[0]?.todo;
  return { entry: entry && { ...entry, todo: todo ?? entry.todo }, causes: filled };
}

/** What usually leads to these messages. The reason inside a line says more than its entry. */
export function usuallyOf(group: LogMessageGroup): Message {
  const { match, causes, failure, first } = group;
  const kind = writerOf(group);
  const reason = causes[0]?.of;
  // "==> EOF" at the end of a start.
  const isBareError = match === undefined && first.text.startsWith("==> ");

  if (reason?.usually !== undefined) return inWordsOf(kind, reason.usually);
  if (reason !== undefined && (failure !== undefined || isBareError || !isEffect(reason.fails)))
    return usuallyOfError(reason.fails, kind);

  // An error of the network is no failure if the other end called. The entry then knows more about it.
  if (match?.of.usually !== undefined) return inWordsOf(kind, match.of.usually);
  return ownReasonOf(group) === "" ? usuallyOfError(match?.of.fails?.(match.names)?.error, kind) : "";
}

/** Rings and Alertmanager write alike, and any program may write the lines of Serf's library. */
function writerOf({ first: { product, logger }, match, program = "memberlist" }: LogMessageGroup): ProductId {
  if (match?.of.saidBy === "Nomad") return "nomad";
  // Before they named their loggers, both wrote Raft's lines alike.
  if (match?.of.saidBy === "Raft" && logger === "" && hasRaft(program)) return program;
  if (product === "serf") return program === "serf" || program === "alertmanager" ? program : "memberlist";
  return poolKindOf(program) === product ? program : product;
}

/** For data that a member can't read, in a pool without gossip keys. */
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
      OF_PRODUCT[name]?.(kind, [group.first.text, ...group.first.more].join(" ")) ??
      (name.startsWith("url") ? addressInUrl(found) : found)
    );
  };
  const todo = of.blamesKey && poolKindOf(kind) === "ring" ? findSender(kind) : sentenceOf(of.todo, valueOf);
  return { of, means: sentenceOf(of.means, valueOf), todo };
}

/** `10.2.0.1%3A4648` as it was typed. Anything that is no address stays as the log has it. */
function addressInUrl(text: string): string {
  const typed = text.replace(/%3A/gi, ":").replace(/%5B/gi, "[").replace(/%5D/gi, "]");
  return /^[\w.:[\]-]+$/.test(typed) ? typed : text;
}
