/** Plain mistakes in one to three files, wherever the command points. */
import { describe, expect, it } from "vitest";
import { mergeDuplicates } from "../../../engine/lint/config/filterFindings.ts";
import { gapsOf } from "../../../engine/lint/coverage.ts";
import { isErrorOrWarning } from "../../../engine/lint/finding.ts";
import { RULES } from "../../../engine/lint/rules/index.ts";
import { createSession, type FleetSession } from "../../../engine/lint/session.ts";
import { rehearse } from "../../../engine/simulate/rehearse/rehearse.ts";
import { verdict } from "../../../engine/simulate/rehearse/report.ts";

type Files = Readonly<Record<string, string>>;

const KEY_A = "gX7ehz4nf12ukbkOUXj4gkwNCaUAjUVgYQ/9sBwVKRw=";
const KEY_B = "tWH1uxlII6RGC5PG/HEVLm6uKQUXBf6Xp+iCmDz0h3Q=";

const open = (files: Files, rootName = "infra"): FleetSession =>
  createSession(Object.entries(files), { rules: RULES, rootName });
const problemsOf = (files: Files, rootName?: string): string[] => [
  ...new Set(
    open(files, rootName)
      .findings()
      .filter(isErrorOrWarning)
      .map(({ rule }) => rule),
  ),
];
const below = (top: string, files: Files): Files =>
  Object.fromEntries(Object.entries(files).map(([path, text]) => [`${top}/${path}`, text]));

const consul = (settings: object = {}): string =>
  JSON.stringify(
    {
      datacenter: "east",
      data_dir: "/d",
      server: true,
      bootstrap_expect: 3,
      encrypt: KEY_A,
      retry_join: ["10.1.0.1", "10.1.0.2"],
      ...settings,
    },
    null,
    2,
  );
const nomad = (key: string, seed: string): string =>
  `region = "eu"\ndata_dir = "/d"\nserver {\nenabled = true\nbootstrap_expect = 3\nencrypt = "${key}"\nserver_join { retry_join = ["${seed}"] }\n}\n`;
const compose = (image: string, command: string): string =>
  `services:\n${["a", "b", "c"].map((name) => `  ${name}:\n    image: ${image}\n    command: ${command.replace("SELF", name)}\n`).join("")}`;

describe("the top folder", () => {
  it.each(["examples", "base", "templates", "prod", "consul-demo"])("%s hides no staging copy", (top) => {
    const files = { "consul.json": consul(), "staging/consul.json": consul() };
    expect(problemsOf(files, top)).toContain("lan-join-other-environment");
    expect(problemsOf(below(top, files))).toEqual(problemsOf(files, top));
  });

  it("makes environments of its folders from inside too", () => {
    const files = { "blue/consul.json": consul(), "green/consul.json": consul() };
    expect(problemsOf(files, "environments")).toContain("lan-join-other-environment");
    expect(problemsOf(below("environments", files))).toEqual(problemsOf(files, "environments"));
  });

  it("keeps its environment beside a second folder that is named", () => {
    const { agents } = open({ "../prod/consul.json": consul(), "consul.json": consul() }, "qa").fleet;
    expect(agents.map(({ site }) => site)).toEqual(["prod", "qa"]);
  });
});

describe("servers that elect themselves", () => {
  const inFolders = (...names: string[]): Files =>
    Object.fromEntries(
      names.map((name, at) => [
        `${name}/consul.json`,
        consul({
          node_name: name,
          bind_addr: `10.1.0.${at + 1}`,
          bootstrap_expect: 1,
          retry_join: ["10.1.0.1"],
        }),
      ]),
    );

  it.each([
    ["fen", "moor"],
    ["k1", "k2"],
  ])("merge two clusters from the folders %s and %s", (...names) => {
    expect(problemsOf(inFolders(...names))).toEqual(["lan-join-second-cluster"]);
    expect(rehearse(open(inFolders(...names))).merges).toHaveLength(1);
  });

  it.each([
    below("hosts", inFolders("k1", "k2")),
    inFolders("server1", "server2"),
    { "consul.json": consul({ bootstrap_expect: 1 }) },
  ])("get no all-clear from a rehearsal of their one cluster: %#", (files) => {
    expect(problemsOf(files)).toEqual(["several-self-bootstrapping-servers"]);
    expect(verdict(rehearse(open(files)))).toMatch(/^Can't tell/);
  });

  it("are each named once", () => {
    const session = open(inFolders("server1", "server2", "server3"));
    const merged = mergeDuplicates(session.findings().filter(isErrorOrWarning), session.fleet);
    expect([...merged.keys()].map(({ related }) => related.map(({ path }) => path))).toEqual([
      ["server2/consul.json", "server3/consul.json"],
    ]);
  });
});

it.each([
  ["localhost", 1],
  ["SELF", 1],
  ["a", 0],
])("containers that all join %s leave %i gaps", (seed, count) => {
  const text = compose("hashicorp/consul", `agent -server -bootstrap-expect=3 -retry-join=${seed}`);
  expect(gapsOf(open({ "compose.yaml": text }).coverage())).toHaveLength(count);
});

it("a Nomad server that joins only itself gets no all-clear", () => {
  expect(gapsOf(open({ "nomad.hcl": nomad(KEY_A, "127.0.0.1") }).coverage())).toHaveLength(1);
});

it.each([
  ["localhost:7946", ["memberlist-cannot-form"]],
  ["localhost:7947", []],
])("a ring of three that joins only %s gets %j", (seed, rules) => {
  const ring = "common:\n  replication_factor: 3\n  ring: { kvstore: { store: memberlist } }\n";
  const text = `${ring}memberlist:\n  cluster_label: logs\n  join_members: ["${seed}"]\n`;
  expect(problemsOf({ "loki.yaml": text })).toEqual(rules);
});

it("a WAN join to another datacenter's LAN seed federates the two", () => {
  const withKey = (encrypt: string): Files => ({
    "east.json": consul(),
    "west.json": consul({
      datacenter: "west",
      encrypt,
      retry_join: ["10.2.0.1"],
      retry_join_wan: ["10.1.0.1"],
    }),
  });
  expect(problemsOf(withKey(KEY_A))).toEqual([]);
  expect(problemsOf(withKey(KEY_B))).toEqual(["encryption-key-differs-in-federation"]);
});

it("Nomad servers with a key each are told to share one, and keep their joins", () => {
  const files = { "nomad1.hcl": nomad(KEY_A, "10.1.0.1"), "nomad2.hcl": nomad(KEY_B, "10.1.0.1") };
  expect(problemsOf(files)).toEqual(["encryption-inconsistent-in-datacenter"]);
});

it.each([
  [false, ["duplicate-node-identity"]],
  [true, []],
])("a ring's members with one name and randomize_node_name: %s get %j", (isRandom, rules) => {
  const text = `memberlist:\n  cluster_label: logs\n  join_members: [ring]\n  node_name: loki\n  randomize_node_name: ${isRandom}\n`;
  expect(problemsOf({ "loki-1.yaml": text, "loki-2.yaml": text })).toEqual(rules);
});

it.each([
  ["a:9093", ["join-non-gossip-port"]],
  ["a:9094", []],
  ["a:9093 --cluster.listen-address=:9093", []],
])("Alertmanager's peer %s gets %j", (peer, rules) => {
  const files = {
    "compose.yaml": compose("prom/alertmanager", `--cluster.label=ops --cluster.peer=${peer}`),
  };
  expect(problemsOf(files)).toEqual(rules);
});
