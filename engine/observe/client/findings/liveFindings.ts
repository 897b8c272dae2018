/** Gathers the evidence of an observed pool, has it examined when it changes, and writes the result to the view. */
import {
  NO_EVIDENCE,
  type Evidence,
  type MemberList,
  type NodeDifference,
  type SeenStore,
} from "../../../diagnose/evidence/evidence.ts";
import { deadInstances, hasLoneIngester, ringsIn } from "../../../diagnose/evidence/rings.ts";
import { decideSides } from "../../../diagnose/examine/mergeSides.ts";
import { censusOf, nextSecondSet } from "../../../diagnose/examine/poolCensus.ts";
import { oneSided, ViewReader, type Gaps, type ViewRows } from "../../../diagnose/evidence/fromView.ts";
import { countLinks, datacentersAt, passes, type LinkTrial } from "../../../diagnose/evidence/linkTrial.ts";
import type { Member } from "../../../diagnose/evidence/member.ts";
import type { PodList } from "../../../diagnose/evidence/pods.ts";
import { configurationsOf, votersSoFar } from "../../../diagnose/evidence/raft.ts";
import type { PoolSignals } from "../../../diagnose/evidence/signals.ts";
import { outagesAfter } from "../../../diagnose/health/outages.ts";
import { serverReadings } from "../../../diagnose/health/serverReadings.ts";
import { examine } from "../../../diagnose/examine/examine.ts";
import { isWanCut, type Finding } from "../../../diagnose/model/finding.ts";
import { poolsOf, type Pool } from "../../../diagnose/model/pools.ts";
import { hasTwoSides } from "../../../view/kinds/findingKinds.ts";
import { fullName } from "../../../view/kinds/subject.ts";
import { isOnePartition } from "../../../view/members/poolFacts.ts";
import type { SecondSet } from "../../../view/pool/census.ts";
import type { Surprise } from "../../../view/pool/clusterIds.ts";
import type { ExpectedServers } from "../../../view/pool/serverList.ts";
import { NO_RINGS, type RingCopy } from "../../../view/pool/ringCopy.ts";
import type { FindingRow, MemberId, MergeSides, NamedHost, PoolView } from "../../../view/pool/poolView.ts";
import { LiveSignals } from "./liveSignals.ts";
import { ShownFindings } from "./shownFindings.ts";
import { doReportersAgree } from "../members/reporters.ts";
import type { ViewBuilder } from "../members/viewBuilder.ts";
import { RingCopies } from "../rings/ringCopies.ts";
import { RingTracker, storeOf, type RingSummary } from "../rings/ringSummary.ts";
import type { AgentReading } from "../members/answer.ts";
import { Claims } from "./addressClaims.ts";
import { podReporters, separatePools } from "./disagreements.ts";
import { edgesOf, withMemberIds } from "./edges.ts";
import type { PoolMemory } from "../../../view/requests/poolProtocol.ts";
import type { Contact } from "../connection/contact.ts";
import { Returns } from "./returningNames.ts";
import { withTestSteps } from "../../../view/testCluster/testClusterSteps.ts";

/** The minimum time between two evaluations, ms. One takes about a microsecond per member. */
function pauseMs(count: number): number {
  return Math.min(1_000, count / 10);
}

/** While some evidence depends on its age, the pool is evaluated at this interval (ms) even without changes. */
const LASTING_MS = 10_000;

export class LiveFindings {
  readonly claims = new Claims();
  readonly returns = new Returns();
  readonly signals: LiveSignals;
  private examinedSignals: readonly PoolSignals[] = [];
  private readonly shown: ShownFindings;
  private readonly reader = new ViewReader();
  /** `ViewBuilder.renumbered` when `reader` last forgot its tag sets. */
  private renumbered = 0;
  private isStale = false;
  /** Kept until a row changes, because listing 10,000 members takes several milliseconds. */
  private listed: { version: string; members: readonly Member[] } = { version: "", members: [] };
  /**
   * Whether some evidence depends on its age: names that came back, reporters that don't list each other, or Rafts
   * whose servers have just met.
   */
  private isTimed = false;
  private evaluatedAtMs = -Infinity;
  /** When the pool was last heard from, with news or without. */
  private heardAtMs = 0;
  /** When the census may run again. It costs about 20 microseconds per member, so large pools wait longer. */
  private censusDueAtMs = -Infinity;
  private isCensusStale = false;
  /** By the id of the merge. Deciding them costs as much as the census, so they are renewed with it. */
  private sides = new Map<string, MergeSides | undefined>();
  private gaps: Gaps = new Map();
  readonly ringTracker: RingTracker;
  private readonly ringCopies = new RingCopies();
  private stores: readonly SeenStore[] = [];
  private nodeDifferences: readonly NodeDifference[] = [];
  private pods: readonly PodList[] = [];
  private secondSet: SecondSet | undefined;
  private surprises: readonly Surprise[] = [];
  private voters: ReadonlySet<string> = new Set();

