import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, expect, it } from "vitest";
import { saveEntry } from "../../../../../engine/cli/commands/connect/saveEntry.ts";

const folder = mkdtempSync(path.join(tmpdir(), "lanekeeper-entry-"));
const FILE = path.join(folder, "clusters.yaml");
afterAll(() => rmSync(folder, { recursive: true }));

const ENTRY = { addresses: ["[fd00::4]:8301"], cidr: ["fd00::/64"], askServers: false };
const WRITTEN = 'prod:\n  addresses: ["[fd00::4]:8301"]\n  cidr: [fd00::/64]\n  ask-servers: false\n';
const OTHER = "# Ours\nlogs: &logs\n  # Loki\n  addresses: loki:7946 # headless\nmore:\n  <<: *logs\n";

async function savedTo(before: string | Buffer): Promise<Buffer> {
  writeFileSync(FILE, before);
  expect(await saveEntry(FILE, "prod", ENTRY)).toEqual({ ok: true, value: undefined });
  return readFileSync(FILE);
}

it.each([
  ["UTF-8", (text: string) => Buffer.from(text)],
  ["UTF-16 with CRLF", (text: string) => Buffer.from(`\uFEFF${text.replaceAll("\n", "\r\n")}`, "utf16le")],
])("adds an entry to a file in %s, and leaves the rest as it is", async (_, encode) => {
  expect(await savedTo(encode(OTHER))).toEqual(encode(`${OTHER}\n${WRITTEN}`));
});

it.each(["", "# Nothing yet\n", "--- # Nothing yet\n"])("begins the clusters after %j", async (text) => {
  const after = String(await savedTo(text));
  expect(after).toContain(WRITTEN);
  expect(after.includes("# Nothing yet")).toBe(text !== "");
});

it("keeps the comments of an entry that it replaces, also of keys that go", async () => {
  const after = await savedTo(
    "prod: # 1\n  # 2\n  addresses:\n    - a:1 # 3\n  # 4\n  label: x # 5\n  cidr: [fd00::/64] # 6\n# 7\n",
  );
  expect(
    String(after)
      .match(/(?<=# )\d/g)
      ?.sort()
      .join(""),
  ).toBe("1234567");
  expect(String(after)).not.toMatch(/label|a:1/);
});
