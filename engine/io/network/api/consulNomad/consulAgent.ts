/**
 * Reads one Consul agent for `ApiPool`, which calls `read` for each poll (a "round"). A round reads the member list and
 * the agent's description of itself (`self`). The `…Reader` classes beside it add the rest.
 *
 * It also works out whether the list is complete, since ACLs hide members silently. For example, if the list has 3
 * members and the agent's own statistics count 40, `partial` in the result says so.
 *
 * A "watch" (`AttachRequest.watch`) is a connection that monitors the cluster's health, and so sends more requests than
 * one that only lists the members.
 */
import { fail, ok, type Result } from "../../../../base/result.ts";
import type { Instant } from "../../../../base/time.ts";
import { readPrintedPeers } from "../../../../diagnose/evidence/raft.ts";
import type { ConsulSelf } from "../../../../protocol/products/agentJson.ts";
import { wanName } from "../../../../protocol/products/wanNames.ts";
import type { AgentReading } from "../../../../observe/client/members/answer.ts";
import {
  allHidden,
  datacentersUnknown,
  fewerThanCounted,
  filteredByHeader,
  isFailure,
  notInWan,
  onePartition,
  partitionMayBeFiltered,
  primaryMissing,
  wholenessUnknown,
} from "../../../../observe/client/connection/apiProblems.ts";
import type { RaftReport } from "../../../../observe/client/raft/raftAnswers.ts";
import { tagValue, type ListedMember } from "../../../../protocol/serf/tags.ts";
import type { AttachRequest } from "../../../../view/requests/poolProtocol.ts";
import { SETTLED_MS } from "../../../../view/members/timings.ts";
import { keyringWithheld, type KeyringAnswer } from "../../../../view/requests/keyring.ts";
import type { PoolProblem, Plane, RaftPeer } from "../../../../view/pool/poolView.ts";
import { CatalogReader } from "./catalogReader.ts";
import type { ConsulHttp, ConsulMemberList } from "./consulHttp.ts";
import type { ApiAgent } from "../apiPool.ts";
import { FailedRequests } from "./failedRequests.ts";
import { MeshReader } from "./meshReader.ts";
import { NodeReader } from "./nodeReader.ts";
import { OtherServers } from "./otherServers.ts";
import { RaftReader, type RaftFacts } from "./raftReader.ts";
import { ServerPermit } from "./serverPermit.ts";

/** Coordinates change slowly. */
const COORDINATES_EVERY_MS = 30_000;

export class ConsulAgent implements ApiAgent {
  private readonly failed = new FailedRequests();
  private readonly raft: RaftReader;
  private readonly mesh: MeshReader;
  private readonly catalog: CatalogReader | undefined;
  private readonly nodes: NodeReader | undefined;
  private coordinatesDueAt: Instant = -Infinity;
  /** The list that we returned last. `ConsulHttp` returns the same object for the same bytes. */
  private lastList: readonly ListedMember[] | undefined;
  /** The last answer from /v1/catalog/datacenters. */
  private datacenters: readonly string[] | undefined;
  private readonly everListed = new Set<string>();
  /** The datacenters that Raft has on record, but that no server has listed. Undefined until Raft was asked. */
  private unlisted: readonly string[] | undefined;
  private lastRound: { readonly at: Instant; readonly self: string | undefined } | undefined;
  /** Without `self`, the last list may count as incomplete. That must not last until the next list of a large pool. */
  private hasSelfFailed = false;

