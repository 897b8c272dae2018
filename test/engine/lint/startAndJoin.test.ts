import { expect, it } from "vitest";
import { createSession } from "../../../engine/lint/session.ts";
import { uncheckedFiles } from "../../../engine/lint/startAndJoin.ts";

const consul = (own: number, other: number, more = ""): string =>
  `datacenter = "moor"\ndata_dir = "/d"\nbind_addr = "10.1.0.${own}"\nretry_join = ["10.1.0.${other}"]\n${more}`;

it.each<[string, Record<string, string>, start: string[], join: string[]]>([
  ["two whole configs", { "a.hcl": consul(1, 2), "b.hcl": consul(2, 1) }, [], []],
  ["one end of a join", { "a.hcl": consul(1, 2) }, [], ["a.hcl"]],
  [
    "a value that is filled in",
    { "a.hcl": consul(1, 2, 'log_level = "${LEVEL}"'), "b.hcl": consul(2, 1) },
    ["a.hcl"],
    [],
  ],
  [
    "a key that is filled in",
    { "a.hcl": consul(1, 2, 'encrypt = "${KEY}"'), "b.hcl": consul(2, 1) },
    ["a.hcl"],
    ["a.hcl"],
  ],
  [
    "a part of a config",
    { "consul.hcl": 'datacenter = "moor"\nretry_join = ["a"]' },
    ["consul.hcl"],
    ["consul.hcl"],
  ],
  [
    "settings that Nix converts",
    { "a.nix": '{ services.consul = { extraConfig = { datacenter = "moor"; bootstrap_expect = 1; }; }; }' },
    ["a.nix"],
    ["a.nix"],
  ],
  ["a ring", { "loki.yaml": "memberlist:\n  join_members: [loki-members]\n" }, ["loki.yaml"], []],
  ["a trial", { "run.sh": "consul agent -dev\n" }, ["run.sh"], []],
])("what is unchecked of %s", (_, files, start, join) => {
  const unchecked = uncheckedFiles(createSession(Object.entries(files), { rules: [] }).fleet, []);
  expect([unchecked.start, unchecked.join].map((each) => each.map(({ path }) => path))).toEqual([
    start,
    join,
  ]);
});

it("a file that couldn't be read is unchecked for both questions", () => {
  const gaps = [{ path: "main.go", reason: "program code" }];
  expect(uncheckedFiles(createSession([], { rules: [] }).fleet, gaps)).toEqual({ start: gaps, join: gaps });
});
