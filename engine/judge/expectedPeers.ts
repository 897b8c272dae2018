/**
 * Compares the peers that the user has named one by one with each other's lists. It finds those that are missing, and
 * those that run apart. A balancer or a tunnel is only a source, since no member advertises its address.
 */
import { ipOf, looksLikeIp, withPort } from "../base/hostPort.ts";
import { listed, msg } from "../base/message.ts";
import { hasForceLeave } from "../base/products.ts";
import { namedPeers, RESTART_MS, rowsOf, runningPeers, unnamedPeers } from "../view/namedPeers.ts";
import { compareNames } from "../view/nameOrder.ts";
import { reconnectPeers, startPeer } from "../view/peerSteps.ts";
import type { Gap } from "../view/report/inputs.ts";
import { hostOf, productIn } from "../view/ring.ts";
import { distinctDatacenters } from "../view/subject.ts";
import { SETTLED_MS } from "../view/timings.ts";
import { shownName, type MemberRow, type NamedHost, type PoolView } from "../view/view.ts";
import type { WholeCluster } from "../view/wholeCluster.ts";
import type { Reason } from "./reason.ts";
import { seenIn } from "./seenInPools.ts";

/** A source that doesn't answer. */
interface Silent extends Pick<NamedHost, "host" | "port"> {
  /** The address in the subject of its gaps. */
  readonly source: string;
  /** Its last answer, if it has ever given one. */
  readonly view?: PoolView;
}

/** The lists that are current. */
interface Lists {
  readonly views: readonly [PoolView, ...PoolView[]];
  readonly nowMs: number;
}

/** `gaps` has the sources that have never answered. */
export function expectedPeers({ pools }: WholeCluster, gaps: readonly Gap[]): Reason[] {
  const [first, ...others] = pools.filter(({ view, isStale }) => view.named !== undefined && !isStale);
  if (first === undefined) return [];

  const lists: Lists = { views: [first.view, ...others.map(({ view }) => view)], nowMs: first.nowMs };
  const silent: Silent[] = [
    ...pools.flatMap(({ view, isStale }) =>
      isStale && view.named ? { ...view.named, source: view.reporters[0]?.address ?? "", view } : [],
    ),
    ...gaps.flatMap(({ named, subject }) =>
      named && subject?.kind === "source" ? { ...named, source: subject.address } : [],
    ),
  ];
  return [...runningApart(lists), ...silent.flatMap((source) => missingAt(source, lists))];
}

function missingAt(silent: Silent, lists: Lists): Reason[] {
  const { host, port, source, view } = silent;
  const { views } = lists;
  const [peer] = view === undefined ? [] : namedPeers(view);
  const isMissing =
    view === undefined
      ? isPlaceOfPeer(silent, views)
      : peer !== undefined && !views.some((each) => runsIn(each, peer));
  if (!isMissing) return [];

  const isThere = ({ address, ip }: MemberRow): boolean => (peer ? address === peer.address : ip === host);
  const rows = views.flatMap((each) =>
    rowsOf(each)
      .filter((row) => isThere(row) && !runsIn(each, row))
      .slice(-1)
      .map((row) => ({ ...row, name: shownName(each, row.id) })),
  );
  const knownAs = rows.flatMap(({ name }) => [name, hostOf(name)]);

  // Serf remembers its dead, so they keep their names, and one of them is only a warning.
  const isRemembered = hasForceLeave(seenIn(views[0]).kind);
  const address = views.some(({ named }) => named?.host === host) ? withPort(host, port) : host;
  const name = isRemembered ? (knownAs[0] ?? address) : address;
  const mayRestart = lists.nowMs - (view?.reporters[0]?.answeredAtMs ?? -Infinity) < RESTART_MS.unannounced;
  const hasJustGone = isJustChanged(rows, lists, RESTART_MS.unannounced);

  return [
    {
      kind: "problem",
      subkind: "peerMissing",
      subject: {
        kind: "members",
        names: [name],
        datacenters: isRemembered ? distinctDatacenters(rows.map(({ datacenter }) => datacenter)) : [],
      },
      names: [name],
      aliases: [source, ...(isRemembered ? [] : knownAs)],
      sentence: msg`Peer ${name} is missing: it doesn't answer, and no other peer reaches it.`,
      label: msg`${name} missing`,
      tone: "trouble",
      effect: { check: "members", status: isRemembered || mayRestart || hasJustGone ? "warning" : "error" },
      step: startPeer(name),
    },
  ];
}

/** Whether an address that has never answered is named like those of peers, and can't be a running member's. */
function isPlaceOfPeer({ host, port }: Silent, views: readonly PoolView[]): boolean {
  const peers = views.flatMap((view) => (view.named && namedPeers(view).length > 0 ? view.named : []));
  const isAlike =
    peers.some((peer) => peer.port === port) ||
    (peers.length > 1 && peers.every((peer) => peer.host === host));

  // We don't know which member a host name stands for.
  return isAlike && !unnamedPeers(views).some((address) => !looksLikeIp(host) || ipOf(address) === host);
}

/** Names the peers that the most lists lack: the smaller side of a split, or all if the sides are equal. */
function runningApart(lists: Lists): Reason[] {
  const { views } = lists;
  const peers = views.flatMap((view) =>
    answererOf(view).map((peer) => ({
      ...peer,
      name: hostOf(shownName(view, peer.id)),
      misses: views.filter((other) => !runsIn(other, peer)).length,
    })),
  );
  const most = Math.max(1, ...peers.map(({ misses }) => misses));
  const apart = peers.filter(({ misses }) => misses === most);
  if (apart.length === 0) return [];

  // The lists are read at different moments, so they differ while a peer starts or stops.
  const rows = views.flatMap((view) =>
    rowsOf(view).filter(({ address }) => apart.some((peer) => peer.address === address)),
  );
  const isNew = isJustChanged(rows, lists, SETTLED_MS);

  const names = [...new Set(apart.map(({ name }) => name))].sort(compareNames);
  const who = listed(names);
  return [
    {
      kind: "split",
      subkind: "peersApart",
      subject: { kind: "sides", datacenters: [] },
      aliases: views
        .flatMap((view) => runningPeers(view).map(({ id }) => shownName(view, id)))
        .flatMap((name) => [name, hostOf(name)]),
      sentence:
        apart.length === peers.length
          ? msg`${who} run, but don't all list each other.`
          : msg`${who} ${names.length}{runs, but is|run, but are} cut off from the other peers.`,
      label: msg`${who} cut off`,
      effect: { check: "network", status: isNew ? "warning" : "error" },
      step: reconnectPeers(productIn(views[0]), who, apart[0]?.port),
    },
  ];
}

/** The peer that gave this list. If the page doesn't say, and it is behind a tunnel, any that it lists may have. */
function answererOf(view: PoolView): readonly MemberRow[] {
  const asked = runningPeers(view).filter(({ id }) => id === view.reporters[0]?.member);
  return [asked, namedPeers(view)].find(({ length }) => length > 0) ?? runningPeers(view);
}

function runsIn(view: PoolView, { address }: MemberRow): boolean {
  return runningPeers(view).some((peer) => peer.address === address);
}

function isJustChanged(rows: readonly MemberRow[], { nowMs }: Lists, withinMs: number): boolean {
  return rows.some(({ stateSinceMs }) => stateSinceMs > 0 && nowMs - stateSinceMs < withinMs);
}
