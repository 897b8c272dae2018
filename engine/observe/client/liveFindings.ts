/**
 * Judges the watched pool again whenever something relevant has changed. Writes edges and findings to the ledger, and a
 * `mixFound` event for each new mix and for each that was gone and has come back.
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
import { RingWitness, type RingSummary } from "./ringSummary.ts";

/** Least time between two judgements of a pool of `count` members, ms: judging costs about a microsecond a member. */
function pauseMs(count: number): number {
  return Math.min(1_000, count / 10);
}

/** Some evidence depends on its age. While there is any, judge again this often (ms), even if nothing changed. */
const LASTING_MS = 10_000;

/** A mix that was not seen for this long, ms, was undone. If it comes back, that is a new event. */
const UNDONE_MS = 60_000;

/** After a longer pause, ms, members that we see at once may have joined one by one. Large pools are read each 55 s. */
const PAUSE_MS_MAX = 120_000;
const PAUSES_KEPT = 100;

interface Announced {
  /** Since when the mix is no longer seen, ms since 1970; undefined while it is. */
  readonly goneAtMs?: number;
  readonly isCertain: boolean;
}

export class LiveFindings {
  readonly claims = new Claims();
  readonly returns = new Returns();
  private reader = new ViewReader();
  /** `Ledger.renumbered` when `reader` was made. */
  private renumbered = 0;
  private readonly announced = new Map<string, Announced>();
  private isStale = false;
  /** Some of the evidence depends on its age: names that came back, and which of the asked members list each other. */
  private isTimed = false;
  private judgedAtMs = -Infinity;
  private shown = "";
  private resumedAtMs: readonly number[] = [];
  private gaps: Gaps = new Map();
  private readonly witness: RingWitness;
  private stores: readonly SeenStore[] = [];

  constructor(private readonly ledger: ViewBuilder) {
    this.witness = new RingWitness(ledger);
  }

  /** Takes what the store in an answer shows. Heartbeats age, so each answer is news. */
  handleRings(nowMs: number, testimony: RingSummary): void {
    const { keys, strays } = testimony;
    this.witness.handleAnswer(nowMs, testimony);
    this.stores = [{ from: this.ledger.get("info").name, system: "", keys, strays }];
    this.touch();
  }

  /** Something relevant has changed, such as a member's state, address or tags. */
  touch(): void {
    this.isStale = true;
  }

  /** Notes if this answer ends a pause. The answer before it came at `lastMs`, 0 if this is the first. */
  answered(nowMs: number, lastMs: number): void {
    const { attach } = this.ledger.get("info");
    // A member of the pool hears gossip all the time: only those who ask have pauses.
    const isAsking = attach === "shadow" || attach === "api";
    if (isAsking && lastMs > 0 && nowMs - lastMs > PAUSE_MS_MAX)
      this.resumedAtMs = [...this.resumedAtMs, nowMs].slice(-PAUSES_KEPT);
  }

  /** Drops the claims of a vantage that no longer answers. */
  forget(reporter: string): void {
    if (this.claims.forget(reporter)) this.touch();
  }

