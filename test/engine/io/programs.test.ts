import { describe, expect, it, onTestFinished, vi } from "vitest";
import { runProgram, type Invocation } from "../../../engine/io/programs.ts";

const LIMITS = { timeoutMs: 20_000, stdoutBytesMax: 1_000 };

const node = (script: string, ...operands: string[]): Invocation => ({
  program: process.execPath,
  options: [["-e", script]],
  operands,
});

describe("a program of the user", () => {
  it("gets each value as one argument, which no shell has read", async () => {
    const script = "console.log(process.argv[1]); console.error('e'); process.exitCode = 3";
    expect(await runProgram(node(script, "a b; $HOME"), LIMITS)).toEqual({
      ok: true,
      value: { code: 3, stdout: "a b; $HOME\n", stderr: "e\n" },
    });
  });

  it.each([node("1", "--version"), node("-1"), node("1", "a\nb")])(
    "is not started with a value that could be an option: %j",
    async (invocation) => {
      expect(JSON.stringify(await runProgram(invocation, LIMITS))).toContain("isn't passed to");
    },
  );

  it("is named when it is missing", async () => {
    // A folder in PATH that the user may not read would give another error.
    vi.stubEnv("PATH", process.cwd());
    onTestFinished(() => void vi.unstubAllEnvs());
    expect(await runProgram({ program: "no-such-program", options: [], operands: [] }, LIMITS)).toEqual({
      ok: false,
      error: "no-such-program isn't installed, or isn't in PATH.",
    });
  });

  it("is ended when it takes too long or prints too much", async () => {
    const endless = node("setInterval(() => console.log('x'.repeat(2000)), 10)");
    expect((await runProgram(endless, LIMITS)).ok).toBe(false);
    const slow = await runProgram(node("setInterval(() => 0, 1000)"), { ...LIMITS, timeoutMs: 20 });
    expect(slow).toEqual({ ok: true, value: { code: undefined, stdout: "", stderr: "" } });
  });
});