  /**
   * `scope` says how much to read:
   * - "listOnly": nothing about Raft or the service mesh
   * - undefined: the agent's own Raft and service mesh too
   * - a `ServerPermit`: the servers' certificates too
   * - an `OtherServers`: everything that a watch needs. Those servers are asked when this agent can't answer.
   *
   * With `otherClients`, the servers and failed clients of other datacenters are read too.
   */
  constructor(
    private readonly http: ConsulHttp,
    private readonly plane: Plane,
    private readonly scope?: OtherServers | ServerPermit | "listOnly",
    private readonly otherClients?: AttachRequest["otherClients"],
  ) {
    const servers = scope instanceof OtherServers ? scope : undefined;
    const permit = scope instanceof ServerPermit ? scope : servers?.permit;
    this.mesh = new MeshReader(http, this.failed);
    this.raft = new RaftReader(http, this.failed, "consul", servers, otherClients && this.mesh, permit);
    this.catalog = servers && plane === "lan" ? new CatalogReader(http, this.failed) : undefined;
    this.nodes = this.catalog && new NodeReader(http);
  }

  get reporter(): string {
    return this.http.url;
  }

  get proof(): ConsulHttp["proof"] {
    return this.http.proof;
  }

  get traffic(): ConsulHttp["traffic"] {
    return this.http.traffic;
  }

  async read(now: Instant): Promise<Result<AgentReading, PoolProblem>> {
    const { status, list: first } = await this.raft.begin(now, () => this.list());
    if (!first.ok) {
      this.catalog?.forgetLeader();
      return this.raft.readWithoutList(now, status, first.error);
    }

    // A large catalog takes long to read, so that goes on beside the other requests.
    const hasLeader = status.ok && status.value.leader !== "";
    const nodesRead = hasLeader ? this.nodes?.read(now, first.value.members) : undefined;
    const self = await this.failed.ask("self", now, () => this.http.self());
    const coordinates = self.ok && self.value.disabled.coordinates ? [] : await this.coordinates(now);
    const counted = this.counted(self);
    // A member may have joined between the two requests, in which case a second list includes it.
    const list = first.value.members.length < (counted ?? 0) ? await this.list() : first;
    if (!list.ok) return this.raft.readWithoutList(now, status, list.error);

    const { members } = list.value;
    const name = self.ok ? this.memberName(self.value) : undefined;
    const own = {
      ownPeers: self.ok ? namedPeers(self.value, members) : [],
      hasNoId: self.ok && self.value.disabled.connect,
      areOthersListed: this.otherClients !== undefined && self.ok && self.value.wan !== undefined,
    };
    const federated = (more: readonly string[]) => this.otherDatacenters(now, self, members, more);
    const lost = () => this.datacentersWhereAll(now, (status) => status !== "alive");
    const leftGracefully = this.plane === "lan" ? await this.leftGracefully(now, members) : undefined;
    this.mesh.learn(self.ok ? self.value : undefined, members);
    const raft: RaftFacts =
      this.scope === "listOnly"
        ? { problems: [] }
        : await this.withMesh(
            await this.raft.read({ now, status, members, self: name, federated, lost, ...own }),
            now,
          );
    const [catalog, nodes] = await Promise.all([this.catalog?.read(now, raft), nodesRead]);
    this.nodes?.compare(nodes, { members, self: name, failed: catalog?.failed ?? [] });

    const partial = this.partial(list.value, self, counted);
    const reading: AgentReading = {
      reporter: this.http.url,
      self: name,
      members: members === this.lastList ? undefined : members,
      ...(leftGracefully && { leftGracefully }),
      hasAgentRun: first.value.hasAgentRun && list.value.hasAgentRun,
      agentDatacenters: this.datacenters,
      catalog,
      nodeDifferences: this.nodes?.confirmed,
      partial,
      // Pass on Serf's Lamport clock only if it covers the same members as the list: not for a partial list, and not
      // with network segments, where it covers just one segment.
      clock:
        self.ok && partial === undefined && !this.http.hasSegments
          ? this.stats(self.value)?.clock
          : undefined,
      isEncrypted: self.ok ? this.stats(self.value)?.isEncrypted : undefined,
      hasMeshGateways: self.ok && self.value.hasMeshGateways,
      ...raft,
      ...(this.nodes?.isUndecided && { isUndecided: true }),
      problems: [...raft.problems, ...this.aboutPrimary(self)],
      coordinates,
    };
    this.lastList = members;
    this.hasSelfFailed = !self.ok && isFailure(self.error);
    this.lastRound = { at: now, self: reading.self };
    return ok(reading);
  }

