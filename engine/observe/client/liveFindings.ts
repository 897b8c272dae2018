/**
 * Runs the merge detectors on an observed pool whenever something relevant has changed. Writes findings and
 * edges to the view, and emits a `mixFound` event for each merge that is new or has come back.
 */
import { formatAddress } from "../../base/address.ts";
import { msg, t, mapArguments } from "../../base/message.ts";
import { escapeControlChars } from "../../base/controlChars.ts";
import {
  ALL_READ,
  isPresent,
  NO_EVIDENCE,
  sidesByOrigin,
  type NameClaim,
  type Return,
  type SeenMember,
  type SeenStore,
} from "../../diagnose/evidence/evidence.ts";
import { oneSided, ViewReader, type Gaps, type ViewRows } from "../../diagnose/evidence/fromView.ts";
import { isMerge, type Finding } from "../../diagnose/verdict/finding.ts";
import { findMergesIn } from "../../diagnose/verdict/findMerges.ts";
import {
  byDatacenter,
  byRegion,
  grouped,
  isWanSelf,
  ownDatacenter,
  poolsOf,
  type Pool,
} from "../../diagnose/verdict/pools.ts";
import { checksText, FIRST } from "../../diagnose/verdict/steps.ts";
import { stateOf, type EdgeRow, type FindingRow, type MemberId, type PoolType } from "../../view/view.ts";
import type { ViewBuilder } from "./viewBuilder.ts";
import { RingTracker, type RingSummary } from "./ringSummary.ts";

/** The minimum time between two evaluations, ms. One takes about a microsecond per member. */
function pauseMs(count: number): number {
  return Math.min(1_000, count / 10);
}

/**
 * While there is evidence that depends on its age, the pool is evaluated this often, ms, even without
 * changes.
 */
const LASTING_MS = 10_000;

/** A merge that hasn't been seen for this long, ms, is over. If it comes back, it is reported again. */
const UNDONE_MS = 60_000;

/**
 * After a longer pause, ms, members that appear together may have joined one by one. Large pools are read
 * every 55 s.
 */
const PAUSE_MS_MAX = 120_000;
const PAUSES_KEPT = 100;

interface Announced {
  /** When the merge disappeared, ms since 1970; undefined while it lasts. */
  readonly goneAtMs?: number;
  readonly isCertain: boolean;
}

export class LiveFindings {
  readonly claims = new Claims();
  readonly returns = new Returns();
  private reader = new ViewReader();
  /** `ViewBuilder.renumbered` at the time when `reader` was created. */
  private renumbered = 0;
  private readonly announced = new Map<string, Announced>();
  private isStale = false;
  /**
   * Whether some evidence depends on its age: names that came back, or reporters that don't list each other.
   */
  private isTimed = false;
  private evaluatedAtMs = -Infinity;
  private shown = "";
  private resumedAtMs: readonly number[] = [];
  private gaps: Gaps = new Map();
  private readonly ringTracker: RingTracker;
  private stores: readonly SeenStore[] = [];

  constructor(private readonly viewBuilder: ViewBuilder) {
    this.ringTracker = new RingTracker(viewBuilder);
  }

  /** Takes the rings of an answer. Heartbeats age, so every answer counts as a change. */
  handleRings(nowMs: number, summary: RingSummary): void {
    const { keys, strays } = summary;
    this.ringTracker.handleAnswer(nowMs, summary);
    this.stores = [{ from: this.viewBuilder.get("info").name, system: "", keys, strays }];
    this.touch();
  }

  /** Marks the findings as outdated, after a change of a member's state, address or tags. */
  touch(): void {
    this.isStale = true;
  }

  /**
   * Records whether this answer ends a pause. `lastMs` is the time of the previous answer, 0 if there was
   * none.
   */
  answered(nowMs: number, lastMs: number): void {
    const { attach } = this.viewBuilder.get("info");
    // A member receives gossip continuously; only sources that poll have pauses.
    const isAsking = attach === "shadow" || attach === "api";
    if (isAsking && lastMs > 0 && nowMs - lastMs > PAUSE_MS_MAX)
      this.resumedAtMs = [...this.resumedAtMs, nowMs].slice(-PAUSES_KEPT);
  }

  /** Drops the address claims of a reporter that no longer answers. */
  forget(reporter: string): void {
    if (this.claims.forget(reporter)) this.touch();
  }

