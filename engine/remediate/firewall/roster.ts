/** The members that firewall rules are made for, from a live view, pasted lists or agent configs. */
import { parseHostPort } from "../../base/address.ts";
import { memoize } from "../../base/collections.ts";
import { t } from "../../base/message.ts";
import type { Evidence, RaftConfiguration, TextLine } from "../../diagnose/evidence/evidence.ts";
import { placedByName, type Member, type RosterMember } from "../../diagnose/evidence/member.ts";
import { ViewReader } from "../../diagnose/evidence/fromView.ts";
import { hasRaft } from "../../base/products.ts";
import { configurationsOf } from "../../diagnose/evidence/raft.ts";
import { isMemberList, poolsOf, toPool, type Pool } from "../../diagnose/model/pools.ts";
import { exceededLimit, isIncomplete } from "../../view/members/poolFacts.ts";
import type { MemberState, PoolKind, Plane, PoolProblem, PoolView } from "../../view/pool/poolView.ts";
import type { KnownMerge } from "../../view/separation/knownMerge.ts";

export interface Roster {
  /** Shown name of the pool. */
  readonly name: string;
  readonly kind: PoolKind;
  readonly plane: Plane;
  /** Whether the pool has a gossip key. Pasted lists don't show that. */
  readonly isEncrypted?: boolean | undefined;
  readonly members: readonly RosterMember[];
  /** Rows of pasted lists that were not understood. Each may be a member that is missing here. */
  readonly unread: readonly TextLine[];
  /** The list was filtered: there may be members that it does not show. */
  readonly isPartial?: boolean;
  /** Set if we have cut the list ourselves. */
  readonly exceededLimit?: PoolProblem | undefined;
  /** Raft configurations that were read with the members. */
  readonly raft?: readonly RaftConfiguration[];
  /** Known addresses of others, which no range may cover. */
  readonly bystanders?: readonly string[];
  /** What to know about the source of this roster, one sentence each. */
  readonly notes?: readonly string[];
  readonly testCluster?: PoolView["info"]["testCluster"];
}

/** The states that one agent's list shows for the members of a roster. */
export interface ReportedList {
  /** Name of the agent, "" when not known. */
  readonly reporter: string;
  /** undefined if the list does not name the member. */
  readonly stateOf: (id: number) => MemberState | undefined;
}

/** The members of a live view, without those that were reaped. */
export const rosterOfView = memoize((view: PoolView): Roster => {
  const pool = toPool(new ViewReader().list(view));
  const kind = kindOf([pool]) ?? view.info.kind;
  const isPartial = isIncomplete(view);
  const { plane } = pool;
  // Gossip lists members in any order, but people look for a name in rules and tables.
  const members = pool.members
    .map((member) => (hasRaft(kind) ? placedByName(member, kind, plane) : member))
    .map((member) => ({ ...member, id: member.id ?? 0 }))
    .sort((a, b) => (a.name < b.name ? -1 : Number(a.name > b.name)));
  const raft = configurationsOf(view);
  const { name, testCluster } = view.info;
  const limit = exceededLimit(view);
  return {
    name,
    kind,
    plane,
    isEncrypted: view.info.encrypted,
    members,
    unread: [],
    isPartial,
    raft,
    ...(limit && { exceededLimit: limit }),
    ...(testCluster && { testCluster }),
  };
});

/** Completes members without an address from `others`. After isolation, gossip soon keeps only their names. */
export function placed(roster: Roster, others: readonly Roster[]): Roster {
  const known = new Map(
    others.flatMap(({ members }) => members.flatMap((one) => (one.ip === "" ? [] : [[one.name, one]]))),
  );
  const members = roster.members.map((member) =>
    member.ip === "" ? { ...(known.get(member.name) ?? member), id: member.id, state: member.state } : member,
  );
  return { ...roster, members };
}

