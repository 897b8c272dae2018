import { PassThrough, Readable } from "node:stream";
import { describe, expect, it } from "vitest";
import { runExplain } from "../../../../engine/cli/commands/explain.ts";
import { ShellFolder } from "../../../support/shell.ts";

async function run(
  words: readonly string[],
  format: "json" | "text" = "text",
  input = "",
  all = false,
): Promise<{ code: number; out: string; err: string }> {
  const [stdout, stderr] = [new PassThrough(), new PassThrough()];
  const code = await runExplain(
    words,
    { format, all },
    { stdin: Readable.from([Buffer.from(input)]), stdout, stderr },
  );
  return { code, out: String(stdout.read() ?? ""), err: String(stderr.read() ?? "") };
}

describe("exit codes", () => {
  it("0 when every message is known, with its meaning", async () => {
    const { code, out } = await run(["memberlist:", "Refuting", "a", "suspect", "message", "(from: web-1)"]);
    expect(code).toBe(0);
    expect(out).toContain("web-1 suspected this agent");
  });

  it("1 when something is not known", async () => {
    const { code, out } = await run(["-"], "text", "2026/11/23 01:36:31 [INFO] kettle: the tea is ready\n");
    expect(code).toBe(1);
    expect(out).toContain("Unknown Lanekeeper has no explanation.");
  });

  it("2 when there is nothing", async () => {
    expect(await run([], "text", " \n")).toMatchObject({ code: 2, out: "" });
  });
});

it("reads the log that is named", async () => {
  const { code, out } = await run(["test/fixtures/logs/consul-1.8.7-encryption-mismatch.log"]);
  expect(code).toBe(0);
  expect(out).toMatch(/^\[FAIL\] A refused join.*\n {2}Do first .*\n\n> /);
  expect(out).not.toContain("Unknown");
  const sentences = out.match(/(?<=\. |  )[A-Z][a-z]+ [a-z][^.\n]{20,}\.(?!\S)/g) ?? [];
  expect([sentences.length > 5, new Set(sentences).size]).toEqual([true, sentences.length]);
});

it("takes a file that does not exist for a log line, and says so", async () => {
  expect(await run(["mistyped.log"])).toMatchObject({
    code: 1,
    err: "lanekeeper explain: no file mistyped.log; treated as a log line\n",
  });
});

it("puts first what matters, and lists routine lines only when asked to", async () => {
  const [routine, failed] = ["serf: messageJoinType: b2", "serf: EventMemberFailed: web-3 10.1.0.3"];
  const others = [
    "serf: EventMemberReap: web-4",
    "agent: Serf agent starting",
    "serf: Shutdown without a Leave",
  ];
  const log = [routine, ...others, failed, "what is this"].join("\n");
  const { out } = await run(["-"], "text", log);
  expect(out).toMatch(/^> serf: EventMemberFailed.*\n> serf: Shutdown.*\n> what is this/s);
  expect(out).not.toContain(routine);
  expect(out).toContain("Not listed: 3 of 6 messages. To list them, add --all.");
  const { out: whole } = await run(["-"], "text", log, true);
  expect(whole).toContain(`> ${routine} (line 1)`);
  expect(whole).toContain("Source  serf");
  expect(whole).not.toContain("Not listed");
});

it("prints a versioned shape that says of each message whether it is known", async () => {
  const { out } = await run(
    ["-"],
    "json",
    "serf: messageJoinType: b2\nserf: messageJoinType: b3\nwhat is this\n",
  );
  expect(JSON.parse(out)).toMatchObject({
    version: 1,
    messages: 3,
    unknown: 1,
    explained: [
      { id: "intent-join", count: 2, known: true, saidBy: "Serf" },
      { known: false, message: "what is this" },
    ],
  });
});

describe("files", () => {
  const SUSPECT = "2026/03/01 10:00:00 [INFO] memberlist: Suspect elm-2 has failed, no acks received\n";
  const FAILED = "2026/03/01 10:00:09 [INFO] serf: EventMemberFailed: elm-2 10.40.1.12\n";
  const logs = (): string =>
    new ShellFolder({ "a.log": SUSPECT + FAILED, "a.log.1": SUSPECT, "tls.key": "no log", "empty/x.db": "" })
      .path;

  it("reads all that are named, and says in which a line is", async () => {
    const folder = logs();
    const { code, out } = await run([`${folder}/a.log.1`, `${folder}/a.log`], "text", "", true);
    expect(code).toBe(0);
    expect(out).toContain("a.log.1, line 1 and 1 more like it");
    expect(out).toContain("a.log, line 2");
  });

  it("reads the logs of a folder, and nothing else in it", async () => {
    const { code, out } = await run([logs()]);
    expect([code, out.includes("3 messages")]).toEqual([0, true]);
  });

  it("names the one that is missing, and a folder without logs", async () => {
    const folder = logs();
    const missing = await run([`${folder}/a.log`, `${folder}/b.log`]);
    expect(missing).toMatchObject({
      code: 2,
      out: "",
      err: expect.stringContaining("b.log: there is no such"),
    });
    expect(await run([`${folder}/empty`])).toMatchObject({
      code: 2,
      err: expect.stringContaining("Name the files"),
    });
  });
});

it("gives the advice for a line's own reason, and not the usual one", async () => {
  const { code, out } = await run([
    "memberlist: Push/Pull with elm-2 failed: Remote node state is larger than limit (22000000)",
  ]);
  expect(code).toBe(0);
  expect(out).toContain("at most 20 MiB");
  expect(out).not.toContain("blocked");
});

it("shows an unknown line with its error", async () => {
  const { out } = await run(['level=error caller=loki.go:5 msg="module failed" error="the kettle is empty"']);
  expect(out).toContain("> module failed: the kettle is empty");
});
