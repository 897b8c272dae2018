/**
 * Reports a peer that is cut off because it has another gossip key or memberlist label: it refuses the one that the other
 * peers accept from us, and none of them lists it as running.
 *
 * This is for pools without Raft, such as Loki's. There the user gives the address of each peer (`named`), and each address
 * yields a `view`: the member list as that peer has it. `reporters[0]` is that peer, with the `problem` that we have in
 * asking it, if any. The result is a `Reason` (a problem for the health report) that says "10.0.0.3 runs, but is cut off:
 * it refuses the gossip key that the other peers accept."
 */
import { withPort } from "../../base/hostPort.ts";
import { msg } from "../../base/message.ts";
import type { Refused } from "../../view/kinds/kindRow.ts";
import { refusalSentence, refusedIn, runningPeers } from "../../view/members/namedPeers.ts";
import { peerName } from "../../view/pool/peerName.ts";
import { compareSecret } from "../../view/text/peerSteps.ts";
import { isByGossip } from "../../view/members/poolFacts.ts";
import type { Gap } from "../../view/report/inputs.ts";
import { productIn } from "../../view/members/ringRoles.ts";
import { SETTLED_MS } from "../../view/members/timings.ts";
import type { NamedHost } from "../../view/pool/poolView.ts";
import type { WholeCluster } from "../../view/cluster/wholeCluster.ts";
import type { Reason } from "../reason.ts";
import { aliasesOf, allRows, currentLists, hasJustChanged, isPlaceOfPeer, type Lists } from "./peerLists.ts";

interface Refusing extends Pick<NamedHost, "host" | "port"> {
  readonly ips: readonly string[];
  /** The refusing address, spelled as in the other problems about it, so that this one can replace them. */
  readonly source: string;
  readonly refuses: Refused;
}

/** Checks the addresses that have answered before (`cluster.pools`), and those that never have (`gaps`). */
export function refusingPeers(cluster: WholeCluster, gaps: readonly Gap[]): Reason[] {
  const current = currentLists(cluster);
  // Only a peer that answers us by gossip proves that our key and label are the right ones.
  const [first, ...others] = (current?.views ?? []).filter(
    (view) => isByGossip(view) && view.reporters[0]?.problem === undefined,
  );
  if (current === undefined || first === undefined) return [];

  const lists: Lists = { ...current, views: [first, ...others] };
  const all = [
    ...cluster.pools.flatMap(
      ({
        view: {
          named,
          reporters: [own],
        },
      }): Refusing | [] => {
        const refuses = refusedIn(own?.problem);
        if (named === undefined || own === undefined || refuses === undefined) return [];
        return { ...named, ips: named.addresses.map(({ ip }) => ip), source: own.address, refuses };
      },
    ),
    ...gaps.flatMap(({ named, subject, refuses }): Refusing | [] => {
      if (named === undefined || refuses === undefined || subject?.kind !== "source") return [];
      return isPlaceOfPeer(named, lists.views)
        ? { ...named, ips: [named.host], source: subject.address, refuses }
        : [];
    }),
  ];
  return all.flatMap((peer) => cutOff(peer, lists));
}

function cutOff({ host, port, ips, source, refuses }: Refusing, lists: Lists): Reason[] {
  const isThere = (row: { readonly ip: string; readonly port: number }): boolean =>
    ips.includes(row.ip) && row.port === port;
  if (lists.views.some((view) => runningPeers(view).some(isThere))) return [];

  const rows = allRows(lists).filter(isThere);
  const who = lists.views.some(({ named }) => named?.host === host) ? withPort(host, port) : host;
  return [
    {
      kind: "peersApart",
      subject: { kind: "sides", datacenters: [] },
      names: refuses === "key" ? rows.map(peerName) : [],
      aliases: [source, host, ...aliasesOf(rows)],
      sentence: refusalSentence(who, refuses),
      label: msg`${who} cut off`,
      // Only a warning at first: during the rollout of a new label or key, the peer may just be restarting.
      effect: { check: "network", status: hasJustChanged(rows, lists, SETTLED_MS) ? "warning" : "error" },
      step: compareSecret(productIn(lists.views[0]), who, refuses),
    },
  ];
}