  /** Evaluates the pool if something has changed and the minimum pause has passed. */
  evaluate(nowMs: number): void {
    const { count } = this.viewBuilder.table;
    const sinceMs = nowMs - this.evaluatedAtMs;
    const isDue = this.isStale || (this.isTimed && sinceMs >= LASTING_MS);
    if (!isDue || sinceMs < pauseMs(count)) return;
    this.isStale = false;
    this.evaluatedAtMs = nowMs;
    if (this.renumbered !== this.viewBuilder.renumbered) {
      this.renumbered = this.viewBuilder.renumbered;
      this.reader = new ViewReader();
      this.gaps = new Map();
    }
    const { rows } = this;
    const reporters = this.viewBuilder.get("reporters");
    const isPartial = reporters.length > 0 && reporters.every(({ partial }) => partial !== undefined);
    const list = { ...this.reader.list(rows), isPartial, resumedAtMs: this.resumedAtMs };
    const { pairs, gaps } = oneSided(rows, reporters, this.reader, this.gaps);
    this.gaps = gaps;
    const evidence = {
      ...NO_EVIDENCE,
      lists: [list],
      raft: (this.viewBuilder.get("raft") ?? []).map(({ reporter, peers }) => ({
        from: `Raft (${reporter})`,
        peers,
        coverage: ALL_READ,
      })),
      stores: this.stores,
      oneSided: pairs,
      claims: this.claims.lasting(this.nameOf, this.addressOf),
      returns: this.returns.list(this.nameOf, nowMs),
    };
    this.isTimed = reporters.length > 1 || evidence.returns.length > 0;
    const pools = poolsOf(evidence, []);
    const [pool] = pools.pools;
    const findings = findMergesIn(pools).map((finding) => findingRow(finding, nowMs));
    this.show(findings, pool === undefined ? [] : edgesOf(pool));
    this.announce(findings.filter(isMerge), nowMs);
  }

  private get rows(): ViewRows {
    const { count, columns, strings, tagSets } = this.viewBuilder.table;
    return { info: this.viewBuilder.get("info"), count, columns, strings: strings.strings, tagSets };
  }

  private readonly nameOf = (id: MemberId): string => this.viewBuilder.table.name(id);

  private readonly addressOf = (id: MemberId): string => this.viewBuilder.address(id);

  private show(findings: readonly FindingRow[], edges: ReturnType<typeof edgesOf>): void {
    const shown = JSON.stringify([findings, edges]);
    if (shown === this.shown || (this.shown === "" && findings.length + edges.length === 0)) return;
    this.shown = shown;
    this.viewBuilder.set("findings", findings);
    this.viewBuilder.set("edges", edges);
  }

  private announce(findings: readonly FindingRow[], nowMs: number): void {
    const seen = new Set(findings.map(({ id }) => id));
    for (const [id, { goneAtMs = nowMs, isCertain }] of this.announced) {
      if (nowMs - goneAtMs >= UNDONE_MS) this.announced.delete(id);
      else if (!seen.has(id)) this.announced.set(id, { goneAtMs, isCertain });
    }
    for (const { id, certainty, sentence, members } of findings) {
      const before = this.announced.get(id);
      const isCertain = certainty === "certain" || before?.isCertain === true;
      this.announced.set(id, { isCertain });
      // A merge is reported a second time when it becomes certain.
      if (before !== undefined && before.isCertain === isCertain) continue;
      const member = members[0] === undefined ? "" : this.nameOf(members[0]);
      const event = { atMs: nowMs, member, by: "", incarnation: 0, detail: sentence, finding: id };
      this.viewBuilder.notify({ kind: "mixFound", ...event });
    }
  }
}

function findingRow({ members, sinceMs, step, checks, ...rest }: Finding, nowMs: number): FindingRow {
  const ids = members.flatMap(({ id }) => (id === undefined ? [] : [id]));
  return {
    ...rest,
    ...(checks.includes("lanes") ? { needsLanes: true } : {}),
    evidence: rest.evidence.map((each) => mapArguments(each, escapeControlChars)),
    sentence: mapArguments(rest.sentence, escapeControlChars),
    toBeCertain: mapArguments(checksText(checks), escapeControlChars),
    firstStep: FIRST[step],
    members: ids,
    sinceMs: sinceMs ?? nowMs,
  };
}

/** An address that a reporter lists for a member but the table doesn't, and for how long. */
interface Claim {
  readonly address: string;
  readonly sinceMs: number;
  lastMs: number;
}

