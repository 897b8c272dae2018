/** Memberlist's user messages, which carry Serf's messages, in words. */
import { unreachable } from "../../../engine/base/assert.ts";
import { decodeSerfMessage } from "../../../engine/protocol/serf/messages.ts";

/** A Serf message as `leave n2 @5`; other bytes as their count. */
export function wordsOfUserMessage(payload: Uint8Array): string {
  const message = decodeSerfMessage(payload);
  if (!message.ok) return `user ${payload.length} bytes`;
  const { value } = message;
  switch (value.kind) {
    case "join":
      return `join ${value.node} @${value.time}`;
    case "leave":
      return `leave ${value.node} @${value.time}${value.prune ? " prune" : ""}`;
    case "userEvent":
      return `event ${value.name} @${value.time}`;
    case "query":
      return `query ${value.name} @${value.time}`;
    case "queryResponse":
      return `answer of ${value.from} @${value.time}`;
    case "relay":
      return `relay to ${value.node}: ${wordsOfUserMessage(value.message)}`;
    default:
      return unreachable(value);
  }
}
