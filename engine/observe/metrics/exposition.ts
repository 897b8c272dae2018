/**
 * Writes metric families as text. We use no client library: the format is only a page long, and the libraries
 * keep mutable registries, write no UNIT and no info, and have more code than our command line.
 * Source: OpenMetrics 1.0.0, "Text format"; Prometheus, "Exposition formats".
 */

const OPEN_METRICS = "application/openmetrics-text; version=1.0.0; charset=utf-8";

/** All formats have the same series. `either` is OpenMetrics that reads as Prometheus's format too, as in `promtool`. */
export const CONTENT_TYPES = {
  openMetrics: OPEN_METRICS,
  prometheus: "text/plain; version=0.0.4; charset=utf-8",
  either: OPEN_METRICS,
} as const;

export type MetricsFormat = keyof typeof CONTENT_TYPES;

/** Chooses the format from a request's Accept header. */
export function formatFor(accept: string): MetricsFormat {
  if (accept.includes("application/openmetrics-text")) return "openMetrics";
  return accept.includes("text/plain") ? "prometheus" : "either";
}

export type Labels = Readonly<Record<string, string>>;

export interface Sample {
  /** What follows the family's name, such as `_total` or `_bucket`; "" for a gauge. */
  readonly suffix: string;
  readonly labels: Labels;
  readonly value: number;
}

export interface MetricFamily {
  /** Without the suffix of its samples. Ends in the unit, if there is one. */
  readonly name: string;
  readonly type: "gauge" | "counter" | "histogram" | "info";
  readonly unit?: "seconds" | "bytes";
  /** One sentence. */
  readonly help: string;
  readonly samples: readonly Sample[];
}

/** A family without samples is left out. */
export function expositionText(
  families: readonly MetricFamily[],
  format: MetricsFormat = "openMetrics",
): string {
  const lines = families
    .filter(({ samples }) => samples.length > 0)
    .flatMap((family) => [
      ...headOf(family, format),
      ...family.samples.map(
        ({ suffix, labels, value }) => `${family.name}${suffix}${labelsText(labels)} ${numberText(value)}`,
      ),
    ]);
  return [...lines, ...(format === "prometheus" ? [] : ["# EOF"]), ""].join("\n");
}

/** A family's metadata lines. The formats name counter and info families differently, so `either` omits their TYPE. */
function headOf({ name, type, unit, help, samples }: MetricFamily, format: MetricsFormat): string[] {
  if (format === "openMetrics" || type === "gauge" || type === "histogram") {
    const units = unit === undefined ? [] : [`# UNIT ${name} ${unit}`];
    return [`# TYPE ${name} ${type}`, ...units, `# HELP ${name} ${escaped(help)}`];
  }
  const whole = `${name}${samples[0]?.suffix ?? ""}`;
  const types = format === "either" ? [] : [`# TYPE ${whole} ${type === "info" ? "gauge" : type}`];
  return [`# HELP ${whole} ${escaped(help)}`, ...types];
}

function labelsText(labels: Labels): string {
  const pairs = Object.entries(labels).map(([name, value]) => `${name}="${escaped(value)}"`);
  return pairs.length === 0 ? "" : `{${pairs.join(",")}}`;
}

function escaped(text: string): string {
  return text.replaceAll("\\", "\\\\").replaceAll('"', '\\"').replaceAll("\n", "\\n");
}

/** The bound of a bucket, or a value. */
export function numberText(value: number): string {
  if (value === Infinity) return "+Inf";
  return value === -Infinity ? "-Inf" : String(value);
}
