/** What would happen after a deployment, in numbers, and what the quick fixes change. */
import { PassThrough } from "node:stream";
import { expect, it } from "vitest";
import { runRehearse } from "../../../../engine/cli/commands/rehearse.ts";
import { RULES } from "../../../../engine/lint/rules/index.ts";
import { rehearsalMarkdown, rehearsalText, verdict } from "../../../../engine/simulate/rehearse/report.ts";
import { rehearseWithFixes } from "../../../../engine/simulate/rehearse/rehearse.ts";

function rehearsed(files: Readonly<Record<string, string>>): ReturnType<typeof rehearseWithFixes> {
  return rehearseWithFixes(new Map(Object.entries(files)), { rules: RULES }, (_file, findings) => findings);
}

const serf = (name: string, cluster: string, ip: string, join: string, key = ""): string =>
  JSON.stringify(
    {
      node_name: name,
      bind: ip,
      tags: { cluster },
      start_join: [join],
      ...(key === "" ? {} : { encrypt_key: key }),
    },
    null,
    2,
  );
const KEY_A = "gX7ehz4nf12ukbkOUXj4gkwNCaUAjUVgYQ/9sBwVKRw=";
const KEY_B = "tWH1uxlII6RGC5PG/HEVLm6uKQUXBf6Xp+iCmDz0h3Q=";

it("tells that two Serf clusters become one, by which line, how fast and how large", () => {
  const { asIs } = rehearsed({
    "web/a.json": serf("a", "web", "10.1.0.1", "10.1.0.2"),
    "web/b.json": serf("b", "web", "10.1.0.2", "10.1.0.1"),
    "db/c.json": serf("c", "db", "10.2.0.1", "10.2.0.2"),
    "db/d.json": serf("d", "db", "10.2.0.2", "10.1.0.1"),
  });
  expect(asIs.merges).toHaveLength(1);
  const [merge] = asIs.merges;
  expect(merge?.places).toEqual(["db/d.json:8"]);
  expect(merge?.result.members).toBe(4);
  expect(merge?.result.mergedMembers).toBe(4);
  expect(merge?.result.wholeMs).toBeLessThan(3_000);
});

it("counts one system as one pool, and members that gossip missed still hear of the others", () => {
  const ring = (system: string, ...seeds: string[]): string =>
    `${system}:\n  a: 1\nmemberlist:\n  join_members: [${seeds.join(", ")}]\n`;
  const { asIs } = rehearsed({
    "a/loki.yaml": ring("loki", "loki-memberlist"),
    "b/loki.yaml": ring("loki", "tempo-gossip-ring"),
    "c/loki.yaml": ring("loki", "loki-memberlist.logging.svc", "tempo-memberlist.tracing.svc"),
    "d/tempo.yaml": ring("tempo", "tempo-memberlist.tracing.svc"),
  });
  expect(asIs.merges.map(({ pools }) => pools.map(({ title }) => title))).toEqual([
    ["pool of Loki", "pool of Tempo"],
  ]);
  for (const { result } of asIs.crossings) expect(result.wholeMs).toBeDefined();
});

it("tells that nothing but different keys would keep them apart", () => {
  const { asIs } = rehearsed({
    "web/a.json": serf("a", "web", "10.1.0.1", "10.1.0.1", KEY_A),
    "db/c.json": serf("c", "db", "10.2.0.1", "10.1.0.1", KEY_B),
  });
  expect(asIs.merges).toEqual([]);
  expect(asIs.crossings).toMatchObject([{ outcome: "held", barriers: ["gossip key"], place: "db/c.json:8" }]);
  expect(asIs.crossings[0]?.unguarded?.firstMs).toBeDefined();
});

it("shows that one datacenter name for two clusters lets them merge where two names are refused", () => {
  const server = (dc: string, ip: string, join: string): string =>
    `datacenter = "${dc}"\nserver = true\ndata_dir = "/d"\nnode_name = "${ip}"\nbind_addr = "${ip}"\nretry_join = ["${join}"]\n`;
  const two = rehearsed({
    "x/s.hcl": server("one", "10.1.0.1", "10.1.0.1"),
    "y/s.hcl": server("two", "10.2.0.1", "10.1.0.1"),
  });
  expect(two.asIs.crossings).toMatchObject([{ outcome: "held", barriers: ["datacenter name"] }]);
  expect(two.asIs.crossings[0]?.unguarded?.members).toBe(2);
});

