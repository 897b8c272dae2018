/**
 * Reads a member of Loki, Tempo, Mimir or Alertmanager through its web pages. `ApiPool` calls `read` for each poll.
 *
 * It first reads the page that lists the gossip members, such as http://loki-0:3100/memberlist, or Alertmanager's
 * /api/v2/status. Then it reads the pages of the hash rings, in which the instances of one role (ingester, compactor
 * and so on) register, such as /compactor/ring, and that of Kafka's partitions. It reads /metrics for the replication
 * factor, and for Alertmanager.
 */
import { fail, ok, type Result } from "../../../base/result.ts";
import { membersPath } from "../../../diagnose/evidence/pods.ts";
import type { AgentReading } from "../../../observe/client/members/answer.ts";
import {
  needsReplicas,
  noRingPage,
  partitionsFailed,
  problemsInMetrics,
  readMembersPage,
  readReplicas,
  readRingPage,
  ringFailed,
  withRings,
  type RingPageRead,
} from "../../../observe/client/rings/membersPage.ts";
import { readPartitions } from "../../../observe/client/rings/partitionsPage.ts";
import {
  readStoredRing,
  storedRingPath,
  gossipedRings,
  type GossipedRings,
} from "../../../observe/client/rings/storedRing.ts";
import type { ApiAccess } from "../../../view/requests/poolProtocol.ts";
import { ALERTMANAGER, ringOfRole, ringsOfKeys } from "../../../view/members/ringRoles.ts";
import type { PoolProblem } from "../../../view/pool/poolView.ts";
import type { UnreadRing } from "../../../view/pool/ringCopy.ts";
import type { ApiAgent } from "./apiPool.ts";
import { HTTP_LIMITS, HttpClient, type AgentClient } from "../http/agentClient.ts";
import type { Tunnel } from "../transport/tunnel.ts";

/**
 * After this many reads, ring pages that gave 404 are tried again. The member may have been starting, or may have been
 * restarted in another role.
 */
const RETRY_EVERY_READS = 12;
/** The most rings that are read from the gossiped store. Each costs a request in every poll. */
const STORED_MAX = 30;

export class RingAgent implements ApiAgent {
  /** The paths of ring pages that recently gave 404, and are skipped for now. */
  private readonly absent = new Set<string>();
  /** By role, such as "compactor": the URL of each ring page that has been read at least once. */
  private readonly shown = new Map<string, string>();
  /** The keys of the rings that have been read from the gossiped store at least once. */
  private readonly stored = new Set<string>();
  private reads = 0;
  /** Set once /metrics has been read. `replicas` is the replication factor, which only a distributor shows there. */
  private factor: { readonly replicas: number | undefined } | undefined;

  /** An agent for a URL whose product is unknown: it tries /memberlist, and then Alertmanager's status page. */
  static at(
    { url, tls, basicAuth }: Extract<ApiAccess, { kind: "ringPage" }>,
    tunnel?: Tunnel,
    ip?: string,
  ): RingAgent {
    const client = new HttpClient(new URL(url), tls, HTTP_LIMITS, tunnel, ip);
    const login = basicAuth && { authorization: `Basic ${Buffer.from(basicAuth).toString("base64")}` };
    return new RingAgent(url, client, ["loki", ALERTMANAGER].map(membersPath), login, true);
  }

  /**
   * `reporter` is the member's address as users see it. `paths` are the possible member pages; the first that works is
   * kept.
   */
  constructor(
    readonly reporter: string,
    private readonly client: AgentClient,
    private paths: readonly string[],
    private readonly headers: Readonly<Record<string, string>> = {},
    /**
     * Whether to read the ring pages and metrics too. False in Kubernetes, where other code reads the rings from any
     * pod, and where the pods show each member's address.
     */
    private readonly readsMore = false,
  ) {}

  get traffic(): AgentClient["traffic"] {
    return this.client.traffic;
  }

  async read(): Promise<Result<AgentReading, PoolProblem>> {
    let status = 404;
    for (const path of this.paths) {
      const answer = await this.client.get(path, this.headers);
      if (!answer.ok) return fail(this.client.explainFailure(this.reporter, answer.error));
      ({ status } = answer.value);
      if (status === 404) continue;
      if (status !== 200) break;
      this.paths = [path];
      const body = answer.value.body.toString("utf8");
      const page = readMembersPage(this.reporter, body);
      if (!page.ok || !this.readsMore) return page;
      return ok(
        await (page.value.rings?.isAlertmanager
          ? this.withMetrics(page.value)
          : this.readRings(page.value, gossipedRings(body))),
      );
    }
    return fail(this.client.withProxy(noRingPage(this.reporter, status)));
  }

  private async withMetrics(reading: AgentReading): Promise<AgentReading> {
    return { ...reading, problems: problemsInMetrics(reading, await this.readPage("/metrics")) };
  }

