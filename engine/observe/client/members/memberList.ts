/** The member lists that were read by push/pull, and the pool that they describe together. */
import { formatAddress, type Address } from "../../../base/address.ts";
import { sameBytes } from "../../../base/bytes.ts";
import { addTo, majorityOf } from "../../../base/collections.ts";
import { hasRaft } from "../../../base/products.ts";
import { decodeSerfState } from "../../../protocol/serf/pushPullMessage.ts";
import { decodeTags } from "../../../protocol/serf/tags.ts";
import type { PushPullColumns } from "../../../protocol/wire/pushPullColumns.ts";
import { isPresent, type Member } from "../../../diagnose/evidence/member.ts";
import { agentFacts, NO_FACTS } from "../../../protocol/products/agentFacts.ts";
import { decodeRingStore } from "../../../protocol/wire/ringStore.ts";
import { isActive } from "../../../view/members/memberStates.ts";
import type { PoolKind } from "../../../view/pool/poolView.ts";
import { stateOfRow } from "./answer.ts";
import { isObserverRow } from "./joinedObservers.ts";
import { ringFacts, summarizeRings, type RingSummary } from "../rings/ringSummary.ts";

/** Most failed members have no address: after half a minute, gossip has only their names. */
export interface KnownMember extends Member {
  readonly incarnation: number;
}

export interface LiveMemberList {
  /** The address that was asked. */
  readonly from: string;
  /** The member that advertises the address that was asked; "" if none does. */
  readonly reporter: string;
  readonly kind: PoolKind;
  readonly members: ReadonlyMap<string, KnownMember>;
  /** The names that it lists with an observer's tags. They aren't among `members`. */
  readonly observers?: readonly string[];
  readonly rings: RingSummary | undefined;
  /** It was read again, after news of the members in all other lists had time to spread. */
  readonly isSettled?: true;
}

/** What the tags of each member mean, by its name. The lists of one pool have the same tags, which are then decoded once. */
export type DecodedTags = Map<string, { readonly meta: Uint8Array; readonly agent: Member["agent"] }>;

function factsOf(name: string, meta: Uint8Array, decoded: DecodedTags): Member["agent"] {
  const known = decoded.get(name);
  if (known !== undefined && sameBytes(known.meta, meta)) return known.agent;

  const tags = decodeTags(meta);
  const agent = agentFacts(Object.fromEntries(tags.ok ? tags.value : []));
  decoded.set(name, { meta, agent });
  return agent;
}

export function readMemberList(
  rows: PushPullColumns,
  askedAt: string,
  tags: DecodedTags = new Map(),
): LiveMemberList {
  const decoded = decodeSerfState(rows.userState);
  const serf = decoded.ok ? decoded.value : undefined;
  const store = decodeRingStore(rows.userState);
  const rings = store && summarizeRings(store, rows);

  const members = new Map<string, KnownMember>();
  const observers: string[] = [];
  let kind: PoolKind = serf === undefined ? "memberlist" : "serf";
  let reporter = "";

  for (const name of serf?.known.keys() ?? []) {
    const state = serf?.left.has(name) === true ? "left" : "failed";
    members.set(name, { name, ip: "", port: 0, state, agent: NO_FACTS, known: "nothing", incarnation: 0 });
  }

  for (const [row, name] of rows.names.entries()) {
    if (isObserverRow(rows, row)) {
      members.delete(name);
      observers.push(name);
      continue;
    }

    const agent = factsOf(name, rows.meta(row), tags);
    const address = { ip: rows.ip(row), port: rows.ports[row] ?? 0 };
    const state = stateOfRow(rows, row, name, serf);
    const incarnation = rows.incarnations[row] ?? 0;
    const inRings = ringFacts(rings?.members.get(name)?.rings ?? 0, name);
    members.set(name, { name, ...address, ...inRings, state, agent, known: "tags", incarnation });

    if (hasRaft(agent.product)) kind = agent.product;
    if (state === "alive" && formatAddress(address) === askedAt) reporter = name;
  }

  // Signals keep the empty name for this machine.
  members.delete("");
  return { from: askedAt, reporter, kind, members, observers, rings };
}

/** Gossip soon has only the name of an observer that is gone. Another list or our memory may still know what it was. */
export function withoutObservers(
  lists: readonly LiveMemberList[],
  remembered: readonly string[],
): LiveMemberList[] {
  const names = new Set([...remembered, ...lists.flatMap(({ observers = [] }) => observers)]);
  return lists.map((list) => {
    const isObserver = (name: string): boolean =>
      names.has(name) && list.members.get(name)?.known === "nothing";
    if (![...names].some(isObserver)) return list;
    return { ...list, members: new Map([...list.members].filter(([name]) => !isObserver(name))) };
  });
}

/** Whether the list's reporter still gossips with the member at this address. */
export function listsAsActive({ members }: LiveMemberList, name: string, address: string): boolean {
  const member = members.get(name);
  return member !== undefined && isActive(member.state) && formatAddress(member) === address;
}

/** Whether one list lacks a member that is present in another. */
export function doListsDiffer(lists: readonly LiveMemberList[]): boolean {
  const present = new Set<string>();
  for (const { members } of lists)
    for (const member of members.values()) if (isPresent(member)) present.add(member.name);
  return lists.some(({ members }) => present.values().some((name) => !members.has(name)));
}

export interface LatestLists {
  readonly lists: readonly LiveMemberList[];
  /** Members that only a later reading has. In `lists`, they would make those of a growing pool differ forever. */
  readonly newcomers: readonly KnownMember[];
}

/** Each of the `first` lists as it was last read. */
export function latestLists(first: readonly LiveMemberList[], later: readonly LiveMemberList[]): LatestLists {
  const wasListed = (name: string): boolean => first.some(({ members }) => members.has(name));
  const latestOf = new Map(later.map((list) => [list.from, list]));

  const lists = first.map((list): LiveMemberList => {
    const latest = latestOf.get(list.from);
    if (latest === undefined) return list;
    const members = new Map([...latest.members].filter(([name]) => wasListed(name)));
    return { ...latest, members, isSettled: true };
  });

  const newcomers = combineLists([...latestOf.values()], new Map()).filter(({ name }) => !wasListed(name));
  return { lists, newcomers };
}

/**
 * Every member, in the state that most lists give it. `lastSeen` has addresses that the
 * lists may have forgotten.
 */
export function combineLists(
  lists: readonly LiveMemberList[],
  lastSeen: ReadonlyMap<string, Address>,
): KnownMember[] {
  const byName = new Map<string, KnownMember[]>();
  for (const { members } of lists) for (const member of members.values()) addTo(byName, member.name, member);
  return [...byName].flatMap(([name, entries]) => {
    const best =
      entries.find(({ state }) => isActive(state)) ?? entries.find(({ ip }) => ip !== "") ?? entries[0];
    if (best === undefined) return [];
    // For speed: the lists agree about nearly all members.
    if (best.ip !== "" && entries.every(({ state }) => state === best.state)) return best;

    const state = majorityOf(entries.map((entry) => entry.state)) ?? best.state;
    return [{ ...best, state, ...(best.ip === "" ? lastSeen.get(name) : undefined) }];
  });
}
