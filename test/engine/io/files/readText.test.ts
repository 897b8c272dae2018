import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, describe, expect, it } from "vitest";
import { readPaste } from "../../../../engine/diagnose/input/paste.ts";
import { diagnoseRead } from "../../../../engine/diagnose/answer/diagnosis.ts";
import { openText, readText, TEXT_BYTES_MAX } from "../../../../engine/io/files/readText.ts";
import { outcomeOf } from "../../../../engine/view/report/verdicts.ts";

const folder = mkdtempSync(path.join(tmpdir(), "lk-text-"));
afterAll(() => {
  rmSync(folder, { recursive: true, force: true });
});

const time = (second: number): string => new Date(Date.UTC(2026, 0, 1) + 1_000 * second).toISOString();
const joined = (second: number, name: string, ip: string): string =>
  `${time(second)} [INFO]  agent.server.serf.lan: serf: EventMemberJoin: ${name} ${ip}\n`;
const server = (second: number, name: string, ip: string): string =>
  `${time(second)} [INFO]  agent.server: Adding LAN server: server="${name} (Addr: tcp/${ip}:8300) (DC: dc1)"\n`;
const routine = (from: number, count: number): string =>
  Array.from(
    { length: count },
    (_, at) =>
      `${time(from + at)} [DEBUG] agent.server.memberlist.lan: memberlist: Stream connection from=10.1.0.2:${at}\n`,
  ).join("");
const start = [1, 2, 3]
  .map((at) => joined(0, `own-${at}`, `10.1.0.${at}`) + server(0, `own-${at}`, `10.1.0.${at}`))
  .join("");
const merge = [1, 2, 3].map((at) => joined(90_000, `other-${at}`, `10.9.0.${at}`)).join("");
/** Longer than what is read at once. */
const long = `${start}${routine(60, 60_000)}${merge}${server(90_000, "other-1", "10.9.0.1")}`;

async function* pieces(text: string): AsyncGenerator<Uint8Array> {
  await Promise.resolve();
  const bytes = Buffer.from(text);
  for (let at = 0; at < bytes.length; at += 65_536) yield bytes.subarray(at, at + 65_536);
}

describe("a log that is read in parts", () => {
  it("shows what its newest lines tell, with their numbers", async () => {
    const { logs } = (await readText("x", pieces(long))).evidence;
    const last = long.trimEnd().split("\n").length;
    expect(logs).toHaveLength(1);
    expect(logs[0]?.facts.map(({ kind, line }) => [kind, line]).slice(-4)).toEqual([
      ["memberJoined", last - 3],
      ["memberJoined", last - 2],
      ["memberJoined", last - 1],
      ["serverSeen", last],
    ]);
  });

  it("has its merge found although hours lie between", async () => {
    const text = long + joined(90_000, "other-web", "10.9.0.9");
    const paste = await readText("x", pieces(text));
    expect(outcomeOf(diagnoseRead([{ name: "x", ...paste }]).report)).toBe("merged");
  });

  it("may be packed", async () => {
    const packed = gzipSync(long);
    const given = (async function* () {
      yield await Promise.resolve(packed);
    })();
    expect((await readText("x", given)).lines).toBe(long.trimEnd().split("\n").length);
  });
});

it("reads a member list as a whole, however long", async () => {
  const rows = Array.from(
    { length: 40_000 },
    (_, at) =>
      `web-${at}  10.1.${at >> 8}.${at & 255}:8301  alive  client  1.20.2  2  dc1  default  <default>`,
  ).join("\n");
  const text = `Node  Address  Status  Type  Build  Protocol  DC  Partition  Segment\n${rows}\n`;
  const { lists } = (await readText("x", pieces(text))).evidence;
  expect(lists.map(({ members }) => members.length)).toEqual([40_000]);
});

it("reads a line of ten million characters", () => {
  const text = `${start}${time(5)} [INFO]  agent: ${"x".repeat(10_000_000)}\n${merge}`;
  expect(readPaste(text, "x").evidence.logs[0]?.facts).toHaveLength(9);
});

it("says at once that a file is too large", () => {
  const file = path.join(folder, "large.log");
  writeFileSync(file, "");
  // A file with a hole takes no room.
  truncateSync(file, TEXT_BYTES_MAX + 1);
  expect(() => openText(file)).toThrow(/more than 8 GB/);
});

it("reads a pipe of the shell, which can be read only once", () => {
  const command = `"$0" dist/lanekeeper.cjs diagnose <(cat test/fixtures/outputs/P-serf.txt)`;
  const { status, stdout } = spawnSync("bash", ["-c", command, process.execPath], { encoding: "utf8" });
  expect(status).toBe(1);
  // A crash ends with 1 too.
  expect(stdout).toContain("/dev/fd/");
});

it.each([
  ["a zip archive", "PK\x03\x04\x14\0"],
  ["xzcat", "\xfd7zXZ\0\0"],
  ["bzcat", "BZh91AY&SY"],
  ["zstdcat", "\x28\xb5\x2f\xfd\x04"],
  ["journalctl --file", "LPKSHHRH\0\0"],
  ["isn't text", "\x7fELF\x02\x01\x01\0\0\0\x03\0\x3e\0\x01\0\0\0"],
])("says what to do with a file that is no text: %s", async (words, bytes) => {
  await expect(readText("x", [Buffer.from(bytes, "latin1")])).rejects.toThrow(words);
});

it("reads a log that begins with the zeros that logrotate leaves", async () => {
  const log = `${"\0".repeat(20_000)}\n2026/03/01 10:00:00 [INFO] serf: EventMemberJoin: elm-2 10.40.1.12\n`;
  const { evidence } = await readText("x", [Buffer.from(log)]);
  expect(evidence.logs[0]?.facts).toMatchObject([{ name: "elm-2" }]);
});
