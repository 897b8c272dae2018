/**
 * Parses a cloud auto-join string of go-discover into a form that can be compared. Source:
 * hashicorp/go-discover config.go.
 */
import { HIDDEN, isSecretName } from "../../base/hideSecrets.ts";
import type { PoolKind } from "../../base/products.ts";
import { hasPlaceholder } from "./placeholder.ts";

export interface AutoJoin {
  /** `aws`, `gce`, `k8s`, …; as written, even if no such provider exists. Empty when it is missing. */
  readonly provider: string;
  /** In the order written, quotes removed; an old `retry_join_ec2` block gives the same. */
  readonly values: ReadonlyMap<string, string>;
  /** Keys that were given more than once. */
  readonly repeated: readonly string[];
  /** Words that aren't `key=value`, such as the `b` in `tag_value=a b`. Parts of a secret are hidden. */
  readonly stray: readonly string[];
  /** Whether a template hides some of it. */
  readonly hasPlaceholder: boolean;
  /** The provider and its filters, sorted and without credentials. Equal selectors find the same machines. */
  readonly selector: string;
}

/** Whether a join entry is meant for go-discover. */
export function looksLikeAutoJoin(text: string): boolean {
  return /(?:^|[\s+])provider=/.test(text);
}

/** Whether a text of unknown purpose is one: it has several `key=value` words, with the provider at any place. */
export function isWholeAutoJoin(text: string): boolean {
  return /^\w+=\S*\s/.test(text) && looksLikeAutoJoin(text);
}

export function readAutoJoin(text: string): AutoJoin {
  let isInSecret = false;
  const all = words(text).map((word) => {
    if (word.includes("=")) isInSecret = isSecretName(splitPair(word)[0]);
    return isInSecret && /^\w+$/.test(word) ? HIDDEN : word;
  });
  const stray = all.filter((word) => !word.includes("="));
  const pairs = all.filter((word) => word !== HIDDEN).map(splitPair);
  return { ...autoJoinOf(pairs, hasPlaceholder(text)), stray };
}

/** Builds an auto-join from key-value pairs, as in the legacy block `retry_join_ec2 { … }`. */
export function autoJoinOf(pairs: readonly (readonly [string, string])[], isTemplate: boolean): AutoJoin {
  const values = new Map<string, string>();
  const repeated: string[] = [];
  for (const [key, value] of pairs) {
    if (values.has(key)) repeated.push(key);
    values.set(key, value);
  }
  const provider = values.get("provider") ?? "";
  const selector = selectorOf(provider, values);
  return { provider, values, repeated, stray: [], hasPlaceholder: isTemplate, selector };
}

/** Keys that hold credentials, and don't select machines. */
const CREDENTIALS =
  /^(?:access_key_id|secret_access_key|access_key_secret|secret_id|secret_key|token|auth_token|password|user.*|credentials_file|api_.*|kubeconfig|client_id|tenant_id|endpoint|addr_type|address_type)$/;

function selectorOf(provider: string, values: ReadonlyMap<string, string>): string {
  const kept = [...values].filter(([key]) => key !== "provider" && !CREDENTIALS.test(key));
  const sorted = kept.map(([key, value]) => `${key}=${value}`).sort();
  return [`provider=${provider}`, ...sorted].join(" ");
}

/** Splits at spaces outside of quotes. Consul 0.9.1 to 0.9.3 wrote `+` for a space. */
function words(text: string): string[] {
  const spaced = /\s/.test(text.trim()) ? text : text.replaceAll("+", " ");
  return spaced.match(/(?:\{\{.*?\}\}|\$\{.*?\}|"(?:[^"\\]|\\.)*"|[^\s"])+/g) ?? [];
}

function splitPair(word: string): readonly [string, string] {
  const at = word.indexOf("=");
  if (at === -1) return [word, ""];
  return [word.slice(0, at), unquoted(word.slice(at + 1))];
}

function unquoted(value: string): string {
  const isQuoted = value.length >= 2 && value.startsWith('"') && value.endsWith('"');
  return isQuoted ? value.slice(1, -1).replace(/\\(.)/g, "$1") : value;
}

/**
 * What each provider needs to find the machines of one pool: all keys of any one group.
 * Source: hashicorp/go-discover provider/<name>/<name>_discover.go, the Help texts.
 */
