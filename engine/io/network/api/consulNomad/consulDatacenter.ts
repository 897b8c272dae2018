/**
 * Reads another, federated Consul datacenter through the agent that the user named: its leader, its servers, and its
 * failed clients. For example, an agent in fra forwards requests with `?dc=ams` to a server of ams. `RaftReader` keeps
 * one instance per datacenter, runs its `probe` (a test of whether requests reach that datacenter's leader) in each poll,
 * and then takes the results from `facts`.
 *
 * Invariant: the agent would forward the ACL token too, and anybody can join a WAN pool. So the servers and clients are
 * requested with the token only if ams has just shown, without the token, the same service mesh ID as fra. Any other
 * datacenter is read anonymously. One with another ID is a "stranger".
 */
import type { Result } from "../../../../base/result.ts";
import type { Instant } from "../../../../base/time.ts";
import { isFailure } from "../../../../observe/client/connection/apiProblems.ts";
import type { ServerHealth } from "../../../../protocol/products/agentJson.ts";
import { fullName } from "../../../../view/kinds/subject.ts";
import { SETTLED_MS } from "../../../../view/members/timings.ts";
import type {
  FederatedDatacenter,
  FederatedServer,
  WhyUnread,
} from "../../../../view/pool/otherDatacenters.ts";
import type { PoolProblem } from "../../../../view/pool/poolView.ts";
import { compareNames } from "../../../../view/text/nameOrder.ts";
import type { ConsulHttp, FailedNodes } from "./consulHttp.ts";
import type { FailedRequests } from "./failedRequests.ts";
import { LeaderProbe } from "./leaderProbe.ts";

type Answer<Value> = Result<Value, PoolProblem>;

/** What is known of the agent's own datacenter. */
export interface Home {
  /** The ID of its service mesh; undefined without one. */
  meshId(now: Instant): Promise<string | undefined>;
  hasAcls(): boolean;
}

/** How often the failed clients are read. The answer may list thousands of dead nodes, and it crosses the WAN. */
const CATALOG_EVERY_MS = 30_000;
/** How often to find out whether the token reads every node. That answer lists them all. */
const NODES_EVERY_MS = 300_000;
const LEAVES_KEPT = 20;

export class ConsulDatacenter {
  readonly probe = new LeaderProbe(
    (now) => this.askWhoLeads(now),
    (now) => this.askLeader(now),
  );
  private servers: readonly FederatedServer[] = [];
  private serversReadAt: Instant = -Infinity;
  private leftGracefully: readonly string[] = [];
  /** Why the servers couldn't be read in the last attempt; undefined if they were read. */
  private unread: WhyUnread | undefined = "failed";
  private hasOtherMesh = false;
  /** How many more servers may fail without losing the quorum, according to Autopilot. */
  private mayFail: number | undefined;
  private catalog: FailedNodes | undefined;
  private catalogDueAt: Instant = -Infinity;
  private nodes = { areAllRead: false, dueAt: -Infinity };

  /** Without `home`, it reads only who leads. */
  constructor(
    private readonly http: Pick<
      ConsulHttp,
      | "statusIn"
      | "askLeaderIn"
      | "clusterIdIn"
      | "autopilotIn"
      | "failedNodesIn"
      | "showsAllNodesIn"
      | "wanCoordinates"
    >,
    private readonly failed: FailedRequests,
    private readonly name: string,
    private readonly home?: Home,
  ) {}

  get facts(): FederatedDatacenter {
    const { name, unread, mayFail, catalog, servers, leftGracefully } = this;
    const voters = servers.filter(({ voter }) => voter).length;
    const size = voters % 2 === 0 ? voters + 1 : voters;
    if (unread !== undefined)
      return { name, unread, servers, size, mayFail: undefined, failedClients: [], areClientsRead: false };

    const failedClients = (catalog?.names ?? []).filter((each) => !servers.some(({ node }) => node === each));
    const areClientsRead = catalog !== undefined && (catalog.isWhole || this.home?.hasAcls() === false);
    return { name, servers, size, leftGracefully, mayFail, failedClients, areClientsRead };
  }

  private async askWhoLeads(now: Instant) {
    const status = await this.ask("leader", now, () => this.http.statusIn("consul", this.name));
    if (!status.ok) this.unread = status.error.cause === "withheld" ? "unproved" : "failed";
    else if (status.value.leader === "") this.unread = "failed";
    return status;
  }

  private async askLeader(now: Instant): Promise<Answer<unknown>> {
    const proof = await this.ask("proof", now, () => this.http.askLeaderIn("consul", this.name));
    if (this.home !== undefined) this.unread = proof.ok ? await this.readMembers(now, this.home) : "failed";
    return proof;
  }

