/** Of a log of any size, only a bounded part is kept. What was dropped never counts as harmless. */
import { expect, it } from "vitest";
import { readPaste } from "../../../../engine/diagnose/input/paste.ts";
import { diagnoseRead } from "../../../../engine/diagnose/answer/diagnosis.ts";
import { itInFullRun } from "../../../support/fullRun.ts";
import { inOneWord } from "../answer/answer.ts";

function joined(second: number, name: string, ip: string): string {
  const time = new Date(Date.UTC(2026, 0, 1) + 1_000 * second).toISOString();
  return `${time} [INFO]  agent.client.serf.lan: serf: EventMemberJoin: ${name} ${ip}`;
}

function repeated(count: number, line: (index: number) => string): string {
  return Array.from({ length: count }, (_, index) => line(index)).join("\n");
}

it.each([
  ["starts", (index: number) => `==> Starting Consul agent...\n${joined(index, "oak-1", "10.1.0.1")}`],
  [
    "hosts",
    (index: number) => `Jan  1 00:00:01 host-${index} consul[7]: ${joined(index, "oak-1", "10.1.0.1")}`,
  ],
])("gives no all-clear for a log with more %s than are kept, and keeps the newest", (_, line) => {
  const text = `${repeated(5_000, line)}\n${joined(5_000, "newest", "10.1.0.2")}`;
  const paste = readPaste(text, "log");
  const { logs } = paste.evidence;
  expect(logs.length).toBeLessThanOrEqual(2_000);
  expect(logs.at(-1)?.facts.at(-1)).toMatchObject({ name: "newest" });
  const { verdict, gaps } = inOneWord(diagnoseRead([{ name: "log", ...paste }]));
  expect(verdict).toBe("unknown");
  expect(gaps[0]?.ask.command).toContain("--since");
});

it("keeps a bounded number of facts of all hosts together", () => {
  const line = (index: number): string =>
    `host-${index % 50} | ${joined(index, `worker-${index}`, "10.1.0.1")}`;
  const { logs } = readPaste(repeated(101_000, line), "log").evidence;
  expect(logs).toHaveLength(50);
  expect(logs.flatMap(({ facts }) => facts).length).toBeLessThan(60_000);
  expect(logs[0]?.isShortened).toBe(true);
});

itInFullRun("reads a machine's journal to its end, however few of its lines are the agent's", () => {
  const other = (index: number): string => `Jan  1 00:00:01 oak cron[${index}]: done`;
  const text = `${repeated(301_000, other)}\nJan  1 00:00:02 oak consul[7]: ${joined(1, "newest", "10.1.0.2")}\n`;
  const { evidence, isCutOff } = readPaste(text, "syslog");
  expect(isCutOff).toBe(false);
  expect(evidence.logs[0]?.facts).toMatchObject([{ name: "newest", line: 301_001 }]);
});