/** Like `placed`, with the addresses that remembered merges have for the members of their sides. */
export function withKnownAddresses(roster: Roster, merges: readonly KnownMerge[]): Roster {
  const known = new Map(
    merges
      .flatMap(({ sides }) => sides)
      .flatMap(({ members, addresses = [] }) => members.map((name, at) => [name, addresses[at] ?? ""])),
  );
  const members = roster.members.map((member) => {
    const address = parseHostPort(known.get(member.name) ?? "", 0);
    return member.ip === "" && address.ok
      ? { ...member, ip: address.value.host, port: address.value.port }
      : member;
  });
  return { ...roster, members };
}

/**
 * Joins all lists of one plane into one roster; undefined if there is none. Without `chosen`, the WAN lists are used only
 * if there is no LAN list. A member is alive if any list shows it alive; else the first list that names it decides.
 */
export function rosterOfEvidence(
  evidence: Evidence,
  name: string,
  chosen?: Plane,
): { readonly roster: Roster; readonly lists: readonly ReportedList[] } | undefined {
  const pools = poolsOf(evidence, []).pools.filter(isMemberList);
  const plane = chosen ?? (pools.some((pool) => pool.plane === "lan") ? "lan" : "wan");
  const ofPlane = pools.filter((pool) => pool.plane === plane);
  const withMembers = ofPlane.filter((pool) => pool.members.length > 0);
  const unread = ofPlane.flatMap(({ coverage }) => coverage.unread);
  if (withMembers.length + unread.length === 0) return undefined;
  const members = new Map<string, RosterMember>();
  const addressed = addressedOf(withMembers);
  const lists = withMembers.map((pool) => addList(pool, members, addressed));
  const kind = kindOf(withMembers) ?? "serf";
  const notes = withMembers.filter(({ isPartial }) => isPartial).map(({ from }) => partialListNote(from));
  const roster = { name, kind, plane, members: [...members.values()], unread, notes, raft: evidence.raft };
  return { roster, lists };
}

/** Undefined if the lists show no sign of their product. */
function kindOf(pools: readonly Pool[]): PoolKind | undefined {
  const product = pools.map((pool) => pool.product).find(hasRaft);
  return product ?? (pools.some(({ ring }) => ring !== undefined) ? "ring" : undefined);
}

function partialListNote(from: string): string {
  return t`${from}: this list doesn't show all members, because it was filtered or only some of its lines were copied. Use the whole list: a single missing member keeps the pools connected.`;
}

/** Members by name, for filling in masked addresses. A name with several addresses maps to undefined. */
function addressedOf(pools: readonly Pool[]): ReadonlyMap<string, Member | undefined> {
  const byName = new Map<string, Member | undefined>();
  for (const member of pools.flatMap(({ members }) => members)) {
    const known = byName.get(member.name);
    const isAmbiguous = byName.has(member.name) && (known?.ip !== member.ip || known.port !== member.port);
    if (member.ip !== "") byName.set(member.name, isAmbiguous ? undefined : member);
  }
  return byName;
}

/** Adds the members of a list to `members`. The same name at the same address is the same member. */
function addList(
  pool: Pool,
  members: Map<string, RosterMember>,
  addressed: ReadonlyMap<string, Member | undefined>,
): ReportedList {
  const states = new Map<number, MemberState>();
  for (const listed of pool.members) {
    const seen =
      listed.ip === "" ? { ...(addressed.get(listed.name) ?? listed), state: listed.state } : listed;
    const key = [seen.name, seen.ip, seen.port].join("\n");
    const known = members.get(key);
    const id = known?.id ?? members.size;
    states.set(id, seen.state);
    if (known === undefined) members.set(key, { ...seen, id });
    else if (seen.state === "alive") members.set(key, { ...known, state: "alive" });
  }
  return { reporter: pool.reporter, stateOf: (id) => states.get(id) };
}

/**
 * The members of a side that may be running: those that haven't left. If all have left, returns them all, because they
 * were forced out and may still be running behind the firewall rules.
 */
export function mayRun<Item extends Pick<Member, "state">>(side: readonly Item[]): readonly Item[] {
  const staying = side.filter(({ state }) => state !== "left");
  return staying.length === 0 ? side : staying;
}

/** How many agents of a side may run. One that is listed at several addresses counts once. */
export function agentCount(side: readonly Pick<Member, "name" | "state">[]): number {
  return new Set(mayRun(side).map(({ name }) => name)).size;
}