  constructor(
    private readonly viewBuilder: ViewBuilder,
    private readonly contact: Contact,
    memory: Partial<PoolMemory>,
  ) {
    this.secondSet = memory.secondSet;
    this.ringTracker = new RingTracker(viewBuilder);
    this.signals = new LiveSignals(viewBuilder, contact, () => this.members(), memory);
    this.shown = new ShownFindings(viewBuilder);
  }

  /** Takes the rings of an answer. Heartbeats age, so every answer counts as a change. */
  handleRings(nowMs: number, summary: RingSummary): void {
    this.ringTracker.handleAnswer(nowMs, summary);
    this.stores = [storeOf(this.viewBuilder.get("info").name, summary)];
    this.touch();
  }

  /** Takes one member's rings, from whichever side of a split. It lists the members in `left` as left. */
  handleRingCopy(nowMs: number, copy: RingCopy, holder?: string, left?: readonly string[]): void {
    this.ringCopies.add(nowMs, copy, holder, left);
    if (
      copy.from === this.viewBuilder.get("reporters")[0]?.address ||
      this.viewBuilder.get("ringCopy") === undefined
    )
      this.show("ringCopy", copy);
    this.touch();
  }

  /** The member still lists its pool, but no longer shows its rings. */
  private dropRingCopy(): void {
    this.ringCopies.clear();
    this.show("ringCopy", undefined);
  }

  /** Takes what the cluster's other sources have read of its rings. */
  handleSharedRings(nowMs: number, rings = NO_RINGS): void {
    if (rings === this.ringCopies.shared) return;
    this.ringCopies.shared = rings;
    this.hurry();
    this.evaluate(nowMs);
  }

  /** Takes how the pool differs from the clusters that were seen earlier. Returns whether that is news. */
  handleSurprises(surprises: readonly Surprise[]): boolean {
    if (JSON.stringify(surprises) === JSON.stringify(this.surprises)) return false;
    this.surprises = surprises;
    this.hurry();
    return true;
  }

  /** Takes the monitor's lists of servers. Returns whether they are news. */
  handleExpectedServers(expected: readonly ExpectedServers[] = []): boolean {
    if (JSON.stringify(expected) === JSON.stringify(this.signals.expectedServers)) return false;
    this.signals.expectedServers = expected;
    this.hurry();
    return true;
  }

  /** Takes what an API's answer has besides members and Raft. */
  handleReading(
    nowMs: number,
    { rings, ringCopy, unreadRings, stores, pods, nodeDifferences = [] }: Partial<AgentReading>,
  ): void {
    if (JSON.stringify(nodeDifferences) !== JSON.stringify(this.nodeDifferences)) this.hurry();
    this.nodeDifferences = nodeDifferences;
    if (rings !== undefined) this.handleRings(nowMs, rings);
    if (ringCopy !== undefined) this.handleRingCopy(nowMs, ringCopy);
    else if (rings !== undefined) this.dropRingCopy();
    this.show("unreadRings", unreadRings);
    this.stores = stores ?? this.stores;
    if (pods === undefined) return;
    this.pods = [pods];
    if (pods.kube !== undefined) this.show("kube", pods.kube);
    this.show("arePodsListed", pods.arePodsListed);
    this.touch();
  }

