import { expect, it } from "vitest";
import { newLine } from "../../../../../engine/diagnose/input/text/line.ts";
import { readPaste } from "../../../../../engine/diagnose/input/paste.ts";
import { skim } from "../../../../../engine/diagnose/input/logs/skim.ts";

const AT = "2026-04-02T00:00:01.000Z";
const request = (what: string): string =>
  `${AT} [DEBUG] agent.http: Request finished: method=${what} from=127.0.0.1:4000 latency=1ms`;
const READ = request("GET url=/v1/kv/a");
const JOINED = `${AT} [INFO]  agent.server.serf.lan: serf: EventMemberJoin: web-1 10.1.0.1`;
const WIDEST = `${JOINED} ${"x".repeat(200)}`;

function keptNumbers(...texts: string[]): number[] {
  const lines = [WIDEST, READ, ...texts, JOINED].map((text, at) => newLine(text, at - 1));
  return skim(lines)
    .lines.slice(2, -1)
    .map(({ number }) => number);
}

it("leaves out the repeats of a routine line, and nothing else", () => {
  expect(keptNumbers(READ, JOINED, READ, READ, JOINED)).toEqual([2, 5]);
});

it.each([
  ["a join by the API", [request("PUT url=/v1/agent/join/10.2.0.1")], [1]],
  ["a line that continues below", [READ, "  error=EOF"], [1, 2]],
  ["a line with a second message in it", [`${READ} ${JOINED}`], [1]],
  ["the widest line", [request(`GET url=/${"x".repeat(400)}`)], [1]],
])("keeps %s", (_, texts, numbers) => {
  expect(keptNumbers(...texts)).toEqual(numbers);
});

it("leaves out lines behind a journal's prefix, but only those of one agent", () => {
  const hosts = ["oak-1", "oak-1", "oak-1", "oak-1", "oak-2", "oak-2", "oak-1"];
  const lines = hosts.map((host, at) => newLine(`Apr  2 00:00:0${at} ${host} consul[7]: ${READ}`, at + 1));
  expect(skim(lines).lines.map(({ number }) => number)).toEqual([1, 2, 4, 5, 6, 7]);
});

it("changes no count and no line number of a long log", () => {
  const { messages, evidence } = readPaste(`${`${READ}\n`.repeat(25_000)}${JOINED}\n${READ}\n`, "log");
  expect(messages.count).toBe(25_002);
  expect(messages.groups.map(({ key, count }) => [key, count])).toEqual([
    ["api-request", 25_001],
    ["member-join", 1],
  ]);
  expect(evidence.logs[0]?.facts).toMatchObject([{ name: "web-1", line: 25_001 }]);
});
