import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { PassThrough, Readable } from "node:stream";
import { afterAll, describe, expect, it } from "vitest";
import * as v from "valibot";
import { LINES_MAX } from "../../../../engine/diagnose/input/cleanup/decode.ts";
import { runDiagnose, type DiagnoseOptions } from "../../../../engine/cli/commands/diagnose.ts";
import { runInProcess } from "../../../support/inProcess.ts";

const folder = mkdtempSync(path.join(tmpdir(), "lk-diagnose-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const MIXED = `$ serf members
a1  10.1.0.1:7946  alive  dc=dc1
a2  10.1.0.2:7946  alive  dc=dc1
b1  10.2.0.1:7946  alive  dc=dc2
`;

async function run(
  files: readonly string[],
  options: Partial<DiagnoseOptions> = {},
  input = "",
): Promise<{ code: number; out: string; err: string }> {
  const [stdout, stderr] = [new PassThrough(), new PassThrough()];
  const streams = { stdin: Readable.from([Buffer.from(input)]), stdout, stderr };
  const code = await runDiagnose(files, { lane: [], format: "text", ...options }, streams);
  return { code, out: String(stdout.read() ?? ""), err: String(stderr.read() ?? "") };
}

function fileWith(name: string, text: string): string {
  const file = path.join(folder, name);
  writeFileSync(file, text);
  return file;
}

describe("exit codes", () => {
  it("1 or 2, never 0, when the newest lines show a mix", async () => {
    const start =
      "2024-05-02T08:15:07.200Z [INFO]  agent.server.serf.lan: serf: EventMemberJoin: a1 10.1.0.1\n";
    expect((await run(["-"], {}, `${start}${"\n".repeat(LINES_MAX)}${MIXED}`)).code).not.toBe(0);
  });

  it("1 when a mix is found", async () => {
    const { code, out } = await run(["-"], {}, MIXED);
    expect(code).toBe(1);
    expect(out).toContain("dc1 and dc2 have probably merged");
    expect(out).toContain("Remove the other side's addresses");
  });

  it("0 when nothing is found", async () => {
    const own = MIXED.split("\n").slice(0, 3).join("\n");
    expect(await run([fileWith("a.txt", own)])).toMatchObject({ code: 0, err: "" });
  });

  it.each([
    ["nothing", "", "lanekeeper check-pool"],
    [
      "a refused command",
      "Error retrieving members: dial tcp 127.0.0.1:8500: connect: connection refused",
      "consul members -detailed",
    ],
  ])("2 for %s, and says what to run instead", async (_, text, command) => {
    const { code, out } = await run(["-"], {}, text);
    expect(code).toBe(2);
    expect(out).toContain(command);
  });

  it.each([
    ["a file that is not there", ["/no/such/file"], {}, "cannot read /no/such/file"],
    ["a lane that is none", ["-"], { lane: ["10.1.0.1/8", "dc1"] }, "host bits set"],
  ])("2 for %s", async (_, files, options, message) => {
    const { code, out, err } = await run(files, options);
    expect({ code, out }).toEqual({ code: 2, out: "" });
    expect(err).toContain(message);
  });
});

it("has commands that work as they are printed", async () => {
  const { stdout: out } = await runInProcess("diagnose", "--verbose", fileWith("both sides.txt", MIXED));
  const printed = [
    /^ {2}Confirm +(lanekeeper .+)$/m.exec(out)?.[1],
    /^ {4}lanekeeper unmix .+$/m.exec(out)?.[0],
  ];
  const results = printed.map((command = "") =>
    spawnSync(
      "sh",
      ["-c", command.replace("lanekeeper", `'${process.execPath}' '${path.resolve("dist/lanekeeper.cjs")}'`)],
      {
        cwd: folder,
        encoding: "utf8",
      },
    ),
  );
  expect(results.map(({ status }) => status)).toEqual([1, 0]);
  expect(results.map(({ stdout }) => stdout.split("\n", 1)[0])).toEqual([
    expect.stringContaining("dc1 and dc2 have merged"),
    expect.stringContaining("dc1 (2 members) and dc2 (one member)"),
  ]);
});

it("is certain once the sides are told, each in its own file", async () => {
  const ends = [fileWith("one.txt", MIXED), fileWith("two.txt", MIXED)];
  const { out } = await run(ends, { lane: ["10.1.0.0/16", "10.2.0.0/16"], format: "json" });
  const report = v.parse(
    v.object({
      version: v.literal(1),
      findings: v.array(
        v.object({
          id: v.string(),
          kind: v.string(),
          certainty: v.string(),
          sentence: v.string(),
          evidence: v.array(v.string()),
          toBeCertain: v.string(),
          firstStep: v.string(),
          members: v.array(
            v.object({
              name: v.string(),
              ip: v.string(),
              port: v.number(),
              state: v.string(),
              datacenter: v.string(),
            }),
          ),
          since: v.nullable(v.string()),
        }),
      ),
      notes: v.array(v.object({ sentence: v.string(), evidence: v.array(v.string()) })),
      unknowns: v.array(v.object({ what: v.string(), run: v.string() })),
      read: v.object({
        lines: v.number(),
        lists: v.number(),
        raftConfigurations: v.number(),
        logs: v.number(),
      }),
      unread: v.array(v.object({ from: v.string(), line: v.number(), text: v.string() })),
      unreadCount: v.number(),
      cutOff: v.array(v.string()),
    }),
    JSON.parse(out),
  );
  expect(report.findings[0]).toMatchObject({ kind: "P", certainty: "certain", toBeCertain: "" });
  expect(report.read).toMatchObject({ lists: 2, logs: 0 });
});

it("gives no all-clear for a healthy list beside a snapshot with a stranger", async () => {
  const list = path.join(folder, "healthy.txt");
  const snapshot = path.join(folder, "stranger.snapshot");
  writeFileSync(list, MIXED.replace(/b1.*\n/, ""));
  writeFileSync(snapshot, "alive: b1 10.2.0.1:7946\n");
  const json = async (...files: string[]): Promise<unknown> =>
    JSON.parse((await runInProcess("diagnose", ...files, "--format=json")).stdout);
  expect(await json(list)).toMatchObject({ verdict: "apart" });
  expect(await json(list, snapshot)).toMatchObject({
    verdict: "problem",
    allClear: null,
    assessment: { outcome: "trouble" },
  });
  const { stdout } = await runInProcess("diagnose", list, snapshot);
  expect(stdout).toContain("b1 (10.2.0.1) is not alive");
  expect(stdout).not.toMatch(/Nothing wrong|Can't tell/);
});
