/** Alertmanager, a Prometheus with our `alerts.yml`, and every alert that was ever active. */
import path from "node:path";
import type { Lab } from "../../netns/lab.ts";
import { findProgram } from "../../platforms/programs.ts";
import { curl } from "../../support/agents/curl.ts";
import { startAgent } from "../../support/agents/start.ts";
import { DESK } from "./federation.ts";

/** All in the desk's own network namespace. */
export const ALERTMANAGER = "127.0.0.1:9093";
export const METRICS = "127.0.0.1:9461";
const PROMETHEUS = "127.0.0.1:9090";

type Fields = Readonly<Record<string, string>>;

interface Listed {
  readonly fingerprint: string;
  readonly labels: Fields;
  readonly annotations: Fields;
}

/** One that ends and comes back is two. */
export interface Alert extends Listed {
  readonly startMs: number;
  endMs?: number;
  /** Each summary that it has had. */
  readonly texts: Set<string>;
}

export function isPage({ labels }: Alert): boolean {
  return labels["severity"] === "critical";
}

export function isFromWebhook({ labels }: Alert): boolean {
  return labels["sender"] !== "prometheus";
}

export class Pager {
  readonly alerts: Alert[] = [];

  constructor(private readonly lab: Lab) {}

  async start(): Promise<void> {
    const { lab } = this;
    await startAgent("alertmanager", { ...lab.place(DESK), name: "alertmanager" });

    const config = {
      global: { scrape_interval: "5s", evaluation_interval: "5s", external_labels: { sender: "prometheus" } },
      rule_files: [path.resolve("engine/service/deploy/alerts.yml")],
      scrape_configs: [{ job_name: "lanekeeper", static_configs: [{ targets: [METRICS] }] }],
      alerting: { alertmanagers: [{ static_configs: [{ targets: [ALERTMANAGER] }] }] },
    };
    lab.start(DESK, "prometheus", findProgram("prometheus") ?? "", [
      `--config.file=${lab.write(DESK, "prometheus.yml", JSON.stringify(config))}`,
      "--storage.tsdb.path=prometheus",
      `--web.listen-address=${PROMETHEUS}`,
    ]);
  }

  /** Whether all pools are read, and have no problem. Clients keep failing, so a warning about members doesn't count. */
  async isGreen(): Promise<boolean> {
    const problems = 'lanekeeper_problem > 0 unless lanekeeper_problem{check="members",status="warning"}';
    const query = encodeURIComponent(`min(lanekeeper_up) == 1 unless on () (${problems})`);
    const answer = await this.read<{ data: { result: unknown[] } }>(
      `${PROMETHEUS}/api/v1/query?query=${query}`,
    );
    return answer?.data.result.length === 1;
  }

  async look(): Promise<void> {
    const listed = await this.read<Listed[]>(`${ALERTMANAGER}/api/v2/alerts`);
    if (listed === undefined) return;

    const open = this.alerts.filter(({ endMs }) => endMs === undefined);
    for (const alert of open)
      if (!listed.some(({ fingerprint }) => fingerprint === alert.fingerprint)) alert.endMs = Date.now();

    for (const alert of listed) {
      const text = alert.annotations["summary"] ?? "";
      const known = open.find(({ fingerprint }) => fingerprint === alert.fingerprint);
      if (known === undefined) this.alerts.push({ ...alert, startMs: Date.now(), texts: new Set([text]) });
      else known.texts.add(text);
    }
  }

  private async read<Answer>(address: string): Promise<Answer | undefined> {
    const { status, body } = await curl(`http://${address}`, { namespace: this.lab.namespace(DESK) });
    return status === 200 ? (JSON.parse(body) as Answer) : undefined;
  }
}
