/**
 * `/v1/agent/metrics`: what memberlist and Serf counted inside a Consul agent in the last full interval of
 * ten seconds. Other metrics are ignored. Newer agents label each with its pool; older ones count LAN and WAN
 * together. Source: consul agent/agent_endpoint.go, AgentMetrics; agent/consul addSerfMetricsLabels;
 * go-metrics inmem_endpoint.go, DisplayMetrics.
 */
import { fail, ok, type Result } from "../../base/result.ts";
import { t } from "../../base/message.ts";
import { asList, asRecord, asText, field, parseJson, type JsonRecord } from "../../base/foreignJson.ts";

/** One metric; times in ms. Except for gauges, `value` is the mean of the `count` values in the interval. */
export interface ConsulMetric {
  readonly name: string;
  readonly kind: "gauge" | "counter" | "sample";
  readonly value: number;
  readonly count?: number;
  readonly max?: number;
}

export interface ConsulMetrics {
  /** Beginning of the interval, as the agent writes it. */
  readonly since: string;
  /** Whether other pools are left out. */
  readonly isOnePool: boolean;
  readonly rows: readonly ConsulMetric[];
}

/** Most rows, and most characters of a name. */
const ROWS_MAX = 200;
const TEXT_MAX = 100;

/** `consul.memberlist.gossip`, or with the host's name in it: `consul.web-1.memberlist.gossip`. */
const GOSSIP = /(?:^|\.)((?:memberlist|serf)\.[\w.:-]+)$/;

const LISTS = [
  ["Gauges", "gauge"],
  ["Counters", "counter"],
  ["Samples", "sample"],
] as const;

/** The agent's metrics for this type of pool, if the agent counts its pools separately. */
export function readAgentMetrics(text: string, plane: "lan" | "wan"): Result<ConsulMetrics, string> {
  const json = parseJson(text);
  if (!json.ok) return json;
  const body = asRecord(json.value);
  const since = asText(field(body, "Timestamp"));
  if (since === undefined) return fail(t`the body does not hold an agent's metrics`);
  const read = LISTS.flatMap(([list, kind]) =>
    (asList(field(body, list)) ?? []).flatMap((entry) => readMetric(asRecord(entry), kind)),
  );
  const isOnePool = read.some(({ network }) => network !== undefined);
  const rows = read.flatMap(({ network, row }) => (network === undefined || network === plane ? [row] : []));
  rows.sort((a, b) => (a.name < b.name ? -1 : 1));
  return ok({ since: since.slice(0, TEXT_MAX), isOnePool, rows: rows.slice(0, ROWS_MAX) });
}

interface LabelledRow {
  /** `lan` or `wan`; undefined if the agent does not say. */
  readonly network: string | undefined;
  readonly row: ConsulMetric;
}

function readMetric(record: JsonRecord | undefined, kind: ConsulMetric["kind"]): LabelledRow[] {
  const bare = GOSSIP.exec(asText(field(record, "Name")) ?? "")?.[1];
  const value = asNumber(field(record, kind === "gauge" ? "Value" : "Mean"));
  if (bare === undefined || value === undefined) return [];
  const { network, ...labels } = asRecord(field(record, "Labels")) ?? {};
  const name = [bare, ...Object.entries(labels).flatMap(labelText)].join(" ").slice(0, TEXT_MAX);
  const row = rowOf(record, kind, name, value);
  return row === undefined ? [] : [{ network: asText(network), row }];
}

/** Distinguishes rows of one name, such as `node_state=alive`. */
function labelText([label, value]: [string, unknown]): string[] {
  return typeof value === "string" && value !== "" ? [`${label}=${value}`] : [];
}

function rowOf(
  record: JsonRecord | undefined,
  kind: ConsulMetric["kind"],
  name: string,
  value: number,
): ConsulMetric | undefined {
  if (kind === "gauge") return { name, kind, value };
  const count = asNumber(field(record, "Count"));
  const max = asNumber(field(record, "Max"));
  return count === undefined || max === undefined ? undefined : { name, kind, value, count, max };
}

function asNumber(value: unknown): number | undefined {
  return typeof value === "number" && Number.isFinite(value) ? value : undefined;
}
