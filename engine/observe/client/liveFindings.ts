/**
 * Runs the merge detectors on an observed pool whenever something relevant has changed. Writes findings and
 * edges to the view, and emits a `mixFound` event for each merge that is new or has come back. What pods show is
 * announced too.
 */
import { mapArguments } from "../../base/message.ts";
import { escapeControlChars } from "../../base/controlChars.ts";
import { ALL_READ, NO_EVIDENCE, type MemberList, type SeenStore } from "../../diagnose/evidence/evidence.ts";
import { summarizeCensus } from "../../diagnose/census/summary.ts";
import { oneSided, ViewReader, type Gaps, type ViewRows } from "../../diagnose/evidence/fromView.ts";
import type { PodList } from "../../diagnose/evidence/pods.ts";
import { isMerge } from "../../view/findingKinds.ts";
import type { Finding } from "../../diagnose/verdict/finding.ts";
import { findMergesIn } from "../../diagnose/verdict/findMerges.ts";
import { poolsOf } from "../../diagnose/verdict/pools.ts";
import { checksText } from "../../diagnose/verdict/checks.ts";
import type { FindingRow, MemberId } from "../../view/view.ts";
import type { ViewBuilder } from "./viewBuilder.ts";
import { RingTracker, type RingSummary } from "./ringSummary.ts";
import type { AgentReading } from "./answer.ts";
import { Claims } from "./addressClaims.ts";
import { podReporters, separatePools } from "./disagreements.ts";
import { edgesOf, withMemberIds } from "./edges.ts";
import { LiveHealth } from "./liveHealth.ts";
import { Returns } from "./returningNames.ts";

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
  readonly health: LiveHealth;
  /** The findings of the detectors, which come before those about health. */
  private detected: readonly FindingRow[] = [];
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
  /** The census costs about 20 microseconds per member, so a large pool's follows its changes more slowly. */
  private censusDueAtMs = -Infinity;
  private isCensusStale = false;
  private resumedAtMs: readonly number[] = [];
  private gaps: Gaps = new Map();
  private readonly ringTracker: RingTracker;
  private stores: readonly SeenStore[] = [];
  private pods: readonly PodList[] = [];

  constructor(private readonly viewBuilder: ViewBuilder) {
    this.ringTracker = new RingTracker(viewBuilder);
    this.health = new LiveHealth(viewBuilder, () => this.reader.list(this.rows).members);
  }

  /** Takes the rings of an answer. Heartbeats age, so every answer counts as a change. */
  handleRings(nowMs: number, summary: RingSummary): void {
    const { keys, strays } = summary;
    this.ringTracker.handleAnswer(nowMs, summary);
    this.stores = [{ from: this.viewBuilder.get("info").name, system: "", keys, strays }];
    this.touch();
  }

  /** Takes what an API's answer has besides members and Raft. */
  handleReading(
    nowMs: number,
    { rings, stores, pods }: Pick<AgentReading, "rings" | "stores" | "pods">,
  ): void {
    if (rings !== undefined) this.handleRings(nowMs, rings);
    this.stores = stores ?? this.stores;
    if (pods === undefined) return;
    this.pods = [pods];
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
    if (this.renumbered !== this.viewBuilder.renumbered) {
      this.renumbered = this.viewBuilder.renumbered;
      this.reader = new ViewReader();
      this.gaps = new Map();
    }
    this.detect(nowMs);
    if (this.health.evaluate(nowMs, this.detected.some(isMerge))) this.publish();
  }

  private detect(nowMs: number): void {
    const { count } = this.viewBuilder.table;
    const sinceMs = nowMs - this.evaluatedAtMs;
    const isCensusDue = this.isCensusStale && nowMs >= this.censusDueAtMs;
    const isDue = this.isStale || isCensusDue || (this.isTimed && sinceMs >= LASTING_MS);
    if (!isDue || sinceMs < pauseMs(count)) return;
    this.isCensusStale ||= this.isStale;
    this.isStale = false;
    this.evaluatedAtMs = nowMs;
    const { rows } = this;
    const reporters = this.viewBuilder.get("reporters");
    const isPartial = reporters.length > 0 && reporters.every(({ partial }) => partial !== undefined);
    const list = { ...this.reader.list(rows), isPartial, atMs: nowMs, resumedAtMs: this.resumedAtMs };
    const { pairs, gaps } = oneSided(rows, reporters, this.reader, this.gaps);
    this.gaps = gaps;
    const evidence = {
      ...NO_EVIDENCE,
      lists: this.pods.length === 0 ? [list] : this.listsOfPods(list, nowMs),
      pods: this.pods,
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
    const [pool] = (pools.pools.length > 1 ? poolsOf({ ...evidence, lists: [list] }, []) : pools).pools;
    const findings = findMergesIn(pools).map((finding) => findingRow(finding, nowMs));
    for (const { id, release = "", pod = "" } of this.pods.length === 0
      ? []
      : pools.pools.flatMap(({ members }) => members))
      if (id !== undefined && this.viewBuilder.setRelease(id, release, pod)) this.censusDueAtMs = nowMs;
    this.show(findings, pool === undefined ? [] : edgesOf(pool));
    this.announce(
      findings.filter((finding) => isMerge(finding) || (this.pods.length > 0 && isWorthALine(finding))),
      nowMs,
    );
    if (pool !== undefined && count > 0 && this.isCensusStale && nowMs >= this.censusDueAtMs) {
      const census = withMemberIds(summarizeCensus(pool, evidence.raft), pool);
      if (JSON.stringify(census) !== JSON.stringify(this.viewBuilder.get("census")))
        this.viewBuilder.set("census", census);
      this.isCensusStale = false;
      this.censusDueAtMs = nowMs + 2 * count;
    }
  }

  /** Pods of one installation may be in several pools, which must not look like one that has merged. */
  private listsOfPods(list: MemberList, nowMs: number): MemberList[] {
    const reporters = podReporters(this.viewBuilder.get("info"), this.viewBuilder.get("reporters"));
    const dropped = this.reader.dropped(this.rows, nowMs);
    return separatePools(reporters, list.members).map((members, at) => ({
      ...list,
      members,
      dropped: at === 0 ? dropped : [],
    }));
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
    this.detected = findings;
    this.publish();
    this.viewBuilder.set("edges", edges);
  }

  private publish(): void {
    this.viewBuilder.set("findings", [...this.detected, ...this.health.findings]);
  }

  private announce(findings: readonly FindingRow[], nowMs: number): void {
    const seen = new Set(findings.map(({ id }) => id));
    for (const [id, { goneAtMs = nowMs, isCertain }] of this.announced) {
      if (nowMs - goneAtMs >= UNDONE_MS) this.announced.delete(id);
      else if (!seen.has(id)) this.announced.set(id, { goneAtMs, isCertain });
    }
    for (const finding of findings) {
      const { id, certainty, sentence, members } = finding;
      const before = this.announced.get(id);
      const isCertain = certainty === "certain" || before?.isCertain === true;
      this.announced.set(id, { isCertain });
      // A merge is reported a second time when it becomes certain.
      if (before !== undefined && before.isCertain === isCertain) continue;
      const member = members[0] === undefined ? "" : this.nameOf(members[0]);
      const event = { atMs: nowMs, member, by: "", incarnation: 0, detail: sentence, finding: id };
      this.viewBuilder.notify({ kind: isMerge(finding) ? "mixFound" : "healthFound", ...event });
    }
  }
}

/** A possible difference between endpoints and pods comes and goes with every restart. */
function isWorthALine({ kind, certainty }: FindingRow): boolean {
  return kind === "reusedAddress" || certainty !== "possible";
}

function findingRow(finding: Finding, nowMs: number): FindingRow {
  const { id, kind, certainty, sentence, evidence, checks, firstStep, members, sinceMs } = finding;
  return {
    id,
    kind,
    certainty,
    ...(checks.includes("lanes") ? { needsLanes: true } : {}),
    evidence: evidence.map((each) => mapArguments(each, escapeControlChars)),
    sentence: mapArguments(sentence, escapeControlChars),
    toBeCertain: mapArguments(checksText(checks, finding.program), escapeControlChars),
    firstStep: mapArguments(firstStep, escapeControlChars),
    members: members.flatMap((member) => member.id ?? []),
    sinceMs: sinceMs ?? nowMs,
  };
}
