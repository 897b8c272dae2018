import * as fc from "fast-check";
import { readdirSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { fleetSummary } from "../../../engine/lint/editor/fleetSummary.ts";
import { RULES } from "../../../engine/lint/rules/index.ts";
import { FleetSession, createSession } from "../../../engine/lint/session.ts";
import { lintFleet } from "../../support/lint/lintFleet.ts";
import { marks, readWorkspace } from "./workspaces.ts";
import { runsOf } from "../../support/longRun.ts";

const dc1 = 'datacenter = "dc1"\nserver = true\nbind_addr = "10.1.0.10"\n';
const dc2 = 'datacenter = "dc2"\nserver = true\nretry_join = ["10.1.0.10"]\n';

const session = (): FleetSession => new FleetSession({ rules: RULES });

function updated(open: FleetSession): readonly string[] {
  open.update();
  return marks(open.findings());
}

it("keeps the fleet while a file is edited that concerns no agent", () => {
  const session = new FleetSession({ rules: RULES });
  session.open("a.hcl", 'retry_join = ["10.7.0.2:8302"]\n');
  session.update();
  const { fleet } = session;
  session.open("main.tf", 'variable "size" {}\n');
  session.update();
  expect(session.fleet).toBe(fleet);
  expect(session.findings()).toMatchObject([{ code: "GM201" }]);
});

describe("a session", () => {
  it("tells of a mistake when the second of its two files is opened", () => {
    const open = session();
    open.open("dc2.hcl", dc2);
    expect(updated(open)).toEqual([]);
    open.open("dc1.hcl", dc1);
    expect(updated(open)).toEqual(["GM101 dc2.hcl:3"]);
  });

  it("takes a finding back when the other file changes, and when it closes", () => {
    const open = session();
    open.open("dc1.hcl", dc1);
    open.open("dc2.hcl", dc2);
    open.update();
    open.open("dc1.hcl", dc1.replace("dc1", "dc2"));
    expect(updated(open)).toEqual([]);
    open.open("dc1.hcl", dc1);
    expect(updated(open)).toHaveLength(1);
    open.close("dc1.hcl");
    expect(updated(open)).toEqual([]);
  });

  it("says nothing new when a comment is typed, but moves its findings along", () => {
    const open = session();
    open.open("dc1.hcl", dc1);
    open.open("dc2.hcl", dc2);
    open.update();
    open.open("dc1.hcl", `${dc1}# a note\n`);
    expect(updated(open)).toEqual(["GM101 dc2.hcl:3"]);
    open.open("dc2.hcl", `# a note\n${dc2}`);
    expect(updated(open)).toEqual(["GM101 dc2.hcl:4"]);
  });

  it("keeps the agents of files that nobody touched", () => {
    const open = session();
    open.open("dc1.hcl", dc1);
    open.open("dc2.hcl", dc2);
    open.update();
    const before = open.fleet.agents[0];
    open.open("dc2.hcl", `${dc2}# more\n`);
    open.update();
    expect(open.fleet.agents[0]).toBe(before);
  });

  it("says once that a YAML file with an agent can't be read, and nothing of other broken YAML", () => {
    const broken = (command: string): string => `services:\n\tweb:\n\t\tcommand: ${command}\n`;
    const open = session();
    open.open("compose.yml", broken("agent -server -retry-join=10.1.0.10"));
    open.open("other.yml", broken("consul kv get x"));
    open.update();
    expect(marks(open.findings())).toEqual(["GM001 compose.yml:2"]);
  });

  it("shows no gossip key in any finding", () => {
    const key = "LfS0OlMy/2cmoU3bP+6oKVCQrAH8KRtdhXVnDHfmTKU=";
    const server = (name: string): string => `datacenter = "${name}"\nserver = true\nencrypt = "${key}"\n`;
    const found = lintFleet(
      [
        ["a.hcl", server("a")],
        ["b.hcl", server("b")],
      ],
      { rules: RULES },
    );
    expect(found.map(({ code }) => code)).toEqual(["GM403", "GM403"]);
    expect(JSON.stringify(found)).not.toContain(key.slice(0, 12));
  });
});

describe("after any sequence of edits", () => {
  const workspacesIn = (root: string, inside: string): (readonly (readonly [string, string])[])[] =>
    readdirSync(root, { withFileTypes: true })
      .filter((entry) => entry.isDirectory())
      .map(({ name }) => readWorkspace(path.join(root, name, inside)))
      .filter((files) => files.length > 0);
  const workspaces = [
    ...workspacesIn("test/fixtures/fleets", "ws"),
    ...workspacesIn("test/fixtures/pools", ""),
  ];
  const edit = fc.record({
    file: fc.nat(),
    at: fc.nat(),
    other: fc.nat(),
    kind: fc.constantFrom("cut", "line", "swap", "swap", "copy", "restore", "close", "try"),
  });
  /** What decides who meets whom: addresses, ports, names of datacenters, switches. */
  const VALUE = /\d+(?:\.\d+){3}|\b830\d\b|\bdc\d\b|\btrue\b|\bfalse\b/g;

  function changed(text: string, values: readonly string[], kind: string, at: number, other: number): string {
    const start = at % (text.length + 1);
    if (kind === "cut") return text.slice(0, start) + text.slice(start + (other % 40));
    if (kind === "line") return `\n${text}`;
    const places = [...text.matchAll(VALUE)];
    const { 0: old = "", index = 0 } = places[at % places.length] ?? {};
    const alike = values.filter(
      (value) => value.replace(/\d+/g, "").length === old.replace(/\d+/g, "").length,
    );
    return text.slice(0, index) + (alike[other % alike.length] ?? old) + text.slice(index + old.length);
  }

  const seen = (open: FleetSession): unknown => [
    open.findings(),
    fleetSummary(open.fleet, open.findings(), open.sourceOf),
  ];

  it("a session has found what a fresh one finds, at each step", async () => {
    await fc.assert(
      fc.property(
        fc.constantFrom(...workspaces.keys()),
        fc.array(edit, { maxLength: 8, size: "max" }),
        (which, edits) => {
          const files = workspaces[which] ?? [];
          const values = files.flatMap(([, text]) => text.match(VALUE) ?? []);
          const texts = new Map(files);
          const open = createSession(files, { rules: RULES });
          for (const { file, at, other, kind } of edits) {
            const [name, original] = files[file % files.length] ?? ["", ""];
            const text =
              kind === "restore" ? original : changed(texts.get(name) ?? original, values, kind, at, other);
            const target = kind === "copy" ? name.replace(/[^/]*$/, "a-$&") : name;
            if (kind === "try") open.tryOut(new Map([[name, text]]), () => undefined);
            else if (kind === "close") {
              texts.delete(name);
              open.close(name);
            } else {
              texts.set(target, text);
              open.open(target, text);
            }
            open.update();
            expect(seen(open)).toEqual(seen(createSession(texts, { rules: RULES })));
          }
        },
      ),
      { seed: 34, numRuns: Number(process.env["LINT_EDIT_RUNS"] ?? runsOf(60)) },
    );
  });
});

it("keeps the lanes that an edit doesn't touch", () => {
  const open = createSession(Object.entries({ "a.hcl": dc1, "b.hcl": dc2 }), { rules: RULES });
  const [one, other] = open.fleet.lanes;
  open.open("b.hcl", `${dc2}node_name = "b"\n`);
  open.update();
  expect(open.fleet.lanes[0]).toBe(one);
  expect(open.fleet.lanes[1]).not.toBe(other);
});

it("checks a join again when the agent behind its name moves", () => {
  const files = {
    hosts: "10.1.0.10 seed.example.net\n",
    "a.hcl": dc1.replace("0.10", "0.11"),
    "b.hcl": dc2.replace("10.1.0.10", "seed.example.net"),
  };
  const open = createSession(Object.entries(files), { rules: RULES });
  const codes = (): string[] => open.findings().map(({ code }) => code);
  expect(codes()).not.toContain("GM101");
  open.open("a.hcl", dc1);
  open.update();
  expect(codes()).toContain("GM101");
});

it("checks each machine whose file stands behind a shared one", () => {
  const machine = (name: string, seed: string): string => `node_name = "${name}"\nretry_join = ["${seed}"]\n`;
  const files = {
    "consul.service": "[Service]\nExecStart=/usr/bin/consul agent -config-dir=/etc/consul.d\n",
    "consul.d/base.hcl": 'datacenter = "dc1"\ndata_dir = "/opt/consul"\n',
    "consul.d/n1.hcl": machine("n1", "10.0.0.9:8302"),
    "consul.d/n2.hcl": machine("n2", "10.0.0.9"),
  };
  expect(lintFleet(Object.entries(files), { rules: RULES })).toMatchObject([
    { path: "consul.d/n1.hcl", rule: "lan-join-wan-port" },
  ]);
});

it("reads a file again when a script starts or stops to replace its words", () => {
  const open = createSession([["conf/agent.hcl", `${dc1}retry_join = ["SEED:8302x"]\n`]], { rules: RULES });
  const alone = updated(open);
  open.open("bin/fill.sh", "sed -i s/SEED:8302x/$1/ /etc/agent.hcl\n");
  expect(updated(open)).toEqual([]);
  open.open("bin/fill.sh", "sed -i s/SEED:8302x/$1/ /etc/other.hcl\n");
  expect(updated(open)).toEqual(alone);
  expect(alone).not.toEqual([]);
});

it("fills a role's template again when an inventory changes", () => {
  const files = {
    "roles/consul/templates/consul.hcl.j2": 'datacenter = "{{ dc }}"\ndata_dir = "/d"\nserver = true\n',
    "inventories/east/group_vars/all.yml": "dc: east\n",
    "inventories/west/group_vars/all.yml": "dc: west\n",
  };
  const open = createSession(Object.entries(files), { rules: RULES });
  open.open("inventories/west/group_vars/all.yml", "dc: north\n");
  open.update();
  expect(open.fleet.lanes.map(({ name }) => name)).toEqual(["east", "north"]);
});
