/** The evidence in a watched pool: its rows as one list, and reporters that don't list each other. */
import { agentFacts, NO_FACTS, type AgentFacts } from "../../protocol/products/agentFacts.ts";
import { ORIGINS } from "../../view/pool/columns.ts";
import { isActive } from "../../view/members/memberStates.ts";
import { ALERTMANAGER, isRingView, retriesMs, ringRoles, systemOf } from "../../view/members/ringRoles.ts";
import {
  allIds,
  stateCode,
  stateOf,
  tagRecord,
  type MemberId,
  type PoolView,
  type Reporter,
} from "../../view/pool/poolView.ts";
import { ALL_READ, type MemberList, type OneSided } from "./evidence.ts";
import { isPresent, type Member } from "./member.ts";

/** The part of a view that is read here. The observer passes its own table without copying it. */
export type ViewRows = Pick<PoolView, "info" | "count" | "strings" | "tagSets" | "columns">;

/** The maximum number of reporters to compare pair by pair. */
const REPORTERS_MAX = 64;
const ONE_SIDED_MAX = 20;
/** If the lister's answer is this many ms older than the other reporter's, the lister may have gone since. */
const LATELY_MS = 60_000;
/** Members needed in the first answer to infer the pool's datacenter. A lone one may just have started first. */
const BEGINNERS_MIN = 2;

/** Reads members from successive states of one view, and parses each tag set only once. */
export class ViewReader {
  /** By number of the tag set. */
  private facts: AgentFacts[] = [];
  /** Members as last read: in a large pool most have not changed since. */
  private readonly last: (Member | undefined)[] = [];
  /** The datacenter of each member as first read. */
  private readonly beganIn: (string | undefined)[] = [];

  /** All except the reaped ones. */
  members(view: ViewRows): Member[] {
    const members: Member[] = [];
    for (let id = 0; id < view.count; id += 1) {
      if (stateOf(view.columns.state[id]) !== "reaped") members.push(this.member(view, id));
    }
    return members;
  }

  list(view: ViewRows): MemberList {
    const members = this.members(view);
    return {
      from: view.info.name,
      reporter: "",
      plane: view.info.plane,
      isPartial: false,
      isLoose: false,
      isFromApi: view.info.attach === "api",
      isOfSerf: view.info.kind === "serf",
      ...(isRingView(view) ? { ring: "members" } : {}),
      ...(view.info.plane === "wan" && { reaped: reapedIds(view).map((id) => this.member(view, id)) }),
      beganAs: beganAs(members),
      members,
      coverage: ALL_READ,
    };
  }

  /** The members of a ring that were reaped so lately that the others still send to their addresses. */
  dropped(view: ViewRows, nowMs: number): Member[] {
    const { stateSinceMs } = view.columns;
    return (isRingView(view) ? reapedIds(view) : [])
      .filter((id) => nowMs - (stateSinceMs[id] ?? 0) <= retriesMs(systemOf(view, id) === ALERTMANAGER))
      .map((id) => this.member(view, id));
  }

  member(view: ViewRows, id: MemberId): Member {
    const { columns, strings } = view;
    const ip = strings[columns.ip[id] ?? 0] ?? "";
    const port = columns.port[id] ?? 0;
    const state = stateOf(columns.state[id]);
    const agent = ip === "" ? NO_FACTS : this.factsOf(view, id);
    const origin = ORIGINS[columns.origin[id] ?? 0] ?? "unknown";
    const system = systemOf(view, id);
    const rings = columns.rings[id] ?? 0;
    const roles = rings === 0 ? "" : ringRoles(rings);
    const release = strings[columns.release[id] ?? 0] ?? "";
    const pod = strings[columns.pod[id] ?? 0] ?? "";

    const last = this.last[id];
    const hasSameGossip =
      last?.ip === ip && last.port === port && last.state === state && last.agent === agent;
    const isUnchanged =
      hasSameGossip &&
      (last.origin ?? "unknown") === origin &&
      (last.system ?? "") === system &&
      (last.release ?? "") === release &&
      (last.pod ?? "") === pod &&
      (last.roles ?? "") === roles;
    if (isUnchanged) return last;

    const known = ip === "" ? "nothing" : "tags";
    const name = strings[columns.name[id] ?? 0] ?? "";
    const seen = { name, ip, port, state, agent, known, firstSeenMs: columns.firstSeenMs[id], id } as const;
    const beganIn = known === "tags" ? (this.beganIn[id] ??= agent.datacenter) : agent.datacenter;
    const hasMoved = last?.hasMoved === true || (last?.known === "tags" && ip !== "" && last.ip !== ip);
    const read = {
      ...seen,
      ...(hasMoved ? { hasMoved } : {}),
      ...(origin === "unknown" ? {} : { origin }),
      ...(system === "" ? {} : { system }),
      ...(release === "" ? {} : { release }),
      ...(pod === "" ? {} : { pod }),
      ...(roles === "" ? {} : { roles }),
      ...(beganIn === agent.datacenter ? {} : { beganIn }),
    };

    this.last[id] = read;
    return read;
  }