const SELECTORS: ReadonlyMap<string, readonly (readonly string[])[]> = new Map([
  ["aliyun", [["tag_key", "tag_value"]]],
  ["aws", [["tag_key", "tag_value"]]],
  [
    "azure",
    [
      ["tag_name", "tag_value"],
      ["resource_group", "vm_scale_set"],
    ],
  ],
  ["digitalocean", [["tag_name"]]],
  ["gce", [["tag_value"], ["label_key", "label_value"]]],
  // Consul's own, since 1.15: the credentials name the cluster. Source: consul agent/hcp/discover.
  ["hcp", [[]]],
  ["k8s", [["label_selector"], ["field_selector"]]],
  ["linode", [["tag_name"]]],
  ["mdns", [["service"]]],
  ["os", [["tag_key", "tag_value"]]],
  ["packet", [["project"]]],
  ["scaleway", [["tag_name"]]],
  ["srv", [["service", "domain"]]],
  ["softlayer", [["tag_value", "datacenter"]]],
  ["tencentcloud", [["tag_key", "tag_value"]]],
  ["triton", [["tag_key", "tag_value"]]],
  ["vsphere", [["tag_name", "category_name"]]],
]);
/** AWS's container service has selectors of its own. */
const ECS_SELECTORS = [["ecs_cluster"], ["ecs_family"]];

/** Providers whose answer depends on the region, which defaults to the machine's own. */
const REGIONAL = new Set(["aws", "aliyun", "tencentcloud", "digitalocean", "linode", "scaleway"]);

/** Keys that don't select machines: credentials, and the choice of address type. */
const NO_SELECTOR =
  /^(?:provider|access_key_id|access_key_secret|secret_access_key|secret_key|secret_id|token|auth_token|password|user.*|account.*|credentials_file|api_.*|kubeconfig|client_id|tenant_id|endpoint|addr_type|address_type|auth_url|url|key_id|insecure_ssl|host_network|timeout|insecure|host|v6|v4|port|environment|network_interface)$/;

/** Keys that limit a selector to one location, even if no tag names the datacenter. */
const SCOPING = new Set([
  "region",
  "zone_pattern",
  "namespace",
  "project_name",
  "project",
  "project_id",
  "resource_group",
  "vm_scale_set",
  "datacenter",
  "domain",
  "facility",
  "subscription_id",
]);

/**
 * Consul adds these two to go-discover's own. Sources: consul agent/retry_join.go; nomad
 * command/agent/command.go.
 */
const OF_CONSUL = new Set(["k8s", "hcp"]);

export function isKnownProvider(provider: string, product: PoolKind): boolean {
  return SELECTORS.has(provider) && (product !== "nomad" || !OF_CONSUL.has(provider));
}

/** The missing or empty keys of the group that lacks the fewest; empty if one group is complete. */
export function missingSelectors({ provider, values }: AutoJoin): readonly string[] {
  const groups = groupsOf(provider, values);
  const missing = groups.map((group) => group.filter((key) => (values.get(key) ?? "") === ""));
  return missing.reduce((fewest, keys) => (keys.length < fewest.length ? keys : fewest), missing[0] ?? []);
}

function groupsOf(provider: string, values: AutoJoin["values"]): readonly (readonly string[])[] {
  const groups = SELECTORS.get(provider) ?? [];
  return provider === "aws" && values.get("service") === "ecs" ? [...groups, ...ECS_SELECTORS] : groups;
}

/** Keys and values that choose machines. */
export function selectingValues({ values }: AutoJoin): [key: string, value: string][] {
  return [...values].filter(([key, value]) => value !== "" && !NO_SELECTOR.test(key));
}

/**
 * Whether equal strings may mean different machines: part of the string is a placeholder (a template, or
 * `tag_value=TAG_VALUE`), or only the credentials select the machines.
 */
export function isIncomparable(autoJoin: AutoJoin): boolean {
  const { hasPlaceholder, values } = autoJoin;
  const isToBeFilledIn = [...values].some(([key, value]) => value !== "" && value === key.toUpperCase());
  return hasPlaceholder || isToBeFilledIn || selectingValues(autoJoin).length === 0;
}

export function isScoped(autoJoin: AutoJoin): boolean {
  return selectingValues(autoJoin).some(([key]) => SCOPING.has(key));
}

/** Whether equal strings may find different machines, depending on where the agent runs. */
export function dependsOnHost({ provider, values }: AutoJoin): boolean {
  return provider === "k8s" || (REGIONAL.has(provider) && (values.get("region") ?? "") === "");
}
