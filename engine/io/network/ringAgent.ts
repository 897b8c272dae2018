/** Polls the page on which a member of Loki, Tempo, Mimir or Alertmanager lists its pool. */
import { fail, ok, type Result } from "../../base/result.ts";
import { membersPath } from "../../diagnose/evidence/pods.ts";
import type { AgentReading } from "../../observe/client/members/answer.ts";
import { noRingPage, problemsInMetrics, readMembersPage } from "../../observe/client/rings/membersPage.ts";
import type { ApiAccess } from "../../view/poolProtocol.ts";
import { ALERTMANAGER } from "../../view/ring.ts";
import type { PoolProblem } from "../../view/view.ts";
import type { ApiAgent } from "./apiPool.ts";
import { HTTP_LIMITS, HttpClient, type AgentClient } from "./http.ts";
import type { Tunnel } from "./tunnel.ts";

export class RingAgent implements ApiAgent {
  /** An agent for a URL whose product is unknown: it tries the ring's page, then Alertmanager's. */
  static at({ url, tls, basicAuth }: Extract<ApiAccess, { kind: "ringPage" }>, tunnel?: Tunnel): RingAgent {
    const client = new HttpClient(new URL(url), tls, HTTP_LIMITS, tunnel);
    const login = basicAuth && { authorization: `Basic ${Buffer.from(basicAuth).toString("base64")}` };
    return new RingAgent(url, client, ["loki", ALERTMANAGER].map(membersPath), login, true);
  }

  /** `paths` are tried in turn, until one has answered. */
  constructor(
    readonly reporter: string,
    private readonly client: AgentClient,
    private paths: readonly string[],
    private readonly headers: Readonly<Record<string, string>> = {},
    /** False in Kubernetes, where the pods show each member's address, and old addresses stay failed for hours. */
    private readonly readsMetrics = false,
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
      return page.ok && this.readsMetrics ? ok(await this.withMetrics(page.value)) : page;
    }
    return fail(this.client.withProxy(noRingPage(this.reporter, status)));
  }

  private async withMetrics(reading: AgentReading): Promise<AgentReading> {
    if (reading.rings?.isAlertmanager !== true) return reading;
    const answer = await this.client.get("/metrics", this.headers);
    const metrics = answer.ok ? answer.value.body.toString("utf8") : "";
    return { ...reading, problems: problemsInMetrics(reading, metrics) };
  }

  end(): void {
    this.client.end();
  }
}
