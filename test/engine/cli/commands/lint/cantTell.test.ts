/** What `lint` and `rehearse` exit with if they can't follow a join. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, expect, it } from "vitest";
import { Commands, type Printed } from "../../../../cases/commands.ts";

const commands = new Commands();
const top = mkdtempSync(path.join(tmpdir(), "lk-cant-tell-"));
afterAll(() => {
  commands.end();
  rmSync(top, { recursive: true });
});

type Files = Readonly<Record<string, string>>;

function write(files: Files, folder = mkdtempSync(path.join(top, "repository-"))): string {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
    writeFileSync(path.join(folder, name), text);
  }
  return folder;
}

function run(folder: string, line: string): Promise<Printed> {
  return commands.run(folder, line.split(" "));
}

function server(datacenter: string, more = ""): string {
  const settings = 'server = true\nbootstrap_expect = 3\ndata_dir = "/opt/consul"';
  return `datacenter = "${datacenter}"\n${settings}\nretry_join = ["10.1.0.1", "10.1.0.2"]\n${more}`;
}

function start(datacenter: string, comment = ""): string {
  return `#!/bin/sh\n${comment}\nconsul agent -datacenter ${datacenter} -data-dir /opt/consul -retry-join "$SEED"\n`;
}

const TWO = { "envs/prod/server.hcl": server("dc1"), "envs/staging/start.sh": start("$SITE") };
const TEMPLATE = { "consul.hcl.tftpl": 'datacenter = "dc1"\nretry_join = ["${seed}"]\n' };

it.each<[string, Files, number]>([
  ["two environments", TWO, 2],
  ["two datacenters", { "fra/server.hcl": server("fra"), "ams/start.sh": start("ams") }, 2],
  ["one template for two environments", { ...TEMPLATE, "prod.tfvars": "", "staging.tfvars": "" }, 2],
  ["one template", TEMPLATE, 0],
  ["one datacenter in two folders", { "servers/server.hcl": server("fra"), "web/start.sh": start("fra") }, 0],
  ["a client of any datacenter", { "servers/server.hcl": server("fra"), "web/start.sh": start("$DC") }, 0],
  [
    "one cluster of each product",
    { "consul/start.sh": start("fra"), "nomad/nomad.hcl": 'region = "eu"\nserver { enabled = true }\n' },
    0,
  ],
])("a computed join in %s", async (_, files, exit) => {
  const folder = write(files);
  expect(await run(folder, "lint . --fail-on error --format json")).toMatchObject({
    exit,
    out: expect.stringContaining('"holdsJoin": true'),
  });
  expect((await run(folder, "rehearse .")).exit).toBe(2);
});

it("a template's fixed join fails only if several environments may get it", async () => {
  const template = {
    "consul.hcl.tftpl": 'datacenter = "ams"\nnode_name = "${name}"\nretry_join = ["10.2.0.1"]\n',
  };
  const exitWith = async (files: Files) =>
    (await run(write({ ...template, ...files }), "lint . --fail-on error")).exit;
  expect(await exitWith({ "fra/server.hcl": server("fra") })).toBe(0);
  expect(await exitWith({ "prod.tfvars": "", "staging.tfvars": "" })).toBe(2);
});

it("names the join in every format, and marks it in a pull request", async () => {
  const folder = write(TWO);
  for (const format of ["stylish", "json", "sarif", "junit"])
    expect(await run(folder, `lint . --format ${format}`)).toMatchObject({
      exit: 2,
      errors: expect.stringContaining("envs/staging/start.sh:3"),
    });
  expect((await run(folder, "lint . --format github")).out).toMatch(
    /^::error file=envs\/staging\/start.sh,line=3/,
  );
});

it.each<[string, Files]>([
  [
    "a comment",
    { "envs/staging/start.sh": start("$SITE", "# lanekeeper-disable-next-line join-not-checked") },
  ],
  ["lanekeeper.yaml", { "lanekeeper.yaml": "rules:\n  join-not-checked: off\n" }],
])("%s accepts the join, which stays unchecked", async (_, files) => {
  const { exit, out, errors } = await run(write({ ...TWO, ...files }), "lint . --format json");
  expect({ exit, errors }).toEqual({ exit: 0, errors: "" });
  expect(JSON.parse(out)).toMatchObject({ verdict: { outcome: "unknown" }, notChecked: [{ line: 3 }] });
});

it.each(["{# % #}", "{#- % -#}", "{# % -- the inventory has it #}"])(
  "in a template for JSON, %s accepts the join",
  async (form) => {
    const comment = form.replace("%", "lanekeeper-disable-next-line join-not-checked");
    const template = `{"datacenter": "dc1",\n${comment}\n"retry_join": ["{{ seed }}"]}\n`;
    const folder = write({ "consul.json.j2": template, "prod.tfvars": "", "staging.tfvars": "" });
    const { exit, out } = await run(folder, "lint . --format json");
    expect(JSON.parse(out)).toMatchObject({ findings: [], notChecked: [{ line: 3 }] });
    expect(exit).toBe(0);
  },
);

it("a baseline accepts the joins that it has, and no new one", async () => {
  const folder = write(TWO);
  expect((await run(folder, "lint . --write-baseline baseline.json")).exit).toBe(0);
  expect(await run(folder, "lint . --baseline baseline.json")).toMatchObject({ exit: 0, errors: "" });

  write({ "envs/test/start.sh": start("$SITE") }, folder);
  const { exit, errors } = await run(folder, "lint . --baseline baseline.json");
  expect(exit).toBe(2);
  expect(errors.match(/envs\/\w+/g)).toEqual(["envs/test"]);
});

it("a finding comes before a doubt", async () => {
  const folder = write({ ...TWO, "envs/prod/server.hcl": server("dc1", "retry_interval = 30\n") });
  expect((await run(folder, "lint .")).exit).toBe(1);
});

it("a join list that two environments share is a warning, although their keys differ", async () => {
  const key = (byte: number): string =>
    `encrypt = "${Buffer.from(`${byte}-made-up-for-a-test-of-the-lint`.slice(0, 32)).toString("base64")}"\n`;
  const folder = write({
    "envs/prod/server.hcl": server("dc1", key(1)),
    "envs/staging/server.hcl": server("dc1", key(2)),
  });
  expect(await run(folder, "lint .")).toMatchObject({
    exit: 1,
    out: expect.stringMatching(/warning .*only the gossip key.*lan-join-other-environment/),
  });
});

it("rehearse exits with 0 only if it has simulated something, and all of it", async () => {
  expect((await run(write({ "server.hcl": server("dc1") }), "rehearse .")).exit).toBe(0);
  expect((await run(write({ "notes.yaml": "a: b\n" }), "rehearse .")).exit).toBe(2);
});