  /** Takes the current addresses of the host that the user has named. */
  handleName(nowMs: number, named: NamedHost): void {
    // Without a current list, new addresses would make us forget which peer was there.
    if (this.contact.isSilent) return;

    this.viewBuilder.set("named", named);
    this.hurry();
    this.evaluate(nowMs);
  }

  /** Takes the latest trial of every link between datacenters. */
  handleLinks(nowMs: number, trials: readonly LinkTrial[]): void {
    this.signals.trials = trials;
    this.viewBuilder.set("links", countLinks(trials));
    this.viewBuilder.set("passingLinks", trials.filter(passes).map(datacentersAt));
    this.hurry();
    this.evaluate(nowMs);
  }

  /** Marks the findings as outdated, after a change of a member's state, address or tags. */
  touch(): void {
    this.isStale = true;
  }

  /** Has the next evaluation skip its pause, as a lost leader can't wait. */
  hurry(): void {
    this.touch();
    this.evaluatedAtMs = -Infinity;
    this.signals.hurry();
  }

  /** A new leader has announced itself by gossip. */
  handleElection(leader: MemberId): void {
    const { datacenter } = this.members().find(({ id }) => id === leader)?.agent ?? {};
    this.signals.outages = this.signals.outages.filter(({ cluster }) => cluster !== datacenter);
    this.hurry();
  }

  members(): readonly Member[] {
    this.followRenumbering();
    const { rowChanges, renumbered, table } = this.viewBuilder;
    const version = `${rowChanges} ${renumbered} ${table.count}`;
    if (this.listed.version !== version) this.listed = { version, members: this.reader.members(this.rows) };
    return this.listed.members;
  }

  /** Drops the address claims of a reporter that no longer answers. */
  forget(reporter: string): void {
    if (this.claims.forget(reporter)) this.touch();
  }

  /** The member's row is about to be given away. */
  forgetMember(id: MemberId): void {
    for (const keeper of [this.claims, this.returns, this.signals, this.reader]) keeper.forgetMember(id);
    this.touch();
  }

  /** Evaluates the pool if something has changed and the minimum pause has passed. */
  evaluate(nowMs: number): void {
    this.followRenumbering();
    const sinceMs = nowMs - this.evaluatedAtMs;
    const isCensusDue = this.isCensusStale && nowMs >= this.censusDueAtMs;
    const signals = this.signals.gather(nowMs);
    const hasAged = (this.isTimed && sinceMs >= LASTING_MS) || this.shown.isDue(nowMs);
    const isDue = this.isStale || isCensusDue || hasAged || signals !== this.examinedSignals;
    if (isDue && sinceMs >= pauseMs(this.viewBuilder.size)) this.examine(nowMs, signals);
    this.heardAtMs = nowMs;
  }

  private followRenumbering(): void {
    if (this.renumbered === this.viewBuilder.renumbered) return;
    this.renumbered = this.viewBuilder.renumbered;
    this.reader.forgetTagSets();
    this.touch();
  }

