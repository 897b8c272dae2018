import { expect, it } from "vitest";
import { areTwoEnvironments, exampleFolders, siteOf } from "../../../../engine/lint/model/site.ts";

it.each([
  ["consul.hcl", ""],
  ["dc1/server.hcl", ""],
  ["environments/prod/consul/server.hcl", "prod"],
  ["envs/eu-west-1/server.hcl", "eu-west-1"],
  ["terraform/aws/env/us-east/consul.hcl", "us-east"],
  ["production/consul.hcl", "prod"],
  ["consul-stg/consul.hcl", "staging"],
  ["clusters/stage.hcl", ""],
  ["clusters/eu/prod/a.hcl", "eu-prod"],
  ["pre-prod/a.hcl", "preprod"],
  ["stacks/servers/a.hcl", ""],
  ["consul-demo/prod/a.hcl", "prod"],
  ["latest/consul.hcl", ""],
  ["developers/consul.hcl", ""],
])("%s is of the site %j", (path, site) => {
  expect(siteOf(path, new Set())).toBe(site);
});

it.each([
  ["prod", "staging", true],
  ["demos/a/prod", "demos/a/qa", true],
  ["demos/a/", "demos/b/", false],
  ["demos/a/prod", "demos/b/qa", false],
  ["prod", "", false],
])("%j and %j are two environments of one fleet: %s", (one, other, expected) => {
  expect(areTwoEnvironments(one, other)).toBe(expected);
});

it("six folders with a README each are examples that stand for themselves; five are not", () => {
  const readmes = ["a", "b", "c", "d", "e", "f"].map((name) => `demos/${name}/README.md`);
  expect(exampleFolders(readmes.slice(1)).size).toBe(0);
  const examples = exampleFolders(readmes);
  expect(siteOf("demos/a/prod/consul.hcl", examples)).toBe("demos/a/prod");
  expect(siteOf("demos/b/consul.hcl", examples)).toBe("demos/b/");
});

it("each of several Vagrantfiles has machines of its own; a single one is a part of the fleet", () => {
  const labs = ["labs/web/Vagrantfile", "labs/db/Vagrantfile"];
  expect(siteOf("labs/web/consul.hcl", exampleFolders(labs))).toBe("labs/web/");
  expect(siteOf("labs/web/consul.hcl", exampleFolders(labs.slice(1)))).toBe("");
});

it("takes environments for no collection of examples, even if each has a README or a Vagrantfile", () => {
  const stages = ["prod-eu", "prod-us", "staging", "dev", "qa", "test"].map(
    (name) => `envs/${name}/README.md`,
  );
  expect(exampleFolders(stages).size).toBe(0);
  expect([...exampleFolders(["mesh/Vagrantfile", "staging/mesh/Vagrantfile", "db/Vagrantfile"])]).toEqual([
    "db",
  ]);
});