const CLAIMS_MAX = 1_000;
/**
 * Only a disagreement that lasts this long, ms, counts: all members know a new address within about a minute.
 */
const DISAGREEMENT_MS = 90_000;

export class Claims {
  private readonly byMember = new Map<MemberId, Map<string, Claim>>();

  /** A reporter listed the member as alive at the address `listed`, and the table has it at `held`. */
  handle(id: MemberId, reporter: string, listed: string, held: string, nowMs: number): void {
    const sayings = this.byMember.get(id);
    if (listed === held) {
      this.drop(id, reporter);
      return;
    }
    const claim = sayings?.get(reporter);
    if (claim?.address === listed) claim.lastMs = nowMs;
    else if (sayings !== undefined) sayings.set(reporter, { address: listed, sinceMs: nowMs, lastMs: nowMs });
    else if (this.byMember.size < CLAIMS_MAX) {
      this.byMember.set(id, new Map([[reporter, { address: listed, sinceMs: nowMs, lastMs: nowMs }]]));
    }
  }

  /** Forgets a reporter's claims. Returns whether it had any. */
  forget(reporter: string): boolean {
    return [...this.byMember.keys()].filter((id) => this.drop(id, reporter)).length > 0;
  }

  private drop(id: MemberId, reporter: string): boolean {
    const sayings = this.byMember.get(id);
    const isDropped = sayings?.delete(reporter) === true;
    if (sayings?.size === 0) this.byMember.delete(id);
    return isDropped;
  }

  /** Whether all reporters agree with the table. */
  get isEmpty(): boolean {
    return this.byMember.size === 0;
  }

  /**
   * The names that a reporter has listed at another address for `DISAGREEMENT_MS`. `addressOf` gives the
   * address in the table.
   */
  lasting(nameOf: (id: MemberId) => string, addressOf: (id: MemberId) => string): NameClaim[] {
    const claims: NameClaim[] = [];
    for (const [id, sayings] of this.byMember) {
      const lasting = [...sayings].filter(([, { sinceMs, lastMs }]) => lastMs - sinceMs >= DISAGREEMENT_MS);
      const [first] = lasting;
      if (first === undefined) continue;
      claims.push({
        id,
        name: nameOf(id),
        addresses: [...new Set([addressOf(id), ...lasting.map(([, { address }]) => address)])].sort(),
        evidence: lasting
          .slice(0, 3)
          .map(([reporter, { address }]) => msg`${reporter} lists it at ${address}`),
        sinceMs: first[1].sinceMs,
      });
    }
    return claims;
  }
}

/** Most edges in one view. */
const EDGES_MAX = 500;

/**
 * The connections between datacenters. In a LAN pool they go from its own datacenter to each foreign one, in
 * a WAN pool between every two. If two pools of the same name have merged, the edge goes from that name to
 * itself.
 */
function edgesOf(pool: Pool): EdgeRow[] {
  const groups = groupsOf(pool);
  const own = ownDatacenter(pool, groups);
  const names = [...groups.keys()].sort((a, b) => (a === own ? -1 : b === own ? 1 : a < b ? -1 : 1));
  const edges = namesakeEdges(pool, groups);
  for (const from of names) {
    for (const to of names.slice(names.indexOf(from) + 1)) {
      if ((pool.poolType === "lan" && from !== own) || edges.length >= EDGES_MAX) continue;
      edges.push(edge(pool.poolType, from, to, groups.get(to) ?? []));
    }
  }
  return edges;
}

function namesakeEdges(pool: Pool, groups: ReadonlyMap<string, readonly SeenMember[]>): EdgeRow[] {
  const sides = sidesByOrigin(pool.members.filter(isThere));
  if (sides === undefined) return [];
  const names = groups.size === 0 ? [""] : [...groups.keys()];
  return names.flatMap((name) => {
    const isOfName = (member: SeenMember): boolean =>
      name === "" || groups.get(name)?.includes(member) === true;
    const came = sides.came.filter(isOfName);
    if (came.length === 0 || !sides.own.some(isOfName)) return [];
    return [{ ...edge(pool.poolType, name, name, came), expected: false }];
  });
}

function isThere(member: SeenMember): boolean {
  return isPresent(member) || member.state === "failed";
}

