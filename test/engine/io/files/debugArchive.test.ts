/** Archives as `tar` writes them, in each of its formats. */
import { execFileSync } from "node:child_process";
import { copyFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, expect, it } from "vitest";
import { readGiven } from "../../../../engine/io/files/debugArchive.ts";

const folder = mkdtempSync(path.join(tmpdir(), "lk-archive-"));
afterAll(() => rmSync(folder, { recursive: true }));

const LINE = "2024-05-01T10:00:00.000Z [INFO]  agent.server.serf.lan: serf: EventMemberJoin: wéb 10.1.0.4\n";
const LINES = 20_000;
// The name of the log is longer than the 100 bytes of tar's own field.
const capture = path.join(folder, "debug", "d".repeat(95));
mkdirSync(capture, { recursive: true });
writeFileSync(path.join(capture, "consul.log"), LINE.repeat(LINES));
writeFileSync(path.join(capture, "heap.prof"), new Uint8Array(3_000_000).fill(7));
copyFileSync("package.json", path.join(capture, "agent.json"));

const pack = (format: string): Buffer =>
  execFileSync("tar", [`--format=${format}`, "-cf", "-", "debug"], { cwd: folder, maxBuffer: 1e8 });
const read = (bytes: Uint8Array) => readGiven("debug.tar", [bytes]);

it.each(["ustar", "pax"])(
  "reads the log of a %s archive, packed or not, and no other file",
  async (format) => {
    const archive = pack(format);
    for (const bytes of [archive, gzipSync(archive)])
      expect(await read(bytes)).toMatchObject({ lines: LINES, unreadCount: 0 });
  },
);

it("refuses an archive that ends early, wherever it ends", async () => {
  const archive = pack("ustar");
  let endOfFiles = archive.length;
  while (archive.subarray(endOfFiles - 512, endOfFiles).every((byte) => byte === 0)) endOfFiles -= 512;
  for (const size of [512, 700, 1_000_000, 4_000_000, endOfFiles])
    await expect(read(archive.subarray(0, size))).rejects.toThrow("damaged or incomplete");
});

it("refuses an archive with a damaged header", async () => {
  await expect(read(pack("ustar").fill("x", 512, 520))).rejects.toThrow("damaged or incomplete");
});

it.each([
  ["agent.json", "consul.log", "heap.prof"],
  ["heap.prof", "agent.json", "consul.log"],
  ["consul.log", "agent.json", "heap.prof"],
])("reads a long log among files that it skips: %s, %s, %s", async (...files) => {
  const archive = execFileSync("tar", ["-czf", "-", ...files], { cwd: capture });
  expect(await read(archive)).toMatchObject({ lines: LINES });
});
