/** Finds where Jsonnet or a program sets up gossip. Such code is never run, so it is only reported as unread. */
import { t } from "../../base/message.ts";
import type { UnreadLocation } from "../model/facts.ts";
import type { SourceText } from "../model/source.ts";
import { withoutCommentLines } from "./shell.ts";

/** A join list as a key or as a flag. */
const JOIN =
  /\b(?:(?:retry|start)_?join(?:_?wan)?|join_members)\\?["']?\]?[ \t]*[:=](?!=)|-(?:retry-join|memberlist\.join|cluster\.peer)\b/i;
/** The libraries of Loki, Mimir, Tempo and Cortex bring a ring with them. */
const RING_LIBRARY = /\bimport[ \t]*["'][^"'\n]{0,200}\b(?:loki|mimir|tempo|cortex)\.libsonnet|\bmemberlist/;
/** Paths of tests and third-party libraries, which deploy nothing by themselves. */
export const NOT_DEPLOYED = /(?:^|\/)(?:vendor|site-packages|tests?|spec)\/|[._](?:test|spec)\.\w+$|\.d\.ts$/;

export function mentionsJoin(text: string): boolean {
  return JOIN.test(text);
}

export function unreadCode(source: SourceText): UnreadLocation[] {
  if (NOT_DEPLOYED.test(source.path)) return [];
  const text = withoutCommentLines(source.text);
  const isJsonnet = source.path.endsWith("sonnet");
  const found = JOIN.exec(text) ?? (isJsonnet ? RING_LIBRARY.exec(text) : null);
  if (found === null) return [];
  const what = isJsonnet ? t`Jsonnet isn't evaluated` : t`a program sets this join list`;
  const at = source.where(found.index, found.index + found[0].length);
  return [mentionsJoin(text) ? { at, what, join: "computed" } : { at, what }];
}
