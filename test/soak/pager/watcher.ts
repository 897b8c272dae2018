/** The program under test, seen from outside: its files, its output, its metrics, and what it uses of the machine. */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { readdirSync, readFileSync } from "node:fs";
import { curl } from "../../support/agents/curl.ts";
import { ACCEPTED } from "./background.ts";
import { DESK, NAMED, type Federation } from "./federation.ts";
import { ALERTMANAGER, METRICS, type Alert } from "./pager.ts";

export interface Usage {
  readonly megabytes: number;
  readonly descriptors: number;
}

export class Watcher {
  /** Since its last start. */
  usage: Usage[] = [];
  /** Of the process that has lived longest. */
  longestUsage = this.usage;
  metrics = "";
  private readonly series = new Set<string>();
  private readonly secrets = new Set<string>();

  constructor(
    private readonly consul: Federation,
    private readonly cli: string,
  ) {}

  give(file: "keys" | "token", ...secrets: string[]): void {
    for (const secret of secrets) this.secrets.add(secret);
    this.consul.lab.write(DESK, file, secrets.join("\n"));
  }

  start(): void {
    const { lab, security } = this.consul;
    this.usage = [];
    lab.start(DESK, "watcher", "env", [
      "--ignore-environment",
      `HOME=${lab.folder}/${DESK}`,
      "LANEKEEPER_NO_LOCAL_AGENT=1",
      process.execPath,
      this.cli,
      "observe",
      security.url(lab.ip(NAMED)),
      `${lab.ip(NAMED)}:8301`,
      "--federation",
      "--cidr=10.77.0.0/16",
      "--key-file=keys",
      "--token-file=token",
      `--ca-file=${security.file("ca.pem")}`,
      `--client-cert-file=${security.file("client.pem")}`,
      `--client-key-file=${security.file("client.key")}`,
      `--tls-server-name=${security.serverName}`,
      `--metrics=${METRICS}`,
      ...ACCEPTED.map((condition) => `--accept=${condition}`),
      "--alarm-on=trouble",
      `--webhook=http://${ALERTMANAGER}`,
      "--webhook-format=alertmanager",
    ]);
  }

  stop(): Promise<void> {
    return this.consul.lab.stop("watcher", "SIGTERM");
  }

  async restart(): Promise<void> {
    await this.stop();
    this.start();
  }

  async accept(answer: string): Promise<void> {
    const { lab } = this.consul;
    const folder = `--state-dir=${lab.folder}/${DESK}/.local/state/lanekeeper`;
    await promisify(execFile)(process.execPath, [
      this.cli,
      "accept",
      folder,
      `${lab.ip(NAMED)}:8301`,
      answer,
    ]);
  }

  async measure(): Promise<void> {
    const { lab } = this.consul;
    this.metrics = (await curl(`http://${METRICS}/metrics`, { namespace: lab.namespace(DESK) })).body;
    for (const line of this.metrics.split("\n")) this.series.add(line.replace(/ \S+$/, ""));

    const pid = lab.pid("watcher");
    if (pid === undefined) return;
    const kilobytes = Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1]);
    const descriptors = readdirSync(`/proc/${pid}/fd`).length;
    this.usage.push({ megabytes: Math.round(kilobytes / 1_024), descriptors });
    if (this.usage.length > this.longestUsage.length) this.longestUsage = this.usage;
  }

  /** The outputs that have ever had a gossip key, a token, or the key of the certificate. */
  leaks(alerts: readonly Alert[]): string[] {
    const { lab, security } = this.consul;
    const [, privateKey = ""] = readFileSync(security.file("client.key"), "utf8").split("\n");
    const secrets = [...this.secrets, privateKey, security.managementToken];

    const outputs = {
      terminal: lab.log("watcher"),
      metrics: [...this.series].join(),
      alerts: JSON.stringify(alerts.map((alert) => [alert, ...alert.texts])),
    };
    return Object.entries(outputs)
      .filter(([, text]) => secrets.some((secret) => text.includes(secret)))
      .map(([name]) => name);
  }
}