  /** Judges the pool if something has changed, but not too often. */
  judge(nowMs: number): void {
    const { count } = this.ledger.table;
    const sinceMs = nowMs - this.judgedAtMs;
    const isDue = this.isStale || (this.isTimed && sinceMs >= LASTING_MS);
    if (!isDue || sinceMs < pauseMs(count)) return;
    this.isStale = false;
    this.judgedAtMs = nowMs;
    if (this.renumbered !== this.ledger.renumbered) {
      this.renumbered = this.ledger.renumbered;
      this.reader = new ViewReader();
      this.gaps = new Map();
    }
    const { rows } = this;
    const reporters = this.ledger.get("reporters");
    const isPartial = reporters.length > 0 && reporters.every(({ partial }) => partial !== undefined);
    const list = { ...this.reader.list(rows), isPartial, resumedAtMs: this.resumedAtMs };
    const { pairs, gaps } = oneSided(rows, reporters, this.reader, this.gaps);
    this.gaps = gaps;
    const evidence = {
      ...NO_EVIDENCE,
      lists: [list],
      raft: (this.ledger.get("raft") ?? []).map(({ reporter, peers }) => ({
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
    const { count, columns, strings, tagSets } = this.ledger.table;
    return { info: this.ledger.get("info"), count, columns, strings: strings.strings, tagSets };
  }

  private readonly nameOf = (id: MemberId): string => this.ledger.table.name(id);

  private readonly addressOf = (id: MemberId): string => this.ledger.address(id);

  private show(findings: readonly FindingRow[], edges: ReturnType<typeof edgesOf>): void {
    const shown = JSON.stringify([findings, edges]);
    if (shown === this.shown || (this.shown === "" && findings.length + edges.length === 0)) return;
    this.shown = shown;
    this.ledger.set("findings", findings);
    this.ledger.set("edges", edges);
  }

  private announce(mixes: readonly FindingRow[], nowMs: number): void {
    const seen = new Set(mixes.map(({ id }) => id));
    for (const [id, { goneAtMs = nowMs, isCertain }] of this.announced) {
      if (nowMs - goneAtMs >= UNDONE_MS) this.announced.delete(id);
      else if (!seen.has(id)) this.announced.set(id, { goneAtMs, isCertain });
    }
    for (const { id, certainty, sentence, members } of mixes) {
      const before = this.announced.get(id);
      const isCertain = certainty === "certain" || before?.isCertain === true;
      this.announced.set(id, { isCertain });
      // What was only likely is told again once it is certain.
      if (before !== undefined && before.isCertain === isCertain) continue;
      const member = members[0] === undefined ? "" : this.nameOf(members[0]);
      const event = { atMs: nowMs, member, by: "", incarnation: 0, detail: sentence, finding: id };
      this.ledger.notify({ kind: "mixFound", ...event });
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

// Names for which the asked members list different addresses, for as long as they disagree.

/** An address that a vantage lists and our table does not, and for how long. */
interface Saying {
  readonly address: string;
  readonly sinceMs: number;
  lastMs: number;
}

const CLAIMS_MAX = 1_000;
/** Only a disagreement that lasts this long, ms, counts: all members know a new address within about a minute. */
const DISAGREEMENT_MS = 90_000;

export class Claims {
  private readonly byMember = new Map<MemberId, Map<string, Saying>>();

  /** A vantage listed the member as alive at `said`, while our table has it at `held`. */
  handle(id: MemberId, reporter: string, said: string, held: string, nowMs: number): void {
    const sayings = this.byMember.get(id);
    if (said === held) {
      this.drop(id, reporter);
      return;
    }
    const saying = sayings?.get(reporter);
    if (saying?.address === said) saying.lastMs = nowMs;
    else if (sayings !== undefined) sayings.set(reporter, { address: said, sinceMs: nowMs, lastMs: nowMs });
    else if (this.byMember.size < CLAIMS_MAX) {
      this.byMember.set(id, new Map([[reporter, { address: said, sinceMs: nowMs, lastMs: nowMs }]]));
    }
  }

  /** Forgets what a vantage said; true if there was anything. */
  forget(reporter: string): boolean {
    return [...this.byMember.keys()].filter((id) => this.drop(id, reporter)).length > 0;
  }

  private drop(id: MemberId, reporter: string): boolean {
    const sayings = this.byMember.get(id);
    const isDropped = sayings?.delete(reporter) === true;
    if (sayings?.size === 0) this.byMember.delete(id);
    return isDropped;
  }

  /** Whether no vantage disagrees with the table. */
  get isEmpty(): boolean {
    return this.byMember.size === 0;
  }

  /** Names that a vantage has listed at another address for long. `addressOf` gives the address in our table. */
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

// Connections between datacenters: normal in a WAN pool, a finding inside a LAN pool.

/** Most edges in one view. */
const EDGES_MAX = 500;

/**
 * LAN: from the pool's own datacenter to each foreign one. WAN: between every two. Where two pools of one name have met, the
 * edge goes from that name to itself.
 */
function edgesOf(pool: Pool): EdgeRow[] {
  const groups = groupsOf(pool);
  const own = ownDatacenter(pool, groups);
  const names = [...groups.keys()].sort((a, b) => (a === own ? -1 : b === own ? 1 : a < b ? -1 : 1));
  const edges = metEdges(pool, groups);
  for (const from of names) {
    for (const to of names.slice(names.indexOf(from) + 1)) {
      if ((pool.poolType === "lan" && from !== own) || edges.length >= EDGES_MAX) continue;
      edges.push(edge(pool.poolType, from, to, groups.get(to) ?? []));
    }
  }
  return edges;
}

function metEdges(pool: Pool, groups: ReadonlyMap<string, readonly SeenMember[]>): EdgeRow[] {
  const met = sidesByOrigin(pool.members.filter(isThere));
  if (met === undefined) return [];
  const names = groups.size === 0 ? [""] : [...groups.keys()];
  return names.flatMap((name) => {
    const isOfName = (member: SeenMember): boolean =>
      name === "" || groups.get(name)?.includes(member) === true;
    const came = met.came.filter(isOfName);
    if (came.length === 0 || !met.own.some(isOfName)) return [];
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

// Finds names that members dropped and now list again, and who never dropped them: by push/pull, such a keeper adds a
// dead name again everywhere. Source: hashicorp/consul issues 9962 and 21633.

interface Dropped {
  /** Vantages that have dropped the name and do not list it again. */
  readonly by: Set<string>;
  times: number;
  atMs: number;
  /** Who re-added it last. */
  readdedBy: string;
  keptBy: readonly string[];
}

/** The state and incarnation that a vantage gives for each member. */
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
   * Compares two answers of one vantage. `keepers` gives the vantages whose last answer still names a member.
   * True if a name came back.
   */
  answered(
    reporter: string,
    before: ReporterStates,
    after: ReporterStates,
    nowMs: number,
    keepers: (id: MemberId) => readonly string[],
  ): boolean {
    let isNews = false;
    for (let id = 0; id < Math.max(before.states.length, after.states.length); id += 1) {
      const [was, is] = [stateOf(before.states[id]), stateOf(after.states[id])];
      if ((was === "failed" || was === "left") && is === "unknown") this.drop(id, reporter);
      else if (was === "unknown" && is !== "unknown") {
        isNews = this.takeBack(id, reporter, is === "alive", nowMs, keepers) || isNews;
      }
    }
    return isNews;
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

  /** A vantage lists a dropped name again. If the member is alive, it is no dead name, and its record is deleted. */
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
