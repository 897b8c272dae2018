/** Configs that work, or may work, and the nearest ones that don't. */
import { expect, it } from "vitest";
import { gapsOf } from "../../../engine/lint/coverage.ts";
import { isErrorOrWarning } from "../../../engine/lint/finding.ts";
import { RULES } from "../../../engine/lint/rules/index.ts";
import { createSession } from "../../../engine/lint/session.ts";
import { lintFleet } from "../../support/lint/lintFleet.ts";

const CONSUL = 'datacenter = "moor"\ndata_dir = "/srv/consul"\n';

function problemsIn(files: Record<string, string>): string[] {
  return lintFleet(Object.entries(files), { rules: RULES })
    .filter(isErrorOrWarning)
    .map(({ severity, rule, path, line }) => `${severity} ${rule} ${path}:${line}`);
}

it.each([
  ["srv-1/10.1.0.11:8301", 0],
  ["srv-1/srv-1.example.internal", 0],
  ["10.1.0.0/24", 1],
  ["10.1.0.0/255.255.0.0", 1],
  ["/10.1.0.11", 1],
  ["http://10.1.0.11/ui", 1],
  ["srv-1/10.1.0.11:99999", 1],
])("the join address %s has %i problems", (address, count) => {
  expect(problemsIn({ "consul.hcl": `${CONSUL}retry_join = ["${address}"]` })).toHaveLength(count);
});

it("a join that two environments' rings share gets one finding", () => {
  const ring = 'schema_config: {}\nmemberlist:\n  join_members: ["gossip.example.internal:7946"]\n';
  const found = problemsIn({ "environments/prod/loki.yaml": ring, "environments/staging/loki.yaml": ring });
  expect(found.filter((each) => each.includes("join"))).toEqual([
    "warning lan-join-other-environment environments/staging/loki.yaml:3",
  ]);
});

it.each([
  ['connect { ca_provider = "some-new-issuer" }', "warning"],
  ['acl { default_policy = "audit" }', "error"],
])("the unfamiliar value in %s is a %s", (line, severity) => {
  expect(problemsIn({ "consul.hcl": CONSUL + line })).toEqual([`${severity} setting-invalid consul.hcl:3`]);
});

it("a name that only older versions have is information, with the last of them", () => {
  const found = lintFleet([["consul.hcl", `${CONSUL}connect { enable_serverless_plugin = true }`]], {
    rules: RULES,
  });
  expect(found.filter(({ line }) => line === 3)).toMatchObject([
    { severity: "information", message: expect.stringContaining("1.14") },
  ]);
});

it.each([
  ["consul_version is version('0.8.0', '<')", 0],
  ["is_server", 1],
])("a removed name behind the test %s has %i problems", (test, count) => {
  const text = `${CONSUL}ports {\n{% if ${test} %}\n  rpc = 8400\n{% endif %}\n}\n`;
  expect(problemsIn({ "consul.hcl.j2": text })).toHaveLength(count);
});

it("a wrong name isn't changed to one that the file already has", () => {
  const text = `${CONSUL}ports { dns = 53 }\nport { http = 80 }\n`;
  const found = lintFleet([["consul.hcl", text]], { rules: RULES }).filter(isErrorOrWarning);
  expect(found.map(({ rule, fix }) => [rule, fix])).toEqual([["setting-misspelt", undefined]]);
});

const nomad = (region: string, server: string): string =>
  `region = "${region}"\ndata_dir = "/srv/nomad"\n${server}client {\n  enabled = true\n  servers = ["10.7.0.1"]\n}\n`;
const SERVER = "server {\n  enabled = true\n  bootstrap_expect = 1\n}\n";

it("a client of a region without servers is reported at its region", () => {
  expect(problemsIn({ "server.hcl": nomad("moor", SERVER), "client.hcl": nomad("heath", "") })).toEqual([
    "warning nomad-client-other-region client.hcl:1",
  ]);
});

it.each([
  ["heath", 1],
  ["moor", 0],
])("beside a server without an address, a client of %s leaves %i gaps", (datacenter, count) => {
  const files = {
    "server.hcl": `${CONSUL}server = true\nbootstrap_expect = 1\n`,
    "client.hcl": `${CONSUL.replace("moor", datacenter)}retry_join = ["10.7.0.1"]\n`,
  };
  expect(gapsOf(createSession(Object.entries(files), { rules: [] }).coverage())).toHaveLength(count);
});

const resource = (name: string, lines: string): string =>
  `resource "aws_instance" "${name}" {\n  user_data = <<-EOF\n#!/bin/sh\n${lines}EOF\n}\n`;
const writes = (name: string, config: string): string =>
  `cat > /etc/nomad.d/${name}.hcl <<EOT\n${config}EOT\n`;
const START = "nomad agent -config=/etc/nomad.d\n";

it.each([
  ["its own", START, [true, false]],
  ["those that another part only prepares", "", [true]],
])("a machine reads %s files", (_, start, servers) => {
  const text =
    resource("one", writes("server", nomad("moor", SERVER)) + start) +
    resource("two", writes("client", nomad("moor", "")) + START);
  const { agents } = createSession([["main.tf", text]], { rules: [] }).fleet;
  expect(agents.map(({ isServer }) => isServer)).toEqual(servers);
});
