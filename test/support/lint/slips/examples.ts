/** An example of each check of names, values and joins. The linter must report it once, and real agents must fail on it. */
import { DEPLOYMENTS, hostOf, KEY, OTHER_KEY, type Deployment } from "./deployments.ts";

/** Replaces a text in the files of some hosts; without one, adds a line to the main file. a4 is Consul's client. */
type Row = readonly [deployment: keyof typeof DEPLOYMENTS, hosts: string, from: string | RegExp, to: string];

const BIND = '"10.77.1.13"\n';
const bind = (address: string): [string, string] => [BIND, `${JSON.stringify(address)}\n`];

const ROWS: Readonly<Record<string, readonly Row[]>> = {
  "setting-misspelt": [
    ["consul", "a4", "datacenter", "datacentre"],
    ["consul", "a3", "server =", "sever ="],
    ["consul", "a3", "encrypt", "encrpyt"],
    ["consul", "a3", "ports", "port"],
    ["consul", "a3", "serf_lan", "serf"],
    ["consul", "a3", "", 'probe_interval = "2s"'],
    ["consul", "a3", "", 'down_policy = "deny"'],
    ["consul", "a3", "dns = 8600", "retry_max = 3"],
    ["consul", "a3", "", 'recursor = "10.77.1.1"'],
    ["consul", "a3", "", "frobnicate = true"],
    ["consul", "a3", "log_level", "log_levl"],
    ["openConsul", "a3", "", '"grpc": 8502,'],
    ["consul", "a3", "", 'https = "127.0.0.1"'],
    ["nomad", "a3", /(server \{[^]*)(bootstrap_expect.*)/, "$2\n$1"],
    ["currentConsul", "a3", "defaults", "default"],
    ["currentConsul", "a3", "defaults {", "defaults {\nuse_auto_cert = true"],
    ["currentConsul", "a3", "tls {", "tls {\nuse_auto_cert = true"],
    ["nomad", "a3", "tls {", 'tls {\nregion = "north"'],
    ["nomad", "a3", /(tls \{[^]*)(ca_file.*)/, "$2\n$1"],
    ["openConsul", "a3", "", '"statsd_address": "127.0.0.1:8125",'],
    ["nomad", "a3", "enabled", "enable"],
    ["nomad", "a3", "rpc =", "prc ="],
    ["serf", "a3", "", '"verify_outgoing": true,'],
    ["serf", "a3", "profile", "profil"],
  ],
  "setting-invalid": [
    ["consul", "a3", "server = true", 'server = "true"'],
    ["consul", "a3", "expect = 3", 'expect = "3"'],
    ["consul", "a3", '"moor-a3"', "3"],
    ["consul", "a3", '"1s"', "30"],
    ["consul", "a3", '"1s"', '"3d"'],
    ["consul", "a3", "", 'recursors = "10.77.1.1"'],
    ["consul", "a3", "", "connect = true"],
    ["consul", "a3", "", 'node_id = "three"'],
    ["consul", "a3", "", "connect.enabled = true"],
    ["nomad", "a3", "", "acl.enabled = false"],
    ["consul", "a3", "8600", "86000"],
    ["consul", "a3", "8600", '"86000"'],
    ["consul", "a3", "", "serf_wan = 8302"],
    ["consul", "a3", "8301", "0"],
    ["consul", "a3", "multiplier = 1", "multiplier = 11"],
    ["consul", "a3", '"info"', '"warning"'],
    ["consul", "a3", '"deny"', '"Deny"'],
    ["consul", "a3", '"deny"', '"deny"\ndown_policy = "cache"'],
    [
      "consul",
      "a3",
      "",
      'connect { ca_provider = "valut", ca_config { token = "t", root_pki_path = "r", intermediate_pki_path = "i" } }',
    ],
    ["consul", "a3", "", 'client_addr = "localhost"'],
    ["currentConsul", "a3", "", 'raft_logstore { backend = "bolt" }'],
    ["currentConsul", "a3", "defaults {", 'defaults {\ntls_min_version = "tls12"'],
    ["nomad", "a3", "heartbeat_grace =", "heartbeat_grace"],
    ["nomad", "a3", `"${KEY}"`, `["${KEY}"]`],
    ["consul", "a3", ...bind("eth0")],
    ["consul", "a3", ...bind("10.77.1.13:8301")],
    ["consul", "a3", ...bind("{{ GetInterfaceIP eth0 }}")],
    ["consul", "a3", ...bind("{{ GetInterfaceIP 'eth0' }}")],
    ["consul", "a3", ...bind('{{ GetInterfaceIP "eth0 }}')],
    ["consul", "a3", ...bind("{{ GetInterfaceIP }}")],
    ["consul", "a3", ...bind("{{ GetPrivateIp }}")],
    ["consul", "a3", ...bind("{{ GetPrivateIP }")],
    ["nomad", "a3", ...bind("eth0")],
    ["nomad", "a3", ...bind("10.77.1.13:4646")],
    ["nomad", "a3", ...bind("10.77.1.13/24")],
    ["nomad", "a3", "enabled = true", 'enabled = "yes"'],
    ["nomad", "a3", '"30s"', "30"],
    ["nomad", "a3", '"info"', '"err"'],
    ["nomad", "a3", "/proc/self/cwd/", ""],
    ["nomad", "a3", "rpc = true", 'rpc = true\ntls_min_version = "1.2"'],
    ["nomad", "a3", "server {", "server {\nraft_multiplier = 11"],
    ["nomad", "a3", "server {", 'server {\ndefault_scheduler_config { scheduler_algorithm = "pack" }'],
    ["nomad", "a3", "server {", 'server {\nclient_introduction { enforcement = "all" }'],
    ["nomad", "a3", "", 'client { preferred_address_family = "v4" }'],
    ["serf", "a3", '"lan"', '"LAN"'],
    ["serf", "a3", '"info"', '"error"'],
    ["serf", "a3", "10.77.1.13:7946", "{{ GetPrivateIP }}"],
    ["serf", "a3", "7946", "79466"],
    ["serf", "a3", "", '"rpc_addr": "127.0.0.1",'],
    ["serf", "a3", "", '"protocol": 9,'],
  ],
  "settings-conflict": [
    ["consul", "a4", "", "bootstrap_expect = 3"],
    ["consul", "a4", "", "bootstrap = true"],
    ["consul", "a4", "", "feature_gates { bootstrap = { localized-dns = true } }"],
    ["consul", "a4", "", "auto_encrypt { allow_tls = true }"],
    ["consul", "a4", "", 'primary_gateways = ["10.77.2.11"]'],
    ["consul", "a4", "", "connect { enabled = true, enable_mesh_gateway_wan_federation = true }"],
    ["consul", "a4", "", "auto_encrypt { tls = true }\nauto_config { enabled = true }"],
    ["consul", "a3", "server = true", ""],
    ["consul", "a3", "", "bootstrap = true"],
    ["consul", "a3", "", "auto_encrypt { tls = true }"],
    ["consul", "a3", "", "auto_config { enabled = true }"],
    ["currentConsul", "a3", "", 'advertise_reconnect_timeout = "1h"'],
    ["consul", "a3", /ca_file.*/, ""],
    ["consul", "a3", /cert_file.*/, ""],
    ["consul", "a3", /key_file.*/, ""],
    ["consul", "a3", "8600", "8500"],
    ["consul", "a3", "dns = 8600", "server = 8301"],
    ["consul", "a3", "", "ports { grpc = -1 }"],
    ["consul", "a3", "8301", "8300"],
    ["nomad", "a3", "server {", "server {\nbootstrap_expect = 3"],
    ["nomad", "a3", "enabled = true", ""],
    ["nomad", "a3", /ca_file.*/, ""],
    ["nomad", "a3", "serf = 4648", "rpc = 4648"],
    ["serf", "a3", "", '"tags": {"a": "b"}, "tags_file": "tags",'],
    ["serf", "a3", "", '"keyring_file": "keys",'],
  ],
  "join-cannot-work": [
    ["consul", "a3", "8301", "9301"],
    ["consul", "a4", "8301", "9301"],
    ["consul", "a4", /(?<=\.1[1-3])"/g, ':9301"'],
    ["consul", "a4", /ca_file[^]*/, ""],
    ["currentConsul", "a4", "outgoing = true", "outgoing = false"],
    ["consul", "a4", /cert_file[^]*/, "verify_outgoing = true\nauto_encrypt { tls = true }\n"],
    ["openConsul", "a4", "", '"verify_outgoing": true, "ca_file": "../ca.pem",'],
    ["openConsul", "a3", "8301", "9301"],
    ["nomad", "a3", "4648", "5648"],
    ["nomad", "a3", "rpc = true", "rpc = false"],
    ["serf", "a3", "7946", "7947"],
  ],
  syntax: [
    ["serf", "a3", '"encrypt_key":', '"encrypt_key"'],
    ["openConsul", "a3", '"datacenter"', 'datacenter"'],
    ["consul", "a3", "bind_addr =", "bind_addr"],
    ["consul", "a3", '["10', "[10"],
  ],
  "gossip-address-reused": [["serf", "a3", "13:7946", "12:7946"]],
  "datacenter-name-variant": [["nomad", "a3", '"north"', '"NORTH"']],
  "bootstrap-expect-mismatch": [["consul", "a1 a2 a3", "expect = 3", "expect = 5"]],
  "encryption-inconsistent-in-datacenter": [
    ["consul", "a3", KEY, OTHER_KEY],
    ["openConsul", "a1", "", `"encrypt": "${KEY}",`],
    ["nomad", "a3", KEY, OTHER_KEY],
    ["serf", "a3", KEY, OTHER_KEY],
    ["serf", "a3", /"encrypt_key.*/, ""],
  ],
  "lan-join-other-datacenter": [
    ["consul", "a4", 'datacenter = "moor"\n', ""],
    ["consul", "a3", '"moor"', '"mor"'],
    ["openConsul", "a3", '"moor"', '"mor"'],
  ],
  "nomad-region-lacks-servers": [["nomad", "a3", 'region = "north"\n', ""]],
};

export interface Example {
  readonly title: string;
  readonly rule: string;
  readonly hosts: string;
  readonly needsCurrentConsul: boolean;
  readonly edited: Deployment;
}

export const EXAMPLES: readonly Example[] = Object.entries(ROWS).flatMap(([rule, rows]) =>
  rows.map(([name, hosts, from, to]) => {
    const { product, files } = DEPLOYMENTS[name];
    const edit = (text: string): string =>
      from === "" ? text.replace(/^.*log_level/m, `${to}\n$&`) : text.replace(from, to);
    const texts = Object.entries(files).map(
      ([path, text]) => [path, hosts.includes(hostOf(path)) ? edit(text) : text] as const,
    );

    const title = `${name} ${hosts}: ${String(from)} → ${to}`.replaceAll("\n", " ");
    return {
      title,
      rule,
      hosts,
      needsCurrentConsul: name === "currentConsul",
      edited: { product, files: Object.fromEntries(texts) },
    };
  }),
);
