/** What a view knows of Raft: what servers and APIs report, and the last election that Consul announced by gossip. */
import { lastElection } from "../../protocol/products/agentFacts.ts";
import { decodeSerfPushPull } from "../../protocol/serf/pushPullMessage.ts";
import type { ReportedRaft } from "../../view/view.ts";
import type { LiveFindings } from "./liveFindings.ts";
import { RaftAnswers, type RaftReport } from "./raftAnswers.ts";
import type { ViewBuilder } from "./viewBuilder.ts";

/** If Raft's peers cannot be read for this long, they count as unknown. */
const KNOWN_MS = 600_000;

export class KnownRaft {
  private readonly answers = new RaftAnswers();
  private ofServers: readonly RaftReport[] = [];
  private ofApis: readonly RaftReport[] = [];
  /** The Lamport time that the pool's next user event will have, by the answers so far. */
  private eventTime = 0;

  constructor(
    private readonly viewBuilder: ViewBuilder,
    private readonly findings: LiveFindings,
  ) {}

  /** Takes the answers of the APIs that the view is read through. */
  handleApis(nowMs: number, reports: readonly RaftReport[]): void {
    const read = reports.flatMap(({ reporter, raft: peers }) =>
      peers ? [{ reporter, readAtMs: nowMs, peers }] : [],
    );
    const [held] = this.viewBuilder.get("raft") ?? [];
    const isOutdated = held !== undefined && nowMs - held.readAtMs >= KNOWN_MS;
    if (read.length > 0 || isOutdated) this.viewBuilder.set("raft", read);
    if (isOutdated) this.findings.touch();
    this.ofApis = reports;
    this.publish(nowMs);
  }

  /** Takes the Raft peers that a guest receives from APIs of the same cluster. */
  handleShared(nowMs: number, raft: readonly ReportedRaft[]): void {
    this.viewBuilder.set("raft", raft);
    this.ofApis = raft.map(({ reporter, self, peers }) => ({ reporter, self, raft: peers }));
    this.publish(nowMs);
  }

  /** Takes a round of answers from the servers' RPC ports. */
  handleServers(nowMs: number, reports: readonly RaftReport[]): void {
    this.ofServers = reports;
    if (this.publish(nowMs)) this.findings.evaluate(nowMs);
  }

  /** Returns whether the answers have changed. */
  private publish(nowMs: number): boolean {
    // An API is asked more rarely than the servers, so its leader may be gone.
    const isLeaderless =
      this.ofServers.length > 0 && this.ofServers.every(({ status }) => status?.leader === "");
    const reports = [...this.ofServers, ...(isLeaderless ? [] : this.ofApis)];
    const answers = this.answers.update(nowMs, reports, () => this.findings.members());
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