  /**
   * Reads the servers from Autopilot, and the failed clients from the catalog. Returns why not, or undefined on
   * success.
   */
  private async readMembers(now: Instant, home: Home): Promise<WhyUnread | undefined> {
    const { http, name } = this;
    const owner = await this.compareMeshIds(now, home);
    if (owner === "failed") return owner;

    const withToken = owner === "ours";
    const autopilot = await this.ask(`health/${owner}`, now, () =>
      http.autopilotIn("consul", name, withToken),
    );
    if (!autopilot.ok && isFailure(autopilot.error)) return "failed";
    // Refused. "unproved" and "stranger" say that we held the token back, because the datacenter may not be ours.
    if (!autopilot.ok) return owner === "ours" ? "refused" : owner;

    // Just after an election, Autopilot lists no servers yet.
    if (autopilot.value.servers.length === 0) return "failed";
    await this.takeServers(now, autopilot.value.servers);
    this.mayFail = autopilot.value.mayFail;

    if (now < this.catalogDueAt) return undefined;
    const catalog = await this.ask("catalog", now, () => http.failedNodesIn(name, withToken));
    this.catalog = catalog.ok ? catalog.value : undefined;
    if (!catalog.ok) return undefined;

    this.catalogDueAt = now + CATALOG_EVERY_MS;
    if (catalog.value.isFiltered && withToken)
      this.catalog = { ...catalog.value, isWhole: await this.readsEveryNode(now) };
    return undefined;
  }

  private async takeServers(now: Instant, listed: readonly ServerHealth[]): Promise<void> {
    const servers = listed
      .map(({ peer, isGone }): FederatedServer => ({
        ...peer,
        node: peer.node || peer.address,
        state: isGone ? "failed" : "alive",
        isDown: isGone,
      }))
      .sort((a, b) => compareNames(a.node, b.node));
    const running = runningIn(servers);
    const gone = runningIn(this.servers).filter((name) => !running.includes(name));
    const isInTime = now - this.serversReadAt < SETTLED_MS;
    const left = gone.length > 0 && isInTime ? await this.outOfWan(gone, running) : [];

    this.leftGracefully = [...this.leftGracefully, ...left]
      .filter((name) => !running.includes(name))
      .slice(-LEAVES_KEPT);
    this.servers = servers;
    this.serversReadAt = now;
  }

  /**
   * Those of the servers that have left the WAN pool. One that shuts down leaves it first, whereas that pool takes over 30 s
   * to miss a crashed one. Its coordinates show that even to a client, provided that all `running` servers have one.
   */
  private async outOfWan(gone: readonly string[], running: readonly string[]): Promise<string[]> {
    const answer = await this.http.wanCoordinates();
    const isLocated = (name: string): boolean =>
      answer.ok && answer.value.includes(fullName(name, this.name));
    return running.length > 0 && running.every(isLocated) ? gone.filter((name) => !isLocated(name)) : [];
  }

  /**
   * Consul applies ACLs to all failing checks, before our filter picks those of nodes. So its word that something was
   * hidden may be about a service, which the token needn't read. The list of nodes tells whether it may be a node.
   */
  private async readsEveryNode(now: Instant): Promise<boolean> {
    if (now < this.nodes.dueAt) return this.nodes.areAllRead;

    const answer = await this.ask("nodes", now, () => this.http.showsAllNodesIn(this.name));
    if (answer.ok) this.nodes = { areAllRead: answer.value, dueAt: now + NODES_EVERY_MS };
    return answer.ok && answer.value;
  }

  /**
   * Compares the datacenter's mesh ID with ours. The result is "ours" if they match, and "stranger" if they differ. It
   * is "unproved" if one of the two has no ID or refuses to show it, and "failed" if the request got no answer.
   */
  async compareMeshIds(now: Instant, home: Home): Promise<"ours" | "stranger" | "unproved" | "failed"> {
    // Once a stranger, always a stranger. It may have the same name as one of our datacenters, so that a matching ID
    // wouldn't show which of the two gets the next request.
    if (this.hasOtherMesh) return "stranger";

    const ours = await home.meshId(now);
    if (ours === undefined) return "unproved";

    const theirs = await this.ask("mesh", now, () => this.http.clusterIdIn(this.name));
    if (!theirs.ok) return isFailure(theirs.error) ? "failed" : "unproved";
    this.hasOtherMesh = !theirs.value.includes(ours);
    return this.hasOtherMesh ? "stranger" : "ours";
  }

  private ask<Value>(what: string, now: Instant, ask: () => Promise<Answer<Value>>): Promise<Answer<Value>> {
    return this.failed.ask(`${what}/${this.name}`, now, ask);
  }
}

function runningIn(servers: readonly FederatedServer[]): string[] {
  return servers.flatMap(({ node, state }) => (state === "alive" ? node : []));
}
