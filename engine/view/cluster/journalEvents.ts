/**
 * An event as the journal stores it: as it was reported, with what must be known to read it later, when no member list is at
 * hand. `incidents/past/concludedEvents.ts` decides what it means.
 */
import { ipOf } from "../../base/hostPort.ts";
import { fullName } from "../kinds/subject.ts";
import { ownDatacenter, shownDatacenter } from "../members/datacenters.ts";
import type { PoolEvent } from "../pool/event.ts";
import {
  addressOf,
  allIds,
  idsByName,
  memberName,
  shownName,
  whileSameMembers,
  type MemberId,
  type MemberState,
  type PoolView,
} from "../pool/poolView.ts";

/** What 0.6.0 has stored has none of these fields. */
export interface JournalEvent extends PoolEvent {
  /** The member's datacenter; "" if it has none. */
  readonly datacenter?: string;
  /** Absent for a LAN pool. */
  readonly pool?: "wan";
  /** Another pool has reported this, although the member's own LAN pool was read too. */
  readonly isSecondhand?: true;
  /** Its own side of a parted merge has reported this. */
  readonly isFromOwnSide?: true;
  /** The member's state in that pool before the event. */
  readonly was?: MemberState;
  /** What people call the member, if its name is random. */
  readonly title?: string;
  /** What `by` was in the event, if that has become the reporting member's name. */
  readonly reportedBy?: string;
}

/** The same for a server in its LAN pool and in the WAN pool, such as `srv-1.fra`. */
export function memberKey({ member, datacenter }: Pick<JournalEvent, "member" | "datacenter">): string {
  return fullName(member, datacenter);
}

export const rowsByKey = whileSameMembers(
  (view): ReadonlyMap<string, MemberId> =>
    new Map(allIds(view).map((id) => [fullName(memberName(view, id), shownDatacenter(view, id)), id])),
);

/** The member's row, if the view still has it. Gossip may have forgotten the datacenter of a member that failed. */
export function rowIn(
  view: PoolView,
  about: Pick<JournalEvent, "member" | "datacenter">,
): MemberId | undefined {
  const row = rowsByKey(view).get(memberKey(about));
  const namesake = row ?? idsByName(view).get(about.member);
  if (row !== undefined || namesake === undefined) return row;
  return !about.datacenter || shownDatacenter(view, namesake) === "" ? namesake : undefined;
}

/** The events of the pool that `view` shows. `readLans` are the datacenters whose LAN pools answer. */
export function toJournalEvents(
  events: readonly PoolEvent[],
  view: PoolView,
  readLans: ReadonlySet<string>,
): JournalEvent[] {
  if (events.length === 0) return [];
  const ids = idsByName(view);
  const reporters = reporterNames(view, new Set(events.map(({ by }) => by).filter((by) => by !== "")));
  const isWan = view.info.plane === "wan";
  const home = ownDatacenter(view);

  return events.map((event) => {
    const { member, by } = event;
    const id = ids.get(member);
    const datacenter = id === undefined ? datacenterByName(member, isWan, home) : shownDatacenter(view, id);
    const title = id === undefined ? member : shownName(view, id);
    const reporter = reporters.get(by) ?? by;
    return {
      ...event,
      datacenter,
      ...(isWan && { pool: "wan" as const }),
      ...((isWan || datacenter !== home) && readLans.has(datacenter) && { isSecondhand: true as const }),
      ...(title !== member && { title }),
      ...(reporter !== by && { by: reporter, reportedBy: by }),
    };
  });
}

function datacenterByName(member: string, isWan: boolean, home: string): string {
  if (!isWan) return home;
  return member.includes(".") ? member.slice(member.lastIndexOf(".") + 1) : "";
}

/** An event has the address that was asked, or an accuser's name, which may be random. An address of several members stays. */
function reporterNames(view: PoolView, asked: ReadonlySet<string>): Map<string, string> {
  const names = new Map<string, string>();
  if (asked.size === 0) return names;

  const ips = new Set([...asked].map(ipOf));
  const add = (address: string, name: string): void => {
    if (asked.has(address)) names.set(address, (names.get(address) ?? name) === name ? name : address);
  };
  const { strings, columns } = view;
  for (let id = 0; id < view.count; id += 1) {
    if (!ips.has(strings[columns.ip[id] ?? 0] ?? "") && !asked.has(memberName(view, id))) continue;
    add(addressOf(view, id), shownName(view, id));
    add(memberName(view, id), shownName(view, id));
  }
  for (const { address, member } of view.reporters)
    if (member !== undefined) add(address, shownName(view, member));
  return names;
}
