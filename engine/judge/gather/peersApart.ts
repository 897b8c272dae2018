/**
 * Detects a split in a pool without Raft, such as Loki's: its peers all answer us, but don't all list each other.
 *
 * The user gives the address of each peer, and each address yields a `view`: the member list as that peer has it. Most such
 * pools forget a failed member, so a split may show only when the lists are compared. If loki-0 and loki-1 list each other,
 * and loki-2 lists only itself, the result is a `Reason` (a problem for the health report) that says "loki-2 runs, but is
 * cut off from the other peers."
 */
import { listed, msg, type Message } from "../../base/message.ts";
import { namedPeers, runningPeers } from "../../view/members/namedPeers.ts";
import { compareNames } from "../../view/text/nameOrder.ts";
import { peerName } from "../../view/pool/peerName.ts";
import { reconnectPeers } from "../../view/text/peerSteps.ts";
import { hostOf, productIn } from "../../view/members/ringRoles.ts";
import { SETTLED_MS } from "../../view/members/timings.ts";
import type { MemberRow, PoolView } from "../../view/pool/poolView.ts";
import type { WholeCluster } from "../../view/cluster/wholeCluster.ts";
import type { Reason } from "../reason.ts";
import { aliasesOf, allRows, currentLists, hasJustChanged, runsIn } from "./peerLists.ts";

export function peersApart(cluster: WholeCluster): Reason[] {
  const lists = currentLists(cluster);
  if (lists === undefined || lists.views.length < 2) return [];

  const { views } = lists;
  const peers = views.flatMap(answererOf);
  const apart = mostMissed(peers, views);
  if (apart.length === 0) return [];

  // The lists are read at different moments, so they differ while a peer starts or stops. A new difference is only a
  // warning.
  const rows = allRows(lists).filter(({ address }) => apart.some((peer) => peer.address === address));
  const isNew = hasJustChanged(rows, lists, SETTLED_MS);

  const names = [...new Set(apart.map(peerName).map(hostOf))].sort(compareNames);
  const who = listed(names);
  const areAll = apart.length === peers.length;
  const sides = twoSides(views);
  const pair = areAll || sides !== undefined ? undefined : brokenPairs(apart, views);
  const sentence = areAll
    ? msg`${who} run, but don't all list each other.`
    : (pair?.sentence ??
      msg`${who} ${names.length}{runs, but is|run, but are} cut off from the other peers.`);
  return [
    {
      kind: "peersApart",
      subject: { kind: "sides", datacenters: [] },
      aliases: aliasesOf(views.flatMap((view) => runningPeers(view))),
      sentence:
        sides === undefined
          ? sentence
          : msg`The pool is split in two: ${sides[0]} on one side, ${sides[1]} on the other.`,
      label: sides === undefined ? (pair?.label ?? msg`${who} cut off`) : msg`split in two`,
      effect: { check: "network", status: isNew ? "warning" : "error" },
      step: reconnectPeers(
        productIn(views[0]),
        sides?.[1] ?? (areAll || pair ? msg`each peer` : who),
        apart[0]?.port,
      ),
    },
  ];
}

/**
 * If a split has made a hash ring unusable, gives the ring's problem the label and the advice (`step`) of the split. The
 * ring's alert fires sooner than the split's, and should already point to the cause.
 */
export function withSplitAsCause(reason: Reason): Reason {
  const { kind, label, step } = reason.explainedBy ?? {};
  const isOfRing = reason.kind === "ringUnusable" || reason.kind === "ownerlessPartition";
  if (!isOfRing || kind !== "peersApart" || label === undefined) return reason;
  return { ...reason, label, step };
}

/**
 * The names on each side, the larger side first, if the peers form exactly two groups of at least two. Two peers are on
 * the same side only if each lists the other, because one side may drop the other much later than the reverse.
 */
function twoSides(views: readonly PoolView[]): readonly [Message, Message] | undefined {
  const asked = views.flatMap((view) => answererOf(view).map((peer) => ({ view, peer })));
  const groups = asked.map((one) => {
    const mutual = asked.filter((other) => runsIn(one.view, other.peer) && runsIn(other.view, one.peer));
    return [...new Set(mutual.map(({ peer }) => hostOf(peerName(peer))))].sort(compareNames);
  });

  const distinct = [...new Map(groups.map((names) => [names.join(), names])).values()];
  const [a = [], b = [], third] = distinct.sort((one, other) => other.length - one.length);
  const areTwo = third === undefined && b.length > 1 && !a.some((name) => b.includes(name));
  return areTwo ? [listed(a), listed(b)] : undefined;
}

/**
 * Early in a cut, loki-2 may have given up loki-0, while nobody has given up loki-2 yet. So one list that lacks a peer
 * doesn't say which of the two is cut off. Undefined if several lists lack it, or it lists nobody else itself.
 */
function brokenPairs(apart: readonly MemberRow[], views: readonly PoolView[]) {
  const lacking = apart.map((peer) => views.filter((view) => lacks(view, peer)));
  const isAlone = ({ address }: MemberRow): boolean =>
    views.some((view) => runningPeers(view).every((peer) => peer.address === address));
  if (lacking.some(({ length }) => length > 1) || apart.every(isAlone)) return undefined;

  const pairs = [...new Set(lacking.flat())].map((view) => {
    const [asked, ...others] = answererOf(view);
    const lister = asked === undefined || others.length > 0 ? view.info.name : hostOf(peerName(asked));
    const missed = apart.filter((peer) => lacks(view, peer)).map((peer) => hostOf(peerName(peer)));
    return msg`${lister} doesn't list ${listed([...new Set(missed)].sort(compareNames))}`;
  });
  return {
    sentence: msg`${listed(pairs)}, although they all run. That doesn't show yet which is cut off.`,
    label: msg`peers' lists differ`,
  };
}

function lacks(view: PoolView, peer: MemberRow): boolean {
  return !runsIn(view, peer) || isForgottenBy(view, peer);
}

/** The peers that the most lists lack: the smaller side of a split, or all if the sides are equal. */
function mostMissed(peers: readonly MemberRow[], views: readonly PoolView[]): MemberRow[] {
  const misses = peers.map((peer) => views.filter((view) => lacks(view, peer)).length);
  const most = Math.max(1, ...misses);
  return peers.filter((_, at) => misses[at] === most);
}

/**
 * The peer that gave this list. If the answer doesn't say, it is the peer at the address that the user gave. Behind a
 * tunnel there is none, so all running peers in the list are returned.
 */
function answererOf(view: PoolView): readonly MemberRow[] {
  const asked = runningPeers(view).filter(({ id }) => id === view.reporters[0]?.member);
  return [asked, namedPeers(view)].find(({ length }) => length > 0) ?? runningPeers(view);
}

/**
 * Whether the peer at the view's address, say loki-0, has dropped another peer, loki-2, although loki-2 answers us and has
 * been running for `SETTLED_MS`.
 *
 * `runsIn` misses this if the pool is read by gossip, because the view then combines the lists of all members that we
 * asked. So this looks at the list of loki-0 alone, which is `reporters[0]`.
 */
function isForgottenBy(view: PoolView, { address }: MemberRow): boolean {
  const [own] = view.reporters;
  if (own === undefined || own.problem !== undefined) return false;

  const { id = 0, stateSinceMs = Infinity } =
    runningPeers(view).find((peer) => peer.address === address) ?? {};
  const isAnswering = view.reporters.some(({ member, problem }) => member === id && problem === undefined);
  return isAnswering && !own.states[id] && own.answeredAtMs > stateSinceMs + SETTLED_MS;
}