/** Members by datacenter, in Nomad by region, in a ring by product. */
function groupsOf(pool: Pool): ReadonlyMap<string, readonly SeenMember[]> {
  const there = pool.members.filter(isThere);
  if (pool.ring !== undefined) return grouped(there, ({ system = "" }) => system);
  return pool.product === "nomad"
    ? byRegion(there)
    : byDatacenter(there.filter(({ known }) => known !== "nothing"));
}

function edge(poolType: PoolType, from: string, to: string, members: readonly SeenMember[]): EdgeRow {
  const [first] = [...members].sort((a, b) => (a.firstSeenMs ?? 0) - (b.firstSeenMs ?? 0));
  // A Consul server under its LAN name does not belong in a WAN pool.
  const isExpected =
    poolType === "wan" && members.every((member) => member.agent.product === "nomad" || isWanSelf(member));
  return {
    id: `edge/${poolType}/${from}/${to}`,
    poolType,
    from,
    to,
    members: members.flatMap(({ id }) => (id === undefined ? [] : [id])),
    firstSeenMs: first?.firstSeenMs ?? 0,
    address: first === undefined || first.ip === "" ? "" : formatAddress(first),
    expected: isExpected,
  };
}

// A name that reporters have dropped. If it comes back, a member that never dropped it has spread it again by
// push/pull. Source: hashicorp/consul issues 9962 and 21633.

interface Dropped {
  /** The reporters that have dropped the name and don't list it again. */
  readonly by: Set<string>;
  times: number;
  atMs: number;
  /** Who re-added it last. */
  readdedBy: string;
  keptBy: readonly string[];
}

/** The state and incarnation that a reporter gives each member. */
export interface ReporterStates {
  readonly states: Uint8Array;
  readonly incarnations: Uint32Array;
}

const NAMES_MAX = 1_000;
/** After this time, ms, a return is no longer reported. */
const QUIET_MS = 3_600_000;

export class Returns {
  private readonly dropped = new Map<MemberId, Dropped>();

  /**
   * Compares two answers of one reporter, and returns whether a name came back. `keepers` gives the reporters
   * whose last answer still lists a member.
   */
  answered(
    reporter: string,
    before: ReporterStates,
    after: ReporterStates,
    nowMs: number,
    keepers: (id: MemberId) => readonly string[],
  ): boolean {
    let isChanged = false;
    for (let id = 0; id < Math.max(before.states.length, after.states.length); id += 1) {
      const [was, is] = [stateOf(before.states[id]), stateOf(after.states[id])];
      if ((was === "failed" || was === "left") && is === "unknown") this.drop(id, reporter);
      else if (was === "unknown" && is !== "unknown") {
        isChanged = this.takeBack(id, reporter, is === "alive", nowMs, keepers) || isChanged;
      }
    }
    return isChanged;
  }

  /** Names that came back lately. */
  list(nameOf: (id: MemberId) => string, nowMs: number): Return[] {
    return [...this.dropped].flatMap(([id, { times, atMs, readdedBy, keptBy }]) =>
      times === 0 || nowMs - atMs >= QUIET_MS
        ? []
        : [{ id, name: nameOf(id), atMs, times, by: readdedBy, keptBy }],
    );
  }

  private drop(id: MemberId, reporter: string): void {
    const known = this.dropped.get(id);
    if (known !== undefined) {
      known.by.add(reporter);
      return;
    }
    const [oldest] = this.dropped.keys();
    if (this.dropped.size >= NAMES_MAX && oldest !== undefined) this.dropped.delete(oldest);
    this.dropped.set(id, { by: new Set([reporter]), times: 0, atMs: 0, readdedBy: "", keptBy: [] });
  }

  /**
   * A reporter lists a dropped name again. If the member is alive, it has simply rejoined and is forgotten
   * here.
   */
  private takeBack(
    id: MemberId,
    reporter: string,
    isAlive: boolean,
    nowMs: number,
    keepers: (id: MemberId) => readonly string[],
  ): boolean {
    const known = this.dropped.get(id);
    if (known?.by.has(reporter) !== true) return false;
    if (isAlive) {
      this.dropped.delete(id);
      return true;
    }
    const keptBy = keepers(id).filter((keeper) => keeper !== reporter && !known.by.has(keeper));
    known.by.delete(reporter);
    known.times += 1;
    known.atMs = nowMs;
    known.keptBy = keptBy;
    known.readdedBy = keptBy[0] ?? t`a member that was not asked`;
    return true;
  }
}
