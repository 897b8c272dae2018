/** The words for servers that have left, and without which too many run for one cluster, but too few for two. */
import { listed, msg, type Message } from "../../base/message.ts";
import { raftProductOf, type PoolKind } from "../../base/products.ts";
import { quoteIfNeeded } from "../../base/shell.ts";
import type { Step } from "../kinds/reportParts.ts";

export function twoSetsSentence(left: readonly string[]): Message {
  return msg`With ${listed(left)}, which left, the servers are enough for two clusters that have merged.`;
}

/** Pruning would also hide a merge, so the condition comes first. */
export function ifReplaced(left: readonly string[], kind: PoolKind): Step {
  const { forceLeave } = raftProductOf(kind).commands;
  const count = left.length;
  return [
    {
      text: msg`Check that every listed server is yours. If one isn't, copy Raft's folder on every server, now.`,
    },
    {
      text: msg`If all are, and you have replaced ${listed(left)}, remove the old ${count}{name|names} on one of those servers:`,
      // Stays English, since a shell command must not be translated.
      commands: left.map(
        (name) => `${forceLeave} -prune ${name.startsWith("-") ? "-- " : ""}${quoteIfNeeded(name)}`,
      ),
    },
  ];
}