it("keeps environments apart that have one name, and shows the copied address that merges them", () => {
  const server = (seed: string): string =>
    `datacenter = "dc1"\nserver = true\ndata_dir = "/d"\nretry_join = ["${seed}"]\n`;
  const { asIs } = rehearsed({
    "prod/server.hcl": server("10.1.0.10"),
    "staging/server.hcl": server("10.1.0.10"),
  });
  expect(asIs.merges).toMatchObject([{ places: ["staging/server.hcl:4"] }]);
});

it("takes a seed that no file describes for a member of the datacenter that LAN-joins it", () => {
  const { asIs } = rehearsed({
    "a/server.hcl": 'datacenter = "dc2"\nserver = true\ndata_dir = "/d"\nretry_join_wan = ["10.1.0.20"]\n',
    "b/client.hcl": 'datacenter = "dc1"\ndata_dir = "/d"\nretry_join = ["10.1.0.20"]\n',
  });
  expect(asIs.crossings).toEqual([]);
});

it("counts agents that name no cluster, but one seed, to one pool", () => {
  const agent = (name: string): string => `{ "node_name": "${name}", "start_join": ["10.0.0.5"] }`;
  const text = rehearsalText(rehearsed({ "a/serf.json": agent("a"), "b/serf.json": agent("b") }));
  expect(text).toContain("No pools merge.\n");
  expect(text).toContain("Serf pool of a: 2 members, and 1 join address that no file describes");
});

it("counts servers to one WAN pool only where they join each other over it", () => {
  const server = (dc: string, ip: string, more = ""): string =>
    `datacenter = "${dc}"\nserver = true\ndata_dir = "/d"\nbind_addr = "${ip}"\n${more}`;
  const wanPools = (files: Readonly<Record<string, string>>): string[] =>
    rehearsed(files).asIs.pools.flatMap(({ pool, members, unknownSeeds }) =>
      pool.plane === "wan" ? [`${pool.title}: ${members + unknownSeeds}`] : [],
    );
  const east = server("east", "10.1.0.1");
  const mate = server("east", "10.1.0.2", 'retry_join = ["10.1.0.1"]\n');
  expect(wanPools({ "a/s.hcl": east, "b/s.hcl": mate, "c/s.hcl": server("west", "10.2.0.1") })).toEqual([
    "Consul WAN pool of east: 2",
    "Consul WAN pool of west: 1",
  ]);
  const joined = server("west", "10.2.0.1", 'retry_join_wan = ["10.1.0.1"]\n');
  expect(wanPools({ "a/s.hcl": east, "b/s.hcl": mate, "c/s.hcl": joined })).toEqual(["Consul WAN pool: 3"]);
});

it("shows what the quick fixes change, and writes nothing", () => {
  const twice = rehearsed({
    "dc1/s.hcl": 'datacenter = "dc1"\nserver = true\nbind_addr = "10.1.0.1"\ndata_dir = "/d"\n',
    "dc2/s.hcl":
      'datacenter = "dc2"\nserver = true\nbind_addr = "10.2.0.1"\ndata_dir = "/d"\nretry_join = ["10.1.0.1"]\n',
  });
  expect(twice.asIs.crossings).toHaveLength(1);
  expect(twice.fixed?.fixes).toEqual([{ place: "dc2/s.hcl:5", title: "Remove this address" }]);
  expect(twice.fixed?.rehearsal.crossings).toEqual([]);
});

it("does not call a fleet apart whose joins a template fills in", () => {
  const text = rehearsalText(
    rehearsed({ "a.hcl": 'datacenter = "dc1"\nserver = true\nretry_join = ["${seed}"]\n' }),
  );
  expect(text).toContain("Can't tell for 1 join");
  expect(text).toContain("a.hcl:3: `${seed}`");
  expect(text).not.toContain("No pools merge");
});

it("simulates a mistake that many agents share once, but apart from agents with another key", () => {
  const web = [1, 2, 3, 4, 5].map((at): [string, string] => [
    `web/${at}.json`,
    serf(`w${at}`, "web", `10.1.0.${at}`, "10.2.0.1", at === 5 ? KEY_A : KEY_B),
  ]);
  const twice = rehearsed({
    ...Object.fromEntries(web),
    "db/c.json": serf("c", "db", "10.2.0.1", "10.2.0.1", KEY_A),
  });
  expect(twice.asIs.crossings.map(({ outcome, alike }) => [outcome, alike.length])).toEqual([
    ["held", 3],
    ["merged", 0],
  ]);
  expect(rehearsalText(twice)).toContain("3 more agents have this join");
});

