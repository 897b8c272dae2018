/** Gathers what one look has shown, and joins pings with what the watched pools show. */
import { joinMessages, msg, type Message } from "../base/message.ts";
import { clockText } from "../view/formatting.ts";
import type { EarlierPings, Examined } from "../view/report/inputs.ts";
import type { Seen } from "../view/seen.ts";
import { areOneCut } from "../view/subject.ts";
import type { WholeCluster } from "../view/wholeCluster.ts";
import { ofDown, ofFinding, type Gathered, type Reason } from "./reason.ts";
import { rate } from "./severity.ts";

export function gatherExamined({ findings, seen, gaps }: Examined): Gathered {
  return { reasons: [...findings.map((finding) => ofFinding(finding)), ...ofDown(seen), ...gaps], seen };
}

/** Pings that have just ended speak for the cluster's own pool, and the watch for all else. */
export function withPings(watched: Gathered, pinged: Gathered, { own, pools }: WholeCluster): Gathered {
  const isNew = ({ kind }: Reason): boolean => !pinged.reasons.some((each) => each.kind === kind);
  const adds = (reason: Reason): boolean => {
    const { kind, pool, finding } = reason;
    if (kind === "merge" && isNew(reason)) return true;
    if (pool === undefined) return kind === "offWan" || (kind === "failed" && isNew(reason));
    if (pool === own) return false;
    return finding === undefined ? kind === "gap" || isNew(reason) : pool.info.poolType !== own.info.poolType;
  };

  return {
    reasons: [...pinged.reasons, ...watched.reasons.filter(adds)],
    seen: pools.length === 1 ? pinged.seen : withFederation(pinged.seen, watched.seen),
  };
}

/** A cut that an API's list shows too is one problem. The pings speak for it, unless the list is surer. */
export function withLinks({ reasons, seen }: Gathered, links: Examined | undefined): Gathered {
  if (links === undefined) return { reasons, seen };
  const isAmong = (others: readonly Reason[], one: Reason): boolean =>
    others.some(
      (other) => other.finding?.kind === one.finding?.kind && areOneCut(other.subject, one.subject),
    );

  const pinged = links.findings.map((finding) => ofFinding(finding));
  const kept = reasons.filter(
    (reason) => reason.finding?.certainty !== "possible" || !isAmong(pinged, reason),
  );
  return {
    reasons: [...kept, ...pinged.filter((reason) => !isAmong(kept, reason)), ...links.gaps],
    seen: { ...seen, links: links.seen.links },
  };
}

function withFederation(own: Seen, all: Seen): Seen {
  const { poolTypes, remote, withoutClients } = all;
  const isRemote = ({ cluster }: { readonly cluster: string }): boolean => remote.includes(cluster);
  const servers = [...own.servers.filter((each) => !isRemote(each)), ...all.servers.filter(isRemote)];
  const down = [...own.down, ...all.down.filter(isRemote)];
  return { ...own, poolTypes, remote, withoutClients, servers, down };
}

/**
 * Pings see more than a watch, so what they found rules out an all-clear. It may have been mended since, so it is only
 * a warning, and gives way to what the watch sees now, except in the Network row.
 */
export function withEarlierPings(
  { reasons, seen }: Gathered,
  { atMs, pools, skipped }: EarlierPings,
): Gathered {
  const dated = (text: Message): Message => msg`Checked at ${clockText(atMs)}: ${text}`;
  const found = pools.flatMap((pool) => rate(gatherExamined(pool)).problems);

  const doubts = found
    .filter(({ check }) => check === "network" || reasons.length === 0)
    .map(({ check, status, subject, label, sentence }): Reason => ({
      kind: "doubt",
      tone: status === "error" ? "trouble" : "doubt",
      subject,
      label: msg`${label} (at ${clockText(atMs)})`,
      sentence: dated(sentence),
      effect: { check, status: status === "error" ? "warning" : status },
      step: [{ text: msg`See the result of the check, below the picture.` }],
    }));

  const proofs = pools.flatMap(({ name, seen: { pinged } }) =>
    pinged === undefined ? [] : msg`${name}: ${pinged}`,
  );
  const isProved = skipped.length === 0 && proofs.length === pools.length;
  return {
    reasons: [...reasons, ...doubts],
    seen: { ...seen, pinged: isProved ? dated(joinMessages(proofs, "; ")) : undefined },
  };
}
