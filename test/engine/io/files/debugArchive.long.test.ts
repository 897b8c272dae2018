/** Archives as `tar` writes them, in each of its formats. */
import { execFileSync } from "node:child_process";
import { copyFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, expect, it } from "vitest";
import { readPaste } from "../../../../engine/diagnose/input/paste.ts";
import { diagnoseRead, type ReadText } from "../../../../engine/diagnose/answer/diagnosis.ts";
import { diagnosisText } from "../../../../engine/diagnose/answer/diagnosisText.ts";
import { LogHistory } from "../../../../engine/diagnose/answer/history.ts";
import { readDebugFolders, readGiven } from "../../../../engine/io/files/debugArchive.ts";
import { outcomeOf } from "../../../../engine/view/report/verdicts.ts";

const folder = mkdtempSync(path.join(tmpdir(), "lk-archive-"));
afterAll(() => rmSync(folder, { recursive: true }));

const LINE = "2024-05-01T10:00:00.000Z [INFO]  agent.server.serf.lan: serf: EventMemberJoin: wéb 10.1.0.4\n";
const LINES = 20_000;
// The name of the log is longer than the 100 bytes of tar's own field.
const capture = path.join(folder, "debug", "d".repeat(95));
mkdirSync(capture, { recursive: true });
writeFileSync(path.join(capture, "consul.log"), LINE.repeat(LINES));
writeFileSync(path.join(capture, "heap.prof"), new Uint8Array(3_000_000).fill(7));
copyFileSync("package.json", path.join(capture, "host.json"));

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
  ["host.json", "consul.log", "heap.prof"],
  ["heap.prof", "host.json", "consul.log"],
  ["consul.log", "host.json", "heap.prof"],
])("reads a long log among files that it skips: %s, %s, %s", async (...files) => {
  const archive = execFileSync("tar", ["-czf", "-", ...files], { cwd: capture });
  expect(await read(archive)).toMatchObject({ lines: LINES });
});

const TOKEN = "plain-words-as-a-token";
const SERVER = {
  Name: "s1",
  Addr: "10.1.0.1",
  Port: 8301,
  Status: 1,
  Tags: { role: "consul", dc: "dc1", port: "8300", vsn: "2", vsn_min: "2", vsn_max: "3", build: "1.20.2:" },
};
const WAN = { "members.json": JSON.stringify([{ ...SERVER, Name: "s1.dc1", Port: 8302 }]) };

function agentFile(members: number, failed: number, leader = "10.1.0.1:8300"): Record<string, string> {
  const Stats = {
    consul: { server: "true", leader_addr: leader },
    raft: { latest_configuration: "[{Suffrage:Voter ID:i1 Address:10.1.0.1:8300}]" },
    serf_lan: { members: String(members), failed: String(failed) },
  };
  return { "agent.json": JSON.stringify({ DebugConfig: { Watches: [TOKEN] }, Member: SERVER, Stats }) };
}

/** The archive of these files, and its unpacked folder. */
async function bothForms(files: Readonly<Record<string, string>>): Promise<ReadText[]> {
  const cwd = mkdtempSync(path.join(folder, "bundle-"));
  for (const [name, text] of Object.entries({ ...files, "index.json": "{}" }))
    writeFileSync(path.join(cwd, name), text);
  const packed = await read(execFileSync("tar", ["-czf", "-", "."], { cwd }));
  return [{ name: "debug.tar", ...packed }, ...(await readDebugFolders([cwd]))];
}

it.each([
  ["only the WAN pool", WAN, "unknown", /doesn't list the members[^]*consul members -detailed/],
  ["a healthy server", { ...WAN, ...agentFile(43, 0) }, "unknown", /counts 43, and none has failed/],
  ["failed clients", { ...WAN, ...agentFile(43, 38) }, "trouble", /^.* 38 of 43 members have failed/],
  ["no leader", { ...WAN, ...agentFile(43, 0, "") }, "trouble", /^.* no leader/],
  ["a damaged state", { ...WAN, "agent.json": `{"Watches": ["${TOKEN}"` }, "unknown", /doesn't list/],
  [
    "a million empty lines",
    { ...WAN, "consul.log": "\n".repeat(1e6) },
    "unknown",
    /doesn't list the members/,
  ],
])(
  "gives an archive with %s no all-clear, and keeps none of its settings",
  async (_, files, outcome, says) => {
    const texts = await bothForms(files);
    expect(texts).toHaveLength(2);
    expect(JSON.stringify(texts)).not.toContain(TOKEN);
    for (const diagnosis of texts.map((text) => diagnoseRead([text]))) {
      expect([outcomeOf(diagnosis.report), diagnosis.allClear]).toEqual([outcome, undefined]);
      expect(diagnosisText(diagnosis)).toMatch(says);
    }
  },
);

it.each([
  ["server", { ...WAN, ...agentFile(1, 0) }],
  ["client", { "members.json": "null", "agent.json": '{"Stats":{"serf_lan":{"members":"1"}}}' }],
])("gives the archive of a %s an all-clear beside the list that it asks for", async (_, files) => {
  const list = { name: "members", ...readPaste(JSON.stringify([SERVER]), "members") };
  for (const text of await bothForms(files)) expect(diagnoseRead([text, list]).report.problems).toEqual([]);
});

it("one server's join doesn't end the failed join of another", async () => {
  const log = (n: number, last: string): string =>
    [
      "==> Starting Consul agent...",
      `           Node name: 's${n}'`,
      `2024-05-01T10:0${n}:00.000Z [INFO]  agent.server.serf.lan: serf: EventMemberJoin: s${n} 10.1.0.${n}`,
      `2024-05-01T10:0${n}:01.000Z ${last}\n`,
    ].join("\n");
  const files = {
    "a.log": log(
      1,
      "[WARN]  agent: Join cluster failed, will retry: cluster=LAN retry_interval=30s error=<nil>",
    ),
    "b.log": log(
      2,
      "[INFO]  agent: Join cluster completed. Synced with initial agents: cluster=LAN num_agents=1",
    ),
  };
  for (const text of await bothForms(files)) {
    const key =
      text.messages.groups.find(({ first }) => first.level === "WARN")?.key ?? expect.fail("no warning");
    expect(new LogHistory([text], text.evidence).courseOf(text, key, ["join"]).end).toBeUndefined();
  }
});