it("is the same each time", () => {
  const files = {
    "web/a.json": serf("a", "web", "10.1.0.1", "10.2.0.1"),
    "db/c.json": serf("c", "db", "10.2.0.1", "10.2.0.1"),
  };
  expect(rehearsalText(rehearsed(files))).toBe(rehearsalText(rehearsed(files)));
});

it("never shows a key, and no name as a link or as HTML", () => {
  const twice = rehearsed({
    "a.json": serf("<b>[x](command:y)", "web", "10.1.0.1", "10.2.0.1", KEY_A),
    "b.json": serf("c", "db", "10.2.0.1", "10.2.0.1", KEY_A),
  });
  const page = rehearsalMarkdown(twice);
  expect(page).not.toContain(KEY_A.slice(0, 12));
  expect(page).not.toMatch(/(?<!\\)<b>|(?<!\\)\]\(/);
});

it("tells each quick fix once, and shows what stands in a file as it stands there", () => {
  const server = (dc: string, ip: string, joins: string): string =>
    `datacenter = "${dc}"\nserver = true\nbind_addr = "${ip}"\nretry_join = [${joins}]\n`;
  const twice = rehearsed({
    "a1.hcl": server("a", "10.1.0.1", '"10.1.0.2"'),
    "a2.hcl": server("a", "10.1.0.2", '"10.1.0.1"'),
    "b1.hcl": server("b", "10.2.0.1", '"10.2.0.1", "10.1.0.1", "10.1.0.2"'),
  });
  expect(twice.fixed?.fixes.map(({ title }) => title)).toEqual([
    "Remove this address",
    "Remove this address",
  ]);
  expect(rehearsalText(twice).match(/Remove this address/g)).toHaveLength(1);
  const tagged = rehearsed({ "a.hcl": server("a", "10.1.0.1", '"provider=aws tag_key=my_tag tag_value=a"') });
  expect(rehearsalMarkdown(tagged)).toContain("`provider=aws tag_key=my_tag tag_value=a`");
});

it("gives exit code 1 and the place in JSON where lanes would meet, 0 where none do, 2 for no folder", async () => {
  const run = async (place: string): Promise<{ code: number; out: string }> => {
    const [stdout, stderr] = [new PassThrough(), new PassThrough()];
    const code = await runRehearse([place], { format: "json" }, { stdout, stderr });
    return { code, out: String(stdout.read() ?? "") };
  };
  const mixed = await run("test/fixtures/fleets/s02-seed-story/ws");
  expect(mixed.code).toBe(1);
  expect(JSON.parse(mixed.out)).toMatchObject({ version: 1, merges: [], fixed: { crossings: [] } });
  expect(
    (JSON.parse(mixed.out) as { crossings: { place: string }[] }).crossings.map(({ place }) => place),
  ).toContain("dc2/node2.hcl:9");
  expect((await run("test/fixtures/fleets/s01-two-dc-clean/ws")).code).toBe(0);
  expect((await run("test/fixtures/no-such-folder")).code).toBe(2);
});

it("counts a unit as a member only if it does more than start the configs beside it", () => {
  const config = (name: string): string =>
    `datacenter = "${name}"\ndata_dir = "/opt/consul"\nserver = true\n`;
  const poolsWith = (flags: string): string =>
    rehearsalText(
      rehearsed({
        "conf/north.hcl": config("north"),
        "conf/south.hcl": config("south"),
        "conf/consul.service": `[Service]\nExecStart=/usr/bin/consul agent -config-dir=/etc/consul.d/ ${flags}\n`,
      }),
    );
  expect(poolsWith("")).toContain("pool of north: 1 member");
  expect(poolsWith("")).not.toContain("consul.service");
  expect(poolsWith("-retry-join 10.9.1.2")).toContain("pool of conf/consul.service");
});

it("gives no all-clear if there are more joins between pools than it simulates", () => {
  const strangers = Array.from(
    { length: 61 },
    (_, at) => [`c${at}/a.json`, serf(`a${at}`, `c${at}`, `10.${at + 2}.0.1`, "10.1.0.1", KEY_B)] as const,
  );
  const { asIs } = rehearsed({
    "web/a.json": serf("a", "web", "10.1.0.1", "10.1.0.1", KEY_A),
    ...Object.fromEntries(strangers),
  });
  expect(verdict(asIs)).toMatch(/^Can't tell for 1 join/);
});
