/** Turns pseudonyms, which all look alike, into `‹dc 1›` or `‹server 2›`. It gets only what is redacted already. */
import { t } from "../../base/message.ts";
import { isServer, shownDatacenter } from "../../view/members/datacenters.ts";
import { memberName, type PoolView } from "../../view/pool/poolView.ts";

const PSEUDONYM = /\bx[0-9a-f]{8}\b/g;

export function withReadableNames(text: string, views: readonly PoolView[]): string {
  const nouns = nounsIn(views);
  const counts = new Map<string, number>();
  const names = new Map<string, string>();
  for (const pseudonym of new Set(text.match(PSEUDONYM))) {
    const noun = nouns.get(pseudonym) ?? t`hidden`;
    const count = (counts.get(noun) ?? 0) + 1;
    counts.set(noun, count);
    names.set(pseudonym, `‹${noun} ${count}›`);
  }

  const readable = text.replace(PSEUDONYM, (pseudonym) => names.get(pseudonym) ?? pseudonym);
  const pairs = [...names]
    .filter(([pseudonym]) => nouns.has(pseudonym))
    .map(([pseudonym, name]) => `${name} = ${pseudonym}`);
  return pairs.length === 0 ? readable : `${readable}\n${t`Names in the recording: ${pairs.join(", ")}.`}\n`;
}

function nounsIn(views: readonly PoolView[]): Map<string, string> {
  const nouns = new Map<string, string>();
  for (const view of views)
    for (let id = 0; id < view.count; id += 1) {
      const [node = ""] = memberName(view, id).split(".");
      nouns.set(node, isServer(view, id) ? t`server` : t`member`);
      nouns.set(shownDatacenter(view, id), t`dc`);
    }
  return nouns;
}
