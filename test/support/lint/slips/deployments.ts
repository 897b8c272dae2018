/** Correct deployments, for the hosts of a `Lab`. Tests make one slip in them, and ask both the linter and real agents. */

export interface Deployment {
  readonly product: "consul" | "nomad" | "serf";
  /** By their path, such as `hosts/a1/consul.d/tls.hcl`. */
  readonly files: Readonly<Record<string, string>>;
}

export type Config = Readonly<Record<string, unknown>>;

export const KEY = btoa("an invented key, thirty-two long");
export const OTHER_KEY = btoa("yet another made-up gossip key!!");

/** An absolute path that is the same on all hosts, and still each agent's own. */
const DATA_DIR = "/proc/self/cwd/data";
const SERVERS = ["a1", "a2", "a3"];
const CLIENT = "a4";
const SEEDS = SERVERS.map(ipOf);
const CERTIFICATE = { ca_file: "../ca.pem", cert_file: "../server.pem", key_file: "../server.key" };

function ipOf(host: string): string {
  return `10.77.1.1${host.slice(1)}`;
}

export function hostOf(path: string): string {
  return path.split("/")[1] ?? "";
}

function consul(host: string): Config {
  return {
    datacenter: "moor",
    node_name: `moor-${host}`,
    data_dir: DATA_DIR,
    bind_addr: ipOf(host),
    log_level: "info",
    disable_update_check: true,
    ...(host !== CLIENT && { server: true, bootstrap_expect: 3 }),
    retry_join: SEEDS,
    retry_interval: "1s",
    ports: { serf_lan: 8301, dns: 8600 },
    performance: { raft_multiplier: 1 },
  };
}

/** Before 1.12, Consul had its TLS settings at the top level. */
function securedConsul(hasTlsBlock: boolean): Deployment {
  const defaults = { ...CERTIFICATE, verify_incoming: true, verify_outgoing: true };
  return deployment("consul", [...SERVERS, CLIENT], (host) => ({
    "consul.hcl": { ...consul(host), encrypt: KEY, acl: { enabled: true, default_policy: "deny" } },
    "tls.hcl": hasTlsBlock ? { tls: { defaults } } : defaults,
  }));
}

export const DEPLOYMENTS = {
  consul: securedConsul(false),
  currentConsul: securedConsul(true),
  openConsul: deployment("consul", [...SERVERS, CLIENT], (host) => ({
    "consul.json": {
      ...consul(host),
      bind_addr: "0.0.0.0",
      advertise_addr: '{{ GetInterfaceIP "eth0" }}',
      telemetry: { prometheus_retention_time: "60s", disable_hostname: true },
    },
  })),
  nomad: deployment("nomad", SERVERS, (host) => ({
    "nomad.hcl": {
      region: "north",
      name: `north-${host}`,
      data_dir: DATA_DIR,
      bind_addr: ipOf(host),
      log_level: "info",
      disable_update_check: true,
      ports: { serf: 4648 },
      server: {
        enabled: true,
        bootstrap_expect: 3,
        encrypt: KEY,
        heartbeat_grace: "30s",
        server_join: { retry_join: SEEDS, retry_interval: "1s" },
      },
      tls: { rpc: true, ...CERTIFICATE },
    },
  })),
  serf: deployment("serf", SERVERS, (host) => ({
    "serf.json": {
      node_name: `cache-${host}`,
      bind: `${ipOf(host)}:7946`,
      encrypt_key: KEY,
      profile: "lan",
      log_level: "info",
      leave_on_terminate: true,
      retry_join: SEEDS,
      retry_interval: "1s",
    },
  })),
};

function deployment(
  product: Deployment["product"],
  hosts: readonly string[],
  configsOf: (host: string) => Record<string, Config>,
): Deployment {
  const files = hosts.flatMap((host) =>
    Object.entries(configsOf(host)).map(
      ([name, config]) => [`hosts/${host}/${product}.d/${name}`, textOf(config, name)] as const,
    ),
  );
  return { product, files: Object.fromEntries(files) };
}

/** HCL or JSON, by the file's name, with one setting on each line. */
export function textOf(config: Config, name: string): string {
  const isJson = name.endsWith(".json");
  const body = (block: Config, indent: string): string =>
    Object.entries(block)
      .map(([key, value]) => {
        const text = isBlock(value) ? `{\n${body(value, `${indent}  `)}\n${indent}}` : JSON.stringify(value);
        return indent + (isJson ? `"${key}": ${text}` : `${key} ${isBlock(value) ? "" : "= "}${text}`);
      })
      .join(isJson ? ",\n" : "\n");
  return isJson ? `{\n${body(config, "  ")}\n}\n` : `${body(config, "")}\n`;
}

function isBlock(value: unknown): value is Config {
  return typeof value === "object" && !Array.isArray(value);
}
