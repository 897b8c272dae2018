/** Members may be called anything: each is in the rules by its address, and no name becomes a command, a line or a colour. */
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import * as v from "valibot";
import { parseAllDocuments } from "yaml";
import { cidrContains, parseCidr } from "../../engine/base/address.ts";
import { escapeControlChars } from "../../engine/base/controlChars.ts";
import { FIREWALL_FORMATS } from "../../engine/remediate/firewall/formats/index.ts";
import { shellWord } from "../../engine/base/shell.ts";
import { Commands } from "./commands.ts";

const NAMES = [
  ...["web 2", "it's", 'the "old" one', "back\\slash", "alive", "7", "--prune", "a|b", "a,b", "star*"],
  ...[
    "$(touch owned)",
    "`touch owned`",
    "x; touch owned #",
    "::error::owned",
    "{{ owned }}",
    "<b>",
    "%0Aowned",
  ],
  ...["hard\u00a0blank", "\u202eturned", "two\nlines", "\u001b[31mred", "名前", "x".repeat(60)],
];

const commands = new Commands();
const folder = mkdtempSync(path.join(tmpdir(), "lk-names-"));
beforeAll(() => {
  const agent = (name: string, net: number, index: number): object => ({
    Name: name,
    Addr: `10.${net}.0.${index + 1}`,
    Port: 8301,
    Status: 1,
    Tags: { role: "node", dc: `dc${net}`, build: "1.20.2:" },
  });
  const members = NAMES.flatMap((name, index) => [agent(`own-${index}`, 1, index), agent(name, 2, index)]);
  writeFileSync(path.join(folder, "members.json"), JSON.stringify(members));
});
afterAll(() => {
  commands.end();
  rmSync(folder, { recursive: true, force: true });
});

/** Whether the address stands in the rules, alone or in a range. */
function isNamed(rules: string, ip: string): boolean {
  return rules.matchAll(/\b10\.2\.\d+\.\d+(?:\/\d+)?/g).some(([text]) => {
    const range = parseCidr(text);
    return range.ok && cidrContains(range.value, ip);
  });
}

it.each(FIREWALL_FORMATS.map(({ id }) => id))("rules for %s", async (id) => {
  const words = ["firewall", "--a", "dc1", "--b", "dc2", "--from", "members.json", "--format", id];
  const { exit, out } = await commands.run(folder, words);
  // A NetworkPolicy is written, but says that it won't separate these pools.
  expect(exit, out).toBe(id === "kubernetes-networkpolicy" ? 1 : 0);
  expect(out).not.toMatch(/[\u001b\u202e]|^owned|^lines/m);
  if (id !== "gossip-keys")
    expect(NAMES.filter((_, index) => !isNamed(out, `10.2.0.${index + 1}`))).toEqual([]);
  if (out.startsWith("#!"))
    expect(spawnSync("sh", ["-n"], { input: out, encoding: "utf8" })).toMatchObject({
      status: 0,
      stderr: "",
    });
  if (["kubernetes-networkpolicy", "cilium", "calico"].includes(id))
    for (const document of parseAllDocuments(out)) expect(document.errors).toEqual([]);
});

it("diagnose names all of the other datacenter, also in JSON", async () => {
  const { out } = await commands.run(folder, ["diagnose", "members.json", "--format", "json"]);
  const Printed = v.object({
    findings: v.array(v.object({ members: v.array(v.object({ name: v.string() })) })),
  });
  const { findings } = v.parse(Printed, JSON.parse(out));
  expect(findings[0]?.members.map(({ name }) => name)).toEqual(NAMES);
  const text = await commands.run(folder, ["diagnose", "members.json"]);
  expect(text.out).not.toMatch(/[\u001b\u202e]/);
});