  private examine(nowMs: number, signals: readonly PoolSignals[]): void {
    const { count } = this.viewBuilder.table;
    this.examinedSignals = signals;
    const haveMembersChanged = this.isStale;
    this.isCensusStale ||= haveMembersChanged;
    this.isStale = false;
    this.evaluatedAtMs = nowMs;

    const { rows } = this;
    const reporters = this.viewBuilder.get("reporters");
    const isPartial =
      reporters.length > 0 &&
      reporters.every(({ partial }) => partial !== undefined) &&
      !isOnePartition({ problems: this.viewBuilder.get("problems") });
    const { pauses } = this.contact;
    const earlierVoters = this.earlierVoters();
    const list = { ...this.reader.list(rows), isPartial, atMs: nowMs, pauses, earlierVoters };
    const { pairs, gaps } = oneSided(rows, reporters, this.reader, this.gaps);
    this.gaps = gaps;
    const evidence = {
      ...NO_EVIDENCE,
      signals,
      lists: this.pods.length === 0 ? [list] : this.listsOfPods(list, nowMs),
      pods: this.pods,
      raft: configurationsOf({
        raftAnswers: this.viewBuilder.get("raftAnswers"),
        raft: this.viewBuilder.get("raft"),
      }),
      stores: this.stores,
      ...this.ringCopies.all(reporters),
      oneSided: pairs,
      surprises: this.surprises,
      claims: this.claims.lasting(this.nameOf, this.addressOf),
      nodeDifferences: this.nodeDifferences,
      returns: this.returns.list(this.nameOf, nowMs),
    };
    this.voters = votersSoFar(list, evidence.raft);

    const { all, findings, servers } = examine(evidence);
    const isInDoubt = reporters.length > 1 && (findings.length > 0 || !doReportersAgree(reporters));
    this.isTimed = isInDoubt || evidence.raft.length > 1 || evidence.returns.length > 0;
    this.signals.outages = outagesAfter(this.signals.outages, findings, servers);
    this.signals.noteNonVoters(servers);
    this.signals.handleCuts(findings.filter(isWanCut));

    // The census and the edges cover the whole view, even if its members are in several pools.
    const [pool] = (all.pools.length > 1 ? poolsOf({ ...evidence, lists: [list] }, []) : all).pools;
    const podMembers = this.pods.length === 0 ? [] : all.pools.flatMap(({ members }) => members);
    for (const { id, release = "", pod = "" } of podMembers)
      if (id !== undefined && this.viewBuilder.setRelease(id, release, pod)) this.censusDueAtMs = nowMs;

    const isCensusDue = count > 0 && this.isCensusStale && nowMs >= this.censusDueAtMs;
    if (isCensusDue) this.sides.clear();
    if (pool !== undefined) this.decideSides(findings.filter(hasTwoSides), pool, evidence);

    const { testCluster } = this.viewBuilder.get("info");
    const shown = this.shown.update(nowMs, findings, this.heardAtMs).map(this.withSides);
    this.show("findings", withTestSteps(shown, testCluster));
    this.show("servers", servers);
    this.show("serverReadings", signals.flatMap(serverReadings));
    this.show("deadInstances", ringsIn(evidence).length > 0 ? deadInstances(evidence) : undefined);
    this.show("hasLoneIngester", hasLoneIngester(evidence) || undefined);
    if (haveMembersChanged) this.show("edges", pool === undefined ? [] : edgesOf(pool));

    if (pool !== undefined && isCensusDue) this.takeCensus(nowMs, pool, evidence);
  }

  /** The monitor's list also has the voters from before this reader's start. */
  private earlierVoters(): Set<string> {
    const listed = this.signals.expectedServers.flatMap(({ datacenter, servers, retired }) =>
      [...servers.map(({ name }) => name), ...retired].flatMap((name) => [name, fullName(name, datacenter)]),
    );
    return new Set([...this.voters, ...listed]);
  }

  private takeCensus(nowMs: number, pool: Pool, evidence: Evidence): void {
    this.secondSet = nextSecondSet(pool, evidence, this.secondSet, this.signals.departures.seen);
    const census = withMemberIds(censusOf(pool, evidence, [], this.secondSet), pool);
    this.show("census", { ...census, secondSet: this.secondSet });
    this.isCensusStale = false;
    this.censusDueAtMs = nowMs + 2 * this.viewBuilder.size;
  }

  private decideSides(merges: readonly Finding[], pool: Pool, evidence: Evidence): void {
    const sidesOf = (merge: Finding): MergeSides | undefined =>
      this.sides.has(merge.id) ? this.sides.get(merge.id) : decideSides(merge, merges, pool, evidence);
    this.sides = new Map(merges.map((merge) => [merge.id, sidesOf(merge)]));
  }

  private readonly withSides = (finding: FindingRow): FindingRow => {
    const sides = this.sides.get(finding.id);
    return sides === undefined ? finding : { ...finding, sides };
  };

  /** One list for each pool that the installation's pods are in. A combined list would look like a merge. */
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

  private show<
    Part extends
      | "findings"
      | "servers"
      | "serverReadings"
      | "edges"
      | "census"
      | "kube"
      | "arePodsListed"
      | "deadInstances"
      | "ringCopy"
      | "unreadRings"
      | "hasLoneIngester",
  >(part: Part, value: Required<PoolView>[Part]): void {
    if (JSON.stringify(value) !== JSON.stringify(this.viewBuilder.get(part)))
      this.viewBuilder.set(part, value);
  }
}
