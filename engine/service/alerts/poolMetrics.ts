/** Serves the metrics of all pools that one command watches, and of the process itself. */
import { addressRange, parseHostPort, parseIp } from "../../base/address.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { serveMetrics, type MetricsServer } from "../../io/network/http/metricsServer.ts";
import { makeReport } from "../../judge/makeReport.ts";
import { deliveryFamilies } from "../../observe/metrics/deliveryFamilies.ts";
import { expositionText, type MetricFamily } from "../../observe/metrics/exposition.ts";
import { poolFamilies, type PoolReading } from "../../observe/metrics/poolFamilies.ts";
import { PoolMeter } from "../../observe/metrics/poolMeter.ts";
import type { Watchdog } from "./watchdog.ts";

/** Used for what `--metrics` leaves out. */
const HOST = "127.0.0.1";
const PORT = 9461;

export interface MetricsAddress {
  readonly host: string;
  readonly port: number;
  /** Whether other machines can reach it. */
  readonly isOpen: boolean;
}

/** Reads `9461`, `127.0.0.1:9461` or `[::1]:9461`. Only an address that is written out lets other machines in. */
export function parseMetricsAddress(text: string, usualPort = PORT): Result<MetricsAddress, string> {
  const given = /^:?\d{1,5}$/.test(text) ? `${HOST}:${text.replace(":", "")}` : text;
  const address = parseHostPort(given, usualPort);
  if (!address.ok) return address;
  const ip = parseIp(address.value.host === "localhost" ? HOST : address.value.host);
  if (!ip.ok) return fail(`"${text}": name the address itself, such as ${HOST}:${usualPort}`);
  return ok({ host: ip.value, port: address.value.port, isOpen: addressRange(ip.value) !== "loopback" });
}

type CurrentPool = Pick<PoolReading, "view" | "report">;

export class PoolMetrics {
  private readonly pools = new Map<
    string,
    { readonly counters: PoolMeter; readonly read: () => CurrentPool }
  >();
  private server: MetricsServer | undefined;

  constructor(
    private readonly withMembers: boolean,
    private readonly watchdog?: Watchdog,
  ) {}

  /** Adds a pool, which counts as down until it is followed. */
  add(name: string): void {
    if (!this.pools.has(name)) this.follow(name, () => ({ view: undefined, report: makeReport({}) }));
  }

  remove(name: string): void {
    this.pools.delete(name);
  }

  /** Returns the pool's counters, which need its updates. They outlast a session. */
  follow(name: string, read: () => CurrentPool): PoolMeter {
    const counters = this.pools.get(name)?.counters ?? new PoolMeter();
    this.pools.set(name, { counters, read });
    return counters;
  }

  /** Returns the address at which metrics are served. */
  async serve(address: MetricsAddress): Promise<Result<string, string>> {
    const served = await serveMetrics(
      address,
      (format) => expositionText(this.families(), format),
      () => this.watchdog?.isStalled === true,
    );
    if (!served.ok) return served;
    this.server = served.value;
    return ok(served.value.url);
  }

  async end(): Promise<void> {
    await this.server?.end();
  }

  private deliveryFamilies(): MetricFamily[] {
    const { receivers = [], undelivered = [] } = this.watchdog ?? {};
    const deliveries = receivers.map(({ id, name }) => ({
      receiver: name,
      severities: undelivered.flatMap(({ receiver, severity }) => (receiver.id === id ? severity : [])),
    }));
    return deliveryFamilies(deliveries);
  }

  private families(): MetricFamily[] {
    const readings = [...this.pools].map(([name, { counters, read }]) => ({
      name,
      id: name,
      counters,
      ...read(),
    }));
    return [...poolFamilies(readings, this.withMembers), ...this.deliveryFamilies(), ...processFamilies()];
  }
}

/** Uses the names that every client library gives these metrics. */
function processFamilies(): MetricFamily[] {
  const { user, system } = process.cpuUsage();
  const sample = (value: number, suffix = ""): MetricFamily["samples"] => [{ suffix, labels: {}, value }];
  const startedAtS = Date.now() / 1_000 - process.uptime();

  return [
    {
      name: "process_cpu_seconds",
      type: "counter",
      unit: "seconds",
      help: "User and system time of this process.",
      samples: sample((user + system) / 1e6, "_total"),
    },
    {
      name: "process_resident_memory_bytes",
      type: "gauge",
      unit: "bytes",
      help: "Resident memory of this process.",
      samples: sample(process.memoryUsage.rss()),
    },
    {
      name: "process_start_time_seconds",
      type: "gauge",
      unit: "seconds",
      help: "When this process began, in seconds since 1970.",
      samples: sample(Math.round(startedAtS * 1_000) / 1_000),
    },
  ];
}