  /** The member's row is given to another. */
  forgetMember(id: MemberId): void {
    this.last[id] = this.beganIn[id] = undefined;
  }

  /** The view's tag sets have new numbers. */
  forgetTagSets(): void {
    this.facts = [];
  }

  private factsOf(view: ViewRows, id: MemberId): AgentFacts {
    const tagSet = view.columns.tags[id] ?? 0;
    return (this.facts[tagSet] ??= agentFacts(tagRecord(view, id)));
  }
}

function reapedIds(view: ViewRows): MemberId[] {
  return allIds(view).filter((id) => stateOf(view.columns.state[id]) === "reaped");
}

/** The datacenter of the first answer, if that named several members, all in the same one. */
function beganAs(members: readonly Member[]): string {
  let began = Infinity;
  for (const { firstSeenMs } of members) began = Math.min(began, firstSeenMs ?? Infinity);
  const first = members.filter(({ firstSeenMs, known }) => firstSeenMs === began && known !== "nothing");
  const datacenters = first.map(({ agent, beganIn = agent.datacenter }) => beganIn);
  const [only = ""] = datacenters;
  return datacenters.every((each) => each === only) && first.length >= BEGINNERS_MIN ? only : "";
}

/** One reporter is present, but another doesn't list it. */
interface Gap {
  /** How long the first has meanwhile listed the second as running, ms. During a cut neither does, so that doesn't count. */
  readonly forMs: number;
  /** Up to when that is counted, ms since 1970; undefined while the count stands still. */
  readonly countedToMs?: number;
}

export type Gaps = ReadonlyMap<string, Gap>;

/** Pairs of reporters of which only one lists the other, and the gaps to pass in next time. */
export function oneSided(
  view: ViewRows,
  reporters: readonly Reporter[],
  reader: ViewReader,
  before: Gaps,
): { readonly pairs: readonly OneSided[]; readonly gaps: Gaps } {
  const asked = reporters
    .filter(
      ({ member, problem, answeredAtMs }) =>
        member !== undefined && problem === undefined && answeredAtMs > 0,
    )
    .sort((a, b) => b.answeredAtMs - a.answeredAtMs)
    .slice(0, REPORTERS_MAX);

  const pairs: OneSided[] = [];
  const gaps = new Map<string, Gap>();
  for (const lister of asked) {
    for (const other of asked) {
      const listerId = lister.member;
      const otherId = other.member;
      if (listerId === undefined || otherId === undefined || listerId === otherId) continue;

      const state = stateOf(view.columns.state[listerId]);
      const shouldBeListed =
        isPresent({ state }) && other.answeredAtMs > (view.columns.firstSeenMs[listerId] ?? Infinity);
      if (!shouldBeListed || (other.states[listerId] ?? 0) !== stateCode("unknown")) continue;

      const pairKey = `${listerId} ${otherId}`;
      const isListerOutdated = lister.answeredAtMs < other.answeredAtMs - LATELY_MS;
      const listedAs = stateOf(lister.states[otherId]);
      const isUneven = isActive(listedAs) && !isListerOutdated;
      const last = before.get(pairKey) ?? { forMs: 0 };
      const gap = isUneven ? counted(last, lister, other) : { forMs: last.forMs };
      gaps.set(pairKey, gap);

      if (isUneven && state === "alive" && listedAs === "alive" && pairs.length < ONE_SIDED_MAX)
        pairs.push({
          lister: reader.member(view, listerId),
          unlisting: reader.member(view, otherId),
          forMs: gap.forMs,
        });
    }
  }

  return { pairs, gaps };
}

/** The count begins with the later of the two answers, and grows with each further one that lacks the lister. */
function counted({ forMs, countedToMs }: Gap, lister: Reporter, other: Reporter): Gap {
  const fromMs = countedToMs ?? Math.max(lister.answeredAtMs, other.answeredAtMs);
  const toMs = Math.max(fromMs, other.answeredAtMs);
  return { forMs: forMs + toMs - fromMs, countedToMs: toMs };
}
