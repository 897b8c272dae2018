import { vi } from "vitest";
import { runCommand } from "../../engine/cli/cli.ts";

/** Runs `lanekeeper WORDS` without the half second that a process takes to start. One at a time, and without standard input. */
export async function runInProcess(
  ...words: string[]
): Promise<{ status: number; stdout: string; stderr: string }> {
  const printed = { stdout: "", stderr: "" };
  const spies = (["stdout", "stderr"] as const).map((name) =>
    vi.spyOn(process[name], "write").mockImplementation((chunk) => {
      printed[name] += Buffer.from(chunk).toString();
      return true;
    }),
  );
  try {
    const status = await runCommand(words);
    return { status, ...printed };
  } finally {
    for (const spy of spies) spy.mockRestore();
  }
}
