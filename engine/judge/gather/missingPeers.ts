/** The named peers that don't answer, and run in no list. A balancer or a tunnel is only a source: no member has its address. */
import { withPort } from "../../base/hostPort.ts";
import { msg } from "../../base/message.ts";
import { hasForceLeave } from "../../base/products.ts";
import {
  namedPeers,
  refusedIn,
  RESTART_MS,
  runningPeers,
  unnamedPeers,
} from "../../view/members/namedPeers.ts";
import { startPeer } from "../../view/report/peerSteps.ts";
import { lastAnswerMs } from "../../view/members/poolFacts.ts";
import type { Gap } from "../../view/report/inputs.ts";
import { productIn } from "../../view/members/ringRoles.ts";
import { distinctDatacenters } from "../../view/kinds/subject.ts";
import type { MemberRow, NamedHost, PoolView } from "../../view/pool/poolView.ts";
import type { WholeCluster } from "../../view/cluster/wholeCluster.ts";
import type { Reason } from "../reason.ts";
import {
  aliasesOf,
  allRows,
  currentLists,
  hasJustChanged,
  isPlaceOfPeer,
  runsIn,
  type Lists,
} from "./peerLists.ts";

interface Missing extends Pick<NamedHost, "host" | "port"> {
  /** The address in the subject of its source's gaps. */
  readonly source: string;
  /** What the others' lists have had at its address. */
  readonly rows: readonly MemberRow[];
  readonly answeredAtMs: number;
}

/** `gaps` has the sources that have never answered. */
export function missingPeers(cluster: WholeCluster, gaps: readonly Gap[]): Reason[] {
  const lists = currentLists(cluster);
  if (lists === undefined) return [];

  return [
    ...cluster.pools.flatMap(({ view, isStale }) => (isStale ? ofLostSource(view, lists) : [])),
    ...gaps.flatMap((gap) => ofUnreachedSource(gap, lists)),
  ];
}

function ofLostSource(last: PoolView, lists: Lists): Reason[] {
  const [peer] = namedPeers(last);
  if (refusedIn(last.reporters[0]?.problem) !== undefined) return [];
  if (last.named === undefined || peer === undefined || lists.views.some((view) => runsIn(view, peer)))
    return [];

  const source = last.reporters[0]?.address ?? "";
  const successor = successorOf(last, lists);
  if (successor !== undefined) return [replaced(source, last.named.host, successor)];

  const rows = allRows(lists).filter(({ address }) => address === peer.address);
  return [missing({ ...last.named, source, rows, answeredAtMs: lastAnswerMs(last) }, lists)];
}

function ofUnreachedSource({ named, subject, refuses }: Gap, lists: Lists): Reason[] {
  if (refuses !== undefined) return [];
  if (named === undefined || subject?.kind !== "source" || !isPlaceOfPeer(named, lists.views)) return [];

  const rows = allRows(lists).filter((row) => row.ip === named.host && !runsIn(lists.views[0], row));
  return [missing({ ...named, source: subject.address, rows, answeredAtMs: -Infinity }, lists)];
}

/** A peer that has joined since the lost one's `last` answer, if the cluster is as large again as it was then. */
function successorOf(last: PoolView, { views }: Lists): MemberRow | undefined {
  const running = runningPeers(views[0]);
  if (running.length < runningPeers(last).length) return undefined;

  const unnamed = unnamedPeers(views);
  return running.find((peer) => unnamed.includes(peer.address) && !runsIn(last, peer));
}

function missing({ host, port, source, rows, answeredAtMs }: Missing, lists: Lists): Reason {
  const address = lists.views.some(({ named }) => named?.host === host) ? withPort(host, port) : host;
  const mayBeRestarting =
    lists.nowMs - answeredAtMs < RESTART_MS.unannounced ||
    hasJustChanged(rows, lists, RESTART_MS.unannounced);

  // Serf remembers its dead, so they keep their names, and one of them is only a warning.
  const isRemembered = hasForceLeave(productIn(lists.views[0]));
  const { name = address, datacenter = "" } = (isRemembered ? rows.at(-1) : undefined) ?? {};

  return {
    kind: "peerMissing",
    subject: { kind: "members", names: [name], datacenters: distinctDatacenters([datacenter]) },
    names: [name],
    aliases: [source, ...(isRemembered ? [] : aliasesOf(rows))],
    sentence: msg`Peer ${name} is missing: it doesn't answer, and no other peer reaches it.`,
    label: msg`${name} missing`,
    tone: "trouble",
    effect: { check: "members", status: isRemembered || mayBeRestarting ? "warning" : "error" },
    step: startPeer(name),
  };
}

function replaced(source: string, host: string, { ip }: MemberRow): Reason {
  return {
    kind: "peerReplaced",
    aliases: [source],
    sentence: msg`${ip} has taken the place of ${host}.`,
    label: msg`${host} replaced`,
    step: [{ text: msg`Give Lanekeeper the address of ${ip} instead.` }],
  };
}
