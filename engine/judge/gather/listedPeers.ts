/** The doubts about peers of a ring or of Alertmanager that the user didn't name, but that the pool lists. */
import { ipOf } from "../../base/hostPort.ts";
import { listed, msg } from "../../base/message.ts";
import type { WholeCluster } from "../../view/cluster/wholeCluster.ts";
import { namedPeers, runningPeers, unnamedPeers } from "../../view/members/namedPeers.ts";
import { ALERTMANAGER, productIn } from "../../view/members/ringRoles.ts";
import type { AskedPeer } from "../../view/pool/askedPeers.ts";
import type { PoolView } from "../../view/pool/poolView.ts";
import type { Gap } from "../../view/report/inputs.ts";
import type { Reason } from "../reason.ts";
import { currentLists } from "./peerLists.ts";

const ABOUT_POOL = { kind: "sides", datacenters: [] } as const;
const IF_STRANGERS = msg`If they are another cluster's, they share your silences: correct their \`--cluster.peer\`, and restart them.`;

export function listedPeers(cluster: WholeCluster, gaps: readonly Gap[]): Reason[] {
  const views = currentLists(cluster)?.views;
  if (views === undefined) return [];

  // While a named peer is away, one that the user didn't name may be its successor.
  const areAllRead = gaps.length === 0 && cluster.pools.every(({ isStale }) => !isStale);
  const unnamed = areAllRead && productIn(views[0]) === ALERTMANAGER ? notNamed(views) : [];
  if (unnamed.length > 0) return unnamed;

  const running = runningPeers(views[0]).map(({ name }) => name);
  // Only an answer by URL has the hash of a config.
  const { named } = views.find(({ info }) => info.attach === "api") ?? views[0];
  const asked = (named?.peers ?? []).filter(({ name }) => running.includes(name));
  return [...differentConfigs(asked), ...(views.length === 1 ? missedBy(asked, views[0]) : [])];
}

/**
 * Whoever names several Alertmanagers means them to be all. Nothing else tells two clusters of them apart. One URL and
 * one gossip address are only two ways in.
 */
function notNamed(views: readonly PoolView[]): Reason[] {
  const ips = unnamedPeers(views).map(ipOf);
  const namesSeveral = [...Map.groupBy(views, ({ info }) => info.attach).values()].some(
    (alike) => new Set(alike.flatMap(namedPeers).map(({ address }) => address)).size > 1,
  );
  if (!namesSeveral || ips.length === 0) return [];

  const count = ips.length;
  return [
    {
      kind: "gap",
      subject: ABOUT_POOL,
      effect: { check: "merges", status: "unchecked" },
      sentence: msg`The pool has ${count}{a peer|# peers} that you didn't name: ${listed(ips, 8)}.`,
      label: msg`unknown ${count}{peer|peers} ${listed(ips)}`,
      step: [{ text: msg`If they are yours, add their addresses. ${IF_STRANGERS}` }],
    },
  ];
}

function differentConfigs(asked: readonly AskedPeer[]): Reason[] {
  const known = asked.filter(({ configHash }) => configHash !== undefined);
  const groups = [...Map.groupBy(known, ({ configHash = "" }) => configHash).values()];
  const [own, ...others] = groups.map((peers) => peers.map(({ ip }) => ip).sort());
  if (own === undefined || others.length === 0) return [];

  const ips = others.flat();
  return [
    {
      kind: "peersDiffer",
      subject: ABOUT_POOL,
      effect: { check: "merges", status: "warning" },
      sentence: msg`Two clusters may have merged: ${listed(ips)} ${ips.length}{has|have} another config than ${listed(own)}.`,
      label: msg`configs differ`,
      step: [{ text: msg`If you are rolling out a config, check again afterwards. ${IF_STRANGERS}` }],
    },
  ];
}

/** The lists are read at different moments, so this proves no split. */
function missedBy(asked: readonly AskedPeer[], view: PoolView): Reason[] {
  const [named] = namedPeers(view);
  const ips = asked.flatMap(({ ip, lists }) => (named === undefined || lists.includes(named.name) ? [] : ip));
  if (named === undefined || ips.length === 0) return [];

  return [
    {
      kind: "peersDiffer",
      subject: ABOUT_POOL,
      effect: { check: "members", status: "warning" },
      sentence: msg`${named.ip} lists ${listed(ips)}, which ${ips.length}{doesn't|don't} list it.`,
      label: msg`lists differ`,
      step: [{ text: msg`Check again in a minute. If it lasts, check the gossip port between them.` }],
    },
  ];
}