  async readRaft(now: Instant): Promise<readonly RaftReport[] | undefined> {
    if (this.scope === "listOnly") return [];
    if (this.hasSelfFailed) return undefined;
    const raft = await this.raft.readAgain(now);
    if (raft === undefined) return undefined;

    const self = this.lastRound?.self;
    this.lastRound = { at: now, self };
    return [
      { reporter: this.http.url, self, ...(await this.withMesh(raft, now)) },
      ...(raft.otherReports ?? []),
    ];
  }

  /** The request for the WAN pool takes the token to every datacenter, so it is sent only if all are proved ours. */
  async keyring(now: Instant): Promise<KeyringAnswer> {
    const { http, plane } = this;
    // Without a token of ours, the agent adds its default token.
    if (plane === "lan" || !(http.hasToken || this.mesh.hasAcls())) return http.keyring(plane);

    const [all, self] = await Promise.all([
      http.datacenters(),
      this.failed.ask("self", now, () => http.self()),
    ]);
    if (!all.ok) return { kind: "unknown", reason: datacentersUnknown(all.error).message };

    const others =
      all.value.length < 2 ? [] : all.value.filter((name) => !self.ok || name !== self.value.datacenter);
    const unproved = await this.raft.unprovedAmong(now, others, this.mesh);
    return unproved.length === 0 ? http.keyring(plane) : keyringWithheld(unproved);
  }

  async hasRaftData(): Promise<boolean | undefined> {
    const answer = await this.http.hasRaftData();
    return answer.ok ? answer.value : undefined;
  }

  isServer(): Promise<Result<boolean, PoolProblem>> {
    return this.http.isServer();
  }

  end(): void {
    this.http.end();
    this.raft.end();
  }

  private async withMesh({ datacenters, ...raft }: RaftFacts, now: Instant): Promise<RaftFacts> {
    // The record needs the same permission as Raft's configuration.
    if (datacenters !== undefined && raft.raft !== undefined) await this.renewUnlisted(now);

    const federated = datacenters && {
      datacenters,
      unlisted: this.unlisted?.filter((name) => !datacenters.some((each) => each.name === name)),
      areClientsCounted: this.otherClients === "counted",
    };
    return this.mesh.addTo({ ...raft, federated }, now);
  }

  /** Once none is unlisted, the record isn't read again: a datacenter that comes later shows in the agent's list. */
  private async renewUnlisted(now: Instant): Promise<void> {
    if (this.unlisted?.length === 0) return;

    const answer = await this.failed.ask("recorded", now, () => this.http.recordedDatacenters());
    if (answer.ok) this.unlisted = answer.value.filter((name) => !this.everListed.has(name));
    else if (!isFailure(answer.error)) this.unlisted ??= [];
  }

  private async list(): Promise<
    Result<ConsulMemberList & { members: readonly ListedMember[] }, PoolProblem>
  > {
    const list = await this.http.members(this.plane === "wan");
    if (!list.ok) return list;
    const { members } = list.value;
    if (members === null) return fail(notInWan(this.http.url));
    return members.length === 0 ? fail(allHidden(this.http.url)) : ok({ ...list.value, members });
  }

  /** The members of the WAN pool. Empty if the agent is a client, or if the request fails. */
  private async wanList(now: Instant): Promise<readonly ListedMember[]> {
    const list = await this.failed.ask("wan", now, () => this.http.members(true));
    return (list.ok ? list.value.members : undefined) ?? [];
  }

