/**
 * Reports a missing peer in a pool without Raft, such as Loki's or Alertmanager's: it doesn't answer us, and no other peer
 * lists it as running.
 *
 * Such pools don't know how many members they should have. So the user gives the address of each peer (`view.named`). We
 * read each address, or "source", separately, and get a `view`: the member list as that peer has it. If the user gave
 * 10.0.0.1, 10.0.0.2 and 10.0.0.3, and the third is down, the result is a `Reason` (a problem for the health report) that
 * says "Peer 10.0.0.3 is missing: it doesn't answer, and no other peer reaches it."
 *
 * The address of a load balancer or a tunnel belongs to no member, so its silence isn't reported as a missing peer.
 */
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
import { startPeer } from "../../view/text/peerSteps.ts";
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
  /** The address that doesn't answer, spelled as in the other problems about it, so that this one can replace them. */
  readonly source: string;
  /** The entries that the other peers' lists have for the peer's address. */
  readonly rows: readonly MemberRow[];
  /** When the peer last answered us, ms since 1970; `-Infinity` if it never has. */
  readonly answeredAtMs: number;
}

/** Checks the addresses that have stopped answering (`isStale`), and those that have never answered (`gaps`). */
export function missingPeers(cluster: WholeCluster, gaps: readonly Gap[]): Reason[] {
  const lists = currentLists(cluster);
  if (lists === undefined) return [];

  return [
    ...cluster.pools.flatMap(({ view, isStale }) => (isStale ? ofLostSource(view, lists) : [])),
    ...gaps.flatMap((gap) => ofUnreachedSource(gap, lists)),
  ];
}

/**
 * For a source that has stopped answering. `last` is its last view. `refusingPeers.ts` covers one that refuses our key
 * or label.
 */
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

/** For a source that has never answered. */
function ofUnreachedSource({ named, subject, refuses }: Gap, lists: Lists): Reason[] {
  if (refuses !== undefined) return [];
  if (named === undefined || subject?.kind !== "source" || !isPlaceOfPeer(named, lists.views)) return [];

  const rows = allRows(lists).filter((row) => row.ip === named.host && !runsIn(lists.views[0], row));
  return [missing({ ...named, source: subject.address, rows, answeredAtMs: -Infinity }, lists)];
}

/**
 * The peer that has replaced a lost one: a running peer whose address the user didn't give, and that didn't run in the lost
 * peer's `last` view. Undefined while fewer peers run than in that view.
 */
function successorOf(last: PoolView, { views }: Lists): MemberRow | undefined {
  const running = runningPeers(views[0]);
  if (running.length < runningPeers(last).length) return undefined;

  const unnamed = unnamedPeers(views);
  return running.find((peer) => unnamed.includes(peer.address) && !runsIn(last, peer));
}

function missing({ host, port, source, rows, answeredAtMs }: Missing, lists: Lists): Reason {
  // The port is shown only if the user gave another address on the same host.
  const address = lists.views.some(({ named }) => named?.host === host) ? withPort(host, port) : host;
  const mayBeRestarting =
    lists.nowMs - answeredAtMs < RESTART_MS.unannounced ||
    hasJustChanged(rows, lists, RESTART_MS.unannounced);

  // Serf keeps listing a failed member. There, call the missing peer by its name in that list instead of its address, and
  // make it only a warning.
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
