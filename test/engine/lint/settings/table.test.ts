import { describe, expect, it } from "vitest";
import { applyFixes } from "../../../../engine/lint/fixes/edits.ts";
import { excerptOf } from "../../../../engine/lint/report/excerpt.ts";
import { SourceText } from "../../../../engine/lint/model/source.ts";
import { RULES } from "../../../../engine/lint/rules/index.ts";
import { createSession } from "../../../../engine/lint/session.ts";
import { MEANINGS } from "../../../../engine/lint/settings/meanings.ts";
import { SETTINGS } from "../../../../engine/lint/settings/table.ts";
import { lintFleet } from "../../../support/lint/lintFleet.ts";

const CONSUL = 'datacenter = "moor"\ndata_dir = "/opt/consul"\n';
const NOMAD = 'data_dir = "/opt/nomad"\nserver { enabled = true }\n';
const rules = RULES.filter(({ id }) => id.startsWith("setting"));

it.each(["consul", "nomad", "serf", "memberlist"] as const)(
  "all that %s explains or recommends is in the table",
  (product) => {
    const table = SETTINGS[product];
    const named = [
      ...Object.keys(MEANINGS[product]),
      ...[...table.values()].flatMap(({ replacedBy }) => replacedBy ?? []),
    ];
    expect(named.filter((path) => !table.has(path))).toEqual([]);
  },
);

it.each<[string, Record<string, string>]>([
  ["Enterprise", { "consul.hcl": `${CONSUL}license_path = "/l"\naudit { sink "a" { type = "file" } }` }],
  ["free-form blocks", { "consul.hcl": `${CONSUL}node_meta { sever = "a" }\nservice { prot = 1 }` }],
  ["a word in capitals", { "consul.hcl": `${CONSUL}log_level = "LOGLEVEL"` }],
  ["a plugin", { "nomad.hcl": `${NOMAD}plugin "docker" { config { retry_join = 1 } }` }],
  ["placeholders", { "consul.hcl": `${CONSUL}bind_addr = "BIND_IP"\nbootstrap_expect = "\${count}"` }],
  ["a template", { "consul.hcl.j2": `${CONSUL}server = {{ is_server }}\nbootstrap_expect = 3\n` }],
  [
    "a part of a config",
    { "consul.hcl": 'datacenter = "moor"\nbootstrap_expect = 3\nverify_incoming = true' },
  ],
  [
    "a value that a later file replaces",
    { "a.hcl": `${CONSUL}log_level = "loud"`, "b.hcl": 'log_level = "info"' },
  ],
  ["what Nomad converts", { "nomad.hcl": `${NOMAD}ports { http = "4646" }\nenable_debug = "true"` }],
  [
    "Nomad's TLS file beside Consul",
    { "consul.hcl": CONSUL, "nomad.hcl": NOMAD, "tls.hcl": "tls { http = true }" },
  ],
  [
    "another program's file",
    { "consul.hcl": CONSUL, "web.hcl": 'Kind = "service-defaults"\nProtocol = "http"' },
  ],
])("nothing is wrong with %s", (_, files) => {
  expect(lintFleet(Object.entries(files), { rules })).toEqual([]);
});

describe("a misplaced setting", () => {
  it.each([
    ['tls {\n  ca_file = "a"\n}\n', 'tls {\n  defaults {\n    ca_file = "a"\n  }\n}\n'],
    [
      'probe_interval = "2s"\ngossip_wan {\n  gossip_nodes = 3\n}\n',
      'gossip_wan {\n  probe_interval = "2s"\n  gossip_nodes = 3\n}\n',
    ],
  ])("moves into its block: %j", (before, after) => {
    const found = lintFleet(Object.entries({ "consul.d/consul.hcl": CONSUL, "consul.d/more.hcl": before }), {
      rules,
    });
    expect(found.map(({ severity }) => severity)).toEqual(["error"]);
    expect([
      ...applyFixes(
        found.flatMap(({ fix }) => fix ?? []),
        () => before,
      ).texts.values(),
    ]).toEqual([after]);
  });
});

it("a name that many blocks have isn't moved into one of them", () => {
  const found = lintFleet([["nomad.hcl", `${NOMAD}consul { enabled = true }`]], { rules });
  expect(found.map(({ severity, fix }) => [severity, fix])).toEqual([["warning", undefined]]);
});

it("a missing role is no alarm if a unit may set it", () => {
  const files = {
    "consul.hcl": `${CONSUL}bootstrap_expect = 3`,
    "consul.service": "[Service]\nExecStart=/usr/bin/consul agent -server -config-dir=/etc/consul.d\n",
  };
  expect(lintFleet(Object.entries(files), { rules }).map(({ severity }) => severity)).toEqual([
    "information",
  ]);
});

it.each(['tokne = "swordfish"', 'auth = ["me:swordfish"]'])("the secret in %s isn't shown", (line) => {
  const text = `${NOMAD}consul {\n  ${line}\n}\n`;
  const session = createSession([["nomad.hcl", text]], { rules });
  const shown = session
    .findings()
    .map((found) => [found, excerptOf(found, new SourceText("nomad.hcl", text), session.fleet.agents)]);
  expect(shown).toHaveLength(1);
  expect(JSON.stringify(shown)).not.toContain("swordfish");
});