  /**
   * The names of the servers that have shut down gracefully since the last round.
   *
   * The LAN list can't show that: a crashed server can also go from alive to left between two rounds. So a server
   * counts only if the WAN list has it as left too. One that shuts down leaves the WAN pool first, whereas that pool
   * takes over 30 s to notice a crash. If the last round is too long ago for this reasoning, the result is empty. A watch's
   * first round has all that have left both pools, since it may follow the last round of a server that has just left.
   */
  private async leftGracefully(now: Instant, members: readonly ListedMember[]): Promise<string[]> {
    const before = serversThatAre("left", this.lastList ?? []).map(({ name }) => name);
    const left = serversThatAre("left", members).filter(({ name }) => !before.includes(name));
    const isWatch = this.scope instanceof OtherServers && !this.raft.isOneLook;
    const isInTime = this.lastRound === undefined ? isWatch : now - this.lastRound.at < SETTLED_MS;
    if (left.length === 0 || !isInTime) return [];

    const hasLeftWan = await this.wanLeaves(now, members);
    return left.filter(hasLeftWan).map(({ name }) => name);
  }

  /**
   * Tells whether a server has left the WAN pool. A client has no WAN list, but it passes on that pool's coordinates, which
   * leave out those that have left. A server that has just started lacks coordinates too, so all running servers must have one.
   * Source: consul router.go, GetDatacenterMaps.
   */
  private async wanLeaves(
    now: Instant,
    members: readonly ListedMember[],
  ): Promise<(server: ListedMember) => boolean> {
    const wan = await this.wanList(now);
    if (wan.length > 0)
      return (server) => serversThatAre("left", wan).some(({ name }) => name === wanNameOf(server));

    const answer = await this.http.wanCoordinates();
    const located = answer.ok ? answer.value : [];
    const running = serversThatAre("alive", members).map(wanNameOf);
    const isWhole = running.length > 0 && running.every((name) => located.includes(name));
    return (server) => isWhole && !located.includes(wanNameOf(server));
  }

  /** The datacenters of the WAN list whose servers all have such a status there. */
  private async datacentersWhereAll(
    now: Instant,
    isSuch: (status: ListedMember["status"]) => boolean,
  ): Promise<string[]> {
    const datacenters = Map.groupBy(await this.wanList(now), ({ tags }) => tagValue(tags, "dc") ?? "");
    return [...datacenters].flatMap(([name, servers]) =>
      servers.every(({ status }) => isSuch(status)) ? name : [],
    );
  }

  /** The names of the federated datacenters that the agent or another server knows, without the agent's own. */
  private async otherDatacenters(
    now: Instant,
    self: Result<ConsulSelf, PoolProblem>,
    members: readonly ListedMember[],
    ofServers: readonly string[],
  ): Promise<Result<string[], PoolProblem>> {
    const answer = await this.failed.ask("datacenters", now, () => this.http.datacenters());
    if (!answer.ok) return answer;
    this.datacenters = answer.value;

    // Other servers only add what this agent has never shown us. If it forgets a dead datacenter while we watch, that
    // incident stays open anyway, and another server's later restart must not look like the datacenter's removal.
    // A single check has no incident, and a client may turn to a server that never knew the datacenter between two rounds.
    for (const name of answer.value) this.everListed.add(name);
    const listed = this.raft.isOneLook ? this.everListed : answer.value;
    const unknown = ofServers.filter((name) => !this.everListed.has(name));
    // If this agent has seen a datacenter leave, it hasn't forgotten it: the other server has missed that.
    const left =
      unknown.length === 0 ? [] : await this.datacentersWhereAll(now, (status) => status === "left");
    const all = [...listed, ...unknown.filter((name) => !left.includes(name))];
    if (all.length < 2) return ok([]);

    const ofLan = this.plane === "lan" ? tagValue(members[0]?.tags ?? [], "dc") : undefined;
    const own = self.ok ? self.value.datacenter : ofLan;
    return ok(all.filter((name) => name !== own).sort());
  }

