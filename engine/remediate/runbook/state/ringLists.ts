/**
 * Member lists of Loki, Tempo and Mimir (called rings, after their hash rings) and of Alertmanager, for the runbooks: the
 * guided procedures that separate two merged gossip pools. `observation.ts` uses them in place of the lists of Consul, Nomad
 * and Serf.
 *
 * These runbooks separate the two pools, the sides, by restarting every member. A restart gives a member a new name, and a
 * pod a new address too, so members can't be looked up one by one in the runbook's case, its list of members. Instead, each
 * listed member is only assigned to one of the two sides.
 */
import { formatAddress } from "../../../base/address.ts";
import { sideFinder, type MemberIdentity } from "../../../diagnose/census/sides.ts";
import type { Evidence } from "../../../diagnose/evidence/evidence.ts";
import { isPresent } from "../../../diagnose/evidence/member.ts";
import { ViewReader } from "../../../diagnose/evidence/fromView.ts";
import {
  stateOf,
  type OwnedPartition,
  type PoolView,
  type StrayInstance,
  type Reporter,
} from "../../../view/pool/poolView.ts";
import type { CaseMember, RunbookCase } from "./case.ts";

export interface RingList {
  /** The address or file that it came from, for display. */
  readonly from: string;
  /** ms since 1970. */
  readonly atMs: number;
  /** The running members. The side is undefined if nothing shows it. */
  readonly members: readonly (MemberIdentity & { readonly side: CaseMember["side"] | undefined })[];
  /** Ring entries that belong to no running member. Undefined unless the rings were read together with the list. */
  readonly strays: readonly StrayInstance[] | undefined;
  /** The Kafka partitions in the rings, with their owners. */
  readonly partitions?: readonly OwnedPartition[];
}

/** Counts addresses, because after a crash a member is also listed under its old name for a while. */
export function addressCount(members: readonly MemberIdentity[]): number {
  return new Set(members.map((member) => (member.ip === "" ? member.name : formatAddress(member)))).size;
}

/**
 * The lists of a live pool: one for each of the members that were asked (`reporters`) and have answered. `aheadMs` is how
 * far the pool's clock is ahead of the system's.
 */
export function ringListsOfView(
  view: PoolView,
  runbookCase: RunbookCase,
  aheadMs: number,
  reporters: readonly Reporter[],
): RingList[] {
  const reader = new ViewReader();
  const rows = sided(
    Array.from({ length: view.count }, (_, id) => reader.member(view, id)),
    runbookCase,
  );

  return reporters
    .filter(({ answeredAtMs, problem }) => answeredAtMs > 0 && problem === undefined)
    .map(({ address, answeredAtMs, states, strays, partitions = [] }) => ({
      from: address,
      atMs: answeredAtMs - aheadMs,
      members: rows.filter((_, id) => isPresent({ state: stateOf(states[id]) })),
      strays,
      partitions,
    }));
}

/** The lists in pasted text. Incomplete lists are dropped, because any missing row may be a member of the other side. */
export function ringListsOfText({ lists }: Evidence, runbookCase: RunbookCase, atMs: number): RingList[] {
  return lists
    .filter(
      ({ ring, isPartial, coverage }) =>
        ring !== "instances" && !isPartial && coverage.unread.length + coverage.truncated.length === 0,
    )
    .map(({ from, members }) => ({
      from,
      atMs,
      members: sided(members.filter(isPresent), runbookCase),
      strays: undefined,
    }));
}

function sided(members: readonly MemberIdentity[], runbookCase: RunbookCase): RingList["members"] {
  const sideOf = sideFinder(runbookCase.members);
  return members.map(({ name, ip, port }) => ({ name, ip, port, side: sideOf({ name, ip, port }) }));
}