/** As `consul members` prints it: each column as wide as its longest cell. A line cannot hold a line end. */
function table(names: readonly string[]): string {
  const rows = [
    ["Node", "Address", "Status", "Type", "Build", "Protocol", "DC"],
    ["own", "10.1.0.1:8301", "alive", "client", "1.20.2", "2", "dc1"],
    ...names.map((name, at) => [name, `10.2.0.${at + 1}:8301`, "alive", "client", "1.20.2", "2", "dc2"]),
  ];
  const widths = rows[0]?.map((_, column) =>
    Math.max(...rows.map((row) => Array.from(row[column] ?? "").length)),
  );
  const padded = (cell: string, column: number): string =>
    cell + " ".repeat((widths?.[column] ?? 0) - Array.from(cell).length);
  return rows.map((row) => row.map(padded).join("  ").trimEnd()).join("\n");
}

it("all of a printed table are cut off", async () => {
  const names = NAMES.filter((name) => !name.includes("\n"));
  writeFileSync(path.join(folder, "members.txt"), table(names));
  const words = ["firewall", "--a", "dc1", "--b", "dc2", "--from", "members.txt"];
  const { exit, out } = await commands.run(folder, words);
  expect(exit, out).toBe(0);
  expect(names.filter((_, index) => !isNamed(out, `10.2.0.${index + 1}`))).toEqual([]);
});

it("each is forced out by its own name, or named as left out", async () => {
  const members = NAMES.map((name, at) => ({
    Name: name,
    Addr: `10.2.0.${at + 1}`,
    Port: 8301,
    Status: 4,
    Tags: { role: "node", dc: "dc2" },
  }));
  const own = { Name: "own", Addr: "10.1.0.1", Port: 8301, Status: 1, Tags: { role: "node", dc: "dc1" } };
  writeFileSync(path.join(folder, "failed.json"), JSON.stringify([own, ...members]));
  const words = ["force-leave", "--a", "dc1", "--b", "dc2", "--from", "failed.json", "-o", "scripts"];
  const { out } = await commands.run(folder, words);
  const script = readFileSync(path.join(folder, "scripts/force-leave-a.sh"), "utf8");
  expect(script).not.toMatch(/[\u001b\u202e]/);
  const lost = NAMES.filter(
    (name) =>
      !script.includes(`\n  leave ${shellWord(name)}`) &&
      !out.includes(`left out: ${escapeControlChars(name)}: `),
  );
  expect(lost).toEqual([]);
});

it("what files and datacenters are called is text in every report", async () => {
  const places = ["%0A::error::owned.hcl", 'a<b>&"q".hcl', "a,b=c.hcl", "\u202eturned.hcl", "two\nlines.hcl"];
  const linted = path.join(folder, "linted");
  mkdirSync(linted);
  for (const [at, place] of places.entries()) {
    const name = JSON.stringify(`DC ${NAMES[10 + at] ?? ""}\u202e]]>`);
    writeFileSync(
      path.join(linted, place),
      `datacenter = ${name}\nnode_name = "a.b"\nretry_join = ["10.0.0.1"]\n`,
    );
  }
  const report = async (format: string): Promise<string> => {
    const { out, errors } = await commands.run(folder, ["lint", "linted", "--format", format]);
    expect(out, format).not.toMatch(/[\u001b\u202e]|^(?:owned|lines)/m);
    return out.replace(errors, "");
  };
  const Place = v.object({ path: v.string() });
  const Printed = v.object({ findings: v.array(v.object({ ...Place.entries, related: v.array(Place) })) });
  const { findings } = v.parse(Printed, JSON.parse(await report("json")));
  expect(
    new Set(findings.flatMap(({ path, related }) => [path, ...related.map((other) => other.path)])),
  ).toEqual(new Set(places.map(escapeControlChars)));
  JSON.parse(await report("sarif"));
  await report("stylish");
  const annotation = /^::(?:(?:error|warning|notice) file=[^,:]*,line=\d+,|notice title=)[^:]*::/;
  expect(
    (await report("github")).split("\n").filter((line) => line !== "" && !annotation.test(line)),
  ).toEqual([]);
  const reader =
    "import sys, xml.dom.minidom as dom; print(dom.parse(sys.stdin.buffer).documentElement.tagName)";
  const junit = spawnSync("python3", ["-c", reader], { input: await report("junit"), encoding: "utf8" });
  // Without Python there is no parser of XML at hand.
  if (junit.error === undefined) expect(junit.stdout).toBe("testsuites\n");
});
