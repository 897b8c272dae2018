/** Mistakes that keep one cluster from working are reported only where the files leave no other reading. */
import { expect, it } from "vitest";
import { RULES } from "../../../engine/lint/rules/index.ts";
import { lintFleet } from "../../support/lint/lintFleet.ts";

function count(rule: string, files: Record<string, string>): number {
  return lintFleet(Object.entries(files), { rules: RULES }).filter((found) => found.rule === rule).length;
}

const service = (name: string, flags: string, more = ""): string =>
  `  ${name}:\n    image: hashicorp/consul\n    command: agent -server ${flags}\n    ${more}\n`;

it.each([
  ['"8301:8301", "8600:8600/udp"', "10.1.0.1", 1],
  ['"8300-8302:8300-8302"', "10.1.0.1", 1],
  ['"8301:8301", "8301-8302:8301-8302/udp"', "10.1.0.1", 0],
  ['"8301:8301", { target: 8301, published: 8301, protocol: udp }', "10.1.0.1", 0],
  ['"8301:8301", "${MORE}"', "10.1.0.1", 0],
  ['"8301:8301"', "'{{GetPrivateIP}}'", 0],
])("Consul that publishes %s and advertises %s gets %i warnings", (ports, address, warnings) => {
  const text = `services:\n${service("a", `-advertise=${address} -retry-join=10.1.0.2`, `ports: [${ports}]`)}`;
  expect(count("memberlist-cannot-form", { "compose.yaml": text })).toBe(warnings);
});

it.each([
  ["", 1],
  ["-p 8301:8301/udp", 0],
])("`docker run -p 8301:8301 %s` gets %i warnings", (more, warnings) => {
  const text = `docker run -p 8301:8301 ${more} consul agent -advertise=10.1.0.1 -retry-join=10.1.0.2`;
  expect(count("memberlist-cannot-form", { "start.sh": text })).toBe(warnings);
});

it.each([
  ["a b", "", 1],
  ["a b c", "", 0],
  ["a", "", 0],
  ["a b", "deploy: { replicas: 2 }", 0],
  ["a b", 'ports: ["8301:8301"]', 0],
])("two of three servers that join %s, with '%s', get %i warnings", (joins, more, warnings) => {
  const flags = `-bootstrap-expect=3 ${joins.replace(/\w/g, "-retry-join=$&")}`;
  const text = `services:\n${service("a", flags)}${service("b", flags, more)}`;
  expect(count("bootstrap-expect-mismatch", { "compose.yaml": text })).toBe(warnings);
});

const LOKI = "loki: { commonConfig: { replication_factor: 3 } }\n";
const MIMIR = "mimir: { structuredConfig: { ingester: { ring: { replication_factor: 3 } } } }\n";

it.each([
  [`${LOKI}write: { replicas: 1 }`, 1],
  [`${LOKI}write: { replicas: 2 }`, 0],
  [`${LOKI}write: { replicas: 1, autoscaling: { enabled: true } }`, 0],
  [`${LOKI}write: { replicas: 1 }\ndeploymentMode: SingleBinary`, 0],
  [`${MIMIR}ingester: { replicas: 1 }`, 0],
  [`${MIMIR}ingester: { replicas: 1, zoneAwareReplication: { enabled: false } }`, 1],
  ["tempo: {}\ningester: { replicas: 1, config: { replication_factor: 3 } }", 1],
])("the values %j get %i warnings", (text, warnings) => {
  expect(count("memberlist-cannot-form", { "values.yaml": text })).toBe(warnings);
});

it.each([
  ["a, b", "", 1],
  ["loki", "", 0],
  ["a, b", "ingester: { lifecycler: { address: 10.1.0.1, ring: { kvstore: { store: memberlist } } } }", 0],
])(
  "a single Loki's ring that joins %s, with '%s', gets %i warnings of each rule",
  (joins, more, warnings) => {
    const files = {
      "loki.yaml": `common: { instance_addr: 127.0.0.1, ring: { kvstore: { store: inmemory } } }\nmemberlist: { join_members: [${joins}] }\n${more}`,
    };
    expect(count("memberlist-cannot-form", files)).toBe(warnings);
    expect(count("gossip-advertise-unreachable", files)).toBe(warnings);
  },
);

it.each([
  ["10.1.0.2", 1],
  ["10.1.0.1", 0],
])("Nomad with RPC on loopback that joins %s gets %i warnings", (seed, warnings) => {
  const text = `data_dir = "/d"\nadvertise {\n rpc = "127.0.0.1:4647"\n serf = "10.1.0.1"\n}\nserver {\n enabled = true\n retry_join = ["${seed}"]\n}`;
  expect(count("gossip-advertise-unreachable", { "nomad.hcl": text })).toBe(warnings);
});

it.each([
  ["templates/consul.hcl", 0],
  ["consul.hcl", 1],
])("a bare word in %s is %i syntax errors", (path, errors) => {
  expect(count("syntax", { [path]: 'datacenter = "a"\nretry_join = [seeds]' })).toBe(errors);
});

it.each([
  ["10.1.0.1", 0],
  ["10.1.0.2", 1],
])("a client at %s with the name of the server at 10.1.0.1 is %i duplicates", (ip, errors) => {
  const config = (isServer: boolean, address: string): string =>
    `data_dir = "/d"\nnode_name = "oak"\nserver = ${isServer}\nbind_addr = "${address}"\nretry_join = ["10.1.0.1"]`;
  expect(
    count("duplicate-node-identity", {
      "server.hcl": config(true, "10.1.0.1"),
      "client.hcl": config(false, ip),
    }),
  ).toBe(errors);
});

it("a template of JSON in a file named .hcl has no syntax error", () => {
  expect(count("syntax", { "consul.hcl": '{ "datacenter": "a", "retry_join": ${seeds} }' })).toBe(0);
});

const alertmanager = (own: string, peer: string): string =>
  `docker run -p 9094:9094 prom/alertmanager --cluster.advertise-address=${own}:9094 --cluster.peer=${peer}:9094\n`;

it("containers need UDP published if each has its own script, but not on one bridge", () => {
  const apart = {
    "a.sh": alertmanager("10.1.0.1", "10.1.0.2"),
    "b.sh": alertmanager("10.1.0.2", "10.1.0.1"),
  };
  const together = alertmanager("172.17.0.2", "172.17.0.3") + alertmanager("172.17.0.3", "172.17.0.2");
  expect(count("memberlist-cannot-form", apart)).toBe(2);
  expect(count("memberlist-cannot-form", { "a.sh": together })).toBe(0);
});

it.each([
  ["10.1.0.2", 1],
  ["127.0.0.2", 0],
])("an Alertmanager on loopback whose only peer is %s gets %i warnings", (peer, warnings) => {
  expect(count("gossip-advertise-unreachable", { "a.sh": alertmanager("127.0.0.1", peer) })).toBe(warnings);
});

it.each([
  ["a", 1],
  ["127.0.0.1", 0],
])("a server on loopback, beside containers that join %s, gets %i warnings", (seed, warnings) => {
  const others = ["b", "c"].map((name) => service(name, `-retry-join=${seed}`)).join("");
  const text = `services:\n${service("a", "-advertise=127.0.0.1")}${others}`;
  expect(count("gossip-advertise-unreachable", { "compose.yaml": text })).toBe(warnings);
});
