/** Polls the page on which a member of Loki, Tempo, Mimir or Alertmanager lists its pool, and the ingesters' ring. */
import { fail, ok, type Result } from "../../base/result.ts";
import { membersPath } from "../../diagnose/evidence/pods.ts";
import type { AgentReading } from "../../observe/client/members/answer.ts";
import {
  needsReplicas,
  noRingPage,
  problemsInMetrics,
  readInstances,
  readMembersPage,
  readReplicas,
  ringFailed,
} from "../../observe/client/rings/membersPage.ts";
import type { ApiAccess } from "../../view/poolProtocol.ts";
import { ALERTMANAGER, ringOfRole, takesWrites } from "../../view/ring.ts";
import type { PoolProblem } from "../../view/view.ts";
import type { ApiAgent } from "./apiPool.ts";
import { HTTP_LIMITS, HttpClient, type AgentClient } from "./http.ts";
import type { Tunnel } from "./tunnel.ts";

export class RingAgent implements ApiAgent {
  /** The pages that may show the ingesters' ring, until one has. */
  private ringPaths = ringOfRole("ingester")?.pages ?? [];

  /** An agent for a URL whose product is unknown: it tries the ring's page, then Alertmanager's. */
  static at(
    { url, tls, basicAuth }: Extract<ApiAccess, { kind: "ringPage" }>,
    tunnel?: Tunnel,
    ip?: string,
  ): RingAgent {
    const client = new HttpClient(new URL(url), tls, HTTP_LIMITS, tunnel, ip);
    const login = basicAuth && { authorization: `Basic ${Buffer.from(basicAuth).toString("base64")}` };
    return new RingAgent(url, client, ["loki", ALERTMANAGER].map(membersPath), login, true);
  }

  /** `paths` are tried in turn, until one has answered. */
  constructor(
    readonly reporter: string,
    private readonly client: AgentClient,
    private paths: readonly string[],
    private readonly headers: Readonly<Record<string, string>> = {},
    /** False in Kubernetes, which reads the rings from any pod, and where the pods show each member's address. */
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
      const page = readMembersPage(this.reporter, answer.value.body.toString("utf8"));
      if (!page.ok || !this.readsMore) return page;
      return ok(
        await (page.value.rings?.isAlertmanager ? this.withMetrics(page.value) : this.withRing(page.value)),
      );
    }
    return fail(this.client.withProxy(noRingPage(this.reporter, status)));
  }

  private async withMetrics(reading: AgentReading): Promise<AgentReading> {
    return { ...reading, problems: problemsInMetrics(reading, await this.readMetrics()) };
  }

  /** Some components serve no ring. The report then says that none was read. */
  private async withRing(reading: AgentReading): Promise<AgentReading> {
    const { reporter, stores = [], members = [], problems } = reading;
    for (const path of this.ringPaths) {
      const answer = await this.client.get(path, this.headers);
      if (answer.ok && answer.value.status === 404) continue;

      const url = `${reporter}${path}`;
      const instances =
        answer.ok && answer.value.status === 200
          ? readInstances(answer.value.body.toString("utf8"))
          : undefined;
      if (instances === undefined) return { ...reading, problems: [...problems, ringFailed(url)] };
      this.ringPaths = [path];

      const keys = stores.flatMap((store) => store.keys);
      const ring = {
        from: url,
        url,
        role: "ingester",
        instances,
        takesWrites: takesWrites("ingester", keys),
      };
      const isInDoubt =
        ring.takesWrites && needsReplicas(instances, ({ ip }) => members.some((each) => each.ip === ip));
      const replicas = isInDoubt ? readReplicas(await this.readMetrics()) : undefined;
      return {
        ...reading,
        stores: [...stores, { from: url, system: "", keys: [], rings: [{ ...ring, replicas }] }],
      };
    }
    return reading;
  }

  private async readMetrics(): Promise<string> {
    const answer = await this.client.get("/metrics", this.headers);
    return answer.ok ? answer.value.body.toString("utf8") : "";
  }

  end(): void {
    this.client.end();
  }
}
