/**
 * Compares our parsers with Consul's: we must find a syntax problem exactly in the files that Consul refuses for their
 * syntax. `LINT_INTEROP_CASES` sets how many randomly changed texts are tried; Consul needs 50 ms for each.
 */
import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, expect, it } from "vitest";
import { SeededRandom } from "../../engine/base/random.ts";
import { parseHcl1 } from "../../engine/lint/parse/hcl1.ts";
import { parseJsonConfig } from "../../engine/lint/parse/json.ts";
import { findAgent, skip } from "../support/agents/agents.ts";
import { CORPUS, HAS_CORPUS } from "../support/corpus.ts";
import { HCL_SEEDS, JSON_SEEDS, mutated } from "../engine/lint/parse/mutations.ts";

const CASES = Number(process.env["LINT_INTEROP_CASES"] ?? 200);
const FOLDER = `${CORPUS}/corpus`;
const consul = findAgent("consul");
const isSkipped = skip("interop", consul !== undefined, "consul is not installed");
const folder = mkdtempSync(path.join(tmpdir(), "lanekeeper-syntax-"));

afterAll(() => rmSync(folder, { recursive: true }));

/** Texts that Consul reads in surprising ways. */
const CORNERS: readonly string[] = [
  "a = 1 b = 2",
  "a = ",
  "a = 1b = 2",
  "a = 15s\nb {}",
  "a = [[1] 2]",
  "a = [,1,,2,]",
  "a = 08",
  "a = 018",
  "a = 1.",
  "a = .5e3",
  "a = -0x1F",
  "a = 9223372036854775807",
  "a = 9223372036854775808",
  "a = null",
  "a b = 1",
  'a "b" "c" {}',
  'a = "${"x"}"',
  'a = "${x\n}"',
  'a = "\\400"',
  "a = <<EOF\nx\nEOF",
  "a = <<EOF\nx\n  EOF\n",
  "a = <<-EOF\nx\nEOF\n",
  "a = <<-EOF\nx\n EOF\n",
  "a = 1,,",
  "a = 1 /* open",
  "a = 1 /b",
  "\uFEFFa = 1",
  'é = "x"',
  '{"a": 1,}',
  "a {",
  "}",
  "true = 1",
  "1 = 1",
];

/** Whether Consul refuses the file before it looks at any setting. */
async function isRefused(name: string, text: string): Promise<boolean> {
  const file = path.join(folder, name);
  writeFileSync(file, text);
  const said = await new Promise<string>((resolve) => {
    execFile(consul ?? "", ["validate", file], (error, out, err) => resolve(error === null ? "" : out + err));
  });
  if (/invalid config key|source data must be|error\(s\) decoding|decoding failed/.test(said)) return false;
  return /panic: unquote|failed to parse/.test(said) && !said.includes("map must have string keys");
}

async function disagreements(texts: readonly string[], ending: "hcl" | "json"): Promise<string[]> {
  const wrong: string[] = [];
  const ask = async (lane: number): Promise<void> => {
    for (let i = lane; i < texts.length; i += 2) {
      const text = texts[i] ?? "";
      const refused = await isRefused(`${lane}.${ending}`, text);
      const { problems } = ending === "hcl" ? parseHcl1(text) : parseJsonConfig(text);
      if (refused !== problems.length > 0)
        wrong.push(`${refused ? "refused" : "read"}: ${JSON.stringify(text)}`);
    }
  };
  await Promise.all([ask(0), ask(1)]);
  return wrong;
}

/** Randomly changed seeds. Without NUL, which nobody writes, and which looks like the end of a line in Consul's output. */
function careless(seeds: readonly string[], count: number, seed: number): string[] {
  const random = new SeededRandom(seed);
  return Array.from({ length: count }, () =>
    mutated(seeds[random.below(seeds.length)] ?? "", random).replaceAll("\0", ""),
  );
}

it.skipIf(isSkipped)("agrees with Consul about corner cases of HCL", async () => {
  expect(await disagreements([...CORNERS, ...HCL_SEEDS], "hcl")).toEqual([]);
});

it.skipIf(isSkipped)(
  "agrees with Consul about randomly changed HCL",
  async () => {
    expect(await disagreements(careless(HCL_SEEDS, CASES, 4), "hcl")).toEqual([]);
  },
  600_000,
);

it.skipIf(isSkipped)(
  "agrees with Consul about randomly changed JSON",
  async () => {
    expect(await disagreements(careless(JSON_SEEDS, CASES / 2, 5), "json")).toEqual([]);
  },
  600_000,
);

it.skipIf(isSkipped || !HAS_CORPUS)(
  "agrees with Consul about public config files",
  async () => {
    interface CorpusFile { readonly file: string; readonly kind: string } // prettier-ignore
    const { files } = JSON.parse(readFileSync(`${FOLDER}/index.json`, "utf8")) as { files: CorpusFile[] };
    for (const ending of ["hcl", "json"] as const) {
      const texts = files
        .filter(({ kind }) => kind === `consul-${ending}`)
        .map(({ file }) => readFileSync(`${FOLDER}/${file}`, "utf8"));
      expect(texts.length).toBeGreaterThan(10);
      expect(await disagreements(texts, ending)).toEqual([]);
    }
  },
  600_000,
);
