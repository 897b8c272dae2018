/**
 * A runbook is the guided procedure that separates two merged gossip pools, the sides. Its steps are checked against the
 * agents' member lists and Raft configurations. This file chooses which of the editor's connections (each a `PoolView`) may
 * supply those, and joins their answers into one `Observation`. One connection isn't enough: once firewall rules separate
 * the two sides, the user observes each through an address of its own, such as 10.1.0.4:8301 and 10.2.0.4:8301.
 *
 * Unrelated pools, above all test clusters, may have the same member names and addresses, and must not finish a step. So
 * an agent that was asked for its list (a reporter) counts only if it is known to be one of the runbook's members, which
 * `RunbookCase` lists.
 */
import { ipOf } from "../../../base/hostPort.ts";
import { formatAddress } from "../../../base/address.ts";
import { listed, t } from "../../../base/message.ts";
import { sideFinder } from "../../../diagnose/census/sides.ts";
import { ViewReader } from "../../../diagnose/evidence/fromView.ts";
import { lineText } from "../../firewall/plainText.ts";

import { isRingView } from "../../../view/members/ringRoles.ts";
import type { PoolView, Reporter } from "../../../view/pool/poolView.ts";
import { isLabelRunbook, wanCaseOf, type RunbookCase } from "../state/case.ts";
import {
  combineObservations,
  memberIdLookup,
  NOTHING_SEEN,
  observeView,
  type Observation,
} from "../state/observation.ts";

export interface RunbookPool {
  readonly view: PoolView;
  /** How far the pool's clock is ahead of the system's. */
  readonly aheadMs: number;
}

/** The pool that a runbook was opened for. */
export interface OwnPool {
  readonly id: string;
  /** `testClusterOf` when the runbook was opened. */
  readonly testCluster?: string;
}

export interface PoolsRead {
  /** Undefined if the runbook's pool isn't observed. */
  readonly seen: Observation | undefined;
  /** Names the pools that were read, and similar ones that weren't; "" if no agent answers. */
  readonly through: string;
}

/** Joins what the runbook's pool shows at all addresses where it is observed. */
export function observePools(
  pools: readonly RunbookPool[],
  own: OwnPool,
  runbookCase: RunbookCase,
  nowMs: number,
): PoolsRead {
  const ownView = pools.find(({ view }) => view.info.id === own.id)?.view;
  const parts: Observation[] = [];
  const read: string[] = [];
  const alike: string[] = [];
  for (const { view, aheadMs } of pools) {
    if (view.info.plane !== runbookCase.plane) continue;
    const reporters = isSameNetwork(view, own, ownView) ? knownReporters(view, own, runbookCase) : [];
    const seen = observeView(view, runbookCase, aheadMs, reporters);
    const isRead = seen.lists.length + (seen.rings?.length ?? 0) > 0;
    if (isRead || (view === ownView && reporters.length > 0)) parts.push(seen);
    if (isRead) read.push(nameOf(view));
    else if (reporters.length === 0 && observeView(view, runbookCase).lists.length > 0)
      alike.push(nameOf(view));
  }

  const wanCase = wanCaseOf(runbookCase);
  const wan = wanCase && observePools(pools, own, wanCase, nowMs).seen;
  if (wan !== undefined) parts.push({ ...NOTHING_SEEN, wan });

  const through = [
    ...(read.length === 0 ? [] : [t`Read through ${listed(read)}.`]),
    ...(alike.length === 0
      ? []
      : [
          t`Not read through ${listed(alike)}: names and addresses are alike, but nothing shows that it is the same pool.`,
        ]),
  ];
  return {
    seen: parts.length === 0 ? undefined : combineObservations(parts, nowMs),
    through: through.join(" "),
  };
}

/**
 * Identifies the test cluster that a pool belongs to, by its name and the time when it was first seen, since a later
 * cluster may have the same name. Undefined for a pool of real agents.
 */
export function testClusterOf({ info, columns }: PoolView): string | undefined {
  const isTest = info.attach === "cluster" || info.attach === "simulation";
  return isTest ? `${testClusterName(info.id)} ${columns.firstSeenMs[0] ?? 0}` : undefined;
}

/** The pools of a cluster are called `NAME/lan/DATACENTER` and `NAME/wan`. */
function testClusterName(poolId: string): string {
  return poolId.replace(/\/(lan\/[^/]*|wan)$/, "");
}

/**
 * Whether `view` is on the same network as the runbook's own pool: both are real, or both are in the same test cluster. A
 * test cluster's addresses mean nothing outside it.
 */
function isSameNetwork(view: PoolView, own: OwnPool, ownView: PoolView | undefined): boolean {
  if (view === ownView) return own.testCluster === undefined || own.testCluster === testClusterOf(view);
  if (testClusterOf(view) === undefined) return own.testCluster === undefined;
  return (
    ownView !== undefined &&
    testClusterOf(ownView) !== undefined &&
    isSameNetwork(ownView, own, ownView) &&
    testClusterName(view.info.id) === testClusterName(own.id)
  );
}

/**
 * The reporters of a view that are known to be the runbook's members.
 * - If every node id that can be compared differs, this is another pool, and none counts.
 * - Otherwise, all count in the pool that the runbook was opened for, and in the pools of its test cluster.
 * - In any other pool, a reporter must have the same node id, or have been asked at the address that the runbook has for it.
 *   A tunnel's address isn't enough.
 */
function knownReporters(view: PoolView, own: OwnPool, runbookCase: RunbookCase): readonly Reporter[] {
  const reader = new ViewReader();
  // Members of Loki, Tempo and Mimir get new names when they restart. It is enough that their side can be told.
  if (isLabelRunbook(runbookCase) && view.info.id !== own.id) {
    const sideOf = sideFinder(runbookCase.members);
    return view.reporters.filter(
      ({ member }) =>
        isRingView(view) && member !== undefined && sideOf(reader.member(view, member)) !== undefined,
    );
  }

  const idOf = memberIdLookup(runbookCase);
  const agents = reader.list(view).members.flatMap(({ id, name, ip, port, agent: { nodeId } }) => {
    const known = runbookCase.members[idOf(name, ip) ?? -1];
    if (id === undefined || known === undefined) return [];
    const isSameId = nodeId === "" || known.agent.nodeId === "" ? undefined : nodeId === known.agent.nodeId;
    return [{ id, isSameId, ip, address: formatAddress({ ip, port }) }];
  });

  const compared = agents.filter(({ isSameId }) => isSameId !== undefined);
  if (compared.length > 0 && compared.every(({ isSameId }) => isSameId === false)) return [];
  if (view.info.id === own.id || testClusterOf(view) !== undefined) return view.reporters;

  const byRow = new Map(agents.map((agent) => [agent.id, agent]));
  return view.reporters.filter(({ member = -1, address }) => {
    const agent = byRow.get(member);
    if (agent === undefined) return false;
    // An API listens on another port than gossip, so compare only the host.
    const isAskedThere =
      view.info.attach === "api" ? hostOf(address) === agent.ip : address === agent.address;
    return agent.isSameId === true || isAskedThere;
  });
}

/** The host of `10.1.0.4:7373`, `[fd00::4]:7373` or `https://10.1.0.4:8501`. */
function hostOf(address: string): string {
  return ipOf(address.replace(/^\w+:\/\/|\/$/g, ""));
}

/** Such as `dc1 LAN (10.1.0.4:8301)`. The first reporter is the one that the user named. */
function nameOf({ info, reporters }: PoolView): string {
  const [first] = reporters;
  return `${lineText(info.name, 60)}${first === undefined ? "" : ` (${lineText(first.address, 100)})`}`;
}
