/** What a view knows of Raft: what servers and APIs report, and the last election that Consul announced by gossip. */
import type { Member } from "../../../diagnose/evidence/member.ts";
import { lastElection } from "../../../protocol/products/agentFacts.ts";
import { decodeSerfPushPull } from "../../../protocol/serf/pushPullMessage.ts";
import type { SharedRaft } from "../../../view/cluster/sameCluster.ts";
import type { Federated } from "../../../view/pool/otherDatacenters.ts";
import type { LiveFindings } from "../findings/liveFindings.ts";
import { FailureDates } from "./failureDates.ts";
import { withExpectedServers } from "./federatedServers.ts";
import { RaftAnswers, withShared, type RaftReport } from "./raftAnswers.ts";
import type { ViewBuilder } from "../members/viewBuilder.ts";

/** If Raft's peers cannot be read for this long, they count as unknown. */
const KNOWN_MS = 600_000;

export class KnownRaft {
  private readonly answers = new RaftAnswers();
  private readonly failureDates: FailureDates;
  private ofServers: readonly RaftReport[] = [];
  private ofApis: readonly RaftReport[] = [];
  private shared: SharedRaft["answers"] = [];
  private federated: Federated | undefined;
  /** The Lamport time that the pool's next user event will have, by the answers so far. */
  private eventTime = 0;

  constructor(
    private readonly viewBuilder: ViewBuilder,
    private readonly findings: LiveFindings,
    failedAtMs: ReadonlyMap<string, number>,
  ) {
    this.failureDates = new FailureDates(failedAtMs);
  }

  /** Takes the answers of the APIs that the view is read through. */
  handleApis(nowMs: number, reports: readonly RaftReport[]): void {
    const read = reports.flatMap(({ reporter, raft: peers }) =>
      peers ? [{ reporter, readAtMs: nowMs, peers }] : [],
    );
    const [held] = this.viewBuilder.get("raft") ?? [];
    const isOutdated = held !== undefined && nowMs - held.readAtMs >= KNOWN_MS;
    if (read.length > 0 || isOutdated) this.viewBuilder.set("raft", read);
    if (isOutdated) this.findings.touch();

    this.federated = reports[0]?.federated;
    this.showFederated(nowMs);

    this.ofApis = reports;
    this.publish(nowMs);
  }

  /** Takes the answers of a round without a member list, which nothing else would have examined. */
  handleWithoutList(nowMs: number, reports: readonly RaftReport[]): void {
    this.handleApis(nowMs, reports);
    this.findings.evaluate(nowMs);
  }

  /** Takes what other APIs of the same cluster have said. */
  handleShared(
    nowMs: number,
    { configurations, answers, surprises = [], expectedServers }: SharedRaft,
  ): void {
    if (this.viewBuilder.get("info").attach !== "api") this.viewBuilder.set("raft", configurations);
    this.shared = answers;
    const news = [
      this.findings.handleSurprises(surprises),
      this.findings.handleExpectedServers(expectedServers),
    ];
    this.showFederated(nowMs);
    if (this.publish(nowMs) || news.includes(true)) this.findings.evaluate(nowMs);
  }

  /** Takes a round of answers from the servers' RPC ports. */
  handleServers(nowMs: number, reports: readonly RaftReport[]): void {
    this.ofServers = reports;
    if (this.publish(nowMs)) this.findings.evaluate(nowMs);
  }

  private showFederated(nowMs: number): void {
    const listed =
      this.federated && withExpectedServers(this.federated, this.findings.signals.expectedServers);
    const federated = listed && this.failureDates.add(nowMs, listed);
    if (JSON.stringify(federated) !== JSON.stringify(this.viewBuilder.get("federated")))
      this.viewBuilder.set("federated", federated);
  }

  /** Returns whether the answers have changed. */
  private publish(nowMs: number): boolean {
    const members = (): readonly Member[] => this.findings.members();
    const own = this.answers.update(nowMs, [...this.ofServers, ...this.ofApis], members);
    const answers = withShared(own, this.shared, members);
    if (JSON.stringify(answers) === JSON.stringify(this.viewBuilder.get("raftAnswers") ?? [])) return false;
    this.viewBuilder.set("raftAnswers", answers);
    this.findings.hurry();
    return true;
  }

  /** Takes Serf's part of a push/pull. A member that joined after the last election names no leader. */
  handleUserState(userState: Uint8Array): void {
    const state = decodeSerfPushPull(userState);
    if (!state.ok) return;
    const newFrom = this.eventTime;
    this.eventTime = Math.max(newFrom, state.value.eventTime);

    const election = lastElection(state.value);
    const id = election && this.viewBuilder.table.find(election.leader);
    if (election === undefined || id === undefined) return;
    if (id !== this.viewBuilder.get("lastElected")) this.viewBuilder.set("lastElected", id);
    if (election.time >= newFrom) this.findings.handleElection(id);
  }
}
