/** The programs that gossip, by their names and images. */
import type { GossipProduct } from "../model/agent.ts";

export interface GossipProgram {
  readonly product: GossipProduct;
  /** `loki`, `alertmanager`, … where the product is memberlist; else the product. */
  readonly system: string;
}

const AGENTS: ReadonlyMap<string, GossipProduct> = new Map([
  ["consul", "consul"],
  ["consul-enterprise", "consul"],
  ["nomad", "nomad"],
  ["nomad-enterprise", "nomad"],
  ["serf", "serf"],
]);

const RINGS: ReadonlyMap<string, string> = new Map([
  ...["loki", "tempo", "mimir", "cortex", "pyroscope", "alertmanager", "alloy", "grafana"].map(
    (name) => [name, name] as const,
  ),
  ["grafana-loki", "loki"],
  ["grafana-tempo", "tempo"],
  ["grafana-mimir", "mimir"],
  ["grafana-agent", "alloy"],
  ["grafana-enterprise", "grafana"],
  ["grafana-oss", "grafana"],
  ["enterprise-metrics", "mimir"],
  ["enterprise-logs", "loki"],
]);

/** `/usr/bin/consul`, `consul.exe`, `hashicorp/consul:1.15`, `library/consul@sha256:…`. */
export function programOf(name: string): GossipProgram | undefined {
  const bare = (/([^/\\:@]+)(?:[:@][^/\\]*)?$/.exec(name)?.[1] ?? "").replace(/\.exe$/, "").toLowerCase();
  const product = AGENTS.get(bare);
  if (product !== undefined) return { product, system: product };
  const system = RINGS.get(bare);
  return system === undefined ? undefined : { product: "memberlist", system };
}

/**
 * Whether the table of flags holds for this file or image. Another maker's image may have an entry point with flags of its
 * own, and the table doesn't go back to Consul's and Nomad's versions before 1.0.
 */
export function hasKnownFlags(name: string): boolean {
  return !/(?:consul|nomad):v?0\./.test(name) && isOfMaker(name);
}

/** `2.1` for `hashicorp/nomad:2.1.1-ent`. Another maker's tags may count its own builds. */
export function versionOf(image: string): string | undefined {
  return isOfMaker(image)
    ? /(?:consul|nomad)(?:-enterprise)?:v?(\d+\.\d+)[^/]*$/.exec(image)?.[1]
    : undefined;
}

function isOfMaker(name: string): boolean {
  const owner = name.split("/").at(-2);
  return owner === undefined || /^[/.~$%{]/.test(name) || ["hashicorp", "library", "bin"].includes(owner);
}