  /**
   * Adds the hash rings to the result of a poll. Some components serve no ring page; the report then says that no ring was
   * read.
   */
  private async readRings(reading: AgentReading, gossiped: GossipedRings): Promise<AgentReading> {
    const { stores = [], members = [], problems } = reading;
    const keys = stores.flatMap((store) => store.keys);

    this.reads += 1;
    if (this.reads % RETRY_EVERY_READS === 0) this.absent.clear();

    const pages: RingPageRead[] = [];
    const unreadRings: UnreadRing[] = [];
    const failures: PoolProblem[] = [];
    for (const { role, pages: paths, partitions } of ringsOfKeys(["ring", ...keys])) {
      const page = await this.readRing(role, paths, keys);
      if (page?.ok) {
        const owned = partitions && readPartitions(await this.readPage(partitions.page));
        if (partitions !== undefined && owned === undefined && !this.absent.has(partitions.page))
          failures.push(partitionsFailed(`${this.reporter}${partitions.page}`));
        pages.push({ ...page.value, ring: { ...page.value.ring, partitions: owned } });
        this.shown.set(role, page.value.ring.from);
        continue;
      }

      // The ring couldn't be read. That is normal for an unused ring, which has no page or only a notice. So report it
      // only if the page has worked before, or if it is the ingesters' ring and the gossiped `keys` show that it exists.
      const shownAt = this.shown.get(role);
      const isOfIngesters = role === "ingester" && ringsOfKeys(keys).some((ring) => ring.role === role);
      if (shownAt !== undefined || isOfIngesters) unreadRings.push({ role, isLost: shownAt !== undefined });
      if (page !== undefined && role === "ingester")
        return { ...reading, unreadRings, problems: [...problems, page.error] };
      if (shownAt !== undefined) failures.push(ringFailed(shownAt));
    }

    const stored = await this.readStoredRings(reading, gossiped, pages);
    pages.push(...stored.pages);
    unreadRings.push(...stored.unread);

    const read = { ...reading, unreadRings, problems: [...problems, ...failures] };
    const ingesters = pages.find(({ ring }) => ring.takesWrites)?.ring.instances;
    if (ingesters === undefined) return withRings(read, pages, undefined);

    // /metrics is long, so read it again only if there are few ingesters, or some are down.
    const isInDoubt = needsReplicas(ingesters, ({ ip }) => members.some((each) => each.ip === ip));
    if (isInDoubt || this.factor === undefined)
      this.factor = { replicas: readReplicas(await this.readPage("/metrics")) ?? this.factor?.replicas };
    return withRings(read, pages, this.factor.replicas);
  }

  /** Reads from the gossiped store what `shown` lacks. The owners of partitions are left out: they need their own pages. */
  private async readStoredRings(
    { rings: summary }: AgentReading,
    { keys, nowMs }: GossipedRings,
    shown: readonly RingPageRead[],
  ): Promise<{ pages: RingPageRead[]; unread: UnreadRing[] }> {
    const pages: RingPageRead[] = [];
    const unread: UnreadRing[] = [];
    for (const [at, key] of keys.entries()) {
      const known = ringOfRole(ringsOfKeys([key])[0]?.role ?? key);
      if (known?.partitions !== undefined || shown.some(({ ring }) => ring.role === known?.role)) continue;

      const body = at < STORED_MAX ? await this.readPage(storedRingPath(key)) : "";
      const rings = readStoredRing(this.reporter, key, body, summary?.members ?? new Map(), nowMs);
      if (rings === undefined) unread.push({ role: known?.role ?? key, isLost: this.stored.has(key) });
      else this.stored.add(key);
      pages.push(...(rings ?? []).map((ring) => ({ ring, ages: new Map<string, number>() })));
    }
    return { pages, unread };
  }

  /** Reads one role's ring from the first of `paths` that exists. Undefined if the member has none of them. */
  private async readRing(
    role: string,
    paths: readonly string[],
    keys: readonly string[],
  ): Promise<Result<RingPageRead, PoolProblem> | undefined> {
    for (const path of paths.filter((each) => !this.absent.has(each))) {
      const answer = await this.client.get(path, this.headers);
      if (answer.ok && answer.value.status === 404) {
        this.absent.add(path);
        continue;
      }

      const url = `${this.reporter}${path}`;
      const body = answer.ok && answer.value.status === 200 ? answer.value.body.toString("utf8") : "";
      const page = readRingPage(url, role, keys, body);
      return page === undefined ? fail(ringFailed(url)) : ok(page);
    }

    // A member that is starting may not serve its rings yet, so try the pages that we count on again in the next read.
    if (role === "ingester" || this.shown.has(role)) for (const path of paths) this.absent.delete(path);
    return undefined;
  }

  /** "" if the member doesn't show it. */
  private async readPage(path: string): Promise<string> {
    const answer = await this.client.get(path, this.headers);
    if (answer.ok && answer.value.status === 404) this.absent.add(path);
    else this.absent.delete(path);
    return answer.ok && answer.value.status === 200 ? answer.value.body.toString("utf8") : "";
  }

  end(): void {
    this.client.end();
  }
}