  /**
   * Returns a problem if this is a secondary datacenter whose servers don't know the primary. Nothing else would show
   * that: a secondary that has never reached its primary, or has forgotten it, lists no other datacenter at all.
   */
  private aboutPrimary(self: Result<ConsulSelf, PoolProblem>): PoolProblem[] {
    const { datacenter = "", primaryDatacenter: primary = "" } = self.ok ? self.value : {};
    const isMissing = !["", datacenter].includes(primary) && this.datacenters?.includes(primary) === false;
    return isMissing ? [primaryMissing(datacenter, primary)] : [];
  }

  /**
   * Why the list may lack members; undefined if it is complete. The possible reasons:
   * - A response header says that ACLs filtered it.
   * - It covers only one admin partition.
   * - The agent counts more members than it lists.
   * - Neither that header nor the count is available.
   */
  private partial(
    { members, isFiltered }: ConsulMemberList & { members: readonly ListedMember[] },
    self: Result<ConsulSelf, PoolProblem>,
    counted: number | undefined,
  ): PoolProblem | undefined {
    const { url } = this.http;
    const partition = this.partition(self);
    if (isFiltered === true) return filteredByHeader(url, members.length);
    if (partition !== "")
      return isFiltered === undefined && members.some(({ tags }) => (tagValue(tags, "acls") ?? "0") !== "0")
        ? partitionMayBeFiltered(url, members.length, partition)
        : onePartition(url, members.length, partition, this.http.partition !== undefined);
    if (counted !== undefined)
      return members.length < counted ? fewerThanCounted(url, members.length, counted) : undefined;
    return self.ok || isFiltered === false ? undefined : wholenessUnknown(url, members.length, self.error);
  }

  /**
   * The pool's size by the agent's own statistics. Undefined if they weren't read, or if the list covers one partition.
   */
  private counted(self: Result<ConsulSelf, PoolProblem>): number | undefined {
    return self.ok && this.partition(self) === "" ? this.stats(self.value)?.members : undefined;
  }

  /** The admin partition that the list is limited to; "" if there is none, as in a WAN pool. */
  private partition(self: Result<ConsulSelf, PoolProblem>): string {
    if (this.plane === "wan") return "";
    const named = this.http.partition ?? (self.ok ? self.value.partition : "");
    return /^default$/i.test(named) ? "" : named;
  }

  private stats(self: ConsulSelf): ConsulSelf["lan"] {
    return this.plane === "wan" ? self.wan : self.lan;
  }

  /** Servers are called `node.datacenter` in the WAN pool. Source: consul server_serf.go. */
  private memberName({ nodeName, datacenter }: ConsulSelf): string {
    return this.plane === "wan" ? `${nodeName}.${datacenter}` : nodeName;
  }

  private async coordinates(now: Instant): Promise<AgentReading["coordinates"]> {
    if (this.plane === "wan" || now < this.coordinatesDueAt) return [];
    this.coordinatesDueAt = now + COORDINATES_EVERY_MS;
    const coordinates = await this.failed.ask("coordinates", now, () => this.http.coordinates());
    return coordinates.ok ? coordinates.value : [];
  }
}

function serversThatAre(wanted: ListedMember["status"], members: readonly ListedMember[]): ListedMember[] {
  return members.filter(({ status, tags }) => status === wanted && tagValue(tags, "role") === "consul");
}

function wanNameOf({ name, tags }: ListedMember): string {
  return wanName(name, tagValue(tags, "dc") ?? "");
}

/** The Raft peers in the agent's own statistics, with their node names looked up in the member list. */
function namedPeers({ printedPeers }: ConsulSelf, members: readonly ListedMember[]): RaftPeer[] {
  return readPrintedPeers(printedPeers).map((peer) => {
    const server = members.find(({ tags }) => tagValue(tags, "id") === peer.id);
    return { ...peer, node: server?.name ?? "" };
  });
}
